"""Random lives of a source: writes, migrations and kills. Whenever the writer pauses, both sides become equal.

SEED names the first seed, and SEEDS their number.
"""

import contextlib
import itertools
import os
import random
import signal
import threading
from concurrent.futures import ThreadPoolExecutor

import psycopg
from managed import require_equal, swap_names, swap_schemas
from models import DIMENSIONS, embed, require_current
from peers import wait_until
from session import Session
from tap import in_long_run, same

ROWS = 150
START = f"""
    DROP TYPE IF EXISTS mood, felt CASCADE; CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE TYPE felt AS (moods mood[]);
    ALTER TABLE posts ADD mood mood, ADD c0 int, ADD long text, ADD felt felt DEFAULT '({{glad}})';
    ALTER TABLE posts ALTER felt DROP DEFAULT;
    CREATE TABLE parted (id int PRIMARY KEY, body text, tag serial) PARTITION BY RANGE (id);
    CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (20);
    CREATE TABLE high PARTITION OF parted FOR VALUES FROM (20) TO ({ROWS});
    INSERT INTO parted SELECT n, n FROM generate_series(0, {ROWS - 1}) n;
    DROP SCHEMA IF EXISTS whole CASCADE; CREATE SCHEMA whole; GRANT USAGE ON SCHEMA whole TO reader;
    CREATE TABLE whole.narrow (id int PRIMARY KEY); CREATE TABLE whole.wide (id int PRIMARY KEY, body text);
    DROP SCHEMA IF EXISTS twin CASCADE; CREATE SCHEMA twin; GRANT USAGE ON SCHEMA twin TO reader;
    CREATE TABLE twin.narrow (id int PRIMARY KEY);
    ALTER PUBLICATION search SET (publish_via_partition_root = true); ALTER PUBLICATION search ADD TABLE parted, twin.narrow"""
NUMBERS = "SELECT attname FROM pg_attribute WHERE attrelid = 'posts'::regclass AND attname ~ '^c[0-9]'"
OTHERS = "SELECT relname FROM pg_class WHERE relname ~ '^t[0-9]+$' AND relkind = 'r'"
NAMES = itertools.count(1)


def write_once(app, draw):
    row, number = draw.randrange(ROWS), draw.randrange(1000)
    statements = [
        f"INSERT INTO posts (id, body, v) VALUES ({row}, 'text {number}', array_fill({number}, '{{8}}')) ON CONFLICT DO NOTHING",
        f"UPDATE posts SET body = 'text {number}', mood = enum_first(mood) WHERE id = {row}",
        f"UPDATE posts SET long = (SELECT string_agg(md5(n::text), E'\\t') FROM generate_series(1, {number}) n) WHERE id = {row}",
        f"UPDATE posts SET id = {draw.randrange(ROWS)} WHERE id = {row}",
        f"DELETE FROM posts WHERE id = {row}",
        f"INSERT INTO parted (id, body) VALUES ({row}, '{number}') ON CONFLICT (id) DO UPDATE SET body = excluded.body",
        *(f"UPDATE posts SET {name} = '{number}' WHERE id % 30 = {row % 30}" for (name,) in app(NUMBERS)),
        *(f"INSERT INTO {name} VALUES ({number}) ON CONFLICT DO NOTHING" for (name,) in app(OTHERS)),
    ]
    app(f"BEGIN; {'; '.join(draw.sample(statements, 2))}; {draw.choice(('COMMIT',) * 5 + ('ROLLBACK',))}")


def write(source, draw, stop, turn):
    while not stop.wait(0.02):
        with contextlib.suppress(psycopg.Error):
            app = source.app()
            app("SET lock_timeout = '300ms'")  # so that no migration loses a deadlock
            while not stop.wait(0.01):
                with turn:
                    write_once(app, draw)


