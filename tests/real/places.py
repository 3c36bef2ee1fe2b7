"""The comment that says where a block of printed code goes."""

import re
from pathlib import Path

import tomllib

REPOSITORY = Path(__file__).resolve().parents[2]
COMMENT = r"(?:#|//|--|^;|<!--) "
FILE = r"[\w/]+\.(?:conf|cfg|ini|properties|xml|rb)"
PLACE = re.compile(rf"{COMMENT}(?:app: \w|(?:(?:Run this )?migration|shell|psql|{FILE})\b)", re.M)


def without_place(code):
    """A driver has the code in the middle of a line or in a string, where a comment would swallow the rest."""
    comment = r"(?:#|//|--) (?:app: |quartz\.properties).*"
    return re.sub(rf"^{comment}\n| +{comment}", "", code, flags=re.M)


def unplaced():
    """Yields each block of the catalogues that has code of its own and no place."""
    for file in [REPOSITORY / "sim/explore/src/catalogue/common.toml", *REPOSITORY.glob("models/**/catalogue.toml")]:
        catalogue = tomllib.loads(file.read_text())
        settings = str([it["settings"] for it in catalogue["cure"]])
        snippets = [it for name, it in catalogue.get("snippets", {}).items() if f"{{{name}}}" not in settings]
        for texts in [*snippets, *(it["code"] for it in catalogue["cure"])]:
            for text in texts.values():
                if re.sub(rf"^{COMMENT}.*|^\{{\w+\}}$", "", text, flags=re.M).strip() and not PLACE.search(text):
                    yield text
