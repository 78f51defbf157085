"""The scenario `replicas` of bench/run: the speed of replicas, and the delays that faults cause.

For the speeds, every node is limited to the same CPU time, and the sides take turns. The faults
run without limits. Their client uses the one peer that has no replica, so reads must fail over too.
"""

import contextlib
import itertools
import os
import statistics
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor

from cpu_shares import limited
from measure import (
    BATCH,
    DIMENSIONS,
    ROUNDS,
    SETTINGS,
    ever_new,
    finish_index,
    make_requests,
    record,
    request,
    time_requests,
)
from peers import Cluster, Peer, wait_for_agreement, wait_until
from replicated import INDEXED, SHORT_JOURNAL, Replicated, call_etcd

CORES = 0.4  # for each node; on two cores, three nodes leave 0.8 to the client and the kernel
TURN_SECONDS = 2
SEARCHERS_PER_NODE = 4
WRITERS = 8
VECTORS = {"size": DIMENSIONS, "distance": "Euclid"}


@contextlib.contextmanager
def collection(peers: Sequence[Peer], **config: object) -> Iterator[Replicated]:
    created = Replicated(peers, "c", vectors=VECTORS, **config)
    yield created
    created.drop()


@contextlib.contextmanager
def single_collection(node: Peer) -> Iterator[None]:
    node.put("/collections/c", {"vectors": VECTORS} | INDEXED)
    yield
    node.delete("/collections/c")


def rate(nodes: Sequence[Peer], connections: Sequence[Peer], requests: Sequence[bytes]) -> float:
    """Requests per second during one turn, in which `nodes` are limited."""
    with contextlib.ExitStack() as limits, ThreadPoolExecutor(len(connections)) as pool:
        for node in nodes:
            limits.enter_context(limited(node, CORES))
        supply, start = ever_new(requests), time.perf_counter()

        def send(node: Peer) -> int:
            in_time = itertools.takewhile(lambda _: time.perf_counter() < start + TURN_SECONDS, supply)
            return len(time_requests(node, in_time))

        return sum(pool.map(send, connections)) / (time.perf_counter() - start)


def compare(what: str, sides: dict[str, Callable[[], float]]) -> None:
    """Records the median of each side, and its ratio to the first side."""
    rounds = [{name: side() for name, side in sides.items()} for _ in range(ROUNDS)]
    medians = {name: statistics.median(each[name] for each in rounds) for name in sides}
    for name, median in medians.items():
        record(f"{what} per second: {name}", median, "")
    first, *others = sides
    for name in others:
        record(f"{what}: {name} : {first}", medians[name] / medians[first], "")


def measure_searches(single: Peer, peers: list[Peer], upserts: list[bytes], searches: list[bytes]) -> None:
    def search(nodes: list[Peer]) -> float:
        return rate(nodes, nodes * SEARCHERS_PER_NODE, searches)

    def alone() -> float:
        """Two peers keep the machine as busy as on the other side, since that changes the cost of a search."""
        with ThreadPoolExecutor(2) as pool:
            own, _ = pool.map(search, [[single], peers[:2]])
        return own

    with single_collection(single), collection(peers):
        for node in (single, peers[0]):
            time_requests(node, upserts)
        for node in (single, *peers):
            finish_index(node)
            time_requests(node, searches[:200])  # warms up
        compare("searches", {"one node": alone, "three replicas": lambda: search(peers)})


def measure_upserts(single: Peer, peers: list[Peer], upserts: list[bytes]) -> None:
    def points_per_second(nodes: Sequence[Peer], entrances: Sequence[Peer]) -> float:
        time_requests(entrances[0], upserts[:1])
        wait_until(lambda: all(node.psql("SELECT 1 FROM pg_indexes WHERE indexdef ~ 'hnsw'") for node in nodes))
        return BATCH * rate(nodes, [entrances[i % len(entrances)] for i in range(WRITERS)], upserts)

    def alone() -> float:
        with single_collection(single):
            return points_per_second([single], [single])

    def one_shard() -> float:
        with collection(peers, replication_factor=2) as shard:
            return points_per_second(shard.roles(), shard.roles()[:1])

    def three_shards() -> float:
        with collection(peers, replication_factor=2, shard_number=3):
            return points_per_second(peers, peers)

    sides = {"one node": alone, "two replicas of one shard": one_shard, "two replicas of three shards": three_shards}
    compare("upserted points", sides)


