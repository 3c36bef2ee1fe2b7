//! The commands of a client with a cache: `CLIENT TRACKING`, `CACHING`, `GETREDIR` and `TRACKINGINFO`.
//!
//! Source: `networking.c`, `clientCommand`; `tracking.c`, `enableTracking`.

use bytes::Bytes;

use super::{Call, Session};
use crate::lean::Order as _;
use crate::model::commands::{SYNTAX_ERROR, error, integer, is_option};
use crate::model::resp::Reply;

/// The options of `CLIENT TRACKING ON`.
#[derive(Debug, Default)]
pub(in crate::model) struct Tracking {
    /// The id of the client that gets the messages; 0 for this one.
    pub redirect: i64,
    /// A message has found that client gone.
    pub is_broken: bool,
    /// The client hears of all keys with its prefixes, whether it has read them or not.
    pub broadcast: bool,
    pub prefixes: Vec<Bytes>,
    /// The client does not hear of its own changes.
    pub no_loop: bool,
    opt_in: bool,
    opt_out: bool,
    /// The client has just sent `CLIENT CACHING`.
    pub has_chosen: bool,
}

impl Tracking {
    /// Whether the server remembers the keys that the client reads now.
    pub const fn remembers(&self) -> bool {
        let is_excluded = if self.has_chosen { self.opt_out } else { self.opt_in };
        !self.broadcast && !is_excluded
    }

    fn parse(call: &Call<'_>, mut options: &[Bytes]) -> Result<Self, Reply> {
        let mut it = Self::default();
        while let Some(option) = options.split_off_first() {
            match &option.to_ascii_lowercase()[..] {
                b"bcast" => it.broadcast = true,
                b"optin" => it.opt_in = true,
                b"optout" => it.opt_out = true,
                b"noloop" => it.no_loop = true,
                b"prefix" => {
                    it.prefixes.push(options.split_off_first().ok_or(SYNTAX_ERROR)?.clone())
                }
                b"redirect" => {
                    let id = options.split_off_first().ok_or(SYNTAX_ERROR)?;
                    if it.redirect != 0 {
                        return Err(error("A client can only redirect to a single other client"));
                    }
                    it.redirect = integer(id)?;
                    if call.sessions.with_id(it.redirect).is_none() {
                        return Err(error("The client ID you want redirect to does not exist"));
                    }
                }
                _ => return Err(SYNTAX_ERROR),
            }
        }
        Ok(it)
    }

    /// Refuses options that contradict each other, or those that the client has already.
    fn check(&self, old: Option<&Self>) -> Result<(), Reply> {
        let switch = |what: &str| {
            error(format!(
                "You can't switch {what} before disabling tracking for this client, and then \
                 re-enabling it with a different mode."
            ))
        };
        if !self.broadcast && !self.prefixes.is_empty() {
            return Err(error("PREFIX option requires BCAST mode to be enabled"));
        }
        if old.is_some_and(|old| old.broadcast != self.broadcast) {
            return Err(switch("BCAST mode on/off"));
        }
        if self.broadcast && (self.opt_in || self.opt_out) {
            return Err(error("OPTIN and OPTOUT are not compatible with BCAST"));
        }
        if self.opt_in && self.opt_out {
            return Err(error("You can't specify both OPTIN mode and OPTOUT mode"));
        }
        if old.is_some_and(|old| self.opt_in && old.opt_out || self.opt_out && old.opt_in) {
            return Err(switch("OPTIN/OPTOUT mode"));
        }
        for (at, prefix) in self.prefixes.iter().enumerate() {
            refuse_overlap(prefix, old.map_or(&[], |old| &old.prefixes), "an existing")?;
            refuse_overlap(prefix, &self.prefixes[at + 1..], "another provided")?;
        }
        Ok(())
    }
}

