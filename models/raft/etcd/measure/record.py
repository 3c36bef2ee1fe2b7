"""Records the answers and times of a real etcd. The tests of the model compare it with `recorded.txt`.

    python3 models/raft/etcd/measure/record.py > models/raft/etcd/measure/recorded.txt

It needs `etcd`, `etcdctl` and `strace`, and takes about three minutes. A line is `what: result`. Times are in
milliseconds.
"""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

from cluster import HOST, Cluster, Json, Member, Proxy, decoded, encoded, wait_for

ROUNDS = 3


def say(what: str, *results: object) -> None:
    print(f"{what}:", *results, flush=True)


def since(start: float) -> int:
    return round(1000 * (time.monotonic() - start))


def summary(answer: Json) -> str:
    if "error" in answer:
        return str(answer["error"])
    if answer.get("compact_revision"):
        return "compacted"
    if "events" in answer:
        return f"deleted at {answer['events'][0]['kv']['mod_revision']}"
    words = [f"revision {answer['header']['revision']}", "then" if answer.get("succeeded") else "else"]
    for part in answer.get("responses", []):
        if "response_range" in part:
            found = part["response_range"].get("kvs", [])
            words += [f"{decoded(it['key'])}@{it['create_revision']}" for it in found] or ["nothing"]
        elif part.get("response_delete_range", {}).get("deleted"):
            words.append("deleted")
    return " ".join(words)


def answers(member: Member) -> None:
    def txn(what: str, key: str, created: int, *operations: Json) -> None:
        compare = [{"key": encoded(key), "target": "CREATE", "create_revision": created}]
        say(what, summary(member.ask("kv/txn", {"compare": compare, "success": operations})))

    def put(key: str, lease: str = "0") -> Json:
        return {"request_put": {"key": encoded(key), "lease": lease}}

    def queue(order: str, before: int = 1) -> Json:
        keys = {"key": encoded("l/"), "range_end": encoded("l0"), "max_create_revision": before - 1}
        return {"request_range": {**keys, "sort_target": "CREATE", "sort_order": order, "limit": 1}}

    def watch(what: str, key: str, start: int) -> None:
        request = {"key": encoded(key), "start_revision": start, "filters": ["NOPUT"]}
        say(what, summary(member.ask("watch", {"create_request": request})))

    delete = {"request_delete_range": {"key": encoded("l/a")}}
    say("granted for a TTL of 1 s", member.ask("lease/grant", {"TTL": 1})["TTL"])
    a, b, c = (member.grant(60) for _ in range(3))
    txn("a queues", "l/a", 0, put("l/a", a), queue("ASCEND"))
    txn("b queues", "l/b", 0, put("l/b", b), queue("ASCEND"))
    txn("c queues", "l/c", 0, put("l/c", c), queue("ASCEND"))
    txn("a queues again", "l/a", 0, put("l/a", a))
    txn("c looks ahead", "l/c", 4, queue("DESCEND", 4))
    txn("a writes", "l/a", 2, put("stock"), put("orders/1"))
    txn("a unlocks", "l/a", 2, delete)
    txn("a unlocks again", "l/a", 0, delete)
    txn("a writes late", "l/a", 2, put("stock"))
    member.ask("lease/revoke", {"ID": b})
    txn("c looks ahead after b's lease", "l/c", 4, queue("DESCEND", 4))
    txn("b queues without its lease", "l/b", 0, put("l/b", b))
    say("b renews", member.renew(b))
    say("c renews", member.renew(c))
    watch("watch of a", "l/a", 3)
    member.ask("kv/compaction", {"revision": 6})
    watch("watch of b before the compaction", "l/b", 5)
    watch("watch of b at the compaction", "l/b", 6)


def expiry(leader: Member) -> int:
    lease = leader.leased_key("expiry", 2)
    leader.renew(lease)
    start = time.monotonic()
    wait_for(lambda: leader.count("expiry") == 0)
    return since(start)


def failover(cluster: Cluster) -> tuple[int, int]:
    """Kills the leader when half of a lease is over. Returns the times to the next leader, and on to the expiry."""
    cluster.members.sort(key=lambda member: not member.leads())
    leader, *others = cluster.members
    leader.leased_key("failover", 4)
    time.sleep(2)
    leader.kill()
    start = time.monotonic()
    wait_for(lambda: any(member.leads() for member in others))
    election, start = since(start), time.monotonic()
    wait_for(lambda: others[0].count("failover") == 0)
    rest = since(start)
    leader.start()
    wait_for(lambda: leader.count("failover") == 0)
    return election, rest


def without_quorum(cluster: Cluster) -> None:
    leader, *others = cluster.members
    lease = leader.leased_key("alone", 3)
    for member in others:
        member.pause()
    start = time.monotonic()
    say("a leader that has just lost its quorum renews", leader.renew(lease))
    wait_for(lambda: not leader.leads())
    say("ms until it steps down", since(start))
    start = time.monotonic()
    with ThreadPoolExecutor() as pool:
        read = pool.submit(leader.ask, "kv/range", {"key": encoded("alone")})
        write = leader.ask("kv/put", {"key": encoded("other")})
    say("ms until a write without a quorum fails", since(start) if "error" in write else "never")
    say("a linearizable read without a quorum", "fails" if "error" in read.result() else "succeeds")
    say("keys that a serializable read finds", leader.count("alone"))
    for member in others:
        member.resume()
    wait_for(lambda: any(member.leads() for member in cluster.members))
    say("renewal after an outage of three leases", leader.renew(lease))


