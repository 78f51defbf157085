# moves.py: an operator who moves, copies, drops and reshards at random, beside the faults.
#
# Any request may fail, and may still take effect. So each move begins by bringing the collection
# to rest, and counts only if etcd shows its result. One that did not count is tried again.

import contextlib
import http.client
import random
import threading
import traceback
from collections import Counter

from peers import PATIENCE
from replicated import read_etcd

MOVES = (
    ("move", "snapshot"),
    ("move", "stream_records"),
    ("copy_anew", "wal_delta"),
    ("drop",),
    ("abort_move",),
    ("reshard", "up"),
    ("reshard", "down"),
    ("abort_resharding", "up"),
    ("abort_resharding", "down"),
)
NEXT_STEP = {
    "copying": "finish_migrating_points",
    "copied": "commit_read_hash_ring",
    "switched": "commit_write_hash_ring",
    "committed": "finish_resharding",
}
SECONDS = 2  # of a request; a frozen peer must not hold the operator up


class Stopped(Exception):
    """The round is over."""


class Operator:
    """Runs during a `with` block. The collection keeps two or three shards. `pause` is the time between moves."""

    def __init__(self, collection, seed, pause=0):
        self.done, self.surprises, self._between_moves = Counter(), [], pause
        self._collection, self._numbers = collection, random.Random(f"{seed} operator")
        self._peers = list(collection.peers)  # the first one answered last
        self._ids = [peer.id for peer in self._peers]
        self._stopping, self._thread = threading.Event(), threading.Thread(target=self._run)

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._stopping.set()
        self._thread.join()

    def missing(self):
        return [move for move in MOVES if not self.done[move]]

    def finish(self):
        """Ends what is under way, after the `with` block and the faults."""
        self._stopping.clear()
        timer = threading.Timer(PATIENCE, self._stopping.set)
        timer.start()
        try:
            self._rest()
        finally:
            timer.cancel()

    def _run(self):
        try:
            while True:
                shards = self._rest()
                move = self._choose(shards)
                self.done[move] += bool(getattr(self, f"_{move[0]}")(shards, *move[1:]))
                self._pause(self._between_moves)
        except Stopped:
            pass
        except Exception:  # noqa: BLE001 (a test case reports it)
            self.surprises.append(traceback.format_exc())

    def _choose(self, shards):
        """The rarest move. If that needs the other number of shards, a resharding comes first."""
        move = min(MOVES, key=lambda move: (self.done[move], self._numbers.random()))
        possible, impossible = ("up", "down") if len(shards) == 2 else ("down", "up")
        return ("reshard", possible) if impossible in move else move

    def _pause(self, seconds=0.05):
        if self._stopping.wait(seconds):
            raise Stopped

    def _read(self, prefix):
        while True:
            with contextlib.suppress(AssertionError, OSError, http.client.HTTPException):
                return read_etcd(self._peers[0], prefix, seconds=0.5)[0]
            self._peers.append(self._peers.pop(0))
            self._pause()

    def _stage(self):
        collection = self._read("collections/")[str(self._collection.number)]
        return collection.get("sharding", {}).get("migration", {}).get("stage")

    def _ask(self, operation, **fields):
        """Returns whether the request is known to have succeeded."""
        path = f"{self._collection.path}/cluster?timeout={SECONDS}"
        try:
            answer = self._peers[0].request("POST", path, {operation: fields}, seconds=SECONDS + 1)
        except (OSError, http.client.HTTPException):
            answer = None
        assert answer is None or answer.status in (200, 400, 404, 408, 500, 503), f"{operation} {fields}: {answer}"
        if answer is None or answer.status >= 408:
            self._peers.append(self._peers.pop(0))
        return answer is not None and answer.status == 200

    def _rest(self):
        """Takes a resharding to its end, and waits for transfers. Returns the placements."""
        while True:
            self._pause()
            if step := NEXT_STEP.get(stage := self._stage()):
                self._ask(step)
            elif stage is None:
                shards = self._read(f"shards/{self._collection.number}/")
                if not any(shard.get("transfers") or shard.get("leaving") for shard in shards.values()):
                    return shards

    def _pick(self, shards, has_replica):
        """The fields of a transfer to a peer that has a replica or has none, if there is such a pair."""
        routes = [
            {"shard_id": int(number), "from_peer_id": int(source), "to_peer_id": target}
            for number, shard in shards.items()
            for source, state in shard["replicas"].items()
            for target in self._ids
            if state == "Active" and target != int(source) and (str(target) in shard["replicas"]) == has_replica
        ]
        return self._numbers.choice(routes) if routes else None

    def _ends(self, route):
        """The states of a transfer's source and target, once nothing moves."""
        replicas = self._rest()[str(route["shard_id"])]["replicas"]
        return [replicas.get(str(route[end])) for end in ("from_peer_id", "to_peer_id")]

    def _move(self, shards, method):
        if not (route := self._pick(shards, has_replica=False)):
            return self._make_room(shards)
        return self._ask("move_shard", **route, method=method) and self._ends(route)[0] is None

    def _copy_anew(self, shards, method):
        route = self._pick(shards, has_replica=True)
        return route and self._ask("replicate_shard", **route, method=method) and self._ends(route)[1] == "Active"

    def _drop(self, shards):
        """Adds a replica first. A shard that resharding has left with one keeps both."""
        if not (route := self._pick(shards, has_replica=False)):
            return self._make_room(shards)
        if not self._ask("replicate_shard", **route) or len(shards[str(route["shard_id"])]["replicas"]) == 1:
            return False
        self._rest()
        dropped = self._ask("drop_replica", shard_id=route["shard_id"], peer_id=route["from_peer_id"])
        return dropped and self._ends(route)[0] is None

    def _make_room(self, shards):
        """Failed drops can leave every shard on every peer."""
        if len(shards["0"]["replicas"]) == len(self._ids):
            self._ask("drop_replica", shard_id=0, peer_id=self._numbers.choice(self._ids))
        return False

    def _abort_move(self, shards):
        if not (route := self._pick(shards, has_replica=False)):
            return self._make_room(shards)
        return self._ask("move_shard", **route) and self._ask("abort_transfer", **route) and not self._ends(route)[1]

    def _reshard(self, shards, direction):
        return self._ask("start_resharding", direction=direction) and len(self._rest()) != len(shards)

    def _abort_resharding(self, shards, direction):
        if not self._ask("start_resharding", direction=direction):
            return False
        if self._numbers.random() < 0.5:
            self._ask("finish_migrating_points")
        self._pause(self._numbers.uniform(0, 0.3))
        return self._ask("abort_resharding") and len(self._rest()) == len(shards)
