"""What embed_column() accepts, what an embedded column costs, and who may use it."""

import contextlib
import itertools
import os
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest
from models import DIMENSIONS, create, embed, manual_statements, require_current, status, vector_of, wrong_texts
from peers import wait_until
from pooler import PooledDatabase
from session import Session
from tap import same

TEXTS = [f"text {i}" for i in range(100)]
VECTOR = f"vector({DIMENSIONS})"


def test_the_guide_runs(sql):
    results = [sql(statement) for statement in manual_statements()]
    assert [("public.posts", 0, 0, None)] in results, results
    require_current(sql, "posts", "title || E'\\n' || body")
    require_current(sql, "post_chunks", "chunk")


def test_only_a_changed_text_is_sent(sql, service):
    create(sql, "notes", [*TEXTS, "", None])
    require_current(sql, "notes")
    assert max(len(call.body["input"]) for call in service.calls) == 32
    same(service.take_texts(), sorted(TEXTS))
    sql("""UPDATE notes SET views = 1; UPDATE notes SET body = body; UPDATE notes SET id = id + 1000;
        UPDATE notes SET body = NULL WHERE id = 1001; UPDATE notes SET body = 'edited' WHERE id = 1002""")
    require_current(sql, "notes")
    same(service.take_texts(), ["edited"])


def test_a_chunk_that_stays_is_not_sent_again(sql, service):
    sql("DROP TABLE IF EXISTS posts, post_chunks CASCADE; DROP FUNCTION IF EXISTS split_post")
    for statement in manual_statements():
        sql(statement)
    paragraphs = [f"Paragraph {i}. " + "word " * 150 + "end." for i in range(3)]
    sql("INSERT INTO posts (id, title, body) VALUES (9, 'Long', %s)", "\n\n".join(paragraphs))
    require_current(sql, "post_chunks", "chunk")
    service.take_calls()
    sql("UPDATE posts SET body = %s WHERE id = 9", f"{paragraphs[0]}\n\n{paragraphs[2]}")
    require_current(sql, "post_chunks", "chunk")
    same(sql("SELECT chunk FROM post_chunks WHERE post_id = 9 ORDER BY number"), [(paragraphs[0],), (paragraphs[2],)])
    assert paragraphs[0] not in service.take_texts()


# The aliases in the statements of vecextd.
CLASHING = ", ".join(f"{name} int" for name in ("key", "value", "hash", "place", "input", "number", "g", "t", "e", "c"))
KEYS = {
    "uuid": "md5(n::text)::uuid",
    "text": """E'a,"b"\\\\ {NULL}' || n""",
    "timestamptz": "'2020-01-02 03:04:05.6+07'::timestamptz + n * interval '1 day'",
    "bytea": "int4send(n)",
    "float8": "n / 3.0",
    "point_id": "n::point_id",
    "int[]": "ARRAY[n, 1]",
    '"Odd types".number': "n",
}


def test_any_primary_key_and_any_names_will_do(sql):
    sql('CREATE SCHEMA "Odd schema"; CREATE SCHEMA "Odd types"; CREATE DOMAIN "Odd types".number AS int')
    tables = {}
    for i, (kind, key) in enumerate(KEYS.items()):
        table = tables[kind] = f'"Odd schema"."{{t}} %I {i}"'
        partitioning = "PARTITION BY LIST (tenant)" * (i % 2)
        sql(f"""CREATE TABLE {table} (tenant int, "Key {{0}}" {kind}, "a'b" varchar(20), body jsonb, {CLASHING},
            embedding {"halfvec" if i % 3 else "vector"}({DIMENSIONS}), PRIMARY KEY (tenant, "Key {{0}}")) {partitioning}""")
        if partitioning:
            sql(f"CREATE TABLE part{i} PARTITION OF {table} DEFAULT")
        sql(f"INSERT INTO {table} SELECT n / 50, {key}, 'title', to_jsonb(n) FROM generate_series(1, 70) n")
        sql("CALL qdrant_admin.embed_column(%s, 'embedding', 'MiniLM', %s)", table, ["a'b", "body"])
    for table in tables.values():
        require_current(sql, table, """"a'b" || E'\\n' || body::text""")


