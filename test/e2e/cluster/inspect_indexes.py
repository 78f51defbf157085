# inspect_indexes.py: .../inspect/indexes, .../inspect/recall and target_recall, on one node and in a cluster.
# VECEXTD_BEFORE names a vecextd without these routes, which then joins the cluster too.

import os
import random
import re
import time

import pytest
import tap
from peers import open_transaction, wait_for_agreement, wait_until
from tokens import signed_token

KEY, READ_KEY = "key-of-managers", "key-of-readers"
POINTS, SIZE = 3000, 80
INDEXED = {"optimizers_config": {"indexing_threshold": 1}, "hnsw_config": {"full_scan_threshold": 10}}
WEAK_GRAPH = {"size": SIZE, "distance": "Euclid", "hnsw_config": {"m": 4, "ef_construct": 8}}
INDEXES, RECALL = "/collections/{}/inspect/indexes", "/collections/{}/inspect/recall"
numbers = random.Random(46)


def dense(size=SIZE):
    return [round(numbers.gauss(0, 1), 3) for _ in range(size)]


def create(peer, name, points=POINTS, **config):
    peer.put(f"/collections/{name}", {"vectors": WEAK_GRAPH} | INDEXED | config)
    if points:
        batch = [{"id": i, "vector": dense(), "payload": {"group": 1}} for i in range(points)]
        peer.put(f"/collections/{name}/points?wait=true", {"points": batch})


def replicas(peer, name, query=""):
    return peer.get(INDEXES.format(name) + query)["replicas"]


def indexes(node, name, query=""):
    """Of the first shard, by kind and name."""
    return {(index["kind"], index["name"]): index for index in replicas(node, name, query)[0]["indexes"]}


def graph(node, name):
    return indexes(node, name)["dense", ""]


def recall(peer, name, **body):
    return [point["recall"] for point in peer.post(RECALL.format(name), body)["recall"]]


def refused(answer, status, text):
    assert answer.status == status and text in answer.error, answer


QUERIES = [[round(source.gauss(0, 1), 3) for _ in range(SIZE)] for source in map(random.Random, range(40))]


def nearest(peer, name, **params):
    """Pairs of a query's number and an id that it found."""
    searches = [{"query": query, "params": params} for query in QUERIES]
    answers = peer.post(f"/collections/{name}/points/query/batch", {"searches": searches})
    return {(number, point["id"]) for number, answer in enumerate(answers) for point in answer["points"]}


def expect_targets_to_hold(peer, name):
    """Returns the exact answer. The margins are those of 400 results."""
    exact = nearest(peer, name, exact=True)
    for params, least, most in (
        ({"target_recall": 1}, 1, 1),
        ({"target_recall": 0.999}, 0.98, 1),
        ({"target_recall": 0.75}, 0.68, 0.95),
        ({"target_recall": 0.999, "hnsw_ef": 10}, 0.98, 1),
        ({"target_recall": 1e-320, "hnsw_ef": 1000}, 0.92, 1),
        ({}, 0.92, 1),
    ):
        found = len(nearest(peer, name, **params) & exact) / len(exact)
        assert least <= found <= most, (params, found)
        assert len(nearest(peer, name, hnsw_ef=10) & exact) < 0.92 * len(exact), f"{params} stayed in the pool"
    return exact


# ---- one node ----


def create_mixed(node):
    small = {"size": 8, "distance": "Dot"}
    vectors = {
        "image": small | {"quantization_config": {"scalar": {"type": "int8"}}},
        "plain": small | {"hnsw_config": {"m": 0}},
        "tokens": small | {"multivector_config": {"comparator": "max_sim"}},
        "unused": small,
    }
    node.put("/collections/mixed", {"vectors": vectors, "sparse_vectors": {"words": {}}} | INDEXED)
    for field, schema in {"città": "keyword", "body": {"type": "text", "scoring": True}}.items():
        node.put("/collections/mixed/index?wait=true", {"field_name": field, "field_schema": schema})
    points = [
        {
            "id": i,
            "vector": {
                "image": dense(8),
                "plain": dense(8),
                "tokens": [dense(8), dense(8)],
                "words": {"indices": [i % 7, 10 + i % 5], "values": [1 + i / 100, 0.5]},
            },
            "payload": {"città": f"c{i % 3}", "body": f"word{i % 9} and more"},
        }
        for i in range(400)
    ]
    node.put("/collections/mixed/points?wait=true", {"points": points})


