"""A transaction sees its own writes, and its COMMIT notices those of others. faults.py has the random ones."""

import contextlib
from concurrent.futures import ThreadPoolExecutor

import psycopg
import pytest
from peers import wait_until
from session import DOT, Session, application, fill
from tap import same
from tokens import signed_token

SEEN = """UPDATE {} SET payload = payload || jsonb_build_object('seen', coalesce(payload['seen']::int, 0) + 1)"""


def test_the_writes_of_a_point_are_merged_and_keep_the_first_version(a, b):
    sql, other = Session(a), Session(b)
    sql.create("ledger", shard_number=3)
    fill(sql, "ledger", 6000)
    seen = SEEN.format("qdrant.ledger")
    sql(
        f"BEGIN; {seen} WHERE id IN (1, 2); {seen} WHERE id = 1; UPDATE qdrant.ledger SET vector = '[9,9,9,9]' WHERE id = 1"
    )
    sql("INSERT INTO qdrant.ledger (id) VALUES (3), (7000); DELETE FROM qdrant.ledger WHERE id IN (3, 4, 7000)")
    sql(f"INSERT INTO qdrant.ledger (id) VALUES (4); {seen} WHERE id = 4")
    state = "SELECT id, payload -> 'seen', vector FROM qdrant.ledger WHERE id IN (1, 2, 3, 4, 7000) ORDER BY id"
    wanted = [("1", 2, "[9,9,9,9]"), ("2", 1, "[74,3,35,2]"), ("4", 1, None)]
    same((sql(state), sql.count("ledger"), other.count("ledger")), (wanted, 5999, 6000))
    sql("COMMIT")
    same(other(state), wanted)
    for last in (
        f"{seen} WHERE id = 5",
        "DELETE FROM qdrant.ledger WHERE id = 5",
        "INSERT INTO qdrant.ledger (id) VALUES (5)",
    ):
        sql(f"BEGIN; {seen} WHERE id IN (5, 6)")
        other(f"{seen} WHERE id = 5")
        sql(f"{last}; {state}")
        sql.refuses("40001", "COMMIT", "Point 5")
    same(other("SELECT payload -> 'seen' FROM qdrant.ledger WHERE id IN (5, 6) ORDER BY id"), [(3,), (None,)])


def test_statements_and_cursors_do_not_see_later_writes(a):
    sql = Session(a)
    sql("BEGIN; INSERT INTO qdrant.ledger (id) VALUES (8000)")
    sql("DECLARE early CURSOR FOR SELECT id FROM qdrant.ledger WHERE id BETWEEN 8000 AND 9000 ORDER BY id")
    copies = "INSERT INTO qdrant.ledger (id) SELECT id::bigint + 1 FROM qdrant.ledger WHERE id BETWEEN 8000 AND 9000"
    same((sql(copies), sql(copies)), (1, 2))
    sql("DELETE FROM qdrant.ledger WHERE id = 8000")
    same(sql("FETCH ALL FROM early"), [("8000",)])
    sql("ROLLBACK")


def test_a_statement_by_id_costs_the_same_after_many_writes(a):
    sql = Session(a)
    sql(
        "SET work_mem = 64; BEGIN; INSERT INTO qdrant.ledger (id, payload) SELECT generate_series(10000, 59999), '{\"n\": 1}'"
    )
    same(sql(SEEN.format("qdrant.ledger") + " WHERE id < 5000"), 4499)
    sql("SAVEPOINT s; DELETE FROM qdrant.ledger WHERE id >= 20000; TABLE qdrant.ledger LIMIT 1; ROLLBACK TO s")
    for one in (10, 5000, 10000):
        statement = SEEN.format("qdrant.ledger") + f" WHERE id = {one}"
        same((sql.counter("Requests", statement), sql.counter("Rows Fetched", statement)), (int(one < 10000),) * 2)
    groups = "SELECT payload ->> 'seen', count(*) FROM qdrant.ledger GROUP BY 1 ORDER BY 1"
    wanted = [("1", 4494), ("2", 4), ("3", 2), ("4", 1), (None, 51498)]
    same((sql(groups), sql.count("ledger")), (wanted, 55999), "too many ids to send")
    sql("ROLLBACK")


