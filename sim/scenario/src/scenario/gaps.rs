//! Finds the reason why a run could not have shown a failure.
//!
//! A run has none if the faults had an effect, the clients competed, and the shop sold before and after the faults,
//! wherever a correct shop could.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_core::note::Note;
use fencepost_core::shop::SecondLock;
use fencepost_faults::{Action, Fault};

use super::duration::sum;
use super::endless::is_endless;
use super::{Outcome, Recipe, Scenario};
use crate::evidence::{Gap, Question, Untested, is_of_shop};
use crate::judge::{Books, Level, ViolationKind};
use crate::story::why_tokens_were_refused;
use crate::world::history::{Event, History};
use crate::world::{FaultOutcome, Role, SimTime};

/// Each rule returns the gap that it finds as an error.
pub(super) type Rule = Result<(), Gap>;

pub(super) fn gap(reason: Untested, detail: impl Into<String>) -> Rule {
    Err(Gap { reason, detail: detail.into(), hides_failure: false })
}

fn require(is_so: bool, reason: Untested) -> Rule {
    if is_so { Ok(()) } else { gap(reason, reason.in_words()) }
}

impl Scenario {
    /// Returns why a run of this scenario, or of a variation of it, could not have answered a question.
    #[doc(hidden)]
    pub fn gap(&self, outcome: &Outcome, question: Question) -> Option<Gap> {
        let (history, books) = (&outcome.run.history, &outcome.verdict.books);
        let of_settings = || self.settings_were_tested(history, question);
        if self.is_own_sale() {
            return self.sale_was_tested(outcome, question).and_then(|()| of_settings()).err();
        }
        let rules = || {
            self.hides_no_oversale(outcome, question)?;
            self.has_sold(history, books, question)?;
            require(!self.hits_unused_server(), Untested::UnusedServers)?;
            self.faults_had_an_effect(outcome, question)?;
            if question != Question::AsExpected {
                self.faults_met_the_sale(outcome, question)?;
                self.a_lease_could_end(outcome, question)?;
                self.clients_competed(history)?;
            }
            self.went_on_selling(outcome, question)?;
            self.was_long_enough(outcome, question)?;
            has_subject(history, question)?;
            of_settings()
        };
        rules().err()
    }

    /// Returns why a run has not tested each setting of the scenario.
    #[doc(hidden)]
    pub fn untested_setting(&self, outcome: &Outcome) -> Option<Untested> {
        let rule = self.settings_were_tested(&outcome.run.history, Question::Anything);
        rule.err().map(|gap| gap.reason)
    }

    fn settings_were_tested(&self, history: &History, question: Question) -> Rule {
        // An assertion reports these settings itself, each by its name.
        let is_assertion = matches!(question, Question::About(_));
        require(is_assertion || self.warnings().is_empty(), Untested::IneffectiveSetting)?;
        let has_limit = self.redis_settings().is_some_and(|redis| redis.maxmemory_bytes > 0);
        let has_evicted = || history.notes().any(|it| matches!(it.2, Note::KeyEvicted { .. }));
        require(
            !has_limit || self.evictable().is_none() || has_evicted(),
            Untested::MemoryNeverFull,
        )
    }

    /// The same for a run of a search, which chooses the faults and the duration itself.
    #[doc(hidden)]
    pub fn gap_in_search(
        &self,
        history: &History,
        books: &Books,
        kind: ViolationKind,
    ) -> Option<Gap> {
        let fault = history.incidents().find(|it| matches!(it.1.event, Event::FaultBegan(_)));
        let sells_after = |began| !self.uses_shop() || sales(history).any(|it| it > began);
        let rules = || {
            self.has_sold(history, books, Question::About(kind))?;
            require(fault.is_some(), Untested::NoFaultFired)?;
            self.clients_competed(history)?;
            require(fault.is_some_and(|it| sells_after(it.1.at.elapsed())), Untested::NotSelling)?;
            has_subject(history, Question::About(kind))
        };
        rules().err()
    }

