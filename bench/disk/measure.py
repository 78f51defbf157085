"""Measures load, build and searches with memory for a quarter of the vectors, for `bench/run disk-SET`.

Prints the records of bench/report/records.h. Each system has a control group of its own, and they take turns.
No query is timed twice, because its pages might still be cached.
"""

import argparse
import os
import shutil
import subprocess
import time
from bisect import bisect_left
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass, field
from pathlib import Path

import numpy as np
import qdrant_shard
from collection import Collection
from matrices import Ids, Matrix, exact_neighbours, normalized, read_matrix, recall
from memory_group import MemoryGroup, cache, evict
from searches import LIMIT
from servers import Effort, Postgres, Qdrant

from bench.report.records import record, say

VECEXT, PGVECTOR, QDRANT = "vecext", "pgvector", "Qdrant"
VECEXTD, TUNED = "vecextd", "vecextd, more buffers"
RECALL, KNOWN_QUERIES, MOST_IN_TURN, TURN_SECONDS = 0.95, 1000, 1000, 4
EFS = sorted({round(10 * 1.08**step) for step in range(60)})
OVERSAMPLINGS = (1, 1.5, 2, 3)
MB = 1 << 20
COMMON_SETTINGS = ("autovacuum=off", "jit=off", "enable_seqscan=off", "max_connections=20", "wal_buffers=2MB")

System = Postgres | Collection | Qdrant


@contextmanager
def limited(name: str, system: System, limit: int) -> Iterator[None]:
    evict(system.files())
    with closing(MemoryGroup(name, limit)) as group, system.running(group.prefix()):
        yield


def build_vecext(server: Postgres, base: Matrix, graph: str, limit: int) -> None:
    """Builds lists unless `graph` has options. The build needs memory of its own, so shared buffers are smaller."""
    server.harness("remove")
    memory = (f"shared_buffers={limit * 2 // 3 // MB}MB", f"maintenance_work_mem={limit // 32 // MB}MB")
    server.settings = (*COMMON_SETTINGS, *memory)
    with limited("build", server, limit):
        start = time.perf_counter()
        server.load("vecext", base)
        loaded = time.perf_counter()
        record(VECEXT, "load within the limit", loaded - start, "s")
        server.index(f"{graph or 'lists_per_row = 2'}, placement = pinned", "hnsw" if graph else "inverted")
        record(VECEXT, "build within the limit", time.perf_counter() - loaded, "s")


def build_pgvector(server: Postgres, base: Matrix, options: str) -> None:
    server.harness("remove")
    server.settings = ("max_wal_size=8GB", f"maintenance_work_mem={2 * base.nbytes // MB}MB")
    with server.running():
        server.load("vector", base)
        server.index(options)


def build_qdrant(shard: Qdrant, base: Matrix) -> None:
    shutil.rmtree(shard.place, ignore_errors=True)
    batches = (base[first : first + 1000].tolist() for first in range(0, len(base), 1000))
    qdrant_shard.create(shard.place, batches, base.shape[1])


def build_collections(collection: Collection, copy: Collection, base: Matrix, limit: int) -> None:
    for place in (collection.place, copy.place):
        shutil.rmtree(place, ignore_errors=True)
    with closing(MemoryGroup("load", limit)) as group, collection.running(group.prefix()):
        start = time.perf_counter()
        collection.load(base)
        record(VECEXTD, "load within the limit", time.perf_counter() - start, "s")
    subprocess.run(["cp", "-a", collection.place, copy.place], check=True)  # with the files' owner


def least_efforts(system: System, truth: Ids) -> dict[Effort, float]:
    """The least ef that reaches the recall, for each oversampling. Recall does not depend on memory."""
    recalls: dict[Effort, float] = {}

    def suffices(effort: Effort) -> bool:
        recalls[effort] = recall(system.search(effort, range(len(truth)), 2).ids, truth)
        return recalls[effort] >= RECALL

    least = {}
    cache(system.files())
    with system.running():
        for oversampling in OVERSAMPLINGS if isinstance(system, Qdrant) else (1,):
            efforts = [Effort(ef, oversampling) for ef in EFS]
            if (place := bisect_left(efforts, True, key=suffices)) < len(efforts):
                least[efforts[place]] = recalls[efforts[place]]
    if not least:
        raise SystemExit(f"no setting reaches recall {RECALL}: {recalls}")
    return least


@dataclass
class Tally:
    seconds: float = 0
    reads: int = 0
    bytes: int = 0
    latencies: list[float] = field(default_factory=list)

    def rate(self) -> float:
        return len(self.latencies) / self.seconds


