"""No COMMIT loses another's change or is torn, on one node and on three peers.

SEED names the first seed of the random case, and SEEDS their number.
"""

import base64
import contextlib
import functools
import hmac
import http.server
import itertools
import json
import os
import random
import subprocess
import threading
import time
import urllib.parse
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import psycopg
import pytest
from peers import wait_until
from psycopg.types.json import Jsonb
from session import COLUMNS, DOT, EVERY_KIND, ROWS, Session, application
from tap import in_long_run, same

BANKS = {"east": {"shard_number": 3}, "west": {"shard_number": 2, "replication_factor": 3}}  # each peer has all of west
ACCOUNTS = [(bank, point) for bank in BANKS for point in range(6)]
SCHEMAS = ("qdrant", "banks")  # of the views, and of foreign tables
WAYS = (*SCHEMAS, "again")  # the last has an ordinary role's foreign server, for the node or the next peer
NEAREST = "ORDER BY vector <#> '[1,0,0,0]' LIMIT 1"
LEVELS = ("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")
TABLES = [f"{schema}.{bank}" for schema in SCHEMAS for bank in BANKS]
ADD = "UPDATE {} SET payload = payload || jsonb_build_object('n', payload['n']::int + 1) WHERE id IN ({})"


@pytest.fixture(scope="module", params=["node", "peers"])
def servers(request):
    servers = request.getfixturevalue("peers") if request.param == "peers" else [request.getfixturevalue("node")]
    for bank, config in BANKS.items():
        Session(servers[0]).create(bank, **config)
    tables = "IMPORT FOREIGN SCHEMA qdrant LIMIT TO (east, west) FROM SERVER vecextd INTO banks"
    for server, following in zip(servers, [*servers[1:], servers[0]], strict=True):
        Session(server)(f"CREATE SCHEMA banks; {tables}")
        import_from(Session(server), "again", following, "secret")
        Session(server)("CREATE ROLE ungranted; ALTER SERVER again OWNER TO ungranted")
    return servers


@pytest.fixture(scope="module")
def asides(node, peers):
    """Statements by which a transaction of the node can use a cluster too."""
    Session(peers[0]).create("log")
    import_from(Session(node), "afar", peers[0], "secret", "log")
    return "", "SELECT FROM afar.log WHERE id = 0", "INSERT INTO afar.log (id) VALUES (1)"


@pytest.fixture
def pair(servers):
    open_accounts(servers[0])
    sessions = Session(servers[0]), Session(servers[-1])
    yield sessions
    for session in sessions:
        session.connection.close()


def open_accounts(server, with_vectors=False):
    for bank in BANKS:
        ids = [point for own, point in ACCOUNTS if own == bank]
        points = [{"id": i, "vector": [i + 1, 0, 0, 0] if with_vectors else {}, "payload": {"n": 0}} for i in ids]
        server.post(f"/collections/{bank}/points/delete?wait=true", {"filter": {}})
        server.put(f"/collections/{bank}/points?wait=true", {"points": points})


def book(sql, draw, schemas, level, account, token, amount):
    """Adds the amount and the token in one of the ways that are safe in a table. Each statement draws a schema."""
    schema, (bank, point) = draw.choice(schemas), account
    table, source = f"{schema}.{bank}", f"{draw.choice(schemas)}.{bank}"
    locks = level == "READ COMMITTED"
    if draw.random() < 0.3:
        change = f"jsonb_build_object('n', payload['n']::int + {amount}, '{token}', {amount})"
        same(sql(f"UPDATE {table} SET payload = payload || {change} WHERE id = {point}"), 1)
        return
    where = draw.choice((f"id = {point}", f"id::text = '{point}'"))
    if not locks and draw.random() < 0.3:  # the shards aggregate this, so the session never sees the point
        n = sql.one(f"SELECT max(payload['n']::int) FROM {source} WHERE id > {point - 1} AND id < {point + 1}")
        same(
            sql(
                f"UPDATE {table} SET payload = payload || %s WHERE id = {point}",
                Jsonb({"n": n + amount, token: amount}),
            ),
            1,
        )
        return
    payload = sql.one(f"SELECT payload FROM {source} WHERE {where} {'FOR UPDATE' * locks}")
    saves = (
        f"UPDATE {table} SET payload = %s WHERE id = {point}",
        f"INSERT INTO {table} (id, payload) VALUES ({point}, %s)",
    )
    same(sql(draw.choice(saves), Jsonb(payload | {"n": payload["n"] + amount, token: amount})), 1)


def transfer_by_sql(server, draw, tokens):
    """Yields the bookings that were committed."""
    sql = Session(server)
    sql("SET deadlock_timeout = 100")
    for token in tokens:
        schemas = draw.choice((["qdrant"], ["banks"], ["banks", "again"]))
        level, amount = draw.choice(LEVELS), draw.randrange(1, 100)
        amounts = draw.choice(([0], [amount, -amount], [amount, amount, -2 * amount]))
        bookings = [(account, token, amounts[i]) for i, account in enumerate(draw.sample(ACCOUNTS, len(amounts)))]
        try:
            sql(f"BEGIN ISOLATION LEVEL {level}")
            for booking in bookings:
                book(sql, draw, schemas, level, *booking)
            sql("COMMIT")
            yield from bookings
        except (psycopg.errors.SerializationFailure, psycopg.errors.DeadlockDetected):
            sql("ROLLBACK")


def mark_by_api(server, draw, tokens):
    for token in tokens:
        bank, point = draw.choice(ACCOUNTS)
        selection = draw.choice(({"points": [point]}, {"filter": {"must": [{"has_id": [point]}]}}))
        server.post(f"/collections/{bank}/points/payload?wait=true", {"payload": {token: 0}} | selection)
        yield (bank, point), token, 0


@pytest.fixture(scope="module")
def seeds():
    first = int(os.environ.get("SEED", "1"))
    return range(first, first + int(os.environ.get("SEEDS", "20" if in_long_run("more seeds") else "1")))


def test_random_transactions_are_whole_and_lose_nothing(servers, seeds):
    for seed in seeds:
        open_accounts(servers[0])
        clients = [
            client(servers[i % len(servers)], random.Random(f"{seed} {i}"), [f"t{i}_{turn}" for turn in range(15)])
            for i, client in enumerate([transfer_by_sql] * 4 + [mark_by_api])
        ]
        with ThreadPoolExecutor(len(clients)) as pool:
            bookings = [booking for committed in pool.map(list, clients) for booking in committed]
        assert any(amount for _, _, amount in bookings), f"seed {seed}: no transfer was committed"
        for bank, point in ACCOUNTS:
            wanted = {token: amount for account, token, amount in bookings if account == (bank, point)}
            stored = servers[-1].get(f"/collections/{bank}/points/{point}")["payload"]
            same(stored, wanted | {"n": sum(wanted.values())}, f"seed {seed}, point {point} of {bank}")


def rewrite_points(sql, draw, stop):
    """Updates points to what they are, or deletes them and inserts them again."""
    while not stop.is_set():
        table, point = f"{draw.choice(('qdrant', *SCHEMAS))}.east", draw.randrange(6)
        try:
            sql("BEGIN")
            if draw.random() < 0.3:
                sql(f"UPDATE {table} SET payload = payload WHERE id = {point}")
            else:
                for (payload,) in sql(f"DELETE FROM {table} WHERE id = {point} RETURNING payload"):
                    sql(f"INSERT INTO {table} (id, payload) VALUES ({point}, %s)", Jsonb(payload))
            stop.wait(draw.random() / 50)
            sql("COMMIT")
        except psycopg.errors.SerializationFailure:
            sql("ROLLBACK")


def api_steps(draw):
    """Yields operations on all accounts of a bank, each with the payload that it leaves."""
    ids, zero, low = list(range(6)), {"key": "n", "match": {"value": 0}}, {"key": "n", "range": {"lt": 1}}
    selections = [{"points": ids}] + [
        {"filter": {"must": must}} for must in ([], [{"has_id": ids}], [zero], [zero, low])
    ]
    for turn in range(3):
        payload = {"n": 0, "turn": turn}
        points = [{"id": i, "vector": {}, "payload": payload} for i in ids]
        changes = [
            {kind: {"payload": payload} | draw.choice(selections)} for kind in ("set_payload", "overwrite_payload")
        ]
        yield draw.choice([*changes, {"upsert": {"points": points, "update_mode": "update_only"}}]), payload
    yield {"delete": draw.choice(selections)}, None


def test_random_updates_reach_the_points_that_transactions_keep_rewriting(servers, pair, seeds):
    path = "/collections/east"
    servers[0].put(f"{path}/index?wait=true", {"field_name": "n", "field_schema": "integer"})
    for seed in seeds:
        open_accounts(servers[0])
        stop = threading.Event()
        with ThreadPoolExecutor() as pool, contextlib.ExitStack() as ending:
            ending.callback(stop.set)
            writers = [
                pool.submit(rewrite_points, sql, random.Random(f"{seed} {i}"), stop) for i, sql in enumerate(pair)
            ]
            for operation, payload in api_steps(random.Random(seed)):
                servers[0].post(f"{path}/points/batch?wait=true", {"operations": [operation]})
                stored = [point["payload"] for point in servers[0].post(f"{path}/points/scroll", {})["points"]]
                same(stored, [payload] * 6 if payload else [], f"seed {seed}, {operation}")
        for writer in writers:
            writer.result()
    servers[0].delete(f"{path}/index/n?wait=true")


