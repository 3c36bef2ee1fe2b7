use std::collections::BTreeSet;

use fencepost::prelude::*;
use redis::AsyncCommands;

use crate::*;

type Seats = Vec<(i64, String)>;

/// A seat belongs to the client that adds it to the set on most servers.
/// The mistake: from this seat on, most of those that answer.
fn seats(careless_from: i64) -> Scenario {
    Scenario::redlock()
        .with_database(Seats::new())
        .with_setup(async |node: Node| {
            for server in node.servers() {
                let () = node.redis_manager(server, TIMEOUT).set("open", 1).await?;
            }
            Ok(())
        })
        .with_clients(2, async move |node: Node| {
            let next = |seats: &mut Seats| seats.iter().max().map_or(70, |it| it.0 + 1);
            let seat @ ..130 = node.transaction("next seat", next).await? else { return Ok(()) };
            let (mut votes, silence) = (0, if seat < careless_from { -1 } else { 0 });
            for server in node.servers() {
                let added = node.redis_manager(server, TIMEOUT).sadd("taken", seat).await;
                votes += added.map_or(silence, |added: bool| if added { 1 } else { -1 });
            }
            let row = (seat, node.name().to_owned());
            if votes > 0 {
                node.transaction("insert", |seats: &mut Seats| seats.push(row)).await?;
            }
            Ok(())
        })
        .with_check("seats", async |node: Node| {
            let mut seen = BTreeSet::new();
            for (seat, _) in node.transaction("list", |seats: &mut Seats| seats.clone()).await? {
                assert!(seen.insert(seat), "seat {seat} is sold twice");
            }
            Ok(())
        })
}

fn with_cut(careless_from: i64, after: Duration) -> Scenario {
    let (client, servers) =
        ([Who::Node("client-1")], ["redis-3", "redis-4", "redis-5"].map(Who::Node));
    let cut = Fault::partition_between(client, servers).at(When::Start);
    seats(careless_from).with_faults([cut.after(after).lasting(3 * SECOND)])
}

#[test]
fn independent_servers_repeat_no_write_and_a_failed_connection_is_a_step() {
    let story = with_cut(0, SECOND).sweep(0..10).must_find("seats").shrunk_to(1).story();
    insta::assert_snapshot!(story);
}

#[test]
fn a_command_that_changes_nothing_is_no_write() {
    let sale = with_books(shop(1), 2).with_clients(2, async |node: Node| {
        let () = redis(&node).srem("buyers", 7).await?;
        let count = node.transaction("count", |orders: &mut Orders| orders.len()).await?;
        if count < 3 { insert(&node, count as i64).await } else { Ok(()) }
    });
    let story = sale.with_faults([]).sweep(0..1).must_find("books").story();
    assert!(story.lines().filter(|it| it.ends_with("SREM buyers 7 → 0.")).count() > 1, "{story}");
}

#[test]
fn the_story_has_both_sales_of_the_seat_that_the_check_names() {
    let story = with_cut(82, SECOND * 8 / 5).sweep(0..30).must_find("seats").story();
    let seat = story.rsplit("seat ").next().unwrap().split(' ').next().unwrap();
    assert!(story.contains("other requests"), "{story}");
    assert_eq!(story.matches(&format!("gains ({seat}, ")).count(), 2, "{story}");
}

#[test]
fn the_story_has_the_job_that_gives_a_sold_ticket_back() {
    let sale = reservations(20, 2).with_faults([Fault::restart(Who::Holder)]);
    let story = sale.sweep(0..1).must_find("books").shrunk_to(1).story();
    assert!(story.contains("HDEL holds 1 → 1; INCR tickets"), "{story}");
    insta::assert_snapshot!(story);
}

#[test]
fn scripts_with_other_results_are_not_the_same_write() {
    let sale = reservations(20, 1).with_faults([Fault::pause(Who::Holder).lasting(3 * SECOND)]);
    let story = sale.sweep(0..1).must_find("books").shrunk_to(1).story();
    assert!(story.contains("One write of it was also made at"), "{story}");
    insta::assert_snapshot!(story);
}

#[test]
fn shrinking_keeps_the_servers_of_the_keys() {
    let sale = bundles().with_faults([Fault::restart(Who::Master)]);
    let found = sale.clone().sweep(0..1).must_find("books").shrunk_to(1);
    assert_eq!(found.scenario.backend, sale.backend);
    assert!(found.story().contains("The setup on redis-3: SET console"));
}
