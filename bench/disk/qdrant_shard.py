"""Qdrant's engine for `bench/run disk-SET`: vectors on disk, and the graph and 4-bit codes in memory.

Run as a program, it searches a shard for each line of its input, so that a control group can hold it alone.
A line is the JSON array [hnsw_ef, oversampling, first query, queries, clients]. The answer is a `Searches` as JSON.
"""

import json
import os
import sys
from array import array
from collections.abc import Iterable, Iterator
from pathlib import Path

import qdrant_edge as edge
from searches import LIMIT, timed_searches


def create(directory: Path, batches: Iterable[list[list[float]]], dimensions: int) -> None:
    """One segment with Qdrant's default graph options. Row i has the id i."""
    directory.mkdir()
    codes = edge.TurboQuantQuantizationConfig(always_ram=True, bits=edge.TurboQuantBitSize.Bits4)
    vectors = edge.EdgeVectorParams(dimensions, edge.Distance.Cosine, on_disk=True, quantization_config=codes)
    optimizers = edge.EdgeOptimizersConfig(default_segment_number=1, max_segment_size=1 << 26, indexing_threshold=1)
    shard = edge.EdgeShard.create(str(directory), edge.EdgeConfig(vectors=vectors, optimizers=optimizers))
    count = 0
    for batch in batches:
        shard.update(edge.UpdateOperation.upsert_points([edge.Point(i, row, {}) for i, row in enumerate(batch, count)]))
        count += len(batch)
    shard.optimize()
    if shard.info().indexed_vectors_count != count:
        raise RuntimeError("Qdrant has not indexed all points")
    shard.close()


def read_queries(path: Path, first: int, count: int) -> Iterator[list[float]]:
    """Reads rows of an fbin file without numpy, whose memory would count against Qdrant."""
    with path.open("rb") as file:
        _, dimensions = array("i", file.read(8))
        file.seek(4 * dimensions * first, os.SEEK_CUR)
        for _ in range(count):
            yield array("f", file.read(4 * dimensions)).tolist()


def serve(directory: str, query_file: str) -> None:
    shard = edge.EdgeShard.load(directory)
    for line in sys.stdin:
        ef, oversampling, first, count, clients = json.loads(line)
        rescoring = edge.QuantizationSearchParams(rescore=True, oversampling=oversampling)
        params = edge.SearchParams(hnsw_ef=ef, quantization=rescoring)
        requests = [
            edge.SearchRequest(
                edge.Query.Nearest(query), limit=LIMIT, params=params, with_payload=False, with_vector=False
            )
            for query in read_queries(Path(query_file), first, count)
        ]

        def search(request: edge.SearchRequest) -> list[int]:
            return [point.id for point in shard.search(request)]

        print(json.dumps(timed_searches([search] * clients, requests)), flush=True)
    shard.close()


if __name__ == "__main__":
    serve(*sys.argv[1:])
