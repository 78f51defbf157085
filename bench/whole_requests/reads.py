"""The reads that the scenario times. SQL goes straight to libpq, and the rest through Qdrant's Python client."""

import http.client
import json
from collections.abc import Callable, Sequence
from typing import NamedTuple

from peers import HOST
from qdrant_client import QdrantClient, models

from bench.whole_requests.builds import Build
from bench.whole_requests.workload import TENANTS, Workload

SEARCH = "SELECT id, content, embedding <=> $1 AS distance FROM items ORDER BY distance LIMIT "


class Read(NamedTuple):
    send: Callable[[int], Sequence[object]]  # takes the number of a query; a search returns its ids
    cpu_seconds: Callable[[], float]
    per_round: int


def sql_search(build: Build, workload: Workload, limit: int, is_prepared: bool) -> Read:
    libpq, statement, name = build.sql.connection.pgconn, f"{SEARCH}{limit}".encode(), b"search_%d" % limit
    if is_prepared:
        libpq.prepare(name, statement)
    values = workload.binary_queries if is_prepared else [json.dumps(query).encode() for query in workload.queries]

    def send(i: int) -> list[int]:
        value = [values[i]]
        rows = libpq.exec_prepared(name, value, [1]) if is_prepared else libpq.exec_params(statement, value)
        if rows.ntuples != limit:
            raise RuntimeError(f"a search gave {rows.ntuples} rows: {rows.error_message!r}")
        return [int(rows.get_value(row, 0) or b"") for row in range(limit)]

    return Read(send, build.sql_cpu_seconds, 60 if limit == 10 else 25)


def api_reads(build: Build, workload: Workload) -> dict[str, Read]:
    rest, grpc, queries = build.rest, build.grpc, workload.queries

    def search(client: QdrantClient, limit: int, by_tenant: bool = False) -> Callable[[int], Sequence[object]]:
        def send(i: int) -> Sequence[object]:
            tenant = models.FieldCondition(key="tenant", match=models.MatchValue(value=f"t{i % TENANTS}"))
            own = models.Filter(must=[tenant]) if by_tenant else None
            return [point.id for point in client.query_points("c", queries[i], limit=limit, query_filter=own).points]

        return send

    def batch(i: int) -> Sequence[object]:
        own = (queries[(16 * i + j) % len(queries)] for j in range(16))
        return [*grpc.query_batch_points("c", [models.QueryRequest(query=query, with_payload=True) for query in own])]

    def scroll(with_vectors: bool) -> Callable[[int], Sequence[object]]:
        step = (workload.rows - 100) // len(queries)
        return lambda i: rest.scroll("c", limit=100, offset=step * i, with_vectors=with_vectors)

    sends = {
        "REST search of 10": (search(rest, 10), 12),
        "gRPC search of 10": (search(grpc, 10), 12),
        "gRPC batch of 16": (batch, 2),
        "REST search of a tenant": (search(rest, 10, by_tenant=True), 12),
        "REST search of 100": (search(rest, 100), 5),
        "REST retrieve of 100": (lambda i: rest.retrieve("c", workload.ids[i]), 5),
        "gRPC retrieve of 100": (lambda i: grpc.retrieve("c", workload.ids[i]), 5),
        "REST scroll of 100": (scroll(with_vectors=False), 5),
        "REST scroll of 100 with vectors": (scroll(with_vectors=True), 1),
    }
    return {name: Read(send, build.api_cpu_seconds, count) for name, (send, count) in sends.items()}


def reads_of(build: Build, workload: Workload) -> dict[str, Read]:
    return {
        "SQL search of 10": sql_search(build, workload, 10, is_prepared=True),
        "SQL search of 10, unprepared": sql_search(build, workload, 10, is_prepared=False),
        "SQL search of 100": sql_search(build, workload, 100, is_prepared=True),
    } | api_reads(build, workload)


def remote_retrieve(build: Build, workload: Workload, with_vector: bool, coding: str) -> Read:
    """As a proxy sends it for a client on another machine. `send` returns the answer's bytes."""
    connection = http.client.HTTPConnection(HOST, build.node.http_port)
    headers = {"content-type": "application/json", "accept-encoding": coding, "x-forwarded-for": "192.0.2.1"}

    def send(i: int) -> bytes:
        body = json.dumps({"ids": workload.ids[i], "with_payload": True, "with_vector": with_vector})
        connection.request("POST", "/collections/c/points", body, headers)
        answer = connection.getresponse()
        if answer.status != 200 or answer.getheader("content-encoding", "identity") != coding:
            raise RuntimeError(f"a retrieve got {answer.status} {answer.getheaders()}")
        return answer.read()

    return Read(send, build.api_cpu_seconds, 5)
