"""Follows one index through its build, searches, a deletion and inserts, for `bench/run life-SET`.

Prints the records of bench/report/records.h. All work runs in one backend, whose CPU time counts.
"""

import argparse
from collections.abc import Callable, Mapping
from functools import partial

from arguments import read_arguments
from matrices import Matrix
from systems import ONE_INS, Postgres, Request, encode
from turns import Turns

from bench.report.records import record, say

DEFAULT_EF = 40
FILTERED_QUERIES = 200
SETTINGS = "SET max_parallel_maintenance_workers = 0"


def build(name: str, system: Postgres, base: Matrix, options: str) -> None:
    say(f"{name}: loading and building")
    system.load(base)
    record(name, "build CPU", system.build(options), "s")
    system.run("CHECKPOINT")
    system.run("VACUUM items")  # or the measured one would mark the whole table as visible
    record(name, "index : vectors", system.megabytes() * 1e6 / base.nbytes)
    record(name, "hnsw_prewarm CPU", system.cpu_seconds_of("SELECT hnsw_prewarm('nearest')"), "s")
    record(name, "copy : vectors", system.value("SELECT bytes FROM hnsw_copy_stats('nearest')") / base.nbytes)


def search(turns: Turns, systems: Mapping[str, Postgres], label: str, one_in: int = 1) -> None:
    say(label)
    request = Request(DEFAULT_EF, one_in=one_in)
    for (name, _), point in turns.in_turns({(name, request): system for name, system in systems.items()}).items():
        record(name, f"{label}: recall@10", point.recall)
        record(name, f"{label}: CPU per query", point.microseconds, "us")


def cost_of(system: Postgres, work: Callable[[], None]) -> tuple[float, int]:
    """CPU seconds and bytes of WAL, after a checkpoint."""
    system.run("CHECKPOINT")
    seconds, wal = system.cpu_seconds(), system.wal_bytes()
    work()
    return system.cpu_seconds() - seconds, system.wal_bytes() - wal


def insert(system: Postgres, rows: Matrix) -> None:
    system.copy(map(encode, rows))
    system.run("SELECT hnsw_merge('nearest')")


def replace_a_tenth(name: str, system: Postgres, base: Matrix) -> None:
    """The same rows come back, so the true neighbours stay the same."""
    say(f"{name}: replacing a tenth")
    count = len(base) // 10
    system.run(f"ALTER INDEX nearest SET (pending_limit = {count + 1}); DELETE FROM items WHERE id < {count}")
    seconds, wal = cost_of(system, partial(system.run, "VACUUM items"))
    record(name, "VACUUM of a tenth: CPU", seconds, "s")
    record(name, "VACUUM of a tenth: WAL", wal / 1e6, "MB")
    system.rows = 0
    seconds, wal = cost_of(system, partial(insert, system, base[:count]))
    record(name, "insert and merge: CPU per row", seconds / count * 1e6, "us")
    record(name, "insert and merge: WAL per row", wal / count / 1e3, "kB")
    record(name, "afterwards, index : vectors", system.megabytes() * 1e6 / base.nbytes)


def measure(base: Matrix, queries: Matrix, options: argparse.Namespace) -> None:
    systems = {"vecext": Postgres(options.metric, SETTINGS)}
    if options.before:
        systems["before"] = Postgres(options.metric, SETTINGS, options.before)
    for name, system in systems.items():
        build(name, system, base, options.index)
    sessions = list(systems.values())
    turns, fewer = (Turns(base, some, options.rounds, sessions) for some in (queries, queries[:FILTERED_QUERIES]))
    for use, label in (("off", "pages, "), ("on", "")):
        for system in sessions:
            system.run(f"SET hnsw.use_copy = {use}")
        search(turns, systems, f"{label}no filter")
        for one_in in ONE_INS:
            search(fewer, systems, f"{label}{100 // one_in} % match", one_in)
    for name, system in systems.items():
        replace_a_tenth(name, system, base)
    search(turns, systems, "afterwards")


if __name__ == "__main__":
    measure(*read_arguments(__doc__, {"index": str, "before": str}))