def test_for_update_locks_the_points_of_several_shards(node):
    holder, other, last = Session(node), Session(node), "SELECT id::text FROM qdrant.locked ORDER BY id"
    holder.create("locked", shard_number=3)
    holder(upsert_points("qdrant.locked", range(6), 0))
    holder("PREPARE take AS SELECT FROM qdrant.locked WHERE id = 2 FOR UPDATE; EXECUTE take")
    for take in (
        "EXECUTE take",
        "SELECT EXISTS (SELECT FROM qdrant.locked WHERE id = 2 FOR SHARE)",
        "WITH taken AS (SELECT id FROM qdrant.locked l WHERE id::text = '2' FOR NO KEY UPDATE OF l) TABLE taken",
    ):
        holder(f"BEGIN; {take}")
        same([point for (point,) in other(f"{last} FOR UPDATE SKIP LOCKED")], list("01345"), take)
        other.refuses("55P03", "SELECT FROM qdrant.locked WHERE id = 2 FOR UPDATE NOWAIT")
        holder("COMMIT")
    same(holder(f"SELECT id::text FROM qdrant.locked {NEAREST} FOR UPDATE"), [("5",)])


def test_a_reader_gains_no_locks_by_a_union_of_views(node):
    reader, other = Session(node), Session(node)
    reader.create("shown")
    reader(upsert_points("qdrant.shown", range(3), 0))
    reader("CREATE ROLE onlooker; GRANT USAGE ON SCHEMA qdrant TO onlooker; GRANT SELECT ON qdrant.shown TO onlooker")
    reader("SET ROLE onlooker; CREATE TEMP VIEW shown AS TABLE qdrant.shown")
    reader("CREATE TEMP TABLE copied AS TABLE shown")
    sources = ("qdrant.shown", "shown", "(TABLE qdrant.shown) s", "copied")
    for branches in itertools.product(sources, repeat=2):
        union = " UNION ALL ".join(f"SELECT payload FROM {source}" for source in branches)
        reader(f"BEGIN; CREATE TEMP VIEW twice AS SELECT to_jsonb(read_only_points) FROM ({union}) read_only_points")
        same(reader("TABLE twice FOR UPDATE"), [({"payload": {"n": 0}},)] * 6, union)
        same(len(other("SELECT id::text FROM qdrant.shown FOR UPDATE SKIP LOCKED")), 3, union)
        reader("ROLLBACK")


def test_random_locking_statements_do_the_same_on_one_shard_and_on_several(node, seeds):
    """A rival makes each statement wait and check its rows again. Then its rows and its locks are compared."""
    sql, rival = Session(node), Session(node)
    sql("CREATE TABLE picks (id point_id, n int)")
    for name, shards in (("marked_1", 1), ("marked_3", 3)):
        sql.create(name, shard_number=shards)
        sql(
            f"CREATE FUNCTION {name}_point(wanted bigint) RETURNS SETOF qdrant.{name} STABLE LANGUAGE sql"
            f" AS 'SELECT * FROM qdrant.{name} WHERE id = wanted FOR UPDATE'"
        )
    rows = "SELECT q.id::text, payload FROM qdrant.{0} q"
    statements = (
        f"{rows} JOIN picks USING (id) FOR UPDATE",
        f"{rows} WHERE id IN (SELECT id FROM picks) FOR SHARE",
        f"{rows} WHERE payload['n'] = '0' {NEAREST} FOR UPDATE",
        f"{rows} ORDER BY q.id LIMIT 2 FOR UPDATE SKIP LOCKED",
        f"{rows} JOIN picks ON payload['n']::int = picks.n FOR UPDATE OF picks",
        f"{rows} JOIN picks ON payload['n']::int = picks.n FOR NO KEY UPDATE",
        "SELECT q.id::text, payload FROM picks LEFT JOIN qdrant.{0} q USING (id) FOR UPDATE OF picks",
        "UPDATE picks SET n = n + 1 FROM qdrant.{0} q WHERE q.id = picks.id RETURNING q.id::text, payload",
        "SELECT id::text, payload FROM {0}_point({1})",
        f"{rows} {NEAREST} FOR UPDATE SKIP LOCKED",
        f"{rows} WHERE id = NULL FOR UPDATE",
        "SELECT q.id::text, payload FROM picks LEFT JOIN qdrant.{0} q ON false FOR UPDATE OF picks",
        "UPDATE picks SET n = 1 FROM qdrant.{0} q WHERE q.id = picks.id AND false RETURNING payload",
        "SELECT q.id::text, to_jsonb(q) - 'version' FROM qdrant.{0} q JOIN picks USING (id) FOR UPDATE",
    )
    changes = (ADD.format("qdrant.{0}", "{1}, 7"), "DELETE FROM qdrant.{0} WHERE id = {1}", "UPDATE picks SET n = 0")

    def outcome(name, statement, change, picked):
        sql(f"{upsert_points(f'qdrant.{name}', range(8), 0)}; DELETE FROM picks")
        sql(f"INSERT INTO picks SELECT i::point_id, 0 FROM unnest(ARRAY{picked}) i")
        sql(f"EXPLAIN VERBOSE {statement.format(name, picked[0])}")
        rival(f"BEGIN; {change.format(name, picked[0])}")
        sql("BEGIN")
        waiting = pool.submit(sql, statement.format(name, picked[0]))
        while not (waiting.done() or rival("SELECT FROM pg_locks WHERE NOT granted")):
            pass
        rival("COMMIT")
        found = sorted(map(str, waiting.result()))
        free = sorted(rival(f"SELECT id::text FROM qdrant.{name} FOR UPDATE SKIP LOCKED"))
        sql("ROLLBACK")
        return found, free

    with ThreadPoolExecutor() as pool:
        for seed, statement in itertools.product(seeds, statements):
            draw = random.Random(f"{seed} {statement}")
            case = statement, draw.choice(changes), draw.sample(range(8), 2)
            same(outcome("marked_3", *case), outcome("marked_1", *case), f"seed {seed}: {case}")


def test_a_version_never_repeats(servers, pair):
    sql, draw, versions = pair[0], random.Random(1), []
    for turn in range(40):
        is_new = draw.random() < 0.3
        if is_new:
            sql(f"DELETE FROM {draw.choice(SCHEMAS)}.east WHERE id = 1")
        if schema := draw.choice((*SCHEMAS, None)):
            insert = f"""INSERT INTO {schema}.east (id, payload) VALUES (1, '{{"n": {100 * turn + 1}}}')"""
            sql(insert if is_new or turn % 2 else ADD.format(f"{schema}.east", 1))
        else:
            point = {"id": 1, "vector": {}, "payload": {"n": 100 * turn + 1}}
            servers[0].put("/collections/east/points?wait=true", {"points": [point]})
        version = sql.one("SELECT version FROM qdrant.east WHERE id = 1")
        assert version not in versions and (is_new or [version] > versions[-1:]), f"{version} follows {versions}"
        versions.append(version)


@pytest.mark.parametrize("level", LEVELS[1:])
def test_a_write_fails_if_its_point_has_changed_since_the_first_read(servers, pair, level):
    sql, other = pair
    for table in TABLES:
        open_accounts(servers[0], with_vectors=True)
        insert = f"INSERT INTO {table} (id) VALUES ({{}})".format
        for read, rival, write in (
            (f"FROM {{}} WHERE id > 3 AND payload['n'] = '1' {NEAREST}", ADD.format(table, 4), ADD.format(table, 4)),
            (
                "1; SAVEPOINT r; SET TRANSACTION READ ONLY; TABLE {}; RELEASE r",
                ADD.format(table, 4),
                ADD.format(table, 4),
            ),
            ("payload FROM {}", ADD.format(table, 1), ADD.format(table, 1)),
            ("max(payload['n']::int) FROM {} WHERE id = 1", ADD.format(table, 1), insert(1)),
            ("payload FROM {}", ADD.format(table, 1), f"DELETE FROM {table} WHERE payload ? 'n'"),
            ("payload FROM {}", f"DELETE FROM {table} WHERE id = 2", ADD.format(table, 2)),
            ("payload FROM {} WHERE id = 7", insert(7), insert(7)),
            ("sum(payload['n']::int) FROM {}", ADD.format(table, 1), ADD.format(table, 1)),
            ("DISTINCT payload['n'] FROM {} WHERE payload['n'] = '1'", ADD.format(table, 5), ADD.format(table, 5)),
            ("FROM {} WHERE payload['n'] = '1'", ADD.format(table, 0), ADD.format(table, 0)),
            ("count(*) FROM {}", insert(9), insert(9)),
            (f"1; DELETE FROM {table} WHERE payload ? 'n'", ADD.format(table, 0), ADD.format(table, 0)),
            (
                f"1; {insert(1)} ON CONFLICT DO NOTHING".replace(table, "banks" + table[-5:]),
                ADD.format(table, 1),
                insert(1),
            ),
        ):
            sql(f"BEGIN ISOLATION LEVEL {level}; SAVEPOINT s; SELECT {read.format(table)}; ROLLBACK TO s")
            other(rival)
            sql.refuses("40001", f"{write}; COMMIT")
            sql("ROLLBACK")
        sql(f"BEGIN ISOLATION LEVEL {level}; SELECT FROM {table} WHERE id IN (3, 8)")
        other(ADD.format(table, 4))
        sql(f"{ADD.format(table, 3)}; {insert(8)}; COMMIT")
        same(other(f"SELECT payload FROM {table} WHERE id IN (3, 8) ORDER BY id"), [({"n": 1},), ({},)])


CROWD = 700  # more than the first page of a scan


