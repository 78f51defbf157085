# overload.py: many large requests fit into a node with 512 MB, and a locked table delays only its own requests.
# The node reads its limit from mock files in its own mount namespace. The test measures what it then uses.

import contextlib
import gzip
import json
import select
import zlib
from concurrent.futures import ThreadPoolExecutor, wait

import grpc
import tap
from grpc_call import Method, grpc_call, open_channel
from mock_memory import LAUNCHER, LIMIT_MB, can_mock_limit, used_megabytes
from peers import PATIENCE, Cluster, open_transaction, wait_until
from tap import same

WORKERS, MOST_SLOW = 16, 160
FULL_LANE = WORKERS + MOST_SLOW // 4
WRITERS = 64 if tap.in_long_run("64 writers") else 14
UPSERT, QUERY = Method("Points", "Upsert"), Method("Points", "Query")
POINT = {"points": [{"id": 1, "vector": [1, 2]}]}


def send(stack, method, path, body, headers=None):
    connection = stack.enter_context(contextlib.closing(node.connect(3 * PATIENCE)))
    connection.request(method, f"/collections/{path}", body, headers or {})
    return connection


def put(path, body, headers=None):
    with contextlib.ExitStack() as stack:
        return send(stack, "PUT", f"{path}/points?wait=true", body, headers).getresponse().status


def upsert_over_grpc(channel, message, compression=None):
    try:
        channel.unary_unary(UPSERT.path)(message, compression=compression, timeout=3 * PATIENCE)
    except grpc.RpcError as error:
        return 503 if error.code() == grpc.StatusCode.UNAVAILABLE else error.code()
    return 200


