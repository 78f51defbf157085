"""The scenario `updates` of bench/run: what small updates cost on one node, and on three peers with three replicas.

VECEXTD_BEFORE names an older vecextd, which takes turns with this one. ONLY selects among PARTS, by a regular
expression on names such as "rate, one node". N is the number of upserts under the snapshot, and scales the other sizes.

Updates wait for their commit, with fsync on. They go to the shard's leader. The CPU time is that of all processes of
all nodes. That includes merges of the vector index, which a collection has even with `indexing_threshold` 0.
"""

import contextlib
import itertools
import os
import random
import re
import selectors
import socket
import statistics
import time
from collections.abc import Callable, Iterator, Sequence

from measure import DIMENSIONS, ROUNDS, SETTINGS, request, time_requests
from peers import HOST, Cluster, Peer, open_transaction, process_tree, wait_for_agreement
from replicated import Replicated
from tracing import cpu_nanoseconds

from bench.report.records import record, say

UPSERTS = int(os.environ.get("N") or 50_000)
CLIENTS = 16
TENANT_POINTS = 80
TURNS = 2 * ROUNDS + 1
OLDER_PATIENCE = 15  # seconds for the upserts under the snapshot, which take quadratic time in 0.4.0
FIRST_ID = 1_000_000_000  # all ids have as many digits
PATH = "/collections/c"


def vector(dimensions: int) -> list[float]:
    return [round(random.gauss(0, 1), 4) for _ in range(dimensions)]


def new_upserts() -> Iterator[bytes]:
    point = {"id": FIRST_ID, "vector": vector(DIMENSIONS), "payload": {"group": "g1"}}
    head, tail = request("PUT", "points?wait=true", {"points": [point]}).split(b"%d" % FIRST_ID)
    return (b"%b%d%b" % (head, number, tail) for number in itertools.count(FIRST_ID))


def receive_answer(connection: socket.socket) -> None:
    answer = b""
    while not re.search(rb'"time":[^}]*}', answer) and (more := connection.recv(4096)):
        answer += more
    if b'"completed"' not in answer:
        raise RuntimeError(f"an upsert got {answer!r}")


def send_at_once(node: Peer, requests: Iterator[bytes]) -> int:
    """Keeps CLIENTS requests under way from one thread, and returns how many it has sent."""
    sent = 0
    with contextlib.ExitStack() as held, selectors.DefaultSelector() as waiting:
        for first in itertools.islice(requests, CLIENTS):
            connection = held.enter_context(socket.create_connection((HOST, node.http_port)))
            waiting.register(connection, selectors.EVENT_READ, connection)
            connection.sendall(first)
        while waiting.get_map():
            for ready, _ in waiting.select():
                receive_answer(ready.data)
                sent += 1
                if following := next(requests, None):
                    ready.data.sendall(following)
                else:
                    waiting.unregister(ready.data)
    return sent


