//! Keeps secrets out of reports.
//!
//! A secret shows by its place: in a URL, behind a name such as `api_key=`, or in an option of a known client. One that
//! has shown so is also hidden wherever it stands as a word. A JWT and an email address show by their shape.
//! These rules serve every format, and the plans too.
//!
//! Hiding comes last. The log has the true values, so that no verdict depends on a name.

mod history;
mod logins;
mod places;
mod scripts;
mod shapes;
mod znodes;

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::ops::{Bound, Range};
use std::sync::{Mutex, MutexGuard, PoisonError};

use fencepost_core::lean::Order as _;
use fencepost_protocols::{HIDDEN, Secrecy};
use fencepost_try_logic::checkers::Doubt;
use fencepost_try_logic::log::{Exchange, Log};

pub use self::logins::guarded;

/// A shorter password, or one of these defaults, is a usual word too. Only its place hides it.
const SHORTEST: usize = 4;
const DEFAULTS: [&str; 10] =
    ["postgres", "mysql", "mariadb", "redis", "root", "test", "password", "true", "false", HIDDEN];

/// A word of this length is seldom in a text by chance, if it has letters and digits. Any word of twice the length is.
const UNIQUE: usize = 7;

/// The secrets of the environment, of the command lines and of logins. They belong to the process, so that no error
/// depends on its caller to bring them.
fn given() -> MutexGuard<'static, BTreeSet<String>> {
    static GIVEN: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
    GIVEN.lock().unwrap_or_else(PoisonError::into_inner)
}

fn learn(password: &str) {
    if password.len() >= SHORTEST && !DEFAULTS.contains(&password) {
        given().extend(spellings(password));
    }
}

/// Returns a secret as it is, and as JSON and a URL escape it.
fn spellings(secret: &str) -> [String; 4] {
    let json = secret.replace('\\', "\\\\").replace('"', "\\\"");
    let ascii = json.encode_utf16().map(|it| match u8::try_from(it) {
        Ok(byte @ ..0x80) => char::from(byte).to_string(),
        _ => format!("\\u{it:04x}"),
    });
    let url = secret.bytes().map(|it| match it.is_ascii_alphanumeric() || b"-._~".contains(&it) {
        true => char::from(it).to_string(),
        false => format!("%{it:02X}"),
    });
    [secret.to_owned(), ascii.collect(), url.collect(), json]
}

fn is_unique(value: &str) -> bool {
    let is_mixed = value.contains(char::is_numeric) && value.contains(char::is_alphabetic);
    value.len() >= if is_mixed { UNIQUE } else { 2 * UNIQUE }
}

/// Learns the secrets of the environment and of the user's commands.
pub fn learn_from(command: &[OsString], scripts: impl Iterator<Item = String>) {
    let mut texts = Vec::from_iter(scripts.chain([joined(command)]));
    let learn_named = |secrecy: Secrecy, value: &str| {
        // A private key has many lines, and a `Cookie` header or a list has many values.
        let parts = value.split(['\n', ';', ',']).map(|it| it.trim().trim_end_matches('='));
        parts.flat_map(|it| it.rsplit('=').next()).filter(|it| is_unique(it)).for_each(learn);
        if secrecy == Secrecy::Certain || is_unique(value) {
            learn(value);
        }
    };
    let text = |it: OsString| it.to_string_lossy().into_owned();
    for (name, value) in
        std::env::vars_os().map(|it| (text(it.0), text(it.1))).chain(crate::dotenv::variables())
    {
        let secrecy = Secrecy::of(&name);
        if secrecy.covers(&value) {
            learn_named(secrecy, &value);
        }
        texts.push(value);
    }
    for text in &texts {
        places::all(text)
            .into_iter()
            .for_each(|(place, secrecy)| learn_named(secrecy, &text[place]));
    }
}

/// What a run has shown of secrets. The default serves a text that belongs to no run.
#[derive(Clone, Debug, Default)]
pub struct Secrets {
    /// The secrets that the programs have printed, written or read.
    seen: BTreeSet<String>,
    stored: history::Stored,
    /// These stay readable behind a name such as `key`.
    lock_keys: BTreeSet<String>,
    /// A number for each value that its shape hides. Without it, the locks of two users would look like one.
    numbers: BTreeMap<String, usize>,
}

