# read_costs.py: the cost of a read follows its answer, before any VACUUM or ANALYZE, and right after a write.
#
# A read touches about as many buffers at ten times the points.
# One collection grows, so plans that were made for few points are tested too.

import json
import math
import random
import re
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import quote

import pytest
from peers import wait_until
from tap import same

SETTINGS = {
    "postgres.settings.shared_preload_libraries": "vecext,pg_stat_statements",
    "postgres.settings.autovacuum": "off",
}
C = "/collections/c"
HALF = {"must": [{"key": "half", "match": {"value": "1"}}]}
SLICE = {"must": [*HALF["must"], {"slice": {"total": 3, "index": 1}}]}
NEWEST = {"order_by": {"key": "at", "direction": "desc"}, "limit": 50}
UNEMBEDDED = HALF | {"must_not": [{"has_vector": "v"}]}
IMPOSSIBLE = {"min_should": {"conditions": [*HALF["must"], {"has_id": [1]}], "min_count": 3}}
READS = {
    "retrieval": ("/points", {"ids": list(range(50))}),
    "scroll": ("/points/scroll", {"offset": 1000, "limit": 50}),
    "filtered scroll": ("/points/scroll", {"filter": HALF, "offset": 1000, "limit": 50}),
    "scroll without matches": ("/points/scroll", {"filter": {"must": [{"key": "half", "match": {"value": "2"}}]}}),
    "scroll in a range": ("/points/scroll", {"filter": {"must": [{"key": "at", "range": {"gt": 3000}}]}, "limit": 50}),
    "scroll in a slice": ("/points/scroll", {"filter": SLICE, "limit": 50}),
    "scroll with except": ("/points/scroll", {"filter": {"must": [{"key": "half", "match": {"except": ["0", "1"]}}]}}),
    "ordered scroll": ("/points/scroll", NEWEST),
    "next ordered page": ("/points/scroll", NEWEST | {"filter": HALF | {"must_not": [{"has_id": [1, 2]}]}}),
    "scroll among ties": ("/points/scroll", {"order_by": "stars", "limit": 50}),
    "sample": ("/points/query", {"query": {"sample": "random"}, "limit": 100}),
    "ordered scroll in a slice": ("/points/scroll", NEWEST | {"filter": SLICE}),
    "ordered scroll without a vector": ("/points/scroll", NEWEST | {"filter": UNEMBEDDED}),
    "sample without a vector": ("/points/query", {"query": {"sample": "random"}, "filter": UNEMBEDDED}),
    "approximate count": ("/points/count", {"filter": HALF, "exact": False}),
    "facet": ("/facet", {"key": "stars"}),
    "filtered facet": ("/facet", {"key": "stars", "filter": HALF}),
    "collection info": ("", None),
}


def payload(i):
    return {"half": str(i % 2), "stars": i % 5, "at": i * 7919 % 30011 / 4, "pad": "x" * 500}


def load(node, ids):
    for first in range(0, len(ids), 1000):
        points = [{"id": i, "vector": {}, "payload": payload(i)} for i in ids[first : first + 1000]]
        node.put(f"{C}/points?wait=true", {"points": points})


def buffers_of_request(node, path, body):
    """It asks until a statement runs, because a busy machine keeps the counts of a collection's info for a while."""

    def ask():
        node.call("POST" if body else "GET", path, body)
        total = "SELECT sum(shared_blks_hit + shared_blks_read) FROM pg_stat_statements"
        return node.psql(f"{total} WHERE query ~ '^SELECT .*storage.c[0-9]'")

    node.psql("SELECT pg_stat_statements_reset()")
    return int(wait_until(ask, f"a statement for {path}"))


def buffers(node, path, body):
    """The least of two requests, because the first also fills PostgreSQL's catalog caches."""
    counts = []
    for _ in range(2):
        node.post(f"{C}/points/payload?wait=true", {"points": [0], "payload": {"pad": "y"}})
        load(node, [0])
        counts.append(buffers_of_request(node, path, body))
    return min(counts)


