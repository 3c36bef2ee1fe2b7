"""Runs printed SQL in every order of its statements. All buyers believe that they hold the lock.

Each buyer has a connection of its own, with the server's default isolation level. `COMMIT` and `ROLLBACK` are statements too.
A statement that waits for a row stays under way, and the other buyers go on.

Three buyers have too many orders to run each from its start. So orders that reach the same state share their rest: each
buyer's next statement runs in each state. A step that runs again has to reach the same state, or the test fails.
"""

import functools
import itertools
import re
import time
from concurrent.futures import ThreadPoolExecutor, wait
from dataclasses import dataclass

from in_sql import DRAWS_TOKEN, ORDER, execute, set_up, steps

STORED_TOKEN = 5
# The server may wake either of two waiting statements, so a run cannot be steered from there. It still ends and is judged.
# The loser waits on as if it had been sent later, and other runs have those orders.
TWO_WAIT = "two wait"


@dataclass(frozen=True)
class Case:
    name: str
    tokens: tuple  # One for each buyer. It is 0 if the lock gives none.
    sales: int = 1  # The items that each buyer wants under its one grant.
    before: str = ""  # What each connection has run before the grant.
    sells: bool = True

    @property
    def items(self):
        return len(self.tokens) * self.sales - 1


OLD_SNAPSHOT = "SELECT items FROM stock"
EQUAL, EQUAL_AND_HIGHER = Case("equal", (6, 6)), Case("equal and higher", (6, 6, 7))
RISING, TWO = Case("rising", (6, 7)), Case("two", (0, 0))
WITH_TOKENS = [
    RISING,
    Case("rising", (6, 7, 8)),
    EQUAL,
    Case("equal", (6, 6, 6)),
    EQUAL_AND_HIGHER,
    # Every order has the higher token first too. So falling tokens add something only if they reach the stored one.
    Case("falling", (6, 5)),
    Case("falling", (7, 6, 4)),
    Case("counter reset", (1, 2), sells=False),
    Case("leaders", (6, 7), sales=2),
    Case("leaders", (6, 6), sales=2),
    Case("old snapshot", (6, 7), before=OLD_SNAPSHOT),
]
WITHOUT_TOKENS = [TWO, Case("three", (0, 0, 0)), Case("leaders", (0, 0), sales=2), Case("old snapshot", (0, 0), before=OLD_SNAPSHOT)]

# The cases of some code, and its guards. A guard has a pattern, and a case that oversells without it under autocommit.
WRITE_GUARD = r"(?<=:items WHERE id = :id) AND token = :token"
STOPS = "0 rows(?=.*ROLLBACK)"
FENCE = WITH_TOKENS, [
    ("0 rows, stop", EQUAL),
    (" AND token < :token", EQUAL_AND_HIGHER),
    (WRITE_GUARD, RISING),
    (STOPS, RISING),
]
# Fixed numbers stand for the random tokens, so that a step can run again. Each buyer adds 100 for each order.
DRAWN = Case("two", (12, 11))
CLAIM = [
    DRAWN,
    Case("three", (12, 11, 13)),
    Case("leaders", DRAWN.tokens, sales=2),
    Case("old snapshot", DRAWN.tokens, before=OLD_SNAPSHOT),
], [(WRITE_GUARD, DRAWN), (STOPS, DRAWN)]
VERSION = WITHOUT_TOKENS, [(r" \+ 1", TWO), (" AND version = :version", TWO), (STOPS, TWO)]
# Random values have no order, and each buyer has its own.
RANDOM = Case("random", ("f3a9", "07c1"))
CHECK_AND_SET = [
    RANDOM,
    Case("leaders", RANDOM.tokens, sales=2),
    Case("old snapshot", RANDOM.tokens, before=OLD_SNAPSHOT),
], [(WRITE_GUARD, RANDOM), (STOPS, RANDOM)]
ROW_LOCK = WITHOUT_TOKENS, [("BEGIN;", TWO), (" FOR UPDATE", TWO)]
ONE_STATEMENT = WITHOUT_TOKENS, [(" AND items > 0", TWO), (STOPS, TWO)]


class Oversold(Exception):
    pass


@functools.cache
def program(code, sales):
    """Returns the steps of a buyer."""
    lines = code.splitlines()
    repeated = next((number for number, it in enumerate(lines) if re.search("(per|each) order", it)), 0)
    return tuple(steps("\n".join(lines[:repeated] + lines[repeated:] * sales)))


class Buyer:
    def __init__(self, cursor, rest, token, draws):
        self.draws = draws
        self.cursor, self.rest, self.values = cursor, rest, {"id": 1, "token": token}
        self.sold, self.under_way = 0, None
        self.since_commit = ()  # The locks of a transaction depend on its statements, their rows and their waits.

    def step(self):
        """No rival can notice a `BEGIN` or an uncommitted order. So they go with the statement before them, which saves states."""
        self.execute()
        while self.rest and self.rest[0][0] in ("BEGIN", ORDER):
            self.execute()

    def execute(self):
        text, ending = self.rest[0]
        if self.draws and "SET token" in text:
            self.values["token"] += 100
        rows = execute(self.cursor, text, self.values)
        self.rest = self.rest[1:]
        has_ended = text in ("COMMIT", "ROLLBACK")
        self.since_commit = () if has_ended else (*self.since_commit, text, rows)
        if not has_ended and (ending and not rows or self.values.get("items", 0) < 0):
            self.rest = ((ending or "COMMIT", None),)
        elif text == ORDER:
            self.sold += 1

    def state(self):
        return repr((self.rest, self.values, self.since_commit, bool(self.under_way)) if self.rest else ()), self.sold