impl Secrets {
    pub fn of(log: &Log) -> Self {
        let keys = log.lock_keys().into_iter().map(str::to_owned);
        let mut secrets =
            Self { lock_keys: keys.chain(log.lock.keys.clone()).collect(), ..Self::default() };
        secrets.stored = history::Stored::of(&log.run.history);
        let mut seen = &secrets.stored.by_commands | &secrets.stored.by_scripts;
        for Exchange { request, reply, .. } in &log.traffic.exchanges {
            let cells = reply
                .iter()
                .flat_map(|it| it.rows.iter().flat_map(|row| it.columns.iter().zip(row)));
            let read = cells.filter(|(column, value)| {
                is_unique(value) && request.secrecy_of(column).covers(value)
            });
            // A long value ends with `…` and a hash.
            let values = read.map(|it| it.1).chain(&request.secrets);
            seen.extend(values.filter_map(|it| it.split('…').next()).map(str::to_owned));
        }
        for line in log.copies.iter().flat_map(|it| &it.output) {
            seen.extend(
                secrets.named_in(&line.text).into_iter().map(|it| line.text[it].to_owned()),
            );
        }
        seen.retain(|it| is_unique(it));
        secrets.seen = seen;
        let requests = log.traffic.exchanges.iter().map(|it| it.request.text.clone());
        let texts = secrets.lock_keys.clone().into_iter().chain(history::words(&log.run.history));
        texts.chain(requests).for_each(|it| secrets.number_shapes_in(&it));
        secrets
    }

    fn number_shapes_in(&mut self, text: &str) {
        for place in self.shapes_in(text) {
            let next = self.numbers.len() + 1;
            self.numbers.entry(text[place].to_owned()).or_insert(next);
        }
    }

    pub fn hidden(&self, text: &str) -> String {
        replaced(text, self.all_in(text), &self.numbers)
    }

    /// Returns a text that is the same for all values of its secrets.
    pub fn hidden_without_numbers(&self, text: &str) -> String {
        replaced(text, self.all_in(text), &BTreeMap::new())
    }

    fn all_in(&self, text: &str) -> Vec<Range<usize>> {
        [self.named_in(text), self.known_in(text), self.shapes_in(text)].concat()
    }

    fn known_in(&self, text: &str) -> Vec<Range<usize>> {
        let mut known = [places_of(&given(), text), places_of(&self.seen, text)].concat();
        // A value that is a usual word too is hidden only in the call of a script.
        if text.to_ascii_lowercase().contains("eval") {
            known.extend(places_of(&self.stored.by_scripts, text));
        }
        known.retain(|it| !self.lock_keys.contains(&text[it.clone()]));
        known
    }

    fn shapes_in(&self, text: &str) -> Vec<Range<usize>> {
        let mut parts = shapes::parts_of_paths(text);
        parts.retain(|it| {
            let part = &text[it.clone()];
            shapes::is_key(part) || !self.known_in(part).is_empty()
        });
        [parts, shapes::logins(text)].concat()
    }

    pub fn hide<'t>(&self, texts: impl IntoIterator<Item = &'t mut String>) {
        texts.into_iter().for_each(|it| *it = self.hidden(it));
    }

    pub fn hide_remarks(&self, doubts: &mut [Doubt], warnings: &mut [String]) {
        self.hide(
            doubts.iter_mut().flat_map(|it| [&mut it.cause, &mut it.next_step]).chain(warnings),
        );
    }

    /// Returns a program and its arguments without their secrets.
    pub fn hidden_words(&self, words: &[OsString]) -> Vec<String> {
        self.hidden(&joined(words))
            .split_terminator(places::END_OF_ARGUMENT)
            .map(str::to_owned)
            .collect()
    }

    fn named_in(&self, text: &str) -> Vec<Range<usize>> {
        let is_of_lock = |place: &Range<usize>| {
            let start = text[..place.start]
                .rfind(|c: char| c.is_ascii() && places::ends_word(c))
                .map_or(0, |it| it + 1);
            let forms = [&text[place.clone()], &text[start..place.end]];
            forms.iter().any(|it| self.lock_keys.contains(it.trim_end_matches(places::PUNCTUATION)))
        };
        let all = places::all(text).into_iter();
        all.filter(|it| it.1 == Secrecy::Certain || !is_of_lock(&it.0)).map(|it| it.0).collect()
    }
}