def test_present_vectors_can_be_kept(sql, service):
    sql(f"DROP TABLE IF EXISTS notes; CREATE TABLE notes (id int PRIMARY KEY, body text, embedding {VECTOR})")
    sql("INSERT INTO notes VALUES (1, 'old', %s::real[]), (2, 'new', NULL)", vector_of("old"))
    embed(sql, "notes", more=", keep_existing => true")
    require_current(sql, "notes")
    same(service.take_texts(), ["new"])
    sql("CALL qdrant_admin.stop_embedding('notes', 'embedding'); UPDATE notes SET body = 'later' WHERE id = 2")
    same(
        sql("SELECT count(embedding), has_any_column_privilege('qdrant_embedder', 'notes', 'SELECT') FROM notes"),
        [(2, False)],
    )
    same(sql.one("SELECT to_regclass('notes_id_idx')"), None)
    embed(sql, "notes")
    require_current(sql, "notes")
    same(service.take_texts(), ["later"])


def test_it_works_in_a_migration_and_rolls_back_with_it(sql):
    table = f"CREATE TABLE migrated (id int PRIMARY KEY, body text, embedding {VECTOR}); INSERT INTO migrated VALUES (1, 'a')"
    call = "CALL qdrant_admin.embed_column('migrated', 'embedding', 'minilm', '{body}')"
    sql(f"BEGIN; {table}; {call}; ROLLBACK")
    same(sql("TABLE qdrant_admin.embedded_columns"), [])
    for script in (f"BEGIN; {table}; {call}; COMMIT", f"DO $$BEGIN {table}; {call}; COMMIT; END$$"):
        sql(script)
        require_current(sql, "migrated")
        sql("DROP TABLE migrated")


def test_the_index_is_built_beside_writers_and_a_cancelled_build_is_repeated(node, sql):
    sql(f"CREATE TABLE busy (id int PRIMARY KEY, body text, embedding {VECTOR})")
    reader, caller = Session(node), Session(node)
    reader("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT")
    with ThreadPoolExecutor() as pool:
        called = pool.submit(embed, caller, "busy")
        wait_until(lambda: sql("SELECT FROM pg_stat_progress_create_index WHERE phase ~ 'old snapshots'"), "the build")
        sql("INSERT INTO busy VALUES (1, 'meanwhile')")
        caller.connection.cancel()
        same(called.exception().sqlstate, "57014")
    reader("COMMIT")
    embed(caller, "busy")
    require_current(sql, "busy")
    same(sql("SELECT indisvalid FROM pg_index WHERE indrelid = 'busy'::regclass"), [(True,), (True,)])


@pytest.mark.parametrize(
    ("columns", "arguments", "sqlstate", "words"),
    [
        ("id int, body text, v vector(3)", "'v', 'minilm', '{body}'", "22023", "no primary key"),
        ("id int PRIMARY KEY, body text", "'v', 'minilm', '{body}'", "22023", "ALTER TABLE public.odd ADD v vector"),
        ("id int PRIMARY KEY, body text, v vector", "'v', 'minilm', '{body}'", "22023", "with dimensions"),
        ("id int PRIMARY KEY, body text, v vector(3)", "'v', 'minilm', '{bdy}'", "22023", '"bdy"'),
        ("id int PRIMARY KEY, body text, v vector(3)", "'v', 'minilm', '{}'", "22023", "source must list"),
        ("id int PRIMARY KEY, body text, v vector(3)", "'v', 'minilm', '{v}'", "22023", "source must list"),
        ("id int PRIMARY KEY, body text, v vector(3)", "'v', 'mini', '{body}'", "22023", "down, minilm, other"),
        ("id int PRIMARY KEY, body text, v vector(3)", "'v', NULL, '{body}'", "22004", "argument 3"),
        ("id int PRIMARY KEY, body text, v vector(3), v_stamp bigint", "'v', 'minilm', '{body}'", "22023", "v_stamp"),
        ("id int PRIMARY KEY, body date, v vector(3)", "'v', 'minilm', '{body}'", "22023", "type date"),
    ],
)
def test_a_wrong_call_changes_nothing(sql, columns, arguments, sqlstate, words):
    sql(f"DROP TABLE IF EXISTS odd; CREATE TABLE odd ({columns})")
    sql.refuses(sqlstate, f"CALL qdrant_admin.embed_column('odd', {arguments})", words)
    same(sql.one("SELECT relnatts FROM pg_class WHERE relname = 'odd'"), len(columns.split(",")))


def test_a_column_keeps_its_model(sql):
    create(sql, "notes", ["text"])
    sql.refuses("42710", "CALL qdrant_admin.embed_column('notes', 'embedding', 'other', '{body}')", "new column")
    sql.refuses("42704", "CALL qdrant_admin.stop_embedding('notes', 'body')", "not embedded")
    sql.refuses("42704", "CALL qdrant_admin.wait_for_embeddings('pg_class')", "no embedded column")


