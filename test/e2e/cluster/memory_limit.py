"""No request takes a server with 512 MB past its limit, whatever its shape. SEED draws other shapes.

A shape is a function from a size in bytes to a request. The sizes reach far beyond what fits.
"""

import contextlib
import gzip
import json
import os
import random
import struct
from concurrent.futures import ThreadPoolExecutor, wait
from functools import partial

import grpc
import pytest
import tap
from grpc_call import Method, open_channel
from mock_memory import LAUNCHER, LIMIT_MB, can_mock_limit, used_megabytes
from peers import PATIENCE, wait_for_agreement, wait_until
from tap import same

MB = 1 << 20
SEED = int(os.environ.get("SEED", "1"))
DIMENSIONS, POINTS = 1536, 10_000
TOO_LARGE = "MB of memory that one request may use"
NO_GRAPH = {"hnsw_config": {"m": 0}}
VECTOR = struct.pack(f"<{DIMENSIONS}f", *(1 / (3 + i) for i in range(DIMENSIONS)))


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(*path):
    """A protobuf field: its number, those of the fields within, and the innermost value."""
    value = field(*path[1:]) if len(path) > 2 else path[1]
    if isinstance(value, int):
        return varint(path[0] << 3) + varint(value)
    return varint(path[0] << 3 | 2) + varint(len(value)) + value


def rest(method, path, body, node, headers=None):
    """Returns the answer's bytes, or the text of its error."""
    with contextlib.closing(node.connect(5 * PATIENCE)) as connection:
        text = body if isinstance(body, str) else json.dumps(body)
        connection.request(method, f"/collections/{path}?wait=true&timeout=300", text, headers or {})
        answer = connection.getresponse()
        return answer.read() if answer.status == 200 else answer.read().decode()


def call(method, name, message, node):
    with open_channel(node.host, node.grpc_port) as channel:
        try:
            return channel.unary_unary(f"/qdrant.Points/{method}")(field(1, name) + message, timeout=5 * PATIENCE)
        except grpc.RpcError as error:
            return error.details()


def post(path, body):
    return partial(rest, "POST", path, body)