def test_for_update_fails_the_commit_if_the_point_has_changed(a, b):
    sql, other = Session(a), Session(b)
    sql("CREATE TEMP TABLE receipts ()")
    lock, seen = "BEGIN; SELECT FROM qdrant.ledger WHERE id = 20 FOR UPDATE", SEEN.format("qdrant.ledger")
    for write in (f"{seen} WHERE id = 20", f"{seen} WHERE id = 21", "INSERT INTO receipts SELECT"):
        sql(lock)
        other(f"{seen} WHERE id = 20")
        sql(write)
        sql.refuses("40001", "COMMIT", "point 20")
        sql(f"{lock}; {write}; COMMIT")
    same(sql("SELECT payload -> 'seen', (SELECT count(*) FROM receipts) FROM qdrant.ledger WHERE id = 20"), [(4, 1)])
    for rest in ("", "ROLLBACK TO s; INSERT INTO receipts SELECT;"):
        sql(lock.replace(";", "; SAVEPOINT s;"))
        other(f"{seen} WHERE id = 20")
        sql(f"{rest} COMMIT")


def test_do_nothing_keeps_stored_and_pending_points(a, b):
    sql, other = Session(a), Session(b)
    insert = (
        """INSERT INTO qdrant_remote.ledger (id, payload) SELECT unnest(ARRAY[{}]), '{{"new": {}}}' ON CONFLICT {}"""
    )
    sql("BEGIN; DELETE FROM qdrant.ledger WHERE id = 31")
    same(sql(insert.format("30, 31, 8000, 8000, 8001", 1, "DO NOTHING RETURNING id")), [("31",), ("8000",), ("8001",)])
    sql("COMMIT")
    same(
        other("SELECT payload -> 'new' FROM qdrant.ledger WHERE id IN (30, 31, 8000, 8001) ORDER BY id"),
        [(None,), (1,), (1,), (1,)],
    )
    for point, others, then in (
        (8002, "", ""),
        (8003, ", 8100, 8101, 8102", ""),
        (8004, "", f"{SEEN.format('qdrant.ledger')} WHERE id = 8004"),
        (8005, "", "DELETE FROM qdrant.ledger WHERE id = 8005"),
    ):
        sql(f"BEGIN; {insert.format(f'{point}{others}', 1, 'DO NOTHING')}; {then}")
        other(insert.format(point, 2, "DO NOTHING"))
        sql.refuses("40001", "COMMIT", f"{point} was inserted by another")
    same(other("SELECT payload FROM qdrant.ledger WHERE id BETWEEN 8002 AND 9000"), [({"new": 2},)] * 4)
    sql.refuses("0A000", insert.format(30, 1, "(id) DO UPDATE SET payload = excluded.payload"), "plain INSERT")


def test_one_of_several_sessions_claims_a_point(a, b):
    def claim(peer, number):
        sql, won = Session(peer), []
        for point in range(9001, 9041):
            insert = f"""INSERT INTO qdrant_remote.ledger (id, payload) VALUES ({point}, '{{"by": {number}}}')"""
            with contextlib.suppress(psycopg.errors.SerializationFailure):
                won += [(point, number)] * len(sql(f"{insert} ON CONFLICT DO NOTHING RETURNING id"))
        return won

    with ThreadPoolExecutor(4) as pool:
        claims = sorted(claim for won in pool.map(claim, (a, b, a, b), range(4)) for claim in won)
    stored = "SELECT id::bigint, payload -> 'by' FROM qdrant.ledger WHERE id BETWEEN 9001 AND 9040 ORDER BY 1"
    same((claims, len(claims)), (Session(a)(stored), 40))


