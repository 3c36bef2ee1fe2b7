//! The README's first command.

#[path = "../../examples/first-look/src/page.rs"]
mod page;

use fencepost::report;
use fencepost_stories::of_corpus;

#[test]
fn the_first_command_fits_seventy_lines() {
    let page = page::page(false).unwrap();
    assert!(page.lines().count() <= 70 && page.lines().all(|it| it.len() <= 100), "{page}");
    insta::assert_snapshot!("page", page);
}

#[test]
fn each_system_oversells_without_a_token_and_not_with_one() {
    for (_, [failure, cure]) in page::SYSTEMS {
        assert!(of_corpus(cure).cures.iter().any(|it| it == failure), "{cure}");
        for (name, sold) in [(failure, 2), (cure, 1)] {
            let scenario = of_corpus(name);
            let outcome = scenario.run(scenario.seed).unwrap();
            let verdict = &outcome.verdict;
            assert_eq!(
                (verdict.books.initial, verdict.books.sold, verdict.max_holders),
                (1, sold, 2)
            );
            insta::assert_snapshot!(name, report::trace(&scenario, &outcome));
        }
    }
}
