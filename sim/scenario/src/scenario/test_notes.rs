//! What a Rust test has done with a scenario. No run depends on it, and no file has it.

use std::time::Duration;

use fencepost_faults::{Plan, show};

use super::{Backend, Recipe, Scenario, Shop};

#[derive(Clone, Debug, Default, Eq)]
pub(super) struct TestNotes {
    /// The last title that fencepost has chosen, and the lock that it names.
    pub title: Option<(String, String)>,
    pub replaced_faults: Plan,
    /// A lease that [`Scenario::with_lock`] could not keep.
    pub refused_lease: Option<Duration>,
    pub seeks_stuck_lock: bool,
    /// Whether a call or a built-in system has set the faults, if only to none.
    pub has_chosen_faults: bool,
    /// The work that fencepost has chosen, unless a call has set another.
    pub preset_work: Option<(Duration, Duration)>,
}

/// A scenario equals the one that is read from its file.
impl PartialEq for TestNotes {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Scenario {
    /// Names the lock and its servers, as in `setnx-expire on one Redis`.
    pub(super) fn lock_in_words(&self) -> String {
        let lock = match &self.lock {
            _ if self.is_own_sale() => "your sale".to_owned(),
            Recipe::None => "no lock".to_owned(),
            Recipe::Own(own) => format!("your lock {}", own.name),
            recipe => recipe.as_str().to_owned(),
        };
        let on = |servers: &Backend| match servers {
            Backend::Own(_) => " on your servers".to_owned(),
            _ => format!(" on {}", servers.in_words().unwrap_or(servers.as_str())),
        };
        lock + &self.backend.as_ref().map(on).unwrap_or_default()
    }

    /// Notes that the title describes the present lock.
    pub(super) fn with_title_of_lock(mut self) -> Self {
        self.notes.title = Some((self.title.clone(), self.lock_in_words()));
        self
    }

    /// Returns the title, unless fencepost has chosen it for another lock. Stories keep [`Scenario::title`], because
    /// users have them as snapshots.
    #[doc(hidden)]
    pub fn true_title(&self) -> String {
        let lock = self.lock_in_words();
        let is_stale = |(title, of): &(String, String)| *title == self.title && *of != lock;
        if self.notes.title.as_ref().is_some_and(is_stale) { lock } else { self.title.clone() }
    }

    /// Returns a sentence for each setting of a test that a later call has undone.
    #[doc(hidden)]
    pub fn lost_settings(&self) -> Vec<String> {
        let plan = self.written_plan();
        let dropped = self.notes.replaced_faults.iter().filter(|it| !plan.contains(it));
        let dropped = Vec::from_iter(dropped.map(|it| format!("`{it}`"))).join(" and ");
        let dropped = (!dropped.is_empty()).then(|| {
            format!(
                "A later `with_faults` has dropped {dropped}. One call can take several faults."
            )
        });
        let lease = self.notes.refused_lease.zip(self.lock.lease()).map(|(refused, lease)| {
            let (lock, refused, lease) = (self.lock.as_str(), show(refused), show(lease));
            format!("The lease is {lease}, because `{lock}` cannot keep that of {refused}.")
        });
        dropped.into_iter().chain(lease).collect()
    }

    /// Whether the author has set the time of the work, in a call, a field or a file.
    #[doc(hidden)]
    pub fn has_own_work(&self) -> bool {
        self.shop.lock_use.hold != self.notes.preset_work
            || self.shop.buyer.work != Shop::default().buyer.work
    }

    /// Whether a scenario without faults is meant to have none.
    pub(super) const fn is_calm_on_purpose(&self) -> bool {
        self.notes.has_chosen_faults || self.expect.is_some()
    }
}
