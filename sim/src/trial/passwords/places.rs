//! Finds the places at which a text has passwords.

use std::ops::Range;

/// Separates the arguments of a program. No argument can have it.
pub const END_OF_ARGUMENT: char = '\0';

const QUOTES: [char; 2] = ['\'', '"'];
const ENDS_OF_COMMAND: [char; 4] = [';', '|', '&', '\n'];

/// Whether a variable, a key or an option of this name has a password.
pub fn names_password(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    let last = lower.rsplit(['_', '-', '.']).next().unwrap_or_default();
    let endings = [
        "password",
        "passwd",
        "passphrase",
        "secret",
        "requirepass",
        "masterauth",
        "rediscli_auth",
    ];
    // The shell has `PWD`, and a test runner prints `PASS:`.
    matches!(last, "pass" | "pwd" | "pw") && !matches!(name, "PWD" | "PASS")
        || endings.iter().any(|it| lower.ends_with(it))
}

pub fn all(text: &str) -> Vec<Range<usize>> {
    let is_of_name = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '-' | '.');
    let (mut places, mut client, mut end) = (in_urls(text), "", 0);
    while let Some(gap) = text[end..].find(is_of_name) {
        let start = end + gap;
        if text[end..start].contains(ENDS_OF_COMMAND) {
            client = "";
        }
        end = text[start..].find(|c| !is_of_name(c)).map_or(text.len(), |it| start + it);
        match &text[start..end] {
            "redis-cli" | "valkey-cli" => client = "redis",
            "curl" | "etcdctl" => client = "curl",
            name if name.starts_with("mysql") || name.starts_with("mariadb") => client = "mysql",
            _ => {}
        }
        places.extend(
            after_name(text, start..end, client).filter(|it| is_literal(&text[it.clone()])),
        );
    }
    places
}

/// Returns the password that a name announces, if it does. `client` is the program whose option it may be.
fn after_name(
    text: &str,
    Range { start, end }: Range<usize>,
    client: &str,
) -> Option<Range<usize>> {
    let (name, rest) = (&text[start..end], &text[end..]);
    let is = |word| name.eq_ignore_ascii_case(word);
    let is_argument = name.starts_with('-') && text[..start].ends_with(END_OF_ARGUMENT);
    let quoted = || next_word(text, end).filter(|it| text[..it.start].ends_with(QUOTES));
    let assigned = || {
        let sign = rest.trim_start_matches(['\'', '"', '\\', ' ']);
        let after = sign.strip_prefix("=>").or_else(|| sign.strip_prefix(['=', ':']))?;
        // In a shell, a blank after `NAME=` means an empty value.
        let after = if rest.starts_with("= ") { after } else { after.trim_start_matches(' ') };
        Some(value(text, text.len() - after.len(), is_argument))
    };
    let last_of_two = |first: Range<usize>| next_word(text, first.end).unwrap_or(first);
    match (client, name) {
        _ if names_password(name) && (name.starts_with('-') || is("requirepass")) => {
            assigned().or_else(|| next_word(text, end))
        }
        ("mysql", _) if name.starts_with("-p") => Some(value(text, start + 2, is_argument)),
        _ if names_password(name) => assigned().or_else(quoted),
        ("redis", "-a") => next_word(text, end),
        ("redis", _) if is("auth") => next_word(text, end).map(last_of_two),
        ("curl", _) if name.starts_with("-u") || name == "--user" => {
            let login = match name {
                "-u" | "--user" => assigned().or_else(|| next_word(text, end)),
                _ => None,
            };
            let login = login.unwrap_or_else(|| value(text, start + 2, is_argument));
            Some(login.start + text[login.clone()].find(':')? + 1..login.end)
        }
        _ if is("authorization") => assigned().map(last_of_two),
        _ if is("by") && text[..start].to_ascii_lowercase().contains("identified") => quoted(),
        _ => None,
    }
}

fn next_word(text: &str, end: usize) -> Option<Range<usize>> {
    let rest = text[end..].strip_prefix([' ', END_OF_ARGUMENT])?.trim_start_matches(' ');
    let word = value(text, text.len() - rest.len(), text[end..].starts_with(END_OF_ARGUMENT));
    (!word.is_empty() && !rest.starts_with('-') && !rest.starts_with("2>")).then_some(word)
}

/// Returns the value that begins here, without its quotes.
fn value(text: &str, start: usize, is_argument: bool) -> Range<usize> {
    let rest = text[start..].split(END_OF_ARGUMENT).next().unwrap_or_default();
    if is_argument {
        return start..start + rest.len();
    }
    for quote in ["'", "\"", "\\\""] {
        if let Some(inner) = rest.strip_prefix(quote) {
            let start = start + quote.len();
            return start..start + inner.find(quote).unwrap_or(inner.len());
        }
    }
    start..start + rest.find(|c| ends_word(c) || ENDS_OF_COMMAND.contains(&c)).unwrap_or(rest.len())
}

fn ends_word(c: char) -> bool {
    c.is_whitespace() || c.is_control() || matches!(c, '\'' | '"' | '`' | '<' | '>')
}

/// A variable of the shell only names a password.
fn is_literal(value: &str) -> bool {
    let is_variable = |it: &str| {
        it.starts_with(['{', '('])
            || it.chars().all(|c| c.is_ascii_uppercase() || c.is_ascii_digit() || c == '_')
    };
    !value.is_empty() && !value.strip_prefix('$').is_some_and(is_variable)
}

/// A password in Base64 can have a slash. The part before it then has a colon, and yet is no host with a port.
fn has_slash_in_password(after_scheme: &str) -> bool {
    let start = after_scheme.split_once('/').and_then(|it| it.0.rsplit_once(':'));
    start.is_some_and(|(host, port)| {
        let is_port = port.bytes().all(|it| it.is_ascii_digit()) || port.starts_with(['$', '{']);
        host.is_empty() || !is_port && !host.starts_with('[') && !host.contains('@')
    })
}

/// Finds `scheme://user:password@host`, and `user:password@tcp(host)` of Go's driver for MySQL.
pub fn in_urls(text: &str) -> Vec<Range<usize>> {
    let before = |(end, _): (usize, &str)| {
        let word = text[..end].rsplit(|c| ends_word(c) || c == '\\').next()?;
        let after_scheme = word.rsplit_once("://").map(|it| it.1);
        let login =
            after_scheme.filter(|it| has_slash_in_password(it)).or(word.rsplit('/').next())?;
        let start = end - login.len();
        let is_url = text[..start].ends_with("://") || text[end..].starts_with("@tcp(");
        Some(start + login.find(':')? + 1..end).filter(|it| is_url && is_literal(&text[it.clone()]))
    };
    text.match_indices('@').filter_map(before).collect()
}
