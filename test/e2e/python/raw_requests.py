# raw_requests.py: requests that the pinned client cannot send, and answers that it hides:
# the older calls, limits that are left out, exact JSON, metrics.
#
# SIDECAR_URL and SIDECAR_GRPC_PORT name the server.

import os

import grpc
import httpx
from qdrant_client import grpc as pb
from tap import same

NAME = "raw_requests"
DOT = {"size": 2, "distance": "Dot"}
http = httpx.Client(base_url=os.environ["SIDECAR_URL"], timeout=60)
channel = grpc.insecure_channel(f"127.0.0.1:{os.environ['SIDECAR_GRPC_PORT']}")
points = pb.PointsStub(channel)


def call(method, path="", body=None, status=200, text=""):
    response = http.request(method, f"/collections/{NAME}{path}", json=body)
    same(response.status_code, status, response.text)
    assert text in response.text, response.text
    return response.json().get("result")


def create(**settings):
    call("DELETE")
    call("PUT", "", {"vectors": DOT, **settings})


def teardown_module():
    call("DELETE")


def test_strict_mode_checks_only_limits_that_are_named():
    create(strict_mode_config={"enabled": True, "max_query_limit": 5})
    call("PUT", "/index", {"field_name": "n", "field_schema": "integer"})
    for path, body, method, message in (
        ("/points/scroll", {}, points.Scroll, pb.ScrollPoints),
        ("/facet", {"key": "n"}, points.Facet, pb.FacetCounts),
        ("/points/search/matrix/pairs", {}, points.SearchMatrixPairs, pb.SearchMatrixPoints),
    ):
        call("POST", path, body)
        call("POST", path, {**body, "limit": 10}, 400, "Limit exceeded")
        method(message(collection_name=NAME, **body))
        assert "Limit exceeded" in method.future(message(collection_name=NAME, limit=10, **body)).details()
    call("POST", "/points/query", {}, 400, "Limit exceeded")


def test_the_older_calls_keep_their_rules():
    create()
    call("PUT", "/points", {"points": [{"id": i, "vector": v} for i, v in enumerate(([1, 1], {}, [1, 2]))]})
    same([hit["id"] for hit in call("POST", "/points/recommend", {"positive": [0, 1], "limit": 5})], [2])
    request = pb.RecommendPoints(collection_name=NAME, positive=[{"num": 0}, {"num": 1}], limit=5)
    same([hit.id.num for hit in points.Recommend(request).result], [2])
    same(len(call("POST", "/points/discover", {"target": 0, "limit": 5, "score_threshold": 100})), 1)
    same([hit["score"] for hit in call("POST", "/points/query", {"query": {"context": None}})["points"]], [0, 0])


def test_errors_have_the_status_and_text_of_qdrant():
    create(strict_mode_config={"enabled": True, "search_max_batchsize": 1})
    call("POST", "/points/query/batch", {"searches": [{}, {}]}, 400, "search batch size")
    call("GET", "/points/abc", None, 400, r"Wrong input: Can not recognize \"abc\" as point id")
    call("POST", "/points/query/groups", {"group_by": ""}, 400, "group_by")
    call("PUT", "", {"vectors": {**DOT, "size": 0}}, 400, "nonzero")
    useless = {"field_name": "n", "field_schema": {"type": "integer", "lookup": False, "range": False}}
    call("PUT", "/index", useless, 422, "[field_schema.lookup: Validation error: the 'lookup' and")


def test_the_info_shows_defaults_and_empty_values():
    create(vectors={**DOT, "hnsw_config": {}}, metadata={"a": None}, hnsw_config={"inline_storage": True})
    schema = {"type": "text", "stopwords": {"custom": ["a"]}}
    call("PUT", "/index", {"field_name": "t", "field_schema": schema})
    info = call("GET")
    same(info["payload_schema"]["t"]["params"], {**schema, "tokenizer": "word"})
    same((info["config"]["params"]["vectors"], info["config"]["metadata"]), (DOT, {"a": None}))
    assert "inline_storage" in info["warnings"][0]["message"]
    call("PATCH", "", {"metadata": {"a": None}, "quantization_config": {"binary": {}}})
    info = call("GET")
    same((info["config"]["metadata"], info.get("warnings")), ({}, None))


def test_metrics_and_telemetry():
    create()
    call("PUT", "/points", {"points": [{"id": i, "vector": [1, 1], "payload": {"a": 1}} for i in range(3)]})
    call("GET", "/points/1")
    same(points.Count.future(pb.CountPoints(collection_name="nowhere")).code().name, "NOT_FOUND")
    lines = [line.rsplit(" ", 1) for line in http.get("/metrics").text.splitlines() if not line.startswith("#")]
    metrics = {name: float(value) for name, value in lines}
    same(metrics["collection_dead_replicas"], 0)
    for name, count in {
        "vector_io_write": 24,
        "vector_io_read": 8,
        "payload_io_write": 21,
        "payload_io_read": 8,
    }.items():
        same(metrics[f'collection_hardware_metric_{name}{{id="{NAME}"}}'], count, name)
    assert metrics['grpc_responses_duration_seconds_count{endpoint="/qdrant.Points/Count",status="5"}'] >= 1
    telemetry = http.get("/telemetry?details_level=3").json()["result"]
    assert telemetry["search_pool"]["high_io_threads"] >= 8
    (own,) = [one for one in telemetry["collections"]["collections"] if one["id"] == NAME]
    same(own["shards"][0]["local"]["update_queue"], {"length": 0, "op_num": 1})
