# storage.py: a single node becomes a cluster, whose tables then meet psql, locks and kill -9.

import contextlib
import http.client
import itertools
import os
import random
import shutil
import signal
import threading

import pytest
import tap
from peers import open_transaction, wait_for_agreement, wait_until

DOT = {"size": 2, "distance": "Dot"}
ROUNDS = int(os.environ.get("VECEXT_TEST_SCALE", "1"))
SCHEMA = """
    SELECT number, name, config, ring,
        (SELECT array_agg(v ORDER BY name) FROM qdrant_storage.vectors v WHERE collection = number),
        (SELECT array_agg(p ORDER BY path) FROM qdrant_storage.payload_indexes p WHERE collection = number),
        (SELECT array_agg(a ORDER BY alias) FROM qdrant_storage.aliases a WHERE collection = number),
        (SELECT array_agg(r ORDER BY shard) FROM qdrant_storage.replicas r WHERE collection = number)
    FROM qdrant_storage.collections ORDER BY number"""


def points(ids):
    return {"points": [{"id": i, "vector": {"v": [i, 1]}, "payload": {"n": i}} for i in ids]}


def create(peer, name, shards=3):
    peer.put(f"/collections/{name}", {"vectors": {"v": DOT}, "shard_number": shards})
    peer.put(f"/collections/{name}/points?wait=true", points(range(60)))


def count(peer, name, **request):
    return peer.post(f"/collections/{name}/points/count", request)["count"]


def exists(peer, name):
    return peer.get(f"/collections/{name}/exists")["exists"]


def index(field, schema="integer"):
    return {"field_name": field, "field_schema": schema}


def switch_alias(peer, name):
    peer.post("/collections/aliases", {"actions": [{"create_alias": {"collection_name": name, "alias_name": "live"}}]})


def wait_for_equal_catalogs(peers):
    wait_for_agreement(peers)
    wait_until(lambda: len({peer.psql(SCHEMA) for peer in peers}) == 1, "equal catalogs")


@pytest.fixture(scope="session")
def peers(cluster):
    first = cluster.single()
    return first, cluster.peer(bootstrap=first), cluster.peer(bootstrap=first)


def test_single_node_becomes_first_peer(a, b, c):
    create(a.start(), "old")
    a.patch("/collections/old", {"params": {"replication_factor": 2}})
    a.put("/collections/old/index?wait=true", index("n"))
    switch_alias(a, "old")
    a.put("/quotas", {"enabled": False, "max_disk_usage_percent": 99})
    a.psql("CREATE VIEW mine AS SELECT id FROM qdrant.old")
    files = "SELECT relname, relfilenode FROM pg_class WHERE relname LIKE 'c1_s%' ORDER BY 1"
    before = a.psql(files)
    a.stop().clustered = True
    a.start()
    for peer in [b.launch(), c.launch()]:
        peer.wait_ready()
    wait_for_equal_catalogs([a, b, c])
    tap.same(a.psql(files), before, "files of tables and indexes")
    b.put("/collections/live/points?wait=true", points(range(30, 90)))
    tap.same(count(c, "live"), 90, "points")
    tap.same(a.psql("SELECT count(*) FROM mine"), "90", "a user's view")
    tap.same(c.get("/collections/old")["payload_schema"]["n"]["points"], 90, "indexed points")
    tap.same(c.get("/quotas")["config"]["max_disk_usage_percent"], 99, "quota")


def test_psql_shows_the_cluster(peers):
    create(peers[0], "it's")
    for peer in peers:
        listed = peer.psql("SELECT peer_id, uri, state, is_local FROM qdrant_cluster.peers").splitlines()
        tap.same(set(listed), {f"{p.id}|{p.uri}|Member|{'t' if p is peer else 'f'}" for p in peers}, "peers")
        told = peer.get("/collections/it's/cluster")
        rows = [f"{s['shard_id']}|{peer.id}|Active|{s['points_count']}" for s in told["local_shards"]]
        rows += [f"{s['shard_id']}|{s['peer_id']}|Active|" for s in told["remote_shards"]]
        of_it = "WHERE collection = 'it''s' ORDER BY 1"
        replicas = peer.psql(f"SELECT shard_id, peer_id, state, points FROM qdrant_cluster.replicas {of_it}")
        tap.same(replicas.splitlines(), sorted(rows), "replicas")
        tap.same(peer.psql(f"SELECT sum(active_replicas) FROM qdrant_cluster.shards {of_it}"), "3", "shards")


