# definitions.py: attaching, detaching, migrations, and what the API leaves to SQL.

import json
import math
import os
import re
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import tap
from external_postgres import run
from peers import REPO, wait_until
from session import Session
from tables import EUCLID, Api, attach, equal, token
from tap import same


def create(sql, name):
    sql(f"CREATE TABLE {name} (id int PRIMARY KEY, n int, v vector(2)); INSERT INTO {name} VALUES (1, 1, '[1,2]')")


def test_the_manuals_statements_run(node, sql):
    sql.create("receipts", vectors={"size": 2, "distance": "Cosine"})
    for page in ("attached-tables", "sql-writes"):
        for block in re.findall("```sql\n(.*?)```", (REPO / f"docs/server/{page}.md").read_text(), re.DOTALL):
            sql(block)
    same(wait_until(Api(node, "wares", token(tenant="north")).ids), [1])
    same(Api(node, "receipts").ids(), [7])


def test_refusals_name_their_fix(node, sql):
    sql("""CREATE TABLE wrong (id int PRIMARY KEY, name text UNIQUE, n int, v vector(2), free vector);
        CREATE TABLE bare (id int PRIMARY KEY); CREATE VIEW keyless AS TABLE wrong; CREATE ROLE visitor LOGIN""")
    sql.refuses("42501", "SELECT qdrant_admin.attach_table('wrong')", "GRANT SELECT ON public.wrong")
    sql("GRANT SELECT ON wrong, bare, keyless TO qdrant_api")
    for naming, arguments in {
        "needs a distance": "'wrong'",
        "no vector column": "'bare'",
        "no primary key": "'keyless'",
        "cannot attach": "'wrong_pkey'",
        "a/b": "'wrong', 'a/b'",
        "type text": "'wrong', id_column => 'name'",
        "not unique": "'wrong', id_column => 'n'",
        "not jsonb": "'wrong', payload_column => 'n'",
        '"cosine"': """'wrong', distances => '{"v": "cosine"}'""",
        '"free"': """'wrong', distances => '{"free": "Dot"}'""",
        '"typo"': """'wrong', distances => '{"typo": "Dot"}'""",
    }.items():
        sql.refuses("22023", f"SELECT qdrant_admin.attach_table({arguments})", naming)
    sql.refuses("42704", "SELECT qdrant_admin.detach_table('wrong')")
    visitor, call = Session(node, user="visitor"), f"SELECT qdrant_admin.attach_table('wrong', {EUCLID})"
    sql("GRANT USAGE ON SCHEMA qdrant_storage TO visitor")
    visitor.refuses("42501", call)
    sql("GRANT EXECUTE ON FUNCTION qdrant_storage.attach_table TO visitor")
    visitor(call)
    sql.refuses("42710", call)
    api = Api(node, "wrong")
    api.refuses(409, "already exists", "PUT", "", {})
    for naming, *request in [
        ("detach_table('wrong')", "DELETE", ""),
        ("CREATE INDEX", "PATCH", "", {"hnsw_config": {"m": 8}}),
        ("ADD COLUMN", "PUT", "/index", {"field_name": "x", "field_schema": "keyword"}),
        ("DROP INDEX", "DELETE", "/index/n"),
        ("ALTER TABLE", "PUT", "/vectors/w", {"dense": {"size": 2, "distance": "Dot"}}),
        ("pg_dump", "POST", "/snapshots"),
        ("pg_dump", "PUT", "/snapshots/recover", {"location": f"file://{node.directory}/snapshots/none"}),
    ]:
        api.refuses(400, naming, *request)
    api("/index", {"field_name": "n", "field_schema": "integer"}, "PUT")
    node.post("/snapshots")
    assert "leaves out collection wrong" in node.log()
    sql("SELECT qdrant_admin.detach_table('wrong')")
    wait_until(lambda: api.request("GET", "").status == 404)