class Run:
    def __init__(self, database, threads, cursors, code, case):
        self.database, self.threads, self.sent = database, threads, []
        token = "".join(f", {column} = {STORED_TOKEN}" for column in ("token", "version") if column in code)
        database.admin.execute(f"UPDATE stock SET items = {case.items}{token}")
        database.admin.execute("DELETE FROM orders")
        for cursor in cursors if case.before else []:
            cursor.execute(case.before)
        self.buyers = [Buyer(cursor, program(code, case.sales), it, DRAWS_TOKEN in code) for cursor, it in zip(cursors, case.tokens)]
        self.look()

    def look(self):
        """Buyers in the same state can swap their parts. So a move is the state of a buyer, and not its number."""
        self.database.admin.execute("SELECT * FROM stock")
        self.state = (self.database.admin.fetchone(), *sorted(it.state() for it in self.buyers))
        self.moves = [it.state() for it in self.buyers if it.rest and not it.under_way]

    def send(self, move):
        """Returns the number of statements that wait. The server has to confirm each wait, since a slow statement looks the same."""
        buyer = next(it for it in self.buyers if it.state() == move)
        self.sent.append(f"buyer-{self.buyers.index(buyer) + 1}: {buyer.rest[0][0]}")
        if "UPDATE" in buyer.rest[0][0]:
            buyer.under_way = self.threads.submit(buyer.step)
        else:  # It takes no lock, and a thread takes longer than the statement.
            buyer.step()
        futures, end = [it.under_way for it in self.buyers if it.under_way], time.monotonic() + 30
        while (waiting := wait(futures, 0.002).not_done) and len(waiting) != self.database.waiting():
            assert time.monotonic() < end, f"a statement neither ends nor waits for a lock: {self.sent}"
        for it in self.buyers:
            if it.under_way and it.under_way not in waiting:
                it.under_way.result()
                it.under_way = None
        if buyer.under_way:
            buyer.since_commit += ("waited",)
        self.look()
        return len(waiting)


class Search:
    def __init__(self, case):
        self.case, self.sold, self.runs = case, set(), 0
        self.moves, self.steps = {}, {}  # The moves of each state, and the state after each state and move.
        self.untried = {}  # For a state and a move: all moves from the start.

    def follow(self, run, plan):
        """Makes the planned moves, and then prefers untried ones."""
        path, is_steered = [], True
        while run.moves:
            state = run.state
            if is_steered and state not in self.moves:
                self.moves[state] = run.moves
                self.untried |= {(state, it): [*path, it] for it in run.moves}
            move = plan[len(path)] if len(path) < len(plan) else max(run.moves, key=lambda it: (state, it) in self.untried)
            path.append(move)
            waiting = run.send(move)
            if is_steered:
                is_steered = waiting < 2
                reached = run.state if is_steered else TWO_WAIT
                self.untried.pop((state, move), None)
                assert self.steps.setdefault((state, move), reached) == reached, f"a step has two results: {run.sent}"
        assert not any(it.rest for it in run.buyers), f"a buyer waits for ever: {run.sent}"
        sold, left = run.database.sold(), run.database.left()
        if left < 0 or sold + left != self.case.items:
            raise Oversold("\n  ".join([f"{sold} sold and {left} left, of {self.case.items}", *run.sent]))
        self.sold.add(sold)
        self.runs += 1

    def orders(self):
        @functools.cache
        def after(state):
            return sum(after(self.steps[state, it]) for it in self.moves[state]) if state in self.moves else 1

        return after(next(iter(self.moves)))


def search(database, code, case, **options):
    code, found = set_up(database.fresh(), code), Search(case)
    connections = [database.connect(**options) for _ in case.tokens]
    cursors = [it.cursor() for it in connections]
    with ThreadPoolExecutor(len(cursors)) as threads:
        try:
            while found.untried or not found.runs:
                found.follow(Run(database, threads, cursors, code, case), next(iter(found.untried.values()), []))
        except Exception:
            for it in connections:  # A waiting statement would keep its thread.
                database.end_session(it)
            raise
    return found


def failures(database, title, code, cases, guards):
    """A count of changed rows refuses a second write of the same stock, and so hides a missing guard. Only two buyers get it."""
    for case in cases:
        counts = database.counts if len(case.tokens) == 2 else ["matched"]
        for autocommit, count in itertools.product((False, True), counts):
            name = f"{title}: {case.name}{f' {case.tokens}' if any(case.tokens) else ''}, autocommit {autocommit}, {count} rows"
            try:
                found = search(database, code, case, autocommit=autocommit, **database.counts[count])
            except Oversold as error:
                yield f"{name}: {error}"
                continue
            print(f"{name}: {found.orders()} orders in {found.runs} runs sell {sorted(found.sold)} of {case.items}", flush=True)
            # Every order sells, and a leader can sell more than once under its grant.
            if not (0 not in found.sold and max(found.sold) >= case.sales if case.sells else found.sold == {0}):
                yield f"{name}: sells {sorted(found.sold)}"
    for guard, case in guards:
        name = f"{title}: without `{guard.strip()}`"
        broken, times = re.subn(guard, "", code.replace("\nWHERE ", " WHERE "))
        assert times == 1, f"{name}: the code has it {times} times"
        try:
            search(database, broken, case, autocommit=True, **database.counts["matched"])
            yield f"{name}: no order oversells"
        except Oversold as error:
            print(f"{name}: {str(error).splitlines()[0]}", flush=True)
