"""What each kind of migration does to the replica, and what the replica does to the source."""

import contextlib
import re
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from managed import catch_up, problem_with, require_equal, resyncs, swap_names, swap_schemas
from models import DIMENSIONS, embed, require_current
from peers import REPO, wait_until
from session import Session
from tap import same

SEARCH = {"query": [1] * 8, "limit": 10}
UNLOGGED_LOAD = "ALTER TABLE s.t SET UNLOGGED; INSERT INTO s.t VALUES (2); ALTER TABLE s.t SET LOGGED"


def search(node):
    return [point["id"] for point in node.post("/collections/posts/points/query", SEARCH)["points"]]


def attached(node):
    wait_until(lambda: node.get("/collections/posts")["status"] == "green", "the collection")


def test_types_arrive_as_themselves_or_as_texts(source, node, app):
    app("""DROP TYPE IF EXISTS colour, pair, positive CASCADE; CREATE TYPE colour AS ENUM ('red'); CREATE TYPE pair AS (a int, b text);
        CREATE DOMAIN positive AS numeric(5, 2) CHECK (VALUE > 0); CREATE SCHEMA IF NOT EXISTS "Odd ""x"; GRANT USAGE ON SCHEMA "Odd ""x" TO reader;
        CREATE TABLE "Odd ""x"."a'; b" ("K %s" uuid, n int, c colour, cs colour[], p pair, d positive, ds positive[], j json, t timestamptz, f float8,
            i interval, y bytea, w varchar(9), r regclass, h halfvec(2), s sparsevec(3), b bit(2), twice int GENERATED ALWAYS AS (2 * n) STORED,
            PRIMARY KEY (n, "K %s"))""")
    insert = """INSERT INTO "Odd ""x"."a'; b" VALUES (gen_random_uuid(), 1, 'red', '{red}', (1, 'a b'), 1.5, '{2}', '{"a":  1}', now(), 0.1::float8 / 3,
        '1 day -2 s', '\\x00ff', E'a\\\\.\\n', 'pg_class', '[1,2]', '{2:1}/3', '10')"""
    app(f"""{insert}; ALTER PUBLICATION search ADD TABLE "Odd ""x"."a'; b" """)
    catch_up(node)
    app(insert)
    require_equal(source, node)
    types = """SELECT string_agg(format_type(atttypid, atttypmod), '|' ORDER BY attnum) FROM pg_attribute
        WHERE attrelid = '"Odd ""x"."a''; b"'::regclass AND attnum > 2"""
    wanted = (
        "text|text[]|text|numeric(5,2)|numeric(5,2)[]|json|timestamp with time zone|double precision|interval|bytea"
    )
    same(Session(node).one(types), wanted + "|character varying(9)|text|halfvec(2)|sparsevec(3)|bit(2)")
    assert '["twice"]' in node.log()
    Session(node)("CALL qdrant_admin.resync()")
    assert 'deleted 0 rows of "Odd ""x"."a\'; b", and wrote 0' in node.log()


def test_row_filters_and_column_lists_apply(node, app):
    app("ALTER PUBLICATION search SET TABLE posts WHERE (id > 10)")
    problem_with(node, "REPLICA IDENTITY FULL")
    app(
        "ALTER PUBLICATION search SET TABLE posts (id, views) WHERE (id > 10); INSERT INTO posts (id) VALUES (0), (101)"
    )
    catch_up(node)
    same(Session(node)("SELECT min(id), max(id), max(to_jsonb(posts)::text) ~ 'body' FROM posts"), [(11, 101, False)])


