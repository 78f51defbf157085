"""A source that is wrong or away gives a message with a remedy. The replica keeps its rows, and keeps answering."""

import os
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import psycopg
import pytest
from managed import PASSWORD, QUICK, catch_up, problem_with, require_equal, resyncs
from migrations import attached, search
from peers import wait_until
from session import Session
from tap import same

FAULTS = {
    "publication": (
        "ALTER PUBLICATION search RENAME TO other",
        "ALTER PUBLICATION other RENAME TO search",
        "CREATE PUBLICATION search",
    ),
    "deletes": (
        "ALTER PUBLICATION search SET (publish = 'insert')",
        "ALTER PUBLICATION search SET (publish = 'insert, update, delete, truncate')",
        "publish =",
    ),
    "grant": (
        "REVOKE ALL ON posts FROM reader",
        "GRANT SELECT ON posts TO reader",
        "GRANT SELECT ON public.posts TO reader",
    ),
    "policy": (
        "ALTER ROLE reader NOBYPASSRLS; ALTER TABLE posts ENABLE ROW LEVEL SECURITY",
        "ALTER ROLE reader BYPASSRLS",
        "ALTER ROLE reader BYPASSRLS",
    ),
    "key": (
        "ALTER TABLE posts DROP CONSTRAINT posts_pkey",
        "ALTER TABLE posts ADD PRIMARY KEY (id)",
        "public.posts has no primary key",
    ),
    "role": ("ALTER ROLE reader NOREPLICATION", "ALTER ROLE reader REPLICATION", "needs REPLICATION"),
    "partition": (
        "CREATE TABLE p (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE q PARTITION OF p DEFAULT; ALTER PUBLICATION search ADD TABLE p",
        "DROP TABLE p",
        "publish_via_partition_root",
    ),
    "identity": (
        """CREATE TABLE p (id int PRIMARY KEY, n int NOT NULL) PARTITION BY LIST (id); CREATE TABLE q PARTITION OF p DEFAULT;
        CREATE UNIQUE INDEX i ON p (id, n); ALTER TABLE p REPLICA IDENTITY USING INDEX i; GRANT SELECT ON p TO reader, app;
        ALTER PUBLICATION search ADD TABLE p; ALTER PUBLICATION search SET (publish_via_partition_root = true)""",
        "ALTER TABLE q REPLICA IDENTITY FULL",
        "ALTER TABLE public.q REPLICA IDENTITY FULL",
    ),
}


def metric(node, name):
    lines = [line for line in node.get("/metrics").splitlines() if line.startswith(name)]
    return float(lines[0].split()[-1]) if lines else None


def turns_red(node, *parts):
    def is_red():
        info = node.get("/collections/posts")
        return info["status"] == "red" and all(part in info["optimizer_status"]["error"] for part in parts)

    wait_until(is_red, f"a red collection with {parts}")
    same(search(node), list(range(1, 11)))


@pytest.mark.parametrize("fault", FAULTS)
def test_a_fault_of_the_source_names_its_remedy(source, node, sql, fault):
    cause, remedy, advice = FAULTS[fault]
    attached(node)
    source.admin()(cause)
    try:
        sql.refuses("58000", "CALL qdrant_admin.resync()", advice)
        problem_with(node, advice)
        same((search(node), sql.one("SELECT count(*) FROM posts")), (list(range(1, 11)), 100))
    finally:
        source.admin()(remedy)
    require_equal(source, node)


def test_a_wrong_wal_level_stalls_visibly(source, node, sql):
    sql("CREATE VIEW shown AS TABLE posts; GRANT SELECT ON shown TO qdrant_api")
    sql("""SELECT qdrant_admin.attach_table('shown', id_column => 'id', distances => '{"v": "Euclid"}')""")
    source.crash()
    turns_red(node, "cannot connect to the source")
    subprocess.run(["sh", "-c", "rm -r pg_replslot/*"], cwd=source.directory / "data", check=True)
    source.start("wal_level=replica")
    turns_red(node, "wal_level = replica. Set it to logical")
    same(node.get("/collections/shown")["status"], "red")
    same(sql("SELECT state, lag >= '2 s' FROM qdrant_admin.source_tables"), [("stalled", True)])
    same((metric(node, "source_stalled"), metric(node, "source_lag_seconds") >= 2), (1, True))
    source.crash()
    source.start()
    require_equal(source, node)
    attached(node)
    same(sql("SELECT state, lag = '0', problem FROM qdrant_admin.source_tables"), [("following", True, None)])


