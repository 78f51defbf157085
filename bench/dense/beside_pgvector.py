"""Measures builds, searches and inserts beside pgvector, for `bench/run pgvector-SET`.

Prints the records of bench/report/records.h. All times are CPU times, so the machine need not be idle.
"""

import argparse

from arguments import read_arguments
from matrices import Matrix
from systems import ONE_INS, Postgres, Request, Unprepared, encode
from turns import RECALLS, Searches, Turns, compare, mean

from bench.report.records import record, say

OURS, PAGES, PGVECTOR, SORT = "vecext", "pages", "pgvector", "pgvector, sort"
SMALL_LAYOUT = "layout = compact, exact = heap"
PARTS = ("filters", "small", "inserts")
FILTERED_QUERIES = 250  # the slower of pgvector's two plans takes long
INSERTED_ROWS, INSERT_TURNS = 4000, 4


def build(name: str, system: Postgres, options: str, label: str = "") -> None:
    say(f"{name}: building with {options}")
    system.run("SET max_parallel_maintenance_workers = 0")  # the time of other processes would not be counted
    record(name, f"{label}build CPU", system.build(options), "s")
    record(name, f"{label}index size", system.megabytes(), "MB")


def search_by_default(turns: Turns, ours: Postgres, theirs: Postgres) -> None:
    """The curve is measured here, as a worker would do it on a server with default settings."""
    say("searches with default settings")
    record(OURS, "hnsw_measure CPU", ours.cpu_seconds_of("SELECT hnsw_measure('nearest')"), "s")
    cells = {(OURS, Request(0)): Unprepared(ours), (PGVECTOR, Request(0)): Unprepared(theirs)}
    for (name, _), point in turns.in_turns(cells, mean).items():
        record(name, "defaults, unprepared: recall@10", point.recall)
        record(name, "defaults, unprepared: CPU per query", point.microseconds, "us")


def insert(ours: Postgres, theirs: Postgres, base: Matrix) -> None:
    """Copies in points between two rows. The session merges them itself, so that this time counts."""
    say("inserting")
    rows = (0.7 * base[:INSERTED_ROWS] + 0.3 * base[::-1][:INSERTED_ROWS]).astype(base.dtype)
    systems = {OURS: ours, PGVECTOR: theirs}
    before = {name: system.cpu_seconds() for name, system in systems.items()}
    for turn in range(INSERT_TURNS):
        for system in systems.values():
            system.copy(map(encode, rows[turn::INSERT_TURNS]))
        ours.run("SELECT hnsw_merge('nearest')")
    for name, system in systems.items():
        record(name, "insert and merge: CPU per row", (system.cpu_seconds() - before[name]) / len(rows) * 1e6, "us")


def measure(base: Matrix, queries: Matrix, options: argparse.Namespace) -> None:
    parts = options.parts or PARTS
    if unknown := set(parts) - {*PARTS, "none"}:
        raise SystemExit(f'unknown part "{min(unknown)}" in ONLY; the parts are: {" ".join(PARTS)}')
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
    unprepared = Searches({name: Unprepared(system) for name, system in systems.items()}, min(RECALLS), "unprepared, ")
    compare(turns, *(Searches(systems, wanted) for wanted in RECALLS), unprepared)
    search_by_default(turns, ours, theirs)
    if "filters" in parts:
        theirs.run("SET hnsw.iterative_scan = relaxed_order")
        with_sort = systems | {SORT: sort}
        compare(fewer, *(Searches(with_sort, min(RECALLS), f"{100 // n} % match, ", n) for n in ONE_INS))
        theirs.run("RESET hnsw.iterative_scan")
    if "small" in parts:
        build(OURS, ours, f"{options.graph}, {SMALL_LAYOUT}", "small layout, ")
        ours.run("SELECT hnsw_prewarm('nearest')")
        compare(turns, Searches({OURS: ours, PGVECTOR: theirs}, min(RECALLS), "small layout, "))
    if "inserts" in parts:
        ours.build(f"{options.graph}, pending_limit = {INSERTED_ROWS}")
        ours.run("SELECT hnsw_prewarm('nearest')")
        insert(ours, theirs, base)
    for system in (ours, theirs):
        system.run("DROP TABLE items")


if __name__ == "__main__":
    measure(*read_arguments(__doc__, {"graph": str, "server": str, "parts": str.split}))
