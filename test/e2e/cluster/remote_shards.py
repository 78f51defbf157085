# remote_shards.py: requests to a shard whose peer is slow, busy, dead or removed.
# The collection has one shard on each of three peers. A table lock makes the third one wait.

import contextlib
import random
import struct
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
import tap
from peers import HOST, wait_until

ITEMS = "/collections/items"
UPSERT = f"{ITEMS}/points?wait=true"
QUERY = {"query": [1, 1], "using": "v"}
WAITING = "FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND backend_type = 'client backend'"
SLEEPING = "FROM pg_stat_activity WHERE wait_event = 'PgSleep'"


def points(ids, **payload):
    return {"points": [{"id": n, "vector": {"v": [n, 1]}, "payload": payload} for n in ids]}


def table(peer):
    shards = "qdrant_storage.shards JOIN qdrant_storage.collections ON number = collection WHERE name = 'items'"
    return peer.psql(f"SELECT format('qdrant_storage.c%s_s%s', collection, shard) FROM {shards}")


def ids_on(peer):
    return [int(line) for line in peer.psql(f"SELECT id FROM {table(peer)} ORDER BY id").split()]


def wait_for_sessions(peer, which, count):
    """For less than a search's default timeout, which would end the statement anyway."""
    wait_until(lambda: peer.psql(f"SELECT count(*) {which}") == str(count), f"{count} {which}", seconds=30)


@contextlib.contextmanager
def locked(peer, mode):
    """Yields threads for requests that will wait."""
    with ThreadPoolExecutor(64) as threads:
        threads.submit(peer.psql_error, f"BEGIN; LOCK {table(peer)} IN {mode} MODE; SELECT pg_sleep(100)")
        wait_for_sessions(peer, SLEEPING, 1)
        try:
            yield threads
        finally:
            if peer.is_running:
                peer.psql(f"SELECT pg_cancel_backend(pid) {SLEEPING}")


def fails(answer, status, text):
    assert answer.status == status and text in answer.error, answer


@pytest.fixture(scope="session")
def peers(cluster):
    peers = cluster.start(3)
    peers[0].put(ITEMS, {"vectors": {"v": {"size": 2, "distance": "Dot"}}, "shard_number": 3})
    peers[0].put(UPSERT, points(range(30)))
    return peers


def test_a_timeout_ends_the_statement_on_the_other_peer(a, c):
    with locked(c, "ACCESS EXCLUSIVE"):
        fails(a.request("POST", f"{ITEMS}/points/query?timeout=1", QUERY), 408, "Operation 'query' timed out after 1s")
        wait_for_sessions(c, WAITING, 0)