fn refuse_overlap(prefix: &Bytes, others: &[Bytes], which: &str) -> Result<(), Reply> {
    let overlaps = |other: &&Bytes| other.starts_with(prefix) || prefix.starts_with(other);
    let Some(other) = others.iter().find(overlaps) else { return Ok(()) };
    let [prefix, other] = [prefix, other].map(|it| String::from_utf8_lossy(it));
    Err(error(format!(
        "Prefix '{prefix}' overlaps with {which} prefix '{other}'. Prefixes for a single client \
         must not overlap."
    )))
}

/// `CLIENT TRACKING ON | OFF [REDIRECT id] [BCAST] [PREFIX prefix …] [OPTIN] [OPTOUT] [NOLOOP]`
pub(super) fn tracking(call: &mut Call<'_>, arguments: &[Bytes]) -> Option<Reply> {
    Some(switch_tracking(call, arguments).err().unwrap_or(Reply::OK))
}

fn switch_tracking(call: &mut Call<'_>, arguments: &[Bytes]) -> Result<(), Reply> {
    let mut new = Tracking::parse(call, &arguments[3..])?;
    let present = &mut call.session().tracking;
    if is_option(&arguments[2], "off") {
        *present = None;
        return Ok(());
    }
    if !is_option(&arguments[2], "on") {
        return Err(SYNTAX_ERROR);
    }
    new.check(present.as_deref())?;
    if new.broadcast && new.prefixes.is_empty() {
        new.prefixes.push(Bytes::new());
    }
    new.prefixes.extend(present.take().into_iter().flat_map(|old| old.prefixes));
    new.prefixes.order();
    new.prefixes.dedup();
    *present = Some(Box::new(new));
    call.data().accesses.get_or_insert_default();
    Ok(())
}

/// `CLIENT CACHING YES | NO`
pub(super) fn caching(call: &mut Call<'_>, arguments: &[Bytes]) -> Option<Reply> {
    let Some(tracking) = &mut call.session().tracking else {
        return Some(error(
            "CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or \
             OPTOUT mode enabled",
        ));
    };
    let (word, mode, is_in_mode) = match &arguments[2].to_ascii_lowercase()[..] {
        b"yes" => ("YES", "OPTIN", tracking.opt_in),
        b"no" => ("NO", "OPTOUT", tracking.opt_out),
        _ => return Some(SYNTAX_ERROR),
    };
    if !is_in_mode {
        return Some(error(format!(
            "CLIENT CACHING {word} is only valid when tracking is enabled in {mode} mode."
        )));
    }
    tracking.has_chosen = true;
    Some(Reply::OK)
}

/// The id of the client that gets the messages: 0 for the client itself, -1 without tracking.
pub(super) fn redirection(session: &Session) -> i64 {
    session.tracking.as_ref().map_or(-1, |it| it.redirect)
}

/// `CLIENT GETREDIR`
pub(super) fn getredir(call: &mut Call<'_>, _: &[Bytes]) -> Option<Reply> {
    Some(Reply::Int(redirection(call.session())))
}

/// `CLIENT TRACKINGINFO`. In RESP3 the flags are a list in the model and a set in Redis.
pub(super) fn info(call: &mut Call<'_>, _: &[Bytes]) -> Option<Reply> {
    let word = |word: &'static str| Reply::Bulk(Bytes::from_static(word.as_bytes()));
    let (session, off) = (&*call.session(), Tracking::default());
    let it = session.tracking.as_deref().unwrap_or(&off);
    let flags = [
        ("on", session.tracking.is_some()),
        ("off", session.tracking.is_none()),
        ("bcast", it.broadcast),
        ("optin", it.opt_in),
        ("caching-yes", it.opt_in && it.has_chosen),
        ("optout", it.opt_out),
        ("caching-no", it.opt_out && it.has_chosen),
        ("noloop", it.no_loop),
        ("broken_redirect", it.is_broken),
    ];
    let flags = flags.into_iter().filter(|(_, is_set)| *is_set).map(|(flag, _)| word(flag));
    Some(Reply::Array(vec![
        word("flags"),
        Reply::Array(flags.collect()),
        word("redirect"),
        Reply::Int(redirection(session)),
        word("prefixes"),
        Reply::Array(it.prefixes.iter().cloned().map(Reply::Bulk).collect()),
    ]))
}
