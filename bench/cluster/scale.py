"""The scenarios `scale-*` of bench/run: how the costs of a cluster grow with its collections, shards and peers.

usage: [SIZES="3 9"] scale.py collections|shards|peers

Each size gets a new cluster and a column. Shards have three replicas and few points, so the figures
are the costs of metadata. All peers share the machine, so CPU time says more than elapsed time.
The run fails if a request fails, or if a peer lacks a point after the faults.
"""

import contextlib
import itertools
import os
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import usage
from peers import Cluster, wait_for_agreement, wait_until

SIZES = {"collections": (10, 100, 1000), "shards": (4, 16, 64), "peers": (3, 9)}
DIMENSIONS, REPLICAS, CLIENTS = 8, 3, 8
POINTS_PER_SHARD = 10  # in one upsert, so that nearly every shard gets some
IDLE_SECONDS, REPEATS = 10, 30
SLOWEST_STEP = 900  # seconds
LISTINGS = ("/collections", "/cluster", "/metrics", "/telemetry?details_level=3", "/collections/c0")


class Shape(NamedTuple):
    peers: int = 3
    collections: int = 1
    shards: int = 1  # of each collection


class Trial:
    """One cluster. The first peer gets the requests, and the last one fails."""

    def __init__(self, cluster: Cluster, shape: Shape, title: str) -> None:
        self.shape, self.title = shape, title
        self.first = cluster.peer()
        self.peers = [self.first, *(cluster.peer(bootstrap=self.first) for _ in range(shape.peers - 1))]
        for peer in self.peers:
            # Linux shares the CPU among sessions, and each process of PostgreSQL has its own.
            # In one session, the peers would starve and miss each other's heartbeats.
            peer.launcher = ["setsid"]
            peer.start()
        wait_for_agreement(self.peers)
        self.paths = [f"/collections/c{i}" for i in range(shape.collections)]
        self.points = 0  # of each collection
        self.idle_cores = 0.0  # of all peers

    def run(self) -> None:
        for path in self.paths:
            self.create(path)
        self.update_all()
        self.measure_idle()
        self.measure_changes()
        self.measure_requests()
        self.measure_failover()
        self.measure_restart()
        self.check_points()

    def record(self, measure: str, value: float, unit: str) -> None:
        print(f"{self.title}\t{measure}\t{value:.6g}\t{unit}", flush=True)

    def create(self, path: str) -> None:
        vectors = {"size": DIMENSIONS, "distance": "Euclid"}
        config = {"vectors": vectors, "shard_number": self.shape.shards, "replication_factor": REPLICAS}
        self.first.put(f"{path}?timeout=120", config)

    def upsert(self, path: str, ids: range) -> None:
        points = [{"id": i, "vector": [i] * DIMENSIONS, "payload": {"at": time.time()}} for i in ids]
        self.first.put(f"{path}/points?wait=true&timeout=120", {"points": points})

    def update_all(self) -> None:
        ids = range(self.points, self.points + POINTS_PER_SHARD * self.shape.shards)
        with ThreadPoolExecutor(CLIENTS) as clients:
            list(clients.map(self.upsert, self.paths, itertools.repeat(ids)))
        self.points = ids.stop

    def processes(self) -> dict[str, list[int]]:
        """Of all running peers, by program."""
        return dict(usage.parts(*(peer for peer in self.peers if peer.is_running)))

    def cpu_seconds(self) -> float:
        return float(sum(map(usage.cpu_seconds, self.processes().values())))

    def measure_idle(self) -> None:
        time.sleep(IDLE_SECONDS / 2)  # the work that follows the last update
        before, began = {name: usage.cpu_seconds(pids) for name, pids in self.processes().items()}, time.monotonic()
        time.sleep(IDLE_SECONDS)
        processes, seconds, count = self.processes(), time.monotonic() - began, len(self.peers)
        for program, pids in processes.items():
            cores = (usage.cpu_seconds(pids) - before[program]) / seconds
            self.idle_cores += cores
            self.record(f"idle peer: CPU of {program}", 100 * cores / count, "% of a core")
        for program, pids in processes.items():
            self.record(f"idle peer: private memory of {program}", usage.private_mb(pids) / count, "MB")
        largest = max(usage.private_mb([pid]) for pid in processes["PostgreSQL"])
        self.record("idle peer: private memory of PostgreSQL's largest process", largest, "MB")
        self.record("idle peer: threads of vecextd", usage.threads(processes["vecextd"]) / count, "")
        tables = sum(int(peer.psql("SELECT pg_database_size(current_database())")) for peer in self.peers)
        self.record("idle peer: database", tables / usage.MB / count, "MB")

    @contextlib.contextmanager
    def measured(self, what: str, repeats: int = 1) -> Iterator[None]:
        """The CPU time is that of all peers, less what they use when idle."""
        cpu, began = self.cpu_seconds(), time.monotonic()
        yield
        elapsed, cpu = time.monotonic() - began, self.cpu_seconds() - cpu
        self.record(f"{what}: time", 1000 * elapsed / repeats, "ms")
        self.record(f"{what}: CPU of all peers", 1000 * max(0, cpu - self.idle_cores * elapsed) / repeats, "ms")

    def repeat(self, what: str, action: Callable[[int], object], repeats: int = REPEATS) -> None:
        with self.measured(what, repeats):
            for number in range(repeats):
                action(number)

    def measure_changes(self) -> None:
        self.repeat("set a metadata key", lambda i: self.first.put("/cluster/metadata/keys/k?wait=true", i), 100)
        repeats = max(2, REPEATS // self.shape.shards)
        self.repeat("create a collection", lambda i: self.create(f"/collections/new{i}"), repeats)
        self.repeat("delete a collection", lambda i: self.first.delete(f"/collections/new{i}?timeout=120"), repeats)

    def measure_requests(self) -> None:
        path, query = self.paths[0], {"query": [0] * DIMENSIONS}
        actions: dict[str, Callable[[int], object]] = {
            "upsert a point": lambda i: self.upsert(path, range(i % self.points, i % self.points + 1)),
            "search": lambda _: self.first.post(f"{path}/points/query", query),
        }
        for measure, action in actions.items():
            for number in range(REPEATS):  # each session of PostgreSQL must open the tables first
                action(number)
            self.repeat(measure, action, 10 * REPEATS)
        for listing in LISTINGS:
            with self.measured(f"GET {listing}", REPEATS):
                for _ in range(REPEATS):
                    self.first.get(listing)

    def measure_failover(self) -> None:
        """Updates start a failover, so it ends with one of each shard. The next round shows their own cost."""
        with self.measured("update every shard"):
            self.update_all()
        victim = self.peers[-1].kill()
        with self.measured("update every shard after a peer is killed"):
            self.update_all()
            wait_until(self.all_adopted, "the catalogs", SLOWEST_STEP)
        with self.measured("update every shard again without it"):
            self.update_all()
        with self.measured("that peer starts and is repaired"):
            victim.launch().wait_ready("/livez")
            wait_until(self.all_active, "the repairs", SLOWEST_STEP)

    def all_adopted(self) -> bool:
        return not any(peer.get("/cluster")["raft_info"]["pending_operations"] for peer in self.peers[:-1])

    def all_active(self) -> bool:
        if self.peers[-1].request("GET", "/readyz").status != 200:
            return False
        return str(self.peers[-1].psql("SELECT bool_and(state = 'Active') FROM qdrant_cluster.replicas")) == "t"

    def measure_restart(self) -> None:
        for peer in self.peers:
            peer.stop()
        began = time.monotonic()
        for peer in self.peers:
            peer.launch()
        for peer in self.peers:
            peer.wait_ready()
        self.record("all peers restart: time", 1000 * (time.monotonic() - began), "ms")
        self.record("all peers restart: CPU of all peers", 1000 * self.cpu_seconds(), "ms")

    def check_points(self) -> None:
        for peer, path in itertools.product(self.peers, self.paths):
            if (count := peer.post(f"{path}/points/count", {})["count"]) != self.points:
                raise RuntimeError(f"{peer} counts {count} points in {path} instead of {self.points}")


def main(kind: str) -> None:
    for size in list(map(int, os.environ.get("SIZES", "").split())) or SIZES[kind]:
        # With many peers, the collection has its default of one shard per peer.
        shape = Shape(peers=size, shards=size) if kind == "peers" else Shape(**{kind: size})
        with Cluster() as cluster:
            Trial(cluster, shape, f"{size} {kind}").run()


if __name__ == "__main__":
    main(sys.argv[1])
