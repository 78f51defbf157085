"""The scenario `requests` of bench/run: the CPU time of a search and the wait for an upsert, by REST and gRPC.

usage: requests_cpu.py BASE.fbin QUERIES.fbin

Prints records as bench/report/records.h does. VECEXTD_BEFORE and STAGE_BIN_BEFORE name an older
sidecar and a PostgreSQL with its extension. Both nodes have the product's defaults, and take turns.

The CPU time is that of vecextd and all processes of its PostgreSQL, with the kernel's work for
them. The client has one connection, and its time is not counted. Searches use a bare socket for
both protocols, and also grpcio for gRPC. Upserts wait until they are durable.
After each turn their rows are merged, so that one node does not slow the other.
"""

import json
import os
import statistics
import sys
import time
from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

import grpc
import numpy as np
from bare_grpc import time_calls
from measure import BATCH, ROUNDS, finish_index, time_requests
from peers import HOST, Cluster, Peer, process_tree, wait_until
from qdrant_client import grpc as messages
from tracing import cpu_nanoseconds

from bench.dense.matrices import read_matrix
from bench.report.records import record

K = 10
EFS = (10, 20, 40, 80, 160, 320)
RECALLS = (0.95, 0.99)
UPSERTS_PER_TURN = 50
SEARCHES_PER_TURN = 250
DEFAULTS = dict.fromkeys(
    "postgres." + name for name in ("shared_buffers_mb", "maintenance_work_mem_mb", "keep_to_cores", "settings.fsync")
)


class Api(NamedTuple):
    """Makes requests as bytes, sends them, and returns the seconds that each took."""

    name: str
    upsert: Callable[[int, Any], bytes]
    search: Callable[[Any, int | None], bytes]
    send_upserts: Callable[[Peer, Sequence[bytes]], list[float]]
    send_searches: Callable[[Peer, Sequence[bytes]], list[float]]


def json_vector(vector: Any) -> str:
    """With the digits that a 32-bit float has."""
    return "[" + ("%.8g," * len(vector) % tuple(vector.tolist()))[:-1] + "]"


def http_request(method: str, path: str, body: str) -> bytes:
    head = f"{method} /collections/c/{path} HTTP/1.1\r\nhost: {HOST}\r\ncontent-type: application/json\r\n"
    return f"{head}content-length: {len(body)}\r\n\r\n{body}".encode()


def rest_upsert(first: int, vectors: Any) -> bytes:
    points = (
        f'{{"id":{row},"vector":{json_vector(vector)},"payload":{{"n":{row},"group":"g{row % 100}"}}}}'
        for row, vector in enumerate(vectors, first)
    )
    return http_request("PUT", "points?wait=true", '{"points":[' + ",".join(points) + "]}")


def search_body(query: Any, ef: int | None) -> str:
    return f'{{"query":{json_vector(query)},"limit":{K},"params":{json.dumps({"hnsw_ef": ef})}}}'


def rest_search(query: Any, ef: int | None) -> bytes:
    return http_request("POST", "points/query", search_body(query, ef))


def grpc_upsert(first: int, vectors: Any) -> bytes:
    request = messages.UpsertPoints(collection_name="c", wait=True)
    for row, vector in enumerate(vectors, first):
        point = request.points.add()
        point.id.num = row
        point.vectors.vector.dense.data.extend(vector.tolist())
        point.payload["n"].integer_value = row
        point.payload["group"].string_value = f"g{row % 100}"
    return bytes(request.SerializeToString())


def grpc_search(query: Any, ef: int | None) -> bytes:
    request = messages.QueryPoints(collection_name="c", limit=K, params=messages.SearchParams(hnsw_ef=ef))
    request.query.nearest.dense.data.extend(query.tolist())
    return bytes(request.SerializeToString())


def grpc_sender(method: str) -> Callable[[Peer, Sequence[bytes]], list[float]]:
    calls = {}

    def send(node: Peer, requests: Sequence[bytes]) -> list[float]:
        if node not in calls:
            channel = grpc.insecure_channel(f"{HOST}:{node.grpc_port}", [("grpc.enable_http_proxy", 0)])
            calls[node] = channel.unary_unary(f"/qdrant.Points/{method}")
        seconds = []
        for request in requests:
            start = time.perf_counter()
            calls[node](request)
            seconds.append(time.perf_counter() - start)
        return seconds

    return send


APIS = (
    Api("REST", rest_upsert, rest_search, time_requests, time_requests),
    Api("gRPC", grpc_upsert, grpc_search, grpc_sender("Upsert"), partial(time_calls, "/qdrant.Points/Query")),
)
SEARCH_APIS = (*APIS, APIS[1]._replace(name="gRPC from grpcio", send_searches=grpc_sender("Query")))


def in_turns(nodes: Sequence[Peer], turn: int) -> Iterable[Peer]:
    return nodes[:: -1 if turn % 2 else 1]


