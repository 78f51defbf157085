# old_state.py: a peer does not trust its own old state, be that an older disk or metadata that it has missed.
# It loses no update and serves no old data.

import contextlib
import shutil
import signal
import subprocess

import pytest
from api import refused
from moving import Shards, remove_by_force
from peers import process_tree, send_signal, wait_for_agreement, wait_until
from replicated import read_etcd
from tap import same

OLDER = "this database is an older copy"
CUT_OFF = "cannot reach half of the cluster's peers"
BEHIND = "has not applied the last change"
UNSURE = "could lack acknowledged updates"
SETTINGS = {"cluster.replica_timeout_ms": 3000}
pytest_plugins = ["moving_fixtures"]


def attempt(peer, name, number, timeout=1, **fields):
    request = {"points": [{"id": number, "vector": {}}]} | fields
    return peer.request("PUT", f"/collections/{name}/points?wait=true&timeout={timeout}", request)


def write(peer, name, number, **fields):
    answer = attempt(peer, name, number, 60, **fields)
    assert answer.status == 200 and answer.body["result"]["status"] == "completed", answer


def scroll(peer, name, consistency="all", timeout=1, **fields):
    path = f"/collections/{name}/points/scroll?consistency={consistency}&timeout={timeout}"
    return peer.request("POST", path, fields)


def ids(peer, name, consistency="all", **fields):
    answer = scroll(peer, name, consistency, 60, **fields)
    assert answer.status == 200, answer
    return [point["id"] for point in answer.body["result"]["points"]]


def pair(peers):
    """A shard with point 1 on two replicas. Also returns its leader, its follower and the third peer."""
    shards = Shards(peers, replication_factor=2)
    write(peers[0], "c", 1)
    return shards, *shards.roles(), *shards.spare()


def start_together(*peers):
    for peer in peers:
        peer.launch()
    for peer in peers:
        peer.wait_ready("/livez")


# ---- older disks ----


def back_up(peer, part=""):
    """Returns a function that puts the copy back."""
    folder, copy = peer.storage / part, peer.directory / "backup"
    subprocess.run(["cp", "-a", folder, copy], check=True)

    def restore():
        shutil.rmtree(folder)
        copy.rename(folder)

    return restore


def write_and_await_mark(leader, peer):
    mark = int(peer.psql("SELECT value FROM qdrant_storage.settings WHERE name = 'mark'"))
    write(leader, "c", 2)
    wait_until(lambda: read_etcd(peer, "peers/")[0][str(peer.id)]["mark"] > mark, "a mark after the update")


def start_older_leader(peers, part):
    """Only the follower has point 2, and it is down."""
    shards, leader, follower, third = pair(peers)
    restore = back_up(leader.stop(), part)
    write(leader.start(), "c", 2)
    for peer in (leader, follower, third):
        peer.stop()
    restore()
    start_together(third, leader)
    wait_until(lambda: shards.state(leader) == "Dead", "the distrust of the older replica")
    for peer in (leader, third):
        assert attempt(peer, "c", 3).status >= 400 and scroll(peer, "c").status >= 400
    return shards, leader, follower


def test_a_crash_and_a_restart_are_not_taken_for_an_older_disk(peers):
    shards, leader, follower, _ = pair(peers)
    leader.kill().start()
    follower.restart()
    same((shards.events()["evictions"], [peer.log().count(OLDER) for peer in peers]), (0, [0] * 3))


# ---- old metadata ----


@contextlib.contextmanager
def without_etcd(peers):
    """Gives a peer that hears of no change, and another. Neither has to wait for an election."""
    wait_for_agreement(peers)
    stale, other = (peer for peer in peers if peer.get("/cluster")["raft_info"]["role"] != "Leader")
    stale.freeze(stale.etcd_pid())
    try:
        yield stale, other
    finally:
        stale.thaw()
    wait_for_agreement(peers)


@contextlib.contextmanager
def alone(peer, peers):
    """Starts a stopped peer while the others are frozen."""
    others = [other.freeze() for other in peers if other is not peer]
    try:
        yield peer.launch().wait_ready("/livez")
    finally:
        for other in others:
            other.thaw()
    wait_for_agreement(peers)


def point_alias_at(peer, name):
    action = {"create_alias": {"collection_name": name, "alias_name": "live"}}
    peer.post("/collections/aliases?timeout=3", {"actions": [action]})


