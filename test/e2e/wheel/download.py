"""Restores a snapshot that an own HTTPS server offers, and prints the nearest point or the error.

certificate.pem and key.pem must lie beside this file.
"""

import functools
import http.server
import ssl
import threading
import urllib.error
from pathlib import Path

import vecext
from first_answer import call, first_answer, nearest


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


with vecext.start() as db:
    first_answer(db.url)
    name = call(db.url, "POST", "/collections/c/snapshots")["name"]
    call(db.url, "DELETE", "/collections/c")
    (snapshot,) = (db.path / "snapshots").rglob(name)
    server = http.server.HTTPServer(("127.0.0.1", 0), functools.partial(Quiet, directory=snapshot.parent))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(Path(__file__).with_name("certificate.pem"), Path(__file__).with_name("key.pem"))
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        location = f"https://127.0.0.1:{server.server_port}/{name}"
        call(db.url, "PUT", "/collections/c/snapshots/recover", {"location": location})
        print(nearest(db.url))
    except urllib.error.HTTPError as error:
        print(error.read().decode())
