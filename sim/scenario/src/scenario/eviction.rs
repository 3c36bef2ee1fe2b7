//! Which keys of a scenario the eviction policy of its Redis can remove.

use fencepost_redis::model::server::{MaxmemoryPolicy, RedisSettings};

use super::{Recipe, Scenario};

impl Scenario {
    /// Returns the settings of the backend's servers, if they are Redis.
    #[doc(hidden)]
    pub fn redis_settings(&self) -> Option<&RedisSettings> {
        self.backend.as_ref()?.redis()
    }

    /// Names what Redis may evict when its memory is full: the lock, the stock, or both.
    #[doc(hidden)]
    pub fn evictable(&self) -> Option<&'static str> {
        use MaxmemoryPolicy::{AllKeysLfu, AllKeysLru, AllKeysRandom, NoEviction};

        let policy = self.redis_settings()?.maxmemory_policy;
        if policy == NoEviction {
            return None;
        }
        // Only the user knows which of their keys expire.
        if self.is_own_sale() || matches!(self.lock, Recipe::Own(_)) {
            return Some("your keys");
        }
        // The other policies evict only keys with an expiry, and the stock has none.
        let evicts_any = matches!(policy, AllKeysLru | AllKeysLfu | AllKeysRandom);
        let lock = self.lock.is_lock() && (evicts_any || self.lock.lease().is_some());
        match (lock, evicts_any && self.redis_stock().is_some()) {
            (true, true) => Some("the lock and the stock"),
            (true, false) => Some("the lock"),
            (false, true) => Some("the stock"),
            (false, false) => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_volatile_policy_evicts_only_a_lock_with_a_lease() {
        for (policy, lock, expected) in [
            ("noeviction", "recipe = 'set-nx'", None),
            ("volatile-lru", "recipe = 'set-nx', stock_in = 'redis'", Some("the lock")),
            ("volatile-lru", "recipe = 'redis-py', ttl = 'none'", None),
            ("allkeys-lfu", "recipe = 'redis-py', ttl = 'none'", Some("the lock")),
            (
                "allkeys-lru",
                "recipe = 'set-nx', stock_in = 'redis'",
                Some("the lock and the stock"),
            ),
            (
                "allkeys-random",
                "recipe = 'conditional-update', stock_in = 'redis'",
                Some("the stock"),
            ),
            ("allkeys-lru", "recipe = 'conditional-update'", None),
        ] {
            let text = format!(
                "backend = {{ kind = 'redis', maxmemory_policy = '{policy}' }}\nlock = {{ {lock} }}"
            );
            assert_eq!(Scenario::from_toml("", &text).unwrap().evictable(), expected, "{text}");
        }
    }
}
