# lists.py: a vector that stays on disk with its index gets an inverted index, on each replica and after a recovery.

import math
import random
import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "snapshots"))

from external_postgres import Server
from peers import wait_for_agreement, wait_until
from tap import same
from transfers import FORM, FORM_END, FORM_HEAD, download, restore, snapshot_of

SETTINGS = {"postgres.shared_buffers_mb": 64}
POINTS, DIMENSIONS = 3000, 128
ON_DISK = {"on_disk": True}
CONFIG = {
    "vectors": {"size": DIMENSIONS, "distance": "Euclid"} | ON_DISK,
    "hnsw_config": {"full_scan_threshold": 10} | ON_DISK,
    "optimizers_config": {"indexing_threshold": 1},
    "shard_number": 1,
}
C = "/collections/listed"


def vector(i):
    topic, own = random.Random(i % 30), random.Random(i + 100)
    return [topic.randrange(-9, 10) + own.randrange(-6, 7) for _ in range(DIMENSIONS)]


VECTORS = [vector(i) for i in range(POINTS)]


def method(peer, name):
    """Waits for all builds."""
    wait_until(lambda: peer.get(f"/collections/{name}")["status"] == "green", "the end of all builds")
    return peer.psql(f"""SELECT amname FROM qdrant_storage.collections, pg_class JOIN pg_am ON pg_am.oid = relam
        WHERE name = '{name}' AND relname = format('c%s_s0_v1', number)""")


def ids(peer, path=C, **body):
    return [point["id"] for point in peer.post(f"{path}/points/query", body)["points"]]


def scans(peer):
    return int(peer.psql("SELECT sum(idx_scan) FROM pg_stat_all_indexes WHERE indexrelname ~ '_s0_v1$'"))


