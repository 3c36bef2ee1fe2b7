//! The closing argument: how the first holder lost the lock, which fault or design is behind that, and which read its
//! rival made stale. Each sentence states what the history has. Where that is no cause, there is no sentence.

use std::cmp::Ordering;

use fencepost_core::lean::Order as _;
use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;
use fencepost_core::shop::{Commit, RedisStock};
use fencepost_scenario::story::{Ending, ending};

use super::blame::{Link, Span};
use super::chain::Chain;
use super::facts::{Kept, Loss};
use super::{Run, is_late, rounded};
use crate::judge::{Hold, HoldEnd, Violation, ViolationKind};
use crate::owners::End;
use crate::scenario::{Fencing, Recipe};
use crate::story::focus::{
    Turn, is_recorded_twice, is_second_piece, is_taken_over, release_of, sender,
};
use crate::words::{capitalised, spaced};
use crate::world::history::RecordId;

const fn token_of(write: &Note) -> Option<u64> {
    match *write {
        Note::WriteTaken { token, .. } | Note::StockWritten { token, .. } => token,
        _ => None,
    }
}

impl<'r> Run<'r> {
    /// Returns the sentence about the lock.
    pub fn cause(&self, chain: &mut Chain) -> Option<String> {
        if self.stall.is_some() {
            return self
                .kept()
                .map(|it| self.why_kept(it, chain))
                .or_else(|| self.why_unanswered(chain))
                .or_else(|| self.why_unconfirmed());
        }
        if let Some(cause) = self.of_redis_stock(chain) {
            return Some(
                cause + &self.overlap(chain).map(|it| format!(" {it}")).unwrap_or_default(),
            );
        }
        if let Some(cause) = self.without_lock(chain) {
            return Some(cause);
        }
        let mut both = Vec::from_iter(
            self.holds
                .iter()
                .filter(|it| self.focus.turns.iter().any(|turn| turn.began == Some(it.begin))),
        );
        both.order_by_key(|it| it.granted);
        let (second, earlier) = both.split_last()?;
        // Of the holders of a semaphore, one has lost its permit.
        let first = earlier.iter().find(|it| self.loss(it, second).is_some()).or(earlier.first())?;
        if self.outcome.verdict.violations.is_empty() && self.outcome.verdict.books.fenced_off == 0
        {
            return self.survival(first, second, chain);
        }

        if matches!(self.scenario.lock, Recipe::Jvm(_)) && first.node != second.node {
            chain.is_whole = true;
            let [one, other] = [first, second].map(|it| self.name(it.node));
            return Some(format!(
                "Each process has its own mutex, so that of {one} does not keep {other} out."
            ));
        }
        if let Some(cause) = [*first, *second].iter().find_map(|it| self.never_granted(it, chain)) {
            return Some(cause);
        }
        let early = self.early_release(first, second, chain);
        early.or_else(|| self.lost_lock(first, second, chain)).or_else(|| {
            let tokens = capitalised(&self.tokens(first, second)?);
            let why = self.behind_tokens(first, second, chain).map(|it| format!(" {it}"));
            Some(format!("{tokens}.{}", why.unwrap_or_default()))
        })
    }

    /// Two holders beside a lost write have their own cause.
    fn overlap(&self, chain: &mut Chain) -> Option<String> {
        let all = self.outcome.verdict.violations.iter();
        let all = all.filter(|it| it.kind == ViolationKind::TwoHolders && it.at <= self.until);
        let both = all.min_by_key(|it| self.steps.iter().all(|step| step.record != it.record))?;
        self.overlap_at(both, chain)
    }

    pub fn overlap_at(&self, both: &Violation, chain: &mut Chain) -> Option<String> {
        let second = self.holds.iter().find(|it| it.begin == both.record)?;
        let is_first = |it: &&Hold| it.holder() != second.holder() && it.stands_at(second.begin);
        let first = self.holds.iter().find(is_first)?;
        let [one, other] = [first, second].map(|it| it.holder_name(self.history));
        let cause = self.lost_lock(first, second, chain)?;
        Some(format!("{one} and {other} both held the lock at {}. {cause}", second.from))
    }

