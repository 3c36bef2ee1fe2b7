//! One direction of a connection. It decides which segment may be delivered next.
//!
//! Segments on a link do not overtake each other, so a stream usually needs only the time of its
//! last arrival. If a segment meets a cut, is held by a fault or loses its sender, the stream also
//! records what is out of order ([`Disorder`]): the segments to send again, the late ones, and those
//! that arrived early. A segment is delivered after all segments before it. If the sender is gone,
//! a missing segment never comes, and all later ones are lost with it.

use std::collections::VecDeque;
use std::time::Duration;

use super::{MAX_RETRANSMISSION_TIMEOUT, MAX_RETRANSMISSIONS, RETRANSMISSION_TIMEOUT};
use crate::history::LossReason;
use crate::queue::Segment;
use crate::time::SimTime;

/// The first timeout of a kernel with loss probes. Linux adds the round trip to its minimum, and rounds up to
/// its ticks. Source: a socket on loopback, which retransmitted after 0.21, 0.41, 0.84, 1.67 and 3.34 s.
const LOSS_PROBE_TIMEOUT: Duration = Duration::from_millis(208);

#[derive(Default)]
pub(super) struct Stream {
    /// When the last segment so far arrives: none may overtake it.
    last_arrival: SimTime,
    /// `None` in the usual case.
    disorder: Option<Box<Disorder>>,
}

/// The segments of a stream that are out of order. Each list is in the order of sending.
#[derive(Default)]
struct Disorder {
    /// At the sender: to be sent again.
    waiting: VecDeque<Segment>,
    /// How often the first of them has been sent again in vain.
    attempts: u8,
    /// How many of the attempts are loss probes, which do not double the timeout.
    probes: u8,
    /// Retransmitted or held segments on their way. Later segments may overtake them.
    late: VecDeque<Segment>,
    /// At the receiver: came ahead of their turn.
    early: VecDeque<Segment>,
    /// Why the sender is gone. Segments on their way may still arrive, but none is sent again.
    sender_gone: Option<LossReason>,
    /// When the sender's host lost its power.
    power_lost_at: Option<SimTime>,
    /// The first segment that never arrives.
    gap: Option<Segment>,
}

impl Stream {
    /// Returns whether no segment is out of order, and the sender is there.
    #[inline]
    pub const fn is_in_order(&self) -> bool {
        self.disorder.is_none()
    }

    /// Returns whether the sender is there, and all its segments have arrived by `now`.
    pub fn is_empty_at(&self, now: SimTime) -> bool {
        self.is_in_order() && self.last_arrival <= now
    }

    /// Returns `arrival`, or a later time if earlier segments arrive later.
    #[inline]
    pub fn line_up(&mut self, arrival: SimTime) -> SimTime {
        self.last_arrival = self.last_arrival.max(arrival);
        self.last_arrival
    }

    /// Records that a segment arrives so late that later ones may overtake it. Segments sent before
    /// it do not.
    pub fn delay(&mut self, segment: Segment, arrival: SimTime) -> SimTime {
        insert(&mut self.disorder.get_or_insert_default().late, segment);
        arrival.max(self.last_arrival)
    }

    /// Returns whether segments wait to be sent again. Later segments wait behind them.
    #[inline]
    pub fn is_waiting(&self) -> bool {
        self.disorder.as_ref().is_some_and(|disorder| !disorder.waiting.is_empty())
    }

    /// Lets a segment wait to be sent again. If it is the only one, returns the time until the next
    /// retransmission, since no timer is set yet.
    ///
    /// A segment that was under way when the link was cut goes before those that were sent since.
    pub fn wait(&mut self, segment: Segment, has_loss_probe: bool) -> Option<Duration> {
        let disorder = self.disorder.get_or_insert_default();
        disorder.probes = has_loss_probe.into();
        debug_assert!(disorder.waiting.binary_search(&segment).is_err(), "a segment waits once");
        debug_assert!(disorder.sender_gone.is_none(), "a sender that is gone retransmits nothing");
        insert(&mut disorder.waiting, segment);
        (disorder.waiting.len() == 1).then(|| disorder.timeout())
    }

