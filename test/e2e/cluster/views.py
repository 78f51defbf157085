# views.py: the SQL views of collections refuse writes and wrong answers, and keep what users attach to them.
# The wrapper is off here; test/e2e/cluster_sql has the views that use it.

from concurrent.futures import ThreadPoolExecutor

import gate
import tap
from moving import DOT, Shards, route
from peers import Cluster, wait_for_agreement, wait_until
from resharding import STEPS
from tap import same

POINTS = 60
NEAREST = "SELECT id FROM {} ORDER BY v <#> '[1,1,1,1]' LIMIT 3"
READS = ("SELECT count(*) FROM {}", "SELECT id FROM {} WHERE id = '99999'", NEAREST)
WRITES = ("DELETE FROM {}", "UPDATE {} SET payload = '{{}}'", "INSERT INTO {} (id, version) VALUES ('777', 1)")
ATTACH = """
    CREATE ROLE reader; CREATE ROLE narrow; CREATE ROLE stranger;
    GRANT SELECT ON qdrant.kept TO reader WITH GRANT OPTION; GRANT SELECT (id, v) ON qdrant.kept TO narrow;
    ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO stranger;
    ALTER VIEW qdrant.kept SET (security_barrier = true); COMMENT ON VIEW qdrant.kept IS 'it''s mine';
    ALTER VIEW qdrant.kept ALTER payload SET DEFAULT '{"by": "sql"}';
    CREATE VIEW mine WITH (security_invoker = true) AS SELECT id, v FROM qdrant.kept; CREATE VIEW above AS TABLE mine"""
ATTACHED = """
    SELECT relname, relacl, reloptions, obj_description(oid), (SELECT count(v) FROM above),
        ARRAY(SELECT (attname, attacl, atthasdef) FROM pg_attribute WHERE attrelid = oid AND (attacl IS NOT NULL OR atthasdef))
    FROM pg_class WHERE relnamespace = 'qdrant'::regnamespace AND relname ~ 'kept|former' OR relname = 'mine' ORDER BY 1"""


def fill(node, name, count=POINTS):
    points = [{"id": i, "vector": {"v": [i, 1, i % 7, 1]}, "payload": {"gate": 0}} for i in range(count)]
    node.put(f"/collections/{name}/points?wait=true", {"points": points})


def refusal(node, statement):
    """The message of its error, which must have SQLSTATE 55000."""
    error = node.psql_error(
        f"DO $$ BEGIN EXECUTE $q${statement}$q$; EXCEPTION WHEN SQLSTATE '55000' THEN RAISE '55000: %', SQLERRM; END $$"
    )
    assert "ERROR:  55000" in error, error
    return error


def refuses_reads(peer, name, reason):
    for read in READS:
        error = refusal(peer, read.format(f"qdrant.{name}"))
        assert reason in error, error
    return True


def wait_until_whole(peer, name):
    """No answer may be wrong meanwhile."""
    same(wait_until(lambda: peer.psql(f"SELECT count(*) FROM qdrant.{name}")), str(POINTS))


def refuses_writes(node, *views):
    for view in views:
        for write in WRITES:
            refusal(node, write.format(view))
        same(len(node.psql(f"SELECT id FROM {view} FOR UPDATE").split()), POINTS)


def attachments_stay(node):
    node.psql(ATTACH)
    before, snapshot = node.psql(ATTACHED), node.post("/collections/kept/snapshots")["name"]
    for name in ("w", "it's$$"):
        node.put(f"/collections/kept/vectors/{name}?wait=true", {"dense": DOT})
    same(node.psql(ATTACHED), before, "after new vectors")
    node.delete("/collections/kept/vectors/w?wait=true")
    assert "does not exist" in node.psql_error("SELECT w FROM qdrant.kept")
    same(node.psql(ATTACHED), before, "after a deleted vector")
    assert "depend on it" in node.request("DELETE", "/collections/kept/vectors/v?wait=true").error
    node.stop().start("--snapshot", f"{next(node.directory.rglob(snapshot))}:kept", "--force-snapshot")
    same(node.psql(ATTACHED), before, "after a snapshot has replaced the collection")


