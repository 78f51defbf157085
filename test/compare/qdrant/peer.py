# peer.py: what the two sides of the comparison have in common. Requests and results are JSON as in the REST API.
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, Literal, NamedTuple, Protocol

Json = Any

ROUTES = {
    "create": ("PUT", ""),
    "create_index": ("PUT", "/index"),
    "delete_index": ("DELETE", "/index/"),
    "upsert": ("PUT", "/points"),
    "delete": ("POST", "/points/delete"),
    "set_payload": ("POST", "/points/payload"),
    "overwrite_payload": ("PUT", "/points/payload"),
    "delete_payload": ("POST", "/points/payload/delete"),
    "clear_payload": ("POST", "/points/payload/clear"),
    "update_vectors": ("PUT", "/points/vectors"),
    "delete_vectors": ("POST", "/points/vectors/delete"),
    "scroll": ("POST", "/points/scroll"),
    "count": ("POST", "/points/count"),
    "retrieve": ("POST", "/points"),
    "facet": ("POST", "/facet"),
    "query": ("POST", "/points/query"),
    "groups": ("POST", "/points/query/groups"),
}

READS = {"scroll", "count", "retrieve", "facet", "query", "groups"}


class Step(NamedTuple):
    """A request to a collection. ROUTES lists the operations."""

    operation: str
    body: Json


@dataclass(frozen=True)
class Answer:
    outcome: Literal["served", "refused", "failed"]  # 2xx, 4xx, 5xx
    result: Json = None  # of a read, or the text of an error
    status: int | None = None  # only over REST


class Inexpressible(Exception):
    """The peer's interface has no way to say this request."""


class Peer(Protocol):
    """Holds one collection, from the step `create` until drop()."""

    def ask(self, step: Step) -> Answer: ...

    def drop(self) -> None: ...


def objects_in(value: Json) -> Iterator[dict[str, Json]]:
    """All objects at any depth."""
    if isinstance(value, dict):
        yield value
        value = list(value.values())
    if isinstance(value, list):
        for item in value:
            yield from objects_in(item)