    /// Counts a failed retransmission. Returns the time until the next one.
    pub fn back_off(&mut self) -> Duration {
        let disorder = self.disorder.get_or_insert_default();
        debug_assert!(
            disorder.attempts < MAX_RETRANSMISSIONS + disorder.probes,
            "a kernel gives up in the end"
        );
        disorder.attempts += 1;
        disorder.timeout()
    }

    /// Returns how long the first segment has waited, when the timer of a retransmission fires.
    pub fn waited(&self) -> Duration {
        let (attempts, probes) =
            self.disorder.as_ref().map_or((0, 0), |it| (it.attempts, it.probes));
        (0..=attempts).map(|attempt| timeout_after(attempt, probes)).sum()
    }

    /// Returns whether the last retransmission has failed too.
    pub fn has_given_up(&self) -> bool {
        self.disorder.as_ref().is_some_and(|it| it.attempts == MAX_RETRANSMISSIONS + it.probes)
    }

    /// Returns all waiting segments, to be sent again. They count as late.
    pub fn resume(&mut self) -> VecDeque<Segment> {
        let Some(disorder) = &mut self.disorder else {
            return VecDeque::new();
        };
        disorder.attempts = 0;
        let again = std::mem::take(&mut disorder.waiting);
        for segment in &again {
            insert(&mut disorder.late, *segment);
        }
        again
    }

    /// Removes a segment from the late ones, since it is no longer on its way.
    #[inline]
    pub fn land(&mut self, segment: Segment) {
        if let Some(disorder) = &mut self.disorder {
            disorder.late.retain(|other| *other != segment);
        }
    }

    /// Takes a segment at the receiver. Returns whether it can be delivered now. If not, it waits
    /// at the receiver.
    #[inline]
    pub fn take(&mut self, segment: Segment) -> bool {
        let Some(disorder) = &mut self.disorder else {
            return true;
        };
        let in_turn = !disorder.misses_one_before(segment)
            && disorder.early.front().is_none_or(|first| *first > segment);
        if in_turn {
            self.drop_empty_disorder();
        } else {
            debug_assert!(
                disorder.early.binary_search(&segment).is_err(),
                "a segment arrives once"
            );
            insert(&mut disorder.early, segment);
        }
        in_turn
    }

    /// Returns whether a segment that arrived early can be delivered now.
    #[inline]
    pub fn has_next(&self) -> bool {
        self.disorder.as_ref().is_some_and(|disorder| disorder.next().is_some())
    }

    /// Takes out the segment that can be delivered now, if there is one.
    pub fn take_next(&mut self) -> Option<Segment> {
        let disorder = self.disorder.as_mut()?;
        let next = disorder.next()?;
        disorder.early.pop_front();
        self.drop_empty_disorder();
        Some(next)
    }

    /// Returns why the sender is gone, or `None` if it is not.
    #[inline]
    pub fn sender_gone(&self) -> Option<LossReason> {
        self.disorder.as_ref()?.sender_gone
    }

    /// Ends the stream at the sender, whose kernel has forgotten the connection. Returns the
    /// segments that are lost: those that wait to be sent again, and those that arrived ahead of
    /// them.
    pub fn abandon(&mut self, reason: LossReason) -> VecDeque<Segment> {
        let disorder = self.disorder.get_or_insert_default();
        disorder.sender_gone.get_or_insert(reason);
        let mut lost = std::mem::take(&mut disorder.waiting);
        if let Some(first) = lost.front() {
            let behind = disorder.tear(*first);
            lost.extend(behind);
        }
        lost
    }

    /// Ends the stream because the sender's host loses its power. This works like
    /// [`Stream::abandon`], but segments that have not left the host are lost too.
    pub fn lose_power(&mut self, now: SimTime) -> VecDeque<Segment> {
        let lost = self.abandon(LossReason::SenderLostPower);
        self.disorder.get_or_insert_default().power_lost_at.get_or_insert(now);
        lost
    }

