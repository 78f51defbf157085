"""Measures the inverted index beside Qdrant's engine and a table without the index, for `bench/run sparse`.

Prints the records of bench/report/records.h. It fails if the three disagree on a search's scores.
"""

import argparse
import os
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from itertools import islice
from pathlib import Path

import numpy as np
from passages import LONG_QUERIES, PASSAGES, SHORT_QUERIES, Vector, generate
from postgres import Postgres
from shard import Shard

from bench.report.records import record, say

OURS, QDRANT, SCAN = "vecext", "Qdrant", "no index"
SCANNED_QUERIES = 2
LOAD_BATCH, INSERT_BATCH = 1_000, 100

Scores = list[list[float]]


@contextmanager
def timed(system: str, measure: str) -> Iterator[None]:
    say(f"{system}: {measure}")
    start = time.perf_counter()
    yield
    record(system, measure, time.perf_counter() - start, "s")


def load(system: Postgres | Shard, vectors: Iterator[Vector]) -> None:
    say(f"{type(system).__name__}: load")
    while batch := list(islice(vectors, LOAD_BATCH)):
        system.insert(batch)


def build_table(table: Postgres, vectors: Iterator[Vector]) -> None:
    load(table, vectors)
    table.run("VACUUM ANALYZE items")
    with timed(OURS, "build"):
        table.index("inverted (v sparsevec_ip_ops)")
    record(OURS, "index size", table.megabytes(), "MB")
    table.run("SELECT inverted_prewarm('nearest')")


def build_shard(directory: Path, vectors: Iterator[Vector]) -> None:
    """Replaces the directory only when the shard is complete."""
    with tempfile.TemporaryDirectory(dir=directory.parent) as scratch:
        with closing(Shard(Path(scratch, "shard"))) as shard:
            load(shard, vectors)
            shard.reopen()
            with timed(QDRANT, "build"):
                shard.build()
            shard.reopen()
        if directory.exists():
            directory.rename(Path(scratch, "old"))
        shard.directory.rename(directory)


def search(system: Postgres | Shard, queries: Sequence[Vector], one_in: int) -> tuple[float, Scores]:
    """Returns the CPU milliseconds of one search, and the scores of all."""
    searches = [system.prepare(query, one_in) for query in queries]
    start = system.cpu_seconds()
    scores = [run() for run in searches]
    return (system.cpu_seconds() - start) * 1e3 / len(queries), scores


def compare(table: Postgres, shard: Shard, measure: str, queries: Sequence[Vector], one_in: int, rounds: int) -> Scores:
    say(f"{measure}")
    ours, theirs = [], []
    for _ in range(rounds):
        ours.append(search(table, queries, one_in))
        theirs.append(search(shard, queries, one_in))
    record(OURS, measure, min(ours)[0], "ms")
    record(QDRANT, measure, min(theirs)[0], "ms")
    for our_scores, their_scores in zip(ours[0][1], theirs[0][1], strict=True):
        # Qdrant adds in another order, and leaves out points without a common term.
        np.testing.assert_allclose([score for score in our_scores if score != 0], their_scores, rtol=1e-5)
    return ours[0][1]


def scan(table: Postgres, measure: str, queries: Sequence[Vector], one_in: int, expected: Scores) -> None:
    with table.connection.transaction(force_rollback=True):
        table.run("DROP INDEX nearest")
        milliseconds, scores = search(table, queries[:SCANNED_QUERIES], one_in)
    record(SCAN, measure, milliseconds, "ms")
    np.testing.assert_array_equal(scores, expected[:SCANNED_QUERIES])


def measure_searches(table: Postgres, shard: Shard, queries: dict[str, list[Vector]], rounds: int) -> None:
    cores = os.sched_getaffinity(0)
    table.pin({min(cores)})
    for kind, one_in in (("short", 1), ("long", 1), ("short", 10), ("short", 100)):
        measure = f"CPU per {kind} query" + (f", {100 // one_in} % pass" if one_in > 1 else "")
        scan(table, measure, queries[kind], one_in, compare(table, shard, measure, queries[kind], one_in, rounds))
    with table.searching_on(cores - {min(cores)}, queries["long"]):
        for kind, vectors in queries.items():
            compare(table, shard, f"CPU per {kind} query, all cores busy", vectors, 1, rounds)
    table.pin(cores)


def measure_inserts(name: str, system: Postgres | Shard, vectors: Sequence[Vector]) -> None:
    start = time.perf_counter()
    for first in range(0, len(vectors), INSERT_BATCH):
        system.insert(vectors[first : first + INSERT_BATCH])
    if isinstance(system, Postgres) and name == OURS:
        system.run("SELECT inverted_merge('nearest')")
    record(name, f"insert, {INSERT_BATCH} rows at a time", len(vectors) / (time.perf_counter() - start), "rows/s")


def measure_logged_inserts(name: str, table: Postgres, vectors: Sequence[Vector]) -> None:
    start = table.wal_bytes()
    measure_inserts(name, table, vectors)
    record(name, "WAL per inserted row", (table.wal_bytes() - start) / len(vectors), "bytes")


def measure_writes(table: Postgres, shard: Shard, vectors: Sequence[Vector]) -> None:
    say("inserts")
    measure_inserts(QDRANT, shard, vectors)
    measure_logged_inserts(OURS, table, vectors)
    table.run("DROP INDEX by_mod10, by_mod100; DELETE FROM items WHERE mod10 = 0")
    with timed(OURS, "VACUUM of a tenth of the rows"):
        seconds = table.vacuum()
    record(OURS, "VACUUM, the index's part", seconds, "s")
    table.clear()
    measure_logged_inserts(SCAN, table, vectors)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for option in ("--rows", "--insert-rows", "--queries", "--rounds", "--seed"):
        parser.add_argument(option, type=int, required=True)
    parser.add_argument("--data", type=Path, required=True, help="the directory that keeps Qdrant's shard")
    parser.add_argument("--reuse-peer", choices=("yes", "no"), required=True)
    options = parser.parse_args()

    kinds = {"short": SHORT_QUERIES, "long": LONG_QUERIES}
    queries = {name: list(generate(kind, options.queries, options.seed)) for name, kind in kinds.items()}
    passages = generate(PASSAGES, options.rows + options.insert_rows, options.seed)
    table = Postgres()
    build_table(table, islice(passages, options.rows))
    kept = options.data / f"sparse-{options.rows}-s{options.seed}.qdrant"
    if options.reuse_peer == "no" or not kept.exists():
        build_shard(kept, generate(PASSAGES, options.rows, options.seed))
    with closing(Shard(kept)) as shard:
        record(QDRANT, "index size", shard.index_bytes() / 1e6, "MB")
        measure_searches(table, shard, queries, options.rounds)
    with tempfile.TemporaryDirectory(dir=options.data) as scratch, closing(Shard(Path(scratch, "shard"))) as shard:
        measure_writes(table, shard, list(passages))
    table.run("DROP TABLE items")


if __name__ == "__main__":
    main()
