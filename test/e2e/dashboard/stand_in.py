# stand_in.py: a proxy that serves a node below a prefix, and pretends that it has very many collections.
#
# Creating 10,000 real ones takes too long for this suite. Only the list is made up: each of its names
# leads to one real collection.

import contextlib
import json
import re
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

PREFIX = "/behind/a/proxy"


@contextlib.contextmanager
def many_collections(node, count, real):
    """Yields the proxy's address."""
    listing = json.dumps({"result": {"collections": [{"name": f"tenant-{n}"} for n in range(count)]}}).encode()

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            path = re.sub(r"/tenant-\d+", f"/{real}", self.path.removeprefix(PREFIX))
            with contextlib.closing(node.connect()) as connection:
                body = self.rfile.read(int(self.headers.get("content-length", 0)))
                connection.request(self.command, path, body, {"content-type": "application/json"})
                answer = connection.getresponse()
                content = listing if path == "/collections" else answer.read()
            self.send_response(answer.status)
            for name in ("content-type", "content-security-policy", "location"):
                if value := answer.getheader(name):
                    self.send_header(name, value)
            self.send_header("content-length", str(len(content)))
            with contextlib.suppress(ConnectionError):  # the page aborts what it no longer needs
                self.end_headers()
                self.wfile.write(content)

        do_POST = do_GET

        def log_message(self, *_):
            """The output belongs to TAP."""

    class Server(ThreadingHTTPServer):
        request_queue_size = 64

    with Server(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}{PREFIX}"
        finally:
            server.shutdown()
