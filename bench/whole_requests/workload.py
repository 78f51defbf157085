"""The rows and queries of the scenario: embeddings with 850 bytes of text, as chunks of documents have."""

import random
from pathlib import Path

from matrices import Matrix, exact_neighbours, normalized
from qdrant_client import models

from bench.dense.systems import encode
from bench.text.descriptions import descriptions

TENANTS = 100
JUDGED_QUERIES = 100


class Workload:
    def __init__(self, base: Matrix, queries: Matrix, lists: Path) -> None:
        chance = random.Random(1)
        sentences = [part for text in descriptions(lists, "en") for part in text.split(". ") if part.isascii()]
        self.base, self.rows = base, len(base)
        self.texts = [". ".join(chance.choices(sentences, k=32))[: chance.randint(700, 1000)] for _ in base]
        self.queries: list[list[float]] = queries.tolist()
        self.binary_queries = list(map(encode, queries))
        judged = normalized(queries[:JUDGED_QUERIES])
        self.nearest = {limit: exact_neighbours(base, judged, limit, prepare=normalized) for limit in (10, 100)}
        self.ids = [chance.sample(range(self.rows), 100) for _ in queries]

    def point(self, row: int) -> models.PointStruct:
        payload = {"text": self.texts[row], "tenant": f"t{row % TENANTS}", "source": f"docs/{row // 20}.pdf"}
        return models.PointStruct(id=row, vector=self.base[row].tolist(), payload=payload | {"page": row % 20})
