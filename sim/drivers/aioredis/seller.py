"""Sells the stock of a shop under aioredis's lock, until nothing is left."""

import asyncio
import os
from unittest.mock import patch
from urllib.request import urlopen

with patch("asyncio.TimeoutError", type("TimeoutError", (Exception,), {})):  # Else the import fails since Python 3.11.
    import aioredis

lease, work = 2, 1  # Seconds.


def shop(path: str, body: bytes | None = None) -> str:
    with urlopen(os.environ["SHOP_URL"] + path, body, timeout=30) as answer:
        return answer.read().decode()


async def main() -> None:
    client = aioredis.from_url(os.environ["REDIS_URL"])
    left = None
    while left != 0:
        try:
            async with client.lock("stock", timeout=lease):
                print("fencepost: acquired")
                try:
                    left = int(await asyncio.to_thread(shop, "/stock"))
                    if left > 0:
                        await asyncio.sleep(work)
                        await asyncio.to_thread(shop, f"/order?left={left - 1}", b"")
                finally:
                    print("fencepost: released")
        except (aioredis.RedisError, OSError) as error:
            print(error)
        await asyncio.sleep(0.1)


asyncio.run(main())
