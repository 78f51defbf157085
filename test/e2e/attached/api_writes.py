# api_writes.py: updates through the API follow the table's rules.

from concurrent.futures import ThreadPoolExecutor

from peers import wait_until
from tables import EUCLID, attach, equal
from tap import same

PUT = ("PUT", "/points?wait=true")


def point(number, **payload):
    return {"id": number, "vector": [1, 2], "payload": payload}


def test_an_upsert_finds_the_rows_of_child_tables(node, sql):
    sql("""CREATE TABLE parent (id int PRIMARY KEY, n int, v vector(2)); CREATE TABLE child () INHERITS (parent);
        INSERT INTO child VALUES (1, 0), (2, 0), (3, 0)""")
    api = attach(node, sql, "parent")
    api.upsert(point(1, n=1), point(4, n=4))
    api.upsert(point(2, n=2), update_mode="insert_only")
    api.upsert(point(3, n=3), update_filter=equal("n", 9))
    same(sql("SELECT id, n FROM parent ORDER BY id"), [(1, 1), (2, 0), (3, 0), (4, 4)])


def test_each_update_of_the_api_assigns_its_columns(node, sql):
    sql("""CREATE TABLE goods (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, n int DEFAULT 7, doc jsonb,
        twice int GENERATED ALWAYS AS (2 * n) STORED, hidden text DEFAULT 'new', rest json NOT NULL, v vector(2))""")
    grants = "ALL (id, n, doc, twice, rest, v) ON goods TO qdrant_api; GRANT DELETE"
    api = attach(node, sql, "goods", f"payload_column => 'rest', {EUCLID}", grants)
    api.upsert(point(1, n=1, twice=99, hidden="mine"), point(2), point(3, n=None))
    same(sql("SELECT n, twice, hidden FROM goods ORDER BY id"), [(1, 2, "new"), (7, 14, "new"), (None, None, "new")])
    sql("UPDATE goods SET hidden = 'kept'")
    for method, path, request, row in [
        ("POST", "", {"payload": {"n": 2, "x": 1}}, (2, None, {"hidden": "mine", "x": 1})),
        ("POST", "/delete", {"keys": ["n", "hidden"]}, (7, None, {"x": 1})),
        ("POST", "", {"payload": {"a": 1, "b": 2}, "key": "doc"}, (7, {"a": 1, "b": 2}, {"x": 1})),
        ("POST", "/delete", {"keys": ["doc.a"]}, (7, {"b": 2}, {"x": 1})),
        ("PUT", "", {"payload": {"n": 3}}, (3, None, {})),
        ("POST", "", {"payload": {"twice": 0}}, (3, None, {})),
        ("POST", "", {"payload": {"a": 1}, "key": "y"}, (3, None, {"y": {"a": 1}})),
        ("POST", "/clear", {}, (7, None, {})),
    ]:
        api(f"/points/payload{path}?wait=true", request | {"points": [1]}, method)
        same(sql("SELECT n, doc, rest FROM goods WHERE id = 1"), [row], request)
    api.upsert(point(1, n=10), point(3, n=30), point(4, n=40), update_filter=equal("n", 7))
    api.upsert(point(1), point(5, n=50), update_mode="insert_only")
    api.upsert(point(2, n=20), point(6), update_mode="update_only")
    same(sql.one("SELECT array_agg(n ORDER BY id) FROM goods"), [10, 20, None, 40, 50])
    api.upsert({"id": 1, "vector": {}})
    api("/points/vectors?wait=true", {"points": [{"id": 2, "vector": [5, 6]}]}, "PUT")
    api("/points/vectors/delete?wait=true", {"filter": {"must_not": equal("n", 20)}, "vector": [""]})
    api.grpc().delete("goods", [3, 4, 99])
    api("/points/delete?wait=true", {"filter": equal("twice", 100)})
    same(sql("SELECT n, hidden, v::text FROM goods ORDER BY id"), [(7, "kept", None), (20, "kept", "[5,6]")])
    api.refuses(404, "99", "POST", "/points/payload?wait=true", {"points": [99], "payload": {"n": 1}})
    sql("ALTER TABLE goods ADD fresh int; GRANT ALL (fresh) ON goods TO qdrant_api")
    api.upsert(point(1, fresh=5))
    same(sql("SELECT fresh, rest FROM goods WHERE id = 1"), [(5, {})], "a column of a moment ago")


def test_grants_constraints_triggers_and_locks_decide(node, sql):
    sql("""CREATE TABLE ruled (id smallint PRIMARY KEY, n int CHECK (n > 0) UNIQUE INITIALLY DEFERRED, s varchar(2), v vector(2));
        CREATE TABLE audit (id int); GRANT INSERT ON audit TO qdrant_api;
        CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            IF NEW.n = 13 THEN RAISE 'unlucky'; END IF; INSERT INTO audit VALUES (NEW.id); RETURN NEW; END $$;
        CREATE TRIGGER note AFTER INSERT ON ruled FOR EACH ROW EXECUTE FUNCTION note()""")
    api = attach(node, sql, "ruled", grants="SELECT")
    api.refuses(403, "permission denied", *PUT, {"points": [point(1)]})
    sql("GRANT ALL ON ruled TO qdrant_api")
    api.upsert(point(1, n=1))
    for naming, wrong in {
        "ruled_n_check": point(3, n=0),
        "ruled_n_key": point(3, n=1),
        "unlucky": point(3, n=13),
        "many": point(3, n="many"),
        "too long": point(3, s="abc"),
        "`colour`": point(3, colour=1),
        "40000": point(40000),
    }.items():
        api.refuses(400, naming, *PUT, {"points": [point(2), wrong]})
    same((api.ids(), sql("TABLE audit")), ([1], [(1,)]))
    with ThreadPoolExecutor() as pool, sql.connection.transaction():
        sql("SELECT FROM ruled FOR UPDATE")
        api.refuses(408, "", "PUT", "/points?wait=true&timeout=1", {"points": [point(0), point(1, n=5)]})
        waiting = pool.submit(api.request, *PUT, {"points": [point(1, n=6)]})
        pid = wait_until(lambda: node.psql("SELECT pid FROM pg_locks WHERE NOT granted"), "the wait")
        api.upsert(point(2, n=2))
        sql(f"SELECT pg_terminate_backend({pid})")
        same(waiting.result().status, 503)
    same(sql("SELECT id, n FROM ruled ORDER BY id"), [(1, 1), (2, 2)])
