# resource_limits.py: strict mode's limits on size and rate, the limits on CPU, and the reports of usage.

from concurrent.futures import ThreadPoolExecutor

import pytest
from grpc_call import grpc_call
from peers import open_transaction, wait_until
from tap import same

C, OTHER, NAMED = "/collections/c", "/collections/other", 'collection_name: "c"'
DOT = {"size": 2, "distance": "Dot"}
VARYING = {"vectors": DOT | {"multivector_config": {"comparator": "max_sim"}}, "sparse_vectors": {"s": {}}}
LOW_THRESHOLD = {"optimizers_config": {"indexing_threshold": 1}}
NODE_SETTINGS = {
    "service.hardware_reporting": True,
    "service.hide_jwt_dashboard": True,
    "storage.collection.shard_number": 2,
    "storage.performance.max_search_threads": 1,
    "storage.performance.update_rate_limit": 1,
    "storage.performance.optimizer_cpu_budget": 4,
}
INVALID_ARGUMENT, RESOURCE_EXHAUSTED = 3, 8


def create(node, config=None, **limits):
    node.delete(C)
    node.put(C, {"vectors": DOT, "strict_mode_config": {"enabled": bool(limits)} | limits} | (config or {}))


def upsert(node, ids, vector, payload=None, path=C, timeout=60):
    points = [{"id": i, "vector": vector, "payload": payload} for i in ids]
    return node.request("PUT", f"{path}/points?wait=true&timeout={timeout}", {"points": points})


def sparse(length):
    return {"indices": list(range(length)), "values": [1] * length}


def graphs(node):
    """The value of m in each shard's index, once all builds have ended."""
    wait_until(lambda: node.get(C)["status"] == "green", "the end of all builds")
    return node.psql(r"SELECT substring(reloptions::text, '\mm=(\d+)') FROM pg_class WHERE relname ~ '_v\d$'").split()


@pytest.fixture(scope="session")
def node(cluster):
    return cluster.single(NODE_SETTINGS).start()


def test_only_live_payloads_count(node):
    create(node, {"vectors": DOT | {"size": 256}}, max_collection_payload_size_bytes=5000)
    for payload in (None, None, {"text": "x" * 100}):
        same(upsert(node, range(100), [1] * 256, payload).status, 200)
    assert "Max payload storage size" in upsert(node, [0], [1] * 256).error
    node.post(f"{C}/points/delete?wait=true", {"points": list(range(1, 100))})
    same(upsert(node, [0], [1] * 256).status, 200)
    node.put(f"{C}/index?wait=true", {"field_name": "text", "field_schema": "keyword"})
    memory = node.get(f"{C}/memory")
    same((memory["payload"]["disk_bytes"], memory["vectors"][0]["storage"]["disk_bytes"]), (0, 1032))
    assert memory["total"]["disk_bytes"] > memory["other"]["table_overhead"]["disk_bytes"] > 0, memory
    same(memory["payload_index"][0]["usage"], memory["payload_index"][0]["index"])


def test_only_the_elements_of_present_vectors_count(node):
    for config, vector, size in (
        ({"vectors": {"a": DOT, "b": DOT | {"size": 1000}}}, {"a": [1, 1]}, 8),
        ({"vectors": DOT | {"datatype": "uint8"}}, [1, 1], 2),
        (VARYING, {"": [[1, 1]] * 3, "s": sparse(2)}, 40),
        (VARYING, {"": [[1, 1]] * 2000, "s": sparse(50)}, 16400),
    ):
        create(node, config, max_collection_vector_size_bytes=3 * size + 1)
        same([upsert(node, range(3), vector).status for _ in range(2)], [200, 200], size)
        node.patch(C, {"strict_mode_config": {"max_collection_vector_size_bytes": 3 * size}})
        assert "Max vector storage size" in upsert(node, [0], vector).error


def test_a_large_shard_is_sampled(node):
    create(node, {"shard_number": 1, "hnsw_config": {"m": 0}})
    same(upsert(node, range(6000), [1, 1], {"text": "x" * 100}).status, 200)
    assert 600_000 < node.get(f"{C}/memory")["payload"]["disk_bytes"] < 720_000


def test_an_attached_table_counts_its_rows(node):
    node.psql("""CREATE TABLE notes (id int PRIMARY KEY, text text, v vector(2)); GRANT ALL ON notes TO qdrant_api;
        INSERT INTO notes SELECT i, repeat('x', 100), '[1,1]' FROM generate_series(1, 100) i;
        SELECT qdrant_admin.attach_table('notes', distances => '{"v": "Dot"}')""")
    notes, limits = "/collections/notes", {"enabled": True, "max_collection_payload_size_bytes": 5000}
    wait_until(lambda: node.patch(notes, {"strict_mode_config": limits}), "the collection")
    assert "Max payload storage size" in upsert(node, [1], [1, 1], path=notes).error
    node.psql("DELETE FROM notes WHERE id > 1")
    same(upsert(node, [1], [1, 1], path=notes).status, 200)


