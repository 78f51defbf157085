# subjects.py: collections that a careless operator and some clients work on in turn.
#
# Subjects work side by side, so that one fault meets many requests. Each keeps to a few kinds of acts,
# because some mistakes show only while others are absent: a write would evict a dead replica, for example.

import itertools
import random
from concurrent.futures import ThreadPoolExecutor

import whims
from backups import EVERYTHING, Backup, ids_in, points_of
from desk import BRIEFLY, DONE, REFUSED, UNKNOWN
from inventory import Inventory
from moves import NEXT_STEP
from peers import wait_until
from replicated import Replicated

# The acts that a subject draws from, and their number in a turn. An act is in whims.py, or is a method of Subject.
HABITS = {
    "plain": (["erase"], 1),
    "transfers": (["transfer"] * 7 + ["drop"], 4),
    "evacuation": (["evacuate"], 1),
    "resharding": (["reshard"] * 4 + ["transfer", "drop", "erase", "write"], 4),
    "keys": (["shard_key"] * 6 + ["reshard", "transfer", "drop", "drop_tenant", "back_up"], 3),
    "alias": (["switch_alias"], 1),
    "recreation": (["recreate"], 1),
    "backups": (["back_up"], 1),
    "restores": (["back_up", "restore", "restore", "transfer"], 2),
    "mixed": (
        ["transfer", "drop", "reshard", "configure", "erase", "switch_alias", "recreate", "back_up", "restore"],
        4,
    ),
}


def side_by_side(function, items):
    with ThreadPoolExecutor(len(items) or 1) as pool:
        return list(pool.map(function, items))


class Tracked(Replicated):
    """A collection with what is known of its points."""

    def __init__(self, peers, name, config):
        super().__init__(peers, name, **config)
        self.inventory, self.backups = Inventory(), []


