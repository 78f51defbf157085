"""Prints the table of bench/compare_builds: the same cases in two servers, with CPU time and recall."""

import argparse
import os
import re
import time
from collections.abc import Sequence

import numpy as np
from matrices import Integers, Matrix, exact_among, exact_neighbours, recall
from systems import Postgres, encode, literal

CLUSTERS, DIMENSIONS = 20, 128
QUERIES_PER_TURN = 20
# Each variant has its index options, and the line Graph that EXPLAIN must show.
DEFAULT_FORMAT = {
    "full copy": ("copy = keep", "copy"),
    "lean copy": ("copy = keep", "lean copy"),
    "pages": ("copy = off", "pages"),
}
OTHER_FORMATS = {"inline": ("layout = inline", "copy"), "float32": ("layout = compact, exact = float32", "copy")}
LINE = "{:<42} {:>9} {:>9} {:>6}  {:>13}  {}"
# Each reader is named by the percentage of the documents that it may see.
READERS = (95, 50, 10)
ROWS_PER_DOCUMENT = 20


def add_permissions(system: Postgres) -> None:
    system.add_column("document int", f"id / {ROWS_PER_DOCUMENT}")
    system.run(f"""
        CREATE INDEX ON items (document);
        DROP TABLE IF EXISTS access;
        CREATE TABLE access (reader int, document int, PRIMARY KEY (reader, document));
        INSERT INTO access SELECT DISTINCT reader, document FROM unnest(ARRAY{list(READERS)}) reader, items
            WHERE document * 5 % 100 < reader ORDER BY 1, 2""")
    system.run("VACUUM ANALYZE items, access")


