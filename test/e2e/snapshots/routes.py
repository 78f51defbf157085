# routes.py: every route and flag of snapshots, through the official client where it has the call.
import hashlib
import http.server
import json
import random
import re
import threading
from urllib.parse import quote

import pytest
import samples
from peers import wait_until
from qdrant_client import QdrantClient, models
from samples import all_points, fill, same_points
from tap import raises, same
from transfers import (
    download,
    fetch,
    file_in,
    owner_path,
    refused,
    require_no_leftovers,
    restore,
    snapshot_of,
    upload,
)

STAMP = r"\d{4}(-\d\d){5}\.snapshot"
COLLECTION_SETTINGS = {
    "shard_number": 2,
    "hnsw_config": {"m": 12, "ef_construct": 50},
    "quantization_config": {"scalar": {"type": "int8", "quantile": 0.75}},
    "strict_mode_config": {"enabled": True, "max_payload_index_count": 5},
    "metadata": {"owner": "catalogue", "n": [1, 2.5]},
}
FIELDS = {
    "group": "integer",
    "tag": {"type": "keyword", "is_tenant": True},
    "text": {"type": "text", "tokenizer": "prefix"},
}


def client_of(node, **options):
    return QdrantClient(url=node.url, grpc_port=node.grpc_port, check_compatibility=False, timeout=120, **options)


def described(node, name):
    info = node.get(owner_path(name))
    return {key: info[key] for key in ("config", "payload_schema", "points_count", "status")}


def recover(node, name, location, shard=None, query="", **more):
    return node.request("PUT", f"{owner_path(name, shard)}/snapshots/recover{query}", {"location": location} | more)


@pytest.fixture(scope="session", autouse=True)
def set_up(node):
    fill(node, "c", random.Random(1), **COLLECTION_SETTINGS)
    node.patch("/collections/c", {"params": {"read_fan_out_factor": 2}})
    for field, schema in FIELDS.items():
        node.put("/collections/c/index?wait=true", {"field_name": field, "field_schema": schema})
    node.put(
        "/collections/c/points?wait=true", {"points": [{"id": 2**64 - 1, "vector": {}, "payload": {"n": 2**64 - 1}}]}
    )
    node.post("/collections/aliases", {"actions": [{"create_alias": {"collection_name": "c", "alias_name": "a"}}]})


@pytest.mark.parametrize("prefer_grpc", [False, True], ids=["REST", "gRPC"])
def test_create_list_delete(node, prefer_grpc):
    client = client_of(node, prefer_grpc=prefer_grpc)
    made = [client.create_snapshot("c"), client.create_snapshot("a")]
    same(client.list_snapshots("c"), made)
    for one in made:
        assert re.fullmatch(rf"c-\d+-{STAMP}", one.name), one
        data = download(node, f"/collections/c/snapshots/{one.name}")
        same((len(data), hashlib.sha256(data).hexdigest()), (one.size, one.checksum))
        same((node.directory / f"snapshots/c/{one.name}.checksum").read_text(), one.checksum)
        assert client.delete_snapshot("c", one.name)
    same(list((node.directory / "snapshots/c").glob("*.snapshot*")), [])
    raises(404, "not found", client.delete_snapshot, "c", made[0].name)
    raises(404, "doesn't exist", client.create_snapshot, "missing")

    full = client.create_full_snapshot()
    assert re.fullmatch(f"full-snapshot-{STAMP}", full.name), full
    same(client.list_full_snapshots(), [full])
    same(
        json.loads(file_in(download(node, f"/snapshots/{full.name}"), "config.json"))["collections_aliases"], {"a": "c"}
    )
    assert client.delete_full_snapshot(full.name)
    same(client.list_full_snapshots(), [])


def test_a_copy_has_all_points_settings_and_indexes(node):
    file = node.directory / "c.snapshot"
    file.write_bytes(snapshot_of(node, "c"))
    with file.open("rb") as snapshot:
        checksum = hashlib.sha256(file.read_bytes()).hexdigest().upper()
        client = client_of(node)
        api = client.http.snapshots_api
        assert api.recover_from_uploaded_snapshot(
            "copy", True, models.SnapshotPriority.SNAPSHOT, checksum, snapshot
        ).result
    same(described(node, "copy"), described(node, "c"))
    rows = 'SELECT id, version, payload, "full", half, bytes, terms FROM qdrant.{}'
    same(node.psql(rows.format("c") + " EXCEPT " + rows.format("copy")), "")
    indexes = "SELECT shard, vector, payload_field, is_valid FROM qdrant_storage.collection_indexes WHERE name = '{}' ORDER BY 1, 2, 3"
    same(node.psql(indexes.format("copy")), node.psql(indexes.format("c")))
    query = {"query": [1] * 24, "using": "full", "filter": {"must": [{"key": "group", "range": {"lt": 5}}]}}
    same(*(node.post(f"/collections/{name}/points/query", query) for name in ("copy", "c")))

    newest = int(node.psql("SELECT max(version) FROM qdrant.copy"))
    node.restart()
    same(described(node, "copy"), described(node, "c"))
    done = node.post("/collections/copy/points/payload?wait=true", {"payload": {"a": 1}, "filter": {}})
    assert done["operation_id"] > newest, done
    node.delete("/collections/copy/index/group?wait=true")
    node.delete("/collections/copy")


