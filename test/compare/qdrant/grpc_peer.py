# grpc_peer.py: a server as a peer over gRPC, through Qdrant's Python client.
# A request that the client would refuse or alter goes over REST instead.
from typing import Any

import grpc
from peer import READS, Answer, Inexpressible, Json, Step, objects_in
from qdrant_client import QdrantClient, models
from rest_peer import RestPeer

CONFIG = {"vectors": "vectors_config", "sparse_vectors": "sparse_vectors_config"}
SELECTOR = {"points": "points_selector", "filter": "points_selector"}
QUERY = {"filter": "query_filter", "params": "search_params", "with_vector": "with_vectors"}

# Of each operation: the model of its body, the client's method, and the members that the method names differently.
CALLS: dict[str, tuple[Any, str, dict[str, str]]] = {
    "create": (models.CreateCollection, "create_collection", CONFIG),
    "create_index": (models.CreateFieldIndex, "create_payload_index", {}),
    "upsert": (models.PointsList, "upsert", {}),
    "delete": (None, "delete", SELECTOR),
    "clear_payload": (None, "clear_payload", SELECTOR),
    "set_payload": (models.SetPayload, "set_payload", {"filter": "points"}),
    "overwrite_payload": (models.SetPayload, "overwrite_payload", {"filter": "points"}),
    "delete_payload": (models.DeletePayload, "delete_payload", {"filter": "points"}),
    "update_vectors": (models.UpdateVectors, "update_vectors", {}),
    "delete_vectors": (models.DeleteVectors, "delete_vectors", {"filter": "points", "vector": "vectors"}),
    "scroll": (models.ScrollRequest, "scroll", {"filter": "scroll_filter", "with_vector": "with_vectors"}),
    "count": (models.CountRequest, "count", {"filter": "count_filter"}),
    "retrieve": (models.PointRequest, "retrieve", {"with_vector": "with_vectors"}),
    "facet": (models.FacetRequest, "facet", {"filter": "facet_filter"}),
    "query": (models.QueryRequest, "query_points", QUERY),
    "groups": (models.QueryGroupsRequest, "query_points_groups", QUERY),
}
REFUSALS = {grpc.StatusCode.INVALID_ARGUMENT, grpc.StatusCode.NOT_FOUND, grpc.StatusCode.FAILED_PRECONDITION}


class GrpcPeer:
    def __init__(self, url: str, port: int) -> None:
        self.rest = RestPeer(url)
        self.client = QdrantClient(
            url=url, grpc_port=port, prefer_grpc=True, check_compatibility=False, cloud_inference=True, timeout=120
        )

    def ask(self, step: Step) -> Answer:
        try:
            result = self.call(step)
        except grpc.RpcError as error:
            return Answer("refused" if error.code() in REFUSALS else "failed", error.details())
        except (Inexpressible, ValueError, TypeError):
            return self.rest.ask(step)
        return Answer("served", as_json(result) if step.operation in READS else None)

    def drop(self) -> None:
        self.rest.drop()

    def call(self, step: Step) -> Any:
        if step.operation == "delete_index":
            return self.client.delete_payload_index(self.rest.collection, step.body)
        model, method, names = CALLS[step.operation]
        model = model or (models.FilterSelector if "filter" in step.body else models.PointIdsList)
        request = model.model_validate(step.body)
        if request.model_dump(mode="json", by_alias=True, exclude_unset=True) != step.body or loses_tests(step.body):
            raise Inexpressible
        arguments = {names.get(member, member): getattr(request, member) for member in step.body}
        if step.operation in ("query", "groups", "retrieve"):
            arguments.setdefault("with_payload", False)  # The client's default is not the server's.
        return getattr(self.client, method)(self.rest.collection, **arguments)


def loses_tests(body: Json) -> bool:
    """The client sends only the first test of a field condition."""
    return any("match" in part and len(part) > 2 for part in objects_in(body))


def as_json(result: Any) -> Json:
    if isinstance(result, tuple):
        return {"points": as_json(result[0]), "next_page_offset": result[1]}
    if isinstance(result, list):
        return [as_json(item) for item in result]
    return result.model_dump(mode="json")
