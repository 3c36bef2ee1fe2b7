use super::*;
use crate::testing::{answered, at};

/// Each job sends these commands, and the last one to its store. `#` stands for its number.
/// The jobs are 100 s apart.
fn found(commands: &[&str], numbers: &[u64]) -> Vec<[u64; 2]> {
    let job = |(turn, number): (u64, &u64)| {
        let number = number.to_string();
        let mut all = Vec::from_iter(
            commands.iter().map(|it| answered((&it.replace('#', &number), &number))),
        );
        all.last_mut().unwrap().server = "store".to_owned();
        let now = at(100_000 * turn);
        all.iter_mut().for_each(|it| (it.sent, it.done) = (now, Some(now)));
        all
    };
    let jobs = Vec::from_iter((0..).zip(numbers).map(job));
    let jobs = Vec::from_iter(jobs.iter().map(Vec::from_iter));
    let all = setbacks(&jobs, &["db".to_owned()], false);
    all.into_iter().map(|pair| pair.map(|it| it.number)).collect()
}

#[test]
fn a_counter_that_goes_back_or_repeats_itself_is_found() {
    assert_eq!(found(&["INCR n", "SET mark #"], &[5, 6, 7, 1, 2]), [[7, 1]]);
    assert_eq!(found(&["HINCRBY n 7 1", "SET token #"], &[1, 2, 2, 3]), [[2, 2]]);
    assert_eq!(found(&["INCR n", "EXPIRE n 86400", "SET mark #"], &[1, 2, 3, 1]), [[3, 1]]);
    assert_eq!(found(&["EVAL take 2 lock n", "DEL lock", "SET mark #"], &[1, 2, 3, 1]), [[3, 1]]);
}

#[test]
fn other_numbers_are_no_tokens() {
    let others: [(&[&str], &[u64]); 5] = [
        (&["INCR n", "SET mark #"], &[1, 2, 3, 9]),
        (&["INCR visits", "SET item 1"], &[1, 2, 3, 1, 2]),
        (&["INCR rate", "EXPIRE rate 60", "SET mark #"], &[1, 2, 3, 1]),
        (&["DECR stock", "SET left #"], &[9, 8, 7, 9, 8, 7, 9]),
        (&["GET n", "SET mark #"], &[1, 2, 3, 3]),
    ];
    for (commands, numbers) in others {
        assert!(found(commands, numbers).is_empty(), "{commands:?}");
    }
}