def wide_message(name, count):
    """Joined messages are one message with all their points. These ids all take two bytes."""
    point = UPSERT.encode(f"points {{ id {{ num: 128 }} vectors {{ vector {{ data: {[0.5] * 1536} }} }} }}")
    ids = (bytes([8, 128 | i % 128, 1 + i // 128]) for i in range(count))
    return UPSERT.encode(f'collection_name: "{name}"') + b"".join(point.replace(b"\x08\x80\x01", i, 1) for i in ids)


def large_upserts_fit():
    vector = json.dumps([0.1234567] * 1536)
    body = ('{"points": [' + ",".join(f'{{"id": {i}, "vector": {vector}}}' for i in range(1000)) + "]}").encode()
    texts = json.dumps({"points": [{"id": i, "vector": {}, "payload": {"t": "x" * 16000}} for i in range(1000)]})
    texts, message = texts.encode(), wide_message("wide", 2700)
    zipped, deflated = gzip.compress(body, 1), zlib.compress(texts, 1)
    node.put("/collections/wide", {"vectors": {"size": 1536, "distance": "Dot"}, "hnsw_config": {"m": 0}})
    with open_channel(node.host, node.grpc_port) as channel, ThreadPoolExecutor(WRITERS) as pool:
        ways = [
            lambda: put("wide", body),
            lambda: put("plain", texts),
            lambda: put("wide", iter([body])),  # chunked
            lambda: put("wide", zipped, {"content-encoding": "gzip"}),
            lambda: put("plain", deflated, {"content-encoding": "deflate"}),
            lambda: upsert_over_grpc(channel, message),
            lambda: upsert_over_grpc(channel, message, grpc.Compression.Gzip),
        ]
        writes, peak = [pool.submit(ways[i % len(ways)]) for i in range(WRITERS)], 0
        while wait(writes, 0.1).not_done:
            peak = max(peak, used_megabytes(node))
        statuses = [write.result() for write in writes]
        print(f"# {statuses.count(200)} of {WRITERS} upserts succeeded, within {peak} MB")
        assert set(statuses) <= {200, 503} and 16 < peak < LIMIT_MB, (statuses, peak)
        for i, way in enumerate(ways):
            assert 200 in statuses[i :: len(ways)] or way() == 200, i
        same(upsert_over_grpc(channel, message * 3), grpc.StatusCode.RESOURCE_EXHAUSTED, "what cannot fit")
    same(node.post("/collections/wide/points/count", {})["count"], 128 + 2700)


def slow_senders_give_way():
    with contextlib.ExitStack() as stack:
        slow = [send(stack, "PUT", "plain/points", b"{", {"content-length": 32 << 20}) for _ in range(3)]
        node.put("/collections/plain/points", POINT)
        same(put("plain", json.dumps(POINT) + " " * (1 << 20)), 200)
        refused = select.select([each.sock for each in slow], [], [], PATIENCE)[0][0].recv(1000)
        assert b" 503 " in refused and b"arrives too slowly" in refused, refused


def a_locked_table_leaves_memory_for_others():
    body = json.dumps(POINT) + " " * (2 << 20)
    waiting = "SELECT count(*) >= 2 FROM pg_stat_activity WHERE wait_event_type = 'Lock'"
    with ThreadPoolExecutor(40) as pool, open_channel(node.host, node.grpc_port) as channel:
        with open_transaction(node, "LOCK locked IN EXCLUSIVE MODE"):
            # Updates of one point would wait for each other, and not for the lock.
            writes = [pool.submit(put, "locked", body.replace("1", str(i), 1)) for i in range(40)]
            wait_until(lambda: node.psql(waiting) == "t", "the upserts")
            for _ in range(3):
                same((put("plain", body), upsert_over_grpc(channel, wide_message("wide", 350))), (200, 200))
            assert not any(write.done() for write in writes)
        same({write.result() for write in writes}, {200})


def others_answer():
    for name in ("plain", "free"):
        node.put(f"/collections/{name}/points", POINT)
        same(len(node.post(f"/collections/{name}/points/query", {"query": [1, 1]})["points"]), 1)
        same(grpc_call(node, "Query", f'collection_name: "{name}"', "Points")[0], 0)
    same(node.request("GET", "/metrics").status, 200)
    node.put("/collections/new", {"vectors": {"size": 2, "distance": "Dot"}})
    node.delete("/collections/new")


def only_its_requests_wait(name, table):
    query = QUERY.encode(f'collection_name: "{name}" timeout: 999')
    upsert = UPSERT.encode(
        f'collection_name: "{name}" timeout: 999 points {{ id {{ num: 1 }} vectors {{ vector {{ data: [1, 2] }} }} }}'
    )
    with contextlib.ExitStack() as stack, open_channel(node.host, node.grpc_port) as channel:
        with open_transaction(node, f"LOCK {table}"):
            reads = [send(stack, "POST", f"{name}/points/query?timeout=999", "{}") for _ in range(FULL_LANE + 1)]
            writes = [send(stack, "PUT", f"{name}/points?timeout=999", json.dumps(POINT)) for _ in range(WORKERS + 4)]
            calls = [channel.unary_unary(QUERY.path).future(query) for _ in range(WORKERS + 4)]
            calls += [channel.unary_unary(UPSERT.path).future(upsert) for _ in range(WORKERS + 4)]
            answered = wait_until(lambda: select.select([read.sock for read in reads], [], [], 1)[0], "a refusal")
            assert f"Too many reads of collection `{name}`" in answered[0].recv(1000).decode()
            reads = [read for read in reads if read.sock is not answered[0]]
            others_answer()
            for _ in range(WORKERS):
                reads.pop(0).close()
            others_answer()
        same({each.getresponse().status for each in reads + writes}, {200})
        same({call.code() for call in calls}, {grpc.StatusCode.OK})


with Cluster({"service.max_workers": WORKERS, "service.max_slow_requests": MOST_SLOW}) as cluster:
    node = cluster.single({"postgres.pool_size": 8})
    if can_mock_limit():
        node.launcher = LAUNCHER
    node.start()
    for collection in ("plain", "own"):
        node.put(f"/collections/{collection}", {"vectors": {"size": 2, "distance": "Dot"}})
    for attached in ("locked", "free"):
        node.psql(f"""CREATE TABLE {attached} (id int PRIMARY KEY, v vector(2)); GRANT ALL ON {attached} TO qdrant_api;
            SELECT qdrant_admin.attach_table('{attached}', distances => '{{"v": "Dot"}}')""")
    wait_until(lambda: node.request("GET", "/collections/free").status == 200, "the attached tables")
    for function in (large_upserts_fit, slow_senders_give_way, a_locked_table_leaves_memory_for_others):
        if node.launcher:
            cluster.case(function.__name__.replace("_", " "), function)
        else:
            tap.skip(function.__name__.replace("_", " "), "a mount namespace needs root")
    cluster.case("a locked attached table delays only its requests", only_its_requests_wait, "locked", "locked")
    cluster.case("so does a locked collection", only_its_requests_wait, "own", "qdrant.own")
tap.finish()
