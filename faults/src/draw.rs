//! Random plans: what `[random_faults]` allows, and a plan drawn from it.
//!
//! The generator prefers the places where locks break. It draws in *swarm* style (Groce and others, "Swarm Testing",
//! ISSTA 2012): first the enabled kinds, then the number of faults, then each fault. So some plans have only pauses,
//! which a mix of all kinds would hide. Half of the faults wait for an event, such as a grant or a read of the stock.
//! Their lengths lie on a logarithmic scale from a millisecond to twice the lock's time to live, with a few values
//! close to that time.
//!
//! The module `focused` draws faults that meet instead, and `rush` aims a plan at a shop that many buyers empty at once.

mod edges;
mod focused;
mod pairs;
mod rush;
mod whom;

use std::time::Duration;

pub use self::focused::Focus;
use self::focused::draw_focused;
pub use self::rush::Rush;
use self::whom::draw_whom;
use crate::FaultLimits;
use crate::choices::Choices;
use crate::kind::{Detail, Details, End, FaultKind, NOTHING};
use crate::plan::{Fault, Groups, Plan, Start, Trigger};
use crate::stage::{FaultTargets, Stage};

/// The settings of a random plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RandomFaults {
    /// The kinds to draw from.
    pub kinds: Vec<FaultKind>,
    /// The largest number of faults in a plan.
    pub max: u32,
    /// The group of nodes that the faults hit. `None` lets them hit any node.
    pub on: Option<FaultTargets>,
    /// Whether the faults of a run meet around one client's turn with the lock. Otherwise each fault is drawn on its own.
    pub focused: bool,
    /// Whether a fault of a process can hit a second server, or the next holder, too.
    pub pairs: bool,
    /// The largest sizes of the faults.
    pub limits: FaultLimits,
}

impl RandomFaults {
    /// Returns single faults of any size, on any node.
    pub fn new(kinds: Vec<FaultKind>, max: u32) -> Self {
        Self { kinds, max, on: None, focused: false, pairs: false, limits: FaultLimits::default() }
    }

    /// Draws a plan with all settings. Only focused faults ask for the `focus`.
    pub fn plan(
        &self,
        choices: &mut impl Choices,
        stage: &Stage,
        focus: impl FnOnce() -> Focus,
    ) -> Plan {
        let mut plan = match self.on {
            on if self.focused => self.draw_focused(choices, stage, &focus(), on),
            None => self.draw(choices, stage),
            Some(on) => self.draw_on(choices, stage, on),
        };
        if self.pairs {
            self.add_pairs(&mut plan, choices, stage, self.on);
        }
        if let Some(rush) = stage.rush {
            rush.aim(&mut plan, choices, stage);
        }
        self.limits.apply(&mut plan, stage);
        plan
    }

    /// Draws a plan. The plan is empty if `max` is 0, and otherwise has at least one fault. Every
    /// fault is valid on that stage. The same decisions draw the same plan.
    pub fn draw(&self, choices: &mut impl Choices, stage: &Stage) -> Plan {
        draw_plan(choices, &self.kinds, self.max, stage, None)
    }

    /// Draws a plan whose faults all hit this group. A fault between nodes has a node of the group
    /// on one side at least. Kinds that cannot hit the group are left out. The plan is empty if
    /// `max` is 0 or no kind is left, and otherwise has at least one fault.
    pub fn draw_on(&self, choices: &mut impl Choices, stage: &Stage, on: FaultTargets) -> Plan {
        let possible = stage.kinds_on(on);
        let mut kinds = self.kinds.clone();
        kinds.retain(|kind| possible.contains(kind));
        draw_plan(choices, &kinds, self.max, stage, Some(on))
    }

    /// Draws a plan whose faults meet around one client's turn with the lock. With `on`, each fault
    /// hits a node of this group. The plan is empty if `max` is 0, if no kind can hit the group, or if
    /// the stage has no buyers. Otherwise it has at least one fault.
    pub fn draw_focused(
        &self,
        choices: &mut impl Choices,
        stage: &Stage,
        focus: &Focus,
        on: Option<FaultTargets>,
    ) -> Plan {
        let possible = on.map_or_else(|| stage.possible_kinds().collect(), |on| stage.kinds_on(on));
        let mut kinds = self.kinds.clone();
        kinds.retain(|kind| possible.contains(kind));
        draw_focused(choices, &kinds, self.max, stage, focus, on)
    }
}

