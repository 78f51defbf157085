# snapshots.py: snapshots of peers, and their recovery in a cluster, with shard keys and through crashes.
# The suite snapshots tests the format and single nodes.

import json
import random
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "snapshots"))

import samples
from peers import open_transaction, wait_until
from samples import all_points, same_points
from tap import same
from transfers import file_in, pack, refused, require_no_leftovers, restore, snapshot_of, unpack, upload

SMALL = {"vectors": {"size": 2, "distance": "Euclid"}, "shard_number": 1}
IDS = range(60)
SETTINGS = {"cluster.resharding_enabled": True}


def create(peer, name, mark=None, **config):
    peer.put(f"/collections/{name}?timeout=60", SMALL | config)
    if mark:
        write(peer, name, mark)


def write(peer, name, mark, ids=IDS, **more):
    points = [{"id": i, "vector": [i, 1], "payload": {"mark": mark}} for i in ids]
    peer.put(f"/collections/{name}/points?wait=true", {"points": points} | more)


def marks(peer, name, **more):
    page = peer.post(f"/collections/{name}/points/scroll", {"limit": 1000} | more)
    return {point["id"]: point["payload"]["mark"] for point in page["points"]}


def marked(mark, ids=IDS):
    return dict.fromkeys(ids, mark)


def replicas(peer, name):
    view = peer.get(f"/collections/{name}/cluster")
    return [{"peer_id": peer.id} | one for one in view["local_shards"]] + view["remote_shards"]


def holders(peers, name, shard=0):
    """Those that hold the shard, and the others."""
    ids = {one["peer_id"] for one in replicas(peers[0], name) if one["shard_id"] == shard}
    return [peer for peer in peers if peer.id in ids], [peer for peer in peers if peer.id not in ids]


def table(peer, name, shard=0):
    number = peer.psql(f"SELECT number FROM qdrant_storage.collections WHERE name = '{name}'")
    return f"qdrant_storage.c{number}_s{shard}"


def settle(peers, name, factor):
    """Waits until each shard has so many active replicas, and compares their rows."""

    def all_active():
        for peer in peers:
            found = replicas(peer, name)
            shards = {one["shard_id"] for one in found}
            same([one["state"] for one in found], ["Active"] * factor * len(shards), f"replicas seen by {peer}")
        return shards

    for shard in wait_until(all_active):
        rows = f"SELECT md5(string_agg(t::text, '' ORDER BY id)) FROM {table(peers[0], name, shard)} t"
        same(len({peer.psql(rows) for peer in holders(peers, name, shard)[0]}), 1, f"versions of shard {shard}")


def require_marks(peers, name, wanted):
    for peer in peers:
        same(marks(peer, name), wanted, f"points of {name} on {peer}")


def described(peer, name):
    info = peer.get(f"/collections/{name}")
    return info["config"], {path: index.get("params") for path, index in info["payload_schema"].items()}


@pytest.fixture(scope="session")
def other(cluster):
    """A single node, until the first case makes it a cluster of its own."""
    return cluster.single(name="apart").launch()


@pytest.fixture(scope="session")
def peers(cluster, other):
    peers = cluster.start(3)
    other.wait_ready()
    return peers


def test_a_single_node_refuses_keys_and_passes_on_its_ring(peers, other):
    a = peers[0]
    create(a, "keyed", sharding_method="custom")
    a.put("/collections/keyed/shards", {"shard_key": "x"})
    refused(upload(other, "keyed", snapshot_of(a, "keyed")), 400, 'shard keys, such as "x", and a single node cannot')

    create(other, "old", shard_number=2)
    other.psql("UPDATE qdrant_storage.collections SET ring = 1 WHERE name = 'old'")
    other.stop().clustered = True
    write(other.start(), "old", "saved")
    data = snapshot_of(other, "old")
    restore(a, "old", data)
    same(len(peers[1].post("/collections/old/points", {"ids": list(IDS)})), len(IDS), "points found by id")
    create(a, "young", shard_number=2)
    refused(upload(a, "young", data), 400, "as vecext 0.1.0 did")


def test_the_snapshots_of_all_peers_give_the_whole_collection(peers, other):
    a = peers[0]
    samples.fill(a, "whole", random.Random(1), shard_number=3, replication_factor=2)
    a.put("/collections/whole/index?wait=true", {"field_name": "group", "field_schema": "integer"})
    strict = {"enabled": True, "max_payload_index_count": 0}
    a.patch("/collections/whole", {"params": {"read_fan_out_factor": 1}, "strict_mode_config": strict})
    wanted, parts = all_points(a, "whole"), [snapshot_of(peer, "whole") for peer in peers]
    for peer, part in zip(peers, parts, strict=True):
        restore(peer, "copy", part)
    for part in parts[:2]:
        restore(other, "copy", part)
    settle(peers, "copy", 2)
    for peer in (*peers, other):
        same_points(all_points(peer, "copy"), wanted)
        same(described(peer, "copy"), described(a, "whole"))
        require_no_leftovers(peer)