    /// A run can end while Redis offers a sold item again, or while a fault keeps a stale write from a store that would
    /// accept it.
    fn hides_no_oversale(&self, outcome: &Outcome, question: Question) -> Rule {
        let (books, oversell) = (&outcome.verdict.books, ViolationKind::Oversell);
        let rule = match question {
            Question::About(kind) if kind != oversell => Ok(()),
            _ if books.awaits_sale() => {
                let rule = require(false, Untested::NoLaterSale);
                return rule.map_err(|it| Gap { hides_failure: books.surplus() > 0, ..it });
            }
            Question::About(_) if self.written(outcome).iter().any(is_endless) => {
                let why = outcome.verdict.why_untested(oversell);
                why.map_or(Ok(()), |why| {
                    gap(Untested::CannotShow, format!("{why}. End the fault with `lasting`"))
                })
            }
            _ => Ok(()),
        };
        rule.map_err(|it| Gap { hides_failure: true, ..it })
    }

    fn has_sold(&self, history: &History, books: &Books, question: Question) -> Rule {
        if books.sold > 0 {
            return Ok(());
        }
        let has_grant = history.notes().any(|it| matches!(it.2, Note::Acquired { .. }));
        let is_about_shop =
            matches!(question, Question::About(kind) if is_of_shop(kind)) && self.uses_shop();
        let detail = if self.lock.is_lock() && !has_grant {
            "no client got the lock".to_owned()
        } else if books.fenced_off > 0 {
            let why = why_tokens_were_refused(history).unwrap_or(
                "It checks tokens, so the lock must return one with each grant (`OwnLock::token`). \
                 A lock without a token needs `TokenFrom::Store`",
            );
            format!("the store refused every order. {why}")
        } else if matches!(self.lock, Recipe::Own(_)) && !is_about_shop {
            // The user's own code may keep its data outside of the shop.
            return Ok(());
        } else if matches!(question, Question::About(_))
            && !is_about_shop
            && self.turn() >= self.open_time()
        {
            // Work that outlasts the run still tests the lock.
            return Ok(());
        } else {
            "no client bought anything".to_owned()
        };
        gap(Untested::NothingSold, detail)
    }

    fn open_time(&self) -> Duration {
        self.current_duration().saturating_sub(self.opens_after())
    }

