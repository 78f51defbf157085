"""Measures whether searches reach their target recall and what that costs, for `bench/run recall-SET`.

Prints the records of bench/report/records.h. All work runs in one backend, whose CPU time counts.
"""

import argparse
import bisect
import os
from collections import defaultdict
from collections.abc import Sequence
from functools import cache, partial
from itertools import compress
from statistics import fmean
from typing import NamedTuple

from arguments import read_arguments
from matrices import Ids, Matrix, exact_neighbours
from systems import Postgres, encode

from bench.harness.table import where
from bench.report.records import record, say

GRAPHS = ("copy", "pages")
PARTS = ("cpu", "limits", "filters", "hnsw_recall")
DEFAULT_TARGET = 0.95
EFS = sorted({round(1000 / 1.07**step) for step in range(69)})  # down to the LIMIT of 10
TIMED_QUERIES, EXACT_QUERIES = 250, 10
MOST_TIES = 5
FEWEST_ROWS = 1000  # ten of them pass the narrowest filter


class Shape(NamedTuple):
    name: str
    k: int = 10
    one_in: int = 1


PLAIN = Shape("recall@10")
FURTHER_SHAPES = {
    "limits": (Shape("recall@1", k=1), Shape("recall@100", k=100)),
    "filters": (Shape("recall, 10 % match", one_in=10), Shape("recall, 1 % match", one_in=100)),
}


class Effort(NamedTuple):
    """None leaves a setting at its default."""

    target: float | None = None
    ef: int | None = None


class Graph:
    """Searches of the copy or of the pages."""

    def __init__(self, name: str, session: Postgres, queries: Matrix, truths: dict[Shape, Ids]) -> None:
        self.name, self.session, self.truths = name, session, truths
        self.queries = list(map(encode, queries))
        self.recalls = cache(self.recall_of_each_query)

    def use(self, effort: Effort, k: int = 10) -> tuple[int | None, float | None]:
        """Returns the index's ef_search, which is None for an exact search, and its expected recall if it has a curve."""
        self.session.run(
            f"SET hnsw.use_copy = {self.name == 'copy'}; SET hnsw.ef_search = {effort.ef or 'DEFAULT'};"
            f"SET hnsw.target_recall = {effort.target or 'DEFAULT'}"
        )
        stats = self.session.value(f"SELECT to_json(s) FROM hnsw_recall_stats('nearest', {k}) s")
        if not stats["graph"].endswith(self.name):
            raise SystemExit(f"searches would not use the {self.name}: {stats}")
        return stats["ef_search"], stats["expected_recall"]

    def search(self, effort: Effort, shape: Shape, count: int) -> tuple[float, Ids]:
        """Returns the CPU microseconds per query, and the ids."""
        ef, _ = self.use(effort, shape.k)
        sql = self.session.nearest(where(shape.one_in), k=shape.k)
        seconds, found = self.session.repeat(sql, self.queries[: count if ef else EXACT_QUERIES])
        return seconds / len(found) * 1e6, found

    def recall_of_each_query(self, effort: Effort, shape: Shape) -> list[float]:
        _, found = self.search(effort, shape, len(self.queries))
        return [len(set(own) & set(true)) / shape.k for own, true in zip(found, self.truths[shape], strict=False)]

    def least_effort(self, target: float) -> Effort:
        step = bisect.bisect_left(EFS, target, key=lambda ef: fmean(self.recalls(Effort(ef=ef), PLAIN)))
        return Effort(ef=EFS[step]) if step < len(EFS) else Effort(target=1)

    def microseconds(self, efforts: Sequence[Effort], rounds: int) -> list[float]:
        """The efforts take turns on one core, and each one's best round counts."""
        cores = os.sched_getaffinity(0)
        self.session.pin({min(cores)})
        times = [[self.search(effort, PLAIN, TIMED_QUERIES)[0] for effort in efforts] for _ in range(rounds)]
        self.session.pin(cores)
        return [min(own) for own in zip(*times, strict=True)]


Goals = defaultdict[tuple[str, str], list[float]]  # all values of a measure, by its name and unit


def measure_target(graph: Graph, target: float | None, options: argparse.Namespace, goals: Goals) -> None:
    effort, wanted = Effort(target), target or DEFAULT_TARGET
    ef, expected = graph.use(effort)
    if expected is None:
        raise SystemExit(f"the {graph.name} got no curve")
    row = f"{graph.name}, {target or 'default'}, ef {ef or 'exact'}"
    say(row)
    record("vecext", f"{row}: recall expected", expected)
    for shape in graph.truths:
        recall = fmean(graph.recalls(effort, shape))
        record("vecext", f"{row}: {shape.name}", recall)
        goals[f"shortfall of {shape.name}", ""].append(max(0, wanted - recall))
    poor = 100 * fmean(2 * recall <= 1 for recall in graph.recalls(effort, PLAIN))
    record("vecext", f"{row}: poor queries", poor, "%")
    if not target:
        goals["share of poor queries, by default", "%"].append(poor)
    if "cpu" in options.parts:
        by_hand = graph.least_effort(wanted)
        own, least = graph.microseconds((effort, by_hand), options.rounds)
        record("vecext", f"{row}: CPU per query", own, "us")
        record("vecext", f"{row}: ef_search by hand", by_hand.ef or "exact")
        record("vecext", f"{row}: CPU : by hand", own / least)
        goals[f"CPU : by hand, {'with a target' if target else 'by default'}", ""].append(own / least)


