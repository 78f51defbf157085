# soak.py: three peers or a node serve the same collections for hours, with a fault every 20 seconds. See README.md.

import contextlib
import itertools
import math
import os
import random
import shutil
import statistics
import sys
import time
from collections import Counter, defaultdict
from pathlib import Path

TESTS = Path(__file__).resolve().parents[2]
sys.path[1:1] = [str(TESTS.parent), str(TESTS / "e2e/snapshots"), str(TESTS / "e2e/source")]

import guests
import ledger
import sandbox
import tap
import usage
from faults import FAULTS, PROCESS_FAULTS, Nemesis, impossible_faults
from followed import FollowedSource
from managed import Source
from mixed_load import DIMENSIONS, LANDMARKS, MixedLoad, vector_of
from models import Service
from moves import Operator
from peers import SMALL_NODE, Cluster, wait_until
from protocols import Failed
from replicated import SHORT_JOURNAL, Replicated, Unreplicated
from session import Session

SECONDS = int(os.environ["SOAK_SECONDS"])
SEED = int(os.environ.get("SEED", "1"))
EVIDENCE = Path(os.environ["SOAK_LOGS"])
DEFAULTS = dict.fromkeys(key for key in SMALL_NODE if key.startswith("postgres."))
FAULT_PERIOD, LONGEST_FAULT, LONGEST_STRETCH, MOVE_PAUSE = 20, 10, 600, 30  # seconds
FATAL_FAULTS = ("kill", "stop", "kill-postgres", "kill-etcd", "fill-disk")  # they can end a process
NODE_FAULTS = [fault for fault in PROCESS_FAULTS if "etcd" not in fault]
WARM_UP = 600  # seconds until pools and caches have their sizes
SHORTEST = 2 * WARM_UP  # seconds that give each median of check_flat ten samples
GROWTH = 1.2


