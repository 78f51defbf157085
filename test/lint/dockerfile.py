# dockerfile.py: reads the part of the Dockerfile syntax that this project uses.

import re
from string import Template
from typing import NamedTuple


class Stage(NamedTuple):
    base: str
    name: str | None
    instructions: list[tuple[str, str]]  # each keyword with the rest of its line


def stages(path):
    """Each ARG before the first stage has its default."""
    text = re.sub(r"^\s*#.*\n", "", path.read_text(), flags=re.MULTILINE).replace("\\\n", " ")
    found, defaults = [], {}
    for keyword, rest in (line.split(maxsplit=1) for line in text.splitlines() if line.strip()):
        if keyword == "FROM":
            base, _, name = rest.partition(" AS ")
            found.append(Stage(Template(base).substitute(defaults), name or None, []))
        elif found:
            found[-1].instructions.append((keyword, rest))
        else:
            assert keyword == "ARG", f"{path}: {keyword} before FROM"
            defaults.update([rest.split("=", 1)])
    return found
