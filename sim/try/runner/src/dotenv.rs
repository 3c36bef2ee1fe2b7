//! Reads the file `.env`, from which many applications take their variables.
//!
//! Each library has its own dialect. This reader takes what they share, and skips any other line.

use std::collections::BTreeMap;
use std::{env, fs};

pub fn variables() -> BTreeMap<String, String> {
    // `.env` can also be a folder, or the pipe of a password manager.
    let bytes =
        fs::metadata(".env").ok().filter(|it| it.is_file()).and_then(|_| fs::read(".env").ok());
    read(&String::from_utf8_lossy(&bytes.unwrap_or_default()))
}

fn read(text: &str) -> BTreeMap<String, String> {
    let mut all = BTreeMap::new();
    for (name, value) in
        text.trim_start_matches('\u{feff}').lines().filter_map(|it| it.split_once('='))
    {
        let (name, value) = (name.trim().trim_start_matches("export ").trim(), value.trim());
        let quoted =
            ['"', '\''].into_iter().find_map(|it| Some(value.strip_prefix(it)?.split_once(it)?.0));
        let value = quoted.unwrap_or_else(|| value.split(" #").next().unwrap_or_default().trim());
        if !name.starts_with('#') {
            all.insert(name.to_owned(), expanded(value, &all));
        }
    }
    all
}

fn expanded(value: &str, earlier: &BTreeMap<String, String>) -> String {
    let mut parts = value.split("${");
    let start = parts.next().unwrap_or_default().to_owned();
    parts.fold(start, |done, part| {
        let (inner, rest) = part.split_once('}').unwrap_or(("", part));
        let (name, default) = inner.split_once(":-").unwrap_or((inner, ""));
        let value = env::var(name).ok().or_else(|| earlier.get(name).cloned());
        done + value.as_deref().unwrap_or(default) + rest
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_has_its_variables_and_no_quotes_or_comment() {
        let all = read(
            "\u{feff}SHOP_U = me # a\r\n# URL=old\nexport URL=\"pg://${SHOP_U}:a #@db/${SHOP_DB:-shop}\" # b\r\n",
        );
        assert_eq!(Vec::from_iter(all.values()), ["me", "pg://me:a #@db/shop"]);
    }
}
