# soak.py: three peers serve the same collections for hours, with a fault every 20 seconds. See README.md.

import itertools
import math
import os
import random
import shutil
import statistics
import time
from collections import Counter, defaultdict

import ledger
import sandbox
import tap
import usage
from faults import FAULTS, Nemesis, impossible_faults
from mixed_load import DIMENSIONS, MixedLoad
from moves import Operator
from peers import REPO, wait_until
from protocols import Failed
from replicated import SHORT_JOURNAL, Replicated

SECONDS = int(os.environ["SOAK_SECONDS"])
SEED = int(os.environ.get("SEED", "1"))
EVIDENCE = REPO / "build/check/cluster_soak/logs"
FAULT_PERIOD, LONGEST_FAULT, LONGEST_STRETCH, MOVE_PAUSE = 20, 10, 600, 30  # seconds
FATAL_FAULTS = ("kill", "stop", "kill-postgres", "kill-etcd", "fill-disk")  # they can end a process
WARM_UP = 600  # seconds until pools and caches have their sizes
SHORTEST = 2 * WARM_UP  # seconds that give each median of check_flat ten samples
GROWTH = 1.2


class Gauges:
    """Samples of one peer's resources."""

    def __init__(self, peer):
        self._peer, self._samples = peer, defaultdict(list)

    def sample(self):
        parts = usage.parts(self._peer)
        now = {f"memory of {part} (MB)": usage.private_mb(pids) for part, pids in parts.items()}
        now["threads of vecextd"] = usage.threads(parts["vecextd"])
        now["open files of vecextd"] = usage.open_files(self._peer.process.pid)
        now["storage (MB)"] = usage.disk_mb(self._peer.storage)
        for name, value in now.items():
            self._samples[name].append(value)

    def latest(self):
        return {name: round(values[-1]) for name, values in self._samples.items()}

    def check_flat(self):
        """Compares the last third after the warm-up with the first. Medians ignore the peaks that faults cause."""
        grown = []
        for name, values in self._samples.items():
            warm = values[max(len(values) // 4, len(values) * WARM_UP // SECONDS) :]
            ends = [len(warm) * i // 3 for i in range(4)]
            thirds = [statistics.median(warm[first:last]) for first, last in itertools.pairwise(ends)]
            print(f"# {name}, by third: {[round(each) for each in thirds]}, peak {max(values):.0f}")
            if thirds[2] > GROWTH * thirds[0] + 8:  # small figures move in steps
                grown.append(name)
        tap.same(grown, [], "what has grown")


class Soak:
    """A restart would hide a leak. So the faults never end a process of the first peer, the elder."""

    def __init__(self, cluster):
        self.cluster, self.peers, self.elder = cluster, cluster.peers, cluster.peers[0]
        vectors = {"vectors": {"v": {"size": DIMENSIONS, "distance": "Euclid"}}}
        self.collections = [
            Replicated(self.peers, "triple", **vectors),
            Replicated(self.peers, "pairs", shard_number=3, replication_factor=2, **vectors),
            Replicated(self.peers, "short", write_consistency_factor=2, **SHORT_JOURNAL, **vectors),
            Replicated(self.peers, "moving", shard_number=2, replication_factor=2, **vectors),
        ]
        self.load, self.gauges = MixedLoad(self.peers, self.collections, SEED), Gauges(self.elder)
        self.nemesis, self.script = Nemesis(cluster, self.collections), self.draw_faults()
        self.operator, self.totals = None, Counter()

    def draw_faults(self):
        numbers, possible = (
            random.Random(SEED),
            [each for each in FAULTS if each not in impossible_faults(self.cluster)],
        )
        while True:
            for fault in numbers.sample(possible, len(possible)):
                victim = numbers.choice(self.peers[1:] if fault in FATAL_FAULTS else self.peers)
                yield f"{fault} {victim}; sleep {numbers.uniform(1, LONGEST_FAULT):.1f}; heal"

    def run(self):
        self.load.fill()
        stretches = math.ceil(SECONDS / LONGEST_STRETCH)
        for number in range(1, stretches + 1):
            if not self.run_stretch(number, SECONDS / stretches):
                self.cluster.print_logs()
                return
        print(f"# in all: {dict(self.totals)}")
        name = f"the memory, threads, files and storage of {self.elder} stay flat"
        if SECONDS >= SHORTEST:
            tap.case(name, self.gauges.check_flat)
        else:
            tap.skip(name, f"needs SOAK_SECONDS={SHORTEST} or more")

    def run_stretch(self, number, seconds):
        """Returns whether the cluster has recovered, so that the soak can go on."""

        def case(name, function, *arguments):
            return tap.case(f"stretch {number}: {name}", function, *arguments)

        self.operator = Operator(self.collections[-1], f"{SEED} {number}", MOVE_PAUSE)
        recovered = case("the peers outlast the faults", self.suffer, seconds) and case(
            "all replicas end active and equal", self.converge
        )
        if recovered:
            case("no acknowledged write is lost", self.check_points)
            case("hnsw_check finds nothing", self.check_indexes)
        case("searches find their points", self.check_searches)
        case("faults explain all errors", self.check_errors)
        self.totals.update(self.load.counts, moves=self.operator.done.total())
        print(f"# {dict(self.load.counts)}\n# {self.elder}: {self.gauges.latest()}", flush=True)
        self.save_logs()
        return recovered

    def suffer(self, seconds):
        deadline = time.monotonic() + seconds
        with self.load, self.operator:
            while (began := time.monotonic()) < deadline:
                self.nemesis.run(next(self.script))
                self.totals["faults"] += 1
                time.sleep(max(0, began + FAULT_PERIOD - time.monotonic()))
                self.gauges.sample()

    def converge(self):
        self.operator.finish()
        for collection in self.collections:
            collection.wait_until_equal()

    def check_points(self):
        def verify(collection):
            try:
                self.load.verify_all(self.elder, collection)
            except Failed:
                return False
            return True

        for collection in self.collections:
            wait_until(lambda each=collection: verify(each), f"the points of {collection}")
        assert self.load.counts["acknowledged updates"] > 0, "no update has succeeded"
        assert not self.load.losses, f"{len(self.load.losses)} points are wrong: {self.load.losses[:10]}"

    def check_indexes(self):
        for collection in self.collections:
            collection.check_indexes()

    def check_searches(self):
        searches, missed = self.load.counts["searches"], self.load.counts["missed landmarks"]
        assert missed < 0.02 * searches, f"{missed} of {searches} searches missed the point with their vector"

    def check_errors(self):
        surprises = self.load.surprises + self.operator.surprises
        assert not surprises, f"{len(surprises)} unexpected answers; the first:\n{''.join(surprises[:3])}"

    def save_logs(self):
        """The sandbox keeps them in memory, and only until it ends."""
        for peer in self.peers:
            shutil.copy(peer.log_file, EVIDENCE / f"{peer}.log")


def main():
    with sandbox.SandboxCluster(sandbox.enter(), {"cluster.resharding_enabled": True}) as cluster:
        shutil.rmtree(EVIDENCE, ignore_errors=True)
        EVIDENCE.mkdir(parents=True)
        tap.case("the ledger accepts late updates and rejects lost ones", ledger.check_examples)
        for fault, reason in impossible_faults(cluster).items():
            tap.skip(f"the fault {fault}", reason)
        cluster.start(3)
        Soak(cluster).run()
    tap.finish()


if __name__ == "__main__":
    main()
