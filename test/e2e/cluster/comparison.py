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

import tap
from peers import PATIENCE, REPO, Cluster, open_transaction, wait_until
from replicated import Replicated
from tap import same

UUID = "ffffffff-ffff-ffff-ffff-ffffffffffff"
IDS = [*range(0, 4400, 2), 2**64 - 1, UUID]  # three pages
DAMAGED = [0, 7, 2046, 2048, 3000, UUID]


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


def repair(keep):
    page = (REPO / "docs/cluster/comparing-replicas.md").read_text()
    script = re.findall(r"```sh\n(.*?)```", page, re.DOTALL)[-1].replace("http://a:6333", a.url)
    damaged = " ".join(str(peer.id) for peer in peers if peer.id != keep)
    environment = os.environ | {"shard": "0", "keep": str(keep), "damaged": damaged, "no_proxy": "*"}
    command = ["bash", "-c", script]
    return subprocess.run(command, env=environment, check=False, capture_output=True, text=True, timeout=PATIENCE)


@contextlib.contextmanager
def writers():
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


def equal_replicas():
    shard = compare(a, docs)
    same((shard["status"], shard["differing_points"], shard["leader"]), ("equal", 0, docs.roles()[0].id))
    same(by_peer(shard, "points"), {peer.id: len(IDS) for peer in peers})
    same(len(set(by_peer(shard, "digest").values())), 1)
    same(compare(b, docs), shard)


def bad_requests():
    for query, status in {"shard_id=1": 404, f"shard_id={2**32}": 404, "shard_id=x": 400, "limit=10001": 422}.items():
        same(a.request("GET", f"{docs.path}/inspect/replicas?{query}").status, status, query)
    same(a.request("GET", "/collections/none/inspect/replicas").status, 404)
    with open_transaction(b, f"LOCK {docs.table()}"):
        same(a.request("GET", f"{docs.path}/inspect/replicas?timeout=1").status, 408)


def held_update():
    leader, follower, _ = docs.roles()
    with ThreadPoolExecutor() as pool, open_transaction(follower, f"LOCK {docs.table()} IN SHARE MODE"):
        update = pool.submit(upsert, leader, docs, [5])
        wait_until(lambda: leader.psql(f"SELECT id FROM {docs.table()} WHERE id = '5'"), "the leader's commit")
        shard = compare(a, docs)
    update.result()
    same((shard["status"], named(shard), shard["unsettled_ids"]), ("incomplete", [], [5]))
    docs.wait_until_equal()


def damaged_leader():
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


def beside_writers():
    operations = set()
    with writers():
        while len(operations) < 15:
            shard = compare(random.choice(peers), docs)
            same(named(shard), DAMAGED)
            operations.add(by_peer(shard, "operation")[a.id])


def repaired_from_the_minority():
    """The replica that would lead next is damaged too."""
    keep, heir = sorted(docs.roles()[1:], key=lambda peer: peer.id)
    heir.psql(f"DELETE FROM {docs.table()} WHERE id < '3000'")
    shard = compare(a, docs)
    assert shard["differing_points"] > 1500 and len(named(shard)) == 100, shard["differing_points"]
    assert "Peer 1 does not exist" in repair(1).stdout
    done = repair(keep.id)
    same(done.returncode, 0, done.stdout + done.stderr)
    docs.wait_until_equal()
    wait_until(lambda: not any(metric(peer, docs) for peer in peers), "the end of the alert")
    same(by_peer(compare(a, docs), "digest"), {peer.id: by_peer(shard, "digest")[keep.id] for peer in peers})


def kinds_of_vectors():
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


def several_shards():
    spread = Replicated(peers, "spread", shard_number=3, replication_factor=2)
    upsert(a, spread, range(60))
    for shard in (0, 2):
        spread.roles(shard)[1].psql(f"DELETE FROM {spread.table(shard)}")
    result = a.get(f"{spread.path}/inspect/replicas?limit=3")
    found = [(shard["status"], len(named(shard))) for shard in result["shards"]]
    same((result["status"], found), ("different", [("different", 3), ("equal", 0), ("different", 0)]))
    same(compare(a, spread, "shard_id=1")["status"], "equal")
    spread.drop()


def in_the_background():
    leader, follower, _ = docs.roles()
    follower.psql(f"DELETE FROM {docs.table()} WHERE id = '10'")
    leader.settings["cluster.compare_replicas_sec"] = 1
    leader.restart()
    wait_until(lambda: metric(leader, docs) == 1, "the metric")
    wait_until(lambda: "the replicas of shard 0 differ in 1 points" in leader.log(), "the log")


def older_peer():
    old = cluster.peer(bootstrap=a)
    old.program = os.path.abspath(os.environ["VECEXTD_BEFORE"])
    shard = compare(a, Replicated([*peers, old.start()], "mixed"))
    assert shard["status"] == "incomplete" and "older version" in by_peer(shard, "error")[old.id], shard


def dead_peer():
    leader, damaged, other = docs.roles()
    damaged.kill()
    shard = compare(leader, docs)
    same((shard["status"], metric(leader, docs)), ("incomplete", 1))
    same([peer for peer, error in by_peer(shard, "error").items() if error], [damaged.id])
    other.psql(f"DELETE FROM {docs.table()} WHERE id = '12'")
    same(named(compare(leader, docs)), [12])


def single_node():
    node = cluster.single({"service.api_key": "all", "service.read_only_api_key": "read"}).start()
    node.put(docs.path, {"vectors": {"v": {"size": 2, "distance": "Dot"}}})
    upsert(node, docs, range(3))
    shard = compare(node, docs)
    same((shard["status"], list(by_peer(shard, "points").values())), ("equal", [3]))
    same(node.request("GET", f"{docs.path}/inspect/replicas", headers={"api-key": "read"}).status, 403)


# No replica is evicted while a case holds a lock.
with Cluster({"cluster.replica_timeout_ms": 60000}) as cluster:
    a, b, c = peers = cluster.start(3)
    docs = Replicated(peers, "docs", hnsw_config={"m": 0})
    upsert(a, docs, IDS)
    cluster.case("equal replicas have one digest, whichever peer is asked", equal_replicas)
    cluster.case("bad parameters and a timeout get errors", bad_requests)
    cluster.case("an update that a follower has yet to commit is no damage", held_update)
    cluster.case("missing, added and changed rows of a leader are named", damaged_leader)
    cluster.case("exactly those are named while clients write", beside_writers)
    cluster.case("the manual's commands repair all from the chosen replica", repaired_from_the_minority)
    cluster.case("every kind of vector is compared", kinds_of_vectors)
    cluster.case("shards share the limit, and one can be chosen", several_shards)
    cluster.case("a leader finds damage without a request", in_the_background)
    if os.environ.get("VECEXTD_BEFORE"):
        cluster.case("an older peer is reported as such", older_peer)
    cluster.case("a dead peer is reported, and its damage is not forgotten", dead_peer)
    cluster.case("a single node answers too, but not to a read-only key", single_node)
tap.finish()
