# full_disk.py: a node or peer with a full disk refuses new data, and does everything else.
#
# Each scene has another last writer.

import contextlib
import errno
import itertools
import os
import random
import re
import shutil
import signal
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
import sandbox
import tap
from peers import Cluster, wait_for_agreement, wait_until

MB = 1 << 20
BATCH = 100
VECTOR = random.Random(1).choices(range(1, 10), k=1024)


def run(*command):
    subprocess.run(command, check=True, capture_output=True)


def long_cases(*cases):
    return [pytest.param(*case, marks=pytest.mark.long) for case in cases]


def on_disk(node, megabytes):
    node.storage.mkdir()
    run("mount", "-t", "tmpfs", "-o", f"size={megabytes}m,mode=755", "disk", node.storage)
    node.settings["storage.snapshots_path"] = node.storage / "snapshots"
    return node


def enlarge(node):
    run("mount", "-o", "remount,size=1g", node.storage)


def take_space(node, leaving=0):
    """As another program would."""
    with (node.storage / "foreign").open("ab", buffering=0) as file:
        try:
            if (most := shutil.disk_usage(node.storage).free - max(leaving, 8 * MB)) > 0:
                os.posix_fallocate(file.fileno(), file.tell(), most)
            while not leaving:
                file.write(bytes(1 << 16))
        except OSError as error:
            if error.errno != errno.ENOSPC:
                raise


def upsert(node, name, batch):
    ids = list(range(batch * BATCH, (batch + 1) * BATCH))
    vectors = [[n, *VECTOR[n % 1000 + 1 :], *VECTOR[: n % 1000]] for n in ids]
    return node.request("PUT", f"/collections/{name}/points?wait=true", {"batch": {"ids": ids, "vectors": vectors}})


def create(node, name, batches=0, **config):
    vectors = {"size": len(VECTOR), "distance": "Euclid"}
    node.put(f"/collections/{name}", {"vectors": vectors, "hnsw_config": {"m": 4, "ef_construct": 8}} | config)
    for batch in range(batches):
        tap.same(upsert(node, name, batch).status, 200)


def count(node, name):
    return node.post(f"/collections/{name}/points/count", {"exact": True})["count"]


def refused(answer):
    assert answer.status == 507, answer


def load_until_refused(node, name, first=0):
    """Returns the number of acknowledged points."""
    for batch in range(1000):
        if (answer := upsert(node, name, first + batch)).status != 200:
            refused(answer)
            assert "disk is almost full" in answer.error, answer
            return batch * BATCH
    raise AssertionError("the disk does not fill")


def reads_and_deletes(node):
    before = count(node, "kept")
    (found,) = node.post("/collections/kept/points/query", {"query": VECTOR, "limit": 1})["points"]
    node.post("/collections/kept/points/delete?wait=true", {"points": [found["id"]]})
    tap.same(count(node, "kept"), before - 1)


def wal_bytes(node):
    return int(node.psql("SELECT sum(size) FROM pg_ls_waldir()"))


def never_crashed(node):
    assert "terminated by signal" not in node.log()


def writes_resume(node):
    wait_until(lambda: upsert(node, "kept", 1).status == 200, "room for new points")


def small_node(cluster):
    node = on_disk(cluster.single(), 128).start()
    create(node, "kept", 1)
    return node


@pytest.fixture(scope="session", autouse=True)
def in_sandbox():
    if obstacle := sandbox.enter():
        pytest.skip(obstacle)


@pytest.fixture
def cluster():
    with Cluster() as cluster:
        yield cluster
        for peer in cluster.peers:
            if peer.is_running:
                peer.kill()
            if peer.storage.is_mount():
                run("umount", "--lazy", peer.storage)


def test_upserts_fill_the_disk(cluster):
    node = small_node(cluster)
    create(node, "large")
    with ThreadPoolExecutor() as pool:
        points = sum(pool.map(lambda n: load_until_refused(node, "large", 1000 * n), range(3)))
    points += load_until_refused(node, "large", 3000)
    print(f"# 128 MB took {points} points")
    assert points >= 3000
    # Merging all pending rows would fill the disk. TOAST is left out, because its page images may need the reserve.
    node.psql("VACUUM (PROCESS_TOAST false) qdrant_storage.c2_s0")
    tap.same((node.storage / ".reserve").stat().st_size, 12 * MB, "the reserve")
    reads_and_deletes(node)
    reads_and_deletes(node.kill().start())
    tap.same(count(node, "large"), points)
    never_crashed(node)
    node.post("/collections/large/points/delete?wait=true", {"filter": {}})
    tap.same(count(node, "large"), 0)
    node.delete("/collections/large")
    writes_resume(node)


