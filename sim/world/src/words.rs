//! Words for the sentences of the judge, the products and the reports.

/// Formats a count: `1 piece`, `2 pieces`.
pub fn count(number: u64, one: &str, many: &str) -> String {
    format!("{number} {}", if number == 1 { one } else { many })
}
