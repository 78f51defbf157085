"""Leads tables through random lives, and judges their indexes at every stage.

Prints TAP. The PG* variables name a server that has the extension. test/server/hnsw_lives.test.sh runs this.
"""

import argparse
import os
import random
import re
import time
import traceback
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from pathlib import Path

import numpy as np
import psycopg
import tap
from choices import Choices, T
from life import Life, LifeWithLists
from rival import Rival
from searches import Figure, figures_of_stage
from untended import UntendedLife


class ShownChoices(Choices):
    def __init__(self, seed: int) -> None:
        super().__init__(random.Random(seed))
        self.shown: dict[str, object] = {}

    def pick(self, name: str, options: Sequence[T], plain: float = 0) -> T:
        self.shown[name] = chosen = super().pick(name, options, plain)
        return chosen


def faults_of(life: Life, judge: Callable[[], Iterator[Figure]]) -> Iterator[str]:
    life.connect()
    try:
        for stage, event in enumerate(life.events, 1):
            event()
            for figure in judge() if life.is_live.any() else ():
                if os.environ.get("LIVES_FIGURES"):
                    print(f"# stage {stage}, {event.__name__}: {figure.name}: {figure.value:.3f}", flush=True)
                if miss := figure.miss():
                    yield f"stage {stage}, {event.__name__}: {miss}"
        for (message,) in life.run(f"SELECT message FROM {life.method}_check('items_v') WHERE level = 'error'"):
            yield f"{life.method}_check: {message}"
    except (AssertionError, psycopg.Error):
        yield from traceback.format_exc().splitlines()
    finally:
        life.close()


def lives_of(name: str, arguments: argparse.Namespace) -> Iterator[tuple[str, Life, Callable[[], Iterator[Figure]]]]:
    """The lives that a name stands for, each with what it must achieve and with its judge."""
    method, _, seed = name.rpartition(":")

    def beginning() -> tuple[Choices, np.random.Generator, bool, list[str]]:
        return ShownChoices(int(seed)), np.random.default_rng(int(seed)), arguments.long, arguments.restart

    if method:
        untended = UntendedLife(method, arguments.log, *beginning())
        yield "stays as good as a new index", untended, Rival(untended).figures_of_stage
    else:
        for life in (Life(*beginning()), LifeWithLists(*beginning())):
            yield f"keeps its recall with {life.method}", life, partial(figures_of_stage, life)


def life_name(text: str) -> str:
    if not re.fullmatch(r"(hnsw:|inverted:)?\d+", text):
        raise argparse.ArgumentTypeError(f"{text!r} is none of SEED, hnsw:SEED and inverted:SEED")
    return text


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--lives", type=life_name, nargs="+", required=True, help="SEED, or METHOD:SEED if untended")
    parser.add_argument("--long", action="store_true", help="also draw large tables, embeddings and targets")
    parser.add_argument("--log", type=Path, required=True, help="the server's log")
    parser.add_argument("--restart", nargs=argparse.REMAINDER, required=True, help="the command `pg_ctl restart`")
    arguments = parser.parse_args()
    for name in arguments.lives:
        for goal, life, judge in lives_of(name, arguments):
            begun = time.monotonic()
            if faults := list(faults_of(life, judge)):
                drawn = "; ".join(f"{choice}: {value}" for choice, value in life.choices.shown.items() if value)
                events = ", ".join(event.__name__ for event in life.events)
                repeat = f"LIVES={name} make {'check-long' if arguments.long else 'check'} SUITES=hnsw_lives"
                tap.fail(f"life {name} {goal}", [drawn, f"stages: {events}", *faults, f"to repeat it: {repeat}"])
            else:
                tap.succeed(f"life {name} {goal}")
            print(f"# {time.monotonic() - begun:.0f} s", flush=True)
    tap.finish()


if __name__ == "__main__":
    main()
