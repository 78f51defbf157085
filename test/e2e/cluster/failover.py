# failover.py: replicas fail and return, one scene at a time.
#
# Each scene gets a new shard with a replica on each of three peers. Afterwards all replicas must
# be active and equal, and must have every acknowledged point.
# The fault of a long scene also occurs in another one, or on the leader.

import contextlib
import http.client
import itertools
import os
import signal
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
import sandbox
import tap
from peers import open_transaction, wait_for_agreement, wait_until
from replicated import SHORT_JOURNAL, Crowd, Replicated

FIRST_POINTS = 300
PATIENTLY = "wait=true&timeout=100"


class Shard(Replicated):
    """Remembers the acknowledged value of each point."""

    def __init__(self, peers, name):
        super().__init__(peers, name, **SHORT_JOURNAL)
        self.values = {}
        self._new_ids = itertools.count(100_000)
        self.write(peers[0], range(FIRST_POINTS), "first")

    def attempt(self, peer, ids, value, query=PATIENTLY, padding=""):
        payload = {"value": value, "padding": padding}
        points = [{"id": i, "vector": {"v": [i * 37 % 1009, i * 101 % 1013]}, "payload": payload} for i in ids]
        answer = peer.request("PUT", f"{self.path}/points?{query}", {"points": points})
        if is_completed(answer):
            self.values.update(dict.fromkeys(ids, value))
        return answer

    def write(self, peer, ids, value):
        """Must succeed at the first attempt."""
        answer = self.attempt(peer, ids, value)
        assert is_completed(answer), f"an update through {peer}: {answer}"

    def remove(self, peer, ids):
        peer.post(f"{self.path}/points/delete?{PATIENTLY}", {"points": list(ids)})
        for i in ids:
            del self.values[i]

    def overflow_journal(self, peer):
        """Writes 10 MB to the points 1000 to 1199, which a copy cannot send in one piece."""
        self.write(peer, range(1000, 1200), "large")
        for first in range(1000, 1200, 25):
            request = {"points": list(range(first, first + 25)), "payload": {"padding": os.urandom(25_000).hex()}}
            peer.post(f"{self.path}/points/payload?{PATIENTLY}", request)

    @contextlib.contextmanager
    def load(self, *peers, tolerated=()):
        """Adds points through each peer, from before the block until its end."""
        stopping, before = threading.Event(), len(self.values)

        def add_points(peer):
            with contextlib.suppress(*tolerated):
                while not stopping.wait(0.05):
                    self.write(peer, [next(self._new_ids)], "load")

        with ThreadPoolExecutor() as pool:
            clients = [pool.submit(add_points, peer) for peer in peers]
            try:
                wait_until(lambda: len(self.values) >= before + 10, "the load")
                yield
            finally:
                stopping.set()
        for client in clients:
            client.result()

    def read(self, peer, consistency):
        request = {"limit": 100_000, "with_payload": ["value"]}
        page = peer.post(f"{self.path}/points/scroll?consistency={consistency}&timeout=100", request)
        return {point["id"]: point["payload"]["value"] for point in page["points"]}

    def check_values(self, peer, consistency=1):
        found = self.read(peer, consistency)
        ids = [i for i in found | self.values if found.get(i) != self.values.get(i)]
        assert not ids, f"found through {peer}, and wanted: {[(i, found.get(i), self.values.get(i)) for i in ids[:9]]}"

    def row(self, peer, number, columns="payload->>'value'"):
        return peer.psql(f"SELECT {columns} FROM {self.table()} WHERE id = '{number}'")


def is_completed(answer):
    return answer.status == 200 and answer.body["result"]["status"] == "completed"


def wait_for_blocked_statement(peer):
    waiting = "SELECT pid FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query !~ 'INDEX|VACUUM|ANALYZE'"
    wait_until(lambda: peer.psql(waiting), f"a statement that waits on {peer}")


def new_shard(request, peers, final_steps):
    wait_for_agreement(peers)
    shard = Shard(peers, request.node.name[:40])
    final_steps.append(lambda: check_and_drop(shard))
    return shard


def check_and_drop(shard):
    shard.wait_until_equal()
    for peer in shard.peers:
        shard.check_values(peer)
    shard.check_indexes()
    shard.drop()


