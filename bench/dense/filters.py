"""The command of client.py that searches under filters, by Vector Search and by PostgreSQL's other plans.

Each row has two ranks. `spread` is independent of the vectors. `along` follows the direction in which they vary
most, so a range of it is a slab of space. Each query's filter is a range of one rank.
"""

import time
from collections.abc import Iterator
from contextlib import closing
from typing import NamedTuple

import numpy as np
from matrices import Ids, Integers, Matrix, normalized, recall
from systems import encode
from target import Parameters, Round, Statement, Target, share_core
from writes import GRAPH

from bench.report.records import say

PERCENTAGES = (0.01, 0.1, 1, 10, 50)
MAX_QUERIES, AXIS_SAMPLE = 200, 10_000
ROUND_SECONDS = 6
RECALL_TOLERANCE = 0.005
WITHOUT_NODE = ("vecext.enable_filtered_scan = off", "enable_seqscan = off")
BITMAP = (*WITHOUT_NODE, "enable_indexscan = off")
ITERATIVE = (*WITHOUT_NODE, "enable_bitmapscan = off", "enable_sort = off", "hnsw.iterative_scan = strict_order")
# ef_search, max_scan_tuples and scan_mem_multiplier
ITERATIVE_STEPS = (
    (40, 20_000, 1),
    (60, 20_000, 2),
    (80, 20_000, 3),
    (100, 20_000, 4),
    (120, 40_000, 8),
    (160, 70_000, 14),
    (200, 100_000, 20),
    (400, 400_000, 100),
    (1000, 1_000_000, 500),
    (1000, 100_000_000, 1000),
)


class Case(NamedTuple):
    name: str
    column: str
    parameters: list[Parameters]
    truth: Ids

    def run(self, target: Target, rounds: int, *settings: str) -> Round:
        with closing(target.connect(*settings)) as session:
            share_core(session)
            sql = session.nearest(f"WHERE {self.column} BETWEEN $2 AND $3")
            return Statement(session, sql, "vector, int, int").best(self.parameters, rounds, ROUND_SECONDS)

    def recall(self, result: Round) -> float:
        return recall(result.ids, self.truth[: len(result.ids)])

    def measure(self, target: Target, rounds: int, *settings: str) -> Round:
        result = self.run(target, rounds, *settings)
        target.record(f"{self.name}: recall@10", self.recall(result))
        target.record(f"{self.name}: CPU per query", result.microseconds, "us")
        target.record(f"{self.name}: queries per second", result.rate, "1/s")
        return result

    def raise_limits(self, target: Target, min_recall: float, seconds: int) -> tuple[str, ...]:
        """Returns the settings of the first iterative scan that has the recall, or of the last that was tried."""
        deadline, note = time.monotonic() + seconds, ""
        for ef, tuples, memory in ITERATIVE_STEPS:
            limits = (
                f"hnsw.ef_search = {ef}",
                f"hnsw.max_scan_tuples = {tuples}",
                f"hnsw.scan_mem_multiplier = {memory}",
            )
            if self.recall(self.run(target, 0, *ITERATIVE, *limits)) >= min_recall:
                break
            if time.monotonic() > deadline:
                note = f"; gave up after {seconds} s"
                break
        target.record(f"{self.name}: raised to", f"ef {ef}, {tuples} tuples{note}")
        return ITERATIVE + limits


class RankedRows:
    def __init__(self, base: Matrix, queries: Matrix, metric: str) -> None:
        self.base, self.queries = base, queries
        random, rows = np.random.default_rng(1), len(base)
        axis = np.linalg.eigh(np.cov(base[:AXIS_SAMPLE].T))[1][:, -1].astype(np.float32)
        places = base @ axis
        self.ids_by_rank = {"spread": random.permutation(rows), "along": np.argsort(places)}
        query_ranks = np.searchsorted(np.sort(places), queries @ axis)
        self.range_centres = {
            "independent": ("spread", random.integers(rows, size=len(queries))),
            "near the query": ("along", query_ranks),
            "far from it": ("along", np.where(query_ranks < rows // 2, rows, 0)),
        }
        # For each query, these order the rows as their distances do.
        self.scores = -queries @ (normalized(base) if metric == "cosine" else base).T
        if metric == "l2":
            self.scores += np.einsum("ij,ij->i", base, base) / 2

    def load(self, target: Target, options: str) -> None:
        say(f"{target.system}: loading and building")
        session = target.connect()
        session.create(f"vector({self.base.shape[1]})", extension=target.extension)
        session.copy(map(encode, self.base))
        for column, ids in self.ids_by_rank.items():
            ranks = ",".join(map(str, np.argsort(ids)))
            # Unlike an UPDATE, a rewrite leaves no dead rows.
            session.run(f"""
                ALTER TABLE items ADD {column} int;
                ALTER TABLE items ALTER {column} TYPE int USING ('{{{ranks}}}'::int[])[id + 1];
                CREATE INDEX ON items ({column})""")
        session.run("VACUUM ANALYZE items")
        session.build(options)
        target.prewarm(session)
        session.run("CHECKPOINT")

    def cases(self, only: str) -> Iterator[Case]:
        for kind, (column, centres) in self.range_centres.items():
            for percentage in PERCENTAGES:
                if only in (name := f"{kind}, {percentage} %"):
                    yield self.case(name, column, centres, max(1, round(len(self.base) * percentage / 100)))

    def case(self, name: str, column: str, centres: Integers, length: int) -> Case:
        firsts = np.clip(centres - length // 2, 0, len(self.base) - length).tolist()
        parameters: list[Parameters] = []
        truth = []
        for query, scores, first in zip(self.queries, self.scores, firsts, strict=True):
            ids = self.ids_by_rank[column][first : first + length]
            parameters.append([encode(query), first.to_bytes(4), (first + length - 1).to_bytes(4)])
            truth.append(ids[np.argsort(scores[ids])[:10]].tolist())
        return Case(name, column, parameters, truth)


def measure(
    target: Target,
    base: Matrix,
    queries: Matrix,
    options: str = GRAPH,
    pgvector: str = "",
    pgvector_options: str = GRAPH,
    only: str = "",
    rounds: int = 3,
    cell_seconds: int = 60,
) -> None:
    """Replaces the table, and measures each plan under the filters whose names contain `only`."""
    bitmap, iterative = (target._replace(system=f"vecext, {plan}") for plan in ("bitmap and sort", "iterative"))
    peer = target._replace(system="pgvector", server=pgvector)
    rows = RankedRows(base, queries[:MAX_QUERIES], target.metric)
    rows.load(target, options)
    if pgvector:
        rows.load(peer, pgvector_options)
    for case in rows.cases(only):
        say(case.name)
        node = case.measure(target, rounds)
        min_recall = case.recall(node) - RECALL_TOLERANCE
        other = case.measure(bitmap, rounds, *BITMAP)
        scan = case.measure(iterative, rounds, *case.raise_limits(iterative, min_recall, cell_seconds))
        if case.recall(scan) >= min_recall:
            other = min(other, scan)
        target.record(f"{case.name}: CPU, node : better of our other plans", node.microseconds / other.microseconds)
        if pgvector:
            case.measure(peer, rounds, *case.raise_limits(peer, min_recall, cell_seconds))
