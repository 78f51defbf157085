"""The scenario `qdrant` of bench/run: the CPU time of each kind of read, beside Qdrant's.

usage: measure.py VECTORS QUERIES

The sides take turns, and the median of the rounds counts. Both have default settings.
"""

import os
import re
import statistics
import sys
from collections.abc import Callable, Sequence
from pathlib import Path

import shop
from peer import Step
from sides import Side, both_sides, milliseconds_each, result_of

from bench.dense.matrices import read_matrix
from bench.report.records import record, say

ROUNDS = int(os.environ.get("ROUNDS") or 3)
REQUESTS = 50  # in a round


def found(side: Side, steps: Sequence[Step]) -> set[tuple[int, int]]:
    return {(i, point["id"]) for i, step in enumerate(steps) for point in result_of(side, step)["points"]}


def compare(sides: Sequence[Side], name: str, read: Callable[[int], Step]) -> None:
    warm_up, *rounds = ([read(r * REQUESTS + i) for i in range(REQUESTS)] for r in range(ROUNDS + 1))
    costs = [[milliseconds_each(side, steps) for side in sides] for steps in (warm_up, *rounds)][1:]
    for side, own in zip(sides, zip(*costs, strict=True), strict=True):
        record(side.name, f"{name}: CPU", statistics.median(own), "ms")
    if name.startswith("search"):
        truth = found(sides[-1], [Step("query", step.body | {"params": {"exact": True}}) for step in warm_up])
        for side in sides:
            record(side.name, f"{name}: recall", len(found(side, warm_up) & truth) / max(len(truth), 1))


def main() -> None:
    vectors, queries = (read_matrix(Path(name)) for name in sys.argv[1:])
    reads = shop.reads(queries, len(vectors))
    if not (chosen := [name for name in reads if re.search(os.environ.get("ONLY", ""), name)]):
        raise SystemExit(f"ONLY matches none of these reads: {'; '.join(reads)}")
    with both_sides() as sides:
        for side in sides:
            say(f"loading {side.name}")
            for step in shop.loading(vectors):
                result_of(side, step)
            if side is sides[0]:  # these make vecextd build its packed copy
                milliseconds_each(side, [reads["search"](i) for i in range(len(vectors) // 25)])
        for side in reversed(sides):
            side.settle(60)  # autovacuum looks at every table once a minute
        for name in chosen:
            compare(sides, name, reads[name])


if __name__ == "__main__":
    main()
