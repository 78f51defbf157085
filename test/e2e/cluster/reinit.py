# reinit.py: --reinit continues a cluster that has lost its majority, and brings peers back with their tables.
#
# The cases build on each other. `copied` has a replica on each peer. `spread` has one shard on each, without copies.

import shutil
import subprocess

import tap
from peers import Cluster, wait_for_agreement, wait_until
from replicated import Replicated, read_etcd
from tap import same


def upsert(peer, collection, ids):
    points = [{"id": number, "vector": {"v": [number, 1]}} for number in ids]
    peer.put(f"{collection.path}/points?wait=true&timeout=60", {"points": points})


def count(peer, collection):
    return peer.post(f"{collection.path}/points/count?timeout=30", {})["count"]


def cluster_id(peer):
    return read_etcd(peer, "cluster")[0][""]["id"]


def is_refused(peer, text, status=101):
    before = len(peer.log())
    peer.launch("--reinit")
    wait_until(lambda: not peer.is_running or "REST API listens" in peer.log()[before:], "the end of the start")
    assert not peer.is_running, f"{peer} has started"
    same(peer.wait_exit(), status)
    assert text in peer.log()[before:]


def is_whole(peers, points):
    wait_for_agreement(peers)
    copied.wait_until_equal()
    for peer in peers:
        same((count(peer, copied), count(peer, spread)), (points, 60), f"counts on {peer}")


def beside_a_majority():
    is_refused(a.stop(), "--reinit would split the cluster")
    is_whole([a.start(), b, c], 60)


def on_a_peer_that_knows_less():
    """Four peers, so that two are no majority."""
    d = cluster.peer(bootstrap=a).start()
    a.stop()
    upsert(b, copied, range(60, 70))
    for peer in (c, d):
        peer.kill()
    is_refused(a, f"peer {b.id} at {b.uri} knows changes up to revision")
    c.start()
    a.start()
    b.delete(f"/cluster/peer/{d.id}?timeout=60")
    is_whole([a, b, c], 70)


def leave_a_behind():
    """Its replica of `behind` is dead, and it knows that. It can be repaired only when the others return."""
    behind = Replicated([a, b, c], "behind")
    a.stop().settings["storage.recovery_mode"] = "to stay behind"
    a.start()
    upsert(b, behind, range(5))
    same(behind.state(a), "Dead")
    wait_for_agreement([a, b, c])
    del a.settings["storage.recovery_mode"]


def one_survivor():
    old = cluster_id(a)
    leave_a_behind()
    for peer in (a, b, c):
        peer.kill()
    assert f"peer {b.id} is absent and has replicas" in a.start("--reinit").log()
    wait_for_agreement([a])
    assert cluster_id(a) != old
    same(a.get("/aliases")["aliases"], [{"alias_name": "other", "collection_name": "copied"}])
    same(a.get("/cluster/metadata/keys/owner"), "me")
    assert "kind" in a.get(copied.path)["payload_schema"]
    upsert(a, copied, range(70, 80))
    same(count(a, copied), 80)
    same(a.request("POST", f"{spread.path}/points/count?timeout=5", {}).status, 500)
    a.put("/collections/later", {})


def flag_left_on():
    before = cluster_id(a)
    assert "--reinit is ignored" in a.stop().start("--reinit").log()
    same((cluster_id(a), count(a, copied)), (before, 80))


def old_peers_are_kept_out():
    b.start()
    wait_until(lambda: "belongs to another cluster" in str(b.get("/cluster")["message_send_failures"]), "the refusal")
    same(list(a.get("/cluster")["peers"]), [str(a.id)])
    b.stop()


def empty_storage_with_an_absent_id():
    impostor = cluster.peer({"cluster.peer_id": b.id}, bootstrap=a)
    is_refused(impostor, "belongs to an absent peer, which has shards")


def the_others_return():
    ids = b.id, c.id
    copied.forget_events()
    for peer in (b, c.move()):
        peer.launch("--reinit")
    same((b.wait_ready().id, c.wait_ready().id), ids)
    is_whole([a, b, c], 80)
    same(copied.events()["full copies"], 0)
    assert c.get("/collections/later/exists")["exists"]
    wait_until(lambda: a.get("/collections/behind/cluster")["local_shards"][0]["state"] == "Active", "the repair")
    same(a.post("/collections/behind/points/count", {})["count"], 5)
    a.delete("/collections/behind")
    upsert(b.restart(), spread, range(60))