def test_a_peer_that_has_missed_the_switch_of_an_alias_refuses_only_that_alias(peers):
    for number, name in enumerate(("old", "new")):
        Shards(peers, name, replication_factor=3)
        write(peers[0], name, number)
    point_alias_at(peers[0], "old")
    with without_etcd(peers) as (stale, other):
        same(ids(stale, "live"), [0])
        point_alias_at(other, "new")
        refused(scroll(stale, "live"), 503, BEHIND)
        refused(attempt(stale, "live", 7), 503, BEHIND)
        refused(stale.request("PUT", "/collections/live/snapshots/recover", {"location": "x.snapshot"}), 503, BEHIND)
        write(stale, "new", 8)
    same((ids(stale, "live"), ids(stale, "old")), ([1, 8], [0]))


def test_a_peer_that_has_missed_a_new_shard_key_does_not_use_its_fallback(peers):
    shards = Shards(peers, sharding_method="custom", replication_factor=3)
    shards.create_key("shared")
    selector = {"target": "tenant", "fallback": "shared"}
    with without_etcd(peers) as (stale, other):
        write(stale, "c", 1, shard_key=selector)
        other.put(f"{shards.path}/shards?timeout=3", {"shard_key": "tenant", "placement": [other.id]})
        refused(attempt(stale, "c", 2, shard_key=selector), 503, BEHIND)
        refused(scroll(stale, "c", shard_key=selector), 503, BEHIND)
        write(stale, "c", 3, shard_key="shared")
    same(ids(stale, "c", shard_key="shared"), [1, 3])


def test_a_peer_that_starts_alone_does_not_serve_a_deleted_collection(peers):
    shards = Shards(peers)
    holder, other, _ = *shards.roles(), *shards.spare()
    write(holder, "c", 1)
    holder.stop()
    other.delete(f"{shards.path}?timeout=60")
    other.put(f"{shards.path}?timeout=60", {"shard_number": 1})
    with alone(holder, peers):
        refused(scroll(holder, "c"), 500, CUT_OFF)
        refused(attempt(holder, "c", 2), 500, CUT_OFF)
    write(holder, "c", 3)
    same(ids(holder, "c"), [3])


def test_a_peer_that_starts_alone_takes_no_snapshot(peers):
    shards, leader, follower, _ = pair(peers)
    follower.stop()
    write(leader, "c", 2)
    with alone(follower, peers):
        refused(follower.request("POST", f"{shards.path}/snapshots"), 503, UNSURE)
        refused(follower.request("POST", f"{shards.path}/shards/0/snapshots"), 503, UNSURE)
        refused(follower.request("POST", "/snapshots"), 503, UNSURE)
    shards.check()
    name = follower.post(f"{shards.path}/snapshots")["name"]
    write(leader, "c", 3)
    follower.put(f"{shards.path}/snapshots/recover", {"location": name, "priority": "snapshot"})
    same(ids(leader, "c"), [1, 2])


@pytest.mark.parametrize(
    "part", [pytest.param("", marks=pytest.mark.long), "postgres"], ids=["whole storage", "database alone"]
)
def test_a_leader_on_an_older_disk_waits_for_its_follower(part, peers):
    shards, leader, follower = start_older_leader(peers, part)
    follower.start()
    shards.check()
    write(leader, "c", 4)
    same([ids(peer, "c", 1) for peer in peers], [[1, 2, 4]] * 3)


def test_a_copy_of_a_running_followers_disk_is_noticed_and_repaired(peers):
    """No start lies between the copy and the loss. Raft's leader remembers a longer log of that peer."""
    shards, leader, follower, _ = pair(peers)
    restore, warnings = back_up(follower.freeze()), follower.log().count(OLDER)
    write_and_await_mark(leader, follower.thaw())
    follower.kill()
    restore()
    same(ids(follower.start(), "c", 1), [1, 2])
    assert follower.log().count(OLDER) > warnings
    wait_for_agreement(peers)
    shards.check()


def test_so_is_a_database_that_goes_back_while_its_peer_runs(peers):
    shards, leader, follower, _ = pair(peers)
    restore = back_up(follower.freeze(), "postgres/data")
    write_and_await_mark(leader, follower.thaw())
    server = process_tree(follower.postgres_pid())
    follower.freeze()
    try:
        send_signal(server, signal.SIGKILL)
        restore()
    finally:
        follower.thaw()
    wait_until(lambda: shards.events()["evictions"], "the distrust of the older replica")
    shards.check()
    same(ids(follower, "c", 1), [1, 2])


def test_an_older_replica_serves_again_when_the_newer_one_is_removed_by_force(peers):
    shards, leader, follower = start_older_leader(peers, "")
    remove_by_force(peers, follower, shards)
    write(leader, "c", 4)
    same(ids(leader, "c"), [1, 4])
