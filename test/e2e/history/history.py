# history.py: clients work while faults strike three peers and shards move. Then their history is checked. See README.md.

import contextlib
import itertools
import os
import shutil
import time
from collections import Counter

import sandbox
import tap
import verdicts
from faults import Nemesis, draw_script, impossible_faults, read_script
from moves import Operator
from peers import REPO, wait_for_agreement, wait_until
from protocols import Failed, Rest, content
from replicated import SHORT_JOURNAL, Crowd, Replicated
from workload import FIRST_WRITTEN_ONCE, PRELOADED, Workload

SCALE = int(os.environ.get("VECEXT_TEST_SCALE", "1"))
SECONDS = int(os.environ.get("HISTORY_SECONDS") or (0 if SCALE == 1 else 360 * SCALE))  # no round starts later
SEED = int(os.environ.get("SEED", "1"))
SCRIPT = os.environ.get("HISTORY_SCRIPT")
UPKEEP = bool(os.environ.get("HISTORY_UPKEEP"))  # the cluster moves shards by itself too
SETTINGS = {"cluster.resharding_enabled": True} | (
    {"cluster.auto_heal_after_sec": 5, "cluster.auto_rebalance": True} if UPKEEP else {}
)
EVIDENCE = REPO / "build/check" / ("cluster_history_upkeep" if UPKEEP else "cluster_history") / "round"


