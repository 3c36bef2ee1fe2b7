//! The committed data: the stock, the number of orders, and the sequence of the fencing tokens.

use super::log::Record;

/// How many further values of a sequence one record of the log covers. Source: the recorded cases, in
/// which 34 follows 1 after a restart.
const LOGGED_AHEAD: u64 = 32;

#[derive(Debug, Default)]
pub struct Tables {
    pub stock: u64,
    pub orders: u64,
    token: u64,
    logged_token: u64,
}

impl Tables {
    /// Returns the data after all records of a log.
    pub fn recover(stock: u64, log: &[Record]) -> Self {
        let mut tables = Self { stock, ..Self::default() };
        log.iter().for_each(|record| tables.apply(*record));
        tables
    }

    pub const fn apply(&mut self, record: Record) {
        match record {
            Record::Order { after, .. } => (self.stock, self.orders) = (after, self.orders + 1),
            Record::Sequence { up_to } => (self.token, self.logged_token) = (up_to, up_to),
            Record::Commit | Record::Promotion(_) => {}
        }
    }

    /// Returns the token that the commit of [`Record::Sequence`] stores, for a counter in a row.
    pub const fn token_after_increment(&self) -> u64 {
        self.token + 1
    }

    /// `nextval`. Returns a record too if the log does not cover the value yet.
    pub const fn next_token(&mut self) -> (u64, Option<Record>) {
        self.token += 1;
        if self.token <= self.logged_token {
            return (self.token, None);
        }
        self.logged_token = self.token + LOGGED_AHEAD;
        (self.token, Some(Record::Sequence { up_to: self.logged_token }))
    }
}