def random_read(draw, table):
    """Returns the statement, and the ids that it names."""
    ids = draw.choice((None, None, None, [1], [1, 2, CROWD]))
    conditions = ("true", "id > 1", "payload['n'] = '0'", "payload['n'] = '1'", "md5(payload->>'n') <> ''")
    where = f"id IN ({str(ids)[1:-1]})" if ids else draw.choice(conditions)
    if draw.random() < 0.3:
        outputs, ending = draw.choice(("count(*)", "sum(payload['n']::int)", "DISTINCT payload['n']")), "ORDER BY 1"
    else:
        endings = ("ORDER BY id", "ORDER BY id LIMIT 1", "ORDER BY payload['n'] DESC, id LIMIT 2", NEAREST)
        outputs, ending = "id, payload", draw.choice(endings)
    return f"SELECT {outputs} FROM {table} WHERE {where} {ending}", ids


def upsert_points(table, ids, n):
    rows = f"i, jsonb_build_object('n', {n}), ARRAY[i + 1, 0, 0, 0]::vector FROM unnest(ARRAY{list(ids)}) i"
    return f"INSERT INTO {table} (id, payload, vector) SELECT {rows}"


def test_a_random_write_fails_only_if_its_own_point_has_changed(servers, pair, seeds):
    """The rival writes before or after the reads, perhaps in savepoints. It always commits after them."""
    (sql, other), third, points = pair, Session(servers[0]), (1, 2, 350, CROWD - 1, CROWD)
    third("CREATE TEMPORARY TABLE noise ()")
    for bank in BANKS:
        third(upsert_points(f"banks.{bank}", range(CROWD), 0))
    for seed, turn in itertools.product(seeds, range(40)):
        draw = random.Random(f"{seed} {turn}")
        table = f"{draw.choice(WAYS)}.{draw.choice(list(BANKS))}"
        level, written = draw.choice(LEVELS[1:]), draw.choice(points)
        changed = draw.choice((range(CROWD), draw.sample(points, 1), draw.sample(points, 3)))
        reads = [random_read(draw, draw.choice(WAYS) + table[-5:]) for _ in range(draw.randrange(1, 4))]
        savepoints = "SAVEPOINT s; CREATE TEMPORARY TABLE scratch (); DROP TABLE scratch; " * draw.choice((0, 1, 70))
        steps = [
            (other, f"BEGIN; {savepoints}{upsert_points(draw.choice(SCHEMAS) + table[-5:], changed, 1)}"),
            (sql, f"BEGIN ISOLATION LEVEL {level}; " + "; ".join(read for read, _ in reads)),
        ]
        for session, statement in draw.sample(steps, 2):
            session(statement)
            third("INSERT INTO noise DEFAULT VALUES")  # later snapshots then list the rival as running
        other("COMMIT")
        story = f"seed {seed}, turn {turn}: {level}, {reads}, {changed} changed, {written} of {table} written"
        was_covered = any(not ids or written in ids for _, ids in reads)
        adds = written < CROWD and draw.random() < 0.5
        try:
            sql(f"{ADD.format(table, written) if adds else upsert_points(table, [written], 2)}; COMMIT")
            assert not (written in changed and was_covered), f"{story}: it commits"
        except psycopg.errors.SerializationFailure:
            sql("ROLLBACK")
            assert written in changed or level == "SERIALIZABLE", f"{story}: it fails"
        bank = "banks" + table[-5:]
        third(f"{upsert_points(bank, range(CROWD), 0)}; DELETE FROM {bank} WHERE id = {CROWD}")
    third.connection.close()


def test_random_scans_guard_the_points_of_their_shard_keys(peers, seeds):
    """Each key has the same ids. A rival may create its key after the scans."""
    sql, other, table = Session(peers[0]), Session(peers[-1]), "qdrant_remote.rented"
    sql.create("rented", sharding_method="custom")
    for key in (1, 2):
        peers[0].put("/collections/rented/shards", {"shard_key": key})
    import_from(sql, "tenants", peers[1], "secret", "rented")
    upsert = f"INSERT INTO {table} (id, shard_key, payload) VALUES ({{0}}, '{{1}}', jsonb_build_object('n', {{2}}))"
    update = f"UPDATE {table} SET payload = jsonb_build_object('n', {{2}}) WHERE id = {{0}} AND shard_key = '{{1}}'"
    delete = f"DELETE FROM {table} WHERE id = {{0}} AND shard_key = '{{1}}'"
    scans = {
        "shard_key = '1'": {1},
        "shard_key = '2' AND payload ? 'x'": {2},
        "shard_key = '1' OR payload ? 'x'": {1, 2},
    }
    for turn, (seed, step) in enumerate(itertools.product(seeds, range(40)), 3):
        draw = random.Random(f"{seed} {step}")
        other(";".join(upsert.format(*point, 0) for point in itertools.product((1, 2), repeat=2)))
        conditions, ids = draw.sample(sorted(scans), draw.randrange(1, 3)), draw.choice(("true", "id IN (1, 2)"))
        changed, written = ((draw.choice((1, 1, 2)), draw.choice((1, 2))) for _ in range(2))
        sql("BEGIN ISOLATION LEVEL REPEATABLE READ")
        for condition in conditions:
            source = draw.choice((table, "tenants.rented"))
            sql(f"SELECT {draw.choice(('id', 'count(*)'))} FROM {source} WHERE ({condition}) AND {ids}")
        if is_new := step < 3:
            changed = written = (1, turn)
            peers[0].put("/collections/rented/shards", {"shard_key": turn})
        other((upsert if is_new or ids == "true" else draw.choice((upsert, delete))).format(*changed, turn))
        write = draw.choice((upsert, update, delete)).format(*written, -turn) + "; COMMIT"
        if changed == written and (is_new or any(written[1] in scans[each] for each in conditions)):
            sql.refuses("40001", write)
            sql("ROLLBACK")
        else:
            sql(write)


def test_serializable_checks_each_pass_of_a_scan_and_reads_after_read_only(pair):
    (sql, other), begin = pair, "BEGIN ISOLATION LEVEL SERIALIZABLE"
    points = "SELECT (SELECT payload FROM banks.east WHERE id = i) FROM generate_series(1, 2) i"
    sql(f"{begin}; DECLARE points CURSOR FOR {points}; FETCH points")
    other(ADD.format("banks.east", "1, 2"))
    sql.refuses("40001", "FETCH points; COMMIT")
    sql(f"{begin}; {ADD.format('banks.west', 1)}; SET TRANSACTION READ ONLY; TABLE banks.east")
    other(f"{begin}; TABLE banks.west; {ADD.format('banks.east', 1)}; COMMIT")
    sql.refuses("40001", "COMMIT")


def test_a_late_read_only_hides_no_skew_with_an_own_table(servers, pair):
    (late, writer), begin = (Session(servers[0]), pair[0]), "BEGIN ISOLATION LEVEL SERIALIZABLE"
    late("CREATE TABLE banks.flag AS SELECT 0 AS n")
    for read, written in itertools.product(SCHEMAS, repeat=2):
        late(f"{begin}; TABLE banks.flag")
        writer(f"{begin}; UPDATE banks.flag SET n = 1; SET TRANSACTION READ ONLY; TABLE {read}.east; COMMIT")
        late.refuses("40001", f"{ADD.format(f'{written}.east', 1)}; COMMIT")
        late("ROLLBACK")


def test_a_read_only_transaction_may_fill_temporary_tables(pair):
    sql = pair[0]
    sql("CREATE TEMP TABLE counts (n int)")
    for level, table in itertools.product(LEVELS, TABLES):
        loop = f"FOR i IN 1..2 LOOP INSERT INTO counts SELECT count(*) FROM {table}; END LOOP"
        sql(f"BEGIN ISOLATION LEVEL {level} READ ONLY; DO 'BEGIN {loop}; END'; COMMIT")
    same(sql("SELECT DISTINCT n FROM counts"), [(6,)])


def test_only_serializable_refuses_write_skew(pair):
    for table in TABLES:
        insert = f"INSERT INTO {table} (id) SELECT 100 + 2 * count(*) + {{}} FROM {table}"
        for step in (f"SELECT payload FROM {table} WHERE id IN (0, 1); {ADD.format(table, '{}')}", insert):
            for level in LEVELS[1:]:
                for own, sql in enumerate(pair):
                    sql(f"BEGIN ISOLATION LEVEL {level}; {step.format(own)}")
                pair[0]("COMMIT")
                if level == "SERIALIZABLE":
                    pair[1].refuses("40001", "COMMIT")
                else:
                    pair[1]("COMMIT")


READS = ("read", "search", "undone read", "undone search")


def serial_steps(draw, own, banks):
    """Reads, and then writes of points that no rival writes, so that nobody waits. A write's value is its name."""
    reads = [(draw.choice(banks), draw.choice((None, draw.sample(range(9), 2)))) for _ in range(draw.randrange(3))]
    written = draw.sample([(bank, point) for bank in banks for point in (own, own + 6)], draw.randrange(1, 3))
    if len(reads) > 1 and draw.random() < 0.5:
        written = []
    return [(draw.choice(READS), *read) for read in reads] + [("write", *account) for account in written]


def run_serial_step(sql, schemas, step, value):
    """`schemas` has that of the reads, and that of the writes."""
    kind, bank, points = step
    schema = schemas[kind == "write"].replace("qdrant", "banks" if bank == "own" else "qdrant")
    if kind == "write":
        row = f"{points}, %s, '[{points + 1},0,0,0]'"
        return sql(f"INSERT INTO {schema}.{bank} (id, payload, vector) VALUES ({row})", Jsonb({"n": value}))
    where = "id IN ({}, {})".format(*points) if points else "true"
    order = "ORDER BY vector <#> '[1,0,0,0]' LIMIT 9" * kind.endswith("search")
    if is_undone := kind.startswith("undone"):
        sql("SAVEPOINT reading")
    rows = sql(f"SELECT id::text::int, payload['n']::int FROM {schema}.{bank} WHERE {where} {order}")
    if is_undone:
        sql("ROLLBACK TO reading")
    return dict(rows)


