"""A server's database with the corpus. It is loaded once, and kept until the corpus or schema.sql changes."""

import hashlib
import struct
from collections.abc import Iterable
from pathlib import Path

from bench.dense.matrices import Matrix
from bench.harness.table import Table
from bench.regret.corpus import Corpus
from bench.report.records import say

SCHEMA = Path(__file__).with_name("schema.sql").read_text()
METHODS = {"vecext": ("hnsw", "inverted"), "vector": ("hnsw",)}
GROWING_TABLES = "chunks", "documents"
SAMPLES = {"fresh": "true", "stale": "created_at < '2023-10-24'"}  # the oldest fifth

# Parallel plans stay, but the leader runs them alone, so that one process does all the work.
SESSION_OPTIONS = "-c max_parallel_workers=0 -c synchronous_commit=off -c timezone=UTC"


def binary(vector: Matrix) -> bytes:
    return struct.pack(">hh", len(vector), 0) + bytes(vector.astype(">f4"))


def create_database(conninfo: str, name: str, mark: str) -> bool:
    """Returns false if it exists with this mark."""
    admin = Table(conninfo)
    comment = "SELECT max(shobj_description(oid, 'pg_database')) FROM pg_database WHERE datname = %s"
    is_new: bool = admin.value(comment, name) != mark
    if is_new:
        admin.run(f"DROP DATABASE IF EXISTS {name}")
        admin.run(f"CREATE DATABASE {name}")
        if not admin.value("SELECT to_regrole('searcher')"):
            admin.run("CREATE ROLE searcher IN ROLE pg_read_all_data")
    admin.close()
    return is_new


class Database(Table):
    """A superuser's session. Each access method has a schema of its name."""

    def __init__(self, conninfo: str, corpus: Corpus, extension: str = "vecext") -> None:
        name = "regret_{}x{}".format(*corpus.vectors.shape) + "_pgvector" * (extension == "vector")
        mark = hashlib.sha256((extension + SCHEMA + corpus.digest()).encode()).hexdigest()
        is_new = create_database(conninfo, name, mark)
        super().__init__(f"{conninfo} dbname={name} options='{SESSION_OPTIONS}'")
        self.connection.prepare_threshold = None
        self.extension = extension
        self.samples: dict[str, str] = {}
        if not self.value("SELECT pg_try_advisory_lock(0)"):
            raise SystemExit(f"another run is changing the policies and statistics of {name}")
        if is_new:
            say(f"loading {name}")
            self.load(corpus)
            self.run(f"COMMENT ON DATABASE {name} IS '{mark}'")
        if extension == "vecext":
            self.run("LOAD 'auto_explain'; SELECT hnsw_prewarm('hnsw.dense'), inverted_prewarm('inverted.dense')")

    def close(self) -> None:
        """Leaves fresh statistics, for statements by hand."""
        for method in METHODS[self.extension]:
            self.use(method)
        super().close()

    def load(self, corpus: Corpus) -> None:
        self.run(f"SET maintenance_work_mem = '2GB'; SET jit = off; CREATE EXTENSION {self.extension}")
        self.run(f"CREATE TABLE questions (id int PRIMARY KEY, embedding vector({corpus.vectors.shape[1]}))")
        self.run("CREATE TEMP TABLE raw (LIKE questions, document_id int, tenant_id int, topic int, body text)")
        self.fill("questions", "int4 bytea", enumerate(map(binary, corpus.questions)))
        ids = range(corpus.rows)
        keys = corpus.documents.tolist(), corpus.tenants.tolist(), corpus.topics.tolist()
        bodies = (" ".join(corpus.words(chunk)) for chunk in ids)
        self.fill("raw", "int4 bytea int4 int4 int4 text", zip(ids, map(binary, corpus.vectors), *keys, bodies))
        for method in METHODS[self.extension]:
            self.run(f"CREATE SCHEMA {method}; SET search_path = {method}, public; {SCHEMA}")
            self.run(f"CREATE INDEX dense ON chunks USING {method} (embedding vector_cosine_ops)")
            if self.extension == "vecext":
                self.run("CREATE INDEX words ON chunks USING inverted (body text_bm25_ops) WITH (share_statistics)")
        self.run("DROP TABLE raw")
        self.run("VACUUM ANALYZE")
        self.keep_statistics()
        if self.extension == "vecext":
            self.run("SELECT hnsw_prewarm('hnsw.dense'); SELECT hnsw_measure('hnsw.dense')")

    def fill(self, table: str, types: str, rows: Iterable[tuple[object, ...]]) -> None:
        with self.connection.cursor().copy(f"COPY {table} FROM STDIN (FORMAT binary)") as copy:
            copy.set_types(types.split())
            for row in rows:
                copy.write_row(row)
                self.flush()

    def keep_statistics(self) -> None:
        """Emptied tables hold them, so that a run needs no ANALYZE, and all runs get the same plans."""
        for sample, condition in SAMPLES.items():
            for table in GROWING_TABLES:
                holder = f"public.{sample}_{table}"
                self.run(f"CREATE UNLOGGED TABLE {holder} AS SELECT * FROM {table} WHERE {condition}")
                self.run(f"ANALYZE {holder}; TRUNCATE {holder}")

    def use(self, method: str, sample: str = "fresh") -> None:
        """Resets the session, and turns to a schema with the statistics of one of SAMPLES."""
        self.run(f"RESET ROLE; RESET ALL; DEALLOCATE ALL; SET search_path = {method}, public")
        if self.samples.get(method) == sample:
            return
        self.samples[method] = sample
        columns = self.value("""SELECT string_agg(attname, ', ' ORDER BY attnum) FROM pg_attribute
            WHERE attrelid = 'pg_statistic'::regclass AND attnum > 1""")
        for table in GROWING_TABLES:
            self.run(f"""DELETE FROM pg_statistic WHERE starelid = '{table}'::regclass;
                INSERT INTO pg_statistic SELECT '{table}'::regclass, {columns} FROM pg_statistic
                WHERE starelid = '{sample}_{table}'::regclass""")
