//! Reduces the number of buyers and servers, the stock and the duration.

use std::time::Duration;

use super::Smallest;
use crate::own::sale::SELLS_FOR;
use crate::scenario::Scenario;

/// Makes each of these numbers as small as possible. Returns whether one of them got smaller.
pub fn smaller(smallest: &mut Smallest) -> bool {
    let is_without_load = smallest.scenario.load.is_some() && {
        let scenario = smallest.scenario.clone().but(|s| s.load = None);
        smallest.try_out(scenario)
    };
    let counts = counts(&smallest.scenario).len();
    let servers = (0..counts).map(Number::Servers);
    let numbers =
        [Number::Seconds, Number::Buyers].into_iter().chain(servers).chain([Number::Stock]);
    // A user's own sale may rely on all its clients and servers, and with fewer masters its keys lie elsewhere. Leaving
    // requests out takes their place.
    let is_own_sale = smallest.scenario.is_own_sale();
    let numbers = numbers.filter(|it| !is_own_sale || matches!(it, Number::Seconds));
    numbers.fold(is_without_load, |is_smaller, number| number.shrink(smallest) || is_smaller)
}

/// A number of a scenario.
#[derive(Clone, Copy)]
enum Number {
    /// The duration of the run.
    Seconds,
    Buyers,
    /// One of the numbers of the backend's nodes, by its place among them.
    Servers(usize),
    Stock,
}

/// The numbers of the backend's nodes, each with the least that makes sense.
fn counts(scenario: &Scenario) -> Vec<(u16, u16)> {
    let mut backend = scenario.backend.clone();
    let counts = backend.as_mut().map(|backend| backend.counts()).unwrap_or_default();
    counts.into_iter().map(|count| (count.least, *count.number)).collect()
}

impl Number {
    /// Returns the lowest useful value and the present one.
    fn of(self, scenario: &Scenario) -> (u64, u64) {
        match self {
            Self::Seconds if scenario.is_own_sale() => {
                ((scenario.opens_after() + SELLS_FOR).as_secs(), scenario.duration.as_secs())
            }
            Self::Seconds => (1, scenario.duration.as_secs()),
            Self::Buyers => (1, u64::from(scenario.shop.buyers)),
            Self::Servers(place) => {
                let (least, now) = counts(scenario)[place];
                (u64::from(least), u64::from(now))
            }
            Self::Stock => (1, scenario.shop.stock),
        }
    }

    fn set(self, scenario: &mut Scenario, number: u64) {
        // The new number is smaller than the old one, so it fits.
        let small = u16::try_from(number).unwrap_or(u16::MAX);
        let Scenario { backend, shop, duration, .. } = scenario;
        match (self, backend) {
            (Self::Seconds, _) => *duration = Duration::from_secs(number),
            (Self::Buyers, backend) => {
                shop.buyers = small;
                backend.iter_mut().for_each(|backend| backend.fit_buyers(small));
            }
            (Self::Servers(place), Some(backend)) => {
                *backend.counts()[place].number = small;
                backend.fit();
            }
            (Self::Servers(_), None) => {}
            (Self::Stock, _) => shop.stock = number,
        }
    }

    /// Tries smaller numbers, the smallest first, in steps that get wider.
    fn shrink(self, smallest: &mut Smallest) -> bool {
        let (least, now) = self.of(&smallest.scenario);
        let numbers = (0_u32..20).flat_map(|power| {
            [1, 2, 3, 4, 5, 6, 8].map(|step| 10_u64.pow(power).saturating_mul(step))
        });
        let mut smaller =
            numbers.skip_while(|number| *number < least).take_while(|number| *number < now);
        smaller.any(|number| {
            let scenario = smallest.scenario.clone().but(|s| self.set(s, number));
            smallest.try_out(scenario)
        })
    }
}
