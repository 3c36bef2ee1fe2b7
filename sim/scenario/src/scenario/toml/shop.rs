//! `[shop]`: the data that the lock protects, and the buyers.

use fencepost_core::shop::buyer::{BuyerSettings, LeaseCheck};
use fencepost_core::shop::{
    Commit, Conversion, Fencing, LockUse, Orders, Reload, SecondLock, TokenFrom, WithoutLock,
};
use fencepost_faults::toml::{Keys, Maybe, OneOf, Row, Switch, Table, Time, Times, written};

use crate::keys::{INSTANT, ZERO};
use crate::scenario::{Recipe, Shop};

/// More orders than any run has time for.
const MAX_STOCK: u64 = 1_000_000_000;

const FENCING_MODES: [(&str, Fencing); 4] = [
    ("off", Fencing::Off),
    ("writes", Fencing::Writes),
    ("reads-and-writes", Fencing::ReadsAndWrites),
    ("strict", Fencing::Strict),
];

/// More retries than any client makes.
const MAX_RETRIES: u32 = 1_000;

const LEASE_CHECKS: [(&str, LeaseCheck); 3] = [
    ("none", LeaseCheck::None),
    ("before-write", LeaseCheck::BeforeWrite),
    ("throughout", LeaseCheck::Throughout),
];

const ORDERS: [(&str, Orders); 3] = [
    ("with-stock", Orders::WithStock),
    ("after-stock", Orders::AfterStock),
    ("before-stock", Orders::BeforeStock),
];

pub(super) fn shop(keys: &mut Keys<'_, '_>, it: &mut Shop) {
    keys.shown("stock", "how many items there are to sell", 0..=MAX_STOCK, &mut it.stock);
    keys.shown("buyers", "how many clients want the lock", 1..=Shop::MAX_BUYERS, &mut it.buyers);
    let readers = "how many of the buyers only read, the last ones; without this key, half of them under \
                   a read-write lock, and none under other locks";
    keys.key("readers", readers, Maybe(0..=Shop::MAX_BUYERS), &mut it.readers);
    let fencing = "the requests on which the store checks tokens; it refuses a token that is older \
                   than the newest it has seen; `strict` also refuses a new holder whose token is equal to that one";
    keys.shown("fencing", fencing, OneOf("fencing mode", &FENCING_MODES), &mut it.fencing);
    let from = "who issues the fencing token; with `store`, a holder gets one when it reads the stock, and \
                the store checks it even if `fencing` is off; with `version`, the store checks a version \
                column instead, which only a write raises";
    keys.key(
        "token_from",
        from,
        OneOf("source of tokens", TokenFrom::ALL),
        &mut it.lock_use.token_from,
    );
    let id = "whether orders carry an id, so that the store recognizes a repeated order";
    keys.key("order_id", id, Switch, &mut it.order_id);
    let opens = "when the buyers start; without this key, when the lock's servers are ready";
    keys.key("opens", opens, Maybe(Time::from(ZERO)), &mut it.opens);
    buyer(keys, &mut it.buyer);
    lock_use(keys, &mut it.lock_use);
}

/// `try_for` is a key of `[lock]`.
fn lock_use(keys: &mut Keys<'_, '_>, it: &mut LockUse) {
    let hold = "how long a buyer works between its read and its write; without this key, `work`";
    keys.key("hold", hold, Maybe(Times), &mut it.hold);
    let rivals = "how much later than the first buyer the others start; under a semaphore, one buyer for each permit is first";
    keys.key("rivals_after", rivals, Time::from(ZERO), &mut it.rivals_after);
    let without = "what a buyer does that has waited for longer than `lock.try_for`";
    let reactions = OneOf("reaction", WithoutLock::ALL);
    keys.key("without_lock", without, reactions, &mut it.without_lock);
    let commit = "when the transaction of an order commits";
    keys.key("commit", commit, OneOf("time to commit", Commit::ALL), &mut it.commit);
    let second = "whether an order needs a second lock, and in which order the buyers take the two";
    keys.key("second_lock", second, OneOf("order", SecondLock::ALL), &mut it.second_lock);
    let conversion = "whether a buyer asks for the write lock while it holds the read lock (`upgrade`), or for \
                      the read lock while it holds the write lock (`downgrade`)";
    keys.key("conversion", conversion, OneOf("conversion", Conversion::ALL), &mut it.conversion);
    let reload = "when a buyer sets a stock in Redis to what the store has left; `when-sold-out` includes a missing key";
    keys.key("reload", reload, OneOf("time to reload", Reload::ALL), &mut it.reload);
}

fn buyer(keys: &mut Keys<'_, '_>, it: &mut BuyerSettings) {
    let orders = "where orders are recorded: with the stock, or in a second store after or before \
                  the stock changes";
    keys.key("orders", orders, OneOf("place for orders", &ORDERS), &mut it.orders);
    keys.key("work", "how long a buyer's code takes between two requests", Times, &mut it.work);
    keys.key("browse", "how long a buyer waits between two orders", Times, &mut it.browse);
    let timeout = "how long a buyer waits for the store's answer";
    keys.key("store_timeout", timeout, Time::from(INSTANT), &mut it.store_timeout);
    let retries = "how often a buyer repeats a request that was not answered";
    keys.key("retries", retries, 0..=MAX_RETRIES, &mut it.retries);
    let check = "when a buyer checks whether its lease has ended";
    keys.key("lease_check", check, OneOf("lease check", &LEASE_CHECKS), &mut it.lease_check);
    let reenters = "whether a buyer takes the lock a second time while it holds it";
    keys.key("reenters", reenters, Switch, &mut it.reenters);
}

/// Reads the shop. Returns `None` if an error leaves its buyers and stores unknown.
pub(super) fn read_shop(root: &mut Table<'_>, it: &mut Shop) -> Option<()> {
    let Some(section) = root.get("shop") else {
        return Some(());
    };
    let mut table = section.table()?;
    let mut keys = Keys::reading(&mut table);
    shop(&mut keys, it);
    let is_clear = !keys.has_refused(&["buyers", "orders"]);
    if is_clear
        && it.readers.is_some_and(|readers| readers > it.buyers)
        && let Some(readers) = table.get("readers")
    {
        let buyers = it.buyers;
        let message = format!("`readers` is more than the {buyers} buyers of the shop");
        readers.problem(message, format!("expected 0 to {buyers}"), None);
    }
    table.finish();
    is_clear.then_some(())
}

pub(super) fn rows(it: &Shop) -> Vec<Row> {
    Row::list(|keys| shop(keys, &mut it.clone()))
}

pub(super) fn write_shop(it: &Shop, lock: &Recipe) -> String {
    format!("\n[shop]\n{}", written(&rows(it), &rows(&Shop::for_lock(lock))))
}