    /// The plan begins with the scenario's own faults.
    fn written<'o>(&self, outcome: &'o Outcome) -> &'o [FaultOutcome] {
        &outcome.run.faults[..self.faults.len().min(outcome.run.faults.len())]
    }

    /// Each written fault needs an effect. Of the random ones, one is enough.
    pub(super) fn faults_had_an_effect(&self, outcome: &Outcome, question: Question) -> Rule {
        let all = &outcome.run.faults;
        // A violation shows what the run can do without a fault.
        let has_effect = all.iter().any(|it| it.fired) || !outcome.verdict.violations.is_empty();
        if all.is_empty() {
            let is_meant = match question {
                Question::Anything => false,
                Question::AsExpected => true,
                Question::About(_) => self.is_calm_on_purpose(),
            };
            let has_shown = question == Question::Anything && has_effect;
            return require(is_meant || has_shown, Untested::NoFaultTried);
        }
        let in_vain = |it: &FaultOutcome| {
            Some(format!("`{}` {}", it.fault, why_in_vain(it, &outcome.run.history)?))
        };
        match self.written(outcome).iter().find_map(in_vain) {
            Some(detail) if has_effect => gap(Untested::FaultNeverFired, detail),
            Some(detail) => gap(Untested::NoFaultFired, detail),
            None => require(has_effect, Untested::NoFaultFired),
        }
    }

    /// Returns the fault after which the shop has to sell: the last written one, or else the first random one.
    pub(super) fn deciding_fault<'o>(&self, outcome: &'o Outcome) -> Option<(&'o Fault, Duration)> {
        let begin =
            |it: &'o FaultOutcome| Some((&it.fault, it.began_at.filter(|_| it.fired)?.elapsed()));
        let written = self.written(outcome).iter().filter_map(begin).max_by_key(|it| it.1);
        written.or_else(|| outcome.run.faults.iter().filter_map(begin).min_by_key(|it| it.1))
    }

    fn faults_met_the_sale(&self, outcome: &Outcome, question: Question) -> Rule {
        let Some((fault, began)) = self.deciding_fault(outcome) else { return Ok(()) };
        // Redis can offer a sold item again at any time.
        if outcome.verdict.books.remaining > 0
            || self.shop.stock_in.is_in_redis()
            || !self.uses_shop()
        {
            return Ok(());
        }
        let is_about_lock = !matches!(question, Question::About(kind) if is_of_shop(kind));
        let is_at_stake =
            |note: &Note| is_sale(note) || is_about_lock && matches!(note, Note::Acquired { .. });
        if outcome.run.history.notes().any(|it| it.1.at.elapsed() >= began && is_at_stake(it.2)) {
            return Ok(());
        }
        gap(Untested::SoldOutEarly, format!("`{fault}` began after the shop had sold out"))
    }

    fn a_lease_could_end(&self, outcome: &Outcome, question: Question) -> Rule {
        // An assertion lets a run go on until it has felt the written faults, and until the lock has recovered.
        let goes_on = matches!(question, Question::About(kind)
            if self.random_faults.is_none() || !self.faults.is_empty() || is_about_waiting(kind));
        let could_end = self.granted_lease().is_none_or(|lease| lease < self.open_time());
        require(goes_on || could_end || outcome.verdict.max_holders > 1, Untested::NoLeaseCouldEnd)
    }

    /// A client competes with its first message. Threads share a node, so they show themselves by asking for the lock.
    fn clients_competed(&self, history: &History) -> Rule {
        let (mut nodes, mut threads) = (BTreeSet::new(), BTreeSet::new());
        let mut of_clients =
            history.records().iter().filter(|it| history.role(it.node) == Some(Role::Client));
        let has_enough = of_clients.any(|record| {
            nodes.extend(matches!(record.event, Event::Sent(_)).then_some(record.node));
            if let Some(
                Note::Acquiring { thread, .. }
                | Note::OrderPlaced { thread, .. }
                | Note::SoldOut { thread },
            ) = history.note_of(record)
            {
                threads.insert((record.node, *thread));
            }
            nodes.len().max(threads.len()) > self.lock.permits() as usize
        });
        require(has_enough, Untested::NoRival)
    }

    fn went_on_selling(&self, outcome: &Outcome, question: Question) -> Rule {
        let is_answered = match question {
            // The judge decides these itself.
            Question::About(kind) => is_about_waiting(kind) || !self.could_sell_to_the_end(outcome),
            _ => !outcome.verdict.violations.is_empty(),
        };
        if is_answered {
            return Ok(());
        }
        require(!outcome.ends_blocked(), Untested::Blocked)?;
        if !self.lock.is_lock() && ends_without_answers(outcome) {
            return gap(Untested::NotSelling, "the last orders of the run got no answer");
        }
        let is_asked = question != Question::AsExpected && outcome.verdict.books.sold > 0;
        let Some((fault, began)) = self.deciding_fault(outcome).filter(|_| is_asked) else {
            return Ok(());
        };
        let (history, lock_use) = (&outcome.run.history, &self.shop.lock_use);
        let between_orders = sum([
            self.shop.buyer.browse.1,
            lock_use.job.as_ref().map(|it| it.every).unwrap_or_default(),
        ]);
        let first_due =
            sum([self.opens_after(), between_orders, self.turn(), self.lock.stuck_after()]);
        let first_fault = outcome.run.faults.iter().filter_map(|it| it.began_at).min();
        let first_fault = first_fault.map_or(began, SimTime::elapsed);
        if first_fault > first_due && sales(history).all(|it| it > first_fault) {
            return gap(Untested::NotSelling, "the shop sold nothing before the first fault");
        }
        // An order that was under way says nothing about the time after the fault.
        let sells_after = sales(history).any(|it| it > began.saturating_add(self.turn()));
        let has_time =
            outcome.run.simulated.saturating_sub(began) > between_orders.saturating_mul(2);
        if sells_after || !has_time || is_sold_out(outcome) || !self.could_sell_to_the_end(outcome)
        {
            return Ok(());
        }
        gap(Untested::NotSelling, format!("the shop sold nothing more after `{fault}`"))
    }

    /// Whether a correct shop can sell beside the faults that never end.
    #[doc(hidden)]
    pub fn could_sell_to_the_end(&self, outcome: &Outcome) -> bool {
        let mut endless = outcome.run.faults.iter().filter(|it| is_endless(it)).peekable();
        let is_store = |node: &&str| self.is_store(node);
        endless.peek().is_none()
            || !endless.any(|it| it.fault.action.nodes().iter().any(is_store))
                && self.endless_faults(&outcome.run).is_some()
    }

    fn was_long_enough(&self, outcome: &Outcome, question: Question) -> Rule {
        let verdict = &outcome.verdict;
        match question {
            Question::About(kind) => {
                verdict.why_untested(kind).map_or(Ok(()), |why| gap(Untested::CannotShow, why))
            }
            Question::AsExpected => {
                require(self.cannot_show(verdict).is_none(), Untested::TooShort)
            }
            Question::Anything => {
                let outlasts_run = |it: &FaultOutcome| {
                    let left = |at: SimTime| self.current_duration().saturating_sub(at.elapsed());
                    it.began_at.is_some_and(|at| delays_beyond(&it.fault, left(at)))
                };
                let hides_write = verdict.why_untested(ViolationKind::Oversell).is_some()
                    || self.written(outcome).iter().any(outlasts_run);
                // The judge needs a long time without faults to call a wait a deadlock.
                let hides_deadlock = self.shop.lock_use.second_lock == SecondLock::OppositeOrder
                    && verdict.why_unjudged(ViolationKind::Deadlock).is_some();
                require(!hides_write && !hides_deadlock, Untested::TooShort)
            }
        }
    }
}

