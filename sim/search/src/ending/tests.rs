//! The fault of each test lasts from second 1 to second 5. A stuck lock ends a run after another 10 s.

use fencepost_core::note::ReleaseOutcome;
use fencepost_world::judge::testing::{A, B, C, TestRun};

use super::*;
use crate::attempt::Shown;
use crate::subject::{Experiment, Idle};

const fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

struct Setting {
    facts: Facts,
    base: Base,
    placed: Placed,
}

impl Setting {
    /// Each client orders once. A free lock takes 10 ms to get.
    fn single_order() -> Self {
        let facts = Facts { permits: 1, is_lock: true, ..Facts::default() };
        let mut calm = TestRun::new();
        calm.wait(A).at_ms(10).acquire(A, None);
        let shown = Shown::of(Experiment::default(), ms(10), Vec::new());
        let base = Base::of(&facts, shown, &calm.history, 0, Duration::ZERO);
        Self {
            facts,
            base,
            placed: Placed { begins: ms(1_000), over: ms(5_000), ..Placed::default() },
        }
    }

    fn busy() -> Self {
        let mut setting = Self::single_order();
        setting.placed.experiment.workload.idle = Some(Idle::exactly(ms(10)));
        setting
    }

    fn watch(&self) -> Watched<'_> {
        let ending = Ending::new(&self.facts, &self.base, &self.placed, ms(10_000));
        Watched { ending, run: TestRun::new() }
    }
}

struct Watched<'w> {
    ending: Ending<'w>,
    run: TestRun,
}

impl Watched<'_> {
    fn ends_at(&mut self, millis: u64) -> bool {
        self.ending.next(&self.run.history, ms(millis)).is_none()
    }

    /// Gives a client one whole hold at each of these times. Returns whether the run ends after each.
    fn ends_after_holds<const N: usize>(&mut self, times: [u64; N]) -> [bool; N] {
        times.map(|millis| {
            self.run.at_ms(millis).acquire(B, None).release(B);
            self.ends_at(millis)
        })
    }
}

#[test]
fn a_busy_run_ends_with_the_second_grant_after_the_fault() {
    let ends = Setting::busy().watch().ends_after_holds([2_000, 5_000, 6_000, 7_000]);
    assert_eq!(ends, [false, false, false, true]);
}

#[test]
fn the_next_look_comes_no_earlier_than_the_end_of_the_fault() {
    let setting = Setting::busy();
    let Watched { mut ending, run } = setting.watch();
    let looks = [0, 5_000, 11_400].map(|now| ending.next(&run.history, ms(now)));
    assert_eq!(looks, [5_000, 5_020, 11_500].map(|it| Some(ms(it))));
}

#[test]
fn an_overlap_restarts_the_count_unless_the_lock_has_enough_permits() {
    for (permits, expected) in [(1, [false, false, true]), (2, [true; 3])] {
        let mut setting = Setting::busy();
        setting.facts.permits = permits;
        let mut watched = setting.watch();
        watched.run.at_ms(6_000).acquire(A, None);
        let [overlapping] = watched.ends_after_holds([6_100]);
        watched.run.release(A);
        let [first, second] = watched.ends_after_holds([6_200, 6_300]);
        assert_eq!([overlapping, first, second], expected);
    }
}

#[test]
fn clients_that_always_overlap_end_the_run_with_the_twelfth_grant() {
    let setting = Setting::busy();
    let mut watched = setting.watch();
    watched.run.acquire(A, None);
    let ends = watched.ends_after_holds::<12>(std::array::from_fn(|it| 6_000 + it as u64));
    assert_eq!(ends.iter().position(|it| *it), Some(11));
}

#[test]
fn a_run_waits_for_a_delayed_write_and_for_two_grants_after_it() {
    for delay in [Event::Held, Event::Blocked] {
        let setting = Setting::busy();
        let mut watched = setting.watch();
        let write = watched.run.at_ms(1_000).send_write(A, 1, 0);
        watched.run.event(A, delay(write));
        assert_eq!(watched.ends_after_holds([6_000, 7_000, 8_000]), [false; 3]);
        watched.run.at_ms(8_500).deliver(write);
        assert_eq!(watched.ends_after_holds([9_000, 9_500]), [false, true]);
    }
}

#[test]
fn a_message_that_tcp_has_given_up_keeps_no_run_going() {
    let setting = Setting::busy();
    let mut watched = setting.watch();
    let write = watched.run.at_ms(1_000).send_write(A, 1, 0);
    watched.run.event(A, Event::Blocked(write));
    let ends = watched.ends_after_holds([10_000, 10_001, 10_100, 10_200]);
    assert_eq!(ends, [false, false, false, true]);
}

#[test]
fn a_run_without_a_grant_ends_as_blocked() {
    let setting = Setting::busy();
    let mut watched = setting.watch();
    assert!(!watched.ends_at(15_000) && watched.ends_at(15_001) && watched.ending.stays_blocked);
    assert_eq!(watched.ending.blocked.map(|it| it.length), Some(ms(14_001)));
}

#[test]
fn the_wait_of_a_rival_counts_from_the_end_of_the_last_hold() {
    for (releases, wait) in [(true, 4_000), (false, 0)] {
        let setting = Setting::busy();
        let mut watched = setting.watch();
        watched.run.at_ms(500).acquire(A, None).at_ms(3_000);
        if releases {
            watched.run.release(A);
        }
        watched.ends_after_holds([7_000, 9_000]);
        let blocked = watched.ending.blocked.map(|it| (it.length, it.until));
        assert_eq!(blocked, Some((ms(wait), ms(7_000))));
    }
}

#[test]
fn a_run_ends_when_all_clients_are_dead() {
    let setting = Setting::busy();
    let mut watched = setting.watch();
    let ends = [A, B, C].map(|client| {
        watched.run.event(client, Event::Crashed);
        watched.ends_at(6_000)
    });
    assert_eq!((ends, watched.ending.stays_blocked), ([false, false, true], false));
}

#[test]
fn a_single_order_needs_a_grant_after_its_release_and_time_for_a_late_write() {
    let setting = Setting::single_order();
    let mut watched = setting.watch();
    watched.run.at_ms(6_000).acquire(A, None).release(A).released(A, ReleaseOutcome::Removed);
    assert!(!watched.ends_at(7_000));
    watched.run.at_ms(8_000).acquire(B, None);
    assert!(!watched.ends_at(8_010) && watched.ends_at(8_011));
}