@pytest.mark.parametrize(
    ("table", "migration"),
    [
        (
            "(id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE s.q PARTITION OF s.t DEFAULT",
            "ALTER TABLE s.t ADD n int DEFAULT 1",
        ),
        (
            "(id int PRIMARY KEY, g int GENERATED ALWAYS AS (id) STORED)",
            "ALTER TABLE s.t ALTER g DROP EXPRESSION; ALTER TABLE s.t RENAME g TO h",
        ),
        ("(id int PRIMARY KEY, c s.outer DEFAULT '({a})')", "ALTER TYPE s.inner RENAME VALUE 'a' TO 'b'"),
        ("(id int PRIMARY KEY, c s.outer DEFAULT '({a})')", "ALTER TYPE s.outer ADD ATTRIBUTE n int"),
        ("(id int PRIMARY KEY)", UNLOGGED_LOAD),
        ("(id int PRIMARY KEY, a text)", f"TRUNCATE s.t; {UNLOGGED_LOAD}"),
        ("(id int PRIMARY KEY)", "ALTER TABLE s.t SET SCHEMA public; DELETE FROM t; ALTER TABLE t SET SCHEMA s"),
    ],
    ids=["partitioned default", "dropped expression", "nested label", "attribute", "unlogged", "with TOAST", "moved"],
)
def test_a_change_without_a_record_is_found(source, node, app, table, migration):
    app("DROP SCHEMA IF EXISTS s CASCADE; CREATE SCHEMA s; GRANT USAGE ON SCHEMA s TO reader")
    app("CREATE TYPE s.inner AS ENUM ('a'); CREATE TYPE s.outer AS (labels s.inner[])")
    app(
        f"CREATE TABLE s.t {table}; INSERT INTO s.t VALUES (1); ALTER PUBLICATION search SET (publish_via_partition_root)"
    )
    source.admin()("ALTER PUBLICATION search ADD TABLES IN SCHEMA s")
    Session(node)("CALL qdrant_admin.resync()")
    app(migration)
    require_equal(source, node)


def test_a_filter_needs_the_full_identity_of_every_partition(node, app):
    app("""CREATE TABLE p (id int PRIMARY KEY, a text) PARTITION BY LIST (id); CREATE TABLE q PARTITION OF p DEFAULT;
        ALTER TABLE p REPLICA IDENTITY FULL; ALTER PUBLICATION search SET (publish_via_partition_root);
        ALTER PUBLICATION search ADD TABLE p WHERE (id > 10)""")
    problem_with(node, "ALTER TABLE public.q REPLICA IDENTITY FULL")


def test_own_triggers_may_write_local_columns(node, app, sql):
    sql("""ALTER TABLE posts ADD size int, ADD edits int DEFAULT 0;
        CREATE OR REPLACE FUNCTION derive() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            NEW.size := length(NEW.body); UPDATE public.posts SET edits = edits + 1 WHERE id = 100 AND NEW.id < 100; RETURN NEW; END $$;
        CREATE TRIGGER "10 First" BEFORE UPDATE ON posts FOR EACH ROW EXECUTE FUNCTION derive();
        ALTER TABLE posts ENABLE ALWAYS TRIGGER "10 First" """)
    app("UPDATE posts SET body = 'four' WHERE id = 1")
    catch_up(node)
    same(sql("SELECT size, edits FROM posts WHERE id IN (1, 100) ORDER BY id"), [(4, 0), (8, 1)])


def test_a_reader_never_misses_the_rows_whose_keys_change(source, node, app, sql):
    counts, stop = set(), threading.Event()

    def count():
        while not stop.is_set():
            counts.add(sql.one("SELECT count(*) FROM posts"))

    app("ALTER TABLE posts ALTER id TYPE uuid USING md5(id::text)::uuid")
    problem_with(node, "its keys have changed")
    with ThreadPoolExecutor() as pool, contextlib.ExitStack() as ending:
        ending.callback(stop.set)
        counter = pool.submit(count)
        Session(node)("CALL qdrant_admin.resync()")
    counter.result()
    same(counts, {100})
    require_equal(source, node)


