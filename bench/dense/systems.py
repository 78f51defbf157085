"""What `bench/run copy-SET` searches: a PostgreSQL table, the core alone, SymphonyQG and Qdrant's engine.

Row i has the id i. A filter of one row in n selects the multiples of n. `search` returns the CPU seconds of the
system's own process or thread, and the ids for each query.
"""

import ctypes
import struct
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np
import psycopg
import qdrant_edge as edge
import rabitqlib
from matrices import Ids, Matrix

ONE_INS = (2, 10, 100)
BINARY = psycopg.pq.Format.BINARY
QUERY_CANCELED = b"57014"


class Request(NamedTuple):
    ef: int
    k: int = 10
    one_in: int = 1


def encode(vector: Matrix) -> bytes:
    return struct.pack(">2h", len(vector), 0) + bytes(vector.astype(">f4").tobytes())


class Table:
    """The table `items` in the database that the PG* variables name."""

    def __init__(self, metric: str, use_copy: bool) -> None:
        self.connection = psycopg.connect(autocommit=True)
        self.pid: int = self.connection.info.backend_pid
        self.metric = metric
        self.run(f"CREATE EXTENSION IF NOT EXISTS vecext; SET hnsw.use_copy = {use_copy}; SET synchronous_commit = off")

    def run(self, sql: str) -> None:
        self.connection.execute(sql)

    def value(self, sql: str) -> Any:
        return self.connection.execute(sql).fetchall()[0][0]

    def cpu_seconds(self) -> float:
        return int(Path(f"/proc/{self.pid}/schedstat").read_text().split()[0]) / 1e9

    def create(self, base: Matrix) -> None:
        columns = "".join(f", mod{n} int GENERATED ALWAYS AS (id % {n}) STORED" for n in ONE_INS)
        self.run(f"DROP TABLE IF EXISTS items; CREATE TABLE items (id int, v vector({base.shape[1]}){columns})")
        self.insert(base, 0)
        self.run("".join(f"CREATE INDEX ON items (mod{n});" for n in ONE_INS))
        self.run("VACUUM ANALYZE items")

    def insert(self, vectors: Matrix, first_id: int) -> None:
        with self.connection.cursor().copy("COPY items (id, v) FROM STDIN (FORMAT binary)") as copy:
            copy.write(b"PGCOPY\n\xff\r\n\0" + bytes(8))
            for row, value in enumerate(map(encode, vectors), first_id):
                copy.write(struct.pack(">h3i", 2, 4, row, len(value)) + value)
            copy.write(b"\xff\xff")

    def index(self, options: str) -> None:
        self.run("DROP INDEX IF EXISTS nearest")
        self.run(f"CREATE INDEX nearest ON items USING hnsw (v vector_{self.metric}_ops) WITH ({options})")

    def operator(self) -> str:
        return {"l2": "<->", "cosine": "<=>", "ip": "<#>"}[self.metric]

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
        where = f"WHERE mod{request.one_in} = 0" if request.one_in > 1 else ""
        self.run(f"SET hnsw.ef_search = {request.ef}")
        return self.repeat(f"SELECT id FROM items {where} ORDER BY v {self.operator()} $1 LIMIT {request.k}", queries)

    def repeat(self, sql: str, queries: Matrix) -> tuple[float, Ids]:
        """Calls libpq directly, so that little runs between two statements."""
        self.run("SET plan_cache_mode = force_generic_plan")
        libpq = self.connection.pgconn
        libpq.prepare(b"", sql.encode())
        values = [[encode(query)] for query in queries]
        start = self.cpu_seconds()
        results = [libpq.exec_prepared(b"", value, [BINARY], BINARY) for value in values]
        seconds = self.cpu_seconds() - start
        if any(result.status != psycopg.pq.ExecStatus.TUPLES_OK for result in results):
            raise RuntimeError(f"a search failed: {libpq.error_message!r}")
        return seconds, [[int.from_bytes(each.get_value(i, 0) or b"") for i in range(each.ntuples)] for each in results]


