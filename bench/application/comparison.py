"""What all rows of the scenario share: the data, the servers, and searches in turns."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from statistics import median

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
        """Records the median of each server's rounds, and returns vecext's CPU seconds per query."""
        literals = list(map(literal, self.queries))
        turns = []
        for server in self.servers:
            seconds, found = server.timed(partial(search, server, literals[:WARM_UP_QUERIES]))
            count = max(WARM_UP_QUERIES, int(ROUND_SECONDS * len(found) / seconds))
            turns.append(partial(server.timed, partial(search, server, literals[:count])))
        rounds = [[turn() for turn in turns] for _ in range(self.rounds)]
        judged = self.queries[:QUERIES_FOR_RECALL]
        truth = exact_among(self.base, judged, np.arange(len(self.base)) if matches is None else matches)
        costs = []
        for server, own in zip(self.servers, zip(*rounds, strict=True), strict=True):
            recalls = [recall(found[: len(truth)], truth[: len(found)]) for _, found in own]
            costs.append(median(seconds / len(found) for seconds, found in own))
            record(server.name, f"{label}: recall@10", median(recalls))
            record(server.name, f"{label}: CPU per query", costs[-1] * 1e6, "us")
        return float(costs[0])
