# comparison.py: inspect/replicas finds what is changed in a replica's table, and nothing else.
# The repair runs as docs/cluster/comparing-replicas.md prints it.
# VECEXTD_BEFORE names a vecextd without the comparison, which then joins the cluster too.

import contextlib
import os
import random
import re
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from peers import PATIENCE, REPO, open_transaction, wait_until
from replicated import Replicated
from tap import same

UUID = "ffffffff-ffff-ffff-ffff-ffffffffffff"
IDS = [*range(0, 4400, 2), 2**64 - 1, UUID]  # three pages
DAMAGED = [0, 7, 2046, 2048, 3000, UUID]
SETTINGS = {"cluster.replica_timeout_ms": 60000}  # no replica is evicted while a case holds a lock


def upsert(peer, collection, ids):
    points = [{"id": each, "vector": {"v": [1, 2]}, "payload": {"n": 1}} for each in ids]
    peer.put(f"{collection.path}/points?wait=true", {"points": points})


def compare(peer, collection, query=""):
    result = peer.get(f"{collection.path}/inspect/replicas?{query}")
    (shard,) = result["shards"]
    same(result["status"], shard["status"])
    return shard


def named(shard):
    return [difference["id"] for difference in shard["differences"]]


def by_peer(shard, field):
    return {replica["peer_id"]: replica[field] for replica in shard["replicas"]}


def metric(peer, collection):
    return int(re.search(rf'collection_differing_points{{id="{collection}"}} (\d+)', peer.get("/metrics"))[1])


def repair(peers, a, keep):
    page = (REPO / "docs/cluster/comparing-replicas.md").read_text()
    script = re.findall(r"```sh\n(.*?)```", page, re.DOTALL)[-1].replace("http://a:6333", a.url)
    damaged = " ".join(str(peer.id) for peer in peers if peer.id != keep)
    environment = os.environ | {"shard": "0", "keep": str(keep), "damaged": damaged, "no_proxy": "*"}
    command = ["bash", "-c", script]
    return subprocess.run(command, env=environment, check=False, capture_output=True, text=True, timeout=PATIENCE)


@contextlib.contextmanager
def writers(peers, docs):
    """They add, change and delete the same few points, on every page."""
    stop = threading.Event()

    def write(peer):
        while not stop.is_set():
            ids = random.sample(range(101, 4400, 200), 5)
            upsert(peer, docs, ids)
            peer.post(f"{docs.path}/points/delete?wait=true", {"points": ids[:3]})

    with ThreadPoolExecutor() as pool:
        running = [pool.submit(write, peer) for peer in peers]
        try:
            yield
        finally:
            stop.set()
        for writer in running:
            writer.result()


@pytest.fixture(scope="session", autouse=True)
def docs(peers):
    docs = Replicated(peers, "docs", hnsw_config={"m": 0})
    upsert(peers[0], docs, IDS)
    return docs


def test_equal_replicas_have_one_digest_whichever_peer_is_asked(peers, a, b, docs):
    shard = compare(a, docs)
    same((shard["status"], shard["differing_points"], shard["leader"]), ("equal", 0, docs.roles()[0].id))
    same(by_peer(shard, "points"), {peer.id: len(IDS) for peer in peers})
    same(len(set(by_peer(shard, "digest").values())), 1)
    same(compare(b, docs), shard)


def test_bad_parameters_and_a_timeout_get_errors(a, b, docs):
    for query, status in {"shard_id=1": 404, f"shard_id={2**32}": 404, "shard_id=x": 400, "limit=10001": 422}.items():
        same(a.request("GET", f"{docs.path}/inspect/replicas?{query}").status, status, query)
    same(a.request("GET", "/collections/none/inspect/replicas").status, 404)
    with open_transaction(b, f"LOCK {docs.table()}"):
        same(a.request("GET", f"{docs.path}/inspect/replicas?timeout=1").status, 408)


def test_an_update_that_a_follower_has_yet_to_commit_is_no_damage(a, docs):
    leader, follower, _ = docs.roles()
    with ThreadPoolExecutor() as pool, open_transaction(follower, f"LOCK {docs.table()} IN SHARE MODE"):
        update = pool.submit(upsert, leader, docs, [5])
        wait_until(lambda: leader.psql(f"SELECT id FROM {docs.table()} WHERE id = '5'"), "the leader's commit")
        shard = compare(a, docs)
    update.result()
    same((shard["status"], named(shard), shard["unsettled_ids"]), ("incomplete", [], [5]))
    docs.wait_until_equal()


def test_missing_added_and_changed_rows_of_a_leader_are_named(docs):
    leader, follower, other = docs.roles()
    leader.psql(f"""
        DELETE FROM {docs.table()} WHERE id IN ('0', '{UUID}');
        INSERT INTO {docs.table()} (id, version) VALUES ('7', 1);
        UPDATE {docs.table()} SET payload = '{{"n": 1.0}}' WHERE id = '2046';
        UPDATE {docs.table()} SET v1 = '[1,2.0000002]' WHERE id = '2048';
        UPDATE {docs.table()} SET version = 99999 WHERE id = '3000'""")
    shard = compare(follower, docs)
    same((shard["status"], named(shard), metric(follower, docs)), ("different", DAMAGED, len(DAMAGED)))
    same([peer for peer, digest in shard["differences"][0]["digests"].items() if not digest], [str(leader.id)])
    digests = by_peer(shard, "digest")
    assert digests[leader.id] != digests[follower.id] == digests[other.id], digests
    shard = compare(other, docs, "limit=2")
    same((named(shard), shard["differing_points"]), (DAMAGED[:2], len(DAMAGED)))


