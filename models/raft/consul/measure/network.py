"""A network namespace that only this process and its children have, in which hosts can be cut apart."""

from __future__ import annotations

import ctypes
import ipaddress
import itertools
import os
import subprocess

CLONE_NEWNET = 0x40000000
FIRST_ADDRESS = ipaddress.IPv4Address("127.0.1.0")
FIRST_USER = 27000
HOSTS, CUTS = itertools.count(1), itertools.count(1)


def run(command: str) -> None:
    subprocess.run(command.split(), check=True)


def enter_new_network() -> None:
    """Must come before the first thread, because it moves only the thread that calls it."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        raise SystemExit(f"no network namespace: {os.strerror(ctypes.get_errno())}; run this as root")
    # Packets that go into `sink` are lost. Some kernels have no `action drop` for `tc`.
    run("ip link add sink type veth peer name drain")
    for link in ("lo", "sink", "drain"):
        run(f"ip link set {link} up")
    run("tc qdisc add dev lo ingress")
    # The rules of the hosts have to come before the local routes.
    run("ip rule add pref 100 lookup local")
    run("ip rule del pref 0")


class Host:
    """A loopback address and a user id. Gossip over TCP binds no source address, so a route for the user sets it."""

    def __init__(self) -> None:
        number = next(HOSTS)
        self.address, self.user = str(FIRST_ADDRESS + number), FIRST_USER + number
        run(f"ip route add local 127.0.0.0/8 dev lo src {self.address} table {self.user}")
        run(f"ip rule add pref 10 uidrange {self.user}-{self.user} lookup {self.user}")


class Cut:
    """Drops the packets between two groups on arrival. A blackhole route would give the sender an error at once."""

    def __init__(self, one: list[Host], other: list[Host]) -> None:
        self.filter = f"dev lo ingress pref {next(CUTS)}"
        for source, target in [*itertools.product(one, other), *itertools.product(other, one)]:
            match = f"match ip src {source.address} match ip dst {target.address}"
            run(f"tc filter add {self.filter} protocol ip u32 {match} action mirred egress redirect dev sink")

    def end(self) -> None:
        run(f"tc filter del {self.filter}")
