"""Runs each sale in SQL that fencepost prints or shows, on PostgreSQL and MySQL. Two buyers want the last item, and only one may get an order."""

import html
import re
import secrets
import textwrap

from in_sql import ORDER, WRITE, Order, set_up
from places import REPOSITORY
from servers import HOST
from sqlalchemy import BigInteger, create_engine, orm, select, update

PAGE = (REPOSITORY / "docs/reference/fencing.md").read_text()
TOKEN_COLUMN = "ALTER TABLE stock ADD token bigint NOT NULL DEFAULT 0; COMMIT; -- the migration\n"


def sales(fixes, lesson):
    """Yields each transaction whose write can be refused, and its place."""
    slides = re.findall(r'(?s)<div class="sql">(.*?)</div>', (REPOSITORY / "docs/slides.html").read_text())
    for place, least, texts in [
        ("check", 5, [re.sub(r"(?s)\A.*?(?=-- Run this migration)", "", it) for it in fixes]),
        ("demo", 1, map(textwrap.dedent, re.findall(r"(?:^    .*\n)+", lesson, re.M))),
        ("slides", 1, [html.unescape("\n".join(re.findall(r"(?s)<pre>(.*?)</pre>", it))) for it in slides]),
        ("manual", 4, re.findall(r"(?s)```sql\n(.*?)```", PAGE)),
    ]:
        found = [it for it in dict.fromkeys(texts) if "COMMIT" in it and re.search(rf"{WRITE}[^;]* AND ", it)]
        assert len(found) >= least, f"{place} has only {len(found)} sales"
        yield from ((f"{place} {number}", it) for number, it in enumerate(found, 1))


def buyers(database, code, autocommit):
    """Returns two buyers that are about to write."""
    code = set_up(database.fresh(1), code if "ALTER" in code else TOKEN_COLUMN + code)
    return [Order(database.connect(autocommit=autocommit), code, token) for token in (6, 7)]


def books(database, code, autocommit):
    """Returns the orders and the items that are left."""
    for buyer in buyers(database, code, autocommit):
        buyer.finish()
    return database.sold(), database.left()


def books_after_the_last_item(database, code):
    """The second buyer reads the stock when the first one is done."""
    code = set_up(database.fresh(1), code if "ALTER" in code else TOKEN_COLUMN + code)
    for token in 6, 7:
        Order(database.connect(), code, token).finish()
    return database.sold(), database.left()


def books_before_commit(database, code):
    """Under autocommit, a sale without `BEGIN` would take an item before it has an order."""
    buyers(database, code, True)[-1].run_to_commit()
    return database.sold(), database.left()


def books_of_sqlalchemy(database):
    set_up(database.fresh(1), TOKEN_COLUMN)
    engine = create_engine(database.url.format(HOST, database.port))
    names = vars(orm) | {"engine": engine, "select": select, "update": update, "BigInteger": BigInteger, "secrets": secrets, "__name__": __name__}
    example = (REPOSITORY / "examples/try/orm_token.py").read_text()
    (code,) = re.findall(r"(?s)```python\n(.*?)```", PAGE)
    assert code in example
    exec(example[example.index("class Base") : example.index(code)] + code, names)
    for token, items in [names["claim"](1) for _ in range(2)]:
        names["write"](1, token, items)
    names["write"](1, *names["claim"](1))
    engine.dispose()
    return database.sold(), database.left()


def failures(servers, fixes, lesson):
    for store in "postgresql", "mysql":
        database = getattr(servers, store)
        results = [("the manual's SQLAlchemy", books_of_sqlalchemy(database), (1, 0))]
        for place, code in sales(fixes, lesson):
            order_first = code.replace(f"{ORDER};", "").replace("ROLLBACK", "")
            results += [
                (place, books(database, code, False), (1, 0)),
                (f"{place}, with autocommit", books(database, code, True), (1, 0)),
                (f"{place}, one after the other", books_after_the_last_item(database, code), (1, 0)),
                (f"{place}, before its COMMIT", books_before_commit(database, code), (0, 1)),
                (f"{place}, with the order first and no ROLLBACK", books(database, order_first, False), (2, 0)),
            ]
        for name, found, expected in results:
            line = f"last item on {store}: {name}: {found[0]} ordered, {found[1]} left"
            print(line, flush=True)
            if found != expected:
                yield line