def test_no_view_passes_a_part_off_as_the_whole(a, b, c):
    for peer in (a, b, c):
        tap.same(peer.psql('SELECT count(*), count(DISTINCT id) FROM qdrant."it\'s"'), "60|60")
    ids = [int(i) for peer in (a, b, c) for i in peer.psql('SELECT id FROM qdrant_local."it\'s"').split()]
    tap.same(sorted(ids), list(range(60)), "the parts together")
    tap.same(b.psql("SELECT count(v) FROM qdrant.old"), "90")
    tap.same([peer.psql("SELECT count(v) FROM qdrant_local.old") for peer in (a, b)], ["90", "0"], "parts")


def test_refused_changes_leave_nothing(a, b, c):
    b.psql("CREATE TABLE qdrant.taken ()")
    assert "already exists" in c.request("PUT", "/collections/taken", {"vectors": DOT}).error
    a.psql("ALTER TABLE qdrant_storage.c1_s0 ADD v2 integer")
    b.psql("CREATE VIEW part AS SELECT id FROM qdrant_local.old")  # it must not hinder taking the vector back
    assert "already exists" in c.request("PUT", "/collections/old/vectors/w", {"dense": DOT}).error
    wait_for_equal_catalogs([a, b, c])
    a.psql("ALTER TABLE qdrant_storage.c1_s0 DROP v2")
    b.psql("DROP VIEW part")
    for path in ("/collections/old", "/collections/live/vectors/v"):
        assert f"view public.mine in the database of peer {a.id}" in c.request("DELETE", path).error
    long_path = random.Random(0).randbytes(3000).hex()
    assert "6000 bytes" in c.request("PUT", "/collections/old/index", index(long_path)).error
    wait_for_equal_catalogs([a, b, c])
    for peer in (a, b, c):
        assert not exists(peer, "taken")
        tap.same(list(peer.get("/collections/old")["config"]["params"]["vectors"]), ["v"], "vectors")


def test_a_lock_delays_no_other_collection(a, b, c):
    create(a, "locked")
    with open_transaction(b, "TABLE qdrant_local.locked"):
        answer = a.put("/collections/locked/vectors/w?wait=true&timeout=3", {"dense": DOT})
        tap.same(answer["status"], "wait_timeout", "a change that one peer cannot apply")
        tap.same(count(c, "locked", filter={"must": {"has_vector": "v"}}), 60, "points of the old tables")
        a.request("DELETE", "/collections/locked?timeout=1")
        wait_until(lambda: not exists(b, "locked"), "the drop")
        create(b, "free")
        tap.same(count(c, "free"), 60, "points")
        assert b.get("/cluster")["raft_info"]["pending_operations"] > 0
        a.request("PUT", "/collections/locked?timeout=1", {"vectors": {"v": DOT}})
        wait_until(lambda: exists(a, "locked"), "the new collection")
        switch_alias(b, "locked")
        tap.same(b.request("PUT", "/collections/live/points", points([777])).status, 503, "an update by the alias")
    wait_for_equal_catalogs([a, b, c])
    tap.same([count(b, "old"), count(b, "live")], [90, 0], "points")


def test_an_index_build_delays_no_change(a, b, c):
    create(a, "built")
    a.put("/collections/built/points", {"points": [{"id": 100 + i, "vector": {}} for i in range(4000)]})
    with open_transaction(b, "SELECT"):  # CREATE INDEX CONCURRENTLY waits for its snapshot
        tap.same(a.put("/collections/free/index?wait=true", index("n"))["status"], "completed", "a small index")
        a.put("/collections/built/index", index("n"))
        tap.same(a.put("/collections/built/index?wait=true&timeout=2", index("n"))["status"], "wait_timeout", "index")
        tap.same(c.get("/collections/built")["status"], "yellow", "status")
        c.put("/collections/built/vectors/w?wait=true", {"dense": DOT})
        a.put("/collections/built/points?wait=true", points(range(60, 90)))
        tap.same(count(a, "built", filter={"must": {"key": "n", "range": {"gte": 50}}}), 40, "points")
        tap.same(len(a.post("/collections/built/facet", {"key": "n", "limit": 100})["hits"]), 90, "facets")
    wait_until(lambda: c.get("/collections/built")["status"] == "green", "green")
    built = "SELECT count(*), count(payload_field), bool_and(is_valid) FROM qdrant_storage.collection_indexes"
    tap.same(b.psql(f"{built} WHERE name = 'built'"), "4|1|t", "indexes")


def test_an_absent_peer_catches_up(a, b, c):
    c.kill()
    a.delete("/collections/free")
    a.put("/collections/free", {"vectors": {"v": DOT}})
    switch_alias(a, "free")
    a.delete("/collections/built/vectors/v")
    a.put("/collections/built/vectors/v", {"dense": DOT | {"size": 5}})
    a.put("/collections/built/index?wait=true", index("n", "float"))
    wait_for_equal_catalogs([a, b, c.start()])
    tap.same(count(c, "live"), 0, "points of the new collection")
    tap.same([count(c, "built"), count(c, "built", filter={"must": {"has_vector": "v"}})], [4090, 0], "points")
    wait_until(lambda: a.psql("SELECT DISTINCT state FROM qdrant_cluster.replicas") == "Active", "active replicas")


