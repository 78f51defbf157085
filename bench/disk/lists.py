"""Follows an inverted index of dense vectors through its life, for `bench/run lists-SET` and `largest-SET`.

Prints the records of bench/report/records.h. The server has no background workers, so one backend does all the work.
"""

import argparse
import struct
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path

import list_peers
import numpy as np
from matrices import Ids, Matrix, exact_neighbours, normalized, read_matrix, recall
from memory_group import MemoryGroup, evict
from servers import EF_PER_EFFORT, Postgres
from systems import Request, System, encode, literal
from turns import Point, cost_at

from bench.harness.table import Table, where
from bench.report.records import record, say

VECEXT, GRAPH = "vecext", "graph"
RECALL, DEFAULT_EF, FEWER_QUERIES, GRAPH_INSERTS = 0.95, 100, 200, 20_000
EFS = tuple(round(5 * 1.4**step) for step in range(17))
FILTERS = {1: "no filter", 10: "10 % match", 100: "1 % match"}
SETTINGS = ("autovacuum=off", "jit=off", "max_worker_processes=0", "max_parallel_maintenance_workers=0",
            "max_wal_size=4GB", "checkpoint_timeout=1h", "hnsw.use_copy=off", "plan_cache_mode=force_generic_plan")  # fmt: skip


def encode_halves(vector: Matrix) -> bytes:
    return struct.pack(">2h", len(vector), 0) + bytes(vector.astype(">f2").tobytes())


class Index:
    """One of the table's two indexes. The other one is hidden while it is used."""

    def __init__(self, table: Table, other: str, encoder: Callable[[Matrix], bytes]) -> None:
        self.table, self.other, self.encoder = table, other, encoder

    @contextmanager
    def alone(self, ef: int) -> Iterator[None]:
        with self.table.connection.transaction(force_rollback=True):
            self.table.run(f"DROP INDEX IF EXISTS {self.other}")
            self.table.run(f"SET hnsw.ef_search = {min(ef, 1000)}; SET inverted.effort = {ef / EF_PER_EFFORT}")
            yield

    def search(self, queries: Matrix, request: Request) -> tuple[float, Ids]:
        with self.alone(request.ef):
            sql = f"SELECT id FROM items {where(request.one_in)} ORDER BY v <=> $1 LIMIT {request.k}"
            return self.table.repeat(sql, map(self.encoder, queries))

    def buffers(self, queries: Matrix, ef: int) -> tuple[float, float]:
        """The pages that a search touches, and those of them that were not in shared buffers."""
        with self.alone(ef):
            sql = "EXPLAIN (ANALYZE, BUFFERS, TIMING off, FORMAT JSON) SELECT id FROM items ORDER BY v <=> {} LIMIT 10"
            plans = [self.table.value(sql.format(literal(query)))[0]["Plan"] for query in queries]
        hits, reads = (float(np.mean([plan[f"Shared {kind} Blocks"] for plan in plans])) for kind in ("Hit", "Read"))
        return hits + reads, reads


