"""The scenario `backup` of bench/run: a backup of three peers beside snapshots of the same shards."""

import os
import statistics
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import numpy as np
from peers import Cluster, Peer

from bench.report.records import record
from sql import SETTINGS, cpu_seconds

ROWS = int(os.environ.get("N") or 50_000)
DIMENSIONS, BATCH, ROUNDS = 768, 500, 7
DOCS = "/collections/docs"
Work = Callable[[list[Peer]], None]


def load(peer: Peer) -> None:
    vectors = {"size": DIMENSIONS, "distance": "Dot"}
    peer.put(DOCS, {"vectors": vectors, "shard_number": 3, "hnsw_config": {"m": 0}})
    draw = np.random.default_rng(1)
    for first in range(0, ROWS, BATCH):
        ids = list(range(first, first + BATCH))
        values = draw.integers(100_000, size=(BATCH, DIMENSIONS)).tolist()
        batch = {"ids": ids, "vectors": values, "payloads": [{"text": f"{i:0200}"} for i in ids]}
        peer.put(f"{DOCS}/points?wait=true", {"batch": batch})


def back_up(peers: list[Peer]) -> None:
    peers[0].delete("/snapshots/" + peers[0].post("/cluster/snapshots")["name"])


def snapshot_each(peers: list[Peer]) -> None:
    for peer in peers:
        peer.delete(f"{DOCS}/snapshots/" + peer.post(f"{DOCS}/snapshots")["name"])


def spent(work: Work, peers: list[Peer]) -> tuple[float, float]:
    """Seconds of CPU and of the clock."""
    cpu, clock = cpu_seconds(peers), time.monotonic()
    work(peers)
    return cpu_seconds(peers) - cpu, time.monotonic() - clock


def median_costs(sides: dict[str, Work], peers: list[Peer]) -> dict[str, float]:
    """Without the CPU that idle peers take meanwhile, which would count against the side that a busy machine delays."""
    costs: dict[str, list[float]] = {side: [] for side in sides}
    for turn in range(ROUNDS):
        idle_cpu, idle_clock = spent(lambda _: time.sleep(2), peers)
        for side in sorted(sides, reverse=turn % 2 == 1):
            cpu, clock = spent(sides[side], peers)
            costs[side].append(cpu - clock * idle_cpu / idle_clock)
    return {side: statistics.median(values) for side, values in costs.items()}


def slowest_write(save: Work, peers: list[Peer]) -> float:
    slowest = 0.0
    with ThreadPoolExecutor() as pool:
        saving = pool.submit(save, peers)
        while not saving.done():
            start = time.monotonic()
            peers[1].post(f"{DOCS}/points/payload?wait=true", {"points": list(range(10)), "payload": {"at": start}})
            slowest = max(slowest, time.monotonic() - start)
    saving.result()
    return slowest


def main() -> None:
    with Cluster(SETTINGS) as cluster:
        peers = cluster.start(3)
        load(peers[0])
        for peer in peers:
            peer.psql("VACUUM")  # or the first reader would write the hint bits
            peer.psql("CHECKPOINT")
        sides: dict[str, Work] = {"vecext": back_up, "snapshots": snapshot_each}
        for side, cost in median_costs(sides, peers).items():
            record(side, "backup: CPU", cost, "s")
            record(side, "the slowest write meanwhile", 1000 * slowest_write(sides[side], peers), "ms")


if __name__ == "__main__":
    main()
