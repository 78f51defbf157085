# moving.py: what the suites of transfers, shard keys and resharding share.
#
# `Shards` is a collection as its operator sees it. `Points` knows what a part of it must contain,
# and has the clients that work on it while shards move.

import contextlib
import itertools
import json
import os
import random
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor

import gate
from peers import wait_for_agreement, wait_until
from replicated import Replicated
from tap import same

LONG = bool(os.environ.get("VECEXT_TEST_LONG"))
ALL = 100_000  # a limit that no scroll reaches
DOT = {"size": 4, "distance": "Dot"}
NO_GRAPH = {"hnsw_config": {"m": 0}}
EVERY_KIND = {
    "vectors": {
        "v": DOT,
        "cosine": {"size": 4, "distance": "Cosine"} | NO_GRAPH,
        **{datatype: DOT | NO_GRAPH | {"datatype": datatype} for datatype in ("float16", "uint8", "turbo4")},
        "multi": DOT | NO_GRAPH | {"multivector_config": {"comparator": "max_sim"}},
    },
    "sparse_vectors": {"sparse": {}},
}
ODD_VALUES = [2**63 - 1, 1.0, 0.1, 1e-300, "ü'\"\\\n", None, True, [], {"a": [{"b": {}}]}]
PAUSES = {"throttled": 0.05, "fast": 0.002, "single-point": 0.002}  # seconds between updates, by the writer's style
FIXED = {"key": "fixed", "match": {"value": True}}

_as_text = json.JSONEncoder(sort_keys=True).encode


class Shards(Replicated):
    """By default it has one shard with one replica, and every kind of vector."""

    def __init__(self, peers, name="c", **config):
        super().__init__(peers, name, **{"replication_factor": 1} | EVERY_KIND | config)

    def ask(self, operation, through=None, timeout=60, **fields):
        path = f"{self.path}/cluster?timeout={timeout}"
        return (through or self.running()[-1]).request("POST", path, {operation: fields})

    def do(self, operation, through=None, **fields):
        answer = self.ask(operation, through, **fields)
        assert answer.status == 200 and answer.body["result"] is True, f"{operation} {fields}: {answer}"

    def create_key(self, key, **fields):
        """Returns the ids of its shards."""
        same(self.peers[0].put(f"{self.path}/shards?timeout=60", {"shard_key": key} | fields), True)
        return self.ids(key)

    def running(self):
        return [peer for peer in self.peers if peer.is_running]

    def view(self, through=None):
        return (through or self.running()[0]).get(f"{self.path}/cluster")

    def replicas(self, through=None):
        view = self.view(through)
        return [local | {"peer_id": view["peer_id"]} for local in view["local_shards"]] + view["remote_shards"]

    def ids(self, key=None):
        return sorted({replica["shard_id"] for replica in self.replicas() if replica.get("shard_key") == key})

    def states(self, shard=0, through=None):
        by_id = {peer.id: peer for peer in self.peers}
        return {by_id[each["peer_id"]]: each["state"] for each in self.replicas(through) if each["shard_id"] == shard}

    def spare(self, shard=0):
        """The peers without a replica of the shard."""
        holders = self.states(shard)
        return [peer for peer in self.peers if peer not in holders]

    def transfers(self, through=None):
        """Without their comments."""
        listed = self.view(through)["shard_transfers"]
        return [{name: value for name, value in each.items() if name != "comment"} for each in listed]

    def wait_until_still(self):
        def is_still():
            for peer in self.running():
                view = self.view(peer)
                assert not view["shard_transfers"] and "resharding_operations" not in view, f"{peer} sees {view}"
            return True

        wait_until(is_still, f"the end of all that moves in {self}")

    def check(self, *parts):
        """Waits until nothing moves. Then replicas are equal, others' tables are gone, and the parts are whole."""
        self.wait_until_still()
        self.wait_until_equal()
        self.check_tables()
        for part in parts:
            part.check()

    def check_tables(self):
        tables = rf"""
            SELECT oid::regclass FROM pg_class
            WHERE relkind = 'r' AND relnamespace = 'qdrant_storage'::regnamespace
                AND relname ~ '^(c{self.number}|staged_\w+)_s\d+'"""

        def has_only_its_tables(peer):
            wanted = {self.table(shard["shard_id"]) for shard in self.view(peer)["local_shards"]}
            same(set(peer.psql(tables).split()), wanted, f"tables on {peer}")
            return True

        for peer in self.peers:
            wait_until(lambda peer=peer: has_only_its_tables(peer), "dropped tables")

    def rows(self, shard, belonging_to=None):
        """The points in a shard's table by their ids, wherever they belong."""
        request = {"limit": ALL, "with_payload": True, "with_vector": True}
        if belonging_to is not None:
            request["hash_ring_filter"] = {"expected_shard_id": belonging_to}
        return contents(self.running()[0].post(f"{self.path}/shards/{shard}/points/scroll", request)["points"])

    def stored(self, shards):
        """The number of points in the tables of these shards."""
        return sum(self.peers[0].post(f"{self.path}/shards/{shard}/points/count", {})["count"] for shard in shards)


