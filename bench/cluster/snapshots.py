"""The scenario `snapshots` of bench/run: creation and recovery beside PostgreSQL's own COPY and vecext-migrate.

Prints records as bench/report/records.h does. Files lie in /dev/shm, so that the disk is not the limit.
The sides of each comparison take turns, and the median round counts.
"""

import os
import random
import re
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from measure import ROUNDS, SETTINGS, finish_index, record, request, time_requests
from peers import REPO, Cluster, Peer

DIMENSIONS = 768
ROWS = int(os.environ.get("N") or 50_000)
MOST_MIGRATED_ROWS = 100_000  # vecext-migrate would take too long for more
PATIENCE = 3600
VECTORS = {"vectors": {"size": DIMENSIONS, "distance": "Euclid"}}


def sql(node: Peer, statement: str) -> None:
    command = [f"{os.environ['STAGE_BIN']}/psql", "-Xq", "-v", "ON_ERROR_STOP=1", "-U", "postgres", "-c", statement]
    subprocess.run([*command, "-h", node.storage / "postgres/socket"], check=True, stdout=subprocess.DEVNULL)


def call(node: Peer, method: str, path: str, body: object = None) -> None:
    answer = node.request(method, path, body, seconds=PATIENCE)
    if answer.status != 200:
        raise RuntimeError(f"{method} {path}: {answer}")


def seconds_of(work: Callable[[], object]) -> float:
    start = time.perf_counter()
    work()
    return time.perf_counter() - start


def compare(what: str, peer: str, ours: Callable[[], float], theirs: Callable[[], float]) -> float:
    """Each side returns its seconds. Returns our median."""
    seconds: dict[Callable[[], float], list[float]] = {ours: [], theirs: []}
    for turn in range(ROUNDS):
        for side in [ours, theirs][:: -1 if turn % 2 else 1]:
            seconds[side].append(side())
    mine, other = (statistics.median(each) for each in seconds.values())
    record(what, mine, "s")
    record(f"{what}: {peer}", other, "s")
    record(f"{what} : {peer}", mine / other, "")
    return mine


