# workload.py: clients that update and read a few points, and record what they see.
#
# Each peer has a writer and a reader for each protocol. They are separate threads, so that a peer
# that is cut off is still read while its updates hang. Other clients add points that are written
# only once, because the next update of a point could hide that the last one was lost.

import contextlib
import dataclasses
import itertools
import os
import random
import threading
import time
import traceback
from collections import Counter

from protocols import Failed, Grpc, Missing, NotSent, Rest, Sql, rest_point
from replicated import Replicated

PROTOCOLS = (Rest, Grpc, Sql) if os.environ.get("VECEXT_TEST_LONG") else (Rest, Grpc)  # psql takes much CPU
POINTS_PER_COLLECTION = 3
MEAN_PAUSE = 0.1  # seconds between the requests of a client
TIMEOUTS = (1, 1, 1, 1, 1, 2, 10)  # seconds; only the last outlasts a silent peer
FIRST_WRITTEN_ONCE = 1_000_000
PRELOADED = range(2_000_000, 2_000_900)  # enough points for each shard to get an index

# Each failed update can double the checker's work. At either limit, a new point takes the place.
MOST_IN_DOUBT = 7
MOST_UPDATES = 100


@dataclasses.dataclass
class Point:
    collection: Replicated
    id: int
    updates: int = 0
    in_doubt: int = 0  # updates that failed or are under way
    likely_payload: int = 0  # so that many conditions hold


class Workload:
    """Runs during a `with` block. `flooded` also gets large updates, which overflow a short journal."""

    def __init__(self, peers, collections, flooded, seed):
        self.history, self.surprises = [], []
        self.successes = Counter()  # by peer, by collection, and by protocol and kind
        self.attempted = {collection: set() for collection in collections}  # ids that are written once
        self.acknowledged = {collection: set() for collection in collections}
        self._peers, self._collections, self._flooded, self._seed = peers, collections, flooded, seed
        self._values = itertools.count(1)
        self._current = [Point(each, next(self._values)) for each in collections * POINTS_PER_COLLECTION]
        self.points = list(self._current)
        self._lock, self._stopping = threading.Lock(), threading.Event()
        self._is_paused = False
        self._epoch = time.time_ns() - time.monotonic_ns()
        clients = list(itertools.product((self._write, self._read), PROTOCOLS, peers))
        clients += itertools.product((self._write_once, self._flood), (Rest,), peers)
        self._threads = [threading.Thread(target=self._run, args=(i, *each)) for i, each in enumerate(clients, 1)]

    def __enter__(self):
        for collection in self._collections:
            points = [rest_point(i, i) for i in PRELOADED]
            self._peers[0].put(f"{collection.path}/points?wait=true", {"points": points})
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self._stopping.set()
        for thread in self._threads:
            thread.join()

    @contextlib.contextmanager
    def paused(self):
        """No request begins."""
        self._is_paused = True
        try:
            yield
        finally:
            self._is_paused = False

    def _now(self):
        """Microseconds that never go back, and can be compared with the times in logs."""
        return (self._epoch + time.monotonic_ns()) // 1000

    def _run(self, client, act, protocol, peer):
        numbers, connection = random.Random(f"{self._seed} {client}"), protocol(peer)
        while not self._stopping.wait(numbers.expovariate(1 / MEAN_PAUSE)):
            if self._is_paused:
                continue
            try:
                act(client, connection, numbers)
            except Failed:
                self._stopping.wait(MEAN_PAUSE)
            except Exception:  # noqa: BLE001 (a test case reports it)
                self.surprises.append(traceback.format_exc())

    def _read(self, client, connection, numbers):
        points = self._current if numbers.random() < 0.9 else self.points
        self.read(connection, numbers.choice(points), numbers.choice(TIMEOUTS), client)

    def read(self, connection, point, seconds, client=0):
        start = self._now()
        seen = connection.read(point, seconds)
        self._record(client, connection, point, start, {"kind": "read", "seen": seen, "outcome": "done"})
        point.likely_payload = seen["payload"]

    def _write(self, client, connection, numbers):
        point = self._reserve(numbers.randrange(len(self._current)))
        update = {"kind": numbers.choice(connection.updates), "value": next(self._values)}
        if update["kind"].endswith("_if"):
            update["expected"] = point.likely_payload
        start, outcome = self._now(), "unknown"
        try:
            connection.update(point, numbers.choice(TIMEOUTS), **update)
            outcome = "done"
        except Missing:
            outcome = "missing"
        except NotSent:
            outcome = None
        finally:
            if outcome:
                self._record(client, connection, point, start, update | {"outcome": outcome})
            with self._lock:
                point.in_doubt -= outcome != "unknown"

    def _reserve(self, place):
        with self._lock:
            point = self._current[place]
            if point.in_doubt >= MOST_IN_DOUBT or point.updates >= MOST_UPDATES:
                point = self._current[place] = Point(point.collection, next(self._values))
                self.points.append(point)
            point.updates += 1
            point.in_doubt += 1
            return point

    def _record(self, client, connection, point, start, operation):
        head = {"point": f"{point.collection}-{point.id}", "client": client, "start": start, "end": self._now()}
        with self._lock:
            self.history.append(head | operation)
            if operation["outcome"] == "done":
                self.successes.update([connection.peer, point.collection, (connection.name, operation["kind"])])

    def _write_once(self, _, connection, numbers):
        collection = numbers.choice(self._collections)
        ids = [FIRST_WRITTEN_ONCE + next(self._values) for _ in range(numbers.randint(1, 4))]
        self.attempted[collection].update(ids)
        connection.upsert_without_waiting(collection, [rest_point(i, i) for i in ids], numbers.choice(TIMEOUTS))
        self.acknowledged[collection].update(ids)

    def _flood(self, _, connection, numbers):
        connection.pad(self._flooded, list(PRELOADED[:25]), numbers.randbytes(5000).hex(), max(TIMEOUTS))
        self._stopping.wait(0.5)

    def shortfalls(self):
        """What has succeeded too rarely for the history to mean much."""
        least = {(each.name, kind): 10 for each in PROTOCOLS for kind in ("read", *each.updates)}
        least |= dict.fromkeys([*self._peers, *self._collections], 200)
        few = {what: self.successes[what] for what, count in least.items() if self.successes[what] < count}
        return few | {(each, "written once"): len(ids) for each, ids in self.acknowledged.items() if len(ids) < 100}