def test_a_query_pays_for_its_size(node):
    create(node, VARYING, read_rate_limit=4)
    same(upsert(node, [1], {"": [[1, 1]] * 5, "s": sparse(257)}).status, 200)
    for path, body in (
        ("query", {"query": [[1, 1]] * 5}),
        ("query", {"query": sparse(257), "using": "s"}),
        ("query", {"query": 1}),
        ("query", {"prefetch": {"query": 1, "using": "s"}, "query": {"fusion": "rrf"}}),
        ("query", {"query": {"recommend": {"positive": [[[1, 1]] * 3] * 2}}}),
        ("query/groups", {"query": 1, "group_by": "g"}),
        ("query/batch", {"searches": [{"query": 1}, {"query": 99}], "on_error": "fail_query"}),
        ("recommend", {"positive": [1], "limit": 1}),
    ):
        answer = node.request("POST", f"{C}/points/{path}", body)
        assert answer.status == 429 and "larger than rate limiter capacity" in answer.error, (body, answer)
    same(grpc_call(node, "Query", NAMED + " query {nearest {id {num: 1}}}", "Points")[0], RESOURCE_EXHAUSTED)
    fits = {"query": sparse(256), "using": "s"}  # the refused ones took nothing
    same([node.request("POST", f"{C}/points/query", fits).status for _ in range(2)], [200, 429])


def test_answers_tell_their_usage(node):
    create(node)
    written = upsert(node, range(3), [1, 1], {"a": 1}).body["usage"]["hardware"]
    same((written["vector_io_write"], written["payload_io_write"], written["vector_io_read"]), (24, 21, 0))
    read = node.request("POST", f"{C}/points/query", {"query": [1, 1], "with_vector": True}).body["usage"]["hardware"]
    assert read["cpu"] > 0 and (read["vector_io_read"], read["vector_io_write"]) == (24, 0), read
    assert "vector_io_read: 24" in grpc_call(node, "Scroll", NAMED + " with_vectors {enable: true}", "Points")[1]
    assert "usage" not in node.request("GET", C).body
    telemetry = node.get("/telemetry?details_level=1")
    same(telemetry["hardware"]["collection_data"]["c"]["vector_io_read"], 48)
    same(telemetry["app"]["hide_jwt_dashboard"], True)


def vector_of(node, path):
    return node.get(f"{path}/points/1")["vector"]


def copy_points(node, source, target):
    file = next(node.directory.rglob(node.post(f"{source}/snapshots")["name"]))
    return node.request("PUT", f"{target}/snapshots/recover", {"location": file.as_uri()})


def test_turbo4_keeps_large_and_small_values(node):
    old, turbo = "/collections/old", DOT | {"datatype": "turbo4"}
    create(node, {"vectors": turbo})
    node.put(old, {"vectors": DOT | {"datatype": "float16"}})
    node.psql("""UPDATE qdrant_storage.collections SET config = jsonb_set(config, '{vectors,"",datatype}', '"turbo4"')
        WHERE name = 'old'""")  # as version 0.2.0 stored it
    node.restart()
    for vector in ([1e-9, 2e-9], [100000, 1]):
        same((upsert(node, [1], vector).status, vector_of(node, C)), (200, vector))
    for answer in (upsert(node, [1], [100000, 1], path=old), copy_points(node, C, old)):
        assert "100000 is out of range for the datatype turbo4" in answer.error, answer
    for source, target, vector in ((old, C, [1.5, -2]), (C, old, [3, 0.25])):
        same((upsert(node, [1], vector, path=source).status, copy_points(node, source, target).status), (200, 200))
        same((vector_of(node, target), node.get(target)["config"]["params"]["vectors"]), (vector, turbo))
    node.delete(C)
    same((copy_points(node, old, C).status, upsert(node, [1], [100000, 1]).status), (200, 200))
    for _ in range(2):
        node.put(f"{C}/vectors/unit?wait=true", {"dense": turbo | {"distance": "Cosine"}})
        node.put(f"{C}/vectors/late?wait=true", {"dense": turbo})
    same(node.psql("SELECT pg_typeof(unit), pg_typeof(late) FROM qdrant.c"), "halfvec|vector")
    node.delete(old)