def measure_upserts(nodes: Sequence[Peer], base: Any) -> None:
    seconds: dict[tuple[Peer, str], list[float]] = defaultdict(list)
    per_turn = BATCH * max(1, min(UPSERTS_PER_TURN, len(base) // BATCH // len(APIS)))
    for turn, first in enumerate(range(0, len(base), per_turn)):
        api = APIS[turn % len(APIS)]
        rows = range(first, min(first + per_turn, len(base)), BATCH)
        requests = [api.upsert(row, base[row : row + BATCH]) for row in rows]
        for node in in_turns(nodes, turn // len(APIS)):
            seconds[node, api.name] += api.send_upserts(node, requests)
            finish_index(node)
    for (node, name), waits in seconds.items():
        record(node.name, f"{name}, upsert of {BATCH} points: median wait", 1000 * statistics.median(waits), "ms")
        record(node.name, f"{name}, upsert of {BATCH} points: mean wait", 1000 * statistics.fmean(waits), "ms")


def recall_of(node: Peer, queries: Any, nearest: Any, ef: int | None) -> float:
    found = 0
    for query, ids in zip(queries, nearest, strict=True):
        points = node.post("/collections/c/points/query", search_body(query, ef).encode())["points"]
        found += len({point["id"] for point in points} & set(ids.tolist()))
    return found / K / len(queries)


def recalls_of(node: Peer, queries: Any, nearest: Any) -> dict[int | None, float]:
    """By hnsw_ef, up to the highest recall that is wanted. None is the default."""
    recalls: dict[int | None, float] = {}
    for ef in EFS:
        recalls[ef] = recall_of(node, queries, nearest, ef)
        if recalls[ef] >= RECALLS[-1]:
            break
    return recalls | {None: recall_of(node, queries, nearest, None)}


def microseconds_each(node: Peer, api: Api, requests: Sequence[bytes]) -> float:
    pids = process_tree(node.process.pid)
    before = cpu_nanoseconds(pids)
    api.send_searches(node, requests)
    spent = sum(now - before.get(thread, 0) for thread, now in cpu_nanoseconds(pids).items())
    return float(spent / 1000 / len(requests))


def record_costs(node: Peer, api: str, recalls: dict[int | None, float], costs: dict[int | None, float]) -> None:
    """Between two values of hnsw_ef the cost is interpolated. A recall that was not reached has no record."""
    efs = [ef for ef in recalls if ef]
    for wanted in RECALLS:
        if recalls[efs[-1]] >= wanted:
            cost = np.interp(wanted, [recalls[ef] for ef in efs], [costs[ef] for ef in efs])
            record(node.name, f"{api}, CPU per search at recall {wanted}", cost, "us")
    record(node.name, f"{api}, CPU per search with the default hnsw_ef", costs[None], "us")


def measure_searches(nodes: Sequence[Peer], base: Any, queries: Any) -> None:
    """Nothing is prewarmed: a packed copy has to come from the searches that warm the nodes up."""
    nearest = np.argpartition(-(queries @ base.T) / np.linalg.norm(base, axis=1), K)[:, :K]
    for node in nodes:
        node.psql("VACUUM ANALYZE")
        node.psql("CHECKPOINT")
        warm_up(node, queries)
    recalls = {node: recalls_of(node, queries, nearest) for node in nodes}
    efs = dict.fromkeys(ef for own in recalls.values() for ef in own)
    requests = {(api, ef): [api.search(query, ef) for query in queries] for api in SEARCH_APIS for ef in efs}
    costs = defaultdict(list)
    for turn, first in enumerate(list(range(0, len(queries), SEARCHES_PER_TURN)) * ROUNDS):
        for (api, ef), own in requests.items():
            for node in in_turns(nodes, turn):
                if ef in recalls[node]:
                    costs[node, api, ef].append(microseconds_each(node, api, own[first : first + SEARCHES_PER_TURN]))
    for node in nodes:
        medians = [{ef: statistics.median(costs[node, api, ef]) for ef in recalls[node]} for api in SEARCH_APIS]
        for api, own_costs in zip(SEARCH_APIS, medians, strict=True):
            record_costs(node, api.name, recalls[node], own_costs)
        record(node.name, "recall with the default hnsw_ef", recalls[node][None])
        for api, own_costs in zip(SEARCH_APIS[1:], medians[1:], strict=True):
            ratios = [own_costs[ef] / medians[0][ef] for ef in recalls[node]]
            record(node.name, f"CPU per search, {api.name} : REST", statistics.fmean(ratios))


def warm_up(node: Peer, queries: Any) -> None:
    """Until the searches leave no work in the background."""
    requests = [rest_search(query, None) for query in queries]
    workers = "SELECT count(*) FROM pg_stat_activity WHERE backend_type LIKE 'vecext merge%' AND state = 'active'"
    for _ in range(3):
        time_requests(node, requests)
    wait_until(lambda: node.psql(workers) == "0", "the end of background work")


def main() -> None:
    base, queries = read_matrix(Path(sys.argv[1])), read_matrix(Path(sys.argv[2]))
    with Cluster(DEFAULTS) as cluster:
        nodes = [cluster.single(name="vecext")]
        if program := os.environ.get("VECEXTD_BEFORE"):
            postgres = os.path.abspath(os.environ.get("STAGE_BIN_BEFORE") or os.environ["STAGE_BIN"])
            nodes.append(cluster.single({"postgres.bin_dir": postgres}, name="before"))
            nodes[1].program = os.path.abspath(program)
        for node in nodes:
            node.start().put("/collections/c", {"vectors": {"size": base.shape[1], "distance": "Cosine"}})
        measure_upserts(nodes, base)
        measure_searches(nodes, base, queries)


if __name__ == "__main__":
    main()
