//! The backends: PostgreSQL, and a table with conditional updates.

pub mod postgresql;
pub mod rows;