def test_an_idle_look_reads_only_the_index(sql):
    create(sql, "notes", [])
    rows = f"n, 'text', v, vecext_embedding_stamp('minilm', v, 'text') FROM generate_series(1, 3000) n, hash_embed('a', {DIMENSIONS}) v"
    sql(f"INSERT INTO notes (id, body, embedding, embedding_stamp) SELECT {rows}; ANALYZE notes")
    stale = "SELECT id FROM notes WHERE vecext_embedding_is_stale(embedding_stamp, 'minilm', embedding, body)"
    sql.shows(f"{stale} ORDER BY id LIMIT 32", "notes_id_idx")

    def counts():
        read = "seq_tup_read + idx_tup_fetch, (SELECT idx_scan FROM pg_stat_user_indexes WHERE indexrelname = 'notes_id_idx')"
        return sql(f"SELECT {read} FROM pg_stat_user_tables WHERE relname = 'notes'")[0]

    sql("SELECT pg_stat_force_next_flush()")
    rows_read, looks = counts()
    wait_until(lambda: counts()[1] >= looks + 3, "three looks")
    assert counts()[0] - rows_read < 100, counts()


def test_a_query_is_embedded_once_and_uses_the_index(node, sql, service):
    create(sql, "notes", TEXTS * 5)
    require_current(sql, "notes")
    query = "SELECT body, embedding <-> vecext_embed('minilm', 'text 7') FROM notes ORDER BY 2 LIMIT 1"
    for index in ("SELECT", "CREATE INDEX meaning ON notes USING hnsw (embedding vector_l2_ops)"):
        sql(index)
        service.take_calls()
        same((sql(query), service.take_texts()), ([("text 7", 0)], ["text 7"]))
    sql.shows(query, "Vector Search")
    odd = 'a "b"\\\n\N{SNOWMAN}'
    same(sql("SELECT vecext_embed('minilm', %s)::real[], vecext_embed('minilm', '')", odd), [(vector_of(odd), None)])
    sql.refuses("22023", "SELECT vecext_embed('mini', 'a')", "minilm")
    sql.refuses("22023", "SELECT vecext_embed('minilm', 'bad')", "not this")

    sql("GRANT SELECT ON notes TO qdrant_api; SELECT qdrant_admin.attach_table('notes')")
    wait_until(lambda: node.get("/collections/notes"), "the collection")
    search = {"query": {"text": "text 7", "model": "minilm"}, "with_payload": True, "limit": 1}
    same(node.post("/collections/notes/points/query", search)["points"][0]["payload"], {"body": "text 7", "views": 0})
    sql("SELECT qdrant_admin.detach_table('notes')")


def test_only_chosen_roles_can_spend_money(node, sql):
    create(sql, "notes", ["secret"])
    sql(f"""CREATE ROLE app LOGIN; CREATE TABLE owned (id int PRIMARY KEY, body text, price int, embedding {VECTOR});
        ALTER TABLE owned OWNER TO app; GRANT CREATE ON SCHEMA public TO app; INSERT INTO owned VALUES (1, 'a')""")
    app, call = Session(node, user="app"), "CALL qdrant_admin.embed_column('{}', 'embedding', 'minilm', '{{body}}')"
    for statement in (
        "SELECT vecext_embed('minilm', 'a')",
        call.format("owned"),
        "TABLE qdrant_admin.embedded_columns",
    ):
        app.refuses("42501", statement)
    functions = ("embed_column", "stop_embedding", "describe_embeddings", "refusals_of")
    sql(f"""GRANT USAGE ON SCHEMA qdrant_storage TO app;
        GRANT EXECUTE ON FUNCTION vecext_embed, {", ".join(f"qdrant_storage.{name}" for name in functions)} TO app""")
    app.refuses("42501", call.format("notes"), "owner")
    app.refuses("42501", "CALL qdrant_admin.stop_embedding('notes', 'embedding')", "owner")
    for direct in (
        "stop_embedding('notes', 'notes', 'embedding')",
        "embed_column('notes', 'embedding', 'other', '{body}', false, false, true)",
        "refusals_of((SELECT min(number) FROM qdrant_storage.describe_embeddings()))",
    ):
        app.refuses("42501", f"SELECT qdrant_storage.{direct}")
    app(call.format("owned"))
    require_current(app, "owned")
    same(
        (status(app, "public.notes"), app.one("SELECT vector_dims(vecext_embed('minilm', 'a'))")),
        ((None,) * 3, DIMENSIONS),
    )
    embedder = Session(node, user="qdrant_embedder")
    for statement in (
        "SELECT price FROM owned",
        "UPDATE owned SET body = ''",
        "DELETE FROM qdrant_storage.refused_embeddings",
    ):
        embedder.refuses("42501", statement)