/// Finds these secrets where they stand as words. A text that is cut off may have only the start of one.
fn places_of(secrets: &BTreeSet<String>, text: &str) -> Vec<Range<usize>> {
    let is_of_word = |c: char| c.is_alphanumeric() || c == '_';
    let at_word = |(start, _): (usize, char)| {
        let rest = Some(&text[start..]).filter(|_| !text[..start].ends_with(is_of_word))?;
        let first = &rest[..(SHORTEST..=rest.len()).find(|it| rest.is_char_boundary(*it))?];
        let like = secrets.range::<str, _>((Bound::Included(first), Bound::Unbounded));
        let length = |secret: &String| match rest.strip_prefix(secret) {
            Some(after) if secret.len() >= 2 * UNIQUE => {
                Some(rest.len() - after.trim_start_matches(is_of_word).len())
            }
            // A password for development is often the name of the project, as in `shop.wsgi`.
            Some(after)
                if !is_unique(secret)
                    && after
                        .strip_prefix(['.', '/'])
                        .is_some_and(|it| it.starts_with(is_of_word)) =>
            {
                None
            }
            Some(after) => (!after.starts_with(is_of_word)).then_some(secret.len()),
            None => rest.find('…').filter(|it| *it >= UNIQUE && secret.starts_with(&rest[..*it])),
        };
        Some(start..start + like.take_while(|it| it.starts_with(first)).filter_map(length).max()?)
    };
    text.char_indices().take_while(|_| !secrets.is_empty()).filter_map(at_word).collect()
}

/// Applies the rules that need no name and no run. They keep HTML, JSON and Lua valid, and cover the messages of any protocol.
pub fn hidden_in_document(text: &str) -> String {
    replaced(text, [places::in_urls(text), shapes::logins(text)].concat(), &BTreeMap::new())
}

fn joined(words: &[OsString]) -> String {
    words.iter().map(|it| format!("{}{}", it.to_string_lossy(), places::END_OF_ARGUMENT)).collect()
}