def options(node):
    """Those of the optimizers, on all tables and indexes."""
    return node.psql("SELECT o FROM pg_class, unnest(reloptions) o WHERE o ~ 'vacuum|^pending' ORDER BY 1").split()


def test_optimizer_options_reach_postgres(node):
    asked = {"deleted_threshold": 0.05, "vacuum_min_vector_number": 100, "prevent_unoptimized": True}
    create(node, {"shard_number": 1, "optimizers_config": asked | {"indexing_threshold": 10}})
    wanted = ["autovacuum_vacuum_scale_factor=+0.050000", "autovacuum_vacuum_threshold=+5", "pending_limit=+40"]
    same(options(node), wanted)
    same(upsert(node, range(1500), [1, 1]).status, 200)
    assert node.get(f"{C}/inspect/indexes")["replicas"][0]["indexes"][0]["pending_rows"] < 1400
    same((copy_points(node, C, C).status, options(node)), (200, wanted))
    node.patch(C, {"hnsw_config": {"m": 8}})
    same((graphs(node), options(node)), (["8"], wanted))
    table = node.psql("SELECT table_name FROM qdrant_storage.collection_sizes WHERE name = 'c'")
    node.psql(f"ALTER TABLE qdrant_storage.{table} SET (autovacuum_vacuum_threshold = 7)")
    usual = {"deleted_threshold": 0.2, "vacuum_min_vector_number": 1000, "prevent_unoptimized": False}
    node.patch(C, {"optimizers_config": usual})
    same(options(node), ["autovacuum_vacuum_threshold=7"])
    node.patch(C, {"optimizers_config": {"deleted_threshold": 1, "vacuum_min_vector_number": 2**64 - 1}})
    same(options(node), ["autovacuum_vacuum_scale_factor=+1.000000", "autovacuum_vacuum_threshold=+2147483647"])


def test_only_changed_options_get_warnings(node):
    create(node)
    usual = node.get(C)["config"]
    create(node, {"optimizers_config": usual["optimizer_config"], "wal_config": usual["wal_config"]})
    assert "warnings" not in node.get(C)
    ignored = {
        "optimizers_config": ("default_segment_number", "max_segment_size", "memmap_threshold", "flush_interval_sec"),
        "wal_config": ("wal_capacity_mb", "wal_segments_ahead", "wal_retain_closed"),
    }
    create(node, {section: dict.fromkeys(names, 2) for section, names in ignored.items()})
    named = {warning["message"].split("`")[1] for warning in node.get(C)["warnings"]}
    same(named, {f"{section}.{name}" for section, names in ignored.items() for name in names})


def test_wrong_vectors_get_precise_answers(node):
    create(node, {"sparse_vectors": {}})
    same(node.get(C)["config"]["params"]["sparse_vectors"], {})
    same(upsert(node, [1], [1, 1]).status, 200)
    lookup = {"lookup_from": {"collection": "c", "vector": "none"}}
    for method, path, body, status, text in (
        ("PUT", "points", {"points": [{"id": 1, "vector": []}]}, 422, "must not be empty"),
        ("PUT", "points", {"batch": {"ids": [1, 2], "vectors": [[1, 1], []]}}, 422, "vectors[1]: dense vector must"),
        ("PUT", "points/vectors", {"points": [{"id": 1, "vector": {"": [1, 1], "b": []}}]}, 422, "must not be empty"),
        ("PUT", "vectors/x", {"dense": DOT | {"size": 0}}, 422, "value 0 invalid"),
        ("POST", "points/query", {"query": 9} | lookup, 404, "No point with id 9"),
        ("POST", "points/query", {"query": 1} | lookup, 400, "vector name error: none"),
    ):
        answer = node.request(method, f"{C}/{path}", body)
        assert answer.status == status and text in answer.error, (body, answer)
    code, text = grpc_call(node, "Upsert", NAMED + " points {id {num: 1} vectors {vector {dense {}}}}", "Points")
    assert code == INVALID_ARGUMENT and "must not be empty" in text, text
    same(grpc_call(node, "DeleteVectorName", NAMED + ' vector_name: "none"', "Points")[0], 0)


def search(node, path, seconds):
    return node.request("POST", f"{path}/points/query?timeout={seconds}", {"query": [1, 1]})


def wait_for_a_blocked_statement(node):
    wait_until(lambda: node.psql("SELECT pid FROM pg_locks WHERE NOT granted"), "the first request")