def costs_after(node, ids):
    load(node, ids)
    return {name: buffers(node, C + path, body) for name, (path, body) in READS.items()}


def stays_cheap(small, large):
    assert 0 < large <= 2 * small + 30, f"{small} buffers became {large}"


@pytest.fixture(scope="session")
def node(cluster):
    node = cluster.single().start()
    node.psql("CREATE EXTENSION pg_stat_statements")
    node.put(C, {"vectors": {"v": {"size": 2, "distance": "Dot"}}})
    for name, kind in {"half": "keyword", "stars": "integer", "at": "float"}.items():
        node.put(f"{C}/index?wait=true", {"field_name": name, "field_schema": kind})
    return node


@pytest.fixture(scope="session", autouse=True)
def costs(node):
    return [costs_after(node, ids) for ids in (range(5), range(5, 3000), range(3000, 30000))]


@pytest.mark.parametrize("read", READS)
def test_at_most_twice_the_buffers(costs, read):
    _, small, large = costs
    stays_cheap(small[read], large[read])


def test_the_pages_of_a_slice_are_complete(node):
    def scroll(**body):
        return node.post(f"{C}/points/scroll", {"filter": SLICE, "with_payload": False} | body)

    points, offset = [], 0
    while offset is not None:
        page = scroll(offset=offset, limit=300)
        points, offset = points + page["points"], page["next_page_offset"]
    same(points, scroll(limit=30000)["points"])
    same(len(points), node.post(f"{C}/points/count", {"filter": SLICE})["count"])
    newest = sorted((point["id"] for point in points), key=lambda i: -payload(i)["at"])
    same([point["id"] for point in scroll(**NEWEST)["points"]], newest[:50])
    sample = node.post(f"{C}/points/query", {"query": {"sample": "random"}, "filter": SLICE})["points"]
    same(len({point["id"] for point in sample} & set(newest)), 10)


def test_a_short_last_page_of_a_slice_is_read_once(node):
    rare = {"key": "at", "range": {"lt": 5}}
    plain, sliced = ({"filter": {"must": must}, "limit": 50} for must in ([rare], [rare, SLICE["must"][1]]))
    stays_cheap(*(buffers(node, f"{C}/points/scroll", body) for body in (plain, sliced)))


def test_a_page_of_listed_ids_reads_only_those(node):
    """Fusions, MMR and groups fetch their payloads like this. The planner takes the conditions for rare."""
    ids = {"has_id": list(range(1, 30000, 1500))}
    wide = [*HALF["must"], {"key": "stars", "match": {"value": 1}}]
    plain, filtered = ({"filter": {"must": must}, "limit": 20} for must in ([ids], [ids, *wide]))
    same(len(node.post(f"{C}/points/scroll", filtered)["points"]), 20)
    stays_cheap(*(buffers(node, f"{C}/points/scroll", body) for body in (plain, filtered)))


def test_an_impossible_min_should_reads_no_page(node):
    same(node.post(f"{C}/points/count", {"filter": IMPOSSIBLE})["count"], 0)
    same(buffers(node, f"{C}/points/count", {"filter": IMPOSSIBLE}), 0)


def test_pages_and_counts_are_right_also_after_deletions(node):
    newest = sorted(range(1, 30000, 2), key=lambda i: -payload(i)["at"])
    page = node.post(f"{C}/points/scroll", NEWEST | {"filter": HALF | {"must_not": [{"has_id": newest[:20]}]}})
    same([point["id"] for point in page["points"]], newest[20:70])
    node.post(f"{C}/points/payload/delete?wait=true", {"points": [2, 4], "keys": ["stars"]})
    node.post(f"{C}/points/delete?wait=true", {"filter": HALF})
    same(node.post(f"{C}/points/count", {"filter": HALF, "exact": False})["count"], 0)
    same(node.post(f"{C}/facet", {"key": "half"})["hits"], [{"value": "0", "count": 15000}])
    node.restart()  # a slow machine may have kept older counts
    same(node.get(C)["payload_schema"]["stars"]["points"], 14998)


