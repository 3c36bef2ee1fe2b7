//! The parts that a stage shares with the simulated processes of its copies.

use std::cell::RefCell;
use std::rc::Rc;

use fencepost_models::machine::NodeId;

use super::beliefs::Beliefs;
use super::desk::{Desk, Seat};
use crate::serve::gateway::{Entrance, Gateway};

/// The parts that the simulated processes of the copies share with the stage.
#[derive(Clone)]
pub struct Wiring {
    pub gateway: Rc<RefCell<Gateway>>,
    pub beliefs: Rc<RefCell<Beliefs>>,
    pub desks: Rc<RefCell<Vec<Desk>>>,
}

impl Wiring {
    pub fn new(nodes: &[NodeId], store: NodeId) -> Self {
        let gateway: Rc<RefCell<Gateway>> = Rc::default();
        let beliefs = Rc::new(RefCell::new(Beliefs::new(nodes.iter().copied())));
        let heard = beliefs.clone();
        gateway.borrow_mut().listen(Box::new(move |node, message, context| {
            heard.borrow_mut().hear(node, message, context);
        }));
        let desks = nodes.iter().map(|_| Desk::new(store)).collect();
        Self { gateway, beliefs, desks: Rc::new(RefCell::new(desks)) }
    }

    /// Returns the simulated process of a copy.
    pub fn seat(&self, copy: usize) -> Seat {
        Seat { copy, entrance: Entrance(self.gateway.clone()), desks: self.desks.clone() }
    }
}
