"""The lock and the data are in ZooKeeper. Broken: a retry sends the write in a new session, which has no lock.
Fixed: the write's transaction checks the lock's node."""
import os
import sys
import time

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException, NodeExistsError
from kazoo.recipe.lock import Lock
from kazoo.retry import KazooRetry

SLOTS = 60
mode = sys.argv[1]
zk = KazooClient(os.environ["ZOOKEEPER"], timeout=10, connection_retry=KazooRetry(max_tries=-1, max_delay=2),
                 command_retry=KazooRetry(max_tries=-1, max_delay=2))
zk.start()


def grant(lock: Lock, path: str) -> None:
    if mode == "fixed":
        change = zk.transaction()
        change.check(f"{lock.path}/{lock.node}", -1)
        change.create(path)
        change.commit()
    else:
        try:
            zk.create(path)
        except NodeExistsError:
            pass  # An earlier try has arrived.


if mode == "setup":
    zk.delete("/grants", recursive=True)
    zk.create("/grants")
elif mode == "verify":
    slots = [name.split("-")[0] for name in zk.get_children("/grants")]
    if len(slots) != len(set(slots)):
        sys.exit("a slot was granted twice")
else:
    slot = 0
    while slot < SLOTS:
        lock = zk.Lock("/lock")
        try:
            lock.acquire()
            print("fencepost: acquired")
            try:
                slot = len(zk.retry(zk.get_children, "/grants"))
                time.sleep(0.3)
                if slot < SLOTS:
                    zk.retry(grant, lock, f"/grants/{slot}-{os.urandom(4).hex()}")
            finally:
                print("fencepost: released")
                zk.retry(lock.release)
        except KazooException as error:
            print(repr(error))
        time.sleep(0.2)
zk.stop()
