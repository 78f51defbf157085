# reads.py: what is sent to the shards, and what a peer with all shards reads by itself.

import signal

from moving import meanwhile
from peers import wait_until
from session import DOT, Session, application, fill
from tap import same

POINTS = 3000
NEAREST = "ORDER BY vector <=> '[9,2,5,1]'"
BERLIN = "payload ->> 'city' = 'Berlin'"


def test_conditions_orders_limits_counts_and_ids_go_to_the_shards(a, b):
    sql = Session(a)
    sql.create("docs", vectors={"size": 4, "distance": "Cosine"}, shard_number=3)
    fill(sql, "docs", POINTS)
    once = "Requests: 1\n"
    search = f"SELECT id FROM qdrant.docs WHERE {BERLIN} {NEAREST} LIMIT 10"
    sql.shows(search, "Remote Filter", "'Berlin'", "Remote Order", "Remote Limit: 10\n", "Rows Fetched: 10\n", once)
    sql.shows(f"SELECT count(*) + 1 FROM qdrant.docs WHERE {BERLIN}", "Rows Fetched: 1\n")
    sql.shows("SELECT count(id) FROM qdrant.docs WHERE payload['a']['b'] = 'true'", "Rows Fetched: 1\n")
    sql.shows("SELECT * FROM qdrant.docs WHERE id IN (1, 2, -3)", "Rows Fetched: 2\n", once)
    sql.shows("SELECT * FROM qdrant.docs WHERE id > '100' ORDER BY id LIMIT 5", once)
    sql("SET plan_cache_mode = force_generic_plan")
    sql("PREPARE nearest (vector, int) AS SELECT id FROM qdrant.docs ORDER BY vector <=> $1 LIMIT $2")
    sql.shows("EXECUTE nearest('[1,2,3,4]', 7)", "Rows Fetched: 7\n")
    same(len(sql("EXECUTE nearest('[1,2,3,4]', NULL)")), POINTS)
    same(len(sql(f"SELECT id FROM qdrant.docs WHERE id::text LIKE '_00' {NEAREST} LIMIT 20")), 9, "a local condition")

    sql("CREATE TEMP TABLE orders AS SELECT i AS number, i % 5000 AS doc FROM generate_series(1, 50000) i")
    sql("CREATE INDEX ON orders (doc); CREATE INDEX ON orders (number); ANALYZE orders")
    join = "SELECT id, number FROM qdrant.docs JOIN orders ON id = doc"
    sql.shows(f"{join} WHERE {BERLIN} {NEAREST} LIMIT 10", "Remote Limit", "orders_doc_idx", once)
    sql.shows(f"{join} WHERE number < 4 {NEAREST} LIMIT 10", "Rows Fetched: 3\n")
    near = "SELECT id FROM qdrant.docs ORDER BY vector <=> ARRAY[doc, 1, 1, 1]::vector LIMIT 2"
    sql.shows(f"SELECT * FROM orders, LATERAL ({near}) n WHERE number < 4", "Requests: 3\n", "Rows Fetched: 6\n")
    local = Session(b)
    local("SET enable_seqscan = off")
    local.shows(f"SELECT id FROM qdrant_local.docs {NEAREST} LIMIT 3", "Vector Search")
    for level in ("all", "majority", "quorum", "2"):
        sql(f"SET vecext.read_consistency = '{level}'")
        same(sql.count("docs"), POINTS)


def test_errors_of_reads_have_their_sqlstates_and_grants_apply(a, c):
    sql = Session(c)
    for i in range(1, 9):  # on every peer
        sql.refuses("22P02", f"SELECT FROM qdrant.docs WHERE id = {4 * i} AND (payload ->> 'city')::int = 1", "Berlin")
    guarded = "SELECT FROM qdrant.docs WHERE payload ->> 'city' ~ '^[0-9]+$'"
    assert not sql(f"{guarded} AND (payload ->> 'city')::int > 3")
    assert not sql(f"{guarded} ORDER BY (payload ->> 'city')::float8 LIMIT 1")
    sql.refuses("22000", "SELECT id FROM qdrant.docs ORDER BY vector <=> '[1]' LIMIT 1", "dimensions")
    sql.refuses("22023", "SET vecext.read_consistency = 'some'", "some")
    sql("CREATE ROLE reader; GRANT USAGE ON SCHEMA qdrant TO reader; GRANT SELECT (id) ON qdrant.docs TO reader")
    sql("SET ROLE reader")
    same(sql.count("docs"), POINTS)
    for statement in (
        "SELECT payload FROM qdrant.docs",
        f"SELECT count(*) FROM qdrant.docs WHERE {BERLIN}",
        "TABLE qdrant_remote.docs",
        "DELETE FROM qdrant.docs",
        "INSERT INTO qdrant.docs (id) VALUES (1)",
        (
            "CREATE TEMP VIEW docs AS SELECT id FROM qdrant.docs; CREATE TRIGGER own INSTEAD OF INSERT ON docs"
            " FOR EACH ROW EXECUTE FUNCTION qdrant_admin.insert_remote(); INSERT INTO docs VALUES (1)"
        ),
    ):
        sql.refuses("42501", statement)
    for body in (b"", b"\x02", b"\x01\x01\x09regclass\x01", b"\x01" + b"\xff" * 30):
        for method in ("POST", "PUT"):
            same(a.request(method, "/collections/docs/rows", body).status, 400, body)


