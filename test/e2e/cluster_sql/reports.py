"""The shards filter, sort and group, by their payload indexes where those keep SQL's meaning."""

import math
import random

import pytest
from peers import wait_until
from session import Session, application
from tap import same

POINTS, SHARDS = 6000, 3
INDEXES = {
    "n": "integer",
    "price": "float",
    "city": "keyword",
    "at": "datetime",
    "ok": "bool",
    "key": "uuid",
    "a.b": "integer",
}
# Each field is missing in some points, and null in others. The times have several offsets and spellings.
ROWS = f"""
    SELECT i AS id, ARRAY[i, i % 7]::vector(2) AS vector, (SELECT jsonb_object_agg(key, CASE WHEN (i + ordinality) % 89 > 0 THEN value END)
        FROM jsonb_each(jsonb_build_object('n', i * 7919 % 5000 - 100, 'price', i * 31 % 2000 * 0.25, 'city', 'c' || i % 200,
            'at', to_char(timestamp '2020-01-01' + i * interval '7 h', (ARRAY['YYYY-MM-DD', 'YYYY-MM-DD"T"HH24:MI:SS"Z"',
                'YYYY-MM-DD"T"HH24:MI:SS.US"+13:00"', 'YYYY-MM-DD HH24:MI"-11:30"'])[i % 4 + 1]),
            'ok', i % 50 = 0, 'key', md5((i % 900)::text)::uuid, 'a', jsonb_build_object('b', i % 11),
            'body', concat_ws(' ', 'word' || i % 7, repeat('fox ', i % 4), 'name' || i % 500))) WITH ORDINALITY
        WHERE (i + ordinality) % 97 > 0) AS payload
    FROM generate_series(1, {POINTS}) i"""
NEAREST = "ORDER BY vector <-> '[0,0]' LIMIT 10"
INDEXED = (
    f"SELECT id FROM shop WHERE payload @@ '$.n > 4880' {NEAREST}",
    f"SELECT id FROM shop WHERE (payload ->> 'n')::int > 4880 {NEAREST}",
    f"SELECT id FROM shop WHERE payload -> 'n' > '4880' {NEAREST}",
    f"SELECT id FROM shop WHERE (payload ->> 'at')::date > '2024-10-01' {NEAREST}",
    f"SELECT id FROM shop WHERE payload ->> 'at' > '2024-10' {NEAREST}",
    "SELECT id FROM shop WHERE (payload ->> 'price')::numeric BETWEEN 1.25 AND 2.5 ORDER BY id",
    "SELECT id FROM shop WHERE (payload ->> 'key')::uuid = md5('7')::uuid ORDER BY id",
    "SELECT id FROM shop WHERE payload -> 'n' < '-90' ORDER BY id",
    """SELECT count(*) FROM shop WHERE payload @> '{"city": "c7", "a": {"b": 3}}'""",
    "SELECT count(*) FROM shop WHERE (payload ->> 'ok')::bool IS TRUE OR (payload ->> 'city')::varchar LIKE 'c19%'",
    "SELECT (payload ->> 'n')::int FROM shop ORDER BY 1 DESC LIMIT 100",
    "SELECT id FROM shop ORDER BY payload -> 'price' DESC NULLS LAST, id LIMIT 10",
    "SELECT id FROM shop ORDER BY (payload ->> 'at')::date, id LIMIT 10",
    "SELECT payload ->> 'city', count(*) FROM shop GROUP BY 1 ORDER BY 1",
    "SELECT payload #> '{a,b}', count(id) FROM shop WHERE (payload ->> 'n')::int < 0 GROUP BY 1 ORDER BY 1",
    "SELECT min((payload ->> 'n')::int), max((payload ->> 'n')::int) FROM shop",
)
UNINDEXED = (
    f"SELECT id FROM shop WHERE payload @? '$.n ? (@ > 4880)' {NEAREST}",
    "SELECT id FROM shop WHERE payload ->> 'city' ILIKE 'C7' ORDER BY id",
    "SELECT id FROM shop WHERE lower(coalesce(payload ->> 'city', 'X')) = 'x' ORDER BY id",
    "SELECT id FROM shop WHERE payload_text(payload, 'city') @@ plain_textquery('c7') ORDER BY id",
    "SELECT date_trunc('month', (payload ->> 'at')::timestamptz), avg((payload ->> 'price')::numeric) FROM shop GROUP BY 1 ORDER BY 1",
    "SELECT extract(year FROM (payload ->> 'at')::date), sum((payload ->> 'n')::int) FROM shop GROUP BY 1 ORDER BY 1",
    "SELECT DISTINCT payload -> 'ok' FROM shop ORDER BY 1",
    "SELECT id, name FROM shop JOIN cities ON name = payload ->> 'city' WHERE name LIKE 'c1_' ORDER BY 1",
    "SELECT id FROM shop WHERE payload ->> 'city' IN (SELECT name FROM cities) ORDER BY vector <-> '[0,0]' LIMIT 10",
    "SELECT id FROM shop JOIN (VALUES ('c1'), ('c2')) v (name) ON name = payload ->> 'city' ORDER BY 1",
)


