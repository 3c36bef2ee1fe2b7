"""Drops the packets of a connection, in a network namespace that only this process and its children have."""

from __future__ import annotations

import ctypes
import os
import subprocess

CLONE_NEWNET = 0x40000000


class Network:
    """Moves this process into a new namespace, which has only loopback addresses."""

    def __init__(self) -> None:
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
            raise SystemExit(f"no network namespace: {os.strerror(ctypes.get_errno())}; run this as root")
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)

    def set_cut(self, port: int, is_cut: bool) -> None:
        # Packets are dropped on arrival. A blackhole route would tell the sender's kernel that they have not left.
        rule = ["--append" if is_cut else "--delete", "INPUT", "--protocol", "tcp", "--jump", "DROP"]
        for end in ["--source-port", "--destination-port"]:
            subprocess.run(["iptables-legacy", "--wait", *rule, end, str(port)], check=True)