def test_recovery_replaces_points_and_keeps_all_else(node):
    rng = random.Random(2)
    ids = fill(node, "kept", rng, shard_number=2)
    node.put("/collections/kept/index?wait=true", {"field_name": "tag", "field_schema": "keyword"})
    wanted, made = all_points(node, "kept"), node.post("/collections/kept/snapshots")
    samples.apply(node, "kept", samples.random_changes(rng, ids))
    node.delete("/collections/kept/index/tag?wait=true")
    node.patch("/collections/kept", {"metadata": {"later": True}})
    node.post("/collections/aliases", {"actions": [{"create_alias": {"collection_name": "kept", "alias_name": "k"}}]})
    node.psql(
        "CREATE VIEW mine AS SELECT id FROM qdrant.kept; CREATE ROLE reader; GRANT SELECT ON qdrant.kept TO reader"
    )

    location = (node.directory / "snapshots/kept" / made["name"]).as_uri()
    assert client_of(node).recover_snapshot("k", location, checksum=made["checksum"], priority="replica")
    same_points(all_points(node, "k"), wanted)
    info = node.get("/collections/kept")
    same((info["points_count"], list(info["payload_schema"])), (len(wanted), ["tag"]))
    same(info["config"]["metadata"], {"later": True})
    same(
        node.psql("SELECT count(*), has_table_privilege('reader', 'qdrant.kept', 'SELECT') FROM mine"),
        f"{len(wanted)}|t",
    )
    node.psql("DROP VIEW mine")
    node.delete("/collections/kept")


def test_shards_are_restored_one_by_one(node):
    client, wanted = client_of(node), all_points(node, "c")
    made = client.create_shard_snapshot("c", 1)
    assert re.fullmatch(f"c-shard-1-{STAMP}", made.name), made
    same((client.list_shard_snapshots("c", 1), client.list_shard_snapshots("c", 0)), ([made], []))
    response, streamed = fetch(node, "/collections/c/shards/0/snapshot")
    same(response.getheader("transfer-encoding"), "chunked")

    node.post("/collections/c/points/delete?wait=true", {"filter": {}})
    assert client.recover_shard_snapshot("c", 1, made.name, checksum=made.checksum)
    assert 0 < node.get("/collections/c")["points_count"] < len(wanted)
    restore(node, "c", streamed, shard=0)
    same_points(all_points(node, "c"), wanted)

    node.put("/collections/from_url", samples.CONFIG | {"shard_number": 2})
    assert client.recover_shard_snapshot("from_url", 0, f"{node.url}/collections/c/shards/0/snapshot")
    assert client.recover_shard_snapshot("from_url", 1, f"{node.url}/collections/c/shards/1/snapshots/{made.name}")
    same_points(all_points(node, "from_url"), wanted)
    assert client.delete_shard_snapshot("c", 1, made.name)
    raises(404, "Shard 2 not found", client.create_shard_snapshot, "c", 2)
    refused(node.request("GET", "/collections/c/shards/x/snapshots"), 400, '"x"')
    node.delete("/collections/from_url")


def test_downloads_have_ranges(node):
    path = "/collections/c/snapshots/" + node.post("/collections/c/snapshots")["name"]
    whole, data = fetch(node, path)
    assert path.rpartition("/")[2] in whole.getheader("content-disposition")
    size = len(data)
    for asked, first, end in [("0-0", 0, 1), ("1000-", 1000, size), ("-7", size - 7, size), (f"5-{2**70}", 5, size)]:
        response, part = fetch(node, path, {"range": f"bytes={asked}", "if-range": whole.getheader("etag")})
        same((response.status, response.getheader("content-range")), (206, f"bytes {first}-{end - 1}/{size}"))
        assert part == data[first:end], asked
    same(fetch(node, path, {"range": f"bytes={size}-"})[0].status, 416)
    for ignored in ({"range": "bytes=5-9", "if-range": '"other"'}, {"range": "bytes=9-5"}, {"range": "bytes=0-1,4-5"}):
        assert fetch(node, path, ignored)[1] == data, ignored
    response, nothing = fetch(node, path, method="HEAD")
    same((response.getheader("content-length"), nothing), (str(size), b""))
    node.delete(path)