def test_a_start_shortens_the_pending_lists(node):
    node.psql("ALTER INDEX qdrant_storage.c1_s0_p1 RESET (gin_pending_list_limit)")
    node.restart()
    same(node.psql("SELECT reloptions FROM pg_class WHERE relname = 'c1_s0_p1'"), "{gin_pending_list_limit=64}")


def test_m_of_0_with_payload_m_gives_an_index_which_serves_exact_searches(node):
    lots, path = random.Random(1), "/collections/tenants"
    node.put(path, {"vectors": {"size": 576, "distance": "Euclid"}, "hnsw_config": {"m": 0, "payload_m": 16}})
    vectors = [[lots.randrange(100) for _ in range(576)] for _ in range(1500)]
    node.put(f"{path}/points?wait=true", {"batch": {"ids": list(range(1500)), "vectors": vectors}})
    node.psql("SELECT hnsw_merge('qdrant_storage.c2_s0_v1'), hnsw_prewarm('qdrant_storage.c2_s0_v1')")
    query = {"query": vectors[0], "params": {"exact": True}}
    nearest = sorted(range(1500), key=lambda i: sum((a - b) ** 2 for a, b in zip(vectors[0], vectors[i], strict=True)))
    same([point["id"] for point in node.post(f"{path}/points/query", query)["points"]], nearest[:10])
    cost = buffers(node, f"{path}/points/query", query)
    assert cost < 750, f"an exact search of 1,500 points took {cost} buffers"
    query["query"] = {"recommend": {"positive": vectors[:1], "strategy": "sum_scores"}}
    same([point["id"] for point in node.post(f"{path}/points/query", query)["points"]], nearest[:10])
    stays_cheap(cost, buffers(node, f"{path}/points/query", query))


def test_is_null_is_empty_and_has_vector_get_partial_indexes(node):
    path, ids = "/collections/gaps", range(10500)
    name, key = "it's {a} tag", '"it\'s {a} tag"'
    tags = {i: [f"t{i % 7}"] for i in ids} | {8: None, 9: ["t2", None], 10: []}
    bare = {0, 7, 14, 4, 9}
    node.put(path, {"vectors": {"v": {"size": 2, "distance": "Dot"}}, "hnsw_config": {"m": 0}})
    points = [{"id": i, "vector": {} if i in bare else {"v": [i, 1]}, "payload": {name: tags[i]}} for i in ids]
    node.put(f"{path}/points?wait=true", {"points": [p | {"payload": p["payload"] | payload(0)} for p in points]})
    node.put(f"{path}/index?wait=true", {"field_name": key, "field_schema": "keyword"})
    null, empty, vector = {"is_null": {"key": key}}, {"is_empty": {"key": key}}, {"has_vector": "v"}
    cases = [
        ({"must": [null]}, {8, 9}),
        ({"must": [empty]}, {8, 10}),
        ({"must_not": [null, empty]}, set(ids) - {8, 9, 10}),
        ({"must_not": [vector]}, bare),
        ({"must": [vector]}, set(ids) - bare),
        ({"must": [vector, null]}, {8}),
        ({"must": [vector], "must_not": [{"has_id": [0, 5, 12, 99999]}]}, set(ids) - bare - {5, 12}),
    ]

    def check_answers():
        for where, passing in cases:
            same(node.post(f"{path}/points/count", {"filter": where})["count"], len(passing))
            counts = Counter(sorted(tag for i in passing for tag in tags[i] or [] if tag))
            hits = node.post(f"{path}/facet", {"filter": where, "key": key, "limit": 2})["hits"]
            same([(hit["value"], hit["count"]) for hit in hits], counts.most_common(2))
            found = node.post(f"{path}/points/query", {"filter": where, "query": [-1, 0], "using": "v"})["points"]
            same([point["id"] for point in found], sorted(passing - bare)[:10])

    def built():
        return node.psql("SELECT count(*) FROM pg_indexes WHERE indexname ~ '^c3_s0_.*_(null|empty)$'")

    check_answers()
    wait_until(lambda: built() == "3", "the partial indexes")
    check_answers()
    requests = [("points/query", {"filter": {"must": [null]}, "query": [1, 0], "using": "v"})]
    for where, _ in cases:
        requests += [("points/count", {"filter": where}), ("facet", {"filter": where, "key": key})]
    for route, body in requests:
        cost = buffers(node, f"{path}/{route}", body)
        assert cost < 400, f"{route} {body} took {cost} buffers, where the table has about 1,000"
    node.delete(f"{path}/index/{quote(key)}?wait=true")
    same(built(), "1")