@pytest.fixture(scope="session")
def cluster():
    with sandbox.SandboxCluster(sandbox.enter()) as cluster:
        yield cluster


@pytest.fixture
def shard(request, cluster, inherited_peers, final_steps):
    if not inherited_peers:
        inherited_peers += cluster.start(3)
    return new_shard(request, inherited_peers, final_steps)


@pytest.fixture
def can_cut(cluster):
    if cluster.cannot_cut:
        pytest.skip(cluster.cannot_cut)


@pytest.fixture
def can_fill(cluster):
    if cluster.cannot_fill:
        pytest.skip(cluster.cannot_fill)


@pytest.mark.long
def test_a_follower_is_killed_and_no_update_fails(shard):
    leader, follower, other = shard.roles()
    with shard.load(leader, other):
        follower.kill()
        shard.write(other, [1], "second")
    tap.same(shard.state(follower), "Dead", "the follower")
    shard.check_values(other, "all")
    follower.start()


def test_the_leader_is_killed_and_no_update_fails(shard):
    leader, follower, other = shard.roles()
    with shard.load(follower, other):
        leader.kill()
        shard.write(other, [1], "second")
    assert shard.roles()[0] is not leader
    tap.same(shard.state(leader), "Dead", "the old leader")
    shard.check_values(follower)
    leader.start()


def test_the_leader_is_stopped_and_no_update_fails(shard):
    leader, follower, other = shard.roles()
    with shard.load(follower, other):
        leader.stop()
        shard.write(other, [1], "second")
    leader.start()


def test_the_leaders_postgresql_crashes_with_synchronous_commit_off(shard):
    """The sidecar lives on. If a commit were lost, it would give that operation's number to another."""
    leader, follower, _ = shard.roles()
    shard.check_indexes()  # an index build would flush the log
    leader.psql("ALTER SYSTEM SET synchronous_commit = off")
    leader.psql("SELECT pg_reload_conf()")
    wait_until(lambda: leader.psql("SHOW synchronous_commit") == "off", "the setting")
    find_writer = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'"
    writer = leader.psql(find_writer)
    is_idle = f"{find_writer} AND wait_event = 'WalWriterMain'"
    wait_until(lambda: leader.thaw().freeze(int(writer)).psql(is_idle), "a frozen WAL writer that holds no lock")
    shard.write(follower, [1], "second")
    os.kill(int(writer), signal.SIGKILL)
    wait_until(lambda: leader.psql(find_writer) not in ("", writer), "the restart of PostgreSQL")
    leader.psql("ALTER SYSTEM RESET synchronous_commit")
    leader.psql("SELECT pg_reload_conf()")
    wait_until(lambda: is_completed(shard.attempt(follower, [2], "third")), "an update")


def test_a_read_at_consistency_all_replaces_a_dead_leader(shard):
    leader, follower, _ = shard.roles()
    leader.kill()
    shard.check_values(follower)
    tap.same(shard.roles()[0], leader, "the leader after a plain read")
    shard.check_values(follower, "all")
    assert shard.roles()[0] is not leader
    leader.start()


def test_a_frozen_leader_wakes_and_its_own_operation_is_undone(shard):
    """The update must begin while the others run, since a peer alone refuses it."""
    leader, follower, other = shard.roles()
    shard.check_indexes()  # the lock would wait for an index build
    with ThreadPoolExecutor() as pool, open_transaction(leader, f"LOCK {shard.table()} IN EXCLUSIVE MODE"):
        answer = pool.submit(shard.attempt, leader, [1, 2, 5000], "unacknowledged", "wait=true&timeout=8")
        wait_for_blocked_statement(leader)
        follower.kill()
        other.kill()
    assert not is_completed(answer.result()), answer.result()
    wait_until(lambda: shard.row(leader, 5000) == "unacknowledged", "the leader's own operation")
    leader.freeze()
    for peer in [follower.launch(), other.launch()]:
        peer.wait_ready()
    shard.write(follower, [2, 3], "second")
    leader.thaw()
    shard.check_values(leader, "all")
    shard.wait_until_equal()
    tap.same([shard.row(leader, i) for i in (1, 2, 5000)], ["first", "second", ""], "rows of the old leader")


