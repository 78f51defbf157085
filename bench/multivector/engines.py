"""What `bench/run multivector` searches: a PostgreSQL table and Qdrant's engine.

Point i has the id i, and a filter of one point in n selects the multiples of n. `search` returns the CPU seconds of
the system's own process, and the ten best ids for each query.
"""

import struct
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import psycopg
import qdrant_edge as edge
from tokens import DIMENSIONS, Multivectors, Rows

K, BATCH = 10, 100
ONE_INS = (10, 100)

Found = tuple[float, list[list[int]]]


def encode(rows: Rows) -> bytes:
    return struct.pack(">i2h", *rows.shape, 0) + bytes(rows.astype(">f4").tobytes())


class Table:
    """The table `pages` in the database that the PG* variables name."""

    def __init__(self) -> None:
        self.connection = psycopg.connect(autocommit=True)
        self.run("CREATE EXTENSION IF NOT EXISTS vecext")
        self.run("SET synchronous_commit = off; SET max_parallel_workers_per_gather = 0")

    def run(self, sql: str) -> None:
        self.connection.execute(sql)

    def value(self, sql: str) -> Any:
        return self.connection.execute(sql).fetchall()[0][0]

    def cpu_seconds(self) -> float:
        return int(Path(f"/proc/{self.connection.info.backend_pid}/schedstat").read_text().split()[0]) / 1e9

    def create(self) -> None:
        columns = "".join(f", mod{n} int GENERATED ALWAYS AS (id % {n}) STORED" for n in ONE_INS)
        self.run(f"DROP TABLE IF EXISTS pages; CREATE TABLE pages (id int, tokens multivec({DIMENSIONS}){columns})")
        self.run("".join(f"CREATE INDEX ON pages (mod{n});" for n in ONE_INS))

    def insert(self, points: Multivectors, count: int) -> None:
        """In batches, because libpq takes quadratic time when the server falls behind a long COPY."""
        for first in range(0, count, BATCH):
            self.copy(points, range(first, min(first + BATCH, count)))

    def copy(self, points: Multivectors, ids: range) -> None:
        with self.connection.cursor().copy("COPY pages (id, tokens) FROM STDIN (FORMAT binary)") as copy:
            copy.write(b"PGCOPY\n\xff\r\n\0" + bytes(8))
            for point in ids:
                value = encode(points[point])
                copy.write(struct.pack(">h3i", 2, 4, point, len(value)) + value)
            copy.write(b"\xff\xff")

    def search(self, queries: Sequence[Rows], one_in: int, setting: str) -> Found:
        """`setting` is assignments such as "inverted.candidates = 100", or empty."""
        where = f"WHERE mod{one_in} = 0" if one_in > 1 else ""
        sql = f"SELECT id FROM pages {where} ORDER BY tokens <#> $1 LIMIT {K}".encode()
        values = [[encode(query)] for query in queries]
        with self.connection.transaction():
            if setting:
                self.run(f"SET LOCAL {setting}")
            start = self.cpu_seconds()
            results = [self.connection.pgconn.exec_params(sql, value, None, [1]) for value in values]
            seconds = self.cpu_seconds() - start
            if any(result.status != psycopg.pq.ExecStatus.TUPLES_OK for result in results):
                raise RuntimeError(f"a search failed: {self.connection.pgconn.error_message!r}")
        return seconds, [[int(each.get_value(i, 0) or b"") for i in range(each.ntuples)] for each in results]


class Shard:
    """One segment in memory, inside this process. It has the default graph, and int8 codes beside the floats."""

    def __init__(self, directory: Path) -> None:
        self.shard = edge.EdgeShard.load(str(directory))

    @staticmethod
    def build(directory: Path, points: Multivectors, count: int) -> float:
        """Returns the CPU seconds of building the graph."""
        vectors = edge.EdgeVectorParams(
            DIMENSIONS,
            edge.Distance.Dot,
            on_disk=False,
            multivector_config=edge.MultiVectorConfig(edge.MultiVectorComparator.MaxSim),
            quantization_config=edge.ScalarQuantizationConfig(edge.ScalarType.Int8, always_ram=True),
        )
        optimizers = edge.EdgeOptimizersConfig(default_segment_number=1, max_segment_size=1 << 26, indexing_threshold=1)
        directory.mkdir()
        config = edge.EdgeConfig(vectors=vectors, optimizers=optimizers, max_search_threads=1)
        shard = edge.EdgeShard.create(str(directory), config)
        for first in range(0, count, BATCH):
            batch = [edge.Point(point, points[point].tolist()) for point in range(first, min(first + BATCH, count))]
            shard.update(edge.UpdateOperation.upsert_points(batch))
        start = time.process_time()
        shard.optimize()
        seconds = time.process_time() - start
        if shard.info().indexed_vectors_count != count:
            raise RuntimeError("Qdrant has not indexed all points")
        shard.flush()
        shard.close()
        return seconds

    def close(self) -> None:
        self.shard.close()

    def search(self, queries: Sequence[Rows], ef: int | None) -> Found:
        """Without `ef` the search is exact."""
        rescoring = edge.QuantizationSearchParams(ignore=ef is None, rescore=True, oversampling=2.0)
        params = edge.SearchParams(hnsw_ef=ef, exact=ef is None, quantization=rescoring)
        requests = [
            edge.SearchRequest(edge.Query.Nearest(query.tolist()), limit=K, params=params, with_payload=False)
            for query in queries
        ]
        start = time.process_time()
        results = [self.shard.search(request) for request in requests]
        return time.process_time() - start, [[point.id for point in points] for points in results]