    /// A release can remove a key whose client has not begun to use it, so that no two holds meet.
    pub fn foreign_release(&self, chain: &mut Chain) -> Option<String> {
        let release = self.focus.violation.filter(|it| it.kind == ViolationKind::ForeignRelease)?;
        self.behind_foreign_release(release, chain)
    }

    pub fn behind_foreign_release(&self, release: &Violation, chain: &mut Chain) -> Option<String> {
        let loss = self.facts.losses.iter().find(|it| it.record == release.record)?;
        let (how, why) = (self.how_lost(loss, false)?, self.why_lost(loss, chain));
        Some(format!("{how}{why}.{}", self.on_old_master(loss, chain).unwrap_or_default()))
    }

    /// Returns the sentence about the data, or else the words of the judge.
    pub fn effect(&self, has_cause: bool, chain: &mut Chain) -> Option<String> {
        // A store that decides each sale has made up for the lost update.
        if self.focus.violation.is_none()
            && self.focus.lost_write.is_some_and(|it| it.loss.is_none())
        {
            return self.lost_update(chain);
        }
        let violation = self
            .focus
            .violation
            .filter(|_| self.focus.lost_write.is_none_or(|it| it.loss.is_none()))
            .filter(|_| self.focus.stop.is_none())?;
        let is_said = has_cause
            && (matches!(
                violation.kind,
                ViolationKind::TwoHolders | ViolationKind::StuckLock | ViolationKind::StaleWrite
            ) || self.read_elsewhere(&mut Chain::default()).is_some());
        let lost_update = (violation.kind == ViolationKind::Oversell)
            .then(|| {
                self.lost_update(chain)
                    .or_else(|| self.second_piece(chain))
                    .or_else(|| self.lost_order(chain))
            })
            .flatten();
        lost_update.or_else(|| (!is_said).then(|| self.at_its_time(violation)))
    }

    fn second_piece(&self, chain: &mut Chain) -> Option<String> {
        let is_recorded = is_recorded_twice(self.history, self.focus.result);
        let write = Some(self.focus.result)
            .filter(|it| is_recorded || is_second_piece(self.history, *it))?;
        let name = self.name(sender(self.history, write)?.0);
        let because = chain.because(self.behind_retry(write));
        if is_recorded {
            return Some(format!(
                "{name} sent the same order again{because}. The store recorded both for one item. It does not \
                 recognise a retry, unless orders have ids (shop.order_id)."
            ));
        }
        Some(format!(
            "{name} sent the same order again{because}. Each request took an item. An atomic decrement does not \
             recognise a retry, unless orders have ids (shop.order_id)."
        ))
    }

    /// Returns the write that comes from an old read.
    fn overwrite(&self) -> RecordId {
        let Some(lost) = self.focus.lost_write else { return self.focus.result };
        let has_old_read =
            self.read_behind(lost.second.record).is_some_and(|it| it.0 < lost.first.record);
        lost.set_back(self.history).filter(|_| !has_old_read).unwrap_or(lost.second.record)
    }

    /// Returns when the read behind a write was served, and when its client saw it. A read that the client has given
    /// up can be served later.
    pub fn read_behind(&self, write: RecordId) -> Option<(RecordId, RecordId)> {
        let (client, sent) = sender(self.history, write)?;
        let earlier = || self.history.notes().take_while(|it| it.0 < sent);
        let seen =
            earlier().filter(|it| it.1.node == client && matches!(it.2, Note::StockSeen { .. }));
        let seen = seen.last()?.0;
        let is_served = |note: &Note| matches!(note, Note::StockServed { to, .. } if *to == client);
        Some((earlier().filter(|it| it.0 < seen && is_served(it.2)).last()?.0, seen))
    }

