# one_node_backups.py: a single node's backups beside damaged files, SQL, attached tables and copies of the node.
import re
import struct
import subprocess
import unittest

import psycopg
from commands import refusal
from peers import wait_until
from tap import same
from transfers import refused


def create(node, name, shards=1):
    node.put(f"/collections/{name}", {"vectors": {"size": 2, "distance": "Euclid"}, "shard_number": shards})
    node.psql(f"INSERT INTO qdrant.{name} (id, vector) SELECT n, '[1234.5, 1]' FROM generate_series(1, 20) n")


def test_damaged_files_change_nothing(node):
    create(node, "c")
    files = {}
    for owner in ("/cluster", "/collections/c", "/collections/c/shards/0"):
        (file,) = node.directory.glob("snapshots/**/" + node.post(f"{owner}/snapshots")["name"])
        file.write_bytes(file.read_bytes().replace(struct.pack("<f", 1234.5), struct.pack("<f", -1234.5), 1))
        link = files[owner] = file.with_name("latest.snapshot")
        link.symlink_to(file)
        for location in (file.name, file.as_uri(), link.name):
            refused(node.request("PUT", f"{owner}/snapshots/recover", {"location": location}), 400, "is damaged")
    node.stop()
    for flags in (["--storage-snapshot", files["/cluster"]], ["--snapshot", f"{files['/collections/c']}:c"]):
        assert "checksum mismatch" in refusal(node, *flags, "--force-snapshot")
    same(node.start().psql("SELECT DISTINCT vector FROM qdrant.c"), "[1234.5,1]")

    files["/cluster"].resolve().with_suffix(".snapshot.checksum").unlink()
    node.put("/cluster/snapshots/recover", {"location": "latest.snapshot"})
    assert "latest.snapshot has no checksum" in node.log()


def test_an_older_transaction_never_sees_a_restored_collection_empty(node):
    create(node, "s", shards=2)
    node.psql("CREATE TABLE orders AS SELECT id AS doc FROM qdrant.s")
    orphans = "DELETE FROM orders WHERE NOT EXISTS (SELECT FROM qdrant.s WHERE id = doc)"
    for owner, level, is_deleted in (
        ("/cluster", "SERIALIZABLE", False),
        ("/collections/s/shards/1", "REPEATABLE READ", False),
        ("/collections/s", "REPEATABLE READ", True),
    ):
        name = node.post(f"{owner}/snapshots")["name"]
        with psycopg.connect(node.conninfo, autocommit=True) as session:
            session.execute(f"BEGIN ISOLATION LEVEL {level}; SELECT FROM orders; SAVEPOINT begun")
            if is_deleted:
                node.delete("/collections/s")
            node.put(f"{owner}/snapshots/recover", {"location": name})
            for statement in (orphans, "DELETE FROM qdrant.s", "TABLE qdrant.s ORDER BY vector <-> '[1,1]' LIMIT 1"):
                with unittest.TestCase().assertRaisesRegex(psycopg.errors.SerializationFailure, "or restored since"):
                    session.execute(statement)
                session.execute("ROLLBACK TO begun")
            session.execute(f"ROLLBACK; BEGIN ISOLATION LEVEL {level}")
            same(session.execute(orphans).rowcount, 0)
    with psycopg.connect(node.conninfo, autocommit=True) as session:
        session.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM orders")
        node.psql("GRANT SELECT ON ALL TABLES IN SCHEMA qdrant_storage TO pg_monitor")
        same(session.execute(orphans).rowcount, 0, "another change of the tables is no conflict")
    node.delete("/collections/s")


def test_that_needs_no_preloaded_library_and_no_index(node):
    unloaded = {f"postgres.settings.{kind}_preload_libraries": "plpgsql" for kind in ("shared", "session")}
    bare = node.cluster.single(unloaded | {"storage.hnsw_index.m": 0}).start()
    create(bare, "s")
    name = bare.post("/cluster/snapshots")["name"]
    for is_deleted in (False, True):
        with psycopg.connect(bare.conninfo, autocommit=True) as session:
            session.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
            same(session.execute("SELECT name FROM pg_settings WHERE name = 'vecext.simd'").fetchall(), [])
            if is_deleted:
                bare.delete("/collections/s")
            bare.put("/cluster/snapshots/recover", {"location": name})
            with unittest.TestCase().assertRaises(psycopg.errors.SerializationFailure):
                session.execute("SELECT count(*) FROM qdrant.s")
    bare.stop()


def test_numbers_keep_their_digits(node):
    numbers = f"[12345678901234567.89, 1.123456789012345678, 1.50, 1e-400, {'9' * 300}.5, true]"
    node.psql(rf"""UPDATE qdrant.c SET payload = '{{"n": {numbers}, "\"1e5": "\\u1234 \u001f é"}}' """)
    before = node.psql("SELECT DISTINCT payload FROM qdrant.c")
    node.put("/cluster/snapshots/recover", {"location": node.post("/cluster/snapshots")["name"]})
    same(node.psql("SELECT DISTINCT payload FROM qdrant.c"), before)


def test_attached_tables_do_not_count_as_saved(node):
    node.psql("CREATE TABLE own (id bigint PRIMARY KEY, v vector(2)); CREATE INDEX ON own USING hnsw (v vector_l2_ops)")
    node.psql("GRANT SELECT ON own TO qdrant_api; SELECT qdrant_admin.attach_table('own')")
    wait_until(lambda: node.get("/collections/own/exists")["exists"], "the attachment")
    same(node.post("/cluster/snapshots")["left_out"], ["own"])
    assert "the backup leaves out collection own" in node.log()
    node.post("/snapshots")
    same(re.findall(r'snapshot_last_success_timestamp_seconds\{id="(.*)"', node.get("/metrics")), ["c"])


def test_failures_of_the_schedule_are_counted(node):
    no_failure = "\nsnapshot_schedule_failures_total 0\n"
    assert no_failure in node.get("/metrics")
    folder = node.directory / "shared"
    folder.write_text("not a folder")
    node.settings |= {"storage.snapshots_path": str(folder), "storage.backups.interval_sec": 1}
    node.settings["storage.backups.keep"] = 1
    node.restart()
    wait_until(lambda: no_failure not in node.get("/metrics"), "a failure")
    folder.unlink()


def test_a_copy_of_the_node_removes_only_its_own_backups(node):
    def stored():
        return set(node.directory.glob("shared/*.snapshot"))

    def run_until_a_removal(one):
        one.clear_log()
        one.start()
        wait_until(lambda: "deleted the old backup" in one.log(), "a removal")
        one.stop()

    wait_until(stored, "the first backup")
    node.stop()
    before_restart = stored()
    run_until_a_removal(node)
    same(stored() & before_restart, set())

    copy = node.cluster.single(dict(node.settings))
    subprocess.run(["cp", "-aT", node.storage, copy.storage], check=True)
    for one in (copy, node):
        before = stored()
        run_until_a_removal(one)
        assert before < stored() and "another copy of this node's storage" in one.log()
