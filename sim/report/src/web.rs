//! Builds complete HTML pages.

use maud::{DOCTYPE, Markup, PreEscaped, html};

/// Returns an HTML page with its own style. `script` comes after the body and can be empty.
pub fn page(title: &str, style: &str, body: &Markup, script: &Markup) -> String {
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                // Without it, a browser asks the server for an icon, which the policies of the lab and the site forbid.
                link rel="icon" href="data:,";
                title { (title) }
                style { (PreEscaped(style)) }
            }
            body {
                main { (body) }
                (script)
            }
        }
    };
    page.into_string()
}
