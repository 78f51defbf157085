# api.py: the cluster's routes on three peers, first with all of them, then with one dead, then
# without a majority. Every REST answer is also checked against test/e2e/schema.
#
# The peers share their metadata. Nothing waits between a change and the look at it:
# it must hold when the call returns.

import json
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from urllib.parse import quote

import pytest
import schema
from grpc_call import grpc_call
from peers import Peer, wait_for_agreement, wait_until
from tap import same
from tokens import signed_token

VECTORS = {"vectors": {"size": 2, "distance": "Dot"}}
POINTS = {"points": [{"id": i, "vector": [i, 1], "payload": {"n": i}} for i in range(60)]}
SETTINGS = {"service.api_key": "writer", "service.read_only_api_key": "reader", "service.jwt_rbac": True}
KEYS = "/cluster/metadata/keys"
NOT_FOUND, UNIMPLEMENTED, INTERNAL = 5, 12, 13
CHANGES = [
    ("POST", "/cluster/recover", None),
    ("DELETE", "/cluster/peer/5", None),
    ("PUT", f"{KEYS}/k", 1),
    ("DELETE", f"{KEYS}/k", None),
    ("POST", "/collections/c/cluster", {"drop_replica": {"shard_id": 0, "peer_id": 5}}),
    ("PUT", "/collections/c/shards", {"shard_key": "x"}),
    ("POST", "/collections/c/shards/delete", {"shard_key": "x"}),
    ("POST", "/cluster/rebalance", {}),
    ("DELETE", "/cluster/rebalance", None),
]


def with_schema_check(request):
    def checked(peer, method, path, *arguments, **keywords):
        answer = request(peer, method, path, *arguments, **keywords)
        if isinstance(answer.body, dict) and not path.startswith("/cluster/rebalance"):  # Qdrant lacks that route
            route = schema.route_of(method, path)
            same(schema.response_problems(route, answer.status, "application/json", json.dumps(answer.body)), [], path)
        return answer

    return checked


def refused(answer, status, part):
    assert answer.status == status and part in answer.error, f"{answer}, wanted {status} {part!r}"


def all_see(peers, path, wanted, part=lambda result: result):
    for peer in peers:
        same(part(peer.get(path)), wanted, f"{peer}> {path}")


def metrics(peer):
    lines = (line.rpartition(" ") for line in peer.get("/metrics").splitlines() if not line.startswith("#"))
    return {name: float(value) for name, _, value in lines}


@pytest.fixture(scope="session", autouse=True)
def schema_check():
    Peer.request = with_schema_check(Peer.request)


def test_a_single_node_says_that_it_has_no_cluster(node):
    same(node.get("/cluster"), {"status": "disabled"})
    reads = [("GET", path, None) for path in (KEYS, f"{KEYS}/k", "/cluster/telemetry", "/cluster/rebalance")]
    for request in [*CHANGES, *reads]:
        refused(node.request(*request), 405, "standalone mode")
    same(
        grpc_call(node, "CreateShardKey", 'collection_name: "c" request { shard_key { number: 1 } }'),
        (UNIMPLEMENTED, "Qdrant is running in standalone mode"),
    )
    same(node.put("/collections/c", VECTORS | {"replication_factor": 2}), True)
    same(node.get("/collections/c/cluster")["local_shards"], [{"shard_id": 0, "points_count": 0, "state": "Active"}])
    node.put("/collections/c/points?wait=true", POINTS)
    same(node.post("/collections/c/shards/0/points/count", {"hash_ring_filter": {"expected_shard_id": 0}})["count"], 60)
    same(node.post("/collections/c/shards/0/cleanup?wait=true")["status"], "completed")
    same(set(node.get("/quotas")), {"config", "usage"})
    same(node.get("/telemetry?details_level=2")["cluster"], {"enabled": False})
    same({name: value for name, value in metrics(node).items() if name.startswith("cluster")}, {"cluster_enabled": 0})
    same(node.etcd_pid(), None)
    node.stop()


def test_get_cluster_tells_the_roles(peers):
    views = {peer.id: peer.get("/cluster") for peer in peers}
    for peer, view in views.items():
        same(view["status"], "enabled")
        assert view["raft_info"]["leader"] in views, view
        same(view["raft_info"]["role"], "Leader" if view["raft_info"]["leader"] == peer else "Follower")
        same(view["consensus_thread_status"]["consensus_thread_status"], "working")
    all_see(peers, "/readyz", "all shards are ready")