def test_harmless_changes_need_no_resync(source, node, app):
    app("DROP SCHEMA IF EXISTS s CASCADE; CREATE SCHEMA s; GRANT USAGE ON SCHEMA s TO reader")
    app("CREATE TABLE s.staging (id int PRIMARY KEY); CREATE TABLE s.attachments (id int PRIMARY KEY)")
    source.admin()("ALTER PUBLICATION search ADD TABLES IN SCHEMA s")
    catch_up(node)
    before = resyncs(node)
    for statement in (
        "ALTER TABLE posts ADD note text",
        "VACUUM FULL posts",
        "ALTER TABLE posts ALTER body SET NOT NULL",
        "CREATE INDEX ON posts (views)",
        "GRANT USAGE ON SCHEMA s TO PUBLIC",
        "TRUNCATE posts",
        "TRUNCATE s.staging; INSERT INTO s.staging VALUES (1)",
        "ALTER TABLE s.staging ADD note text",
        "TRUNCATE s.staging",
        "INSERT INTO posts (id, body, note) VALUES (1, 'a', 'b')",
    ):
        app(statement)
        require_equal(source, node, statement)
    Session(node)("ALTER TABLE posts ADD embedding_size int GENERATED ALWAYS AS (length(body)) STORED")
    app("UPDATE posts SET body = 'four'")
    catch_up(node)
    same(Session(node).one("SELECT embedding_size FROM posts"), 4)
    same(resyncs(node), before)


def test_chunks_follow_their_posts_by_a_trigger_and_a_foreign_key_is_reported(source, node, app, sql):
    guide = (REPO / "docs/server/embedded-columns.md").read_text()
    recipe = re.search(r"(CREATE TABLE post_chunks.*?)CALL .*?;(.*?)(UPDATE posts SET body = body)", guide, re.DOTALL)
    sql(recipe[1] + recipe[2])
    problem_with(node, "post_chunks_post_id_fkey", "ENABLE ALWAYS")
    sql(
        "ALTER TABLE post_chunks DROP CONSTRAINT post_chunks_post_id_fkey; ALTER TABLE posts ENABLE ALWAYS TRIGGER split"
    )
    sql(f"BEGIN; SET LOCAL session_replication_role = replica; {recipe[3]}; COMMIT")
    for migration in ("", "ALTER TABLE posts ADD n int DEFAULT 1;"):
        app(f"{migration} DELETE FROM posts WHERE id % 7 = 0; UPDATE posts SET id = id + 101 WHERE id % 7 = 1")
        app("INSERT INTO posts VALUES (7, 'new'); UPDATE posts SET body = NULL WHERE id = 2")
        require_equal(source, node)
        same(
            sql("SELECT post_id, chunk FROM post_chunks ORDER BY 1"),
            sql("SELECT id, body FROM posts WHERE body IS NOT NULL ORDER BY 1"),
        )
    same(sql("SELECT problem FROM qdrant_admin.source_tables"), [(None,)])
    sql("DROP FUNCTION split_post CASCADE")


def test_names_that_no_poll_has_seen_leave_no_wrong_values(source, node, app):
    app("DROP TYPE IF EXISTS stage; CREATE TYPE stage AS ENUM (); ALTER TABLE posts ADD stage stage")
    for statements in (
        ["ALTER TABLE posts ADD a int; UPDATE posts SET a = 1; ALTER TABLE posts DROP a; ALTER TABLE posts ADD a int"],
        [
            "ALTER TABLE posts ADD b int; UPDATE posts SET b = 1; ALTER TABLE posts RENAME b TO c; ALTER TABLE posts ADD b int"
        ],
        [swap_names("b", "c"), "UPDATE posts SET b = 7", swap_names("b", "c")],
        ["ALTER TYPE stage ADD VALUE 'x'", "UPDATE posts SET stage = 'x'", "ALTER TYPE stage RENAME VALUE 'x' TO 'y'"],
        [
            "DROP TYPE IF EXISTS late; CREATE TYPE late AS ENUM ('x'); ALTER TABLE posts ADD d late",
            "UPDATE posts SET d = 'x'; ALTER TYPE late RENAME VALUE 'x' TO 'y'",
        ],
    ):
        catch_up(node)
        node.stop()
        for statement in statements:
            app(statement)
        node.start()
        require_equal(source, node, statements)