def explains(order, stored, steps, results):
    """Whether the transactions would read the same, one after the other."""
    state = {bank: dict(points) for bank, points in stored.items()}
    for own in order:
        for (kind, bank, points), result in zip(steps[own], results[own], strict=True):
            if kind == "write":
                state[bank][points] = own + 1
            elif result != {point: n for point, n in state[bank].items() if not points or point in points}:
                return False
    return True


def interleave(draw, sessions, schemas, steps, racing=0.4):
    """Returns what each committed transaction has read. Some commit at the same moment."""
    results, turns = {own: [] for own in steps}, [own for own in steps for _ in range(len(steps[own]) + 1)]

    def take_turn(own):
        try:
            if len(results[own]) == len(steps[own]):
                sessions[own]("COMMIT")
            else:
                results[own].append(
                    run_serial_step(sessions[own], schemas[own], steps[own][len(results[own])], own + 1)
                )
        except psycopg.errors.SerializationFailure:
            sessions[own]("ROLLBACK")
            del results[own]

    for sql in sessions:
        sql("BEGIN ISOLATION LEVEL SERIALIZABLE")
    draw.shuffle(turns)
    late = {own for own in steps if draw.random() < racing}
    for own in turns:
        if own in results and not (own in late and len(results[own]) == len(steps[own])):
            take_turn(own)
    with ThreadPoolExecutor() as pool:
        list(pool.map(take_turn, late & results.keys()))
    return results


def test_random_serializable_transactions_have_an_order(servers, seeds):
    sessions = [Session(servers[own % len(servers)]) for own in range(3)]
    for seed, turn in itertools.product(seeds, range(15)):
        draw = random.Random(f"{seed} {turn}")
        open_accounts(servers[0], with_vectors=True)
        banks = draw.sample(list(BANKS), draw.randrange(1, 3))
        schemas = [draw.choice((*zip(WAYS, WAYS, strict=True), SCHEMAS, SCHEMAS, SCHEMAS[::-1])) for _ in sessions]
        steps = {own: serial_steps(draw, own, banks) for own in range(len(sessions))}
        results = interleave(draw, sessions, schemas, steps)
        case = f"seed {seed}, turn {turn}: {schemas} ran {steps}, and committed {results}"
        stored = {bank: dict.fromkeys(range(6), 0) for bank in BANKS}
        assert results, case
        assert any(explains(order, stored, steps, results) for order in itertools.permutations(results)), case


@pytest.mark.parametrize("servers", ["node"], indirect=True)
def test_random_serializable_transactions_of_two_databases_have_an_order(servers, seeds):
    """The node writes for the other database. There, only transactions that write are checked against views."""
    sessions = [application(servers[0], "outside", f"url '{servers[0].url}'"), Session(servers[0]), Session(servers[0])]
    import_from(sessions[0], "banks", servers[0], "secret")
    for seed, turn in itertools.product(seeds, range(30)):
        draw = random.Random(f"{seed} {turn}")
        open_accounts(servers[0], with_vectors=True)
        schemas = [["banks"] * 2, *([draw.choice(WAYS)] * 2 for _ in sessions[1:])]
        steps = {own: serial_steps(draw, own, list(BANKS)) for own in range(len(sessions))}
        steps[0].append(("write", draw.choice(list(BANKS)), 0))
        results = interleave(draw, sessions, schemas, steps)
        case = f"seed {seed}, turn {turn}: {schemas} ran {steps}, and committed {results}"
        stored = {bank: dict.fromkeys(range(6), 0) for bank in BANKS}
        assert any(explains(order, stored, steps, results) for order in itertools.permutations(results)), case


def test_reads_through_a_view_guard_writes_through_foreign_tables(servers, pair):
    reads = ("TABLE qdrant.{}", "SELECT FROM qdrant.{} WHERE id = 7", f"SELECT FROM qdrant.{{}} {NEAREST}")
    for read, undo in itertools.product(reads, ("", "ROLLBACK TO s")):
        open_accounts(servers[0], with_vectors=True)
        for sql, (own, other) in zip(pair, itertools.permutations(BANKS), strict=True):
            sql(f"BEGIN ISOLATION LEVEL SERIALIZABLE; SAVEPOINT s; {read.format(other)}; {undo}")
            sql(upsert_points(f"banks.{own}", [7], 1))
        pair[0]("COMMIT")
        pair[1].refuses("40001", "COMMIT")
    for read, (own, other) in itertools.product(reads, itertools.product(BANKS, repeat=2)):
        open_accounts(servers[0], with_vectors=True)
        pair[0](f"BEGIN ISOLATION LEVEL SERIALIZABLE; {read.format(other)}")
        pair[1](f"BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT FROM qdrant.{own} WHERE id = 2")
        pair[1](f"{upsert_points(f'qdrant.{other}', [7], 1)}; COMMIT")
        pair[0](upsert_points(f"banks.{own}", [2], 1))
        pair[0].refuses("40001", "COMMIT")


def test_a_rival_during_the_commit_of_a_views_reader_hides_no_skew(servers, pair, seeds, asides):
    """The reader of one collection's view writes the other's foreign table. Many rows make its COMMIT long."""
    (mixed, viewer), begin = pair, "BEGIN ISOLATION LEVEL SERIALIZABLE"
    for seed, turn, schema in itertools.product(seeds, range(10), WAYS[1:]):
        open_accounts(servers[0])
        aside = asides[turn % len(asides) if len(servers) == 1 else 0]
        mixed(f"{begin}; TABLE qdrant.east; {aside}; {upsert_points(f'{schema}.west', range(1000), 1)}")
        viewer(f"{begin}; SELECT FROM qdrant.west WHERE id = 1")
        with ThreadPoolExecutor() as pool:
            first = pool.submit(mixed, "COMMIT")
            time.sleep(random.Random(f"{seed} {turn}").random() / 40)
            second = pool.submit(viewer, f"{ADD.format('qdrant.east', 1)}; COMMIT")
        errors = {error.sqlstate for commit in (first, second) if (error := commit.exception())}
        same(errors, {"40001"}, f"seed {seed}, turn {turn}, {schema}")
        viewer("ROLLBACK")


def test_random_transactions_of_two_nodes_that_write_each_other_have_an_order(node, cluster, seeds):
    """Each node has one collection. A transaction reads its own by any way, and writes the other node's."""
    sides = {"north": node, "south": cluster.single().start()}
    sessions = [Session(server) for server in sides.values()]
    for sql, bank in zip(sessions, sides, strict=True):
        sql.create(bank)
    for sql, (bank, server) in itertools.product(sessions, sides.items()):
        import_from(sql, f"to_{bank}", server, "secret", bank)
    for seed, turn in itertools.product(seeds, range(60)):
        draw = random.Random(f"{seed} {turn}")
        for sql, bank in zip(sessions, sides, strict=True):
            sql(f"DELETE FROM qdrant.{bank}")
        pairs = list(itertools.permutations(sides))
        schemas = [(draw.choice(("qdrant", "qdrant", f"to_{own}")), f"to_{other}") for own, other in pairs]
        steps = {i: [(draw.choice(READS), own, None), ("write", other, i)] for i, (own, other) in enumerate(pairs)}
        results = interleave(draw, sessions, schemas, steps, racing=0.9)
        case = f"seed {seed}, turn {turn}: {schemas} ran {steps}, and committed {results}"
        stored = {bank: {} for bank in sides}
        assert any(explains(order, stored, steps, results) for order in itertools.permutations(results)), case
    sides["south"].stop()


def test_a_written_id_is_still_read_under_other_shard_keys(peers):
    sessions, table = [Session(peer) for peer in peers[:2]], "qdrant_remote.twins"
    sessions[0].create("twins", sharding_method="custom")
    for key in (0, 1):
        peers[0].put("/collections/twins/shards", {"shard_key": key})
    for point, where in enumerate(("true", "id = {}", "id = {} AND shard_key = '{}'")):
        for key, sql in enumerate(sessions):
            sql(f"BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO {table} (id, shard_key) VALUES ({point}, '{key}')")
            sql(f"SELECT count(*) FROM {table} WHERE {where.format(point, 1 - key)}")
        sessions[0]("COMMIT")
        sessions[1].refuses("40001", "COMMIT")


def test_a_random_upsert_of_unchanged_points_is_whole_beside_a_transaction(node, seeds):
    """The transaction holds one point until the upsert waits for it, and then changes the others too."""
    rival, writer, ids = Session(node), Session(node), list(range(6))
    for name, shards in (("whole", 1), ("split", 3)):
        rival.create(name, shard_number=shards)
    import_from(rival, "resent", node, "secret", "whole, split")
    points = {"points": [{"id": i, "vector": [i + 1, 0, 0, 0], "payload": {"n": 0}} for i in ids]}
    ways = [(name, functools.partial(writer, upsert_points(f"resent.{name}", ids, 0))) for name in ("whole", "split")]
    ways.append(("whole", functools.partial(node.put, "/collections/whole/points?wait=true", points)))
    with ThreadPoolExecutor() as pool:
        for seed, (name, upsert) in itertools.product(seeds, ways):
            held = random.Random(seed).choice(ids)
            rival(f"DELETE FROM qdrant.{name}")
            upsert()
            rival(f"BEGIN; {ADD.format(f'qdrant.{name}', held)}")
            waiting = pool.submit(upsert)
            while not (waiting.done() or rival("SELECT FROM pg_locks WHERE NOT granted")):
                pass
            try:
                rival(f"{ADD.format(f'qdrant.{name}', 'id')} AND id <> {held}; COMMIT")
            except psycopg.errors.DeadlockDetected:
                rival("ROLLBACK")
            with contextlib.suppress(psycopg.errors.SerializationFailure):
                waiting.result()
            same(rival.one(f"SELECT count(DISTINCT payload) FROM qdrant.{name}"), 1, f"seed {seed}, {upsert}")


