"""What the property tests share: their arguments, a session whose failure can be replayed, and basic checks."""

import argparse
import math
from collections.abc import Callable
from pathlib import Path
from typing import Any

import psycopg
import tap

SEARCHES_PER_TABLE = 60
Distance = float | None
Settings = dict[str, str]


class Session:
    """Keeps its statements for a replay."""

    def __init__(self, connection: psycopg.Connection[Any]) -> None:
        self.connection = connection
        self.script: list[str] = []

    def run(self, *steps: str) -> list[Any]:
        for step in steps:
            self.script.append(step)
            cursor = self.connection.execute(step.encode())
        return cursor.fetchall() if cursor.description else []

    def set_local(self, settings: Settings) -> None:
        if settings:
            self.run("; ".join(f"SET LOCAL {name} = '{value}'" for name, value in settings.items()))


def is_finite(distance: Distance) -> bool:
    return distance is not None and math.isfinite(distance)


def rank(distance: Distance) -> tuple[int, float]:
    """PostgreSQL's order: numbers, NaN, NULL."""
    return (2, 0) if distance is None else (1, 0) if math.isnan(distance) else (0, distance)


def none_of(faults: list[Any], what: str) -> None:
    assert not faults, f"{what}: {len(faults)}, such as {faults[:3]}"


def run_case(arguments: argparse.Namespace, number: int, label: str, check: Callable[..., None], *rest: Any) -> None:
    """Calls check(session, *rest). A table ends at its first failure, and the run at a crash."""
    with psycopg.connect(autocommit=True, prepare_threshold=None) as connection:
        session = Session(connection)
        if not tap.case(f"seed {arguments.seed}, table {number}: {label}", check, session, *rest):
            replay = arguments.replays / f"seed_{arguments.seed}_table_{number}.sql"
            replay.write_text("".join(f"{step};\n" for step in session.script))
            print(f"# The failure is at the end of: psql -f {replay}", flush=True)
        if connection.broken:
            tap.finish()


def read_arguments(description: str) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--tables", type=int, required=True)
    parser.add_argument("--replays", type=Path, required=True, help="the folder for the SQL of failures")
    return parser.parse_args()
