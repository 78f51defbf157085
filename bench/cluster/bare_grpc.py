"""Small unary gRPC calls over a bare socket, as measure.time_requests() makes REST calls.

grpcio takes longer for a call than the server does. Meanwhile the server's cores go idle and lose their
caches, which would count as the server's time. Frames and headers are those of RFC 9113 and RFC 7541.
"""

import socket
import time
from collections.abc import Iterable
from typing import BinaryIO

from peers import HOST, Peer

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
DATA, HEADERS, RESET, SETTINGS, PING, GOAWAY, WINDOW_UPDATE = 0, 1, 3, 4, 6, 7, 8
END_STREAM = ACK = 1
END_HEADERS = 4
FIRST_DYNAMIC_HEADER = 62
LARGEST_FRAME = 16_384


def frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    return len(payload).to_bytes(3, "big") + bytes((kind, flags)) + stream.to_bytes(4, "big") + payload


def header_blocks(path: str) -> tuple[bytes, bytes]:
    """The first one enters the headers into the server's table, and the second one refers to them."""
    headers = {":method": "POST", ":scheme": "http", ":authority": HOST, ":path": path}
    headers |= {"content-type": "application/grpc", "te": "trailers"}
    first = "".join(f"\x40{chr(len(name))}{name}{chr(len(value))}{value}" for name, value in headers.items())
    return first.encode(), bytes(0x80 | (FIRST_DYNAMIC_HEADER + i) for i in reversed(range(len(headers))))


def await_answer(connection: socket.socket, frames: BinaryIO) -> None:
    """A call that fails has no message."""
    has_message = False
    while head := frames.read(9):
        kind, flags, payload = head[3], head[4], frames.read(int.from_bytes(head[:3], "big"))
        has_message |= kind == DATA
        if kind in (SETTINGS, PING) and not flags & ACK:
            connection.sendall(frame(kind, ACK, 0, payload if kind == PING else b""))
        if kind == GOAWAY or (kind == RESET and any(payload)):
            break
        if kind == HEADERS and flags & END_STREAM:
            if has_message:
                return
            break
    raise RuntimeError("a gRPC call failed")


def time_calls(path: str, node: Peer, requests: Iterable[bytes]) -> list[float]:
    """Seconds for each. A request must fit into the first window of its stream, which has 64 kB."""
    seconds = []
    first_headers, later_headers = header_blocks(path)
    with socket.create_connection((HOST, node.grpc_port)) as connection, connection.makefile("rb") as frames:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection.sendall(PREFACE + frame(SETTINGS, 0, 0) + frame(WINDOW_UPDATE, 0, 0, (1 << 30).to_bytes(4, "big")))
        for number, request in enumerate(requests):
            stream, message = 2 * number + 1, len(request).to_bytes(5, "big") + request
            call = frame(HEADERS, END_HEADERS, stream, later_headers if number else first_headers)
            for first in range(0, len(message), LARGEST_FRAME):
                end = first + LARGEST_FRAME
                call += frame(DATA, END_STREAM if end >= len(message) else 0, stream, message[first:end])
            start = time.perf_counter()
            connection.sendall(call)
            await_answer(connection, frames)
            seconds.append(time.perf_counter() - start)
    return seconds
