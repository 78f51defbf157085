# replicas.py: replicas as clients and operators see them, while peers fail and return.
#
# Collection `pairs` has three shards with two replicas each, and `strict` needs all of its three
# replicas for an update. In `marked`, each replica's payload was changed by SQL to name its peer,
# so an answer shows who gave it. The peers a, b and c have ascending ids.

import contextlib
import itertools
import signal
import threading
from concurrent.futures import ThreadPoolExecutor

import tap
from api import metrics, refused, with_schema_check
from grpc_call import grpc_call
from peers import Cluster, Peer, open_transaction, send_signal, wait_for_agreement, wait_until
from replicated import Replicated
from tap import same

LEVELS = ("1", "2", "quorum", "majority", "all")
AFFINITY = "x-qdrant-route-affinity"


def upsert(peer, collection, count=30, query="wait=true", **payload):
    points = [{"id": n, "vector": {"v": [n, 1]}, "payload": payload} for n in range(count)]
    return peer.request("PUT", f"{collection.path}/points?{query}", {"points": points})


def scroll(peer, collection, level="1"):
    return peer.request("POST", f"{collection.path}/points/scroll?consistency={level}", {"limit": 100})


def result(answer):
    assert answer.status == 200, answer
    return answer.body["result"]


def payloads(answer):
    return [point["payload"] for point in result(answer)["points"]]


def states_of(peer, collection, seen_by):
    remote = seen_by.get(f"{collection.path}/cluster")["remote_shards"]
    return [replica["state"] for replica in remote if replica["peer_id"] == peer.id]


@contextlib.contextmanager
def frozen(peer):
    peer.freeze()
    try:
        yield
    finally:
        peer.thaw()


