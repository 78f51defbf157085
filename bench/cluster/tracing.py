"""The scenario `tracing` of bench/run: what recording and exporting spans cost a search over REST.

Prints records as bench/report/records.h does. VECEXTD_BEFORE names a sidecar without tracing as
the reference. Without it, the reference is VECEXTD with no endpoint.

The measure is the CPU time of vecextd and its PostgreSQL, so a busy machine disturbs it little.
The collector only reads the bytes, and its time is not counted. The nodes take short turns.
Each builds its own graph, so a second node like the reference shows how far equal ones differ.
"""

import os
import statistics
import threading
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from measure import ROUNDS, SETTINGS, create_collection, finish_index, make_requests, record, time_requests
from peers import HOST, Cluster, Peer, process_tree

CONNECTIONS = 2


class Collector(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["content-length"]))
        self.wfile.write(b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n")


def cpu_nanoseconds(pids: list[int]) -> dict[Path, int]:
    """By thread."""
    times = {}
    for pid in pids:
        for path in Path(f"/proc/{pid}/task").glob("*/schedstat"):
            try:
                times[path] = int(path.read_text().split()[0])
            except OSError:
                continue  # it has ended
    return times


def microseconds_per_search(node: Peer, searches: list[bytes]) -> float:
    pids = process_tree(node.process.pid)
    before = cpu_nanoseconds(pids)
    with ThreadPoolExecutor(CONNECTIONS) as pool:
        list(pool.map(lambda first: time_requests(node, searches[first::CONNECTIONS]), range(CONNECTIONS)))
    return sum(now - before.get(thread, 0) for thread, now in cpu_nanoseconds(pids).items()) / 1000 / len(searches)


def make_nodes(cluster: Cluster, collector: str) -> dict[str, Peer]:
    """The reference comes first."""
    nodes = {name: cluster.single() for name in ("reference", "the reference again")}
    if before := os.environ.get("VECEXTD_BEFORE"):
        for node in nodes.values():
            node.program = os.path.abspath(before)
        nodes["no endpoint"] = cluster.single()
    nodes["1 % exported"] = cluster.single({"tracing.otlp_endpoint": collector})
    everything = {"tracing.otlp_endpoint": collector, "tracing.sample_ratio": 1}
    nodes["all exported"] = cluster.single(everything)
    nodes["all exported, to_postgres off"] = cluster.single(everything | {"tracing.to_postgres": False})
    nodes["collector away"] = cluster.single({"tracing.otlp_endpoint": f"http://{HOST}:{cluster.free_port()}"})
    return nodes


def main() -> None:
    upserts, searches = make_requests()
    with Cluster(SETTINGS) as cluster, ThreadingHTTPServer((HOST, cluster.free_port()), Collector) as collector:
        threading.Thread(target=collector.serve_forever, daemon=True).start()
        nodes = make_nodes(cluster, f"http://{HOST}:{collector.server_port}")
        for node in nodes.values():
            create_collection(node.start())
            time_requests(node, upserts)
            finish_index(node)
            microseconds_per_search(node, searches)  # warms up
        costs: dict[str, list[float]] = {name: [] for name in nodes}
        for turn in range(20 * ROUNDS):
            for name in list(nodes)[:: -1 if turn % 2 else 1]:
                costs[name].append(microseconds_per_search(nodes[name], searches))
        collector.shutdown()
    for name, own in costs.items():
        record(f"CPU time of a search: {name}", statistics.median(own), "µs")
    for name, own in list(costs.items())[1:]:
        ratios = [reference / cost for reference, cost in zip(costs["reference"], own, strict=True)]
        record(f"searches per CPU second: {name} : reference", statistics.median(ratios), "")


if __name__ == "__main__":
    main()