def test_a_guard_protects_a_cast_as_in_a_table(a):
    sql = Session(a)
    sql.create("mixed", shard_number=3)
    sql("""INSERT INTO qdrant.mixed (id, payload, vector)
        VALUES (1, '{"m": 2.5, "n": 1}', '[1,0,0,0]'), (2, '{"m": "x", "n": 0}', '[2,0,0,0]')""")
    sql("CREATE TEMP TABLE mixed AS TABLE qdrant.mixed; SET plan_cache_mode = force_generic_plan")
    cast, n = "(payload ->> 'm')::numeric > 1", "(payload ->> 'n')::int"
    sent = (
        (f"jsonb_typeof(payload -> 'm') = 'number' AND {cast}", "", 1),
        (f"{cast} AND payload ->> 'm' <> 'x'", "", 1),
        (f"{n} = 1 AND 5 / {n} > 1", "", 1),
        (f"$1 = '' OR {n} = $1::int", "", 2),
        (f"$1 = '' OR {n} = $1::int", "1", 1),
        ("$1 = '' OR payload @> $1::jsonb", "", 2),
        ("$1 = '' OR id = $1::bigint", "2", 1),
        ("id = 1 OR ($1 <> '' AND id = $1::uuid)", "", 1),
        (f"payload ? 'absent' AND {n} = $1::int", "x", 0),
        (f"payload ? 'n' OR {n} > 1 + 5 / length($1)", "", 2),
    )
    local = (
        (f"left(payload ->> 'm', 1) = '2' AND {cast}", "", 1),
        ("payload ->> 'm' ~ 'y' AND version = $1::int", "x", 0),
    )
    reads = ("SELECT count(*) FROM {}", "SELECT id FROM {} ORDER BY id")
    reads += ("SELECT id FROM {} ORDER BY vector <#> '[1,0,0,0]' LIMIT 5",)
    for case in sent + local:
        condition, value, count = case
        for read in reads:
            answers = []
            for table in ("mixed", "qdrant.mixed"):
                sql("DEALLOCATE ALL; PREPARE s (text) AS " + read.format(f"{table} WHERE {condition}"))
                answers.append(sql(f"EXECUTE s('{value}')"))
            same(answers[1], answers[0], condition)
            same("  Filter:" in sql.plan(f"EXECUTE s('{value}')"), case in local, condition)
        same(len(answers[1]), count, condition)
    sql(f"PREPARE unguarded (text) AS SELECT FROM qdrant.mixed WHERE {n} = $1::int")
    sql.refuses("22P02", "EXECUTE unguarded('x')", '"x"')
    a.delete("/collections/mixed")


def test_cancelling_stops_the_statement_on_another_peer(a, b):
    sql, holder = Session(a), Session(b)
    waiting = "SELECT count(*) FROM pg_locks WHERE NOT granted"
    holder("BEGIN; LOCK qdrant_local.docs")
    with meanwhile(sql.refuses, "57014", "TABLE qdrant.docs"):
        wait_until(lambda: holder.one(waiting) > 0, "the shard's statement")
        sql.connection.cancel()
    wait_until(lambda: holder.one(waiting) == 0, "its end", seconds=30)
    holder("ROLLBACK")
    same(sql.count("docs"), POINTS)