@pytest.mark.usefixtures("can_cut")
def test_a_leader_that_is_cut_off_confirms_no_read_and_no_update(shard):
    leader, follower, other = shard.roles()
    for peer in (follower, other):
        leader.cluster.drop_packets(peer, leader)
        leader.cluster.drop_packets(leader, peer)
    shard.write(follower, [1], "second")
    tap.same(shard.read(leader, 1)[1], "first", "a plain read of the old leader")
    answer = leader.request("POST", f"{shard.path}/points?consistency=all&timeout=1", {"ids": [1]})
    assert answer.status in (408, 500, 503), answer
    answer = shard.attempt(leader, [1], "unacknowledged", "wait=false&timeout=1")
    assert answer.status in (408, 500, 503), answer
    leader.cluster.restore_links()


def test_a_shard_in_use_fails_over_with_the_many_others_that_have_lost_its_leader(shard):
    leader, follower, other = shard.roles()
    crowd, idle = Crowd(shard.peers), Replicated(shard.peers, "idle")
    leader.kill()
    crowd.update_all(other)
    dead = f"SELECT peer_id FROM qdrant_cluster.replicas WHERE collection = '{shard}' AND state = 'Dead'"
    wait_until(lambda: follower.psql(dead) == str(leader.id), "a failover without an update")
    stored = follower.psql(f"SELECT leader, epoch FROM qdrant_cluster.shards WHERE collection = '{shard}'")
    tap.same(stored, "{leader}|{epoch}".format(**shard.placements()["0"]))
    tap.same(idle.state(leader), "Active", "the replica of a shard that nobody updates")
    shard.write(other, [1], "second")
    leader.start()
    crowd.drop()
    idle.drop()


def miss_updates(shard, peer):
    shard.write(peer, [*range(10, 20), *range(500, 520)], "second")
    shard.remove(peer, [0, 15, 25, 505])
    peer.put(f"{shard.path}/points/vectors?{PATIENTLY}", {"points": [{"id": 30, "vector": {"v": [-1, -1]}}]})
    peer.post(f"{shard.path}/points/vectors/delete?{PATIENTLY}", {"points": [31], "vector": ["v"]})
    peer.post(f"{shard.path}/points/payload?{PATIENTLY}", {"points": [32], "payload": {"more": 1}})


def test_a_replica_returns_by_a_difference_under_load(shard):
    leader, follower, other = shard.roles()
    untouched = shard.row(follower, 99, "xmin")
    follower.kill()
    miss_updates(shard, other)
    with shard.load(leader, other):
        follower.start()
        shard.wait_until_active()
    tap.same(shard.row(follower, 99, "xmin"), untouched, "the transaction of a row that did not change")
    tap.same(shard.events()["full copies"], 0, "full copies")


def test_a_replica_returns_by_a_full_copy_under_load(shard):
    leader, follower, other = shard.roles()
    follower.kill()
    miss_updates(shard, other)
    shard.overflow_journal(leader)
    with shard.load(leader, other):
        follower.start()
        shard.wait_until_active()
    assert shard.events()["full copies"] > 0


@contextlib.contextmanager
def half_copied(shard, leader, follower):
    """A lock on the follower's last row stops its repair there."""
    shard.write(leader, [9000], "first")
    shard.check_indexes()  # an index build would wait for the transaction
    with open_transaction(follower, f"SELECT FROM {shard.table()} WHERE id = '9000' FOR UPDATE"):
        os.kill(follower.process.pid, signal.SIGSTOP)
        miss_updates(shard, leader)
        shard.write(leader, [9000], "second")
        shard.overflow_journal(leader)
        follower.thaw()
        wait_until(lambda: shard.row(follower, 1000), "the first piece of the copy")
        wait_for_blocked_statement(follower)
        assert shard.state(follower) != "Active"
        shard.check_values(follower, "all")
        yield


@pytest.mark.long
def test_a_replica_is_killed_during_its_repair(shard):
    leader, follower, other = shard.roles()
    with half_copied(shard, leader, follower):
        follower.kill()
    shard.write(other, [1, 1199], "third")
    follower.start()


def test_the_leader_is_killed_during_a_repair(shard):
    leader, follower, other = shard.roles()
    with half_copied(shard, leader, follower):
        leader.kill()
    shard.write(follower, [1, 1199], "third")
    tap.same(shard.roles()[0], other, "the new leader")
    wait_until(lambda: shard.state(follower) == "Active", "the end of the repair")
    leader.start()


