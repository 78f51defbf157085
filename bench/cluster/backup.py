"""The scenario `backup` of bench/run: a backup of three peers beside snapshots of the same shards."""

import os
import statistics
import time
from concurrent.futures import ThreadPoolExecutor

import numpy as np
from peers import Cluster, Peer

from bench.report.records import record
from sql import SETTINGS, cpu_seconds

ROWS = int(os.environ.get("N") or 50_000)
DIMENSIONS, BATCH, ROUNDS = 768, 500, 5
DOCS = "/collections/docs"


def load(peer: Peer) -> None:
    vectors = {"size": DIMENSIONS, "distance": "Dot"}
    peer.put(DOCS, {"vectors": vectors, "shard_number": 3, "optimizers_config": {"indexing_threshold": 0}})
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


def main() -> None:
    with Cluster(SETTINGS) as cluster, ThreadPoolExecutor() as pool:
        peers = cluster.start(3)
        load(peers[0])
        sides = {"vecext": back_up, "snapshots": snapshot_each}
        costs: dict[str, list[float]] = {side: [] for side in sides}
        for side in list(sides) * ROUNDS:
            before = cpu_seconds(peers)
            sides[side](peers)
            costs[side].append(cpu_seconds(peers) - before)
        for side, save in sides.items():
            record(side, "backup: CPU", statistics.median(costs[side]), "s")
            slowest = 0.0
            for _ in range(ROUNDS):
                saving = pool.submit(save, peers)
                while not saving.done():
                    start = time.monotonic()
                    peers[1].post(
                        f"{DOCS}/points/payload?wait=true", {"points": list(range(10)), "payload": {"at": start}}
                    )
                    slowest = max(slowest, time.monotonic() - start)
                saving.result()
            record(side, "the slowest write meanwhile", 1000 * slowest, "ms")


if __name__ == "__main__":
    main()
