# replicated.py: a collection with replicas, as etcd and the peers' tables show it.

import base64
import collections
import contextlib
import http.client
import itertools
import json
import socket

import tap
from peers import wait_until

INDEXED = {"optimizers_config": {"indexing_threshold": 1}, "hnsw_config": {"full_scan_threshold": 10}}
SHORT_JOURNAL = {"wal_config": {"wal_capacity_mb": 1}}


def call_etcd(peer, route, request, seconds=3):
    with contextlib.closing(http.client.HTTPConnection("localhost")) as connection:
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(seconds)
        connection.sock.connect(str(peer.storage / "consensus/client:1"))
        connection.request("POST", f"/v3/{route}", json.dumps(request))
        response = connection.getresponse()
        assert response.status == 200, f"etcd of {peer}: {response.read()}"
        return json.load(response)


def read_etcd(peer, prefix, revision=0, seconds=3):
    """A linearizable read. Returns the values by the rest of their keys, and the revision of their last change."""
    first = f"/v1/{prefix}".encode()
    request = {"key": base64.b64encode(first).decode(), "range_end": base64.b64encode(first + b"\xff").decode()}
    answer = call_etcd(peer, "kv/range", request | {"revision": revision}, seconds)
    pairs = [(base64.b64decode(pair["key"]), base64.b64decode(pair["value"])) for pair in answer.get("kvs", [])]
    changed = max((int(pair["mod_revision"]) for pair in answer.get("kvs", [])), default=0)
    return {key[len(first) :].decode(): json.loads(value) for key, value in pairs}, changed


