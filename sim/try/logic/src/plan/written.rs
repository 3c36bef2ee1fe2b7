//! One fault as a plan file has it. It has no name or value from the program's data, and no key with a usual value.

use std::time::Duration;

use fencepost_product::protocol::RequestForm;
use fencepost_protocols::{Purpose, Statement};
use fencepost_search::{Phase, State, Sum};
use serde::de::IntoDeserializer as _;
use serde::{Deserialize, Serialize};

use super::attempt::{Arrival, Attempt, Pairs, Stall, Until};
use super::moment::Moment;
use super::named::Named;
use crate::format::{self, Effect, Retired, is_default};
use crate::step::{Kind, Request};
use crate::time::size_in_words;

/// [`Attempt`] explains the fields. A fault of `--faults` has only its name.
#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WrittenFault {
    /// A sentence for people. No run reads it.
    #[serde(default)]
    comment: String,
    fault: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    effect: Option<Effect>,
    #[serde(default, skip_serializing_if = "Option::is_none", with = "format::optional_time")]
    size: Option<Duration>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    until: Option<Until>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    moment: Option<WrittenMoment>,
    #[serde(default, skip_serializing_if = "is_default", with = "format::time")]
    then_cut: Duration,
    #[serde(default, skip_serializing_if = "is_default", with = "format::time")]
    split_vote: Duration,
    #[serde(default, skip_serializing_if = "is_default", with = "format::SumKeys")]
    at_next_write: Sum,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    stall: Option<Stall>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pairs: Option<Pairs>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    new_rival: Option<Arrival>,
    #[serde(default, skip_serializing_if = "is_default")]
    between_requests: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    spares_own_server: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    replica: usize,
}

/// [`Moment`] explains the fields.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct WrittenMoment {
    #[serde(with = "format::PhaseName")]
    at: Phase,
    #[serde(default, skip_serializing_if = "is_default")]
    request: String,
    #[serde(default, skip_serializing_if = "Option::is_none", with = "format::optional_form")]
    form: Option<RequestForm>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    statement: Option<WrittenStatement>,
    #[serde(with = "format::StateName")]
    copy_is: State,
    after_grants: u32,
    #[serde(default, skip_serializing_if = "is_default", with = "format::time")]
    delay: Duration,
    #[serde(default, skip_serializing_if = "is_default")]
    conditions: Vec<String>,
    #[serde(default, skip_serializing_if = "is_default")]
    at_least: Least,
    #[serde(default, skip_serializing)]
    item: Retired,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct WrittenStatement {
    server: String,
    purpose: Purpose,
    id: String,
}

#[derive(Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Least {
    #[serde(default, skip_serializing_if = "is_default")]
    grants: u32,
    #[serde(default, skip_serializing_if = "is_default")]
    writes: u32,
    #[serde(default, skip_serializing_if = "is_default")]
    unread_answers: usize,
    #[serde(default, skip_serializing_if = "is_default")]
    servers_before: usize,
    #[serde(default, skip_serializing_if = "is_default", with = "format::time")]
    held_for: Duration,
    #[serde(default, skip_serializing_if = "is_default", with = "format::time")]
    silent_for: Duration,
}

