//! Words the difference between two `Debug` texts of a database: `orders gains 7`, `left goes from 5 to 4`.

use std::collections::BTreeMap;

/// Returns a clause for each field that differs.
pub fn changes(before: &str, after: &str) -> Vec<String> {
    let mut all = Vec::new();
    compare("", before, after, &mut all);
    all
}

fn compare(path: &str, before: &str, after: &str, all: &mut Vec<String>) {
    if before == after {
        return;
    }
    let name = if path.is_empty() { "the database" } else { path };
    let alike = Compound::of(before)
        .zip(Compound::of(after))
        .filter(|(one, other)| one.head == other.head && !one.head.ends_with('('));
    let Some((before, after)) = alike else {
        return all.push(format!("{name} goes from {before} to {after}"));
    };
    let (mut gone, mut new) = (before.without(&after), after.without(&before));
    // A field or the value of a key has changed in place.
    gone.retain(|old| {
        let Some((key, old)) = entry(old) else { return true };
        let Some(place) = new.iter().position(|it| entry(it).is_some_and(|it| it.0 == key)) else {
            return true;
        };
        let path = match (before.head, path) {
            ("{", _) => format!("{path}[{key}]"),
            (_, "") => key.to_owned(),
            _ => format!("{path}.{key}"),
        };
        compare(&path, old, entry(new.remove(place)).map_or("", |it| it.1), all);
        false
    });
    for (verb, items) in [("loses", gone), ("gains", new)] {
        all.extend((!items.is_empty()).then(|| format!("{name} {verb} {}", items.join(", "))));
    }
}

/// A struct, a list, a map or a tuple.
struct Compound<'t> {
    /// The text up to its first bracket, with that bracket.
    head: &'t str,
    items: Vec<&'t str>,
}

impl<'t> Compound<'t> {
    fn of(text: &'t str) -> Option<Self> {
        let open = text.find(['{', '[', '(', '"', '\''])?;
        let inner = text.strip_suffix(['}', ']', ')'])?.get(open + 1..)?;
        let items = split(inner, ',').into_iter().map(str::trim).filter(|it| !it.is_empty());
        Some(Self { head: &text[..=open], items: items.collect() })
    }

    /// Returns the items that the other one lacks, or has less often.
    fn without(&self, other: &Self) -> Vec<&'t str> {
        let mut counts = BTreeMap::<&str, usize>::new();
        other.items.iter().for_each(|it| *counts.entry(it).or_default() += 1);
        let is_extra = |item: &&str| {
            let count = counts.get_mut(*item).filter(|it| **it > 0);
            count.map(|it| *it -= 1).is_none()
        };
        self.items.iter().copied().filter(is_extra).collect()
    }
}

/// Splits `key: value`.
fn entry(item: &str) -> Option<(&str, &str)> {
    let key = *split(item, ':').first()?;
    Some((key, item[key.len()..].strip_prefix(": ")?))
}

/// Splits at each separator that is outside of all brackets and quotes.
fn split(text: &str, separator: char) -> Vec<&str> {
    let (mut depth, mut quote, mut is_escaped) = (0_u32, None, false);
    let is_separator = |sign: char| {
        match (quote, sign) {
            _ if std::mem::take(&mut is_escaped) => {}
            (Some(_), '\\') => is_escaped = true,
            (Some(open), _) => quote = (sign != open).then_some(open),
            (None, '"' | '\'') => quote = Some(sign),
            (None, '{' | '[' | '(') => depth += 1,
            (None, '}' | ']' | ')') => depth = depth.saturating_sub(1),
            (None, _) => return depth == 0 && sign == separator,
        }
        false
    };
    text.split(is_separator).collect()
}

#[cfg(test)]
mod tests {
    use super::changes;

    #[test]
    fn each_change_has_its_field_and_its_values() {
        let before = r#"Db { left: 5, orders: [7, 7], states: {1: Unpaid, 2: Paid}, last: None, note: "a, b: {" }"#;
        let after = r#"Db { left: 4, orders: [7, 7, 7], states: {1: Cancelled}, last: Some(7), note: "a, b: {" }"#;
        let expected = [
            "left goes from 5 to 4",
            "orders gains 7",
            "states[1] goes from Unpaid to Cancelled",
            "states loses 2: Paid",
            "last goes from None to Some(7)",
        ];
        assert_eq!(changes(before, after), expected);
        assert_eq!(changes(before, before), [""; 0]);
        assert_eq!(changes("[]", "[(1, \"x\")]"), ["the database gains (1, \"x\")"]);
        assert_eq!(changes("3", "2"), ["the database goes from 3 to 2"]);
    }
}
