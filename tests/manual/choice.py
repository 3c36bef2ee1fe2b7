"""Says which rows of a generated table a run computes."""

import argparse
import hashlib
import re
from dataclasses import dataclass


def read_part(text):
    part, parts = map(int, found.groups()) if (found := re.fullmatch(r"(\d+)/(\d+)", text)) else (0, 0)
    if not 1 <= part <= parts:
        raise argparse.ArgumentTypeError("write K/N with K from 1 to N, such as 2/8")
    return slice(part - 1, None, parts)


def drawn(sample, names, count):
    """Returns some names. The same text draws the same ones."""
    return sorted(names, key=lambda it: hashlib.sha1(f"{sample} {it}".encode()).digest())[:count]


@dataclass
class Choice:
    named: list
    everything: bool
    part: slice
    sample: str
    writes: bool

    def rows(self, names, usual, count=0):
        """A plain run has the `usual` rows and `count` others."""
        if unknown := set(self.named) - set(names):
            raise SystemExit(f"there is no row {', '.join(unknown)} (there are: {', '.join(names)})")
        if self.named or self.everything or self.writes:
            return (self.named or list(names))[self.part]
        return [*usual, *drawn(self.sample, set(names) - set(usual), count)][self.part]