/// Whether a fault ends, and holds a client's write back for at least this time.
pub fn delays_beyond(fault: &Fault, time: Duration) -> bool {
    matches!(fault.action, Action::Pause { .. } | Action::HoldMessage { .. })
        && fault.length.is_some_and(|length| length >= time)
}

fn why_in_vain(fault: &FaultOutcome, history: &History) -> Option<&'static str> {
    let Some(began) = fault.began_at else {
        return Some("never began. Its event did not come, or no node had that role then");
    };
    // A Sentinel refuses the command if it knows no replica, for example.
    let is_refused = matches!(&fault.fault.action, Action::Failover { node } if node.starts_with("sentinel-"))
        && history.notes().all(|it| it.1.at < began || *it.2 != Note::Promoted);
    if is_refused { Some("promoted no replica") } else { (!fault.fired).then_some("had no effect") }
}

/// Some violations need a lock of a certain sort.
fn has_subject(history: &History, question: Question) -> Rule {
    let mut notes = history.notes().map(|it| it.2);
    let lacks = match question {
        Question::About(ViolationKind::TokenRegression) => {
            let has_token = notes.any(|it| matches!(it, Note::Acquired { token: Some(_), .. }));
            (!has_token).then_some("no grant had a token")
        }
        Question::About(ViolationKind::TooManyHolders) => {
            let has_permit = notes.any(|it| matches!(it, Note::Permitted { .. }));
            (!has_permit).then_some("the lock is no semaphore: claim `two-holders`")
        }
        Question::About(ViolationKind::Deadlock) => {
            let mut locks = notes.filter_map(|it| match it {
                Note::Acquiring { lock, .. } => Some(lock),
                _ => None,
            });
            let has_two = locks.next().is_some_and(|first| locks.any(|it| it != first));
            (!has_two).then_some("the clients ask for only one lock: claim `stuck-lock`")
        }
        _ => None,
    };
    lacks.map_or(Ok(()), |detail| gap(Untested::CannotShow, detail))
}

fn is_about_waiting(kind: ViolationKind) -> bool {
    Level::of([kind]) == Level::GetsStuck
}

const fn is_sale(note: &Note) -> bool {
    matches!(note, Note::WriteTaken { .. } | Note::StockWritten { .. })
}

fn sales(history: &History) -> impl Iterator<Item = Duration> {
    history.notes().filter(|it| is_sale(it.2)).map(|it| it.1.at.elapsed())
}

/// Buyers without a lock never wait for one. Their orders fail instead, and each of them tries again.
fn ends_without_answers(outcome: &Outcome) -> bool {
    let mut unanswered = Vec::new();
    for (_, record, note) in outcome.run.history.notes() {
        match note {
            Note::OrderUnknown { .. } => unanswered.push(record.node),
            Note::OrderPlaced { .. } | Note::SoldOut { .. } => unanswered.clear(),
            _ => {}
        }
    }
    unanswered.len() > BTreeSet::from_iter(&unanswered).len()
}

/// A shop whose stock is lost also says "sold out", but it is stuck.
fn is_sold_out(outcome: &Outcome) -> bool {
    let says_so = outcome.verdict.books.remaining == 0
        || outcome.run.history.notes().any(|it| matches!(it.2, Note::SoldOut { .. }));
    says_so && !outcome.verdict.violations.iter().any(|it| is_about_waiting(it.kind))
}