@pytest.fixture(scope="session")
def node(cluster):
    node = cluster.single({"service.api_key": KEY, "service.read_only_api_key": READ_KEY, "service.jwt_rbac": True})
    return node.start()


def test_every_kind_of_index_is_described(node):
    create_mixed(node)
    found = indexes(node, "mixed")
    tap.same(
        {key: (index["state"], index["method"], index.get("is_searched")) for key, index in found.items()},
        {
            ("dense", "image"): ("ready", "hnsw", True),
            ("dense", "plain"): ("none", None, False),
            ("dense", "unused"): ("ready", "hnsw", True),
            ("multivector", "tokens"): ("ready", "inverted", True),
            ("sparse", "words"): ("ready", "inverted", True),
            ("payload", "città"): ("ready", "gin", None),
            ("payload", "body"): ("ready", "gin", None),
            ("bm25", "body"): ("ready", "inverted", None),
        },
    )
    tap.same(len({frozenset(index.keys() - {"is_searched"}) for index in found.values()}), 1, "sets of keys")
    for key, index in indexes(node, "mixed", "?full=true").items():
        assert found[key]["stats"] is None
        if index["index"]:
            facts = "SELECT pg_get_indexdef(i), pg_relation_size(i) > 0 FROM CAST('{index}' AS regclass) AS i"
            tap.same(node.psql("SET search_path = pg_catalog; " + facts.format(**index)), f"{index['definition']}|t")
        if index["method"] in ("hnsw", "inverted"):
            tap.same(index["stats"]["rows"] + index["stats"]["pending_rows"], 0 if "unused" in key else 400, key)
        else:
            tap.same((index["pending_rows"], index["stats"]), (None, None))


def test_sizes_and_pending_rows_are_those_of_postgresql(node):
    create(node, "c")
    index = graph(node, "c")["index"]
    node.psql(f"SELECT hnsw_merge('{index}')")
    node.put("/collections/c/points?wait=true", {"points": [{"id": POINTS + i, "vector": dense()} for i in range(3)]})
    (replica,) = replicas(node, "c")
    tap.same((replica["points"], replica["state"], replica["error"]), (POINTS + 3, "Active", None))
    tap.same(graph(node, "c")["pending_rows"], 3)
    tap.same(graph(node, "c")["bytes"], int(node.psql(f"SELECT pg_relation_size('{index}')")))
    assert replica["table_bytes"] > POINTS * SIZE * 4


def test_a_collection_may_lack_points_or_vectors_or_be_named_by_an_alias(node):
    create(node, "empty", points=0, shard_number=2)
    tap.same([replica["shard_id"] for replica in replicas(node, "empty")], [0, 1])
    tap.same((graph(node, "empty")["state"], graph(node, "empty")["is_searched"]), ("ready", False))
    tap.same(recall(node, "empty", hnsw_ef=[16]), [None])
    node.put("/collections/bare", {"vectors": {}})
    tap.same(indexes(node, "bare"), {})
    node.post("/collections/aliases", {"actions": [{"create_alias": {"collection_name": "bare", "alias_name": "a"}}]})
    tap.same(replicas(node, "a"), replicas(node, "bare"))


