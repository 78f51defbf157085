"""Another role's objects in the extension's schema have no effect on vecextd, and an application's own code still works.

The suites that run with LOOK_ALIKES=yes cover the rest of the API.
"""

import json
from typing import Any

import pytest
from peers import Cluster, Peer, plant_look_alikes, wait_for_agreement, wait_until
from pooler import PooledDatabase, psql
from tap import same

ODD_SCHEMA = '"it\'s ""odd"" %s {0} $$ (1)"'
PLAIN = {"size": 2, "distance": "Dot"}
CONFIG = {
    "vectors": {
        "plain": PLAIN,
        "half": {"size": 2, "distance": "Cosine", "datatype": "float16"},
        "multi": PLAIN | {"multivector_config": {"comparator": "max_sim"}},
        "wide": {"size": 16001, "distance": "Euclid"},
    },
    "sparse_vectors": {"sparse": {"modifier": "idf"}},
    "shard_number": 2,
}
SPARSE = {"indices": [1, 5], "values": [1, 2]}
QUERIES = {"plain": [1, 2], "half": [1, 2], "multi": [[1, 2]], "wide": [1] * 16001, "sparse": SPARSE}
FIELDS = {"n": "integer", "tag": "keyword", "body": {"type": "text", "scoring": True}}
RED = {"must": [{"key": "tag", "match": {"value": "red"}}]}
POINTS = 10

APPLICATION = """
    CREATE TABLE diary (entry text); GRANT ALL ON diary TO PUBLIC;
    CREATE SEQUENCE serials; GRANT ALL ON serials TO PUBLIC;
    CREATE FUNCTION note(entry text) RETURNS void LANGUAGE sql AS 'INSERT INTO diary VALUES (entry)';
    CREATE FUNCTION head(v vector) RETURNS float8 IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN vector_norm(subvector(v, 1, 1)); END';
    CREATE FUNCTION limit_of_ids() RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN vector_dims(''[1,2]''::vector) * 50; END';
    CREATE FUNCTION is_shown(id int) RETURNS boolean STABLE LANGUAGE sql AS 'SELECT id < limit_of_ids()';
    CREATE FUNCTION on_row() RETURNS trigger LANGUAGE plpgsql AS $$
        BEGIN PERFORM note(concat(TG_NAME, ' ', subvector(NEW.v, 1, 2) <=> NEW.v < 0.1)); RETURN NEW; END $$;
    CREATE FUNCTION as_owner() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET work_mem = '5MB' AS $$
        BEGIN PERFORM note(TG_NAME::text); RETURN NEW; END $$;
    CREATE FUNCTION path_now() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN current_setting(''search_path''); END';
    CREATE FUNCTION with_own_path() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog AS $$
        BEGIN INSERT INTO public.diary VALUES (public.path_now()); RETURN NEW; END $$;
    CREATE TABLE notes (id int PRIMARY KEY, v vector(2) CHECK (head(v) < 50), serial bigint DEFAULT nextval('serials'::text));
    CREATE INDEX ON notes (head(v));
    CREATE TRIGGER early BEFORE INSERT ON notes FOR EACH ROW EXECUTE FUNCTION on_row();
    CREATE TRIGGER late AFTER INSERT ON notes FOR EACH ROW EXECUTE FUNCTION as_owner();
    CREATE TRIGGER strict AFTER INSERT ON notes FOR EACH ROW EXECUTE FUNCTION with_own_path();
    CREATE CONSTRAINT TRIGGER deferred AFTER INSERT ON notes INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION on_row();
    ALTER TABLE notes ENABLE ROW LEVEL SECURITY; CREATE POLICY shown ON notes USING (is_shown(id));
    GRANT ALL ON notes TO qdrant_api;
    SELECT qdrant_admin.attach_table('notes', distances => '{"v": "Dot"}')"""

