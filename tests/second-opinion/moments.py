"""Finds the moments of a run at which a fault can begin."""

import json
import re
from collections import defaultdict
from random import Random
from typing import NamedTuple

from program import Program
from stage import Run, Stage
from times import MS, US, show

# The master is the first server that writes down one of these.
MASTER_NOTE = re.compile(r'"kind":"(key-set|granted|member-set|znode-created)"')
STATES = ("acquiring", "acquired", "releasing", "released", "abandoned")


class Sort(NamedTuple):
    event: str
    is_at_client: bool
    name: str
    state: str  # what the client does with the lock
    is_with_store: bool

    @property
    def is_write(self) -> bool:
        return self.event == "sent" and self.is_at_client and self.name in ("write", "take", "record")

    @property
    def weight(self) -> int:
        return 6 if self.is_write else 2 if self.state in ("acquiring", "acquired") else 1

    def __str__(self) -> str:
        place = "client" if self.is_at_client else "peer"
        return f"the {place}'s {self.event} {self.name}".rstrip() + f" ({self.state or 'idle'})"


class Moment(NamedTuple):
    at: int
    client: str
    peer: str | None
    server: str | None  # the server to which the client has last sent a message
    event: str


class Moments:
    """Sorts the clients' events by what happens, so that a rare message is drawn as often as a poll."""

    def __init__(self, program: Program, stage: Stage, run: Run, begin: float, end: float) -> None:
        _, lines = program.trace(run.scenario | {"duration": show(int(end) // MS * MS + MS)})
        self.master: str | None = next((json.loads(it)["node"] for it in lines if MASTER_NOTE.search(it)), None)
        self.sorts: dict[Sort, list[Moment]] = defaultdict(list)
        states: dict[str, str] = defaultdict(str)
        servers: dict[str, str] = {}
        for record in (json.loads(it) for it in lines if "buyer" in it and '"timer-fired"' not in it):
            event, node, sender, receiver = record["event"], record["node"], record.get("from"), record.get("to")
            client = next((it for it in (node, receiver, sender) if it in stage.clients), None)
            if not client or event not in ("sent", "delivered", "noted", "connecting"):
                continue
            name = record["note"]["kind"] if event == "noted" else record.get("name", "")
            if event == "noted" and name in STATES:
                states[client] = name
            if event == "sent" and receiver in stage.servers:
                servers[client] = receiver
            peer = receiver if sender == client else sender
            if begin <= record["at_ns"] <= end:
                sort = Sort(event, node == client, name, states[client], peer == "store")
                self.sorts[sort].append(Moment(record["at_ns"], client, peer, servers.get(client), str(sort)))

    def draw(self, rng: Random, client: str | None = None, *, before_write: bool = False) -> Moment | None:
        """Returns a time just before or after an event. It prefers the events of `client`."""
        sorts = [it for it in self.sorts if it.is_write or not before_write]
        sorts = [it for it in sorts if any(moment.client == client for moment in self.sorts[it])] or sorts
        if not sorts:
            return None
        sort = rng.choices(sorts, [it.weight for it in sorts])[0]
        moment = rng.choice([it for it in self.sorts[sort] if it.client == client] or self.sorts[sort])
        is_before = before_write or rng.random() < (0.8 if sort.is_write else 0.5)
        return moment._replace(at=max(moment.at + (-US if is_before else US), 0))
