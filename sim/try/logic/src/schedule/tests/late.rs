use std::time::Duration;

use crate::plan::{Draw, Faults, Late, LateMessage};
use crate::schedule::{Unsent, View};
use crate::testing::{Stage, answered, at, ms, plan, settings};

const USUAL: [&str; 4] = ["SET lock 1 NX", "GET stock", "DECR stock", "DEL lock"];
const RARE: [&str; 4] = ["SET lock 1 NX", "GET stock", "DEL lock", "DECR stock"];

/// One copy does 100 jobs, one each second. Job 80 is the rare one.
fn late_messages(list: &[LateMessage], stream: Option<u64>) -> Vec<LateMessage> {
    with_draw(list, stream.map(|stream| Draw { stream, ..Draw::default() }))
}

fn with_draw(list: &[LateMessage], draw: Option<Draw>) -> Vec<LateMessage> {
    let late = Late { list: list.to_vec(), longest: ms(1_000), in_all: ms(3_000), draw };
    let mut stage = Stage::of(settings(), plan(Faults::LateMessages(late)));
    for (id, text) in (1..).zip((0..100).flat_map(|job| if job == 80 { RARE } else { USUAL })) {
        let (request, since) = (answered((text, "")).request, at((id - 1) * 250));
        let unsent = &[Unsent { id, copy: 0, server: "redis".to_owned(), request, since }];
        stage.scheduler.turn(&[], &[], &View { now: since, unsent, ..stage.record.view() });
    }
    let made = stage.scheduler.plan_so_far().late().unwrap().list.clone();
    assert_eq!(stage.scheduler.commands.take().len(), made.len());
    made
}

#[test]
fn a_rare_sequence_is_late_far_more_often_than_a_common_one_and_no_job_passes_the_limits() {
    let mut hits = [0; 100];
    for stream in 0..20 {
        let mut delays = [Duration::ZERO; 100];
        for late in late_messages(&[], Some(stream)) {
            assert!(ms(1) <= late.by && late.by <= ms(1_000));
            delays[late.at.elapsed().as_secs() as usize] += late.by;
        }
        assert!(delays.iter().all(|it| *it <= ms(3_000)));
        hits.iter_mut().zip(delays).for_each(|(hits, it)| *hits += u32::from(!it.is_zero()));
    }
    assert!(hits[80] == 20 && hits[60..80].iter().all(|it| *it <= 5), "{hits:?}");
}

#[test]
fn a_run_for_threads_lets_the_next_requests_of_a_copy_overtake_its_late_one() {
    for is_one_at_a_time in [false, true] {
        let made = with_draw(&[], Some(Draw { is_one_at_a_time, ..Draw::default() }));
        let overlaps = made.windows(2).any(|it| it[1].at < it[0].at + it[0].by);
        assert!(made.len() > 4 && overlaps != is_one_at_a_time);
    }
}

#[test]
fn the_list_of_a_run_repeats_its_delays_and_so_does_each_part_of_it() {
    let drawn = late_messages(&[], Some(1));
    assert_ne!(drawn, late_messages(&[], Some(2)));
    assert_eq!(late_messages(&drawn, None), drawn);
    assert_eq!(late_messages(&drawn[7..8], None), drawn[7..8]);
}
