# grpc_server.py: what the gRPC server does beside answering the clients' calls:
# reflection, health, deadlines and cancellation down to PostgreSQL, limits of sizes and
# rates, counting.
#
# usage: grpc_server.py URL GRPC_PORT SOCKET       SOCKET: the PostgreSQL's directory for psql

import gzip
import json
import re
import subprocess
import sys
import urllib.request

import grpc
from qdrant_client import grpc as messages
from qdrant_client import models

from clients import connect
from tap import case, finish, same
from waiting import wait_until

url, port, socket = sys.argv[1:4]
NAME = "grpc_server"
client = connect(url, port)
channel = grpc.insecure_channel(f"127.0.0.1:{port}")
points = messages.PointsStub(channel)
WAITING = "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query LIKE '%qdrant_storage.c%'"


def psql(sql):
    command = ["psql", "-XAtq", "-h", socket, "-U", "postgres", "-d", "postgres", "-c", sql]
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()


def code_of(call):
    try:
        call()
        return "OK"
    except grpc.RpcError as error:
        return error.code().name


class LockedTable:
    """The collection's table locked by another session, so that reads of it wait."""

    def __enter__(self):
        table = psql("SELECT relname FROM pg_class WHERE relname ~ '^c[0-9]+_s0$' ORDER BY oid DESC LIMIT 1")
        sql = f"BEGIN; LOCK TABLE qdrant_storage.{table}; SELECT pg_sleep(600)"
        command = ["psql", "-XAtq", "-h", socket, "-U", "postgres", "-d", "postgres", "-c", sql]
        self.session = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        held = "SELECT count(*) FROM pg_locks WHERE mode = 'AccessExclusiveLock' AND granted AND relation = "
        wait_until(lambda: psql(f"{held}'qdrant_storage.{table}'::regclass") == "1", "the table is locked", 20)

    def __exit__(self, *_):
        psql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query LIKE '%pg_sleep(600)' AND pid <> pg_backend_pid()")
        self.session.wait()


def field(number, text):
    return bytes([number << 3 | 2, len(text)]) + text.encode()


def reflection_lists_and_describes_all_services(version="v1alpha"):
    some_methods = {
        "qdrant.Qdrant": ["HealthCheck"],
        "qdrant.Collections": ["Create", "UpdateAliases", "CollectionExists"],
        "qdrant.Points": ["Upsert", "QueryGroups", "Facet", "SearchMatrixPairs"],
        "qdrant.Snapshots": ["Create", "ListFull"],
        "grpc.health.v1.Health": ["Check"],
    }
    call = channel.stream_stream(f"/grpc.reflection.{version}.ServerReflection/ServerReflectionInfo")
    asked = [field(7, "")] + [field(4, service) for service in some_methods]  # list_services, file_containing_symbol
    services, *files = call(iter(asked))
    for (service, methods), file in zip(some_methods.items(), files, strict=True):
        assert field(1, service) in services, service
        for method in methods:
            assert field(1, method) in file, f"{service}: {method}"


def so_does_reflection_of_version_1():
    reflection_lists_and_describes_all_services("v1")
    call = channel.stream_stream("/grpc.reflection.v1.ServerReflection/ServerReflectionInfo")
    file_by_name, extensions_of_type = field(3, "points_service.proto"), field(6, "qdrant.PointStruct")
    unknown = [field(4, "qdrant.Nothing"), field(3, "no.proto"), b"\x2a\x05" + field(1, "x.Y")]
    file, of_type, *errors = call(iter([file_by_name, extensions_of_type, *unknown, b""]))
    # The file that is asked for, and those it imports.
    assert field(1, "points_service.proto") in file and field(1, "points.proto") in file, file[:200]
    assert b"\x2a\x14" + field(1, "qdrant.PointStruct") in of_type, of_type
    codes = [re.search(rb"\x3a.\x08(.)", error, re.S)[1][0] for error in errors]
    same(codes, [grpc.StatusCode.NOT_FOUND.value[0]] * 3 + [grpc.StatusCode.INVALID_ARGUMENT.value[0]])


def health():
    check = channel.unary_unary("/grpc.health.v1.Health/Check")
    same(check(b""), b"\x08\x01")
    same(code_of(lambda: check(b"\x0a\x01x")), "NOT_FOUND")
    reply = messages.QdrantStub(channel).HealthCheck(messages.HealthCheckRequest())
    same(reply.title, "qdrant - vector search engine")