@pytest.fixture(scope="session")
def peers(cluster):
    peers = cluster.start(2)
    peers[0].put(f"{C}?timeout=60", CONFIG | {"replication_factor": 2})
    peers[0].put(f"{C}/index?wait=true", {"field_name": "tenth", "field_schema": "integer"})
    points = [{"id": i, "vector": value, "payload": {"tenth": i // 300}} for i, value in enumerate(VECTORS)]
    peers[0].put(f"{C}/points?wait=true", {"points": points})
    for peer in peers:
        wait_until(lambda peer=peer: method(peer, "listed") == "inverted", "lists")
        peer.psql("SELECT inverted_merge(oid, true) FROM pg_class WHERE relname ~ '_s0_v1$'")
    return peers


def test_every_kind_of_search_finds_its_points(peers):
    query = vector(POINTS)
    nearest = sorted(range(POINTS), key=lambda i: math.dist(VECTORS[i], query))[:10]
    pair = {"positive": 1, "negative": 2}
    searches = [
        {"query": query},
        {"query": query, "filter": {"must": [{"key": "tenth", "range": {"lt": 5}}]}},
        {"query": query, "params": {"hnsw_ef": 500, "target_recall": 0.99}},
        {"query": {"recommend": {"positive": [1, 2], "negative": [3], "strategy": "best_score"}}},
        {"query": {"recommend": {"positive": [1, 2], "negative": [3], "strategy": "sum_scores"}}},
        {"query": {"discover": {"target": 5, "context": [pair]}}},
    ]
    for peer in peers:
        same(ids(peer, query=query, params={"exact": True}), nearest)
        before = scans(peer)
        for search in searches:
            found = set(ids(peer, **search)) & set(ids(peer, **search | {"params": {"exact": True}}))
            assert len(found) >= 8, search
        same(len(ids(peer, query={"context": [pair]})), 10)
        wait_until(lambda peer=peer, before=before: ids(peer, query=query) and scans(peer) > before, "a scan of lists")
        same(peer.psql(f"SELECT id FROM qdrant.listed ORDER BY vector <-> '{VECTORS[7]}' LIMIT 1"), "7")


def test_reports_cover_the_lists(peers):
    same(peers[0].get(C)["indexed_vectors_count"], POINTS)
    for replica in peers[0].get(f"{C}/inspect/indexes")["replicas"]:
        assert replica["error"] is None and "USING inverted" in str(replica), replica
    assert peers[0].get(f"{C}/memory")["vectors"][0]["index"]["disk_bytes"] > 0
    curve = peers[0].post(f"{C}/inspect/recall")["recall"]
    assert curve[-1]["recall"] > 0.95, curve


def test_cosine_vectors_serve_both_operators_in_sql(peers):
    peers[0].put(
        "/collections/unit?timeout=60",
        CONFIG | {"vectors": {"size": DIMENSIONS, "distance": "Cosine"} | ON_DISK, "replication_factor": 2},
    )
    peers[0].put("/collections/unit/points?wait=true", {"batch": {"ids": list(range(POINTS)), "vectors": VECTORS}})
    same(method(peers[0], "unit"), "inverted")
    for operator in ("<#>", "<=>"):
        search = f"SELECT id FROM qdrant_local.unit ORDER BY vector {operator} '{VECTORS[7]}' LIMIT 1"
        same(peers[0].psql(search), "7")
        assert "_s0_v1" in peers[0].psql(f"EXPLAIN {search}"), operator


def test_a_snapshot_has_lists_and_a_patch_changes_the_index(cluster, peers):
    node = cluster.single(name="apart").start()
    restore(node, "copied", snapshot_of(peers[0], "listed"))
    same(method(node, "copied"), "inverted")
    for change, wanted in (
        ({"hnsw_config": {"m": 8}}, "inverted"),
        ({"hnsw_config": {"on_disk": False}}, "hnsw"),
        ({"vectors": {"": {"hnsw_config": ON_DISK}}}, "inverted"),
    ):
        node.patch("/collections/copied", change)
        same(method(node, "copied"), wanted, change)
        same(ids(node, "/collections/copied", query=VECTORS[7], limit=1), [7])
    node.restart()
    same(method(node, "copied"), "inverted")


# Half of that cache is for graphs. At m = 64, it holds about 4,500 of these points.
LITTLE_CACHE = {"postgres.shared_buffers_mb": 6, "postgres.settings.effective_cache_size": "6MB"}
WITH_GRAPH = CONFIG | {"hnsw_config": {"full_scan_threshold": 10, "m": 64}}
GRAPH_COUNT = "SELECT count(*) FROM pg_indexes WHERE indexdef LIKE '%USING hnsw%'"


def add_points(node, name, first, count=POINTS):
    batch = {"ids": list(range(first, first + count)), "vectors": [vector(first + i) for i in range(count)]}
    node.put(f"/collections/{name}/points?wait=true", {"batch": batch})


def await_lists(node, name):
    wait_until(lambda: method(node, name) == "inverted", f"lists for {name}")
    same(ids(node, f"/collections/{name}", query=VECTORS[7], limit=1), [7])


def test_a_graph_that_outgrows_the_memory_gives_way_to_lists(cluster):
    node = cluster.single(LITTLE_CACHE, name="little").start()
    kept = WITH_GRAPH | {"hnsw_config": WITH_GRAPH["hnsw_config"] | {"memory": "cached"}}
    for name, config, count in (("kept", kept, 2 * POINTS), ("small", WITH_GRAPH, 2000), ("large", WITH_GRAPH, 2100)):
        node.put(f"/collections/{name}", config)
        add_points(node, name, 0, count)
    same(method(node, "large"), "hnsw")
    before = node.get("/collections/large")["config"]
    add_points(node, "large", 2100, 900)  # each graph would fit alone
    await_lists(node, "large")
    same([method(node, name) for name in ("kept", "small")], ["hnsw", "hnsw"])
    same(node.get("/collections/large")["config"], before)
    search = f"SELECT id FROM qdrant.large ORDER BY vector <-> '{VECTORS[7]}' LIMIT 10"
    assert "Strategy: exact" in node.psql(f"SET hnsw.exact_search = on; EXPLAIN ANALYZE {search}")

    node.delete("/collections/small")
    node.patch("/collections/large", {"hnsw_config": {"on_disk": False}, "vectors": {"": ON_DISK}})
    node.restart()
    same(method(node, "large"), "inverted")
    node.patch("/collections/large", {"hnsw_config": {"memory": "cached"}})
    same(method(node, "large"), "hnsw")


def test_a_bulk_load_and_a_recovery_build_no_graph_that_is_too_large(cluster):
    node = cluster.single(LITTLE_CACHE | {"postgres.settings.log_statement": "ddl"}, name="loading").start()
    node.put("/collections/loaded", CONFIG | {"hnsw_config": {"m": 0}})
    add_points(node, "loaded", 0, 4 * POINTS)
    wait_until(lambda: "gets lists" in node.log(), "the choice of lists")
    node.patch("/collections/loaded", {"hnsw_config": {"m": 16}})
    await_lists(node, "loaded")
    restore(node, "copied", snapshot_of(node, "loaded"))
    same(method(node, "copied"), "inverted")
    assert "USING inverted" in node.log() and "USING hnsw" not in node.log()


def test_a_named_vector_takes_room_only_when_points_have_it(cluster):
    node = cluster.single(LITTLE_CACHE, name="named").start()
    node.put("/collections/named", WITH_GRAPH | {"vectors": {name: CONFIG["vectors"] for name in ("", "rare")}})
    add_points(node, "named", 0)
    node.put("/collections/large", WITH_GRAPH)
    add_points(node, "large", 0, 2 * POINTS)
    await_lists(node, "large")
    same(node.psql(GRAPH_COUNT), "2")
    points = [{"id": i, "vector": {"rare": value}} for i, value in enumerate(VECTORS)]
    node.put("/collections/named/points/vectors?wait=true", {"points": points})
    wait_until(lambda: node.psql(GRAPH_COUNT) == "1", "lists for one of the two vectors")


def test_a_backup_is_restored_although_its_points_bring_lists(cluster):
    first = cluster.peer(LITTLE_CACHE).start()
    second = cluster.peer(LITTLE_CACHE, first).start()
    wait_for_agreement([first, second])
    first.put("/collections/saved?timeout=60", WITH_GRAPH | {"shard_number": 12, "replication_factor": 2})
    add_points(first, "saved", 0, 4 * POINTS)
    await_lists(first, "saved")
    backup = download(first, "/snapshots/" + first.post("/cluster/snapshots")["name"])
    first.delete("/collections/saved")
    answer = first.request("POST", "/cluster/snapshots/upload", FORM_HEAD + backup + FORM_END, FORM)
    same(answer.status, 200, answer.body)
    same(first.post("/collections/saved/points/count", {"exact": True})["count"], 4 * POINTS)
    for peer in (first, second):
        wait_until(lambda peer=peer: peer.psql(GRAPH_COUNT) == "0", "lists on all shards")


def test_all_replicas_get_lists_when_one_peer_needs_them(cluster):
    roomy = cluster.peer().start()
    little = cluster.peer(LITTLE_CACHE, roomy).start()
    wait_for_agreement([roomy, little])
    roomy.put("/collections/shared?timeout=60", WITH_GRAPH | {"replication_factor": 2})
    add_points(roomy, "shared", 0, 2 * POINTS)
    for peer in (little, roomy):
        await_lists(peer, "shared")


def test_a_peer_with_an_older_extension_keeps_the_cluster_at_graphs(cluster):
    server = Server(cluster.directory / "older").start()
    try:
        server.sql("CREATE EXTENSION vecext VERSION '0.3.0'")
        new = cluster.peer().start()
        old = cluster.peer({"postgres.url": f"host={server.socket} port=5432 user=postgres"}, new).start()
        wait_for_agreement([new, old])
        new.put("/collections/before?timeout=60", CONFIG | {"replication_factor": 2})
        same(method(new, "before"), "hnsw")
        old.stop()
        server.sql("ALTER EXTENSION vecext UPDATE")
        wait_for_agreement([new, old.start()])
        patch = {"hnsw_config": ON_DISK}
        wait_until(lambda: new.patch("/collections/before", patch) and method(new, "before") == "inverted", "lists")
        old.stop()
    finally:
        server.control("remove")
