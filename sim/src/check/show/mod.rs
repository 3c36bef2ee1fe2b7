//! Shows a check: in a terminal, in a browser, and as a row of the lock report.

mod effect;
mod overview;
mod page;
mod rows;
mod short;
mod text;

#[cfg(test)]
pub(super) use self::overview::questions;
pub use self::overview::{Overview, overview};
pub use self::page::{PAGE_STYLE, page, page_body};
pub use self::text::{TextOptions, cures_text, group_table, head_text, tables, text};