def hanging_disk(cluster: Cluster) -> None:
    """Lets the leader's fsync take 12 s, while a client renews a lease of 5 s on a follower."""
    leader, follower, _ = cluster.members
    lease = leader.leased_key("hang", 5)
    delay = f"strace -f -qq -o /dev/null -e trace=fdatasync -e inject=fdatasync:delay_enter=12s -p {leader.process.pid}"
    strace = subprocess.Popen(delay.split())
    try:
        time.sleep(1)
        follower.renew(lease)
        threading.Thread(target=leader.ask, args=("kv/put", {"key": encoded("other")}), daemon=True).start()
        start, renewals = time.monotonic(), set()
        wait_for(lambda: any(member.leads() for member in cluster.members[1:]))
        while since(start) < 11_000:
            renewals.add(follower.renew(lease))
            time.sleep(0.5)
        say("renewals while the old leader's disk hangs", *sorted(renewals))
    finally:
        strace.terminate()
        strace.wait()
    time.sleep(2)
    say("keys of that lease 2 s after the disk is back", follower.count("hang"))


def empty_disk(cluster: Cluster) -> None:
    member = cluster.members[2]
    member.kill()
    shutil.rmtree(member.command[member.command.index("--data-dir") + 1])
    member.start()
    time.sleep(5)
    say("a member with an empty disk", "runs" if member.process.poll() is None else "exits")


@contextmanager
def etcdctl(port: int, *words: str) -> Iterator[tuple[subprocess.Popen[str], threading.Event]]:
    """Runs the real Go client. The event is set when it says that it has the lock."""
    command = ["etcdctl", f"--endpoints={HOST}:{port}", "--keepalive-time=1h", *words]
    environment = {**os.environ, "ETCDCTL_API": "3"}
    process = subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
    holds = threading.Event()

    def listen() -> None:
        if process.stdout and process.stdout.readline():
            holds.set()

    threading.Thread(target=listen, daemon=True).start()
    try:
        yield process, holds
    finally:
        process.kill()
        process.wait()


def cut_holder(member: Member, name: str) -> tuple[int, int]:
    """Cuts a holder off right after its grant. Returns the times to the next grant and to its `Done()`."""
    proxy = Proxy(member.port)
    with etcdctl(proxy.port, "lock", "--ttl=3", name) as (holder, holds):
        wait_for(holds.is_set)
        time.sleep(0.1)
        proxy.is_open.clear()
        start = time.monotonic()
        with etcdctl(member.port, "lock", name) as (_, follows), ThreadPoolExecutor() as pool:
            done = pool.submit(lambda: (holder.wait(20), since(start))[1])
            wait_for(follows.is_set)
            return since(start), done.result()


def expired_waiter(member: Member) -> None:
    """Calls `Mutex.Lock` through the server's lock service, with a lease that nothing renews."""

    def lock(ttl: int) -> Json:
        return member.ask("lock/lock", {"name": encoded("wait"), "lease": member.grant(ttl)})

    first = lock(60)
    with ThreadPoolExecutor() as pool:
        waiter = pool.submit(lock, 2)
        time.sleep(3.5)
        member.ask("lock/unlock", {"key": first["key"]})
        say("Lock of a waiter whose lease has expired", "succeeds" if "key" in waiter.result() else "fails")
    say("keys of the lock after that", member.count("wait"))


def paused_holder(member: Member) -> None:
    with etcdctl(member.port, "lock", "--ttl=3", "pause") as (holder, holds):
        wait_for(holds.is_set)
        with etcdctl(member.port, "lock", "pause") as (_, follows):
            say("a rival of a holder that renews for two leases", "holds" if follows.wait(6) else "waits")
            holder.send_signal(signal.SIGSTOP)
            say("a rival of a paused holder", "holds" if follows.wait(4) else "waits")


def main() -> None:
    say("version", subprocess.check_output(["etcd", "--version"], text=True).split()[2])
    with Cluster(3) as cluster:
        leader = cluster.members[0]
        answers(cluster.members[1])
        say("ms until a lease of 2 s expires", *(expiry(leader) for _ in range(ROUNDS)))
        expired_waiter(leader)
        paused_holder(leader)
        grants, dones = zip(*(cut_holder(leader, f"cut{turn}") for turn in range(ROUNDS)), strict=True)
        say("ms from a cut to the next grant, with a lease of 3 s", *grants)
        say("ms from that cut to the holder's Done", *dones)
        elections, rests = zip(*(failover(cluster) for _ in range(ROUNDS)), strict=True)
        say("ms from the leader's death to the next leader", *elections)
        say("ms from then until a lease of 4 s expires", *rests)
    for experiment in (without_quorum, hanging_disk, empty_disk):
        with Cluster(3) as cluster:
            experiment(cluster)


if __name__ == "__main__":
    main()