def snapshots_of_a_missing_collection_are_not_found():
    same(code_of(lambda: client.list_snapshots("missing")), "NOT_FOUND")


def a_deadline_ends_the_search_in_postgres():
    with LockedTable():
        request = messages.ScrollPoints(collection_name=NAME)
        same(code_of(lambda: points.Scroll(request, timeout=1)), "DEADLINE_EXCEEDED")
        wait_until(lambda: psql(WAITING) == "0", "the search has ended", 20)
    same(code_of(lambda: points.Scroll(messages.ScrollPoints(collection_name=NAME))), "OK")


def a_timeout_ends_it_too():
    with LockedTable():
        same(code_of(lambda: points.Scroll(messages.ScrollPoints(collection_name=NAME, timeout=1))), "DEADLINE_EXCEEDED")
        same(psql(WAITING), "0")


def cancellation_ends_the_search_in_postgres():
    with LockedTable():
        call = points.Scroll.future(messages.ScrollPoints(collection_name=NAME))
        wait_until(lambda: psql(WAITING) == "1", "the search waits", 20)
        call.cancel()
        wait_until(lambda: psql(WAITING) == "0", "the search has ended", 20)


def many_waiting_calls_leave_the_server_alive():
    with LockedTable():
        calls = [points.Scroll.future(messages.ScrollPoints(collection_name=NAME), timeout=60) for _ in range(100)]
        check = channel.unary_unary("/grpc.health.v1.Health/Check")
        wait_until(lambda: psql(WAITING) != "0", "searches wait", 20)
        for call in calls:
            call.cancel()
        same(check(b"", timeout=60), b"\x08\x01")


def an_upsert_may_be_larger_than_over_rest():
    client.upsert(NAME, [models.PointStruct(id=100 + i, vector=[1, 2], payload={"a": "x" * (1 << 20)}) for i in range(40)])
    same(len(client.retrieve(NAME, [139])[0].payload["a"]), 1 << 20)
    client.delete(NAME, list(range(100, 140)))


def bare_call(message, *headers):
    """Returns the head and the body of the answer to Points/Get."""
    command = ["curl", "-si", "--noproxy", "*", "--http2-prior-knowledge", "--data-binary", "@-"]
    command += [*(f"-H{header}" for header in headers), f"http://127.0.0.1:{port}/qdrant.Points/Get"]
    return subprocess.run(command, input=message, capture_output=True).stdout.split(b"\r\n\r\n", 1)


def another_content_type_gets_415():
    same(bare_call(b"", "content-type: text/plain")[0].split()[1], b"415")


def a_caller_who_compresses_gets_compressed_answers():
    client.upsert(NAME, [models.PointStruct(id=99, vector=[1, 2], payload={"a": "x" * 5000})])
    request = messages.GetPoints(collection_name=NAME, ids=[{"num": 99}], with_payload={"enable": True})
    same(points.Get(request, compression=grpc.Compression.Gzip).result, points.Get(request).result)
    call = request.ByteSize().to_bytes(5, "big") + request.SerializeToString(), "content-type: application/grpc"
    headers = "grpc-encoding: gzip", "grpc-accept-encoding: identity,gzip"
    same([bare_call(*call, header)[1][0] for header in headers], [0, 0])
    body = bare_call(*call, *headers)[1]
    assert body[0] == 1 and b"x" * 5000 in gzip.decompress(body[5 : 5 + int.from_bytes(body[1:5], "big")])


def messages_too_large_are_refused():
    request = messages.ScrollPoints(collection_name="x" * (129 << 20))
    same(code_of(lambda: points.Scroll(request)), "RESOURCE_EXHAUSTED")


def messages_too_large_once_unpacked_are_refused():
    packed = grpc.insecure_channel(f"127.0.0.1:{port}", compression=grpc.Compression.Gzip)
    scroll = messages.PointsStub(packed).Scroll
    same(code_of(lambda: scroll(messages.ScrollPoints(collection_name=NAME))), "OK")
    same(code_of(lambda: scroll(messages.ScrollPoints(collection_name="x" * (129 << 20)))), "RESOURCE_EXHAUSTED")


