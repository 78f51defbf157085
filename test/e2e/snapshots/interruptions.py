# interruptions.py: snapshots beside writers, searches and locks, through kill -9, and at a size that memory cannot hold.
import contextlib
import random
import re
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import samples
from peers import open_transaction, wait_until
from samples import all_points, same_points
from tap import in_long_run, same
from transfers import FORM, FORM_HEAD, download, fetch, refused, require_no_leftovers, restore, snapshot_of, upload

# A statement that matches the pattern in table `pause` waits until that row is gone. COPY has no event
# trigger, so a new staged table gets a constraint that waits.
PAUSES = """
CREATE TABLE public.pause (pattern text);
CREATE FUNCTION public.wait() RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN
    WHILE EXISTS (SELECT FROM public.pause WHERE current_query() ~ pattern) LOOP PERFORM pg_sleep(0.02); END LOOP;
    RETURN true;
END $$;
CREATE FUNCTION public.before_ddl() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN PERFORM public.wait(); END';
CREATE FUNCTION public.after_create() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
    IF current_query() ~ 'staged' AND EXISTS (SELECT FROM public.pause WHERE pattern = '^COPY') THEN
        EXECUTE format('ALTER TABLE %s ADD CHECK (public.wait())',
            (SELECT objid::regclass FROM pg_event_trigger_ddl_commands() LIMIT 1));
    END IF;
END $$;
CREATE EVENT TRIGGER before_ddl ON ddl_command_start
    WHEN TAG IN ('CREATE TABLE', 'ALTER TABLE', 'CREATE INDEX', 'DROP TABLE') EXECUTE FUNCTION public.before_ddl();
CREATE EVENT TRIGGER after_create ON ddl_command_end WHEN TAG IN ('CREATE TABLE') EXECUTE FUNCTION public.after_create();
"""
# The statement of each step of a recovery. Only the last comes after its commit.
STEPS = ["^COPY", "RENAME TO"]
FURTHER_STEPS = ["CREATE TABLE \\S*staged", "staged.* PRIMARY KEY", "staged.* gin", "staged.* hnsw"]
AFTER_COMMIT = "DROP TABLE IF EXISTS \\S*staged"


def pause_at(node, pattern):
    node.psql(f"INSERT INTO pause VALUES ('{pattern}')")


def wait_for(node, event):
    wait_until(lambda: node.psql(f"SELECT pid FROM pg_stat_activity WHERE wait_event = '{event}'"), event)


def end_pause(node):
    node.psql("DELETE FROM pause")


def make_two_states(node, name):
    """Returns the snapshot of an earlier state of the collection, that state's points, and the present ones."""
    rng = random.Random(1)
    ids = samples.fill(node, name, rng, shard_number=2)
    node.put(f"/collections/{name}/index?wait=true", {"field_name": "group", "field_schema": "integer"})
    data, earlier = snapshot_of(node, name), all_points(node, name)
    samples.apply(node, name, samples.random_changes(rng, ids))
    return data, earlier, all_points(node, name)


@pytest.fixture(scope="session")
def node(cluster):
    node = cluster.single({"service.max_workers": 16}).start()
    # Snapshots run at niceness 10. Beside busy suites they get a thirtieth of a core, and a large one needs 6 s of it.
    node.patience *= 10
    node.psql(PAUSES)
    return node


def test_every_snapshot_is_of_one_moment(node):
    """A writer moves amounts between two points in one update, so their total never changes."""
    count, stop = 30_000, threading.Event()
    node.put("/collections/bank", {"vectors": {}})
    node.put(
        "/collections/bank/points?wait=true",
        {"points": [{"id": n, "vector": {}, "payload": {"a": 0}} for n in range(count)]},
    )

    def move_amounts():
        rng, amounts = random.Random(2), [0] * count
        while not stop.is_set():
            pair, amount = rng.sample(range(count), 2), rng.randrange(1, 100)
            amounts[pair[0]] += amount
            amounts[pair[1]] -= amount
            node.put(
                "/collections/bank/points",
                {"points": [{"id": n, "vector": {}, "payload": {"a": amounts[n]}} for n in pair]},
            )

    node.put("/collections/audit", {"vectors": {}})
    with ThreadPoolExecutor() as pool:
        writer = pool.submit(move_amounts)
        try:
            seen = set()
            for _ in range(5 if in_long_run("further snapshots beside a writer") else 3):
                restore(node, "audit", download(node, "/collections/bank/shards/0/snapshot"), shard=0)
                points, total, version = node.psql(
                    "SELECT count(*), sum((payload->'a')::int), max(version) FROM qdrant.audit"
                ).split("|")
                same((int(points), int(total)), (count, 0))
                seen.add(version)
        finally:
            stop.set()
        writer.result()
    assert len(seen) > 1, "the writer did nothing meanwhile"


