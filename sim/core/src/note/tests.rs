use super::*;

const NAME: Name = Name::from_static("lock");

/// The kind of the variants whose writer names the event.
const EVENT: &str = "an-event";

/// Returns the notes. The `match` does not compile if a variant is missing.
macro_rules! one_of_each {
    ($($variant:ident { $($field:ident: $value:expr),* },)*) => {{
        let _ = |note: Note| match note { $(Note::$variant { .. } => ()),* };
        vec![$(Note::$variant { $($field: $value),* }),*]
    }};
}

fn every_variant() -> Vec<Note> {
    one_of_each! {
        Acquiring { lock: NAME, thread: 0 },
        GaveUp { lock: NAME, thread: 0 },
        Acquired { lock: NAME, hold: 0, thread: 0, token: None, reentered: false, granted_by: None },
        Releasing { lock: NAME, hold: 0 },
        Abandoned { lock: NAME, hold: 0 },
        Released { lock: NAME, outcome: ReleaseOutcome::Removed },
        LockLost { lock: NAME, hold: None, reason: "" },
        StockSeen { thread: 0, stock: 0 },
        OrderPlaced { thread: 0, order: 0 },
        OrderRefused { thread: 0, order: 0, mark: 0 },
        OrderUnknown { thread: 0, order: 0 },
        SoldOut { thread: 0 },
        StockInitial { stock: 0 },
        StockServed { to: NodeId(0), stock: 0, token: None },
        WriteTaken { from: NodeId(0), order: 0, before: 0, after: 0, token: None },
        Fenced { from: NodeId(0), write: false, token: None, mark: 0 },
        OrderRepeated { from: NodeId(0), order: 0 },
        StockWritten { from: NodeId(0), order: 0, before: 0, after: 0, token: None },
        OrderRecorded { from: NodeId(0), order: 0 },
        RequestResent { thread: 0, request: "" },
        LeaseChecked { thread: 0, left_ms: 0 },
        LeaseOver { thread: 0, order: 0, ended_ms_ago: 0 },
        KeySet { key: NAME, value: NAME, expires_at_ms: None },
        KeyDeleted { key: NAME },
        KeyExpired { key: NAME },
        KeyEvicted { key: NAME },
        ReplicaOf { master: NodeId(0) },
        Promoted {},
        Synced { master: NodeId(0), full: false, offset: 0 },
        Sentinel { event: EVENT, detail: String::new() },
        Cluster { event: EVENT, detail: String::new() },
        ZnodeCreated { path: NAME, session: SessionId(0), zxid: Zxid(0) },
        ZnodeDeleted { path: NAME, session: SessionId(0), zxid: Zxid(0) },
        ZooKeeper { event: EVENT, detail: String::new() },
        Remark { text: String::new() },
        Sharing { lock: NAME, hold: 0 },
        Granted { lock: NAME, owner: NAME, shared: false, until_ms: None },
        Freed { lock: NAME, owner: NAME, cause: Freed::Expired },
        Event { event: EVENT, detail: String::new() },
        Candidate { lock: NAME },
        BooksSeen { thread: 0, stock: 0, orders: 0, stock_by: None, orders_by: None },
        ReadDropped { thread: 0 },
        JobDue { thread: 0, tick_ms: 0 },
        JobStarted { thread: 0, tick_ms: 0 },
        JobSkipped { thread: 0, tick_ms: 0 },
        JobEnded { thread: 0, tick_ms: 0 },
        Permitted { lock: NAME, hold: 0, permits: 0 },
        MemberSet { key: NAME, member: NAME },
        MemberRemoved { key: NAME, member: NAME, by_score: false },
        SessionEnded { lock: NAME, owner: NAME, reason: "" },
        PostgreSql { event: EVENT, peer: NodeId(0), detail: String::new() },
        StockHeld { stock: None, is_master: false },
        TurnedAway { from: NodeId(0), order: 0 },
        StockReloaded { from: NodeId(0), stock: 0 },
        OutOfMemory { from: NodeId(0) },
    }
}

/// `NOTE_KINDS` has a released length, so no trigger can wait for these.
const UNLISTED: [&str; 4] = ["stock-held", "turned-away", "stock-reloaded", "out-of-memory"];

#[test]
fn each_variant_has_a_listed_kind_of_its_own_or_that_of_its_event() {
    let mut seen = Vec::new();
    for kind in every_variant().iter().map(Note::kind).filter(|kind| *kind != EVENT) {
        assert_ne!(NOTE_KINDS.contains(&kind), UNLISTED.contains(&kind), "`{kind}` needs one list");
        assert!(!seen.contains(&kind), "two variants have the kind `{kind}`");
        seen.push(kind);
    }
}
