"""Compares the numbers in sentences and tables with outputs and source files. A comment in the page says where each one comes from:

    <!-- fencepost run consul-dead-holder --format trace
      {} after the last renewal = {} ↯ crash … {} ∅
      DELAY = {} ∅ … {} consul-1 grants
    -->
    <!-- source models/raft/src/consul/ mod.rs lock.rs
      asks every {} = LOCK_RETRY_TIME
      10 to {} later = KEEPALIVE_INTERVAL + KEEPALIVE_TIMEOUT
    -->

Before ` = ` stands text of the page, or a name for the page's later formulas. `{}` is a number, a time or a size, and `…` is any text.
Each match in the page must equal what stands after ` = `:

* Text with `{}` means its first match in the output or the files. Two `{}` mean the time between them.
  The files are read without `//` comments, with a space after `..`, and `Duration::from_millis(1_500)` as `1500ms`.
* Anything else is a formula of such names and of the files' constants, in seconds and bytes.

A word that ends with `/` is the folder of the files after it. The page may round an output to its last digit, by half a second at most.
A number from a file has to be exact.
"""

import re

from pages import COMMENT, manual, prose, read

SECONDS = {"µs": 1e-6, "ms": 0.001, "seconds": 1, "s": 1, "minutes": 60, "minute": 60, "min": 60, "hours": 3600, "h": 3600, "days": 86400}
FACTORS = {**SECONDS, "million": 10**6, "MiB": 2**20, "GiB": 2**30}
WORDS = "zero one two three four five six seven eight nine ten eleven twelve".split()
NUMBER = r"\d+(?:,\d{3})*(?:\.\d+)?"
UNIT = rf"(?:{'|'.join(FACTORS)})\b"
FIGURE = rf"(?<![\d.,])((?:\d+ h )?(?:\d+ min )?{NUMBER}(?: ?{UNIT})?)"
NAME = r"\b[A-Z][A-Z_]+\b"
RUST_UNITS = {"secs": "s", "millis": "ms", "micros": "µs"}


def value(figure):
    """Reads `2,000`, `7500ms`, `64 MiB` or `2 h 11 min`. Times are in seconds, and sizes in bytes."""
    parts = re.findall(rf"({NUMBER}) ?({UNIT})?", figure)
    return sum(float(number.replace(",", "")) * FACTORS.get(unit, 1) for number, unit in parts)


def rounding(figure):
    last_digit = re.sub(r"0(?=\D*$)", "1", re.sub(r"\d", "0", figure))
    return min(value(last_digit), 1) / 2


def in_digits(text):
    return re.sub(rf"\b({'|'.join(WORDS)})\b", lambda word: str(WORDS.index(word[0])), text)


def matches(phrase, text):
    pattern = re.escape(phrase).replace("…", ".*?").replace(r"\{\}", FIGURE)
    return (found.groups() for found in re.finditer(pattern, " ".join(text.split())))


def source(words):
    folder, text = "", ""
    for word in words:
        if word.endswith("/"):
            folder = word
        else:
            text += re.sub(r"(?<!\S)//.*|(?<=\d)_(?=\d)", "", read(folder + word)).replace("..", ".. ")
    return re.sub(r"\w+::(?:from_)?(secs|millis|micros)\(([\d *]+)\)", lambda time: time[2] + RUST_UNITS[time[1]], text)


def calculate(formula, text, names):
    def constant(name):
        found = re.findall(rf"const {name[0]}\b[^=]*= ([^;]+);", text) + names.get(name[0], [])
        if len(found) != 1:
            raise ValueError(f"{name[0]} has {len(found)} definitions")
        return f"({calculate(found[0], text, names)})"

    numbers = re.sub(rf"\d+{UNIT}", lambda time: str(value(time[0])), re.sub(NAME, constant, formula))
    try:
        return eval(numbers, {"__builtins__": {"len": len, "round": round}})
    except (NameError, SyntaxError, TypeError) as error:
        raise ValueError(f"cannot calculate: {formula}") from error


def result(origin, text, names):
    if "{}" not in origin:
        return calculate(origin, text, names)
    if not (found := next(matches(origin, text), None)):
        raise ValueError(f"nothing matches: {origin}")
    return value(found[-1]) - sum(map(value, found[:-1]))


def differences(said, text, expected, may_round):
    quoted = list(matches(in_digits(said), text))
    if not quoted:
        yield f"the page lacks: {said}"
    for (figure,) in quoted:
        if abs(value(figure) - expected) > (rounding(figure) if may_round else 1e-9):
            yield f"the result is {expected:.12g}, and the page says: {said.replace('{}', figure)}"


def output(fencepost, command):
    done = fencepost.run(command)
    if done.returncode not in (0, 1, 4):
        raise ValueError(f"exit code {done.returncode}\n{done.stderr}")
    return done.stdout


def comment_problems(fencepost, head, lines, text, names):
    is_command = head.startswith("fencepost ")
    if not lines:
        yield "the comment names no figure"
    try:
        truth = output(fencepost, head) if is_command else source(head.split()[1:])
        for line in lines:
            said, origin = line.strip().split(" = ", 1)
            expected = result(origin, truth, names)
            if re.fullmatch(NAME, said):
                names[said] = [str(expected)]
            else:
                yield from differences(said, text, expected, may_round=is_command)
    except (OSError, ValueError) as error:
        yield str(error)


def problems(fencepost):
    for page in manual():
        text, names = in_digits(prose(page)), {}
        for comment in COMMENT.findall(read(page)):
            head, *lines = comment.strip().split("\n")
            if head.startswith(("fencepost ", "source ")):
                yield from (f"{page}: {head}: {it}" for it in comment_problems(fencepost, head, lines, text, names))
            elif "{}" in comment:
                yield f"{page}: {head}: a comment with figures begins with `fencepost` or `source`"
