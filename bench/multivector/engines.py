"""What `bench/run multivector` searches: a PostgreSQL table and Qdrant's engine.

Point i has the id i, and a filter of one point in n selects the multiples of n. `search` returns the CPU seconds of
the system's own process, and the ten best ids for each query.
"""

import struct
import time
from collections.abc import Sequence
from pathlib import Path

import qdrant_edge as edge
from tokens import DIMENSIONS, Multivectors, Rows

from bench.harness.table import Table, where

K, BATCH = 10, 100
ONE_INS = (10, 100)

Found = tuple[float, list[list[int]]]


def encode(rows: Rows) -> bytes:
    return struct.pack(">i2h", *rows.shape, 0) + bytes(rows.astype(">f4").tobytes())


class Postgres(Table):
    def clear(self) -> None:
        self.create(f"multivec({DIMENSIONS})", ONE_INS)

    def insert(self, points: Multivectors, count: int) -> None:
        """In batches, because libpq takes quadratic time when the server falls behind a long COPY."""
        for first in range(0, count, BATCH):
            self.copy(encode(points[point]) for point in range(first, min(first + BATCH, count)))

    def search(self, queries: Sequence[Rows], one_in: int, setting: str) -> Found:
        """`setting` is assignments such as "inverted.candidates = 100", or empty."""
        sql = f"SELECT id FROM items {where(one_in)} ORDER BY v <#> $1 LIMIT {K}"
        with self.connection.transaction():
            self.run("SET LOCAL plan_cache_mode = force_custom_plan")
            if setting:
                self.run(f"SET LOCAL {setting}")
            found = self.repeat(sql, map(encode, queries))
        return found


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
