# lived_in_node.py: the scenes of lived_in.py for a single node. Each takes the node and its Shop.

import contextlib
import shutil
import uuid

from backups import back_up, create, ids_in, restore, write
from dump_recipes import DUMP, RESTORE, RESTORE_ELSEWHERE, follow
from external_postgres import run
from peers import wait_until
from shop import CONFIG, PSQL, Subscriber, Transaction
from tap import same
from transfers import pack, snapshot_of, unpack, upload  # of ../snapshots, which backups.py puts on the path

WITHOUT_IDENTITY = """
    SELECT relname FROM pg_class WHERE relnamespace = 'qdrant_storage'::regnamespace AND relkind = 'r'
        AND relreplident <> 'f' AND pg_get_replica_identity_index(oid) IS NULL"""


def older_storage_starts_and_counts_the_writes_of_sql(node, _):
    """Meanwhile, the event triggers find their table by the search path."""
    for table in ("format", "owner", "sql_writes"):
        node.psql(f"ALTER TABLE qdrant_storage.{table} REPLICA IDENTITY DEFAULT")
    logger = node.psql("SELECT pg_get_functiondef('shop.log_ddl'::regproc)")
    node.psql(logger.replace("public.", ""))
    same(node.restart().psql(WITHOUT_IDENTITY), "")
    create(node, "c", 3)
    node.psql("DELETE FROM qdrant.c WHERE id = '1'")
    wait_until(lambda: node.get("/collections/c")["points_count"] == 2, "the count")
    node.psql(logger)


def a_refused_deletion_names_the_object_in_its_way(node, _):
    node.put("/collections/c", {"vectors": {"v": CONFIG["vectors"]}})
    for kind, definition, route in (
        ("VIEW", "AS SELECT v FROM qdrant.c", ""),
        ("VIEW", "AS SELECT v FROM qdrant.c", "/vectors/v?wait=true"),
        ("MATERIALIZED VIEW", "AS SELECT id FROM qdrant.c", "/vectors/v?wait=true"),
        ("TABLE", f"(id point_id REFERENCES {_table_of(node)})", ""),
    ):
        node.psql(f"CREATE {kind} obstacle {definition}")
        answer = node.request("DELETE", f"/collections/c{route}")
        assert answer.status == 400 and f"{kind.lower()} public.obstacle" in answer.error, answer
        node.put("/collections/c/points?wait=true", {"points": [{"id": 1, "vector": {"v": [1, 2]}}]})
        node.psql(f"DROP {kind} obstacle")


def indexes_are_replaced_and_dropped_beside_an_idle_reader(node, shop):
    shop.branches[node].end_report()  # a concurrent build would wait for its snapshot
    create(node, "c", 3, shard_number=1)
    waiting = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
    graphs = (
        "SELECT definition ~ 'm=.?20' FROM qdrant_storage.collection_indexes WHERE name = 'c' AND definition ~ 'hnsw'"
    )
    with contextlib.closing(Transaction(node, "READ COMMITTED")) as reader:
        same(reader.ask("SELECT count(*) FROM qdrant.c"), "3")
        node.patch("/collections/c", {"hnsw_config": {"m": 20}})
        wait_until(lambda: node.psql(waiting), "the build to wait for the reader")
        same(ids_in(node, "c"), [0, 1, 2])
    wait_until(lambda: node.psql(graphs) == "t", "the new index")
    node.patch("/collections/c", {"hnsw_config": {"m": 0}})
    wait_until(lambda: not node.psql(graphs) and node.get("/collections/c")["status"] == "green", "no index")


def the_subscriber_of_a_collection_follows_a_restore(node, shop):
    create(node, "c", 4, shard_number=1)
    table, data = _table_of(node), back_up(node)
    node.psql(f"CREATE PUBLICATION points FOR TABLE {table} (id, version, v1) WHERE (version >= 0)")
    node.psql("ALTER PUBLICATION points SET (publish = 'insert, truncate')")
    columns = f"CREATE SCHEMA qdrant_storage; CREATE TABLE {table} (id point_id, version bigint, v1 vector)"
    subscriber, rows = Subscriber(shop.server, node, "points", columns), f"SELECT id, v1 FROM {table} ORDER BY id"
    published = "SELECT * FROM pg_publication_tables WHERE pubname = 'points'"
    before = node.psql(published)
    write(node, "c", [8])
    subscriber.wait_for(rows, node.psql(rows))
    restore(node, data)
    write(node, "c", [9])
    subscriber.wait_for(rows, "\n".join(f"{i}|[{i},1]" for i in (0, 1, 2, 3, 9)))
    same(node.psql(published), before)
    subscriber.end()
    node.psql("DROP PUBLICATION points")


def a_snapshot_with_each_point_in_two_segments_is_restored(node, _):
    create(node, "c", 3, shard_number=1)
    folder = unpack(snapshot_of(node, "c"), node.directory / "doubled")
    for segment in list(folder.glob("0/segments/*")):
        shutil.copytree(segment, segment.with_name(str(uuid.uuid4())))
    same(upload(node, "copy", pack(folder)).status, 200)
    assert "could not create unique index" in node.log()
    same(ids_in(node, "copy"), [0, 1, 2])


def a_dump_replaces_the_database_only_if_it_is_whole(node, shop):
    branch, dump = shop.branches[node], node.directory / "backup.dump"
    follow(DUMP, node)
    orders, data = dict(branch.orders), dump.read_bytes()
    branch.sell()
    create(node, "later", 1)
    dump.write_bytes(data[:-100])
    follow(RESTORE, node, error="end of file")
    shop.check()
    same(ids_in(node, "later"), [0])
    node.psql("DROP DATABASE spare")

    dump.write_bytes(data)
    follow(RESTORE, node)
    assert node.request("POST", "/collections/goods/points/delete?wait=true&timeout=5", {"points": [1]}).status != 200
    branch.disconnect()
    branch.orders = orders
    same(node.restart().psql("SELECT name FROM qdrant_cluster.collections ORDER BY 1").split(), ["goods", "orders"])
    node.psql("DROP DATABASE spare")


def an_ordinary_role_serves_a_dump_and_spares_the_publications_of_others(node, shop):
    follow(DUMP, node)
    node.psql("CREATE ROLE vecextd LOGIN")
    follow(RESTORE_ELSEWHERE, node)
    other = node.cluster.single({"postgres.url": f"{node.conninfo} user=vecextd dbname=vectors"}).start()
    shop.branches[node].check_orders(other)
    shop.check_collections(other)
    create(other, "c", 1, shard_number=1)
    run(*PSQL, "-c", f"CREATE PUBLICATION theirs FOR TABLE {_table_of(other)}", f"{node.conninfo} dbname=vectors")
    answer = upload(other, "c", snapshot_of(other, "c"))
    assert answer.status == 400 and "publication theirs would lose" in answer.error, answer
    other.stop()
    node.psql("DROP DATABASE vectors (FORCE)")
    node.psql("DROP ROLE vecextd")


def _table_of(node):
    return node.psql("SELECT 'qdrant_storage.' || table_name FROM qdrant_storage.collection_sizes WHERE name = 'c'")


SCENES = [
    older_storage_starts_and_counts_the_writes_of_sql,
    a_refused_deletion_names_the_object_in_its_way,
    indexes_are_replaced_and_dropped_beside_an_idle_reader,
    the_subscriber_of_a_collection_follows_a_restore,
    a_snapshot_with_each_point_in_two_segments_is_restored,
    a_dump_replaces_the_database_only_if_it_is_whole,
    an_ordinary_role_serves_a_dump_and_spares_the_publications_of_others,
]
