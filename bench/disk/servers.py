"""PostgreSQL and Qdrant for `bench/run disk-SET`. Each has its own processes, so that a control group can hold it."""

import json
import os
import shlex
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from functools import partial
from pathlib import Path
from typing import NamedTuple

import psycopg
from matrices import Matrix
from searches import LIMIT, Searches, timed_searches
from systems import encode

from bench.harness.table import BINARY, Table, ids_of

HARNESS = "test/harness/server.sh"
EF_PER_EFFORT = 5  # as in vecextd


class Effort(NamedTuple):
    ef: int
    oversampling: float = 1  # of Qdrant


class Postgres:
    """A server of the installation in `programs`, with the table `items` and its index `nearest`."""

    def __init__(self, place: Path, programs: str, queries: Matrix) -> None:
        self.place, self.queries = place, queries
        self.environment = {**os.environ, "STAGE_BIN": programs}
        self.settings: Sequence[str] = ()
        self.sessions: list[Table] = []

    def harness(self, command: str, *arguments: str, prefix: Sequence[str] = ()) -> str:
        line = [*prefix, HARNESS, command, str(self.place), *arguments]
        return subprocess.run(line, env=self.environment, stdout=subprocess.PIPE, text=True, check=True).stdout

    def files(self) -> Path:
        return Path(self.harness("where").strip()) / "data" / "base"

    @contextmanager
    def running(self, prefix: Sequence[str] = ()) -> Iterator[None]:
        self.harness("start", *self.settings, prefix=prefix)
        try:
            yield
        finally:
            while self.sessions:
                self.sessions.pop().close()
            self.harness("stop")

    def connect(self) -> Table:
        variables = dict(each.split("=", 1) for each in shlex.split(self.harness("env"))[1:])
        return Table(
            psycopg.conninfo.make_conninfo(host=variables["PGHOST"], port=variables["PGPORT"], user="postgres")
        )

    def load(self, extension: str, base: Matrix) -> None:
        with closing(self.connect()) as table:
            table.create(f"vector({base.shape[1]})", extension=extension)
            table.copy(map(encode, base))
            table.run("VACUUM ANALYZE items")

    def index(self, options: str, method: str = "hnsw") -> None:
        with closing(self.connect()) as table:
            table.index(f"{method} (v vector_cosine_ops) WITH ({options})")

    def search(self, effort: Effort, queries: range, clients: int) -> Searches:
        """Sessions last, as in a pool. A new one spends a second on mapping shared buffers, page by page."""

        def search(session: Table, query: bytes) -> list[int]:
            return ids_of(session.connection.pgconn.exec_prepared(b"", [query], [BINARY], BINARY))

        self.sessions += [self.connect() for _ in range(clients - len(self.sessions))]
        for session in self.sessions:
            session.run(f"SET hnsw.ef_search = {effort.ef}; SET inverted.effort = {effort.ef / EF_PER_EFFORT}")
            session.run("SET plan_cache_mode = force_generic_plan")
            session.connection.pgconn.prepare(b"", f"SELECT id FROM items ORDER BY v <=> $1 LIMIT {LIMIT}".encode())
        values = [encode(self.queries[i]) for i in queries]
        return timed_searches([partial(search, session) for session in self.sessions[:clients]], values)


class Qdrant:
    """A process of qdrant_shard.py."""

    def __init__(self, place: Path, query_file: Path) -> None:
        self.place, self.query_file = place, query_file
        self.process: subprocess.Popen[str] | None = None

    def files(self) -> Path:
        return self.place

    @contextmanager
    def running(self, prefix: Sequence[str] = ()) -> Iterator[None]:
        program = [sys.executable, "-B", str(Path(__file__).with_name("qdrant_shard.py"))]
        line = [*prefix, *program, str(self.place), str(self.query_file)]
        with subprocess.Popen(line, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as self.process:
            yield

    def search(self, effort: Effort, queries: range, clients: int) -> Searches:
        if self.process is None or self.process.stdin is None or self.process.stdout is None:
            raise RuntimeError("Qdrant's process does not run")
        print(json.dumps([*effort, queries.start, len(queries), clients]), file=self.process.stdin, flush=True)
        return Searches(*json.loads(self.process.stdout.readline()))
