//! Adds what all pages of the site share to a page: the links between them, and the rule that they fetch nothing from
//! elsewhere.

use maud::{PreEscaped, html};

const PARTS: [(&str, &str); 5] = [
    ("index.html", "Lessons"),
    (fencepost_lessons::gallery::SLIDES, "Slides"),
    ("lab.html", "Lab"),
    ("check.html", "Check"),
    ("lock-report.html", "Lock report"),
];

const STYLE: &str = "nav.site { display: flex; flex-wrap: wrap; gap: 0 1rem; margin: -.5rem 0 .5rem; padding-bottom: .3rem; \
                     border-bottom: 1px solid var(--line); font-size: .875rem; } \
                     nav.site [aria-current] { color: inherit; text-decoration: none; }";

/// Where the scripts of a page are. A page that shows a user's text has none inline.
#[derive(Clone, Copy)]
pub enum Scripts {
    Files,
    Inline,
}

/// Returns the page with this file name as a part of the site.
pub fn framed(name: &str, page: &str, scripts: Scripts) -> Result<String, String> {
    let scripts = match scripts {
        Scripts::Files => "'self' 'wasm-unsafe-eval'; connect-src 'self'",
        Scripts::Inline => "'unsafe-inline'",
    };
    let policy = format!(
        "default-src 'none'; script-src {scripts}; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'none'"
    );
    let head = html! {
        meta http-equiv="Content-Security-Policy" content=(policy);
        style { (PreEscaped(STYLE)) }
    };
    let links = html! {
        nav class="site" aria-label="fencepost" {
            b { "fencepost" }
            @for (file, title) in PARTS { a href=(file) aria-current=[(file == name).then_some("page")] { (title) } }
        }
    };
    let charset = "<meta charset=\"utf-8\">";
    let page = replaced(page, charset, &format!("{charset}{}", head.0))?;
    replaced(&page, "<body>", &format!("<body>{}", links.0))
}

/// Replaces a part of a page. It is an error if the page no longer has that part.
pub fn replaced(page: &str, part: &str, with: &str) -> Result<String, String> {
    match page.contains(part) {
        true => Ok(page.replace(part, with)),
        false => Err(format!("a page lacks `{part}`")),
    }
}
