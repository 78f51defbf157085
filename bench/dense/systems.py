"""What the dense benchmarks search: PostgreSQL, the core alone, SymphonyQG and Qdrant's engine.

Row i has the id i. A filter of one row in n selects the multiples of n. `search` returns the CPU seconds of the
system's own process or thread, and the ids for each query.
"""

import ctypes
import struct
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path
from typing import NamedTuple

import numpy as np
import psycopg
import qdrant_edge as edge
import rabitqlib
from matrices import Ids, Matrix

from bench.client.table import Table, where

ONE_INS = (2, 10, 100)
QUERY_CANCELED = b"57014"


class Request(NamedTuple):
    ef: int
    k: int = 10
    one_in: int = 1


def encode(vector: Matrix) -> bytes:
    return struct.pack(">2h", len(vector), 0) + bytes(vector.astype(">f4").tobytes())


class Postgres(Table):
    def __init__(self, metric: str, settings: str, conninfo: str = "") -> None:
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
        self.run(f"SET hnsw.ef_search = {request.ef}")
        sql = f"SELECT id FROM items {where(request.one_in)} ORDER BY v {self.operator()} $1 LIMIT {request.k}"
        return self.repeat(sql, map(encode, queries))


class Floor(NamedTuple):
    """A statement of a search's shape that searches nothing. It takes a vector and returns k ids of the table."""

    table: Table

    def search(self, queries: Matrix, request: Request) -> tuple[float, Ids]:
        sql = f"SELECT id FROM items WHERE $1::vector IS NOT NULL LIMIT {request.k}"
        return self.table.repeat(sql, map(encode, queries))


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
            del index  # or a large one would be in memory twice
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
