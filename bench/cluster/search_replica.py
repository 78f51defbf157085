"""The scenario `source` of bench/run: what it costs to follow a source.

N is the smaller number of rows, with 768 dimensions. The larger is ten times that. The source does not sync, and the
node has its default settings. The baseline is a plain subscription of the same server.
"""

import contextlib
import os
import random
import re
import statistics
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from managed import Source
from peers import Cluster, Peer, wait_until
from session import Session

from bench.report.records import record, say

ROWS = int(os.environ.get("N") or 30_000)
DIMENSIONS, RATE, SECONDS = 768, 200, 15
DEFAULTS = {
    "postgres.shared_buffers_mb": None,
    "postgres.maintenance_work_mem_mb": None,
    "postgres.settings.fsync": None,
}
TABLE = f"CREATE TABLE posts (id int PRIMARY KEY, body text, written float8, v vector({DIMENSIONS}))"
# Each vector is the sum of two of these, which is far quicker than a new random one.
PARTS = f"""CREATE TABLE parts AS SELECT k, array_agg(random() - 0.5)::vector AS v
    FROM generate_series(0, 999) k, generate_series(1, {DIMENSIONS}) GROUP BY k; ALTER TABLE parts ADD PRIMARY KEY (k)"""
VECTOR = "(SELECT a.v + b.v FROM parts a, parts b WHERE a.k = {0} % 1000 AND b.k = {0} / 1000 % 1000)"


def seconds_of(work: Callable[[], object]) -> float:
    began = time.monotonic()
    work()
    return time.monotonic() - began


def copy_plainly(source: Source, node: Peer) -> float:
    Session(node)("CREATE DATABASE plain")
    sql = Session(node, dbname="plain")
    sql(f"CREATE EXTENSION vecext; {TABLE}")
    conninfo = f"host=127.0.0.1 port={source.port} user=plain password=plain dbname=postgres"
    sql(f"CREATE SUBSCRIPTION plain CONNECTION '{conninfo}' PUBLICATION search")
    wait_until(lambda: sql.one("SELECT srsubstate <> 'i' FROM pg_subscription_rel"), "the copy's start")
    is_copied = "SELECT srsubstate <> 'd' FROM pg_subscription_rel"
    seconds = seconds_of(lambda: wait_until(lambda: sql.one(is_copied), "the copy", seconds=3600))
    sql("DROP SUBSCRIPTION plain")
    sql.connection.close()
    Session(node)("DROP DATABASE plain")
    return seconds


def measure_lag(source: Source, sql: Session, rows: int) -> None:
    """A row's lag ends at the first look that sees it, or a later row."""
    app, looks, stop = source.app(), list[tuple[float, float]](), threading.Event()

    def look() -> None:
        while not stop.wait(0.01):
            looks.append((sql.one("SELECT coalesce(max(written), 0) FROM posts"), time.time()))

    with ThreadPoolExecutor() as pool, contextlib.ExitStack() as ending:
        ending.callback(stop.set)
        looker, began, times = pool.submit(look), time.time(), []
        for turn in range(RATE * SECONDS):
            time.sleep(max(0, began + turn / RATE - time.time()))
            times.append(time.time())
            vector = VECTOR.format(random.randrange(10**6))
            app(f"UPDATE posts SET written = {times[-1]!r}, v = {vector} WHERE id = {random.randrange(rows)}")
        wait_until(lambda: looks[-1][0] >= times[-1], "the last row")
    looker.result()
    lags = [next(seen for newest, seen in looks if newest >= written) - written for written in times]
    record("vecext", f"{rows} rows: changed rows a second", len(times) / (times[-1] - began))
    record("vecext", f"{rows} rows: lag, 99th percentile", statistics.quantiles(lags, n=100)[-1], "s")


def measure_resync(node: Peer, sql: Session, rows: int) -> None:
    statuses, stop = list[int](), threading.Event()

    def search() -> None:
        while not stop.wait(0.05):
            query = {"query": [random.random() - 0.5 for _ in range(DIMENSIONS)]}
            answer = node.request("POST", "/collections/posts/points/query", query)
            statuses.append(answer.status == 200 and len(answer.body["result"]["points"]) == 10)

    with ThreadPoolExecutor() as pool, contextlib.ExitStack() as ending:
        ending.callback(stop.set)
        searcher = pool.submit(search)
        record("vecext", f"{rows} rows: a resync", seconds_of(lambda: sql("CALL qdrant_admin.resync()")), "s")
    searcher.result()
    record("vecext", f"{rows} rows: searches during it", len(statuses))
    record("vecext", f"{rows} rows: those that failed", statuses.count(False))
    record("vecext", f"{rows} rows: rows that it rewrote", int(re.findall(r"and wrote (\d+)", node.log())[-1]))


def measure(cluster: Cluster, rows: int) -> None:
    with Source(cluster) as source:
        say(f"{rows} rows")
        source.admin()("CREATE ROLE plain LOGIN REPLICATION PASSWORD 'plain' IN ROLE reader")
        fill = f"INSERT INTO posts SELECT n, repeat(md5(n::text), 8), NULL, {VECTOR.format('n')} FROM generate_series(0, {rows - 1}) n"
        source.app()(f"{PARTS}; {TABLE}; {fill}; CREATE PUBLICATION later FOR TABLE posts")
        source.admin()("VACUUM")
        node = cluster.single(DEFAULTS | source.settings() | {"source.publication": "later"})
        source.app()("ALTER PUBLICATION later RENAME TO search")  # so the node waits
        sql = Session(node.start())
        record("baseline", f"{rows} rows: the first copy", copy_plainly(source, node), "s")
        source.app()("ALTER PUBLICATION search RENAME TO later")
        record(
            "vecext",
            f"{rows} rows: the first copy",
            seconds_of(lambda: sql("CALL qdrant_admin.wait_for_source()")),
            "s",
        )
        sql("CREATE INDEX ON posts USING hnsw (v vector_cosine_ops); CREATE INDEX ON posts (written)")
        sql("GRANT SELECT ON posts TO qdrant_api; SELECT qdrant_admin.attach_table('posts'); ANALYZE posts")
        measure_lag(source, sql, rows)
        measure_resync(node, sql, rows)
        peak = re.findall(r"VmHWM:\s+(\d+)", Path(f"/proc/{node.process.pid}/status").read_text())[0]
        record("vecext", f"{rows} rows: the most memory of vecextd", int(peak) / 1024, "MB")
        node.stop().wipe()


def main() -> None:
    random.seed(1)
    with Cluster() as cluster:
        for rows in (ROWS, 10 * ROWS):
            measure(cluster, rows)


if __name__ == "__main__":
    main()