def test_own_writes_are_seen_under_every_name_of_a_collection(a):
    sql = Session(a)
    sql.create("named", shard_number=1, replication_factor=3)
    sql("CALL qdrant_admin.set_alias('nick', 'named')")
    sql("CALL qdrant_admin.set_alias('pet', 'named')")
    sql("IMPORT FOREIGN SCHEMA qdrant LIMIT TO (nick, pet) FROM SERVER vecextd INTO public")
    names = ("nick", "qdrant.named", "pet")
    sql("PREPARE named AS SELECT id, payload -> 'seen' FROM qdrant.named; EXECUTE named")
    sql("BEGIN; INSERT INTO nick (id, payload) VALUES (1, '{}')")
    same((sql("EXECUTE named"), sql.one("SELECT count(*) FROM qdrant.ledger WHERE id = 1")), ([("1", None)], 1))
    for _ in range(2):  # of a pending point, and of a stored one
        same([sql(SEEN.format(name)) for name in names], [1, 1, 1])
        sql("COMMIT; BEGIN")
    sql("ROLLBACK")
    for last in ("TABLE nick", "COMMIT"):
        sql(f"BEGIN; INSERT INTO qdrant.named (id, payload) VALUES (2, '{{}}'); {SEEN.format('nick')} WHERE id = 2")
        Session(a)("CALL qdrant_admin.set_alias('nick', 'ledger')")
        sql.refuses("40001", last, "`nick` has moved")
        sql("ROLLBACK")
        sql("CALL qdrant_admin.set_alias('nick', 'named')")
    for write in ("INSERT INTO nick (id, payload) SELECT id, payload FROM nick", "TABLE nick"):
        sql(f"BEGIN; {write}")
        Session(a)("CALL qdrant_admin.set_alias('nick', 'ledger')")
        if write.startswith("INSERT"):
            sql.refuses("40001", "COMMIT", "`nick` has moved")
        else:  # a reader follows the alias
            same(sql.one("SELECT count(*) FROM nick"), Session(a).one("SELECT count(*) FROM qdrant.ledger"))
            sql("COMMIT")
        sql("CALL qdrant_admin.set_alias('nick', 'named')")
    sql("BEGIN")
    for name in ("named", "ledger", "named"):  # a write may rest on what any of these reads gave
        Session(a)(f"CALL qdrant_admin.set_alias('nick', '{name}')")
        sql("TABLE nick")
    sql("INSERT INTO nick (id) VALUES (1)")
    sql.refuses("40001", "COMMIT", "`nick` has moved")
    sql("DROP FOREIGN TABLE nick, pet")
    same(sql("EXECUTE named"), [("1", 6)])


def test_a_collection_may_become_an_alias(a):
    sql, other = Session(a), Session(a)
    for name in ("earlier", "later"):
        sql.create(name, vectors=DOT)
    sql("CREATE SCHEMA moving; IMPORT FOREIGN SCHEMA qdrant LIMIT TO (earlier) FROM SERVER vecextd INTO moving")
    sql("BEGIN; TABLE moving.earlier")
    other("CALL qdrant_admin.drop_collection('earlier')")
    other("CALL qdrant_admin.set_alias('earlier', 'later')")
    sql("INSERT INTO moving.earlier (id) VALUES (1)")
    sql.refuses("40001", "COMMIT", "`earlier` has moved")
    sql("BEGIN; INSERT INTO moving.earlier (id) VALUES (2)")  # it has read nothing, so it follows the alias
    other("CALL qdrant_admin.set_alias('earlier', 'named')")
    sql("COMMIT; DROP SCHEMA moving CASCADE")
    same((sql("SELECT id FROM qdrant.later"), sql("DELETE FROM qdrant.named WHERE id = 2")), ([], 1))
    other("CALL qdrant_admin.drop_alias('earlier')")


def test_own_writes_are_seen_with_a_token_for_two_aliases(a):
    token = signed_token("secret", access=[{"collection": name, "access": "rw"} for name in ("nick", "pet")])
    sql = application(a, "limited", f"url '{a.url}'")
    sql(f"CREATE USER MAPPING FOR PUBLIC SERVER search OPTIONS (api_key '{token}')")
    sql("IMPORT FOREIGN SCHEMA qdrant LIMIT TO (nick, pet) FROM SERVER search INTO public")
    sql("BEGIN; INSERT INTO nick (id) VALUES (3)")
    same(sql("SELECT id FROM pet ORDER BY id"), [("1",), ("3",)])
    sql("ROLLBACK")


