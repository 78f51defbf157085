"""The scenario `cluster` of bench/run: what a cluster costs, and whether a single node pays for it.

Prints records as bench/report/records.h does. STAGE_BIN names the PostgreSQL and VECEXTD the
sidecar. With VECEXTD_BEFORE, that program and VECEXTD are also compared as single nodes.
The sides of each comparison take turns, so a drift of the machine affects both.
"""

import itertools
import json
import os
import random
import re
import socket
import statistics
import time
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from peers import HOST, Cluster, Peer, wait_for_agreement, wait_until

DIMENSIONS = 128
ROWS = int(os.environ.get("N") or 10_000)
QUERIES = int(os.environ.get("QUERIES") or 1000)
ROUNDS = int(os.environ.get("ROUNDS") or 3)
BATCH = 100  # points in an upsert
SEARCHES_PER_TURN = 20
IDLE_SECONDS = 5

# The product's defaults instead of the test harness's, except for memory.
SETTINGS = {"postgres.shared_buffers_mb": 256, "postgres.keep_to_cores": None, "postgres.settings.fsync": None}


def record(measure: str, value: float, unit: str) -> None:
    print(f"vecext\t{measure}\t{value:.6g}\t{unit}", flush=True)


def request(method: str, path: str, body: object) -> bytes:
    text = json.dumps(body)
    head = f"{method} /collections/c/{path} HTTP/1.1\r\nhost: {HOST}\r\ncontent-type: application/json\r\n"
    return f"{head}content-length: {len(text)}\r\n\r\n{text}".encode()


def ever_new(requests: Sequence[bytes]) -> Iterator[bytes]:
    """Repeats them with other vectors in each round, because an unchanged point is not written. Threads can share it."""
    pattern = re.compile(rb'("vector": \[-?)([0-9])')
    others = [pattern.sub(lambda found: b"%b%d" % (found[1], int(found[2]) % 9 + 1), each) for each in requests]
    return itertools.cycle([*others, *requests])


def make_requests() -> tuple[list[bytes], list[bytes]]:
    """Upserts and searches."""
    numbers = random.Random(1)

    def vector() -> list[float]:
        return [round(numbers.gauss(0, 1), 4) for _ in range(DIMENSIONS)]

    points = [{"id": row, "vector": vector()} for row in range(ROWS)]
    upserts = [request("PUT", "points?wait=true", {"points": points[i : i + BATCH]}) for i in range(0, ROWS, BATCH)]
    return upserts, [request("POST", "points/query", {"query": vector(), "limit": 10}) for _ in range(QUERIES)]


def time_requests(node: Peer, requests: Iterable[bytes]) -> list[float]:
    """Seconds for each. http.client would add as much time as a search takes."""
    seconds = []
    with socket.create_connection((HOST, node.http_port)) as connection, connection.makefile("rb") as answers:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for each in requests:
            start = time.perf_counter()
            connection.sendall(each)
            status, length = answers.readline(), 0
            while line := answers.readline().strip().lower():
                if line.startswith(b"content-length:"):
                    length = int(line.partition(b":")[2])
            body = answers.read(length)
            seconds.append(time.perf_counter() - start)
            if b" 200 " not in status:
                raise RuntimeError(f"{node} answered {status!r} {body!r}")
    return seconds


def interleave(nodes: Sequence[Peer], requests: Sequence[bytes], per_turn: int) -> list[list[float]]:
    """Sends every request to every node. The order alternates, because the second finds warmer caches."""
    seconds: dict[Peer, list[float]] = {node: [] for node in nodes}
    for turn, first in enumerate(range(0, len(requests), per_turn)):
        for node in nodes[:: -1 if turn % 2 else 1]:
            seconds[node] += time_requests(node, requests[first : first + per_turn])
    return list(seconds.values())


def time_searches(nodes: Sequence[Peer], searches: list[bytes]) -> list[list[float]]:
    interleave(nodes, searches[:200], SEARCHES_PER_TURN)  # warms up
    return interleave(nodes, searches * ROUNDS, SEARCHES_PER_TURN)


