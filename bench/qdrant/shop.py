"""A collection of products, and the reads that an application sends to it. Payloads do not depend on vectors."""

import datetime
import random
from collections.abc import Callable, Iterator
from functools import partial
from typing import Any

from peer import Step

Json = dict[str, Any]
INDEXES = {
    "tags": "keyword",
    "brand": "keyword",
    "stars": "integer",
    "price": "float",
    "added": "datetime",
    "place": "geo",
    "text": "text",
}
BATCH = 100


def date(days: float) -> str:
    return (datetime.datetime(2024, 1, 1, tzinfo=datetime.UTC) + datetime.timedelta(days)).isoformat()


def payload(row: int) -> Json:
    """About 1 kB."""
    lots = random.Random(row)
    return {
        "tags": [f"{lots.randrange(n)} of {n}" for n in (2, 10, 100)],
        "brand": f"brand {lots.randrange(50)}",
        "stars": lots.randrange(5),
        "price": round(lots.uniform(0, 1000), 2),
        "added": date(lots.uniform(0, 1000)),
        "place": {"lon": lots.uniform(0, 10), "lat": lots.uniform(0, 10)},
        "colour": lots.randrange(10),
        "text": " ".join(f"word{int(20_000 ** lots.random())}" for _ in range(100)),
    }


def loading(vectors: Any) -> Iterator[Step]:
    yield Step("create", {"vectors": {"v": {"size": vectors.shape[1], "distance": "Cosine"}}})
    yield from (Step("create_index", {"field_name": name, "field_schema": kind}) for name, kind in INDEXES.items())
    for first in range(0, len(vectors), BATCH):
        rows = enumerate(vectors[first : first + BATCH].tolist(), first)
        yield Step("upsert", {"points": [{"id": i, "vector": {"v": v}, "payload": payload(i)} for i, v in rows]})


def tag(i: int, one_in: int) -> Json:
    return {"key": "tags", "match": {"value": f"{i % one_in} of {one_in}"}}


def price(i: int, width: int) -> Json:
    return {"key": "price", "range": {"gte": i % 700, "lt": i % 700 + width}}


def reads(queries: Any, rows: int) -> dict[str, Callable[[int], Step]]:
    """Each makes the request of a number."""

    def step(operation: str, *conditions: Json, **body: Any) -> Step:
        return Step(operation, body | ({"filter": {"must": list(conditions)}} if conditions else {}))

    def search(i: int, *conditions: Json, **more: Any) -> Step:
        return step("query", *conditions, query={"nearest": queries[i % len(queries)].tolist()}, using="v", **more)

    def scroll(*conditions: Json, **more: Any) -> Step:
        return step("scroll", *conditions, limit=100, with_payload=True, **more)

    def ids(i: int, count: int) -> list[int]:
        return random.Random(i).sample(range(rows), count)

    circle = {"key": "place", "geo_radius": {"center": {"lon": 5, "lat": 5}, "radius": 110_000}}
    return {
        "search": search,
        **{f"search, ef {ef}": partial(search, params={"hnsw_ef": ef}) for ef in (10, 20, 40, 80, 160)},
        "search, keyword 50 %": lambda i: search(i, tag(i, 2)),
        "search, keyword 10 %": lambda i: search(i, tag(i, 10)),
        "search, keyword 1 %": lambda i: search(i, tag(i, 100)),
        "search, range 10 %": lambda i: search(i, price(i, 100)),
        "search, two conditions 3 %": lambda i: search(i, tag(i, 10), price(i, 300)),
        "search, word 2 %": lambda i: search(i, {"key": "text", "match": {"text": f"word{450 + i % 100}"}}),
        "search, circle 3 %": lambda i: search(i, circle),
        "search, unindexed 10 %": lambda i: search(i, {"key": "colour", "match": {"value": i % 10}}),
        "search, 200 ids": lambda i: search(i, {"has_id": ids(i, 200)}),
        "search, exact": lambda i: search(i, params={"exact": True}),
        "retrieve 100": lambda i: step("retrieve", ids=ids(i, 100), with_payload=True),
        "scroll 100": lambda i: scroll(offset=ids(i, 1)[0]),
        "scroll 100, keyword 50 %": lambda i: scroll(tag(i, 2)),
        "scroll 100, keyword 1 %": lambda i: scroll(tag(i, 100)),
        "scroll 100, by price": lambda i: scroll(order_by={"key": "price", "start_from": i % 900}),
        "scroll 100, newest of 10 %": lambda i: scroll(tag(i, 10), order_by={"key": "added", "direction": "desc"}),
        "scroll 100, by five values": lambda _: scroll(order_by="stars"),
        "sample 10": lambda _: step("query", query={"sample": "random"}),
        "count 10 %": lambda i: step("count", tag(i, 10), exact=True),
        "count 10 %, approximate": lambda i: step("count", tag(i, 10), exact=False),
        "facet": lambda _: step("facet", key="brand"),
        "facet of 10 %": lambda i: step("facet", tag(i, 10), key="brand"),
    }
