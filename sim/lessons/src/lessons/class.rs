//! The lessons of a first class, and what a reader has to know before a lesson.

use super::{Lesson, all, find};

/// These lessons have one arc: break the lock, try a remedy, break it again, add a token.
const ARCS: [&str; 4] = ["paused-holder", "failover", "redlock", "sessions"];

/// The last lesson takes the lock away.
const NO_LOCK: &str = "no-lock";

/// What all lessons are about.
pub const PROBLEM: &str = "Buyers read a shop's stock and write one less. The shop must never sell more than it has, \
     so its lock is for correctness, not only for efficiency.";

const TOKEN: &str = "A fencing token is a number that each holder of a lock gets, and that is higher than the one \
                     before. A client sends it with its requests. The store can keep the highest one that it has \
                     seen, and refuse lower ones.";

/// The check of a token in SQL. `tests/real/cures` runs each sale as `demo` and the slides print it.
#[derive(Clone, Copy, Debug)]
pub struct Check {
    /// The sentence before the statement.
    pub what: &'static str,
    pub sql: &'static str,
}

const WRITE: Check = Check {
    what: "This write checks the token. If it changes no row, the store has refused it:",
    sql: "UPDATE stock SET items = :items, token = :token\n\
          WHERE id = :id\n  \
          AND token <= :token;",
};

const READ: Check = Check {
    what: "This read stores the token, commits, and checks it. If a statement finds no row, the store has refused it. \
           It also refuses a new holder with an equal token, as `shop.fencing = \"strict\"` does:",
    sql: "UPDATE stock SET token = :token\n\
          WHERE id = :id AND token < :token; COMMIT; -- 0 rows: stop\n\
          SELECT items FROM stock WHERE id = :id AND token = :token;",
};

/// A holder stores a value of its own with its read, and writes only while the row has that value.
const STORE_AND_COMPARE: &str = "BEGIN; UPDATE stock SET token = :token WHERE id = :id;\n\
    SELECT items FROM stock WHERE id = :id; COMMIT; -- 0 items: stop\n\
    BEGIN; UPDATE stock SET items = :items\n\
    WHERE id = :id AND token = :token; -- 0 rows: ROLLBACK and stop\n\
    INSERT INTO orders (stock_id) VALUES (:id); COMMIT;";

pub(crate) const CLAIM: Check = Check {
    what: "Here each read stores a new random token, which no failover can repeat. If the write changes no row, the \
           store has refused it:",
    sql: STORE_AND_COMPARE,
};

/// The proposal of <http://antirez.com/news/101>.
pub(crate) const CHECK_AND_SET: Check = Check {
    what: "This is antirez's check-and-set. It has the same statements, with the lock's random value as the token:",
    sql: STORE_AND_COMPARE,
};

/// Returns the lessons of the class, in order.
pub fn lessons() -> impl Iterator<Item = &'static Lesson> {
    ARCS.into_iter().chain([NO_LOCK]).filter_map(find)
}

/// Whether a lesson is one of the class.
pub fn has(lesson: &Lesson) -> bool {
    has_arc(lesson) || counts_waste(lesson)
}

pub fn has_arc(lesson: &Lesson) -> bool {
    ARCS.contains(&lesson.name)
}

pub fn counts_waste(lesson: &Lesson) -> bool {
    lesson.name == NO_LOCK
}

/// Returns a table of the refused orders for more and more buyers, if the lesson is about them.
pub fn waste(lesson: &Lesson) -> Option<String> {
    super::waste::table(lesson.steps.last().filter(|_| counts_waste(lesson))?)
}

/// Returns the lesson after this one. The class comes first, and the other lessons follow.
pub fn next(lesson: &Lesson) -> Option<&'static Lesson> {
    let order = lessons().chain(all().filter(|one| !has(one)));
    order.skip_while(|one| one.name != lesson.name).nth(1)
}

/// Returns the definition of a token, if the lesson speaks of tokens.
pub fn token(lesson: &Lesson) -> Option<&'static str> {
    let notices = lesson.steps.iter().map(|step| step.notice);
    let mut texts = notices.chain([lesson.question, lesson.conclusion]);
    texts.any(|text| text.contains("oken")).then_some(TOKEN)
}

/// Returns the checks of a token that the lesson is about.
pub fn checks(lesson: &Lesson) -> &'static [Check] {
    match lesson.name {
        "paused-holder" => &[WRITE],
        "writes-alone" | "sessions" => &[WRITE, READ],
        "failover" | NO_LOCK => &[CLAIM],
        "redlock" => &[CLAIM, CHECK_AND_SET],
        _ => &[],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_class_comes_first_and_leads_on_to_the_other_lessons() {
        let way = std::iter::successors(lessons().next(), |lesson| next(lesson));
        let way: Vec<&str> = way.map(|lesson| lesson.name).collect();
        assert_eq!(
            way[..6],
            ["paused-holder", "failover", "redlock", "sessions", "no-lock", "race"]
        );
        assert_eq!((way.last(), way.len()), (Some(&"choosing"), all().count()));
    }

    #[test]
    fn the_manual_has_the_same_definition_statements_and_counts() {
        let docs = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs");
        let [page, fencing] = ["class.md", "reference/fencing.md"]
            .map(|it| std::fs::read_to_string(docs.join(it)).unwrap());
        for check in [WRITE, READ, CLAIM, CHECK_AND_SET] {
            let lines = check.sql.lines().map(|it| it.split_once("--").map_or(it, |it| it.0));
            let sql = Vec::from_iter(lines).join(" ");
            for statement in sql.split_inclusive(';') {
                let statement = statement.split_whitespace().collect::<Vec<_>>().join(" ");
                assert!(fencing.contains(&statement), "{statement}");
            }
        }
        let table = waste(find(NO_LOCK).unwrap()).unwrap();
        assert!(page.contains(&table), "docs/class.md needs:\n{table}");
        let page = page.replace("**", "").split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(page.find(TOKEN), page.find("token").map(|first| first - "A fencing ".len()));
    }
}