    fn lost_update(&self, chain: &mut Chain) -> Option<String> {
        let write = self.overwrite();
        let (client, sent) = sender(self.history, write)?;
        let (name, at) = (self.name(client), self.at(write));
        let earlier = || self.history.notes().take_while(|it| it.0 < write);
        let order = |note: &Note| match note {
            Note::WriteTaken { from, order, .. } | Note::StockWritten { from, order, .. } => {
                Some((*from, *order))
            }
            _ => None,
        };
        let own = order(self.history.note_of(self.history.record(write)?)?)?;
        let (served, seen) = self.read_behind(write)?;
        let between = || earlier().filter(|it| it.0 > served);
        let is_own = |note: &Note| order(note) == Some(own) && own.1 != RedisStock::NO_ORDER;
        if let Some((_, first, _)) = between().find(|it| is_own(it.2)) {
            return Some(format!(
                "The store accepted the same order of {name} twice, at {} and at {at}{}.",
                first.at,
                chain.because(self.behind_retry(write))
            ));
        }
        // The step of the read has the time of its reply, which can come after the rival's write.
        let is_in_order = between().find(|it| order(it.2).is_some())?.0 > seen;
        let read = self.at(if is_in_order { seen } else { served });
        // Of the writes that it undoes, the steps show the one whose item is sold again.
        let shown = self.focus.lost_write.map(|it| it.first.record).filter(|it| served < *it);
        let mut undone = between().filter(|it| shown.is_none_or(|shown| shown <= it.0));
        let (rival, other, lower) =
            undone.find_map(|it| Some((self.name(order(it.2)?.0), it.1.at, token_of(it.2))))?;
        let higher = token_of(self.history.note_of(self.history.record(write)?)?);
        let unchecked = match self.scenario.fencing() == Fencing::Writes
            && lower.is_some()
            && lower < higher
        {
            true => {
                " Tokens are checked only on writes, so that read did not shut out the lower token (shop.fencing)."
            }
            false => "",
        };
        // What holds a write up until after that of the rival has made it stale.
        let (late, when) = match other < self.at(sent) {
            true => (self.stops(client, Span(other, other)), ", between its read and its write"),
            false => (self.behind_late_write(write), ""),
        };
        let late = Vec::from_iter(late.into_iter().map(|it| Link {
            is_main: false,
            clause: it.clause + when,
            ..it
        }));
        Some(format!(
            "{name} read the stock at {read}, {rival} changed it at {other}, and {name} overwrote that at {at}.{unchecked}{}",
            chain.also(late)
        ))
    }