def migration(app, draw):
    """Several statements commit one by one, so a poll may see each state or none."""
    new, numbers, others = next(NAMES), [name for (name,) in app(NUMBERS)], [name for (name,) in app(OTHERS)]
    unnamed = draw.choice(("narrow", "wide"))
    away, back = draw.choice((("UNLOGGED", "LOGGED"), ("SCHEMA public", "SCHEMA whole")))
    swap_tables = "ALTER TABLE narrow RENAME TO s; ALTER TABLE wide RENAME TO narrow; ALTER TABLE s RENAME TO wide"
    undo = draw.choice((f"DROP c{new}", f"RENAME c{new} TO x{new}"))
    choices = [
        [f"ALTER TABLE posts ADD c{new} int"],
        [f"ALTER TABLE posts ADD c{new} int DEFAULT 7", f"ALTER TABLE posts ALTER c{new} DROP DEFAULT"],
        [f"ALTER TABLE posts ADD c{new} int DEFAULT random() * 100"],
        [f"ALTER TABLE posts ADD x{new} int", f"UPDATE posts SET x{new} = 1", f"ALTER TABLE posts DROP x{new}"],
        [
            f"ALTER TABLE posts ADD c{new} int; UPDATE posts SET c{new} = 1; ALTER TABLE posts {undo}; ALTER TABLE posts ADD c{new} int"
        ],
        [
            f"ALTER TYPE mood ADD VALUE 'draft {new}'",
            f"UPDATE posts SET mood = 'draft {new}' WHERE id % 10 = 0; ALTER TYPE mood RENAME VALUE 'draft {new}' TO 'mood {new}'",
        ],
        [
            f"CREATE TYPE e{new} AS ENUM ('x'); ALTER TABLE parted ADD e{new} e{new}",
            f"UPDATE parted SET e{new} = 'x'; ALTER TYPE e{new} RENAME VALUE 'x' TO 'y'",
        ],
        [f"ALTER TABLE posts ALTER id TYPE {draw.choice(('int', 'bigint'))}"],
        [
            f"ALTER TYPE mood RENAME VALUE '{draw.choice(app.one('SELECT enum_range(NULL::mood)::text[]'))}' TO 'mood {new}'"
        ],
        [
            f"{swap_names('body', 'long')}; UPDATE posts SET long = 'text {new}' WHERE id % 10 = 0; {swap_names('body', 'long')}"
        ],
        ["VACUUM FULL posts"],
        [f"ALTER TABLE parted ADD p{new} int {draw.choice(('', 'DEFAULT 7'))}"],
        [
            f"ALTER TABLE posts ADD g{new} int GENERATED ALWAYS AS (7) STORED",
            "SELECT pg_sleep(0.1)",
            f"ALTER TABLE posts ALTER g{new} DROP EXPRESSION",
        ],
        [f"ALTER TYPE felt ADD ATTRIBUTE a{new} int"],
        ["ALTER TYPE felt ADD ATTRIBUTE brief int; UPDATE posts SET felt = felt; ALTER TYPE felt DROP ATTRIBUTE brief"],
        ["TRUNCATE low"],
        [f"{swap_tables}; INSERT INTO narrow VALUES (-{new}); {swap_tables}"],
        [f"{swap_schemas('whole', 'twin')}; INSERT INTO twin.narrow VALUES (-{new}); {swap_schemas('whole', 'twin')}"],
        [
            f"""CREATE UNIQUE INDEX u{new} ON low (tag); ALTER TABLE low REPLICA IDENTITY USING INDEX u{new};
            DELETE FROM low WHERE id = {new % 20}; ALTER TABLE low REPLICA IDENTITY DEFAULT"""
        ],
        [f"TRUNCATE {unnamed}", f"INSERT INTO {unnamed} VALUES ({new})"],
        [
            f"ALTER TABLE {unnamed} SET {away}; INSERT INTO {unnamed} VALUES ({new}); ALTER TABLE {unnamed} SET {back}",
        ],
        [
            "ALTER TABLE parted DETACH PARTITION low",
            "UPDATE low SET body = 'away'",
            "ALTER TABLE parted ATTACH PARTITION low FOR VALUES FROM (0) TO (20)",
        ],
        [
            "ALTER PUBLICATION search DROP TABLE posts",
            f"UPDATE posts SET views = {new}",
            "ALTER PUBLICATION search ADD TABLE posts",
        ],
        [f"ALTER TABLE posts REPLICA IDENTITY {draw.choice(('FULL', 'DEFAULT'))}"],
        [
            f"CREATE TABLE t{new} (id int PRIMARY KEY); INSERT INTO t{new} VALUES (-1)",
            f"ALTER PUBLICATION search ADD TABLE t{new}",
        ],
    ]
    for name in draw.sample(numbers, min(len(numbers), 1)):
        choices += [
            [f"ALTER TABLE posts DROP {name}"],
            [f"ALTER TABLE posts RENAME {name} TO c{new}"],
            [
                f"ALTER TABLE posts ALTER {name} DROP DEFAULT, ALTER {name} TYPE {draw.choice(('int', 'bigint', 'text'))} USING {name}::int + 1"
            ],
            [f"ALTER TABLE posts DROP {name}", f"ALTER TABLE posts ADD {name} int"],
        ]
    for name in draw.sample(others, min(len(others), 1)):
        choices += [[f"ALTER TABLE {name} RENAME TO t{new}"], [f"TRUNCATE {name}"]]
    return draw.choice(choices)