def repeated(item, size):
    return "[" + ",".join([item] * max(1, size // (len(item) + 1))) + "]"


def upsert(rest_of_point, size, name="small"):
    points = (f'{{"id":{i},{rest_of_point}}}' for i in range(max(1, size // (len(rest_of_point) + 15))))
    return partial(rest, "PUT", f"{name}/points", '{"points":[' + ",".join(points) + "]}")


def payloads(item, each, size):
    return upsert(f'"vector":[1,2],"payload":{{"a":{repeated(item, min(each, size))}}}', size)


def grpc_upsert(name, rest_of_point, ids):
    return partial(call, "Upsert", name, b"".join(field(3, field(1, 1, i) + rest_of_point) for i in ids))


def grpc_payloads(each, size):
    values = field(1, 3, 7) * (min(each, size) // 4)
    point = field(3, field(1, b"a") + field(2, 7, values)) + field(4, 1, 1, VECTOR[:8])
    return grpc_upsert(b"small", point, range(max(1, size // len(point))))


def scroll(points, name="wide"):
    return post(f"{name}/points/scroll", {"limit": points, "with_vector": True})


def grpc_scroll(points, name=b"wide"):
    return partial(call, "Scroll", name, field(4, points) + field(7, 1, 1))


def batch(search, size, name="few"):
    return post(f"{name}/points/query/batch", f'{{"searches":{repeated(json.dumps(search), size)}}}')


def groups(size):
    request = {"query": 0, "group_by": "a", "limit": size // 5000, "group_size": 9, "with_payload": True}
    return post("few/points/query/groups", request)


SHAPES = {
    "lists of digits": partial(payloads, "1", 4000),
    "one list of digits": partial(payloads, "1", 32 * MB),
    "empty objects": partial(payloads, "{}", 100_000),
    "exponents": partial(payloads, "1e300", 32 * MB),
    "one text": lambda size: upsert(f'"vector":{{}},"payload":{{"t":"{"a b " * (size // 4)}"}}', size),
    "tiny points": partial(upsert, '"vector":{}'),
    "whole numbers": lambda size: upsert(f'"vector":{repeated("1", 2 * DIMENSIONS)}', size, "written"),
    "ids": lambda size: post("few/points", f'{{"ids":{repeated("99", size)}}}'),
    "conditions": lambda size: batch({"filter": {"must": [{"is_null": {"key": "b"}}] * 2000}}, size),
    "empty searches": partial(batch, {}),
    "examples": lambda size: post("wide/points/recommend", {"positive": [1] * (size // 100), "limit": 1}),
    "scroll": lambda size: scroll(size // 2000),
    "long payloads": lambda size: scroll(size // 5000, "long"),
    "searches with vectors": lambda size: batch({"limit": 500, "with_vector": True}, size // 4000, "wide"),
    "searches with payloads": lambda size: batch({"with_payload": True}, size // 500),
    "groups": groups,
    "gRPC lists": partial(grpc_payloads, 4000),
    "gRPC one list": partial(grpc_payloads, 32 * MB),
    "gRPC empty searches": lambda size: partial(call, "QueryBatch", b"few", field(2, b"") * (size // 2)),
    "gRPC scroll": lambda size: grpc_scroll(size // 2000),
    "gRPC payloads": lambda size: partial(call, "QueryBatch", b"few", field(2, 11, 1, 1) * (size // 20_000)),
}


def limited(peer):
    if not can_mock_limit():
        pytest.skip("a mount namespace needs root")
    peer.launcher = LAUNCHER
    return peer.start()


def fill(node, **written):
    for name, size in (("wide", DIMENSIONS), ("written", DIMENSIONS), ("small", 2), ("few", 2), ("long", 2)):
        config = {"vectors": {"size": size, "distance": "Dot"}} | NO_GRAPH
        node.put(f"/collections/{name}", config | (written if name in ("written", "small") else {}))
    scored = {"field_name": "t", "field_schema": {"type": "text", "scoring": True}}
    node.put("/collections/small/index?wait=true", scored)
    few = [{"id": i, "vector": [1, i], "payload": {"a": list(range(5000))}} for i in range(10)]
    node.put("/collections/few/points?wait=true", {"points": few})
    all_succeed([upsert('"vector":{}', 32_000, "long")(node)])
    all_succeed([post("long/points/payload", {"filter": {}, "payload": {"t": "x" * 500_000}})(node)])
    for first in range(0, POINTS, 1000):
        all_succeed([grpc_upsert(b"wide", field(4, 1, 1, VECTOR), range(first, first + 1000))(node)])


@pytest.fixture(scope="session")
def nodes(cluster):
    node = limited(cluster.single())
    fill(node)
    return [node]


def within_limit(nodes, name, requests):
    """Sends all at once, to the nodes in turn. Returns the size of each answer, or the text of its error."""

    def send(place):
        answer = requests[place](nodes[place % len(nodes)])
        return len(answer) if isinstance(answer, bytes) else answer

    with ThreadPoolExecutor(len(requests)) as pool:
        sent, peak = [pool.submit(send, i) for i in range(len(requests))], 0
        while wait(sent, 0.05).not_done:
            peak = max(peak, *map(used_megabytes, nodes))
    answers = [each.result() for each in sent]
    print(f"# {name}: {sum(isinstance(each, int) for each in answers)} of {len(sent)} served within {peak} MB")
    assert peak < LIMIT_MB, f"{name}: {peak} MB with SEED={SEED}"
    return answers


def all_succeed(answers):
    same([each for each in answers if isinstance(each, str)], [])


def served_or_refused(nodes, shapes):
    """Refusals name the memory, or a limit that holds on any machine."""
    reasons = (TOO_LARGE, "wait for memory", "16384")
    name = ", ".join(f"{shape} of {size >> 10} kB" for shape, size in shapes)
    for answer in within_limit(nodes, name, [SHAPES[shape](size) for shape, size in shapes]):
        assert isinstance(answer, int) or any(reason in answer for reason in reasons), f"{name}: {answer}"


def random_shapes(nodes, rounds):
    draw = random.Random(SEED)
    for _ in range(rounds):
        served_or_refused(
            nodes, [(shape, int(MB * 30 ** draw.uniform(-0.5, 1))) for shape in draw.sample(list(SHAPES), 4)]
        )


def test_one_large_answer_is_sent_in_parts(nodes):
    all_succeed(within_limit(nodes, "10,000 vectors", [scroll(POINTS), grpc_scroll(POINTS)]))


def test_many_answers_wait_for_each_other(nodes):
    all_succeed(within_limit(nodes, "1,000 vectors", [scroll(1000), grpc_scroll(1000)] * 16))


def test_an_answer_in_parts_is_the_same(nodes):
    (node,) = nodes
    one = node.get("/collections/wide/points/0")
    remote = {"accept-encoding": "gzip", "via": "1.1 proxy"}
    for text in (scroll(200)(node), gzip.decompress(scroll(200)(node, remote))):
        assert json.loads(text)["result"] == {"points": [one | {"id": i} for i in range(200)], "next_page_offset": 200}
    numbers = Method("Points", "Scroll").decode(grpc_scroll(10, b"few")(node)).split("integer_value:")[1:]
    assert [int(each.split()[0]) for each in numbers] == list(range(5000)) * 10


@pytest.mark.long
def test_payloads_are_parsed_one_by_one(nodes):
    all_succeed(within_limit(nodes, "2,000 lists of tokens", [payloads("1234,12345", 11_000, 22_000_000)]))


@pytest.mark.long
def test_a_long_text_keeps_its_words(nodes):
    text = "first " + "a b " * (2 * MB) + "last"
    all_succeed(within_limit(nodes, "a long text", [upsert(f'"vector":{{}},"payload":{{"t":"{text}"}}', 1)]))
    words = {"filter": {"must": {"key": "t", "match": {"text": "first a b last"}}}}
    same(nodes[0].post("/collections/small/points/count", words)["count"], 1)


def test_a_commit_gets_memory_while_updates_wait_for_its_points(nodes):
    (node,) = nodes
    node.put("/collections/held", {"vectors": {}, "shard_number": 2})
    node.psql("IMPORT FOREIGN SCHEMA qdrant LIMIT TO (held) FROM SERVER vecextd INTO public")
    assert isinstance(upsert(f'"vector":{{}},"payload":{{"t":"{"x" * 1000}"}}', 8 * MB, "held")(node), bytes)
    waiter = upsert(f'"vector":{{}},"payload":{{"t":"{"y" * 10_000}"}}', 3 * MB, "held")
    writing = "SELECT pid FROM pg_locks WHERE relation = 'qdrant_storage.sql_writes'::regclass AND mode ~ 'RowExcl'"
    with ThreadPoolExecutor(9) as pool:
        commit = pool.submit(node.psql, """UPDATE held SET payload = payload || '{"sql": 1}'""")
        wait_until(lambda: commit.done() or node.psql(writing), "the COMMIT's first write")
        same([type(answer) for answer in pool.map(waiter, [node] * 8)], [bytes] * 8)
        commit.result()


def test_points_before_a_far_offset_take_no_memory(nodes):
    (node,) = nodes
    node.put("/collections/paged", {"vectors": {"size": 1, "distance": "Dot"}, "shard_number": 3} | NO_GRAPH)
    node.put("/collections/paged/points?wait=true", {"points": [{"id": i, "vector": [-i]} for i in range(600)]})
    all_succeed([post("paged/points/payload", {"filter": {}, "payload": {"t": "x" * 500_000}})(node)])
    for query in ([1], None):
        page = node.post("/collections/paged/points/query", {"query": query, "offset": 598, "with_payload": True})
        same([(point["id"], len(point["payload"]["t"])) for point in page["points"]], [(598, 500_000), (599, 500_000)])


def test_a_far_offset_keeps_each_place_of_a_point_in_an_order(nodes):
    (node,) = nodes
    node.put("/collections/ordered", {"vectors": {}, "shard_number": 2})
    node.put("/collections/ordered/index?wait=true", {"field_name": "a", "field_schema": "integer"})
    points = [{"id": i, "vector": {}, "payload": {"a": [10 * i, 10 * i + 1]}} for i in range(8)]
    node.put("/collections/ordered/points?wait=true", {"points": points})
    request = {"query": {"order_by": "a"}, "offset": 6, "limit": 4, "with_payload": True}
    same([point["id"] for point in node.post("/collections/ordered/points/query", request)["points"]], [3, 3, 4, 4])


def test_what_cannot_fit_is_refused(nodes):
    for shape in ("one list of digits", "gRPC one list", "searches with vectors"):
        (answer,) = within_limit(nodes, shape, [SHAPES[shape](8 * MB)])
        assert TOO_LARGE in str(answer), answer


def test_long_rows_are_charged_while_they_arrive(nodes):
    served_or_refused(nodes, [("long payloads", 8 * MB)] * 4)


def test_random_shapes(nodes):
    random_shapes(nodes, 12 if tap.in_long_run("more shapes") else 1)


@pytest.mark.long
@pytest.mark.parametrize("shape", SHAPES)
def test_each_shape(nodes, shape):
    for megabytes in (2, 8, 30):
        served_or_refused(nodes, [(shape, megabytes * MB)])


@pytest.mark.long
def test_a_client_that_does_not_read_gives_way(nodes):
    (node,) = nodes
    everything = {"limit": POINTS, "with_vector": True}
    with contextlib.closing(node.connect(PATIENCE)) as idle:
        idle.request("POST", "/collections/wide/points/scroll", json.dumps(everything))
        same(idle.getresponse().status, 200)
        same(node.request("POST", "/collections/wide/points/scroll?timeout=1", everything).status, 408)
        all_succeed([grpc_scroll(POINTS)(node)])


@pytest.mark.long
def test_peers(cluster):
    first = limited(cluster.peer())
    peers = [first, limited(cluster.peer(bootstrap=first))]
    wait_for_agreement(peers)
    fill(first, replication_factor=2)
    test_one_large_answer_is_sent_in_parts(peers)
    test_many_answers_wait_for_each_other(peers)
    test_payloads_are_parsed_one_by_one(peers)
    change = {"points": list(range(1900))[::-1], "payload": {"long": "x" * 100_000, "mark": 1}}
    all_succeed(within_limit(peers, "one payload for many points", [post("small/points/payload", change)]))
    marked = {"filter": {"must": {"key": "mark", "match": {"value": 1}}}}
    same([peer.post("/collections/small/points/count", marked)["count"] for peer in peers], [1900] * 2)
    random_shapes(peers, 4)


@pytest.mark.long
def test_replicas_take_turns_with_the_updates_of_all_peers(cluster):
    first = limited(cluster.peer())
    peers = [first, *(limited(cluster.peer(bootstrap=first)) for _ in range(3))]
    wait_for_agreement(peers)
    point = f'"vector":{{}},"payload":{{"a":{repeated("1", 2 * MB)}}}'
    for peer in peers:
        first.put(f"/collections/{peer}?timeout=60", {"vectors": {}, "shard_number": 1, "replication_factor": 4})
    requests = [upsert(point.replace('"a"', f'"a{turn}"'), 1, peer.name) for turn in range(2) for peer in peers]
    all_succeed(within_limit(peers, "a long list through each peer", requests))