@pytest.fixture(scope="module")
def sql(peers):
    sql = Session(peers[0])
    sql.create("shop", vectors={"size": 2, "distance": "Euclid"}, shard_number=SHARDS, hnsw_config={"m": 0})
    for field, kind in INDEXES.items():
        sql("CALL qdrant_admin.create_index('shop', %s, %s)", field, kind)
    sql(f"CREATE TABLE shop_copy AS {ROWS}; INSERT INTO qdrant.shop (id, vector, payload) TABLE shop_copy")
    sql("IMPORT FOREIGN SCHEMA qdrant LIMIT TO (shop) FROM SERVER vecextd INTO public OPTIONS (id_type 'bigint')")
    sql("CREATE TEMP TABLE cities AS SELECT 'c' || i AS name FROM generate_series(1, 40) i; ANALYZE cities")
    yield sql
    sql("DROP TABLE shop_copy; DROP FOREIGN TABLE shop")


def compare(sql, statement):
    wanted = sql(statement.replace("shop", "shop_copy"))
    same(sql(statement), wanted, statement)
    return wanted


def condition(draw):
    op, n = draw.choice(["<", "<=", ">", ">=", "="]), draw.choice([-100, 0, 37, 2500, 4890])
    price, city = draw.choice(["0.25", "1.3", "250", "499.50", "0.2500000000000000001"]), f"c{draw.randrange(210)}"
    day = f"202{draw.randrange(5)}-{draw.randrange(1, 13):02}-{draw.randrange(1, 29):02}"
    return draw.choice(
        [
            f"(payload ->> 'n')::{draw.choice(['int', 'bigint', 'numeric', 'float8', 'real'])} {op} {n}{draw.choice(['', '.5'])}",
            f"{n} {op} (payload ->> 'n')::int",
            f"payload -> 'n' {op} '{n}'",
            f"payload ->> 'n' {op} '{n}'",
            f"(payload ->> 'n')::int IN ({n}, 1, 2, NULL)",
            f"(payload ->> 'price')::{draw.choice(['numeric', 'float8', 'numeric::int'])} {op} {price}",
            f"payload -> 'price' {op} '{price}'",
            f"(payload ->> 'at')::{draw.choice(['date', 'timestamp', 'timestamptz', 'timestamptz::date'])} {op} '{day}'",
            f"payload ->> 'at' {op} '{day[: draw.choice([2, 4, 6, 7, 10])]}'",
            f"""payload -> 'at' {op} '"{day}"'""",
            f"payload ->> 'city' {draw.choice([op, 'LIKE'])} '{city}{draw.choice(['', '%'])}'",
            f"""payload -> 'city' IN ('"{city}"', '"c3"', {draw.choice(["'null'", "NULL"])})""",
            f"""payload @> '{{"a": {{"b": {n % 11}}}, "{draw.choice(["ok", "other"])}": false}}'""",
            f"{draw.choice(['', 'NOT'])} (payload ->> 'ok')::bool",
            f"payload #>> '{{a,b}}' = '{n % 11}'",
            f"""payload @@ '$.n {"==" if op == "=" else op} {n} {draw.choice(["&&", "||"])} $.city == "{city}"'""",
            f"""payload @@ '$.{draw.choice(["price", "a.b"])} {"==" if op == "=" else op} {price}'""",
            "true",
        ]
    )