def test_a_collection_gets_one_shard_on_each_peer(peers):
    same(peers[1].put("/collections/c", VECTORS), True)
    peers[2].put("/collections/c/points?wait=true", POINTS)
    infos = {peer.id: peer.get("/collections/c/cluster") for peer in peers}
    owners = {shard["shard_id"]: peer for peer, info in infos.items() for shard in info["local_shards"]}
    same(sorted(owners.values()), sorted(infos), "one shard on each peer")
    same(sum(info["local_shards"][0]["points_count"] for info in infos.values()), 60)
    for peer, info in infos.items():
        remote = [{"shard_id": s, "peer_id": owners[s], "state": "Active"} for s in range(3) if owners[s] != peer]
        same((info["peer_id"], info["shard_count"], info["remote_shards"]), (peer, 3, remote))
    all_see(peers, "/collections/c", 60, lambda info: info["points_count"])
    refused(peers[0].request("GET", "/collections/none/cluster"), 404, "Collection `none` doesn't exist!")


def test_grpc_shows_and_changes_the_same_cluster(a, b, c):
    info = b.get("/collections/c/cluster")
    wanted = f"peer_id: {b.id} shard_count: 3"
    for kind in ("local_shards", "remote_shards"):
        for shard in info[kind]:  # protobuf leaves out 0 and Active
            fields = " ".join(f"{name}: {value}" for name, value in shard.items() if value not in (0, "Active"))
            wanted += f" {kind} {{ {fields} }}"
    same(grpc_call(b, "CollectionClusterInfo", 'collection_name: "c"'), (0, wanted))
    same(grpc_call(b, "CollectionClusterInfo", 'collection_name: "none"')[0], NOT_FOUND)
    same(grpc_call(a, "Create", 'collection_name: "g" timeout: 0'), (0, "result: true"))
    all_see((b, c), "/collections/g/exists", {"exists": True})
    same(grpc_call(c, "Delete", f'collection_name: "g" timeout: {2**64 - 1}'), (0, "result: true"))
    all_see((a, b), "/collections/g/exists", {"exists": False})


def with_raft_info(peers, read):
    """The result of read(), and each peer's state of Raft during it.

    A peer asks etcd for that state from time to time, so it can still change after all peers agree.
    """

    def raft_infos():
        return {peer.id: peer.get("/cluster")["raft_info"] for peer in peers}

    def unchanged_state():
        wait_for_agreement(peers)
        before, result = raft_infos(), read()
        return (result, before) if raft_infos() == before else None

    return wait_until(unchanged_state)


def test_metrics_and_telemetry_agree_with_get_cluster(peers):
    all_metrics, rafts = with_raft_info(peers, lambda: [metrics(peer) for peer in peers])
    for peer, found in zip(peers, all_metrics, strict=True):
        raft = rafts[peer.id]
        wanted = {
            "cluster_enabled": 1,
            "cluster_peers_total": 3,
            "cluster_term": raft["term"],
            f'cluster_commit{{peer_id="{peer.id}"}}': raft["commit"],
            "cluster_pending_operations_total": 0,
            "cluster_voter": 1,
            'cluster_working_state{state="working"}': 1,
            'cluster_working_state{state="stopped"}': 0,
            "cluster_has_leader": 1,
            "collection_active_replicas_min": 1,
        }
        same({name: found[name] for name in wanted}, wanted)
        assert abs(found["cluster_last_update_timestamp_seconds"] - time.time()) < 120, found
        report = peer.get("/telemetry?details_level=10")["cluster"]
        same((report["status"]["peer_id"], report["peers"]), (peer.id, peer.get("/cluster")["peers"]))
    same(sum(metrics(peer)['collection_points{id="c"}'] for peer in peers), 60)