def test_so_does_a_grpc_client_that_hangs_up(a, c):
    scroll = b"\x0a\x05items"  # ScrollPoints with only its collection_name
    curl = ["curl", "-s", "--noproxy", "*", "--http2-prior-knowledge", "--data-binary", "@-", "-H", "te: trailers"]
    curl += ["-H", "content-type: application/grpc", f"http://{HOST}:{a.grpc_port}/qdrant.Points/Scroll"]
    with locked(c, "ACCESS EXCLUSIVE"), subprocess.Popen(curl, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as client:
        client.stdin.write(struct.pack(">BI", 0, len(scroll)) + scroll)
        client.stdin.close()
        wait_for_sessions(c, WAITING, 1)
        client.kill()
        wait_for_sessions(c, WAITING, 0)


def test_calls_for_a_locked_table_leave_room_for_other_collections(a, b, c):
    other = "/collections/other"
    a.put(other, {"vectors": {"v": {"size": 2, "distance": "Dot"}}, "shard_number": 3})
    for method, path, body in (("POST", "points/query", QUERY), ("PUT", "points?wait=true", points(range(30)))):
        with locked(c, "ACCESS EXCLUSIVE") as threads:
            waiting = [threads.submit(peer.call, method, f"{ITEMS}/{path}", body) for peer in (a, b) * 20]
            wait_until(lambda: c.psql(f"SELECT pid {WAITING}"), "a statement that waits")
            for peer in (a, b) * 10:
                tap.same(peer.request(method, f"{other}/{path}", body, seconds=20).status, 200)
        for request in waiting:
            request.result()
    a.delete(other)


def test_all_shards_work_at_the_same_time(a, b, c):
    with locked(a, "ACCESS EXCLUSIVE") as threads, locked(b, "ACCESS EXCLUSIVE"), locked(c, "ACCESS EXCLUSIVE"):
        found = threads.submit(a.post, f"{ITEMS}/points/query", QUERY)
        for peer in (a, b, c):
            wait_for_sessions(peer, WAITING, 1)
    tap.same(len(found.result()["points"]), 10)


def test_updates_that_wait_for_a_lock_end_by_their_timeouts(a, b, c):
    ids = ids_on(c)[:1]
    a.put(UPSERT, points(ids, by="earlier"))
    with locked(c, "SHARE") as threads:
        first = threads.submit(a.request, "PUT", f"{UPSERT}&timeout=10", points(ids, by="first"))
        wait_for_sessions(c, WAITING, 1)
        fails(b.request("PUT", f"{UPSERT}&timeout=1", points(ids, by="second")), 408, "'update' timed out after 1s")
        tap.same(len(a.post(f"{ITEMS}/points/query", QUERY)["points"]), 10)
        fails(first.result(), 408, "'update' timed out")
        wait_for_sessions(c, WAITING, 0)
    tap.same(b.get(f"{ITEMS}/points/{ids[0]}")["payload"], {"by": "earlier"})


def test_a_peer_that_waits_for_another_can_still_add_a_column(a, b, c):
    with locked(c, "SHARE") as threads:
        update = threads.submit(a.put, UPSERT, points(range(30)))
        wait_for_sessions(c, WAITING, 1)
        change = threads.submit(b.put, f"{ITEMS}/vectors/w?wait=true", {"dense": {"size": 3, "distance": "Dot"}})
        wait_until(lambda: a.psql(f"SELECT count(v2) FROM {table(a)}"), "the new column", seconds=30)
        assert not update.done()
    tap.same(update.result()["status"], "completed")
    change.result()


def test_updates_and_searches_through_all_peers_survive_changes_of_columns(peers):
    done = threading.Event()

    def write(peer):
        rounds = 0
        while not done.is_set():
            peer.put(UPSERT, points(range(30)))
            tap.same(len(peer.post(f"{ITEMS}/points/query", QUERY | {"with_vector": True})["points"]), 10)
            rounds += 1
        return rounds

    with ThreadPoolExecutor(6) as threads:
        writers = [threads.submit(write, peer) for peer in peers * 2]
        try:
            for size, peer in enumerate(peers * 2, 1):
                peer.delete(f"{ITEMS}/vectors/w?wait=true")
                peer.put(f"{ITEMS}/vectors/w?wait=true", {"dense": {"size": size, "distance": "Dot"}})
        finally:
            done.set()
    assert all(writer.result() for writer in writers)


def test_a_page_is_full_and_passes_its_filter_while_points_change(a, b, c):
    paged, done = "/collections/paged", threading.Event()
    a.put(paged, {"vectors": {"v": {"size": 2, "distance": "Dot"}}, "shard_number": 3})
    a.put(f"{paged}/points?wait=true", points(range(120), owner="mine"))
    mine = {"filter": {"must": [{"key": "owner", "match": {"value": "mine"}}]}, "with_payload": True}
    ranked = {"prefetch": [QUERY | {"limit": 100}]}
    full = [QUERY | {"offset": 30}, {"offset": 30}, ranked | {"query": {"fusion": "rrf"}}]
    full.append(ranked | {"query": {"formula": "$score"}, "offset": 11})
    diverse = QUERY | {"query": {"nearest": [1, 1], "mmr": {}}}

    def change_odd_points(draw):
        while not done.is_set():
            ids = draw.sample(range(1, 120, 2), 20)
            if owner := draw.choice(("mine", "mine", "other", None)):
                b.put(f"{paged}/points?wait=true", points(ids, owner=owner))
            else:
                b.post(f"{paged}/points/delete?wait=true", {"points": ids})

    with ThreadPoolExecutor(2) as threads:
        writers = [threads.submit(change_odd_points, random.Random(seed)) for seed in (1, 2)]
        try:
            for query in full * 30:
                page = c.post(f"{paged}/points/query", query | mine)["points"]
                tap.same([point["payload"] for point in page], [{"owner": "mine"}] * 10, query)
            for _ in range(30):
                groups = c.post(f"{paged}/points/query/groups", QUERY | mine | {"group_by": "owner", "group_size": 10})
                hits = c.post(f"{paged}/points/query", diverse | mine)["points"] + groups["groups"][0]["hits"]
                tap.same({point["payload"]["owner"] for point in hits}, {"mine"})
        finally:
            done.set()
    for writer in writers:
        writer.result()
    a.delete(paged)


def test_a_running_or_failed_build_shows_on_other_peers(a, b, c):
    def is_idle(peer):
        builds = peer.get(f"{ITEMS}/optimizations?with=queued,completed")
        return builds["completed"] and not builds["running"] and not builds["queued"]

    with locked(c, "ROW EXCLUSIVE"):
        a.patch(ITEMS, {"vectors": {"v": {"hnsw_config": {"m": 8}}}})
        wait_for_sessions(c, WAITING, 1)
        wait_until(lambda: is_idle(a), "the end of the local build")
        tap.same(a.get(ITEMS)["status"], "yellow")
        c.psql(f"SELECT pg_cancel_backend(pid) {WAITING}")
    wait_until(lambda: a.get(ITEMS)["status"] == "red", "red", seconds=30)
    assert "cancel" in b.get(ITEMS)["optimizer_status"]["error"]
    a.patch(ITEMS, {"vectors": {"v": {"hnsw_config": {"m": 12}}}})
    wait_until(lambda: a.get(ITEMS)["status"] == "green", "green")


def test_only_the_peer_that_the_client_called_takes_rate_limit_tokens(a, b):
    a.patch(ITEMS, {"strict_mode_config": {"enabled": True, "read_rate_limit": 2}})
    for peer in (a, b):
        tap.same([peer.request("POST", f"{ITEMS}/points/query", QUERY).status for _ in range(3)], [200, 200, 429])
    a.patch(ITEMS, {"strict_mode_config": {"enabled": False}})


def test_only_requests_that_need_a_dead_peer_fail_and_updates_tell_their_outcome(a, b, c):
    lost = ids_on(c)
    with locked(c, "SHARE") as threads:
        update = threads.submit(a.request, "PUT", UPSERT, points(lost))
        wait_for_sessions(c, WAITING, 1)
        c.kill()
    fails(update.result(), 500, f"on peer {c.id} may or may not have been applied")
    fails(a.request("POST", f"{ITEMS}/points/count", {}), 500, "Service internal error: 1 of 1 read operations failed:")
    fails(a.request("PUT", UPSERT, points(lost)), 500, f"on peer {c.id} was not applied")
    # Without `wait`, missing points on other shards are no error. They must not hide this one.
    fails(a.request("POST", f"{ITEMS}/points/payload/clear", {"points": list(range(100, 130))}), 500, "not applied")
    a.put(UPSERT, points(ids_on(b), by="a"))
    tap.same(a.get(f"{ITEMS}/points/{ids_on(b)[0]}")["payload"], {"by": "a"})
    for path in ("/metrics", "/telemetry?details_level=3", f"{ITEMS}/cluster", f"{ITEMS}/optimizations"):
        a.get(path)


def test_a_shard_without_replicas_reads_as_empty_and_refuses_updates(a, b, c):
    wait_until(lambda: a.delete(f"/cluster/peer/{c.id}?force=true"), "the removal")
    left = sorted(ids_on(a) + ids_on(b))
    tap.same(a.post(f"{ITEMS}/points/count", {}), {"count": len(left)})
    fails(a.request("PUT", UPSERT, points(range(100))), 500, "has no replica")
    tap.same([point["id"] for point in a.post(f"{ITEMS}/points", {"ids": list(range(100))})], left)
    a.put(UPSERT, points(left))