class Gauges:
    """Samples of one peer's resources."""

    def __init__(self, peer, table):
        self._peer, self._table, self._samples = peer, table, defaultdict(list)

    def search_microseconds(self, sql):
        """The CPU of the backend. The first searches fill its caches."""
        column = sql.one(
            f"SELECT attname FROM pg_attribute WHERE (attrelid, atttypid) = ('{self._table}'::regclass, 'vector'::regtype)"
        )
        clock, times = Path(f"/proc/{sql.connection.info.backend_pid}/schedstat"), []
        for landmark in LANDMARKS[:30]:
            sql(f"SELECT id FROM {self._table} ORDER BY \"{column}\" <-> '{vector_of(landmark)}' LIMIT 10")
            times.append(int(clock.read_text().split()[0]) / 1000)
        return (times[-1] - times[9]) / 20

    def sample(self):
        """The lives have tables of random sizes, so their database does not count."""
        sql, parts = Session(self._peer), usage.parts(self._peer)
        lives = {pid for (pid,) in sql("SELECT pid FROM pg_stat_activity WHERE datname = %s", guests.LIVES_DATABASE)}
        parts["PostgreSQL"] = set(parts["PostgreSQL"]) - lives
        now = {f"memory of {part} (MB)": usage.private_mb(pids) for part, pids in parts.items()}
        now["threads of vecextd"] = usage.threads(parts["vecextd"])
        now["open files of vecextd"] = usage.open_files(self._peer.process.pid)
        now["storage (MB)"] = usage.disk_mb(self._peer.storage)
        now["storage (MB)"] -= sql.one("SELECT pg_database_size(%s)", guests.LIVES_DATABASE) / usage.MB
        now["CPU of a search (microseconds)"] = self.search_microseconds(sql)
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
    """A restart would hide a leak. So no fault ends a process of the first peer, the elder, after the warm-up."""

    def __init__(self, cluster, peers, more_guests=()):
        self.cluster, self.peers, self.elder, self.is_node = cluster, peers, peers[0], len(peers) == 1
        collection = Unreplicated if self.is_node else Replicated
        vectors = {"vectors": {"v": {"size": DIMENSIONS, "distance": "Euclid"}}}
        self.collections = [
            collection(self.peers, "triple", **vectors),
            collection(self.peers, "pairs", shard_number=3, replication_factor=2, **vectors),
            collection(self.peers, "short", write_consistency_factor=2, **SHORT_JOURNAL, **vectors),
            collection(self.peers, "moving", shard_number=2, replication_factor=2, **vectors),
        ]
        table = self.collections[0].table()
        self.load, self.gauges = MixedLoad(self.peers, self.collections, SEED), Gauges(self.elder, table)
        self.guests = [
            *(guest(peers, SEED) for guest in (guests.Statements, guests.Lives, guests.ImpatientWriters)),
            guests.OldSnapshots(peers, SEED, table),
            guests.Backups(peers, SEED, self.collections, cluster.single(name="spare")),
            *more_guests,
        ]
        self.nemesis, self.script = Nemesis(cluster, self.collections, peers), self.draw_faults()
        self.operator, self.totals = None, Counter()

    def draw_faults(self):
        numbers = random.Random(SEED)
        possible = (
            NODE_FAULTS if self.is_node else [each for each in FAULTS if each not in impossible_faults(self.cluster)]
        )
        while True:
            for fault in numbers.sample(possible, len(possible)):
                may_end_elder = self.is_node and self.totals["faults"] * FAULT_PERIOD < SECONDS / 5
                if victims := self.peers[fault in FATAL_FAULTS and not may_end_elder :]:
                    yield f"{fault} {numbers.choice(victims)}; sleep {numbers.uniform(1, LONGEST_FAULT):.1f}; heal"

    def run(self):
        self.load.fill()
        stretches = math.ceil(SECONDS / LONGEST_STRETCH)
        for number in range(1, stretches + 1):
            if not self.run_stretch(number, SECONDS / stretches):
                self.cluster.print_logs()
                return
        print(f"# in all: {dict(self.totals)}")
        name = f"the memory, threads, files, storage and search time of {self.elder} stay flat"
        if SECONDS >= SHORTEST:
            tap.case(name, self.gauges.check_flat)
        else:
            tap.skip(name, f"needs SOAK_SECONDS={SHORTEST} or more")

    def run_stretch(self, number, seconds):
        """Returns whether the cluster has recovered, so that the soak can go on."""

        def case(name, function, *arguments):
            return tap.case(f"stretch {number}: {name}", function, *arguments)

        self.operator = None if self.is_node else Operator(self.collections[-1], f"{SEED} {number}", MOVE_PAUSE)
        recovered = case("the peers outlast the faults", self.suffer, seconds) and case(
            "all replicas end active and equal", self.converge
        )
        if recovered:
            case("no acknowledged write is lost", self.check_points)
            case("hnsw_check finds nothing", self.check_indexes)
            for guest in self.guests:
                case(guest.promise, guest.check)
        case("searches find their points", self.check_searches)
        case("faults explain all errors", self.check_errors)
        self.totals.update(self.load.counts, moves=self.operator.done.total() if self.operator else 0)
        self.totals.update({type(guest).__name__: guest.rounds for guest in self.guests})
        print(f"# {dict(self.load.counts)}\n# {self.elder}: {self.gauges.latest()}", flush=True)
        self.save_logs()
        return recovered

    def suffer(self, seconds):
        deadline = time.monotonic() + seconds
        with contextlib.ExitStack() as running:
            for part in filter(None, (self.load, self.operator, *self.guests)):
                running.enter_context(part)
            while (began := time.monotonic()) < deadline:
                self.nemesis.run(next(self.script))
                self.totals["faults"] += 1
                time.sleep(max(0, began + FAULT_PERIOD - time.monotonic()))
                self.elder.wait_ready()
                self.gauges.sample()

    def converge(self):
        if self.operator:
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
        surprises = self.load.surprises + (self.operator.surprises if self.operator else [])
        assert not surprises, f"{len(surprises)} unexpected answers; the first:\n{''.join(surprises[:3])}"

    def save_logs(self):
        """The sandbox keeps them in memory, and only until it ends."""
        for peer in self.peers:
            shutil.copy(peer.log_file, EVIDENCE / f"{peer}.log")


def soak_peers():
    with sandbox.SandboxCluster(sandbox.enter(), DEFAULTS | {"cluster.resharding_enabled": True}) as cluster:
        for fault, reason in impossible_faults(cluster).items():
            tap.skip(f"the fault {fault}", reason)
        Soak(cluster, cluster.start(3)).run()


def soak_node():
    with Cluster(DEFAULTS) as cluster, Source(cluster) as source:
        service = Service()
        peers = [cluster.single(source.settings() | service.settings()).start()]
        Soak(cluster, peers, [FollowedSource(peers, SEED, source, service)]).run()


def main():
    shutil.rmtree(EVIDENCE, ignore_errors=True)
    EVIDENCE.mkdir(parents=True)
    (soak_node if os.environ["SOAK_PEERS"] == "1" else soak_peers)()
    tap.case("the ledger accepts late updates and rejects lost ones", ledger.check_examples)
    tap.finish()


if __name__ == "__main__":
    main()