def test_a_commit_from_sql_does_not_fit(cluster):
    """Each of its batches would fit. Under SERIALIZABLE, the session writes them itself."""
    node = small_node(cluster)
    node.psql("IMPORT FOREIGN SCHEMA qdrant FROM SERVER vecextd INTO public")
    take_space(node, leaving=40 * MB)
    rows = "SELECT generate_series(1000, 6000), array_fill(1, '{1024}')::vector"
    for level in "SERIALIZABLE", "READ COMMITTED":
        insert = f"BEGIN ISOLATION LEVEL {level}; SET work_mem = '64MB'; INSERT INTO kept (id, vector) {rows}; COMMIT"
        assert "Insufficient storage" in node.psql_error(insert), level
    tap.same(count(node, "kept"), BATCH)
    never_crashed(node)


@pytest.mark.parametrize("schema", ["public", "qdrant"])
def test_sessions_fill_the_disk_together(cluster, schema):
    """Each commit would fit alone. They write through foreign tables, or through views."""
    node, names = on_disk(cluster.single(), 256).start(), [f"part{i}" for i in range(6)]
    for name in names:
        create(node, name, hnsw_config={"m": 0})
    node.psql("IMPORT FOREIGN SCHEMA qdrant FROM SERVER vecextd INTO public")
    take_space(node, leaving=130 * MB)
    rows = "SELECT generate_series(1, 6000), array_fill(1, '{1024}')::vector"

    def load(name):
        insert = f"SET work_mem = '64MB'; INSERT INTO {schema}.{name} (id, vector) {rows}"
        with contextlib.suppress(AssertionError):
            node.psql(f"BEGIN ISOLATION LEVEL SERIALIZABLE; {insert}; COMMIT")

    with ThreadPoolExecutor(len(names)) as pool:
        list(pool.map(load, names))
    counts = {count(node, name) for name in names}
    assert 0 in counts and counts <= {0, 6000}, counts
    assert "No space left" not in node.log()
    never_crashed(node)


def test_random_writes_through_a_view_stop_in_time_and_resume_after_deletions(cluster):
    """Statements of every size go on after their errors. The newest points stay, so no file can shrink."""
    node, draw = on_disk(cluster.single(), 128).start(), random.Random(int(os.environ.get("SEED", "1")))
    create(node, "large", hnsw_config={"m": 0})
    rows = "SELECT generate_series({}, {}), array_fill(1, '{{1024}}')::vector"

    def inserts(first, last, most):
        while first < last:
            start, first = first, first + draw.choice((1, 1, draw.randint(1, most)))
            yield f"INSERT INTO qdrant.large (id, vector) {rows.format(start, first - 1)};"

    script = "\n".join([*inserts(0, 10_000, 1000), *inserts(20_000, 40_000, 10)])
    psql = [f"{os.environ['STAGE_BIN']}/psql", "-Xq", node.conninfo]
    tried = subprocess.run(psql, input=script, capture_output=True, text=True, check=False)
    assert set(re.findall("(?:ERROR|FATAL|PANIC): +(.*)", tried.stderr)) == {"the disk is almost full"}, tried.stderr[
        -500:
    ]
    newest = "SELECT id FROM qdrant.large ORDER BY id DESC LIMIT 100"
    node.psql(f"DELETE FROM qdrant.large WHERE id NOT IN ({newest}) AND id::text::int < 6000")

    def is_written():
        with contextlib.suppress(AssertionError):
            return node.psql(f"INSERT INTO qdrant.large (id, vector) {rows.format(0, 1999)}") is not None

    wait_until(is_written, "the room of deleted points")
    never_crashed(node)


@contextlib.contextmanager
def forgotten_slot(node):
    node.psql("SELECT pg_create_physical_replication_slot('forgotten', true)")
    yield


@contextlib.contextmanager
def streaming_slot(node):
    (folder := node.directory / "received").mkdir()
    node.psql("SELECT pg_create_physical_replication_slot('streaming', true)")
    command = f"{os.environ['STAGE_BIN']}/pg_receivewal", "--synchronous", "-nS", "streaming", "-d", node.conninfo
    with subprocess.Popen([*command, "-D", folder]) as receiver:
        try:
            yield
            tap.same(node.psql("SELECT active FROM pg_replication_slots"), "t")
        finally:
            receiver.kill()


