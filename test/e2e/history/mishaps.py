# mishaps.py: fault scripts in which peers also lose their disks, are removed, and start at bad times.

import contextlib
import random
from concurrent.futures import ThreadPoolExecutor

import whims
from desk import AT_LENGTH, DONE
from dump_recipes import DUMP, follow
from faults import FAULTS, LINK_FAULTS, Nemesis
from peers import wait_for_agreement, wait_until
from replicated import read_etcd
from subjects import Subject, side_by_side

HARMS = ("empty-disk", "restore-disk", "remove", "force-out", "reinit")
COPY_STEPS = ("copy-disk", "copy-running-disk", "marked")
SHOP_STEPS = ("sell", "report", "dump", "restore-all")
START_SECONDS = 15  # a peer that is cut off or harmed need not open its port


def draw_script(seed):
    """A line of faults that pass, and a line in which one peer comes to harm."""
    numbers = random.Random(seed)

    def either(*steps):
        return numbers.choice(steps)

    def bad_start(a, b):
        obstacles = (f"isolate {a}", f"stop {b}") * 2 + (f"{either(*LINK_FAULTS)} {a}", f"{either(*FAULTS)} {b}", "")
        return [either(*obstacles), f"start {a}", "work"]

    a, b = numbers.sample(("peer1", "peer2", "peer3"), 2)
    first = either("freeze-etcd", "fill-disk", either(*FAULTS), either(*FAULTS))
    passing = either(
        [f"{first} {a}", "work", either("", f"{either(*FAULTS)} {b}; work")],
        [f"{either('kill', 'stop')} {a}", "work", *bad_start(a, b)],
    )
    busy = either("", "work", f"begin-work; sleep {numbers.random():.1f}")
    a, b = numbers.sample(("peer1", "peer2", "peer3"), 2)
    copy = f"{either('copy-disk', 'copy-running-disk')} {a}; {either('write', 'work')}"
    harm = either(
        *[[f"empty-disk {a}", "work", *either([], bad_start(a, b))]] * 2,
        *[[copy, f"restore-disk {a}", either("", "", "work"), *bad_start(a, b)]] * 3,
        [either("", f"kill {a}", f"isolate {a}"), f"remove {a}", f"force-out {a}", "work"],
        [either("", "begin-work", f"stop {b}"), f"reinit {a}", "work"],
    )
    if harm[0].startswith("copy-running-disk") and harm[-3]:  # an obstacle may hide the replicas that know better
        harm.insert(1, f"marked {a}")
    lines = [[either("", "restore-all"), busy, *passing, "heal"], ["write", *harm, "heal"]]
    for steps in lines:
        for step in ("report", "report", "sell", "sell", "sell", "dump"):
            steps.insert(numbers.randrange(len(steps)), f"{step} peer{numbers.randint(1, 3)}")
    return ["; ".join(filter(None, steps)) for steps in lines]


