//! The clients of a shop's server, by their connections.

use super::protocol::{Claim, CountOrders, ShopRequest, StoreToken};
use crate::machine::{ConnectionId, Input, NodeId};
use crate::message::Message;

pub(super) struct Asked {
    pub connection: ConnectionId,
    pub from: NodeId,
    pub request: Request,
}

pub(super) enum Request {
    Shop(ShopRequest),
    CountOrders(CountOrders),
    StoreToken(StoreToken),
    Claim,
}

#[derive(Default)]
pub(super) struct Peers {
    open: Vec<(ConnectionId, NodeId)>,
}

impl Peers {
    /// Follows what happens to the connections; a request, if the input brings one.
    pub fn follow(&mut self, input: Input<'_>) -> Option<Asked> {
        match input {
            Input::Accepted { connection, peer } => self.open.push((connection, peer)),
            Input::Closed { connection, .. } => self.open.retain(|(id, _)| *id != connection),
            Input::Message { connection, message } => {
                let request = match message {
                    Message::Shop(request) => Request::Shop(*request),
                    message if message.get::<Claim>().is_some() => Request::Claim,
                    message => match message.get() {
                        Some(store) => Request::StoreToken(*store),
                        None => Request::CountOrders(*message.get()?),
                    },
                };
                let (_, from) = *self.open.iter().find(|(id, _)| *id == connection)?;
                return Some(Asked { connection, from, request });
            }
            _ => {}
        }
        None
    }
}