    /// Drops everything that is under way. Returns the other segments that are lost by that.
    pub fn sever(&mut self) -> VecDeque<Segment> {
        let mut lost = self.abandon(LossReason::ConnectionGone);
        lost.extend(self.disorder.get_or_insert_default().tear(Segment::Open));
        lost
    }

    /// Returns why a segment that left at `left_at` and would arrive now is lost with its sender,
    /// or `None` if it is not.
    ///
    /// It is lost if it follows a lost segment, or if it had not left the host when that lost its
    /// power. The first half of the way counts as the sender's: its queueing discipline, its
    /// network card and its switch.
    pub fn loss(&self, now: SimTime, segment: Segment, left_at: SimTime) -> Option<LossReason> {
        let disorder = self.disorder.as_ref()?;
        let half_way = left_at + now.saturating_since(left_at) / 2;
        if disorder.power_lost_at.is_some_and(|lost_at| half_way > lost_at) {
            return Some(LossReason::SenderLostPower);
        }
        disorder.sender_gone.filter(|_| disorder.gap.is_some_and(|gap| gap <= segment))
    }

    /// Marks a segment as lost after the sender is gone. Returns all segments that are lost by
    /// that: this one, and those that arrived ahead of it.
    pub fn lose(&mut self, segment: Segment) -> VecDeque<Segment> {
        let mut lost = self.disorder.get_or_insert_default().tear(segment);
        lost.push_front(segment);
        lost
    }

    /// Returns the segments that waited at the receiver, whose kernel has forgotten the connection.
    pub fn take_early(&mut self) -> VecDeque<Segment> {
        self.disorder
            .as_mut()
            .map(|disorder| std::mem::take(&mut disorder.early))
            .unwrap_or_default()
    }

    /// Returns all segments that are not on their way: those that were never sent successfully, and
    /// those that were never delivered.
    pub fn unsent(self) -> impl Iterator<Item = Segment> {
        self.disorder
            .into_iter()
            .flat_map(|disorder| disorder.waiting.into_iter().chain(disorder.early))
    }

    /// Returns the segments that the stream has on record.
    pub fn segments(&self) -> impl Iterator<Item = Segment> {
        let lists = self.disorder.as_deref().map(|one| [&one.waiting, &one.late, &one.early]);
        lists.into_iter().flatten().flatten().copied()
    }

    /// Back to the usual case, if nothing is out of order any more.
    fn drop_empty_disorder(&mut self) {
        let is_over = |disorder: &Disorder| {
            let lists = [&disorder.waiting, &disorder.late, &disorder.early];
            lists.into_iter().all(VecDeque::is_empty) && disorder.sender_gone.is_none()
        };
        if self.disorder.as_deref().is_some_and(is_over) {
            self.disorder = None;
        }
    }
}

fn timeout_after(attempts: u8, probes: u8) -> Duration {
    let first = if probes > 0 { LOSS_PROBE_TIMEOUT } else { RETRANSMISSION_TIMEOUT };
    (first * (1 << attempts.saturating_sub(probes).min(16))).min(MAX_RETRANSMISSION_TIMEOUT)
}

impl Disorder {
    /// The time until the next retransmission: doubled with each attempt, up to the kernel's limit.
    fn timeout(&self) -> Duration {
        timeout_after(self.attempts, self.probes)
    }

    fn misses_one_before(&self, segment: Segment) -> bool {
        let is_before = |list: &VecDeque<Segment>| list.front().is_some_and(|one| *one < segment);
        is_before(&self.waiting) || is_before(&self.late)
    }

    fn next(&self) -> Option<Segment> {
        self.early.front().copied().filter(|first| !self.misses_one_before(*first))
    }

    /// Marks a segment as lost for good. Returns the later segments that have arrived, which are
    /// lost with it.
    fn tear(&mut self, segment: Segment) -> VecDeque<Segment> {
        self.gap = Some(self.gap.map_or(segment, |gap| gap.min(segment)));
        let place = self.early.partition_point(|other| *other < segment);
        self.early.split_off(place)
    }
}

fn insert(list: &mut VecDeque<Segment>, segment: Segment) {
    let place = list.partition_point(|other| *other < segment);
    list.insert(place, segment);
}
