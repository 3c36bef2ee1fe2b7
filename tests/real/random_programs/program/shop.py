"""A shop of the design that its arguments name. The commands are setup, load, verify and run."""

import itertools
import os
import signal
import socket
import sys
import threading
import time
from contextlib import suppress

from clients import HOST, ports_of
from design import COMMAND, FIRST_TOKEN, FLAW, FORM, GATE, ITEM_COUNT, ITEMS, LOCK, REQUESTS_OF_COPY, REST, RETRY, STOCK, items_of, scattered
from job import job, release
from locks import Znode, lock_of, servers
from stores import store

is_stopping = False


def setup():
    store.create()
    if FORM == "consumer":
        servers[0]("RPUSH", "queue", *(it // 2 for it in range(2 * REQUESTS_OF_COPY)))
    if FIRST_TOKEN:
        servers[0]([["SET", f"fence:{it}", FIRST_TOKEN] for it in range(ITEM_COUNT)])
    if LOCK == "zookeeper":
        session = Znode(0).session
        for item, copy in itertools.product(range(ITEM_COUNT), range(4 if FLAW == "lock-of-copy" else 1)):
            session.create(f"/lock-{item + 1000 * copy}")


def wish(turn: int, customer: int) -> int:
    """Among many items, two customers seldom want the same one."""
    return scattered(turn, customer) % ITEM_COUNT if ITEMS == "many" else turn


def load():
    def send(customer, port):
        for turn in range(REQUESTS_OF_COPY):
            with suppress(OSError), socket.create_connection((HOST, port), 20) as link:
                link.sendall(b"POST /buy/%d HTTP/1.0\r\n\r\n" % wish(turn, customer))
                link.recv(999)
            time.sleep(REST)

    # The customers take turns, so that few races show without a fault.
    for customer in enumerate(ports_of(os.environ["FENCEPOST_URLS"])):
        threading.Thread(target=send, args=customer).start()
        time.sleep(0.25)


def verify():
    if wrong := store.wrong_item():
        sys.exit("item {} has {} left and {} sold".format(*wrong) + f", of {STOCK}")


def turns():
    return itertools.takewhile(lambda _: not is_stopping, itertools.count())


def service():
    door = socket.create_server(("127.0.0.1", int(os.environ["PORT"])))
    for _ in turns():
        with suppress(OSError), door.accept()[0] as guest:
            if request := guest.recv(999):
                guest.sendall(b"HTTP/1.0 %d -\r\n\r\n" % job(items_of(int(request.split()[1][5:]))))


def worker():
    done = 0
    for turn in turns():
        is_done = job(items_of(done if ITEMS == "once" else wish(turn, int(os.environ["FENCEPOST_COPY"])))) in (200, 410)
        done += is_done
        time.sleep(REST if is_done else RETRY)


def consumer():
    for _ in turns():
        with suppress(OSError):
            message = servers[0]("LPOP", "queue")
            if message and job(items_of(int(message))) not in (200, 410):
                servers[0]("RPUSH", "queue", message)
        time.sleep(0.5)


def cron():
    for _ in turns():
        time.sleep(60 - time.time() % 60)
        job(items_of(round(time.time() / 60)))


def leader():
    role = lock_of(0)
    for turn in turns():
        try:
            is_leader = role.take()
        except OSError:
            is_leader = FLAW == "fail-open"
        if is_leader:
            job(items_of(turn))
        time.sleep(0.5)


def stop(*_):
    global is_stopping
    is_stopping = True
    if FLAW == "release-at-sigterm":
        # The job may be in the middle of a request on the usual connection.
        usual, servers[0] = servers[0], type(servers[0])(os.environ["REDIS_URL"], 5)
        release()
        servers[0] = usual
    if FLAW == "exit-at-sigterm":
        os._exit(0)


def run():
    if GATE == "deploy":
        signal.signal(signal.SIGTERM, stop)
    time.sleep(0.25 * int(os.environ["FENCEPOST_COPY"]))
    globals()[FORM]()


globals()[COMMAND]()
