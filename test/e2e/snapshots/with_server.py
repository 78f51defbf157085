# with_server.py: snapshots go to and from the Qdrant server that COMPARE_QDRANT_URL names.
# It must be a single node without a key. Its collections snapshot_* are replaced and deleted.
import os
import random
import threading
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urlsplit

import samples
import tap
from peers import Cluster, wait_until
from samples import all_points, random_changes, same_points
from tap import same
from transfers import download, restore, snapshot_of

NORMALIZED_APART = 1e-6
SETTINGS = {
    "shard_number": 3,
    "optimizers_config": {"indexing_threshold": 1},
    "quantization_config": {"scalar": {"type": "int8"}},
    "strict_mode_config": {"enabled": True, "max_query_limit": 100_000},
    "metadata": {"owner": "catalogue"},
}
FIELDS = {
    "group": "integer",
    "price": {"type": "float", "on_disk": True},
    "tag": {"type": "keyword", "is_tenant": True},
    "text": {"type": "text", "stopwords": "english", "stemmer": {"type": "snowball", "language": "english"}},
}


def without_nulls(value):
    return {k: without_nulls(v) for k, v in value.items() if v is not None} if isinstance(value, dict) else value


def same_collections(one, other, name, tolerance=0.0):
    points = all_points(one, name)
    same_points(all_points(other, name), points, tolerance)
    by_id = {"ids": [point["id"] for point in points], "with_payload": True, "with_vector": True}
    same_points(other.post(f"/collections/{name}/points", by_id), points, tolerance)
    infos = [without_nulls(node.get(f"/collections/{name}")) for node in (one, other)]
    same(infos[0]["config"], infos[1]["config"])
    same(
        *({path: index.get("params", index["data_type"]) for path, index in i["payload_schema"].items()} for i in infos)
    )
    of_group = {"must": [{"key": "group", "range": {"lt": 6}}]}
    for using, query in [("full", [1] * 24), ("terms", {"indices": list(range(100)), "values": [1] * 100})]:
        body = {"query": query, "using": using, "filter": of_group, "params": {"exact": True}}
        found = [node.post(f"/collections/{name}/points/query", body)["points"] for node in (one, other)]
        assert found[0] and all(abs(a["score"] - b["score"]) < 1e-4 for a, b in zip(*found, strict=True)), found


def is_optimized(node, name):
    return node.get(f"/collections/{name}")["status"] == "green"


def a_collection_moves_and_goes_on(source, target):
    name, rng = "snapshot_moved", random.Random(1)
    ids = samples.fill(source, name, rng, 900, **SETTINGS)
    for field, schema in FIELDS.items():
        source.put(f"/collections/{name}/index?wait=true", {"field_name": field, "field_schema": schema})
    wait_until(lambda: is_optimized(source, name), "the source's indexes")
    restore(target, name, snapshot_of(source, name))
    same_collections(source, target, name)
    for _ in range(2):
        changes = random_changes(rng, ids)
        for node in (source, target):
            samples.apply(node, name, changes)
            wait_until(lambda node=node: is_optimized(node, name), "the indexes")
        same_collections(source, target, name, NORMALIZED_APART)

    target.post(f"/collections/{name}/points/delete?wait=true", {"filter": {}})
    restore(target, name, snapshot_of(source, name, 0), shard=0)
    for shard in (1, 2):
        restore(target, name, download(source, f"/collections/{name}/shards/{shard}/snapshot"), shard=shard)
    same_collections(source, target, name)


def empty_and_unnamed_vectors_move(source, target):
    name = "snapshot_plain"
    source.put(f"/collections/{name}", {"vectors": {"size": 3, "distance": "Dot", "on_disk": True}, "shard_number": 2})
    restore(target, name, snapshot_of(source, name))
    same(all_points(target, name), [])
    for node in (source, target):
        node.put(f"/collections/{name}/points?wait=true", {"batch": {"ids": [1, 2], "vectors": [[1, 2, 3], [4, 5, 6]]}})
    same_points(all_points(target, name), all_points(source, name))
    source.put(f"/collections/{name}/vectors/added?wait=true", {"dense": {"size": 2, "distance": "Dot"}})
    target.delete(f"/collections/{name}")
    restore(target, name, snapshot_of(source, name))
    same_points(all_points(target, name), all_points(source, name))


def its_snapshot_under_writes_gives_the_same_points_here(qdrant, ours):
    """Qdrant restores the same file for comparison."""
    name, rng, stop = "snapshot_busy", random.Random(2), threading.Event()
    ids = samples.fill(qdrant, name, rng, 900)

    def write():
        while not stop.is_set():
            changes = random_changes(rng, ids)
            changes[1]["upsert"]["update_filter"] = {"must_not": [{"key": "group", "range": {"gte": 5.0}}]}
            samples.apply(qdrant, name, changes)

    with ThreadPoolExecutor() as pool:
        writer = pool.submit(write)
        try:
            files = [snapshot_of(qdrant, name) for _ in range(6)]
        finally:
            stop.set()
        writer.result()
    for data in files:
        for node in (qdrant, ours):
            restore(node, name, data)
        same_points(all_points(ours, name), all_points(qdrant, name), NORMALIZED_APART)
    assert "applying the log" in ours.log()


with Cluster() as cluster:
    single, server = cluster.single().start(), cluster.single(name="qdrant")
    address = urlsplit(os.environ["COMPARE_QDRANT_URL"])
    server.host, server.http_port = address.hostname, address.port
    for function, nodes in [
        (a_collection_moves_and_goes_on, (server, single)),
        (a_collection_moves_and_goes_on, (single, server)),
        (empty_and_unnamed_vectors_move, (server, single)),
        (empty_and_unnamed_vectors_move, (single, server)),
        (its_snapshot_under_writes_gives_the_same_points_here, (server, single)),
    ]:
        cluster.case(
            f"{'from' if nodes[0] is server else 'to'} Qdrant: {function.__name__.replace('_', ' ')}", function, *nodes
        )
        for peer in nodes:
            for used in ("moved", "plain", "busy"):
                peer.delete(f"/collections/snapshot_{used}")
tap.finish()
