//! The variables in which the user's programs find the servers of a run.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::process::Command;

use super::needs::Application;
use crate::serve::protocols;
use crate::trial::numbers::port_of_copy;
use crate::trial::readable::readable;
use crate::trial::servers::definition::presets;

/// The changes to the environment of fencepost. `None` removes a variable.
pub struct Environment(BTreeMap<String, Option<String>>);

impl Environment {
    /// `simulated` has the addresses of the simulated servers, with the Sentinels last.
    pub fn new(application: Application<'_>, simulated: &[SocketAddr], shop: SocketAddr) -> Self {
        let settings = application.settings;
        // These may have the addresses of the user's real servers.
        let known = protocols().flat_map(|it| it.variables()).map(|it| (*it).to_owned());
        let unset = known.chain(settings.servers.iter().flat_map(|it| it.unset.clone()));
        let mut all = Self(unset.map(|name| (name, None)).collect());
        let (with_data, watchers) = simulated.split_at(settings.backend.server_names().len());
        for (name, value) in settings
            .backend
            .protocol()
            .into_iter()
            .flat_map(|it| it.environment(with_data, watchers))
        {
            all.set(name, value);
        }
        all.set("SHOP_URL", format!("http://{shop}"));
        // `DATABASE_URL` is that of the first server.
        for server in settings.servers.iter().rev() {
            let admissions = application.admissions(server);
            let database =
                admissions.iter().find_map(|it| it.database()).unwrap_or(&server.database);
            for (name, value) in &server.variables {
                all.set(name, value.replace("{database}", database));
            }
        }
        // There is no person at the terminal.
        all.set("TERM", "dumb");
        all.set("NO_COLOR", 1);
        for name in ["no_proxy", "NO_PROXY"] {
            let others = std::env::var(name).map(|others| format!("{others},")).unwrap_or_default();
            all.set(name, format!("{others}127.0.0.1,localhost"));
        }
        all
    }

    /// Returns the variables of `--setup`, `--load` and `--verify`.
    pub fn of_hooks(
        application: Application<'_>,
        simulated: &[SocketAddr],
        shop: SocketAddr,
    ) -> Self {
        let (settings, mut all) = (application.settings, Self::new(application, simulated, shop));
        if settings.load.is_some() {
            let url = |copy| format!("http://127.0.0.1:{}", port_of_copy(copy));
            all.set("FENCEPOST_URLS", (0..settings.copies).map(url).collect::<Vec<_>>().join(" "));
        }
        all
    }

    pub fn set(&mut self, name: &str, value: impl ToString) {
        self.0.insert(name.to_owned(), Some(value.to_string()));
    }

    pub fn apply(&self, command: &mut Command) {
        for (name, value) in &self.0 {
            match value {
                Some(value) => command.env(name, value),
                None => command.env_remove(name),
            };
        }
    }
}

/// Returns the user's own variables that lead to a database, each with its value. A run in real time passes them on.
pub fn own_servers() -> Vec<String> {
    let variables: BTreeMap<_, _> = presets().into_iter().flat_map(|it| it.variables).collect();
    let addresses = variables.into_iter().filter(|(_, value)| value.contains("127.0.0.1"));
    addresses
        .filter_map(|(name, _)| Some(readable(&format!("{name}={}", std::env::var(&name).ok()?))))
        .collect()
}
