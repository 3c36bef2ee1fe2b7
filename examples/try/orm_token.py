"""Sells a stock under a Redis lock and the store's fencing token, with SQLAlchemy.

    pip install redis sqlalchemy 'psycopg[binary]'
    fencepost try --with postgres --accept overlaps \\
        --setup 'python3 orm_token.py setup' --verify 'python3 orm_token.py verify' -- python3 orm_token.py sell
"""

import contextlib
import os
import secrets
import sys
import time

import redis
from sqlalchemy import BigInteger, create_engine, select, update
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column

ITEMS = 40
engine = create_engine(os.environ["DATABASE_URL"].replace("postgresql:", "postgresql+psycopg:"))


class Base(DeclarativeBase):
    pass


class Stock(Base):
    __tablename__ = "stock"
    id: Mapped[int] = mapped_column(primary_key=True)
    items: Mapped[int]
    token: Mapped[int] = mapped_column(BigInteger)


class Order(Base):
    __tablename__ = "orders"
    id: Mapped[int] = mapped_column(primary_key=True)
    stock_id: Mapped[int]


def claim(stock_id: int) -> tuple[int, int]:
    """Call it after you get the lock. Use only the stock that it returns."""
    token = secrets.randbits(63)
    with Session(engine) as own, own.begin():  # Not the session of the request.
        own.execute(update(Stock).where(Stock.id == stock_id).values(token=token))
        items = own.execute(select(Stock.items).where(Stock.id == stock_id)).scalar_one()
    return token, items


def write(stock_id: int, token: int, items: int) -> bool:
    """Returns False if the stock is sold out, or the store has refused the order."""
    with Session(engine) as own:
        fenced = update(Stock).where(Stock.id == stock_id, Stock.token == token)
        if items == 0 or own.connection().execute(fenced.values(items=items - 1)).rowcount == 0:
            own.rollback()
            return False
        own.add(Order(stock_id=stock_id))
        own.commit()
        return True


def setup() -> None:
    Base.metadata.create_all(engine)
    with Session(engine) as session, session.begin():
        session.add(Stock(id=1, items=ITEMS, token=0))


def verify() -> None:
    with Session(engine) as session:
        sold, left = session.query(Order).count(), session.get_one(Stock, 1).items
    assert sold + left == ITEMS, f"{sold} sold, {left} left"


def sell() -> None:
    client, items = redis.Redis.from_url(os.environ["REDIS_URL"]), ITEMS
    while items:
        with contextlib.suppress(redis.RedisError, OperationalError), Session(engine) as request:
            stock = request.get_one(Stock, 1)  # A view looks its row up before it waits for the lock.
            with client.lock("lock:stock", timeout=10):
                token, items = claim(stock.id)
                time.sleep(0.1)
                if items:
                    write(stock.id, token, items)
        time.sleep(0.15)


if __name__ == "__main__":
    {"setup": setup, "verify": verify, "sell": sell}[sys.argv[1]]()
