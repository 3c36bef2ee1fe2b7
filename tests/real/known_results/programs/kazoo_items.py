"""A correct worker with a lock for each of three items. At its start, it looks at the parent of these locks."""

import itertools
import os
import time
from contextlib import suppress

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from redis import Redis

client, books = KazooClient(os.environ["ZOOKEEPER"], timeout=4), Redis("127.0.0.1", 7000)
client.start()
client.ensure_path("/locks")
for item in itertools.cycle("123"):
    with suppress(KazooException), client.Lock(f"/locks/{item}"):
        books.incr(f"sold:{item}")
        time.sleep(0.2)
    time.sleep(1)
