//! Carries out one plan.
//!
//! ```text
//! world       builds the world of a run     stages      setup, work and verify
//! turns       one turn of the work          stepping    holds a request until its fault has begun
//! waiting     lets time pass                harness     the parts that these share
//! supervised  virtual time                  real_time   guards the user's servers
//! copies      their processes               lines       the order of their lines
//! hooks       the user's commands           load        the requests to a service
//! holding     what rounds hold back         proxy       holds the requests of the load
//! servers     real databases as processes   relay       passes bytes between a node and its process
//! needs       what earlier runs have shown  outside     names the servers that a run lacks
//! shop        the shop over HTTP            store, shop_client  the shop in the simulation
//! ports, environment   where a program finds its servers
//! wiring      the state that the simulated copies share       bursts  very many requests in a row
//! ```

mod bursts;
mod copies;
mod environment;
mod harness;
mod holding;
pub mod hooks;
mod lines;
mod load;
pub mod needs;
pub mod outside;
mod ports;
mod proxy;
pub mod real_time;
mod relay;
mod servers;
mod shop;
mod shop_client;
mod stages;
mod stepping;
mod store;
pub mod supervised;
mod turns;
mod verified;
mod waiting;
mod wiring;
pub mod world;