class Replicated:
    """Creates the collection. By default it has one shard, with an indexed replica on every peer."""

    def __init__(self, peers, name, **config):
        self.peers, self.name, self.path = list(peers), name, f"/collections/{name}"
        vectors = {"v": {"size": 2, "distance": "Euclid"}}
        defaults = {"vectors": vectors, "shard_number": 1, "replication_factor": len(peers)} | INDEXED
        peers[0].put(f"{self.path}?timeout=60", defaults | config)
        self.wait_until_active()
        self.look_up()

    def look_up(self):
        """Reads the collection's number. Call it again after something else has created the collection anew."""
        self.number = self._read("names/")[0][self.name]["collection"]
        self.forget_events()

    def forget_events(self):
        self._first_revision = self._read(f"shards/{self.number}/")[1]

    def __repr__(self):
        return self.name

    def drop(self):
        wait_until(lambda: self.peers[0].request("DELETE", self.path).status == 200, f"the deletion of {self}")

    def table(self, shard=0):
        return f"qdrant_storage.c{self.number}_s{shard}"

    def _read(self, prefix, revision=0, avoid=None):
        peers = itertools.cycle(peer for peer in self.peers if peer is not avoid)
        return wait_until(lambda: read_etcd(next(peers), prefix, revision), "an answer of etcd")

    def placements(self, avoid=None):
        """By the shards' ids, as strings."""
        return self._read(f"shards/{self.number}/", avoid=avoid)[0]

    def migration(self):
        """The resharding or promotion that is under way, or nothing."""
        collection = self._read("collections/")[0][str(self.number)]
        return collection.get("sharding", {}).get("migration", {})

    def _holders(self, placement):
        return [peer for peer in self.peers if str(peer.id) in placement["replicas"]]

    def roles(self, shard=0):
        """The shard's leader, and then its followers."""
        placement = self.placements()[str(shard)]
        return sorted(self._holders(placement), key=lambda peer: peer.id != placement["leader"])

    def state(self, peer):
        """Of the peer's replica of shard 0, as the others know it."""
        return self.placements(avoid=peer)["0"]["replicas"].get(str(peer.id))

    def _past_placements(self):
        """From the newest back to the creation. Revisions that changed none of them are skipped."""
        revision = 0
        while True:
            placements, changed = self._read(f"shards/{self.number}/", revision)
            yield placements
            if changed <= self._first_revision:
                return
            revision = changed - 1

    def events(self):
        """Counts takeovers, evictions and full copies since the creation, from etcd's past revisions."""
        counts = collections.Counter()
        for later, earlier in itertools.pairwise(self._past_placements()):
            for shard, new in later.items():
                old = earlier.get(shard, new)
                counts["takeovers"] += new["leader"] != old["leader"]
                counts["evictions"] += len(_in_sync(old) - _in_sync(new))
                counts["full copies"] += len(set(new.get("full_copies", [])) - set(old.get("full_copies", [])))
                if new["leader"] != old["leader"]:
                    assert new["epoch"] > old["epoch"], f"two leaders in one epoch: {old}, then {new}"
                    assert str(new["leader"]) in _in_sync(old), f"a leader that was not in sync: {old}, then {new}"
        return counts

    def wait_until_active(self):
        def all_active():
            for peer in self.peers:
                view = peer.get(f"{self.path}/cluster")
                states = {replica["state"] for replica in view["local_shards"] + view["remote_shards"]}
                assert states <= {"Active"}, f"{peer} sees {view}"
            return True

        wait_until(all_active, f"active replicas of {self}")

    def wait_until_equal(self):
        """All replicas become active, with equal rows and correct counts of points."""

        def equal():
            # After a crash, only a request makes the replicas agree on unacknowledged updates.
            self.peers[0].post(f"{self.path}/points/count?consistency=all&timeout=10", {})
            for shard, placement in self.placements().items():
                tap.same(set(placement["replicas"].values()), {"Active"}, f"states of shard {shard}")
                sums = {peer: self._checksum(peer, shard) for peer in self._holders(placement)}
                assert len(set(sums.values())) == 1, f"the replicas of shard {shard} differ: {sums}"
            return True

        wait_until(equal, f"equal replicas of {self}")
        self.wait_until_active()

    def _checksum(self, peer, shard):
        counted, rows, checksum = peer.psql(f"""
            SELECT (SELECT points FROM qdrant_storage.shards WHERE collection = {self.number} AND shard = {shard}),
                count(*), md5(string_agg(md5(to_jsonb(t)::text), '' ORDER BY id))
            FROM {self.table(shard)} t""").split("|")
        tap.same(counted, rows, f"the count of points in the catalog of {peer}")
        return rows, checksum

    def check_indexes(self):
        for shard, placement in self.placements().items():
            for peer in self._holders(placement):
                self._check_index(peer, shard)

    def _check_index(self, peer, shard):
        indexes = f"""
            SELECT indexrelid::regclass FROM pg_index JOIN pg_class c ON c.oid = indexrelid
            JOIN pg_am a ON a.oid = relam
            WHERE amname = 'hnsw' AND indisvalid AND indrelid = '{self.table(shard)}'::regclass"""
        for index in wait_until(lambda: peer.psql(indexes), f"an index of {self.table(shard)} on {peer}").split():
            tap.same(peer.psql(f"SELECT * FROM hnsw_check('{index}')"), "", f"findings in {index} on {peer}")


class Unreplicated(Replicated):
    """The same on a single node, which has no etcd. It has every role."""

    def look_up(self):
        self.number = self.peers[0].psql(f"SELECT number FROM qdrant_storage.collections WHERE name = '{self.name}'")

    def placements(self, avoid=None):
        shards = self.peers[0].psql(f"SELECT shard FROM qdrant_storage.shards WHERE collection = {self.number}")
        return {shard: {"replicas": {str(self.peers[0].id): "Active"}} for shard in shards.split()}

    def roles(self, shard=0):
        return self.peers * 3


class Crowd(Replicated):
    """So many shards that the cluster gives a peer up once they have lost it."""

    SHARDS = 8

    def __init__(self, peers):
        super().__init__(peers, "crowd", shard_number=self.SHARDS)

    def update_all(self, peer):
        peer.post(f"{self.path}/points/delete?wait=true&timeout=100", {"filter": {}})


def _in_sync(placement):
    return {peer for peer, state in placement["replicas"].items() if state == "Active"}
