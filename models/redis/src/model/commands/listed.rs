//! Lists of commands that share a property. The compiler looks them up in constants, where no trait
//! can be called.

/// Groups of commands: a shared property, and full names such as `set` and `object|freq`.
pub(in crate::model) type Groups<T> = &'static [(T, &'static [&'static str])];

/// Returns the property of a command's group, if it has one.
pub(in crate::model) const fn listed<T: Copy>(groups: Groups<T>, full_name: &str) -> Option<T> {
    let mut group = 0;
    while group < groups.len() {
        let (what, names) = groups[group];
        let mut at = 0;
        while at < names.len() {
            if same(names[at].as_bytes(), full_name.as_bytes()) {
                return Some(what);
            }
            at += 1;
        }
        group += 1;
    }
    None
}

const fn same(one: &[u8], other: &[u8]) -> bool {
    if one.len() != other.len() {
        return false;
    }
    let mut at = 0;
    while at < one.len() {
        if one[at] != other[at] {
            return false;
        }
        at += 1;
    }
    true
}
