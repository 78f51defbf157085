#!/usr/bin/env python3
"""Runs random statements on tables with a vector index and on equal tables without one.

Prints TAP. Each difference is reduced and printed as an SQL script. The PG* variables name the
server; the user must be a superuser. The tables are made in a new database, which is dropped.
"""

import argparse
import itertools
import math
import random
import re
import statistics
import sys
import time
import uuid
from collections import Counter, defaultdict
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

import psycopg
from choices import Choices, reduced
from judge import Leeway, Row, Verdict, judge_all, judge_nearest, worst
from statements import Promise, Statement, random_policy, random_statement
from tables import GRAPHS, HOLE, LISTS, Tables, random_settings, random_tables

STATEMENTS_PER_TABLE = 50
# The choice "graph" of the tables of one round. Three have the default format, and two have lists.
ROUND = [0, 0, 0, 1, 2, 3, 4, 4]
LEAST_STATEMENTS = 2 * len(ROUND) * STATEMENTS_PER_TABLE
MOST_DIFFERENCES = 5
LEAST_MEAN_RECALL = 0.95
# One thread builds the same graph each time.
SESSION = ["SET jit = off", "SET max_parallel_maintenance_workers = 0", "SET max_parallel_workers_per_gather = 0"]
# Wrong statistics make PostgreSQL itself choose plans that take minutes. Such statements are counted apart.
TIMEOUT = "statement_timeout = '3s'"
SEARCHES = """SELECT coalesce(sum(pg_stat_get_xact_numscans(c.oid)), 0)
    FROM pg_class c JOIN pg_am a ON a.oid = relam WHERE amname IN ('hnsw', 'inverted')"""


class Database:
    """The same tables in the schemas `indexed` and `plain`."""

    def __init__(self, connection: psycopg.Connection[Any]) -> None:
        self.connection = connection
        self.tables: Tables | None = None
        self.run(["CREATE EXTENSION vecext", *SESSION])

    def run(self, steps: list[str]) -> list[Any]:
        for step in steps:
            cursor = self.connection.execute(step.encode())
        return cursor.fetchall() if cursor.description else []

    def value_of(self, query: str) -> Any:
        return self.run([query])[0][0]

    def load(self, tables: Tables) -> None:
        if tables == self.tables:
            return
        for schema in ("indexed", "plain"):
            fresh = [f"DROP SCHEMA IF EXISTS {schema} CASCADE", f"CREATE SCHEMA {schema}"]
            self.run([*fresh, f"SET search_path = {schema}, public", *tables.script(indexed=schema == "indexed")])
        self.tables = tables

    @contextmanager
    def trial(self, schema: str) -> Iterator[None]:
        """A transaction that is undone. The right rows are read without storage shortcuts."""
        with self.connection.transaction(force_rollback=True):
            settings = [f"search_path = {schema}, public", TIMEOUT, f"vecext.storage_shortcuts = {schema == 'indexed'}"]
            self.run(["; SET LOCAL ".join(["DEALLOCATE ALL", *settings])])
            yield

    def rows(self, schema: str, steps: list[str]) -> tuple[list[Row], bool]:
        """Also whether the index was used."""
        with self.trial(schema):
            searches = self.value_of(SEARCHES)
            rows = [(a, b, "NaN" if d is not None and math.isnan(d) else d) for a, b, d in self.run(steps)]
            return rows, self.value_of(SEARCHES) > searches

    def walks(self, graph: str, settings: list[str], query: str) -> bool:
        """Whether the query visits nodes of that graph, and of no other."""
        with self.trial("indexed"):
            plan = "\n".join(line for (line,) in self.run([*settings, f"EXPLAIN (ANALYZE, TIMING OFF) {query}"]))
        if graph == LISTS:
            return re.search("Lists Scanned: [1-9]", plan) is not None
        return f"Graph: {graph}\n" in plan and re.search("Nodes Visited: [1-9]", plan) is not None


@dataclass(frozen=True)
class Outcome:
    statement: Statement
    script: list[str]
    verdict: Verdict
    way: str  # "index", "table" or "timeout"
    walked: str = ""  # one of GRAPHS or LISTS, if EXPLAIN has shown it


