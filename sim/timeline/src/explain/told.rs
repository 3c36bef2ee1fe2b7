//! Gives a diagram the steps of an explanation, each with its commands and their ends.

use fencepost_core::machine::NodeId;
use fencepost_core::note::Note;

use super::Run;
use super::calls::Call;
use super::names::Names;
use super::rule::Chosen;
use crate::story::steps::{Fate, Step};

#[derive(Clone)]
pub struct Told {
    pub step: Step,
    pub commands: Vec<Command>,
    /// The command of the step's first arrow, if that runs between two servers.
    pub of_servers: Option<String>,
}

#[derive(Clone)]
pub struct Command {
    pub client: NodeId,
    pub servers: Vec<NodeId>,
    /// Whether the server sends it unasked, as it does the event of a watch.
    pub is_push: bool,
    /// Whether it has set the key of a lock.
    pub sets_lock: bool,
    /// What has become of the request. Of several servers, one is enough for an arrival.
    pub fate: Fate,
    /// The request with its reply.
    pub text: String,
}

fn fate(call: &Call<'_>) -> Fate {
    match call.0.iter().any(|it| it.arrived.is_some() || it.received.is_some()) {
        true => Fate::Arrives,
        false if call.first().closed.is_some() => Fate::Lost,
        false => Fate::OnItsWay,
    }
}

impl Run<'_> {
    fn sets_lock(&self, call: &Call<'_>) -> bool {
        let Some(arrived) = call.first().arrived else { return false };
        let later = self.history.records().iter().skip(arrived.0 as usize + 1);
        later.take_while(|it| it.cause == Some(arrived)).any(|it| {
            matches!(self.history.note_of(it), Some(Note::KeySet { key, .. }) if self.roles.locks.contains(key))
        })
    }

    /// An arrow has little room. A script on the stock ends with the command that reads or changes it.
    fn label(&self, call: &Call<'_>) -> String {
        self.last_on_stock(call).unwrap_or_else(|| self.words(call))
    }

    pub fn told(&self, calls: &[Call<'_>], names: &mut Names<'_>) -> Vec<Told> {
        let plain =
            |step: &Step| Told { step: step.clone(), commands: Vec::new(), of_servers: None };
        let mut all = Vec::from_iter(self.steps.iter().map(plain));
        for Chosen { call, step, .. } in self.choose(calls) {
            let Some(place) = step else { continue };
            all[place].commands.push(Command {
                client: call.first().client,
                servers: call.0.iter().map(|it| it.server).collect(),
                is_push: call.first().is_push(),
                sets_lock: self.sets_lock(call),
                fate: fate(call),
                text: names.shorten(&self.label(call)),
            });
        }
        for told in &mut all {
            told.of_servers = self.of_servers(&told.step).map(|it| names.shorten(&it));
        }
        all
    }
}