def test_odd_names_partitions_and_materialized_views_work(node, sql):
    many = ", ".join(f"c{i} int DEFAULT {i}" for i in range(60))
    table = '''"My ""shop"""."it's {0} %s"'''
    sql(f'''CREATE SCHEMA "My ""shop"""; GRANT USAGE ON SCHEMA "My ""shop""" TO qdrant_api;
        CREATE TABLE {table} ("the id" point_id PRIMARY KEY, id text, payload text, t text, "a.b'{{}}" int, "q""\\" int,
            {many}, "*/ v" vector(2)) PARTITION BY HASH ("the id");
        CREATE TABLE part0 PARTITION OF {table} FOR VALUES WITH (MODULUS 2, REMAINDER 0);
        CREATE TABLE part1 PARTITION OF {table} FOR VALUES WITH (MODULUS 2, REMAINDER 1);
        CREATE INDEX ON {table} USING hnsw ("*/ v" vector_ip_ops)''')
    api, payload = attach(node, sql, table, ""), {"id": "i", "payload": "p", "t": "t", "a.b'{}": 1, 'q"\\': 2}
    api.upsert(*({"id": i, "vector": [i % 10, 1], "payload": payload} for i in (1, 2, 2**64 - 1)))
    search = {"query": [1, 0], "filter": equal('''"a.b'{}"''', 1), "with_payload": True}
    best = {"id": 2**64 - 1, "version": 0, "score": 5, "payload": payload | {f"c{i}": i for i in range(60)}}
    same((api("/points/query", search)["points"][0], api.info()["attached_table"]), (best, table))
    for report in ("/inspect/indexes", "/memory", "/optimizations"):
        api(report, method="GET")
    sql("CREATE MATERIALIZED VIEW frozen AS SELECT 1 AS id, 1e400 AS huge, '[1,2]'::vector(2) AS v")
    frozen = attach(node, sql, "frozen", f"id_column => 'id', {EUCLID}")
    same(frozen.grpc().retrieve("frozen", [1])[0].payload, {"huge": str(10**400)})
    frozen.refuses(400, "read-only", "POST", "/points/delete", {"points": [1]})


def test_an_import_of_all_collections_leaves_out_attached_tables(sql):
    sql("CREATE SCHEMA imported; IMPORT FOREIGN SCHEMA qdrant FROM SERVER vecextd INTO imported")
    same(sql.one("SELECT to_regclass('imported.frozen')"), None)
    sql.refuses("22023", "IMPORT FOREIGN SCHEMA qdrant LIMIT TO (frozen) FROM SERVER vecextd INTO imported", "frozen")
    sql("DROP SCHEMA imported CASCADE")


def test_an_index_on_a_cast_gives_the_distance_and_serves_searches(node, sql):
    sql("""CREATE TABLE broad (id int PRIMARY KEY, v vector(3072)); CREATE TABLE sizeless (id int PRIMARY KEY, v vector);
        INSERT INTO broad SELECT i, ARRAY[cos(i), sin(i)]::vector || array_fill(0, '{3070}')::vector FROM generate_series(1, 600) i;
        INSERT INTO sizeless SELECT id, subvector(v, 1, 2) FROM broad;
        CREATE INDEX ON broad USING hnsw ((subvector(v, 1, 9)::vector(9)) vector_l2_ops);
        CREATE INDEX broad_cast ON broad USING hnsw ((v::halfvec(3072)) halfvec_cosine_ops);
        CREATE INDEX sizeless_cast ON sizeless USING hnsw ((v::vector(2)) vector_cosine_ops); ANALYZE broad, sizeless""")
    for name, size in (("broad", 3072), ("sizeless", 2)):
        api = attach(node, sql, name, "")
        same(api.info()["config"]["params"]["vectors"], {"size": size, "distance": "Cosine"})
        stored = [1.0001, 1.0002] + [0] * (size - 2)
        api.upsert({"id": 0, "vector": stored})
        for request in ({"query": stored}, {"query": {"recommend": {"positive": [stored], "strategy": "best_score"}}}):
            assert f"{name}_cast" in json.dumps(api("/inspect/query", request)), name
        for exact in (False, True):
            found = api("/points/query", {"query": stored, "limit": 3, "with_vector": True, "params": {"exact": exact}})
            same({point["id"]: point["vector"] for point in found["points"]}[0], stored)


def test_a_table_that_is_partitioned_by_date_is_read_only(node, sql):
    sql("""CREATE TABLE events (id bigint, at date, v vector(2), PRIMARY KEY (id, at)) PARTITION BY RANGE (at);
        CREATE TABLE events_old PARTITION OF events FOR VALUES FROM (MINVALUE) TO ('2030-01-01');
        CREATE TABLE events_new PARTITION OF events DEFAULT;
        INSERT INTO events SELECT i, date '2029-01-01' + i, ARRAY[i, 0] FROM generate_series(1, 900) i;
        CREATE INDEX ON events USING hnsw ((v::halfvec(2)) halfvec_l2_ops); ANALYZE events""")
    api = attach(node, sql, "events", "")
    search = {"query": [0, 0], "limit": 2, "filter": {"must": [{"key": "at", "range": {"gte": "2029-12-31"}}]}}
    same([point["id"] for point in api("/points/query", search)["points"]], [364, 365])
    same((api.count(), api.point(365)["payload"], api.ids(offset=899)), (900, {"at": "2030-01-01"}, [899, 900]))
    api.refuses(400, "no index keeps its ids unique", "POST", "/points/delete", {"points": [1]})