def test_own_writes_keep_shard_keys_apart(a, b):
    sql = Session(a)
    sql.create("rooms", vectors=DOT, sharding_method="custom")
    for key, peer in (("x", a), (1, b)):
        a.put("/collections/rooms/shards", {"shard_key": key, "placement": [peer.id]})
    sql(
        """INSERT INTO qdrant.rooms (id, shard_key) SELECT i, k FROM generate_series(1, 3) i, jsonb_array_elements('["x", 1]') k"""
    )
    sql("BEGIN; SELECT FROM qdrant.rooms WHERE id = 3 FOR SHARE")
    for _ in range(2):
        sql(SEEN.format("qdrant.rooms") + " WHERE id = 1 AND shard_key = '1'")
    sql("""INSERT INTO qdrant.rooms (id, shard_key) VALUES (2, '"x"'), (4, '1')""")
    sql("""DELETE FROM qdrant.rooms WHERE id = 2 AND shard_key = '"x"'""")
    for _ in range(2):
        groups = sql("SELECT shard_key, count(*), sum(payload['seen']::int) FROM qdrant.rooms GROUP BY 1 ORDER BY 1")
        same(groups, [("x", 2, None), (1, 4, 2)])
        sql("COMMIT")


LOCKED = "SELECT payload['n']::int FROM qdrant_remote.counter WHERE id = 1 FOR UPDATE"
REPLACED = "INSERT INTO qdrant_remote.counter (id, payload) VALUES (1, jsonb_build_object('n', {}))"
INCREMENTS = {
    "lock, update": (LOCKED, "UPDATE qdrant_remote.counter SET payload = jsonb_build_object('n', {}) WHERE id = 1"),
    "lock, insert": (LOCKED, REPLACED),
    "update, insert": ("UPDATE qdrant_remote.counter SET vector = NULL RETURNING payload['n']::int", REPLACED),
    "delete, insert": ("DELETE FROM qdrant_remote.counter RETURNING payload['n']::int", REPLACED),
}


@pytest.mark.parametrize("steps", INCREMENTS)
def test_racing_sessions_lose_no_increment(peers, steps):
    def increment(peer):
        own, commits = Session(peer), 0
        for _ in range(40):
            own("BEGIN")
            own(write.format(own.one(read) + 1))
            with contextlib.suppress(psycopg.errors.SerializationFailure):
                own("COMMIT")
                commits += 1
        return commits

    sql, (read, write) = Session(peers[0]), INCREMENTS[steps]
    sql.create("counter", shard_number=1, replication_factor=2)
    sql(REPLACED.format(0))
    with ThreadPoolExecutor(4) as pool:
        committed = sum(pool.map(increment, [*peers, peers[0]]))
    same((sql.one(LOCKED), committed > 0), (committed, True))
    sql("CALL qdrant_admin.drop_collection('counter')")


def test_the_insert_of_a_locked_point_clears_columns_that_its_table_lacks(a):
    sql = Session(a)
    sql("CREATE FOREIGN TABLE bare (id point_id, version bigint) SERVER vecextd OPTIONS (collection 'ledger')")
    sql("BEGIN; SELECT FROM bare WHERE id = 41 FOR UPDATE; INSERT INTO bare (id) VALUES (41); COMMIT")
    same(sql("SELECT payload, vector FROM qdrant.ledger WHERE id = 41"), [({}, None)])
    sql("DROP FOREIGN TABLE bare")


def test_a_writing_cte_cannot_remove_what_its_statement_writes(a):
    sql = Session(a)
    for table in ("qdrant.ledger", "qdrant_remote.ledger"):
        deletion = f"WITH gone AS (DELETE FROM {table} WHERE id = 42 RETURNING id)"
        sql.refuses("21000", f"{deletion} INSERT INTO {table} (id) VALUES (42)", "point 42")
        kept = f"kept AS (UPDATE {table} SET vector = NULL WHERE id = 42 RETURNING id)"
        sql.refuses("21000", f"{deletion}, {kept} INSERT INTO {table} (id) SELECT 43 FROM kept", "point 42")
        same(sql(f"{deletion} INSERT INTO {table} (id) TABLE gone"), 1)
        same(sql(f"SELECT payload FROM {table} WHERE id = 42"), [({},)])


