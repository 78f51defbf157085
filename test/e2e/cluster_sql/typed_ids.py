"""Foreign tables whose ids are bigint or uuid."""

import uuid

from session import Session
from tap import same

POINTS = 60_000


def imported(sql, name, id_type):
    sql.create(name, vectors={}, shard_number=3)
    sql(f"IMPORT FOREIGN SCHEMA qdrant LIMIT TO ({name}) FROM SERVER vecextd INTO public OPTIONS (id_type '{id_type}')")


def test_lookups_ranges_orders_and_extremes_of_bigint_ids_go_to_the_shards(a):
    sql = Session(a)
    imported(sql, "numbered", "bigint")
    sql(f"INSERT INTO numbered (id) SELECT generate_series(0, {POINTS - 1})")
    sql("CREATE TEMP TABLE picks AS SELECT i * 7 - 14 AS pick FROM generate_series(1, 300) i; ANALYZE picks")
    sql(
        f"CREATE TEMP VIEW cast_ids AS SELECT id::bigint FROM qdrant.numbered; CREATE TEMP TABLE plain AS SELECT generate_series(0, {POINTS - 1})::bigint AS id"
    )
    sql("CREATE INDEX ON plain (id); ANALYZE plain")
    for statement, most in (
        ("SELECT id FROM {} WHERE id = 5", 1),
        ("SELECT id FROM {} WHERE id IN (-1, 7, 7, NULL)", 1),
        ("SELECT id FROM {} WHERE id > 5 AND 8 >= id ORDER BY 1", 3),
        ("SELECT id FROM {} WHERE id >= -3 AND id < 2 AND id <> -1 ORDER BY 1", 2),
        ("SELECT id FROM {} WHERE id <= -1 OR id > 9223372036854775807", 0),
        ("SELECT id FROM {} WHERE id < 900 ORDER BY id DESC LIMIT 3", 99),
        ("SELECT id FROM {} WHERE id % 1000 = 1 ORDER BY id DESC", 60),
        ("SELECT min(id), max(id), avg(id) FROM {}", 3),
        (
            "SELECT id FROM {} WHERE id = ANY (ARRAY(SELECT generate_series(99998, 0, -2))) ORDER BY id DESC",
            POINTS // 2,
        ),
        ("SELECT count(*) FROM {} WHERE id = ANY (ARRAY(SELECT generate_series(0, 99998, 2)))", 20),
        ("SELECT id FROM {} JOIN picks ON id = pick ORDER BY 1", 299),
        ("SELECT pick, id FROM picks LEFT JOIN {} ON id = pick ORDER BY 1", 299),
    ):
        wanted = sql(statement.format("plain"))
        for table in ("numbered", "cast_ids"):
            same(sql(statement.format(table)), wanted, statement)
            assert sql.counter("Rows Fetched", statement.format(table)) <= most, sql.plan(statement.format(table))
    sql.refuses("22003", "INSERT INTO numbered (id) VALUES (-1)", "-1")
    sql.refuses(
        "22023", "IMPORT FOREIGN SCHEMA qdrant FROM SERVER vecextd INTO public OPTIONS (id_type 'text')", '"text"'
    )


def test_an_id_that_does_not_fit_is_an_error(a):
    sql, key = Session(a), uuid.UUID(int=7)
    imported(sql, "keyed", "uuid")
    sql("INSERT INTO keyed (id) SELECT md5(i::text)::uuid FROM generate_series(1, 50) i UNION SELECT %s", key)
    same(sql("SELECT id FROM keyed WHERE id > %s ORDER BY id DESC LIMIT 1 OFFSET 50", uuid.UUID(int=6)), [(key,)])
    same(sql("UPDATE keyed SET payload = '{}' WHERE id = ANY (%s)", [key]), 1)
    for table, misfit, sqlstate, one in (
        ("numbered", str(key), "22003", 1),
        ("numbered", str(2**63), "22003", 1),
        ("keyed", "12", "22P02", f"'{key}'"),
    ):
        sql(f"INSERT INTO qdrant.{table} (id) VALUES ('{misfit}')")
        for statement in (
            "SELECT id FROM {0}",
            "SELECT id FROM {0} WHERE id < {1}",
            "SELECT count(*) FROM {0} WHERE id > {1}",
        ):
            sql.refuses(sqlstate, statement.format(table, one), misfit)
        same(len(sql(f"SELECT id FROM {table} WHERE id = {one}")), 1)
        sql(f"DELETE FROM qdrant.{table} WHERE id = '{misfit}'")
    sql("DROP FOREIGN TABLE numbered, keyed")
