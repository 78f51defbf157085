# audit_log.py: the audit log of two peers records who was let in and who was refused, over REST and gRPC.

import shutil

import pytest
from grpc_call import grpc_call
from peers import HOST
from tap import same
from tokens import signed_token

KEY, C = "the-full-key", "/collections/c"
SETTINGS = {
    "service.api_key": KEY,
    "service.jwt_rbac": True,
    "audit.enabled": True,
    "storage.collection.shard_number": 3,
}


READER = {"api-key": signed_token(KEY, sub="ada", access=[{"collection": "c", "access": "r"}])}


def entries(peer, query="", **body):
    return peer.post(f"/audit/logs{query}", body)["entries"]


def traced(peer, tracing_id, *fields):
    return [tuple(map(entry.get, fields)) for entry in entries(peer, filters={"tracing_id": tracing_id})]


def files(peer):
    return sorted((peer.storage / "audit").iterdir())


@pytest.fixture(scope="session")
def peers(cluster):
    return cluster.start(2, {"audit.trust_forwarded_headers": True})


def test_both_apis_of_all_peers_are_recorded(a, b):
    a.put(f"{C}?timeout=60", {"vectors": {"size": 2, "distance": "Dot"}})
    same(a.get(C)["config"]["params"]["shard_number"], 3)
    headers = READER | {"x-tracing-id": "counts", "x-forwarded-for": "192.0.2.1, 192.0.2.2"}
    for peer in (a, b):
        same(peer.request("POST", f"{C}/points/count", {}, headers).status, 200)
        same(grpc_call(peer, "Count", 'collection_name: "c"', "Points", headers)[0], 0)
    same(
        traced(a, "counts", "method", "auth_type", "subject", "collection", "result"),
        [("count", "Jwt", "ada", "c", "ok")] * 4,
    )
    of_a = [(a.id, "192.0.2.1", api) for api in ("/qdrant.Points/Count", f"{C}/points/count")]
    same(traced(a, "counts", "peer_id", "remote", "api")[2:], of_a)
    same(traced(a, "counts", "peer_id", "remote")[:2], [(b.id, HOST)] * 2)
    same([entry["auth_type"] for entry in entries(b, filters={"method": "create_collection"})], ["ApiKey"])
    same(entries(a, filters={"api": "/readyz"}), [])


def test_refusals_are_recorded(a):
    reader, stranger = (key | {"x-request-id": "no"} for key in (READER, {"api-key": "a-wrong-key"}))
    for headers in (reader, stranger):
        a.request("DELETE", C, None, headers)
        grpc_call(a, "Delete", 'collection_name: "c"', metadata=headers)
    refused = [("None", "Invalid API key or JWT")] * 2 + [("Jwt", "Forbidden: Global access is required")] * 2
    same(traced(a, "no", "auth_type", "error"), refused)
    lookup = {"query": 1, "lookup_from": {"collection": "secret"}}
    a.request("POST", f"{C}/points/query", lookup, READER | {"x-request-id": "lookup"})
    same(traced(a, "lookup", "result"), [("denied",), ("ok",)])
    upload = {"content-type": "multipart/form-data; boundary=b", "x-request-id": "upload"}
    for key in (READER, {"api-key": KEY}):
        a.request("POST", f"{C}/snapshots/upload", b"--b--", upload | key)
    same(traced(a, "upload", "result", "remote"), [("ok", HOST), ("denied", HOST)])
    same(a.request("POST", "/audit/logs", {}, {"api-key": signed_token(KEY, access="r")}).status, 403)
    text = "".join(file.read_text() for file in files(a))
    assert not any(secret in text for secret in (KEY, "a-wrong-key", READER["api-key"]))


def test_lookups_name_their_collections(a):
    lookup = {"query": 1, "lookup_from": {"collection": "from"}}
    groups = lookup | {"prefetch": lookup, "group_by": "g", "with_lookup": "with"}
    headers = {"api-key": KEY, "x-request-id": "groups"}
    a.request("POST", f"{C}/points/query/groups", groups, headers)
    grpc_call(a, "QueryGroups", 'collection_name: "c" group_by: "g" with_lookup {collection: "w"}', "Points", headers)
    same(traced(a, "groups", "collection", "result"), [(name, "ok") for name in ("w", "c", "with", "from", "c")])
    searches = [{"query": 1, "lookup_from": {"collection": f"c{i}"}} for i in range(1000)]
    assert "at most 1000 collections" in a.request("POST", f"{C}/points/query/batch", {"searches": searches}).error


