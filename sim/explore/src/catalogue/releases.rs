//! Finds the model for a release as people write it: `7.2.4`, `v3.5.12`, `MariaDB 10.11`.

use fencepost_scenario::scenario::Version;

use super::catalogue;

/// How well a model fits a release.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fit {
    Same,
    /// It is the newest model that is not newer, or else the oldest one.
    Nearest,
    /// The text names no product, and its number may be that of a library.
    Far,
}

/// Returns the product in a model's name, such as `mariadb`.
pub fn product_of(version: Version) -> &'static str {
    version.as_str().split('-').next().unwrap_or_default()
}

/// `None` if the text is no release of these products.
pub fn release(typed: &str, models: &[Version]) -> Option<(Version, Fit)> {
    let typed = typed.to_lowercase();
    let (words, number) = (typed.split(|it: char| !it.is_alphabetic()), numbers(&typed));
    let words: Vec<&str> = words.filter(|it| !["", "v", "x"].contains(it)).collect();
    let of = |model: &Version| numbers(model.as_str());
    let distance =
        |model: &Version| of(model)[0].abs_diff(number.first().copied().unwrap_or_default());
    let product = match models.iter().find(|it| words.contains(&product_of(**it))) {
        None if words.is_empty() && !number.is_empty() => {
            models.iter().min_by_key(|it| distance(it))?
        }
        named => named?,
    };
    let own = || models.iter().copied().filter(|it| product_of(*it) == product_of(*product));
    if let Some(same) = own().filter(|it| number.starts_with(&of(it))).max_by_key(|it| of(it).len())
    {
        return Some((same, Fit::Same));
    }
    // A model with three numbers stands for that one release.
    let lines = || own().filter(|it| of(it).len() < 3);
    if number.is_empty() {
        return Some((lines().max_by_key(of)?, Fit::Same));
    }
    let first = |it: &Version| {
        catalogue().first_releases.get(it.as_str()).map_or_else(|| of(it), |it| numbers(it))
    };
    // `3.5` means the last of these releases.
    let last = [&number[..], &[u64::MAX]].concat();
    let nearest =
        lines().filter(|it| first(it) <= last).max_by_key(of).or_else(|| lines().min_by_key(of))?;
    Some((nearest, if words.is_empty() && distance(product) > 1 { Fit::Far } else { Fit::Nearest }))
}

fn numbers(text: &str) -> Vec<u64> {
    text.split(|it: char| !it.is_ascii_digit()).filter_map(|it| it.parse().ok()).collect()
}
