//! The interface of a recipe.

use std::time::Duration;

use fencepost_faults::toml::{Keys, Table};
use fencepost_models::machine::Boot;
use fencepost_models::process::Process;

use super::client::Client;
use super::compared::Compared;
use crate::backends::{Backend, Servers, Version};

/// Everything that distinguishes one recipe from another. No other code in `sim` does.
///
/// Rust has no `const` functions in traits. So each type has one function in an `impl` of its own:
/// `lease(&Settings) -> Option<Duration>` returns how long a grant lasts unless it is renewed.
pub trait Method {
    /// The settings of the recipe in a scenario.
    type Settings;

    /// The name of the recipe in scenario files.
    const NAME: &'static str;
    /// The names of the backends on which the recipe can lock.
    const ON: &'static [&'static str];
    /// Whether the recipe locks anything.
    const IS_LOCK: bool = true;
    /// Whether the lock is a role, whose holder leads for long and works at intervals.
    const IS_ROLE: bool = false;
    /// Whether the lock gives fencing tokens that grow with every grant.
    const GIVES_TOKENS: bool = true;
    /// Whether the real library hands out no token. The model then adds the one that a user's code could make.
    const ADDS_TOKENS: bool = false;
    /// Whether a time limit of zero means one try. Otherwise the client would give up before any answer.
    const CAN_ASK_ONCE: bool = false;
    /// Whether the client knows when its lease ends.
    const KNOWS_ITS_END: bool = true;
    /// Whether the buyers can take a second lock of this recipe, under another name.
    const CAN_BE_TWO: bool = false;
    /// Whether a client that holds the lock can enter it again.
    const IS_REENTRANT: bool = false;
    /// Whether clients that only read can share the lock.
    const IS_READ_WRITE: bool = false;
    /// Whether a client can wait for the lock. Otherwise there is no lock, or the client asks only once.
    const WAITS: bool = true;
    /// The notes of the clients that faults can wait for.
    const EVENTS: &'static [&'static str] = &["acquired", "stock-seen", "releasing"];
    /// The notes with which a server grants this lock, if they are not the usual ones of the backend.
    const GRANTS: Option<&'static [&'static str]> = None;
    /// The key in `[lock]` that sets the lease.
    const LEASE_KEY: &'static str = "ttl";

    /// Returns the longest time from one look of a waiting client at the lock to the next, without
    /// faults. It includes the time to connect, to get an answer and to wait before the next
    /// request.
    fn round(it: &Self::Settings) -> Duration;

    /// Reads or writes the keys in `[lock]`, except `recipe`.
    fn keys(it: &mut Self::Settings, keys: &mut Keys<'_, '_>);

    /// Reports errors that involve several keys.
    fn check(_: &Self::Settings, _: &mut Table<'_>) {}

    /// Returns whether the clients send the store a value that it could take for a token.
    fn sends_tokens(_: &Self::Settings) -> bool {
        Self::GIVES_TOKENS
    }

    /// Returns whether the client renews its lease while it works, so that the lease has no fixed
    /// end.
    fn is_renewed(_: &Self::Settings) -> bool {
        false
    }

    /// Returns the command that the recipe needs and a release lacks, if there is one.
    fn missing_in(_: &Self::Settings, _: Version) -> Option<&'static str> {
        None
    }

    /// Returns a description of each setting that cannot work on that backend.
    fn misplaced(_: &Self::Settings, _: Option<&Backend>) -> Vec<String> {
        Vec::new()
    }

    /// Starts a process whose buyers lock with this recipe.
    fn start(it: &Self::Settings, boot: Boot, client: &Client, servers: &Servers) -> Process;

    /// Returns the recipe's rows in `fencepost compare`.
    fn compared() -> Vec<Compared>;
}
