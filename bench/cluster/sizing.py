"""The scenario `sizing` of bench/run: the bytes that one replica needs for a point, by dimensions and quantization.

Points arrive over REST, and the index is built when the last has come. All figures are sizes, so
other work on the machine does not change them. docs/operations/sizing.md derives its sizing table from them.
"""

import os
import random

from peers import Cluster, Peer, wait_until

ROWS = int(os.environ.get("N") or 10_000)
DIMENSIONS = (128, 384, 768, 1536)
PAYLOAD_BYTES, BATCH = 200, 500
QUANTIZATIONS = {"default": None, "scalar": {"scalar": {"type": "int8"}}}
PATH = "/collections/c"
SETTINGS = {"postgres.shared_buffers_mb": 256, "postgres.maintenance_work_mem_mb": 512}
GRAPHS = "FROM pg_class c JOIN pg_am a ON a.oid = relam JOIN pg_index ON indexrelid = c.oid WHERE amname = 'hnsw'"


def record(dimensions: int, measure: str, size: int) -> None:
    print(f"{dimensions} dimensions\t{measure}\t{size / ROWS:.0f}\tbytes per point", flush=True)


def fill(peer: Peer, dimensions: int) -> None:
    """Without a graph. Sizes do not depend on the vectors' values, so these are cheap to make."""
    peer.put(PATH, {"vectors": {"size": dimensions, "distance": "Cosine"}, "hnsw_config": {"m": 0}})
    numbers = random.Random(1)
    for first in range(0, ROWS, BATCH):
        points = [
            {
                "id": number,
                "vector": list(numbers.randbytes(dimensions)),
                "payload": {"text": numbers.randbytes(PAYLOAD_BYTES // 2).hex()},
            }
            for number in range(first, min(first + BATCH, ROWS))
        ]
        peer.put(f"{PATH}/points?wait=true", {"points": points})


def build_index(peer: Peer, quantization: object) -> str:
    """Returns the index's name. A low ef_construct saves time, and the size depends only on m."""
    graph = {"hnsw_config": {"m": 16, "ef_construct": 16}, "optimizers_config": {"indexing_threshold": 1}}
    old = peer.psql(f"SELECT c.oid {GRAPHS}") or 0
    peer.patch(PATH, graph | {"quantization_config": quantization})
    new = f"SELECT c.oid::regclass {GRAPHS} AND indisvalid AND c.oid <> {old}"
    return str(wait_until(lambda: peer.get(PATH)["status"] == "green" and peer.psql(new), "the index", 900))


def measure(peer: Peer, dimensions: int) -> None:
    fill(peer, dimensions)
    table = f"qdrant_storage.c{peer.psql('SELECT number FROM qdrant_storage.collections')}_s0"
    record(dimensions, "table and primary key", int(peer.psql(f"SELECT pg_total_relation_size('{table}')")))
    for name, quantization in QUANTIZATIONS.items():
        index = build_index(peer, quantization)
        record(dimensions, f"{name}: index", int(peer.psql(f"SELECT pg_relation_size('{index}')")))
        peer.psql(f"SELECT hnsw_prewarm('{index}')")
        record(dimensions, f"{name}: packed copy", int(peer.psql(f"SELECT bytes FROM hnsw_copy_stats('{index}')") or 0))
    peer.delete(PATH)


def main() -> None:
    with Cluster(SETTINGS) as cluster:
        (peer,) = cluster.start(1)
        for dimensions in DIMENSIONS:
            measure(peer, dimensions)


if __name__ == "__main__":
    main()
