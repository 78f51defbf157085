"""A PostgreSQL like a managed service's, and the oracle for the node that follows it.

SOURCE_BIN names its programs. It has pgvector in a schema that `reader` may not use, and `reader` is no superuser.
"""

import itertools
import os
import shutil
import subprocess

import psycopg
from peers import PATIENCE, REPO, wait_until
from session import Session
from tap import same

PASSWORD = "s3cret:\\'@/ word"
ROLES = """
    CREATE ROLE app LOGIN; CREATE ROLE reader LOGIN REPLICATION BYPASSRLS PASSWORD {};
    CREATE SCHEMA extensions; CREATE EXTENSION vector SCHEMA extensions; GRANT USAGE ON SCHEMA extensions TO app;
    GRANT CREATE ON DATABASE postgres TO app; GRANT ALL ON SCHEMA public TO app;
    ALTER ROLE app SET search_path = public, extensions;
    ALTER DEFAULT PRIVILEGES FOR ROLE app GRANT SELECT ON TABLES TO reader"""
COLUMNS = """SELECT array_agg(quote_ident(attname) ORDER BY attname) FROM pg_attribute
    WHERE attrelid = %s::regclass AND attnum > 0 AND NOT attisdropped AND attgenerated = '' AND attname !~ '^embedding'"""
POSTS = """
    CREATE TABLE posts (id int PRIMARY KEY, body text, views int, v vector(8));
    INSERT INTO posts SELECT n, 'text ' || n, n, array_fill(n, '{8}') FROM generate_series(1, 100) n;
    CREATE PUBLICATION search FOR TABLE posts"""
QUICK = {"source.poll_interval_ms": 50, "postgres.settings.wal_retrieve_retry_interval": "200ms"}


class Source:
    """A failover keeps its address."""

    def __init__(self, cluster):
        self.port, self._numbers, self._parent = cluster.free_port(), itertools.count(), cluster.directory
        self.directory = self._parent / f"source{self.port}"
        self.url = f"postgresql://reader@127.0.0.1:{self.port}/postgres"
        self.password_file = self._parent / f"password{self.port}"
        self.password_file.write_text(PASSWORD + "\n")
        self.password_file.chmod(0o600)

    def __enter__(self):
        self.start()
        (self.directory / "data/pg_hba.conf").write_text(
            "local all all trust\nlocal replication all trust\nhost all all 127.0.0.1/32 scram-sha-256\n"
        )
        self.admin()(ROLES.format(psycopg.sql.quote(PASSWORD)) + "; SELECT pg_reload_conf()")
        return self

    def __exit__(self, *_):
        self._control("finish", self.directory)

    def _control(self, *arguments):
        variables = os.environ | {"STAGE_BIN": os.environ["SOURCE_BIN"], "VECEXT_TEST_PORT": str(self.port)}
        subprocess.run([REPO / "test/harness/server.sh", *arguments], env=variables, check=True, timeout=PATIENCE)

    def start(self, *settings):
        usual = ("fsync=off", "wal_level=logical", "listen_addresses=127.0.0.1", "shared_buffers=32MB")
        self._control("start", self.directory, *usual, *settings)

    def offer_tls(self, certificate, key):
        data = self.directory / "data"
        for given, name in ((certificate, "server.crt"), (key, "server.key")):
            shutil.chown(shutil.copy(given, data / name), data.stat().st_uid)
        self.admin()("ALTER SYSTEM SET ssl = on")
        self.admin()("SELECT pg_reload_conf()")

    def stop(self):
        self._control("stop", self.directory, "fast")

    def crash(self):
        self._control("stop", self.directory, "immediate")

    def fail_over(self, lost_statement):
        """The standby has no slot, and lacks that statement."""
        standby = self._parent / f"source{self.port}-{next(self._numbers)}"
        self._control("clone", standby, self.directory)
        self.app()(lost_statement)
        self._control("finish", self.directory)
        self.directory = standby
        self.start()
        self.admin()("SELECT pg_promote()")

    def restore_disk(self, lost_statement, wait):
        """As from a snapshot of its volume, which keeps the timeline and the slot."""
        data, copy = self.directory / "data", self.directory / "snapshot"
        self.stop()
        subprocess.run(["cp", "-a", data, copy], check=True)
        self.start()
        self.app()(lost_statement)
        wait()
        self.crash()
        shutil.rmtree(data)
        copy.rename(data)
        self.start()

    @property
    def conninfo(self):
        return f"host={self.directory}/socket port={self.port} dbname=postgres"

    def admin(self):
        return Session(self, user="postgres")

    def app(self):
        return Session(self, user="app")

    def settings(self):
        return {"source.url": self.url, "source.password_file": self.password_file, "source.publication": "search"}

    def slots(self):
        return [name for (name,) in self.admin()("SELECT slot_name FROM pg_replication_slots")]


def contents(sql, table):
    """The columns, the number of rows and their checksum. The columns `embedding*` are local."""
    columns = sql.one(COLUMNS, table)
    row = f"ROW({', '.join(columns)})::text"
    return columns, sql(f"SELECT count(*), md5(string_agg({row}, ',' ORDER BY {row} COLLATE \"C\")) FROM {table}")


def catch_up(node):
    Session(node)(f"CALL qdrant_admin.wait_for_source('{PATIENCE} s')")


def require_equal(source, node, story=""):
    catch_up(node)
    tables = source.app()("SELECT format('%I.%I', schemaname, tablename) FROM pg_publication_tables")
    assert tables, story
    for (table,) in tables:
        same(contents(Session(node), table), contents(source.app(), table), f"{story} {table}")


def problem_with(node, *parts):
    """Waits for a problem that has all parts."""
    seen = []

    def has_it():
        seen[:] = Session(node)("SELECT problem FROM qdrant_admin.source_tables WHERE problem IS NOT NULL")
        assert any(all(part in text for part in parts) for (text,) in seen), seen
        return True

    wait_until(has_it, f"a problem with {parts}")


def swap_names(one, other, rename="ALTER TABLE posts RENAME {} TO {}"):
    return "; ".join(rename.format(old, new) for old, new in ((one, "swapped"), (other, one), ("swapped", other)))


def swap_schemas(one, other):
    return swap_names(one, other, "ALTER SCHEMA {} RENAME TO {}")


def resyncs(node):
    return node.log().count("copying the source's tables")
