"""Restores a snapshot that an own HTTPS server offers, and prints the nearest point or the error.

certificate.pem and key.pem must lie beside this file.
"""

import functools
import http.server
import ssl
import subprocess
import sys
import threading
import urllib.error
from pathlib import Path

import vecext
from first_answer import call, first_answer, nearest


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


def require_trust_of_wrapper(db, port):
    """Only a client that trusts the server learns that it has no collections."""
    sql = f"""CREATE SERVER tls FOREIGN DATA WRAPPER vecext_fdw OPTIONS (url 'https://127.0.0.1:{port}');
        IMPORT FOREIGN SCHEMA qdrant FROM SERVER tls INTO public"""
    psql = [Path(sys.executable).with_name("vecext"), "psql", db.path, "-Xc", sql]
    error = subprocess.run(psql, capture_output=True, text=True, check=False).stderr
    assert "with status 404" in error, error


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
        require_trust_of_wrapper(db, server.server_port)
        print(nearest(db.url))
    except urllib.error.HTTPError as error:
        print(error.read().decode())
