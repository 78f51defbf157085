"""One build of vecext as the scenario runs it: a PostgreSQL for the SQL rows, and a vecextd for the others."""

import os
import subprocess
import time
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from pathlib import Path

import psycopg
from peers import HOST, Cluster, process_tree
from qdrant_client import QdrantClient, models

from bench.dense.systems import encode
from bench.whole_requests.workload import Workload

SQL_SETTINGS = (
    "shared_buffers=512MB",
    "maintenance_work_mem=512MB",
    "checkpoint_timeout=1h",
    "max_parallel_maintenance_workers=0",
    "shared_preload_libraries=vecext",
)
# They work by the clock, so a slow client would charge each request more for them.
TIMER_THREADS = ("precedence", "sql watch", "disk guard")


def cpu_seconds(pid: int) -> float:
    """With the threads that have ended. The clock is the one that clock_getcpuclockid() returns on Linux."""
    return time.clock_gettime(~pid << 3 | 2)


class Server:
    """A session in a PostgreSQL. `root` is the process from which all of the server's work descends."""

    def __init__(self, conninfo: str, root: int) -> None:
        self.connection = psycopg.connect(conninfo, autocommit=True)
        self.root, self.table = root, "items"

    def number(self, sql: str) -> float:
        return float(self.connection.execute(sql).fetchall()[0][0])

    def cpu_seconds(self) -> float:
        """Of all processes. The sum of those that have ended is rounded to clock ticks."""
        seconds = 0.0
        for pid in process_tree(self.root):
            with suppress(OSError):
                ended = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[13:15]
                seconds += cpu_seconds(pid) + sum(map(int, ended)) / os.sysconf("SC_CLK_TCK")
        return seconds

    def wal_bytes(self) -> float:
        return self.number("SELECT pg_current_wal_insert_lsn() - '0/0'")

    def call_on_index(self, function: str) -> None:
        self.connection.execute(f"SELECT {function}('{self.table}_v1')")


class Build:
    def __init__(self, name: str, cluster: Cluster, held: ExitStack, programs: str, vecextd: str) -> None:
        def harness(command: str, *arguments: str) -> str:
            line = ["test/harness/server.sh", command, str(cluster.directory / f"sql-{name}"), *arguments]
            return subprocess.check_output(line, env=os.environ | {"STAGE_BIN": programs}, text=True).strip()

        self.name = name
        held.callback(harness, "remove")
        harness("start", *SQL_SETTINGS)
        folder = Path(harness("where"))
        postmaster = int((folder / "data/postmaster.pid").read_text().split()[0])
        self.sql = Server(f"host={folder}/socket port=5432 user=postgres dbname=postgres", postmaster)
        self.sql.connection.execute("CREATE EXTENSION vecext")
        self.node = cluster.single({"postgres.bin_dir": programs}, name=name)
        self.node.program = vecextd
        self.node.start()
        self.api = Server(self.node.conninfo, self.node.process.pid)
        ports = {"port": self.node.http_port, "grpc_port": self.node.grpc_port}
        self.rest, self.grpc = (
            QdrantClient(host=HOST, prefer_grpc=prefers, timeout=600, check_compatibility=False, **ports)
            for prefers in (False, True)
        )

    def create_tables(self, dimensions: int) -> None:
        self.sql.connection.execute(f"""
            DROP TABLE IF EXISTS items;
            CREATE TABLE items (id bigint PRIMARY KEY, content text, embedding vector({dimensions}));
            CREATE INDEX items_v1 ON items USING hnsw (embedding vector_cosine_ops)""")
        self.rest.delete_collection("c")
        self.rest.create_collection("c", models.VectorParams(size=dimensions, distance=models.Distance.COSINE))
        self.rest.create_payload_index("c", "tenant", models.PayloadSchemaType.KEYWORD)
        self.api.table = f"qdrant_storage.c{self.api.number('SELECT number FROM qdrant_storage.collections'):.0f}_s0"

    def add(self, workload: Workload, rows: range, points: Sequence[models.PointStruct]) -> None:
        with self.sql.connection.cursor().copy("COPY items FROM STDIN (FORMAT binary)") as copy:
            copy.set_types(["int8", "text", "bytea"])
            for row in rows:
                copy.write_row((row, workload.texts[row], encode(workload.base[row])))
        self.grpc.upload_points("c", points, batch_size=len(rows), wait=True)

    def finish_load(self) -> None:
        while self.rest.get_collection("c").status != models.CollectionStatus.GREEN:
            time.sleep(0.5)
        for server in (self.sql, self.api):
            server.call_on_index("hnsw_merge")

    def prepare_reads(self) -> None:
        for server in (self.sql, self.api):
            server.connection.execute(f"VACUUM ANALYZE {server.table}")
            server.call_on_index("hnsw_prewarm")
            server.call_on_index("hnsw_measure")
        os.sched_setaffinity(self.sql.connection.info.backend_pid, [max(os.sched_getaffinity(0))])

    def sql_cpu_seconds(self) -> float:
        return cpu_seconds(self.sql.connection.info.backend_pid)

    def api_cpu_seconds(self) -> float:
        """Of vecextd without its timers, and of the backends that it uses."""
        others = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()"
        seconds = cpu_seconds(self.api.root) + sum(cpu_seconds(pid) for (pid,) in self.api.connection.execute(others))
        for thread in Path(f"/proc/{self.api.root}/task").iterdir():
            with suppress(OSError):
                if (thread / "comm").read_text().strip() in TIMER_THREADS:
                    seconds -= int((thread / "schedstat").read_text().split()[0]) / 1e9
        return seconds
