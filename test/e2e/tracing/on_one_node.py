# on_one_node.py: the spans of requests and jobs, and their four readers.

import json
import re
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
import tap
from grpc_call import grpc_call
from peers import open_transaction, wait_until
from receiver import (
    CLIENT,
    HYBRID,
    QUERY,
    SERVER,
    Caller,
    Receiver,
    fill,
    metrics,
    nodes_of,
    table_of,
    with_variables,
)
from replicated import INDEXED
from tokens import signed_token

KEY, READ_KEY, COLLECTOR_KEY, MODEL_KEY = "key-of-managers", "key-of-readers", "key-of-collector", "key-of-a-model"
SLOW = 1.0
STAGES = ['stage 0: nearest "image" limit 5', 'stage 1: nearest "text" limit 7', "stage 2: rrf"]
GRPC_HYBRID = """collection_name: "c" limit: 3 query { fusion: RRF }
    prefetch { using: "image" limit: 5 query { nearest { dense { data: [0.5, 0.25, 1, 2, 3, 4] } } } }
    prefetch { using: "text" limit: 7 query { nearest { dense { data: [1, 2] } } } }"""


def token(**claims):
    return {"api-key": signed_token(KEY, **claims)}


def check_hybrid(root, caller):
    tap.same((root.parent, root.kind), (caller.span, SERVER))
    tap.same(root.steps(), ["decode", "encode", "plan", *STAGES])
    for stage in root.named("stage 0") + root.named("stage 1"):
        tap.same(stage.steps(), ["shard 0", "shard 1"])
        for shard in stage.named("shard"):
            tap.same(shard.steps(), ["SELECT"])
            tap.same(shard.attributes, {"vecext.exact": True})
    for statement in root.named("SELECT"):
        tap.same((statement.kind, statement.attributes["db.system.name"]), (CLIENT, "postgresql"))
        assert "$1" in statement.attributes["db.query.text"]
        assert statement.attributes["db.response.returned_rows"] in (5, 7)
    tap.same(root.named("stage 2")[0].attributes, {"vecext.points": 3})


@pytest.fixture(scope="session")
def receiver(cluster):
    with Receiver(cluster.free_port()) as receiver:
        yield receiver


@pytest.fixture(scope="session", autouse=True)
def node(cluster, receiver):
    settings = {
        "log_level": "DEBUG",
        "service.api_key": KEY,
        "service.read_only_api_key": READ_KEY,
        "service.jwt_rbac": True,
        "service.slow_query_secs": SLOW,
        "tracing.sample_ratio": 0,
    }
    node = with_variables(
        cluster.single(settings),
        EXPORTER_OTLP_ENDPOINT=receiver.url,
        EXPORTER_OTLP_HEADERS=f"authorization=Bearer%20{COLLECTOR_KEY}",
        SERVICE_NAME="search",
        RESOURCE_ATTRIBUTES="deployment.environment.name=a%20test",
        BSP_SCHEDULE_DELAY=20,
    ).start()
    fill(node, shard_number=2)
    return node


def test_a_query_over_rest_is_one_tree_from_the_callers_span_to_the_statements(node, receiver):
    before = time.time_ns()
    caller = Caller().query(node, headers={"tracestate": "a=1,b@c=2", "x-request-id": "order-7"})
    after = time.time_ns()
    root = receiver.tree(caller.trace)
    check_hybrid(root, caller)
    tap.same((root.name, root.state), (QUERY, "a=1,b@c=2"))
    wanted = {"http.request.method": "POST", "http.route": QUERY[5:], "http.response.status_code": 200}
    tap.same(root.attributes, wanted | {"db.collection.name": "c", "vecext.request_id": "order-7"})
    assert before - 10**7 <= root.start <= root.end <= after + 10**7
    assert re.search(rf"POST /collections/c/points/query 200 \S+ trace={caller.trace}", node.log())


def test_and_so_is_one_over_grpc(node, receiver):
    caller = Caller()
    tap.same(grpc_call(node, "Query", GRPC_HYBRID, "Points", caller.headers | {"x-request-id": "order-8"})[0], 0)
    root = receiver.tree(caller.trace)
    check_hybrid(root, caller)
    tap.same(root.name, "qdrant.Points/Query")
    wanted = {"rpc.system": "grpc", "rpc.service": "qdrant.Points", "rpc.method": "Query", "rpc.grpc.status_code": 0}
    tap.same(root.attributes, wanted | {"db.collection.name": "c", "vecext.request_id": "order-8"})
    assert re.search(rf"gRPC /qdrant.Points/Query 0 \S+ trace={caller.trace}", node.log())