class Bench:
    def __init__(self, node: Peer, files: Path) -> None:
        self.node, self.files, self.rows = node, files, files / "rows.copy"
        node.put("/collections/c", VECTORS | {"hnsw_config": {"m": 0}})
        self.table = "qdrant_storage." + node.psql("SELECT table_name FROM qdrant_storage.collection_sizes")

    def fill(self) -> None:
        """Points near a surface of three dimensions, with payloads of about 100 bytes."""
        element = "sin(i * a) + cos(i * b) + sin(i * c) + random() / 10"
        sql(
            self.node,
            f"SELECT setseed(0.1); INSERT INTO {self.table} SELECT n::text::point_id, 1,"
            " jsonb_build_object('n', n, 'price', a, 'title', md5(n::text) || md5(a::text)),"
            f" ARRAY(SELECT ({element})::real FROM generate_series(1, {DIMENSIONS}) i)::vector FROM"
            f" (SELECT n, random() / 50 a, random() / 50 b, random() / 50 c FROM generate_series(1, {ROWS}) n) s;"
            f" UPDATE qdrant_storage.shards SET points = {ROWS}, operation = 1",
        )
        sql(self.node, f"VACUUM ANALYZE {self.table}")
        self.node.restart()

    def create(self) -> float:
        for old in self.files.glob("c/*"):
            old.unlink()
        return seconds_of(lambda: call(self.node, "POST", "/collections/c/snapshots"))

    def stream(self) -> float:
        self.rows.unlink(missing_ok=True)
        url = f"{self.node.url}/collections/c/shards/0/snapshot"
        return seconds_of(lambda: subprocess.run(["curl", "-sSf", "--noproxy", "*", "-o", self.rows, url], check=True))

    def copy_out(self) -> float:
        self.rows.unlink(missing_ok=True)
        return seconds_of(lambda: sql(self.node, f"\\copy {self.table} TO '{self.rows}' (FORMAT binary)"))

    def recover(self, m: int) -> float:
        self.node.put("/collections/r", VECTORS | {"hnsw_config": {"m": m}})
        sql(self.node, "CHECKPOINT")
        body = {"location": next(self.files.glob("c/*.snapshot")).as_uri()}
        seconds = seconds_of(lambda: call(self.node, "PUT", "/collections/r/snapshots/recover", body))
        self.node.delete("/collections/r")
        return seconds

    def copy_in(self, with_index: bool) -> float:
        sql(self.node, f"CREATE TABLE t (LIKE {self.table}) WITH (fillfactor = 90); CHECKPOINT")
        index = "CREATE INDEX ON t USING hnsw (v1 vector_l2_ops) WITH (m = 16, ef_construction = 100)"
        steps = [f"\\copy t FROM '{self.rows}' (FORMAT binary)", "ALTER TABLE t ADD PRIMARY KEY (id)"]
        seconds = sum(map(self.time_sql, [*steps, index] if with_index else steps))
        sql(self.node, "DROP TABLE t")
        return seconds

    def time_sql(self, statement: str) -> float:
        return seconds_of(lambda: sql(self.node, statement))

    def index(self) -> None:
        self.node.patch("/collections/c", {"hnsw_config": {"m": 16}})
        while self.node.get("/collections/c")["status"] != "green":
            time.sleep(1)

    def searches(self, count: int) -> list[bytes]:
        ids = random.Random(1).sample(range(1, ROWS + 1), count)
        points = self.node.post("/collections/c/points", {"ids": ids, "with_vector": True})
        return [request("POST", "points/query", {"query": point["vector"], "limit": 10}) for point in points]

    def measure_searches(self) -> None:
        searches = self.searches(500)
        time_requests(self.node, searches * 10)  # warms up
        rounds = []
        with ThreadPoolExecutor() as pool:
            for _ in range(3 * ROUNDS):
                alone = time_requests(self.node, searches * 4)
                beside: list[float] = []
                creation = pool.submit(self.create)
                while not creation.done():
                    beside += time_requests(self.node, searches[len(beside) % 500 :][:50])
                creation.result()
                rounds.append([1000 * statistics.quantiles(seconds, n=100)[98] for seconds in (alone, beside)])
        p99 = [statistics.median(side) for side in zip(*rounds, strict=True)]
        record("search p99: alone", p99[0], "ms")
        record("search p99: beside a creation", p99[1], "ms")
        record("search p99: beside a creation : alone", p99[1] / p99[0], "")

    def peak_megabytes(self) -> float:
        return int(re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{self.node.process.pid}/status").read_text())[0]) / 1024

    def migrate_to(self, target: Peer) -> float:
        """Until the index is complete, as it is after a recovery."""
        tool = [REPO / "cluster/migrate/vecext-migrate", "--state", self.files / "state", self.node.url, target.url]
        environment = os.environ | {"NO_PROXY": self.node.host}
        copying = seconds_of(lambda: subprocess.run(tool, check=True, capture_output=True, env=environment))
        return copying + seconds_of(lambda: finish_index(target))


def main() -> None:
    with tempfile.TemporaryDirectory(dir="/dev/shm") as files:
        settings = {"storage.snapshots_path": files, "storage.temp_path": files}
        with Cluster(
            SETTINGS | settings | {"postgres.shared_buffers_mb": 2048, "postgres.maintenance_work_mem_mb": None}
        ) as cluster:
            bench = Bench(cluster.single().start(), Path(files))
            bench.fill()
            time_requests(bench.node, bench.searches(2))
            memory_before = bench.peak_megabytes()
            compare("streaming a shard", "COPY TO", bench.stream, bench.copy_out)
            compare("creating", "COPY TO", bench.create, bench.copy_out)
            compare("loading rows", "COPY FROM", lambda: bench.recover(0), lambda: bench.copy_in(with_index=False))
            recovery = compare(
                "whole recovery",
                "COPY and CREATE INDEX",
                lambda: bench.recover(16),
                lambda: bench.copy_in(with_index=True),
            )
            record("memory of vecextd: without snapshots", memory_before, "MB")
            record("memory of vecextd: peak", bench.peak_megabytes(), "MB")
            record("memory of vecextd: peak : without snapshots", bench.peak_megabytes() / memory_before, "")
            bench.index()
            bench.measure_searches()
            if ROWS <= MOST_MIGRATED_ROWS:
                by_snapshot, by_tool = bench.create() + recovery, bench.migrate_to(cluster.single().start())
                record("points moved per second: snapshot", ROWS / by_snapshot, "")
                record("points moved per second: vecext-migrate", ROWS / by_tool, "")
                record("points moved per second: snapshot : vecext-migrate", by_tool / by_snapshot, "")


if __name__ == "__main__":
    main()
