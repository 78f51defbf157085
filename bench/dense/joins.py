"""Measures unprepared searches under a join with a table of permissions, for `bench/run join-SET`.

Prints the records of bench/report/records.h. All times are CPU times, so the machine need not be idle.
"""

import argparse
import os

import numpy as np
from arguments import read_arguments
from matrices import Ids, Integers, Matrix, exact_among, recall
from systems import Postgres, encode, literal

from bench.report.records import record, say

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


def load(system: Postgres, base: Matrix, extension: str, graph: str) -> None:
    say(f"{extension}: loading and building")
    system.create(f"vector({base.shape[1]})", extension=extension)
    system.add_column("body text", "repeat(md5(id::text), 2)")
    system.copy(map(encode, base))
    add_permissions(system)
    system.build(graph)


def search(system: Postgres, literals: list[str], clauses: str) -> tuple[float, Ids]:
    start, found = system.cpu_seconds(), []
    for query in literals:
        sql = f"SELECT id, body, v {system.operator()} {query} FROM items {clauses} ORDER BY 3 LIMIT 10"
        found.append([row[0] for row in system.connection.execute(sql, prepare=False)])
    return system.cpu_seconds() - start, found


def measure(base: Matrix, queries: Matrix, options: argparse.Namespace) -> None:
    def compare(label: str, clauses: str, matches: Integers) -> None:
        truth = exact_among(base, queries, matches)
        rounds = [[search(system, literals, clauses) for system in systems.values()] for _ in range(options.rounds)]
        for name, own in zip(systems, zip(*rounds, strict=True), strict=True):
            seconds, found = min(own)
            record(name, f"{label}: recall@10", recall(found, truth))
            record(name, f"{label}: CPU per query", seconds / len(queries) * 1e6, "us")

    ids, literals = np.arange(len(base)), list(map(literal, queries))
    systems = {"vecext": Postgres(options.metric, "SET hnsw.use_copy = on")}
    load(systems["vecext"], base, "vecext", options.graph)
    systems["vecext"].run("SELECT hnsw_prewarm('nearest')")
    if options.pgvector:
        systems["pgvector"] = Postgres(options.metric, "SET hnsw.iterative_scan = relaxed_order", options.pgvector)
        load(systems["pgvector"], base, "vector", options.graph)
    for system in systems.values():
        system.pin({min(os.sched_getaffinity(0))})
    compare("no join", "", ids)
    for reader in READERS:
        compare(f"join keeps {reader} %", join(reader), permitted(ids, reader))
    for system in systems.values():
        system.run("DROP TABLE items, access")


if __name__ == "__main__":
    measure(*read_arguments(__doc__, {"graph": str, "pgvector": str}))