def test_the_variables_name_the_service_and_the_headers(receiver):
    path, headers = receiver.requests[0]
    tap.same((path, headers["authorization"]), ("/v1/traces", f"Bearer {COLLECTOR_KEY}"))
    tap.same((headers["content-type"], headers["content-encoding"]), ("application/x-protobuf", "gzip"))
    resource = receiver.spans[0].resource
    tap.same((resource["service.name"], resource["deployment.environment.name"]), ("search", "a test"))


def test_an_update_has_its_shards_and_statements(node, receiver):
    caller = Caller()
    caller.send(node, "POST", "/collections/c/points/payload?wait=true", {"payload": {"a": 1}, "filter": {}})
    root = receiver.tree(caller.trace)
    tap.same(root.steps(), ["decode", "shard 0", "shard 1"])
    tap.same([shard.steps() for shard in root.named("shard")], [["WITH"], ["WITH"]])


def test_what_is_not_sampled_probes_and_strangers_are_not_exported(node, receiver):
    unsampled, probe, stranger, mistaken = Caller("00"), Caller(), Caller(), Caller("00")
    begun = time.monotonic()
    unsampled.query(node)
    tap.same(mistaken.send(node, "POST", "/collections/none/points/query", HYBRID).status, 404)
    was_slow = time.monotonic() - begun >= SLOW
    probe.send(node, "GET", "/readyz")
    probe.send(node, "GET", "/")
    tap.same(stranger.send(node, "GET", "/collections", headers={"api-key": "wrong"}).status, 401)
    receiver.tree(Caller().query(node).trace)
    assert not receiver.has(probe.trace) and not receiver.has(stranger.trace)
    assert was_slow or not (receiver.has(unsampled.trace) or receiver.has(mistaken.trace))


def test_malformed_headers_and_invalid_utf_8_spoil_nothing(node, receiver):
    malformed = Caller()
    malformed.headers["traceparent"] = malformed.headers["traceparent"].upper()
    malformed.query(node)
    assert malformed.trace not in node.log()
    caller = Caller().query(
        node, headers={"x-request-id": b"a\xff\xc3\xa4" + b"\xc3\xa4" * 200, "tracestate": b"a=\xff"}
    )
    root = receiver.tree(caller.trace)
    tap.same((root.attributes["vecext.request_id"], root.state), ("a?" + "ä" * 127, ""))
    caller = Caller()
    caller.send(node, "GET", "/collections/a%FFb/exists")
    tap.same(receiver.tree(caller.trace).attributes.get("db.collection.name", "a?b"), "a?b")


def test_spans_beyond_the_limit_are_counted(node, receiver):
    caller = Caller()
    tap.same(caller.send(node, "POST", "/collections/c/points/query/batch", {"searches": [HYBRID] * 40}).status, 200)
    root = receiver.tree(caller.trace)
    tap.same(len(list(root.walk())), 256)
    assert root.attributes["vecext.dropped_spans"] >= 40 * 12 - 256


def blocked(node, requests, seconds):
    """Runs the requests while a shard is locked. Returns the names of the sessions that waited."""
    waiting = "SELECT application_name FROM pg_stat_activity WHERE wait_event_type = 'Lock'"
    with ThreadPoolExecutor() as pool, open_transaction(node, f"BEGIN; LOCK TABLE {table_of(node)}"):
        running = [pool.submit(request) for request in requests]
        wait_until(lambda: len(node.psql(waiting).splitlines()) >= len(requests), "the requests to wait")
        names = node.psql(waiting).splitlines()
        time.sleep(seconds)
    for each in running:
        each.result()
    return names


def test_postgresql_shows_the_id_of_a_sampled_trace_and_only_of_such(node):
    sampled, unsampled = Caller(), Caller("00")
    plain = {"query": [1, 2], "using": "text"}
    (name,) = blocked(node, [lambda: sampled.query(node, plain)], 0)
    assert re.fullmatch(rf"vecextd node \d+ {sampled.trace}", name), name
    tap.same(blocked(node, [lambda: unsampled.query(node, plain)], 0), [name[:-33]])