def test_all_peers_are_killed_at_once(shard):
    peers = shard.roles()
    with shard.load(*peers, tolerated=(OSError, http.client.HTTPException)):
        for peer in [peer.freeze() for peer in peers]:
            peer.kill()
    for peer in [peer.launch() for peer in peers]:
        peer.wait_ready()
    found = shard.read(peers[1], "all")
    assert len(found) <= len(shard.values) + len(peers), "more points than were under way"
    shard.values = found | shard.values
    shard.write(peers[2], [1], "second")
    shard.wait_until_equal()
    tap.same(shard.events()["full copies"], 0, "full copies")


def disk_fills(shard, victim, other):
    def write():
        answer = shard.attempt(other, range(50), "second", padding=os.urandom(2000).hex())
        assert is_completed(answer), answer
        return shard.state(victim) != "Active"

    victim.cluster.fill_disk(victim)
    wait_until(write, f"updates without {victim}")
    shard.check_values(other, "all")
    assert shard.roles()[0] is not victim
    victim.cluster.free_disk(victim)


@pytest.mark.long
@pytest.mark.usefixtures("can_fill")
def test_a_followers_disk_fills(shard):
    leader, follower, _ = shard.roles()
    disk_fills(shard, follower, leader)


@pytest.mark.usefixtures("can_fill")
def test_the_leaders_disk_fills(shard):
    leader, follower, _ = shard.roles()
    disk_fills(shard, leader, follower)


def test_updates_wait_for_a_follower_whose_table_is_locked(shard):
    leader, follower, other = shard.roles()
    shard.check_indexes()
    with ThreadPoolExecutor() as pool:
        with open_transaction(follower, f"LOCK {shard.table()} IN EXCLUSIVE MODE"):
            update = pool.submit(shard.write, other, [1], "second")
            wait_for_blocked_statement(follower)
            # A silent follower would be evicted within this time.
            answer = shard.attempt(leader, [1], "second", "wait=true&timeout=6")
            assert not is_completed(answer) and not update.done(), answer
            tap.same(shard.read(follower, 1)[2], "first", "a plain read")
        update.result()
    tap.same(shard.events()["evictions"], 0, "evictions")


def test_a_vector_name_is_added_while_a_replica_is_away(shard):
    leader, follower, other = shard.roles()
    follower.kill()
    shard.write(leader, [1], "second")
    other.put(f"{shard.path}/vectors/w?{PATIENTLY}", {"dense": {"size": 3, "distance": "Dot"}})
    other.put(f"{shard.path}/points/vectors?{PATIENTLY}", {"points": [{"id": 2, "vector": {"w": [1, 2, 3]}}]})
    follower.start()
    shard.wait_until_equal()
    tap.same(follower.get(f"{shard.path}/points/2")["vector"]["w"], [1, 2, 3], "the new vector")


def test_a_filter_updates_and_deletes_12000_points(shard):
    leader, follower, other = shard.roles()

    def having(value):
        return {"filter": {"must": [{"key": "value", "match": {"value": value}}]}}

    points = [{"id": i, "vector": {}, "payload": {"value": "many"}} for i in range(1000, 13_000)]
    leader.put(f"{shard.path}/points?{PATIENTLY}", {"points": points})
    other.post(f"{shard.path}/points/payload?{PATIENTLY}", having("many") | {"payload": {"value": "changed"}})
    for peer in shard.peers:
        changed = peer.psql(f"SELECT count(*) FROM {shard.table()} WHERE payload->>'value' = 'changed'")
        tap.same(int(changed), len(points), f"changed rows on {peer}")
    follower.kill()
    other.post(f"{shard.path}/points/delete?{PATIENTLY}", having("changed"))
    follower.start()


@pytest.mark.last  # it leaves two peers
def test_the_leader_is_removed_by_force(shard):
    leader, follower, other = shard.roles()
    with shard.load(follower, other):
        follower.delete(f"/cluster/peer/{leader.id}?force=true&timeout=100")
        shard.peers.remove(leader)
        wait_for_agreement(shard.peers)
        shard.write(other, [1], "second")
    tap.same(shard.state(leader), None, "the removed replica")
    answer = shard.attempt(leader, [1], "through a removed peer", "wait=true&timeout=2")
    assert not is_completed(answer), answer
    leader.kill()
