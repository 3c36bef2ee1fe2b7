"""Compares the numbers in sentences and tables with outputs. A comment in the page says where each one comes from:

    <!-- fencepost run consul-dead-holder --format trace
      {} after the last renewal = {} ↯ crash … {} ∅
    -->

Before ` = ` stands text of the page, and after it text of the output. `{}` is a number or a time, and `…` is any text.
Each match in the page must equal the first match in the output. Two `{}` in the output mean the time between them.
The page may round to its last digit, by half a second at most.
"""

import re

from pages import COMMENT, manual, prose, read

SECONDS = {"ms": 0.001, "s": 1, "minutes": 60, "min": 60, "hours": 3600, "h": 3600}
NUMBER = r"\d+(?:,\d{3})*(?:\.\d+)?"
UNIT = rf"(?:{'|'.join(SECONDS)})\b"
FIGURE = rf"(?<![\d.,])((?:\d+ h )?(?:\d+ min )?{NUMBER}(?: ?{UNIT})?)"


def value(figure):
    """Reads `2,000`, `7500ms` or `2 h 11 min`. Times are in seconds."""
    parts = re.findall(rf"({NUMBER}) ?({UNIT})?", figure)
    return sum(float(number.replace(",", "")) * SECONDS.get(unit, 1) for number, unit in parts)


def rounding(figure):
    last_digit = re.sub(r"0(?=\D*$)", "1", re.sub(r"\d", "0", figure))
    return min(value(last_digit), 1) / 2


def matches(phrase, text):
    pattern = re.escape(phrase).replace("…", ".*?").replace(r"\{\}", FIGURE)
    return (found.groups() for found in re.finditer(pattern, " ".join(text.split())))


def differences(line, text, output):
    said, printed = line.strip().split(" = ", 1)
    quoted, found = list(matches(said, text)), next(matches(printed, output), None)
    if not quoted:
        yield f"the page lacks: {said}"
    elif not found:
        yield f"the output lacks: {printed}"
    else:
        result = value(found[-1]) - sum(map(value, found[:-1]))
        for (figure,) in quoted:
            if abs(value(figure) - result) > rounding(figure):
                yield f"the result is {result:g}, and the page says: {said.replace('{}', figure)}"


def problems(fencepost):
    for page in manual():
        for comment in COMMENT.findall(read(page)):
            command, *lines = comment.strip().split("\n")
            if command.startswith("fencepost "):
                done = fencepost.run(command)
                if done.returncode not in (0, 1) or not lines:
                    yield f"{page}: {command}: exit code {done.returncode}, {len(lines)} figures\n{done.stderr}"
                for line in lines:
                    yield from (f"{page}: {command}: {it}" for it in differences(line, prose(page), done.stdout))
