"""Measures BM25 over a text column beside Qdrant's engine and ts_rank_cd with a GIN index, for `bench/run text`.

Prints the records of bench/report/records.h. It fails if vecext and Qdrant disagree on a search's scores.
"""

import argparse
import os
import sys
from collections.abc import Sequence
from contextlib import closing
from pathlib import Path

import numpy as np
from corpus import QUERY_KINDS, queries, texts
from systems import Search, Shard, Table, build_shard

OURS, QDRANT, GIN = "vecext", "Qdrant", "ts_rank_cd"
GIN_STOPWORD_QUERIES = 3  # each takes ts_rank_cd several seconds


def record(system: str, measure: str, value: float, unit: str) -> None:
    print(f"{system}\t{measure}\t{value:.6g}\t{unit}", flush=True)


def build_index(table: Table, system: str, name: str, sql: str) -> None:
    print(f"== {system}: build", file=sys.stderr)
    start = table.cpu_seconds()
    table.run(sql)
    record(system, "CPU of the build", table.cpu_seconds() - start, "s")
    record(system, "index size", table.megabytes(name), "MB")


def build_indexes(table: Table) -> None:
    build_index(table, OURS, "texts_bm25", "CREATE INDEX texts_bm25 ON texts USING inverted (body)")
    table.run("SET max_parallel_maintenance_workers = 0")
    table.run("CREATE TABLE lexemes AS SELECT id, to_tsvector('simple', body) AS words FROM texts")
    build_index(table, GIN, "lexemes_gin", "CREATE INDEX lexemes_gin ON lexemes USING gin (words)")
    table.run("VACUUM ANALYZE lexemes")


def pin(table: Table) -> None:
    """Moves the backend and all threads of this process, which include Qdrant's, to one core."""
    core = {min(os.sched_getaffinity(0))}
    for task in (table.connection.info.backend_pid, *(int(path.name) for path in Path("/proc/self/task").iterdir())):
        os.sched_setaffinity(task, core)


def run(system: Table | Shard, searches: Sequence[Search]) -> tuple[float, list[list[float]]]:
    """Returns the CPU milliseconds of one search, and the scores of all."""
    start = system.cpu_seconds()
    scores = [search() for search in searches]
    return (system.cpu_seconds() - start) * 1e3 / len(searches), scores


def compare(table: Table, shard: Shard, kind: str, words: list[str], rounds: int) -> None:
    print(f"== {kind}", file=sys.stderr)
    ours, theirs = [], []
    for _ in range(rounds):
        ours.append(run(table, [table.by_bm25(query) for query in words]))
        theirs.append(run(shard, [shard.by_bm25(query) for query in words]))
    for our_scores, their_scores in zip(ours[0][1], theirs[0][1], strict=True):
        np.testing.assert_allclose(our_scores, their_scores, rtol=1e-4)
    few = words[:GIN_STOPWORD_QUERIES] if QUERY_KINDS[kind].has_stopwords else words
    ranked = [run(table, [table.by_ts_rank(query) for query in few]) for _ in range(2 if few is words else 1)]
    for system, results in ((OURS, ours), (QDRANT, theirs), (GIN, ranked)):
        record(system, f"CPU per query of {kind}", min(results)[0], "ms")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for option in ("--rows", "--queries", "--rounds", "--seed"):
        parser.add_argument(option, type=int, required=True)
    parser.add_argument("--data", type=Path, required=True, help="the directory that keeps Qdrant's shard")
    options = parser.parse_args()

    table = Table(texts(options.rows, options.seed))
    build_indexes(table)
    kept = options.data / f"text-{options.rows}-s{options.seed}.qdrant"
    if not kept.exists():
        print("== Qdrant: build", file=sys.stderr)
        build_shard(kept, texts(options.rows, options.seed))
    with closing(Shard(kept)) as shard:
        pin(table)
        for name, kind in QUERY_KINDS.items():
            compare(table, shard, name, queries(kind, options.queries, options.seed), options.rounds)
    table.run("DROP TABLE texts, lexemes")


if __name__ == "__main__":
    main()