def migrate(source, draw):
    app = source.app()
    app("SET search_path = public, whole, extensions")
    statements = migration(app, draw)
    for statement in statements:
        app(statement)
    return statements


def takes_sessions(node):
    with contextlib.suppress(psycopg.OperationalError), psycopg.connect(node.conninfo):
        return True
    return False


def crash_own_server(node):
    """/readyz may not have noticed the crash yet."""
    os.kill(server := node.postgres_pid(), signal.SIGQUIT)
    wait_until(lambda: node.postgres_pid() not in (None, server) and takes_sessions(node), "a new PostgreSQL")
    node.wait_ready()


def try_to_catch_up(node):
    """A resync may wait for a request."""
    with contextlib.suppress(psycopg.errors.SystemError):
        Session(node)("CALL qdrant_admin.wait_for_source('5 s')")


def disturb(source, node, draw):
    senders = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'reader'"
    event = draw.choice(("node", "own server", "source", "sessions", "slot", "failover", "absence", "restore"))
    if event in ("node", "absence"):
        node.kill()
        for _ in range(3 * (event == "absence")):
            migrate(source, draw)
        node.start()
    elif event == "own server":
        crash_own_server(node)
    elif event == "source":
        source.crash()
        source.start()
    elif event == "restore":
        source.restore_disk("UPDATE posts SET body = 'lost' WHERE id % 10 = 0", lambda: try_to_catch_up(node))
    elif event == "sessions":
        source.admin()(senders)
    elif event == "slot":
        with contextlib.suppress(psycopg.Error):  # the subscription or a resync may be quicker
            source.admin()(
                f"{senders}; SELECT pg_sleep(0.02); SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
            )
    else:
        source.fail_over("UPDATE posts SET body = 'lost' WHERE id % 10 = 0")
    return event


def compare(source, node, story):
    try:
        require_equal(source, node, str(story))
    except psycopg.errors.SystemError as error:  # a TRUNCATE can fall into a gap of the stream
        assert "a resync would delete" in str(error) and " of public.t" in str(error), f"{story}: {error}"
        Session(node)("CALL qdrant_admin.resync()")
        require_equal(source, node, str(story))


def pytest_generate_tests(metafunc):
    first, count = (
        int(os.environ.get("SEED", "1")),
        os.environ.get("SEEDS") or (100 if in_long_run("more seeds") else 3),
    )
    metafunc.parametrize("seed", range(first, first + int(count)))


def test_both_sides_end_equal(source, node, app, sql, seed):
    draw, stop, turn, story = random.Random(seed), threading.Event(), threading.Lock(), [seed]
    sql(f"ALTER TABLE posts ADD embedding vector({DIMENSIONS})")
    embed(sql, "posts")
    app(START)
    source.admin()("ALTER PUBLICATION search ADD TABLES IN SCHEMA whole")
    with ThreadPoolExecutor() as pool, contextlib.ExitStack() as ending:
        ending.callback(stop.set)
        writer = pool.submit(write, source, random.Random(f"{seed} writer"), stop, turn)
        for _ in range(8):
            story.append(disturb(source, node, draw) if draw.random() < 0.25 else migrate(source, draw))
            stop.wait(draw.choice((0, 0.1, 0.1, 0.7)))
            if draw.random() < 0.5:  # a later resync would hide a change that was missed
                with turn:
                    compare(source, node, story)
    writer.result()
    compare(source, node, story)
    sql = Session(node)
    require_current(sql, "posts")
    same(sql("SELECT * FROM hnsw_check('posts_v') WHERE level = 'error'"), [])
    same(len(source.slots()), 1)
