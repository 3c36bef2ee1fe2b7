//! The values of `INFO`'s fields. Sentinels ask all the time, and the formatter would take a tenth of their runs.

pub(super) trait Value {
    fn push_to(&self, out: &mut String);
}

impl Value for &str {
    #[inline]
    fn push_to(&self, out: &mut String) {
        out.push_str(self);
    }
}

impl Value for String {
    fn push_to(&self, out: &mut String) {
        out.push_str(self);
    }
}

macro_rules! integers {
    ($($integer:ty),*) => {$(
        impl Value for $integer {
            #[inline]
            fn push_to(&self, out: &mut String) {
                // Most counters stay at zero.
                if *self == 0 { out.push('0') } else { out.push_str(itoa::Buffer::new().format(*self)) }
            }
        }
    )*};
}

integers!(u8, u16, u32, u64, usize, i32, i64);
