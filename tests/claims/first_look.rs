//! The README's first command.

#[path = "../../examples/first-look/src/page.rs"]
mod page;

use fencepost::judge::ViolationKind::StaleWrite;
use fencepost::report;

#[test]
fn the_first_command_fits_seventy_lines() {
    let page = page::page(false).unwrap();
    assert!(page.lines().count() <= 70 && page.lines().all(|it| it.len() <= 100), "{page}");
    insta::assert_snapshot!("page", page);
}

#[test]
fn each_system_oversells_without_a_token_and_refuses_the_stale_holder_with_one() {
    for (_, name, seed) in page::SYSTEMS {
        let [failure, cure] = page::scenarios(name).unwrap();
        for (scenario, ending, sold) in [(failure, "", 2), (cure, "-store-token", 1)] {
            let outcome = scenario.run(seed).unwrap();
            let (verdict, trace) = (&outcome.verdict, report::trace(&scenario, &outcome));
            assert_eq!(
                (verdict.books.initial, verdict.books.sold, verdict.max_holders),
                (1, sold, 2)
            );
            assert_eq!(verdict.first(StaleWrite).is_none(), sold == 1, "{name}");
            assert_eq!(trace.contains("its token 1 is behind 2"), sold == 1, "{name}");
            insta::assert_snapshot!(format!("{name}{ending}"), trace);
        }
    }
}