def test_work_goes_on_without_waiting(node):
    answer = node.request("POST", "/collections/c/snapshots?wait=false")
    same((answer.status, answer.body["status"]), (202, "accepted"))
    (made,) = wait_until(lambda: node.get("/collections/c/snapshots"), "the snapshot")
    same(
        upload(node, "later", download(node, f"/collections/c/snapshots/{made['name']}"), query="?wait=false").status,
        202,
    )
    wait_until(lambda: node.get("/collections/later/exists")["exists"], "the collection")
    same_points(all_points(node, "later"), all_points(node, "c"))
    same(node.request("DELETE", f"/collections/c/snapshots/{made['name']}?wait=false").status, 202)
    assert re.search(r'^snapshot_created_total\{id="c"\} [1-9]', node.get("/metrics"), re.MULTILINE)
    node.delete("/collections/later")


def test_paths_stay_in_the_folder(node):
    outside = node.directory / "outside.snapshot"
    outside.write_bytes(snapshot_of(node, "c"))
    (node.directory / "snapshots/c/link.snapshot").symlink_to(outside)
    for name in (
        "..%2F..%2Foutside.snapshot",
        quote(str(outside), safe=""),
        "link.snapshot",
        "%2E%2E",
        "a%00.snapshot",
    ):
        for method in ("GET", "DELETE"):
            refused(node.request(method, f"/collections/c/snapshots/{name}"), 404, "not found")
    for path in (
        outside,
        node.directory / "snapshots/c/link.snapshot",
        node.directory / "snapshots/../outside.snapshot",
    ):
        refused(recover(node, "x", f"file://{path}"), 403, "inside the snapshots directory")
    refused(recover(node, "x", "file:///no/such.snapshot"), 400, "does not exist")
    refused(recover(node, "x", "ftp://127.0.0.1/a.snapshot"), 400, "scheme ftp")
    refused(recover(node, "c", "../outside.snapshot", shard=0), 400, "neither a URL")
    (node.directory / "snapshots/c/link.snapshot").unlink()

    for name in ("..", "名前 100%;'", "é" * 127):
        restore(node, name, outside.read_bytes())
        made = node.post(owner_path(name) + "/snapshots")
        (file,) = (node.directory / "snapshots").glob("*/" + made["name"])
        same(recover(node, name, file.as_uri()).status, 200)
        node.delete(f"{owner_path(name)}/snapshots/{quote(made['name'])}")
        node.delete(owner_path(name))
    refused(upload(node, "a|b", b""), 422, "cannot contain")


def test_wrong_requests_change_nothing(node):
    data, before = snapshot_of(node, "c"), all_points(node, "c")
    refused(upload(node, "c", data, query="?checksum=" + "0" * 64), 400, "checksum mismatch")
    refused(upload(node, "c", b"", query="?checksum=abc"), 422, "checksum")
    refused(upload(node, "c", b"", query="?priority=mine"), 400, "unknown variant `mine`")
    refused(recover(node, "c", "file:///a", checksum="abc"), 422, "checksum")
    refused(node.request("POST", "/collections/c/snapshots/upload", data), 400, "multipart/form-data")
    refused(upload(node, "c", data, headers={"content-type": "multipart/form-data; boundary=x"}), 400, "last boundary")
    refused(upload(node, "c", data, shard=0), 400, "a snapshot of a collection")
    refused(upload(node, "c", snapshot_of(node, "c", 0)), 400, "a snapshot of one shard")
    refused(upload(node, "c", snapshot_of(node)), 400, "--storage-snapshot")
    other = {"size": 25, "distance": "Cosine"}
    for change, words in [
        ({"shard_number": 3}, "has 3 shards"),
        ({"vectors": samples.VECTORS | {"full": other}}, "`full` is 24 x float32, Cosine in the snapshot, but 25 x"),
        ({"vectors": samples.VECTORS | {"more": other}}, "the snapshot lacks the vector `more`"),
        ({"sparse_vectors": {}}, "the collection lacks the vector `terms`"),
    ]:
        node.put("/collections/other", samples.CONFIG | {"shard_number": 2} | change)
        refused(upload(node, "other", data), 400, words)
        node.delete("/collections/other")
    same_points(all_points(node, "c"), before)
    require_no_leftovers(node)