def test_each_level_of_telemetry_adds_to_the_clusters_part(peers):
    a, *others = peers
    a.put(f"{KEYS}/customer", "acme")
    names = {"enabled", "resharding_enabled"}
    for level, added in enumerate(
        ([], ["status", "protocol_level", "metadata"], ["config", "peers"], ["peer_metadata"])
    ):
        names |= set(added)
        report = a.get(f"/telemetry?details_level={level}")["cluster"]
        same(set(report), names, f"level {level}")
    same((report["metadata"], report["config"]["consensus"]["tick_period_ms"]), ({"customer": "acme"}, 100))
    own = report["peer_metadata"][str(a.id)]
    same(report["peer_metadata"], {str(peer.id): own for peer in (a, *others)})
    found = metrics(a)
    same(found["cluster_protocol_level"], report["protocol_level"])
    info = f'peer_id="{a.id}",version="{own["version"]}",protocol_level="{own["protocol_level"]}"'
    same(found[f"cluster_peer_info{{{info}}}"], 1)
    anonymous = a.get("/telemetry?details_level=10&anonymize=true")
    same(set(anonymous["cluster"]), names - {"metadata", "peers", "peer_metadata"})
    for secret in ("acme", a.host, *(str(peer.id) for peer in (a, *others))):
        assert secret not in json.dumps(anonymous), secret
    a.delete(f"{KEYS}/customer")


def reported_points(report):
    """Of each peer, in the collection c."""
    replicas = [replica for shard in report["collections"]["c"]["shards"] for replica in shard["replicas"]]
    return {replica["peer_id"]: replica.get("num_points") for replica in replicas}


def responsive(report):
    peers = report["cluster"]["peers"]
    same([peer["responsive"] for peer in peers.values()], [peer["details"] is not None for peer in peers.values()])
    return {int(peer_id) for peer_id, peer in peers.items() if peer["responsive"]}


def test_cluster_telemetry_joins_what_each_peer_reports(peers):
    points = {peer.id: peer.get("/collections/c/cluster")["local_shards"][0]["points_count"] for peer in peers}
    for asked in peers:
        same(asked.get("/cluster/telemetry")["collections"], {"c": {"id": "c"}})
        report, rafts = with_raft_info(peers, partial(asked.get, "/cluster/telemetry?details_level=3"))
        same((reported_points(report), responsive(report)), (points, set(points)))
        for peer in peers:
            entry, raft = report["cluster"]["peers"][str(peer.id)], rafts[peer.id]
            same((entry["uri"], entry["details"]["version"]), (peer.uri, entry["version"]))
            for name in ("role", "term", "commit", "is_voter"):
                same(entry["details"][name], raft[name], name)
            assert entry["protocol_level"] >= report["cluster"]["protocol_level"], report
    refused(peers[0].request("GET", "/cluster/telemetry?timeout=0"), 422, "timeout")


def test_it_shows_a_token_only_its_collections(a):
    token = signed_token("writer", access=[{"collection": "mine", "access": "r"}])
    a.put("/collections/mine", {"shard_number": 1})
    answer = a.request("GET", "/cluster/telemetry", headers={"api-key": token})
    same(answer.body["result"], {"collections": {"mine": {"id": "mine"}}})
    a.delete("/collections/mine")


def test_it_waits_for_no_postgresql_and_leaves_out_a_frozen_peer(a, b, c):
    b.freeze(b.postgres_pid())
    c.freeze()
    try:
        report = a.get("/cluster/telemetry?details_level=3&timeout=4")
    finally:
        b.thaw()
        c.thaw()
    same(responsive(report), {a.id, b.id})
    same({peer for peer, points in reported_points(report).items() if points is None}, {c.id})
    wait_for_agreement((a, b, c))


def test_a_changed_configuration_holds_on_all_peers(a, b, c):
    c.patch(
        "/collections/c", {"hnsw_config": {"m": 20}, "strict_mode_config": {"enabled": True, "max_query_limit": 70}}
    )
    all_see((a, b), "/collections/c", 20, lambda info: info["config"]["hnsw_config"]["m"])
    refused(a.request("POST", "/collections/c/points/scroll", {"limit": 71}), 400, "71 > 70")


def test_so_do_the_settings_of_qdrant_1_21(a, b, c):
    hnsw = {"indexing_effort": "high", "indexing_algorithm": "hnsw"}
    settings = {"hnsw_config": hnsw, "id_tracker": {"memory": "cold"}, "rescoring_strategy": "by_shard"}
    index = {"type": "text", "tokenizer": "code", "scoring": {"type": "bm25"}, "nested": "o[]"}
    a.put("/collections/recent", {"vectors": {"size": 2, "distance": "Dot", "datatype": "turbo8"}, **settings})
    b.put("/collections/recent/index?wait=true", {"field_name": "o[].t", "field_schema": index})
    c.patch("/collections/recent", {"hnsw_config": {"indexing_effort": "low"}})
    infos = [peer.get("/collections/recent") for peer in (a, b, c)]
    for info in infos:
        same((info["created_at"], info["config"]), (infos[0]["created_at"], infos[0]["config"]))
        same((info["config"]["hnsw_config"]["ef_construct"], info["payload_schema"]["o[].t"]["params"]), (64, index))
    same(a.get("/cluster/settings/shared_indexing"), {"enabled": False, "configured": False})
    a.delete("/collections/recent")


