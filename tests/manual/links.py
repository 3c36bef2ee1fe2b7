"""Follows the links within the checkout. Links to other hosts would need a network."""

import os
import re

from pages import CHECKOUT, files, manual, prose, read


def anchors(page):
    headings = re.findall(r"^#+ (.*)", prose(page), re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


def links():
    """Yields each link with the file that has it."""
    for page in files("*.md"):
        for link in re.findall(r"\]\(([^):\s]+)\)", prose(page)):
            yield page, page + link if link.startswith("#") else os.path.join(os.path.dirname(page), link)
    for name in files():
        for path in re.findall(r"(?<!\w/)\b(?:docs|models|examples)/[\w/-]+\.md(?:#[\w-]+)?", read(name)):
            yield name, path
    on_site = dict(re.findall(r'"([\w-]+\.html)",\s*include_str!\("[./]+(.*?)"', read("sim/site/src/pages/manual.rs")))
    assert on_site
    for name in files("sim/site"):
        for page, anchor in re.findall(r"((?:manual-\w+|lock-report)\.html)(#[\w-]+)?", read(name)):
            yield name, on_site.get(page, page) + anchor


def problems():
    unreached = set(manual())
    for source, link in links():
        path, _, anchor = os.path.normpath(link).partition("#")
        if not (CHECKOUT / path).exists():
            yield f"{source}: there is no {path}"
        elif anchor and anchor not in anchors(path):
            yield f"{source}: {path} has no heading #{anchor}"
        if source.endswith(".md") and source != path:
            unreached.discard(path)
    yield from (f"{page}: no page links to it" for page in sorted(unreached))
