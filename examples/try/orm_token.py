"""Sells a stock under a Redis lock and the store's fencing token, with SQLAlchemy.

    pip install redis sqlalchemy 'psycopg[binary]'
    fencepost try --with postgres --accept overlaps \\
        --setup 'python3 orm_token.py setup' --verify 'python3 orm_token.py verify' -- python3 orm_token.py sell
"""

import contextlib
import os
import sys
import time

import redis
from sqlalchemy import create_engine, select, update
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column

STOCK = 40
engine = create_engine(os.environ["DATABASE_URL"].replace("postgresql:", "postgresql+psycopg:"))


class Base(DeclarativeBase):
    pass


class Item(Base):
    __tablename__ = "items"
    id: Mapped[int] = mapped_column(primary_key=True)
    pieces: Mapped[int]
    sold: Mapped[int]
    token: Mapped[int]


def claim(item_id: int) -> tuple[int, int]:
    """Call it after you get the lock. Use only the stock that it returns."""
    with Session(engine) as own, own.begin():  # Not the session of the request.
        own.execute(update(Item).where(Item.id == item_id).values(token=Item.token + 1))
        row = own.execute(select(Item.token, Item.pieces).where(Item.id == item_id)).one()
    return row.token, row.pieces


def write(item_id: int, token: int, pieces: int) -> bool:
    """Returns False if the store has refused the order."""
    with Session(engine) as own, own.begin():
        fenced = update(Item).where(Item.id == item_id, Item.token == token)
        order = fenced.values(pieces=pieces - 1, sold=Item.sold + 1)
        return own.connection().execute(order).rowcount == 1


def setup() -> None:
    Base.metadata.create_all(engine)
    with Session(engine) as session, session.begin():
        session.add(Item(id=1, pieces=STOCK, sold=0, token=0))


def verify() -> None:
    item = Session(engine).get_one(Item, 1)
    assert item.pieces + item.sold == STOCK, f"{item.sold} sold, {item.pieces} left"


def sell() -> None:
    client, pieces = redis.Redis.from_url(os.environ["REDIS_URL"]), STOCK
    while pieces:
        with contextlib.suppress(redis.RedisError, OperationalError), Session(engine) as request:
            item = request.get_one(Item, 1)  # A view looks its item up before it waits for the lock.
            with client.lock("lock:stock", timeout=10):
                token, pieces = claim(item.id)
                time.sleep(0.1)
                if pieces:
                    write(item.id, token, pieces)
        time.sleep(0.15)


if __name__ == "__main__":
    {"setup": setup, "verify": verify, "sell": sell}[sys.argv[1]]()