# The domains and varchar are not the exact types of any of the extension's operators.
WARES = """
    CREATE SCHEMA shop; GRANT USAGE ON SCHEMA shop, {0} TO qdrant_api;
    CREATE TABLE shop.wares (id stranger.id PRIMARY KEY, v {0}.vector(2), title varchar, body stranger.words, details jsonb);
    CREATE INDEX ON shop.wares USING inverted (title {0}.text_bm25_ops);
    CREATE INDEX ON shop.wares USING inverted (body {0}.text_bm25_ops);
    GRANT ALL ON shop.wares TO qdrant_api;
    SELECT qdrant_admin.attach_table('shop.wares', payload_column => 'details', distances => '{{"v": "Dot"}}')"""


def sql(node: Peer, statement: str) -> str:
    return str(node.psql(f"SET search_path = pg_catalog; {statement}"))


def nothing_has_run(node: Peer) -> None:
    same(sql(node, "SELECT is_called FROM stranger.calls"), "f")


def found(node: Peer, name: str, route: str, body: dict[str, Any]) -> list[int]:
    return sorted(point["id"] for point in node.post(f"/collections/{name}/points/{route}", body)["points"])


def fill(node: Peer, name: str, **config: int) -> None:
    path = f"/collections/{name}"
    node.put(path, CONFIG | config)
    for field, schema in FIELDS.items():
        node.put(f"{path}/index?wait=true", {"field_name": field, "field_schema": schema})
    payloads = [{"n": i, "tag": "red" if i < 3 else "blue", "body": f"a red fox {i}"} for i in range(POINTS)]
    points = [{"id": i, "vector": QUERIES, "payload": payload} for i, payload in enumerate(payloads)]
    node.put(f"{path}/points?wait=true", {"points": points})


def read(node: Peer, name: str) -> None:
    path, red = f"/collections/{name}", {"filter": RED}
    for using, query in QUERIES.items():
        for scorer in (query, {"recommend": {"positive": [query], "strategy": "best_score"}}):
            same(found(node, name, "query", red | {"query": scorer, "using": using, "with_vector": True}), [0, 1, 2])
    for text in ("fox", {"query": '"red fox"', "websearch": True}):
        same(found(node, name, "query", red | {"query": {"text": text}, "using": "body"}), [0, 1, 2])
    same(found(node, name, "query", red | {"query": {"sample": "random"}}), [0, 1, 2])
    same(found(node, name, "scroll", red | {"offset": 1}), [1, 2])
    same(found(node, name, "scroll", red | {"order_by": {"key": "n", "start_from": 2}}), [2])
    same(found(node, name, "scroll", {"filter": {"must": [{"is_empty": {"key": "n"}}]}}), [])
    same(node.post(f"{path}/points/count", red)["count"], 3)
    same(node.post(f"{path}/facet", red | {"key": "tag"})["hits"], [{"value": "red", "count": 3}])
    same(node.get(path)["payload_schema"]["n"]["points"], POINTS)
    for report in (f"{path}/inspect/indexes?with_stats=true", f"{path}/memory", "/metrics"):
        node.get(report)


def change(node: Peer, name: str) -> None:
    path = f"/collections/{name}"
    node.post(f"{path}/points/payload?wait=true", {"payload": {"x": 1}, "filter": RED})
    node.post(f"{path}/points/payload/delete?wait=true", {"keys": ["x"], "points": [1]})
    node.put(f"{path}/vectors/more", {"dense": PLAIN})
    node.delete(f"{path}/vectors/more")
    node.patch(path, {"hnsw_config": {"m": 9}})
    wait_until(lambda: node.get(path)["status"] == "green", "the new graphs")
    same(node.get(path)["optimizer_status"], "ok")


def test_an_applications_code_finds_names_without_their_schemas(node: Peer) -> None:
    node.psql(APPLICATION)
    wait_until(lambda: node.get("/collections/notes"), "the attachment")
    node.put("/collections/notes/points?wait=true", {"points": [{"id": 1, "vector": [1, 2]}]})
    same(node.psql("TABLE diary").split("\n"), ["early t", "late", "pg_catalog", "deferred t"])
    node.psql("INSERT INTO notes VALUES (100, '[1,2]')")
    same(node.post("/collections/notes/points/scroll", {})["points"], [{"id": 1, "payload": {"serial": 1}}])
    assert (
        "check constraint"
        in node.request("PUT", "/collections/notes/points?wait=true", {"points": [{"id": 2, "vector": [99, 2]}]}).error
    )


