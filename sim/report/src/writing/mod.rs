//! Helpers for reports: words, lines of limited width, and HTML pages.

pub mod paint;
pub mod web;
pub mod words;