fn draw_plan(
    choices: &mut impl Choices,
    all: &[FaultKind],
    max: u32,
    stage: &Stage,
    on: Option<FaultTargets>,
) -> Plan {
    if max == 0 {
        return Plan::new();
    }
    let is_on = |_: &&FaultKind| choices.ratio(1, 2);
    let mut kinds: Vec<FaultKind> = all.iter().filter(is_on).copied().collect();
    if kinds.is_empty() {
        kinds.extend(choices.pick(all));
    }
    let count = choices.range(1..=u64::from(max));
    (0..count).filter_map(|_| draw_one(choices, &kinds, stage, on)).collect()
}

/// Draws one fault of one of these kinds. Returns `None` if the stage has no target for it.
pub fn draw_fault(choices: &mut impl Choices, kinds: &[FaultKind], stage: &Stage) -> Option<Fault> {
    draw_one(choices, kinds, stage, None)
}

fn draw_one(
    choices: &mut impl Choices,
    kinds: &[FaultKind],
    stage: &Stage,
    on: Option<FaultTargets>,
) -> Option<Fault> {
    let kind = *choices.pick(kinds)?;
    let start = draw_start(choices, stage);
    let whom = draw_whom(choices, kind.row().aim, &start, stage, on)?;
    let details = draw_details(choices, kind.row().detail, &whom, stage);
    let length = draw_length(choices, kind, stage);
    Some(Fault::new(start, length, kind.action(whom, details)))
}

/// Half of the faults wait for a moment. Of the others, half begin anywhere in the run and half in
/// its first tenth: a shop may be sold out long before the run is over.
fn draw_start(choices: &mut impl Choices, stage: &Stage) -> Start {
    let no_moments = stage.buyer_events.is_empty() && stage.server_events.is_empty();
    if !no_moments && !choices.ratio(1, 2) {
        return Start::When(draw_trigger(choices, stage));
    }
    let grain = stage.grain.max(Duration::from_nanos(1)).as_nanos();
    let span = if choices.ratio(1, 2) { stage.duration } else { stage.duration / 10 };
    let grains = u64::try_from(span.as_nanos() / grain).unwrap_or(u64::MAX);
    let start = u128::from(choices.below(grains)) * grain;
    Start::At(Duration::from_nanos(u64::try_from(start).unwrap_or(u64::MAX)))
}

fn draw_trigger(choices: &mut impl Choices, stage: &Stage) -> Trigger {
    /// Mostly the first ones: a shop that is sold out has no more.
    const NTH: [u32; 8] = [1, 1, 1, 2, 2, 3, 5, 8];
    /// A critical section of the default buyers takes about ten milliseconds.
    const AFTER_MICROS: [u64; 8] = [0, 200, 500, 1_000, 2_000, 3_000, 5_000, 8_000];
    let own = stage.buyer_events.len();
    let events = [stage.buyer_events.as_slice(), &stage.server_events].concat();
    let place = choices.below(events.len() as u64) as usize;
    let is_buyers = place < own;
    let node = if is_buyers { choices.pick(&stage.buyers).cloned() } else { None };
    let event = events.get(place).copied().unwrap_or_default().to_owned();
    let nth = choices.pick(&NTH).copied().unwrap_or(1);
    let after = choices.pick(&AFTER_MICROS).copied().unwrap_or_default();
    Trigger { node, event, nth, after: Duration::from_micros(after) }
}

fn draw_details(
    choices: &mut impl Choices,
    detail: Detail,
    whom: &Groups,
    stage: &Stage,
) -> Details {
    match detail {
        Detail::None => NOTHING,
        Detail::Longer(_) => Details { by: draw_time(choices, stage), ..NOTHING },
        Detail::Shift(_) => {
            let size = i64::try_from(draw_jump(choices, stage).as_nanos()).unwrap_or(i64::MAX);
            Details { by_nanos: if choices.ratio(1, 2) { -size } else { size }, ..NOTHING }
        }
        Detail::Drift(_) => {
            /// From a poor quartz to a broken hypervisor; NTP slews by at most 500.
            const PPM: [i32; 4] = [200, 500, 10_000, 100_000];
            let ppm = choices.pick(&PPM).copied().unwrap_or(200);
            Details { ppm: if choices.ratio(1, 2) { -ppm } else { ppm }, ..NOTHING }
        }
        Detail::Name(_) => {
            // The late write is the one that oversells.
            let is_buyers = whom.one.iter().all(|from| stage.buyers.contains(from));
            let is_order = is_buyers && whom.other.contains(&stage.store);
            let is_write = is_order && choices.ratio(1, 2);
            Details { message: is_write.then(|| "write".to_owned()), ..NOTHING }
        }
    }
}