class Turns:
    """Times one system, each time on queries that it has not seen."""

    def __init__(self, system: System, query_count: int) -> None:
        self.system, self.unseen, self.count = system, range(query_count), 20
        device = system.files().stat().st_dev
        self.statistics = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat")

    def device_reads(self) -> tuple[int, int]:
        requests, _, sectors = map(int, self.statistics.read_text().split()[:3])
        return requests, 512 * sectors

    def take(self, effort: Effort, clients: int, tally: Tally) -> Tally:
        queries, self.unseen = self.unseen[: self.count], self.unseen[self.count :]
        if len(queries) < self.count:
            raise SystemExit("there are too few queries for so many rounds")
        before = self.device_reads()
        searches = self.system.search(effort, queries, clients)
        after = self.device_reads()
        tally.seconds += searches.seconds
        tally.latencies += searches.latencies
        tally.reads += after[0] - before[0]
        tally.bytes += after[1] - before[1]
        self.count = min(MOST_IN_TURN, 1 + int(TURN_SECONDS * len(queries) / searches.seconds))
        return tally

    def fastest(self, efforts: list[Effort], clients: int) -> Effort:
        """Also fills the caches."""
        for _ in range(4):
            self.take(efforts[0], clients, Tally())
        return max(efforts, key=lambda effort: self.take(effort, 1, Tally()).rate())


def report(name: str, clients: int, tally: Tally) -> None:
    label, count = f"{clients} client{'s' * (clients > 1)}", len(tally.latencies)
    record(name, f"{label}: searches per second", tally.rate(), "1/s")
    record(name, f"{label}: p99", float(np.percentile(tally.latencies, 99)) * 1e3, "ms")
    record(name, f"{label}: searches timed", count)
    if clients == 1:
        record(name, "disk reads per search", tally.reads / count)
        record(name, "read from disk per search", tally.bytes / count / 1e3, "kB")


def measure(systems: dict[str, System], truth: Ids, query_count: int, limit: int, options: argparse.Namespace) -> None:
    say("finding the settings for the recall")
    recalls = {name: least_efforts(system, truth) for name, system in systems.items()}
    turns = {name: Turns(system, query_count) for name, system in systems.items()}
    efforts = {}
    with ExitStack() as stack:
        for name, system in systems.items():
            say(f"warming up {name}")
            stack.enter_context(limited(name, system, limit))
            effort = efforts[name] = turns[name].fastest(list(recalls[name]), options.clients)
            record(name, "recall@10", recalls[name][effort])
            record(name, "ef", effort.ef)
            if name == QDRANT:
                record(name, "oversampling", effort.oversampling)
        tallies = {(name, clients): Tally() for clients in (1, options.clients) for name in systems}
        for _ in range(options.rounds):
            for (name, clients), tally in tallies.items():
                turns[name].take(efforts[name], clients, tally)
    for (name, clients), tally in tallies.items():
        report(name, clients, tally)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for option in ("--base", "--queries"):
        parser.add_argument(option, type=Path, required=True)
    for option in ("--vecext", "--pgvector", "--graph", "--codes", "--reuse-peer", "--reuse-index"):
        parser.add_argument(option, required=True)
    for option in ("--rounds", "--clients"):
        parser.add_argument(option, type=int, required=True)
    options = parser.parse_args()
    base, queries = read_matrix(options.base), read_matrix(options.queries)
    limit = base.nbytes // 4
    record(VECEXT, "memory limit", limit / 1e6, "MB")

    vecext = Postgres(options.base.with_suffix(".vecext"), options.vecext, queries)
    qdrant = Qdrant(options.base.with_suffix(".qdrant"), options.queries)
    systems: dict[str, System] = {VECEXT: vecext, QDRANT: qdrant}
    search_settings = (*COMMON_SETTINGS, f"shared_buffers={limit * 4 // 5 // MB}MB")
    if options.reuse_index != "yes":
        say("loading and building within the limit")
        build_vecext(vecext, base, options.codes and f"{options.graph}, {options.codes}", limit)
    vecext.settings = (*search_settings, "shared_preload_libraries=vecext")
    with vecext.running(), closing(vecext.connect()) as table:
        record(VECEXT, "index size : vectors", table.megabytes() * 1e6 / base.nbytes)
    if options.reuse_peer != "yes" or not qdrant.place.exists():
        say("building Qdrant's shard without a limit")
        build_qdrant(qdrant, base)
    collection = systems[VECEXTD] = Collection(options.base.with_suffix(".vecextd"), queries)
    tuned = systems[TUNED] = Collection(options.base.with_suffix(".vecextd-tuned"), queries, limit * 7 // 10 // MB)
    if options.reuse_peer != "yes" or not tuned.place.exists():
        say("loading a collection within the limit")
        build_collections(collection, tuned, base, limit)
    if options.pgvector:
        pgvector = systems[PGVECTOR] = Postgres(options.base.with_suffix(".pgvector"), options.pgvector, queries)
        if options.reuse_peer != "yes" or not pgvector.place.exists():
            say("building pgvector's index without a limit")
            build_pgvector(pgvector, base, options.graph)
        pgvector.settings = search_settings
    else:
        say("pgvector is left out, because PGVECTOR_BIN is not set")
    truth = exact_neighbours(normalized(base), normalized(queries[:KNOWN_QUERIES]), LIMIT)
    measure(systems, truth, len(queries), limit, options)


if __name__ == "__main__":
    main()