def permitted(ids: Integers, reader: int) -> Integers:
    return np.extract(ids // ROWS_PER_DOCUMENT * 5 % 100 < reader, ids)


def join(reader: int) -> str:
    return f"JOIN access USING (document) WHERE reader = {reader}"


def clustered(count: int, seed: int) -> Matrix:
    """Row i lies in cluster i % CLUSTERS."""
    centres = np.random.default_rng(0).random((CLUSTERS, DIMENSIONS))
    noise = 2 * np.random.default_rng(seed).random((count, DIMENSIONS))
    return np.asarray(centres[np.arange(count) % CLUSTERS] + noise, np.float32)


def limit_copies(side: Postgres, megabytes: int) -> None:
    side.run(f"ALTER SYSTEM SET vecext.copy_memory = {megabytes}")
    side.run("SELECT pg_reload_conf()")
    while side.value("SELECT setting::int FROM pg_settings WHERE name = 'vecext.copy_memory'") != megabytes:
        time.sleep(0.01)


def load(side: Postgres, base: Matrix, options: str, graph: str) -> None:
    side.create(f"vector({DIMENSIONS})")
    side.add_column("cluster int", f"id % {CLUSTERS}")
    for column in ("plain", "indexed"):
        side.add_column(f"{column} int", f"id / {CLUSTERS} % 100")
    side.copy(map(encode, base))
    side.run("CREATE INDEX ON items (indexed)")
    add_permissions(side)
    limit_copies(side, -1)
    side.build(options)
    side.run("SELECT hnsw_prewarm('nearest')")
    if graph == "lean copy":
        full_megabytes = side.value("SELECT bytes >> 20 FROM hnsw_copy_stats('nearest')")
        side.run(f"ALTER INDEX nearest SET (copy = off); {side.nearest(query=literal(base[0]))}")
        limit_copies(side, full_megabytes - 1)
        side.run(f"ALTER INDEX nearest SET ({options}); SELECT hnsw_prewarm('nearest')")
    if f"Graph: {graph}" not in (plan := side.explain(side.nearest(query=literal(base[0])), "ANALYZE")):
        raise SystemExit(f"the plan lacks 'Graph: {graph}'. Try a larger N.\n{plan}")


class Variant:
    """One index in both servers. It is built when the first case needs it."""

    def __init__(self, name: str, sides: Sequence[Postgres], options: argparse.Namespace) -> None:
        self.name, self.sides, self.rounds, self.only = name, sides, options.rounds, options.only
        self.base, self.queries = clustered(options.rows, 1), clustered(options.queries, 2)
        self.ids = np.arange(options.rows)
        self.loaded = False

    def begin(self, case: str) -> bool:
        """Returns whether the case is chosen."""
        if not re.search(self.only, f"{self.name}: {case}"):
            return False
        if not self.loaded:
            for side in self.sides:
                load(side, self.base, *(DEFAULT_FORMAT | OTHER_FORMATS)[self.name])
            self.loaded = True
        return True

    def report(self, case: str, values: Matrix, recalls: str = "", rows: str = "") -> None:
        before, after = values
        numbers = f"{before:.1f}", f"{after:.1f}", f"{after / before:.2f}"
        print(LINE.format(f"{self.name}: {case}", *numbers, recalls, rows).rstrip(), flush=True)

    def compare(self, case: str, clauses: str, matches: Integers, queries: Matrix) -> Matrix:
        """Returns each side's microseconds per query."""
        sql, values = self.sides[0].nearest(clauses), list(map(encode, queries))
        found = [side.repeat(sql, values)[1] for side in self.sides]
        turns = [values[first : first + QUERIES_PER_TURN] for first in range(0, len(values), QUERIES_PER_TURN)]
        seconds = np.empty((self.rounds, len(turns), 2))
        for number, turn, place in np.ndindex(seconds.shape):
            side = (number + turn + place) % 2  # neither side always goes first
            seconds[number, turn, side] = self.sides[side].repeat(sql, turns[turn])[0]
        costs: Matrix = np.min(seconds, axis=0).sum(axis=0) / len(values) * 1e6
        truth = exact_among(self.base, queries, matches)
        recalls = " ".join(f"{recall(own, truth):.4f}" for own in found)
        self.report(case, costs, recalls, "same" if found[0] == found[1] else "differ")
        return costs

    def build(self) -> None:
        if self.begin("build, per row"):
            seconds = [
                [side.cpu_seconds_of("REINDEX INDEX nearest") for side in self.sides] for _ in range(self.rounds)
            ]
            self.report("build, per row", np.min(seconds, axis=0) / len(self.base) * 1e6)

    def search(self) -> None:
        if self.begin("search"):
            self.compare("search", "", self.ids, self.queries)

    def filters(self) -> None:
        ids, percentile = self.ids, self.ids // CLUSTERS % 100
        in_even_clusters = self.queries[::2][: (len(self.queries) + 9) // 10]
        for case, clauses, matches in (
            ("filter 50 %", "WHERE plain < 50", ids[percentile < 50]),
            ("filter 10 %", "WHERE plain < 10", ids[percentile < 10]),
            ("filter 1 %, indexed", "WHERE indexed = 0", ids[percentile == 0]),
            ("filter 50 %, far from query", "WHERE cluster % 2 <> 0", ids[1::2]),
            *((f"join keeps {reader} %", join(reader), permitted(ids, reader)) for reader in READERS),
        ):
            if self.begin(case):
                self.compare(case, clauses, matches, in_even_clusters)

    def deletion(self) -> None:
        if not self.begin("deleted : vacuumed"):
            return
        queries = self.queries[:10]
        dead = np.unique(exact_neighbours(self.base, queries, len(self.base) // 100))
        live, repeated = np.setdiff1d(self.ids, dead), np.tile(queries, (4, 1))
        for side in self.sides:
            side.run(f"DELETE FROM items WHERE id = ANY (ARRAY{dead.tolist()})")
            side.repeat(side.nearest(), map(encode, repeated))
        deleted = self.compare("deleted", "", live, repeated)
        for side in self.sides:
            side.run("VACUUM (INDEX_CLEANUP on) items")
        self.report("deleted : vacuumed", deleted / self.compare("vacuumed", "", live, repeated))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("servers", nargs=2)
    parser.add_argument("--only", default="")
    for option in ("--rows", "--queries", "--rounds"):
        parser.add_argument(option, type=int, required=True)
    options = parser.parse_args()
    # A search can mark a deleted row as dead only after its commit was flushed.
    sides = [Postgres("l2", "SET synchronous_commit = on", server) for server in options.servers]
    for side in sides:
        side.pin({min(os.sched_getaffinity(0))})
    print(LINE.format("CPU time (us)", "before", "after", "ratio", "recalls", "rows"))
    for name in DEFAULT_FORMAT | OTHER_FORMATS:
        variant = Variant(name, sides, options)
        variant.search()
        if name == "pages":  # a build would drop a copy
            variant.build()
        if name in DEFAULT_FORMAT:
            variant.filters()
            variant.deletion()


if __name__ == "__main__":
    main()
