"""Sells the stock of a shop under aioredlock, until nothing is left."""

import asyncio
import os
from urllib.request import urlopen

from aioredlock import Aioredlock, LockError

lease, work = 2, 10  # Seconds.


def shop(path: str, body: bytes | None = None) -> str:
    with urlopen(os.environ["SHOP_URL"] + path, body, timeout=30) as answer:
        return answer.read().decode()


async def main() -> None:
    manager = Aioredlock(os.environ["REDIS_URLS"].split(","), internal_lock_timeout=lease)
    left = None
    while left != 0:
        try:
            async with await manager.lock("stock"):
                print("fencepost: acquired")
                try:
                    left = int(await asyncio.to_thread(shop, "/stock"))
                    if left > 0:
                        await asyncio.sleep(work)
                        await asyncio.to_thread(shop, f"/order?left={left - 1}", b"")
                finally:
                    print("fencepost: released")
        except LockError:
            continue  # lock() has waited between its three tries.
        except OSError as error:
            print(error)
        await asyncio.sleep(0.5)


asyncio.run(main())
