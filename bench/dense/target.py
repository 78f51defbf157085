"""The server that a command of client.py measures, and timed statements in it."""

import math
import os
import time
from collections.abc import Iterable, Sequence
from contextlib import suppress
from itertools import count
from typing import NamedTuple

import numpy as np
from matrices import Ids
from systems import Postgres

from bench.harness.table import BINARY, ids_of
from bench.report.records import record

CORES = sorted(os.sched_getaffinity(0))
MIN_STATEMENTS = 20  # of a round with a time limit

Parameters = Sequence[bytes]


class Target(NamedTuple):
    system: str = "vecext"  # the column of the results
    server: str = ""
    metric: str = "l2"
    label: str = ""

    @property
    def extension(self) -> str:
        return "vector" if self.system == "pgvector" else "vecext"

    def connect(self, *settings: str) -> Postgres:
        return Postgres(self.metric, "; SET ".join(("RESET plan_cache_mode", *settings)), self.server)

    def prewarm(self, session: Postgres) -> None:
        """Builds the packed copy now, or a worker would do so during the measurement."""
        if self.extension == "vecext":
            session.run("SELECT hnsw_prewarm('nearest')")

    def record(self, measure: str, value: float | str, unit: str = "") -> None:
        separator = ", " if measure.startswith("ef ") else ": "  # tables.awk knows a curve by this
        record(self.system, f"{self.label}{separator}{measure}" if self.label else measure, value, unit)


def share_core(session: Postgres, number: int = 0) -> None:
    with suppress(PermissionError):  # the server belongs to another user
        session.pin({CORES[number]})


class Round(NamedTuple):
    """Rounds compare by their CPU time."""

    microseconds: float  # of the backend's CPU, per statement
    times: list[float]  # the clock at the start and after each statement
    ids: Ids

    @property
    def rate(self) -> float:
        return len(self.ids) / (self.times[-1] - self.times[0])


def latency(rounds: Iterable[Round], percentile: int) -> float:
    """In microseconds."""
    return float(np.percentile(np.concatenate([np.diff(each.times) for each in rounds]), percentile)) * 1e6


class Statement:
    """A prepared statement that takes binary parameters. It returns ids, or no rows."""

    numbers = count()

    def __init__(self, session: Postgres, sql: str, types: str = "vector") -> None:
        self.session, self.name = session, f"timed_{next(self.numbers)}"
        session.run(f"PREPARE {self.name} ({types}) AS {sql}")

    def run(self, parameters: Sequence[Parameters], time_limit: float = math.inf) -> Round:
        """It calls libpq directly and reads the results afterwards, so that little runs between two statements."""
        libpq, name, formats = self.session.connection.pgconn, self.name.encode(), [BINARY] * len(parameters[0])
        start, times, results = self.session.cpu_seconds(), [time.monotonic()], []
        for values in parameters:
            results.append(libpq.exec_prepared(name, values, formats, BINARY))
            times.append(time.monotonic())
            if times[-1] - times[0] > time_limit and len(results) >= MIN_STATEMENTS:
                break
        return Round((self.session.cpu_seconds() - start) / len(results) * 1e6, times, list(map(ids_of, results)))

    def best(self, parameters: Sequence[Parameters], rounds: int, time_limit: float = math.inf) -> Round:
        """One more round warms the session. If that is cut short, it is the only one."""
        first = self.run(parameters, time_limit)
        if len(first.ids) < len(parameters):
            return first
        return min((self.run(parameters) for _ in range(rounds)), default=first)