def longest_delays(entrance: Peer, requests: Sequence[bytes], strike: Callable[[], object]) -> list[float]:
    """Repeats each request on its own connection, from before the fault until all get answers again."""
    struck = threading.Event()

    def repeated(each: bytes) -> Iterator[bytes]:
        while not struck.wait(0.005):
            yield each
        yield from [each] * 50

    time_requests(entrance, list(requests) * 20)  # warms up
    with ThreadPoolExecutor() as pool:
        clients = [pool.submit(time_requests, entrance, repeated(each)) for each in requests]
        try:
            time.sleep(0.2)
            strike()
        finally:
            struck.set()
        return [max(client.result()) for client in clients]


def make_etcd_leader(peers: list[Peer], chosen: Peer) -> None:
    def leads() -> bool:
        statuses = {peer: call_etcd(peer, "maintenance/status", {}) for peer in peers}
        target = statuses[chosen]["header"]["member_id"]
        for peer, status in statuses.items():
            if status.get("leader") == status["header"]["member_id"] != target:
                call_etcd(peer, "maintenance/transfer-leadership", {"targetID": target})
        return all(status.get("leader") == target for status in statuses.values())

    wait_until(leads, f"{chosen} as etcd's leader")
    wait_for_agreement(peers)


def measure_fault(peers: list[Peer], role: str, fault: str, search: bytes) -> None:
    wait_for_agreement(peers)
    with collection(peers, replication_factor=2) as shard:
        leader, follower = shard.roles()
        victim = follower if role == "follower" else leader
        (entrance,) = set(peers) - {leader, follower}
        make_etcd_leader(peers, victim if "etcd" in role else entrance)
        update = request("PUT", "points?wait=true", {"points": [{"id": 1, "vector": [1] * DIMENSIONS}]})
        strike, revive = (victim.kill, victim.start) if fault == "killed" else (victim.freeze, victim.thaw)
        for kind, seconds in zip(("update", "search"), longest_delays(entrance, [update, search], strike), strict=True):
            record(f"{role} {fault}: slowest {kind}", seconds, "s")
        revive()
        shard.wait_until_active()


def measure_return(peers: list[Peer], upserts: list[bytes], config: dict[str, object]) -> None:
    with collection(peers, **config) as shard:
        leader, follower, _ = shard.roles()
        time_requests(leader, upserts[:1])
        follower.kill()
        time_requests(leader, upserts)
        start = time.perf_counter()
        follower.launch()
        wait_until(lambda: shard.state(follower) == "Active", "the repair")
        seconds = time.perf_counter() - start
        journal = "short" if config else "default"
        method = "full copy" if shard.events()["full copies"] else "difference"
        record(f"start and catch up on {BATCH * len(upserts):,} points, {journal} journal: {method}", seconds, "s")
        follower.wait_ready()


def main() -> None:
    if len(os.sched_getaffinity(0)) < 2:
        raise SystemExit("this benchmark needs two cores")
    upserts, searches = make_requests()
    # Nodes that pin their searches would all choose the same cores.
    with Cluster(SETTINGS | {"postgres.keep_to_cores": False}) as cluster:
        peers, single = cluster.start(3), cluster.single(name="single").start()
        record("CPU limit of each node", CORES, "cores")
        measure_searches(single, peers, upserts, searches)
        measure_upserts(single, peers, upserts)
        single.stop()
        for fault, role in itertools.product(("killed", "frozen"), ("follower", "leader", "leader of shard and etcd")):
            measure_fault(peers, role, fault, searches[0])
        measure_return(peers, upserts, {})
        measure_return(peers, upserts, SHORT_JOURNAL)


if __name__ == "__main__":
    main()