def test_changes_of_tables_that_are_undone_between_polls_leave_no_wrong_rows(source, node, app):
    app("""CREATE TABLE twin (LIKE posts INCLUDING ALL); CREATE TABLE p (id int PRIMARY KEY, n int NOT NULL) PARTITION BY LIST (id);
        CREATE TABLE q PARTITION OF p DEFAULT; CREATE UNIQUE INDEX other_key ON q (n); INSERT INTO p VALUES (1, 1);
        CREATE TYPE one AS (a int); ALTER TABLE p ADD c one;
        ALTER PUBLICATION search SET (publish_via_partition_root = true); ALTER PUBLICATION search ADD TABLE twin, p""")
    for schema in ("blue", "green"):
        app(f"""DROP SCHEMA IF EXISTS {schema}; CREATE SCHEMA {schema}; GRANT USAGE ON SCHEMA {schema} TO reader;
            CREATE TABLE {schema}.t (id int PRIMARY KEY); ALTER PUBLICATION search ADD TABLE {schema}.t""")
    swap = "ALTER TABLE posts RENAME TO s; ALTER TABLE twin RENAME TO posts; ALTER TABLE s RENAME TO twin"
    for statement in (
        f"{swap}; INSERT INTO posts VALUES (200); {swap}",
        f"{swap_schemas('blue', 'green')}; INSERT INTO blue.t VALUES (1); {swap_schemas('blue', 'green')}",
        "ALTER TYPE one ADD ATTRIBUTE b int; UPDATE p SET c = (1, 2); ALTER TYPE one DROP ATTRIBUTE b",
        "ALTER TABLE q REPLICA IDENTITY USING INDEX other_key; DELETE FROM q; ALTER TABLE q REPLICA IDENTITY DEFAULT",
    ):
        catch_up(node)
        app(statement)
        require_equal(source, node, statement)


def test_a_resync_rewrites_and_embeds_only_what_differs(source, node, service, app, sql):
    sql(f"ALTER TABLE posts ADD embedding vector({DIMENSIONS})")
    embed(sql, "posts")
    require_current(sql, "posts")
    attached(node)
    service.take_texts()
    places = "SELECT id, ctid::text FROM posts"
    before, stop = set(sql(places)), threading.Event()

    def keep_searching():
        while not stop.is_set():
            same(len(search(node)), 10)

    with ThreadPoolExecutor() as pool, contextlib.ExitStack() as ending:
        ending.callback(stop.set)
        searcher = pool.submit(keep_searching)
        app("ALTER TABLE posts ALTER body TYPE text USING CASE id WHEN 7 THEN 'new' ELSE body END")
        require_equal(source, node)
        require_current(sql, "posts")
    searcher.result()
    same(([row for row, _ in before - set(sql(places))], service.take_texts()), ([7], ["new"]))


@pytest.mark.parametrize(
    "migration",
    [
        "ALTER TABLE posts ADD state text DEFAULT 'live'",
        "ALTER TABLE posts ALTER id TYPE bigint; INSERT INTO posts (id) VALUES (5000000000)",
        "ALTER TABLE posts RENAME body TO text; ALTER TABLE posts RENAME v TO w; ALTER TABLE posts RENAME id TO k; ALTER TABLE posts RENAME TO notes",
        "ALTER TABLE posts ADD copy varchar(20); UPDATE posts SET copy = body; ALTER TABLE posts DROP body; ALTER TABLE posts RENAME copy TO body",
        "ALTER TABLE posts DROP CONSTRAINT posts_pkey, ADD PRIMARY KEY (views, id); ALTER TABLE posts ADD UNIQUE (id)",
        "CREATE TABLE next AS TABLE posts; ALTER TABLE next ADD PRIMARY KEY (id); DROP TABLE posts; ALTER TABLE next RENAME TO posts; ALTER PUBLICATION search ADD TABLE posts",
    ],
    ids=["default", "bigint", "renames", "new column", "new key", "new table"],
)
def test_indexes_attachments_and_embeddings_survive(source, node, service, app, sql, migration):
    sql(f"ALTER TABLE posts ADD embedding vector({DIMENSIONS}); CREATE UNIQUE INDEX ON posts (id)")
    embed(sql, "posts")
    require_current(sql, "posts")
    service.take_texts()
    app(migration)
    require_equal(source, node)
    table, text = ("notes", "text") if "notes" in migration else ("posts", "body")
    require_current(sql, table, text)
    same(service.take_texts(), [])
    same(sql("SELECT * FROM hnsw_check('posts_v') WHERE level = 'error'"), [])
    wait_until(lambda: search(node) == list(range(1, 11)), "the nearest points")