@contextlib.contextmanager
def starved(node):
    """vecextd mostly stands still, as on a busy machine. PostgreSQL runs at full speed."""
    is_over = threading.Event()

    def stutter():
        while not is_over.wait(0.02):
            node.process.send_signal(signal.SIGSTOP)
            is_over.wait(0.1)
            node.process.send_signal(signal.SIGCONT)

    with ThreadPoolExecutor(1) as pool:
        pool.submit(stutter)
        try:
            yield
        finally:
            is_over.set()


# Each has its settings, and what it does during the steps.
WAL_KEEPERS = [
    ({}, starved),
    ({}, forgotten_slot),
    ({}, streaming_slot),
    ({"archive_mode": "on", "archive_command": "sleep 0.02"}, contextlib.nullcontext),
    ({"wal_keep_size": "1GB", "log_min_messages": "fatal"}, contextlib.nullcontext),
]


@pytest.mark.parametrize("turn", [0, 1, *long_cases(*((turn,) for turn in range(2, len(WAL_KEEPERS))))])
def test_random_first_reads_and_deletions_log_more_than_is_free(cluster, turn):
    """Short vectors stay in their rows. Each step logs the pages of the whole table, at least for their hint bits.
    With the default buffers, no read from the disk slows that down."""
    del cluster.settings["postgres.shared_buffers_mb"]
    seed, points = int(os.environ.get("SEED", "1")), "/collections/short/points"
    draw = random.Random(f"{seed} {turn}")
    settings, keeper = WAL_KEEPERS[turn]
    cluster.settings |= {f"postgres.settings.{name}": value for name, value in settings.items()}
    node, size = on_disk(cluster.single(), draw.choice((192, 256, 384))).start(), draw.choice((256, 384, 448))
    node.put("/collections/short", {"vectors": {"size": size, "distance": "Dot"}, "hnsw_config": {"m": 0}})

    def is_written(batch):
        rows = f"SELECT generate_series({batch}000, {batch}999), array_fill(1, '{{{size}}}')::vector"
        with contextlib.suppress(AssertionError):
            return node.psql(f"INSERT INTO qdrant.short (id, vector) {rows}") is not None

    def delete_even_ids(sessions):
        parts = [f"DELETE FROM qdrant.short WHERE id::text::int % {2 * sessions} = {2 * i}" for i in range(sessions)]
        with ThreadPoolExecutor(sessions) as pool:
            list(pool.map(node.psql, parts))
        return rows // 2

    def delete_all():
        node.post(f"{points}/delete?wait=true", {"filter": {}})
        return 0

    def read():
        if draw.random() < 0.5:
            tap.same(len(node.post(f"{points}/query", {"query": [1] * size})["points"]), min(rows, 10))
        tap.same(node.psql("SELECT count(*) FROM qdrant.short"), str(rows))

    rows = 1000 * next(itertools.filterfalse(is_written, itertools.count()))
    deletions = lambda: delete_even_ids(1), lambda: delete_even_ids(draw.randint(20, 60)), delete_all
    with keeper(node):
        if draw.random() < 0.5:
            read()
        rows = deletions[(seed + turn) % len(deletions)]()
        read()
    assert "No space left" not in node.log()
    never_crashed(node)


