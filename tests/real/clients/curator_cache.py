"""Curator's cache, which needs a recursive watch, and the Java client's newer requests."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from fixtures import until

from . import drivers
from .cases import on_ensemble


@on_ensemble("Curator")
def curator_cache(servers: Any) -> Iterator[tuple[str, Any]]:
    """A CuratorCache: it follows the nodes below a path, also after the leader has crashed."""
    with drivers.java(",".join(drivers.places(servers, "zk")), "/locks/a", "30000") as client:
        client.ask("create /c")
        yield "start", client.ask("cache /c")
        for change in ("create /c/a", "create /c/a/b", "set /c/a/b x"):
            client.ask(change)
            yield change, client.ask("event")
        yield "cached data", [client.ask(f"cached {path}") for path in ("/c/a", "/c/a/b")]
        yield "getAllChildrenNumber", client.ask("below /c")
        yield "take", client.ask("take 60000")
        yield "getEphemerals", client.ask("ephemerals")
        servers.crash(servers.leader())
        until("a new connection", lambda: client.ask("state") == "RECONNECTED")
        for change in ("create /c/d", "delete /c/a/b"):
            client.ask(change)
            yield f"{change} without the leader", client.ask("event")
        yield "close", client.ask("close")
