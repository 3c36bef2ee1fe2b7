"""Reads the list of known results, and compares results with it.

An entry has a program, one of its results, and a value. The value of a margin is a size in milliseconds.
"""

from pathlib import Path

from record.recordings import PARTS, name_of

LIST = Path(__file__).with_name("list.tsv")
HEAD = "# `python3 tests/real/known_results --write` writes this file.\nprogram\tresult\tknown\n"
FAILURES = ["overlaps", "gets-stuck", "loses-data"]
GOALS = {"two_holders_ms": "two holders", "lost_data_ms": "lost data"}
ADVICE = "Mend the search. If the old result was wrong, say why in tests/real/known_results/retired.toml."


def read():
    rows = (line.split("\t") for line in LIST.read_text().splitlines()[HEAD.count("\n") :])
    return {(program, result): value for program, result, value in rows}


def text(entries):
    return HEAD + "".join(f"{program}\t{result}\t{value}\n" for (program, result), value in sorted(entries.items()))


def of_recording(lock, run, recording):
    """Returns the failures of one run of a driver."""
    margins = {f"{row['fault']}, {goal}": row[key] for row in recording["margins"] for key, goal in GOALS.items()}
    cases = {row["name"]: row["level"] for row in recording["cases"] if row["level"] in FAILURES}
    return {(f"drivers/{lock}/{run}", name): str(value) for name, value in (margins | cases).items() if value is not None}


def badness(value):
    return -int(value) if value.isdigit() else FAILURES.index(value)


def meets(key, known, found):
    """A driver may fail in a worse way. Its margin may be larger by the precision of the search: a tenth, and 0.1 s."""
    if found is None or not key[0].startswith("drivers/"):
        return found == known
    return int(found) <= int(known) * 11 // 10 + 100 if known.isdigit() else badness(found) >= badness(known)


def lost(known, found):
    """Returns a sentence for each entry that the results lack."""
    return [
        f"{key[0]}: {key[1]}: known is {value}, and now it is {found.get(key, 'not found')}"
        for key, value in known.items()
        if not meets(key, value, found.get(key))
    ]


def lost_by(lock, run, recording, rows=(), is_retired=lambda key: False):
    """Compares a recording with the list: all of it, or only these margins and cases."""
    assert set(rows) <= {name_of(row) for part in PARTS for row in recording[part]}
    own = {
        key: value
        for key, value in read().items()
        if key[0] == f"drivers/{lock}/{run}" and (not rows or key[1].split(",")[0] in rows) and not is_retired(key)
    }
    return lost(own, of_recording(lock, run, recording))