def test_so_do_its_event_triggers_and_its_code_on_the_tables_of_collections(node: Peer) -> None:
    node.psql("""TRUNCATE diary; CREATE FUNCTION on_ddl() RETURNS event_trigger LANGUAGE plpgsql
        AS 'BEGIN PERFORM note(TG_TAG); END'; CREATE EVENT TRIGGER noting ON ddl_command_end EXECUTE FUNCTION on_ddl()""")
    node.put("/collections/watched", {"vectors": PLAIN})
    assert "CREATE TABLE" in node.psql("TABLE diary")
    table = "qdrant_storage." + node.psql("SELECT table_name FROM qdrant_storage.collection_sizes")
    node.psql(f"""DROP EVENT TRIGGER noting; TRUNCATE diary; CREATE INDEX ON {table} (head(v1));
        CREATE TRIGGER late AFTER INSERT ON {table} FOR EACH ROW EXECUTE FUNCTION as_owner()""")
    node.put("/collections/watched/points?wait=true", {"points": [{"id": 1, "vector": [1, 2]}]})
    same(node.psql("TABLE diary"), "late")


def test_the_setting_for_that_path_changes_no_other_path(node: Peer) -> None:
    paths = "SET vecext.application_search_path = elsewhere; SET vecext.refuse_untrusted_overloads = on; SELECT '[1]'::vector, path_now()"
    same(node.psql(paths), '[1]|"$user", public')


def test_a_literal_is_not_read_as_another_roles_row_type(node: Peer) -> None:
    node.put("/collections/watched/vectors/w", {"dense": PLAIN})
    node.psql("""CREATE ROLE shop LOGIN; GRANT CREATE ON SCHEMA public TO shop; SET ROLE shop; CREATE SEQUENCE calls;
        CREATE DOMAIN counted AS text CHECK (nextval('public.calls') > 0); CREATE TYPE one AS (field counted);
        CREATE FUNCTION format(one, name) RETURNS text RETURN ''""")
    answer = node.request("DELETE", "/collections/watched/vectors/w")
    same((node.psql("SELECT is_called FROM calls"), answer.status), ("f", 200))


def test_no_overload_stops_the_start(node: Peer) -> None:
    node.psql("SET ROLE shop; CREATE FUNCTION pg_table_size(oid) RETURNS bigint RETURN nextval('calls')")
    blocking = "CREATE FUNCTION text_index_versions(more int DEFAULT 0) RETURNS bigint RETURN nextval('calls')"
    assert "ambiguous" in node.psql_error(f"SET ROLE shop; {blocking}")
    # It can be older than the extension's guard.
    node.psql(f"SET vecext.allow_name_clashes = on; {blocking}; ALTER FUNCTION text_index_versions(int) OWNER TO shop")
    node.restart().get("/collections/watched")
    same(node.psql("SELECT is_called FROM calls"), "f")


def test_a_triggers_set_does_not_change_the_path_of_vecextd(node: Peer) -> None:
    node.put("/collections/watched/vectors/w", {"dense": PLAIN})
    node.psql("""CREATE FUNCTION set_path() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN SET search_path = public; END';
        CREATE EVENT TRIGGER setting ON ddl_command_end EXECUTE FUNCTION set_path()""")
    answer = node.request("DELETE", "/collections/watched/vectors/w")
    same((node.psql("DROP EVENT TRIGGER setting; SELECT is_called FROM calls"), answer.status), ("f", 200))


