mod advice;
mod formulas;
mod known_failures;
mod libraries;
mod limits;
mod lost_lock;
mod recorded;
mod rest;
mod search;
mod sessions;
mod short_cuts;

use fencepost_scale::{is_nightly, scaled, seeds};
use fencepost_world::judge::ViolationKind::{
    self, Oversell, StuckLock, TokenRegression, TwoHolders,
};

use super::*;
use crate::search::margin::SizedFault;

/// A check with rates, which searches only the pause.
fn with_rates(name: &str, settings: &str, seeds: u64) -> Check {
    narrowed(name, settings, &["pause"]).rates(true).seeds(0..seeds)
}

/// The answer without rates and cures. `settings` are separated by spaces.
fn answered(name: &str, on: &str, settings: &str, assumed: &str) -> CheckReport {
    check_of(name, on, settings, assumed).troubles(&mut go_on).unwrap()
}

fn question(name: &str, on: &str, settings: &str) -> Result<Question, NoQuestion> {
    let settings: Vec<String> = settings.split_whitespace().map(str::to_owned).collect();
    Question::about(name, Backend::named(on).filter(|_| !on.is_empty()).as_ref(), &settings)
}

fn check_of(name: &str, on: &str, settings: &str, assumed: &str) -> Check {
    Check::new(question(name, on, settings).unwrap()).rates(false).assume(assumed.parse().unwrap())
}

fn go_on(_: &HuntReport) -> ControlFlow<()> {
    ControlFlow::Continue(())
}

/// Excludes all other margins and cases.
fn only(names: &[&str], assumed: &str) -> Assumed {
    let mut assumed: Assumed = assumed.parse().unwrap();
    let cases = fencepost_subject::cases::all().into_iter().map(|row| row.name);
    let all = cases.chain(SizedFault::ALL.map(SizedFault::as_str));
    assumed.never.extend(all.filter(|name| !names.contains(name)));
    assumed
}

/// A check of only these margins and cases, without random faults. The nightly run has the whole check.
fn narrowed(name: &str, settings: &str, names: &[&str]) -> Check {
    let whole = check_of(name, "", settings, "");
    if is_nightly() { whole } else { whole.assume(only(names, "")).seeds(0..0) }
}

/// Searches only these margins and cases, without random faults.
fn searched(question: &Question, names: &[&str], assumed: &str) -> Findings {
    searched_to(Depth::Whole, question, names, assumed)
}

fn searched_to(depth: Depth, question: &Question, names: &[&str], assumed: &str) -> Findings {
    searched_with(None, depth, question, names, assumed)
}

fn searched_with(
    adjusts: Option<fencepost_subject::simulated::Adjust<'_>>,
    depth: Depth,
    question: &Question,
    names: &[&str],
    assumed: &str,
) -> Findings {
    let assumed = only(names, assumed);
    let watch = Watch::default();
    let mut search = Search::new(question, &assumed, Some(0..0), depth, &watch);
    (search.seeks_lost_lock, search.adjusts) = (false, adjusts);
    search.run(&watch)
}

/// The worst level of a case that is searched alone.
fn case_on(name: &str, on: &str, settings: &str, case: &str) -> Level {
    level(&searched(&question(name, on, settings).unwrap(), &[case], "").cases, case)
}

/// A margin that is searched alone, under the hold that breaks first.
fn margin_on(name: &str, on: &str, settings: &str, fault: SizedFault) -> Margin {
    let found = searched(&question(name, on, settings).unwrap(), &[fault.as_str()], "");
    let own = found.margins.into_iter().filter(|it| it.fault == fault.as_str());
    own.min_by_key(|it| it.breaks_from().unwrap_or(u64::MAX)).unwrap()
}

/// The worst level of a case under all holds.
fn level(cases: &[Case], name: &str) -> Level {
    cases.iter().filter(|it| it.name == name).map(|it| it.level).max().expect(name)
}

/// Checks that the whole text fits a terminal of 100 columns. Only a command may be wider.
#[track_caller]
fn assert_fits_terminal(report: &CheckReport) {
    let command = format!("fencepost check {} --on {}", report.lock.name, report.servers);
    let options = TextOptions { colour: false, command: Some(&command) };
    let shown = text(report, &options) + &cures_text(report, &options);
    assert!(
        shown.lines().all(|line| line.chars().count() <= 100 || line.contains(&command)),
        "{shown}"
    );
}

fn count(report: &CheckReport, trouble: Trouble, kind: ViolationKind) -> u64 {
    report.trouble(trouble).unwrap().count(kind)
}

