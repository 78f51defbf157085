# tuned_collections.py: the settings that Qdrant recommends for tenants, bulk loads and little memory.
# None of them may make a search scan the table.
#
# The vectors lie in TOAST, so a scan of the table takes at least three buffers for each point.

import math
import random

import tap
from peers import Cluster, wait_until
from read_costs import SETTINGS, buffers_of_request
from tap import same

C = "/collections/tuned"
POINTS, DIMENSIONS = 3400, 768  # just above the default thresholds
ON_DISK = {"vectors": {"on_disk": True}, "on_disk_payload": True}
NO_GRAPH, TENANTS = {"hnsw_config": {"m": 0}}, {"hnsw_config": {"m": 0, "payload_m": 16}}
DEFERRED = {"optimizers_config": {"indexing_threshold": 0}}
SCALAR = {"quantization_config": {"scalar": {"type": "int8", "always_ram": True}}}
TUNINGS = {
    "tenants": TENANTS,
    "tenants on disk": TENANTS | ON_DISK | SCALAR,
    "indexing put off": DEFERRED,
    "indexing paused": {"optimizers_config": {"max_optimization_threads": 0}},
    "indexing put off, quantized": DEFERRED | SCALAR,
    "indexing put off, on disk": DEFERRED | ON_DISK,
    "a high threshold": {"optimizers_config": {"indexing_threshold": 10**9, "memmap_threshold": 20000}},
    "no graph, on disk": NO_GRAPH | DEFERRED | ON_DISK | SCALAR,
    "all on disk": ON_DISK
    | {"hnsw_config": {"on_disk": True, "inline_storage": True}, "quantization_config": {"binary": {}}},
}
WITHOUT_LIGHT_INDEX = {
    "multivectors": {"size": 1024, "distance": "Dot", "multivector_config": {"comparator": "max_sim"}},
    "wide vectors": {"size": 16001, "distance": "Dot"},
    "cosine on uint8": {"size": 2048, "distance": "Cosine", "datatype": "uint8"},
}
TENANT_INDEX = {"type": "keyword", "is_tenant": True, "on_disk": True, "enable_hnsw": False}
SEARCHES = (
    {},
    {"filter": {"must": [{"key": "tenant", "match": {"value": "7"}}]}},
    {"params": {"indexed_only": True, "acorn": {"enable": True}, "quantization": {"rescore": False}}},
)
GRAPHS = "FROM pg_class WHERE relname ~ '_s0_v1$'"


def vector(i):
    return random.Random(i).choices(range(-9, 10), k=12) * (DIMENSIONS // 12)


def fill(node, tuning):
    node.delete(C)
    node.put(C, tuning | {"vectors": {"size": DIMENSIONS, "distance": "Euclid"} | tuning.get("vectors", {})})
    node.put(f"{C}/index?wait=true", {"field_name": "tenant", "field_schema": TENANT_INDEX})
    points = [{"id": i, "vector": vector(i), "payload": {"tenant": str(i % 20)}} for i in range(POINTS)]
    node.put(f"{C}/points?wait=true", {"points": points})


def search(node, **more):
    return node.post(f"{C}/points/query", {"query": vector(7)} | more)["points"]


def settled_indexes(node):
    wait_until(lambda: node.get(C)["status"] == "green", "the end of all builds")
    return int(node.psql(f"SELECT count(*) {GRAPHS}"))


def searches_use_an_index(node, tuning):
    fill(node, tuning)
    wait_until(lambda: search(node) and settled_indexes(node) == 1, "an index")
    has_lists = tuning.get("hnsw_config", {}).get("on_disk")
    node.psql(f"SELECT {'inverted_merge(oid)' if has_lists else 'hnsw_merge(oid), hnsw_prewarm(oid)'} {GRAPHS}")
    for more in SEARCHES:
        same(search(node, **more)[0]["id"], 7)
        cost = min(buffers_of_request(node, f"{C}/points/query", {"query": vector(7)} | more) for _ in range(2))
        assert cost < POINTS, f"{more} took {cost} buffers"


def only_a_scan_brings_an_index(node):
    fill(node, NO_GRAPH)
    for _ in range(3):
        same(len(search(node, prefetch={"limit": 20})), 10)
    same(settled_indexes(node), 0)
    wait_until(lambda: search(node) and settled_indexes(node) == 1, "an index")
    node.restart()
    same((settled_indexes(node), node.get(C)["indexed_vectors_count"]), (1, 0))
    query = vector(7)
    nearest = sorted(range(POINTS), key=lambda i: round(math.dist(vector(i), query), 6))
    same([hit["id"] for hit in search(node, limit=100)], nearest[:100])
    in_sql = node.psql(
        f"SET enable_sort = off; SELECT id FROM qdrant.tuned ORDER BY vector <-> '{query}', id LIMIT 100"
    )
    same(list(map(int, in_sql.split())), nearest[:100], "through the view")
    node.patch(C, {"hnsw_config": {"m": 16}})
    same((settled_indexes(node), node.get(C)["indexed_vectors_count"]), (1, POINTS))
    node.patch(C, NO_GRAPH)
    same(settled_indexes(node), 0)


def a_threshold_brings_the_graph(node):
    fill(node, DEFERRED | ON_DISK)
    same(settled_indexes(node), 0)
    for threshold in (10000, 0):
        node.patch(C, {"optimizers_config": {"indexing_threshold": threshold}})
        same((settled_indexes(node), node.psql(f"SELECT 'exact=heap' = ANY (reloptions) {GRAPHS}")), (1, "t"))


def a_tenant_bounds_the_scan(node, params):
    """Tenant 7 has a fiftieth of the points."""
    node.delete(C)
    node.put(C, NO_GRAPH | {"vectors": params})
    node.put(f"{C}/index?wait=true", {"field_name": "tenant", "field_schema": TENANT_INDEX})
    row = random.Random(1).choices(range(10), k=params["size"])
    value = [row] if "multivector_config" in params else row
    points = [{"id": i, "vector": value, "payload": {"tenant": str(i % 50)}} for i in range(200)]
    node.put(f"{C}/points?wait=true", {"points": points})
    bodies = [{"query": value} | more for more in SEARCHES[:2]]
    whole, tenant = (min(buffers_of_request(node, f"{C}/points/query", body) for _ in range(2)) for body in bodies)
    assert tenant < whole / 5, f"a tenant took {tenant} buffers, and all points {whole}"


def main():
    with Cluster(SETTINGS | {"postgres.shared_buffers_mb": 128}) as cluster:
        node = cluster.single().start()
        node.psql("CREATE EXTENSION pg_stat_statements")
        for name, tuning in TUNINGS.items():
            cluster.case(f"{name}: searches use an index", searches_use_an_index, node, tuning)
        cluster.case("with m = 0, only a scan brings an index, which is exact", only_a_scan_brings_an_index, node)
        cluster.case("on disk, a threshold brings the graph, which then stays", a_threshold_brings_the_graph, node)
        for name, params in WITHOUT_LIGHT_INDEX.items():
            cluster.case(f"{name}: a tenant's search reads only its vectors", a_tenant_bounds_the_scan, node, params)
    tap.finish()


if __name__ == "__main__":
    main()