def test_a_slow_request_is_exported_logged_and_listed(node, receiver):
    caller = Caller("00")
    body = {"query": [9, 8, 7, 6, 5, 4], "using": "image"}
    blocked(node, [lambda: caller.query(node, body, {"x-request-id": "late"})], SLOW)
    assert max(span.end - span.start for span in receiver.tree(caller.trace).named("SELECT")) >= SLOW * 1e9
    begins = rf"slow: {re.escape(QUERY)} took \S+ s: trace={caller.trace} collection=c request_id=late rows=20"
    assert re.search(rf"{begins} longest: stage 0: [^;]* > shard \d > SELECT \S+ s; .*; ", node.log())

    blocked(node, [lambda: Caller("00").query(node, body | {"query": [9, 8, 7, 6, 0, 0]})], 0.06)
    listed = node.get("/profiler/slow_requests?limit=100")["requests"]
    tap.same(listed, sorted(listed, key=lambda entry: -entry["duration"]))
    (entry,) = (entry for entry in listed if entry["request_body"] == body | {"query": [9, 8, 7, 6]})
    tap.same((entry["collection_name"], entry["request_name"], entry["approx_count"]), ("c", "query", 2))
    assert entry["duration"] >= SLOW and re.fullmatch(r"\d{4}-\d\d-\d\dT[\d:.]+Z", entry["datetime"])
    assert receiver.has(entry["trace_id"]) and "SELECT" in [span["name"] for span in nodes_of(entry["spans"])]
    tap.same(node.get("/profiler/slow_requests?limit=1")["requests"], listed[:1])


def test_slow_requests_are_listed_by_kind_with_short_bodies(node):
    ids = list(range(60))
    blocked(
        node,
        [
            lambda: node.post("/collections/c/points/scroll", {}),
            lambda: node.post("/collections/c/points", {"ids": ids}),
        ],
        0.06,
    )
    payload = {"payload": {"openai-api-key": MODEL_KEY}, "points": ids}
    blocked(node, [lambda: node.post("/collections/c/points/payload?wait=true", payload)], 0.06)
    request = 'collection_name: "c" using: "image" query { nearest { dense { data: [0.5, 2, 3, 4, 5, 6] } } }'
    blocked(node, [lambda: grpc_call(node, "Query", request, "Points")], 0.06)

    def bodies(kind):
        listed = node.get(f"/profiler/slow_requests?limit=100&request={kind}")["requests"]
        assert all(kind in entry["request_name"] for entry in listed)
        return [entry["request_body"] for entry in listed]

    assert {} in bodies("scroll") and {"ids": ids[:4]} in bodies("retrieve")
    assert {"payload": {"openai-api-key": "..."}, "points": ids[:4]} in bodies("update")
    query = {"nearest": {"dense": {"data": [0.5, 2, 3, 4]}}}
    assert {"collection_name": "c", "query": query, "using": "image"} in bodies("query"), bodies("query")
    tap.same(bodies("none"), [])


def test_a_failed_request_is_exported_with_its_reason(node, receiver):
    fill(node, "broken")
    node.psql(f"ALTER TABLE {table_of(node, 'broken')} RENAME COLUMN version TO lost")
    caller, over_grpc = Caller("00"), Caller("00")
    tap.same(caller.send(node, "POST", "/collections/broken/points/query", HYBRID).status, 500)
    tap.same(grpc_call(node, "Query", GRPC_HYBRID.replace('"c"', '"broken"'), "Points", over_grpc.headers)[0], 13)
    for root in receiver.tree(caller.trace), receiver.tree(over_grpc.trace):
        assert root.has_failed and "version" in root.error, root.error
        statement = root.named("SELECT")[0]
        tap.same((statement.has_failed, statement.attributes["db.response.status_code"]), (True, "42703"))
    node.delete("/collections/broken")


