"""What the dense benchmarks ask of a system, and PostgreSQL as one. libraries.py has the others.

Row i has the id i. A filter of one row in n selects the multiples of n.
"""

import struct
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import NamedTuple, Protocol

import psycopg
from matrices import Ids, Matrix

from bench.harness.table import Table, where

ONE_INS = (2, 10, 100)
QUERY_CANCELED = b"57014"


class Request(NamedTuple):
    ef: int  # in SQL, 0 leaves the effort at its default
    k: int = 10
    one_in: int = 1

    def setting(self) -> str:
        return f"SET hnsw.ef_search = {self.ef or 'DEFAULT'}"


class System(Protocol):
    def search(self, queries: Matrix, request: Request) -> tuple[float, Ids]:
        """Returns the CPU seconds of the system's own process or thread, and the ids for each query."""


def literal(vector: Matrix) -> str:
    return f"'[{','.join(map(str, vector))}]'"


def encode(vector: Matrix) -> bytes:
    return struct.pack(">2h", len(vector), 0) + bytes(vector.astype(">f4").tobytes())


class Postgres(Table):
    def __init__(self, metric: str, settings: str = "", conninfo: str = "") -> None:
        super().__init__(conninfo)
        self.metric = metric
        self.run(f"SET plan_cache_mode = force_generic_plan; {settings}")

    def load(self, base: Matrix, extension: str = "vecext") -> None:
        self.create(f"vector({base.shape[1]})", ONE_INS, extension)
        self.copy(map(encode, base))
        self.run("VACUUM ANALYZE items")

    def build(self, options: str) -> float:
        return self.index(f"hnsw (v vector_{self.metric}_ops) WITH ({options})")

    def packed_megabytes(self) -> float:
        if (state := self.value("SELECT coalesce(reason, state) FROM hnsw_copy_stats('nearest')")) != "ready":
            raise SystemExit(f"the index has no copy: {state}")
        return int(self.value("SELECT bytes FROM hnsw_copy_stats('nearest')")) / 1e6

    def operator(self) -> str:
        return {"l2": "<->", "cosine": "<=>", "ip": "<#>"}[self.metric]

    def nearest(self, clauses: str = "", query: str = "$1", k: int = 10) -> str:
        return f"SELECT id FROM items {clauses} ORDER BY v {self.operator()} {query} LIMIT {k}"

    @contextmanager
    def repeating(self, statement: str) -> Iterator[None]:
        """Meanwhile the backend runs a PL/pgSQL statement for each row `a` and the next row `b` of a sample."""
        sample = "SELECT id, v FROM items TABLESAMPLE SYSTEM (20)"
        loop = f"FOR a IN {sample} LOOP IF b.v IS NOT NULL THEN {statement}; COMMIT; END IF; b := a; END LOOP"
        libpq = self.connection.pgconn
        libpq.send_query(f"DO $$ DECLARE a items; b items; BEGIN LOOP {loop}; END LOOP; END $$".encode())
        time.sleep(0.05)
        try:
            yield
        finally:
            self.connection.cancel()
        for result in list(iter(libpq.get_result, None)):
            if result.error_field(psycopg.pq.DiagnosticField.SQLSTATE) != QUERY_CANCELED:
                raise SystemExit(f"the other session failed: {result.error_message!r}")

    def reading(self) -> AbstractContextManager[None]:
        return self.repeating(f"PERFORM FROM items ORDER BY v {self.operator()} a.v LIMIT 10")

    def writing(self) -> AbstractContextManager[None]:
        """Each transaction inserts a point between two rows."""
        return self.repeating("INSERT INTO items (id, v) SELECT -1, avg(v) FROM (VALUES (a.v), (b.v)) two (v)")

    def search(self, queries: Matrix, request: Request) -> tuple[float, Ids]:
        self.run(request.setting())
        return self.repeat(self.nearest(where(request.one_in), k=request.k), map(encode, queries))


class Unprepared(NamedTuple):
    """Searches as most applications do: each statement is planned, has its vector as text, and selects the distance."""

    session: Postgres

    def search(self, queries: Matrix, request: Request) -> tuple[float, Ids]:
        session, rest = self.session, f"FROM items {where(request.one_in)} ORDER BY 2 LIMIT {request.k}"
        session.run(request.setting())
        statements = [f"SELECT id, v {session.operator()} {literal(query)} {rest}" for query in queries]
        start = session.cpu_seconds()
        found = [[row[0] for row in session.connection.execute(sql, prepare=False)] for sql in statements]
        return session.cpu_seconds() - start, found


class Lateral(NamedTuple):
    """One statement searches for all queries, which it takes as an array."""

    session: Postgres

    def search(self, queries: Matrix, request: Request) -> tuple[float, Ids]:
        session, k = self.session, request.k
        session.run(request.setting())
        header = struct.pack(">5I", 1, 0, session.value("SELECT 'vector'::regtype::oid"), len(queries), 1)
        array = header + b"".join(struct.pack(">I", len(value)) + value for value in map(encode, queries))
        nearest = session.nearest(where(request.one_in), "query", k)
        sql = f"SELECT id FROM (SELECT unnest($1::vector[]) AS query) queries, LATERAL ({nearest}) nearest"
        seconds, (ids,) = session.repeat(sql, [array])
        if len(ids) != k * len(queries):
            raise SystemExit(f"{len(queries)} searches for {k} rows returned {len(ids)}")
        return seconds, [ids[first : first + k] for first in range(0, len(ids), k)]


class Floor(NamedTuple):
    """A statement of a search's shape that searches nothing. It takes a vector and returns k ids of the table."""

    table: Table

    def search(self, queries: Matrix, request: Request) -> tuple[float, Ids]:
        sql = f"SELECT id FROM items WHERE $1::vector IS NOT NULL LIMIT {request.k}"
        return self.table.repeat(sql, map(encode, queries))