def test_recall_grows_with_ef_and_is_that_of_hnsw_recall(node):
    found = node.post(RECALL.format("c"))
    tap.same([point["hnsw_ef"] for point in found["recall"]], [16, 32, 64, 128, 256])
    tap.same((found["using"], found["sample"], found["limit"]), ("", 20, 10))
    high, low, below_limit = recall(node, "c", sample=100, hnsw_ef=[1000, 10, 1])
    assert 0.1 < low == below_limit < high - 0.05 and high > 0.9, (low, below_limit, high)
    by_sql = node.psql(f"SELECT hnsw_recall('{graph(node, 'c')['index']}', 100, 10, 10)")
    assert abs(low - float(by_sql)) < 0.03, (low, by_sql)


def test_a_measured_index_shows_its_curve_and_reaches_a_target(node):
    assert graph(node, "c")["recall"] is None
    node.measure_recall("c")
    shown = graph(node, "c")["recall"]
    tap.same((shown["target_recall"], shown["stale"]), (0.95, False))
    tap.same({point["limit"] for point in shown["curve"]}, {1, 10, 100})
    assert shown["hnsw_ef"] > 10 and shown["expected_recall"] > 0.9, shown
    expect_targets_to_hold(node, "c")
    for params, least_ef in (({}, 40), ({"hnsw_ef": 100}, 100), ({"target_recall": 0.9}, 10)):
        trace = node.post("/collections/mixed/inspect/query", {"query": [1] * 8, "using": "image", "params": params})
        tap.same(re.findall(r"'vecext.hnsw_ef': (\d+)", str(trace)), [str(least_ef)])


def test_every_route_takes_a_target(node):
    hard = QUERIES[min(nearest(node, "c", exact=True) - nearest(node, "c", hnsw_ef=10))[0]]
    grouped = {"group_by": "group", "group_size": 10, "limit": 1}

    def answers(params):
        query, search, recommend, discover = (
            example | {"limit": 10, "params": params}
            for example in ({"query": hard}, {"vector": hard}, {"positive": [1]}, {"target": 1})
        )
        requests = [("query", {"prefetch": query, "query": hard})]
        for route, body in {"query": query, "search": search, "recommend": recommend, "discover": discover}.items():
            requests += [(route, body), (f"{route}/batch", {"searches": [body]})]
            requests += [(f"{route}/groups", body | grouped)] if route != "discover" else []
        return [(route, node.request("POST", f"/collections/c/points/{route}", body)) for route, body in requests]

    def ids(params):
        return [(route, sorted(re.findall(r"'id': (\d+)", str(answer.body)))) for route, answer in answers(params)]

    exact = ids({"exact": True})
    assert all(len(found) >= 10 for _, found in exact) and ids({"hnsw_ef": 10}) != exact
    tap.same(ids({"hnsw_ef": 10, "target_recall": 0.99999}), exact)
    for target, status, text in ((0, 422, "value 0 invalid"), (95, 422, "value 95"), ("high", 400, "Format error")):
        for _, answer in answers({"target_recall": target}):
            refused(answer, status, text)
    path, aimed = "/collections/mixed/points/query", {"query": 1, "params": {"target_recall": 0.9}}
    refused(node.request("POST", path, aimed | {"using": "tokens"}), 400, 'multivector "tokens"')
    for using in ("words", "plain"):
        tap.same(len(node.post(path, aimed | {"using": using})["points"]), 10)


def test_strict_mode_bounds_the_effort_and_the_metrics_show_the_shortfall(node):
    aimed = {"prefetch": {"query": 1, "params": {"target_recall": 0.9}}, "query": 1}
    for limits, text in (
        ({"search_allow_exact": False}, "Exact search disabled"),
        ({"search_allow_exact": True, "search_max_hnsw_ef": 16}, "limit of 16"),
    ):
        node.patch("/collections/c", {"strict_mode_config": {"enabled": True} | limits})
        refused(node.request("POST", "/collections/c/points/query", aimed), 400, text)
    tap.same(nearest(node, "c"), nearest(node, "c", hnsw_ef=10))
    found = dict(re.findall(r'collection_(\w+)_recall{id="c",vector=""} (.*)', node.get("/metrics")))
    expected = graph(node, "c")["recall"]["expected_recall"]
    assert expected < 0.92 and abs(float(found["expected"]) - expected) < 1e-6, expected
    tap.same(float(found["target"]), 0.95)
    node.patch("/collections/c", {"strict_mode_config": {"enabled": False}})