class Life:
    def __init__(self, options: argparse.Namespace) -> None:
        self.base, self.queries = read_matrix(options.base), normalized(read_matrix(options.queries))
        self.rounds, self.limit = options.rounds, options.limit
        self.type = "halfvec" if self.limit else "vector"
        self.encoder: Callable[[Matrix], bytes] = encode_halves if self.limit else encode
        self.server = Postgres(options.base.with_suffix(".lists"), options.vecext, self.queries)
        self.efs: dict[str, int] = {}
        say("finding the true neighbours")
        self.truths = {n: exact_neighbours(self.base, self.queries_for(n), 10, n, normalized) for n in FILTERS}

    def queries_for(self, one_in: int) -> Matrix:
        return self.queries if one_in == 1 and not self.limit else self.queries[:FEWER_QUERIES]

    @contextmanager
    def session(self, buffers: int, work_memory: int = 256) -> Iterator[Table]:
        """Starts the server anew. Both sizes are in MB."""
        self.server.settings = (*SETTINGS, f"shared_buffers={buffers}MB", f"maintenance_work_mem={work_memory}MB")
        with ExitStack() as stack:
            prefix = stack.enter_context(closing(MemoryGroup("lists", self.limit << 20))).prefix() if self.limit else []
            stack.enter_context(self.server.running(prefix))
            yield stack.enter_context(closing(self.server.connect()))

    def indexes(self, table: Table) -> dict[str, Index]:
        others = {VECEXT: GRAPH, GRAPH: "nearest"} if table.value("SELECT to_regclass('graph')") else {VECEXT: GRAPH}
        return {name: Index(table, other, self.encoder) for name, other in others.items()}

    def point(self, system: System, request: Request, count: int | None = None) -> Point:
        queries = self.queries_for(request.one_in)[:count]
        seconds, found = system.search(queries, request)
        return Point(recall(found, self.truths[request.one_in][: len(queries)]), seconds / len(queries) * 1e6)

    def cost(self, system: System, one_in: int = 1, count: int | None = None) -> tuple[float, int]:
        """The CPU time at the recall, and the least ef that reaches it. Both are infinite if none does."""
        for place, ef in enumerate(EFS):
            if self.point(system, Request(ef, one_in=one_in), count).recall >= RECALL:
                requests = [Request(each, one_in=one_in) for each in EFS[max(place - 1, 0) : place + 1]]
                curve = [min(self.point(system, each, count) for _ in range(self.rounds)) for each in requests]
                return cost_at(curve, RECALL) or np.inf, ef
        return np.inf, EFS[-1]

    def create(self, table: Table, one_ins: tuple[int, ...]) -> None:
        table.create(f"{self.type}({self.base.shape[1]})", one_ins)

    def build(self, table: Table) -> None:
        say("loading and building")
        self.create(table, (10, 100))
        table.copy(map(self.encoder, self.base))
        table.run("VACUUM ANALYZE items")
        start = time.perf_counter()
        self.record_build(VECEXT, table.index(f"inverted (v {self.type}_cosine_ops)"), table.megabytes())
        record(VECEXT, "build time", time.perf_counter() - start, "s")
        record(
            VECEXT, "bytes a row that are placed", table.value("SELECT inverted_prewarm('nearest')") * 8192 / table.rows
        )

    def record_build(self, name: str, seconds: float, megabytes: float) -> None:
        record(name, "build: CPU per row", seconds / len(self.base) * 1e6, "us")
        record(name, "bytes a row", megabytes * 1e6 / len(self.base))

    def build_graph(self, table: Table) -> None:
        say("building the graph")
        table.run("SET maintenance_work_mem = '5GB'")
        seconds = table.cpu_seconds_of(
            "CREATE INDEX graph ON items USING hnsw (v vector_cosine_ops) WITH (exact = heap)"
        )
        self.record_build(GRAPH, seconds, table.megabytes(GRAPH))

    def search(self, indexes: Mapping[str, Index]) -> None:
        for one_in, label in FILTERS.items():
            say(label)
            for name, index in indexes.items():
                microseconds, ef = self.cost(index, one_in)
                self.efs.setdefault(name, ef)
                record(name, f"{label}: CPU at recall {RECALL}", microseconds, "us")
            self.search_by_default(indexes[VECEXT], label, one_in)
        for name, index in indexes.items():
            record(name, "pages per search", index.buffers(self.queries[:FEWER_QUERIES], self.efs[name])[0])

    def search_by_default(self, index: Index, label: str, one_in: int = 1) -> None:
        point = self.point(index, Request(DEFAULT_EF, one_in=one_in))
        record(VECEXT, f"{label}: recall by default", point.recall)
        record(VECEXT, f"{label}: CPU by default", point.microseconds, "us")

    def search_unseen(self, table: Table, label: str) -> None:
        """Earlier queries fill the buffers, and the last ones are measured."""
        for name, index in self.indexes(table).items():
            request, last = Request(self.efs[name]), self.queries[-2 * FEWER_QUERIES :]
            index.search(self.queries[: -len(last)], request)
            record(name, f"{label}: reads per search", index.buffers(last[:FEWER_QUERIES], request.ef)[1])
            start = time.perf_counter()
            record(name, f"{label}: CPU", index.search(last[FEWER_QUERIES:], request)[0] / FEWER_QUERIES * 1e6, "us")
            record(name, f"{label}: time", (time.perf_counter() - start) / FEWER_QUERIES * 1e6, "us")

    def search_libraries(self) -> None:
        rows = normalized(self.base)
        with tempfile.TemporaryDirectory(dir=self.server.place.parent) as directory:
            for name in ("faiss", "LanceDB"):
                say(name)
                peer = list_peers.Faiss(rows) if name == "faiss" else list_peers.Lance(rows, Path(directory))
                costs = {}
                for peer.refinement in list_peers.REFINEMENTS:
                    if self.point(peer, Request(EFS[-1]), FEWER_QUERIES // 4).recall >= RECALL:
                        costs[peer.refinement] = self.cost(peer, count=FEWER_QUERIES)[0]
                peer.refinement = min(costs, key=costs.__getitem__)
                record(name, f"{FILTERS[1]}: CPU at recall {RECALL}", self.cost(peer)[0], "us")

    def insert(self, name: str, label: str, table: Table, rows: Iterator[Matrix], merge: str = "") -> None:
        table.run("CHECKPOINT")
        first, seconds, wal = table.rows, table.cpu_seconds(), table.wal_bytes()
        table.copy(map(self.encoder, rows))
        table.run(merge or "SELECT")
        record(name, f"{label}: CPU per row", (table.cpu_seconds() - seconds) / (table.rows - first) * 1e6, "us")
        record(name, f"{label}: WAL per row", (table.wal_bytes() - wal) / (table.rows - first) / 1e3, "kB")

    def insert_into_graph(self, table: Table) -> None:
        """Filling it would take too long. So it gets a few mixtures of its rows, which are then taken back."""
        count = min(GRAPH_INSERTS, len(self.base) // 2)
        with self.indexes(table)[GRAPH].alone(DEFAULT_EF):
            self.insert(
                GRAPH, "fill", table, iter(self.base[:count] + self.base[-count:]), "SELECT hnsw_merge('graph')"
            )
        table.run("DROP INDEX graph")
        table.run("VACUUM items")

    def replace_a_tenth(self, table: Table) -> None:
        """The same rows come back, so the true neighbours stay the same."""
        say("replacing a tenth")
        count = len(self.base) // 10
        table.run(f"DROP INDEX by_mod10, by_mod100; DELETE FROM items WHERE id < {count}")
        table.run("VACUUM (INDEX_CLEANUP off, PROCESS_TOAST off) items")
        table.run("CHECKPOINT")
        wal = table.wal_bytes()
        record(VECEXT, "VACUUM of a tenth: CPU", table.cpu_seconds_of("VACUUM (PROCESS_TOAST off) items"), "s")
        record(VECEXT, "VACUUM of a tenth: WAL", (table.wal_bytes() - wal) / 1e6, "MB")
        table.rows = 0
        self.insert(VECEXT, "inserting it again", table, iter(self.base[:count]))
        self.search_by_default(self.indexes(table)[VECEXT], "afterwards")

    def fill(self, table: Table) -> None:
        """Drifting rows come topic by topic. A row's topic is the nearest of 32 rows."""
        topics = np.argmax(self.base @ normalized(self.base[:32]).T, axis=1)
        fresh = self.indexes(table)[VECEXT]
        for label, order in (("fill", np.arange(len(topics))), ("drifting fill", np.argsort(topics, kind="stable"))):
            say(label)
            self.create(table, ())
            table.index(f"inverted (v {self.type}_cosine_ops)")
            self.insert(VECEXT, label, table, (self.base[row] for row in order))
            table.run("ANALYZE items")
            found = fresh.search(self.queries, Request(self.efs[VECEXT]))[1]
            record(
                VECEXT, f"{label}: recall", recall([order[ids].tolist() for ids in map(list, found)], self.truths[1])
            )
            record(
                VECEXT, f"{label}: pages per search", fresh.buffers(self.queries[:FEWER_QUERIES], self.efs[VECEXT])[0]
            )


def measure_in_memory(life: Life, parts: list[str]) -> None:
    ample = max(1024, 2 * life.base.nbytes >> 20)
    with life.session(ample) as table:
        life.build(table)
        if "graph" in parts:
            life.build_graph(table)
        life.search(life.indexes(table))
    if "libraries" in parts:
        life.search_libraries()
    for per_million in (320, 128):
        with life.session(buffers := max(per_million * len(life.base) // 10**6, 1)) as table:
            life.search_unseen(table, f"{buffers} MB of buffers")
    with life.session(ample) as table:
        if "graph" in parts:
            life.insert_into_graph(table)
        life.replace_a_tenth(table)
        if "fill" in parts:
            life.fill(table)


def measure_within_limit(life: Life) -> None:
    record(VECEXT, "memory limit", life.limit, "MiB")
    with life.session(life.limit // 8, life.limit // 4) as table:
        life.build(table)
    evict(life.server.files())
    with life.session(buffers := life.limit * 5 // 8, life.limit // 8) as table:
        table.run("SELECT inverted_prewarm('nearest')")
        life.efs[VECEXT] = DEFAULT_EF
        life.search_unseen(table, f"{buffers} MB of buffers")
        life.search(life.indexes(table))
        life.replace_a_tenth(table)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for option, kind in (
        ("base", Path),
        ("queries", Path),
        ("vecext", str),
        ("parts", str),
        ("rounds", int),
        ("limit", int),
    ):
        parser.add_argument(f"--{option}", type=kind, required=True)
    options = parser.parse_args()
    life = Life(options)
    life.server.harness("remove")
    try:
        if options.limit:
            measure_within_limit(life)
        else:
            measure_in_memory(life, options.parts.split())
    finally:
        life.server.harness("remove")


if __name__ == "__main__":
    main()