class Side:
    """The nodes of one build."""

    def __init__(self, cluster: Cluster, name: str, program: str | None, setup: str) -> None:
        self.name, self.setup, self._upserts = name, setup, new_upserts()
        self.leader = cluster.single() if setup == "one node" else cluster.peer()
        self.nodes = [self.leader]
        if self.leader.clustered:
            self.nodes += [cluster.peer(bootstrap=self.leader) for _ in range(2)]
        for node in self.nodes:
            node.program = os.path.abspath(program or node.program)
            node.start()
        if self.leader.clustered:
            wait_for_agreement(self.nodes)

    def recreate(self, dimensions: int) -> None:
        self.leader.delete(PATH)
        config = {"vectors": {"size": dimensions, "distance": "Euclid"}, "optimizers_config": {"indexing_threshold": 0}}
        if self.leader.clustered:
            self.leader = Replicated(self.nodes, "c", **config).roles()[0]
        else:
            self.leader.put(PATH, config)

    def upserts(self, count: int) -> Iterator[bytes]:
        return itertools.islice(self._upserts, count)

    def sql(self, statement: str) -> list[str]:
        return [node.psql(statement) for node in self.nodes]

    def cpu_of(self, requests: Sequence[bytes]) -> float:
        """Milliseconds for each."""
        pids = [pid for node in self.nodes for pid in process_tree(node.process.pid)]
        before = cpu_nanoseconds(pids)
        time_requests(self.leader, requests)
        spent = sum(now - before.get(thread, 0) for thread, now in cpu_nanoseconds(pids).items())
        return float(spent / 1e6 / len(requests))

    def upsert_cpu(self) -> float:
        return self.cpu_of(list(self.upserts(max(UPSERTS // 1000, 5))))

    def record(self, measure: str, value: float, unit: str = "") -> None:
        record(self.name, f"{self.setup}: {measure}", value, unit)


def medians(sides: Sequence[Side], turns: int, turn: Callable[[Side], Sequence[float]]) -> dict[Side, list[float]]:
    """Of each figure that a turn returns. One more turn warms up."""
    figures: dict[Side, list[Sequence[float]]] = {side: [] for side in sides}
    for number in range(turns + 1):
        for side in sides[:: -1 if number % 2 else 1]:
            figures[side].append(turn(side))
    return {side: list(map(statistics.median, zip(*own[1:], strict=True))) for side, own in figures.items()}


def measure_rate(sides: Sequence[Side]) -> None:
    def transactions(side: Side) -> int:
        return int(side.leader.psql("SELECT pg_snapshot_xmax(pg_current_snapshot())"))

    def turn(side: Side) -> list[float]:
        before, start, own_start = transactions(side), time.perf_counter(), time.process_time()
        sent = send_at_once(side.leader, side.upserts(max(UPSERTS // 25, CLIENTS)))
        seconds, own = time.perf_counter() - start, time.process_time() - own_start
        return [sent / seconds, (transactions(side) - before) / sent, own / seconds]

    for side, (rate, commits, client) in medians(sides, TURNS, turn).items():
        side.record(f"{CLIENTS} clients, upserts per second", rate)
        side.record(f"{CLIENTS} clients, commits for each upsert", commits)
        side.record(f"{CLIENTS} clients, their own CPU", client, "cores")


def measure_cpu(sides: Sequence[Side]) -> None:
    """The machine's speed drifts within a second, so the turns are short."""
    for side, (cpu,) in medians(sides, 15 * TURNS, lambda side: [side.upsert_cpu()]).items():
        side.record("one client, CPU for an upsert", cpu, "ms")


def measure_snapshot(sides: Sequence[Side]) -> None:
    def cpu(side: Side) -> float:
        """A merge that lags behind the load would be counted too."""
        side.sql("SELECT hnsw_merge(c.oid) FROM pg_class c JOIN pg_am a ON a.oid = relam WHERE amname = 'hnsw'")
        return medians([side], 3 * TURNS, lambda side: [side.upsert_cpu()])[side][0]

    def fill(side: Side) -> int:
        end = time.monotonic() + OLDER_PATIENCE
        in_time = itertools.takewhile(lambda _: side is sides[0] or time.monotonic() < end, side.upserts(UPSERTS))
        return send_at_once(side.leader, in_time)

    for side in sides:
        with contextlib.ExitStack() as snapshots:
            for node in side.nodes:
                snapshots.enter_context(open_transaction(node, "BEGIN ISOLATION LEVEL REPEATABLE READ"))
            first = cpu(side)
            side.record("open snapshot, upserts in between", fill(side))
            side.record("open snapshot, CPU of a late upsert : the first", cpu(side) / first)
        side.sql("VACUUM")


def measure_filter(sides: Sequence[Side]) -> None:
    points, editions = max(UPSERTS * 16 // 5, TENANT_POINTS), itertools.count()
    tenants = points // TENANT_POINTS

    def update(*more: object) -> bytes:
        edition = next(editions)
        own = {"key": "tenant", "match": {"value": f"t{edition * 97 % tenants}"}}
        return bytes(
            request("POST", "points/payload?wait=true", {"filter": {"must": [own, *more]}, "payload": {"e": edition}})
        )

    def turn(side: Side) -> list[float]:
        return [side.cpu_of([update(*more) for _ in range(5)]) for more in ([], [{"key": "ts", "range": {"gte": 100}}])]

    for side in sides:
        for first in range(0, points, 5000):
            ids = range(first, min(first + 5000, points))
            batch = [{"id": i, "vector": {}, "payload": {"tenant": f"t{i % tenants}", "ts": i}} for i in ids]
            side.leader.put(f"{PATH}/points?wait=true", {"points": batch})
        for name, schema in {"tenant": {"type": "keyword", "is_tenant": True}, "ts": "integer"}.items():
            side.leader.put(f"{PATH}/index?wait=true", {"field_name": name, "field_schema": schema})
        side.sql("VACUUM ANALYZE")
    for side, (alone, with_range) in medians(sides, 5 * TURNS, turn).items():
        side.record("update by tenant, CPU", alone, "ms")
        side.record("update by tenant and range : by tenant", with_range / alone)


def measure_unchanged(sides: Sequence[Side]) -> None:
    """A checkpoint comes first, so any touch of a page logs all of it."""
    points = [{"id": i, "vector": vector(384), "payload": {"n": i}} for i in range(max(UPSERTS // 5, 1))]
    load = [request("PUT", "points?wait=true", {"points": points[i : i + 200]}) for i in range(0, len(points), 200)]

    def wal_of_load(side: Side) -> float:
        side.sql("VACUUM ANALYZE")
        side.sql("CHECKPOINT")
        position = "SELECT pg_current_wal_insert_lsn() - '0/0'"
        before = sum(map(int, side.sql(position)))
        time_requests(side.leader, load)
        return (sum(map(int, side.sql(position))) - before) / len(points)

    for side in sides:
        side.recreate(384)
        first = wal_of_load(side)
        side.record("first load, WAL for a point", first, "bytes")
        side.record("unchanged points, WAL : first load", wal_of_load(side) / first)


def measure_reads(sides: Sequence[Side]) -> None:
    """The collection is small, so the cost of passing rows on is not hidden by that of finding them."""
    points = [{"id": i, "vector": vector(DIMENSIONS), "payload": {"n": i}} for i in range(1000)]
    reads = {
        "a search for 10": request("POST", "points/query", {"query": points[0]["vector"], "with_payload": True}),
        "a retrieval of 100": request("POST", "points", {"ids": list(range(100))}),
        "a scroll of 100 with vectors": request("POST", "points/scroll", {"limit": 100, "with_vector": True}),
        "a scroll of 1,000": request("POST", "points/scroll", {"limit": 1000}),
    }

    def turn(side: Side) -> list[float]:
        return [side.cpu_of([read] * 30) for read in reads.values()]

    for side in sides:
        side.leader.put(f"{PATH}/points?wait=true", {"points": points})
        side.sql("VACUUM ANALYZE")
    for side, figures in medians(sides, 3 * TURNS, turn).items():
        for name, cpu in zip(reads, figures, strict=True):
            side.record(f"CPU for {name}", cpu, "ms")


PARTS = {
    "rate": measure_rate,
    "cpu": measure_cpu,
    "filter": measure_filter,
    "unchanged": measure_unchanged,
    "snapshot": measure_snapshot,
    "reads": measure_reads,
}


def measure_setup(setup: str, parts: Sequence[str]) -> None:
    with Cluster(SETTINGS) as cluster:
        sides = [Side(cluster, "vecext", None, setup)]
        if older := os.environ.get("VECEXTD_BEFORE"):
            sides.append(Side(cluster, "before", older, setup))
        for part in parts:
            say(f"{part}, {setup}")
            for side in sides:
                side.recreate(DIMENSIONS)
            PARTS[part](sides)


def main() -> None:
    random.seed(1)
    only = re.compile(os.environ.get("ONLY", ""))
    chosen = {
        setup: [part for part in PARTS if only.search(f"{part}, {setup}")] for setup in ("one node", "three peers")
    }
    if not any(chosen.values()):
        raise SystemExit(f"ONLY matches none of these parts: {', '.join(PARTS)}")
    for setup, parts in chosen.items():
        if parts:
            measure_setup(setup, parts)


if __name__ == "__main__":
    main()
