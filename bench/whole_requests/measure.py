"""The scenario `whole-requests` of bench/run: what loads and reads cost the servers, with default settings.

usage: measure.py BASE.fbin QUERIES.fbin

Prints records as bench/report/records.h does. VECEXTD_BEFORE and BEFORE_BIN name another build, which takes turns
with this one. ONLY selects reads by a regular expression. Each figure is the median of its rounds.
"""

import os
import random
import re
import sys
import time
from collections.abc import Sequence
from contextlib import ExitStack
from itertools import pairwise
from pathlib import Path
from statistics import fmean, median

from matrices import read_matrix
from peers import SMALL_NODE, Cluster

from bench.report.records import record, say
from bench.whole_requests.builds import Build
from bench.whole_requests.reads import SEARCH, Read, reads_of, remote_retrieve
from bench.whole_requests.workload import Workload

LOADS = int(os.environ.get("ROUNDS") or 3)
READ_ROUNDS = 31
BATCH = 128
PAUSE = 0.1  # seconds between batches, because applications send rows more slowly than a merge takes them
LOAD_MEASURES = [
    (f"{load}: {measure}", unit)
    for load in ("COPY into an index", "upload_points")
    for measure, unit in (("CPU per row", "us"), ("WAL per row", "bytes"))
]


def spent(build: Build) -> list[float]:
    """In the order of LOAD_MEASURES."""
    return [each for server in (build.sql, build.api) for each in (server.cpu_seconds() * 1e6, server.wal_bytes())]


def load(builds: Sequence[Build], workload: Workload) -> list[list[float]]:
    """Returns each build's costs of a row, with its merges."""
    for build in builds:
        build.create_tables(workload.base.shape[1])
    starts = list(map(spent, builds))
    for first in range(0, workload.rows, BATCH):
        rows = range(first, min(first + BATCH, workload.rows))
        points = list(map(workload.point, rows))
        for build in builds:
            build.add(workload, rows, points)
        time.sleep(PAUSE)
    for build in builds:
        build.finish_load()
    return [
        [(end - begin) / workload.rows for begin, end in zip(start, spent(build), strict=True)]
        for build, start in zip(builds, starts, strict=True)
    ]


def measure_loads(builds: Sequence[Build], workload: Workload) -> None:
    say("loads")
    for build, *rounds in zip(builds, *(load(builds, workload) for _ in range(LOADS)), strict=True):
        for (measure, unit), *costs in zip(LOAD_MEASURES, *rounds, strict=True):
            record(build.name, measure, median(costs), unit)


def microseconds_in_turns(reads: Sequence[Read], query_count: int) -> list[float]:
    """Each request goes to all reads in a random order, so that a change in the machine's speed affects them alike."""
    count, readings = reads[0].per_round, []
    for _ in range(1 + READ_ROUNDS):  # the first one warms up
        for i in random.sample(range(query_count), min(count, query_count)):
            for read in random.sample(reads, len(reads)):
                read.send(i)
        readings.append([read.cpu_seconds() for read in reads])
    return [median(b - a for a, b in pairwise(own)) / count * 1e6 for own in zip(*readings, strict=True)]


def percent_missed(read: Read, workload: Workload, limit: int) -> float:
    shares = (len({*read.send(i)} & {*right}) / limit for i, right in enumerate(workload.nearest[limit]))
    return 100 * (1 - fmean(shares))


def pages_pinned(build: Build, workload: Workload) -> float:
    explain = f"EXPLAIN (ANALYZE, BUFFERS, FORMAT json) {SEARCH}100"
    cursors = (build.sql.connection.execute(explain.replace("$1", f"'{query}'")) for query in workload.queries[:20])
    plans = (cursor.fetchall()[0][0][0]["Plan"] for cursor in cursors)
    return fmean(plan["Shared Hit Blocks"] + plan["Shared Read Blocks"] for plan in plans)


def measure_reads(builds: Sequence[Build], workload: Workload, only: str) -> None:
    say("reads")
    sides = [reads_of(build, workload) for build in builds]
    for build, reads in zip(builds, sides, strict=True):
        for way, limit in (("SQL", 10), ("SQL", 100), ("REST", 10), ("REST", 100)):
            name = f"{way} search of {limit}"
            record(build.name, f"{name}: neighbours missed", percent_missed(reads[name], workload, limit), "%")
        record(build.name, "SQL search of 100: pages pinned", pages_pinned(build, workload))
        size = build.api.number(f"SELECT pg_total_relation_size('{build.api.table}')")
        record(build.name, "size of a point", size / workload.rows, "bytes")
    for name in filter(re.compile(only).search, sides[0]):
        costs = microseconds_in_turns([reads[name] for reads in sides], len(workload.queries))
        for build, cost in zip(builds, costs, strict=True):
            record(build.name, f"{name}: CPU", cost, "us")


def measure_compression(builds: Sequence[Build], workload: Workload) -> None:
    """Its CPU time is what a compressed answer takes beyond a plain one."""
    for label, with_vector in (("compressing 100 payloads", False), ("compressing 100 payloads and vectors", True)):
        plain, packed = (
            microseconds_in_turns([remote_retrieve(build, workload, with_vector, coding) for build in builds], 100)
            for coding in ("identity", "gzip")
        )
        for build, without, with_gzip in zip(builds, plain, packed, strict=True):
            read = remote_retrieve(build, workload, with_vector, "gzip")
            record(build.name, f"{label}: CPU", with_gzip - without, "us")
            record(build.name, f"{label}: size", fmean(len(read.send(i)) for i in range(10)), "bytes")


def start_builds(held: ExitStack) -> list[Build]:
    cluster = held.enter_context(Cluster({name: None for name in SMALL_NODE if name.startswith("postgres.")}))
    variables = [("vecext", "STAGE_BIN", "VECEXTD"), ("before", "BEFORE_BIN", "VECEXTD_BEFORE")]
    return [
        Build(name, cluster, held, os.path.abspath(os.environ[programs]), os.path.abspath(os.environ[vecextd]))
        for name, programs, vecextd in variables
        if os.environ.get(vecextd)
    ]


def main() -> None:
    base, queries, only = Path(sys.argv[1]), Path(sys.argv[2]), os.environ.get("ONLY", "")
    workload = Workload(read_matrix(base), read_matrix(queries), base.parent / "descriptions")
    random.seed(1)
    with ExitStack() as held:
        builds = start_builds(held)
        measure_loads(builds, workload)
        for build in builds:
            build.prepare_reads()
        measure_reads(builds, workload, only)
        if re.search(only, "compressing"):
            measure_compression(builds, workload)


if __name__ == "__main__":
    main()
