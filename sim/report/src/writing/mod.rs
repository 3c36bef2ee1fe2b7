//! Helpers for reports: words, lines of limited width, and HTML pages.

pub mod web;

pub use fencepost_timeline::{paint, words};
