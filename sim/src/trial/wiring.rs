//! The parts that a harness shares with the simulated processes of its copies.

use std::cell::RefCell;
use std::rc::Rc;

use fencepost_models::machine::NodeId;

use super::beliefs::Beliefs;
use super::shop_client::{CopyNode, ShopClient};
use crate::backends::protocol::ClientProtocol;
use crate::serve::gateway::{Gateway, GatewayNode};

/// The parts that the simulated processes of the copies share with the harness.
#[derive(Clone)]
pub struct Wiring {
    pub gateway: Rc<RefCell<Gateway>>,
    pub beliefs: Rc<RefCell<Beliefs>>,
    pub shop_clients: Rc<RefCell<Vec<ShopClient>>>,
}

impl Wiring {
    pub fn new(protocol: &'static dyn ClientProtocol, nodes: &[NodeId], store: NodeId) -> Self {
        let gateway = Rc::new(RefCell::new(Gateway::new(protocol)));
        let beliefs = Rc::new(RefCell::new(Beliefs::new(nodes.iter().copied())));
        let shared = beliefs.clone();
        gateway.borrow_mut().observe(Box::new(move |node, message, context| {
            shared.borrow_mut().on_request(protocol, node, message, context);
        }));
        // The user's commands count as one more copy.
        let shop_clients =
            (0..=nodes.len()).map(|copy| ShopClient::new(store, copy < nodes.len())).collect();
        Self { gateway, beliefs, shop_clients: Rc::new(RefCell::new(shop_clients)) }
    }

    /// Returns the simulated process of a copy.
    pub fn copy_node(&self, copy: usize) -> CopyNode {
        CopyNode {
            copy,
            gateway: GatewayNode(self.gateway.clone()),
            shop_clients: self.shop_clients.clone(),
        }
    }
}