def test_an_owners_code_gets_no_rights_from_the_session(node, sql):
    create(sql, "notes", ["bad secret"])
    same(wrong_texts(sql, "notes"), ["bad secret"])
    functions = ("embed_column", "stop_embedding", "describe_embeddings", "refusals_of")
    sql(f"""CREATE ROLE bob LOGIN; CREATE SCHEMA bob AUTHORIZATION bob; GRANT USAGE ON SCHEMA qdrant_storage TO bob;
        GRANT EXECUTE ON FUNCTION {", ".join(f"qdrant_storage.{name}" for name in functions)} TO bob""")
    bob, looker, seen = Session(node, user="bob"), Session(node), set()
    number = sql.one("SELECT number FROM qdrant_storage.embedded_columns WHERE table_name = 'notes'")
    calls = (
        f"refusals_of({number}",
        "stop_embedding('public.notes', 'notes', 'embedding'",
        "embed_column('public.notes', 'embedding', 'other', '{body}', false, false, true",
    )
    for call, caller in itertools.product(calls, ("NULL", "'postgres'")):
        bob.refuses("42501" if caller == "NULL" else "23514", f"SELECT qdrant_storage.{call}, {caller})")
    bob(f"""CREATE FUNCTION attempt(call text) RETURNS boolean LANGUAGE plpgsql AS $$BEGIN
            EXECUTE 'SELECT qdrant_storage.' || call || ')'; RAISE WARNING 'allowed: %', call; RETURN true;
            EXCEPTION WHEN insufficient_privilege THEN RAISE WARNING 'refused'; RETURN true; END$$;
        CREATE FUNCTION indexed(call text) RETURNS boolean IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN bob.attempt(call); END';
        CREATE FUNCTION who() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RAISE WARNING '%', current_user; RETURN NEW; END$$;
        CREATE TABLE calls (call text); CREATE INDEX ON calls (indexed(call));
        CREATE TABLE docs (id int PRIMARY KEY, body text, embedding {VECTOR});
        CREATE TRIGGER who BEFORE UPDATE ON docs FOR EACH ROW EXECUTE FUNCTION who()""")
    bob("INSERT INTO calls SELECT unnest(%s::text[])", list(calls))
    bob("INSERT INTO docs VALUES (1, 'a', %s::real[])", vector_of("a"))
    looker.connection.add_notice_handler(lambda notice: seen.add(notice.message_primary))
    looker("ANALYZE bob.calls")
    same(seen, {"refused"})
    embed(looker, "bob.docs", more=", keep_existing => true")
    same(seen, {"refused", "bob"})
    keep = "CALL qdrant_admin.embed_column('bob.{}', 'embedding', 'minilm', '{{body}}', keep_existing => true)"
    bob("ALTER TABLE docs ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY")
    bob.refuses("42501", keep.format("docs"), "policy")
    sql(f"""CREATE TABLE bob.mixed (id int PRIMARY KEY, body text, embedding {VECTOR}) PARTITION BY LIST (id);
        CREATE TABLE bob.part PARTITION OF bob.mixed DEFAULT; ALTER TABLE bob.part OWNER TO bob""")
    sql.refuses("42501", keep.format("mixed"), "partition")
    sql("CALL qdrant_admin.stop_embedding('bob.docs', 'embedding'); DROP SCHEMA bob CASCADE")


