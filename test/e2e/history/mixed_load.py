# mixed_load.py: the soak's clients. They write, search, change metadata and scrape metrics through every peer.
#
# The number of points is bounded, so that whatever grows is a leak. Each peer's writer owns a range
# of ids, and reads its points before it overwrites them, because an update could hide a loss.
# The landmarks never change. Searches look for them, which shows whether the indexes decay.

import contextlib
import http.client
import itertools
import os
import random
import threading
import traceback
from collections import Counter

from ledger import ABSENT, Ledger
from protocols import Failed, Grpc, Rest

from bench.dense.matrices import read_matrix

EMBEDDINGS = read_matrix(os.environ["LIVES_EMBEDDINGS"])
DIMENSIONS, TENANTS, BATCH = EMBEDDINGS.shape[1], 5, 10
POINTS_PER_WRITER = 1000
LANDMARKS = range(1_000_000, 1_000_500)
TIMEOUTS = (1, 2, 10)  # seconds; only the last outlasts a silent peer
SCRATCH = "/collections/scratch"


def vector_of(value):
    """A real embedding in whole numbers, which survive the way through float32. The first one keeps equal texts apart."""
    return [value % 251, *(EMBEDDINGS[value % len(EMBEDDINGS), 1:] * 4096).astype(int).tolist()]


def point_of(number, value):
    payload = {"value": value, "tenant": number % TENANTS, "text": f"{value:09} " * 20}
    return {"id": number, "vector": {"v": vector_of(value)}, "payload": payload}


