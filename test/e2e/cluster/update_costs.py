# update_costs.py: the cost of an update follows what it changes, on a single node, a leader and a follower.
#
# Work is counted in buffers and in bytes of the log, so other load does not change it.

import contextlib
import itertools
from concurrent.futures import ThreadPoolExecutor

import pytest
from peers import open_transaction, wait_until
from replicated import Replicated
from shop import Transaction
from tap import same

SETTINGS = {
    "postgres.settings.shared_preload_libraries": "vecext,pg_stat_statements",
    "postgres.settings.autovacuum": "off",
}
C = "/collections/c"
DOT = {"size": 2, "distance": "Dot"}
POINTS, TENANTS = 20_000, 1000
LATE = {"key": "ts", "range": {"gte": TENANTS}}  # all points of a tenant but its first
BUFFERS = "shared_blks_hit + shared_blks_read"
numbers = itertools.count(1)


@pytest.fixture(scope="session", params=["one node", "two replicas"])
def nodes(request, cluster):
    nodes = [request.getfixturevalue("node")] if request.param == "one node" else cluster.start(2)
    everywhere(nodes, "CREATE EXTENSION pg_stat_statements")
    return nodes


def everywhere(nodes, statement):
    return [node.psql(statement) for node in nodes]


def create(nodes, **config):
    """Returns the table."""
    config = {"vectors": {"v": DOT}, "optimizers_config": {"indexing_threshold": 0}} | config
    nodes[0].delete(C)
    if nodes[0].clustered:
        Replicated(nodes, "c", **config)
    else:
        nodes[0].put(C, config)
    return nodes[0].psql("SELECT 'qdrant_storage.' || table_name FROM qdrant_storage.collection_sizes")


def update(node, *operations):
    node.post(f"{C}/points/batch?wait=true", {"operations": operations})


def upsert(points, **options):
    return {"upsert": {"points": points} | options}


def cost(nodes, measure, *operations):
    """For each node, of the statements on points and on their shard's row."""
    everywhere(nodes, "SELECT pg_stat_statements_reset()")
    update(nodes[0], *operations)
    own = "query ~ 'storage.c[0-9]|UPDATE qdrant_storage.shards|INTO qdrant_storage.journal'"
    return list(map(int, everywhere(nodes, f"SELECT sum({measure}) FROM pg_stat_statements WHERE {own}")))


def tenant(number):
    return {"key": "tenant", "match": {"value": f"t{number}"}}


def load_tenants(nodes, count):
    table = create(nodes)
    payloads = ({"tenant": f"t{i % TENANTS}", "ts": i, "pad": "x" * 200} for i in range(count))
    update(nodes[0], upsert([{"id": i, "vector": {"v": [i, 1]}, "payload": each} for i, each in enumerate(payloads)]))
    for name, schema in {"tenant": {"type": "keyword", "is_tenant": True}, "ts": "integer"}.items():
        nodes[0].put(f"{C}/index?wait=true", {"field_name": name, "field_schema": schema})
    everywhere(nodes, f"VACUUM ANALYZE {table}")
    return table


def test_an_open_snapshot_makes_upserts_no_dearer(nodes):
    """The statements are planned for a catalog of one page, and no new size of the collection renews the plans."""

    def upserts(count):
        return [upsert([{"id": next(numbers), "vector": {}}]) for _ in range(count)]

    create(nodes)
    update(nodes[0], upsert([{"id": next(numbers), "vector": {}} for _ in range(2048)]))
    everywhere(nodes, "ANALYZE qdrant_storage.shards")
    with contextlib.ExitStack() as snapshots:
        for node in nodes:
            snapshots.enter_context(open_transaction(node, "BEGIN ISOLATION LEVEL REPEATABLE READ"))
        update(nodes[0], *upserts(64))
        early = cost(nodes, BUFFERS, *upserts(64))
        for _ in range(10):
            update(nodes[0], *upserts(100))
        late = cost(nodes, BUFFERS, *upserts(64))
    assert all(after <= 1.5 * before for before, after in zip(early, late, strict=True)), f"{early} became {late}"
    same(everywhere(nodes, "SELECT points FROM qdrant_storage.shards"), ["3240"] * len(nodes))


