# healing.py: a cluster replaces lost replicas, fills new peers and minds zones by itself.
# Each case goes on from the one before.

import time
from concurrent.futures import ThreadPoolExecutor

import gate
import tap
from moving import LONG, Points, Shards, join
from peers import Cluster, open_transaction, wait_until
from rebalancing import PATH, counts, wait_for_end
from replicated import call_etcd
from tap import same

HEAL_AFTER = 6
SETTINGS = {"cluster.auto_heal_after_sec": HEAL_AFTER, "cluster.auto_rebalance": True}


def zone(peer):
    return peer.settings["cluster.zone"]


class Story:
    """Two peers are in the zone a, and one in b."""

    def __init__(self, cluster):
        self.peers = cluster.start(3, {"cluster.zone": "b"})
        self.first = self.peers[0]
        gate.install(*self.peers)
        self.shards = Shards(self.peers, shard_number=2, replication_factor=2, write_consistency_factor=2)
        self.points = Points(self.shards)
        leaders = [self.shards.roles(shard)[0] for shard in (0, 1)]
        self.peers[1:] = self.shards.peers[1:] = sorted(self.peers[1:], key=leaders.count)

    def wait_for(self, wanted):
        def is_reached():
            same((counts(self.shards), self.shards.transfers()), (wanted, []))
            return True

        wait_until(is_reached, f"the counts {wanted}")

    def zones(self):
        self.wait_for([2, 1, 1])
        told = self.first.get("/cluster/telemetry")["cluster"]["peers"]
        same([told[str(peer.id)]["zone"] for peer in self.peers], ["b", "a", "a"])

    def healing(self):
        """Nobody writes, so the lost replica stays active and leads."""
        first, heir, lost = self.peers
        with gate.closed([heir], [0, 1]):
            lost.kill()
            gate.wait_for_row(heir)
            wait_until(lambda: counts(self.shards) == [2, 2, 1], "the old replica beside the new one")
            same(first.get(PATH)["cause"], "auto_heal")
        self.wait_for([2, 2, 0])
        self.points.upsert(first, range(20))
        self.points.check()

    def backup(self):
        """The lock of an index holds the backup. That of a table would also hide its size from the planner."""
        leader = self.shards.roles()[0]
        blocked = "SELECT pid FROM pg_stat_activity WHERE wait_event_type = 'Lock'"
        with ThreadPoolExecutor() as pool, open_transaction(leader, f"REINDEX INDEX {self.shards.table()}_pkey"):
            saved = pool.submit(self.first.post, "/cluster/snapshots")
            wait_until(lambda: leader.psql(blocked), "the blocked backup")
            self.peers[2].start()
            wait_until(lambda: any("it waits for a backup" in peer.log() for peer in self.peers), "a waiting plan")
            same(counts(self.shards), [2, 2, 0])
        assert saved.result()["size"] > 0

    def comeback(self):
        with self.points.load(self.peers[:2]):
            self.wait_for([2, 1, 1])
        plan = wait_for_end(self.first)
        assert plan["cause"] == "auto_rebalance" and plan["bytes_total"] > 0, plan
        self.shards.check(self.points)

    def alarm(self):
        member = call_etcd(self.first, "maintenance/status", {}, 60)["header"]["member_id"]
        call_etcd(self.first, "maintenance/alarm", {"action": "ACTIVATE", "memberID": member, "alarm": "NOSPACE"}, 60)
        wait_until(lambda: self.first.put("/cluster/metadata/keys/k", 1), "a change")
        assert any("NOSPACE" in peer.log() for peer in self.peers)

    def newcomer(self):
        with self.points.load():
            self.shards.peers.append(join(self.peers, {"cluster.zone": "b"}))
            self.wait_for([1, 1, 1, 1])
        same([sorted(map(zone, self.shards.states(shard))) for shard in (0, 1)], [["a", "b"]] * 2)
        self.shards.check(self.points)

    def no_majority(self):
        plan = wait_for_end(self.first)
        lost = [peer.kill() for peer in self.peers[1:3]]
        time.sleep(2 * HEAL_AFTER)  # nothing may happen
        same((self.first.get(PATH), counts(self.shards)), (plan, [1, 1, 1, 1]))
        lost[0].start()
        self.wait_for([1, 2, 0, 1])
        lost[1].start()
        self.wait_for([1, 1, 1, 1])

    def drain(self):
        wait_for_end(self.first)
        self.first.post(PATH, {"drain": [self.peers[3].id]})
        plan = wait_for_end(self.first)
        time.sleep(2 * HEAL_AFTER)  # nothing may happen
        same((self.first.get(PATH), counts(self.shards)), (plan, [2, 1, 1, 0]))

    def only_replica(self):
        lone, home = Shards(self.peers, "lone", sharding_method="custom"), self.peers[3]
        (shard,) = lone.create_key("k", placement=[home.id])
        points = Points(lone, "k")
        home.kill()
        wait_until(lambda: any("1 replicas of peers that are away" in peer.log() for peer in self.peers), "a warning")
        same(lone.states(shard), {home: "Active"})
        home.start()
        lone.check(points)

    def stop(self):
        first, heir, lost, _ = self.peers
        with gate.closed([heir], [0, 1]):
            lost.kill()
            gate.wait_for_row(heir)
            gate.open_during(lambda: first.delete(PATH), lambda: first.get(PATH)["status"] == "stopped", heir)
        time.sleep(2 * HEAL_AFTER)  # nothing may happen
        same((first.get(PATH)["status"], counts(self.shards)), ("stopped", [2, 1, 1, 0]))
        first.post(PATH)
        self.wait_for([1, 2, 0, 1])


CASES = {
    "the replicas of a new shard are in different zones": Story.zones,
    "a lost replica is rebuilt, and is dropped only then": Story.healing,
    "balancing waits for a backup": Story.backup,
    "a peer that returns gets its share again while clients work": Story.comeback,
    "etcd's alarm NOSPACE is disarmed": Story.alarm,
}
LONG_CASES = {
    "a new peer gets its share from its own zone": Story.newcomer,
    "nothing moves until there is a majority": Story.no_majority,
    "a drained peer stays empty": Story.drain,
    "a shard's only replica waits for its peer": Story.only_replica,
    "a stopped healing pauses until the next request": Story.stop,
}

if __name__ == "__main__":
    with Cluster(SETTINGS | {"cluster.zone": "a"}) as cluster:
        story = Story(cluster)
        all(cluster.case(name, case, story) for name, case in (CASES | (LONG_CASES if LONG else {})).items())
    tap.finish()
