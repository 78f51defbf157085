"""Measures builds, and the searches and merges of their graphs, for `bench/run build-SET`.

Prints the records of bench/report/records.h. CPU times are the backend's. Elapsed times need an idle machine.
"""

import argparse
import time

from arguments import read_arguments
from matrices import Matrix
from systems import Postgres, encode
from turns import RECALLS, Searches, Turns, compare

from bench.report.records import record, say

ONE_THREAD = "SET max_parallel_maintenance_workers = 0; RESET maintenance_work_mem"
NO_WORKER = "pending_limit = 1000000"


def timed_build(system: Postgres, graph: str, rounds: int, setting: str = ONE_THREAD) -> tuple[float, float]:
    """The least CPU time and elapsed time, in seconds."""
    system.run(setting)
    times = []
    for _ in range(rounds):
        system.run("DROP INDEX IF EXISTS nearest")
        start = time.monotonic()
        times.append((system.build(graph), time.monotonic() - start))
    system.run(ONE_THREAD)
    return min(cpu for cpu, _ in times), min(elapsed for _, elapsed in times)


def vary_build(system: Postgres, base: Matrix, graph: str, rounds: int) -> None:
    say("vecext: building")
    system.load(base[::10])
    tenth, _ = timed_build(system, graph, rounds)
    system.load(base)
    cpu, elapsed = timed_build(system, graph, rounds)
    record("vecext", "build CPU", cpu, "s")
    record("vecext", "CPU per row : a tenth of the rows", cpu / tenth / 10)
    _, with_two = timed_build(system, graph, rounds, "SET max_parallel_maintenance_workers = 1")
    record("vecext", "elapsed time, two threads : one", with_two / elapsed)
    in_files, _ = timed_build(system, graph, rounds, "SET maintenance_work_mem = '64MB'")
    record("vecext", "CPU, 64 MB : ample memory", in_files / cpu)


def merge(name: str, system: Postgres, rows: Matrix, label: str) -> None:
    say(f"{name}: {label}")
    system.copy(map(encode, rows))
    wal = system.wal_bytes()
    record(name, f"{label}: CPU per row", system.cpu_seconds_of("SELECT hnsw_merge('nearest')") / len(rows) * 1e6, "us")
    record(name, f"{label}: WAL per row", (system.wal_bytes() - wal) / len(rows) / 1e3, "kB")


def search(turns: Turns, systems: dict[str, Postgres], label: str) -> None:
    for system in systems.values():
        system.run("VACUUM ANALYZE items")
        system.run("SELECT hnsw_prewarm('nearest')")
    compare(turns, *(Searches(systems, wanted, label) for wanted in RECALLS))


def measure(base: Matrix, queries: Matrix, options: argparse.Namespace) -> None:
    servers = {"vecext": ""} | ({"before": options.before} if options.before else {})
    systems = {name: Postgres(options.metric, conninfo=server) for name, server in servers.items()}
    graph = f"{options.graph}, {NO_WORKER}"
    vary_build(systems["vecext"], base, graph, options.rounds)
    if options.before:
        systems["before"].load(base)
        record("before", "build CPU", timed_build(systems["before"], graph, 1)[0], "s")
    if options.pgvector:
        peer = Postgres(options.metric, ONE_THREAD, options.pgvector)
        peer.load(base, "vector")
        record("pgvector", "build CPU", peer.build(options.graph), "s")
        peer.run("DROP TABLE items")

    turns = Turns(base, queries, 3 * options.rounds, list(systems.values()))
    search(turns, systems, "")
    compare(turns, Searches(systems, min(RECALLS), "10 % match, ", 10))
    for name, system in systems.items():
        merge(name, system, queries, "first merge")
        system.load(base[:0])
        system.build(graph)
        merge(name, system, base, "merge of all rows")
    search(turns, systems, "merged, ")
    for system in systems.values():
        system.run("DROP TABLE items")


if __name__ == "__main__":
    measure(*read_arguments(__doc__, {"graph": str, "before": str, "pgvector": str}))
