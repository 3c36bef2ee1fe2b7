"""Shows a recording beside the answer of `check`, as a row in Markdown."""

FAULTS = ["pause", "cut", "clock", "late-write"]
HEAD = (
    "Each margin is `model / library`, in seconds: two holders; lost data. `?` is not judged.\n\n"
    f"| run | {' | '.join(FAULTS)} | cases |\n|---|{'---|' * len(FAULTS)}---|"
)


def size(margins, fault, key):
    margin = next(it for it in margins if it["fault"] == fault)
    if margin[key] is not None:
        return f"{margin[key] / 1000:.3g}"
    return "none" if margin["tried_up_to_ms"] else "?"


def row(name, model, real):
    def cell(fault):
        keys = ["two_holders_ms", "lost_data_ms"]
        return "; ".join(" / ".join(size(it["margins"], fault, key) for it in (model, real)) for key in keys)

    modelled, seen = ({case["name"]: case["level"] for case in it["cases"]} for it in (model, real))
    others = [f"{case}: {level} / {seen.get(case, 'not run')}" for case, level in modelled.items() if level != seen.get(case)]
    cases = "; ".join([f"{len(modelled) - len(others)} alike", *others])
    return f"| {name} | {' | '.join(map(cell, FAULTS))} | {cases} |"