def test_exactly_those_are_named_while_clients_write(peers, a, docs):
    operations = set()
    with writers(peers, docs):
        while len(operations) < 15:
            shard = compare(random.choice(peers), docs)
            same(named(shard), DAMAGED)
            operations.add(by_peer(shard, "operation")[a.id])


def test_the_manuals_commands_repair_all_from_the_chosen_replica(peers, a, docs):
    """The replica that would lead next is damaged too."""
    keep, heir = sorted(docs.roles()[1:], key=lambda peer: peer.id)
    heir.psql(f"DELETE FROM {docs.table()} WHERE id < '3000'")
    shard = compare(a, docs)
    assert shard["differing_points"] > 1500 and len(named(shard)) == 100, shard["differing_points"]
    assert "Peer 1 does not exist" in repair(peers, a, 1).stdout
    done = repair(peers, a, keep.id)
    same(done.returncode, 0, done.stdout + done.stderr)
    docs.wait_until_equal()
    wait_until(lambda: not any(metric(peer, docs) for peer in peers), "the end of the alert")
    same(by_peer(compare(a, docs), "digest"), {peer.id: by_peer(shard, "digest")[keep.id] for peer in peers})


def test_every_kind_of_vector_is_compared(peers, a, b):
    plain = {"size": 2, "distance": "Dot"}
    vectors = {
        "half": plain | {"datatype": "float16"},
        "bytes": plain | {"datatype": "uint8"},
        "multi": plain | {"multivector_config": {"comparator": "max_sim"}},
        "wide": plain | {"size": 20000},
    }
    kinds = Replicated(peers, "kinds", vectors=vectors, sparse_vectors={"sparse": {}})
    same(compare(a, kinds)["status"], "equal")

    def point(n):
        dense = {"half": [1, n], "bytes": [1, n], "multi": [[1, n]], "wide": [1] * 19999 + [n]}
        return {"id": n, "vector": dense | {"sparse": {"indices": [n], "values": [1]}}}

    a.put(f"{kinds.path}/points?wait=true", {"points": [*map(point, range(6)), {"id": 6, "vector": {}}]})
    for n in range(1, 6):
        b.psql(f"UPDATE {kinds.table()} SET v{n} = (SELECT v{n} FROM {kinds.table()} WHERE id = '0') WHERE id = '{n}'")
    same(named(compare(a, kinds)), [1, 2, 3, 4, 5])
    kinds.drop()


def test_shards_share_the_limit_and_one_can_be_chosen(peers, a):
    spread = Replicated(peers, "spread", shard_number=3, replication_factor=2)
    upsert(a, spread, range(60))
    for shard in (0, 2):
        spread.roles(shard)[1].psql(f"DELETE FROM {spread.table(shard)}")
    result = a.get(f"{spread.path}/inspect/replicas?limit=3")
    found = [(shard["status"], len(named(shard))) for shard in result["shards"]]
    same((result["status"], found), ("different", [("different", 3), ("equal", 0), ("different", 0)]))
    same(compare(a, spread, "shard_id=1")["status"], "equal")
    spread.drop()


def test_a_leader_finds_damage_without_a_request(docs):
    leader, follower, _ = docs.roles()
    follower.psql(f"DELETE FROM {docs.table()} WHERE id = '10'")
    leader.settings["cluster.compare_replicas_sec"] = 1
    leader.restart()
    wait_until(lambda: metric(leader, docs) == 1, "the metric")
    wait_until(lambda: "the replicas of shard 0 differ in 1 points" in leader.log(), "the log")


@pytest.mark.only_if(os.environ.get("VECEXTD_BEFORE"))
def test_an_older_peer_is_reported_as_such(cluster, peers, a):
    old = cluster.peer(bootstrap=a)
    old.program = os.path.abspath(os.environ["VECEXTD_BEFORE"])
    shard = compare(a, Replicated([*peers, old.start()], "mixed"))
    assert shard["status"] == "incomplete" and "older version" in by_peer(shard, "error")[old.id], shard


def test_a_dead_peer_is_reported_and_its_damage_is_not_forgotten(docs):
    leader, damaged, other = docs.roles()
    damaged.kill()
    shard = compare(leader, docs)
    same((shard["status"], metric(leader, docs)), ("incomplete", 1))
    same([peer for peer, error in by_peer(shard, "error").items() if error], [damaged.id])
    other.psql(f"DELETE FROM {docs.table()} WHERE id = '12'")
    same(named(compare(leader, docs)), [12])


def test_a_single_node_answers_too_but_not_to_a_read_only_key(cluster, docs):
    node = cluster.single({"service.api_key": "all", "service.read_only_api_key": "read"}).start()
    node.put(docs.path, {"vectors": {"v": {"size": 2, "distance": "Dot"}}})
    upsert(node, docs, range(3))
    shard = compare(node, docs)
    same((shard["status"], list(by_peer(shard, "points").values())), ("equal", [3]))
    same(node.request("GET", f"{docs.path}/inspect/replicas", headers={"api-key": "read"}).status, 403)