/// Draws the size of a clock jump: the length of another fault, the hour of summer time, or the error after an empty
/// battery.
fn draw_jump(choices: &mut impl Choices, stage: &Stage) -> Duration {
    const FAR: [Duration; 2] = [Duration::from_secs(3_600), Duration::from_secs(86_400)];
    if choices.ratio(1, 2) {
        choices.pick(&FAR).copied().unwrap_or(FAR[0])
    } else {
        draw_time(choices, stage)
    }
}

/// `None` for ever, or for an instant.
fn draw_length(choices: &mut impl Choices, kind: FaultKind, stage: &Stage) -> Option<Duration> {
    match kind.row().end {
        End::AtOnce => None,
        // One in eight never comes back.
        End::Restart if choices.ratio(1, 8) => None,
        End::SetBack if choices.ratio(1, 2) => None,
        End::Later | End::Restart | End::SetBack => Some(draw_time(choices, stage)),
    }
}

/// A time on the scale from a millisecond to twice the lock's time to live: one decision, so that
/// an enumerator can go through all of them.
fn draw_time(choices: &mut impl Choices, stage: &Stage) -> Duration {
    let scale = scale(stage.ttl);
    choices.pick(&scale).copied().unwrap_or(Duration::from_millis(1))
}

/// 1, 2, 5, 10, 20, 50, … milliseconds below the time to live, and a few multiples around it.
fn scale(ttl: Duration) -> Vec<Duration> {
    let decades = (0..12).map(|exponent| 10_u64.pow(exponent));
    let steps = decades.flat_map(|decade| [decade, 2 * decade, 5 * decade]);
    let below = steps.map(Duration::from_millis).take_while(|step| *step < ttl / 2);
    // These are tenths of the time to live.
    let around = [5, 9, 10, 11, 15, 20].map(|tenths| ttl / 10 * tenths);
    let mut scale: Vec<Duration> = below.chain(around).collect();
    scale.retain(|time| !time.is_zero());
    scale
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use fencepost_core::random::Random;
    use proptest::prelude::*;

    use super::*;
    use crate::choices::{Enumerator, Recorded, Recorder};
    use crate::plan::Action;
    use crate::stage::testing::stage;
    use crate::toml::{plan_from_toml, plan_to_toml};

    fn everything(max: u32) -> RandomFaults {
        RandomFaults::new(FaultKind::list().to_vec(), max)
    }

    /// A kind that comes later changes none of them.
    #[test]
    fn drawn_plans_are_pinned() {
        let random = RandomFaults::new(FaultKind::list()[..12].to_vec(), 6);
        let plans: Vec<String> = (0..8)
            .map(|seed| {
                let plan = random.draw(&mut Random::new(seed, 0), &stage());
                let lines: Vec<String> = plan.iter().map(ToString::to_string).collect();
                format!("seed {seed}\n  {}", lines.join("\n  "))
            })
            .collect();
        insta::assert_snapshot!(plans.join("\n"));
    }

    #[test]
    fn nobodys_clock_is_set_wrong_who_is_never_asked_for_the_time() {
        let stage = Stage { orders: Some("orders".to_owned()), ..stage() };
        let kinds = vec![FaultKind::ClockJump, FaultKind::ClockDrift];
        let random = RandomFaults::new(kinds, 6);
        let plans = (0..500).flat_map(|seed| random.draw(&mut Random::new(seed, 0), &stage));
        for fault in plans {
            let (Action::ClockJump { node, .. } | Action::ClockDrift { node, .. }) = &fault.action
            else {
                panic!("{fault}");
            };
            assert!(node == "redis" || stage.buyers.contains(node), "{fault}");
        }
    }

    #[test]
    fn a_maximum_of_nothing_draws_nothing_and_decides_nothing() {
        let mut recorder = Recorder::new(Random::new(1, 0));
        assert!(everything(0).draw(&mut recorder, &stage()).is_empty());
        assert!(recorder.into_decisions().is_empty());
    }

    #[test]
    fn the_simplest_decisions_draw_the_simplest_plan() {
        let plan = everything(6).draw(&mut Recorded::new(Vec::new()), &stage());
        let lines: Vec<String> = plan.iter().map(ToString::to_string).collect();
        assert_eq!(lines, ["pause buyer-1 at buyer-1's acquired for 1ms"]);
    }

    #[test]
    fn each_kind_and_each_moment_comes_up_and_half_wait_for_a_moment() {
        let (mut kinds, mut moments) = (BTreeMap::new(), BTreeSet::new());
        let (mut faults, mut by_trigger, mut at_ttl) = (0_u32, 0_u32, 0_u32);
        for seed in 0..2_000 {
            for fault in everything(6).draw(&mut Random::new(seed, 0), &stage()) {
                faults += 1;
                *kinds.entry(fault.kind()).or_insert(0_u32) += 1;
                at_ttl += u32::from(fault.length.is_some_and(|length| length >= stage().ttl));
                if let Start::When(trigger) = fault.start {
                    by_trigger += 1;
                    moments.insert(trigger.event);
                }
            }
        }
        let all = FaultKind::list().len();
        let is_rare = |count: &u32| *count as usize <= faults as usize / all / 2;
        assert!(kinds.len() == all && !kinds.values().any(is_rare), "{kinds:?}");
        assert!((faults * 9 / 20..faults * 11 / 20).contains(&by_trigger), "{by_trigger}/{faults}");
        assert!(at_ttl > faults / 10, "{at_ttl}/{faults}");
        assert_eq!(moments.len(), 4);
    }

    #[test]
    fn an_enumerator_comes_to_the_end_of_one_pause() {
        let stage = Stage { grain: Duration::from_secs(20), ..stage() };
        let (mut choices, mut pauses) = (Enumerator::default(), BTreeSet::new());
        while choices.advance() {
            let fault = draw_fault(&mut choices, &[FaultKind::Pause], &stage).unwrap();
            pauses.insert(fault.to_string());
        }
        // 4 nodes, 17 lengths; 3 fixed times, or triggers: 5 of `nth`, 8 delays, and 3 events of
        // 2 buyers or 1 of the server.
        assert_eq!(pauses.len(), 4 * 17 * (3 + 5 * 8 * (3 * 2 + 1)));
    }

    proptest! {
        /// Any decisions at all, on any stage: what is drawn can be written and is read as valid.
        #[test]
        fn a_drawn_plan_is_valid(
            decisions in proptest::collection::vec(any::<u64>(), 0..80),
            seed in any::<u64>(),
            (servers, buyers, max) in (0..4_usize, 0..4_usize, 0..10_u32),
            (duration, ttl) in (0..1_u64 << 45, 0..1_u64 << 45),
            kinds in prop::sample::subsequence(FaultKind::list().to_vec(), 0..=FaultKind::list().len()),
            with_moments in any::<bool>(),
        ) {
            let names = |name: &str, count| (1..=count).map(|n| format!("{name}-{n}")).collect();
            let mut stage = Stage {
                servers: names("redis", servers),
                buyers: names("buyer", buyers),
                duration: Duration::from_nanos(duration),
                ttl: Duration::from_nanos(ttl),
                ..stage()
            };
            if !with_moments {
                stage.buyer_events.clear();
                stage.server_events.clear();
            }
            let random = RandomFaults::new(kinds, max);
            let focus = Focus { timeouts: vec![stage.ttl, stage.duration], ..Focus::default() };
            for plan in [
                random.draw(&mut Recorded::new(decisions.clone()), &stage),
                random.draw(&mut Random::new(seed, 0), &stage),
                random.draw_focused(&mut Recorded::new(decisions), &stage, &focus, None),
                random.draw_focused(&mut Random::new(seed, 0), &stage, &focus, None),
            ] {
                prop_assert!(plan.len() <= max as usize);
                let text = plan_to_toml(&plan);
                prop_assert_eq!(plan_from_toml(&text), Ok(plan), "{}", text);
            }
        }
    }
}
