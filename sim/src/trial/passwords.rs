//! Keeps passwords out of reports.
//!
//! A password shows by its place: in a URL, behind a name such as `password=`, or in an option of a known client.
//! Those of the environment, of the command lines and of logins are also hidden wherever they stand as a word.

mod logins;
mod places;

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::ops::Range;
use std::sync::{Mutex, MutexGuard, PoisonError};

pub use self::logins::guarded;

/// A shell and a URL take this word as it is, so that a printed command still runs.
const HIDDEN: &str = "REDACTED";

/// A shorter password, or one of these defaults, is a usual word too. Only its place hides it.
const SHORTEST: usize = 4;
const DEFAULTS: [&str; 10] =
    ["postgres", "mysql", "mariadb", "redis", "root", "test", "password", "true", "false", HIDDEN];

/// A program that logs in with ever new passwords must not slow down each line.
const MOST_KNOWN: usize = 256;

/// The passwords so far. They belong to the process, so that no text depends on its caller to bring them.
fn known() -> MutexGuard<'static, BTreeSet<String>> {
    static KNOWN: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
    KNOWN.lock().unwrap_or_else(PoisonError::into_inner)
}

fn learn(password: &str) {
    let mut known = known();
    if password.len() >= SHORTEST && !DEFAULTS.contains(&password) && known.len() < MOST_KNOWN {
        known.insert(password.to_owned());
    }
}

/// Learns the passwords of the environment and of the user's commands.
pub fn learn_from(command: &[OsString], scripts: impl Iterator<Item = String>) {
    let mut texts = Vec::from_iter(scripts.chain([joined(command)]));
    for (name, value) in std::env::vars_os() {
        match places::names_password(&name.to_string_lossy()) {
            true => learn(&value.to_string_lossy()),
            false => texts.push(value.to_string_lossy().into_owned()),
        }
    }
    for text in &texts {
        places::all(text).into_iter().for_each(|place| learn(&text[place]));
    }
}

fn places_of_known(text: &str) -> Vec<Range<usize>> {
    let is_of_word = |c: char| c.is_alphanumeric() || c == '_';
    // A password for development is often the name of the project, as in `shop.wsgi`.
    let goes_on =
        |rest: &str| rest.strip_prefix(['.', '/']).unwrap_or(rest).starts_with(is_of_word);
    let known = known();
    let all = known
        .iter()
        .flat_map(|it| text.match_indices(it.as_str()))
        .map(|(at, it)| at..at + it.len());
    all.filter(|it| !text[..it.start].ends_with(is_of_word) && !goes_on(&text[it.end..])).collect()
}

pub fn has_known(text: &str) -> bool {
    !places_of_known(text).is_empty()
}

pub fn hidden(text: &str) -> String {
    replaced(text, [places::all(text), places_of_known(text)].concat())
}

/// Hides only the passwords of URLs. That keeps HTML and JSON valid, and covers the values that a program stores.
pub fn hidden_in_urls(report: &str) -> String {
    replaced(report, places::in_urls(report))
}

/// Returns a program and its arguments without their passwords.
pub fn hidden_words(words: &[OsString]) -> Vec<String> {
    hidden(&joined(words)).split_terminator(places::END_OF_ARGUMENT).map(str::to_owned).collect()
}

fn joined(words: &[OsString]) -> String {
    words.iter().map(|it| format!("{}{}", it.to_string_lossy(), places::END_OF_ARGUMENT)).collect()
}

fn replaced(text: &str, mut places: Vec<Range<usize>>) -> String {
    places.sort_by_key(|it| it.start);
    let (mut result, mut done) = (String::new(), 0);
    for place in places {
        if let Some(before) = text.get(done..place.start) {
            result.extend([before, HIDDEN]);
        }
        done = done.max(place.end);
    }
    result + &text[done..]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_password_is_hidden_by_its_place() {
        for text in [
            "redis://:%@localhost/0 and postgresql://me:%@db:5432/shop?x=a@b",
            "jdbc:mysql://db/shop?user=me&password=%&ssl=false",
            "me:%@tcp(127.0.0.1:3306)/shop",
            "PGPASSWORD=% MYSQL_PWD='%' REDISCLI_AUTH=% psql -p 5432",
            r#"{"dbPassword": "%", 'pass' => '%'}"#,
            "java -Dspring.redis.password=% --requirepass % --password=%",
            "/usr/bin/mariadb -uroot -p% -e x; mkdir -pv y",
            "redis-cli -p 1 -a % ping | grep -a x",
            "redis-cli AUTH % >/dev/null; redis-cli auth app %",
            "curl -ume:% -u'me:%' x",
            "curl -u me:% -H 'Authorization: Bearer %'",
            "CREATE USER a IDENTIFIED BY '%'; ALTER ROLE a PASSWORD '%'",
        ] {
            assert_eq!(hidden(&text.replace('%', "sé@1")), text.replace('%', HIDDEN));
        }
        assert_eq!(
            hidden("redis://:1/b@db amqp://me:a/b@db/x"),
            "redis://:%@db amqp://me:%@db/x".replace('%', HIDDEN)
        );
    }

    #[test]
    fn a_known_password_is_hidden_as_a_word() {
        learn("kiosk");
        assert_eq!(hidden("kiosks kiosk.wsgi with kiosk."), "kiosks kiosk.wsgi with REDACTED.");
    }

    #[test]
    fn other_text_stays() {
        for text in [
            "http://127.0.0.1:20401/users/a@b.c redis://localhost:6379",
            "http://[::1]/a@b http://localhost:$PORT/a@b",
            "PGPASSWORD=$PW redis-cli -a \"$PW\" -u redis://:${PW}@host",
            "fencepost: acquired token=12, bypass=1, PWD=/tmp",
            "password authentication failed; --password --verbose; password=",
            "./manage.py migrate auth zero",
        ] {
            assert_eq!(hidden(text), text);
        }
    }

    #[test]
    fn an_argument_is_hidden_as_a_whole() {
        let words = ["app", "--password", "a b;c", "", "--pass=d e", "f"].map(OsString::from);
        assert_eq!(hidden_words(&words), ["app", "--password", HIDDEN, "", "--pass=REDACTED", "f"]);
    }
}
