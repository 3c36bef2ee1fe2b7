//! Collects the variations in which a written pause comes later in the work that it has met.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use crate::scenario::Scenario;

/// The scenarios by the number of their variation and their seed. Equal ones are mostly shared.
#[derive(Default)]
pub struct LaterPauses(Mutex<BTreeMap<(usize, u64), Arc<Scenario>>>);

impl LaterPauses {
    pub fn add(&self, seed: u64, variations: impl IntoIterator<Item = Option<Scenario>>) {
        for (number, later) in variations.into_iter().enumerate() {
            let Some(later) = later else { continue };
            let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            let before = all.range(..(number, seed)).next_back().map(|it| it.1);
            let shared = before.filter(|it| ***it == later).cloned();
            all.insert((number, seed), shared.unwrap_or_else(|| Arc::new(later)));
        }
    }

    /// Removes the variations, and returns each with its seed.
    pub fn take(&self) -> Vec<(Arc<Scenario>, u64)> {
        let all = std::mem::take(&mut *self.0.lock().unwrap_or_else(PoisonError::into_inner));
        all.into_iter().map(|((_, seed), later)| (later, seed)).collect()
    }
}