@pytest.mark.parametrize(("megabytes", "is_starved"), [(256, False), (640, True)])
def test_random_statements_on_a_table_of_a_user_need_more_than_is_free(cluster, megabytes, is_starved):
    """The larger disk has the usual segments of 16 MB. No statement may find the disk empty."""
    del cluster.settings["postgres.shared_buffers_mb"]
    node, draw = on_disk(cluster.single(), megabytes).start(), random.Random(os.environ.get("SEED", "1"))
    node.psql("CREATE TABLE own (id int, body text) WITH (autovacuum_enabled = off)")
    for part in range(5):
        node.psql(f"INSERT INTO own SELECT generate_series({part}0000, {part}9999), repeat('x', 1900)")
    growing = [
        "UPDATE own SET id = id + 1",
        "INSERT INTO own SELECT * FROM own",
        "CREATE TABLE twin AS SELECT * FROM own",
        "VACUUM FULL own",
        "SELECT * FROM own ORDER BY body, id OFFSET 50000",
    ]
    draw.shuffle(growing)

    def leave(least, most):
        (node.storage / "foreign").unlink(missing_ok=True)
        take_space(node, leaving=100 * MB)
        wait_until(lambda: node.psql("CHECKPOINT") is not None and wal_bytes(node) <= 64 * MB, "a short log")
        take_space(node, leaving=draw.randint(least, most) * MB)
        time.sleep(0.3)

    def scene():
        return starved(node) if is_starved else contextlib.nullcontext()

    leave(14, 20)
    with scene():
        tap.same(node.psql("SELECT count(*) FROM own"), "50000")
    for statement in growing[:3]:
        leave(megabytes // 8, megabytes // 7)
        with scene():
            assert re.search("canceling statement|disk is almost full", node.psql_error(statement))
    node.psql("DELETE FROM own")
    never_crashed(node)


def test_reindex_of_a_user_stops_before_the_reserve(cluster):
    """It creates no object and needs no temporary file."""
    node = on_disk(cluster.single(), 256).start()
    node.psql("CREATE TABLE own (id int, v vector(384)); CREATE INDEX ON own (id) INCLUDE (v)")
    node.psql("INSERT INTO own SELECT n, array_fill(n, '{384}')::vector FROM generate_series(1, 28000) n")
    take_space(node, leaving=34 * MB)
    in_memory = "SET max_parallel_maintenance_workers = 0; SET maintenance_work_mem = '256MB'"
    with starved(node):
        assert "canceling statement" in node.psql_error(f"{in_memory}; REINDEX TABLE own")
    assert "gives up" not in node.log()
    never_crashed(node)


def test_random_small_statements_of_a_user_go_on_after_errors(cluster):
    """Each ends before a cancel could reach it. Together they would need twice the free space and the reserve."""
    del cluster.settings["postgres.shared_buffers_mb"]
    node, draw = on_disk(cluster.single(), 256).start(), random.Random(os.environ.get("SEED", "1"))
    rows = "SELECT 1 AS id, repeat('x', 1900) AS body FROM generate_series(1, 50)"
    node.psql(f"""CREATE TABLE own WITH (autovacuum_enabled = off) AS {rows} WITH NO DATA;
        CREATE TABLE changed WITH (autovacuum_enabled = off) AS {rows};
        CREATE TABLE parted (LIKE own) PARTITION BY LIST (id); CREATE TABLE part PARTITION OF parted DEFAULT;
        CREATE VIEW front AS SELECT 1 AS id;
        CREATE FUNCTION add() RETURNS void LANGUAGE sql AS $$INSERT INTO own {rows}$$;
        CREATE FUNCTION adds() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM add(); RETURN NEW; END';
        CREATE TRIGGER adds INSTEAD OF INSERT ON front FOR EACH ROW EXECUTE FUNCTION adds();
        CREATE TABLE audited AS SELECT generate_series(0, 2000) AS id;
        CREATE TRIGGER adds AFTER DELETE ON audited FOR EACH ROW EXECUTE FUNCTION adds();
        SELECT lo_create(1);
        CREATE FUNCTION noise() RETURNS bytea RETURN
            (SELECT string_agg(sha256(n::text::bytea), '') FROM generate_series(1, 3000) n);
        CREATE FUNCTION put(data bytea) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN lowrite(0, data); END';
        INSERT INTO own SELECT 0, repeat('x', 1900) FROM generate_series(1, 20000)""")
    growing = [
        f"INSERT INTO own {rows};",
        f"INSERT INTO parted {rows};",
        "INSERT INTO front VALUES (1);",
        "UPDATE changed SET id = id + 1;",
        "SELECT add();",
        "COPY own FROM STDIN;\n" + f"1\t{'x' * 1900}\n" * 50 + "\\.",
        f"CREATE TABLE own_NUMBER AS {rows};",
        "DELETE FROM audited WHERE id = NUMBER;",
        "SELECT lo_put(1, NUMBER * 100000, noise());",
    ]
    take_space(node, leaving=40 * MB)
    # PL/pgSQL sets up its call of lowrite() once for the transaction.
    statements = ["\\set ON_ERROR_ROLLBACK on", "BEGIN; SELECT lo_open(1, 131072);", *["SELECT put(noise());"] * 700]
    statements += ["ROLLBACK; VACUUM pg_largeobject; CHECKPOINT;"]
    statements += [f"DO $$BEGIN FOR i IN 1..1000 LOOP INSERT INTO own {rows}; COMMIT; END LOOP; END$$;"]
    statements += ["DELETE FROM own WHERE id = 1; VACUUM own; CHECKPOINT;", *draw.choices(growing, k=1200)]
    statements += [growing[-1]] * 500 + ["CREATE DATABASE own_NUMBER;"] * 8
    script = "\n".join(statement.replace("NUMBER", str(n)) for n, statement in enumerate(statements))
    psql = [f"{os.environ['STAGE_BIN']}/psql", "-XAtq", node.conninfo]
    errors = subprocess.run(psql, input=script, check=False, capture_output=True, text=True, timeout=200).stderr
    never_crashed(node)
    assert "the disk is almost full" in errors, errors[:500]
    assert "the disk is almost full" in node.psql_error(growing[0])
    tap.same(node.psql("SELECT count(*) FROM (SELECT FROM own WHERE id = 0 LIMIT 5 FOR UPDATE) AS locked"), "5")

    assert "gives up" not in node.log()
    node.psql("DELETE FROM own")
    # The guard cancels what grows while the WAL of that deletion takes the last room.
    wait_until(lambda: node.psql("CHECKPOINT") is not None and node.psql("VACUUM FULL own") is not None, "a rewrite")
    wait_until(lambda: node.psql("CHECKPOINT") is not None and shutil.disk_usage(node.storage).free > 40 * MB, "room")
    node.psql(growing[0])
    never_crashed(node)


def deletions_make_room(nodes, message, rounds):
    """The newest points stay, so no file can shrink."""
    node, oldest, newest = nodes[0], 0, 0
    create(node, "large", shard_number=1, replication_factor=len(nodes), write_consistency_factor=len(nodes))

    def is_written():
        return upsert(node, "large", newest).status == 200

    def is_refusal(answer):
        """The first update that finds a follower full gets 500, because the leader has applied it."""
        return message in str(answer.body) and not (len(nodes) > 1 and "may or may not" in answer.error)

    for _ in range(rounds):
        while is_written():
            newest += 1
        kept = newest - (newest - oldest) // 5
        print(f"# deleting {kept - oldest} of {newest - oldest} batches")
        while not is_refusal(answer := upsert(node, "large", newest)):
            newest += 1
        refused(answer)
        ids = {"points": list(range(oldest * BATCH, kept * BATCH))}
        node.post("/collections/large/points/delete?wait=true", ids)
        for _ in range((kept - oldest) // 2):
            wait_until(is_written, "the room of deleted points")
            newest += 1
        oldest = kept
    for each in nodes:
        never_crashed(each)
    node.restart()
    wait_until(is_written, "that room after a restart")


@pytest.mark.parametrize(
    ("peers", "has_quota", "rounds"),
    [(1, False, 1), *long_cases((1, True, 2), (2, False, 1), (2, True, 1))],
)
def test_deleting_points_ends_the_refusals(cluster, peers, has_quota, rounds):
    megabytes = (128 if peers == 1 else 288) + (64 if has_quota else 0)
    nodes = [on_disk(cluster.single(), megabytes).start()] if peers == 1 else two_peers(cluster, megabytes, megabytes)
    if has_quota:
        nodes[0].put("/quotas", {"enabled": True, "max_disk_usage_percent": 70})
    deletions_make_room(nodes, "configured limit" if has_quota else "disk is almost full", rounds)


def test_deleting_points_ends_the_refusals_while_another_vacuum_has_their_values(cluster):
    """That vacuum has begun before the deletion. At its end, it sets the count of dead rows to zero."""
    node = on_disk(cluster.single({"postgres.settings.autovacuum": "off"}), 128).start()
    create(node, "large", shard_number=1, hnsw_config={"m": 0})
    draw = random.Random(1)

    def is_written(batch):
        points = [{"id": 50 * batch + n, "vector": {}, "payload": {"t": draw.randbytes(5000).hex()}} for n in range(50)]
        return node.request("PUT", "/collections/large/points?wait=true", {"points": points}).status == 200

    batches = next(itertools.filterfalse(is_written, itertools.count()))
    toast = node.psql("SELECT reltoastrelid::regclass FROM pg_class WHERE relname = 'c1_s0'")
    slow = os.environ | {"PGOPTIONS": "-c vacuum_cost_delay=100 -c vacuum_cost_limit=1"}
    with subprocess.Popen([f"{os.environ['STAGE_BIN']}/psql", "-Xqc", f"VACUUM {toast}", node.conninfo], env=slow):
        vacuums = f"FROM pg_stat_progress_vacuum WHERE relid = '{toast}'::regclass"
        wait_until(lambda: node.psql(f"SELECT pid {vacuums}"), "the other vacuum")
        node.post("/collections/large/points/delete?wait=true", {"points": list(range(25 * batches))})
        attempts = """SELECT 1 FROM pg_stat_all_tables WHERE relname = 'c1_s0' AND vacuum_count > 0 AND n_dead_tup = 0
            AND n_tup_del > 0 UNION SELECT 1 FROM pg_locks WHERE NOT granted"""
        wait_until(lambda: node.psql(attempts), "an attempt to vacuum")
        node.psql(f"SELECT pg_stat_reset_single_table_counters(relid), pg_cancel_backend(pid) {vacuums}")
    wait_until(lambda: node.psql(f"SELECT relation_free_bytes('{toast}') > {4 * MB}") == "t", "the room of the values")
    wait_until(lambda: is_written(batches), "room for new points")


def random_texts(node, shards):
    """Creates the collection "texts", and returns a function that tries to write a batch."""
    draw, points = random.Random(int(os.environ.get("SEED", "1"))), "/collections/texts/points"
    vectors = {"size": 384, "distance": "Dot"}
    node.put("/collections/texts", {"vectors": vectors, "hnsw_config": {"m": 0}, "shard_number": shards})
    fields = [f"text{n}" for n in range(draw.randint(6, 12))]
    for field in fields:
        node.put("/collections/texts/index?wait=true", {"field_name": field, "field_schema": "text"})

    def is_written(batch):
        ids = list(range(batch * BATCH, (batch + 1) * BATCH))
        texts = [{field: " ".join(f"w{draw.randrange(99999)}" for _ in range(15)) for field in fields} for _ in ids]
        rows = {"ids": ids, "vectors": [VECTOR[:384]] * BATCH, "payloads": texts}
        return node.request("PUT", f"{points}?wait=true", {"batch": rows}).status == 200

    return is_written


def test_idle_text_indexes_grow_before_the_disk_is_full(cluster):
    node = on_disk(cluster.single(), 256).start()
    assert all(map(random_texts(node, 4), range(10)))
    size = "SELECT sum(pg_relation_size(oid)) FROM pg_class WHERE relname LIKE 'c1_s%' AND relkind = 'i'"
    pending = int(node.psql(size))
    take_space(node, leaving=56 * MB)
    wait_until(lambda: int(node.psql(size)) > 2 * pending, "the merge of the pending lists")


def test_deleting_points_ends_the_refusals_beside_random_text_indexes(cluster):
    """A vacuum first merges the pending lists of those indexes, and so makes them grow."""
    node = on_disk(cluster.single(), 128).start()
    is_written = random_texts(node, 1)
    batches = next(itertools.filterfalse(is_written, itertools.count()))
    node.post("/collections/texts/points/delete?wait=true", {"points": list(range(0, batches * BATCH, 2))})
    vacuums = "SELECT vacuum_count + autovacuum_count FROM pg_stat_all_tables WHERE relname = 'c1_s0'"
    wait_until(lambda: node.psql(vacuums) != "0", "a vacuum")
    wait_until(lambda: is_written(batches), "room for new points")
    tap.same((node.storage / ".reserve").stat().st_size, 12 * MB, "the reserve")
    never_crashed(node)


@pytest.mark.parametrize(("percent_kept", "free_megabytes"), [(50, None), *long_cases((84, None), (30, 9))])
def test_deleting_points_brings_back_the_replica_that_was_full_first(cluster, percent_kept, free_megabytes):
    large, small = two_peers(cluster, 1024, 256)
    create(large, "large", shard_number=1, replication_factor=2, hnsw_config={"m": 0})
    tap.same(upsert(large, "large", 0).status, 200)
    psql = [f"{os.environ['STAGE_BIN']}/psql", "-XAtq", small.conninfo]
    reader = subprocess.Popen(psql, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    print("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1;", file=reader.stdin, flush=True)
    tap.same(reader.stdout.readline(), "1\n")
    batches = 1
    while states(large, "large") == ["Active", "Active"]:
        tap.same(upsert(large, "large", batches).status, 200)
        batches += 1
    if free_megabytes:
        small.psql("CHECKPOINT")
        take_space(small, leaving=free_megabytes * MB)
    draw = random.Random(int(os.environ.get("SEED", "1")))
    kept = set(draw.sample(range(batches * BATCH), batches * BATCH * percent_kept // 100))
    large.post("/collections/large/points/delete?wait=true", {"points": list(set(range(batches * BATCH)) - kept)})
    wait_until(lambda: "has deleted its points" in small.log(), "room for the repair")
    tap.same(reader.communicate("SELECT count(*) FROM qdrant.large;")[0], f"{BATCH}\n", "an older snapshot")
    wait_until(lambda: states(large, "large") == ["Active", "Active"], "the repair")
    tap.same(set(map(int, small.psql("SELECT id FROM qdrant_storage.c1_s0").split())), kept)
    if percent_kept <= 50 and not free_megabytes:
        create(small, "later")
        wait_until(lambda: upsert(small, "later", 0).status == 200, "the room of the repair's WAL")
    never_crashed(small)


def test_an_older_copy_keeps_its_points_because_it_may_have_to_serve_again(cluster):
    large, small = two_peers(cluster, 1024, 256)
    third = cluster.peer(bootstrap=large)
    create(large, "large", 4, shard_number=1, replication_factor=2, hnsw_config={"m": 0})
    wait_for_agreement([large, small, third.start()])
    data, older = small.stop().storage / "postgres", small.directory / "older"
    run("cp", "-a", data, older)
    wait_for_agreement([large, small.start(), third])
    large.post("/collections/large/points/delete?wait=true", {"points": list(range(3 * BATCH))})
    small.stop()
    shutil.rmtree(data)
    run("cp", "-a", older, data)
    take_space(small, leaving=28 * MB)
    small.launch().wait_ready("/livez")
    wait_until(lambda: states(large, "large") == ["Active", "Dead"], "the distrust")
    time.sleep(4)  # its attempts at a repair leave no trace
    large.kill()
    wait_until(lambda: third.request("DELETE", f"/cluster/peer/{large.id}?force=true").status == 200, "the removal")
    wait_until(lambda: states(small, "large") == ["Active"], "the older copy's return")
    tap.same(count(small, "large"), 4 * BATCH)


def outlasts_foreign_file(node):
    create(node, "other", 1)
    take_space(node)
    refused(upsert(node, "other", 1))
    assert 'quota_exceeded{resource="disk_usage"} 1' in node.get("/metrics")
    reads_and_deletes(node)
    for end in (node.stop, node.kill):
        take_space(end())
        full_at = time.monotonic()
        reads_and_deletes(node.start())
    refused(upsert(node, "other", 1))
    node.delete("/collections/other")
    (node.storage / "foreign").unlink()
    writes_resume(node)
    wait_until(lambda: (node.storage / ".reserve").stat().st_size >= 12 * MB, "the whole reserve")
    assert time.monotonic() - full_at >= 3, "the reserve took space that may be free only for a moment"


def test_a_foreign_file_fills_the_disk(cluster):
    outlasts_foreign_file(small_node(cluster))


def test_a_snapshot_and_an_index_build_do_not_fit(cluster):
    node = small_node(cluster)
    create(node, "large", 80, hnsw_config={"m": 0})  # its index of 23 MB must not fit, even if the log shrinks
    node.psql("CHECKPOINT")  # or the log would give back much space later
    take_space(node, leaving=26 * MB)
    refused(node.request("POST", "/collections/large/snapshots"))
    tap.same(node.get("/collections/large/snapshots"), [])
    never_crashed(node)

    node.patch("/collections/large", {"hnsw_config": {"m": 4, "ef_construct": 8}})
    wait_until(lambda: node.get("/collections/large")["status"] == "red", "the end of the build")
    assert "Insufficient storage" in node.get("/collections/large")["optimizer_status"]["error"]
    reads_and_deletes(node)
    writes_resume(node)
    enlarge(node)
    wait_until(lambda: node.get("/collections/large")["status"] == "green", "another build")


def test_the_disks_of_all_peers_fill(cluster):
    first, second = peers = two_peers(cluster, 256, 256)
    create(first, "kept", 1, shard_number=1, replication_factor=2, write_consistency_factor=2)
    create(first, "large", shard_number=1, replication_factor=2)
    points = load_until_refused(first, "large")
    for peer in peers:
        reads_and_deletes(peer)
        never_crashed(peer)
    for peer in peers:
        take_space(peer.kill())
    for peer in peers:
        peer.launch()
    wait_for_agreement(peers)
    wait_until(lambda: count(second, "large") == points, "all points")
    reads_and_deletes(second)
    second.delete("/collections/large")
    for peer in peers:
        (peer.storage / "foreign").unlink()
    writes_resume(first)


def test_a_restore_does_not_fit_another_peer(cluster):
    """The second peer has room for either collection, but not for both."""
    cluster.settings["storage.temp_path"] = cluster.directory / "tmp"
    first, second = two_peers(cluster, 1024, 256)
    names, wide = ("one", "two"), {"size": 16_000, "distance": "Dot"}
    for name in names:
        create(first, name, shard_number=1, replication_factor=2, vectors={"wide": wide}, hnsw_config={"m": 0})
    # The estimate counts a vector for each point, so these need not be stored.
    points = shutil.disk_usage(second.storage).free * 3 // 4 // (4 * wide["size"])
    for name in names:
        first.put(f"/collections/{name}/points?wait=true", {"points": [{"id": i, "vector": {}} for i in range(points)]})
    backup = {"location": first.post("/cluster/snapshots")["name"]}
    for name in names:
        first.delete(f"/collections/{name}?timeout=60")
    answer = first.request("PUT", "/cluster/snapshots/recover", backup)
    refused(answer)
    assert f"peer {second.id} has no room" in answer.error, answer
    tap.same(first.get("/collections")["collections"], [])
    enlarge(second)
    first.put("/cluster/snapshots/recover", backup)
    tap.same([count(second, name) for name in names], [points] * 2)


@pytest.mark.long
def test_an_update_by_a_filter_does_not_fit(cluster):
    node = small_node(cluster)
    create(node, "large", 30, hnsw_config={"m": 0})
    take_space(node, leaving=24 * MB)
    change = {"filter": {}, "payload": {"text": os.urandom(20_000).hex()}}
    refused(node.request("POST", "/collections/large/points/payload?wait=true", change))
    assert "No space left" not in node.log(), "the update was not cancelled in time"
    reads_and_deletes(node)
    node.delete("/collections/large")
    writes_resume(node)


@pytest.mark.long
def test_a_large_disk_takes_writes_until_little_is_left(cluster):
    if not (os.path.exists("/dev/loop-control") and shutil.which("mkfs.ext4")):
        pytest.skip("needs loop devices and mkfs.ext4")
    node = cluster.single()
    node.storage.mkdir()
    image = node.directory / "image"
    run("mkfs.ext4", "-m0", "-Tlargefile4", "-O^has_journal", image, "200G")
    run("mount", "-o", "loop,noinit_itable", image, node.storage)
    take_space(node, leaving=5000 * MB)
    create(node.start(), "kept", 1)
    tap.same(node.psql("SHOW max_wal_size"), "1GB")
    take_space(node, leaving=700 * MB)
    wait_until(lambda: node.psql("SHOW max_wal_size") == "128MB", "a smaller log")
    outlasts_foreign_file(node)
    wait_until(lambda: node.psql("SHOW max_wal_size") == "4GB", "the usual log")


def two_peers(cluster, *megabytes):
    first = on_disk(cluster.peer(), megabytes[0]).start()
    second = on_disk(cluster.peer(bootstrap=first), megabytes[1]).start()
    wait_for_agreement([first, second])
    return first, second


def states(peer, name):
    shards = peer.get(f"/collections/{name}/cluster")
    return sorted(shard["state"] for shard in shards["local_shards"] + shards["remote_shards"])


@pytest.mark.long
def test_a_transfer_does_not_fit(cluster):
    source = on_disk(cluster.peer(), 512).start()
    create(source, "large", 60)
    target = on_disk(cluster.peer(bootstrap=source), 220).start()
    wait_for_agreement([source, target])
    create(source, "kept", 1, shard_number=1, replication_factor=2)
    copy = {"replicate_shard": {"shard_id": 0, "from_peer_id": source.id, "to_peer_id": target.id}}
    source.post("/collections/large/cluster", copy)
    wait_until(lambda: "disk is almost full" in source.log(), "the target's refusal")
    reads_and_deletes(target)
    tap.same(count(target, "large"), 60 * BATCH)
    never_crashed(target)
    enlarge(target)
    source.request("POST", "/collections/large/cluster", copy)
    wait_until(lambda: states(source, "large") == ["Active", "Active"], "the copy")


@pytest.mark.long
def test_balancing_and_new_shards_do_not_fill_a_peer(cluster):
    """An even share is two shards, but the new peer has room for only one."""
    cluster.settings["cluster.auto_rebalance"] = True
    source = on_disk(cluster.peer(), 1200).start()
    source.put("/quotas", {"enabled": True, "max_disk_usage_percent": 70})
    create(source, "large", 60, shard_number=4)
    target = on_disk(cluster.peer(bootstrap=source), 350).start()
    plan = wait_until(lambda: (last := source.get("/cluster/rebalance")) and last["status"] == "done" and last)
    tap.same(plan["moves_total"], 1)
    tap.same(upsert(source, "large", 60).status, 200)
    take_space(target, leaving=100 * MB)
    wait_until(lambda: source.get("/quotas")["peers"][str(target.id)]["exceeded"], "the quota")
    create(source, "later", 1)


@pytest.mark.long
def test_etcd_fills_the_disk(cluster):
    """Its log takes 64 MB at a time."""
    peer = on_disk(cluster.peer(), 256).start()
    create(peer, "kept", 1)
    create(peer, "other", 1)
    answers = (peer.request("PUT", "/cluster/metadata/keys/k?wait=true", os.urandom(400_000).hex()) for _ in range(300))
    refused(next(answer for answer in answers if answer.status != 200))
    reads_and_deletes(peer)
    reads_and_deletes(peer.restart())
    peer.delete("/collections/other")
    enlarge(peer)
    writes_resume(peer)
