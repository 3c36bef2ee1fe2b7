//! The user's own limits: the largest faults to expect, and the cases that never happen.

use std::collections::BTreeSet;
use std::str::FromStr;

use fencepost_faults::FaultLimits;
use fencepost_faults::toml::{parse_duration, same_name};

use super::case::CaseName;
use super::margin::SizedFault;
use super::times::{LONGEST_TIME, about, millis};

/// The limits within which a check judges a lock. A fault that has no limit may have any size.
///
/// ```
/// let assumed: fencepost::check::Assumed = "pause=4s,clock=1s,long-outage=never".parse()?;
/// # Ok::<(), String>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Assumed {
    pub(super) limits: FaultLimits,
    pub(crate) never: BTreeSet<CaseName>,
}

impl Assumed {
    /// Returns the limits, as `[random_faults]` of a scenario takes them.
    pub const fn limits(&self) -> FaultLimits {
        self.limits
    }

    pub(crate) const fn limit(&self, fault: SizedFault) -> Option<std::time::Duration> {
        let mut limits = self.limits;
        *fault.limit_in(&mut limits)
    }

    fn add(&mut self, name: &str, value: &str) -> Result<(), String> {
        let faults = SizedFault::ALL.map(SizedFault::as_str);
        let cases = || CaseName::all().into_iter().filter(|case| *case != CaseName::NoFault);
        let is_never = value.eq_ignore_ascii_case("never");
        let same = same_name(name, faults.into_iter().chain(cases().map(CaseName::as_str)));
        if let Some(case) = cases().find(|case| Some(case.as_str()) == same) {
            self.never.insert(case);
            let refused = || format!("`{name}` has no size: write {}=never", case.as_str());
            return if is_never { Ok(()) } else { Err(refused()) };
        }
        let Some(fault) = SizedFault::ALL.into_iter().find(|fault| Some(fault.as_str()) == same)
        else {
            let cases: Vec<&str> = cases().map(CaseName::as_str).collect();
            return Err(format!(
                "`{name}` cannot be assumed. These take a time, as in pause=4s: {}. These take `never`: {}",
                faults.join(", "),
                cases.join(", ")
            ));
        };
        let limit = parse_duration(if is_never || value == "0" { "0s" } else { value });
        let limit = limit.ok().filter(|limit| *limit <= LONGEST_TIME).ok_or_else(|| {
            let most = about(millis(LONGEST_TIME));
            format!("`{name}={value}`: write a time with its unit, up to {most}, such as {name}=4s")
        })?;
        match fault.limit_in(&mut self.limits).replace(limit) {
            Some(_) => Err(format!("`{name}` has two limits: give one")),
            None => Ok(()),
        }
    }
}

impl FromStr for Assumed {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut assumed = Self::default();
        for item in text.split(',').map(str::trim).filter(|item| !item.is_empty()) {
            let (name, value) = item.split_once('=').ok_or_else(|| {
                format!("`{item}` has no value: write pause=4s or master-dies=never")
            })?;
            assumed.add(name.trim(), value.trim())?;
        }
        Ok(assumed)
    }
}