def test_monitoring_is_recorded_only_for_strangers(a):
    for path in ("/metrics", "/telemetry", "/cluster/telemetry"):
        for key in (KEY, READER["api-key"], "a-wrong-key"):
            a.request("GET", path, None, {"api-key": key, "x-request-id": path})
        same(traced(a, path, "auth_type", "result"), [("None", "denied")])


def test_sql_names_its_role_and_operation(a):
    role = "é &x=1"
    a.psql(f'CREATE ROLE "{role}" SUPERUSER')
    for statement in (
        "INSERT INTO qdrant.c (id) VALUES (2)",
        "UPDATE qdrant.c SET payload = '{}'",
        "DELETE FROM qdrant.c WHERE id = 2",
        "SELECT qdrant_admin.get('/aliases?sql_role=other&sql_login=other')",
    ):
        a.psql(f'SET ROLE "{role}"; {statement}; RESET ROLE')
    found = entries(a, filters={"sql_role": role, "subject": "postgres", "auth_type": "Sql"})
    same(
        [entry["method"] for entry in reversed(found)],
        ["sql_insert", "sql_select", "sql_update", "sql_select", "sql_delete", "list_aliases"],
    )
    a.request("GET", f"{C}?sql_login=other&sql_role=other", None, {"api-key": KEY, "x-request-id": "claim"})
    same(traced(a, "claim", "auth_type", "subject", "sql_role"), [("ApiKey", None, "other")])


def test_odd_bytes_leave_the_entry_readable(a):
    for sent, kept in ((b'\xff"\\', '?"\\'), (("x" + "é" * 500).encode(), "x" + "é" * 127)):
        a.request("GET", "/collections/" + "n" * 5000, None, {"x-request-id": sent})
        same([len(api) for (api,) in traced(a, kept, "api")], [1024])
    with files(a)[-1].open("a") as file:
        file.write('{"half')
    a.request("GET", C, None, {"x-request-id": "after half a line"})
    same(traced(a, "after half a line", "result"), [("denied",)])


def test_old_files_are_searched_by_time(a, b):
    times = [f"2020-01-02T03:{second // 60:02}:{second % 60:02}Z" for second in range(3600)]
    (b.storage / "audit/audit.2020-01-02.log").write_text("".join(f'{{"timestamp":"{time}"}}\n' for time in times))
    for body, wanted in (
        ({"time_to": "2021-01-01T00:00:00Z", "limit": 10000}, times),
        ({"time_to": times[500]}, times[400:500]),
        ({"time_from": "2020-01-02T04:00:05+01:00", "time_to": times[7]}, times[5:7]),
    ):
        same([entry["timestamp"] for entry in entries(a, **body)], wanted[::-1])
    for body, part in (({"limit": 0}, "value 0"), ({"time_to": "noon"}, "`noon`"), ({"filters": {"user": ""}}, "user")):
        assert part in a.request("POST", "/audit/logs", body).error
    assert b.get("/telemetry?details_level=3")["app"]["audit"]["dir_size_bytes"] > 100_000
    assert "\naudit_log_dir_size_bytes " in b.get("/metrics")


def test_requests_outlive_a_broken_directory(a):
    directory = a.storage / "audit"
    shutil.rmtree(directory)
    directory.touch()
    for _ in range(2):
        a.get("/collections")
    directory.unlink()
    same([entry["method"] for entry in entries(a, query="?local=true")], ["get_audit_logs"])
    same((a.log().count("the audit log loses entries"), a.log().count("lacks 2 entries")), (1, 1))


def test_a_missing_peer_is_named(a, b):
    b.stop()
    assert f"peer {b.id} cannot be read" in a.request("POST", "/audit/logs", {}).error
    same(len(entries(a, query="?local=true", limit=1)), 1)


def test_a_new_file_removes_the_oldest(a, b):
    b.settings["audit.dir"] = b.log_file / "audit"
    same(b.launch().wait_exit(), 1)
    assert f"audit.dir {b.log_file}/audit cannot be written" in b.log()
    for name in ("audit.2019-01-01.log", "audit.2019-01-01-05.log", "audit.notes.log"):
        (b.storage / "audit" / name).touch()
    b.settings |= {"audit.dir": None, "audit.rotation": "hourly", "audit.max_log_files": 2, "audit.log_api": False}
    (newest,) = entries(b.start(), "?local=true", limit=1)
    names = {file.name for file in files(b)}
    assert len(names) == 3 and names > {f"audit.{newest['timestamp'][:13].replace('T', '-')}.log", "audit.notes.log"}, (
        names
    )
    same((entries(b, "?local=true", time_to="2021-01-01"), newest.get("api")), ([], None))
