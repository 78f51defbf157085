"""Measures BM25 over a text column beside Qdrant's engine and ts_rank_cd with a GIN index, for `bench/run text`.

Prints the records of bench/report/records.h. It fails if vecext and Qdrant disagree on a search's scores.
"""

import argparse
import os
from collections.abc import Sequence
from contextlib import closing
from pathlib import Path

import numpy as np
from corpus import QUERY_KINDS, queries, texts
from systems import Search, Shard, build_shard, by_bm25, by_ts_rank

from bench.harness.table import Table
from bench.report.records import record, say

OURS, QDRANT, GIN = "vecext", "Qdrant", "ts_rank_cd"
GIN_STOPWORD_QUERIES = 3  # each takes ts_rank_cd several seconds


def build_index(table: Table, system: str, name: str, sql: str) -> None:
    say(f"{system}: build")
    record(system, "CPU of the build", table.cpu_seconds_of(sql), "s")
    record(system, "index size", table.megabytes(name), "MB")


def build_indexes(table: Table) -> None:
    build_index(table, OURS, "nearest", "CREATE INDEX nearest ON items USING inverted (v)")
    table.run("SET max_parallel_maintenance_workers = 0")
    table.run("CREATE TABLE lexemes AS SELECT id, to_tsvector('simple', v) AS words FROM items")
    build_index(table, GIN, "lexemes_gin", "CREATE INDEX lexemes_gin ON lexemes USING gin (words)")
    table.run("VACUUM ANALYZE lexemes")


def run(system: Table | Shard, searches: Sequence[Search]) -> tuple[float, list[list[float]]]:
    """Returns the CPU milliseconds of one search, and the scores of all."""
    start = system.cpu_seconds()
    scores = [search() for search in searches]
    return (system.cpu_seconds() - start) * 1e3 / len(searches), scores


def compare(table: Table, shard: Shard, kind: str, words: list[str], rounds: int) -> None:
    say(f"{kind}")
    ours, theirs = [], []
    for _ in range(rounds):
        ours.append(run(table, [by_bm25(table, query) for query in words]))
        theirs.append(run(shard, [shard.by_bm25(query) for query in words]))
    for our_scores, their_scores in zip(ours[0][1], theirs[0][1], strict=True):
        np.testing.assert_allclose(our_scores, their_scores, rtol=1e-4)
    few = words[:GIN_STOPWORD_QUERIES] if QUERY_KINDS[kind].has_stopwords else words
    ranked = [run(table, [by_ts_rank(table, query) for query in few]) for _ in range(2 if few is words else 1)]
    for system, results in ((OURS, ours), (QDRANT, theirs), (GIN, ranked)):
        record(system, f"CPU per query of {kind}", min(results)[0], "ms")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for option in ("--rows", "--queries", "--rounds", "--seed"):
        parser.add_argument(option, type=int, required=True)
    parser.add_argument("--data", type=Path, required=True, help="the directory that keeps Qdrant's shard")
    options = parser.parse_args()

    table = Table()
    table.create("text")
    table.copy(map(str.encode, texts(options.rows, options.seed)))
    table.run("VACUUM ANALYZE items")
    build_indexes(table)
    kept = options.data / f"text-{options.rows}-s{options.seed}.qdrant"
    if not kept.exists():
        say("Qdrant: build")
        build_shard(kept, texts(options.rows, options.seed))
    with closing(Shard(kept)) as shard:
        table.pin({min(os.sched_getaffinity(0))})
        for name, kind in QUERY_KINDS.items():
            compare(table, shard, name, queries(kind, options.queries, options.seed), options.rounds)
    table.run("DROP TABLE items, lexemes")


if __name__ == "__main__":
    main()
