"""Reads and writes times. Every time in this folder is in nanoseconds."""

import re

US = 10**3
MS = 10**6
S = 10**9
UNITS = {"ns": 1, "us": US, "ms": MS, "min": 60 * S, "s": S, "m": 60 * S, "h": 3600 * S, "d": 86400 * S}


def nanos(text: str) -> int:
    """Reads `8.3 s` or `1m30s`. A text without a time gives 0."""
    parts = re.findall(rf"([\d.]+) ?({'|'.join(UNITS)})", text)
    return round(sum(float(number) * UNITS[unit] for number, unit in parts))


def show(time: float) -> str:
    whole = int(time)
    return next(f"{whole // UNITS[unit]}{unit}" for unit in ("s", "ms", "us", "ns") if whole % UNITS[unit] == 0)


def whole_ms(time: float) -> int:
    """Rounds down, but not to 0, since fencepost refuses a fault without a length."""
    return max(1, int(time) // MS) * MS


def next_second(time: float) -> int:
    return int(time) // S * S + S