def old_views_are_mended(peer):
    before = peer.psql(ATTACHED)
    table = peer.psql("SELECT table_name FROM qdrant_storage.collection_sizes WHERE name = 'kept'")
    for view in ("qdrant.kept WITH (security_barrier = true)", "qdrant_local.kept"):
        peer.psql(f"CREATE OR REPLACE VIEW {view} AS SELECT id, version, payload, v1 AS v FROM qdrant_storage.{table}")
    peer.psql("DROP FUNCTION qdrant_cluster.require_whole")
    refuses_writes(peer.restart().restart(), "qdrant.kept", "qdrant_local.kept")
    same((peer.psql(ATTACHED), peer.log().count("replacing the SQL views")), (before, 1))
    read = "GRANT USAGE ON SCHEMA qdrant TO narrow; SET ROLE narrow; SELECT count(id) FROM qdrant.kept"
    same(peer.psql(read), str(POINTS))


def searches_use_indexes(peer):
    for count in (1, 2):
        shards = Shards([peer], "large", shard_number=count)
        fill(peer, "large", 3000)
        for table in map(shards.table, range(count)):
            peer.psql(f"REINDEX TABLE {table}; ANALYZE {table}")  # pending rows would make a scan cheaper
        plan = peer.psql("EXPLAIN " + NEAREST.format("qdrant.large"))
        same(plan.count("Vector Search"), count, plan)
        same(peer.psql(NEAREST.format("qdrant.large")), peer.psql(NEAREST.format("qdrant_local.large")))
        shards.drop()


def resharding(peer):
    shards = Shards([peer], "split")
    fill(peer, "split")
    for direction in ("up", "down"):
        shards.do("start_resharding", direction=direction)
        for step in STEPS:
            refuses_reads(peer, "split", "moving between shards")
            shards.do(step)
        wait_until_whole(peer, "split")


def move(peers):
    """A transaction from before the move would find the new table empty."""
    shards = Shards(peers, "moved")
    fill(peers[0], "moved")
    (source,), (target,) = shards.states(), shards.spare()
    target.psql("CREATE SEQUENCE go")
    late = """BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT nextval('go');
        DO $$ BEGIN WHILE (SELECT last_value FROM go) < 2 LOOP PERFORM pg_sleep(0.05); END LOOP; END $$;
        SELECT count(*) FROM qdrant.moved"""
    with ThreadPoolExecutor() as pool:
        error = pool.submit(target.psql_error, late)
        try:
            wait_until(lambda: target.psql("SELECT is_called FROM go") == "t", "the snapshot")
            with gate.closed([target], [0]):
                shards.do("move_shard", **route(source, target, method="stream_records"))
                wait_until(lambda: refuses_reads(target, "moved", "the replica of shard 0 is in state"))
                same(target.psql("SELECT count(*) FROM qdrant_local.moved"), "0")
                same(source.psql("SELECT count(*) FROM qdrant.moved"), str(POINTS))
            wait_until_whole(target, "moved")
        finally:
            target.psql("SELECT setval('go', 2)")
    assert "since the transaction's snapshot" in error.result(), error.result()
    wait_until(lambda: refuses_reads(source, "moved", "only 0 of the 1 shards"))


def other_states(peer):
    """Each is written into the catalog by the transaction that then fails."""
    changes = {state: f"replicas SET state = '{state}'" for state in ("Dead", "Partial", "Listener")}
    changes["leaving"] = f"""placement SET details = '{{"leaving":[1,{peer.id}]}}'"""
    changes["being repaired"] = "shards SET copy_from = '5'"
    for reason, change in changes.items():
        error = refusal(peer, f"UPDATE qdrant_storage.{change}; TABLE above")
        assert f"{reason}\n" in error, error


def main():
    with Cluster({"cluster.resharding_enabled": True, "postgres.cluster_sql": False}) as cluster:
        first = cluster.single().start()
        first.put("/collections/kept", {"vectors": {"v": DOT}})
        fill(first, "kept")
        cluster.case("grants, options and dependent views stay", attachments_stay, first)
        first.stop().clustered = True
        first.start()
        cluster.case("a peer's views refuse writes", refuses_writes, first, "qdrant.kept", "qdrant_local.kept")
        cluster.case("a start mends the views of an older version", old_views_are_mended, first)
        cluster.case("searches through a view use the indexes", searches_use_indexes, first)
        cluster.case("a view refuses reads of replicas that are not active", other_states, first)
        cluster.case("it does so during a resharding", resharding, first)
        peers = [first, cluster.peer(bootstrap=first).start()]
        wait_for_agreement(peers)
        gate.install(*peers)
        cluster.case("it does so at the target of a move", move, peers)
    tap.finish()


if __name__ == "__main__":
    main()