    /// Returns how a server took the lock from a holder before the next grant, other than by its release.
    pub fn loss(&self, first: &Hold, second: &Hold) -> Option<&'r Loss> {
        let asked = self.asked(first);
        let is_release = |it: &Loss| {
            let released = || release_of(self.holds, (it.owner, &it.lock), it.granted);
            it.remover == Some(first.node)
                && !is_taken_over(self.holds, (it.owner, &it.lock), it.renewed, it.record)
                && (!(first.granted..=first.end).contains(&it.record)
                    || released().is_some_and(|at| at < it.record))
        };
        let lost = self.facts.losses.iter().filter(|it| {
            it.owner == first.node && it.record < second.begin.max(first.begin) && !is_release(it)
        });
        let deciding = self.deciding_losses();
        // A reentrant lock can go on with the key of an earlier turn, and a leader with its old znode.
        let is_reused = |it: &&Loss| {
            it.granted < asked
                && first.begin < it.record
                && (asked < it.renewed || self.facts.noun == "znode")
        };
        let own = lost.clone().filter(|it| (asked..first.end).contains(&it.granted));
        own.take(deciding).last().or_else(|| lost.filter(is_reused).take(deciding).last())
    }

    /// Once a majority of independent servers has lost the key, the others no longer matter.
    pub const fn deciding_losses(&self) -> usize {
        if self.is_majority { self.roles.servers.len() / 2 + 1 } else { usize::MAX }
    }

    /// The first holder has kept the lock until its release, but its write comes later.
    fn early_release(&self, first: &Hold, second: &Hold, chain: &mut Chain) -> Option<String> {
        let turn = self.focus.turns.iter().find(|it| it.began == Some(first.begin))?;
        let write = turn.written(self.history).filter(|it| second.begin < *it)?;
        let keeper = self.keeper(write);
        let (_, sent) = sender(self.history, write)?;
        let is_released =
            matches!(first.ended_by, HoldEnd::Released | HoldEnd::Lost) && first.end < second.begin;
        // A lock that the servers take away after its release has protected nothing any more.
        (is_released && self.loss(first, second).is_none_or(|it| first.end < it.record)).then(|| {
            let (name, released, late) = (first.holder_name(self.history), first.until, self.behind_late_write(write));
            if self.scenario.shop.lock_use.commit != Commit::AfterRelease {
                let (sent, because) = (self.at(sent), chain.because(late));
                if first.ended_by == HoldEnd::Lost {
                    chain.is_open_among_servers = true;
                    let parted = chain.also(self.behind_silence(first.node, Span(released, released)));
                    return format!("{name} gave the lock up as lost at {released}, before {keeper} had its write of {sent}{because}.{parted}");
                }
                return format!("{name} called its release at {released}, before {keeper} had its write of {sent}{because}.");
            }
            chain.is_whole = true;
            let stops = self.stops(first.node, Span(released, self.at(sent)));
            let more = [stops, late].concat().into_iter().map(|it| Link { is_main: false, ..it });
            format!(
                "The release comes before the commit: {name} released the lock at {released}, and committed at {}.{}",
                self.at(write),
                chain.also(more.collect())
            )
        })
    }

    pub fn lost_lock(&self, first: &Hold, second: &Hold, chain: &mut Chain) -> Option<String> {
        if let Some(cause) = [first, second].iter().find_map(|it| self.stale_grant(it, chain)) {
            return Some(cause);
        }
        let (name, noun) = (self.name(first.node), self.facts.noun);
        let ending = ending(self.history, first, second, self.scenario.lock.lease());
        let [old, new] =
            [first, second].map(|it| self.history.record(it.granted).map(|it| it.node));
        let turn = self.focus.turns.iter().find(|it| it.began == Some(first.begin));
        let late_write = turn.and_then(|it| it.ordered).filter(|it| second.begin < *it);
        if first.end < second.begin && first.ended_by == HoldEnd::Released && late_write.is_none() {
            return self
                .focus
                .violation
                .filter(|it| it.kind == ViolationKind::JobRanTwice)
                .and_then(|_| self.handover(first, second));
        }
        let (wiped, loss) = (self.wiped(first, second), self.loss(first, second));
        let (is_alone, mut more) = (!self.facts.has_leader, String::new());
        let by_design = self.granted_by_design(first, second);
        let cause = match (ending, wiped.last()) {
            (Ending::NeverThere | Ending::NotEnded, None) if by_design.is_some() => {
                chain.is_whole = true;
                by_design?
            }
            (Ending::NeverThere, _) if old != new && !self.is_majority && is_alone => {
                let links = self.behind_failover([old?, new?], first.granted, second.begin);
                chain.is_open_among_servers = true;
                more.extend(self.kept_granting([first, second], &links));
                more.extend(self.despite_wait_for_grant(first, new?));
                let [old, new] = [old?, new?].map(|it| self.name(it));
                format!(
                    "{new} never had the {noun} that {name} got from {old}{}",
                    chain.because(links)
                )
            }
            (Ending::Forgotten | Ending::NeverThere, Some(wiped)) if is_alone => {
                chain.is_open_among_servers = !self.is_majority && self.roles.servers.len() > 1;
                let because = chain.because(vec![self.behind_wipe(wiped.fault, true)]);
                more.extend(self.despite_wait_for_grant(first, wiped.server));
                format!(
                    "{} restarted without the {noun} of {name}{because}",
                    self.name(wiped.server)
                )
            }
            (Ending::NeverThere | Ending::NotEnded, _)
                if is_alone && !(self.is_majority && loss.is_some()) =>
            {
                return None;
            }
            _ => {
                self.how_lost(loss?, ending == Ending::ExpiredEarly)? + &self.why_lost(loss?, chain)
            }
        };
        if self.is_majority {
            more += &chain.also(self.rest_of_majority(first, second));
        }
        if let Some(shared) = self.only_shared_server(first, second) {
            more += &format!(" {} is in both majorities.", self.name(shared));
        }
        // A holder that had gone on would have been done before its rival came.
        let stops = self.stops(first.node, Span(second.from, second.from)).into_iter();
        let at_work = |it: Link| Link { clause: it.clause + ", while it held the lock", ..it };
        let is_held = |it: &Link| first.stands_at(second.begin) && !it.is_final;
        more += &chain.also(stops.filter(is_held).map(at_work).collect());
        // While both believe in their lock, a write collides whether it is late or not.
        let late =
            late_write.filter(|_| first.end < second.begin).map(|it| self.behind_late_write(it));
        more += &chain.also(late.unwrap_or_default());
        more.extend(self.tokens(first, second).map(|it| format!(" {}.", capitalised(&it))));
        Some(format!("{cause}.{more}"))
    }

    /// A product names the notes with which its servers grant a lock that is taken, and says why they do.
    fn granted_by_design(&self, first: &Hold, second: &Hold) -> Option<String> {
        let causes = self.scenario.backend.as_ref()?.behaviour().causes;
        let wait = self.asked(second)..second.begin;
        let mut notes = self.history.notes().filter(|it| wait.contains(&it.0));
        let (_, cause) = notes.find_map(|it| causes.iter().find(|one| one.0 == it.2.kind()))?;
        let [one, other] = [first, second].map(|it| it.holder_name(self.history));
        first
            .overlaps(second)
            .then(|| format!("{}, so {other} got the lock while {one} had it", capitalised(cause)))
    }

    /// A client goes on as the holder, although its request for the lock has failed.
    fn never_granted(&self, hold: &Hold, chain: &mut Chain) -> Option<String> {
        let note = self.history.note_of(self.history.record(hold.begin)?)?;
        if !matches!(note, Note::Acquired { granted_by: None, reentered: false, .. }) {
            return None;
        }
        let wait = self.asked(hold)..hold.begin;
        let failed = self.exchanges.all.iter().rfind(|it| {
            it.client == hold.node
                && self.is_to_lock(it)
                && wait.contains(&it.sent)
                && (it.is_refused() || it.closed.is_some())
        })?;
        let span = Span(self.at(failed.sent), hold.from);
        let (result, links) = match &failed.reply {
            Some((reply, _)) if failed.is_refused() => (format!("got {}", reply.text), Vec::new()),
            _ => ("failed".to_owned(), self.holdups(hold.node, span, &|it| it.sent == failed.sent)),
        };
        (chain.is_whole, chain.is_open_among_servers) = (failed.is_refused(), true);
        Some(format!(
            "{} worked without the lock from {} on: it ignored that its request {result}{}.",
            hold.holder_name(self.history),
            hold.from,
            chain.because(links)
        ))
    }

    fn tokens(&self, first: &Hold, second: &Hold) -> Option<String> {
        let (earlier, later) = first.token.zip(second.token).filter(|_| self.uses_token)?;
        self.outcome.verdict.first(ViolationKind::TokenRegression)?;
        match later.cmp(&earlier) {
            Ordering::Less => {
                Some(format!("the later holder got the lower token: {later} after {earlier}"))
            }
            Ordering::Equal if first.holder() == second.holder() => {
                Some(format!("{} got token {later} twice", first.holder_name(self.history)))
            }
            Ordering::Equal => Some(format!("both holders got token {later}")),
            Ordering::Greater => None,
        }
    }

    /// A client of the story has read the stock without a grant, although its rival had one.
    fn without_lock(&self, chain: &mut Chain) -> Option<String> {
        if self.scenario.lock == Recipe::None
            && self.focus.violation.is_some()
            && !is_second_piece(self.history, self.focus.result)
        {
            chain.is_whole = true;
            return Some("No lock keeps the buyers apart.".to_owned());
        }
        let has_none = |turn: &&Turn| {
            turn.began.is_some_and(|at| {
                self.holds
                    .iter()
                    .all(|it| it.node != turn.client || !(it.begin..it.end).contains(&at))
            })
        };
        let turn = self.focus.turns.iter().find(has_none).filter(|_| {
            !self.holds.is_empty() && (self.focus.violation.is_some() || !self.marked.is_empty())
        })?;
        Some(format!(
            "{} worked without the lock at {}.",
            self.name(turn.client),
            self.at(turn.began?)
        ))
    }

    /// Returns the one independent server that has granted both holds.
    fn only_shared_server(&self, first: &Hold, second: &Hold) -> Option<NodeId> {
        let has_granted = |server: NodeId, hold: &Hold| {
            let mut own = self
                .exchanges
                .all
                .iter()
                .filter(|it| (it.client, it.server) == (hold.node, server));
            own.rfind(|it| it.sent < hold.begin)
                .is_some_and(|it| it.has_changed() && it.received.is_some_and(|it| it < hold.begin))
        };
        let servers = self
            .roles
            .servers
            .iter()
            .copied()
            .filter(|_| self.is_majority && self.roles.servers.len() > 1);
        match Vec::from_iter(
            servers.filter(|it| has_granted(*it, first) && has_granted(*it, second)),
        )[..]
        {
            [only] => Some(only),
            _ => None,
        }
    }

    pub fn how_lost(&self, loss: &Loss, is_early: bool) -> Option<String> {
        let (name, server, noun) = (self.name(loss.owner), self.name(loss.server), self.facts.noun);
        let age = self.time_between(loss.renewed, loss.record);
        let since = if is_late(self.history, loss.granted, loss.renewed) {
            "its last renewal"
        } else {
            "the grant"
        };
        let is_asked =
            self.history.record(loss.renewed)?.cause.and_then(|it| self.exchanges.at(it)).is_some();
        let lease = loss.lease.or(self.scenario.granted_lease());
        Some(match loss.end {
            // A database ends no lease by itself.
            End::Expired if noun == "lock" && loss.rival.is_some() => {
                let rival = self.name(loss.rival?);
                format!(
                    "A request of {rival} treated the lease of {name} as over {age} after {since}"
                )
            }
            End::Expired
                if is_early
                    && lease.is_some_and(|it| {
                        self.at(loss.record) + super::LATE < self.at(loss.renewed) + it
                    }) =>
            {
                let lease = spaced(rounded(lease?));
                format!("The {noun} of {name} expired on {server} after only {age} of its {lease}")
            }
            // The age of a key that came from a disk or from a master is not that of its lease.
            End::Expired if !is_asked => {
                format!("The {noun} of {name} expired at {}", self.at(loss.record))
            }
            End::Expired => format!("The {noun} of {name} expired {age} after {since}"),
            End::SessionExpired => {
                let (ended, lock) =
                    if noun == "znode" { ("expired", "ephemeral znode") } else { ("ended", noun) };
                let at = self.at(loss.record);
                let reason = match self.history.note_of(self.history.record(loss.record)?)? {
                    Note::SessionEnded { reason, .. } => format!(" ({reason})"),
                    _ => String::new(),
                };
                format!("{name} lost its {lock} when its session {ended} at {at}{reason}")
            }
            End::Evicted => format!("{server} evicted the {noun} of {name} to free memory"),
            End::Removed { .. } if loss.remover == Some(loss.owner) => {
                format!(
                    "A request of {name} removed its own {noun} at {}, although it still used the lock",
                    self.at(loss.record)
                )
            }
            End::Removed { .. } => format!(
                "{} removed the {noun} of {name} at {}",
                self.name(loss.remover?),
                self.at(loss.record)
            ),
            End::Forgotten => format!(
                "The servers had lost the {noun} of {name} at {}, although no client removed it",
                self.at(loss.record)
            ),
        })
    }

    /// Says why the two holders around a fault have not met.
    fn survival(&self, first: &Hold, second: &Hold, chain: &mut Chain) -> Option<String> {
        let lost = self
            .loss(first, second)
            .and_then(|it| Some(self.how_lost(it, false)? + &self.why_lost(it, chain)));
        Some(self.handover(first, second)? + &lost.map(|it| format!(" {it}.")).unwrap_or_default())
    }

    fn handover(&self, first: &Hold, second: &Hold) -> Option<String> {
        let [one, other] = [first, second].map(|it| it.holder_name(self.history));
        let ended = match first.ended_by {
            _ if second.begin < first.end => return None,
            HoldEnd::Released => "released the lock",
            HoldEnd::Lost => "stopped using the lock",
            HoldEnd::Died => "died with the lock",
            _ => return None,
        };
        Some(format!("{one} {ended} at {}, before {other} got it at {}.", first.until, second.from))
    }

    /// Returns the grant that causes a stall, if only one client has had a grant for most of its time.
    pub fn kept(&self) -> Option<&'r Kept> {
        let age = |since| self.until.saturating_since(self.at(since));
        let stall = age(self.stall.as_ref()?.since);
        let is_listed = |it: &Kept| {
            self.replay
                .contents
                .iter()
                .all(|(server, items)| *server != it.server || !items.is_empty())
        };
        let mut old =
            self.facts.kept.iter().filter(|it| is_listed(it) && age(it.granted) * 2 > stall);
        let first = old.next()?;
        old.all(|it| it.owner == first.owner).then_some(first)
    }

    pub fn hold_of(&self, kept: &Kept) -> Option<&'r Hold> {
        self.holds
            .iter()
            .find(|it| it.node == kept.owner && it.begin <= self.focus.end && kept.granted < it.end)
    }

    fn sets_expiry_apart(&self, client: NodeId) -> bool {
        let mut own = self.exchanges.all.iter().filter(|it| it.client == client);
        self.scenario.lock.lease().is_some() && own.any(|it| it.request.text.starts_with("SETNX "))
    }

    fn why_kept(&self, kept: &Kept, chain: &mut Chain) -> String {
        let (name, noun, granted) = (self.name(kept.owner), self.facts.noun, self.at(kept.granted));
        let hold = self.hold_of(kept);
        let death = |after: RecordId| {
            self.history
                .deaths()
                .find(|it| it.1.node == kept.owner && it.0 > after && it.1.at <= self.until)
        };
        let fate = match hold.map(|it| (it.ended_by, it.until)) {
            Some((_, until)) if until >= self.until => "still holds it".to_owned(),
            Some((HoldEnd::Died, at)) => format!("died with it at {at}"),
            Some((HoldEnd::Released, at)) => format!("called its release at {at}"),
            Some((_, at)) => format!("stopped using it at {at}"),
            None => match (
                death(kept.granted),
                self.holds.iter().find(|it| it.node == kept.owner && kept.granted < it.begin),
            ) {
                (Some((_, death)), _) => format!("died at {}", death.at),
                (None, Some(late)) if self.at(late.granted) == granted => {
                    format!("learned of it only at {}", late.from)
                }
                (None, _) => "never began to use it".to_owned(),
            },
        };
        let revived = self.revived_by(kept).map(|_| {
            format!(
                "came back from the disk of {} at {}, and ",
                self.name(kept.server),
                self.at(kept.renewed)
            )
        });
        let lasts = match (kept.left, noun) {
            (Some(_), _)
                if revived.is_none()
                    && hold.is_some_and(|it| {
                        it.end < kept.renewed && is_late(self.history, it.end, kept.renewed)
                    }) =>
            {
                format!(
                    "was set or renewed on {} as late as {}",
                    self.name(kept.server),
                    self.at(kept.renewed)
                )
            }
            (Some(left), _) => format!("expires only in {}", spaced(rounded(left))),
            (None, "key") if revived.is_none() && self.sets_expiry_apart(kept.owner) => {
                "has no expiry. No EXPIRE reached the server after its SETNX".to_owned()
            }
            (None, "key") => "has no expiry".to_owned(),
            (None, "znode") => "stays as long as its session lives".to_owned(),
            (None, _) => format!("is still on {}", self.name(kept.server)),
        };
        let links = self.behind_kept(kept);
        (chain.is_whole, chain.is_open_among_servers) = (!links.is_empty(), true);
        format!(
            "The lock was granted at {granted} to {name}, which {fate}. Its {noun} {}{lasts}.{}",
            revived.unwrap_or_default(),
            chain.also(links)
        )
    }
}
