//! A stock in a key of Redis. It is an ordinary key, so replication, persistence and eviction act on it by their own rules.
//!
//! ```text
//! client   sends the buyers' commands and scripts
//! filled   gives the same snapshots to a server in which a real program keeps its data
//! witness  stands beside each server, and notes what happens to the key
//! ```

mod client;
mod filled;
mod witness;

use fencepost_core::note::Name;
use fencepost_core::shop::{ShopReply, ShopRequest};

pub use self::client::{StockSettings, connect};
pub(crate) use self::filled::Filled;
pub(crate) use self::witness::Witness;
use crate::model::client::Address;
use crate::model::resp::Reply;

/// What the script that takes an item returns in place of the new stock.
const SOLD_OUT: i64 = -1;
const TAKEN_BEFORE: i64 = -2;

/// Returns the key of the stock. In a cluster it is in the lock's slot, so that one master has both.
pub fn key(lock: Option<&Name>, is_cluster: bool) -> Name {
    const USUAL: &str = "stock";
    let address = match is_cluster {
        true => Address::Cluster { nodes: Vec::new() },
        false => Address::Server(fencepost_core::machine::NodeId(0)),
    };
    match lock.map(Name::to_string) {
        Some(lock) if is_cluster || lock.starts_with(USUAL) => {
            Name::from(&*address.beside(&lock, "left"))
        }
        _ => Name::from_static(USUAL),
    }
}

/// Returns what a reply of Redis means to the shop. `None` for an error. A missing key means sold out.
fn meaning(request: ShopRequest, reply: &Reply) -> Option<ShopReply> {
    let is_read = matches!(request, ShopRequest::Read { .. });
    Some(match reply {
        Reply::Nil | Reply::Null if is_read => ShopReply::Stock { stock: 0 },
        Reply::Bulk(stock) if is_read => ShopReply::Stock { stock: count(stock)? },
        Reply::Int(stock) if is_read => ShopReply::Stock { stock: u64::try_from(*stock).ok()? },
        Reply::Status(_) | Reply::Int(0..) => ShopReply::Taken,
        Reply::Int(SOLD_OUT) => ShopReply::SoldOut,
        Reply::Int(TAKEN_BEFORE) => ShopReply::TakenBefore,
        Reply::Array(refusal) => match refusal[..] {
            [Reply::Int(mark)] => ShopReply::Fenced { mark: u64::try_from(mark).ok()? },
            _ => return None,
        },
        _ => return None,
    })
}

fn count(value: &[u8]) -> Option<u64> {
    std::str::from_utf8(value).ok()?.parse().ok()
}
