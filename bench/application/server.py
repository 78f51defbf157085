"""A server as an application uses it: unprepared statements, vectors as text, and default settings."""

import os
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from pathlib import Path

import psycopg
from matrices import Ids, Matrix
from systems import Postgres, encode

from bench.report.records import say

ROWS_PER_DOCUMENT = 20
OWNERS = 500


def process_status(pid: int) -> list[str]:
    """The fields of /proc/PID/stat that follow the program's name."""
    return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()


class Server(Postgres):
    """One session. `name` is vecext or pgvector."""

    def __init__(self, name: str, metric: str, conninfo: str = "") -> None:
        super().__init__(metric, "RESET ALL", conninfo)
        self.name, self.conninfo = name, conninfo
        self.postmaster = int(process_status(self.pid)[1])
        self.run(f"CREATE EXTENSION IF NOT EXISTS {'vector' if name == 'pgvector' else name}")

    def children(self) -> list[int]:
        pids = []
        for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
            with suppress(OSError):  # it has ended
                if int(process_status(pid)[1]) == self.postmaster:
                    pids.append(pid)
        return pids

    def cpu_seconds(self) -> float:
        """Of all the server's processes. The sum of those that have ended is rounded to clock ticks."""
        while True:
            children = self.children()
            ended = sum(map(int, process_status(self.postmaster)[13:15])) / os.sysconf("SC_CLK_TCK")
            # A child that ends meanwhile could count twice, so its missing clock starts another try.
            with suppress(OSError):
                return ended + sum(time.clock_gettime(~pid << 3 | 2) for pid in (self.postmaster, *children))

    def timed(self, work: Callable[[], Ids]) -> tuple[float, Ids]:
        start, found = self.cpu_seconds(), work()
        return self.cpu_seconds() - start, found

    def fill(self, base: Matrix, partitions: int = 0) -> None:
        """Replaces the table. It has no index yet."""
        say(f"loading {len(base)} rows for {self.name}")
        self.run(f"""
            DROP TABLE IF EXISTS items;
            CREATE TABLE items (id int, v vector({base.shape[1]})) {"PARTITION BY HASH (id)" if partitions else ""}""")
        self.add_column("document int", f"id / {ROWS_PER_DOCUMENT}")
        self.add_column("owner int", f"id / {ROWS_PER_DOCUMENT} % {OWNERS}")
        self.add_column("body text", "repeat(md5(id::text), 2)")
        for i in range(partitions):
            self.run(f"CREATE TABLE items_{i} PARTITION OF items FOR VALUES WITH (MODULUS {partitions}, REMAINDER {i})")
        self.rows = 0
        self.copy(map(encode, base))
        self.run("VACUUM ANALYZE items")

    def sum_over_indexes(self, expression: str) -> int:
        """`expression` takes the `oid` of the index, or of each partition's index."""
        leaves = "relkind = 'i' AND 'nearest'::regclass IN (oid, pg_partition_root(oid))"
        return int(self.value(f"SELECT coalesce(sum({expression}), 0) FROM pg_class WHERE {leaves}"))

    def prewarm(self) -> None:
        if self.name == "vecext":
            self.sum_over_indexes("hnsw_prewarm(oid)")

    def statement(self, query: str, clauses: str = "") -> str:
        return f"SELECT id, body, v {self.operator()} {query} FROM items {clauses} ORDER BY 3 LIMIT 10"

    def ask(self, queries: Sequence[str], clauses: str = "") -> Ids:
        results = (self.connection.execute(self.statement(query, clauses), prepare=False) for query in queries)
        return [[row[0] for row in result] for result in results]

    def ask_in_new_connections(self, queries: Sequence[str]) -> Ids:
        found = []
        for query in queries:
            with psycopg.connect(self.conninfo, autocommit=True) as connection:
                found.append([row[0] for row in connection.execute(self.statement(query))])
        return found