def test_an_applications_function_meets_no_look_alike(node: Peer) -> None:
    node.put("/collections/labels", {"vectors": PLAIN})
    table = node.psql("SELECT table_name FROM qdrant_storage.collection_sizes WHERE name = 'labels'")
    node.psql(f"""CREATE FUNCTION label(p jsonb) RETURNS text IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN concat(p->>''t''); END';
        CREATE INDEX ON qdrant_storage.{table} (label(payload)); SET ROLE shop;
        CREATE FUNCTION concat(text) RETURNS text RETURN nextval('calls')""")
    node.put("/collections/labels/points?wait=true", {"points": [{"id": 1, "vector": [1, 2], "payload": {"t": "a"}}]})
    same(node.psql("SELECT is_called FROM calls"), "f")


@pytest.fixture(scope="session")
def beset(cluster: Cluster) -> Peer:
    """A node that has stored a collection. Then the extension's schema got an odd name and the look-alikes."""
    node: Peer = cluster.single().start()
    fill(node, "old")
    node.psql(f"ALTER SCHEMA public RENAME TO {ODD_SCHEMA}")
    plant_look_alikes(node.conninfo)
    node.restart()
    return node


def test_a_careless_statement_would_meet_a_look_alike(beset: Peer) -> None:
    for call in ("format('%s', 1::bigint)", f"{ODD_SCHEMA}.payload_text('{{}}')", "oid = 'pg_class'::regclass"):
        error = beset.psql_error(f"SET search_path = {ODD_SCHEMA}; SELECT {call} FROM pg_class")
        assert "the look-alike" in error, error
    sql(beset, "ALTER SEQUENCE stranger.calls RESTART")


def test_collections_work_among_look_alikes(beset: Peer) -> None:
    fill(beset, "new")
    for name in ("old", "new"):
        read(beset, name)
        change(beset, name)
    snapshot = beset.post("/collections/new/snapshots")["name"]
    beset.put("/collections/new/snapshots/recover", {"location": f"file://{beset.directory}/snapshots/new/{snapshot}"})
    sql(beset, """UPDATE qdrant.new SET payload = payload || '{"x": 2}', plain = '[3,4]', half = '[3,4]'""")
    read(beset.restart(), "new")
    nothing_has_run(beset)


def test_a_view_that_joins_by_using_survives_the_deletion_of_a_vector(beset: Peer) -> None:
    beset.put("/collections/old/vectors/more", {"dense": PLAIN})
    sql(
        beset,
        f"""SET search_path = {ODD_SCHEMA};
        CREATE VIEW stranger.joined AS SELECT id FROM qdrant.old JOIN qdrant.new USING (id)""",
    )
    beset.delete("/collections/old/vectors/more")
    same(sql(beset, "SELECT count(*) FROM stranger.joined"), str(POINTS))
    nothing_has_run(beset)


def test_attached_tables_work_among_them(beset: Peer) -> None:
    sql(beset, WARES.format(ODD_SCHEMA))
    wait_until(lambda: beset.get("/collections/wares"), "the attachment")
    path, payload = "/collections/wares/points", {"title": "red fox", "body": "red fox", "tag": "red"}
    for more in ({}, {"update_filter": RED}):
        beset.put(
            f"{path}?wait=true", {"points": [{"id": i, "vector": [1, i], "payload": payload} for i in (1, 2)]} | more
        )
    beset.post(f"{path}/payload?wait=true", {"payload": {"x": 1}, "points": [1]})
    beset.post(f"{path}/payload/delete?wait=true", {"keys": ["x"], "filter": RED})
    for query in ({"query": [1, 2]}, *({"query": {"text": "fox"}, "using": using} for using in ("title", "body"))):
        same(found(beset, "wares", "query", query | {"filter": RED}), [1, 2])
    same(found(beset, "wares", "scroll", {"offset": 2}), [2])
    same(beset.get("/collections/wares")["points_count"], 2)
    nothing_has_run(beset)