class Floor(NamedTuple):
    """A statement of a search's shape that searches nothing. It takes a vector and returns k ids of the table."""

    table: Table

    def search(self, queries: Matrix, request: Request) -> tuple[float, Ids]:
        return self.table.repeat(f"SELECT id FROM items WHERE $1::vector IS NOT NULL LIMIT {request.k}", queries)


class Core:
    """vecext's packed graph without PostgreSQL (core_search.cpp). It is called as SymphonyQG is."""

    def __init__(self, library: Path, base: Matrix, m: int, ef_construction: int, threads: int) -> None:
        self.base = np.ascontiguousarray(base)  # the library keeps a pointer to it
        self.library = ctypes.CDLL(str(library.resolve()))
        self.library.core_build.restype = ctypes.c_void_p
        index = self.library.core_build(self.base.ctypes, *base.shape, m, ef_construction, threads)
        self.index = ctypes.c_void_p(index)

    def search(self, queries: Matrix, request: Request) -> tuple[float, Ids]:
        values, ids = np.ascontiguousarray(queries), np.full((len(queries), request.k), -1, np.int32)
        start = time.thread_time()
        self.library.core_search(self.index, values.ctypes, len(values), request.k, request.ef, ids.ctypes)
        return time.thread_time() - start, ids.tolist()


class SymphonyQG:
    """Degree 32 and float32 vectors. It searches all queries in one call, and knows no filters."""

    def __init__(self, base: Matrix, path: Path, reuse: bool) -> None:
        if not (reuse and path.exists()):
            index = rabitqlib.SymqgIndex(base.shape[1], max_degree=32, ef_construction=200, seed=7)
            index.add(base, num_threads=0)
            index.save(str(path))
        self.index = rabitqlib.SymqgIndex.load(str(path))

    def search(self, queries: Matrix, request: Request) -> tuple[float, Ids]:
        start = time.thread_time()
        ids = self.index.search(queries, request.k, request.ef, num_threads=1)[0]
        return time.thread_time() - start, ids.tolist()


class Qdrant:
    """One segment in memory with Qdrant's default graph options and payload indexes, inside this process."""

    def __init__(self, base: Matrix, directory: str) -> None:
        optimizers = edge.EdgeOptimizersConfig(default_segment_number=1, max_segment_size=1 << 26, indexing_threshold=1)
        vectors = edge.EdgeVectorParams(base.shape[1], edge.Distance.Euclid, on_disk=False)
        config = edge.EdgeConfig(vectors=vectors, optimizers=optimizers, max_search_threads=1)
        self.shard = edge.EdgeShard.create(directory, config)
        for n in ONE_INS:
            self.shard.update(edge.UpdateOperation.create_field_index(f"mod{n}", edge.PayloadSchemaType.Integer))
        for first in range(0, len(base), 1000):
            rows = enumerate(base[first : first + 1000].tolist(), first)
            points = [edge.Point(row, vector, {f"mod{n}": row % n for n in ONE_INS}) for row, vector in rows]
            self.shard.update(edge.UpdateOperation.upsert_points(points))
        self.shard.optimize()
        if self.shard.info().indexed_vectors_count != len(base):
            raise RuntimeError("Qdrant has not indexed all points")

    def close(self) -> None:
        self.shard.close()

    def search(self, queries: Matrix, request: Request) -> tuple[float, Ids]:
        condition = edge.FieldCondition(f"mod{request.one_in}", match=edge.MatchValue(0))
        options = {
            "limit": request.k,
            "filter": edge.Filter(must=[condition]) if request.one_in > 1 else None,
            "params": edge.SearchParams(hnsw_ef=request.ef),
            "with_payload": False,
            "with_vector": False,
        }
        searches = [edge.SearchRequest(edge.Query.Nearest(query), **options) for query in queries.tolist()]
        start = time.process_time()
        results = [self.shard.search(search) for search in searches]
        return time.process_time() - start, [[point.id for point in points] for points in results]
