//! Leads the `DATABASE_URL` of an application to the server of the run, and keeps the rest of its configuration.

use std::path::Path;
use std::{env, fs};

use super::definition::Definition;
use crate::dotenv;

pub const NAME: &str = "DATABASE_URL";

/// These parameters would lead to another server. Sources: libpq, PyMySQL, mysql2, Prisma and Connector/J.
const ADDRESSES: [&str; 9] = [
    "host",
    "hostaddr",
    "port",
    "service",
    "socket",
    "socketpath",
    "unix_socket",
    "localsocket",
    "socketfactory",
];

/// A parameter with one of these in its name asks for encryption or a password, which the servers of a run lack.
const PROTECTIONS: [&str; 5] = ["ssl", "tls", "gssencmode", "channel_binding", "require_auth"];

/// Some drivers need one of these values to do without.
const OFF: [&str; 4] = ["disable", "disabled", "false", "0"];

/// Returns the user's own value. The libraries that read `.env` prefer the environment, so a new variable would hide that file.
pub fn of_user() -> Option<String> {
    env::var(NAME)
        .ok()
        .filter(|it| !it.trim().is_empty())
        .or_else(|| dotenv::variables().remove(NAME))
}

/// Whether the variable would override a configuration that does not ask for it. Rails prefers it to `database.yml`.
///
/// `words` are those of the user's commands, which may name the folder of the application.
pub fn would_override<'w>(words: impl Iterator<Item = &'w str>) -> bool {
    let mut folders = words.chain([""]).flat_map(|it| Path::new(it).ancestors());
    match folders.find_map(|it| fs::read_to_string(it.join("config/database.yml")).ok()) {
        Some(file) => {
            !file.lines().any(|it| it.split('#').next().is_some_and(|it| it.contains(NAME)))
        }
        None => env::var_os("RAILS_ENV").is_some(),
    }
}

/// Returns the URL with the address of this server. `None` if it is for another kind of server.
pub fn leading_to(server: &Definition, url: &str) -> Option<String> {
    let (url, port) = (url.trim(), server.port);
    let speaks = |scheme: &str| {
        let is_own = |part: &str| server.schemes.iter().any(|it| part.starts_with(it));
        scheme.to_ascii_lowercase().split([':', '+', '-']).any(is_own)
    };
    let (start, rest) = if let Some((scheme, rest)) = url.split_once("://") {
        // A password may have any sign, and the query may have an `@`.
        let query = rest.find('/').and_then(|path| Some(path + rest[path..].find('?')?));
        let (login, rest) =
            rest.split_at(rest[..query.unwrap_or(rest.len())].rfind('@').map_or(0, |it| it + 1));
        let start = speaks(scheme).then(|| format!("{scheme}://{login}127.0.0.1:{port}"))?;
        (start, &rest[rest.find(['/', '?']).unwrap_or(rest.len())..])
    } else if let Some((login, rest)) = url.rsplit_once("@tcp(").or(url.rsplit_once("@unix(")) {
        // The form of Go's driver for MySQL.
        (
            speaks("mysql").then(|| format!("{login}@tcp(127.0.0.1:{port})"))?,
            rest.split_once(')')?.1,
        )
    } else {
        // libpq's `host=db dbname=shop`.
        let kept = Vec::from_iter(url.split(' ').filter_map(kept)).join(" ");
        return (url.contains("dbname=") && speaks("postgres"))
            .then(|| format!("{kept} host=127.0.0.1 port={port}"));
    };
    let (path, query) = rest.split_once('?').unwrap_or((rest, ""));
    let query = Vec::from_iter(query.split('&').filter_map(kept)).join("&");
    Some(format!("{start}{path}{}{query}", if query.is_empty() { "" } else { "?" }))
}

fn kept(parameter: &str) -> Option<&str> {
    let lower = parameter.to_ascii_lowercase();
    let (name, value) = lower.split_once('=').unwrap_or((&lower, ""));
    let is_off = OFF.contains(&value) || name.ends_with("disabled");
    let protects = PROTECTIONS.iter().any(|it| name.contains(it)) && !is_off;
    (!ADDRESSES.contains(&name) && !protects).then_some(parameter)
}

#[cfg(test)]
mod tests {
    use super::super::definition::presets;
    use super::*;

    #[test]
    fn a_url_keeps_all_but_its_address() {
        let led = |url| presets().iter().find_map(|it| leading_to(it, url));
        for (own, expected) in [
            ("postgresql+asyncpg://shop@localhost/shop", "postgresql+asyncpg://shop@%5432/shop"),
            (
                "postgres://me:a@b/c@one:1,[::1]:2/shop?sslmode=require&application_name=a@b",
                "postgres://me:a@b/c@%5432/shop?application_name=a@b",
            ),
            (
                "postgis:///shop?host=/run/pg&port=1&sslmode=disable",
                "postgis://%5432/shop?sslmode=disable",
            ),
            (" jdbc:mariadb://db?user=me\r", "jdbc:mariadb://%3306?user=me"),
            ("mysql+pymysql://me:x@db/shop?unix_socket=/a", "mysql+pymysql://me:x@%3306/shop"),
            ("me:x@tcp(db:1)/shop?tls=true&parseTime=true", "me:x@tcp(%3306)/shop?parseTime=true"),
            ("host=db user=me dbname=shop", "user=me dbname=shop host=127.0.0.1 port=5432"),
        ] {
            assert_eq!(led(own), Some(expected.replace('%', "127.0.0.1:")));
        }
        assert_eq!(["sqlite:///mine.db", "mine"].map(led), [None, None]);
    }
}
