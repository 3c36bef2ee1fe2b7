"""Writes a scenario as TOML. The standard library can only read that format."""

import json
from typing import Any

Table = dict[str, Any]


def to_toml(scenario: Table) -> str:
    lines = _rows({key: it for key, it in scenario.items() if key != "faults" and not isinstance(it, dict)})
    for name, table in scenario.items():
        if isinstance(table, dict):
            lines += ["", f"[{name}]", *_rows(table)]
    for fault in scenario.get("faults", []):
        lines += ["", "[[faults]]", *_rows(fault)]
    return "\n".join(lines) + "\n"


def _rows(table: Table) -> list[str]:
    return [f"{key} = {_value(it)}" for key, it in table.items()]


def _value(value: object) -> str:
    if isinstance(value, dict):
        return "{ " + ", ".join(_rows(value)) + " }"
    if isinstance(value, list):
        return "[" + ", ".join(map(_value, value)) + "]"
    return json.dumps(value)