def test_a_tenant_is_not_taken_for_the_id(sql):
    for kind in ("bigint", "text"):
        sql(f"CREATE TABLE by_{kind} (tenant int, id {kind}, PRIMARY KEY (tenant, id)) PARTITION BY HASH (id)")
        sql.refuses("22023", f"SELECT qdrant_admin.attach_table('by_{kind}')", "id_column")


def test_an_inverted_index_gives_the_distance_and_serves_searches(node, sql):
    sql("""CREATE TABLE listed AS SELECT i AS id, ARRAY[cos(i), sin(i)]::vector(2) AS v FROM generate_series(1, 5000) i;
        ALTER TABLE listed ADD PRIMARY KEY (id); CREATE INDEX ON listed USING inverted (v vector_l2_ops); ANALYZE listed""")
    api = attach(node, sql, "listed", "")
    same(api.info()["config"]["params"]["vectors"]["distance"], "Euclid")
    same(api("/points/query", {"query": [math.cos(7), math.sin(7)], "limit": 1})["points"][0]["id"], 7)
    for report in ("/inspect/indexes", "/memory"):
        api(report, method="GET")


def test_migrations_are_followed_also_over_a_restart(node, sql):
    create(sql, "moving")
    api = attach(node, sql, "moving")
    same(api.ids(filter=equal("n", 1)), [1])
    sql("ALTER TABLE moving ALTER n TYPE text, ALTER v TYPE halfvec(3) USING '[1,2,3]'")
    same(api.point(1), {"id": 1, "payload": {"n": "1"}, "vector": [1, 2, 3]})
    sql("ALTER TABLE moving RENAME n TO m")
    same(api.ids(filter=equal("m", "1")), [1])
    sql("ALTER TABLE moving ADD k int")
    wait_until(lambda: api.point(1)["payload"] == {"m": "1", "k": None})
    sql("REVOKE ALL ON moving FROM qdrant_api; GRANT SELECT (id, v) ON moving TO qdrant_api")
    same(api.point(1)["payload"], {})
    node.post("/collections/aliases", {"actions": [{"create_alias": {"alias_name": "m", "collection_name": "moving"}}]})
    api("", {"strict_mode_config": {"enabled": True, "max_query_limit": 5}}, "PATCH")
    sql("ALTER TABLE moving DROP v")
    api.refuses(404, 'vector column "v"', "GET", "/points/1")
    sql("DROP TABLE moving")
    sql = Session(node.kill().start())
    problem = sql.one("SELECT problem FROM qdrant_admin.attached_tables WHERE collection = 'moving'")
    api.refuses(404, problem, "GET", "")
    assert {"name": "moving"} not in node.get("/collections")["collections"]
    create(sql, "moving")
    sql("GRANT SELECT ON moving TO qdrant_api")
    same(Api(node, "m").ids(limit=5), [1])
    api.refuses(400, "limit", "POST", "/points/scroll", {"limit": 6})
    with sql.connection.transaction():
        sql("LOCK moving")
        for path in ("/metrics", "/telemetry?details_level=10"):
            same(node.request("GET", path, seconds=30).status, 200)


def test_a_dump_keeps_attachments_and_counts_with_the_extension_named_vector(node, sql):
    programs, dump = Path(os.environ["STAGE_BIN"]), node.directory / "app.dump"
    for name in ("app", "restored"):
        sql(f"CREATE DATABASE {name}")
    sql = Session(node, dbname="app")
    sql("CREATE EXTENSION vector")
    create(sql, "kept")
    other = node.cluster.single({"postgres.url": f"{node.conninfo} dbname=app"}).start()
    api = attach(other, sql, "kept")
    other.put("/collections/own", {})
    other.stop()
    sql("INSERT INTO qdrant.own (id) VALUES (1)")
    run(programs / "pg_dump", "-Fc", "-f", dump, other.conninfo)
    other.settings["postgres.url"] += " dbname=restored"
    run(programs / "pg_restore", "--exit-on-error", dump, "-d", other.conninfo)
    same((other.start().get("/collections/own")["points_count"], api.ids()), (1, [1]))
    other.stop()


