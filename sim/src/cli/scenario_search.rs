//! Finds the scenarios of the corpus that match a user's words.

use fencepost_faults::FaultKind;

use super::exhaust::read_kind;
use crate::corpus::Known;
use crate::scenario::Scenario;

/// As in `one-way-partition`.
const MOST_WORDS_OF_A_FAULT: usize = 3;

/// A scenario matches if it matches each term.
pub struct Query(Vec<Term>);

/// One word, or the words that together name a fault: "GC pause".
struct Term {
    words: Vec<String>,
    fault: Option<FaultKind>,
}

impl Query {
    pub fn new(text: &str) -> Self {
        let words = words_of(text);
        let (mut rest, mut terms) = (words.as_slice(), Vec::new());
        while !rest.is_empty() {
            let fault_in = |count: usize| read_kind(&rest[..count].join("-")).ok();
            let count = (2..=rest.len().min(MOST_WORDS_OF_A_FAULT))
                .find(|count| fault_in(*count).is_some())
                .unwrap_or(1);
            terms.push(Term { words: rest[..count].to_vec(), fault: fault_in(count) });
            rest = &rest[count..];
        }
        Self(terms)
    }

    /// A term matches a scenario that injects its fault, or that has its words in its texts. The beginning of a word is enough, so
    /// "oversell" finds "overselling".
    pub fn matches(&self, known: &Known, scenario: &Scenario) -> bool {
        let text =
            words_of(&[known.group, known.name, &scenario.title, &scenario.explain].join(" "));
        let has = |term: &Term| {
            let begins = |(word, start): (&String, &String)| word.starts_with(start);
            scenario.faults.iter().any(|fault| Some(fault.kind()) == term.fault)
                || text.windows(term.words.len()).any(|it| it.iter().zip(&term.words).all(begins))
        };
        !self.0.is_empty() && self.0.iter().all(has)
    }
}

fn words_of(text: &str) -> Vec<String> {
    let words = text.split(|c: char| !c.is_alphanumeric());
    words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}
