//! The backends: PostgreSQL, MySQL, and a table with conditional updates.

pub mod mysql;
pub mod postgresql;
pub mod rows;
