# admin.py: the procedures and views, and the setups in which they exist.

import contextlib
import os
from pathlib import Path

from dump_recipes import DUMP, RESTORE, RESTORE_ELSEWHERE, follow
from external_postgres import Database, run
from session import Session, application, fill
from tap import same

from pages import blocks, psql

ODD = "it's ä%20 #$$;"


def administer_collections(node):
    sql = Session(node)
    sql("CREATE ROLE operator; SET ROLE operator")
    sql.refuses("42501", "TABLE qdrant_cluster.collections")
    sql.refuses("42501", "CALL qdrant_admin.drop_collection('docs')")
    sql("RESET ROLE; GRANT USAGE ON FOREIGN SERVER vecextd TO operator; SET ROLE operator")
    sql.create(ODD)
    sql("CALL qdrant_admin.alter_collection(%s, %s)", ODD, '{"hnsw_config": {"m": 32}}')
    sql("CALL qdrant_admin.set_alias('odd', %s)", ODD)
    sql("CALL qdrant_admin.create_index('odd', 'a.b[]', 'keyword')")
    sql("""CALL qdrant_admin.create_index('odd', 'body', 'text', '{"lowercase": false}')""")
    sql("CALL qdrant_admin.drop_index('odd', 'a.b[]')")
    same(list(sql.one("SELECT qdrant_admin.get('/collections/odd') -> 'payload_schema'")), ["body"])
    listed = "SELECT points, config #> '{hnsw_config,m}' FROM qdrant_cluster.collections WHERE name = %s"
    same(sql(listed, ODD), [(0, 32)])
    same(sql("SELECT * FROM qdrant_cluster.aliases WHERE alias = 'odd'"), [("odd", ODD)])
    name = sql.one("CALL qdrant_admin.create_snapshot(%s)", ODD)
    recent = "size > 0 AND created BETWEEN now() - interval '10 min' AND now()"
    same(sql(f"SELECT collection, name FROM qdrant_cluster.snapshots WHERE {recent}"), [(ODD, name)])
    same(sql("TABLE qdrant_cluster.transfers"), [])

    quoted = ODD.replace("'", "''")
    sql.refuses("42710", f"CALL qdrant_admin.create_collection('{quoted}', '{{}}')")
    sql.refuses("22023", "CALL qdrant_admin.create_index('odd', 'x', 'colour')", "colour")
    sql.refuses("22023", "CALL qdrant_admin.drop_collection(NULL)")
    sql.refuses("22023", "SELECT qdrant_admin.get('cluster')")
    sql.refuses("42704", "SELECT qdrant_admin.get('/no such route')")
    sql.refuses("2D000", "BEGIN; CALL qdrant_admin.drop_alias('odd')")
    sql("ROLLBACK; RESET ROLE")
    sql("CALL qdrant_admin.drop_alias('odd')")
    sql(f"""DO $do$ BEGIN PERFORM FROM qdrant."{ODD}"; CALL qdrant_admin.drop_collection('{quoted}'); END $do$""")
    sql.refuses("42704", f"CALL qdrant_admin.drop_collection('{quoted}')")


def test_procedures_administer_collections_for_a_role_with_usage(a):
    administer_collections(a)


def test_procedures_move_shards_and_an_open_scan_goes_on(a, b):
    sql = Session(a)
    sql.create("moved", shard_number=3)
    fill(sql, "moved", 3600)
    places = "SELECT peer_id, shard_id FROM qdrant_cluster.replicas WHERE collection = 'moved'"
    reader = Session(b)
    reader("BEGIN; DECLARE scan CURSOR FOR SELECT id FROM qdrant.moved")
    seen = reader("FETCH 10 FROM scan")
    move = f"CALL qdrant_admin.move_shard('moved', shard_id => {dict(sql(places))[b.id]}, from_peer => {b.id}"
    sql.refuses("22023", f"{move}, to_peer => {b.id})")
    sql(f"{move}, to_peer => {a.id})")
    same(len(a.get("/collections/moved/cluster")["local_shards"]), 2)
    seen += reader("FETCH ALL FROM scan")
    reader("COMMIT")
    same((len(seen), len(set(seen))), (3600, 3600), "a scan during the move")
    sql("CALL qdrant_admin.create_index('moved', 'city', 'keyword')")
    same(sql.one("CALL qdrant_admin.rebalance()")["status"], "done")
    same(len(b.get("/collections/moved/cluster")["local_shards"]), 1)


def test_postgres_cluster_sql_switches_the_views_which_keep_their_grants(c):
    sql = Session(c)
    sql("CREATE VIEW above AS SELECT id FROM qdrant.docs")
    kept = "SELECT relacl::text, (SELECT count(attacl) FROM pg_attribute WHERE attrelid = oid), oid FROM pg_class"
    before = sql(f"{kept} WHERE oid = 'qdrant.docs'::regclass")
    c.stop().settings["postgres.cluster_sql"] = False
    sql = Session(c.start())
    sql.refuses("55000", "TABLE above", "of the 3 shards")
    same(sql("SELECT nspname FROM pg_namespace WHERE nspname ~ 'qdrant_(admin|remote)'"), [])
    same(sql("SELECT relname FROM pg_class WHERE reloptions::text ~ 'normalized'"), [])
    c.stop().settings["postgres.cluster_sql"] = None
    sql = Session(c.start())
    same((sql.one("SELECT count(*) FROM above"), sql(f"{kept} WHERE oid = 'qdrant.docs'::regclass")), (3000, before))


def test_a_restored_dump_cannot_change_the_original(a):
    Session(a)("CREATE DATABASE copied")
    psql(f"{a.conninfo} dbname=copied", run(Path(os.environ["STAGE_BIN"], "pg_dump"), "--schema-only", a.conninfo))
    for statement in ("DELETE FROM qdrant.whole", "CALL qdrant_admin.drop_collection('docs')"):
        Session(a, dbname="copied").refuses("55000", statement, "copied from another database")


