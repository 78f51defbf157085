"""The passages in Qdrant's engine, which runs inside this process. Its index has float32 weights and stays in RAM."""

import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import qdrant_edge as edge
from passages import Vector

# An upsert takes time in proportion to the size of the mutable segment, so that is sealed often.
SEGMENT_ROWS = 5_000


def sparse(vector: Vector) -> Any:
    return edge.SparseVector(vector[0].tolist(), vector[1].tolist())


def config(segments: int) -> Any:
    optimizers = edge.EdgeOptimizersConfig(
        default_segment_number=segments, max_segment_size=1 << 26, indexing_threshold=1
    )
    vectors = {"words": edge.EdgeSparseVectorParams(on_disk=False)}
    return edge.EdgeConfig(sparse_vectors=vectors, optimizers=optimizers, max_search_threads=1)


class Shard:
    def __init__(self, directory: Path) -> None:
        """Opens the shard in this directory, or creates both."""
        self.directory = directory
        self.rows = 0
        if directory.exists():
            self.shard = edge.EdgeShard.load(str(directory))
            return
        directory.mkdir(parents=True)
        self.shard = edge.EdgeShard.create(str(directory), config(segments=10_000))
        for field in ("mod10", "mod100"):
            self.shard.update(edge.UpdateOperation.create_field_index(field, edge.PayloadSchemaType.Integer))

    def close(self) -> None:
        self.shard.close()

    def cpu_seconds(self) -> float:
        return time.process_time()

    def insert(self, vectors: Sequence[Vector]) -> None:
        points = [
            edge.Point(row, {"words": sparse(vector)}, {"mod10": row % 10, "mod100": row % 100})
            for row, vector in enumerate(vectors, self.rows)
        ]
        self.shard.update(edge.UpdateOperation.upsert_points(points))
        self.rows += len(vectors)
        if self.rows % SEGMENT_ROWS == 0:
            self.shard.optimize()

    def reopen(self) -> None:
        """Removes replaced files. The next build makes one segment, which takes the least CPU time to search."""
        self.shard.flush()
        self.shard.close()
        self.shard = edge.EdgeShard.load(str(self.directory), config(segments=1))

    def build(self) -> None:
        self.shard.optimize()

    def index_bytes(self) -> int:
        return sum(file.stat().st_size for file in self.directory.glob("segments/*/vector_index-words/*"))

    def prepare(self, query: Vector, one_in: int) -> Callable[[], list[float]]:
        """Returns a search for the ten best scores among one point in `one_in`."""
        condition = edge.FieldCondition(f"mod{one_in}", match=edge.MatchValue(0))
        request = edge.SearchRequest(
            edge.Query.Nearest(sparse(query), using="words"),
            limit=10,
            filter=edge.Filter(must=[condition]) if one_in > 1 else None,
            with_payload=False,
            with_vector=False,
        )
        return lambda: [point.score for point in self.shard.search(request)]
