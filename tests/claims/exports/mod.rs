//! The exports are what their readers' documentation asks for, whatever the scenario.

mod operations;
mod perfetto;
mod shiviz;

use fencepost::scenario::{Outcome, Scenario};
use fencepost_stories::{corpus, of_corpus, outcome_of};
use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};

/// The first tier has only these: the exports of the whole corpus have 300 MB.
const FIRST_TIER: [&str; 4] =
    ["paused-holder", "jvm-two-processes", "lease-row-lost-row", "redlock-paused-holder"];

/// Runs the corpus and holds each run against the claim.
fn for_each_of_the_corpus(claim: impl Fn(&str, &Scenario, &Outcome) + Sync) {
    let corpus = match cfg!(long_tests) {
        true => corpus(),
        false => FIRST_TIER.map(|name| (name.to_owned(), of_corpus(name))).into(),
    };
    corpus.into_par_iter().for_each(|(name, scenario)| {
        let outcome = outcome_of(&scenario);
        claim(&name, &scenario, &outcome);
    });
}