def older_copy():
    backup = cluster.directory / "backup"
    subprocess.run(["cp", "-a", c.stop().storage, backup], check=True)
    upsert(c.start(), copied, range(80, 90))
    backup.rename(c.stop().wipe().storage)
    c.bootstrap = None
    is_refused(c, "this storage is an older copy")
    c.bootstrap = a
    same(count(c.start("--reinit"), copied), 90)
    is_whole([a, b, c], 90)


def lost_consensus_data():
    shutil.rmtree(b.stop().storage / "consensus")
    b.bootstrap = None
    is_refused(b, "--reinit needs the saved state", 1)
    b.bootstrap = a
    is_whole([a, b.start("--reinit"), c], 90)


def another_cluster():
    stranger = cluster.peer().start()
    c.stop().bootstrap = stranger
    is_refused(c, "does not continue that one")
    c.bootstrap = a
    stranger.stop()
    is_whole([a, b, c.start()], 90)


def newer_points_are_not_overwritten():
    c.stop()
    upsert(a, copied, range(90, 100))
    a.stop()
    b.stop()
    c.bootstrap, b.bootstrap = None, c
    c.start("--reinit")
    is_refused(b, "A return could overwrite newer points")
    c.stop()
    b.bootstrap = a
    a.launch()
    b.start()
    a.wait_ready()
    same(count(b, copied), 100)


def interrupted_and_repeated():
    a.kill()
    b.kill()
    a.settings["cluster.etcd_bin"] = "/bin/false"
    is_refused(a, "ended with", 1)
    assert not (a.storage / "consensus/state").exists()
    del a.settings["cluster.etcd_bin"]
    a.start()
    wait_for_agreement([a])
    a.stop().start("--reinit")
    wait_for_agreement([a, b.start("--reinit")])
    same(count(b, copied), 100)


def lost_peers_are_removed():
    answer = a.request("DELETE", f"/cluster/peer/{c.id}")
    assert answer.status == 400 and "there are shards on it" in answer.error, answer
    a.delete(f"/cluster/peer/{c.id}?force=true")
    view = b.get(f"{copied.path}/cluster")
    same([replica["peer_id"] for replica in view["remote_shards"]], [a.id])
    assert 0 < count(b, spread) < 60


def a_removed_peer():
    before = count(b, spread)
    a.delete(f"/cluster/peer/{b.id}?force=true&timeout=60")
    wait_until(lambda: "was removed from the cluster" in b.log(), "the news")
    copy = cluster.peer()
    subprocess.run(["cp", "-a", b.stop().storage, copy.storage], check=True)
    upsert(copy.start("--reinit"), copied, [100])
    same((count(copy, copied), count(a, copied)), (101, 100))
    copy.stop()
    wait_for_agreement([a, b.start("--reinit")])
    same(count(b, copied), 100)
    same(count(a, spread), before, "the points, with those that only the removed peer had")


with Cluster() as cluster:
    a, b, c = cluster.start(3)
    copied = Replicated([a, b, c], "copied")
    spread = Replicated([a, b, c], "spread", shard_number=3, replication_factor=1)
    for collection in (copied, spread):
        upsert(a, collection, range(60))
    a.put(f"{copied.path}/index?wait=true", {"field_name": "kind", "field_schema": "keyword"})
    a.post(
        "/collections/aliases", {"actions": [{"create_alias": {"alias_name": "other", "collection_name": "copied"}}]}
    )
    a.put("/cluster/metadata/keys/owner", "me")
    for name, case in (
        ("--reinit is refused while a majority runs", beside_a_majority),
        ("and on a peer that knows less than another survivor", on_a_peer_that_knows_less),
        ("one survivor keeps all metadata and takes updates", one_survivor),
        ("the flag does nothing if it is left on", flag_left_on),
        ("a peer of the old cluster is kept out", old_peers_are_kept_out),
        ("an empty storage cannot take an absent peer's id", empty_storage_with_an_absent_id),
        ("the others return with their shards", the_others_return),
        ("a peer that was restored from an older copy is repaired", older_copy),
        ("a peer that lost its consensus data returns", lost_consensus_data),
        ("a peer does not return to an unrelated cluster", another_cluster),
        ("a peer with newer points does not return to a stale survivor", newer_points_are_not_overwritten),
        ("an interrupted --reinit goes on, and a repeated one loses nothing", interrupted_and_repeated),
        ("absent peers are removed by force", lost_peers_are_removed),
        ("a removed peer founds its own cluster, or returns", a_removed_peer),
    ):
        cluster.case(name, case)
tap.finish()