class Client(threading.Thread):
    """Sends request(0), request(1), ... to random peers, and notes which were acknowledged."""

    def __init__(self, peers, request, pause):
        super().__init__(daemon=True)
        self.peers, self.request, self.pause = peers, request, pause
        self.acknowledged, self.done = [], threading.Event()
        self.start()

    def run(self):
        lot = random.Random(1)
        for number in itertools.count():
            with contextlib.suppress(OSError, http.client.HTTPException):
                if lot.choice(self.peers).request(*self.request(number)).status == 200:
                    self.acknowledged.append(number)
            if self.done.wait(self.pause):
                return

    def wait_for_progress(self):
        before = len(self.acknowledged)
        wait_until(lambda: len(self.acknowledged) > before, "an acknowledged request")

    def finish(self):
        self.done.set()
        self.join()


def kill_child(find):
    pid = wait_until(find)
    os.kill(pid, signal.SIGKILL)
    wait_until(lambda: find() not in (None, pid), "a new process")


def kill_all(peers):
    for peer in peers:
        peer.kill()
    for peer in [peer.launch() for peer in peers]:
        peer.wait_ready()


def test_nothing_is_lost_by_kills(peers):
    def batch(number):
        return range(100 + 5 * number, 105 + 5 * number)

    def leader():
        return wait_until(lambda: [p for p in peers if p.get("/cluster")["raft_info"]["role"] == "Leader"])[0]

    create(peers[0], "load")
    writer = Client(peers, lambda n: ("PUT", "/collections/load/points", points(batch(n))), 0.02)
    creator = Client(peers, lambda n: ("PUT", f"/collections/new{n}", {"vectors": DOT}), 0.3)
    lot = random.Random(2)
    faults = [
        lambda: kill_child(leader().etcd_pid),
        lambda: kill_child(lot.choice(peers).postgres_pid),
        lambda: leader().kill().start(),
        lambda: kill_child(lot.choice(peers).etcd_pid),
        lambda: kill_all(peers),
    ]
    try:
        for fault in faults * ROUNDS:
            fault()
            writer.wait_for_progress()
            creator.wait_for_progress()
    finally:
        writer.finish()
        creator.finish()
    wait_for_equal_catalogs(peers)
    everything = {"limit": 1_000_000, "with_vector": True}
    stored = peers[0].post("/collections/load/points/scroll", everything)["points"]
    ids = [point["id"] for point in stored]
    tap.same(stored, points(ids)["points"], "vectors and payloads")
    tap.same({i for number in writer.acknowledged for i in batch(number)} - set(ids), set(), "lost points")
    for peer in peers:
        tap.same(peer.post("/collections/load/points/scroll", everything)["points"], stored, f"points of {peer}")
        tap.same(count(peer, "load"), len(stored), "count")
        tap.same([n for n in creator.acknowledged if not exists(peer, f"new{n}")], [], "lost collections")


def test_a_catalog_of_format_4_is_upgraded(a, b, c):
    a.put("/collections/older", {"vectors": DOT, "shard_number": 3})
    a.put("/collections/older/points?wait=true", {"points": [{"id": i, "vector": [i, 1]} for i in range(100)]})
    c.psql("""SET search_path = qdrant_storage; UPDATE format SET version = 4; ALTER TABLE collections DROP sharding;
        ALTER TABLE placement DROP details; ALTER TABLE shards DROP stamp, DROP is_bare""")
    c.kill().start()
    tap.same(c.psql("TABLE qdrant_storage.format"), "6")
    (own,) = c.get("/collections/older/cluster")["local_shards"]
    move = {"shard_id": own["shard_id"], "from_peer_id": c.id, "to_peer_id": b.id}
    wait_for_agreement([a, b, c])
    c.post("/collections/older/cluster", {"move_shard": move})
    wait_until(lambda: c.psql("SELECT count(*) FROM qdrant_local.older") == "0", "the end of the move")
    tap.same(len(c.post("/collections/older/points/scroll", {"limit": 1000})["points"]), 100)


def test_a_part_does_not_start_as_the_whole(a, b, c):
    c.stop().clustered = False
    tap.same(c.launch().wait_exit(), 1, "exit status of a single node")
    assert "belongs to a peer of a cluster" in c.log()
    c.clustered = True
    shutil.rmtree(c.storage / "postgres")
    tap.same(c.launch().wait_exit(), 1, "exit status without its tables")
    for peer in (a, b):
        tap.same(peer.request("POST", "/collections/load/points/scroll", {}).status, 500, "a read of all shards")
