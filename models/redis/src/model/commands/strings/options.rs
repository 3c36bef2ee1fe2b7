//! The options of `SET` and `GETEX`.

use bytes::Bytes;

use super::compare::{Condition, refuse_digest};
use crate::model::commands::expiry::{Since, Unit, expire_at};
use crate::model::commands::{SYNTAX_ERROR, is_option};
use crate::model::engine::Data;
use crate::model::resp::Reply;
use crate::model::{Feature, Release};

/// The options of `SET` and `GETEX`.
#[derive(Default)]
pub(super) struct Options<'a> {
    pub(super) nx: bool,
    pub(super) xx: bool,
    pub(super) get: bool,
    pub(super) keep_ttl: bool,
    pub(super) persist: bool,
    pub(super) condition: Option<Condition<'a>>,
    expire: Option<(Since, Unit, &'a Bytes)>,
}

/// Which of the two commands the options belong to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Family {
    Set,
    Get,
}

/// An option without its value.
#[derive(Clone, Copy)]
enum Keyword {
    Expire(Since, Unit),
    KeepTtl,
    Persist,
    Nx,
    Xx,
    Compare { is_equal: bool },
    Get,
}

impl Keyword {
    /// Refuses a word that this command does not have in this release.
    fn read(word: &[u8], family: Family, release: Release) -> Result<Self, Reply> {
        if let Some((since, unit)) = expire_option(word) {
            return Ok(Self::Expire(since, unit));
        }
        let is = |name| is_option(word, name);
        match family {
            Family::Get if is("persist") => Ok(Self::Persist),
            Family::Set if is("nx") => Ok(Self::Nx),
            Family::Set if is("xx") => Ok(Self::Xx),
            Family::Set if is("get") => Ok(Self::Get),
            Family::Set if is("keepttl") => Ok(Self::KeepTtl),
            Family::Set if is("ifeq") && release.has(Feature::SetIfEqual) => {
                Ok(Self::Compare { is_equal: true })
            }
            Family::Set if is("ifne") && is_lenient(release) => {
                Ok(Self::Compare { is_equal: false })
            }
            Family::Set if is_lenient(release) => refuse_digest(word).and(Err(SYNTAX_ERROR)),
            _ => Err(SYNTAX_ERROR),
        }
    }
}

/// Redis has both comparisons, and accepts more options behind one. Valkey has only `IFEQ`.
const fn is_lenient(release: Release) -> bool {
    release.has(Feature::SetIfEqual) && release.has(Feature::SetIfNotEqual)
}

impl<'a> Options<'a> {
    /// Source: `t_string.c`, `parseExtendedStringArgumentsOrReply`. The same kind of expiry may
    /// be given twice, and the last one counts; different kinds may not be mixed.
    pub(super) fn parse(
        arguments: &'a [Bytes],
        family: Family,
        release: Release,
    ) -> Result<Self, Reply> {
        let (mut options, mut words) = (Self::default(), arguments.iter());
        while let Some(word) = words.next() {
            let keyword = Keyword::read(word, family, release)?;
            if options.rule_out(keyword, release) {
                return Err(SYNTAX_ERROR);
            }
            let mut value = || words.next().ok_or(SYNTAX_ERROR);
            match keyword {
                Keyword::Expire(since, unit) => options.expire = Some((since, unit, value()?)),
                Keyword::KeepTtl => options.keep_ttl = true,
                Keyword::Persist => options.persist = true,
                Keyword::Nx => options.nx = true,
                Keyword::Xx => options.xx = true,
                Keyword::Compare { is_equal } => {
                    options.condition = Some(Condition { is_equal, value: value()? })
                }
                Keyword::Get => options.get = true,
            }
        }
        Ok(options)
    }

    /// Whether the options so far forbid the next one.
    fn rule_out(&self, next: Keyword, release: Release) -> bool {
        let has_final_condition = self.condition.is_some() && !is_lenient(release);
        match next {
            Keyword::Expire(since, unit) => {
                let has_other_kind = self.expire.is_some_and(|it| (it.0, it.1) != (since, unit));
                has_other_kind || self.keep_ttl || self.persist
            }
            Keyword::KeepTtl | Keyword::Persist => self.expire.is_some(),
            Keyword::Nx => self.xx || has_final_condition,
            Keyword::Xx => self.nx || has_final_condition,
            Keyword::Compare { is_equal } => {
                let has_opposite = self.condition.is_some_and(|it| it.is_equal != is_equal);
                has_opposite || self.nx || self.xx || has_final_condition
            }
            Keyword::Get => false,
        }
    }

    /// When the key is to expire, in Unix milliseconds.
    pub(super) fn expires_at_ms(&self, data: &Data, name: &str) -> Result<Option<i64>, Reply> {
        self.expire.map(|(since, unit, time)| expire_at(data, time, since, unit, name)).transpose()
    }

    /// True when a date was given, which may be over, and not a time to live.
    pub(super) fn is_date(&self) -> bool {
        self.expire.is_some_and(|(since, ..)| since == Since::Epoch)
    }
}

fn expire_option(option: &[u8]) -> Option<(Since, Unit)> {
    let is = |name| is_option(option, name);
    if is("px") {
        Some((Since::Now, Unit::Millis))
    } else if is("ex") {
        Some((Since::Now, Unit::Seconds))
    } else if is("pxat") {
        Some((Since::Epoch, Unit::Millis))
    } else if is("exat") {
        Some((Since::Epoch, Unit::Seconds))
    } else {
        None
    }
}
