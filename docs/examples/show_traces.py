"""Receives spans as a collector does, and prints each trace as a tree. usage: show_traces.py [PORT]"""

import gzip
import signal
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
from opentelemetry.proto.trace.v1.trace_pb2 import Span

received: list[tuple[Span, str]] = []  # with the name of its service


class Receiver(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.headers["Content-Encoding"] == "gzip":
            body = gzip.decompress(body)
        for batch in ExportTraceServiceRequest.FromString(body).resource_spans:
            service = next(pair.value.string_value for pair in batch.resource.attributes if pair.key == "service.name")
            received.extend((span, service) for scope in batch.scope_spans for span in scope.spans)
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_: object) -> None:
        pass


class Server(HTTPServer):
    timeout = 6  # longer than exporters hold spans back

    def handle_timeout(self) -> None:
        print_traces()


def print_traces() -> None:
    received.sort(key=lambda entry: entry[0].start_time_unix_nano)
    known = {span.span_id for span, _ in received}
    for span, service in received:
        if span.parent_span_id not in known:
            print_tree(span, service, "", "")
            print(flush=True)
    received.clear()


def print_tree(span: Span, service: str, branch: str, indent: str) -> None:
    milliseconds = (span.end_time_unix_nano - span.start_time_unix_nano) / 1e6
    print(f"{service:8}{milliseconds:7.2f} ms  {branch}{span.name}")
    children = [entry for entry in received if entry[0].parent_span_id == span.span_id]
    for child in children:
        fork, line = ("└─ ", "   ") if child is children[-1] else ("├─ ", "│  ")
        print_tree(*child, indent + fork, indent + line)


def main(port: str = "4318") -> None:
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with Server(("127.0.0.1", int(port)), Receiver) as server:
        try:
            while True:
                server.handle_request()
        except KeyboardInterrupt:
            print_traces()


if __name__ == "__main__":
    main(*sys.argv[1:])
