# received.py: vecextd sends spans to the real OpenTelemetry collector, which writes them out as JSON.
#
# usage: received.py COLLECTOR

import contextlib
import json
import os
import re
import socket
import subprocess
import sys
import time

import tap
from grpc_call import grpc_call
from peers import HOST, Cluster, wait_until

REST_TRACE, GRPC_TRACE = "0af7651916cd43dd8448eb211c80319c", "4bf92f3577b34da6a3ce929d0e0e4736"
CALLER = "b7ad6b7169203331"
SERVER, CLIENT = 2, 3


@contextlib.contextmanager
def collector(cluster, port, output):
    configuration = {
        "receivers": {"otlp": {"protocols": {"http": {"endpoint": f"{HOST}:{port}"}}}},
        "exporters": {"file": {"path": str(output)}},
        "service": {
            "telemetry": {"metrics": {"level": "none"}, "logs": {"level": "warn"}},
            "pipelines": {"traces": {"receivers": ["otlp"], "exporters": ["file"]}},
        },
    }
    file = cluster.directory / "collector.yaml"
    file.write_text(json.dumps(configuration))
    with subprocess.Popen([sys.argv[1], "--config", file]) as process:
        try:
            wait_until(lambda: socket.create_connection((HOST, port)).close() or True, "the collector", seconds=60)
            yield
        finally:
            process.terminate()


def context(trace):
    return {"traceparent": f"00-{trace}-{CALLER}-01", "tracestate": "shop=1"}


def send_requests(node):
    node.put("/collections/docs", {"vectors": {"size": 2, "distance": "Dot"}, "shard_number": 2})
    node.put("/collections/docs/points?wait=true", {"points": [{"id": i, "vector": [i, 1]} for i in range(20)]})
    fused = {"prefetch": [{"query": [1, 0]}, {"query": [0, 1]}], "query": {"fusion": "rrf"}}
    tap.same(node.request("POST", "/collections/docs/points/query", fused, context(REST_TRACE)).status, 200)
    search = 'collection_name: "docs" vector: [1, 2] limit: 1'
    tap.same(grpc_call(node, "Search", search, "Points", context(GRPC_TRACE))[0], 0)


def attributes(owner):
    return {pair["key"]: pair["value"] for pair in owner.get("attributes", [])}


def spans_of(batches, trace):
    spans = [span for batch in batches for scope in batch["scopeSpans"] for span in scope["spans"]]
    return {span["spanId"]: span for span in spans if span["traceId"] == trace}


def interval(span):
    return int(span["startTimeUnixNano"]), int(span["endTimeUnixNano"])


def has_resource(batches):
    assert batches, "nothing arrived"
    for batch in batches:
        tap.same(attributes(batch["resource"])["service.name"], {"stringValue": "search"})
        tap.same(attributes(batch["resource"])["region"], {"stringValue": "north"})


def is_one_tree(spans, began, wanted):
    (root,) = [span for span in spans.values() if span["parentSpanId"] not in spans]
    tap.same((root["parentSpanId"], root["kind"], root["traceState"]), (CALLER, SERVER, "shop=1"), "the root")
    tap.same({key: attributes(root).get(key) for key in wanted}, wanted, "its attributes")
    for span in spans.values():
        first, last = (began, time.time_ns()) if span is root else interval(spans[span["parentSpanId"]])
        start, end = interval(span)
        assert first <= start <= end <= last, f"outside of its parent: {span}"


def reaches_statements(spans):
    shards = {span["name"] for span in spans.values() if re.fullmatch(r"shard \d+", span["name"])}
    tap.same(shards, {"shard 0", "shard 1"})
    statements = [attributes(span) for span in spans.values() if (span["name"], span["kind"]) == ("SELECT", CLIENT)]
    assert len(statements) >= 2, spans
    for statement in statements:
        tap.same(statement["db.system.name"], {"stringValue": "postgresql"})
        assert "SELECT" in statement["db.query.text"]["stringValue"], statement
    assert any(int(statement["db.response.returned_rows"]["intValue"]) > 0 for statement in statements), statements


def main(cluster):
    port, output, began = cluster.free_port(), cluster.directory / "spans.json", time.time_ns()
    os.environ["OTEL_EXPORTER_OTLP_ENDPOINT"] = f"http://{HOST}:{port}"
    os.environ |= {"OTEL_SERVICE_NAME": "search", "OTEL_RESOURCE_ATTRIBUTES": "region=north"}
    with collector(cluster, port, output):
        node = cluster.single().start()
        cluster.case("requests with a trace context succeed", send_requests, node)
        node.stop()  # which sends its last spans
    batches = [batch for line in output.read_text().splitlines() for batch in json.loads(line)["resourceSpans"]]
    cluster.case("the service is named as the variables say", has_resource, batches)
    rest = {
        "http.route": {"stringValue": "/collections/{collection_name}/points/query"},
        "http.response.status_code": {"intValue": "200"},
    }
    grpc = {"db.collection.name": {"stringValue": "docs"}}
    for api, trace, wanted in (("REST", REST_TRACE, rest), ("gRPC", GRPC_TRACE, grpc)):
        spans = spans_of(batches, trace)
        tap.case(f"{api}: the spans form one tree below the caller's", is_one_tree, spans, began, wanted)
        tap.case(f"{api}: it reaches both shards and their statements", reaches_statements, spans)


with Cluster() as servers:
    main(servers)
tap.finish()