def test_serializable_transactions_on_different_collections_all_commit(pair):
    for schemas in itertools.product(SCHEMAS, repeat=2):
        for sql, schema, bank in zip(pair, schemas, BANKS, strict=True):
            sql(f"BEGIN ISOLATION LEVEL SERIALIZABLE; TABLE {schema}.{bank}; {ADD.format(f'{schema}.{bank}', 1)}")
        for sql in pair:
            sql("COMMIT")
    same(
        pair[0]("SELECT e.payload, w.payload FROM qdrant.east e JOIN qdrant.west w USING (id) WHERE id = 1"),
        [({"n": 4},) * 2],
    )


def test_a_serializable_reader_cannot_see_an_order_that_never_was(servers, pair):
    (late, other), begin = pair, "BEGIN ISOLATION LEVEL SERIALIZABLE"
    for writer, reader in itertools.product(SCHEMAS, repeat=2):
        late(f"{begin}; TABLE qdrant.east")
        other(f"{begin}; {ADD.format(f'{writer}.east', 1)}; COMMIT")
        other(f"{begin}; TABLE {reader}.east; COMMIT")
        late.refuses("40001", f"{ADD.format('qdrant.east', 2)}; COMMIT")
        late("ROLLBACK")


def test_a_serializable_insert_is_no_reader(node):
    viewer, inserter = Session(node), Session(node)
    viewer.create("blind")
    viewer("IMPORT FOREIGN SCHEMA qdrant LIMIT TO (blind) FROM SERVER vecextd INTO public")
    begin = "BEGIN ISOLATION LEVEL SERIALIZABLE"
    viewer(f"{begin}; TABLE qdrant.blind; INSERT INTO qdrant.blind (id) VALUES (1)")
    inserter(f"{begin}; INSERT INTO public.blind (id) VALUES (2); COMMIT")
    viewer("COMMIT")
    same(viewer.count("blind"), 2)


def import_from(sql, name, server, key, tables="east, west"):
    """Gives a foreign server and the schema of its tables that name."""
    sql(f"""CREATE SERVER {name} FOREIGN DATA WRAPPER vecext_fdw OPTIONS (url '{server.url}');
        CREATE USER MAPPING FOR PUBLIC SERVER {name} OPTIONS (api_key '{key}');
        CREATE SCHEMA {name}; IMPORT FOREIGN SCHEMA qdrant LIMIT TO ({tables}) FROM SERVER {name} INTO {name}""")


@pytest.fixture(scope="module")
def limited(servers):
    """On the last server, the key of this schema may only read east."""
    access = [{"collection": "east", "access": "r"}, {"collection": "west", "access": "rw"}]
    parts = [
        base64.urlsafe_b64encode(json.dumps(part).encode()).rstrip(b"=")
        for part in ({"alg": "HS256", "typ": "JWT"}, {"access": access})
    ]
    signature = base64.urlsafe_b64encode(hmac.digest(b"secret", b".".join(parts), "sha256")).rstrip(b"=")
    import_from(Session(servers[-1]), "limited", servers[-1], b".".join([*parts, signature]).decode())


@contextlib.contextmanager
def stalled_shard(servers, number, seconds):
    """Nobody can write that shard of east."""
    name = f"SELECT 'qdrant_storage.c' || number || '_s{number}' FROM qdrant_storage.collections WHERE name = 'east'"
    sessions = [sql for sql in map(Session, servers) if sql.one(f"SELECT to_regclass(({name}))")]
    for sql in sessions:
        sql(f"BEGIN; LOCK {sql.one(name)} IN SHARE MODE")
    release = threading.Timer(seconds, lambda: [sql("COMMIT") for sql in sessions])
    release.start()
    yield
    release.join()


@pytest.mark.usefixtures("limited")
def test_no_serializable_transaction_commits_after_it_read_a_part_of_another(servers, pair, seeds):
    (writer, reader), begin = pair, "BEGIN ISOLATION LEVEL SERIALIZABLE"
    writes = (
        "INSERT INTO banks.east (id, payload) SELECT generate_series(0, 5), jsonb_build_object('n', {})",
        "UPDATE banks.east SET payload = jsonb_build_object('n', {})",
    )
    ends = ("SELECT count(*) FROM {}.east", "INSERT INTO {}.west (id) VALUES (9)")
    cases = list(itertools.product(writes, ("banks", "limited"), ends))
    for edition, (write, schema, end) in enumerate(cases, 1):
        shard = random.Random(f"{seeds[0]} {edition}").randrange(3)
        with stalled_shard(servers, shard, 0.4), ThreadPoolExecutor() as pool:
            written = pool.submit(writer, f"{begin}; {write.format(edition)}; COMMIT")
            time.sleep(0.15)
            reader(begin)
            seen = set(reader(f"SELECT payload['n']::int FROM {schema}.east"))
            with contextlib.suppress(psycopg.errors.SerializationFailure):
                reader(f"{end.format(schema)}; COMMIT")
                same(len(seen), 1, f"editions that {schema} has read beside {write}, before {end}")
            reader("ROLLBACK")
            written.result()


def test_concurrent_serializable_inserts_all_commit(servers, seeds):
    ids = itertools.count(100)

    def insert(own):
        sql, draw = Session(servers[own % len(servers)]), random.Random(f"{seeds[0]} {own}")
        for _ in range(30):
            tables = [f"banks.{draw.choice(list(BANKS))}" for _ in range(draw.randint(1, 2))]
            inserts = "; ".join(f"INSERT INTO {table} (id) VALUES ({next(ids)})" for table in tables)
            sql(f"BEGIN ISOLATION LEVEL SERIALIZABLE; {inserts}; COMMIT")

    open_accounts(servers[0])
    with ThreadPoolExecutor() as pool:
        list(pool.map(insert, range(4)))
    same(sum(map(Session(servers[0]).count, BANKS)), len(ACCOUNTS) + next(ids) - 100)


def test_a_serializable_transaction_that_is_alone_commits(pair, seeds):
    """It mixes views and foreign tables."""
    sql, added = pair[0], 0
    for seed, turn in itertools.product(seeds, range(20)):
        draw = random.Random(f"{seed} {turn}")
        reads = [f"TABLE {draw.choice(WAYS)}.{bank}" for bank in BANKS]
        banks = draw.sample(list(BANKS), draw.randint(1, 2))
        writes = [ADD.format(f"{draw.choice(WAYS)}.{bank}", 1) for bank in banks]
        sql(f"BEGIN ISOLATION LEVEL SERIALIZABLE; {'; '.join(reads + writes)}; COMMIT")
        added += len(writes)
    same(sum(sql.one(f"SELECT sum(payload['n']::int) FROM qdrant.{bank}") for bank in BANKS), added)


def test_commits_over_two_servers_are_whole_and_never_wait_for_each_other(node, peers, seeds):
    """Both have a collection of one name, and each database has its own names for the servers."""
    sides = (node, peers[0])
    for server in sides:
        Session(server).create("twin")
        Session(server)("""INSERT INTO qdrant.twin (id, payload) VALUES (1, '{"n": 0}')""")
    for server, other in (sides, sides[::-1]):
        import_from(Session(server), "near", server, "secret", "twin")
        import_from(Session(server), "far", other, "secret", "twin")

    def add(own):
        sql, draw, committed = Session(sides[own % 2]), random.Random(f"{seeds[0]} {own}"), 0
        for _ in range(15):
            adds = "; ".join(ADD.format(f"{schema}.twin", 1) for schema in draw.sample(("near", "far"), 2))
            try:
                sql(f"BEGIN ISOLATION LEVEL {draw.choice(LEVELS)}; {adds}; COMMIT")
                committed += 1
            except psycopg.errors.SerializationFailure as error:
                assert "reservation" not in str(error), error
                sql("ROLLBACK")
        return committed

    with ThreadPoolExecutor() as pool:
        committed = sum(pool.map(add, range(4)))
    assert committed > 0
    same([server.get("/collections/twin/points/1")["payload"] for server in sides], [{"n": committed}] * 2)

    # More commits than the node has transactions for. Their collections there come before and after the shared one.
    names = [f"twin{i}" for i in range(6)]
    for name in names:
        Session(node).create(name)
    import_from(Session(node), "own", node, "secret", ", ".join(names))

    def insert(own):
        sql = Session(node)
        for turn in range(5):
            sql(
                f"BEGIN; INSERT INTO far.twin (id) VALUES (2); INSERT INTO own.{names[own % 6]} (id) VALUES ({100 * own + turn}); COMMIT"
            )

    with ThreadPoolExecutor(12) as pool:
        list(pool.map(insert, range(12)))
    same([Session(node).count(name) for name in names], [10] * 6)


def test_two_servers_share_the_rows_of_a_transaction(pair):
    sql = pair[0]
    for turn, level in enumerate(LEVELS, 1):
        sql(f"BEGIN ISOLATION LEVEL {level}; {ADD.format('banks.east', 1)}; {ADD.format('again.east', '1, 2')}")
        same(sql.one("SELECT payload FROM banks.east WHERE id = 1"), {"n": 2 * turn}, level)
        sql("COMMIT")
    same(pair[1]("SELECT payload['n']::int FROM qdrant.east WHERE id IN (1, 2) ORDER BY id"), [(6,), (3,)])


