# view_writes.py: SQL writes the collections of a single node in its own transaction.

import contextlib
import random
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPException

import psycopg
from peers import wait_until
from session import Session
from tables import EUCLID, Api, attach
from tap import same

COSINE = {"size": 2, "distance": "Cosine"}


def create(node, name, **config):
    api = Api(node, name)
    api("", {"vectors": COSINE} | config, "PUT")
    return api


def test_sql_writes_a_collection_in_its_transaction(node, sql):
    api = create(node, "split", shard_number=3)
    sql("CREATE ROLE writer LOGIN; GRANT USAGE ON SCHEMA qdrant TO writer; GRANT ALL ON qdrant.split TO writer")
    sql = Session(node, user="writer")
    for end, left in (("ROLLBACK", 0), ("COMMIT", 30)):
        sql("BEGIN")
        with sql.connection.cursor().copy("COPY qdrant.split (id, vector) FROM STDIN") as copy:
            copy.write("".join(f"{i}\t[0,4]\n" for i in range(30)))
        same((sql.count("split"), api.count()), (30, 0))
        sql(end)
        same((api.count(), len(api("/points", {"ids": list(range(30))}))), (left, left))
    api("/points/delete", {"points": [0]})
    snapshot = api("/snapshots")["name"]
    same(sql("""INSERT INTO qdrant.split (id, payload) VALUES (1, '{"n": 1}')"""), 1)
    same(sql("UPDATE qdrant.split SET vector = '[9,0]' WHERE vector IS NULL RETURNING vector::text"), [("[1,0]",)])
    same((sql("DELETE FROM qdrant.split WHERE id > '9'"), api.count()), (20, 9))
    api("/snapshots/recover", {"location": f"file://{next(node.directory.rglob(snapshot))}"}, "PUT")
    same((sql("DELETE FROM qdrant.split WHERE id = 5"), api.count()), (1, 28))
    wait_until(lambda: api.info()["points_count"] == 28)
    for sqlstate, change in [
        ("0A000", "id = 77"),
        ("0A000", "version = 77"),
        ("23502", "id = NULL"),
        ("22023", "payload = '[]'"),
        ("22023", """payload = '{"n": 1e400}'"""),
    ]:
        sql.refuses(sqlstate, f"UPDATE qdrant.split SET {change}")
    insert = "INSERT INTO qdrant.split (id) VALUES (1) ON CONFLICT DO NOTHING"
    for statement in (insert, f"WITH added AS ({insert}) SELECT 1"):
        sql.refuses("0A000", statement)
    node.post("/locks", {"write": True, "error_message": "closed for today"})
    sql.refuses("25006", "INSERT INTO qdrant.split (id) VALUES (1)", "closed for today")
    node.post("/locks", {"write": False})


def test_sql_stores_the_same_vectors_as_the_api(node, sql):
    wide = [1, 2] * 8001
    kinds = {
        "it's %s {}": (COSINE, [1, 7], "'[1,7]'"),
        "target": (COSINE | {"datatype": "float16"}, [1, 7], "'[1,7]'"),
        "bytes": (COSINE | {"datatype": "uint8"}, [1.5, 300], "'[1.5,300]'"),
        "multi": (COSINE | {"multivector_config": {"comparator": "max_sim"}}, [[1, 7], [2, 0]], "'[[1,7],[2,0]]'"),
        "wide": (COSINE | {"size": len(wide)}, wide, f"ARRAY['{wide[:9]}', '{wide[9:]}']::vector[]"),
    }
    api = create(node, "100% it's", vectors={name: kind[0] for name, kind in kinds.items()})
    api("/vectors/s?wait=true", {"sparse": {}}, "PUT")
    kinds["s"] = (None, {"indices": [2], "values": [5]}, "'{3:5}/9'")
    for gone in ("bytes", "wide"):
        api.upsert({"id": 1, "vector": {name: kind[1] for name, kind in kinds.items()}})
        names, values = '", "'.join(kinds), ", ".join(kind[2] for kind in kinds.values())
        sql(f'INSERT INTO qdrant."{api.name}" (id, "{names}") VALUES (2, {values})')
        same(sql(f"""UPDATE qdrant."{api.name}" SET payload = '{{}}'"""), 2)
        assert api.point(2)["vector"] == api.point(1)["vector"]
        api(f"/vectors/{gone}?wait=true", method="DELETE")
        del kinds[gone]
    api("", method="DELETE")
    functions = sql.one("SELECT count(*) FROM pg_proc WHERE proname ~ '^write_c'")
    same(functions, sql.one("SELECT count(*) FROM qdrant_storage.collections"))


