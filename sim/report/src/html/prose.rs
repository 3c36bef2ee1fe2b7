//! Texts that mark code with backticks, as the terminal shows them.

use maud::{Markup, html};

/// Returns the text with its code as code. A backtick without a partner stays as it is.
pub fn prose(text: &str) -> Markup {
    let parts: Vec<&str> = text.split('`').collect();
    html! {
        @for (place, part) in parts.iter().enumerate() {
            @if place % 2 == 0 { (part) }
            @else if place + 1 == parts.len() { "`" (part) }
            @else { code { (part) } }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn code_is_marked_and_all_text_stays_text() {
        let said = prose("Send `SET <key>`, <b> or a `").into_string();
        assert_eq!(said, "Send <code>SET &lt;key&gt;</code>, &lt;b&gt; or a `");
    }
}