def test_aliases_are_shared(a, b, c):
    a.post("/collections/aliases", {"actions": [{"create_alias": {"collection_name": "c", "alias_name": "x"}}]})
    b.post("/collections/aliases", {"actions": [{"rename_alias": {"old_alias_name": "x", "new_alias_name": "y"}}]})
    all_see((c, a), "/aliases", {"aliases": [{"alias_name": "y", "collection_name": "c"}]})
    same(c.get("/collections/y/cluster"), c.get("/collections/c/cluster"))
    c.post("/collections/aliases", {"actions": [{"delete_alias": {"alias_name": "y"}}]})
    all_see((a, b), "/aliases", {"aliases": []})


def test_payload_indexes_are_shared(a, b, c):
    b.put("/collections/c/index?wait=true", {"field_name": "n", "field_schema": "integer"})
    all_see((a, c), "/collections/c", {"n": {"data_type": "integer", "points": 60}}, lambda i: i["payload_schema"])
    c.delete("/collections/c/index/n?wait=true")
    all_see((a, b), "/collections/c", {}, lambda info: info["payload_schema"])


def test_vector_names_are_shared(a, b, c):
    query = {"query": [1], "using": "extra", "limit": 60}
    a.put("/collections/c/vectors/extra", {"dense": {"size": 1, "distance": "Dot"}})
    b.put(
        "/collections/c/points/vectors?wait=true", {"points": [{"id": i, "vector": {"extra": [-i]}} for i in range(30)]}
    )
    same([hit["id"] for hit in c.post("/collections/c/points/query", query)["points"]], list(range(30)))
    c.delete("/collections/c/vectors/extra")
    for peer in (a, b):
        refused(peer.request("POST", "/collections/c/points/query", query), 400, "extra")


def test_metadata_keys_are_shared_and_bounded(a, b, c):
    values = {"owner": "ops", "a/b 'ü\"\0": {"n": [2**64 - 1, 1.5, None, "\0"]}, "large": "x" * (2**20 - 2)}
    for key, value in values.items():
        same(a.put(f"{KEYS}/{quote(key, safe='')}?wait=true", value), True)
        all_see((b, c), f"{KEYS}/{quote(key, safe='')}", value)
    refused(a.request("PUT", f"{KEYS}/k", "x" * 2**20), 400, "at most 1048576 bytes")
    refused(a.request("PUT", f"{KEYS}/k", b"ops"), 400, "Format error in JSON body")
    refused(a.request("PUT", f"{KEYS}/%FF", 1), 422, "%FF invalid, must be UTF-8")
    refused(a.request("PUT", f"{KEYS}/{'k' * 1025}", 1), 422, "at most 1024")
    same(b.post("/cluster/recover"), True)
    all_see((b, c), KEYS, sorted(values))
    b.delete(f"{KEYS}/large")
    c.put(f"{KEYS}/owner", b"null")
    all_see((a, b), KEYS, sorted(values)[:1])
    same((a.get(f"{KEYS}/owner"), a.delete(f"{KEYS}/owner")), (None, True))


def test_quotas_are_shared_and_show_each_peers_usage(peers):
    config = {
        "enabled": False,
        "max_resident_memory_percent": 99,
        "max_disk_usage_percent": 98,
        "release_margin_percent": 3,
    }
    peers[2].put("/quotas", config)
    all_see(peers, "/quotas", config, lambda result: result["config"])
    all_see(peers, "/quotas", {str(peer.id) for peer in peers}, lambda result: set(result["peers"]))


def test_one_of_six_concurrent_creations_wins(peers):
    def create(size):
        return peers[size % 3].request("PUT", "/collections/race", {"vectors": {"size": size, "distance": "Dot"}})

    with ThreadPoolExecutor(6) as pool:
        statuses = [answer.status for answer in pool.map(create, range(1, 7))]
    same(sorted(statuses), [200] + [409] * 5)
    all_see(peers, "/collections/race", statuses.index(200) + 1, lambda i: i["config"]["params"]["vectors"]["size"])
    same([peer.delete("/collections/race") for peer in peers], [True, False, False])


