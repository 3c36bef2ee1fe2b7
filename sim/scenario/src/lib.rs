//! Scenarios: their files, their runs, and the list of all products. `fencepost` has these modules
//! under the same names.

pub use fencepost_faults as faults;
use fencepost_product::keys;
pub use fencepost_world as world;
pub use fencepost_world::{judge, owners};

pub mod backends;
pub mod corpus;
pub mod determinism;
pub mod evidence;
pub mod fix;
pub mod own;
pub mod products;
pub mod quiet;
pub mod recipes;
pub mod scenario;
pub mod seeds;
pub mod setting;
pub mod shell;
pub mod shrink;
pub mod story;