def test_searches_go_on_through_recoveries(node):
    data, earlier, present = make_two_states(node, "served")
    counts, stop = set(), threading.Event()

    def search():
        while not stop.is_set():
            same(len(node.post("/collections/served/points/query", {"query": [1] * 24, "using": "full"})["points"]), 10)
            counts.add(int(node.psql("SELECT count(*) FROM qdrant.served")))

    with ThreadPoolExecutor() as pool:
        searchers = [pool.submit(search) for _ in range(2)]
        try:
            pause_at(node, "staged.* hnsw")
            recovery = pool.submit(restore, node, "served", data)
            wait_for(node, "PgSleep")
            same_points(all_points(node, "served"), present)
            assert 'snapshot_recovery_running{id="served"} 1' in node.get("/metrics")
            wait_until(lambda: counts, "a search")
            end_pause(node)
            recovery.result()
            for _ in range(5 if in_long_run("further recoveries beside searches") else 1):
                restore(node, "served", data)
        finally:
            stop.set()
            end_pause(node)
        for searcher in searchers:
            searcher.result()
    same(counts, {len(earlier), len(present)})


def test_a_change_of_indexes_meanwhile_fails_the_recovery(node):
    data, _, present = make_two_states(node, "changed")
    with ThreadPoolExecutor() as pool:
        pause_at(node, "staged.* hnsw")
        recovery = pool.submit(upload, node, "changed", data)
        wait_for(node, "PgSleep")
        node.put("/collections/changed/index?wait=true", {"field_name": "tag", "field_schema": "keyword"})
        end_pause(node)
        refused(recovery.result(), 400, "changed during the recovery")
    same_points(all_points(node, "changed"), present)
    require_no_leftovers(node)


def test_a_recovery_follows_a_change_to_lists(node):
    """A node makes that change by itself when a graph outgrows its memory."""
    node.put("/collections/listed", {"vectors": {"size": 32, "distance": "Euclid", "on_disk": True}, "shard_number": 2})
    vectors = [[(i * j) % 17 for j in range(32)] for i in range(200)]
    node.put("/collections/listed/points?wait=true", {"batch": {"ids": list(range(200)), "vectors": vectors}})
    data, earlier = snapshot_of(node, "listed"), all_points(node, "listed")
    node.post("/collections/listed/points/delete?wait=true", {"points": [1, 2, 3]})
    with ThreadPoolExecutor() as pool:
        pause_at(node, "staged.* hnsw")
        recovery = pool.submit(upload, node, "listed", data)
        wait_for(node, "PgSleep")
        node.patch("/collections/listed", {"hnsw_config": {"on_disk": True}})
        end_pause(node)
        same(recovery.result().status, 200)
    same_points(all_points(node, "listed"), earlier)
    wait_until(lambda: node.get("/collections/listed")["status"] == "green", "the end of all builds")
    same(str(node.get("/collections/listed/inspect/indexes")).count("USING inverted"), 2)
    require_no_leftovers(node)


def test_the_exchange_outwaits_a_long_transaction(node):
    data, earlier, present = make_two_states(node, "held")
    with ThreadPoolExecutor() as pool:
        with open_transaction(node, "SELECT count(*) FROM qdrant.held"):
            recovery = pool.submit(restore, node, "held", data)
            wait_until(lambda: "waiting for a transaction" in node.log(), "the warning")
            same_points(all_points(node, "held"), present)
        recovery.result()
    same_points(all_points(node, "held"), earlier)


def test_waiting_requests_leave_workers_for_updates(node):
    for name in ("locked", "free"):
        node.put(f"/collections/{name}", {"vectors": {}})
    with ThreadPoolExecutor(16) as pool:
        with open_transaction(node, "BEGIN; LOCK qdrant.locked"):
            calls = [pool.submit(fetch, node, "/collections/locked/shards/0/snapshot") for _ in range(16)]
            wait_until(lambda: sum(call.done() for call in calls) == 8, "the refusals")
            node.put("/collections/free/points?wait=true&timeout=20", {"points": [{"id": 1, "vector": {}}]})
        same(sorted(call.result()[0].status for call in calls), [200] * 8 + [429] * 8)