def statement(draw):
    where = (
        f"WHERE {draw.choice(['{0}', '{0}', '{0} AND {1}', '({0} OR {1})']).format(condition(draw), condition(draw))}"
    )
    times = ["(payload ->> 'at')::date", "(payload ->> 'at')::timestamptz", "payload ->> 'at'", "payload -> 'at'"]
    key = draw.choice(
        [*times, "(payload ->> 'n')::int", "payload -> 'n'", "(payload ->> 'price')::float8", "payload #> '{a,b}'"]
    )
    way, limit = draw.choice(["", "DESC", "DESC NULLS LAST", "NULLS FIRST"]), f"LIMIT {draw.choice([1, 10, 90])}"
    group = draw.choice(
        ["payload ->> 'city'", "payload -> 'ok'", "(payload #>> '{a,b}')::int / 2", "upper(payload ->> 'city')"]
    )
    return draw.choice(
        [
            f"SELECT count(*) FROM shop {where}",
            f"SELECT id FROM shop {where} ORDER BY id {draw.choice(['', limit])}",
            f"SELECT id FROM shop {where} {NEAREST}",
            f"SELECT {key} FROM shop {where} ORDER BY 1 {way} {limit}",
            f"SELECT id FROM shop {where} ORDER BY {key} {way}, id DESC {limit}",
            f"SELECT {group}, count(*), count({group}) FROM shop {where} GROUP BY 1 ORDER BY 1",
            f"SELECT min((payload ->> 'price')::numeric), max((payload ->> 'price')::float8) FROM shop {where}",
        ]
    )


def compare_at_random(sql, seed, count):
    draw = random.Random(seed)
    for _ in range(count):
        sql(f"SET TimeZone = '{draw.choice(['UTC', 'UTC', 'Pacific/Kiritimati', 'America/Adak', '-100'])}'")
        compare(sql, statement(draw))
    sql("RESET TimeZone")


def rows_read(peers, tables):
    """A backend reports its counts when it ends. vecextd then connects again."""
    ended = "SELECT pg_terminate_backend(pid, 9000) FROM pg_stat_activity WHERE state = 'idle' AND query ~ 'qdrant_storage.c\\d'"
    read = "SELECT sum(seq_tup_read + idx_tup_fetch) FROM pg_stat_user_tables WHERE relname ~ %s"
    for peer in peers:
        peer(ended)
    return sum(peer.one(read, tables) for peer in peers)


def test_statements_fetch_at_most_three_times_their_result_from_each_shard(sql):
    for each in INDEXED + UNINDEXED:
        result = compare(sql, each)
        assert result, each
        assert sql.counter("Rows Fetched", each) <= 3 * SHARDS * len(result), sql.plan(each)


def test_payload_indexes_serve_plain_fields(sql, a, b, c):
    peers = [Session(peer) for peer in (a, b, c)]
    partial = """SELECT count(*) FROM pg_stat_user_indexes JOIN pg_index USING (indexrelid)
        WHERE indisvalid AND indexrelname ~ '_(irregular|null|empty)$' AND relname ~ %s"""
    tables = f"^c{sql.one('SELECT number FROM qdrant_storage.collections WHERE name = %s', 'shop')}_"
    wait_until(
        lambda: sum(peer.one(partial, tables) for peer in peers) >= SHARDS * (len(INDEXES) + 7),
        "the partial indexes",
        seconds=30,
    )
    for peer in peers:
        peer("VACUUM ANALYZE")

    def reads_few_rows():
        before = rows_read(peers, tables)
        for each in INDEXED:
            compare(sql, each)
        return rows_read(peers, tables) - before < POINTS / 2

    # The counts of an index build can arrive late. A statement that scans the shards does so in every round.
    wait_until(reads_few_rows, "a round without a scan of the shards", seconds=20)
    compare_at_random(sql, 1, 300)


def test_irregular_values_keep_their_meaning_in_sql(sql):
    values = """'{"n": "4890", "price": "1.3", "city": ["c3"], "at": "June 1 2022", "ok": "yes", "a": {"b": "4"}}'"""
    for table in ("shop", "shop_copy"):
        sql(f"UPDATE {table} SET payload = payload || {values} WHERE id IN (1, 2)")
    compare_at_random(sql, 2, 100)


