//! The keys of a server's own configuration file, such as `redis.conf`.

/// What the reader of `[backend]` knows of a product's configuration files.
pub struct Config {
    /// Each key that a model has, under the server's name for it.
    pub keys: &'static [ConfigKey],
    /// Whether the real servers have a key of this name, which is in small letters.
    pub has_key: fn(&str) -> bool,
    /// Returns the name of the setting on one line.
    pub name_of: fn(&str) -> String,
    /// Reads the lines of a file, without its comments and empty lines.
    pub read: fn(&[&str]) -> ConfigFile,
}

/// The contents of a configuration file, with the server's defaults where they differ from those of a scenario.
#[derive(Default)]
pub struct ConfigFile {
    /// Names and values, in the order of the file.
    pub settings: Vec<(String, String)>,
    /// The masters of a `sentinel.conf`.
    pub masters: Vec<MonitoredMaster>,
}

/// The lines of a `sentinel.conf` about one master.
#[derive(Default)]
pub struct MonitoredMaster {
    pub name: String,
    pub settings: Vec<(String, String)>,
    /// The numbers of its Sentinels and replicas. A file has them only after Sentinel has rewritten it.
    pub sentinels: Option<usize>,
    pub replicas: Option<usize>,
}

#[derive(Clone, Copy)]
pub struct ConfigKey {
    pub name: &'static str,
    /// The key of `[backend]` that it sets.
    pub sets: &'static str,
    /// The unit of a time without one.
    pub unit: Option<&'static str>,
}

impl ConfigKey {
    pub const fn new(name: &'static str, sets: &'static str) -> Self {
        Self { name, sets, unit: None }
    }

    pub const fn in_milliseconds(name: &'static str, sets: &'static str) -> Self {
        Self { name, sets, unit: Some("ms") }
    }
}

impl Config {
    pub fn key(&self, name: &str) -> Option<&'static ConfigKey> {
        self.keys.iter().find(|it| it.name.eq_ignore_ascii_case(name))
    }

    pub fn is(&self, other: &Self) -> bool {
        self.keys.first().map(|it| it.name) == other.keys.first().map(|it| it.name)
    }

    /// Whether the real servers know this name, with or without a model.
    pub fn knows(&self, name: &str) -> bool {
        self.key(name).is_some() || (self.has_key)(&name.to_ascii_lowercase())
    }
}