def test_a_locked_row_stops_no_other_and_no_change_is_lost(node, sql):
    api = create(node, "held")
    one, two = ({"id": i, "vector": [1, 0], "payload": {"n": 0}} for i in (1, 2))
    increment = "UPDATE qdrant.held SET payload = jsonb_build_object('n', (payload -> 'n')::int + 1) WHERE id = 1"
    api.upsert(one)
    with ThreadPoolExecutor() as pool:
        with sql.connection.transaction():
            sql(increment)
            waiting = pool.submit(api.upsert, one)
            api.refuses(408, "timed out", "PUT", "/points?wait=true&timeout=1", {"points": [one]})
            api.upsert(two)
            assert not waiting.done()
        waiting.result()
        with sql.connection.transaction():
            sql(increment)
            late = pool.submit(Session(node), increment)
            wait_until(lambda: sql("SELECT 1 FROM pg_locks WHERE NOT granted"), "the wait")
        assert isinstance(late.exception(), psycopg.errors.SerializationFailure)
    same(api.point(1)["payload"], {"n": 1})


def test_counts_stay_right_when_sql_and_the_api_write_until_a_kill(node, sql):
    api = create(node, "churned", shard_number=2)

    def churn(seed):
        draw, own = random.Random(seed), Session(node)
        steps = [
            lambda i: own(f"INSERT INTO qdrant.churned (id) VALUES ({i}), ({i + 1})"),
            lambda i: own(f"DELETE FROM qdrant.churned WHERE id = {i}"),
            lambda i: api.upsert({"id": i, "vector": [1, 0]}, {"id": i + 1, "vector": {}}),
            lambda i: api("/points/delete", {"points": [i, i + 1]}),
        ]
        with contextlib.suppress(OSError, HTTPException, psycopg.OperationalError):  # the kill
            while True:
                with contextlib.suppress(psycopg.errors.SerializationFailure, psycopg.errors.DeadlockDetected):
                    draw.choice(steps)(draw.randrange(20))

    with ThreadPoolExecutor() as pool:
        writers = [pool.submit(churn, seed) for seed in range(3)]
        try:
            busy = "SELECT 1 FROM qdrant_storage.collection_sizes WHERE name = 'churned' AND operation > 500"
            wait_until(lambda: sql(busy))
        finally:
            node.kill()
    sql = Session(node.start())
    same([writer.exception() for writer in writers], [None] * 3)
    same({api.count(), api.info()["points_count"]}, {sql.count("churned")})


def test_a_node_becomes_a_peer_with_its_counts_but_not_with_attachments(node, sql):
    api = create(node, "older")
    sql("DROP TRIGGER vecext_write ON qdrant.older; CREATE TABLE last (id int PRIMARY KEY, v vector(2))")
    attach(node, sql, "last")
    node.stop().clustered = True
    assert node.launch().wait_exit() != 0 and "cannot become a peer" in node.log()
    node.clustered = False
    sql = Session(node.start())
    sql("SELECT qdrant_admin.detach_table(collection) FROM qdrant_admin.attached_tables")
    sql("INSERT INTO qdrant.older (id) VALUES (1), (2)")
    node.kill().clustered = True
    sql = Session(node.start())
    same((api.count(), sql("SELECT FROM pg_trigger WHERE tgname = 'vecext_write'")), (2, 0))
    sql.refuses("0A000", f"SELECT qdrant_admin.attach_table('last', {EUCLID})")