fn replaced(
    text: &str,
    mut places: Vec<Range<usize>>,
    numbers: &BTreeMap<String, usize>,
) -> String {
    places.order_by_key(|it| (it.start, usize::MAX - it.end));
    let (mut result, mut done) = (String::new(), 0);
    for place in places {
        if let Some(before) = text.get(done..place.start) {
            result.extend([before, HIDDEN]);
            result.extend(numbers.get(&text[place.clone()]).map(|it| format!("-{it}")));
        }
        done = done.max(place.end);
    }
    result + &text[done..]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hidden(text: &str) -> String {
        Secrets::default().hidden(text)
    }

    #[test]
    fn a_key_a_token_or_a_cookie_is_hidden_by_its_name() {
        for text in [
            "env SECRET_KEY=% AWS_SECRET_ACCESS_KEY=% STRIPE_KEY=% app --token % --api-key=%",
            "GET /a?access_token=%&n=1&key=% HTTP/1.1",
            "curl -H 'X-Api-Key: %' -H 'Cookie: %' --cookie %",
            r#"{"authToken":"%","token": 12} ('X-Auth-Token', '%') Bearer %"#,
            "GET session:%",
            "GET sess:%",
            "https://%@o1.example.com/42 https://ann@example.com postgres://shop_app1@db",
            "{'api_token': ['%'], 'secret': b'%'} Key (api_token)=(%) exists ?user[api_token]=%",
        ] {
            assert_eq!(hidden(&text.replace('%', "made-up-9")), text.replace('%', HIDDEN));
        }
        assert_eq!(hidden("curl -b a=b -b jar"), "curl -b REDACTED -b jar");
        assert_eq!(
            hidden("?a%5Bapi_key%5D=b&c=%3Ftoken%3Dde"),
            "?a%5Bapi_key%5D=REDACTED&c=%3Ftoken%3DREDACTED"
        );
        assert_eq!(hidden("Cookie: a=b; c=d"), "Cookie: REDACTED");
    }

    #[test]
    fn a_fencing_token_and_the_key_of_a_lock_stay() {
        let secrets = Secrets {
            lock_keys: ["sku-12345", "key:a1"].map(str::to_owned).into(),
            ..Secrets::default()
        };
        for text in [
            "(token=12, key=sku-12345).",
            "takes key:a1",
            "LOCK_KEY=a --key lock:b",
            "KeyError: 'a'",
            "invalid token: expired",
        ] {
            assert_eq!(secrets.hidden(text), text);
        }
    }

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
        for text in [
            "<password>%</password> logs in with password % now",
            r#"a:1:{s:8:"password";s:9:"%";}"#,
            "\u{fffd}\u{8}password\u{fffd}\u{fffd}\n%\u{fffd}s.",
        ] {
            assert_eq!(hidden(&text.replace('%', "made-up-9")), text.replace('%', HIDDEN));
        }
        assert_eq!(
            hidden("redis://:1/b@db amqp://me:a/b@db/x"),
            "redis://:%@db amqp://me:%@db/x".replace('%', HIDDEN)
        );
    }

    #[test]
    fn a_known_password_is_hidden_as_a_word() {
        learn("kiosk");
        learn("k\"é/1");
        assert_eq!(hidden(r#"k\"\u00e9/1 k%22%C3%A9%2F1"#), "REDACTED REDACTED");
        assert_eq!(hidden("kiosks kiosk.wsgi with kiosk."), "kiosks kiosk.wsgi with REDACTED.");
    }

    const JWT: &str = "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhbm4ifQ.made-up_9";

    #[test]
    fn a_jwt_and_an_address_are_hidden_by_their_shape() {
        for value in [
            JWT,
            "ann.lee+shop@mail.example.com",
            "ann%2Bshop%40example.com",
            "é@163.com",
            "j\\u00fcrgen@m\\u00fcller.de",
            "j%C3%BCrgen%40m%C3%BCller.de",
            "ann\\u0040example.com",
        ] {
            for text in [
                "§",
                "sent to <§>, §.",
                "SET user:§:cart §",
                r#"{"to": "§", "body": "Hi,\n§"}"#,
                "INSERT INTO orders VALUES (7, '§')",
                "redis://localhost;to=§",
                "https://example.com/a/§?to=§&q=%22§%22",
            ] {
                let (text, expected) = (text.replace('§', value), text.replace('§', HIDDEN));
                assert_eq!(hidden(&text), expected);
                assert_eq!(hidden_in_document(&text), expected);
            }
        }
        assert_eq!(hidden("smtp://ann@example.com:$PW@a.org"), "smtp://REDACTED:$PW@a.org");
        assert_eq!(hidden(&format!("\0\0\0x{JWT}\0")), "\0\0\0xREDACTED\0");
        assert_eq!(hidden_in_document(r#""\u0001ann@example.com""#), r#""REDACTED""#);
    }

    #[test]
    fn a_login_that_is_cut_short_is_hidden() {
        for start in [&JWT[..16], &JWT[..30], "ann@", "ann@exa", "ann%40example.c"] {
            assert_eq!(hidden(&format!("'{start}…1f3a2b'")), "'REDACTED…1f3a2b'");
        }
        let line = crate::readable::readable(&format!(
            "{JWT}{} ann@example.com",
            "a".repeat(992 - JWT.len())
        ));
        assert_eq!(line, "REDACTED REDACTED…");
    }

    #[test]
    fn a_key_in_the_path_of_a_request_is_hidden() {
        assert_eq!(
            hidden("`POST /reset/x7Gk2PqL9vTz4RbN/ann@localhost/id=ann?acquire`"),
            "`POST /reset/REDACTED/REDACTED/REDACTED?acquire`"
        );
    }

    #[test]
    fn the_locks_of_two_users_stay_apart() {
        let (mut secrets, text) =
            (Secrets::default(), "lock:ann@a.org lock:bob@a.org lock:ann@a.org");
        secrets.number_shapes_in(text);
        assert_eq!(secrets.hidden(text), "lock:REDACTED-1 lock:REDACTED-2 lock:REDACTED-1");
        assert_eq!(secrets.hidden_without_numbers("lock:bob@a.org"), "lock:REDACTED");
    }

    #[test]
    fn other_text_stays() {
        for text in [
            "redisson@sentinel. pkg@1.2.3 pkg@1.0.0-next.alpha redis@v9.7.Final root@10.0.0.1",
            "SELECT @@session.autocommit; @app.route postgres://shop@db.example.com/shop",
            "GET /recommendations/createSubscription/sku-12345/pkg@1.2.3 surveyJsonExporterClass",
            "http://127.0.0.1:20401/users/a@b.c redis://localhost:6379",
            "http://[::1]/a@b http://localhost:$PORT/a@b",
            "PGPASSWORD=$PW redis-cli -a \"$PW\" -u redis://:${PW}@host",
            "fencepost: acquired token=12, bypass=1, PWD=/tmp",
            "password authentication failed; --password --verbose; password=",
            "./manage.py migrate auth zero",
            "INSERT INTO users (password, address1); password reset for order12345",
        ] {
            assert_eq!(hidden(text), text);
        }
    }

    #[test]
    fn an_argument_is_hidden_as_a_whole() {
        let words = ["app", "--password", "a b;c", "", "--pass=d e", "f"].map(OsString::from);
        assert_eq!(
            Secrets::default().hidden_words(&words),
            ["app", "--password", HIDDEN, "", "--pass=REDACTED", "f"]
        );
    }
}
