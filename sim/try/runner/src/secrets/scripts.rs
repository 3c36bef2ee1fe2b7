//! Finds the arguments that a Lua script may store under the name of a secret.
//!
//! A script can pass an argument on in any way, so each argument is as secret as the most secret name
//! in the script and among the keys. This needs no record of the server, and so covers a real Redis too.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_protocols::{Request, Secrecy};

/// The most secret name in each script, by the hash of its text.
pub struct Scripts(BTreeMap<Option<u64>, Secrecy>);

/// `EVAL` with a text and `EVALSHA` with its SHA-1 have the same hash.
fn hash(command: &str, script: &str) -> Option<u64> {
    Request::of_redis(&[command.to_ascii_lowercase().trim_end_matches("_ro"), script]).script
}

/// Returns the text of the script that a command loads or runs.
fn text_of(words: &[String]) -> Option<&String> {
    let is = |word: &String, name: &str| word.eq_ignore_ascii_case(name);
    match words {
        [name, load, text] if is(name, "script") && is(load, "load") => Some(text),
        [name, text, ..] if is(name, "eval") || is(name, "eval_ro") => Some(text),
        _ => None,
    }
}

impl Scripts {
    pub fn among(commands: &[Vec<String>]) -> Self {
        let texts = commands.iter().filter_map(|words| text_of(words));
        Self(
            BTreeSet::from_iter(texts)
                .into_iter()
                .map(|it| (hash("eval", it), of_text(it)))
                .collect(),
        )
    }

    /// Returns the arguments of a command that runs a script, each with its secrecy.
    pub fn arguments<'w>(&self, words: &'w [String]) -> Vec<(&'w String, Secrecy)> {
        let [command, script, count, rest @ ..] = words else { return Vec::new() };
        if !command.to_ascii_lowercase().starts_with("eval") {
            return Vec::new();
        }
        let of_script = self.0.get(&hash(command, script)).copied().unwrap_or_default();
        let split = count.parse().ok().and_then(|it| rest.split_at_checked(it));
        let (keys, arguments) = split.unwrap_or_default();
        let of_all = keys.iter().map(|it| Secrecy::of(it)).fold(of_script, Ord::max);
        // The caller may pass the name of a field before its value.
        let of_previous =
            [Secrecy::None].into_iter().chain(arguments.iter().map(|it| of_field(it)));
        arguments.iter().zip(of_previous.map(|it| it.max(of_all))).collect()
    }
}

/// Returns the strings in the text of a script, each with the secrecy of the name right before it.
///
/// That name is the string before it, as in `'password', 'x'`, or the variable in `password = 'x'`.
pub fn literals(words: &[String]) -> Vec<(String, Secrecy)> {
    let Some(script) = text_of(words) else { return Vec::new() };
    let parts: Vec<&str> = script.split(['"', '\'']).collect();
    let literal = |place: usize| {
        let between = parts[place - 1].trim();
        let name = match between.strip_suffix('=') {
            Some(code) => code.trim_end().rsplit(|c| !is_of_name(c)).next(),
            None => (between == "," && place >= 2).then(|| parts[place - 2]),
        };
        (parts[place].to_owned(), name.map(of_field).unwrap_or_default())
    };
    (1..parts.len()).step_by(2).map(literal).collect()
}

fn is_of_name(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}

/// A long argument is a value, whatever words it has.
fn of_field(argument: &str) -> Secrecy {
    const LONGEST_NAME: usize = 40;
    if argument.len() <= LONGEST_NAME { Secrecy::of(argument) } else { Secrecy::None }
}

/// A variable called `token` or `key` is usual in the script of a lock. Such a name counts only in a
/// string, or as the field of a table.
fn of_text(script: &str) -> Secrecy {
    let names = script.split(|c| !is_of_name(c)).map(Secrecy::of);
    let strings = script.split(['"', '\'']).skip(1).step_by(2);
    let tables = script.split('{').skip(1).filter_map(|it| it.split('}').next());
    let fields = tables.flat_map(|it| it.split(',')).filter_map(|it| Some(it.split_once('=')?.0));
    let stored = strings.chain(fields).map(Secrecy::of);
    names.filter(|it| *it == Secrecy::Certain).chain(stored).max().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the secret arguments of the last command.
    fn secrets(commands: &[&[&str]]) -> Vec<String> {
        let owned = |words: &&[&str]| Vec::from_iter(words.iter().map(|it| (*it).to_owned()));
        let commands = Vec::from_iter(commands.iter().map(owned));
        let all = Scripts::among(&commands).arguments(commands.last().unwrap()).into_iter();
        all.filter(|(value, secrecy)| secrecy.covers(value)).map(|it| it.0.clone()).collect()
    }

    #[test]
    fn an_argument_is_secret_by_a_name_in_the_script_or_among_its_keys() {
        for (script, key, is_secret) in [
            ("redis.call('HSET', KEYS[1], 'password', ARGV[1])", "user:8", true),
            ("local it = ARGV[1]\nredis.call('SET', \"session:\" .. KEYS[1], it)", "8", true),
            ("redis.call('RPUSH', KEYS[1], cjson.encode({n = 1, token = ARGV[1]}))", "jobs", true),
            ("local api_key = ARGV[1]", "user:8", true),
            ("redis.call('SET', KEYS[1], ARGV[1])", "secret:8", true),
            ("local token = redis.call('get', KEYS[1]) return token == ARGV[1]", "stock", false),
        ] {
            let found = secrets(&[&["EVAL", script, "2", key, "other", "made-up"]]);
            assert_eq!(found == ["made-up"], is_secret, "{script}");
        }
    }

    #[test]
    fn a_string_in_a_script_is_secret_by_the_name_before_it() {
        for script in [
            "return redis.call('HSET', KEYS[1], 'name', 'ann', 'password', 'made-up')",
            "local password = \"made-up\" return redis.call('SET', KEYS[1], password)",
        ] {
            let all = literals(&["EVAL", script, "1", "user:8"].map(str::to_owned)).into_iter();
            let secrets: Vec<_> = all.filter(|(value, secrecy)| secrecy.covers(value)).collect();
            assert_eq!(secrets, [("made-up".to_owned(), Secrecy::Certain)], "{script}");
        }
    }

    #[test]
    fn a_loaded_script_is_known_by_its_sha1() {
        let load = ["SCRIPT", "LOAD", "local password = ARGV[1]"];
        let call = ["EVALSHA", "839b8853f8e1037dd2dcf7c0a9e9b90056f21da4", "0", "made-up"];
        assert_eq!(secrets(&[&load, &call]), ["made-up"]);
    }

    #[test]
    fn an_argument_is_secret_by_the_one_before_it() {
        let script = "redis.call('HSET', KEYS[1], unpack(ARGV))";
        let words = ["EVAL", script, "1", "user", "name", "ann", "password", "made-up"];
        assert_eq!(secrets(&[&words]), ["made-up"]);
    }
}
