# remote_shards.py: requests to a shard whose peer is slow, busy, dead or removed.
# The collection has one shard on each of three peers. A table lock makes the third one wait.

import contextlib
import struct
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor

import tap
from peers import HOST, Cluster, wait_until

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


def timeout_travels(a, b, c):
    with locked(c, "ACCESS EXCLUSIVE"):
        fails(a.request("POST", f"{ITEMS}/points/query?timeout=1", QUERY), 408, "Operation 'query' timed out after 1s")
        wait_for_sessions(c, WAITING, 0)


def lock_spares_other_collections(a, b, c):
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


def cancellation_travels(a, b, c):
    scroll = b"\x0a\x05items"  # ScrollPoints with only its collection_name
    curl = ["curl", "-s", "--noproxy", "*", "--http2-prior-knowledge", "--data-binary", "@-", "-H", "te: trailers"]
    curl += ["-H", "content-type: application/grpc", f"http://{HOST}:{a.grpc_port}/qdrant.Points/Scroll"]
    with locked(c, "ACCESS EXCLUSIVE"), subprocess.Popen(curl, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as client:
        client.stdin.write(struct.pack(">BI", 0, len(scroll)) + scroll)
        client.stdin.close()
        wait_for_sessions(c, WAITING, 1)
        client.kill()
        wait_for_sessions(c, WAITING, 0)


def peers_are_asked_first(a, b, c):
    with locked(a, "ACCESS EXCLUSIVE") as threads, locked(b, "ACCESS EXCLUSIVE"), locked(c, "ACCESS EXCLUSIVE"):
        found = threads.submit(a.post, f"{ITEMS}/points/query", QUERY)
        for peer in (a, b, c):
            wait_for_sessions(peer, WAITING, 1)
    tap.same(len(found.result()["points"]), 10)


def late_updates(a, b, c):
    ids = ids_on(c)[:1]
    with locked(c, "SHARE") as threads:
        first = threads.submit(a.put, f"{UPSERT}&timeout=1", points(ids, by="first"))
        wait_for_sessions(c, WAITING, 1)
        fails(b.request("PUT", f"{UPSERT}&timeout=1", points(ids, by="second")), 408, "'update' timed out after 1s")
        tap.same(len(a.post(f"{ITEMS}/points/query", QUERY)["points"]), 10)
    tap.same(first.result()["status"], "wait_timeout")
    tap.same(b.get(f"{ITEMS}/points/{ids[0]}")["payload"], {"by": "first"})


def waiting_holds_no_lock(a, b, c):
    with locked(c, "SHARE") as threads:
        update = threads.submit(a.put, UPSERT, points(range(30)))
        wait_for_sessions(c, WAITING, 1)
        change = threads.submit(b.put, f"{ITEMS}/vectors/w?wait=true", {"dense": {"size": 3, "distance": "Dot"}})
        wait_until(lambda: a.psql(f"SELECT count(v2) FROM {table(a)}"), "the new column", seconds=30)
        assert not update.done()
    tap.same(update.result()["status"], "completed")
    change.result()


def columns_change_under_load(*peers):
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


def builds_show_everywhere(a, b, c):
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


def rate_limit_is_the_coordinators(a, b, c):
    a.patch(ITEMS, {"strict_mode_config": {"enabled": True, "read_rate_limit": 2}})
    for peer in (a, b):
        tap.same([peer.request("POST", f"{ITEMS}/points/query", QUERY).status for _ in range(3)], [200, 200, 429])
    a.patch(ITEMS, {"strict_mode_config": {"enabled": False}})


def dead_peer(a, b, c):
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


def lost_shard(a, b, c):
    wait_until(lambda: a.delete(f"/cluster/peer/{c.id}?force=true"), "the removal")
    left = sorted(ids_on(a) + ids_on(b))
    tap.same(a.post(f"{ITEMS}/points/count", {}), {"count": len(left)})
    fails(a.request("PUT", UPSERT, points(range(100))), 500, "has no replica")
    tap.same([point["id"] for point in a.post(f"{ITEMS}/points", {"ids": list(range(100))})], left)
    a.put(UPSERT, points(left))


def main():
    with Cluster() as cluster:
        peers = cluster.start(3)
        peers[0].put(ITEMS, {"vectors": {"v": {"size": 2, "distance": "Dot"}}, "shard_number": 3})
        peers[0].put(UPSERT, points(range(30)))
        for name, function in (
            ("a timeout ends the statement on the other peer", timeout_travels),
            ("so does a gRPC client that hangs up", cancellation_travels),
            ("calls for a locked table leave room for other collections", lock_spares_other_collections),
            ("all shards work at the same time", peers_are_asked_first),
            ("an update that began in time is applied, and a later one is not", late_updates),
            ("a peer that waits for another can still add a column", waiting_holds_no_lock),
            ("updates and searches through all peers survive changes of columns", columns_change_under_load),
            ("a running or failed build shows on other peers", builds_show_everywhere),
            ("only the peer that the client called takes rate limit tokens", rate_limit_is_the_coordinators),
            ("only requests that need a dead peer fail, and updates tell their outcome", dead_peer),
            ("a shard without replicas reads as empty and refuses updates", lost_shard),
        ):
            cluster.case(name, function, *peers)
    tap.finish()


if __name__ == "__main__":
    main()
