"""What all rows of the scenario share: the data, the servers, and searches in turns."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial

import numpy as np
from matrices import Ids, Integers, Matrix, exact_among, recall
from server import Server

from bench.dense.systems import literal
from bench.report.records import record

Search = Callable[[Server, Sequence[str]], Ids]

# Slow searches get fewer queries, so that a round takes about this much CPU time.
ROUND_SECONDS = 0.5
WARM_UP_QUERIES = 20
QUERIES_FOR_RECALL = 250


@dataclass
class Comparison:
    base: Matrix
    queries: Matrix
    servers: list[Server]  # vecext's is the first
    graph: str  # the options of an index
    rounds: int

    def measure(self, label: str, search: Search, matches: Integers | None = None) -> float:
        """Records each server's best round, and returns vecext's CPU seconds per query."""
        literals = list(map(literal, self.queries))
        turns = []
        for server in self.servers:
            seconds, found = server.timed(partial(search, server, literals[:WARM_UP_QUERIES]))
            count = max(WARM_UP_QUERIES, int(ROUND_SECONDS * len(found) / seconds))
            turns.append(partial(server.timed, partial(search, server, literals[:count])))
        best = list(map(min, zip(*([turn() for turn in turns] for _ in range(self.rounds)), strict=True)))
        judged = self.queries[:QUERIES_FOR_RECALL]
        truth = exact_among(self.base, judged, np.arange(len(self.base)) if matches is None else matches)
        for server, (seconds, found) in zip(self.servers, best, strict=True):
            record(server.name, f"{label}: recall@10", recall(found[: len(truth)], truth[: len(found)]))
            record(server.name, f"{label}: CPU per query", seconds / len(found) * 1e6, "us")
        return float(best[0][0]) / len(best[0][1])
