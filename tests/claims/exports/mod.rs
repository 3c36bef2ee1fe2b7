//! The exports are what their readers' documentation asks for, whatever the scenario.

mod operations;
mod perfetto;
mod shiviz;

use fencepost::scenario::{Outcome, Scenario};
use fencepost_scale::scaled;
use fencepost_stories::{corpus, of_corpus, outcome_of};
use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};

/// Only the nightly run exports the whole corpus, which gives 300 MB.
const SAMPLE: [&str; 4] =
    ["paused-holder", "jvm-two-processes", "lease-row-lost-row", "redlock-paused-holder"];

/// Runs the corpus and holds each run against the claim.
fn for_each_of_the_corpus(claim: impl Fn(&str, &Scenario, &Outcome) + Sync) {
    let corpus = scaled(SAMPLE.map(|name| (name.to_owned(), of_corpus(name))).into(), corpus());
    corpus.into_par_iter().for_each(|(name, scenario)| {
        let outcome = outcome_of(&scenario);
        claim(&name, &scenario, &outcome);
    });
}
