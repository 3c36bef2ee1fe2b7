//! Compare-and-delete, and the condition of compare-and-set. [`Feature`] has the releases and the sources.
//!
//! The model has no `DIGEST`, so it refuses the conditions `IFDEQ` and `IFDNE`.
//!
//! [`Feature`]: crate::model::Feature

use bytes::Bytes;

use crate::model::commands::{attempt, is_option, wrong_arity, yes_or_no};
use crate::model::engine::Data;
use crate::model::resp::Reply;

/// A condition on the value of a key.
#[derive(Clone, Copy)]
pub(super) struct Condition<'a> {
    pub(super) is_equal: bool,
    pub(super) value: &'a Bytes,
}

impl Condition<'_> {
    /// A missing key equals no value.
    pub(super) fn holds(self, present: Option<&Bytes>) -> bool {
        (present == Some(self.value)) == self.is_equal
    }
}

/// Refuses a condition on the digest of a value.
pub(super) fn refuse_digest(option: &[u8]) -> Result<(), Reply> {
    if is_option(option, "ifdeq") || is_option(option, "ifdne") {
        return Err(Reply::error("ERR fencepost does not model digests: use IFEQ or IFNE"));
    }
    Ok(())
}

/// `DELEX key [IFEQ value | IFNE value]`. Redis looks at the key before it reads the condition.
pub(crate) fn delex(data: &mut Data, arguments: &[Bytes]) -> Reply {
    const NO_STRING: Reply =
        Reply::error("ERR Key should be of string type if conditions are specified");
    attempt(|| {
        let key = &arguments[1];
        let goes = match &arguments[2..] {
            [] => data.lookup(key).is_some(),
            [option, value] => {
                let Some(present) = data.lookup_string(key).map_err(|_| NO_STRING)? else {
                    return Ok(yes_or_no(false));
                };
                refuse_digest(option)?;
                let is_equal = is_option(option, "ifeq");
                if !is_equal && !is_option(option, "ifne") {
                    let text = "ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE";
                    return Err(Reply::error(text));
                }
                Condition { is_equal, value }.holds(Some(present))
            }
            _ => return Err(wrong_arity("delex")),
        };
        Ok(yes_or_no(goes && data.delete(key)))
    })
}

/// `DELIFEQ key value`
pub(crate) fn delifeq(data: &mut Data, arguments: &[Bytes]) -> Reply {
    attempt(|| {
        let key = &arguments[1];
        let is_equal = data.lookup_string(key)?.is_some_and(|present| *present == arguments[2]);
        Ok(yes_or_no(is_equal && data.delete(key)))
    })
}
