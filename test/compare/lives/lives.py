"""Leads tables through random lives, and holds the recall of their indexes at every stage.

Prints TAP. The PG* variables name a server that has the extension. test/server/hnsw_lives.test.sh runs this.
"""

import argparse
import itertools
import random
import traceback
from collections.abc import Iterator, Sequence

import numpy as np
import psycopg
import tap
from choices import Choices, T
from life import Life, LifeWithLists
from searches import figures_of_stage


class ShownChoices(Choices):
    def __init__(self, seed: int) -> None:
        super().__init__(random.Random(seed))
        self.shown: dict[str, object] = {}

    def pick(self, name: str, options: Sequence[T], plain: float = 0) -> T:
        self.shown[name] = chosen = super().pick(name, options, plain)
        return chosen


def faults_of(life: Life) -> Iterator[str]:
    life.connect()
    try:
        for stage, event in enumerate(life.events, 1):
            event()
            for figure in figures_of_stage(life) if life.is_live.any() else ():
                if figure.value < figure.least:
                    yield f"stage {stage}, {event.__name__}: {figure.name}: {figure.value:.3f} < {figure.least:.3f}"
        for (message,) in life.run(f"SELECT message FROM {life.method}_check('items_v') WHERE level = 'error'"):
            yield f"{life.method}_check: {message}"
    except (AssertionError, psycopg.Error):
        yield from traceback.format_exc().splitlines()
    finally:
        life.connection.close()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=int, nargs="+", required=True, help="one for each life")
    parser.add_argument("--long", action="store_true", help="also draw large tables, embeddings and targets")
    parser.add_argument("--restart", nargs=argparse.REMAINDER, required=True, help="the command `pg_ctl restart`")
    arguments = parser.parse_args()
    for seed, kind in itertools.product(arguments.seeds, (Life, LifeWithLists)):
        choices = ShownChoices(seed)
        life = kind(choices, np.random.default_rng(seed), arguments.long, arguments.restart)
        name = f"life {seed} keeps its recall with {life.method}"
        if faults := list(faults_of(life)):
            drawn = "; ".join(f"{choice}: {value}" for choice, value in choices.shown.items() if value)
            events = ", ".join(event.__name__ for event in life.events)
            repeat = f"LIVES={seed} make {'check-long' if arguments.long else 'check'} SUITES=hnsw_lives"
            tap.fail(name, [drawn, f"stages: {events}", *faults, f"to repeat it: {repeat}"])
        else:
            tap.succeed(name)
    tap.finish()


if __name__ == "__main__":
    main()
