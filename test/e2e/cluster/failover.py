# failover.py: replicas fail and return, one scene at a time. SCENES=TEXT runs those whose names contain TEXT.
#
# Each scene gets a new shard with a replica on each of three peers. Afterwards all replicas must
# be active and equal, and must have every acknowledged point.

import contextlib
import http.client
import itertools
import os
import signal
import threading
from concurrent.futures import ThreadPoolExecutor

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


def follower_is_killed(shard, leader, follower, other):
    with shard.load(leader, other):
        follower.kill()
        shard.write(other, [1], "second")
    tap.same(shard.state(follower), "Dead", "the follower")
    shard.check_values(other, "all")
    follower.start()


def leader_is_killed(shard, leader, follower, other):
    with shard.load(follower, other):
        leader.kill()
        shard.write(other, [1], "second")
    assert shard.roles()[0] is not leader
    tap.same(shard.state(leader), "Dead", "the old leader")
    shard.check_values(follower)
    leader.start()


def peer_is_given_up(shard, leader, follower, other):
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


def leader_is_stopped(shard, leader, follower, other):
    with shard.load(follower, other):
        leader.stop()
        shard.write(other, [1], "second")
    leader.start()


def postgres_of_leader_crashes(shard, leader, follower, _):
    """The sidecar lives on. If a commit were lost, it would give that operation's number to another."""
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


def read_causes_takeover(shard, leader, follower, _):
    leader.kill()
    shard.check_values(follower)
    tap.same(shard.roles()[0], leader, "the leader after a plain read")
    shard.check_values(follower, "all")
    assert shard.roles()[0] is not leader
    leader.start()


def leader_wakes_with_own_operation(shard, leader, follower, other):
    """The update must begin while the others run, since a peer alone refuses it."""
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


def isolated_leader_is_fenced(shard, leader, follower, other):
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


def miss_updates(shard, peer):
    shard.write(peer, [*range(10, 20), *range(500, 520)], "second")
    shard.remove(peer, [0, 15, 25, 505])
    peer.put(f"{shard.path}/points/vectors?{PATIENTLY}", {"points": [{"id": 30, "vector": {"v": [-1, -1]}}]})
    peer.post(f"{shard.path}/points/vectors/delete?{PATIENTLY}", {"points": [31], "vector": ["v"]})
    peer.post(f"{shard.path}/points/payload?{PATIENTLY}", {"points": [32], "payload": {"more": 1}})


def returns_by_difference(shard, leader, follower, other):
    untouched = shard.row(follower, 99, "xmin")
    follower.kill()
    miss_updates(shard, other)
    with shard.load(leader, other):
        follower.start()
        shard.wait_until_active()
    tap.same(shard.row(follower, 99, "xmin"), untouched, "the transaction of a row that did not change")
    tap.same(shard.events()["full copies"], 0, "full copies")


def returns_by_full_copy(shard, leader, follower, other):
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


def target_of_repair_is_killed(shard, leader, follower, other):
    with half_copied(shard, leader, follower):
        follower.kill()
    shard.write(other, [1, 1199], "third")
    follower.start()


def source_of_repair_is_killed(shard, leader, follower, other):
    with half_copied(shard, leader, follower):
        leader.kill()
    shard.write(follower, [1, 1199], "third")
    tap.same(shard.roles()[0], other, "the new leader")
    wait_until(lambda: shard.state(follower) == "Active", "the end of the repair")
    leader.start()


def all_are_killed(shard, *peers):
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


def disk_of_follower_fills(shard, leader, follower, _):
    disk_fills(shard, follower, leader)


def disk_of_leader_fills(shard, leader, follower, _):
    disk_fills(shard, leader, follower)


def table_of_follower_is_locked(shard, leader, follower, other):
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


def vector_is_added_during_absence(shard, leader, follower, other):
    follower.kill()
    shard.write(leader, [1], "second")
    other.put(f"{shard.path}/vectors/w?{PATIENTLY}", {"dense": {"size": 3, "distance": "Dot"}})
    other.put(f"{shard.path}/points/vectors?{PATIENTLY}", {"points": [{"id": 2, "vector": {"w": [1, 2, 3]}}]})
    follower.start()
    shard.wait_until_equal()
    tap.same(follower.get(f"{shard.path}/points/2")["vector"]["w"], [1, 2, 3], "the new vector")


def filter_selects_many_points(shard, leader, follower, other):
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


def leader_is_removed(shard, leader, follower, other):
    with shard.load(follower, other):
        follower.delete(f"/cluster/peer/{leader.id}?force=true&timeout=100")
        shard.peers.remove(leader)
        wait_for_agreement(shard.peers)
        shard.write(other, [1], "second")
    tap.same(shard.state(leader), None, "the removed replica")
    answer = shard.attempt(leader, [1], "through a removed peer", "wait=true&timeout=2")
    assert not is_completed(answer), answer
    leader.kill()


SCENES = {
    "a follower is killed, and no update fails": follower_is_killed,
    "the leader is killed, and no update fails": leader_is_killed,
    "the leader is stopped, and no update fails": leader_is_stopped,
    "the leader's PostgreSQL crashes with synchronous_commit off": postgres_of_leader_crashes,
    "a read at consistency=all replaces a dead leader": read_causes_takeover,
    "a frozen leader wakes, and its own operation is undone": leader_wakes_with_own_operation,
    "a leader that is cut off confirms no read and no update": isolated_leader_is_fenced,
    "a shard in use fails over with the many others that have lost its leader": peer_is_given_up,
    "a replica returns by a difference, under load": returns_by_difference,
    "a replica returns by a full copy, under load": returns_by_full_copy,
    "a replica is killed during its repair": target_of_repair_is_killed,
    "the leader is killed during a repair": source_of_repair_is_killed,
    "all peers are killed at once": all_are_killed,
    "a follower's disk fills": disk_of_follower_fills,
    "the leader's disk fills": disk_of_leader_fills,
    "updates wait for a follower whose table is locked": table_of_follower_is_locked,
    "a vector name is added while a replica is away": vector_is_added_during_absence,
    "a filter updates and deletes 12,000 points": filter_selects_many_points,
    "the leader is removed by force": leader_is_removed,  # last, because it leaves two peers
}

# Other scenes have the same fault, or have it on the leader.
VARIANTS = (disk_of_follower_fills, target_of_repair_is_killed, follower_is_killed)


def play(scene, peers):
    wait_for_agreement(peers)
    shard = Shard(peers, scene.__name__)
    scene(shard, *shard.roles())
    shard.wait_until_equal()
    for peer in shard.peers:
        shard.check_values(peer)
    shard.check_indexes()
    shard.drop()


def main():
    with sandbox.SandboxCluster(sandbox.enter()) as cluster:
        obstacles = dict.fromkeys((disk_of_follower_fills, disk_of_leader_fills), cluster.cannot_fill)
        obstacles[isolated_leader_is_fenced] = cluster.cannot_cut
        peers = []
        for name, scene in SCENES.items():
            if os.environ.get("SCENES", "") not in name:
                continue
            if scene in VARIANTS and "SCENES" not in os.environ and not tap.in_long_run(name):
                continue
            if obstacle := obstacles.get(scene):
                tap.skip(name, obstacle)
                continue
            peers = peers or cluster.start(3)
            if not cluster.case(name, play, scene, peers):
                while peers:  # the next scene must not inherit the fault
                    peers.pop().kill()
    tap.finish()


if __name__ == "__main__":
    main()
