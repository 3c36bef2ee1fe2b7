//! The two kinds of time in which a program can run.

use std::fmt;

use serde::Serialize;

/// The clock on which the copies of a program run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Time {
    /// One thread runs at a time, and the clock jumps ahead when all threads wait. It needs Linux on x86-64.
    Virtual,
    /// The copies run like any other process.
    Real,
}

impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Virtual => "virtual",
            Self::Real => "real",
        })
    }
}