def bytes_that_are_no_message_are_refused():
    for method in ("Points/Upsert", "Points/Query", "Points/UpdateBatch", "Collections/Create", "Collections/Get"):
        call = channel.unary_unary(f"/qdrant.{method}")
        for text in (b"\x0a\x7fshort", b"\x0a\x02\xff\xff", b"\xff" * 40, b"\x0b" * 900):
            same(code_of(lambda: call(text, timeout=20)), "INVALID_ARGUMENT", f"{method} {text}")


def a_rate_limit_tells_when_to_come_again():
    limit = models.StrictModeConfig(enabled=True, write_rate_limit=1)
    client.update_collection(NAME, strict_mode_config=limit)
    point = messages.PointStruct(id=messages.PointId(num=2), vectors=messages.Vectors(vector=messages.Vector(data=[1, 2])))
    request = messages.UpsertPoints(collection_name=NAME, wait=True, points=[point])
    try:
        points.Upsert(request)
        points.Upsert(request)
    except grpc.RpcError as error:
        same(error.code().name, "RESOURCE_EXHAUSTED", error.details())
        after = int(dict(error.trailing_metadata())["retry-after"])
        assert 1 <= after <= 60, after
    else:
        raise AssertionError("two updates in a minute that has room for one")
    client.update_collection(NAME, strict_mode_config=models.StrictModeConfig(enabled=False))


def large_answers_are_sent():
    wide = "wide"
    client.delete_collection(wide)
    client.create_collection(wide, vectors_config=models.VectorParams(size=2048, distance=models.Distance.DOT))
    for start in range(0, 1000, 200):
        client.upsert(wide, [models.PointStruct(id=start + i, vector=[0.5] * 2048) for i in range(200)], wait=True)
    found, _ = client.scroll(wide, limit=1000, with_vectors=True)
    same((len(found), found[999].vector[2047]), (1000, 0.5))
    client.delete_collection(wide)


def calls_are_counted():
    def metric(name, labels, query=""):
        """The value of a metric of Points/Get; 0 for one that is not there."""
        with urllib.request.urlopen(f"{url}/metrics{query}") as answer:
            line = f'grpc_responses_{name}{{endpoint="/qdrant.Points/Get",{labels}}} '
            values = [text[len(line) :] for text in answer.read().decode().splitlines() if text.startswith(line)]
        return float(values[0]) if values else 0

    def telemetry():
        with urllib.request.urlopen(f"{url}/telemetry?details_level=1") as answer:
            counted = json.load(answer)["result"]["requests"]["grpc"]["responses"].get("/qdrant.Points/Get", {})
        return [counted.get(status, {"count": 0})["count"] for status in "05"]

    def counts():
        by_collection = metric("total", f'status="0",collection="{NAME}"', "?per_collection=true")
        durations = metric("duration_seconds_count", 'status="0"')
        return [metric("total", 'status="0"'), metric("total", 'status="5"'), by_collection, durations, *telemetry()]

    before = counts()
    points.Get(messages.GetPoints(collection_name=NAME, ids=[messages.PointId(num=1)]))
    missing = messages.GetPoints(collection_name="nowhere", ids=[messages.PointId(num=1)])
    same(code_of(lambda: points.Get(missing)), "NOT_FOUND")
    same([after - earlier for after, earlier in zip(counts(), before)], [1] * 6)


client.delete_collection(NAME)
client.create_collection(NAME, vectors_config=models.VectorParams(size=2, distance=models.Distance.DOT))
client.upsert(NAME, [models.PointStruct(id=1, vector=[1, 2], payload={"a": 1.0, "b": 1})], wait=True)
for function in (
    calls_are_counted,
    reflection_lists_and_describes_all_services,
    so_does_reflection_of_version_1,
    health,
    snapshots_of_a_missing_collection_are_not_found,
    a_deadline_ends_the_search_in_postgres,
    a_timeout_ends_it_too,
    cancellation_ends_the_search_in_postgres,
    many_waiting_calls_leave_the_server_alive,
    an_upsert_may_be_larger_than_over_rest,
    another_content_type_gets_415,
    a_caller_who_compresses_gets_compressed_answers,
    messages_too_large_are_refused,
    messages_too_large_once_unpacked_are_refused,
    bytes_that_are_no_message_are_refused,
    a_rate_limit_tells_when_to_come_again,
    large_answers_are_sent,
):
    case(function.__name__.replace("_", " "), function)
client.delete_collection(NAME)
finish()