def test_searches_take_turns(node):
    create(node)
    same(upsert(node, [1], [1, 1]).status, 200)
    node.put(OTHER, {"vectors": DOT, "hnsw_config": {"m": 0}})
    with ThreadPoolExecutor(8) as pool:
        with open_transaction(node, "LOCK qdrant.c"):
            stuck = pool.submit(search, node, C, 100)
            wait_for_a_blocked_statement(node)
            same(search(node, OTHER, 1).status, 408)
        same((stuck.result().status, search(node, OTHER, 100).status), (200, 200))
        same(set(pool.map(lambda _: len(node.post(f"{C}/points/scroll", {})["points"]), range(40))), {1})


def test_a_blocked_update_holds_up_only_its_collection(node):
    create(node)
    same(upsert(node, range(20), [1, 1]).status, 200)
    tables = node.psql("SELECT 'qdrant_storage.' || table_name FROM qdrant_storage.collection_sizes WHERE name = 'c'")
    locked, free = (int(node.psql(f"SELECT id FROM {table} LIMIT 1")) for table in tables.split())
    with ThreadPoolExecutor() as pool:
        with open_transaction(node, f"LOCK {tables.split()[0]}"):
            stuck = [pool.submit(upsert, node, [locked], [2, 2], timeout=100) for _ in range(2)]
            wait_for_a_blocked_statement(node)
            same(upsert(node, [1], [1, 1], path=OTHER).status, 200)
            same(upsert(node, [free], [2, 2], timeout=1).status, 408)
        same([update.result().status for update in stuck], [200, 200])


def test_indexing_can_be_paused(node):
    create(node, {"optimizers_config": {"max_optimization_threads": 0, "indexing_threshold": 1}})
    same(upsert(node, range(400), [1, 1]).status, 200)
    node.put(f"{C}/vectors/late?wait=true", {"dense": DOT})
    same((graphs(node), node.get(C)["indexed_vectors_count"]), ([], 0))
    same(len(node.post(f"{C}/points/query", {"query": [1, 1]})["points"]), 10)
    node.delete(f"{C}/vectors/late?wait=true")
    for threads, m, built in (("auto", 16, "16"), (0, 8, "16"), (1, 8, "8")):
        node.patch(C, {"optimizers_config": {"max_optimization_threads": threads}, "hnsw_config": {"m": m}})
        same(graphs(node), [built] * 2, threads)


def test_a_build_keeps_to_its_threads(node):
    create(node, {"shard_number": 1})
    node.psql("""CREATE TABLE public.seen (n serial, workers text);
        CREATE FUNCTION see() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
            INSERT INTO public.seen (workers) VALUES (current_setting('max_parallel_maintenance_workers')); END $$;
        CREATE EVENT TRIGGER see ON ddl_command_end WHEN TAG IN ('CREATE INDEX') EXECUTE FUNCTION see()""")
    for m, threads in enumerate((1, 2, 0, 2**64 - 1), 4):
        node.patch(C, {"hnsw_config": {"m": m, "max_indexing_threads": threads}})
        same(graphs(node), [str(m)])
    same(node.psql("DROP EVENT TRIGGER see; SELECT workers FROM seen ORDER BY n").split(), ["0", "1", "3", "3"])


def test_a_node_overwrites_its_collections(cluster, node):
    create(node, LOW_THRESHOLD)
    same((upsert(node, range(400), [1, 1]).status, node.get(C)["indexed_vectors_count"]), (200, 400))
    snapshot = node.post(f"{OTHER}/snapshots")["name"]
    overwrite = {
        f"storage.optimizers_overwrite.{key}": 0
        for key in ("indexing_threshold_kb", "deleted_threshold", "max_optimization_threads")
    }
    node.settings, node.launcher = cluster.settings | overwrite, ["env", "QDRANT_NUM_CPUS=1"]
    node.stop().start("--collection-snapshot", f"snapshots/other/{snapshot}:copy")
    same(node.request("POST", "/collections/copy/points/count", {}).body.keys(), {"result", "status", "time"})
    node.patch(C, {"hnsw_config": {"m": 8}})
    info = node.get(C)
    same((graphs(node), info["indexed_vectors_count"]), (["16"] * 2, 0))
    same(info["config"]["optimizer_config"]["indexing_threshold"], 1)
    same(node.get("/telemetry?details_level=1")["search_pool"]["high_cpu_threads"], 1)
    same(node.psql("SHOW max_parallel_maintenance_workers"), "0")
    assert "autovacuum_vacuum_threshold=+0" in options(node)
    node.settings = cluster.settings
    node.restart()
    same(options(node), [])
    same((graphs(node), node.get(C)["indexed_vectors_count"]), (["8"] * 2, 400))
    assert "is ignored" not in node.log()
