# writes.py: INSERT, UPDATE, DELETE and COPY, and what a COMMIT does with them.

import contextlib
from concurrent.futures import ThreadPoolExecutor

import psycopg
from moving import Shards
from session import DOT, Session, fill
from tap import same

INSERT = "INSERT INTO qdrant.notes (id) VALUES ({})"


def test_the_api_sees_what_copy_and_update_wrote_of_every_type(a, b, c):
    rows = {"multivector_config": {"comparator": "max_sim"}, "datatype": "float16"}
    vectors = {
        "payload": DOT | {"distance": "Cosine"},
        "bytes": DOT | {"datatype": "uint8"},
        "multi": DOT | rows,
        "wide": DOT | {"size": 16001},
    }
    shards, sql = Shards([a, b, c], "kinds", vectors=vectors, shard_number=3, replication_factor=2), Session(b)
    columns = 'id, payload, "vector payload", bytes, multi, sparse'
    with sql.connection.cursor().copy(f"COPY qdrant.kinds ({columns}) FROM STDIN") as copy:
        copy.write_row((1, '{"x": 1.0, "ü": [null]}', "[0,0,3,0]", "[1.5,2,300,4]", "[[1,2,3,4]]", "{1:2}/9"))
        copy.write_row((2, *[None] * 5))
    sql("UPDATE qdrant.kinds SET wide = ARRAY[array_fill(2, '{16000}')::vector, '[3]'] WHERE id = 1")
    wanted = {"payload": [0, 0, 1, 0], "bytes": [1, 2, 255, 4], "multi": [[1, 2, 3, 4]], "wide": [2] * 16000 + [3]}
    wanted["sparse"] = {"indices": [0], "values": [2]}
    same(c.get("/collections/kinds/points/1"), {"id": 1, "payload": {"x": 1.0, "ü": [None]}, "vector": wanted})
    a.post("/collections/kinds/points/payload?wait=true", {"points": [1], "payload": {"x": "a\0b"}})
    sql(f"INSERT INTO qdrant.kinds ({columns}, wide) SELECT 2 {columns[2:]}, wide FROM qdrant.kinds WHERE id = 1")
    same(a.get("/collections/kinds/points/2") | {"id": 1}, a.get("/collections/kinds/points/1"))
    sql("UPDATE qdrant.kinds SET multi = NULL, payload = payload - 'ü'")
    same(sql("SELECT count(multi), count(wide), count(payload -> 'ü') FROM qdrant.kinds"), [(0, 2, 0)])
    shards.check()


def test_rows_are_sent_at_commit_in_order_without_those_rolled_back(a, b):
    sql, other = Session(a), Session(b)
    sql.create("notes", shard_number=3, replication_factor=2, hnsw_config={"m": 0})
    sql(f"BEGIN; {INSERT.format(1)}; ROLLBACK")
    sql(f"BEGIN; SAVEPOINT s; {INSERT.format(2)}; ROLLBACK TO s; TABLE qdrant.notes; {INSERT.format(3)}; RELEASE s")
    sql(f"SAVEPOINT s; SAVEPOINT t; {INSERT.format(4)}; RELEASE t")
    same(sql("SELECT id, payload FROM qdrant.notes ORDER BY id"), [("3", {}), ("4", {})])
    sql(f"ROLLBACK TO s; {INSERT.format(5)}")
    sql("""INSERT INTO qdrant.notes (id, payload) VALUES (5, '{"last": true}')""")
    same(other.count("notes"), 0)
    sql("COMMIT")
    same(other("SELECT id::int, payload FROM qdrant.notes ORDER BY 1"), [(3, {}), (5, {"last": True})])
    sql.refuses("0A000", f"BEGIN; {INSERT.format(6)}; PREPARE TRANSACTION 'p'")
    sql("BEGIN; DELETE FROM qdrant.notes; INSERT INTO qdrant.notes (id) VALUES (3); COMMIT")
    same(other("DELETE FROM qdrant.notes USING generate_series(1, 3) RETURNING id"), [("3",)])


