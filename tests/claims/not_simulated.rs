//! A test of the user's own code fails if that code needs something that only real Redis has.

use std::panic::{AssertUnwindSafe, catch_unwind};

use bytes::Bytes;
use fencepost::own::machine::{Context, Input, Machine};
use fencepost::own::{Message, OwnServers};
use fencepost::prelude::*;
use fencepost_core::machine::NodeId;
use fencepost_redis::model::server::{RedisSettings, Server};

/// Sends one command to Redis, and ignores the reply, as code in production may.
struct Careless(&'static [&'static str]);

impl Machine for Careless {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        match input {
            Input::Started => _ = context.connect(NodeId(1)),
            Input::Connected { connection } => {
                let words = self.0.iter().copied().map(Bytes::from);
                context.send(connection, Message::Redis(words.collect()));
            }
            _ => {}
        }
    }
}

/// A correct sale, beside a program that sends this command.
fn sale_with(command: &'static [&'static str]) -> Scenario {
    let servers = OwnServers::new()
        .server("redis", |boot| Server::new(boot, RedisSettings::default()))
        .server("program", move |_| Careless(command));
    let sale = Scenario::from_toml("sale", "title = 'A sale'\nlock.recipe = 'conditional-update'");
    sale.expect("is a scenario").but(|s| s.backend = Some(servers.into()))
}

const HIDDEN: &[&str] = &["EVAL", "redis.pcall('PFADD', 'visitors', 7) return 1", "0"];

#[test]
fn a_run_names_the_command_even_if_a_script_hides_the_error() {
    let failure = sale_with(HIDDEN).run(0).map(drop).expect_err("proves nothing");
    assert!(matches!(failure, Failure::NotSimulated { .. }));
    let text = failure.to_string();
    assert!(text.starts_with("the simulated Redis lacks `PFADD`. Real Redis has it"), "{text}");
}

#[test]
fn a_sweep_and_a_search_fail_with_that_name() {
    let (sale, kind) = (sale_with(HIDDEN), ViolationKind::Oversell);
    let sweep = || sale.clone().sweep(0..50).must_never(kind);
    let search = || sale.clone().search(Faults::everyday()).must_never(kind);
    for claim in [&sweep as &dyn Fn(), &search] {
        let panic = catch_unwind(AssertUnwindSafe(claim)).expect_err("proves nothing");
        let text = panic.downcast_ref::<String>().expect("is a text");
        assert!(text.contains("lacks `PFADD`. Real Redis has it"), "{text}");
    }
}

#[test]
fn a_newer_command_asks_for_a_release() {
    let failure = sale_with(&["DELEX", "lock"]).run(0).map(drop).expect_err("proves nothing");
    assert!(failure.to_string().ends_with("name your release"), "{failure}");
}

#[test]
fn a_simulated_command_a_misspelt_one_and_a_handshake_do_not_fail() {
    for command in
        [&["SADD", "buyers", "7"][..], &["SADDD"], &["CLIENT", "SETINFO", "LIB-NAME", "x"]]
    {
        let history = sale_with(command).run(0).expect("runs").run.history;
        assert!(history.messages().iter().any(|it| matches!(it.message, Message::RedisReply(_))));
    }
}
