//! Lets a server accept the user, the password and the database that an application asks for.
//!
//! Only a refusal shows them. The server then gets what it lacks, and the setup and the run start again.

use bytes::Bytes;
use serde::Deserialize;

use super::wire::Chunk;

/// `presets.toml` explains the fields.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Admission {
    refusal: String,
    pub create: Option<String>,
    pub option: String,
    is_database: bool,
    #[serde(skip)]
    pub server: String,
    #[serde(skip)]
    name: String,
}

/// Whether these bytes have SQL that makes a user or a database.
pub fn creates_login(request: &[u8]) -> bool {
    let text = String::from_utf8_lossy(request).to_ascii_lowercase();
    let kinds = ["database", "schema", "user", "role", "or replace database", "or replace user"];
    let makes_one = |rest: &str| kinds.iter().any(|it| rest.trim_start().starts_with(it));
    text.split("create").skip(1).any(makes_one)
}

impl Admission {
    /// Returns what the server lacks, if this answer refuses a login.
    pub fn after(answer: Bytes, server: &str, rules: &[Self]) -> Option<Self> {
        // A statement can fail with the same text. MySQL then gives its packet the number 1.
        let ends_login = matches!(answer[..], [_, _, _, 2..=0xff, 0xff, ..])
            || answer.windows(7).any(|it| it == b"VFATAL\0");
        let error = Chunk::answer(answer, false).error().filter(|_| ends_login)?;
        rules.iter().find_map(|rule| {
            let (before, after) = rule.refusal.split_once("{name}")?;
            let name = error.strip_prefix(before)?.split_once(after)?.0;
            // The name becomes a part of a shell command and of SQL.
            name.chars().all(|c| c.is_alphanumeric() || "_-.@".contains(c)).then(|| Self {
                create: rule.create.as_ref().map(|it| it.replace("{name}", name)),
                server: server.to_owned(),
                name: name.to_owned(),
                ..rule.clone()
            })
        })
    }

    /// Whether a request for which [`creates_login`] holds is about this user or database.
    pub fn is_named_in(&self, request: &[u8]) -> bool {
        let mut words = request
            .split(|it| it.is_ascii() && !it.is_ascii_alphanumeric() && !b"_-.".contains(it));
        let name = self.name.split('@').next().unwrap_or_default();
        words.any(|it| it.eq_ignore_ascii_case(name.as_bytes()))
    }

    pub fn database(&self) -> Option<&str> {
        self.is_database.then_some(&self.name)
    }
}

#[cfg(test)]
mod tests {
    use super::super::definition::presets;
    use super::*;

    #[test]
    fn only_a_login_with_a_plain_name_gets_its_database() {
        let mariadb = presets().into_iter().find(|it| it.name == "mariadb").unwrap();
        let admitted = |number: u8, name: &str| {
            let text = format!("#42000Unknown database '{name}'");
            let packet = [&[30, 0, 0, number, 0xff, 0x19, 0x04], text.as_bytes()].concat();
            Admission::after(packet.into(), &mariadb.name, &mariadb.admissions)
        };
        assert_eq!(admitted(2, "my-shop").unwrap().database(), Some("my-shop"));
        assert_eq!((admitted(1, "shop"), admitted(2, "a`b")), (None, None));
    }
}
