//! Reads fault plans from TOML and writes them.
//!
//! All sections of a scenario file use the same reader. A [`Table`] returns a [`Value`] for each
//! key that the program asks for. The methods of a value convert it into a duration, a name or a
//! list. Every error becomes a [`Problem`] with its place in the text.
//!
//! The reader goes on after a problem, so one pass finds all of them. [`Table::finish`] reports the
//! keys that the program did not ask for. The result is valid only if there are no problems at the
//! end.
//!
//! ```
//! let plan = fencepost_faults::toml::plan_from_toml(
//!     r#"
//!     [[faults]]
//!     kind = "pause"
//!     when = { event = "acquired", node = "buyer-1", after = "1ms" }
//!     for = "15s"
//!     node = "buyer-1"
//!     "#,
//! );
//! assert_eq!(plan.unwrap()[0].to_string(), "pause buyer-1 1ms after buyer-1's acquired for 15s");
//! ```

mod document;
mod fault;
mod keys;
mod nodes;
mod problem;
mod quantity;
mod table;
#[cfg(test)]
mod tests;
mod types;
mod value;
mod write;

pub use self::document::Document;
pub use self::fault::{
    fault_keys, plan_from_toml, plan_to_toml, read_plan, trigger_keys, trigger_keys_with,
};
pub use self::keys::{Keys, Row, written};
pub use self::nodes::{Node, Nodes};
pub use self::problem::{Problem, Problems, listing, near_miss, quoted, same_name};
pub use self::quantity::{
    MAX_DURATION, QuantityError, parse_duration, parse_redis_size, parse_size, show_size,
};
pub use self::table::Table;
pub use self::types::{
    Accepts, AllOf, Maybe, OneOf, RedisSize, Size, Switch, Text, Time, Times, Type, Unit,
};
pub use self::value::Value;
pub use self::write::{duration, string, strings};
pub use crate::names::fault_names;