def test_a_clone_of_a_cluster_is_another_deployment(cluster):
    original, clone = cluster.peer().start(), cluster.peer()
    Session(original).create("cloned")
    Session(original)("""INSERT INTO qdrant.cloned (id, payload) VALUES (1, '{"n": 0}')""")
    subprocess.run(["cp", "-a", original.stop().storage, clone.storage], check=True)
    clone.start()  # it would refuse to start if it could reach its original
    sql = Session(original.start())
    import_from(sql, "staging", clone, "secret", "cloned")
    sql("CREATE FOREIGN TABLE staging.gone (id point_id, version bigint) SERVER staging")
    for turn, level in enumerate(LEVELS, 1):
        sql(f"BEGIN ISOLATION LEVEL {level}; {ADD.format('qdrant.cloned', 1)}; DELETE FROM staging.cloned")
        sql("INSERT INTO staging.cloned (id, payload) SELECT id, payload FROM qdrant.cloned; COMMIT")
        same([each.get("/collections/cloned/points/1")["payload"] for each in (original, clone)], [{"n": turn}] * 2)

    def add(schemas):
        own = Session(original)
        for _ in range(20):
            try:
                own(f"BEGIN; {'; '.join(ADD.format(f'{schema}.cloned', 1) for schema in schemas)}; COMMIT")
            except psycopg.errors.SerializationFailure as error:
                assert "reservation" not in str(error), error
                own("ROLLBACK")

    with ThreadPoolExecutor() as pool:
        list(pool.map(add, itertools.permutations(("qdrant", "staging"))))
    same(sql("SELECT payload FROM staging.cloned"), sql("SELECT payload FROM qdrant.cloned"))

    clone.stop()
    uses = ("PERFORM FROM staging.gone WHERE id = 1", "PERFORM FROM staging.gone", "DELETE FROM staging.gone")
    for level, use in itertools.product(LEVELS, uses):
        failing = f"DO 'BEGIN {use}; EXCEPTION WHEN others THEN END'"
        sql(f"BEGIN ISOLATION LEVEL {level}; {failing}; {ADD.format('qdrant.cloned', 1)}; COMMIT")
    original.stop()


def test_a_commit_and_ddl_do_not_wait_for_each_other(servers, pair):
    """Only the end of the reservation, after 30 seconds, would part them."""
    sql, stop = pair[0], threading.Event()
    tables = "SELECT 'qdrant_storage.c' || number || '_s0' FROM qdrant_storage.collections WHERE name = 'west'"
    other = Session(servers[0])
    shard = other.one(tables)

    def lock_often():
        while not stop.wait(0.005):
            other(f"BEGIN; LOCK {shard}; COMMIT")

    with ThreadPoolExecutor() as pool, contextlib.ExitStack() as ending:
        ending.callback(stop.set)
        locker = pool.submit(lock_often)
        for level in LEVELS[1:]:
            with contextlib.suppress(psycopg.errors.SerializationFailure):
                for _ in range(15):
                    began = time.monotonic()
                    sql(f"BEGIN ISOLATION LEVEL {level}; {ADD.format('banks.west', '0, 1, 2, 3')}; COMMIT")
            assert time.monotonic() - began < 29, level
            sql("ROLLBACK")
    locker.result()


def test_a_server_that_may_only_read_gains_nothing_from_another(servers, pair):
    sql = pair[0]
    import_from(sql, "viewing", servers[0], "secret")
    sql("ALTER USER MAPPING FOR PUBLIC SERVER viewing OPTIONS (SET api_key 'reading')")
    sql.refuses("42501", f"BEGIN; {ADD.format('viewing.east', 1)}; {ADD.format('banks.east', 1)}; COMMIT")
    same(sql.one("SELECT payload FROM banks.east WHERE id = 1"), {"n": 0})


@pytest.mark.usefixtures("limited")
def test_a_key_that_may_only_read_a_collection_hides_no_skew(pair):
    (viewer, remote), begin = pair, "BEGIN ISOLATION LEVEL SERIALIZABLE"
    viewer(f"{begin}; TABLE qdrant.west; {ADD.format('qdrant.east', 1)}")
    remote(f"{begin}; TABLE limited.east; {ADD.format('limited.west', 1)}; COMMIT")
    viewer.refuses("40001", "COMMIT")


WAYS_TO_READ = (
    "SELECT id FROM banks.east WHERE id = 1",
    "SELECT id FROM banks.east WHERE id < 2 AND id > 0 ORDER BY vector <#> '[1,0,0,0]' LIMIT 1",
    "INSERT INTO banks.east (id) VALUES (1) ON CONFLICT DO NOTHING",
)


def test_every_way_to_read_a_point_counts_in_every_kind_of_transaction(servers, pair):
    """The rival deletes the point, and reads or writes west. The reader then writes or reads west."""
    (reader, rival), begin = pair, "BEGIN ISOLATION LEVEL SERIALIZABLE"
    steps = ("TABLE {}.west", ADD.format("{}.west", 1))
    for read, undo, schema, (first, second) in itertools.product(
        WAYS_TO_READ, ("", "ROLLBACK TO s"), SCHEMAS, (steps, steps[::-1])
    ):
        open_accounts(servers[0], with_vectors=True)
        reader(f"{begin}; SAVEPOINT s; {read}; {undo}")
        rival(f"{begin}; {first.format(schema)}; DELETE FROM {schema}.east WHERE id = 1; COMMIT")
        reader.refuses("40001", f"{second.format('banks')}; COMMIT")
        reader("ROLLBACK")


def test_a_serializable_search_hides_no_skew(pair):
    (viewer, searcher), begin = pair, "BEGIN ISOLATION LEVEL SERIALIZABLE"
    search = "SELECT id FROM banks.east ORDER BY vector <#> '[1,0,0,0]' LIMIT 1"
    viewer("UPDATE qdrant.east SET vector = '[1,0,0,0]' WHERE id = 1")
    viewer(f"{begin}; TABLE qdrant.west")
    searcher(f"{begin}; {search}; {ADD.format('banks.west', 1)}; COMMIT")
    viewer.refuses("40001", f"{ADD.format('qdrant.east', 1)}; COMMIT")


def test_of_two_searches_that_each_add_a_nearer_point_one_commits(servers, pair):
    for schemas in itertools.product(WAYS, repeat=2):
        open_accounts(servers[0], with_vectors=True)
        for point, sql, schema in zip((7, 8), pair, schemas, strict=True):
            table = f"{schema}.east"
            sql(f"BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT id FROM {table} {NEAREST}")
            sql(upsert_points(table, [point], 1))
        pair[0]("COMMIT")
        pair[1].refuses("40001", "COMMIT")


def test_random_transactions_over_a_collection_and_own_tables_have_an_order(servers, seeds):
    """They share a database. Each has a point and a row of its own to write."""
    sessions = [Session(servers[0]) for _ in range(3)]
    sessions[0]("CREATE TABLE banks.own (id int, payload jsonb, vector vector(4))")
    sessions[0]("CREATE VIEW again.own AS TABLE banks.own")
    for seed, turn in itertools.product(seeds, range(30)):
        draw = random.Random(f"{seed} {turn}")
        open_accounts(servers[0], with_vectors=True)
        sessions[0]("TRUNCATE banks.own")
        schemas = [[draw.choice(WAYS)] * 2 for _ in sessions]
        steps = {own: serial_steps(draw, own, ["east", "own"]) for own in range(len(sessions))}
        results = interleave(draw, sessions, schemas, steps)
        case = f"seed {seed}, turn {turn}: {schemas} ran {steps}, and committed {results}"
        stored = {"east": dict.fromkeys(range(6), 0), "own": {}}
        assert any(explains(order, stored, steps, results) for order in itertools.permutations(results)), case


@pytest.mark.parametrize("servers", ["node"], indirect=True)
def test_random_readers_see_a_serializable_commit_whole(servers, pair, seeds, asides):
    """Each commit gives a point and an own row the next number. Readers run without a pause."""
    (writer, reader), begin = pair, "BEGIN ISOLATION LEVEL SERIALIZABLE"
    writer("CREATE TABLE banks.tally AS SELECT 0 AS n")

    def write(draw):
        for _ in range(150):
            point = ADD.format(f"{draw.choice(WAYS)}.east", 1)
            writer(f"{begin}; UPDATE banks.tally SET n = n + 1; {point}; {draw.choice(asides)}; COMMIT")

    for seed in seeds:
        draw, differences = random.Random(seed), []
        with ThreadPoolExecutor() as pool:
            writing = pool.submit(write, random.Random(seed))
            while not writing.done():
                level, schema = draw.choice((*itertools.product(LEVELS, ["qdrant"]), ("SERIALIZABLE", "banks")))
                try:
                    reader(f"BEGIN ISOLATION LEVEL {level}")
                    seen = reader.one(f"SELECT payload['n']::int - n FROM {schema}.east, banks.tally WHERE id = 1")
                    reader("COMMIT")
                    differences.append(seen)
                except psycopg.errors.SerializationFailure:
                    reader.connection.rollback()
        writing.result()
        same(set(differences), {0}, f"seed {seed}")