def measure_first_searches(graph: Graph) -> None:
    """A reused index may have its curves already."""
    ef, expected = graph.use(Effort())
    if expected is None:
        row = f"{graph.name}, default without a curve, ef {ef}"
        say(row)
        record("vecext", f"{row}: {PLAIN.name}", fmean(graph.recall_of_each_query(Effort(), PLAIN)))


def measure_estimate(graph: Graph, goals: Goals) -> None:
    say(f"{graph.name}, hnsw_recall")
    graph.use(Effort())
    estimate = graph.session.value(f"SELECT hnsw_recall('nearest', {len(graph.queries)})")
    record("vecext", f"{graph.name}, default: hnsw_recall", estimate)
    goals["error of hnsw_recall", ""].append(abs(estimate - fmean(graph.recalls(Effort(), PLAIN))))


def build(session: Postgres, base: Matrix, options: argparse.Namespace) -> float | None:
    """Returns the CPU seconds, or None if the server has kept the index."""
    if session.value("SELECT to_regclass('nearest')"):
        return None
    say("loading and building")
    session.load(base)
    building = session.build(options.index)
    record("vecext", "build CPU", building, "s")
    return building


def measure_curves(session: Postgres, building: float | None) -> None:
    say("measuring")
    measuring = session.cpu_seconds_of("SELECT hnsw_measure('nearest')")
    record("vecext", "hnsw_measure CPU", measuring, "s")
    if building:
        record("vecext", "CPU, hnsw_measure : build", measuring / building)


def true_rows(base: Matrix, queries: Matrix, shapes: Sequence[Shape]) -> dict[Shape, Ids]:
    """One exact search serves all limits. Rows that tie with the last one count too."""
    most = max(shape.k for shape in shapes) + MOST_TIES
    nearest = cache(lambda one_in: exact_neighbours(base, queries, min(most, len(base) // one_in), one_in))

    def first(k: int, query: Matrix, ids: Sequence[int]) -> list[int]:
        distances = ((base[list(ids)] - query) ** 2).sum(axis=1)
        return list(compress(ids, distances <= sorted(distances)[k - 1] * (1 + 1e-6)))

    return {shape: list(map(partial(first, shape.k), queries, nearest(shape.one_in))) for shape in shapes}


def measure(base: Matrix, queries: Matrix, options: argparse.Namespace) -> None:
    if len(base) < FEWEST_ROWS:
        raise SystemExit(f"recall-SET needs at least {FEWEST_ROWS} rows, but the set has {len(base)}")
    session = Postgres(options.metric, "SET max_parallel_maintenance_workers = 0; SET enable_seqscan = off")
    building = build(session, base, options)
    if "copy" in options.graphs:
        session.run("SELECT hnsw_prewarm('nearest')")
    shapes = [PLAIN, *(shape for part in options.parts for shape in FURTHER_SHAPES.get(part, ()))]
    truths = true_rows(base, queries, shapes)
    goals: Goals = defaultdict(list)
    graphs = [Graph(name, session, queries, truths) for name in options.graphs]
    for graph in graphs:
        measure_first_searches(graph)
    measure_curves(session, building)
    for graph in graphs:
        for target in options.targets:
            measure_target(graph, target, options, goals)
        if "hnsw_recall" in options.parts:
            measure_estimate(graph, goals)
    for (name, unit), values in goals.items():
        record("vecext", f"largest {name}", max(values), unit)


def some_of(known: Sequence[str], words: str) -> Sequence[str]:
    for word in words.split():
        if word not in (*known, "none"):
            raise argparse.ArgumentTypeError(f"{word} is not one of {', '.join(known)}")
    return [word for word in known if not words or word in words.split()]


def targets(words: str) -> list[float | None]:
    chosen = [None if word == "default" else float(word) for word in words.split()]
    if not all(target is None or 0 < target <= 1 for target in chosen):
        raise argparse.ArgumentTypeError(f"targets must be above 0 and at most 1: {words}")
    return chosen or [None, 0.9, 0.95, 0.99]


if __name__ == "__main__":
    choices = {"graphs": partial(some_of, GRAPHS), "parts": partial(some_of, PARTS)}
    measure(*read_arguments(__doc__, {"index": str, "targets": targets, **choices}))