/// Returns the flags of a moment, each with its name in a file.
fn conditions(moment: &mut Moment) -> [(&'static str, &mut bool); 16] {
    let Kind { request, is_queued, is_renewal, .. } = &mut moment.kind;
    [
        ("to-the-shop", &mut request.is_of_shop),
        ("file", &mut request.is_of_file),
        ("ping", &mut request.is_ping),
        ("watches-servers", &mut request.watches_servers),
        ("opens-connection", &mut request.opens_connection),
        ("loads-script", &mut request.loads_script),
        ("queued", is_queued),
        ("renewal", is_renewal),
        ("after-a-wait", &mut moment.follows_timer),
        ("release", &mut moment.is_release),
        ("after-release", &mut moment.is_after_release),
        ("at-start", &mut moment.is_of_start),
        ("before-keepalive", &mut moment.is_before_keepalive),
        ("after-work", &mut moment.is_after_work.0),
        ("next-holder", &mut moment.is_next),
        ("without-token", &mut moment.lacks_token),
    ]
}

impl WrittenFault {
    pub fn of_named(named: Named) -> Self {
        let comment = "It begins while a copy has the lock. The seed picks the grant.".to_owned();
        Self { comment, fault: named.name().to_owned(), ..Self::default() }
    }

    pub fn of_attempt(attempt: &Attempt) -> Self {
        Self {
            comment: comment(attempt),
            fault: attempt.row.name.to_owned(),
            effect: Some(Effect::of(&attempt.row)),
            size: attempt.size,
            until: Some(attempt.until).filter(|it| *it != Until::Size),
            moment: Some(WrittenMoment::of(attempt)),
            then_cut: attempt.cut,
            split_vote: attempt.split_vote,
            at_next_write: attempt.slow,
            stall: attempt.stall,
            pairs: attempt.pairs,
            new_rival: attempt.new_rival,
            between_requests: attempt.between_requests,
            spares_own_server: attempt.spares_own_server,
            replica: attempt.replica,
        }
    }

    /// Whether it has no more than a fault of `--faults` has.
    pub fn is_named(&self) -> bool {
        let Self {
            effect: None,
            size: None,
            until: None,
            moment: None,
            stall: None,
            pairs: None,
            new_rival: None,
            between_requests: false,
            spares_own_server: false,
            replica: 0,
            ..
        } = self
        else {
            return false;
        };
        self.then_cut.is_zero() && self.split_vote.is_zero() && is_default(&self.at_next_write)
    }

    pub fn named(&self) -> Result<Named, String> {
        Named::deserialize(self.fault.as_str().into_deserializer())
            .map_err(|why: serde::de::value::Error| why.to_string())
    }

    pub fn attempt(self) -> Result<Attempt, String> {
        let (effect, moment) = self
            .effect
            .zip(self.moment)
            .ok_or_else(|| format!("`{}` needs `effect` and `moment`", self.fault))?;
        let began_after = Some(moment.after_grants);
        let attempt = Attempt {
            until: self.until.unwrap_or(Until::Size),
            cut: self.then_cut,
            split_vote: self.split_vote,
            slow: self.at_next_write,
            stall: self.stall,
            pairs: self.pairs,
            new_rival: self.new_rival,
            between_requests: self.between_requests,
            spares_own_server: self.spares_own_server,
            replica: self.replica,
            began_after,
            ..Attempt::new(&effect.row(self.fault)?, self.size, &moment.moment()?)
        };
        Ok(attempt)
    }
}

impl WrittenMoment {
    fn of(Attempt { moment, began_after, .. }: &Attempt) -> Self {
        let Moment {
            grants,
            writes,
            unread_answers,
            servers_before,
            held_for,
            silent_for,
            delay,
            ..
        } = *moment;
        let Request { name, form, statement, .. } = moment.kind.request.clone();
        Self {
            at: moment.kind.phase,
            request: name,
            form,
            statement: statement.map(|(server, it)| WrittenStatement {
                server,
                purpose: it.purpose,
                id: it.id(),
            }),
            copy_is: moment.kind.state,
            after_grants: began_after.unwrap_or_default(),
            delay,
            conditions: conditions(&mut moment.clone())
                .iter()
                .filter(|(_, is_set)| **is_set)
                .map(|(name, _)| (*name).to_owned())
                .collect(),
            at_least: Least {
                grants,
                writes,
                unread_answers,
                servers_before,
                held_for,
                silent_for,
            },
            item: Retired(false),
        }
    }

    fn moment(self) -> Result<Moment, String> {
        let statement = self.statement.map(|it| {
            match Statement::new(&self.request, it.purpose).with_id(&it.id) {
                Some(statement) => Ok((it.server, statement)),
                None => Err(format!("`{}` is no id of a statement", it.id)),
            }
        });
        let request = Request {
            statement: statement.transpose()?,
            name: self.request,
            form: self.form,
            ..Request::default()
        };
        let kind = Kind { phase: self.at, state: self.copy_is, request, ..Kind::default() };
        let Least { grants, writes, unread_answers, servers_before, held_for, silent_for } =
            self.at_least;
        let mut moment = Moment {
            kind,
            grants,
            writes,
            unread_answers,
            servers_before,
            held_for,
            silent_for,
            delay: self.delay,
            item: self.item,
            ..Moment::default()
        };
        let mut flags = conditions(&mut moment);
        let accepted = flags.each_ref().map(|(name, _)| *name).join(", ");
        for name in &self.conditions {
            let Some((_, flag)) = flags.iter_mut().find(|(known, _)| *known == name) else {
                return Err(format!("`{name}` is no condition: accepted are {accepted}"));
            };
            **flag = true;
        }
        Ok(moment)
    }
}

fn comment(attempt: &Attempt) -> String {
    let (moment, name) = (&attempt.moment, attempt.moment.kind.request.in_words());
    let step = match moment.kind.phase {
        Phase::Start | Phase::Working => "at the start of its work".to_owned(),
        Phase::Done => "at its release".to_owned(),
        Phase::BeforeSending if moment.is_after_release => {
            format!("after its release and before {name}")
        }
        Phase::BeforeSending => format!("before {name}"),
        Phase::Sent => format!("while {name} was on its way"),
        Phase::Coming => format!("at the answer to {name}"),
    };
    let delay = (!moment.delay.is_zero())
        .then(|| format!(" That began {} later.", size_in_words(moment.delay)));
    let end =
        (attempt.until != Until::Size).then_some(" A rival's work can end the fault earlier.");
    // Any copy can meet the fault.
    let any_copy = 1;
    let was_slow = true;
    let sentence = attempt.sentence(any_copy, attempt.size.unwrap_or_default(), &step, was_slow);
    sentence.replace("Copy 1", "A copy").replace("copy 1", "a copy")
        + &delay.unwrap_or_default()
        + end.unwrap_or_default()
}
