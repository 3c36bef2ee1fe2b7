//! The user's own limits: the largest faults to expect, and the cases that never happen.

use std::collections::BTreeSet;
use std::str::FromStr;

use fencepost_faults::FaultLimits;
use fencepost_faults::toml::{parse_duration, same_name};
use fencepost_product::Group;
use fencepost_search::Limits;
use fencepost_search::table::{EVERYDAY, NO_FAULT};

use super::case;
use super::margin::SizedFault;
use super::times::{LONGEST_TIME, about, millis};

/// The limits within which a check judges a lock. A fault that has no limit may have any size.
///
/// `everyday` stands for a limit of 1 s for each fault that has no other one, and leaves out all outages.
///
/// ```
/// let assumed: fencepost::check::Assumed = "pause=4s,clock=1s,long-outage=never".parse()?;
/// # Ok::<(), String>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Assumed {
    pub(super) limits: FaultLimits,
    pub(crate) never: BTreeSet<&'static str>,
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

    pub(crate) fn for_search(&self) -> Limits {
        Limits { sizes: self.limits, never: self.never.clone() }
    }

    /// Whether no limit is above those of the group `everyday`.
    pub(super) fn has_no_long_delay(&self) -> bool {
        SizedFault::ALL.into_iter().all(|fault| self.limit(fault).is_some_and(|it| it <= EVERYDAY))
    }

    pub(crate) fn everyday() -> Self {
        let mut assumed = Self::default();
        assumed.keep_to_everyday();
        assumed
    }

    fn keep_to_everyday(&mut self) {
        for fault in SizedFault::ALL {
            fault.limit_in(&mut self.limits).get_or_insert(EVERYDAY);
        }
        let outages = case::all().into_iter().filter(|row| row.group == Group::Outages);
        self.never.extend(outages.map(|row| row.name));
    }

    fn add(&mut self, name: &str, value: &str) -> Result<(), String> {
        let faults = SizedFault::ALL.map(SizedFault::as_str);
        let cases: Vec<&str> =
            case::all().iter().map(|row| row.name).filter(|it| *it != NO_FAULT.name).collect();
        let is_never = value.eq_ignore_ascii_case("never");
        let same = same_name(name, faults.into_iter().chain(cases.iter().copied()));
        if let Some(case) = cases.iter().find(|case| Some(**case) == same) {
            self.never.insert(case);
            let refused = || format!("`{name}` has no size: write {case}=never");
            return if is_never { Ok(()) } else { Err(refused()) };
        }
        let Some(fault) = SizedFault::ALL.into_iter().find(|fault| Some(fault.as_str()) == same)
        else {
            return Err(format!(
                "`{name}` cannot be assumed. These take a time, as in pause=4s: {}. These take `never`: {}. `everyday` takes no value",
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
        let items = text.split(',').map(str::trim).filter(|item| !item.is_empty());
        let is_everyday = |item: &&str| same_name(item, [Group::Everyday.as_str()]).is_some();
        for item in items.clone().filter(|item| !is_everyday(item)) {
            let (name, value) = item.split_once('=').ok_or_else(|| {
                format!("`{item}` has no value: write everyday, pause=4s or master-dies=never")
            })?;
            assumed.add(name.trim(), value.trim())?;
        }
        if { items }.any(|item| is_everyday(&item)) {
            assumed.keep_to_everyday();
        }
        Ok(assumed)
    }
}