def test_kill_at_every_step_of_a_recovery(node):
    data, earlier, present = make_two_states(node, "killed")
    with contextlib.closing(node.connect()) as connection:
        connection.request(
            "POST", "/collections/killed/snapshots/upload", FORM_HEAD + data, FORM | {"content-length": 10**7}
        )
        node.kill().start()
    steps = STEPS + FURTHER_STEPS * in_long_run("kills at further steps of a recovery")
    for name, step in [*(("killed", step) for step in steps), ("born", "RENAME TO"), ("killed", AFTER_COMMIT)]:
        pause_at(node, step)
        same(upload(node, name, data, query="?wait=false").status, 202)
        wait_for(node, "PgSleep")
        node.kill().launch()
        wait_until(lambda: end_pause(node) is None, "PostgreSQL")
        node.wait_ready()
        wanted = earlier if step == AFTER_COMMIT else present
        same_points(all_points(node, "killed"), wanted)
        same(node.get("/collections/killed")["points_count"], len(wanted))
        same(node.get("/collections/born/exists"), {"exists": False})
        require_no_leftovers(node)
    restore(node, "born", data)
    same_points(all_points(node, "born"), earlier)


def test_a_shutdown_or_a_lost_session_cleans_up(node):
    data, earlier, _ = make_two_states(node, "stopped")
    with ThreadPoolExecutor() as pool:
        pause_at(node, "^COPY")
        recovery = pool.submit(upload, node, "unborn", data)
        wait_for(node, "PgSleep")
        node.psql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
        same(recovery.result().status, 503)
    require_no_leftovers(node)
    upload(node, "unborn", data, query="?wait=false")
    wait_for(node, "PgSleep")
    dropped_at_start = node.log().count("of an interrupted recovery")
    node.restart()
    end_pause(node)
    same(node.log().count("of an interrupted recovery"), dropped_at_start)
    restore(node, "unborn", data)
    same_points(all_points(node, "unborn"), earlier)


def add_rows(node, name, config, count, vector):
    """By SQL, which is much faster than the API."""
    node.put(f"/collections/{name}", config | {"hnsw_config": {"m": 0}})
    table = node.psql(f"SELECT table_name FROM qdrant_storage.collection_sizes WHERE name = '{name}'")
    node.psql(
        f"INSERT INTO qdrant_storage.{table} SELECT n::text::point_id, 1, jsonb_build_object('n', n), {vector}"
        f" FROM generate_series(1, {count}) n"
    )


def digest_of(node, name):
    return node.psql(
        f"SELECT count(*), sum(hashtext(id || payload::text || md5(vector_send(vector)))) FROM qdrant.{name}"
    )


def peak_megabytes(node):
    return int(re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{node.process.pid}/status").read_text())[1]) / 1024


def test_many_points_take_several_segments(node):
    add_rows(node, "many", {"vectors": {"size": 1, "distance": "Dot"}}, 260_000, "ARRAY[n]::vector")
    data = snapshot_of(node, "many")
    same(data.count(b"files/segment.json"), 2)
    restore(node, "more", data)
    same(digest_of(node, "more"), digest_of(node, "many"))


def test_three_hundred_megabytes_pass_in_little_memory(node):
    add_rows(node, "large", {"vectors": {"size": 2000, "distance": "Dot"}}, 38_000, "array_fill(n, '{2000}')::vector")
    same(node.request("POST", "/collections/large/snapshots?wait=false").status, 202)
    wait_until(
        lambda: any(file.stat().st_size for file in node.directory.glob("snapshots/.unfinished*")), "its first bytes"
    )
    node.kill().start()
    require_no_leftovers(node)

    made = node.post("/collections/large/snapshots")
    assert made["size"] > 300e6, made
    restore(node, "uploaded", node.directory / "snapshots/large" / made["name"], query=f"?checksum={made['checksum']}")
    same(digest_of(node, "uploaded"), digest_of(node, "large"))
    node.put(
        "/collections/uploaded/shards/0/snapshots/recover",
        {"location": f"{node.url}/collections/large/shards/0/snapshot"},
    )
    same(digest_of(node, "uploaded"), digest_of(node, "large"))
    print(f"# peak memory of vecextd: {peak_megabytes(node):.0f} MB")
    assert peak_megabytes(node) < 150


def test_a_stream_ends_with_its_reader_or_its_collection(node):
    def is_idle():
        return not node.psql("SELECT pid FROM pg_stat_activity WHERE application_name = 'vecextd snapshots'")

    @contextlib.contextmanager
    def begun_stream():
        with contextlib.closing(node.connect()) as connection:
            connection.request("GET", "/collections/large/shards/0/snapshot")
            with connection.getresponse() as response:
                response.read(1000)
                yield response

    with begun_stream():
        assert not is_idle()
        node.put("/collections/large/points?wait=true", {"points": [{"id": 1, "vector": [1] * 2000}]})
    wait_until(is_idle)
    with begun_stream() as response, ThreadPoolExecutor() as pool:
        pool.submit(node.delete, "/collections/large").result(20)  # the stream would time out after 30 s
        assert pool.submit(response.read).exception(), "the cut stream passed for a whole one"
    wait_until(is_idle)