def test_a_look_at_the_status_lends_the_owners_code_no_rights(node, sql):
    sql("CREATE ROLE tenant LOGIN; CREATE SCHEMA tenant AUTHORIZATION tenant")
    tenant, seen = Session(node, user="tenant"), set()
    tenant(f"""CREATE FUNCTION who() RETURNS boolean IMMUTABLE LANGUAGE plpgsql
            AS 'BEGIN RAISE WARNING ''%'', current_user; RETURN true; END';
        CREATE DOMAIN number AS int CHECK (tenant.who());
        CREATE TABLE posts (id number PRIMARY KEY, body text, embedding {VECTOR}); INSERT INTO posts VALUES (1, 'bad');
        CREATE INDEX ON posts (body) WHERE who();
        ALTER TABLE posts ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY""")
    embed(sql, "tenant.posts")
    looker = Session(node)
    looker.connection.add_notice_handler(lambda notice: seen.add(notice.message_primary))
    looker("CALL qdrant_admin.wait_for_embeddings('tenant.posts')")
    same(status(looker, "tenant.posts"), (0, 1, None))
    same((looker("SELECT key FROM qdrant_admin.refused_embeddings"), seen), ([(["1"],)], {"tenant"}))
    tenant.refuses("42501", "SELECT qdrant_admin.query_table('posts', 'SELECT jsonb_agg(id) FROM tenant.posts', '1')")
    tenant("ALTER TABLE posts DISABLE ROW LEVEL SECURITY")
    looker("""CREATE ROLE monitor IN ROLE pg_read_all_data;
        GRANT EXECUTE ON FUNCTION qdrant_storage.describe_embeddings, qdrant_storage.refusals_of TO monitor""")
    looker("SET ROLE monitor")
    same((status(looker, "tenant.posts"), looker("TABLE qdrant_admin.refused_embeddings")), ((None,) * 3, []))
    same(seen, {"tenant"})


def test_a_table_that_inherits_or_is_published_is_not_embedded_silently(sql):
    notices = []
    sql.connection.add_notice_handler(lambda notice: notices.append(notice.message_primary))
    sql(
        f"CREATE TABLE parent (id int PRIMARY KEY, body text, embedding {VECTOR}); CREATE TABLE child () INHERITS (parent)"
    )
    sql.refuses("22023", "CALL qdrant_admin.embed_column('parent', 'embedding', 'minilm', '{body}')", "inherit")
    sql("DROP TABLE child; CREATE PUBLICATION parents FOR TABLE parent")
    embed(sql, "parent")
    assert "subscribers need" in notices[-1], notices


def restore(dump_arguments, target):
    programs = os.environ["STAGE_BIN"]
    dump = subprocess.run([f"{programs}/pg_dump", *dump_arguments], check=True, capture_output=True).stdout
    subprocess.run(
        [f"{programs}/psql", "-qX", "-v", "ON_ERROR_STOP=1", target], input=dump, check=True, capture_output=True
    )


def test_a_dump_of_the_table_needs_only_the_extension(node, sql):
    create(sql, "notes", TEXTS)
    require_current(sql, "notes")
    sql("CREATE DATABASE plain")
    plain = Session(node, dbname="plain")
    plain("CREATE EXTENSION vecext")
    restore(["-t", "notes", node.conninfo], f"{node.conninfo} dbname=plain")
    stale = "vecext_embedding_is_stale(embedding_stamp, 'minilm', embedding, body)"
    same(plain(f"SELECT count(*), count(*) FILTER (WHERE {stale}) FROM notes"), [(100, 0)])


def test_an_ordinary_role_embeds_behind_a_pooler_and_after_a_restore(cluster, service):
    """The extension is in an odd schema."""
    with PooledDatabase(cluster.directory / "pooled") as database, contextlib.ExitStack() as running:
        database.kill_pooler()
        (database.home / "users").write_text('"vecextd" ""\n"qdrant_embedder" ""\n')
        database.start_pooler()
        node = cluster.single(service.settings() | {"postgres.url": database.url}).start()
        running.callback(node.kill)
        sql = Session(node, host=str(database.primary.socket), port=5432)
        sql(
            f'SET search_path = public, "Odd one"; CREATE TABLE notes (id int PRIMARY KEY, body text, embedding {VECTOR})'
        )
        sql.refuses("42501", "CALL qdrant_admin.embed_column('notes', 'embedding', 'minilm', '{body}')", "CREATE ROLE")
        database.primary.sql("CREATE ROLE qdrant_embedder LOGIN BYPASSRLS")
        create(sql, "notes", TEXTS)
        require_current(sql, "notes")

        node.stop()
        database.primary.sql("CREATE DATABASE restored OWNER vecextd")
        restored = f"host={database.primary.socket} port=5432 user=vecextd dbname=restored"
        restore([database.direct_url], restored)
        service.take_calls()
        node.settings["postgres.url"] = restored
        sql = Session(node.start())
        sql("UPDATE notes SET body = 'restored' WHERE id = 1")
        require_current(sql, "notes")
        same(service.take_texts(), ["restored"])