def route(source, target, shard=0, **more):
    """The fields of a request for a transfer."""
    return {"shard_id": shard, "from_peer_id": source.id, "to_peer_id": target.id} | more


def contents(records):
    found = {record["id"]: {"vector": record["vector"], "payload": record["payload"]} for record in records}
    same(len(records), len(found), "records and distinct ids")
    return found


def same_points(found, wanted, what=""):
    """Compares text, since 1 == 1.0."""
    for i in found | wanted:
        same(*(_as_text(each.get(i)) for each in (found, wanted)), f"{what}: point {i}")


class Points:
    """Loads points, and remembers each acknowledged change.

    Fixed points have every kind of vector and never change. Some of them have the key "gate" and
    high ids, so a closed gate stops a copy near its end. The writer changes only other points.
    With `tenant`, other points may share the shards, and all requests filter by that name.
    """

    def __init__(self, shards, shard_key=None, tenant=None, first=0, count=60):
        self.shards, self.tenant = shards, tenant
        self.selector = self.read_selector = {} if shard_key is None else {"shard_key": shard_key}
        self._draw, self._turn, self._serial = random.Random(first), threading.RLock(), itertools.count()
        self._loose = [*range(first, first + 30), *(self._uuid() for _ in range(5))]
        self._gated = list(range(2**63 + first, 2**63 + first + 40))
        self._fixed = [*range(first + 30, first + 30 + count), *(self._uuid() for _ in range(10)), *self._gated]
        self.updates, self._clients = 0, []
        self._update(shards.peers[0], "PUT", "", {"points": [self._fixed_point(i) for i in self._fixed]})
        self.wanted = self.read(shards.peers[0])  # as the datatypes have rounded them
        same(self.wanted.keys(), set(self._fixed), "the loaded ids")
        self._ranking = self._search(shards.peers[0], FIXED)
        self.upsert(shards.peers[0], self._loose[::2])

    def _uuid(self):
        return str(uuid.UUID(int=self._draw.getrandbits(128)))

    def _fixed_point(self, i):
        def dense():
            return [self._draw.uniform(0, 9) for _ in range(4)]

        vectors = {name: dense() for name in EVERY_KIND["vectors"]}
        vectors |= {"multi": [dense(), dense()], "sparse": {"indices": [0, 7, 70_000, 2**32 - 1], "values": dense()}}
        vectors.pop(self._draw.choice(list(vectors)[1:]))
        payload = {"fixed": True, "tenant": self.tenant, "odd": self._draw.sample(ODD_VALUES, 3)}
        return {"id": i, "vector": vectors, "payload": payload | ({"gate": 0} if i in self._gated else {})}

    def _exact_vector(self):
        return [self._draw.randrange(-800, 800) / 8 for _ in range(4)]

    def _get(self, peer, path, request, consistency=1):
        query = f"consistency={consistency}&timeout=100"
        return peer.post(f"{self.shards.path}/points{path}?{query}", request | self.read_selector)

    def _update(self, peer, method, path, request):
        result = peer.call(method, f"{self.shards.path}/points{path}?wait=true&timeout=100", request | self.selector)
        same(result["status"], "completed")
        self.updates += 1

    def _filter(self, *conditions):
        own = [{"key": "tenant", "match": {"value": self.tenant}}] if self.tenant else []
        return {"filter": {"must": [*own, *conditions]}} if own or conditions else {}

    def _store(self, peer, points):
        self._update(peer, "PUT", "", {"points": [{"id": i} | point for i, point in points.items()]})
        self.wanted |= points

    def upsert(self, peer, ids, padding=""):
        def point():
            vectors = {"v": self._exact_vector(), "multi": [self._exact_vector()]}
            vectors["sparse"] = {"indices": [1, 2, 3, 4], "values": [abs(x) + 1 for x in self._exact_vector()]}
            return {"vector": vectors, "payload": {"tenant": self.tenant, "n": next(self._serial), "padding": padding}}

        with self._turn:
            self._store(peer, {i: point() for i in ids})

    def delete(self, peer, ids):
        with self._turn:
            self._update(peer, "POST", "/delete", {"points": ids})
            self.wanted = {i: point for i, point in self.wanted.items() if i not in ids}

    def _delete_by_filter(self, peer, ids):
        self._update(peer, "POST", "/delete", self._filter({"has_id": ids}))
        self.wanted = {i: point for i, point in self.wanted.items() if i not in ids}

    def _set_payload_by_filter(self, peer, ids):
        payload = {"more": next(self._serial)}
        self._update(peer, "POST", "/payload", {"payload": payload} | self._filter({"has_id": ids}))
        for i in self.wanted.keys() & ids:
            self.wanted[i]["payload"] |= payload

    def _set_vector(self, peer, ids):
        if changed := [{"id": i, "vector": {"v": self._exact_vector()}} for i in ids if i in self.wanted]:
            self._update(peer, "PUT", "/vectors", {"points": changed})
        for point in changed:
            self.wanted[point["id"]]["vector"] |= point["vector"]

    def touch_gated(self, peer, among=None):
        """Changes the points that stop at a gate, so that a difference or a relay has to carry them."""
        with self._turn:
            ids = [i for i in self._gated if among is None or i in among]
            assert ids, "no point would stop at the gate"
            payload = {"gate": next(self._serial)}
            self._update(peer, "POST", "/payload", {"payload": payload, "points": ids})
            for i in ids:
                self.wanted[i]["payload"] |= payload

    def read(self, peer, consistency=1):
        request = {"limit": ALL, "with_payload": True, "with_vector": True} | self._filter()
        return contents(self._get(peer, "/scroll", request, consistency)["points"])

    def _count(self, peer, *conditions, consistency=1):
        return self._get(peer, "/count", self._filter(*conditions), consistency)["count"]

    def _search(self, peer, *conditions):
        request = {"query": [1, 2, -1, 1], "using": "v", "limit": 20, "params": {"exact": True}}
        hits = self._get(peer, "/query", request | self._filter(*conditions))["points"]
        return [(hit["id"], hit["score"]) for hit in hits]

    def check(self, consistency=1):
        """Every running peer finds exactly the acknowledged points. The writer pauses meanwhile."""
        with self._turn:
            for peer in self.shards.running():
                same_points(self.read(peer, consistency), self.wanted, f"through {peer}")
                same(self._count(peer, consistency=consistency), len(self.wanted), f"the count through {peer}")
                same(self._search(peer, FIXED), self._ranking, f"a search through {peer}")

    @contextlib.contextmanager
    def load(self, peers=None, style="throttled", consistency=1):
        """A writer and a reader, from before the block until after it. No request may fail."""
        peers, stopping = list(peers or self.shards.peers), threading.Event()

        def repeat(action, pause, *arguments):
            draw = random.Random()
            while not stopping.wait(pause):
                action(draw, peers, *arguments)

        with ThreadPoolExecutor() as pool:
            self._clients = [
                pool.submit(repeat, self._write, PAUSES[style], style, consistency),
                pool.submit(repeat, self._look, 0.1),
            ]
            try:
                self.wait_for_updates(1)
                yield
                self.wait_for_updates(1)
            finally:
                stopping.set()
        for client in self._clients:
            client.result()

    def wait_for_updates(self, count=3):
        goal = self.updates + count
        wait_until(lambda: self.updates >= goal or any(client.done() for client in self._clients), "the writer")
        for client in self._clients:
            if client.done():
                client.result()

    def _write(self, draw, peers, style, consistency):
        """A throttled writer also checks each update through any peer."""
        kinds = (*[self.upsert] * 3, self.delete, self._delete_by_filter, self._set_payload_by_filter, self._set_vector)
        ids = self._loose[:1] if style == "single-point" else draw.sample(self._loose, 8)
        with self._turn:
            draw.choice(kinds)(draw.choice(peers), ids)
            if style == "throttled":
                request = {"ids": ids, "with_payload": True, "with_vector": True}
                found = self._get(draw.choice(peers), "", request, consistency)
                same_points(contents(found), {i: self.wanted[i] for i in ids if i in self.wanted}, "after an update")
                same(self._count(draw.choice(peers), consistency=consistency), len(self.wanted), "the count")

    def _look(self, draw, peers):
        peer = draw.choice(peers)
        same(self._count(peer, FIXED), len(self._fixed), f"fixed points through {peer}")
        same(self._search(peer, FIXED), self._ranking, f"a search through {peer}")
        request = {"limit": ALL, "with_payload": False} | self._filter()
        ids = [point["id"] for point in self._get(peer, "/scroll", request)["points"]]
        same((len(ids), set(self._fixed) - set(ids)), (len(set(ids)), set()), f"a scroll through {peer}")


@contextlib.contextmanager
def meanwhile(function, *arguments, **keywords):
    """Starts a call that may not return before the block has opened a gate."""
    with ThreadPoolExecutor() as pool:
        call = pool.submit(function, *arguments, **keywords)
        yield call
    call.result()


def join(peers, settings=None):
    """Adds a new peer to the cluster and to the list."""
    peer = peers[0].cluster.peer(settings, bootstrap=peers[0]).start()
    gate.install(peer)
    peers.append(peer)
    wait_for_agreement(peers)
    return peer


def remove_by_force(peers, peer, *collections):
    """Also ends its process, and takes it off all lists."""
    for each in (peers, *(collection.peers for collection in collections)):
        each.remove(peer)
    same(peers[0].delete(f"/cluster/peer/{peer.id}?force=true&timeout=60"), True)
    peer.kill()
    wait_for_agreement(peers)
