"""The PostgreSQL table of the Python benchmarks: `items (id, v)`, with the index `nearest` on `v`.

Row i has the id i. A filter of one row in n selects the multiples of n, by the column `mod<n>`.
Values and queries are bytes, in the binary format of their type.
"""

import os
import select
import struct
import time
from collections.abc import Callable, Iterable, Sequence
from typing import Any

import psycopg

BINARY = psycopg.pq.Format.BINARY


def where(one_in: int) -> str:
    return f"WHERE mod{one_in} = 0" if one_in > 1 else ""


def ids_of(result: Any) -> list[int]:
    if result.status not in (psycopg.pq.ExecStatus.TUPLES_OK, psycopg.pq.ExecStatus.COMMAND_OK):
        raise RuntimeError(f"a statement failed: {result.error_message!r}")
    return [int.from_bytes(result.get_value(i, 0)) for i in range(result.ntuples)]


class Table:
    """One session. The server must run on this machine, and by default the PG* variables name it."""

    def __init__(self, conninfo: str = "") -> None:
        self.connection = psycopg.connect(conninfo, autocommit=True)
        self.pid: int = self.connection.info.backend_pid
        self.rows = 0
        self.run("SET synchronous_commit = off; SET max_parallel_workers_per_gather = 0")

    def close(self) -> None:
        self.connection.close()

    def run(self, sql: str) -> None:
        self.connection.execute(sql)

    def value(self, sql: str, *parameters: object) -> Any:
        return self.connection.execute(sql, parameters).fetchall()[0][0]

    def explain(self, sql: str, options: str = "COSTS") -> str:
        return "\n".join(line for (line,) in self.connection.execute(f"EXPLAIN ({options}) {sql}"))

    def add_column(self, definition: str, expression: str) -> None:
        self.run(f"ALTER TABLE items ADD {definition} GENERATED ALWAYS AS ({expression}) STORED")

    def create(self, value_type: str, one_ins: Sequence[int] = (), extension: str = "vecext") -> None:
        columns = "".join(f", mod{n} int GENERATED ALWAYS AS (id % {n}) STORED" for n in one_ins)
        self.run(f"CREATE EXTENSION IF NOT EXISTS {extension}")
        self.run(f"DROP TABLE IF EXISTS items; CREATE TABLE items (id int, v {value_type}{columns})")
        for n in one_ins:
            self.run(f"CREATE INDEX by_mod{n} ON items (mod{n})")
        self.rows = 0

    def copy(self, values: Iterable[bytes]) -> None:
        with self.connection.cursor().copy("COPY items (id, v) FROM STDIN (FORMAT binary)") as copy:
            copy.write(b"PGCOPY\n\xff\r\n\0" + bytes(8))
            for value in values:
                copy.write(struct.pack(">h3i", 2, 4, self.rows, len(value)) + value)
                self.rows += 1
                if self.rows % 64 == 0:
                    self.flush()
            copy.write(b"\xff\xff")

    def flush(self) -> None:
        """Call it during a COPY: libpq moves its whole backlog for each piece that it sends."""
        while self.connection.pgconn.flush():
            select.select([], [self.connection], [])

    def index(self, definition: str) -> float:
        """Replaces the index, and returns the CPU seconds of its build."""
        self.run("DROP INDEX IF EXISTS nearest")
        return self.cpu_seconds_of(f"CREATE INDEX nearest ON items USING {definition}")

    def repeat(self, sql: str, queries: Iterable[bytes]) -> tuple[float, list[list[int]]]:
        """Returns the CPU seconds and the ids. It calls libpq directly, so that little runs between two statements."""
        libpq, values = self.connection.pgconn, [[query] for query in queries]
        libpq.prepare(b"", sql.encode())
        start = self.cpu_seconds()
        results = [libpq.exec_prepared(b"", value, [BINARY], BINARY) for value in values]
        return self.cpu_seconds() - start, list(map(ids_of, results))

    def scoring(self, sql: str, query: object) -> Callable[[], list[float]]:
        """Returns a search for scores. The statement takes `query`, and selects ids and negated scores."""
        return lambda: [-row[1] for row in self.connection.execute(sql, {"query": query}, prepare=True, binary=True)]

    def cpu_seconds(self) -> float:
        """Of all the backend's threads. The clock is the one that clock_getcpuclockid() returns on Linux."""
        return time.clock_gettime(~self.pid << 3 | 2)

    def cpu_seconds_of(self, sql: str) -> float:
        start = self.cpu_seconds()
        self.run(sql)
        return self.cpu_seconds() - start

    def megabytes(self, relation: str = "nearest") -> float:
        return int(self.value("SELECT pg_relation_size(%s)", relation)) / 1e6

    def wal_bytes(self) -> int:
        return int(self.value("SELECT pg_current_wal_insert_lsn() - '0/0'"))

    def pin(self, cores: set[int]) -> None:
        """Moves the backend and all threads of this process, which include those of a peer's library."""
        for task in (self.pid, *map(int, os.listdir("/proc/self/task"))):
            os.sched_setaffinity(task, cores)