class MixedLoad:
    """Runs during each `with` block. `counts`, `losses` and `surprises` are those of the last block."""

    def __init__(self, peers, collections, seed):
        self.counts, self.losses, self.surprises = Counter(), [], []
        self._peers, self._collections, self._numbers = peers, collections, random.Random(f"{seed} load")
        self._ledgers = {collection: Ledger() for collection in collections}
        self._ids = {peer: range(i * POINTS_PER_WRITER, (i + 1) * POINTS_PER_WRITER) for i, peer in enumerate(peers)}
        self._values = itertools.count(LANDMARKS.stop)
        self._lock, self._stopping, self._threads = threading.Lock(), threading.Event(), []

    def fill(self):
        for collection, ledger in self._ledgers.items():
            values = {i: i for i in LANDMARKS} | {i: next(self._values) for ids in self._ids.values() for i in ids}
            index = {"field_name": "tenant", "field_schema": "integer"}
            self._peers[0].put(f"{collection.path}/index?wait=true&timeout=120", index)
            points = list(itertools.starmap(point_of, values.items()))
            self._peers[0].put(f"{collection.path}/points?wait=true&timeout=120", {"points": points})
            for number, value in values.items():
                ledger.acknowledge(number, value)

    def __enter__(self):
        self.counts, self.losses, self.surprises = Counter(), [], []
        self._stopping.clear()
        # What a client does, how it connects, and its mean pause in seconds.
        clients = [(self._write, Rest, 0.6), (self._search, Rest, 0.6), (self._search, Grpc, 0.6)]
        clients += [(self._tag, Rest, 10), (self._scrape, Rest, 10), (self._administer, Rest, 60)]
        self._threads = [
            threading.Thread(target=self._run, args=(act, protocol(peer), pause, self._numbers.random()))
            for (act, protocol, pause), peer in itertools.product(clients, self._peers)
        ]
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self._stopping.set()
        for thread in self._threads:
            thread.join()

    def _run(self, act, connection, pause, seed):
        numbers = random.Random(seed)
        while not self._stopping.wait(numbers.expovariate(1 / pause)):
            try:
                act(connection, numbers.choice(self._collections), numbers)
            except (Failed, OSError, http.client.HTTPException):
                self._count("failed requests")
            except Exception:  # noqa: BLE001 (a test case reports it)
                self.surprises.append(traceback.format_exc())

    def _count(self, what, number=1):
        with self._lock:
            self.counts[what] += number

    def _write(self, rest, collection, numbers):
        ids, ledger = numbers.sample(self._ids[rest.peer], BATCH), self._ledgers[collection]
        with contextlib.suppress(Failed):  # updates must meet the faults, too
            self._verify(rest, collection, ids, 1)
        if numbers.random() < 0.1:
            values = dict.fromkeys(ids, ABSENT)
            method, route, request = "POST", "/delete", {"points": ids}
        else:
            values = {number: next(self._values) for number in ids}
            method, route, request = "PUT", "", {"points": list(itertools.starmap(point_of, values.items()))}
        note, path = ledger.doubt, f"{collection.path}/points{route}?wait={numbers.choice(('true', 'false'))}"
        try:
            if rest.call(method, path, request, numbers.choice(TIMEOUTS))["status"] in ("completed", "acknowledged"):
                note = ledger.acknowledge
                self._count("acknowledged updates")
        finally:
            for number, value in values.items():
                note(number, value)

    def verify_all(self, peer, collection):
        """Reads every point, between two `with` blocks."""
        self._verify(Rest(peer), collection, list(itertools.chain(LANDMARKS, *self._ids.values())), 60)

    def _verify(self, rest, collection, ids, seconds):
        request = {"ids": ids, "with_payload": True, "with_vector": True}
        values = dict.fromkeys(ids, ABSENT)
        for record in rest.call("POST", f"{collection.path}/points?consistency=all", request, seconds):
            value = values[record["id"]] = record["payload"]["value"]
            assert record["vector"]["v"] == vector_of(value), f"half of an update in {collection}: {record}"
        for number, value in values.items():
            if complaint := self._ledgers[collection].observe(number, value):
                self.losses.append(f"{collection}, read through {rest.peer}: {complaint}")
        self._count("verified points", len(ids))

    def _search(self, connection, collection, numbers):
        landmark = numbers.choice(LANDMARKS)
        tenant = numbers.choice((None, landmark % TENANTS))
        ids = connection.search(collection, vector_of(landmark), tenant, numbers.choice(TIMEOUTS))
        where = f"a search of {collection} through {connection.peer} for tenant {tenant}"
        assert len(set(ids)) == len(ids), f"{where} repeats a point: {ids}"
        assert all(tenant in (None, number % TENANTS) for number in ids), f"{where} ignores its filter: {ids}"
        self._count("searches")
        self._count("missed landmarks", ids[:1] != [landmark])

    def _tag(self, rest, collection, numbers):
        """An update by filter, which races with the writers. It is large enough to overflow a short journal."""
        first = numbers.randrange(len(self._peers) * POINTS_PER_WRITER)
        some = {"must": [{"has_id": list(range(first, first + 200))}, {"key": "tenant", "match": {"value": 0}}]}
        request = {"filter": some, "payload": {"tag": f"{numbers.random():.8f}" * 5000}}
        rest.call("POST", f"{collection.path}/points/payload?wait=true", request, max(TIMEOUTS))
        request = {"filter": some, "keys": ["tag"]}
        rest.call("POST", f"{collection.path}/points/payload/delete?wait=true", request, max(TIMEOUTS))
        self._count("updates by filter", 2)

    def _scrape(self, rest, *_):
        for path in ("/metrics", "/telemetry?details_level=3", "/cluster", "/collections"):
            answer = rest.peer.request("GET", path, seconds=max(TIMEOUTS))
            assert answer.status in (200, 408, 500, 503), f"{rest.peer}> GET {path}: {answer}"
            self._count("scrapes", answer.status == 200)

    def _administer(self, rest, *_):
        """The peers' clients share the collection, so it may exist already or vanish."""
        for method, path, request in (
            ("PUT", SCRATCH, {"vectors": {"v": {"size": DIMENSIONS, "distance": "Dot"}}, "replication_factor": 2}),
            ("PUT", f"{SCRATCH}/points", {"points": [point_of(i, i) for i in range(BATCH)]}),
            ("DELETE", SCRATCH, None),
        ):
            answer = rest.peer.request(method, f"{path}?timeout=10", request, seconds=11)
            assert answer.status in (200, 404, 408, 409, 500, 503, 507), f"{rest.peer}> {method} {path}: {answer}"
            self._count("changes of metadata", answer.status == 200 and path == SCRATCH)