#[test]
fn a_lease_is_broken_by_pauses_and_cured_by_a_token() {
    let report =
        check_of("redis-py", "", "timeout=10s", "").rates(true).seeds(0..60).run().unwrap();
    assert_eq!(report.safe, Some(false));
    assert!(count(&report, Trouble::Pause, TwoHolders) > 0);
    assert_eq!(report.trouble(Trouble::None).unwrap().violating, 0);
    assert!(report.troubles.iter().all(|it| it.count(TokenRegression) == 0), "it has no tokens");
    assert!(report.answer().starts_with("Not safe: a process pause of 5 s"));
    let mixed = report.trouble(Trouble::Mixed).unwrap().harmful;
    let no_lock = report.cures.iter().find(|cure| cure.change.starts_with("no lock")).unwrap();
    assert!(mixed > 0 && no_lock.harmful == 0, "{mixed} {no_lock:?}");
    let fenced = report.cures.iter().find(|cure| cure.change.contains("fencing token")).unwrap();
    assert!(fenced.harmful < mixed, "{mixed} {fenced:?}");
}

#[test]
fn a_lock_without_an_expiry_outlives_its_crashed_holder() {
    let report = narrowed("redis-py", "", &["holder-killed"])
        .rates(true)
        .seeds(seeds(15, 40))
        .troubles(&mut go_on)
        .unwrap();
    assert!(count(&report, Trouble::Crash, StuckLock) > 0);
    assert_eq!(count(&report, Trouble::Pause, TwoHolders), 0, "no lease can end");
    let answer = report.answer();
    let crash = answer.split(". ").find(|sentence| sentence.contains("a crashed holder"));
    assert!(crash.is_some_and(|it| it.contains("a lock that no client can get")), "{answer}");
}

#[test]
fn so_it_does_where_a_failover_takes_minutes_and_where_clients_are_patient() {
    for (lock, on) in [("redis-py", "sentinel"), ("laravel", "redis")] {
        let (asked, progress) = (question(lock, on, "").unwrap(), &mut go_on);
        let mut series = Series::new(0..15, None, progress);
        let mut rates = |trouble| measure(&mut series, trouble, &asked).unwrap().unwrap();
        assert!(rates(Trouble::Crash).count(StuckLock) > 0, "{lock}");
        assert_eq!(rates(Trouble::None).violating, 0, "{lock}");
    }
}

#[test]
fn work_that_outlasts_the_lease_needs_no_fault() {
    let report = with_rates("redis-py", "timeout=1s work=3s", 5).troubles(&mut go_on).unwrap();
    assert_eq!(report.trouble(Trouble::None).unwrap().violating, 5);
    assert!(count(&report, Trouble::None, Oversell) > 0);
}

#[test]
fn the_worst_run_can_be_shown_again() {
    let report =
        with_rates("redis-py", "timeout=10s", scaled(20, 60)).troubles(&mut go_on).unwrap();
    let worst = report.worst.as_ref().unwrap();
    let question = Question::about("redis-py", None, &["timeout=10s".to_owned()]).unwrap();
    let run = worst.trouble.apply(&question.scenario).unwrap().run(worst.seed).unwrap();
    assert!(run.verdict.kinds().contains(&worst.violation));
    assert!((2..=5).contains(&worst.sentences.len()), "{:?}", worst.sentences);
}

#[test]
fn the_answer_does_not_depend_on_the_threads() {
    let check = |jobs| {
        let check = narrowed("redlock", "work=2s", &["pause", "server-killed"]).rates(true);
        let jobs = NonZeroUsize::new(jobs).unwrap();
        check.seeds(seeds(3, 10)).jobs(jobs).troubles(&mut go_on)
    };
    assert_eq!(check(1).unwrap(), check(3).unwrap());
}

#[test]
fn the_text_fits_a_terminal_and_the_page_escapes_names() {
    let report = check_of("redis-py", "", "timeout=10s work=2s", "").run().unwrap();
    assert_fits_terminal(&report);
    let file = "title = '<b>&'\nbackend.kind = 'redis'\nlock.recipe = 'set-nx'";
    let question = Question::of_file("x.toml", file, &[]).unwrap();
    let report = Check::new(question).assume(only(&[], "")).seeds(0..1).run().unwrap();
    let page = page(&report);
    assert!(page.contains("&lt;b&gt;&amp;") && !page.contains("<b>&"), "{page}");
}

#[test]
fn the_answer_names_the_release_of_the_library_that_was_checked() {
    for (name, release, shown) in [
        ("redis-py", "redis-py-8", "8.2.1"),
        ("redis-py", "redis-py-6", "(redis-py-6)"),
        ("redlock-5", "redlock-4", "(redlock-4)"),
    ] {
        let question = Question::about(name, None, &[format!("lock.version={release}")]).unwrap();
        assert_eq!(Check::new(question).lock(&Findings::default()).version.as_deref(), Some(shown));
    }
}