def test_inspect_query_shows_the_plan_of_each_statement(node, receiver):
    caller = Caller()
    result = caller.send(node, "POST", "/collections/c/inspect/query", HYBRID).body["result"]
    tap.same(result["points"], node.post("/collections/c/points/query", HYBRID)["points"])
    tap.same(result["trace_id"], caller.trace)
    statements = [span for span in nodes_of(result["spans"]) if span["name"] == "SELECT"]
    tap.same(len(statements), 4)
    for statement in statements:
        (explained,) = statement["plan"]
        tap.same(explained["Plan"]["Actual Rows"], statement["attributes"]["db.response.returned_rows"])
        assert "Shared Hit Blocks" in explained["Plan"] and "Execution Time" in explained
        assert "$1" in json.dumps(explained), "the plan is the generic one"
    assert all("vecext.plan" not in span.attributes for span in receiver.tree(caller.trace).walk())
    tap.same(node.request("POST", "/collections/c/inspect/query", {"query": [1], "using": "text"}).status, 400)
    tap.same(node.request("POST", "/collections/none/inspect/query", {}).status, 404)


def test_and_does_so_for_all_kinds_of_values(node):
    vectors = {"size": 2, "distance": "Dot"}
    config = {
        "vectors": {"one": vectors, "many": vectors | {"multivector_config": {"comparator": "max_sim"}}},
        "sparse_vectors": {"words": {"modifier": "idf"}},
    }
    node.put("/collections/kinds", config)
    sparse = {"indices": [1, 4_000_000_000], "values": [0.1, 2]}
    point = {"vector": {"one": [1, 2], "many": [[1, 2], [3, 4]], "words": sparse}, "payload": {"a": "it's \\ 'ä'"}}
    node.put("/collections/kinds/points?wait=true", {"points": [point | {"id": i} for i in range(3)]})
    conditions = [{"key": "a", "match": {"any": [point["payload"]["a"], "b"]}}, {"has_id": [0, 1]}]
    for query in (
        {"query": sparse, "using": "words"},
        {"query": [[1, 2]], "using": "many"},
        {"query": {"recommend": {"positive": [0], "strategy": "best_score"}}, "using": "one"},
        {"filter": {"must": conditions}, "with_payload": ["a"], "with_vector": True},
    ):
        result = node.post("/collections/kinds/inspect/query", query)
        tap.same(result["points"], node.post("/collections/kinds/points/query", query)["points"])
        for span in nodes_of(result["spans"]):
            if "db.query.text" in span["attributes"]:
                tap.same(span["plan"][0]["Plan"]["Actual Rows"], span["attributes"]["db.response.returned_rows"])


def test_slow_requests_are_for_managers_and_plans_for_readers_of_the_collection(node):
    def statuses(headers, body=HYBRID):
        profiler = node.request("GET", "/profiler/slow_requests", None, headers)
        return profiler.status, node.request("POST", "/collections/c/inspect/query", body, headers).status

    tap.same(statuses({}), (401, 401))
    tap.same(statuses({"api-key": READ_KEY}), (403, 200))
    reader = token(access=[{"collection": "c", "access": "r"}])
    tap.same(statuses(reader), (403, 200))
    lookup = {"query": 1, "using": "text", "lookup_from": {"collection": "kinds"}}
    tap.same(statuses(reader, lookup), (403, 403))
    partly = token(access=[{"collection": "c", "access": "r"}, {"collection": "kinds", "access": "prw"}])
    tap.same(statuses(partly, lookup), (403, 403))
    tap.same(statuses(token(access=[{"collection": "c", "access": "prw"}])), (403, 403))
    tap.same(statuses(token(access=[{"collection": "kinds", "access": "rw"}])), (403, 403))
    guarded = token(access="r", value_exists={"collection": "kinds", "matches": [{"key": "a", "value": "it's \\ 'ä'"}]})
    answer = node.request("POST", "/collections/c/inspect/query", HYBRID, guarded)
    tap.same(answer.status, 200)
    assert table_of(node, "kinds") not in json.dumps(answer.body)


def test_index_builds_snapshots_and_recoveries_are_traces_of_their_own(node, receiver):
    node.patch("/collections/c", {"hnsw_config": {"m": 20}})
    build = receiver.latest("index build")
    tap.same((build.parent, build.attributes["db.collection.name"]), ("", "c"))
    assert "CREATE" in build.steps() and "vecext.subject" in build.attributes
    name = node.post("/collections/c/snapshots")["name"]
    assert f"storing {name}" in receiver.latest("snapshot").steps()
    node.put("/collections/c/snapshots/recover", {"location": name})
    recovery = receiver.latest("recovery")
    assert recovery.steps() and not recovery.has_failed


