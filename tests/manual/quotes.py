"""Compares the code that the manual quotes with its files."""

import re

from pages import BLOCK, blocks, files, manual, read


def problems():
    examples = [read(name) for name in files("examples/*.py")]
    for page in manual():
        for code in blocks(page, "python"):
            if not any(code in example for example in examples):
                yield f"{page}: no example has this code:\n{code}"

    (section,) = re.findall(r"^## Your unchanged code\n(.*?)^## ", read("docs/rust.md"), re.MULTILINE | re.DOTALL)
    quoted = [text for language, text in BLOCK.findall(section) if language in ("rust", "text")]
    assert quoted
    tests = [read(name) for name in files("examples/tokio-shop/tests")]
    yield from (f"docs/rust.md: examples/tokio-shop lacks this text:\n{it}" for it in quoted if not any(it in test for test in tests))