class Mishaps(Nemesis):
    """Only one peer may come to harm between two heals. The other two must then be well, except for `reinit`."""

    STEPS = (*FAULTS, *HARMS, *COPY_STEPS, *SHOP_STEPS, "sleep", "heal", "start", "write", "work", "begin-work")

    def __init__(self, cluster, desk, subjects, shop, seed):
        super().__init__(cluster, [collection for subject in subjects for collection in subject.collections])
        self._desk, self._subjects, self._numbers = desk, subjects, random.Random(f"{seed} cluster")
        self._pool, self._turns = ThreadPoolExecutor(len(subjects) + 1), []
        self._shop, self._copied_orders, self._has_old_disk = shop, {}, False
        self._down = set()  # by the script
        self._cures = {}  # of harmed peers, which may also exit

    def _cast(self):
        return self._cluster.peers

    def _take(self, step, arguments):
        if step in SHOP_STEPS and self._desk.troubled.intersection(arguments):
            return
        self._desk.note(f"STEP {step} {arguments}")
        if step in FAULTS + HARMS:
            self._desk.troubled.update(arguments)
        super()._take(step, arguments)

    # ---- requests ----

    def write(self):
        self._await_work()
        side_by_side(Subject.write, self._subjects)

    def work(self):
        self.begin_work()
        self._await_work()

    def begin_work(self):
        self._await_work()
        self._turns = [self._pool.submit(subject.take_turn) for subject in self._subjects]
        request = whims.for_cluster(self._numbers, self._desk)
        self._turns.append(self._pool.submit(self._desk.send, self._desk.any_peer(self._numbers), *request))

    def _await_work(self):
        while self._turns:
            self._turns.pop().result()

    # ---- the application in the peers' databases ----

    def sell(self, peer):
        self._shop.branches[peer].sell()

    def report(self, peer):
        self._shop.branches[peer].report()

    def dump(self, peer):
        self._await_work()  # pg_dump fails if a table is dropped before it has its lock
        wait_until(lambda: follow(DUMP, peer) is None, "a dump")

    def restore_all(self):
        """No client writes in between, so all points must stay. The cluster must be well, without a resharding."""
        self._await_work()
        peer = self._desk.any_peer(self._numbers)
        name = peer.post("/cluster/snapshots")["name"]
        with self._shop.lost("regions"):
            peer.put("/cluster/snapshots/recover", {"location": name})

    # ---- processes ----

    def kill(self, peer):
        assert peer.is_running, f"{peer} ended with status {peer.process.returncode}"
        self._down.add(peer.kill())

    def stop(self, peer):
        self._down.add(peer.stop())

    def start(self, peer, *flags):
        self._launch(peer, *flags)
        with contextlib.suppress(AssertionError):  # heal() finds a peer that should run and does not
            wait_until(lambda: not peer.is_running or peer.request("GET", "/livez", seconds=1), "", START_SECONDS)

    def _launch(self, peer, *flags):
        self._down.discard(peer)
        peer.bootstrap = min(self._others(peer), key=lambda other: other in self._desk.troubled)
        return peer.launch(*flags)

    def reinit(self, peer):
        self.start(peer.stop(), "--reinit")
        self._cures[peer] = self._bring_back

    # ---- disks and membership ----

    def copy_disk(self, peer):
        self._copy_disk(peer.stop())
        self._launch(peer).wait_ready()

    def copy_running_disk(self, peer):
        self._copy_disk(peer.freeze())
        peer.thaw()

    def _copy_disk(self, peer):
        self._cluster.copy_disk(peer)
        self._copied_orders[peer] = dict(self._shop.branches[peer].orders)

    def marked(self, peer):
        """Waits until the cluster can tell the peer's disk from all copies so far. Only writes raise the mark."""

        def has_risen():
            self.write()
            self.sleep(2)
            return read_etcd(peer, "peers/")[0][str(peer.id)].get("mark", 0) > mark

        mark = int(peer.psql("SELECT value FROM qdrant_storage.settings WHERE name = 'mark'") or 0)
        self._unlock()
        wait_until(has_risen, f"a higher mark of {peer}")

    def restore_disk(self, peer):
        self._lose_disk(peer)
        self._cluster.restore_disk(peer)
        self._has_old_disk = True
        self._shop.branches[peer].disconnect()
        self._shop.branches[peer].orders = dict(self._copied_orders[peer])

    def empty_disk(self, peer):
        self._lose_disk(peer)
        self._cluster.empty_disk(peer)
        self._cures[peer] = self._replace

    def _lose_disk(self, peer):
        self._await_work()
        self.kill(peer)
        self._excuse_dependants(peer)

    def remove(self, peer):
        if self._desk.send(self._others(peer)[0], "DELETE", f"/cluster/peer/{peer.id}").outcome == DONE:
            self._cures[peer] = self._replace

    def force_out(self, peer):
        self._await_work()
        self._excuse_dependants(peer)
        self._expel(peer)
        self._excuse_dependants(peer)  # it may have evicted another replica meanwhile
        self._cures[peer] = self._replace

    def _excuse_dependants(self, lost):
        """Gives up the collections that have a shard with no in-sync replica elsewhere. Later ones have no excuse."""

        def read(peer, prefix):
            return wait_until(lambda: read_etcd(peer, prefix), f"the etcd of {peer}")[0]

        def survives(shard):
            active = {int(peer) for peer, state in shard["replicas"].items() if state == "Active"}
            return active - {lost.id, *shard.get("leaving", [])}

        # Both are asked, so that both have every change that Raft committed with the lost disk's vote.
        first, second = self._others(lost)
        names, shards = read(first, "names/"), read(second, "shards/")
        self._desk.note(f"{lost} is lost with {names} and {shards}")
        doomed = {int(key.partition("/")[0]) for key, shard in shards.items() if not survives(shard)}
        for collection in self._collections:
            collection.inventory.is_void |= names.get(collection.name, {}).get("collection") in doomed

    # ---- the manual's remedies ----

    def heal(self):
        self._await_work()
        while self._remedies:
            self._remedies.pop()()
        for peer in self._down - self._cures.keys():
            self._launch(peer)
        for peer in set(self._cluster.peers) - self._cures.keys():
            peer.wait_ready("/livez")  # fails if the peer has ended by itself
        while self._cures:
            peer, cure = self._cures.popitem()
            assert peer in self._down or (peer.process.poll() or 0) >= 0, f"{peer} crashed: {peer.process.returncode}"
            cure(peer)
        self._delete_excused()
        wait_for_agreement(self._cluster.peers)
        self._desk.troubled.clear()
        self._unlock()
        for branch in self._shop.open().branches.values():
            branch.check()

    def _delete_excused(self):
        """An older disk may lack the table of an only replica. Its peer then asks for the collection's deletion."""
        for collection in self._collections:
            if collection.inventory.is_void and self._has_old_disk:
                collection.drop()

    def _unlock(self):
        wait_until(lambda: self._desk.demand(self._cluster.peers[0], "POST", "/locks", {"write": False}), "unlocking")

    def _join(self, peer, *flags):
        """Tries again as a service manager would, because the others may still be electing a leader."""

        def has_joined():
            if not peer.is_running:
                self._launch(peer, *flags)
            return peer.wait_ready("/livez")

        wait_until(has_joined)

    def _bring_back(self, peer):
        if peer.is_running:
            peer.kill()
        self._join(peer, "--reinit")

    def _expel(self, peer):
        def is_gone():
            helper = self._others(peer)[0]
            self._desk.send(helper, "DELETE", f"/cluster/peer/{peer.id}?force=true", seconds=AT_LENGTH)
            return str(peer.id) not in helper.get("/cluster")["peers"]

        wait_until(is_gone)

    def _replace(self, peer):
        if peer.is_running:
            peer.kill()
        self._expel(peer)
        self._cluster.empty_disk(peer)
        self._shop.branches.pop(peer).disconnect()
        peer.settings["cluster.peer_id"] += 1
        self._join(peer)