class FlakyServer(http.server.BaseHTTPRequestHandler):
    """Cuts every answer after 100 kB. /moved leads to the same file under another host name."""

    def do_GET(self):
        data, port = self.server.data, self.server.server_address[1]
        self.server.seen.append((self.path, self.headers["api-key"], self.headers["range"]))
        first = int(self.headers["range"][6:-1]) if self.headers["if-range"] == '"1"' else 0
        self.send_response({"/moved": 302, "/gone?secret": 404}.get(self.path, 206 if first else 200))
        if self.path != "/file":
            data = b"private words"
        self.send_header("Location", f"http://localhost:{port}/file")
        self.send_header("ETag", '"1"')
        self.send_header("Content-Range", f"bytes {first}-{len(data) - 1}/{len(data)}")
        self.send_header("Content-Length", str(len(data[first:])))
        self.end_headers()
        self.wfile.write(data[first : first + 100_000])

    def log_message(self, *_):
        pass


def test_a_download_resumes_and_keeps_its_key(node):
    with http.server.HTTPServer(("127.0.0.1", 0), FlakyServer) as server:
        server.data, server.seen = snapshot_of(node, "c"), []
        threading.Thread(target=server.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{server.server_address[1]}"
        same(recover(node, "fetched", f"{url}/moved", api_key="key").status, 200)
        same(server.seen[:2], [("/moved", "key", None), ("/file", None, None)])
        same(server.seen[3], ("/file", None, "bytes=100000-"))
        answer = recover(node, "fetched", f"{url}/gone?secret")
        refused(answer, 400, "status 404")
        assert "private" not in answer.error and "secret" not in answer.error + node.log()
        refused(recover(node, "fetched", f"{url}/file", api_key="a\r\nb: c"), 400, "control character")
        server.shutdown()
    same_points(all_points(node, "fetched"), all_points(node, "c"))
    node.delete("/collections/fetched")


def test_all_kinds_of_collection_come_back(node):
    kinds = {
        "empty": ({"vectors": {"size": 2, "distance": "Dot"}, "shard_number": 2}, None),
        "no vectors": ({"vectors": {}}, {}),
        "custom": ({"vectors": {"size": 2, "distance": "Dot"}, "sharding_method": "custom"}, None),
        "turbo": ({"vectors": {"size": 2, "distance": "Dot", "datatype": "turbo4"}}, [1.5, -2]),
        "long name": ({"vectors": {"v" * 200: {"size": 1, "distance": "Euclid"}}}, {"v" * 200: [3]}),
        "wide bytes": ({"vectors": {"size": 16_001, "distance": "Cosine", "datatype": "uint8"}}, [200] * 16_001),
    }
    for name, (config, vector) in kinds.items():
        node.put(owner_path(name), config)
        if vector is not None:
            node.put(owner_path(name) + "/points?wait=true", {"points": [{"id": 1, "vector": vector}]})
        before, data = (described(node, name), all_points(node, quote(name))), snapshot_of(node, name)
        node.delete(owner_path(name))
        restore(node, name, data)
        same((described(node, name), all_points(node, quote(name))), before, name)
        node.delete(owner_path(name))

    client = client_of(node, prefer_grpc=True)  # it allows a threshold that REST refuses
    client.create_collection("low", {}, hnsw_config=models.HnswConfigDiff(full_scan_threshold=1))
    restore(node, "low too", snapshot_of(node, "low"))
    same(described(node, "low too"), described(node, "low"))


def test_a_collection_with_the_original_ring_comes_back(node):
    """Version 0.1.0 placed points otherwise than Qdrant does."""
    node.put("/collections/old", samples.CONFIG | {"shard_number": 2})
    node.psql("UPDATE qdrant_storage.collections SET ring = 1 WHERE name = 'old'")
    node.restart()
    samples.apply(node, "old", [samples.upsert(random.Random(3), range(100))])
    wanted, data = all_points(node, "old"), snapshot_of(node, "old")
    same(json.loads(file_in(data, "config.json"))["params"]["shard_number"], 1)

    def by_id(name, points):
        body = {"ids": [point["id"] for point in points], "with_payload": True, "with_vector": True}
        same_points(node.post(f"/collections/{name}/points", body), points)

    restore(node, "old", snapshot_of(node, "old", 1), shard=1)
    refused(upload(node, "old", snapshot_of(node, "c", 1), shard=1), 400, "belongs to shard 0")
    restore(node, "old", snapshot_of(node, "c"))
    by_id("old", all_points(node, "c"))
    for name in ("old", "older"):
        restore(node, name, data)
        by_id(name, wanted)
        same(node.get(f"/collections/{name}")["config"]["params"]["shard_number"], 2)


def test_flags_restore_before_the_ports_open(cluster, node):
    one, full = cluster.directory / "with:colon.snapshot", cluster.directory / "full.snapshot"
    one.write_bytes(snapshot_of(node, "c"))
    full.write_bytes(snapshot_of(node))
    other = cluster.single().start("--snapshot", f"{one}:first", "--snapshot", f"{one}:second")
    same_points(all_points(other, "second"), all_points(node, "c"))
    other.put("/collections/c", {"vectors": {"size": 1, "distance": "Dot"}})
    other.post("/collections/aliases", {"actions": [{"create_alias": {"collection_name": "c", "alias_name": "own"}}]})
    other.stop()
    for flags, status, words in [
        (["--storage-snapshot", full], 1, "Collection c already exists. Use --force-snapshot"),
        (["--snapshot", f"{one}:third", "--snapshot", f"{full}:wrong"], 1, "of a whole storage"),
        (["--snapshot", one.name.replace(":", "")], 2, "expected PATH:NAME"),
    ]:
        same(other.launch(*flags).wait_exit(), status)
        assert words in other.log(), words
    other.start("--storage-snapshot", full, "--force-snapshot")
    names = {entry["name"] for entry in node.get("/collections")["collections"]}
    same({entry["name"] for entry in other.get("/collections")["collections"]}, names | {"first", "second"})
    for alias in ("a", "own"):
        same(described(other, alias), described(node, "c"))
    other.stop()


def test_access_is_checked_before_the_body(cluster, node):
    keys = {"service.api_key": "manager", "service.read_only_api_key": "reader"}
    guarded = cluster.single(keys | {"service.enable_snapshot_url_recovery": False}).start()

    def head_alone(key, length):
        headers = {"api-key": key, "content-length": length, "content-type": "multipart/form-data; boundary=b"}
        return fetch(guarded, "/collections/c/snapshots/upload", headers, "POST")[0].status

    same([head_alone("wrong", 10**9), head_alone("reader", 10**9), head_alone("manager", 10**18)], [401, 403, 507])
    same(upload(guarded, "c", snapshot_of(node, "c"), headers={"api-key": "manager"}).status, 200)
    refused(recover(guarded, "c", f"{node.url}/collections/c/snapshots/a.snapshot"), 403, "disabled")
    same(guarded.request("POST", "/collections/c/snapshots", headers={"api-key": "reader"}).status, 403)
    path = f"/collections/c/snapshots/{guarded.post('/collections/c/snapshots')['name']}"
    same([fetch(guarded, path, {"api-key": key})[0].status for key in ("wrong", "reader")], [401, 200])
    same(recover(node, "keyed", guarded.url + path, api_key="reader").status, 200)
    guarded.stop()


def test_nodes_with_one_authority_download_by_tls(cluster, node):
    settings = cluster.authority("tls").settings | {"cluster.p2p.enable_tls": None, "service.enable_tls": True}
    secure = cluster.single(settings | {"service.verify_https_client_certificate": True}).start()
    restore(secure, "c", snapshot_of(node, "c"))
    location = f"{secure.url}/collections/c/snapshots/{secure.post('/collections/c/snapshots')['name']}"
    same(recover(secure, "again", location).status, 200)
    same_points(all_points(secure, "again"), all_points(node, "c"))
    refused(recover(node, "untrusted", location), 500, "certificate")
    secure.stop()


def test_peers_write_their_own_shards(cluster, node):
    peers = cluster.start(2)
    fill(peers[0], "spread", random.Random(4), shard_number=2)
    wanted, parts = all_points(peers[0], "spread"), [snapshot_of(peer, "spread") for peer in peers]
    for part, is_last in zip(parts, (False, True), strict=True):
        restore(node, "spread", part)
        same(node.get("/collections/spread")["points_count"] == len(wanted), is_last)
    same_points(all_points(node, "spread"), wanted)
    (remote,) = peers[0].get("/collections/spread/cluster")["remote_shards"]
    for method, end in (("GET", "snapshot"), ("POST", "snapshots")):
        refused(
            peers[0].request(method, f"/collections/spread/shards/{remote['shard_id']}/{end}"), 400, "no active replica"
        )
