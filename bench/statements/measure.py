"""The scenario `statements` of bench/run: the random SQL statements that an hnsw index slows down most.

Each runs with default settings on a table with the index and on an equal one without. Those that take over twice
the CPU are printed on standard error, with their plans.
"""

import contextlib
import itertools
import os
import statistics
import time
from collections.abc import Iterator
from typing import NamedTuple

import psycopg
from compare import TIMEOUT, Database, new_database, random_cases
from statements import random_statement
from tables import random_tables

from bench.report.records import record, say

STATEMENTS = int(os.environ.get("N") or 3600)
FEWEST_ROWS, MOST_RATIO = 400, 2
LEAST_MILLISECONDS = 0.5  # Below this, planning and noise decide.


class Cost(NamedTuple):
    indexed: float
    plain: float

    def ratio(self) -> float:
        return self.indexed / max(self.plain, LEAST_MILLISECONDS)


def run(database: Database, schema: str, steps: list[str]) -> tuple[float, list[tuple[object, ...]]]:
    """The backend's CPU time in milliseconds, and the rows."""
    clock = ~database.connection.info.backend_pid << 3 | 2  # as clock_getcpuclockid() names it
    with database.connection.transaction(force_rollback=True):
        database.run([f"DEALLOCATE ALL; SET LOCAL search_path = {schema}, public; SET LOCAL {TIMEOUT}"])
        before = time.clock_gettime(clock)
        rows = database.run(steps)
        return 1000 * (time.clock_gettime(clock) - before), rows


def cost_of(database: Database, steps: list[str], tries: int) -> Cost:
    times = [[run(database, schema, steps)[0] for schema in ("indexed", "plain")] for _ in range(tries)]
    return Cost(*map(min, zip(*times, strict=True)))


def costs_of_cases(database: Database) -> Iterator[Cost]:
    for choices in random_cases(int(os.environ["SEED"])):
        tables = random_tables(choices)
        has_forged_statistics = any("reltuples" in step for step in tables.after)
        if tables.rows < FEWEST_ROWS or has_forged_statistics:
            continue
        database.load(tables)
        statement = random_statement(choices, tables, database.value_of)
        with contextlib.suppress(psycopg.errors.QueryCanceled):
            cost = cost_of(database, statement.steps, 1)
            if cost.ratio() > MOST_RATIO:
                cost = cost_of(database, statement.steps, 3)
            if cost.ratio() > MOST_RATIO:
                *before, last = statement.steps if "EXECUTE" in statement.steps[-1] else [statement.query.sql]
                _, plan = run(database, "indexed", [*before, f"EXPLAIN ANALYZE {last}"])
                head = f"{cost.indexed:.1f} ms, not {cost.plain:.1f}: {tables.rows} x {tables.dims}, {tables.index}"
                say("\n".join([head, *statement.steps, *(str(row[0]) for row in plan)]))
            yield cost


def main() -> None:
    with new_database() as database:
        costs = list(itertools.islice(costs_of_cases(database), STATEMENTS))
    record("vecext", "statements compared", len(costs))
    record("vecext", "statements with over twice the CPU", sum(cost.ratio() > MOST_RATIO for cost in costs))
    record("vecext", "greatest ratio", max(map(Cost.ratio, costs)))
    record("vecext", "geometric mean ratio", statistics.geometric_mean(cost.indexed / cost.plain for cost in costs))


if __name__ == "__main__":
    main()