def test_a_read_gets_all_shards_or_an_error(a, c):
    sql = Session(a)
    here, there = (Session(peer).one("SELECT id FROM qdrant_local.docs LIMIT 1") for peer in (a, c))
    c.kill()
    same(sql("SELECT points FROM qdrant_cluster.collections WHERE name = 'docs'"), [(None,)])
    sql.refuses("58000", "INSERT INTO qdrant.docs (id) SELECT generate_series(1, 30)", "no point was written")
    sql.refuses("40003", f"INSERT INTO qdrant.docs (id) VALUES ('{there}')", "some points may be written")
    for _ in range(2):
        for read in ("count(*) FROM {}", "id FROM {}", "id FROM {} ORDER BY vector <=> '[1,1,1,1]' LIMIT 1"):
            sql.refuses("58000", "SELECT " + read.format("qdrant.docs"))
        same(sql.one("SELECT id FROM qdrant.docs WHERE id = %s", here), here)
        a.request("DELETE", f"/cluster/peer/{c.id}?force=true&timeout=60")
    sql.refuses("58000", "TABLE qdrant.docs", "was removed")


def test_a_single_node_has_the_procedures_and_serves_a_foreign_table_over_tls(a):
    files = a.cluster.authority("sql").settings
    node = a.cluster.single(files | {"service.enable_tls": True, "cluster.p2p.enable_tls": None}).start()
    administer_collections(node)
    Session(node).refuses("0A000", "CALL qdrant_admin.rebalance()")
    Session(node).create("alone", shard_number=2)
    sql = application(node, "secure", f"url '{node.url}'")
    sql("CREATE USER MAPPING FOR CURRENT_USER SERVER search OPTIONS (api_key 'secret')")
    importing = "IMPORT FOREIGN SCHEMA qdrant FROM SERVER search INTO qdrant"
    sql.refuses("58000", importing, "certificate")
    sql(f"ALTER SERVER search OPTIONS (ca_file '{files['tls.ca_cert']}'); {importing}")
    fill(sql, "alone", 20)
    same((sql("DELETE FROM qdrant.alone WHERE id < '5'"), Session(node).count("alone")), (5, 15))
    the_view_and_a_foreign_table_do_not_mix(Session(node))
    dumps_are_restored(node)
    node.stop()


def the_view_and_a_foreign_table_do_not_mix(sql):
    long = "ä" * 40
    sql.create(long)
    sql("CALL qdrant_admin.set_alias('other', 'alone')")
    long_view = sql.one("SELECT oid::regclass::text FROM pg_class WHERE relname ~ '^ä' AND relkind = 'v'")
    for collection, view in (("alone", "qdrant.alone"), ("other", "qdrant.alone"), (long, long_view)):
        sql(f"CREATE FOREIGN TABLE far (id point_id) SERVER vecextd OPTIONS (collection '{collection}')")
        sql(f"DEALLOCATE ALL; PREPARE near AS TABLE {view}; EXECUTE near")
        to_view, to_far = (f"INSERT INTO {table} (id) VALUES (70)" for table in (view, "far"))
        for steps, message in (
            (f"{to_far}; EXECUTE near", "through its view or table after"),
            (f"{to_far}; DELETE FROM {view} WHERE id = 70", "through its view or table after"),
            (f"{to_view}; SELECT count(*) FROM far", "through a foreign table after"),
            (f"{to_view}; {to_far}; COMMIT", "both lock and write"),
        ):
            sql.refuses("0A000", f"BEGIN; {steps}", message)
            sql("ROLLBACK")
        for write in (to_view, to_far):
            sql(f"BEGIN; SAVEPOINT s; {write}; EXPLAIN TABLE far; EXPLAIN TABLE {view}; ROLLBACK TO s")
            same((sql("TABLE far EXCEPT SELECT id FROM " + view), sql("COMMIT")), ([], -1))
        same(sql(f"INSERT INTO {view} (id) SELECT id FROM far WHERE id = 70"), 0)
        sql("DROP FOREIGN TABLE far")
    sql("CALL qdrant_admin.drop_alias('other')")
    sql("CALL qdrant_admin.drop_collection(%s)", long)


def dumps_are_restored(node):
    """In both ways of docs/operations/backup.md."""
    for _ in range(2):  # a restored grant must reach the next dump
        follow(DUMP, node)
        follow(RESTORE, node)
        node.restart().psql("DROP DATABASE spare")
        same(node.psql("SET ROLE operator; SELECT name, points FROM qdrant_cluster.collections"), "alone|15")
    node.psql("CREATE ROLE vecextd")
    follow(RESTORE_ELSEWHERE, node)
    same(Session(node, dbname="vectors").count("alone"), 15)


def test_a_peer_on_an_external_postgresql_uses_the_server_that_a_superuser_has_made(a):
    with Database(a.cluster.directory / "external") as database, contextlib.ExitStack() as running:
        peer = a.cluster.peer({"postgres.url": database.url}).start()
        running.callback(peer.kill)
        peer.put("/collections/early", {"vectors": {"size": 4, "distance": "Dot"}})
        Session(peer).refuses("55000", "DELETE FROM qdrant.early")
        Session(peer).refuses("42501", blocks()[-1], "foreign-data wrapper")
        Session(peer, user="postgres")(blocks()[-1].replace("http://a:6333", peer.url))
        sql = Session(peer.restart())
        sql.create("late")
        fill(sql, "early", 10)
        peer.stop()
        same(Session(peer).count("early"), 10, "while vecextd is down")
        sql.refuses("58000", "DELETE FROM qdrant.early")
