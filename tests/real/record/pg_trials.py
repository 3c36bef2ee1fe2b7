"""The faults on a real PostgreSQL. Each trial begins one fault at a moment of a hold, and judges what follows."""

import contextlib
import re
import signal
import time
from dataclasses import dataclass

from pg_stage import Stage, until

# All times are in seconds.
LONGEST = 60  # The longest fault with a size, and the longest wait for a grant.
AFTER_GRANT = 0.25  # The earliest moment of a fault. The rival has to join the queue first.
LEAD = 0.05  # A fault begins this long before the write, or before the first keepalive.
LEVELS = ["holds", "not-judged", "overlaps", "loses-data"]


class Missed(Exception):
    """The machine was too busy to begin a fault at its moment."""


@dataclass
class Result:
    two_holders: bool
    lost_data: bool
    blocked: float
    is_settled: bool  # Another hold began after the fault, and has ended.
    size: float = 0

    def level(self):
        shown = [True, not self.is_settled, self.two_holders, self.lost_data]
        return [level for level, is_shown in zip(LEVELS, shown) if is_shown][-1]


def seconds(text):
    number, unit = re.fullmatch(r"([\d.]+)(ms|s|)", text).groups()
    return float(number) / (1000 if unit == "ms" else 1)


def sleep_until(moment):
    time.sleep(max(0, moment - time.time()))


class Trials:
    def __init__(self, root, run, *driver):
        settings = [it.removeprefix("backend.") for it in run["set"] if it.startswith("backend.")]
        self.setup = (root, settings, *driver)
        self.work = seconds(dict(it.split("=", 1) for it in run["set"])["work"])
        self.sells_in_shop = None

    def run(self, trial):
        for _ in range(8):
            with contextlib.suppress(Missed), Stage() as stage:
                stage.start(*self.setup)
                return trial(stage)
        raise Missed

    @contextlib.contextmanager
    def at(self, stage, moment, rival_waits=True):
        """Runs a block at a moment of the first hold, and yields the time."""
        if rival_waits:
            stage.rival.proxy.admits.set()
            sleep_until(stage.first.began + AFTER_GRANT / 2)
            if not until(lambda: stage.server.ask("SELECT count(*) FROM pg_locks WHERE NOT granted"), 1):
                raise Missed
        sleep_until(stage.first.began + moment)
        yield time.time()
        if time.time() > stage.first.began + min(self.work, moment + 1):
            raise Missed

    def judge(self, stage, began, hit=None, size=0):
        """Waits for the end of the hold that a fault hit, and of the next hold."""
        hit = hit or stage.first

        def later():
            return next((hold for hold in stage.holds() if hold.began > hit.began), None)

        is_settled = until(later, LONGEST) and until(lambda: hit.is_over() and later().is_over(), LONGEST + self.work)
        blocked = (later().began if later() else time.time()) - max(began, hit.ended)
        time.sleep(0.5)  # A copy prints `released` before its commit.
        # The last hold of a dead copy never ends, and would count as one of two.
        stage.expect(lambda: not any(copy.has_died() for copy in stage.copies), "a copy has ended unexpectedly", 0)
        return Result(stage.has_two_holders(), stage.has_lost_data(), max(0, blocked), bool(is_settled), size)

    def last(self, stage, began, size):
        """Lets a fault last for its size. Without one, it ends when the rival has read the stock. Returns the size."""
        if size:
            sleep_until(began + size)
            return size

        def has_read():
            holds = stage.rival.holds
            return holds and (not self.sells_in_shop or stage.shop.last_read > holds[0].began)

        return time.time() - began if until(has_read, began + LONGEST - time.time()) else LONGEST

    def no_fault(self, stage):
        stage.rival.proxy.admits.set()
        result = self.judge(stage, stage.first.began)
        self.sells_in_shop = stage.shop.orders > 0
        result.is_settled &= self.sells_in_shop or stage.server.ask("SELECT count(*) FROM orders") > 0
        result.blocked = 0
        return result

    def pause(self, stage, size):
        with self.at(stage, self.work - LEAD) as began:
            stage.holder.process.send_signal(signal.SIGSTOP)
        size = self.last(stage, began, size)
        stage.holder.process.send_signal(signal.SIGCONT)
        return self.judge(stage, began, size=size)

    def cut(self, stage, size, moment):
        with self.at(stage, moment) as began:
            stage.holder.proxy.go_silent()
        size = self.last(stage, began, size)
        stage.holder.proxy.heal()
        return self.judge(stage, began, size=size)

    def late_write(self, stage, size):
        with self.at(stage, self.work - LEAD) as began:
            if self.sells_in_shop:
                stage.shop.holds_next = True
            else:
                stage.holder.proxy.sends.clear()
        if self.sells_in_shop:
            began = stage.expect(lambda: stage.shop.held_at, "the holder did not order")
        size = self.last(stage, began, size)
        stage.shop.lets_go.set()
        stage.holder.proxy.sends.set()
        return self.judge(stage, began, size=size)

    def clock(self, stage, size, whose):
        """Steps a clock in the holder's second hold. The server may then still have a timer from the first one."""
        hit = stage.expect(lambda: stage.holder.holds[1:], "the holder did not come back", LONGEST + self.work)[0]
        stage.rival.proxy.admits.set()
        sleep_until(hit.began + AFTER_GRANT)
        node, step = {"server": (stage.server, size), "rival": (stage.rival, size), "holder": (stage.holder, -size)}[whose]
        node.clock.step(step)
        began = time.time()
        if whose == "server" and stage.server.ask("SELECT extract(epoch FROM now())") < began + size:
            raise RuntimeError("the server's clock did not step")
        return self.judge(stage, began, hit, size)

    def holder_dies(self, stage, is_silent):
        with self.at(stage, AFTER_GRANT) as began:
            if is_silent:
                stage.holder.proxy.go_silent()
            stage.holder.kill()
        return self.judge(stage, began)

    def server_dies(self, stage, is_silent, moment, down, rival_waits):
        proxies = [copy.proxy for copy in stage.copies if is_silent and (rival_waits or copy is stage.holder)]
        with self.at(stage, moment, rival_waits) as began:
            for proxy in proxies:
                proxy.go_silent()
                proxy.forget()
        stage.server.kill()
        sleep_until(began + down)
        stage.server.start()
        for proxy in proxies:
            proxy.heal()
        if moment + down < self.work / 2 and stage.first.is_over():
            raise Missed  # The restart was slow, so no rival could meet the holder.
        stage.rival.proxy.admits.set()
        return self.judge(stage, began)