class Round:
    """Has its own collections and history, so that a long run needs no more memory than a short one."""

    def __init__(self, cluster, seed):
        self.cluster, self.peers, self.seed = cluster, cluster.peers, seed
        wait_for_agreement(self.peers)
        self.collections = [
            Replicated(self.peers, "triple"),
            Replicated(self.peers, "pairs", shard_number=3, replication_factor=2),
            Replicated(self.peers, "short", write_consistency_factor=2, **SHORT_JOURNAL),
            Replicated(self.peers, "moving", shard_number=2, replication_factor=2),
        ]
        *self.still, moving = self.collections
        self.workload = Workload(self.peers, self.collections, self.still[-1], seed)
        self.operator = Operator(moving, seed)

    def run(self):
        """Returns whether all cases passed."""
        recovered = self.case("the cluster serves through the faults", self.suffer) and self.case(
            "all replicas end active and equal", self.converge
        )
        cases = {"each point is linearizable": self.check_history, "faults explain all errors": self.check_errors}
        if recovered:
            cases["shards were moved, dropped and resharded, and that was aborted"] = self.check_moves
            cases["no acknowledged write is lost"] = self.check_written_once
            cases["hnsw_check finds nothing"] = self.check_indexes
            cases["takeovers and evictions are as the script and the rules demand"] = self.check_events
        results = [self.case(name, function) for name, function in cases.items()]
        return recovered and all(results)

    def case(self, name, function):
        return tap.case(f"seed {self.seed}: {name}", function)

    def suffer(self):
        def enough_successes():
            tap.same(self.workload.shortfalls(), {}, "rare successes")
            return True

        nemesis = Nemesis(self.cluster, self.still)
        with self.workload, self.operator:
            if UPKEEP:
                self.outlast_a_peer(nemesis)
                self.give_up_a_peer(nemesis)
            for line in read_script(SCRIPT) if SCRIPT else draw_script(self.seed, impossible_faults(self.cluster)):
                nemesis.run(line)
            nemesis.heal()
            wait_until(enough_successes)
            with contextlib.suppress(AssertionError):  # check_moves reports it
                wait_until(lambda: self.operator.surprises or not self.operator.missing(), "every kind of move")

    def outlast_a_peer(self, nemesis):
        """Its replicas are rebuilt while it still runs, if links can be cut. Afterwards it gets its share again."""
        pairs, lost = self.collections[1], self.peers[self.seed % 3]

        def has_replicas():
            return any(str(lost.id) in shard["replicas"] for shard in pairs.placements(avoid=lost).values())

        nemesis.run(f"{'freeze' if self.cluster.cannot_cut else 'isolate'} {lost}")
        wait_until(lambda: not has_replicas(), "the healing", 300)
        nemesis.heal()
        wait_until(has_replicas, "the rebalancing", 300)

    def give_up_a_peer(self, nemesis):
        """A shard fails over between two requests, because many others have lost its leader, which runs on."""
        triple, crowd = self.collections[0], Crowd(self.peers)
        triple.wait_until_active()
        lost, other, _ = triple.roles()
        with self.workload.paused():
            nemesis.run("sleep 2")
            nemesis.run(f"{'freeze' if self.cluster.cannot_cut else 'isolate'} {lost}")
            wait_until(lambda: crowd.update_all(other) or triple.state(lost) == "Dead", "the early failover")
        nemesis.run("sleep 3")
        nemesis.heal()
        crowd.drop()

    def converge(self):
        self.operator.finish()
        for collection in self.collections:
            collection.wait_until_equal()
        for peer, point in itertools.product(self.peers, self.workload.points):
            self.read_finally(peer, point)

    def read_finally(self, peer, point):
        def read():
            with contextlib.suppress(Failed):
                self.workload.read(Rest(peer), point, 10)
                return True
            return False

        wait_until(read, f"a read of {point} through {peer}")

    def check_history(self):
        history = self.workload.history
        outcomes = Counter("read" if each["kind"] == "read" else each["outcome"] for each in history)
        print(f"# operations on {len(self.workload.points)} points: {dict(outcomes)}")
        verdict, explanation = verdicts.judge(history, EVIDENCE / "history")
        assert verdict == verdicts.LINEARIZABLE, explanation

    def check_errors(self):
        surprises = self.workload.surprises + self.operator.surprises
        assert not surprises, f"{len(surprises)} unexpected answers; the first:\n{surprises[0]}"

    def check_moves(self):
        print("#", {" ".join(move): count for move, count in self.operator.done.items()})
        tap.same(self.operator.missing(), [], "moves that never happened")

    def check_written_once(self):
        for collection in self.collections:
            stored = self.scroll(collection)
            acknowledged = self.workload.acknowledged[collection] | set(PRELOADED)
            tap.same(acknowledged - stored.keys(), set(), f"lost points of {collection}")
            tap.same(stored.keys() - self.workload.attempted[collection], set(PRELOADED), "other points")
            for number, found in stored.items():
                tap.same(found, {"payload": number, "vector": number}, f"point {number} of {collection}")

    def scroll(self, collection):
        request = {"offset": FIRST_WRITTEN_ONCE, "limit": 100_000, "with_vector": True}
        page = wait_until(lambda: self.peers[0].post(f"{collection.path}/points/scroll", request), "the points")
        return {record["id"]: content(record) for record in page["points"]}

    def check_indexes(self):
        for collection in self.collections:
            collection.check_indexes()

    def check_events(self):
        *counts, _ = (collection.events() for collection in self.collections)  # the last has the operator's, too
        events = sum(counts, Counter())
        print(f"# {dict(events)}")
        assert SCRIPT or min(events["takeovers"], events["evictions"]) >= 2, events

    def clear(self):
        for collection in self.collections:
            collection.drop()
        for peer in self.peers:
            peer.clear_log()


def run_rounds(cluster):
    deadline = time.monotonic() + SECONDS
    for seed in itertools.count(SEED):
        current = Round(cluster, seed)
        passed = current.run()
        for peer in cluster.peers:
            shutil.copy(peer.log_file, EVIDENCE / f"{peer}.log")
        if not passed:
            cluster.print_logs()
            print(f"# The history and the logs are in {EVIDENCE}. SEED={seed} repeats the faults.")
        if not passed or time.monotonic() >= deadline:
            return
        current.clear()


def main():
    with sandbox.SandboxCluster(sandbox.enter(), SETTINGS) as cluster:
        shutil.rmtree(EVIDENCE, ignore_errors=True)
        EVIDENCE.mkdir(parents=True)
        for name, verdict in {
            "accepts linearizable histories": verdicts.LINEARIZABLE,
            "rejects each anomaly": verdicts.ILLEGAL,
            "refuses malformed histories": verdicts.MALFORMED,
        }.items():
            tap.case(f"the checker {name}", verdicts.check_examples, verdict, cluster.directory)
        for fault, reason in impossible_faults(cluster).items():
            tap.skip(f"the fault {fault}", reason)
        cluster.start(3)
        run_rounds(cluster)
    tap.finish()


if __name__ == "__main__":
    main()