def test_a_bad_last_row_leaves_nothing_written(a, c):
    sql = Session(c)
    sql("SET work_mem = 64; CREATE TEMP TABLE mine ()")
    many = "INSERT INTO mine SELECT; INSERT INTO qdrant.notes (id) SELECT generate_series(1, 9000);"
    for sqlstate, columns, values in (
        ("23502", "id", "NULL"),
        ("22003", "id", "-1"),
        ("0A000", "id, version", "1, 1"),
        ("22000", "id, vector", "1, '[1]'"),
        ("22023", "id, payload", "1, '[]'"),
        ("22023", "id, payload", """1, '{"x": 1e999}'"""),
        ("22023", "id, payload", """1, (repeat('{"x":', 300) || 1 || repeat('}', 300))::jsonb"""),
    ):
        sql.refuses(sqlstate, f"{many} INSERT INTO qdrant.notes ({columns}) VALUES ({values})")
    sql.refuses("0A000", INSERT.format(1) + " ON CONFLICT DO NOTHING")
    sql("""CALL qdrant_admin.request('POST', '/locks', '{"write": true, "error_message": "not now"}')""")
    sql.refuses("42501", many, "not now")
    a.post("/locks", {"write": False})
    a.patch("/collections/notes", {"strict_mode_config": {"enabled": True, "write_rate_limit": 4200}})
    sql.refuses("53400", many)
    a.patch("/collections/notes", {"strict_mode_config": {"enabled": False}})
    same((sql.count("notes"), sql.one("SELECT count(*) FROM mine")), (0, 0))
    fill(sql, "notes", 12000)
    sql.refuses("0A000", "UPDATE qdrant.notes SET id = 1")
    sql.refuses("0A000", "UPDATE qdrant.notes SET version = 1")
    rare = "SELECT id FROM qdrant.notes WHERE id::text LIKE '%000' ORDER BY vector <#> '[1,3,7,11]'"
    same(sql(rare + ", id LIMIT 12"), sql(rare + ", id"), "a search that ends in a sort")


def test_no_concurrent_change_is_lost(a, b, c):
    sql, other = Session(a), Session(b)
    for statement in ("DELETE FROM qdrant.notes", "UPDATE qdrant.notes SET vector = NULL"):
        for where in ("id = 11998", "id IN (1, 2, 3, 4, 11998)", "true"):
            sql(f"BEGIN; {statement} WHERE {where}")
            other("UPDATE qdrant.notes SET payload = '{}' WHERE id = 11998")
            sql.refuses("40001", "COMMIT", "11998")
    same(sql.count("notes WHERE vector IS NOT NULL"), 12000)

    rival, skew = Session(a), "BEGIN ISOLATION LEVEL SERIALIZABLE; TABLE skew; INSERT INTO skew SELECT;"
    sql("CREATE TABLE skew ()")
    sql(f"{skew} DELETE FROM qdrant.notes WHERE id = 1")
    rival(f"{skew} COMMIT")
    sql.refuses("40001", "COMMIT", "no point was written")
    sql(f"{skew} UPDATE qdrant.notes SET payload = '{{}}' WHERE id = 1; COMMIT")
    same(other.one("SELECT payload FROM qdrant.notes WHERE id = 1"), {})

    def add(peer):
        own, done = Session(peer), 0
        while done < 15:
            with contextlib.suppress(psycopg.errors.SerializationFailure):
                done += own("UPDATE qdrant.notes SET payload['i'] = to_jsonb(payload['i']::int + 1) WHERE id = 0")

    with ThreadPoolExecutor() as pool:
        list(pool.map(add, (a, b, c)))
    same(sql.one("SELECT payload -> 'i' FROM qdrant.notes WHERE id = 0"), 45)


def test_writes_and_scans_take_bounded_memory(a):
    sql = Session(a)
    used = "SELECT sum(total_bytes) FROM pg_backend_memory_contexts"
    sql("SET work_mem = 64; BEGIN; DECLARE scan NO SCROLL CURSOR FOR TABLE qdrant.notes; MOVE 11000 IN scan")
    at_end = f"CASE WHEN id = 300000 THEN ({used}) END AS bytes"
    insert = f"INSERT INTO qdrant.notes (id, vector) SELECT generate_series(1, 300000), '[1,2,3,4]' RETURNING {at_end}"
    assert sql.one(f"WITH done AS ({insert}) SELECT max(bytes) FROM done") < 8 << 20
    sql("ROLLBACK")
    large = "jsonb_build_object('text', repeat('x', 200000))"
    sql(f"INSERT INTO qdrant.notes (id, payload) SELECT generate_series(20001, 20150), {large}")
    at_large = f"CASE WHEN id = 20001 THEN ({used}) END"
    ((count, most),) = sql(f"SELECT count(payload), max({at_large}) FROM qdrant.notes")
    same((count, most < 20 << 20), (12150, True), "a page of rows that are much larger than the earlier ones")
