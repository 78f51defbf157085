# receiver.py: an OTLP/HTTP collector on loopback that keeps what it gets, and what the scripts here share.

import gzip
import secrets
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import tap
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import (
    ExportTraceServiceRequest,
    ExportTraceServiceResponse,
)
from peers import HOST, PATIENCE, wait_until

INTERNAL, SERVER, CLIENT = 1, 2, 3
QUERY = "POST /collections/{collection_name}/points/query"
HYBRID = {
    "prefetch": [
        {"query": [0.5, 0.25, 1, 2, 3, 4], "using": "image", "limit": 5},
        {
            "query": [1, 2],
            "using": "text",
            "limit": 7,
            "filter": {"must": [{"key": "color", "match": {"value": "crimson"}}]},
        },
    ],
    "query": {"fusion": "rrf"},
    "limit": 3,
}


def values_of(attributes):
    return {each.key: getattr(each.value, each.value.WhichOneof("value")) for each in attributes}


class Span:
    def __init__(self, message, resource):
        self.trace, self.id, self.parent = message.trace_id.hex(), message.span_id.hex(), message.parent_span_id.hex()
        self.name, self.kind, self.state = message.name, message.kind, message.trace_state
        self.start, self.end = message.start_time_unix_nano, message.end_time_unix_nano
        self.attributes, self.resource = values_of(message.attributes), resource
        self.has_failed, self.error = message.status.code == 2, message.status.message
        self.children = []

    def __repr__(self):
        return f"{self.name}{self.children or ''}"

    def walk(self):
        yield self
        for child in self.children:
            yield from child.walk()

    def named(self, beginning):
        return [span for span in self.walk() if span.name.startswith(beginning)]

    def steps(self):
        """The names of its children. Whether something had to wait depends on the machine."""
        return sorted(child.name for child in self.children if child.name != "wait")


class Receiver:
    """`answers` holds statuses and headers for the next requests. While `is_open` is cleared, requests hang."""

    def __init__(self, port):
        self.port, self.url = port, f"http://{HOST}:{port}"
        self.spans, self.requests, self.bodies, self.answers = [], [], [], []
        self.rejects = 0
        self.is_open = threading.Event()
        self.is_open.set()
        self.server = None

    def __enter__(self):
        receiver = self

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self):
                body = self.rfile.read(int(self.headers["content-length"]))
                status, headers, answer = receiver.take(self.path, self.headers, body)
                self.send_response(status)
                for name, value in (headers | {"content-length": len(answer)}).items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(answer)

            def log_message(self, *_):
                pass

        self.server = ThreadingHTTPServer((HOST, self.port), Handler)
        self.server.handle_error = lambda *_: None  # vecextd hangs up on a request that hangs
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()
        return self

    def __exit__(self, *_):
        self.is_open.set()
        self.server.shutdown()
        self.server.server_close()

    def take(self, path, headers, body):
        self.requests.append((path, headers))
        self.is_open.wait(PATIENCE)
        if self.answers:
            return *self.answers.pop(0), b""
        self.bodies.append(gzip.decompress(body) if headers["content-encoding"] == "gzip" else body)
        self.spans += [
            Span(span, values_of(of_resource.resource.attributes))
            for of_resource in ExportTraceServiceRequest.FromString(self.bodies[-1]).resource_spans
            for of_scope in of_resource.scope_spans
            for span in of_scope.spans
        ]
        response = ExportTraceServiceResponse()
        response.partial_success.rejected_spans = self.rejects
        return 200, {"content-type": "application/x-protobuf"}, response.SerializeToString()

    def has(self, trace):
        return any(span.trace == trace for span in self.spans)

    def tree(self, trace):
        """Waits for the trace. It must be one tree in which each span lies within its parent."""
        found = wait_until(lambda: [span for span in self.spans if span.trace == trace], f"the trace {trace}")
        by_id = {span.id: span for span in found}
        tap.same(len(by_id), len(found), "distinct ids")
        for span in found:
            span.children = [child for child in found if child.parent == span.id]
            assert all(span.start <= child.start <= child.end <= span.end for child in span.children), span
        (root,) = (span for span in found if span.parent not in by_id)
        return root

    def latest(self, name):
        spans = wait_until(lambda: [span for span in self.spans if span.name == name], f"a span {name}")
        return self.tree(spans[-1].trace)


class Caller:
    """The span of a client."""

    def __init__(self, flags="01"):
        self.trace, self.span = secrets.token_hex(16), secrets.token_hex(8)
        self.headers = {"traceparent": f"00-{self.trace}-{self.span}-{flags}"}

    def send(self, node, method, path, body=None, headers=None):
        key = {"api-key": node.settings.get("service.api_key", "")}
        return node.request(method, path, body, key | self.headers | (headers or {}))

    def query(self, node, body=None, headers=None, collection="c"):
        answer = self.send(node, "POST", f"/collections/{collection}/points/query", body or HYBRID, headers)
        tap.same(answer.status, 200, str(answer))
        return self


def with_variables(node, **variables):
    node.launcher = ["env", *(f"OTEL_{name}={value}" for name, value in variables.items())]
    return node


def fill(node, name="c", **config):
    vectors = {"image": {"size": 6, "distance": "Dot"}, "text": {"size": 2, "distance": "Euclid"}}
    node.put(f"/collections/{name}", {"vectors": vectors} | config)
    points = [
        {"id": i, "vector": {"image": [i, 1, 2, 3, 4, 5], "text": [i, 1]}, "payload": {"color": "crimson"}}
        for i in range(60)
    ]
    node.put(f"/collections/{name}/points?wait=true", {"points": points})


def table_of(node, name="c"):
    """Of one of its shards on this node."""
    number = f"(SELECT number FROM qdrant_storage.collections WHERE name = '{name}')"
    table = "format('qdrant_storage.c%s_s%s', collection, shard)"
    return node.psql(f"SELECT {table} FROM qdrant_storage.shards WHERE collection = {number} LIMIT 1")


def metrics(node):
    lines = (line.rpartition(" ") for line in node.get("/metrics").splitlines() if not line.startswith("#"))
    return {name: float(value) for name, _, value in lines}


def nodes_of(span):
    """Of a tree of spans in JSON."""
    return [span, *(node for child in span["children"] for node in nodes_of(child))]