def test_only_a_restart_that_has_lost_changes_needs_a_resync(source, node, app):
    before = resyncs(node)
    for stop in (source.crash, source.stop, source.stop):
        source.app()("UPDATE posts SET views = views + 1")
        catch_up(node)
        stop()
        source.start()
        require_equal(source, node)
    same(resyncs(node), before)
    source.restore_disk("DELETE FROM posts WHERE id <= 3", lambda: catch_up(node))
    require_equal(source, node)
    source.restore_disk("DELETE FROM posts WHERE id <= 3", lambda: (catch_up(node), node.stop()))
    source.app()("INSERT INTO posts (id) VALUES (101); CREATE TABLE more_wal AS SELECT generate_series(1, 10000)")
    source.stop()
    source.start()
    node.start()
    require_equal(source, node)


def test_a_new_password_needs_no_restart_and_is_never_shown(source, node, app, sql):
    source.admin()(
        "ALTER ROLE reader PASSWORD 'other'; SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'reader'"
    )
    try:
        problem_with(node, "password authentication failed", "source.password_file")
        source.password_file.write_text("other\r\n")
        app("DELETE FROM posts WHERE id = 1")
        require_equal(source, node)
    finally:
        source.admin()(f"ALTER ROLE reader PASSWORD {psycopg.sql.quote(PASSWORD)}")
        source.password_file.write_text(PASSWORD)
    dump = subprocess.check_output([Path(os.environ["STAGE_BIN"], "pg_dump"), node.conninfo], text=True)
    assert "CREATE SUBSCRIPTION" in dump
    texts = [
        dump,
        node.log(),
        str(sql("TABLE qdrant_admin.source_tables")),
        str(node.get("/telemetry?details_level=9")),
    ]
    assert not any("s3cret" in text for text in texts)
    assert "no max_slot_wal_keep_size" in node.log()


def test_only_a_requested_resync_empties_a_table(source, node, app, sql):
    app("DROP TABLE posts; CREATE TABLE posts (id int PRIMARY KEY); ALTER PUBLICATION search ADD TABLE posts")
    turns_red(node, "would delete 100 of the 100 rows of public.posts", "resync()")
    wait_until(lambda: not source.slots(), "the end of the slot")
    same(sql.one("SELECT count(body) FROM posts"), 100)
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(Session(node).refuses, "58000", "CALL qdrant_admin.wait_for_source('1 s')", "behind")

        def copy_again():
            sql("SELECT pg_sleep(0.1); UPDATE qdrant_storage.source SET is_copying = true")
            return waiting.done()

        wait_until(copy_again, "the end of a wait during repeated copies")
    waiting.result()
    sql("CALL qdrant_admin.resync()")
    require_equal(source, node)


def test_a_change_that_cannot_be_applied_is_explained_and_retains_no_wal(source, node, app, sql):
    sql("CREATE UNIQUE INDEX one_each ON posts (views)")
    app("UPDATE posts SET views = 1 WHERE id = 2")
    problem_with(node, "one_each")
    wait_until(lambda: not source.slots(), "the end of the slot")
    sql("DROP INDEX one_each")
    require_equal(source, node)


def test_an_unpublished_table_is_red_at_once(node, app, sql):
    app("CREATE TABLE other (id int PRIMARY KEY); ALTER PUBLICATION search SET TABLE other")
    turns_red(node, "no longer publishes public.posts")
    same(sql.one("SELECT state FROM qdrant_admin.source_tables WHERE relation = 'public.posts'"), "unpublished")