def test_no_request_fails_during_migrations(node, sql):
    create(sql, "busy")
    api, done = attach(node, sql, "busy"), threading.Event()
    steps = [
        "ALTER TABLE busy ADD extra int",
        "ALTER TABLE busy ALTER v TYPE halfvec(2), ALTER id TYPE bigint",
        """CREATE TABLE next (LIKE busy INCLUDING ALL); INSERT INTO next TABLE busy; GRANT ALL ON next TO qdrant_api;
        DROP TABLE busy; ALTER TABLE next RENAME TO busy""",
        "ALTER TABLE busy DROP extra, ALTER v TYPE vector(2), ALTER id TYPE int",
    ]

    def client(number):
        n = 0
        while not done.is_set():
            n += 1
            api.upsert({"id": number, "vector": [number, 0], "payload": {"n": n}})
            best = api("/points/query", {"query": [number, 0], "with_payload": True, "with_vector": True})["points"][0]
            same((best["payload"]["n"], best["vector"]), (n, [number, 0]))

    with ThreadPoolExecutor() as pool:
        clients = [pool.submit(client, number) for number in (2, 3, 4)]
        try:
            for step in steps * (200 if tap.in_long_run("more migrations") else 10):
                sql(f"LOCK busy; {step}")
                assert 1 in api.ids()
        finally:
            done.set()
        for one in clients:
            one.result()


def test_text_queries_use_the_tables_indexes(node, sql):
    sql("""CREATE TABLE posts (id int PRIMARY KEY, title varchar(40), body text, tags text[], v vector(2));
        INSERT INTO posts SELECT i, 'filler', 'text ' || i FROM generate_series(10, 3000) i;
        INSERT INTO posts VALUES (1, 'Red wine', 'A car', '{dry,old}'), (2, 'Wine', 'Red availability', '{sweet}');
        CREATE TABLE alike AS SELECT '{car,automobile}'::text[] AS words; GRANT SELECT ON alike TO qdrant_api;
        CREATE INDEX by_body ON posts USING inverted (body text_bm25_ops (parameters = '{"language": "en"}'))
            WITH (synonyms = alike);
        CREATE INDEX by_tags ON posts USING inverted (tags);
        CREATE INDEX "it's both" ON posts USING inverted ((ARRAY[title, body]) text_array_bm25_ops (weights = '[3, 1]'));
        CREATE INDEX cast_title ON posts USING inverted ((ARRAY[title::text, body]));
        CREATE INDEX twice ON posts USING inverted ((ARRAY[title, title]));
        CREATE INDEX ON posts USING inverted (lower(title)); CREATE INDEX ON posts USING inverted (title) WHERE id > 1;
        ANALYZE posts""")
    api = attach(node, sql, "posts")
    same(api.info()["attached_texts"], ["body", "cast_title", "it's both", "tags", "twice"])

    def search(using, typed, **options):
        return {"using": using, "query": {"text": {"query": typed} | options}}

    for request, index, wanted in (
        (search("body", "cars -red"), "by_body", [1, 2]),
        (search("body", "automobile", websearch=True), "by_body", [1]),
        (search("body", "availbility", websearch={"typos": True}), "by_body", [2]),
        (search("tags", "sw*", websearch=True), "by_tags", [2]),
        (search("it's both", "red"), "s both", [1, 2]),
        (search("twice", "red"), "twice", [1]),
        (search("cast_title", '"red wine"', websearch=True), "cast_title", [1]),
        (search("it's both", "red") | {"filter": equal("title", "Wine")}, "s both", [2]),
    ):
        same([point["id"] for point in api("/points/query", request)["points"]], wanted, request)
        plan = json.dumps(api("/inspect/query", request))
        assert re.search(f'"Index( Name)?": "[^"]*{index}', plan), plan
    api.refuses(400, "no inverted index of texts for `title`", "POST", "/points/query", search("title", "red"))

    sql("ALTER TABLE posts ENABLE ROW LEVEL SECURITY; CREATE POLICY first ON posts USING (id = 1)")
    mistyped = search("body", "cars availbility", websearch={"typos": True})
    api.refuses(403, "row-level security", "POST", "/points/query", mistyped)
    sql("ALTER INDEX by_body SET (share_statistics = on)")
    same([point["id"] for point in api("/points/query", mistyped)["points"]], [1])