def test_an_update_of_a_tenant_does_not_read_the_whole_index_of_a_range(nodes):
    table = load_tenants(nodes, POINTS)
    pages = int(nodes[0].psql("SELECT bytes / 8192 FROM qdrant_storage.collection_indexes WHERE payload_field = 'ts'"))

    def buffers(kind, fields, *conditions):
        operations = [{kind: {"filter": {"must": [tenant(next(own)), *conditions]}} | fields} for _ in range(2)]
        return min(sum(cost(nodes, BUFFERS, each)) for each in operations)

    own = itertools.count(0, 37)
    for kind, fields, more, done in (
        ("set_payload", {"payload": {"a": 1}}, [], "count(*) FILTER (WHERE payload ? 'a')"),
        ("delete_payload", {"keys": ["pad"]}, [{"has_vector": "v"}], "count(*) FILTER (WHERE NOT payload ? 'pad')"),
        ("delete_vectors", {"vector": ["v"], "points": [1]}, [], "count(*) - count(v1) - 1"),
        ("delete", {}, [], f"{POINTS} - count(*)"),
    ):
        alone, with_range = buffers(kind, fields, *more), buffers(kind, fields, *more, LATE)
        assert with_range < alone + pages / 2, f"{kind}: {alone} buffers became {with_range}; the index has {pages}"
        same(everywhere(nodes, f"SELECT {done} FROM {table}"), [str(4 * POINTS // TENANTS - 2)] * len(nodes), kind)
    update(nodes[0], {"delete": {"filter": {"must": [LATE]}}})
    same(everywhere(nodes, f"SELECT max((payload -> 'ts')::int) FROM {table}"), [str(TENANTS - 1)] * len(nodes))


def test_a_plan_for_a_small_table_does_not_outlive_its_growth(nodes):
    def buffers():
        changes = ({"set_payload": {"points": [i], "payload": {"a": next(numbers)}}} for i in range(20))
        return cost(nodes, BUFFERS, *changes)

    load_tenants(nodes, 20)
    small = buffers()
    update(nodes[0], upsert([{"id": i, "vector": {}, "payload": {"pad": "x" * 200}} for i in range(20, 5000)]))
    large = buffers()
    assert all(after <= 3 * before for before, after in zip(small, large, strict=True)), f"{small} became {large}"


def test_unchanged_points_are_not_written(nodes):
    half = DOT | {"datatype": "float16"}
    vectors = {
        "v": {"size": 384, "distance": "Cosine"},
        "half": half,
        "multi": half | {"multivector_config": {"comparator": "max_sim"}},
        "absent": DOT,
    }
    table = create(nodes, vectors=vectors, sparse_vectors={"terms": {}})
    values = {"v": list(range(384)), "half": [0.1, 1], "multi": [[0.1, 1]], "terms": {"indices": [3], "values": [0.1]}}
    points, ids = [{"id": i, "vector": values, "payload": {"a": 1}} for i in range(400)], list(range(400))
    first = cost(nodes, "wal_bytes", upsert(points))
    update(nodes[0], upsert([point | {"payload": {}} for point in points[:50]]), upsert(points[:50]))
    everywhere(nodes, f"VACUUM {table}")
    everywhere(nodes, "CHECKPOINT")
    versions = f"SELECT sum(version) FROM {table}"
    before = everywhere(nodes, versions)
    again = cost(
        nodes,
        "wal_bytes",
        upsert(points),
        upsert(points[:1]),
        upsert(points, update_mode="update_only"),
        {"update_vectors": {"points": [{"id": i, "vector": values} for i in ids]}},
        {"delete_vectors": {"points": ids, "vector": ["absent"]}},
        {"set_payload": {"filter": {}, "payload": {"a": 1}}},
        {"overwrite_payload": {"points": ids, "payload": {"a": 1}}},
        {"delete_payload": {"points": ids, "keys": ["b"]}},
    )
    assert max(again) <= min(first) / 10, f"{again} bytes after {first}"
    same(everywhere(nodes, versions), before)


def test_the_least_change_is_written(nodes):
    table = create(nodes)
    editions = [(1, {"v": [0.0, 1]}), (1.0, {"v": [0.0, 1]}), (1.0, {"v": [-0.0, 1]}), (1.0, {})]
    for (number, vector), row in zip(editions, ("1|[0,1]", "1.0|[0,1]", "1.0|[-0,1]", "1.0|"), strict=True):
        update(nodes[0], upsert([{"id": 1, "vector": vector, "payload": {"a": number}}]))
        same(everywhere(nodes, f"SELECT payload -> 'a', v1 FROM {table}"), [row] * len(nodes))


def update_behind(node, statement, operation):
    """The transaction commits once the update waits for it."""
    with ThreadPoolExecutor() as pool, contextlib.closing(Transaction(node, "READ COMMITTED")) as holder:
        same(holder.ask(f"{statement}; SELECT 1"), "1")
        waiting = pool.submit(update, node, operation)
        wait_until(lambda: holder.ask("SELECT count(*) FROM pg_locks WHERE NOT granted") != "0", "the update's wait")
        same(holder.ask("COMMIT; SELECT 1"), "1")
        waiting.result()


def test_a_filter_is_tested_on_the_row_that_a_transaction_leaves(node):
    load_tenants([node], 3 * TENANTS)
    move = (
        "UPDATE qdrant.c SET payload = payload || jsonb_build_object('ts', id::bigint - 500) WHERE id IN (1001, 2001)"
    )
    update_behind(node, move, {"delete": {"filter": {"must": [tenant(1), LATE]}}})
    same(node.psql("SELECT id FROM qdrant.c WHERE payload ->> 'tenant' = 't1' ORDER BY id"), "1\n1001")


def test_an_unchanged_point_waits_for_a_transaction_that_changes_it(node):
    create([node])
    operation = upsert([{"id": 1, "vector": {}, "payload": {"by": "api"}}])
    update(node, operation)
    update_behind(node, "UPDATE qdrant.c SET payload = '{}'", operation)
    same(node.psql("SELECT payload ->> 'by' FROM qdrant.c"), "api")