def test_a_disabled_feature_is_refused_by_name(a):
    refused(a.request("POST", "/collections/c/cluster", {"start_resharding": {"direction": "up"}}), 400, "esharding")


def test_a_read_only_key_changes_nothing(peers):
    for peer in peers:
        for path in ("/cluster", KEYS, "/cluster/rebalance", "/collections/c/cluster"):
            same(peer.request("GET", path, headers={}).status, 401, path)
            same(peer.request("GET", path, headers={"api-key": "reader"}).status, 200, path)
        for method, path, body in CHANGES:
            same(peer.request(method, path, body, {"api-key": "reader"}).status, 403, path)


def test_monitoring_works_beside_a_dead_peer(a, b, c):
    c.kill()
    wait_until(lambda: c.uri in a.get("/cluster")["message_send_failures"], "failures of the link")
    assert a.request("POST", "/collections/c/points/count", {}).status == 500
    same(metrics(a)["cluster_peers_total"], 3)
    same(a.get("/telemetry?details_level=10")["cluster"]["status"]["number_of_peers"], 3)
    same(metrics(a)["cluster_unreachable_peers"], 1)
    same(responsive(a.get("/cluster/telemetry")), {a.id, b.id})
    same(set(a.get("/quotas")["peers"]), {str(a.id), str(b.id)})
    same(len(a.get("/collections/c/cluster")["remote_shards"]), 2)


def test_a_returning_peer_adopts_the_last_of_several_re_creations(a, b, c):
    for size in range(5, 1, -1):
        b.delete("/collections/c")
        a.put("/collections/c", {"vectors": {"size": size, "distance": "Dot"}})
        same(b.get("/collections/c/exists"), {"exists": True})
    c.start()
    wait_for_agreement((a, b, c))
    same(c.post("/collections/c/points/count", {}), {"count": 0})
    c.put("/collections/c/points?wait=true", POINTS)
    all_see((a, b, c), "/collections/c", 60, lambda info: info["points_count"])
    wait_until(lambda: not a.get("/cluster")["message_send_failures"], "the link to recover")


def test_a_peer_with_shards_is_removed_only_by_force(a, b, c):
    a.put("/collections/spread", VECTORS)
    same(a.delete("/cluster/peer/5"), True)
    refused(a.request("DELETE", "/cluster/peer/third"), 400, "`third`")
    refused(a.request("DELETE", f"/cluster/peer/{c.id}"), 400, f"Cannot remove peer {c.id} as there are shards on it")
    same(a.delete(f"/cluster/peer/{c.id}?force=true&timeout=60"), True)
    wait_for_agreement((a, b))
    info = a.get("/collections/spread/cluster")
    same((info["shard_count"], [shard["peer_id"] for shard in info["remote_shards"]]), (3, [b.id]))
    same(metrics(a)["collection_active_replicas_min"], 0)
    stopped = {"consensus_thread_status": "stopped"}
    wait_until(lambda: c.get("/cluster")["consensus_thread_status"] == stopped, "the removed peer to say so")
    same(metrics(c)['cluster_working_state{state="stopped"}'], 1)
    same((responsive(a.get("/cluster/telemetry")), responsive(c.get("/cluster/telemetry"))), ({a.id, b.id}, {c.id}))


def test_without_a_majority_changes_end_at_their_timeout(a, b):
    b.kill()
    text = "Waiting for consensus operation commit failed. Timeout set at: 1 seconds"
    alias = {"actions": [{"create_alias": {"collection_name": "c", "alias_name": "x"}}]}
    changes = [
        ("PUT", "n", VECTORS),
        ("PATCH", "c", {"hnsw_config": {"m": 9}}),
        ("DELETE", "c", None),
        ("POST", "aliases", alias),
    ]
    for method, name, body in changes:
        refused(a.request(method, f"/collections/{name}?timeout=1", body), 500, text)
    same(grpc_call(a, "Create", 'collection_name: "n" timeout: 1'), (INTERNAL, f"Service internal error: {text}"))
    same(a.get("/collections/c/exists"), {"exists": True})
    same(a.get("/readyz"), "all shards are ready")
    same(responsive(a.get("/cluster/telemetry")), {a.id})
    wait_until(lambda: metrics(a)["cluster_has_leader"] == 0, "the peer to miss its leader")
