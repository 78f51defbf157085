"""The commands of client.py that fill the table and build its index.

Each measurement of WAL follows a checkpoint, so it includes the images of the pages that it changes.
"""

import time
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path

from matrices import Matrix
from systems import Postgres, encode
from target import Statement, Target, latency, share_core

from bench.report.records import say

GRAPH = "m = 16, ef_construction = 64"
MERGE = "SELECT hnsw_merge('nearest')"
FIRST_ROWS = 4000  # a burst, whose rate does not depend on merges


def load(target: Target, base: Matrix) -> None:
    """Creates the table, and fills it by binary COPY."""
    say(f"{target.system}: copying {len(base)} rows")
    session = target.connect()
    session.create(f"vector({base.shape[1]})", extension=target.extension)
    start = time.monotonic()
    session.copy(map(encode, base))
    target.record("COPY", len(base) / (time.monotonic() - start), "rows/s")
    session.run("VACUUM ANALYZE items")  # so that later reads write nothing
    session.run("CHECKPOINT")
    target.record("table size", session.value("SELECT pg_table_size('items')") / 1e6, "MB")


def index(target: Target, options: str = GRAPH) -> None:
    """Replaces the index, and samples the backend's memory meanwhile."""
    say(f"{target.system}: building with {options}")
    session = target.connect()
    session.run("DROP INDEX IF EXISTS nearest")
    memory, wal, start = [private_bytes(session)], session.wal_bytes(), time.monotonic()
    with ThreadPoolExecutor() as pool:
        build = pool.submit(session.build, options)
        while wait([build], timeout=0.02).not_done:
            memory.append(private_bytes(session))
    cpu_seconds = build.result()
    target.record("build time", time.monotonic() - start, "s")
    target.record("build WAL", (session.wal_bytes() - wal) / 1e6, "MB")
    target.record("index size", session.megabytes(), "MB")
    if target.extension == "vecext":  # pgvector builds in other processes and in shared memory
        target.record("build CPU", cpu_seconds, "s")
        target.record("build memory", (max(memory) - memory[0]) / 1e6, "MB")
        target.prewarm(session)
        target.record(
            "size of the copy", session.value("SELECT coalesce(bytes, 0) FROM hnsw_copy_stats('nearest')") / 1e6, "MB"
        )
    session.run("CHECKPOINT")


def private_bytes(session: Postgres) -> int:
    return 1024 * int(Path(f"/proc/{session.pid}/status").read_text().partition("RssAnon:")[2].split()[0])


def fill(target: Target, base: Matrix, options: str = GRAPH, index_first: bool = True) -> None:
    """Times the load of a new table until all its rows are in the graph."""
    session = target.connect()
    session.create(f"vector({base.shape[1]})")
    if index_first:
        session.build(options)
    session.run("CHECKPOINT")
    wal, start = session.wal_bytes(), time.monotonic()
    session.copy(map(encode, base))
    target.record("COPY", time.monotonic() - start, "s")
    if index_first:
        session.run(MERGE)  # the worker would leave the last rows pending
    else:
        session.build(options)
    target.record("until the graph is complete", time.monotonic() - start, "s")
    target.record("WAL per row", (session.wal_bytes() - wal) / len(base), "bytes")
    target.record("index size", session.megabytes(), "MB")
    session.run("VACUUM ANALYZE items")


def insert(target: Target, base: Matrix, merge: bool = True) -> None:
    """Inserts one row in each transaction, and then merges the pending rows."""
    session, writer = target.connect(), target.connect()
    first_id = session.value("SELECT max(id) + 1 FROM items")
    rows = [[row.to_bytes(4), encode(vector)] for row, vector in enumerate(base, first_id)]
    target.prewarm(session)
    session.run("CHECKPOINT")
    wal, images = session.wal_bytes(), page_images(session, writer)
    share_core(writer)
    done = Statement(writer, "INSERT INTO items (id, v) VALUES ($1, $2)", "int, vector").run(rows)
    target.record("rows per second", done.rate, "rows/s")
    if len(rows) > FIRST_ROWS:
        rate = FIRST_ROWS / (done.times[FIRST_ROWS] - done.times[0])
        target.record(f"rows per second, first {FIRST_ROWS}", rate, "rows/s")
    for name, percentile in (("p50", 50), ("p99", 99), ("slowest", 100)):
        target.record(name, latency([done], percentile), "us")
    target.record("WAL per row", (session.wal_bytes() - wal) / len(rows), "bytes")
    if not merge:
        return
    if target.extension == "vecext":
        session.run(MERGE)
    target.record("rows per second, merged", len(rows) / (time.monotonic() - done.times[0]), "rows/s")
    target.record("WAL per row, merged", (session.wal_bytes() - wal) / len(rows), "bytes")
    target.record("full-page images per row, merged", (page_images(session, writer) - images) / len(rows))


def page_images(*sessions: Postgres) -> int:
    for session in sessions:
        session.run("SELECT pg_stat_force_next_flush()")
    return int(sessions[0].value("SELECT wal_fpi FROM pg_stat_wal"))


def merge(target: Target) -> None:
    """Merges the pending rows."""
    session = target.connect()
    start = time.monotonic()
    session.run(MERGE)
    target.record("merge time", time.monotonic() - start, "s")
