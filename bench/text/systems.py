"""The texts in PostgreSQL and in Qdrant's engine."""

import time
from collections.abc import Callable, Iterable
from itertools import islice
from pathlib import Path
from typing import Any

import qdrant_edge as edge

from bench.harness.table import Table

BATCH_ROWS = 5_000

# Returns the ten best scores.
Search = Callable[[], list[float]]


def by_bm25(table: Table, query: str) -> Search:
    operand = "to_textquery(%(query)s, 'nearest')"
    return table.scoring(f"SELECT id, v <#> {operand} FROM items WHERE v @@ {operand} ORDER BY 2 LIMIT 10", query)


def by_ts_rank(table: Table, query: str) -> Search:
    """Like BM25, it ranks the texts that have any of the words."""
    operand = "to_tsquery('simple', %(query)s)"
    sql = f"SELECT id, -ts_rank_cd(words, {operand}) FROM lexemes WHERE words @@ {operand} ORDER BY 2 LIMIT 10"
    return table.scoring(sql, query.replace(" ", " | "))


def config() -> Any:
    optimizers = edge.EdgeOptimizersConfig(default_segment_number=1, max_segment_size=1 << 26, indexing_threshold=1)
    return edge.EdgeConfig(
        sparse_vectors={"unused": edge.EdgeSparseVectorParams()}, optimizers=optimizers, max_search_threads=1
    )


def build_shard(directory: Path, texts: Iterable[str]) -> None:
    """Ends with one optimized segment, which takes the least CPU time to search."""
    directory.mkdir(parents=True)
    shard = edge.EdgeShard.create(str(directory), config())
    # The optimizer looks only at the size of vectors, so each point has a small one.
    vector = {"unused": edge.SparseVector([0], [1.0])}
    points = (edge.Point(row, vector, {"body": text}) for row, text in enumerate(texts))
    while batch := list(islice(points, BATCH_ROWS)):
        shard.update(edge.UpdateOperation.upsert_points(batch))
    shard.update(edge.UpdateOperation.create_field_index("body", edge.TextIndexParams(scoring=True)))
    shard.optimize()
    shard.flush()
    shard.close()


class Shard:
    """The engine runs inside this process, with its index in memory."""

    def __init__(self, directory: Path) -> None:
        self.shard = edge.EdgeShard.load(str(directory))

    def close(self) -> None:
        self.shard.close()

    def cpu_seconds(self) -> float:
        return time.process_time()

    def by_bm25(self, query: str) -> Search:
        request = edge.QueryRequest(10, query=edge.TextQuery("body", query), with_payload=False, with_vector=False)
        return lambda: [point.score for point in self.shard.query(request)]
