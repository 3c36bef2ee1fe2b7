//! Writes a comparison for a terminal or a browser.

mod html;
mod text;

pub use self::html::html;
pub use self::text::{TextOptions, details, text};