def test_their_builds_hold_up_no_change_beside_a_long_statement(node):
    """The read asks for a partial index, whose build would wait for that snapshot."""
    path, sleeper = "/collections/gaps", "FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
    node.put(f"{path}/index?wait=true", {"field_name": "first", "field_schema": "keyword"})
    with ThreadPoolExecutor() as pool:
        sleeping = pool.submit(node.psql, "SELECT pg_sleep(50)")
        wait_until(lambda: node.psql(f"SELECT count(*) {sleeper}") == "1", "the old snapshot")
        for _ in range(10):
            same(node.post(f"{path}/points/count", {"filter": {"must": [{"is_null": {"key": "first"}}]}})["count"], 0)
        node.put(f"{path}/index?wait=true", {"field_name": "second", "field_schema": "keyword"})
        assert not sleeping.done()
        node.psql(f"SELECT pg_cancel_backend(pid) {sleeper}")
    wait_until(lambda: node.psql("SELECT count(*) FROM pg_index WHERE NOT indisvalid") == "0", "no invalid index")


def test_a_large_shard_estimates_facets_unless_they_must_be_exact(node):
    path, size = "/collections/large", 120000
    node.put(path, {"vectors": {}})
    for first in range(0, size, 10000):
        ids = range(first, first + 10000)
        points = [{"id": i, "vector": {}, "payload": {"k": min(i % 7, 2), "pad": "x" * 150}} for i in ids]
        node.put(f"{path}/points?wait=true", {"points": points})
    node.put(f"{path}/index?wait=true", {"field_name": "k", "field_schema": "integer"})
    node.post(f"{path}/points/delete?wait=true", {"points": [i for i in range(size) if i % 7 == 0 and i % 2 == 0]})
    counts = Counter(min(i % 7, 2) for i in range(size) if i % 14).most_common()
    exact, estimated = (node.post(f"{path}/facet", {"key": "k"} | more)["hits"] for more in ({"exact": True}, {}))
    same([(hit["value"], hit["count"]) for hit in exact], counts)
    same(estimated[:2], exact[:2])
    assert 0.8 < estimated[2]["count"] / exact[2]["count"] < 1.2, estimated
    cost = buffers(node, f"{path}/facet", {"key": "k"})
    assert cost < 1000, f"it took {cost} buffers, where the table has about 4,000"


def test_a_count_that_waits_for_a_lock_reads_the_new_table(node):
    """A snapshot's recovery replaces a table in this way."""
    table, count = "qdrant_storage.c1_s0", {"filter": {"must": [{"key": "half", "match": {"value": "0"}}]}}
    same(node.post(f"{C}/points/count", count)["count"], 15000)
    locks = f"SELECT count(*) > 0 FROM pg_locks WHERE relation = '{table}'::regclass AND"
    replacement = f"""SET statement_timeout = '60s'; LOCK {table};
        DO $$ BEGIN WHILE NOT ({locks} NOT granted) LOOP PERFORM pg_sleep(0.01); END LOOP; END $$;
        ALTER TABLE {table} RENAME TO replaced; CREATE TABLE {table} AS TABLE qdrant_storage.replaced LIMIT 7"""
    with ThreadPoolExecutor() as threads:
        done = threads.submit(node.psql, replacement)
        wait_until(lambda: node.psql(f"{locks} mode = 'AccessExclusiveLock'") == "t", "the lock")
        same(node.post(f"{C}/points/count", count)["count"], 7)
        done.result()