def test_leaving_keeps_the_tables_and_outlasts_a_restart(source, node, app, sql):
    sql("CALL qdrant_admin.leave_source()")
    same((source.slots(), list(node.storage.glob("postgres/source.*"))), ([], []))
    app("DELETE FROM posts")
    sql = Session(node.restart())
    sql.refuses("55000", "CALL qdrant_admin.wait_for_source()", "has left")
    node.post("/collections/posts/points/delete?wait=true", {"points": [1]})
    same((sql.one("SELECT count(*) FROM posts"), source.slots()), (99, []))


def test_a_restored_dump_follows_again_or_becomes_ordinary(cluster, source, node, app, sql):
    """As in the manual's recipes, the former database stays beside the restored one."""
    dump = subprocess.check_output([Path(os.environ["STAGE_BIN"], "pg_dump"), "--no-subscriptions", node.conninfo])
    outside = Session(node, dbname="template1")
    for name in ("restored", "external"):
        outside(f"CREATE DATABASE {name} TEMPLATE template0")
        restore = [Path(os.environ["STAGE_BIN"], "psql"), "-Xq", "-vON_ERROR_STOP=1", f"{node.conninfo} dbname={name}"]
        subprocess.run(restore, input=dump, check=True, stdout=subprocess.DEVNULL)
    other = cluster.single({"postgres.url": f"{node.conninfo} dbname=external"}).start()
    same(Session(other)("DELETE FROM posts"), 100)
    attached(other)
    other.stop()
    outside("ALTER DATABASE postgres ALLOW_CONNECTIONS false")
    outside("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'postgres'")
    outside(
        "ALTER DATABASE postgres RENAME TO spare; ALTER DATABASE restored RENAME TO postgres; ALTER DATABASE spare ALLOW_CONNECTIONS true"
    )
    app("DELETE FROM posts WHERE id = 1")
    require_equal(source, node.restart())
    Session(node)("DROP DATABASE spare (FORCE)")


def test_leaving_needs_no_settings(source, node, app):
    node.settings |= dict.fromkeys(source.settings())
    try:
        problem_with(node.restart(), "source.url is not set")
        Session(node)("CALL qdrant_admin.leave_source()")
        same(source.slots(), [])
    finally:
        node.settings |= source.settings()
        node.restart()


def test_bad_settings_end_the_start_without_the_password(cluster):
    named = {"source.publication": "search"}
    for settings, message in (
        ({"source.url": "postgresql://r:s3cret@127.0.0.1/d"}, "set both source.url and source.publication"),
        (
            named | {"source.url": "postgresql://r:s3cret@127.0.0.1/d", "postgres.url": "host=/nowhere"},
            "embedded server",
        ),
        (named | {"source.url": "postgresql://r:s3cret/s3cret@127.0.0.1/d"}, "source.url must look like"),
    ):
        refused = cluster.single(settings).launch()
        assert refused.wait_exit() != 0 and message in refused.log() and "s3cret" not in refused.log(), refused.log()


def test_a_subscription_that_was_made_by_hand_has_metrics(cluster, source, blank):
    other, app = cluster.single(QUICK).start(), source.app()
    table = "CREATE TABLE posts (id int PRIMARY KEY)"
    app(f"{table}; CREATE PUBLICATION search FOR TABLE posts")
    sql = Session(other)
    sql.refuses("55000", "CALL qdrant_admin.resync()", "no source")
    sql(table)
    sql(
        f"CREATE SUBSCRIPTION own CONNECTION '{source.conninfo} user=reader' PUBLICATION search WITH (copy_data = false)"
    )
    app("ALTER TABLE posts ADD n int; INSERT INTO posts VALUES (1, 1)")
    wait_until(lambda: sql.one("SELECT apply_error_count FROM pg_stat_subscription_stats"), "an error")
    assert metric(other, 'postgres_subscription_errors_total{subscription="own"}') > 0
    wait_until(lambda: metric(other, 'postgres_subscription_up{subscription="own"}') == 0, "the metric")
    same(metric(other, "source_stalled"), None)
    sql("DROP SUBSCRIPTION own")
    other.stop()
