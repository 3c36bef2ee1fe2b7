//! Gives each copy one name in the reports for people: `copy 1`.
//!
//! The world calls its node `buyer-1`. That name stays in JSON, in scenario files and in digests.

use crate::outcome::Trial;

/// Renames the nodes in a timeline, unless the program has buyers of its own that it could quote.
pub fn in_timeline(text: String, trial: &Trial) -> String {
    let requests = trial.log().traffic.exchanges.iter().map(|it| &it.request.text);
    let lines = trial.copies.iter().flat_map(|it| &it.output).map(|it| &it.text);
    let mut own = requests.chain(lines).chain([&trial.scenario.title]);
    if own.any(|it| renamed(it) != *it) { text } else { renamed(&text) }
}

/// Renames the nodes in a sentence. A part in backticks is the user's own, and stays.
pub fn in_sentence(text: &str) -> String {
    let parts = text.split('`').enumerate();
    Vec::from_iter(
        parts.map(|(place, it)| if place % 2 == 0 { renamed(it) } else { it.to_owned() }),
    )
    .join("`")
}

/// Renames the nodes and the word for them, except within a key or a path such as `cart:buyer-1`.
fn renamed(text: &str) -> String {
    let mut parts = text.split("buyer");
    let mut all = parts.next().unwrap_or_default().to_owned();
    for rest in parts {
        // A colour of the terminal ends with a letter.
        let follows_colour = all.strip_suffix('m').is_some_and(|it| {
            it.trim_end_matches(|c: char| c.is_ascii_digit() || c == ';').ends_with("\x1b[")
        });
        let begins_word = follows_colour
            || !all.ends_with(|c: char| c.is_alphanumeric() || ":/_-.'={".contains(c));
        all.extend(match rest.as_bytes() {
            _ if !begins_word => ["buyer", rest],
            [b'-', b'1'..=b'9', ..] => ["copy ", &rest[1..]],
            [b's', b' ' | b',' | b';' | b'<' | b'\n' | b'\x1b', ..] => ["copies", &rest[1..]],
            [b' ' | b'\'', ..] => ["copy", rest],
            _ => ["buyer", rest],
        });
    }
    all
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_the_names_of_nodes_change() {
        assert_eq!(
            super::in_sentence("buyer-1, buyer-12 waited for cart:buyer-1 at `GET buyer-2`"),
            "copy 1, copy 12 waited for cart:buyer-1 at `GET buyer-2`"
        );
        assert_eq!(
            super::renamed("\x1b[1mbuyer-2 of 3 buyers; buyer.py"),
            "\x1b[1mcopy 2 of 3 copies; buyer.py"
        );
    }
}