GOODS = 6000
GOODS_INDEXES = {"maker": "integer", "name": "keyword", "o[].k": "integer"}


def good(i):
    fields = {"maker": i, "name": f"n{i}", "o": [{"k": i}], "doc": i // 50, "user": "ann" if i % 20 else "bob"}
    return {"id": i, "vector": [math.sin(i), i / 10], "payload": fields | {"agent": "chat"}}


def collect_goods(node, path):
    by_graph = {"optimizers_config": {"indexing_threshold": 1}, "hnsw_config": {"full_scan_threshold": 10}}
    node.put(path, {"vectors": {"size": 2, "distance": "Euclid"}} | by_graph)
    node.put(f"{path}/points?wait=true", {"points": [good(i) for i in range(GOODS)]})
    for name, kind in GOODS_INDEXES.items():
        node.put(f"{path}/index?wait=true", {"field_name": name, "field_schema": kind})
    wait_until(lambda: node.get(path)["indexed_vectors_count"] >= GOODS, "the index")
    # On a busy machine, the worker leaves rows pending for a while, and a search checks them all.
    node.psql("SELECT hnsw_merge(c.oid) FROM pg_class c JOIN pg_am a ON a.oid = relam WHERE amname = 'hnsw'")


def attach_goods(node, path):
    """`name` and `doc` are columns, and the other keys are in `rest`."""
    node.psql(f"""CREATE TABLE public.attached AS
        SELECT i AS id, ARRAY[sin(i), i / 10.0]::vector(2) AS v, 'n' || i AS name, i / 50 AS doc,
            jsonb_build_object('maker', i, 'o', jsonb_build_array(jsonb_build_object('k', i)), 'agent', 'chat',
                'user', CASE i % 20 WHEN 0 THEN 'bob' ELSE 'ann' END) AS rest
        FROM generate_series(0, {GOODS - 1}) i;
        ALTER TABLE attached ADD PRIMARY KEY (id); CREATE INDEX ON attached (name);
        CREATE INDEX ON attached USING gin (rest payload_integer_ops (path = 'maker'));
        CREATE INDEX ON attached USING gin (rest payload_integer_ops (path = 'o[].k'));
        CREATE INDEX ON attached USING hnsw (v vector_l2_ops); ANALYZE attached; GRANT SELECT ON attached TO qdrant_api;
        SELECT qdrant_admin.attach_table('attached', payload_column => 'rest')""")
    wait_until(lambda: node.get(f"{path}/exists")["exists"], "the attachment")


@pytest.fixture(scope="session", params=["collection", "attached"])
def goods(node, request):
    path = f"/collections/{request.param}"
    (attach_goods if request.param == "attached" else collect_goods)(node, path)
    return path


def objects_in(tree):
    if isinstance(tree, dict):
        yield tree
    if isinstance(tree, dict | list):
        for part in tree.values() if isinstance(tree, dict) else tree:
            yield from objects_in(part)


def inspected_search(node, path, where):
    """The ids of the ten points nearest to the origin, and the nodes of the plan that found them."""
    answer = node.post(f"{path}/inspect/query", {"query": [0, 0], "filter": where})
    plan = [part for part in objects_in(answer["spans"]) if "Node Type" in part]
    assert plan, answer
    return [point["id"] for point in answer["points"]], plan


def nearest_goods(ids, count=10):
    return sorted(ids, key=lambda i: math.hypot(*good(i)["vector"]))[:count]


def equals(key, value):
    return {"key": key, "match": {"value": value}}


def nested(where):
    return {"nested": {"key": "o", "filter": where}}


LISTS = {
    "integers": lambda ids: [equals("maker", i) for i in ids],
    "keywords": lambda ids: [equals("name", f"n{i}") for i in ids],
    "ids": lambda ids: [{"has_id": [i]} for i in ids],
    "inner lists": lambda ids: [{"should": [equals("maker", i), equals("name", f"n{i}")]} for i in ids],
    "nested conditions": lambda ids: [nested({"must": [equals("k", i)]}) for i in ids],
    "values inside nested": lambda ids: [nested({"should": [equals("k", i) for i in ids]})],
    "ranges": lambda ids: [{"key": "maker", "range": {"gte": i, "lt": i + 1}} for i in ids],
}


@pytest.mark.parametrize("kind", LISTS)
def test_a_list_of_5000_conditions_becomes_a_few_tests(node, goods, kind):
    for clause, ids in (("should", range(3, 10003, 2)), ("must_not", range(5, 50005, 10))):
        where = {clause: LISTS[kind](ids)}
        passing = [i for i in range(GOODS) if (i in ids) == (clause == "should")]
        found, plan = inspected_search(node, goods, where)
        same(found, nearest_goods(passing))
        parameters = set(re.findall(r"\$\d+", json.dumps(plan)))
        assert 0 < len(parameters) <= 40, f"{clause} has {len(parameters)} parameters"
        if clause == "should":
            same(node.post(f"{goods}/points/count", {"filter": where})["count"], len(passing))


def rows_read(plan):
    scans = [part for part in plan if "Relation Name" in part]
    counters = ("Actual Rows", "Rows Removed by Filter", "Rows Removed by Index Recheck")
    return sum(max(scan.get("Rows Checked", 0), sum(scan.get(name, 0) for name in counters)) for scan in scans)


@pytest.mark.parametrize("kind", LISTS)
def test_a_long_list_with_few_matches_uses_its_index(node, goods, kind):
    found, plan = inspected_search(node, goods, {"should": LISTS[kind](range(GOODS - 20, GOODS + 480))})
    same(found, nearest_goods(range(GOODS - 20, GOODS)))
    assert 0 < rows_read(plan) < GOODS / 2, plan  # a walk gets its head start before so many values are looked up


def test_nested_indexes_serve_a_small_collection(node):
    path, lots = "/collections/offers", random.Random(1)
    node.put(path, {"vectors": {"size": 2, "distance": "Euclid"}})
    for name in ("o[].a", "o[].b"):
        node.put(f"{path}/index?wait=true", {"field_name": name, "field_schema": {"type": "integer", "nested": "o"}})
    offers = [[{"a": lots.randrange(50), "b": lots.randrange(50)} for _ in range(8)] for _ in range(2000)]
    node.put(f"{path}/points?wait=true", {"points": [good(i) | {"payload": {"o": o}} for i, o in enumerate(offers)]})
    found, plan = inspected_search(node, path, {"must": [nested({"must": [equals("a", 7), equals("b", 9)]})]})
    same(found, nearest_goods(i for i, o in enumerate(offers) if {"a": 7, "b": 9} in o))
    assert 0 < rows_read(plan) < 500, plan


SEEN = nearest_goods(range(GOODS), 100)
WIDE_FILTERS = {
    "without the 30 nearest ids": ({"must_not": [{"has_id": SEEN[:30]}]}, lambda i: i not in SEEN[:30]),
    "without the 100 nearest ids": ({"must_not": [{"has_id": SEEN}]}, lambda i: i not in SEEN),
    "without the nearest document": ({"must_not": [equals("doc", 0)]}, lambda i: i >= 50),
    "two keys without an index": ({"must": [equals("user", "ann"), equals("agent", "chat")]}, lambda i: i % 20),
}


@pytest.mark.parametrize("kind", WIDE_FILTERS)
def test_a_filter_that_most_points_pass_scans_no_table(node, goods, kind):
    where, passes = WIDE_FILTERS[kind]
    found, plan = inspected_search(node, goods, where)
    same(found, nearest_goods(filter(passes, range(GOODS))))
    assert 0 < rows_read(plan) < GOODS / 4, f"{rows_read(plan)} rows were read: {plan}"
    assert "exact over table" not in json.dumps(plan), plan
