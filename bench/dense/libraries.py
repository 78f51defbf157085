"""The systems that search inside this process: the core alone, SymphonyQG and Qdrant's engine."""

import ctypes
import time
from pathlib import Path

import numpy as np
import qdrant_edge as edge
import rabitqlib
from matrices import Ids, Matrix
from systems import ONE_INS, Request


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
