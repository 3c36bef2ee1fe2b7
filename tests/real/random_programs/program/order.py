"""One order of a service, from its lock to its release. A result is a status of HTTP."""

import os
from collections import Counter
from contextlib import suppress

from books import DAY, books, redis
from clients import FREE, RENEW
from design import FEATURE, FLAW, ITEM_COUNT, LEASE_MS, LOCK, LOSER, POLL, WORK
from runtime import runtime

PROCESS = os.urandom(6).hex()
# In seconds. The usual work is far shorter, and an everyday delay is longer.
DEADLINE = 0.4
holds = Counter()
mutexes = [runtime.Mutex() for _ in range(ITEM_COUNT)]


class Lock:
    def __init__(self, key: str) -> None:
        self.key, self.is_held = key, False
        self.owner = PROCESS if FLAW == "owner-is-process" else os.urandom(6).hex()

    async def take(self) -> bool:
        if await redis("SET", self.key, self.owner, "NX", "PX", LEASE_MS):
            return True
        return FEATURE == "reentrant" and await redis("GET", self.key) == self.owner

    async def acquire(self) -> bool:
        if FLAW == "shared-hold-count" and holds[self.key]:
            return True
        while not await self.take():
            if LOSER == "refused":
                return False
            await runtime.sleep(POLL + os.urandom(1)[0] / 2550)
        self.is_held = True
        holds[self.key] += 1
        if LOCK == "watchdog":
            runtime.spawn(self.renew())
        return True

    async def renew(self) -> None:
        await runtime.sleep(LEASE_MS / 3000)
        while self.is_held:
            with suppress(OSError):
                await redis("EVAL", RENEW, 1, self.key, self.owner, LEASE_MS)
            await runtime.sleep(LEASE_MS / 3000)

    async def release(self) -> None:
        if self.is_held:
            self.is_held = False
            holds[self.key] -= 1
            with suppress(OSError):
                await redis("EVAL", FREE, 1, self.key, self.owner)


class Order:
    seen = None

    def __init__(self, action: str, item: int, key: str) -> None:
        self.item, self.key, self.count = item, key, 2 if action == "bundle" else 1
        self.flaw = "none" if FEATURE == "bundle" and action != "bundle" else FLAW
        self.lock = Lock(f"lock:bundle:{item}" if self.flaw == "rare-other-lock" else f"lock:{item}")

    async def place(self) -> int:
        if FEATURE != "mutex":
            return await self.under_lock()
        await mutexes[self.item].acquire()
        try:
            status = await self.under_lock()
        except OSError:
            if self.flaw == "mutex-kept-after-error":
                raise
            status = 503
        mutexes[self.item].release()
        return status

    async def under_lock(self) -> int:
        if self.flaw == "key-checked-before-lock" and await self.is_recorded():
            return 409
        if self.flaw == "rare-early-read":
            await self.read()
        if self.flaw not in ("rare-no-lock", "only-mutex") and not await self.lock.acquire():
            return 429
        status = await (self.within_deadline() if FEATURE == "deadline" else self.sell_and_release())
        if self.flaw == "key-recorded-after-release":
            await redis("SET", f"seen:{self.key}", 1, "EX", DAY)
        return status

    async def within_deadline(self) -> int:
        """A correct service answers at its deadline, and lets the work end under its lock."""
        work = runtime.spawn(self.sell_and_release())
        if await runtime.ends(work, DEADLINE):
            return work.result()
        if self.flaw == "timeout-frees-lock":
            await self.lock.release()
        if self.flaw == "timeout-cancels-release":
            work.cancel()
        return 504

    async def sell_and_release(self) -> int:
        try:
            status = await self.sell()
        except OSError:
            if self.flaw != "rare-no-finally":
                await self.lock.release()
            raise
        await self.lock.release()
        return status

    async def sell(self) -> int:
        if FEATURE == "recorded-key" and self.flaw != "key-checked-before-lock" and await self.is_recorded():
            return 409
        if self.flaw != "rare-early-read":
            await self.read()
        if FEATURE == "mutex" or self.flaw == "rare-shared-variable":
            # The other requests of the process run during this call.
            await redis("GET", f"discount:{self.item}")
        if WORK:
            await runtime.sleep(WORK)
        if self.flaw == "rare-early-release":
            await self.lock.release()
        if FEATURE != "background":
            return await self.write()
        write = runtime.spawn(self.write())
        if self.flaw == "write-not-awaited":
            return 200
        await runtime.ends(write)
        return write.result()

    async def is_recorded(self) -> bool:
        return bool(await redis("GET", f"seen:{self.key}"))

    async def read(self) -> None:
        keeper = Order if FLAW.endswith("shared-variable") else self
        [keeper.seen] = await books.read(self.item, "pieces")

    async def write(self, within: float | None = DEADLINE if FEATURE == "write-timeout" else None) -> int:
        try:
            return 200 if await books.write(self.item, self.seen, self.count, self.key, within) else 409
        except TimeoutError:
            return await self.write(None) if self.flaw == "timeout-repeats-write" else 504