def test_recall_of_sparse_quantized_and_multivectors(node):
    tap.same(recall(node, "mixed", using="words", hnsw_ef=[1, 500]), [1, 1])
    for name in ("tokens", "image"):
        assert recall(node, "mixed", using=name, hnsw_ef=[200])[0] > 0.9, name
    tap.same(recall(node, "mixed", using="unused", hnsw_ef=[16]), [None])


def test_bad_requests_are_refused(node):
    for body, status, text in (
        ({"using": "plain"}, 400, "Vector `plain` has no index"),
        ({"using": "other"}, 400, "other"),
        ({"sample": 0}, 422, "sample"),
        ({"sample": 2**32 + 1}, 422, "sample"),
        ({"limit": 1001}, 422, "limit"),
        ({"hnsw_ef": [16, 1001]}, 422, "hnsw_ef[1]"),
        ({"hnsw_ef": []}, 422, "must have from 1 to 16 values"),
        ({"hnsw_ef": [16] * 17}, 422, "must have from 1 to 16 values"),
        ({"hnsw_ef": 16}, 400, "Format error"),
        ([], 400, "Format error"),
    ):
        refused(node.request("POST", RECALL.format("mixed"), body), status, text)
    refused(node.request("GET", INDEXES.format("mixed") + "?full=maybe"), 400, "query parameters")
    refused(node.request("GET", INDEXES.format("none")), 404, "none")
    refused(node.request("POST", RECALL.format("none")), 404, "none")


def test_health_needs_read_access_and_recall_write_access(node):
    for key, statuses in (
        (None, (401, 401)),
        (READ_KEY, (200, 403)),
        (signed_token(KEY, access=[{"collection": "empty", "access": "r"}]), (200, 403)),
        (signed_token(KEY, access=[{"collection": "empty", "access": "prw"}]), (200, 403)),
        (signed_token(KEY, access=[{"collection": "empty", "access": "rw"}]), (200, 200)),
        (signed_token(KEY, access=[{"collection": "c", "access": "rw"}]), (403, 403)),
    ):
        headers = {"api-key": key} if key else {}
        routes = (("GET", INDEXES), ("POST", RECALL))
        found = tuple(node.request(method, path.format("empty"), None, headers).status for method, path in routes)
        tap.same(found, statuses, key)


def test_strict_mode_applies(node):
    limits = {"max_query_limit": 10, "search_max_hnsw_ef": 64, "max_timeout": 30, "read_rate_limit": 12}
    create(node, "strict", points=20, strict_mode_config={"enabled": True} | limits)
    path, cheap = RECALL.format("strict"), {"sample": 5, "hnsw_ef": [16, 64]}
    refused(node.request("POST", path, cheap | {"limit": 11}), 400, "limit")
    refused(node.request("POST", path, cheap | {"hnsw_ef": [16, 65]}), 400, "hnsw_ef")
    refused(node.request("POST", path + "?timeout=31", cheap), 400, "timeout")
    refused(node.request("GET", INDEXES.format("strict") + "?timeout=31"), 400, "timeout")
    node.post(path, cheap)
    refused(node.request("POST", path, cheap), 429, "rate limit")
    node.patch("/collections/strict", {"strict_mode_config": {"enabled": True, "search_allow_exact": False}})
    refused(node.request("POST", path, cheap), 400, "search_allow_exact")


def test_a_timeout_cancels_the_statement(node):
    with open_transaction(node, f"LOCK TABLE {replicas(node, 'c')[0]['table']}"):
        for method, path in (("GET", INDEXES), ("POST", RECALL)):
            refused(node.request(method, path.format("c") + "?timeout=1"), 408, "timed out after 1s")
        tap.same(node.psql("SELECT count(*) FROM pg_locks WHERE NOT granted"), "0", "statements that still wait")


