"""A burst of inserts into an indexed table of vecext, while another session searches."""

import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from itertools import cycle, islice
from statistics import fmean

import psycopg
from comparison import Comparison
from matrices import Matrix
from server import OWNERS, Server
from systems import Postgres, encode, literal

from bench.harness.table import BINARY, ids_of
from bench.report.records import record

ROWS = ("burst",)
INDEXED_SHARE = 0.15
WRITERS = 4
ROWS_PER_STATEMENT = 100
FILTERS = {"searches": "", "searches of 10 %": f"WHERE owner < {OWNERS // 10}"}
QUERIES_PER_SAMPLE = 10
QUIET_SAMPLES = 20
PAUSE_SECONDS = 0.1


def insert(base: Matrix, firsts: range) -> None:
    with psycopg.connect(autocommit=True) as connection:
        for first in firsts:
            values = list(map(encode, base[first : first + ROWS_PER_STATEMENT]))
            sql = "INSERT INTO items (id, v) VALUES " + ",".join(f"({first + i}, ${i + 1})" for i in range(len(values)))
            ids_of(connection.pgconn.exec_params(sql.encode(), values, None, [BINARY] * len(values)))


def merge() -> None:
    with psycopg.connect(autocommit=True) as connection:
        connection.execute("SELECT hnsw_merge('nearest')")


class Samples:
    """The CPU seconds per query of the searching backend alone, by filter."""

    def __init__(self, server: Server, queries: Matrix) -> None:
        self.server, self.literals = server, cycle(list(map(literal, queries)))
        self.seconds: dict[str, list[float]] = defaultdict(list)

    def take(self) -> None:
        time.sleep(PAUSE_SECONDS)
        for name, clauses in FILTERS.items():
            start = Postgres.cpu_seconds(self.server)
            self.server.ask(list(islice(self.literals, QUERIES_PER_SAMPLE)), clauses)
            self.seconds[name].append((Postgres.cpu_seconds(self.server) - start) / QUERIES_PER_SAMPLE)


def write_and_search(server: Server, base: Matrix, samples: Samples) -> float:
    """Returns the CPU seconds of all processes but the searching backend, until no row is pending."""
    firsts, most_pending = range(server.rows, len(base), ROWS_PER_STATEMENT), 0
    start = server.cpu_seconds() - Postgres.cpu_seconds(server)
    with ThreadPoolExecutor(WRITERS) as pool:
        writers = [pool.submit(insert, base, firsts[i::WRITERS]) for i in range(WRITERS)]
        while not samples.seconds or not all(writer.done() for writer in writers):
            samples.take()
            most_pending = max(most_pending, server.value("SELECT hnsw_pending_rows('nearest')"))
        for writer in writers:
            writer.result()
        merging = pool.submit(merge)
        while not merging.done():
            samples.take()
        merging.result()
    record(server.name, "burst: most pending rows", most_pending)
    return float(server.cpu_seconds() - Postgres.cpu_seconds(server) - start)


def measure(comparison: Comparison, _rows: list[str]) -> None:
    server, base = comparison.servers[0], comparison.base
    server.fill(base[: int(len(base) * INDEXED_SHARE)])
    server.run("CREATE INDEX ON items (owner)")
    server.build(comparison.graph)
    server.prewarm()
    busy, quiet = Samples(server, comparison.queries), Samples(server, comparison.queries)
    writing = write_and_search(server, base, busy)
    server.run("VACUUM ANALYZE items")
    record(server.name, "burst: CPU of inserts and merges", writing, "s")
    record(server.name, "burst: CPU of inserts and merges : build", writing / server.build(comparison.graph))
    server.prewarm()
    for _ in range(QUIET_SAMPLES):
        quiet.take()
    for name, seconds in busy.seconds.items():
        usual = fmean(quiet.seconds[name])
        record(server.name, f"burst: quiet {name}, CPU per query", usual * 1e6, "us")
        record(server.name, f"burst: {name}, mean : quiet", fmean(seconds) / usual)
        record(server.name, f"burst: {name}, worst sample : quiet", max(seconds) / usual)
    server.run("DROP TABLE items")
