# mock_server.py: an HTTP server on loopback that stands in for a service which vecextd calls.
import contextlib
import json
import threading
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, NamedTuple


class Call(NamedTuple):
    method: str
    path: str
    headers: Message
    body: Any  # parsed if it is JSON, else text
    port: int  # the caller's


class MockServer(ThreadingHTTPServer):
    """`answer(call)` returns a status, a text or JSON value, and perhaps pairs of headers. None hangs up.

    The next calls get the entries of `planned` instead. Each is such a result or such a function.
    """

    request_queue_size = 64

    def __init__(self, answer):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.answer, self.planned, self.calls = answer, [], []
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def take_calls(self):
        calls, self.calls = self.calls, []
        return calls


class _Handler(BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def handle(self):
        with contextlib.suppress(ConnectionError):
            super().handle()

    def do_POST(self):
        text = self.rfile.read(int(self.headers.get("content-length", 0))).decode()
        body = json.loads(text) if self.headers["content-type"] == "application/json" else text
        call = Call(self.command, self.path, self.headers, body, self.client_address[1])
        step = self.server.planned.pop(0) if self.server.planned else self.server.answer
        self.server.calls.append(call)
        if result := step(call) if callable(step) else step:
            self._send(*result)
        else:
            self.close_connection = True

    def do_GET(self):
        self.do_POST()

    def do_PUT(self):
        self.do_POST()

    def _send(self, status, content, *headers):
        data = (content if isinstance(content, str) else json.dumps(content)).encode()
        self.send_response_only(status)
        for header in (*headers, ("content-length", len(data))):
            self.send_header(*header)
        self.end_headers()
        self.wfile.write(data)