def test_builds_that_run_and_wait_are_shown_beside_the_old_index(node):
    before = graph(node, "c")
    # A concurrent build waits for older transactions, and the other collection's waits for that build.
    with open_transaction(node, f"LOCK TABLE {replicas(node, 'c')[0]['table']} IN ROW EXCLUSIVE MODE"):
        for name in ("c", "empty"):
            node.patch(f"/collections/{name}", {"vectors": {"": {"hnsw_config": {"m": 5}}}})
        progress = wait_until(lambda: graph(node, "c")["progress"], "the build")
        tap.same(sorted(progress), ["done", "phase", "total"])
        wait_until(lambda: graph(node, "c")["progress"]["phase"] == "waiting for writers before build", "the phase")
        tap.same((graph(node, "c")["state"], graph(node, "c")["definition"]), ("building", before["definition"]))
        tap.same((graph(node, "empty")["state"], graph(node, "empty")["progress"]), ("queued", None))
        assert recall(node, "c", hnsw_ef=[1000])[0] > 0.9
    # No request may fail while the new index takes the place of the old.
    deadline = time.monotonic() + 120
    while indexes(node, "c", "?full=true")["dense", ""]["state"] != "ready":
        assert time.monotonic() < deadline, "the build does not end"
    assert "m='5'" in graph(node, "c")["definition"] and graph(node, "c")["progress"] is None


def test_a_failed_build_is_shown_with_its_error_until_an_update_repeats_it(node):
    create(node, "failing", points=20)
    node.psql(f"CREATE TABLE {graph(node, 'failing')['index']}_next ()")
    node.patch("/collections/failing", {"vectors": {"": {"hnsw_config": {"m": 5}}}})
    wait_until(lambda: graph(node, "failing")["state"] == "failed", "the failure")
    shown = graph(node, "failing")
    assert "is not an index" in shown["error"] and shown["valid"], shown
    node.psql(f"DROP TABLE {graph(node, 'failing')['index']}_next")
    node.patch("/collections/failing", {})
    wait_until(
        lambda: (graph(node, "failing")["state"], graph(node, "failing")["error"]) == ("ready", None), "the second try"
    )


def test_a_missing_and_an_invalid_index_are_shown(node):
    create(node, "damaged", points=1000, shard_number=3)
    first, second, _ = (replica["indexes"][0]["index"] for replica in replicas(node, "damaged"))
    node.psql(f"DROP INDEX {first}")
    node.psql(f"UPDATE pg_index SET indisvalid = false WHERE indexrelid = '{second}'::regclass")
    found = [replica["indexes"][0] for replica in replicas(node, "damaged", "?full=true")]
    wanted = [("missing", None, False), ("invalid", False, False), ("ready", True, True)]
    tap.same([(index["state"], index["valid"], index["is_searched"]) for index in found], wanted)
    refused(node.request("POST", RECALL.format("damaged")), 500, f'shard 0: relation "{first}" does not exist')


# ---- a cluster ----


def places(found):
    return [(replica["shard_id"], replica["peer_id"]) for replica in found]