def test_one_statement_stays_with_one_collection(a):
    sql, other = Session(a), Session(a)
    for name in ("blue", "green"):
        sql.create(name)
    sql("CALL qdrant_admin.set_alias('live', 'blue')")
    sql("CREATE FOREIGN TABLE live (id point_id) SERVER vecextd")
    with ThreadPoolExecutor() as pool:
        insert = pool.submit(sql, "INSERT INTO live SELECT generate_series(1, 40000)")
        wait_until(lambda: other.count("blue") > 0, "the first batch")
        other("CALL qdrant_admin.set_alias('live', 'green')")
    with contextlib.suppress(psycopg.errors.StatementCompletionUnknown):
        same(insert.result(), sql.count("blue"))
    same(sql.count("green"), 0)

    other("CALL qdrant_admin.set_alias('live', 'blue')")
    ids = ", ".join(map(str, range(4000)))
    sql(f"BEGIN; DECLARE parts CURSOR FOR SELECT id FROM live WHERE id IN ({ids}); FETCH parts")
    other("CALL qdrant_admin.set_alias('live', 'green')")
    sql.refuses("40001", "FETCH ALL FROM parts", "`live` has moved")
    sql("ROLLBACK; DROP FOREIGN TABLE live")
    for name in ("blue", "green"):
        sql(f"CALL qdrant_admin.drop_collection('{name}')")


def test_shard_keys_change_beside_an_open_reader(a, b):
    def add(key, peer):
        b.put("/collections/flats/shards", {"shard_key": key, "placement": [peer.id]})
        a.put("/collections/flats/points?wait=true", {"shard_key": key, "points": [{"id": key, "vector": {}}]})

    def all_see(*ids):
        same([point["id"] for point in a.post("/collections/flats/points/scroll", {})["points"]], list(ids))
        same(sql("EXECUTE listing"), [(one,) for one in ids])

    sql, reader = Session(a), Session(a)
    sql.create("flats", sharding_method="custom", shard_number=1)
    add(1, a)
    for session in (sql, reader):
        session("PREPARE listing AS SELECT id::bigint FROM qdrant.flats ORDER BY 1")
    reader("BEGIN; EXECUTE listing")
    add(2, a)
    all_see(1, 2)
    b.post("/collections/flats/shards/delete", {"shard_key": 1})
    all_see(2)
    b.post("/collections/flats/shards/delete", {"shard_key": 2})
    all_see()
    add(2, a)
    add(3, b)
    all_see(2, 3)
    reader("COMMIT")
    wait_until(lambda: sql("SELECT id FROM qdrant_local.flats") == [("2",)], "the new views")
    all_see(2, 3)
    b.delete("/collections/flats")


@pytest.mark.parametrize(
    "change", [("DELETE", "index/f", None), ("PUT", "vectors/w", {"dense": {"size": 2, "distance": "Dot"}})]
)
def test_shard_keys_go_ahead_of_a_change_that_waits_for_a_reader(a, b, change):
    def add(key, peer):
        b.put("/collections/cellars/shards?timeout=2", {"shard_key": key, "placement": [peer.id]})
        b.put("/collections/cellars/points?wait=true", {"shard_key": key, "points": [{"id": key, "vector": {}}]})

    def listed():
        answer = a.request("POST", "/collections/cellars/points/scroll", {})
        return answer.status == 200 and [point["id"] for point in answer.body["result"]["points"]]

    sql, reader = Session(a), Session(a)
    sql.create("cellars", sharding_method="custom", shard_number=1)
    add(1, a)
    add(2, a)
    b.put("/collections/cellars/index?wait=true", {"field_name": "f", "field_schema": "keyword"})
    reader("BEGIN; SELECT id FROM qdrant.cellars")
    method, path, body = change
    b.request(method, f"/collections/cellars/{path}?timeout=1", body)
    b.post("/collections/cellars/shards/delete?timeout=2", {"shard_key": 2})
    add(3, b)
    wait_until(lambda: listed() == [1, 3], "the keys beside the reader")
    same(sql("SELECT id::bigint FROM qdrant.cellars ORDER BY 1"), [(1,), (3,)])
    reader("COMMIT")
    for part in ("config", "payload_schema"):
        wait_until(lambda part=part: a.get("/collections/cellars")[part] == b.get("/collections/cellars")[part], part)
    same(listed(), [1, 3])
    b.delete("/collections/cellars")
