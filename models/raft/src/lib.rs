//! etcd and Consul, the Raft that they run on, and their locks. `etcd/FIDELITY.md` and
//! `consul/FIDELITY.md` compare the models with the real servers.

mod cases;
pub mod consul;
pub mod etcd;
pub mod raft;

pub use self::consul::CONSUL;
pub use self::etcd::ETCD;