def test_dates_follow_the_session_and_other_collations_stay_here(sql, a):
    sql("""UPDATE shop SET payload = '{"at": "03/02/2030 23:30", "city": "Äb"}' WHERE id = 3""")
    sql("SET DateStyle = 'ISO, DMY'; SET TimeZone = 'Asia/Tokyo'")
    same(sql("SELECT id FROM shop WHERE (payload ->> 'at')::timestamptz = '2030-02-03 14:30Z'"), [(3,)])
    sql("""UPDATE shop SET payload = payload || '{"at": "2030-02-03 20:00 IST"}' WHERE id = 3""")
    sql("SET timezone_abbreviations = 'India'")
    same(sql("SELECT id FROM shop WHERE (payload ->> 'at')::timestamptz = '2030-02-03 14:30Z'"), [(3,)])
    sql("RESET ALL")
    if not sql.has_icu():
        pytest.skip("this PostgreSQL has no ICU")
    for collation, found, is_sent in (("default", 1, True), ("C", 0, True), ("und-x-icu", 1, False)):
        like = f"""SELECT id FROM shop WHERE payload ->> 'city' ILIKE 'äB' COLLATE "{collation}\""""
        same((len(sql(like)), "Remote Filter" in sql.plan(like)), (found, is_sent), collation)
    spoken = application(a, "spoken", f"url '{a.url}'", encoding="UTF8 LOCALE_PROVIDER icu ICU_LOCALE 'en'")
    spoken("CREATE USER MAPPING FOR PUBLIC SERVER search OPTIONS (api_key 'secret')")
    spoken("IMPORT FOREIGN SCHEMA qdrant LIMIT TO (shop) FROM SERVER search INTO public OPTIONS (id_type 'bigint')")
    spoken("CREATE TABLE shop_copy AS TABLE shop")
    for key in ("payload ->> 'city'", "nullif(payload -> 'city', 'null')"):
        assert (3,) in compare(spoken, f"SELECT id FROM shop ORDER BY {key}, id LIMIT 3")
    same(compare(spoken, "SELECT min(payload ->> 'city') FROM shop WHERE payload -> 'city' < '\"b\"'"), [("Äb",)])
    numbers = "SELECT id FROM shop WHERE payload -> 'n' > '4000' ORDER BY payload -> 'n' DESC LIMIT 3"
    same(spoken.counter("Rows Fetched", numbers), 3 * SHARDS)


def test_text_and_hybrid_searches_have_the_statistics_of_all_shards(sql, b):
    query = "collection_textquery('fox name7', 'shop', 'body')"
    sql.refuses("22023", f"SELECT {query}", '"body" has no text index')
    sql.refuses("42809", "SELECT collection_textquery('fox', 'shop_copy', 'body')", "shop_copy")
    sql("""CALL qdrant_admin.create_index('shop', 'body', 'text', '{"scoring": true}')""")
    sql("TRUNCATE shop_copy; INSERT INTO shop_copy SELECT id, vector, payload FROM shop")
    sql("CREATE INDEX copy_body ON shop_copy USING inverted (payload_text(payload, 'body'))")
    body = "payload_text(payload, 'body')"
    ranked = f"SELECT -({body} <#> {{1}}) AS score FROM {{0}} WHERE {body} @@ {{1}} ORDER BY score DESC LIMIT 15"
    wanted = sql(ranked.format("shop_copy", "to_textquery('fox name7', 'copy_body')"))
    for session, table in ((sql, "shop"), (Session(b), "qdrant.shop")):
        search = ranked.format(table, query.replace("shop", table))
        assert all(
            math.isclose(found, score, rel_tol=2e-3) for (found,), (score,) in zip(session(search), wanted, strict=True)
        )
        same(session.counter("Rows Fetched", search), 15)
    hybrid = f"""
        WITH words AS (SELECT id, row_number() OVER (ORDER BY {body} <#> {query}) AS rank FROM shop
                WHERE {body} @@ {query} ORDER BY rank LIMIT 20),
            near AS (SELECT id, row_number() OVER (ORDER BY vector <-> '[507,3]') AS rank FROM shop ORDER BY rank LIMIT 20)
        SELECT id FROM words FULL JOIN near USING (id) ORDER BY rrf_score(words.rank) + rrf_score(near.rank) DESC LIMIT 1"""
    hybrid = hybrid.replace("fox ", "name8 ")  # a window reads all ties, and many texts have a fox
    same(sql(hybrid), [(507,)])
    assert sql.counter("Rows Fetched", hybrid) <= 210, sql.plan(hybrid)
    sql("CREATE ROLE guest; SET ROLE guest")
    sql.refuses("42501", f"SELECT {query}")
    sql("RESET ROLE")