def test_an_applications_database_imports_collections_with_keys_and_another_encoding(a, b, c):
    closed = f"http://{a.host}:{a.cluster.free_port()}"
    sql = application(a, "shop", f"url '{closed}, {b.url}/'", encoding="LATIN1")
    importing = "IMPORT FOREIGN SCHEMA qdrant {} FROM SERVER search INTO qdrant"
    sql.refuses("42501", importing.format(""))
    sql("CREATE USER MAPPING FOR PUBLIC SERVER search OPTIONS (api_key 'reading')")
    sql.refuses("42704", importing.format("LIMIT TO (absent)"), "absent")
    sql(importing.format(""))
    same(sql("SELECT DISTINCT payload ->> 'city' FROM qdrant.docs WHERE payload ->> 'city' LIKE 'Kö%'"), [("Köln",)])
    sql.refuses("42501", "DELETE FROM qdrant.docs WHERE id = 1")
    a.patch("/collections/docs", {"strict_mode_config": {"enabled": True, "upsert_max_batchsize": 2}})
    sql.refuses("42501", "TABLE qdrant.docs", "strict mode")
    sql("ALTER USER MAPPING FOR PUBLIC SERVER search OPTIONS (SET api_key 'secret')")

    Session(a)("CALL qdrant_admin.set_alias('live', 'docs')")
    table = "CREATE FOREIGN TABLE {} SERVER search OPTIONS (collection 'live')"
    sql(
        table.format("narrow (gone int, payload jsonb, version bigint, id point_id)") + "; ALTER TABLE narrow DROP gone"
    )
    same(sql("""UPDATE narrow SET payload = '{"é": 1}' WHERE id IN (1, 2, 3, 4, 5)"""), 5)
    point = c.get("/collections/docs/points/5")
    same((point["payload"], len(point["vector"])), ({"é": 1}, 4))
    sql(table.format("misfit (id point_id, vector vector(3), other text)"))
    sql.refuses("42804", "SELECT vector FROM misfit", "vector(4)")
    sql.refuses("42804", "SELECT id FROM misfit WHERE other = ''", "other")
    sql.refuses("42804", "DELETE FROM misfit", "version")
    a.patch("/collections/docs", {"strict_mode_config": {"write_rate_limit": 1}})
    sql.refuses("53400", "DELETE FROM narrow WHERE id IN (1, 2, 3)")
    a.patch("/collections/docs", {"strict_mode_config": {"enabled": False}})

    sql.refuses("22023", "ALTER SERVER search OPTIONS (SET url 'a:6333')", "a:6333")
    sql.refuses("HV00D", "ALTER SERVER search OPTIONS (host 'a')", "host")
    sql.refuses("22023", "ALTER USER MAPPING FOR PUBLIC SERVER search OPTIONS (SET api_key E'a\\nb: c')")
    sql(f"ALTER SERVER search OPTIONS (SET url '{closed}')")
    sql.refuses("58000", "TABLE narrow", closed)
    sql.refuses("58000", "INSERT INTO narrow (id) VALUES (1)", "no point was written")
    sql("CREATE ROLE tenant; ALTER SERVER search OWNER TO tenant; SET ROLE tenant")
    sql.refuses("42501", "ALTER SERVER search OPTIONS (ca_file 'ca.pem')")


def test_a_peer_with_all_shards_keeps_snapshots_and_row_locks(c):
    sql, other = Session(c), Session(c)
    sql.create("whole", shard_number=1, replication_factor=3)
    fill(sql, "whole", 50)
    sql("CREATE FUNCTION ids() RETURNS SETOF point_id LANGUAGE sql STABLE AS 'SELECT id FROM qdrant.whole'")
    sql("PREPARE whole AS TABLE qdrant.whole")
    reads = ("EXECUTE whole", "SELECT * FROM ids()", "WITH w AS (TABLE qdrant.whole) SELECT (SELECT count(*) FROM w)")
    for level in ("", "all", ""):
        sql(f"SET vecext.read_consistency = '{level}'")
        same(["Foreign Scan" in sql.plan(read) for read in reads], [bool(level)] * len(reads))
    sql("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM qdrant.whole WHERE id = 1 FOR UPDATE")
    other.refuses("55P03", "SELECT FROM qdrant.whole FOR UPDATE NOWAIT")
    same(other("DELETE FROM qdrant.whole WHERE id = 2"), 1)
    same((sql.count("whole"), other.count("whole")), (50, 49))
    sql("INSERT INTO qdrant.whole (id) VALUES (2)")
    same(len(sql("EXECUTE whole")), 50, "the plan of the local tables is renewed")
    sql("ROLLBACK")
    assert "Foreign Scan" not in sql.plan("EXECUTE whole")
    for lock in ("TABLE qdrant.whole FOR SHARE", "LOCK qdrant.whole IN SHARE MODE"):
        sql.refuses("0A000", f"BEGIN; {lock}; DELETE FROM qdrant.whole; COMMIT", "both lock and write")
    c.process.send_signal(signal.SIGSTOP)
    try:
        same(Session(c).count("whole"), 49, "without vecextd")
    finally:
        c.process.send_signal(signal.SIGCONT)


