"""A table of 100 partitions: building their indexes, searching all of them, and the memory of their copies."""

import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext

from comparison import Comparison
from server import Server

from bench.report.records import record

PARTITIONS = 100
ROWS = ("partitions-build", "partitions-search", "partitions-memory")


@contextmanager
def busy_cores() -> Iterator[None]:
    loop = f"import os\nwhile os.getppid() == {os.getpid()}: pass"
    spinners = [subprocess.Popen([sys.executable, "-c", loop]) for _ in os.sched_getaffinity(0)]
    try:
        yield
    finally:
        for spinner in spinners:
            spinner.kill()
            spinner.wait()


def copy_megabytes(server: Server) -> float:
    server.prewarm()
    return float(server.sum_over_indexes("(hnsw_copy_stats(oid)).bytes") / 1e6)


def measure_memory(comparison: Comparison) -> None:
    server = comparison.servers[0]
    partitioned = copy_megabytes(server)
    server.fill(comparison.base)
    server.build(comparison.graph)
    record(server.name, "partitions-memory: copies", partitioned, "MB")
    if whole := copy_megabytes(server):  # a small index gets no copy
        record(server.name, "partitions-memory: copies : unpartitioned", partitioned / whole)


def measure(comparison: Comparison, rows: list[str]) -> None:
    servers = comparison.servers[:1] if rows == ["partitions-memory"] else comparison.servers
    for server in servers:
        server.fill(comparison.base, PARTITIONS)
        with busy_cores() if "partitions-build" in rows else nullcontext():
            seconds = server.build(comparison.graph)
        if "partitions-build" in rows:
            record(server.name, "partitions-build: CPU", seconds, "s")
        server.prewarm()
    if "partitions-search" in rows:
        comparison.measure("partitions-search", Server.ask)
    if "partitions-memory" in rows:
        measure_memory(comparison)
    for server in servers:
        server.run("DROP TABLE items")