class Scenes:
    def __init__(self, peers):
        self.peers = self.a, self.b, self.c = sorted(peers, key=lambda peer: peer.id)
        self.pairs = Replicated(self.peers, "pairs", shard_number=3, replication_factor=2)
        self.strict = Replicated(self.peers, "strict", replication_factor=5, write_consistency_factor=3)
        self.marked = Replicated(self.peers, "marked")
        result(upsert(self.a, self.pairs))
        result(upsert(self.b, self.strict))
        result(upsert(self.c, self.marked, 1))
        for peer in self.peers:
            self.mark(peer, peer.name)

    def mark(self, peer, name):
        peer.psql(f"UPDATE {self.marked.table()} SET payload = jsonb_build_object('on', '{name}')")

    def server(self, peer, level="1", token=""):
        path = f"{self.marked.path}/points/0?consistency={level}&timeout=20"
        return result(peer.request("GET", path, headers={AFFINITY: token}))["payload"]["on"]

    def placement(self):
        figures = [metrics(peer) for peer in self.peers]
        same([found['collection_leader_shards{id="pairs"}'] for found in figures], [1, 1, 1])
        same(sum(found['collection_points{id="pairs"}'] for found in figures), 60)
        same(sum(found['collection_leader_points{id="pairs"}'] for found in figures), 30)
        same([figures[0][f"collection_active_replicas_{end}"] for end in ("min", "max")], [2, 3])
        self.a.patch(self.pairs.path, {"params": {"replication_factor": 3}})
        for peer in self.peers:
            view, info = peer.get(f"{self.pairs.path}/cluster"), peer.get(self.pairs.path)
            same([len(view[part]) for part in ("local_shards", "remote_shards", "shard_transfers")], [2, 4, 0])
            same((info["points_count"], info["config"]["params"]["replication_factor"]), (30, 3))
            same(peer.psql("SELECT count(*) FROM qdrant.strict"), "30")

    def read_your_writes(self):
        for ordering, writer in zip(("weak", "medium", "strong"), self.peers):
            same(
                result(upsert(writer, self.pairs, query=f"ordering={ordering}", by=ordering))["status"], "acknowledged"
            )
            for reader, level in itertools.product(self.peers, (*LEVELS, "3")):
                same(payloads(scroll(reader, self.pairs, level)), [{"by": ordering}] * 30, f"{reader}, {level}")

    def choice(self):
        leader, first, second = self.marked.roles()
        for peer in self.peers:
            same([self.server(peer, level) for level in LEVELS], [peer.name] + [leader.name] * 4)
        self.mark(second, first.name)
        same([self.server(leader, level) for level in ("majority", "3")], [first.name, leader.name])
        self.mark(second, second.name)

    def affinity(self):
        def one_replica_for_each_token():
            tokens = {self.server(self.a, token=f"user{n}"): f"user{n}" for n in range(30)}
            for name, token in tokens.items():
                same(self.server(self.b, token=token), name)
                _, text = grpc_call(self.c, "Scroll", 'collection_name: "marked"', "Points", {AFFINITY: token})
                assert f'"{name}"' in text, text
            return len(tokens) > 1

        wait_until(one_replica_for_each_token, seconds=30)  # on a busy machine, a rival may answer first

    def fan_out(self):
        for factor, delay in ((1, 2**64 - 1), (0, 10)):
            params = {"read_fan_out_factor": factor, "read_fan_out_delay_ms": delay}
            self.a.patch(self.marked.path, {"params": params})
            with open_transaction(self.a, f"BEGIN; LOCK {self.marked.table()}"):
                assert self.server(self.a) != self.a.name
        self.a.patch(self.marked.path, {"params": {"read_fan_out_delay_ms": 0}})
        same(self.server(self.a), self.a.name)

    def updated_points_stay(self):
        done = threading.Event()

        def write():
            for turn in itertools.takewhile(lambda _: not done.is_set(), itertools.count()):
                result(upsert(self.b, self.strict, turn=turn))

        with ThreadPoolExecutor() as threads:
            writer = threads.submit(write)
            try:
                for peer, level in itertools.product(self.peers, (*LEVELS, "3")):
                    same(len(payloads(scroll(peer, self.strict, level))), 30, level)
                    for query in ({"query": [0, 1], "using": "v"}, {"query": {"sample": "random"}}):
                        found = peer.post(f"{self.strict.path}/points/query?consistency={level}", query)
                        same(len(found["points"]), 10, level)
            finally:
                done.set()
        writer.result()

    def postgres_restarts(self):
        """A smart shutdown refuses new sessions until the sleeping one ends."""
        others = "backend_type = 'client backend' AND wait_event <> 'PgSleep' AND pid <> pg_backend_pid()"
        with ThreadPoolExecutor() as threads:
            threads.submit(self.a.psql_error, "SELECT pg_sleep(100)")
            sleeper = wait_until(lambda: self.a.psql("SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'"))
            sessions = self.a.psql(f"SELECT pid FROM pg_stat_activity WHERE {others}").split()
            send_signal([self.a.postgres_pid(), *map(int, sessions)], signal.SIGTERM)
            try:
                wait_until(lambda: self.server(self.a) != self.a.name, "another replica", seconds=30)
                for peer in self.peers:  # the pool would wait for 10 seconds
                    same(len(peer.post(f"{self.pairs.path}/points/scroll?timeout=5", {})["points"]), 10)
            finally:
                send_signal([int(sleeper)], signal.SIGTERM)
        wait_until(lambda: self.server(self.a) == self.a.name, "the local replica")

    def frozen_peer(self):
        """The timeout is shorter than the time after which a call to a frozen peer fails."""
        with frozen(self.c):
            for peer in (self.a, self.b) * 5:
                same(len(peer.post(f"{self.pairs.path}/points/scroll?timeout=3", {})["points"]), 10)
            same(self.a.post(f"{self.strict.path}/points/count?consistency=quorum&timeout=3", {}), {"count": 30})
        self.marked.drop()
        wait_for_agreement(self.peers)
        self.pairs.wait_until_active()

    def killed_peer(self):
        self.c.kill()
        same(len(payloads(scroll(self.a, self.pairs))), 30)
        for level in ("2", "quorum", "majority"):
            refused(scroll(self.a, self.pairs, level), 500, "Service internal error: 1 of 2 read operations failed:")
            same(len(payloads(scroll(self.a, self.strict, level))), 30)
        same(states_of(self.c, self.pairs, self.a), ["Active"] * 2)
        refused(upsert(self.a, self.strict), 500, "write_consistency_factor")
        same(states_of(self.c, self.strict, self.a), ["Active"])

    def eviction(self):
        for ordering in ("weak", "medium"):
            result(upsert(self.a, self.pairs, 40, f"wait=true&ordering={ordering}", by="two"))
        wait_until(lambda: states_of(self.c, self.pairs, self.a) == ["Dead"] * 2, "dead replicas")
        refused(upsert(self.a, self.pairs, query="ordering=strong"), 500, f"on peer {self.c.id}, whose state is Dead")
        refused(scroll(self.a, self.pairs, "2"), 500, "does not have enough active replicas")
        for level in ("1", "quorum", "majority", "all"):
            same(payloads(scroll(self.a, self.pairs, level)), [{"by": "two"}] * 40, level)

    def monitoring(self):
        info, found = self.a.get(self.pairs.path), metrics(self.a)
        same((info["status"], info["points_count"], self.a.get("/readyz")), ("green", 40, "all shards are ready"))
        same((found["collection_dead_replicas"], found["collection_active_replicas_min"]), (2, 1))
        same(grpc_call(self.a, "CollectionClusterInfo", 'collection_name: "pairs"')[1].count("state: Dead"), 2)
        shards = self.a.get("/telemetry?details_level=3")["collections"]["collections"][0]["shards"]
        same(sorted(shard["replicate_states"].get(str(self.c.id), "") for shard in shards), ["", "Dead", "Dead"])
        assert str(self.c.id) not in str(self.a.get("/telemetry?details_level=3&anonymize=true"))
        wait_until(lambda: self.a.psql("SELECT count(*) FROM qdrant_cluster.replicas WHERE state = 'Dead'") == "2")
        assert f"the replica on peer {self.c.id} is now Dead" in self.a.log()

    def repair(self):
        """A lock on the source's table keeps one repair from ending."""
        dead = f"SELECT shard_id FROM qdrant_cluster.replicas WHERE peer_id = {self.c.id} AND state = 'Dead'"
        led = f"SELECT shard_id FROM qdrant_cluster.shards WHERE collection = 'pairs' AND leader = {self.a.id}"
        shard = int(self.a.psql(f"{dead} INTERSECT {led}"))
        transfer = {"shard_id": shard, "from": self.a.id, "to": self.c.id, "sync": True, "method": "wal_delta"}

        def is_listed(peer):
            return any(
                transfer.items() <= each.items() for each in peer.get(f"{self.pairs.path}/cluster")["shard_transfers"]
            )

        with open_transaction(self.a, f"BEGIN; LOCK {self.pairs.table(shard)}"):
            self.c.launch()
            wait_until(lambda: is_listed(self.a) and is_listed(self.c), "the repair")
            same(self.c.request("GET", "/readyz").status, 503)
            same(metrics(self.c)["postgres_up"], 1, "a repair must not raise the alert PostgresDown")
            same(self.c.post(f"{self.pairs.path}/points/count", {}), {"count": 40})
            same(metrics(self.a)['collection_shard_transfer_outgoing{id="pairs"}'], 1)
            same(metrics(self.c)['collection_shard_transfer_incoming{id="pairs"}'], 1)
            _, text = grpc_call(self.a, "CollectionClusterInfo", 'collection_name: "pairs"')
            assert f"from: {self.a.id} to: {self.c.id} sync: true" in text, text
        self.c.wait_ready()
        self.pairs.wait_until_equal()
        result(upsert(self.a, self.pairs, query="ordering=strong"))
        result(upsert(self.a, self.strict))

    def no_majority(self):
        self.b.kill()
        self.c.kill()
        same(len(payloads(scroll(self.a, self.strict))), 30)
        refused(scroll(self.a, self.pairs), 500, "2 of 2 read operations failed:")
        assert upsert(self.a, self.pairs, query="timeout=1").status in (408, 500)
        same(self.a.get("/readyz"), "all shards are ready")

    def removal(self):
        self.b.start()
        wait_until(lambda: self.a.delete(f"/cluster/peer/{self.c.id}?force=true"), "the removal")
        for collection, count in ((self.pairs, 40), (self.strict, 30)):
            collection.peers.remove(self.c)
            collection.wait_until_equal()
            same(states_of(self.c, collection, self.b), [])
            result(upsert(self.b, collection))
            same(len(payloads(scroll(self.a, collection, "all"))), count)