def test_the_priority_decides_whose_points_count(peers):
    create(peers[0], "p", "saved", replication_factor=2)
    (first, second), (third,) = holders(peers, "p")
    data = snapshot_of(first, "p")
    for peer, query in ((first, ""), (second, "?priority=no_sync"), (third, "?priority=snapshot")):
        write(first, "p", "later", range(50, 70))
        restore(peer, "p", data, query=query)
        require_marks(peers, "p", marked("saved"))
        write(second, "p", "after", [1, 100])
        settle(peers, "p", 2)
        require_marks(peers, "p", marked("saved") | marked("after", [1, 100]))
        assert peer in holders(peers, "p")[0]

    (outside,) = holders(peers, "p")[1]
    location = f"{third.url}/collections/p/snapshots/{third.post('/collections/p/snapshots')['name']}"
    write(first, "p", "kept", range(101))
    outside.put("/collections/p/snapshots/recover", {"location": location, "priority": "replica"})
    settle(peers, "p", 3)
    require_marks(peers, "p", marked("kept", range(101)))
    assert "shard 0 keeps the points of peer" in outside.log()

    restore(first, "new", data, query="?priority=replica")
    require_marks(peers, "new", marked("saved"))


def test_one_shard_is_restored_on_a_peer_that_lacks_it(peers):
    create(peers[0], "s", "saved", shard_number=2)
    (owner,), (stranger, _) = holders(peers, "s", 1)
    data = snapshot_of(owner, "s", 1)
    (count,) = (one["points_count"] for one in owner.get("/collections/s/cluster")["local_shards"])
    write(owner, "s", "later")
    refused(upload(stranger, "s", data, shard=0), 400, "belongs to shard 1")
    restore(stranger, "s", data, shard=1)
    same(holders([stranger, owner], "s", 1)[0], [stranger])
    for peer in peers:
        same(sorted(marks(peer, "s").values()), ["later"] * (len(IDS) - count) + ["saved"] * count)
    write(owner, "s", "after")
    restore(stranger, "s", data, shard=1, query="?priority=replica")
    same(list(marks(owner, "s").values()).count("saved"), count, "points restored to the only replica")


def test_what_does_not_fit_changes_nothing(peers):
    a = peers[0]
    create(a, "source", "saved", shard_number=2, replication_factor=3)
    a.put("/collections/source/index?wait=true", {"field_name": "mark", "field_schema": "keyword"})
    data = snapshot_of(a, "source")
    for config, words in (
        ({}, "the collection has 1 shards, and the snapshot has 2"),
        ({"shard_number": 2, "vectors": {"size": 3, "distance": "Euclid"}}, "is 2 x float32"),
        ({"shard_number": 2, "sharding_method": "custom"}, "only one of them has custom sharding"),
    ):
        create(a, "unfit", **config)
        refused(upload(a, "unfit", data), 400, words)
        same(a.get("/collections/unfit")["payload_schema"], {})
        a.delete("/collections/unfit")

    files = unpack(data, a.directory / "swapped")
    for old, new in ("02", "10", "21"):
        (files / old).rename(files / new)
    refused(upload(a, "unfit", pack(files)), 400, "belongs to shard")
    same(a.request("GET", "/collections/unfit").status, 404)


def keys_of(peer, name):
    return {(one["shard_id"], one["shard_key"], one["state"]) for one in replicas(peer, name)}


def test_shard_keys_come_back(peers, other):
    a = peers[0]
    create(a, "k", sharding_method="custom")
    for key in (
        {"shard_key": "gone"},
        {"shard_key": "7", "shards_number": 2},
        {"shard_key": 7},
        {"shard_key": "coming", "initial_state": "Partial"},
    ):
        a.put("/collections/k/shards?timeout=60", key)
    a.post("/collections/k/shards/delete", {"shard_key": "gone"})
    write(a, "k", "text", shard_key="7")
    write(a, "k", "number", range(5), shard_key=7)
    parts = [snapshot_of(peer, "k") for peer in peers]
    mapping = [{"key": "7", "shard_ids": [2, 3]}, {"key": "coming", "shard_ids": [5]}, {"key": 7, "shard_ids": [4]}]
    same(json.loads(file_in(parts[0], "shard_key_mapping.json")), mapping)

    a.post("/collections/k/shards/delete", {"shard_key": 7})
    for peer, part in zip(peers, parts, strict=True):
        restore(peer, "k", part)
        restore(other, "k", part)
    with ThreadPoolExecutor() as pool:
        list(pool.map(restore, peers, ["at_once"] * 3, parts))
    same(keys_of(a, "at_once"), keys_of(a, "k"))
    same(marks(a, "at_once", shard_key="7"), marked("text"))
    for peer in (a, other):
        same(keys_of(peer, "k"), {(2, "7", "Active"), (3, "7", "Active"), (4, 7, "Active"), (5, "coming", "Partial")})
        same(marks(peer, "k", shard_key={"target": "coming", "fallback": "7"}), marked("text"))
        same(marks(peer, "k", shard_key=7), marked("number", range(5)))
        write(peer, "k", "after", shard_key="7")
        same(peer.post("/collections/k/points/count", {})["count"], len(IDS) + 5)
    other.put("/collections/k/shards", {"shard_key": "next"})
    assert (6, "next", "Active") in keys_of(other, "k")

    restore(other, "k", snapshot_of(holders(peers, "k", 3)[0][0], "k", 3), shard=3)
    refused(upload(other, "k", snapshot_of(other, "k", 3), shard=2), 400, "belongs to shard 3")


