"""What a statement costs: the backend's CPU time, or counted work, which other load does not change."""

import re
import time
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from psycopg.errors import Diagnostic

from bench.regret.database import Database
from bench.regret.oracle import Rows

ROWS_PER_MS = 1500  # roughly what a scan measures and sorts
ROWS_PER_STATEMENT = 300  # stands for parsing, planning and the protocol

# An entry of an index costs far less than a row or a buffer. Catalogs have the low oids.
ROWS_AND_BUFFERS = """SELECT sum(pg_stat_get_xact_blocks_fetched(oid) + pg_stat_get_xact_tuples_fetched(oid)
    + pg_stat_get_xact_tuples_returned(oid) * CASE relkind WHEN 'i' THEN 0.1 ELSE 1 END)
    FROM pg_class WHERE oid >= 16384"""

# The work that needs no buffer, in rows. Under a policy EXPLAIN hides it, so such a statement counts too little.
PLAN_COUNTERS = {"Nodes Visited": 1, "Distances Computed": 0.2, "Codes Scored": 0.03, "Postings Read": 0.03}


def run_explained(database: Database, text: str) -> tuple[Rows, str]:
    """Returns the rows and the plans, also those inside functions."""
    plans = []

    def keep(notice: Diagnostic) -> None:
        plans.append(notice.message_primary or "")

    options = "analyze = on", "buffers = on", "timing = off", "nested_statements = on", "level = notice"
    settings = "".join(f"SET auto_explain.log_{option};" for option in (*options, "min_duration = 0"))
    database.run(f"RESET ROLE; {settings} SET ROLE {database.value('SELECT quote_ident(current_user)')}")
    database.connection.add_notice_handler(keep)
    try:
        rows = database.connection.execute(text).fetchall()
    finally:
        database.connection.remove_notice_handler(keep)
    return rows, re.sub(r"'[\[{][^']{60,}'", "'...'", "\n".join(plans))


def cpu_clock_ms(database: Database) -> float:
    """The kernel's count is up to date only while the process sleeps."""
    while Path(f"/proc/{database.pid}/stat").read_text().rpartition(") ")[2].startswith("R"):
        time.sleep(0.0005)
    return 1000 * database.cpu_seconds()


def time_statement(database: Database, text: str, to_beat: float) -> tuple[Rows, float]:
    """Repeats it, unless it is slow or has clearly lost."""
    times: list[float] = []
    while True:
        start = cpu_clock_ms(database)
        rows = database.connection.execute(text).fetchall()
        times.append(cpu_clock_ms(database) - start)
        if len(times) == 5 or (len(times) > 1 and sum(times) > 60) or min(times) > 2 * to_beat + 3:
            return rows, max(sorted(times)[len(times) // 4], 0.05)  # not the least of many: one can be too low


def count_statement(database: Database, text: str, _to_beat: float) -> tuple[Rows, float]:
    with database.connection.transaction():  # PostgreSQL resets its counters only between transactions
        start = database.value(ROWS_AND_BUFFERS)
        rows, plan = run_explained(database, text)
        work = float(database.value(ROWS_AND_BUFFERS) - start)
    for label, weight in PLAN_COUNTERS.items():
        work += weight * sum(map(int, re.findall(rf"{label}: (\d+)", plan)))
    return rows, ROWS_PER_STATEMENT + work


class Meter(NamedTuple):
    measure: Callable[[Database, str, float], tuple[Rows, float]]
    unit: str
    per_ms: float  # smaller differences do not count
    is_noisy: bool


CPU = Meter(time_statement, "ms", 1, is_noisy=True)
WORK = Meter(count_statement, "rows and buffers", ROWS_PER_MS, is_noisy=False)
