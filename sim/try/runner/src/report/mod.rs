//! Writes an answer for people and for programs.

pub mod collision;
pub mod hunt;
pub mod json;
pub mod margins;
mod margins_text;
pub mod names;
pub mod page;
mod simulated;
pub mod text;