class Subject:
    """One collection, or two with an alias. One thread at a time may use it."""

    def __init__(self, desk, habit, name):
        self._desk, self._name, self._ids = desk, name, itertools.count(1)
        self._acts, self._acts_per_turn = HABITS[habit]
        self._turns, self._added = itertools.count(), set()
        numbers = self._numbers = random.Random(name)
        self._selector = {"shard_key": whims.TENANT} if habit == "keys" else {}
        self._config = {
            "vectors": {"v": {"size": 2, "distance": "Euclid"}},
            "sharding_method": "custom" if self._selector else "auto",
            "shard_number": numbers.choice((1, 1, 2)),
            "replication_factor": numbers.choice((1, 1, 3) if habit == "recreation" else (1, 2, 2, 2, 2, 3)),
            "write_consistency_factor": numbers.choice((1, 1, 1, 1, 2)),
        }
        suffixes = "ab" if "switch_alias" in self._acts else "a"
        self.collections = [Tracked(desk.peers, f"{name}-{suffix}", self._config) for suffix in suffixes]
        self._meant = self.collections[0]  # by the name that clients use
        self._maybe_meant = set()  # because of switches that failed
        self._path = self._meant.path
        if self._selector:
            desk.peers[0].put(f"{self._path}/shards?timeout=60", {"shard_key": "shared"})
        if "switch_alias" in self._acts:
            desk.peers[0].post("/collections/aliases?timeout=60", self._alias_for(self._meant))
            self._path = f"/collections/{name}"

    def take_turn(self):
        turn = f"{self._name} {next(self._turns)}"
        numbers, failures = random.Random(turn), 0
        if numbers.random() < 0.2:
            self.write()
        for place, act in enumerate(numbers.choices(self._acts, k=self._acts_per_turn)):
            self._numbers = random.Random(f"{turn} {place}")  # so that one answer does not change all later draws
            outcome = self._indulge(getattr(whims, act)) if hasattr(whims, act) else getattr(self, act)()
            if outcome == DONE:
                self._desk.count(act)
            failures += outcome == UNKNOWN
            if failures == 2:  # each may have waited for its timeout
                break
        self.write()
        self.read()

    def _indulge(self, whim):
        requests, peer = whim(self._numbers, self._desk), self._desk.any_peer(self._numbers)
        outcomes = []
        for method, route, body in requests:
            outcomes.append(self._desk.send(peer, method, self._meant.path + route, body).outcome)
            if outcomes.count(UNKNOWN) == 2:
                break
        return min(outcomes, key=(UNKNOWN, DONE, REFUSED).index, default=REFUSED)

    def _ask_patiently(self, method, path, body=None):
        peer = self._desk.any_peer(self._numbers)
        return self._desk.send(peer, method, path, body, self._desk.patience(peer)).outcome

    # ---- clients ----

    def _meanings(self):
        return [collection.inventory for collection in {self._meant} | self._maybe_meant]

    def _update(self, peer, method, path, body):
        reply = self._desk.send(peer, method, f"{path}?wait=true", body | self._selector)
        return reply.outcome == DONE and reply.result["status"] == "completed"

    def write(self):
        """A new point through each peer. Returns whether all were acknowledged."""
        points = {peer: {next(self._ids)} for peer in self._desk.running()}
        path, meanings = f"{self._path}/points", self._meanings()
        results = side_by_side(lambda peer: self._update(peer, "PUT", path, points_of(points[peer])), points)
        for point, is_acknowledged in zip(points.values(), results, strict=True):
            self._added |= point
            if is_acknowledged and len(meanings) == 1:
                meanings[0].add(point)
                self._desk.count("writes")
            else:
                for collection in self.collections:
                    collection.inventory.maybe_add(point)
        return all(results)

    def erase(self):
        inventory, peer = self._meant.inventory, self._desk.any_peer(self._numbers)
        point = self._numbers.choice(sorted(inventory.required) or [0])
        is_acknowledged = self._update(peer, "POST", f"{self._meant.path}/points/delete", {"points": [point]})
        (inventory.erase if is_acknowledged else inventory.maybe_erase)({point})
        return DONE if is_acknowledged else UNKNOWN

    def read(self):
        self._read(self._path, self._meanings())

    def _read(self, path, meanings, seconds=BRIEFLY):
        """All points through each peer. Returns the errors."""
        peers, route, request = (
            self._desk.running(),
            f"{path}/points/scroll?consistency=all",
            EVERYTHING | self._selector,
        )
        replies = side_by_side(lambda peer: self._desk.send(peer, "POST", route, request, seconds), peers)
        seen = set()
        for peer, reply in zip(peers, replies, strict=True):
            if reply.outcome == DONE:
                self._desk.count("reads")
                objections = [inventory.objection(ids_in(reply.result)) for inventory in meanings]
                if all(objections):
                    self._desk.report(f"a read of {path} through {peer} {objections[0]}")
                else:
                    seen |= ids_in(reply.result)
        if len(meanings) == 1:
            meanings[0].add(seen)
        return [reply.result for reply in replies if reply.outcome != DONE]

    # ---- acts that change what clients must see ----

    def _alias_for(self, collection):
        return {"actions": [{"create_alias": {"alias_name": self._name, "collection_name": collection.name}}]}

    def switch_alias(self):
        other = next(collection for collection in self.collections if collection is not self._meant)
        outcome = self._ask_patiently("POST", "/collections/aliases", self._alias_for(other))
        if outcome == DONE:
            self._meant = other
        elif outcome == UNKNOWN:
            self._maybe_meant.add(other)
        return outcome

    def _reset(self, outcome, **points):
        if outcome != REFUSED:
            (self._meant.inventory.reset if outcome == DONE else self._meant.inventory.maybe_reset)(**points)
        return outcome

    def recreate(self):
        self._reset(self._ask_patiently("DELETE", self._meant.path))
        outcome = self._ask_patiently("PUT", self._meant.path, self._config)
        if self._path != self._meant.path:  # the alias went with the collection
            self.switch_alias()
        return outcome

    def drop_tenant(self):
        outcome = self._ask_patiently("POST", f"{self._meant.path}/shards/delete", {"shard_key": "tenant"})
        return self._reset(outcome, possible=self._added)

    def back_up(self):
        """On the peers in trouble, which are the likeliest to get it wrong. If there is none, on any peer."""
        peers = [peer for peer in self._desk.running() if peer in self._desk.troubled]
        peers = peers or [self._desk.any_peer(self._numbers)]
        taken = [backup for peer in peers if (backup := Backup.take(self._desk, peer, self._meant))]
        if not self._meant.inventory.is_void:
            self._meant.backups += taken
        return DONE if taken else REFUSED

    def restore(self):
        """Each shard then has its present points or those of the file."""
        if not self._meant.backups:
            self.back_up()
        if not self._meant.backups:
            return REFUSED
        peer, priority = self._desk.any_peer(self._numbers), self._numbers.choice(("snapshot", "no_sync", "replica"))
        backup = self._numbers.choice(self._meant.backups)
        outcome = backup.restore(self._desk, peer, self._meant.path, priority).outcome
        return self._reset(outcome, kept=backup.required, possible=backup.allowed | self._meant.inventory.allowed)

    # ---- the end of a round, when all peers are well ----

    def check_end(self):
        for collection in self.collections:
            if collection.inventory.is_void:
                self._desk.count("excused collections")
                continue
            try:
                self._check_collection(collection)
            except AssertionError as error:
                self._desk.report(f"{collection} does not recover: {error}; its shards: {collection.placements()}")

    def _check_collection(self, collection):
        def all_peers_answer():
            errors = self._read(collection.path, [collection.inventory], 10)
            assert not errors, errors[0]
            return True

        peer = self._desk.peers[0]
        wait_until(lambda: self._desk.send(peer, "PUT", collection.path, self._config).outcome != UNKNOWN, "a creation")
        collection.look_up()
        wait_until(lambda: self._comes_to_rest(peer, collection), "the end of all moves")
        # A shard that was created on a lost peer never had a point, and now has no replica.
        is_whole = all(shard["replicas"] for shard in collection.placements().values())
        if is_whole:
            self._path, self._meant, self._maybe_meant = collection.path, collection, set()
            wait_until(self.write, "a write through each peer")
        wait_until(all_peers_answer)
        if is_whole:
            collection.wait_until_equal()
            if "back_up" in self._acts:  # all earlier ones may have been refused
                wait_until(lambda: self.back_up() == DONE, "a snapshot")
        self._desk.count("checked collections")

    def _comes_to_rest(self, peer, collection):
        if migration := collection.migration():
            if step := NEXT_STEP.get(migration["stage"]):
                self._desk.send(peer, "POST", f"{collection.path}/cluster", {step: {}})
            return False
        if any(shard.get("transfers") or shard.get("leaving") for shard in collection.placements().values()):
            return False
        view = self._desk.demand(peer, "GET", f"{collection.path}/cluster")
        replicas = view["local_shards"] + view["remote_shards"]
        if any((each.get("shard_key"), each["state"]) == ("tenant", "Partial") for each in replicas):
            self._desk.send(peer, "POST", f"{collection.path}/cluster", whims.PROMOTION)
            return False
        return all(each["state"] == "Active" for each in replicas)

    def compare_backups(self):
        for collection in self.collections:
            for number, backup in enumerate(collection.backups):
                peer = self._desk.any_peer(self._numbers)
                backup.compare(self._desk, peer, f"{collection.path}-copy{number}", self._selector)
