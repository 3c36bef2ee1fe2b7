//! A deprecated operation on vectors.

/// Appends an item.
#[deprecated(note = "use `Vec::push`")]
pub fn push<T>(list: &mut Vec<T>, item: T) {
    list.push(item);
}
