//! The engine simulates the servers, the clients and the network. It knows neither scenario files
//! nor verdicts.

pub mod backends;
pub mod keys;
pub mod own;
pub mod quiet;
pub mod recipes;
