//! `[[tasks]]`: tasks for students.

use std::sync::LazyLock;

use fencepost_faults::toml::{
    Accepts, AllOf, Keys, Maybe, Row, Table, Text, Type, Value, near_miss, string, strings, written,
};

use crate::judge::ViolationKind;
use crate::keys::read_line;
use crate::scenario::{Task, sections};

/// More faults than any scenario may have.
const MOST_FAULTS: u32 = 1_000;

fn task(keys: &mut Keys<'_, '_>, it: &mut Task) {
    let kinds = || {
        let all = ViolationKind::BUILT_IN.iter().map(|kind| (kind.as_str(), *kind));
        AllOf("kind of violation", all.collect())
    };
    let example = "text = \"Sell one item twice\"";
    keys.required("text", "what the student has to do", LINE, &mut it.text, example);
    keys.key("hint", "help for a student who is stuck", LINE, &mut it.hint);
    let shows = "the kinds of violations that the run has to show";
    keys.key("shows", shows, kinds(), &mut it.shows);
    let avoids = "the kinds of violations that the run must not show";
    keys.key("avoids", avoids, kinds(), &mut it.avoids);
    let most = "the highest number of faults; without this key, any number";
    keys.key("most_faults", most, Maybe(0..=MOST_FAULTS), &mut it.most_faults);
    let keeps = "the keys and sections that the student may not change";
    keys.key("keeps", keeps, KeyNames, &mut it.keeps);
}

pub(super) fn read_tasks(root: &mut Table<'_>) -> Vec<Task> {
    let tables = root.get("tasks").and_then(|tasks| tasks.tables()).unwrap_or_default();
    tables.into_iter().map(read_task).collect()
}

fn read_task(mut table: Table<'_>) -> Task {
    let mut it = Task::default();
    let mut keys = Keys::reading(&mut table);
    task(&mut keys, &mut it);
    let is_read = !keys.has_refused_any();
    if is_read && it.shows.is_empty() && it.avoids.is_empty() {
        let help = "for example: avoids = [\"oversell\"]".to_owned();
        let label = "expected `shows` or `avoids`".to_owned();
        table.problem("the task has no goal".to_owned(), label, Some(help));
    }
    table.finish();
    it
}

pub(super) fn blank_rows() -> Vec<Row> {
    rows(&Task::default())
}

fn rows(it: &Task) -> Vec<Row> {
    Row::list(|keys| task(keys, &mut it.clone()))
}

pub(super) fn write_tasks(tasks: &[Task]) -> String {
    let one = |task| format!("\n[[tasks]]\n{}", written(&rows(task), &blank_rows()));
    tasks.iter().map(one).collect()
}

const LINE: Text<String> = Text {
    says: "a text in one line",
    read: |value| read_line(value, "a text of a task").map(str::to_owned),
    write: |text| (!text.is_empty()).then(|| text.clone()),
};

/// Names of keys and sections of a scenario file.
struct KeyNames;

impl Type for KeyNames {
    type Value = Vec<String>;

    fn read(&self, value: &Value<'_>) -> Option<Vec<String>> {
        // Each task has such lists, and the lab reads its file again after each change.
        static NAMES: LazyLock<Vec<String>> = LazyLock::new(names);
        let known = &*NAMES;
        let read = |item: &Value<'_>| {
            let name = item.text()?;
            if !known.iter().any(|known| known == name) {
                let meant = near_miss(name, known.iter().map(String::as_str));
                let label = meant.map_or_else(
                    || "no such key".to_owned(),
                    |meant| format!("did you mean `{meant}`?"),
                );
                let help = "name a section such as `faults`, or a key such as `lock.ttl`";
                let message = format!("`{}`: there is no key {}", value.key(), string(name));
                item.problem(message, label, Some(help.to_owned()));
                return None;
            }
            Some(name.to_owned())
        };
        value.names()?.iter().map(read).collect()
    }

    fn write(&self, names: &Vec<String>) -> Option<String> {
        Some(strings(names.iter().map(String::as_str)))
    }

    fn accepts(&self) -> Accepts {
        Accepts::Texts("a list of sections and keys, such as `faults` or `lock.ttl`")
    }
}

/// All sections and keys of scenario files.
fn names() -> Vec<String> {
    let of_section = |section: &crate::scenario::Section| {
        let path = section.path;
        let form = section.form.map(|(key, _)| key);
        let keys = form.into_iter().chain(section.keys.iter().map(|row| row.name));
        let dotted =
            keys.map(|key| if path.is_empty() { key.to_owned() } else { format!("{path}.{key}") });
        dotted.chain([path.to_owned()]).collect::<Vec<_>>()
    };
    sections().iter().flat_map(of_section).collect()
}