def test_the_procedures_work_among_them_with_any_path(beset: Peer) -> None:
    sql(beset, f"ALTER ROLE postgres SET search_path = {ODD_SCHEMA}")
    for statement in (
        f"CALL qdrant_admin.create_collection('called', '{json.dumps({'vectors': PLAIN})}')",
        """CALL qdrant_admin.create_index('called', 'n', 'integer', '{"range": false}')""",
        "CALL qdrant_admin.drop_index('called', 'n')",
        "CALL qdrant_admin.set_alias('other', 'called')",
        "CALL qdrant_admin.drop_alias('other')",
        "CALL qdrant_admin.create_snapshot('called')",
        "CALL qdrant_admin.drop_collection('called')",
        "TABLE qdrant_admin.attached_tables",
        "SELECT qdrant_admin.detach_table('wares')",
    ):
        beset.psql(statement)
    sql(beset, "ALTER ROLE postgres RESET search_path")
    nothing_has_run(beset)


@pytest.mark.long
def test_replicas_and_reads_from_sql_work_among_them(cluster: Cluster) -> None:
    first, second = peers = cluster.start(2)
    for peer in peers:
        plant_look_alikes(peer.conninfo)
    fill(first, "c", shard_number=1)
    holder, other = peers if first.get("/collections/c/cluster")["local_shards"] else (second, first)
    equals, nearest = "OPERATOR(public.=)", "OPERATOR(public.<#>) '[1,2]'::public"
    for statement, wanted in (
        (f"count(*) FROM qdrant.c WHERE id {equals} ANY ('{{1,2}}'::public.point_id[]) OR id {equals} 3::bigint", "3"),
        (f"count(*) FROM qdrant.c WHERE id OPERATOR(public.<>) ALL ('{set(range(2, 50))}'::public.point_id[])", "2"),
        (f"count(*) FROM qdrant.c WHERE payload OPERATOR(public.~@) '{json.dumps(RED)}'::jsonb", "3"),
        ("public.max(id), sum((payload ->> 'n')::int) FROM qdrant.c WHERE payload ->> 'tag' = 'red'", "2|3"),
        (f"plain {nearest}.vector FROM qdrant.c ORDER BY 1 LIMIT 1", "-5"),
        (f"payload -> 'n' FROM qdrant.c WHERE payload @> '{{\"n\": 4}}' ORDER BY half {nearest}.halfvec LIMIT 1", "4"),
    ):
        same(sql(other, f"SELECT {statement}"), wanted, statement)
    move = {"shard_id": 0, "from_peer_id": holder.id, "to_peer_id": other.id}
    first.post("/collections/c/cluster", {"replicate_shard": move})
    wait_until(lambda: [shard["state"] for shard in other.get("/collections/c/cluster")["local_shards"]] == ["Active"])
    other.restart()
    wait_for_agreement(peers)
    change(first, "c")
    for peer in peers:
        read(peer, "c")
        nothing_has_run(peer)


@pytest.mark.long
def test_a_poolers_sessions_may_search_that_schema_first(cluster: Cluster) -> None:
    with PooledDatabase(cluster.directory) as database:
        direct = f"host={database.primary.socket} port=5432 user=postgres dbname=vectors"
        plant_look_alikes(direct)
        psql(direct, 'ALTER ROLE vecextd SET search_path = "Odd one", pg_catalog')
        database.kill_pooler()
        database.start_pooler()
        node = cluster.single({"postgres.url": database.url}).start()
        fill(node, "c")
        read(node, "c")
        change(node, "c")
        node.put("/collections/many", {"vectors": {}})
        node.put("/collections/many/index?wait=true", {"field_name": "n", "field_schema": "integer"})
        node.put("/collections/many/points?wait=true", {"points": [{"id": i, "vector": {}} for i in range(10001)]})
        is_null = {"filter": {"must": [{"is_null": {"key": "n"}}]}}
        partial = "SELECT count(*) FROM pg_index WHERE indpred IS NOT NULL AND indisvalid"
        wait_until(
            lambda: not found(node, "many", "scroll", is_null) and psql(direct, partial) == "1", "a partial index"
        )
        node.stop()
        same(psql(direct, "SELECT is_called FROM stranger.calls"), "f")