def try_case(database: Database, choices: Choices) -> Outcome:
    tables = random_tables(choices)
    database.load(tables)
    statement = random_statement(choices, tables, database.value_of)
    query, settings = statement.query, random_settings(choices)
    if query.promise is Promise.ORDERED and "LIMIT" not in query.sql:
        settings += choices.pick("plain scans", [[], ["vecext.enable_filtered_scan = off"]], plain=0.5)
    setup = [f"SET LOCAL {setting}" for setting in settings]
    policy = random_policy(choices)
    steps = [*setup, *policy, *statement.steps]
    # A search marks the dead rows that it meets, so the next one takes another course.
    runs = 3 if query.promise is Promise.NEAREST and HOLE in query.sql else 1
    script = [*SESSION, *tables.script(indexed=True), *["DEALLOCATE ALL", "BEGIN", *steps, "ROLLBACK"] * runs]
    walked = ""
    leeway = Leeway(tables.tolerance, tables.thin, "hnsw.iterative_scan = relaxed_order" in settings)
    try:
        right, _ = database.rows("plain", [*policy, query.sql])
        got, searched = database.rows("indexed", steps)
        if query.promise is Promise.NEAREST:
            every, _ = database.rows("plain", [*policy, query.unlimited])
            answers = [got, *(database.rows("indexed", steps)[0] for _ in range(runs - 1))]
            verdict = worst(judge_nearest(statement, answer, right, every, leeway) for answer in answers)
            if searched and tables.graph and not policy and database.walks(tables.graph, setup, query.sql):
                walked = tables.graph
        else:
            verdict = judge_all(statement, got, right, leeway)
    except psycopg.errors.QueryCanceled:
        return Outcome(statement, script, Verdict(), "timeout")
    except psycopg.Error as error:
        if database.connection.broken:
            sys.exit("Bail out! The server ended the connection:\n" + ";\n".join(script))
        return Outcome(statement, script, Verdict(f"error {error.sqlstate}: {error}"), "table")
    return Outcome(statement, script, verdict, "index" if searched else "table", walked)


def random_cases(seed: int) -> Iterator[Choices]:
    for number in itertools.count():
        source = random.Random(f"{seed}/{number}")
        for graph in source.sample(ROUND, len(ROUND)):
            of_tables = Choices(source, {"graph": graph})
            random_tables(of_tables)
            for _ in range(STATEMENTS_PER_TABLE):
                yield Choices(source, of_tables.made)


def show_reduced(database: Database, choices: Choices, found: Outcome) -> None:
    kind = found.verdict.fault.partition(":")[0]
    simplest = reduced(choices.made, lambda simpler: try_case(database, simpler).verdict.fault.startswith(kind))
    small = try_case(database, simplest)
    shown = small if small.verdict.fault else found
    print(f"# {shown.verdict.fault}", *(f"#   {step};" for step in shown.script), sep="\n", flush=True)


def compare(database: Database, seed: int, seconds: float) -> list[tuple[bool, str]]:
    """The checks of a run. A slow machine goes on until it has tried two rounds and walked each graph."""
    counts: dict[Promise, Counter[str]] = {promise: Counter() for promise in Promise}
    recalls: dict[Promise, list[float]] = defaultdict(list)
    differences: Counter[Promise] = Counter()
    walks: Counter[str] = Counter()
    end = time.monotonic() + seconds
    for number, choices in enumerate(random_cases(seed)):
        least = LEAST_STATEMENTS * (1 if all(walks[graph] for graph in GRAPHS) else 3)
        if differences.total() >= MOST_DIFFERENCES or (time.monotonic() > end and number >= least):
            break
        outcome = try_case(database, choices)
        promise = outcome.statement.query.promise
        counts[promise][outcome.way] += 1
        walks[outcome.walked] += 1
        if outcome.verdict.recall is not None and outcome.way == "index":
            recalls[promise].append(outcome.verdict.recall)
        if outcome.verdict.fault:
            differences[promise] += 1
            show_reduced(database, choices, outcome)
    ways = sum(counts.values(), Counter[str]())
    means = {promise: statistics.mean(values) for promise, values in recalls.items()}
    return [
        *((differences[p] == 0, f"{p.value}: {differences[p]} of {counts[p].total()} differ") for p in Promise),
        *((mean >= LEAST_MEAN_RECALL, f"{p.value}: mean recall {mean:.4f}") for p, mean in means.items()),
        (ways["index"] > ways.total() / 10, f"{ways['index']} of {ways.total()} statements used the index"),
        *((walks[graph] > 0, f"{walks[graph]} searches walked the default format's {graph}") for graph in GRAPHS),
        (walks[LISTS] > 0, f"{walks[LISTS]} searches scanned lists"),
        (ways["timeout"] < ways.total() / 50, f"{ways['timeout']} statements took too long to be compared"),
    ]


@contextmanager
def new_database() -> Iterator[Database]:
    name = f"compare_{uuid.uuid4().hex[:8]}"
    with psycopg.connect(autocommit=True) as server:
        server.execute(f"CREATE DATABASE {name}".encode())
        try:
            with psycopg.connect(dbname=name, autocommit=True, prepare_threshold=None) as connection:
                yield Database(connection)
        finally:
            server.execute(f"DROP DATABASE {name} WITH (FORCE)".encode())


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--seconds", type=float, default=30)
    arguments = parser.parse_args()
    with new_database() as database:
        checks = compare(database, arguments.seed, arguments.seconds)
    for number, (holds, what) in enumerate(checks, 1):
        print(f"{'ok' if holds else 'not ok'} {number} - {what}")
    print(f"1..{len(checks)}")
    return 0 if all(holds for holds, _ in checks) else 1


if __name__ == "__main__":
    sys.exit(main())
