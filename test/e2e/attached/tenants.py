# tenants.py: row-level security keeps the holders of tokens apart.

import contextlib
import json

from pooler import PooledDatabase
from session import Session
from tables import EUCLID, Api, attach, equal, token
from tap import same

TABLE = """
    CREATE TABLE notes (id int PRIMARY KEY, tenant text, v vector(2));
    INSERT INTO notes SELECT i, CASE WHEN i < 3 THEN 'a' ELSE 'it''s b' END, ARRAY[i, 1] FROM generate_series(0, 7) i;
    CREATE INDEX ON notes USING hnsw (v vector_l2_ops); ANALYZE notes; ALTER TABLE notes ENABLE ROW LEVEL SECURITY;
    CREATE POLICY tenant ON notes TO qdrant_api
        USING (tenant = (SELECT current_setting('request.jwt.claims')::jsonb ->> 'tenant'))"""
OWN = {"a": [0, 1, 2], None: [], "it's b": [3, 4, 5, 6, 7]}


def sees_only(api, tenant):
    own, info, search = OWN[tenant], api.info(), {"query": [0, 1]}
    counts = [api.count(), api("/points/count", {"exact": False})["count"], api.grpc().count(api.name).count]
    same({*counts, info["points_count"], info["payload_schema"]["tenant"]["points"]}, {len(own)}, tenant)
    same(api("/facet", {"key": "tenant"})["hits"], [{"value": tenant, "count": len(own)}] if own else [])
    searches = [search, {"query": {"sample": "random"}}, {"prefetch": [search] * 3, "query": {"fusion": "rrf"}}]
    lists = [answer["points"] for answer in api("/points/query/batch", {"searches": searches})]
    for points in [*lists, api("/points", {"ids": list(range(9))})]:
        same(sorted(point["id"] for point in points), own)
    api.refuses(404, "No point", "POST", "/points/query", {"query": 7 if tenant == "a" else 0})
    same(api("/cluster", method="GET")["local_shards"][0]["points_count"], 0)


def alternate(node, name):
    for tenant in [*OWN, *OWN]:
        sees_only(Api(node, name, token(access="r", tenant=tenant)) if tenant else Api(node, name), tenant)


def test_tenants_read_and_write_only_their_own_rows(node, sql):
    sql(f"{TABLE}; CREATE VIEW seen WITH (security_invoker) AS TABLE notes")
    attach(node, sql, "notes")
    attach(node, sql, "seen", f"id_column => 'id', {EUCLID}")
    for name in ("notes", "seen"):
        alternate(node, name)
        api = Api(node, name, token(tenant="a", access=[{"collection": name, "access": "rw"}]))
        for route in ("GET /inspect/indexes", "GET /memory", "POST /inspect/query", "POST /inspect/recall"):
            api.refuses(403, "", *route.split(), {})
    node.put("/collections/beside", {"vectors": {"size": 2, "distance": "Dot"}})
    beside, lookup = Api(node, "beside", token(access="r", tenant="a")), {"lookup_from": {"collection": "notes"}}
    beside.refuses(404, "No point", "POST", "/points/query", lookup | {"query": 7})
    assert "on notes" not in json.dumps(beside("/inspect/query", lookup | {"query": 1}))
    exists = {"collection": "notes", "matches": [{"key": "tenant", "value": "a"}]}
    same([Api(node, "notes", token(tenant=t, value_exists=exists)).request("GET", "").status for t in "ac"], [200, 401])

    api, theft = Api(node, "notes", token(tenant="a")), {"id": 7, "vector": [0, 0], "payload": {"tenant": "a"}}
    for point in (theft, {"id": 9, "vector": [0, 0], "payload": {"tenant": "c"}}):
        api.refuses(403, "row-level security", "PUT", "/points", {"points": [point]})
    for guess in ("it's b", "c"):  # a right guess must not get another answer
        api.upsert(theft, update_filter=equal("tenant", guess))
    api("/points/delete", {"filter": {}})
    same(sql("SELECT tenant, count(*) FROM notes GROUP BY 1"), [("it's b", 5)])


def test_tenants_stay_apart_behind_a_pooler(cluster):
    """No superuser runs vecextd, the extension is in an odd schema, and qdrant_api has one session."""
    with PooledDatabase(cluster.directory / "pooled") as database, contextlib.ExitStack() as running:
        database.kill_pooler()
        (database.home / "users").write_text('"vecextd" ""\n"qdrant_api" ""\n')
        database.start_pooler()
        narrow = f"{database.url} user=qdrant_api dbname=narrow"
        node = cluster.single({"postgres.url": database.url, "postgres.api_url": narrow}).start()
        running.callback(node.kill)
        sql = Session(node, host=str(database.primary.socket), port=5432)
        sql('SET search_path = public, "Odd one"; CREATE TABLE early (id int PRIMARY KEY, v vector(2))')
        sql.refuses("42501", "SELECT qdrant_admin.attach_table('early')", "CREATE ROLE qdrant_api LOGIN")
        database.primary.sql("CREATE ROLE qdrant_api LOGIN")
        sql.refuses("42501", "SELECT qdrant_admin.attach_table('early')", 'GRANT USAGE ON SCHEMA "Odd one"')
        sql(f'GRANT USAGE ON SCHEMA "Odd one" TO qdrant_api; {TABLE}')
        api = attach(node, sql, "notes")
        alternate(node, "notes")
        same(Session(node, user="qdrant_api", dbname="narrow").one("SHOW request.jwt.claims"), "")
        node.put("/collections/own", {"vectors": {"size": 2, "distance": "Cosine"}, "shard_number": 2})
        sql("INSERT INTO qdrant.own (id, vector) VALUES (1, '[0,4]'); UPDATE qdrant.own SET vector = '[4,0]'")
        same(Api(node, "own").point(1)["vector"], [1, 0])
        node.settings["postgres.api_url"] = database.url
        node.restart()
        api.refuses(500, "role qdrant_api", "POST", "/points/count", {})


def test_a_tenant_gets_no_estimate_of_the_whole_table(node, sql):
    sql("""CREATE TABLE many WITH (autovacuum_enabled = off) AS SELECT generate_series(1, 110000) AS id, NULL::vector(2) AS v;
        ALTER TABLE many ADD PRIMARY KEY (id); ANALYZE many; DELETE FROM many WHERE id = 1""")
    api = attach(node, sql, "many")
    same((api.info()["points_count"], api.count()), (110000, 109999))
    sql("ALTER TABLE many ENABLE ROW LEVEL SECURITY; CREATE POLICY some_rows ON many USING (id > 90000)")
    same(api.info()["points_count"], 20000)
