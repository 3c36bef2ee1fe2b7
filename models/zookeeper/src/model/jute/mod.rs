//! The wire protocol between clients and servers. The simulated world sends messages as values and
//! does not use this module. A real port needs it. The module converts bytes to values and back,
//! and owns no socket.
//!
//! ```
//! use fencepost_zookeeper::model::jute::{Asked, Frames, client, server};
//! use fencepost_zookeeper::model::protocol::Op;
//!
//! let op = Op::Delete { path: "/lock/x".into(), version: -1 };
//! let bytes = client::request(7, &op);
//! let mut frames = Frames::default();
//! frames.feed(&bytes[..9]);
//! assert_eq!(frames.next_frame(), Ok(None));
//! frames.feed(&bytes[9..]);
//! let frame = frames.next_frame().expect("well formed").expect("complete");
//! assert_eq!(server::read_request(&frame), Some((7, Asked::Op(op))));
//! ```
//!
//! Source: `zookeeper.jute`; `BinaryInputArchive.java`; `NIOServerCnxn.java`; `ZooDefs.java`, `OpCode`.

mod acl;
pub mod client;
pub mod door;
mod extra;
mod frames;
pub mod kind;
mod records;
pub mod server;
#[cfg(test)]
mod tests;

pub use self::frames::{BadLength, Frames, MAX_FRAME_BYTES};

use bytes::Bytes;

use super::protocol::{Op, Path};

/// A client's request, as read from the wire.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Asked {
    /// A request that the model supports.
    Op(Op),
    /// `getACL`. The model has no ACLs, so it only checks whether the node exists.
    Acl(Path),
    /// A `create` with an ACL for the creator alone (`Ids.CREATOR_ALL_ACL`). A client that has not
    /// authenticated is refused.
    OfCreator(Op),
    /// `addAuthInfo`.
    Auth {
        /// The scheme: `digest` or `ip`.
        scheme: Option<Bytes>,
        /// The credentials.
        proof: Option<Bytes>,
    },
    /// A request that the server refuses with this error in a transaction: an invalid ACL, an
    /// invalid mode, a node with a time to live, or a change of the ensemble. The last two are
    /// switched off.
    Refused(i32),
    /// A request with this number, which is no [`Op`].
    Unknown(i32),
    Malformed,
}

/// The protocol's error for a request that cannot be read. Source: `KeeperException.java`,
/// `Code.MARSHALLINGERROR`.
pub const MARSHALLING_ERROR: i32 = -5;

/// The protocol's error for a request that the server does not support. Source:
/// `Code.UNIMPLEMENTED`.
pub const UNIMPLEMENTED: i32 = -6;

/// The protocol's error for a change of an ensemble that cannot be changed. Source:
/// `Code.RECONFIGDISABLED`.
pub const RECONFIG_DISABLED: i32 = -123;

/// The protocol's error for an invalid ACL. Source: `Code.INVALIDACL`.
pub const INVALID_ACL: i32 = -114;

/// The protocol's error for a failed authentication. Source: `Code.AUTHFAILED`.
pub const AUTH_FAILED: i32 = -115;
