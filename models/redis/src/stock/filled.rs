//! A server that the user's `--setup` fills before a real program starts.
//!
//! If it has keys by then, the program keeps data in Redis, such as a stock. It then is a default `redis-server`, whose
//! snapshot has these keys. A server with only locks stays without snapshots.

use std::cell::{Cell, OnceCell};
use std::rc::Rc;

use fencepost_core::machine::{Context, Input, Machine};
use fencepost_core::time::LocalClock;

use crate::model::server::Server;

pub struct Filled {
    server: Server,
    is_filled: Rc<Cell<bool>>,
    /// Whether the setup has left keys on this server. It outlasts a restart.
    has_data: Rc<OnceCell<bool>>,
}

impl Filled {
    pub fn new(
        mut server: Server,
        is_filled: &Rc<Cell<bool>>,
        has_data: &Rc<OnceCell<bool>>,
    ) -> Self {
        if has_data.get() == Some(&true) {
            server.save_by_default();
        }
        Self { server, is_filled: is_filled.clone(), has_data: has_data.clone() }
    }
}

impl Machine for Filled {
    fn handle(&mut self, input: Input<'_>, context: &mut Context<'_>) {
        if self.is_filled.get()
            && self.has_data.get().is_none()
            && *self.has_data.get_or_init(|| self.server.has_keys())
        {
            self.server.save_by_default();
            self.server.save_opening_data();
        }
        self.server.handle(input, context);
    }

    fn takes_sockets_first(&self) -> bool {
        self.server.takes_sockets_first()
    }

    fn contents(&self, lock: &str, clock: LocalClock) -> Option<Vec<String>> {
        self.server.contents(lock, clock)
    }
}
