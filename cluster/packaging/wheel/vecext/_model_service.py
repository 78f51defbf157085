"""Answers OpenAI's requests for embeddings with a Python function, on a thread."""

from __future__ import annotations

import contextlib
import hmac
import json
import socket
import threading
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler
from typing import Any

_IDLE_SECONDS = 60
_LAST_CALL_SECONDS = 30


class Service:
    """Serves a bound socket until close(). Calls of `function` never overlap, and it may be replaced."""

    def __init__(self, bound: socket.socket, key: str, function: Callable[[list[str]], Any]) -> None:
        self.function = function
        self.authorization = f"Bearer {key}".encode()
        self._calling = threading.Lock()
        self._listener = bound
        bound.listen()
        threading.Thread(target=self._accept, name="vecext model", daemon=True).start()

    def close(self) -> None:
        """Waits for a running call, because native code may abort a process that ends in the middle of it."""
        self._listener.shutdown(socket.SHUT_RDWR)  # wakes accept()
        self.abandon()
        if self._calling.acquire(timeout=_LAST_CALL_SECONDS):
            self._calling.release()

    def abandon(self) -> None:
        """For a fork, which has no thread, and whose parent goes on serving."""
        self._listener.close()

    def vectors(self, texts: list[str]) -> list[list[float]] | None:
        """None after close()."""
        with self._calling:
            if self._listener.fileno() < 0:
                return None
            result = self.function(texts)
        vectors = [each.tolist() if hasattr(each, "tolist") else [float(x) for x in each] for each in result]
        if len(vectors) != len(texts):
            raise ValueError(f"it returned {len(vectors)} vectors for {len(texts)} texts")
        return vectors

    def _accept(self) -> None:
        while self._listener.fileno() >= 0:
            with contextlib.suppress(OSError):
                threading.Thread(target=self._answer, args=self._listener.accept(), daemon=True).start()

    def _answer(self, connection: socket.socket, address: object) -> None:
        with connection, contextlib.suppress(OSError):
            _Handler(connection, address, self)  # type: ignore[arg-type]


class _Handler(BaseHTTPRequestHandler):
    """Each connection has one request, so that none outlives its service."""

    server: Any
    timeout = _IDLE_SECONDS
    disable_nagle_algorithm = True

    def do_POST(self) -> None:
        if not hmac.compare_digest(self.headers.get("Authorization", "").encode(), self.server.authorization):
            self._send(401, json.dumps({"error": {"message": "wrong key"}}))
            return
        texts = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["input"]
        try:
            vectors = self.server.vectors([texts] if isinstance(texts, str) else texts)
            if vectors is None:
                return  # vecextd tries again, and another process may answer
            data = [{"index": index, "embedding": vector} for index, vector in enumerate(vectors)]
            status, body = 200, json.dumps({"data": data}, allow_nan=False)
        except Exception as error:  # noqa: BLE001 - it is the user's function
            # vecextd passes on the text of a 400, and then looks for the row that causes it.
            message = f"the Python function failed: {type(error).__name__}: {error}"
            status, body = 400, json.dumps({"error": {"message": message}})
        self._send(status, body)

    def _send(self, status: int, body: str) -> None:
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, format: str, *args: object) -> None:
        """vecextd logs the failures."""