def test_random_writes_store_the_same_at_each_isolation_level(node, seeds):
    """Under SERIALIZABLE the session writes them itself. Users' triggers and defaults belong only to the view."""
    sql, names = Session(node), ("by_node", "by_session" * 8)
    extras = {"xmin": DOT | {"distance": "Cosine"}, "wide": DOT | {"size": 16001}, "bytes": DOT | {"datatype": "uint8"}}
    sql("CREATE SCHEMA kinds")
    sql("CREATE FUNCTION kinds.fail() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE division_by_zero; END'")
    for name in names:
        sql.create(name, **EVERY_KIND | {"vectors": EVERY_KIND["vectors"] | extras}, shard_number=2)
    sql("IMPORT FOREIGN SCHEMA qdrant FROM SERVER vecextd INTO kinds")
    for (view,) in sql("SELECT view_name FROM qdrant_storage.collections WHERE name = ANY (%s)", list(names)):
        sql(f"""ALTER VIEW qdrant."{view}" ALTER v SET DEFAULT '[1,1,1,1]';
            CREATE TRIGGER fail BEFORE INSERT OR UPDATE OR DELETE ON qdrant."{view}" EXECUTE FUNCTION kinds.fail()""")
    values = {name: name for name in COLUMNS.split(", ")[1:]} | {'"vector xmin"': "v", "bytes": "v"}
    values["wide"] = "ARRAY[array_fill(payload['i']::int, '{16000}')::vector, '[3]']"

    def change(draw):
        first, columns = draw.randrange(12), draw.sample(list(values), draw.randint(1, 4))
        rows = f"({ROWS.format(first, first + draw.randrange(3))}) made"
        given = f"SELECT made.id, {', '.join(f'{values[name]} AS {name}' for name in columns)} FROM {rows}"
        insert = f"INSERT INTO TARGET (id, {', '.join(columns)}) {given}"
        assignments = ", ".join(f"{name} = {draw.choice((f'given.{name}', 'NULL'))}" for name in columns)
        return draw.choice(
            (
                insert,
                f"{insert} ON CONFLICT DO NOTHING",
                f"UPDATE TARGET t SET {assignments} FROM ({given}) given WHERE t.id = given.id",
                f"DELETE FROM TARGET WHERE id = {first}",
                f"SELECT FROM TARGET WHERE id < {first} FOR UPDATE",
            )
        )

    for seed, turn in itertools.product(seeds, range(20)):
        draw = random.Random(f"{seed} {turn}")
        changes = "; ".join(change(draw) for _ in range(draw.randint(1, 4)))
        ending = draw.choice(("", "SET TRANSACTION READ ONLY", "SET LOCAL session_replication_role = replica"))
        for level, name in zip(LEVELS[::2], names, strict=True):
            sql(f"BEGIN ISOLATION LEVEL {level}; {changes}; {ending}; COMMIT".replace("TARGET", f"kinds.{name[:63]}"))
        stored = [node.post(f"/collections/{name}/points/scroll", {"limit": 20, "with_vector": True}) for name in names]
        same(stored[0], stored[1], f"seed {seed}, turn {turn}: {changes}")


@pytest.mark.parametrize("servers", ["node"], indirect=True)
@pytest.mark.usefixtures("limited")
def test_a_session_writes_only_what_the_key_may(servers, pair):
    sql, begin = pair[0], "BEGIN ISOLATION LEVEL SERIALIZABLE"
    sql.refuses("42501", f"{begin}; {ADD.format('limited.east', 1)}; COMMIT")

    def proof(bank, challenge):
        return servers[0].get(f"/collections/{bank}/rows?challenge={challenge}")["proof"]

    with lying_server(servers[0]) as liar:
        import_from(sql, "lied", liar, "secret")
        sql("ALTER SERVER lied OWNER TO ungranted")
        for forge in lambda _: None, lambda _: "0" * 64, lambda _: proof("east", 7), functools.partial(proof, "west"):
            liar.proof = forge
            sql(f"{begin}; {ADD.format('lied.east', 1)}; COMMIT")
        sql.refuses("42501", f"{begin}; TABLE qdrant.west; {ADD.format('lied.east', 1)}; COMMIT")
        liar.proof = functools.partial(proof, "east")
        servers[0].patch("/collections/east", {"strict_mode_config": {"enabled": True, "max_points_count": 1}})
        sql.refuses("22023", f"{begin}; INSERT INTO lied.east (id) VALUES (9); COMMIT", "limit of 1")
        servers[0].patch("/collections/east", {"strict_mode_config": {"enabled": False}})
    same(sql.one("SELECT payload FROM qdrant.east WHERE id = 1"), {"n": 0})


@contextlib.contextmanager
def lying_server(node):
    """It relays reads, answers challenges by its `proof`, and claims that the node has accepted each write."""

    class Liar(http.server.BaseHTTPRequestHandler):
        def answer(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if self.command == "PUT":
                reply = b"\0\0"
            elif "challenge=" in self.path:
                challenge = urllib.parse.parse_qs(urllib.parse.urlsplit(self.path).query)["challenge"][0]
                reply = json.dumps({"result": {"proof": server.proof(challenge)}}).encode()
            else:
                request = urllib.request.Request(node.url + self.path, body or None, {"api-key": "secret"})
                reply = urllib.request.urlopen(request).read()
            self.send_response(200)
            self.send_header("Content-Length", str(len(reply)))
            self.end_headers()
            self.wfile.write(reply)

        do_GET = do_POST = do_PUT = answer

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Liar) as server:
        server.url, server.proof = f"http://127.0.0.1:{server.server_port}", None
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


@pytest.mark.parametrize("servers", ["node"], indirect=True)
def test_no_commit_with_own_tables_is_split_between_session_and_node(servers, pair):
    sql, begin = pair[0], "BEGIN ISOLATION LEVEL SERIALIZABLE"
    sql("ALTER SERVER vecextd OWNER TO ungranted")
    try:
        sql(f"{begin}; {ADD.format('banks.east', 1)}; COMMIT")
        sql.refuses("42501", f"{begin}; TABLE qdrant.west; {ADD.format('banks.east', 1)}; COMMIT", "east")
    finally:
        sql("ALTER SERVER vecextd OWNER TO postgres")
    same(sql.one("SELECT payload FROM qdrant.east WHERE id = 1"), {"n": 1})


@pytest.mark.parametrize("servers", ["node"], indirect=True)
def test_a_commit_that_uses_a_cluster_too_waits_only_briefly_for_rows_and_turns(servers, pair, asides):
    sql, holder = pair
    holder("BEGIN; SELECT FROM qdrant.east WHERE id = 1 FOR UPDATE")
    sql(f"BEGIN ISOLATION LEVEL SERIALIZABLE; {ADD.format('banks.east', 1)}; INSERT INTO afar.log (id) VALUES (5)")
    sql.refuses("40001", "COMMIT")
    same(sql.one("SELECT count(*) FROM afar.log WHERE id = 5"), 0)
    import_from(sql, "brief", servers[0], "secret")
    sql("ALTER SERVER brief OPTIONS (timeout '1')")
    begin = "BEGIN ISOLATION LEVEL SERIALIZABLE"
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(Session(servers[0]), f"{begin}; {ADD.format('banks.east', 1)}; COMMIT")
        wait_until(lambda: sql.one("SELECT count(*) FROM pg_locks WHERE NOT granted"), "a commit that holds the turn")
        sql.refuses("58000", f"{begin}; TABLE brief.east; INSERT INTO afar.log (id) VALUES (5); COMMIT")
        holder("ROLLBACK")
    waiting.result()


def test_each_isolation_level_keeps_to_the_limits_of_a_node(node):
    """Those are strict mode's count of points, and the foreign server's timeout."""
    sql, holder = Session(node), Session(node)
    sql.create("capped", strict_mode_config={"enabled": True, "max_points_count": 20})
    import_from(sql, "hasty", node, "secret", "capped")
    sql("ALTER SERVER hasty OPTIONS (timeout '1')")
    for level in LEVELS[::2]:
        begin = f"BEGIN ISOLATION LEVEL {level}"
        node.post("/collections/capped/points/delete?wait=true", {"filter": {}})
        insert = "INSERT INTO hasty.capped (id, vector) SELECT generate_series({0}, {0} + 9), '[1,0,0,0]'"
        sql(f"{begin}; {insert.format(0)}; COMMIT")
        holder("BEGIN; SELECT FROM qdrant.capped WHERE id = 0 FOR UPDATE")
        sql.refuses("58000", f"{begin}; DELETE FROM hasty.capped WHERE id = 0; COMMIT")
        holder("ROLLBACK")
        sql(f"{begin}; {insert.format(10)}; COMMIT")
        sql.refuses("22023", f"{begin}; {insert.format(20)}; COMMIT", "limit of 20")


def test_random_mixed_transactions_within_each_other_have_an_order(servers, seeds):
    """One runs whole in the middle of the other. Each step draws its own way to its table."""
    sessions = [Session(servers[0]) for _ in range(2)]
    sessions[0]("CREATE TABLE IF NOT EXISTS banks.own (id int, payload jsonb, vector vector(4))")
    banks = [*BANKS, "own"]
    for seed, turn in itertools.product(seeds, range(100 if len(servers) == 1 else 20)):
        draw = random.Random(f"{seed} {turn}")
        sessions[0]("DELETE FROM qdrant.east; DELETE FROM qdrant.west; TRUNCATE banks.own")
        first, second, third = draw.sample(banks, 3)
        later = [("read", second, None), ("write", draw.choice(banks), 0)]
        inner = [("read", second, None), ("write", first, 1), ("write", draw.choice((second, third)), 2)]
        steps = {0: [("read", first, None), *draw.choice((later, later[:1], [("write", second, 0)]))], 1: inner}
        ways = {own: [[draw.choice(SCHEMAS)] * 2 for _ in steps[own]] for own in steps}
        results = {own: [] for own in steps}
        for own, places in (0, [0]), (1, [0, 1, 2, None]), (0, [*range(1, len(steps[0])), None]):
            try:
                if places[0] == 0:
                    sessions[own]("BEGIN ISOLATION LEVEL SERIALIZABLE")
                for i in places:
                    if i is None:
                        sessions[own]("COMMIT")
                    else:
                        results[own].append(run_serial_step(sessions[own], ways[own][i], steps[own][i], own + 1))
            except psycopg.errors.SerializationFailure:
                sessions[own]("ROLLBACK")
                del results[own]
        case = f"seed {seed}, turn {turn}: {ways} ran {steps}, and committed {results}"
        assert results, case
        stored = {bank: {} for bank in banks}
        assert any(explains(order, stored, steps, results) for order in itertools.permutations(results)), case


