//! The parts that a stage shares with the simulated processes of its copies.

use std::cell::RefCell;
use std::rc::Rc;

use fencepost_models::machine::NodeId;

use super::beliefs::Beliefs;
use super::desk::{Desk, Seat};
use crate::serve::gateway::{Gateway, GatewayNode};
use crate::serve::protocol::ClientProtocol;

/// The parts that the simulated processes of the copies share with the stage.
#[derive(Clone)]
pub struct Wiring {
    pub gateway: Rc<RefCell<Gateway>>,
    pub beliefs: Rc<RefCell<Beliefs>>,
    pub desks: Rc<RefCell<Vec<Desk>>>,
}

impl Wiring {
    pub fn new(protocol: &'static dyn ClientProtocol, nodes: &[NodeId], store: NodeId) -> Self {
        let gateway = Rc::new(RefCell::new(Gateway::new(protocol)));
        let beliefs = Rc::new(RefCell::new(Beliefs::new(nodes.iter().copied())));
        let heard = beliefs.clone();
        gateway.borrow_mut().observe(Box::new(move |node, message, context| {
            heard.borrow_mut().hear(protocol, node, message, context);
        }));
        let desks = nodes.iter().map(|_| Desk::new(store)).collect();
        Self { gateway, beliefs, desks: Rc::new(RefCell::new(desks)) }
    }

    /// Returns the simulated process of a copy.
    pub fn seat(&self, copy: usize) -> Seat {
        Seat { copy, entrance: GatewayNode(self.gateway.clone()), desks: self.desks.clone() }
    }
}
