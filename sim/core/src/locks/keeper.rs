//! Renews a lease for as long as its holder works.
//!
//! The renewals run beside the holder's work. A release waits for the renewal that is under way, so
//! that no renewal reaches the server after the release. ShedLock does this with `synchronized`,
//! RedLock.net with a semaphore, python-redis-lock by joining its thread.

use std::cell::RefCell;
use std::future::{Future, poll_fn};
use std::pin::pin;
use std::rc::Rc;
use std::task::{Poll, Waker};
use std::time::Duration;

use crate::process::{Host, Sleep};

pub struct Keeper(Rc<RefCell<State>>);

#[derive(Default)]
struct State {
    is_over: bool,
    is_renewing: bool,
    /// The other side: the release that waits for a renewal, or the renewals that wait for their time.
    waiting: Option<Waker>,
}

impl State {
    fn wake(&mut self) {
        if let Some(waiting) = self.waiting.take() {
            waiting.wake();
        }
    }
}

impl Keeper {
    /// Calls `renew` again and again, each time after so long, until it returns false.
    pub fn start(host: &Host, every: Duration, renew: impl AsyncFnMut() -> bool + 'static) -> Self {
        Self::start_with(host, move || every, renew)
    }

    /// Starts the renewals. `wait` gives the time until each one.
    pub fn start_with(
        host: &Host,
        wait: impl Fn() -> Duration + 'static,
        mut renew: impl AsyncFnMut() -> bool + 'static,
    ) -> Self {
        let state = Rc::new(RefCell::new(State::default()));
        let (own, clock) = (Rc::clone(&state), host.clone());
        host.spawn(async move {
            while is_time(&own, clock.sleep(wait())).await {
                own.borrow_mut().is_renewing = true;
                let goes_on = renew().await;
                own.borrow_mut().is_renewing = false;
                own.borrow_mut().wake();
                if !goes_on {
                    return;
                }
            }
        });
        Self(state)
    }

    /// Ends the renewals. Waits for the one that is under way.
    pub async fn stop(self) {
        self.0.borrow_mut().is_over = true;
        self.0.borrow_mut().wake();
        poll_fn(|context| {
            let mut state = self.0.borrow_mut();
            if !state.is_renewing {
                return Poll::Ready(());
            }
            state.waiting = Some(context.waker().clone());
            Poll::Pending
        })
        .await;
    }
}

/// Waits for the next renewal. Returns false if the lock is given back first.
async fn is_time(state: &RefCell<State>, sleep: Sleep) -> bool {
    let mut sleep = pin!(sleep);
    poll_fn(|context| {
        let mut state = state.borrow_mut();
        if state.is_over {
            return Poll::Ready(false);
        }
        state.waiting = Some(context.waker().clone());
        sleep.as_mut().poll(context).map(|()| true)
    })
    .await
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::locks::testing::Bench;
    use crate::note::Note;

    fn remarks(bench: &Bench) -> Vec<&str> {
        let texts = bench.notes.iter().filter_map(|note| match note {
            Note::Remark { text } => Some(text.as_str()),
            _ => None,
        });
        texts.collect()
    }

    fn say(host: &Host, text: &str) {
        host.note(Note::Remark { text: text.to_owned() });
    }

    /// Renews every 10 ms, which takes 4 ms, and gives the lock back at that time.
    fn holder(releases_at_ms: u64, renewals: usize) -> Bench {
        Bench::new(move |host| async move {
            let (clock, mut left) = (host.clone(), renewals);
            let keeper = Keeper::start(&host, Duration::from_millis(10), async move || {
                clock.sleep(Duration::from_millis(4)).await;
                say(&clock, "renewed");
                left -= 1;
                left > 0
            });
            host.sleep(Duration::from_millis(releases_at_ms)).await;
            keeper.stop().await;
            say(&host, "released");
        })
    }

    fn run(mut bench: Bench) -> Bench {
        (1..100).for_each(|millisecond| bench.time(millisecond));
        bench
    }

    #[test]
    fn a_release_waits_for_the_renewal_that_is_under_way_and_no_other_follows() {
        assert_eq!(remarks(&run(holder(26, 9))), ["renewed", "renewed", "released"]);
        assert_eq!(remarks(&run(holder(20, 9))), ["renewed", "released"]);
    }

    #[test]
    fn renewals_end_when_one_says_so() {
        let all = run(holder(90, 2));
        assert_eq!(remarks(&all), ["renewed", "renewed", "released"]);
    }
}