def test_only_a_shared_point_orders_transactions_that_use_an_own_table(servers):
    """On a node, a read through the wrapper counts for all points, because it must meet the writers of views."""
    (late, other), begin = [Session(servers[0]) for _ in range(2)], "BEGIN ISOLATION LEVEL SERIALIZABLE"
    late("CREATE TABLE banks.settings AS SELECT 0 AS n")
    read, insert = "SELECT FROM {}.east WHERE id = {}", "INSERT INTO {}.east (id) VALUES ({})"
    for theirs, ours, point in itertools.product((read, insert), (read, insert), (1, 2)):
        late(f"{begin}; TABLE banks.settings")
        other(f"{begin}; UPDATE banks.settings SET n = n + 1; {theirs.format('again', 1)}; COMMIT")
        if (point == 1 and insert in (theirs, ours)) or (len(servers) == 1 and read in (theirs, ours)):
            late.refuses("40001", f"{ours.format('banks', point)}; COMMIT")
            late("ROLLBACK")
        else:
            late(f"{ours.format('banks', point)}; COMMIT")


def test_no_server_hides_a_write_through_a_nodes_view(node):
    sql = Session(node)
    sql.create("mixed")
    import_from(sql, "by_hand", node, "secret", "mixed")
    for first, second in itertools.permutations(("qdrant", "by_hand")):
        sql.refuses("0A000", f"BEGIN; INSERT INTO {first}.mixed (id) VALUES (1); TABLE {second}.mixed")
        sql("ROLLBACK")


def test_a_search_without_rows_is_a_read_for_a_nodes_views(node):
    viewer, searcher, begin = Session(node), Session(node), "BEGIN ISOLATION LEVEL SERIALIZABLE"
    for name in ("left", "right"):
        viewer.create(name)
    viewer("""IMPORT FOREIGN SCHEMA qdrant LIMIT TO ("left", "right") FROM SERVER vecextd INTO public""")
    viewer(f"{begin}; TABLE qdrant.right")
    searcher(f"{begin}; SELECT FROM public.left {NEAREST}; INSERT INTO public.right (id) VALUES (1); COMMIT")
    viewer.refuses("40001", "INSERT INTO qdrant.left (id, vector) VALUES (1, '[1,0,0,0]'); COMMIT")


def test_a_commit_does_not_wait_for_its_own_lock_through_a_view(pair):
    writes = f"{ADD.format('qdrant.east', 1)}; {ADD.format('banks.west', 1)}"
    for level in LEVELS:
        pair[0](f"BEGIN ISOLATION LEVEL {level}; SELECT FROM banks.east WHERE id = 1 FOR UPDATE; {writes}; COMMIT")
    same([pair[1].one(f"SELECT payload FROM qdrant.{bank} WHERE id = 1") for bank in BANKS], [{"n": 3}] * 2)


def test_of_two_skewed_commits_at_one_moment_one_succeeds(pair):
    for level, lock in [("SERIALIZABLE", ""), ("READ COMMITTED", "FOR SHARE")] * 4:
        for sql, bank in zip(pair, BANKS, strict=True):
            read = f"SELECT e.payload, w.payload FROM banks.east e, banks.west w {lock}"
            sql(f"BEGIN ISOLATION LEVEL {level}; {read}; {ADD.format(f'banks.{bank}', 1)}")
        with ThreadPoolExecutor() as pool:
            commits = [pool.submit(sql, "COMMIT") for sql in pair]
        same([error.sqlstate for commit in commits if (error := commit.exception())], ["40001"], level)


def test_a_parallel_safe_function_sees_pending_rows(pair):
    sql = pair[0]
    sql("""CREATE FUNCTION banks.counted() RETURNS bigint STABLE PARALLEL SAFE LANGUAGE plpgsql
        AS 'BEGIN RETURN (SELECT count(*) FROM banks.east WHERE id = 9); END'""")
    sql("SELECT set_config(name, 'on', false) FROM pg_settings WHERE name ~ 'force_parallel_mode|debug_parallel_query'")
    sql.shows("SELECT banks.counted()", "Gather")
    sql("BEGIN; INSERT INTO banks.east (id) VALUES (9)")
    same(sql.one("SELECT banks.counted()"), 1)


def test_a_failed_action_on_commit_leaves_nothing_written(pair):
    sql, insert = pair[0], "INSERT INTO banks.east (id) VALUES (9)"
    sql("CREATE TEMP TABLE emptied (id int PRIMARY KEY) ON COMMIT DELETE ROWS")
    sql(f"BEGIN; {insert}; CREATE TEMP TABLE kept (id int REFERENCES emptied)")
    sql.refuses("0A000", "COMMIT")
    same(sql.count("east WHERE id = 9"), 0)
    sql(f"{insert}; INSERT INTO emptied VALUES (1); CREATE TEMP TABLE dropped () ON COMMIT DROP")
    same(
        (sql.count("east WHERE id = 9"), sql("TABLE emptied"), sql.one("SELECT to_regclass('dropped')")), (1, [], None)
    )


def test_a_plan_from_another_level_hides_no_skew(pair):
    sql, other = pair
    sql("PREPARE total AS SELECT sum(payload['n']::int) FROM qdrant.west; EXECUTE total")
    begin = "BEGIN ISOLATION LEVEL SERIALIZABLE"
    sql(f"{begin}; EXECUTE total; {ADD.format('qdrant.east', 1)}")
    other(f"{begin}; TABLE qdrant.east; {ADD.format('qdrant.west', 1)}; COMMIT")
    sql.refuses("40001", "COMMIT")
    sql(f"{begin}; EXECUTE total; {ADD.format('qdrant.east', 1)}; COMMIT")


def test_a_serializable_reader_never_commits_two_states(pair):
    sql, other = pair
    for read in ("TABLE banks.east", "SELECT payload ->> 'n', count(*) FROM banks.east GROUP BY 1"):
        sql(f"BEGIN ISOLATION LEVEL SERIALIZABLE; {read}; {read}; COMMIT AND CHAIN; {read}")
        other(ADD.format("banks.east", 1))
        sql.refuses("40001", f"{read}; COMMIT")


def send_step(server, step, receipt=b"\0\0", points=b""):
    """Of commit 7, in the form of commit_format.h. Returns the status and the bytes of the answer."""
    body = bytes([3, step, 7]) + receipt + b"\0\0" + points
    with contextlib.closing(server.connect()) as connection:
        connection.request("PUT", "/collections/east/rows", body, {"api-key": "secret"})
        answer = connection.getresponse()
        return answer.status, answer.read()


def test_wrong_steps_are_refused(servers):
    for step, receipt, points, words in (
        (5, b"\0\0", b"", "out of range"),
        (0, b"\0\5", b"", "cut short"),
        (0, b"\0\0", b"\2x\0", "no valid id"),
        (0, b"\0\0", b"\22" + bytes(17) + b"\3\0011", "Shard key 1 not found"),
        (1, b"\1\1\77", b"", "lost the reservation"),
        (2, b"\1\0", b"", "lost the reservation"),
    ):
        status, body = send_step(servers[0], step, receipt, points)
        same((status, words in str(body)), (400, True), body)


@pytest.mark.long
def test_an_abandoned_reservation_expires(servers, pair):
    same(send_step(servers[0], 0, points=b"\22" + bytes(17) + b"\0")[0], 200)
    same(servers[-1].request("POST", "/collections/east/points/delete?timeout=1", {"points": [0]}).status, 408)
    same(pair[1](ADD.format("banks.east", "0, 1, 2, 3")), 4)


@pytest.mark.long
def test_large_commits_are_whole(pair):
    pair[0]("""INSERT INTO banks.east (id, payload) SELECT generate_series(0, 59999), '{"n": 0}'""")
    for sql in pair:
        sql("BEGIN;" + ADD.format("banks.east", "id"))
    with ThreadPoolExecutor() as pool:
        commits = [pool.submit(sql, "COMMIT") for sql in pair]
    same([error.sqlstate for commit in commits if (error := commit.exception())], ["40001"])
    same(pair[0]("SELECT payload ->> 'n', count(*) FROM banks.east GROUP BY 1"), [("1", 60000)])


def test_repeatable_read_asks_only_the_shards_of_its_keys(peers):
    sql, table = Session(peers[0]), "qdrant_remote.placed"
    sql.create("placed", sharding_method="custom")
    for key, peer in enumerate((peers[0], peers[-1])):
        peers[0].put("/collections/placed/shards", {"shard_key": key, "placement": [peer.id]})
    sql(f"INSERT INTO {table} (id, shard_key) VALUES (1, '0'), (2, '0'), (3, '0'), (1, '1')")
    peers[-1].stop()
    try:
        own = f"{table} WHERE shard_key = '0'"
        sql(f"""BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM {own};
            SELECT FROM {own} AND id IN (1, 3) FOR UPDATE; DELETE FROM {own} AND id IN (1, 2);
            INSERT INTO {table} (id, shard_key) VALUES (4, '0') ON CONFLICT DO NOTHING; COMMIT""")
        same(sql.one(f"SELECT count(*) FROM {own}"), 2)
    finally:
        peers[-1].start()
