# application.py: clients that go on working while an operator restarts peers.
#
# They update and search over REST and gRPC, and change metadata. A request goes to any peer, even
# to one that is down. If the peer that restarts turns it away or drops it, it is sent once more to
# another peer. Any other failure fails the test, and so does a request that hangs.

import collections
import contextlib
import itertools
import random
import re
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from grpc_call import grpc_call
from peers import PATIENCE, wait_until
from replicated import Replicated
from tap import same

FIXED = range(1000, 1100)  # ids of points that never change
NEAREST = list(FIXED[:10])  # to the origin
HANG_SECONDS = PATIENCE // 2
GRPC_UNAVAILABLE = 14


class UnavailableError(Exception):
    """How a peer fails while it stops or starts."""


def over_rest(peer, method, path, body=None, accepted=(200,)):
    try:
        answer = peer.request(method, path, body, seconds=HANG_SECONDS)
    except TimeoutError:
        raise AssertionError(f"{peer}> {method} {path} hangs for {HANG_SECONDS} s") from None
    except OSError as error:
        raise UnavailableError(f"{peer}> {method} {path}: {error!r}") from None
    if answer.status == 503:
        raise UnavailableError(f"{peer}> {method} {path}: {answer}")
    assert answer.status in accepted, f"{peer}> {method} {path}: {answer}"
    return answer.body.get("result")


def over_grpc(peer, method, request):
    code, text = grpc_call(peer, method, request, "Points", seconds=HANG_SECONDS)
    if code == GRPC_UNAVAILABLE:
        raise UnavailableError(f"{peer}> {method}: {code} {text}")
    same(code, 0, f"{peer}> {method}: {text}")
    return text


class Application:
    """Creates its collection, and remembers all that was acknowledged."""

    def __init__(self, peers, name="app", **config):
        self.peers = peers
        self.collection = Replicated(peers, name, **{"shard_number": 6, "replication_factor": 2} | config)
        self.away = None  # the peer that restarts; working() resets it at its end
        self._name, self._points = name, f"{self.collection.path}/points"
        self._serial = itertools.count(1)
        self._stored = dict.fromkeys(FIXED, 0)  # each point's payload "n"
        self._metadata = None  # the serial number of the last change
        self._clients, self._rounds = {}, collections.Counter()
        self._repeated, self._longest = [], 0
        points = [{"id": i, "vector": {"v": [i, 0]}, "payload": {"n": 0}} for i in FIXED]
        peers[0].put(f"{self._points}?wait=true", {"points": points})

    @contextlib.contextmanager
    def working(self):
        """Each client works from before the block until after it."""
        stopping = threading.Event()
        pauses = {self._update: 0.02, self._search: 0.02, self._use_grpc: 0.1, self._change_metadata: 0.2}

        def repeat(client):
            while not stopping.wait(pauses[client]):
                client()
                self._rounds[client] += 1

        self._repeated, self._longest = [], 0
        with ThreadPoolExecutor(len(pauses)) as pool:
            self._clients = {client: pool.submit(repeat, client) for client in pauses}
            try:
                self.wait_for_progress()
                yield
                self.wait_for_progress()
            finally:
                stopping.set()
        self.away = None
        for future in self._clients.values():
            future.result()
        answered = [each for each in self._repeated if not re.search("Connection (refused|reset)", each)]
        print(f"# {len(self._repeated)} requests were repeated; the longest took {self._longest:.1f} s", flush=True)
        for failure in answered[:5]:
            print(f"# repeated after {failure}", flush=True)

    def wait_for_progress(self):
        """Until each client has ended the round that it is in."""
        before = self._rounds.copy()

        def progress():
            return all(future.done() or self._rounds[each] > before[each] for each, future in self._clients.items())

        wait_until(progress)
        for future in self._clients.values():
            if future.done():
                future.result()

    def check(self):
        """The replicas become equal, and every peer has all that was acknowledged."""
        self.collection.wait_until_equal()
        self.collection.check_indexes()
        for peer in self.peers:
            same(self.read(peer), self._stored, f"the points through {peer}")
            wait_until(lambda peer=peer: self._has_metadata(peer), f"the metadata on {peer}")

    def read(self, peer):
        points = peer.post(f"{self._points}/scroll", {"limit": 100_000})["points"]
        return {point["id"]: point["payload"]["n"] for point in points}

    def _has_metadata(self, peer):
        same(peer.get(f"/cluster/metadata/keys/{self._name}"), self._metadata)
        names = {each["name"] for each in peer.get("/collections")["collections"]}
        same({name for name in names if name.startswith(f"{self._name}_")}, {f"{self._name}_{self._metadata}"})
        aliases = peer.get(f"/collections/{self._name}_{self._metadata}/aliases")["aliases"]
        same([each["alias_name"] for each in aliases], [f"newest_{self._name}"])
        return True

    def _send(self, protocol, *request):
        first, was_away, began = random.choice(self.peers), self.away, time.monotonic()
        try:
            return protocol(first, *request)
        except UnavailableError as failure:
            assert first in (was_away, self.away), f"no restart explains {failure}"
            self._repeated.append(str(failure))
            return protocol(random.choice([peer for peer in self.peers if peer not in (first, self.away)]), *request)
        finally:
            self._longest = max(self._longest, time.monotonic() - began)

    def _update(self):
        """Each round also adds a point that is never written again, so that no later update can hide a loss."""
        n = next(self._serial)
        written, deleted = [*random.sample(range(2000, 2050), 8), 10_000 + n], random.randrange(2000, 2050)
        points = [{"id": i, "vector": {"v": [i, n]}, "payload": {"n": n}} for i in written]
        self._send(over_rest, "PUT", f"{self._points}?wait=true", {"points": points})
        self._stored.update(dict.fromkeys(written, n))
        self._send(over_rest, "POST", f"{self._points}/delete?wait=true", {"points": [deleted]})
        self._stored.pop(deleted, None)

    def _search(self):
        request = {"query": [0, 0], "using": "v", "params": {"exact": True}}
        hits = self._send(over_rest, "POST", f"{self._points}/query", request)["points"]
        same([hit["id"] for hit in hits], NEAREST, "a search over REST")

    def _use_grpc(self):
        n, name = next(self._serial), f'collection_name: "{self._name}"'
        vectors = 'vectors {vectors {vectors {key: "v" value {dense {data: [5000, 0]}}}}}'
        point = f'id {{num: {10_000 + n}}} {vectors} payload {{key: "n" value {{integer_value: {n}}}}}'
        self._send(over_grpc, "Upsert", f"{name} wait: true points {{{point}}}")
        self._stored[10_000 + n] = n
        search = 'using: "v" query {nearest {dense {data: [0, 0]}}} params {exact: true}'
        hits = self._send(over_grpc, "Query", f"{name} {search}")
        same([int(i) for i in re.findall(r"num: (\d+)", hits)], NEAREST, "a search over gRPC")

    def _change_metadata(self):
        """Moves an alias to a new collection, and deletes the last one. A repeated creation may find it there."""
        n = next(self._serial)
        name, config = f"{self._name}_{n}", {"vectors": {}, "shard_number": 1, "replication_factor": 2}
        self._send(over_rest, "PUT", f"/collections/{name}", config, (200, 409))
        alias = {"create_alias": {"collection_name": name, "alias_name": f"newest_{self._name}"}}
        self._send(over_rest, "POST", "/collections/aliases", {"actions": [alias]})
        self._send(over_rest, "DELETE", f"/collections/{self._name}_{self._metadata}")
        self._send(over_rest, "PUT", f"/cluster/metadata/keys/{self._name}", n)
        self._metadata = n