def test_other_dimensions_replace_the_vectors(source, node, app, sql):
    app("ALTER TABLE posts ALTER v TYPE vector(3) USING ARRAY[id, 0, 0]")
    require_equal(source, node)
    same(sql.one("SELECT id FROM posts ORDER BY v <-> '[5,0,0]' LIMIT 1"), 5)


def test_local_objects_in_the_way_are_named_and_kept(source, node, app, sql):
    sql("CREATE VIEW popular AS SELECT id, views FROM posts")
    app("ALTER TABLE posts DROP views")
    problem_with(node, "view public.popular depends on", "resync()")
    same(sql.one("SELECT count(views) FROM popular"), 100)
    sql("DROP VIEW popular; ALTER TABLE posts ADD mine int DEFAULT 1; CREATE TABLE own AS SELECT 1 AS id")
    app("ALTER TABLE posts ADD mine int; UPDATE posts SET body = ''")
    problem_with(node, "the column mine", "Rename or drop")
    same(sql.one("SELECT sum(mine) FROM posts"), 100)
    sql("ALTER TABLE posts DROP mine")
    app("CREATE TABLE own (id int PRIMARY KEY); ALTER PUBLICATION search ADD TABLE own")
    problem_with(node, "public.own", "Rename or drop")
    same(sql("TABLE own"), [(1,)])
    sql("DROP TABLE own")
    require_equal(source, node)


@pytest.mark.parametrize(
    "harm", ["DROP TABLE posts", "ALTER TABLE posts DROP views CASCADE", "ALTER SUBSCRIPTION vecext_source DISABLE"]
)
def test_local_harm_is_repaired(source, node, app, harm):
    Session(node)(harm)
    app("DELETE FROM posts WHERE id = 1")
    require_equal(source, node)


def test_only_the_source_writes_its_columns(node, sql):
    attached(node)
    for path, body in (("delete", {"points": [1]}), ("payload", {"points": [1], "payload": {"views": 0}})):
        answer = node.request("POST", f"/collections/posts/points/{path}?wait=true", body)
        same((answer.status, "write to the source" in answer.error), (403, True), answer)
    for statement in ("INSERT INTO posts VALUES (0)", "UPDATE posts SET body = ''", "TRUNCATE posts"):
        sql.refuses("42501", statement, "follows a source")


def test_a_copy_gives_way_to_a_migration(source, node, app, sql):
    """A local lock stops the copy into an empty table, while it has locked the source's table."""
    locks = "SELECT count(*) FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE application_name = 'vecextd resync' AND relation = 'posts'::regclass"
    app("TRUNCATE posts")
    catch_up(node)
    sql("BEGIN; LOCK posts IN SHARE MODE")
    Session(node)("SELECT qdrant_admin.ask_follower('resync')")
    wait_until(lambda: source.admin().one(locks), "the copy's lock")
    app("SET lock_timeout = '5s'; ALTER TABLE posts ALTER views TYPE bigint")
    sql("COMMIT")
    require_equal(source, node)


def test_a_resync_names_the_transaction_that_it_waits_for(source, node, app):
    pid = app.one("SELECT pg_backend_pid()")
    app("BEGIN; DELETE FROM posts WHERE id = 1")
    Session(node)("SELECT qdrant_admin.ask_follower('resync')")
    problem_with(node, f"process {pid}")
    app("ALTER TABLE posts ALTER views TYPE bigint USING -views; COMMIT")  # the snapshot comes just after this
    require_equal(source, node)


def test_a_resync_waits_until_the_migrations_are_over(source, node, app):
    before = resyncs(node)
    for turn in range(8):
        app(f"ALTER TABLE posts ADD c{turn} int DEFAULT 1")
        time.sleep(0.1)
    require_equal(source, node)
    assert 1 <= resyncs(node) - before < 4
