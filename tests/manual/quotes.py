"""Compares the code that the manual quotes with its files."""

from pages import blocks, files, manual, read


def problems():
    examples = [read(name) for name in files("examples/*.py")]
    for page in manual():
        for code in blocks(page, "python"):
            if not any(code in example for example in examples):
                yield f"{page}: no example has this code:\n{code}"
