"""The scenario `cliffs` of bench/run: the random reads that cost vecextd most, relative to Qdrant.

Each round has another collection, with an index on every field that its filters name. The reads begin right after
the load. Those at the top are printed in full on standard error.
"""

import contextlib
import json
import os
import statistics
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from peer import Inexpressible, Step
from random_steps import RandomSteps
from sides import RefusedError, Side, both_sides, milliseconds_each, result_of

from bench.report.records import record, say

POINTS = int(os.environ.get("N") or 20_000)
ROUNDS = int(os.environ.get("ROUNDS") or 3)
READS, BATCH, SHOWN = 200, 500, 20
LEAST_MILLISECONDS = 0.5  # The engine has no protocol, which would cost about this much.


class Cost(NamedTuple):
    step: Step
    ours: float
    theirs: float

    def ratio(self) -> float:
        return self.ours / max(self.theirs, LEAST_MILLISECONDS)


def costs_of_case(sides: Sequence[Side], seed: str) -> Iterator[Cost]:
    lots = RandomSteps(seed)
    loading = [RandomSteps(seed).case()[0], *map(lots.create_index, lots.paths)]
    for first in range(0, POINTS, BATCH):
        loading.append(Step("upsert", {"points": [lots.point(first + i) for i in range(BATCH)]}))
    for side in sides:
        for step in loading:
            result_of(side, step)
        side.settle(3)
    for step in (lots.read() for _ in range(READS)):
        with contextlib.suppress(RefusedError, Inexpressible):  # some reads have a mistake on purpose
            yield Cost(step, *(min(milliseconds_each(side, [step]) for _ in range(3)) for side in sides))
    for side in sides:
        side.peer.drop()


def main() -> None:
    with both_sides() as sides:
        costs = [cost for i in range(ROUNDS) for cost in costs_of_case(sides, f"{os.environ['SEED']}/{i}")]
    costs.sort(key=Cost.ratio, reverse=True)
    record("vecext", "reads compared", len(costs))
    record("vecext", "median ratio", statistics.median(map(Cost.ratio, costs)))
    for place, cost in enumerate(costs[:SHOWN], 1):
        say(f"{place}. {cost.step.operation} {json.dumps(cost.step.body)}")
        record(sides[0].name, f"{place}. {cost.step.operation}: CPU", cost.ours, "ms")
        record(sides[1].name, f"{place}. {cost.step.operation}: CPU", cost.theirs, "ms")


if __name__ == "__main__":
    main()
