//! The types of products that [`Message`](crate::message::Message), [`Note`](crate::note::Note) and
//! [`LockUse`](crate::shop::LockUse) hold. These three are released, so their parts have to stay below
//! them. Each product re-exports its own types.
//!
//! Add nothing here. A new product sends [payloads](crate::payload), and writes `Note::Granted`,
//! `Note::Freed` and `Note::Event`.

pub mod postgresql;
pub mod redis;
pub mod zookeeper;

pub(crate) use self::zookeeper::SessionEnd;
