"""The passages in PostgreSQL."""

import os
import struct
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager

import psycopg
from passages import VOCABULARY, Vector
from psycopg.adapt import Dumper

from bench.harness.table import BINARY, Table, where

ONE_INS = (10, 100)


class UntypedBytes(Dumper):  # type: ignore[misc, unused-ignore]
    """Sends bytes as the binary form of whatever type the statement expects."""

    format = BINARY

    def dump(self, value: bytes) -> bytes:
        return value


def encode(vector: Vector) -> bytes:
    indices, values = vector
    header = struct.pack(">3i", VOCABULARY, len(indices), 0)
    return b"".join((header, indices.astype(">u4").tobytes(), values.astype(">f4").tobytes()))


def nearest_sql(one_in: int, query: str) -> str:
    return f"SELECT id, v <#> {query} AS distance FROM items {where(one_in)} ORDER BY distance LIMIT 10"


class Postgres(Table):
    def __init__(self) -> None:
        super().__init__()
        self.connection.adapters.register_dumper(bytes, UntypedBytes)
        self.clear()

    def clear(self) -> None:
        self.create(f"sparsevec({VOCABULARY})", ONE_INS)

    def insert(self, vectors: Sequence[Vector]) -> None:
        self.copy(map(encode, vectors))

    def prepare(self, query: Vector, one_in: int) -> Callable[[], list[float]]:
        """Returns a search for the ten best scores among one row in `one_in`."""
        return self.scoring(nearest_sql(one_in, "%(query)b::sparsevec"), encode(query))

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
        sql = "SELECT FROM pg_stat_progress_vacuum WHERE relid = 'items'::regclass AND phase ~ 'indexes'"
        seconds = 0.0
        with psycopg.connect(autocommit=True) as watcher, ThreadPoolExecutor(1) as pool:
            vacuum = pool.submit(self.run, "VACUUM items")
            while not vacuum.done():
                start = time.perf_counter()
                time.sleep(0.005)
                if watcher.execute(sql).rowcount > 0:
                    seconds += time.perf_counter() - start
            vacuum.result()
        return seconds
