# edge_peer.py: Qdrant's engine in this process as a peer. It is one shard without the server's layer above it.
import tempfile
from contextlib import ExitStack
from typing import Any
from uuid import UUID

import edge_requests as to_edge
from edge_requests import edge
from peer import READS, Answer, Inexpressible, Json, Step


class EdgePeer:
    def __init__(self) -> None:
        self.held = ExitStack()
        self.shard: Any = None

    def ask(self, step: Step) -> Answer:
        try:
            return Answer("served", self.run(step))
        except (Inexpressible, KeyError) as error:
            raise Inexpressible from error
        except Exception as error:  # noqa: BLE001 (the engine raises plain Exception)
            return Answer("refused", str(error))

    def drop(self) -> None:
        self.held.close()

    def run(self, step: Step) -> Json:
        if step.operation in READS:
            return self.read(*step)
        if step.operation == "create":
            directory = self.held.enter_context(tempfile.TemporaryDirectory(prefix="qdrant-edge-"))
            self.shard = edge.EdgeShard.create(directory, to_edge.config(step.body))
            self.held.callback(self.shard.close)
        else:
            self.shard.update(update(*step))
        return None

    def read(self, operation: str, body: Json) -> Json:
        given = to_edge.members(
            body, filter=to_edge.filter_of, with_payload=to_edge.with_payload, order_by=to_edge.order_by
        )
        match operation:
            case "count":
                return {"count": self.shard.count(edge.CountRequest(**given))}
            case "scroll":
                found, offset = self.shard.scroll(edge.ScrollRequest(**given))
                return {"points": points(found), "next_page_offset": plain(offset)}
            case "retrieve":
                return points(
                    self.shard.retrieve(given["ids"], given.get("with_payload", False), given.get("with_vector"))
                )
            case "facet":
                hits = self.shard.facet(edge.FacetRequest(**given)).hits
                return {"hits": [{"value": plain(hit.value), "count": hit.count} for hit in hits]}
            case "query":
                return {"points": self.query(body)}
        raise Inexpressible

    def query(self, body: Json) -> list[Json]:
        """A shard leaves it to the server to drop the vectors that only MMR needed."""
        found = points(self.shard.query(edge.QueryRequest(**to_edge.stage(body))))
        wanted = body.get("with_vector") or []
        if wanted is not True:
            for point in found:
                point["vector"] = {name: vector for name, vector in (point["vector"] or {}).items() if name in wanted}
        return found


def update(operation: str, body: Json) -> Any:
    make = edge.UpdateOperation
    if operation == "delete_index":
        return make.delete_field_index(body)
    given = to_edge.members(body, update_filter=to_edge.filter_of, update_mode=to_edge.constant(edge.UpdateMode))
    match operation:
        case "create_index":
            return make.create_field_index(body["field_name"], to_edge.field_schema(body["field_schema"]))
        case "upsert":
            new = [edge.Point(point["id"], to_edge.vectors(point), point.get("payload")) for point in body["points"]]
            return make.upsert_points(new, given.get("update_filter"), given.get("update_mode"))
        case "update_vectors":
            new = [edge.PointVectors(point["id"], to_edge.vectors(point)) for point in body["points"]]
            return make.update_vectors(new, given.get("update_filter"))
    name = "delete_points" if operation == "delete" else operation
    arguments = [body[member] for member in ("payload", "key", "keys", "vector") if member in body]
    if "filter" in body:
        return getattr(make, name + "_by_filter")(to_edge.filter_of(body["filter"]), *arguments)
    return getattr(make, name)(body["points"], *arguments)


def points(found: list[Any]) -> list[Json]:
    names = ("id", "score", "order_value", "payload", "vector")
    return [{name: plain(getattr(point, name, None)) for name in names} for point in found]


def plain(value: Any) -> Json:
    if isinstance(value, edge.SparseVector):
        return {"indices": value.indices, "values": value.values}
    if isinstance(value, dict):
        return {key: plain(item) for key, item in value.items()}
    return str(value) if isinstance(value, UUID) else value