def create_collection(node: Peer) -> None:
    vectors = {"size": DIMENSIONS, "distance": "Euclid"}
    indexed = {"optimizers_config": {"indexing_threshold": 1}, "hnsw_config": {"full_scan_threshold": 10}}
    node.put("/collections/c", {"vectors": vectors, "shard_number": 1} | indexed)


def finish_index(node: Peer) -> None:
    merge = "SELECT hnsw_merge(c.oid::regclass) FROM pg_class c JOIN pg_am a ON a.oid = relam WHERE amname = 'hnsw'"
    wait_until(lambda: node.get("/collections/c")["status"] == "green" and node.psql(merge), "the index")


def seconds_until_ready(peers: Sequence[Peer]) -> float:
    for peer in peers:
        peer.launch()
    start = time.perf_counter()
    wait_for_agreement([peer.wait_ready() for peer in peers])
    return time.perf_counter() - start


def cpu_seconds(pids: Sequence[int]) -> float:
    stats = [Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split() for pid in pids]
    return sum(int(fields[11]) + int(fields[12]) for fields in stats) / os.sysconf("SC_CLK_TCK")


def measure_idle(peers: Sequence[Peer]) -> None:
    programs = {"vecextd": [peer.process.pid for peer in peers], "etcd": [peer.etcd_pid() for peer in peers]}
    before = {name: cpu_seconds(pids) for name, pids in programs.items()}
    time.sleep(IDLE_SECONDS)
    for name, pids in programs.items():
        share = (cpu_seconds(pids) - before[name]) / IDLE_SECONDS / len(peers)
        record(f"idle peer: CPU of {name}", 100 * share, "% of a core")


def measure_remote_search(peers: Sequence[Peer], upserts: list[bytes], searches: list[bytes]) -> None:
    create_collection(peers[0])
    owner = next(peer for peer in peers if peer.get("/collections/c/cluster")["local_shards"])
    other = next(peer for peer in peers if peer is not owner)
    time_requests(owner, upserts)
    finish_index(owner)
    local, remote = (statistics.quantiles(seconds, n=100) for seconds in time_searches([owner, other], searches))
    for rank in (50, 99):
        record(f"search p{rank}: local shard", 1000 * local[rank - 1], "ms")
        record(f"search p{rank}: remote shard", 1000 * remote[rank - 1], "ms")
    record("search p50: remote minus local", 1000 * (remote[49] - local[49]), "ms")


def measure_cluster(upserts: list[bytes], searches: list[bytes]) -> None:
    with Cluster(SETTINGS) as cluster:
        first = cluster.peer()
        peers = [first, cluster.peer(bootstrap=first), cluster.peer(bootstrap=first)]
        record("three peers ready: first start", seconds_until_ready(peers), "s")
        measure_idle(peers)
        measure_remote_search(peers, upserts, searches)
        for peer in peers:
            peer.stop()
        record("three peers ready: restart", seconds_until_ready(peers), "s")


def record_rates(what: str, per_request: int, seconds: list[list[float]]) -> None:
    now, before = (per_request / statistics.fmean(each) for each in seconds)
    record(f"single node: {what} per second", now, "")
    record(f"single node: {what} per second, before", before, "")
    record(f"single node: {what} per second, now : before", now / before, "")


def compare_single_nodes(program_before: str, upserts: list[bytes], searches: list[bytes]) -> None:
    with Cluster(SETTINGS) as cluster:
        nodes = [cluster.single(name="now"), cluster.single(name="before")]
        nodes[1].program = os.path.abspath(program_before)
        for node in nodes:
            create_collection(node.start())
        record_rates("upserted points", BATCH, interleave(nodes, upserts * ROUNDS, 1))
        for node in nodes:
            finish_index(node)
        record_rates("searches", 1, time_searches(nodes, searches))


def main() -> None:
    upserts, searches = make_requests()
    measure_cluster(upserts, searches)
    if program_before := os.environ.get("VECEXTD_BEFORE"):
        compare_single_nodes(program_before, upserts, searches)


if __name__ == "__main__":
    main()