def test_the_metrics_tell_of_the_memory_and_the_cache_of_postgresql(node):
    def blocks():
        own = "SELECT blks_hit, blks_read FROM pg_stat_database WHERE datname = current_database()"
        return [int(number) for number in node.psql(own).split("|")]

    node.restart()  # the figures are read anew
    node.put("/collections/packed", {"vectors": {"size": 128, "distance": "Euclid"}} | INDEXED)
    points = [{"id": i, "vector": [i % 20, i // 20] * 64} for i in range(300)]
    node.put("/collections/packed/points?wait=true", {"points": points})
    wait_until(lambda: node.get("/collections/packed")["indexed_vectors_count"] == 300, "the graph")
    index = f"'{table_of(node, 'packed')}_v1'"
    node.psql(f"SELECT hnsw_merge({index})")
    packed = f"SELECT hnsw_prewarm({index}); SELECT bytes FROM hnsw_copy_stats({index})"
    copy, before = wait_until(lambda: int(node.psql(packed).split()[-1]), "the copy"), blocks()
    found = wait_until(lambda: "postgres_packed_copy_bytes" in (now := metrics(node)) and now, "the figures")
    for least, name, most in zip(before, ("hits", "reads"), blocks(), strict=True):
        assert 0 < least <= found[f"postgres_block_{name}_total"] <= most, name
    assert copy <= found["postgres_packed_copy_bytes"], f"a copy of {copy} bytes"
    assert 4 << 20 < found["postgres_memory_resident_bytes"] < 4 << 30


def test_telemetry_counts_requests_for_each_collection_if_asked(node):
    node.post("/collections/packed/points/count", {})
    asked = node.get("/telemetry?per_collection=true")["requests"]["rest"]["per_collection_responses"]
    tap.same(asked["packed"]["POST /collections/{collection_name}/points/count"]["200"]["count"], 1)
    assert "packed" not in str(node.get("/telemetry?per_collection=true&anonymize=true"))
    assert "per_collection_responses" not in node.get("/telemetry")["requests"]["rest"]
    node.delete("/collections/packed")


def test_the_metrics_tell_of_postgresql_snapshots_and_the_export(node, receiver):
    node.restart()  # the time of the snapshot stays, and the pending points are counted anew
    fill(node, "fresh")
    found = metrics(node)
    assert 0 <= time.time() - found['snapshot_last_success_timestamp_seconds{id="c"}'] < 600
    assert 'snapshot_last_success_timestamp_seconds{id="fresh"}' not in found
    index = f"{table_of(node, 'fresh')}_v1"
    tap.same(found['collection_pending_points{id="fresh"}'], int(node.psql(f"SELECT hnsw_pending_rows('{index}')")))
    tap.same(found['collection_pending_points{id="fresh"}'], 60)
    assert 1 <= found['postgres_connections{state="idle"}'] <= found["postgres_connections_max"]
    assert 'postgres_connections{state="used"}' in found
    statements = "postgres_statement_duration_seconds"
    assert found[f'{statements}_bucket{{le="+Inf"}}'] == found[f"{statements}_count"] >= 1
    assert found[f"{statements}_sum"] > 0
    receiver.tree(Caller().query(node).trace)
    wait_until(lambda: metrics(node)["tracing_exported_spans_total"] >= 15, "the count of spans")
    tap.same(metrics(node)["tracing_dropped_spans_total"], 0)
    node.post("/collections/fresh/snapshots")
    assert 'snapshot_last_success_timestamp_seconds{id="fresh"}' in metrics(node)
    node.request("DELETE", "/collections/fresh")
    fill(node, "fresh")
    assert 'snapshot_last_success_timestamp_seconds{id="fresh"}' not in metrics(node), (
        "a new collection has no snapshot"
    )


def test_no_key_and_no_value_of_a_filter_gets_out(node, receiver):
    exported = b"".join(receiver.bodies).decode(errors="replace")
    shown = exported + node.log() + node.get("/metrics") + json.dumps(node.get("/telemetry?details_level=9"))
    for secret in KEY, READ_KEY, COLLECTOR_KEY, MODEL_KEY:
        assert secret not in shown, secret
    assert "crimson" not in exported