def test_each_peer_reports_all_replicas(peers):
    create(peers[0], "twice", shard_number=3, replication_factor=2)
    create(peers[0], "once", points=300, shard_number=3)
    owners = {peer.id: peer for peer in peers}
    local = {peer.id: peer.get("/collections/twice/cluster")["local_shards"] for peer in peers}
    wanted = sorted((shard["shard_id"], peer) for peer, shards in local.items() for shard in shards)
    for peer in peers:
        found = replicas(peer, "twice", "?full=true")
        tap.same(places(found), wanted)
        tap.same(sum(replica["points"] for replica in found), 2 * POINTS)
        for replica in found:
            (index,) = replica["indexes"]
            tap.same((replica["state"], index["state"], index["is_searched"]), ("Active", "ready", True))
            tap.same(index["stats"]["rows"] + index["stats"]["pending_rows"], replica["points"])
            tap.same(
                owners[replica["peer_id"]].psql(f"SELECT count(*) FROM {replica['table']}"), str(replica["points"])
            )
        measured = peer.post(RECALL.format("twice"), {"hnsw_ef": [500]})
        tap.same(places(measured["replicas"]), wanted)
        each = [replica["recall"][0] for replica in measured["replicas"]]
        assert 0.9 < min(each) - 1e-9 <= measured["recall"][0]["recall"] <= max(each) + 1e-9, measured


def test_a_target_reaches_remote_shards_from_rest_and_sql(peers):
    create(peers[0], "remote", shard_number=1)
    (replica,) = replicas(peers[0], "remote")
    next(peer for peer in peers if peer.id == replica["peer_id"]).measure_recall("remote")
    other = next(peer for peer in peers if peer.id != replica["peer_id"])
    assert graph(other, "remote")["recall"]["curve"]
    exact = expect_targets_to_hold(other, "remote")
    search = "SELECT {}, id FROM qdrant.remote ORDER BY vector <-> '{}' LIMIT 10;"
    searches = "".join(search.format(number, query) for number, query in enumerate(QUERIES))
    for settings, least, most in (
        ("SET hnsw.ef_search = 10; SET hnsw.raise_ef_search = on;", 0.92, 1),
        ("SET hnsw.ef_search = 10; SET hnsw.target_recall = 0.999;", 0.98, 1),
        ("SET hnsw.ef_search = 10;", 0.1, 0.92),
    ):
        found = {tuple(map(int, row.split("|"))) for row in other.psql(settings + searches).split()}
        assert least <= len(found & exact) / len(exact) <= most, (settings, len(found & exact))
    refused(other.request("POST", "/collections/remote/rows?target_recall=nan"), 400, "`nan`")


def expect_errors_of(peer, found, text):
    assert any(replica["peer_id"] == peer.id for replica in found), found
    for replica in found:
        if replica["peer_id"] == peer.id:
            assert text in replica["error"] and replica["points"] is None, replica
        else:
            assert replica["error"] is None and replica["points"] is not None, replica


def test_a_late_peer_leaves_the_other_reports_intact(peers):
    table = next(replica["table"] for replica in replicas(peers[0], "twice") if replica["peer_id"] == peers[1].id)
    with open_transaction(peers[1], f"LOCK TABLE {table}"):
        expect_errors_of(peers[1], replicas(peers[0], "twice", "?timeout=3"), "timed out after 3s")
        wait_until(lambda: peers[1].psql("SELECT count(*) FROM pg_locks WHERE NOT granted") == "0", "the cancellation")


@pytest.mark.only_if(os.environ.get("VECEXTD_BEFORE"))
def test_so_does_an_older_peer(cluster, peers):
    old = cluster.peer(bootstrap=peers[0])
    old.program = os.path.abspath(os.environ["VECEXTD_BEFORE"])
    wait_for_agreement([*peers, old.start()])
    create(peers[0], "everywhere", points=20, shard_number=1, replication_factor=4)
    expect_errors_of(old, replicas(peers[0], "everywhere"), "it does not serve /vecext.peer.Shards/Inspect yet")
    tap.same(recall(peers[0], "everywhere", hnsw_ef=[64]), [1])


def test_so_does_a_dead_peer_but_recall_needs_every_shard(peers):
    dead = peers[2].kill()
    found = replicas(peers[0], "twice")
    tap.same(len(found), 6)
    expect_errors_of(dead, found, f"Peer {dead.id}")
    assert recall(peers[0], "twice", hnsw_ef=[500])[0] > 0.9
    refused(peers[0].request("POST", RECALL.format("once")), 500, f"Peer {dead.id}")
