"""Measures the index of multivectors for `bench/run multivector`, and prints the records of bench/report/records.h.

All points are searched through the index, by all their codes, and without the index. Qdrant builds its graph by
MaxSim, which takes too long for all of them, so both systems are then compared on the first points.
"""

import argparse
import shutil
import time
from collections.abc import Callable, Sequence
from contextlib import closing
from functools import partial
from pathlib import Path

import numpy as np
import tokens
from engines import ONE_INS, Found, K, Postgres, Shard
from tokens import Multivectors, Rows

from bench.report.records import record, say

OURS, CODES, SCAN, QDRANT = "vecext", "all codes", "no index", "Qdrant"
INDEX = "inverted (v)"
SLOW_QUERIES, RECALL = 5, 0.95
CANDIDATES = (25, 35, 50, 70, 100, 140, 200, 280, 400, 560, 800, 1100, 1600, 2200, 3200)
EFS = (20, 28, 40, 56, 80, 112, 160, 224, 320, 448)

Search = Callable[[Sequence[Rows]], Found]


def exact_scores(points: Multivectors, queries: Sequence[Rows]) -> Rows:
    """The plain definition: a row for each query, and a column for each point."""
    stacked = np.concatenate(queries).T
    starts = np.cumsum([0, *map(len, queries[:-1])])
    return np.stack([np.add.reduceat((points[i] @ stacked).max(axis=0), starts) for i in range(len(points))], axis=1)


class Run:
    def __init__(self, points: Multivectors, queries: Multivectors, rounds: int) -> None:
        self.points, self.rounds = points, rounds
        self.queries = [queries[i] for i in range(len(queries))]
        self.scores = exact_scores(points, self.queries)
        self.table = Postgres()
        self.count = 0  # of the points in the table

    def recall(self, found: list[list[int]], one_in: int) -> float:
        tenth = np.sort(self.scores[:, : self.count : one_in], axis=1)[:, -K]
        return float(np.mean([np.sum(self.scores[i, ids] >= tenth[i]) / K for i, ids in enumerate(found)]))

    def measure(self, search: Search, one_in: int = 1, slow: bool = False) -> tuple[float, float]:
        """Returns the least CPU milliseconds of a query, and the recall."""
        queries = self.queries[:SLOW_QUERIES] if slow else self.queries
        seconds, found = min(search(queries) for _ in range(self.rounds))
        return seconds * 1e3 / len(queries), self.recall(found, one_in)

    def in_table(self, setting: str = "", one_in: int = 1) -> Search:
        return partial(self.table.search, one_in=one_in, setting=setting)

    def report_search(self, system: str, name: str, search: Search, one_in: int = 1, slow: bool = False) -> None:
        milliseconds, recall = self.measure(search, one_in, slow)
        record(system, f"{name}: CPU per query", milliseconds, "ms")
        record(system, f"{name}: recall@10", recall)

    def cost_at_recall(self, searches: Sequence[Search]) -> float:
        """Of the first setting that reaches the recall."""
        for search in searches:
            if self.recall(search(self.queries)[1], 1) >= RECALL:
                return self.measure(search)[0]
        raise SystemExit(f"no setting reaches recall {RECALL}")

    def report_at_recall(self) -> None:
        milliseconds = self.cost_at_recall([self.in_table(f"inverted.candidates = {n}") for n in CANDIDATES])
        record(OURS, f"{self.count} points: CPU per query at recall {RECALL}", milliseconds, "ms")

    def load(self, count: int) -> None:
        say(f"{count} points")
        self.count = count
        self.table.clear()
        self.table.insert(self.points, count)
        self.table.run("VACUUM ANALYZE items")
        record(OURS, f"{count} points: build, CPU", self.table.index(INDEX), "s")
        self.table.run("SELECT inverted_prewarm('nearest')")

    def measure_all_points(self) -> None:
        self.load(len(self.points))
        name = f"{self.count} points"
        record(OURS, f"{name}: index size", self.table.megabytes(), "MB")
        record(SCAN, f"{name}: table size", self.table.value("SELECT pg_table_size('items')") / 1e6, "MB")
        for one_in in (1, *ONE_INS):
            label = name + (f", {100 // one_in} % pass" if one_in > 1 else "")
            self.report_search(OURS, label, self.in_table("", one_in), one_in)
            every_code = self.in_table(f"inverted.candidates = {self.count}; SET LOCAL enable_sort = off", one_in)
            self.report_search(CODES, label, every_code, one_in, slow=True)
            self.report_search(SCAN, label, self.in_table("enable_indexscan = off", one_in), one_in, slow=True)
        self.report_at_recall()

    def measure_beside_qdrant(self, count: int, directory: Path, reuse: bool) -> None:
        if not (reuse and directory.exists()):
            shutil.rmtree(directory, ignore_errors=True)
            shutil.rmtree(unfinished := directory.with_suffix(".part"), ignore_errors=True)
            record(QDRANT, f"{count} points: build, CPU", Shard.build(unfinished, self.points, count), "s")
            unfinished.rename(directory)
        self.load(count)
        self.report_at_recall()
        with closing(Shard(directory)) as shard:
            milliseconds = self.cost_at_recall([partial(shard.search, ef=ef) for ef in EFS])
            record(QDRANT, f"{count} points: CPU per query at recall {RECALL}", milliseconds, "ms")
            self.report_search(QDRANT, f"{count} points, exact", partial(shard.search, ef=None), slow=True)
        self.report_search(OURS, f"{count} points, exact", self.in_table("enable_indexscan = off"), slow=True)

    def measure_inserts(self, system: str) -> None:
        """Fills an empty table with as many points as it had. The time includes the merges."""
        self.table.clear()
        if system == OURS:
            self.table.index(INDEX)
        start, logged = time.perf_counter(), self.table.wal_bytes()
        self.table.insert(self.points, self.count)
        if system == OURS:
            self.table.run("SELECT inverted_merge('nearest')")
        name = f"{self.count} points, inserted"
        record(system, f"{name}: points a second", self.count / (time.perf_counter() - start))
        record(system, f"{name}: WAL per point", (self.table.wal_bytes() - logged) / self.count / 1e3, "kB")
        if system == OURS:
            self.table.run("ANALYZE items")
            self.report_search(OURS, name, self.in_table())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for option in ("--rows", "--peer-rows", "--queries", "--rounds", "--seed"):
        parser.add_argument(option, type=int, required=True)
    parser.add_argument("--data", type=Path, required=True, help="the directory that keeps the rows and Qdrant's shard")
    parser.add_argument("--reuse-peer", choices=("yes", "no"), required=True)
    options = parser.parse_args()

    run = Run(*tokens.load(options.data, options.rows, options.queries, options.seed), options.rounds)
    run.measure_all_points()
    shard = options.data / f"tokens-{options.rows}-q{options.queries}-s{options.seed}-first{options.peer_rows}.qdrant"
    run.measure_beside_qdrant(options.peer_rows, shard, options.reuse_peer == "yes")
    for system in (OURS, SCAN):
        run.measure_inserts(system)
    run.table.run("DROP TABLE items")


if __name__ == "__main__":
    main()