def test_a_keyword_index_changes_no_text_comparison_and_a_vector_may_be_named_xmin(a):
    sql = Session(a)
    sql.create("words", vectors={"xmin": DOT}, shard_number=3)
    values = """'["x", ["x"], 1.5, "1.5", true, "true", "", " x", {"k": "x"}, [{"k": "x"}], null]'"""
    sql(f"""INSERT INTO qdrant.words (id, payload, xmin) SELECT i, jsonb_build_object('k', value), '[1,2,3,4]'
        FROM jsonb_array_elements({values}) WITH ORDINALITY AS v (value, i)""")
    matches = f"""SELECT text, (SELECT count(xmin) FROM qdrant.words WHERE payload ->> 'k' = text),
        (SELECT count(*) FROM qdrant.words WHERE payload -> 'k' ->> 'k' = ANY (ARRAY[text, 'y']))
        FROM jsonb_array_elements_text({values}) text"""
    before = sql(matches)
    for field in ("k", "k.k"):
        sql("CALL qdrant_admin.create_index('words', %s, 'keyword')", field)
    same((sql(matches), before[0], before[2]), (before, ("x", 1, 1), ("1.5", 2, 0)))
    search = "SELECT id FROM qdrant.words WHERE payload ->> 'k' = '{}' {} ORDER BY xmin <#> '[1,1,1,1]' LIMIT 5"
    same(sql(search.format("x", "")), [("1",)], "not the array")
    same(sql(search.format("absent", "AND (payload ->> 'k')::int > 0")), [], "a guarded cast")


def test_an_id_under_two_shard_keys_is_two_rows(a, b):
    sql = Session(a)
    sql.create("tenants", sharding_method="custom", shard_number=2)
    columns = "SELECT string_agg(attname, ' ' ORDER BY attnum) FROM pg_attribute WHERE attrelid = %s::regclass"
    a.put("/collections/tenants/shards", {"shard_key": "it's", "placement": [a.id]})
    same(sql.one(columns, "qdrant.tenants"), "id version payload vector", "on a peer with all shards")
    sql.refuses("22023", "INSERT INTO qdrant.tenants (id) VALUES (1)", "qdrant_remote.tenants")
    a.put("/collections/tenants/shards", {"shard_key": 1, "placement": [b.id]})
    sql("CREATE MATERIALIZED VIEW tenant_ids AS SELECT id FROM qdrant.tenants")
    a.put("/collections/tenants/vectors/more?wait=true", {"dense": DOT})
    sql("DROP MATERIALIZED VIEW tenant_ids")
    same(sql.one(columns, "qdrant.tenants"), "id version payload vector shard_key more")
    insert = "INSERT INTO qdrant.tenants (id, vector, shard_key) SELECT i, ARRAY[i, 1, 1, 1], key"
    insert += " FROM generate_series(1, 700) i, jsonb_array_elements('{}') key"
    for keys, naming in (('[1, "1"]', '"1"'), ("[1, -1]", "-1")):
        sql.refuses("22023", insert.format(keys), naming)
    sql.refuses("22023", "INSERT INTO qdrant.tenants (id) VALUES (1)", "Shard key")
    same(sql.count("tenants"), 0)
    sql(insert.format("""[1, "it''s"]"""))
    same(len(set(sql("SELECT id, shard_key FROM qdrant.tenants"))), 1400)
    best = "SELECT id FROM qdrant.tenants WHERE id::text LIKE '%0' ORDER BY vector <#> '[1,0,0,0]' LIMIT 4"
    sql("SET hnsw.exact_search = on")
    same(sql(best), [("700",)] * 2 + [("690",)] * 2)
    sql.refuses("0A000", "UPDATE qdrant.tenants SET shard_key = '1'")
    same(sql("DELETE FROM qdrant.tenants WHERE id = 7 AND shard_key = '1.0' RETURNING id, shard_key"), [("7", 1)])
    a.post("/collections/tenants/shards/delete", {"shard_key": 1})
    same(sql("SELECT shard_key, more FROM qdrant.tenants WHERE id = 7"), [("it's", None)])
    a.delete("/collections/tenants/vectors/more?wait=true")
    same(sql("SELECT shard_key FROM qdrant.tenants WHERE id = 7"), [("it's",)], "the column stays")
