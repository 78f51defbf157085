"""Compares the index of an untended life with a newly built one on the same rows, once the workers are idle."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

import numpy as np
from searches import CHANCE, DEFAULT_RECALL, Figure, count_within, like_rows, near_disturbance, standard_error
from untended import UntendedLife

MOST_LOST_RECALL, MOST_WORK, MOST_SIZE = 0.02, 2, 2.5
# One insert may do this share of a build's work. A small build is too short to be timed.
MOST_OF_BUILD, ROWS_OF_TIMED_BUILD = 1 / 3, 30000
ROWS_FOR_CURVE = 10000
WATCHED_SECONDS = 1.2  # autovacuum visits the database once a second
LIVED, NEW = "public", "anew"  # the schemas of the two tables

# What changes when anybody writes, reads or measures the index.
LAST_WRITE = """SELECT max((page_header(get_raw_page('items_v', block))).lsn)
    FROM generate_series(0, pg_relation_size('items_v') / 8192 - 1) block"""
READS = "SELECT pg_stat_get_blocks_fetched('items_v'::regclass)"
VACUUMS = "SELECT pg_stat_get_autovacuum_count('items'::regclass)"


@dataclass(frozen=True)
class Searches:
    recalls: np.ndarray
    buffers: float
    distances: float


class Rival:
    def __init__(self, life: UntendedLife) -> None:
        self.life = life
        self.ways = ["off", "on"] if life.method == "hnsw" and life.has_workers else ["off"]  # hnsw.use_copy
        self.largest_size = 0.0

    def figures_of_stage(self) -> Iterator[Figure]:
        life = self.life
        queries = like_rows(life, 200)
        if life.snapshot:
            yield from self.settle(queries)
            life.end_snapshot()
        life.wait_for_rest()
        vacuums = life.run(VACUUMS)
        yield from self.settle(queries)
        build_seconds = self.build()
        searches = list(self.compare_all_searches(queries))
        life.wait_for_rest()
        # A search that is the first to meet dead rows can call autovacuum. The workers were not idle then.
        if life.run(VACUUMS) != vacuums:
            print("# the searches have called autovacuum, and are compared again")
            yield from self.settle(queries)
            searches = list(self.compare_all_searches(queries))
        yield from searches
        if not self.has_one_vector():
            yield self.compare_sizes()
        if life.insert_costs and life.is_live.sum() >= ROWS_OF_TIMED_BUILD:
            yield Figure("CPU of one insert : a build", max(life.insert_costs) / build_seconds, most=MOST_OF_BUILD)
        life.insert_costs.clear()
        if life.method == "inverted":
            yield self.reported_recall()
        yield from self.work_at_rest(queries)

    @contextmanager
    def inside(self, schema: str, use_copy: str = "on") -> Iterator[None]:
        self.life.run(f"SET search_path = {schema}, public; SET hnsw.use_copy = {use_copy}")
        yield
        self.life.run("RESET search_path; RESET hnsw.use_copy")

    def build(self) -> float:
        """Returns its CPU seconds. The rows are shuffled, since odd first rows could mislead this build too."""
        life = self.life
        life.run(f"DROP SCHEMA IF EXISTS {NEW} CASCADE; CREATE SCHEMA {NEW}")
        with self.inside(NEW), life.with_room():
            life.run("""CREATE TABLE items WITH (autovacuum_enabled = off)
                AS SELECT * FROM public.items ORDER BY hashint4(id)""")
            life.run("VACUUM (ANALYZE) items")
            before = life.cpu_seconds()
            life.run("SET vecext.measure_recall = off")  # it is measured here, which is sooner
            life.create_index()
            seconds = life.cpu_seconds() - before
            if "on" in self.ways:
                life.run("SELECT hnsw_prewarm('items_v')")
            if self.needs_curves():
                life.run("SELECT hnsw_measure('items_v')")
            life.run("RESET vecext.measure_recall")
        return seconds

    def needs_curves(self) -> bool:
        return "on" in self.ways and (self.life.target > 0 or self.life.is_live.sum() >= ROWS_FOR_CURVE)

    def statement(self, k: int = 10) -> str:
        return f"SELECT ARRAY(SELECT id FROM items ORDER BY v {self.life.operator} given.v LIMIT {k}) FROM given"

    def settle(self, queries: np.ndarray) -> Iterator[Figure]:
        """Searches ask for what they lack. Whether a copy or a curve has come by now must not decide a comparison."""
        life = self.life
        life.wait_for_rest()
        life.give(np.arange(10), queries[:10])
        if "on" in self.ways:
            life.run("SELECT hnsw_prewarm('items_v')")
        life.run(self.statement())
        life.wait_for_rest()
        if "on" in self.ways:
            life.run("SELECT hnsw_prewarm('items_v')")  # the searches ask for a merge, which can drop the copy
        for way in self.ways if self.needs_curves() else ():
            with self.inside(LIVED, way), life.with_room():
                life.run("SELECT hnsw_measure('items_v') FROM hnsw_recall_stats('items_v') WHERE stale")
                ((is_stale,),) = life.run("SELECT stale FROM hnsw_recall_stats('items_v')")
            yield Figure(f"stale curves right after a measurement, copy {way}", is_stale, most=0)

    def search(self, distances: np.ndarray, k: int = 10) -> Searches:
        """For the given queries. The first run marks the dead rows that it meets, so the second one is counted."""
        life = self.life
        found = [ids for (ids,) in life.run(self.statement(k))]
        assert all(row >= 0 for ids in found for row in ids), f"a search finds a NULL or a test row: {found}"
        recalls = count_within(distances, found, np.partition(distances, k - 1)[:, k - 1]) / k
        ((explained,),) = life.run(f"EXPLAIN (ANALYZE, BUFFERS, TIMING off, FORMAT json) {self.statement(k)}")
        (scan,) = explained[0]["Plan"]["Plans"][0]["Plans"]
        assert scan.get("Index") == "items_v", f"the search does not use the index: {scan}"
        # A graph takes nearly all its distances from codes.
        computed = scan["Distances Computed"] + (scan.get("Codes Scored", 0) if life.method == "hnsw" else 0)
        return Searches(recalls, scan["Shared Hit Blocks"] + scan["Shared Read Blocks"], computed)

    def compare_all_searches(self, queries: np.ndarray) -> Iterator[Figure]:
        yield from self.compare_searches("queries like the rows", queries)
        if len(self.life.disturbed):
            yield from self.compare_searches("queries near changed rows", near_disturbance(self.life, queries[:100]))

    def compare_searches(self, name: str, queries: np.ndarray) -> Iterator[Figure]:
        life = self.life
        life.give(np.arange(len(queries)), queries)
        distances = life.distances(queries)
        for way in self.ways:
            with self.inside(LIVED, way):
                lived = self.search(distances)
            with self.inside(NEW, way):
                new = self.search(distances)
            case, lost = f"{name}, copy {way}", new.recalls - lived.recalls
            least = (life.target or DEFAULT_RECALL) - CHANCE * standard_error(lived.recalls)
            yield Figure(f"{case}: mean recall", lived.recalls.mean(), least)
            yield Figure(f"{case}: lost recall", lost.mean(), most=MOST_LOST_RECALL + CHANCE * standard_error(lost))
            yield Figure(f"{case}: buffers : new ({new.buffers})", lived.buffers / new.buffers, most=MOST_WORK)
            ratio = lived.distances / max(new.distances, 1)
            if not self.has_one_vector():
                yield Figure(f"{case}: distances : new ({new.distances})", ratio, most=MOST_WORK)

    def has_one_vector(self) -> bool:
        """A new graph keeps equal rows eight to a node, but each pending row has its own vector and code.

        The manual names that limit. The next stage gives the rows their vectors, and is judged in full."""
        rows = self.life.values[self.life.is_live]
        return self.life.method == "hnsw" and bool((rows == rows[0]).all())

    def compare_sizes(self) -> Figure:
        """A new index on the largest table is estimated from one on today's rows."""
        life = self.life
        ((lived, new),) = life.run(f"SELECT pg_relation_size('items_v'), pg_relation_size('{NEW}.items_v')")
        self.largest_size = max(self.largest_size, new * life.most_rows / life.is_live.sum())
        return Figure("size : new on the largest table", lived / self.largest_size, most=MOST_SIZE)

    def reported_recall(self) -> Figure:
        """At the least effort, where a row that finds itself would show most."""
        life = self.life
        queries = like_rows(life, 400)
        life.give(np.arange(len(queries)), queries)
        life.run("SET inverted.target_recall = 0.01")
        recalls = self.search(life.distances(queries), k=1).recalls
        life.run("RESET inverted.target_recall")
        ((reported,),) = life.run("SELECT inverted_recall('items_v', 400, 1, 1)")
        # Both are samples, and only the rows have zeros among them.
        chance = MOST_LOST_RECALL + CHANCE * np.sqrt(2) * standard_error(recalls)
        return Figure("inverted_recall, less the recall of new queries", reported - recalls.mean(), most=chance)

    def work_at_rest(self, queries: np.ndarray) -> Iterator[Figure]:
        life = self.life
        life.wait_for_rest()
        life.give(np.arange(10), queries[:10])
        life.run(self.statement())
        last_write = life.run(LAST_WRITE)
        life.run(self.statement())
        life.run("SELECT pg_stat_force_next_flush()")
        ((reads,),) = life.run(READS)
        workers, end = set(), time.monotonic() + WATCHED_SECONDS
        while time.monotonic() < end:
            workers.update(life.workers())
            time.sleep(0.02)
        yield Figure(f"workers at rest {sorted(workers)}", len(workers), most=0)
        yield Figure("buffers read at rest", life.run(READS)[0][0] - reads, most=0)
        yield Figure("writes at rest", life.run(LAST_WRITE) != last_write, most=0)
