"""Reads test/suites.tsv, whose head explains the columns. `suites.py NAME` prints the command of a suite."""

import functools
import sys
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

REPO = Path(__file__).resolve().parents[2]
TABLE = REPO / "test/suites.tsv"
BUILDS_AT_A_TIME = 2  # each has JOBS compilers, and the second one fills the gaps of the first


@dataclass(frozen=True)
class Suite:
    name: str
    tier: str
    seconds: int
    part: int | None
    needs: tuple[str, ...]
    alone: bool
    command: str


@functools.cache
def scripts() -> dict[str, str]:
    """The script of each suite in the tree, whether the table has it or not."""
    paths = [*REPO.glob("test/harness/suite/*.sh"), *REPO.glob("test/server/*.test.sh")]
    return {path.name.partition(".")[0]: str(path.relative_to(REPO)) for path in paths}


def read_row(line: str) -> Suite:
    name, tier, seconds, part, needs, *rest = line.split()
    if not (command := " ".join(rest) or scripts().get(name)):
        raise ValueError(f"{name} has neither a command nor a script")
    if tier not in ("build", "check", "more", "long"):
        raise ValueError(f"there is no tier {tier}")
    words = needs.split(",")
    builds = tuple(word for word in words if word not in ("-", "alone"))
    return Suite(name, tier, int(seconds), None if part == "-" else int(part), builds, "alone" in words, command)


def read_table() -> dict[str, Suite]:
    table: dict[str, Suite] = {}
    for number, line in enumerate(TABLE.read_text(encoding="utf-8-sig").splitlines(), 1):
        if not line.strip() or line.startswith("#"):
            continue
        try:
            suite = read_row(line)
            if suite.name in table:
                raise ValueError(f"{suite.name} is listed twice")
            if unknown := set(suite.needs) - set(table):
                raise ValueError(f"no earlier row has {', '.join(sorted(unknown))}")
        except ValueError as error:
            raise SystemExit(f"test/suites.tsv:{number}: {error}") from error
        table[suite.name] = suite
    return table


def with_prerequisites(table: dict[str, Suite], names: Iterable[str]) -> list[Suite]:
    wanted = set(names)
    for suite in reversed(table.values()):
        if suite.name in wanted:
            wanted.update(suite.needs)
    return [suite for suite in table.values() if suite.name in wanted]


def in_tiers(table: dict[str, Suite], *tiers: str) -> list[Suite]:
    """The suites of some tiers and their builds. A build that only other tiers need is left out."""
    return with_prerequisites(table, (suite.name for suite in table.values() if suite.tier in tiers))


def count_parts(table: dict[str, Suite]) -> int:
    return 1 + max(suite.part or 0 for suite in table.values())


def suites_at_a_time(cores: int, *, is_long: bool) -> int:
    """CI's suites wait for half of their time, while the long ones mostly compute."""
    return min(cores + 1 if is_long else 2 * cores, 8)


def read_times(path: Path) -> dict[str, tuple[float, float]]:
    """The latest wall and CPU seconds of each suite, from a file of timed.py."""
    rows = map(str.split, path.read_text(encoding="utf-8").splitlines())
    return {name: (float(wall), float(cpu)) for wall, cpu, _, name in rows}


if __name__ == "__main__":
    print(read_table()[sys.argv[1]].command)
