"""The passages as a PostgreSQL table, in the database that the PG* variables name."""

import os
import struct
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

import psycopg
from passages import VOCABULARY, Vector
from psycopg.adapt import Dumper

COPY_HEADER, COPY_TRAILER = b"PGCOPY\n\xff\r\n\0" + bytes(8), b"\xff\xff"


class UntypedBytes(Dumper):  # type: ignore[misc, unused-ignore]
    """Sends bytes as the binary form of whatever type the statement expects."""

    format = psycopg.pq.Format.BINARY

    def dump(self, value: bytes) -> bytes:
        return value


def encode(vector: Vector) -> bytes:
    indices, values = vector
    header = struct.pack(">3i", VOCABULARY, len(indices), 0)
    return b"".join((header, indices.astype(">u4").tobytes(), values.astype(">f4").tobytes()))


def nearest_sql(one_in: int, query: str) -> str:
    where = f"WHERE mod{one_in} = 0" if one_in > 1 else ""
    return f"SELECT id, words <#> {query} AS distance FROM passages {where} ORDER BY distance LIMIT 10"


class Table:
    def __init__(self) -> None:
        self.connection = psycopg.connect(autocommit=True)
        self.connection.adapters.register_dumper(bytes, UntypedBytes)
        self.pid: int = self.connection.info.backend_pid
        self.rows = 0
        self.run("SET synchronous_commit = off; SET max_parallel_workers_per_gather = 0")
        self.run("CREATE EXTENSION IF NOT EXISTS vecext")
        self.run(f"CREATE TABLE passages (id int, mod10 int, mod100 int, words sparsevec({VOCABULARY}))")

    def run(self, sql: str) -> None:
        self.connection.execute(sql)

    def value(self, sql: str, *parameters: object) -> Any:
        return self.connection.execute(sql, parameters).fetchall()[0][0]

    def cpu_seconds(self) -> float:
        return int(Path(f"/proc/{self.pid}/schedstat").read_text().split()[0]) / 1e9

    def wal_bytes(self) -> int:
        return int(self.value("SELECT pg_current_wal_insert_lsn() - '0/0'"))

    def insert(self, vectors: Sequence[Vector]) -> None:
        parts = [COPY_HEADER]
        for row, words in enumerate(map(encode, vectors), self.rows):
            parts += struct.pack(">h7i", 4, 4, row, 4, row % 10, 4, row % 100, len(words)), words
        with self.connection.cursor().copy("COPY passages FROM STDIN (FORMAT binary)") as copy:
            copy.write(b"".join([*parts, COPY_TRAILER]))
        self.rows += len(vectors)

    def prepare(self, query: Vector, one_in: int) -> Callable[[], list[float]]:
        """Returns a search for the ten best scores among one row in `one_in`."""
        sql, words = nearest_sql(one_in, "%(words)b::sparsevec"), {"words": encode(query)}
        return lambda: [-row[1] for row in self.connection.execute(sql, words, prepare=True, binary=True)]

    @contextmanager
    def searching_on(self, cores: set[int], queries: Sequence[Vector]) -> Iterator[None]:
        """Keeps a backend searching on each of these cores."""
        self.run("CREATE TABLE queries (query sparsevec)")
        self.connection.cursor().executemany("INSERT INTO queries VALUES (%b)", [[encode(each)] for each in queries])
        loop = f"""DO $$ DECLARE q sparsevec; BEGIN LOOP
            FOR q IN SELECT query FROM queries ORDER BY random() LOOP PERFORM FROM ({nearest_sql(1, "q")}) s; END LOOP;
        END LOOP; END $$"""
        with ExitStack() as stack:
            for core in cores:
                other = psycopg.connect(autocommit=True)
                stack.callback(other.close)
                stack.callback(self.value, "SELECT pg_terminate_backend(%s, 10000)", other.info.backend_pid)
                os.sched_setaffinity(other.info.backend_pid, {core})
                other.pgconn.send_query(loop.encode())
            yield
            running = self.value("SELECT count(*) FROM pg_stat_activity WHERE state = 'active' AND query = %s", loop)
            if running != len(cores):
                raise RuntimeError("a background search has failed")
        self.run("DROP TABLE queries")

    def vacuum(self) -> float:
        """Returns the seconds spent on the table's indexes, sampled from the progress view."""
        sql = "SELECT FROM pg_stat_progress_vacuum WHERE relid = 'passages'::regclass AND phase ~ 'indexes'"
        seconds = 0.0
        with psycopg.connect(autocommit=True) as watcher, ThreadPoolExecutor(1) as pool:
            vacuum = pool.submit(self.run, "VACUUM passages")
            while not vacuum.done():
                start = time.perf_counter()
                time.sleep(0.005)
                if watcher.execute(sql).rowcount > 0:
                    seconds += time.perf_counter() - start
            vacuum.result()
        return seconds