def main():
    Peer.request = with_schema_check(Peer.request)
    with Cluster() as cluster:
        scenes = Scenes(cluster.start(3))
        for name, scene in (
            ("replicas and leaders are spread, and counts take each shard once", scenes.placement),
            ("every peer reads an acknowledged update, at any ordering and consistency", scenes.read_your_writes),
            ("the local replica answers, a majority outvotes, and the leader decides", scenes.choice),
            ("a token picks the same replica on every peer, over REST and gRPC", scenes.affinity),
            ("with fan-out, another replica overtakes the local one", scenes.fan_out),
            ("points that are being updated do not vanish", scenes.updated_points_stay),
            ("reads go elsewhere while PostgreSQL restarts", scenes.postgres_restarts),
            ("reads pass a frozen peer", scenes.frozen_peer),
            ("a killed peer stays active, and fails only the requests that need it", scenes.killed_peer),
            ("an update marks its replicas dead", scenes.eviction),
            ("metrics, telemetry, gRPC, SQL and the log show them", scenes.monitoring),
            ("its repair shows as a transfer, and it reads from others meanwhile", scenes.repair),
            ("without a majority, local replicas are still read", scenes.no_majority),
            ("a removal by force loses no replicated point", scenes.removal),
        ):
            cluster.case(name, scene)
    tap.finish()


if __name__ == "__main__":
    main()
