"""Measures builds and searches beside pgvector, for `bench/run pgvector-SET`.

Prints the records of bench/report/records.h. All times are CPU times, so the machine need not be idle.
"""

import argparse
from collections.abc import Mapping
from pathlib import Path

from matrices import Matrix, normalized, read_matrix
from systems import ONE_INS, Postgres, Request
from turns import RECALLS, Turns, cost_at

from bench.report.records import record, say

OURS, PAGES, PGVECTOR, SORT = "vecext", "pages", "pgvector", "pgvector, sort"
SMALL_LAYOUT = "layout = compact, exact = heap"
FILTERED_QUERIES = 250  # the slower of pgvector's two plans takes long


def build(name: str, system: Postgres, options: str, label: str = "") -> None:
    say(f"{name}: building with {options}")
    system.run("SET max_parallel_maintenance_workers = 0")  # the time of other processes would not be counted
    record(name, f"{label}build CPU", system.build(options), "s")
    record(name, f"{label}index size", system.megabytes(), "MB")


def compare(turns: Turns, systems: Mapping[str, Postgres], wanted: float, label: str = "", one_in: int = 1) -> None:
    """Times the two settings of each system that lie around the recall."""
    say(f"{label}searches at recall {wanted}")
    efs = {name: turns.efs_up_to(system, wanted, one_in)[-2:] for name, system in systems.items()}
    points = turns.in_turns({(name, Request(ef, one_in=one_in)): systems[name] for name in systems for ef in efs[name]})
    for name in systems:
        curve = [points[name, Request(ef, one_in=one_in)] for ef in efs[name]]
        for ef, point in zip(efs[name], curve, strict=True):
            record(name, f"{label}ef {ef}: recall@10", point.recall)
            record(name, f"{label}ef {ef}: CPU per query", point.microseconds, "us")
        if (cost := cost_at(curve, wanted)) is not None:
            record(name, f"{label}CPU per query at recall {wanted}", cost, "us")


def measure(base: Matrix, queries: Matrix, options: argparse.Namespace) -> None:
    ours, pages = (Postgres(options.metric, f"SET hnsw.use_copy = {use}") for use in ("on", "off"))
    theirs, sort = (
        Postgres(options.metric, f"SET enable_{plan} = off", options.server) for plan in ("sort", "indexscan")
    )
    ours.load(base)
    theirs.load(base, "vector")
    build(OURS, ours, options.graph)
    build(PGVECTOR, theirs, options.graph)
    ours.run("SELECT hnsw_prewarm('nearest')")
    record(OURS, "size of the copy", ours.packed_megabytes(), "MB")

    systems, sessions = {OURS: ours, PGVECTOR: theirs, PAGES: pages}, (ours, theirs, pages, sort)
    turns, fewer = (Turns(base, some, options.rounds, sessions) for some in (queries, queries[:FILTERED_QUERIES]))
    for wanted in RECALLS:
        compare(turns, systems, wanted)
    theirs.run("SET hnsw.iterative_scan = relaxed_order")
    for one_in in ONE_INS:
        compare(fewer, systems | {SORT: sort}, min(RECALLS), f"{100 // one_in} % match, ", one_in)
    theirs.run("RESET hnsw.iterative_scan")
    build(OURS, ours, f"{options.graph}, {SMALL_LAYOUT}", "small layout, ")
    compare(turns, {OURS: ours, PGVECTOR: theirs}, min(RECALLS), "small layout, ")
    for system in (ours, theirs):
        system.run("DROP TABLE items")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for option in ("--base", "--queries"):
        parser.add_argument(option, type=Path, required=True)
    for option in ("--metric", "--graph", "--server"):
        parser.add_argument(option, required=True)
    parser.add_argument("--rounds", type=int, required=True)
    options = parser.parse_args()
    base, queries = read_matrix(options.base), read_matrix(options.queries)
    if options.metric == "cosine":  # the ground truth is by Euclidean distance
        base, queries = normalized(base), normalized(queries)
    measure(base, queries, options)


if __name__ == "__main__":
    main()
