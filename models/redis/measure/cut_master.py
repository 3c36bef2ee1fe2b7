"""Cuts a master of a cluster off the bus, but not off its clients. How long do it and its successor both take writes?

    python3 models/redis/measure/cut_master.py valkey-server --runs 60

The cluster has three masters with a replica each, and a node timeout of 5 s. Each node announces the port of a proxy
for its bus. The first master connects from 127.0.0.2, so the proxies know its connections.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import functools
import random
import statistics
import subprocess
import tempfile
import time

HOST, CUT_HOST = "127.0.0.1", "127.0.0.2"
BUS, PROXY = 10_000, 20_000
SLOTS = [(0, 5460), (5461, 10922), (10923, 16383)]
WRITE = "SET b 1"  # The key is in a slot of the first master.
AT_ONCE = 4


async def ask(port: int, line: str) -> str:
    try:
        reader, writer = await asyncio.open_connection(HOST, port)
    except ConnectionRefusedError:
        return ""
    with contextlib.closing(writer):
        writer.write(line.encode() + b"\r\n")
        return (await reader.read(65_536)).decode()


async def until(port: int, line: str, wanted: str) -> float:
    """Returns the time of the first reply that has `wanted` in it."""
    async with asyncio.timeout(40):
        while wanted not in await ask(port, line):
            await asyncio.sleep(0.02)
    return time.monotonic()


async def forward(
    port: int, is_first: bool, cut: asyncio.Event, reader: asyncio.StreamReader, writer: asyncio.StreamWriter
) -> None:
    is_of_first = is_first or writer.get_extra_info("peername")[0] == CUT_HOST

    async def pump(source: asyncio.StreamReader, sink: asyncio.StreamWriter) -> None:
        with contextlib.closing(sink):
            while data := await source.read(65_536):
                if not (is_of_first and cut.is_set()):
                    sink.write(data)

    with contextlib.suppress(OSError, asyncio.CancelledError):
        answers, server = await asyncio.open_connection(HOST, port + BUS)
        await asyncio.gather(pump(reader, server), pump(answers, writer))


async def join(ports: range) -> None:
    for port in ports:
        await until(port, "PING", "+PONG")
    for epoch, (port, (first, last)) in enumerate(zip(ports[:3], SLOTS, strict=True), 1):
        await ask(port, f"CLUSTER ADDSLOTSRANGE {first} {last}")
        await ask(port, f"CLUSTER SET-CONFIG-EPOCH {epoch}")
    for port in ports[1:]:
        await ask(ports[0], f"CLUSTER MEET {HOST} {port} {port + PROXY}")
    for master, replica in zip(ports[:3], ports[3:], strict=True):
        name = (await ask(master, "CLUSTER MYID")).split()[1]
        await until(replica, f"CLUSTER REPLICATE {name}", "+OK")
    await until(ports[3], "INFO replication", "master_link_status:up")
    await until(ports[0], WRITE, "+OK")


async def run(program: str, ports: range) -> tuple[float, float]:
    """Returns the seconds until the old master refuses writes, and until its replica takes them."""
    cut = asyncio.Event()
    with contextlib.ExitStack() as stack:
        for port in ports:
            is_first = port == ports[0]
            proxy = await asyncio.start_server(functools.partial(forward, port, is_first, cut), HOST, port + PROXY)
            stack.callback(proxy.close)
            options = (
                f"--port {port} --bind {HOST} --bind-source-addr {CUT_HOST if is_first else HOST} "
                "--cluster-enabled yes --cluster-node-timeout 5000 --repl-diskless-sync-delay 0 "
                f"--cluster-announce-ip {HOST} --cluster-announce-bus-port {port + PROXY}"
            )
            start([program, *options.split()], stack)
        await join(ports)
        await asyncio.sleep(random.uniform(5, 7.5))
        cut.set()
        began = time.monotonic()
        refuses, takes = await asyncio.gather(until(ports[0], WRITE, "-CLUSTERDOWN"), until(ports[3], WRITE, "+OK"))
        return refuses - began, takes - began


def start(command: list[str], stack: contextlib.ExitStack) -> None:
    folder = stack.enter_context(tempfile.TemporaryDirectory())
    server = stack.enter_context(subprocess.Popen(command, cwd=folder, stdout=subprocess.DEVNULL))
    stack.callback(server.kill)


async def measure(program: str, runs: int, port: int) -> None:
    times: list[tuple[float, float]] = []
    while len(times) < runs:
        firsts = range(port, port + 6 * min(AT_ONCE, runs - len(times)), 6)
        times += await asyncio.gather(*(run(program, range(first, first + 6)) for first in firsts))
    both = [refuses - takes for refuses, takes in times if refuses > takes]
    refuses, takes = (statistics.mean(column) for column in zip(*times, strict=True))
    print(f"means: the master refuses writes after {refuses:.2f} s, its replica takes them after {takes:.2f} s")
    print(f"both take writes in {len(both)} of {runs} runs, for up to {max(both, default=0):.2f} s")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", help="redis-server or valkey-server: a name on the path, or an absolute path")
    parser.add_argument("--runs", type=int, default=60)
    parser.add_argument("--port", type=int, default=7700, help="the first of 24 free ports")
    arguments = parser.parse_args()
    asyncio.run(measure(arguments.program, max(arguments.runs, 1), arguments.port))