def test_shard_keys_must_fit(peers, other):
    create(other, "t", sharding_method="custom")
    other.put("/collections/t/shards", {"shard_key": "x"})
    write(other, "t", "saved", shard_key="x")
    data, a = snapshot_of(other, "t"), peers[0]
    for key, words in (
        ({"shard_key": "x", "shards_number": 2}, "has the shards [1, 2] in the collection, and [1] in the snapshot"),
        ({"shard_key": "y"}, 'shard 1 belongs to the shard key "x" in the snapshot'),
        ({"shard_key": "x", "initial_state": "Partial"}, "is Partial only in the collection"),
    ):
        create(a, "t", sharding_method="custom")
        a.put("/collections/t/shards", key)
        refused(upload(a, "t", data), 400, words)
        a.delete("/collections/t")

    files = unpack(data, other.directory / "older")
    (files / "shard_key_mapping.json").write_text('{"x": [1]}')
    restore(a, "t", pack(files))
    same(marks(peers[1], "t", shard_key="x"), marked("saved"))


def test_a_resharding_excludes_snapshots(peers):
    a = peers[0]
    create(a, "r", "saved", replication_factor=3)
    data = snapshot_of(a, "r")
    a.post("/collections/r/cluster", {"start_resharding": {"direction": "up"}})
    for answer in (
        a.request("POST", "/collections/r/snapshots?wait=false"),
        a.request("GET", "/collections/r/shards/0/snapshot"),
        a.request("POST", "/snapshots"),
        upload(a, "r", data),
        upload(a, "r", b"", shard=0),
    ):
        refused(answer, 400, "during its resharding")
    a.post("/collections/r/cluster", {"abort_resharding": {}})
    wait_until(lambda: "resharding_operations" not in a.get("/collections/r/cluster"), "the end of the resharding")
    restore(a, "r", data)


def test_a_replica_that_arrives_is_left_out(peers):
    create(peers[0], "m", "saved")
    (source,), (target, _) = holders(peers, "m")
    move = {"shard_id": 0, "from_peer_id": source.id, "to_peer_id": target.id, "method": "snapshot"}
    with open_transaction(source, f"LOCK TABLE {table(source, 'm')}"):
        source.post("/collections/m/cluster", {"move_shard": move})
        same(json.loads(file_in(snapshot_of(target, "m"), "0/replica_state.json"))["is_local"], False)
        assert "shard 0 is left out" in target.log()
        refused(target.request("GET", "/collections/m/shards/0/snapshot"), 400, "no active replica")
    settle(peers, "m", 1)


def test_a_crash_leaves_the_old_points_or_the_new(peers):
    create(peers[0], "crash", "saved", replication_factor=2)
    (victim, follower), _ = holders(peers, "crash")
    data = snapshot_of(victim, "crash")
    write(victim, "crash", "later", range(70))
    lock = f"LOCK TABLE {table(victim, 'crash')} IN ACCESS SHARE MODE"

    with open_transaction(victim, lock):
        same(upload(victim, "crash", data, query="?wait=false").status, 202)
        wait_until(lambda: "has the collection's tables locked" in victim.log(), "a failed exchange")
        write(follower, "crash", "meanwhile", [0])
        victim.kill()
    require_no_leftovers(victim.start())
    settle(peers, "crash", 2)
    require_marks(peers, "crash", marked("later", range(70)) | {0: "meanwhile"})

    with open_transaction(follower, lock.replace("ACCESS SHARE", "EXCLUSIVE")):  # holds up its repair
        restore(victim, "crash", data)
        victim.kill()
    victim.start()
    settle(peers, "crash", 2)
    require_marks(peers, "crash", marked("saved"))


def test_a_shard_that_lost_its_only_peer_is_restored(peers):
    *staying, lost = peers
    create(lost, "lost", "saved", shard_number=3)
    data = snapshot_of(lost, "lost")
    lost.kill()
    wait_until(lambda: staying[0].request("DELETE", f"/cluster/peer/{lost.id}?force=true").status == 200, "the removal")
    assert len(marks(staying[0], "lost")) < len(IDS)
    restore(staying[0], "lost", data, query="?priority=replica")
    write(staying[1], "lost", "after", range(60, 90))
    require_marks(staying, "lost", marked("saved") | marked("after", range(60, 90)))
