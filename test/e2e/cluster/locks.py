# locks.py: the write lock. A single node is locked, and then becomes the first of three peers.
#
# Nothing waits between POST /locks and the next request: the lock must hold when the call returns.

import contextlib

import tap
from api import VECTORS, metrics, refused, with_schema_check
from grpc_call import grpc_call
from peers import Cluster, Peer, wait_for_agreement, wait_until
from tap import same

# A frozen peer must not count as down before a request's timeout ends.
SETTINGS = {"service.api_key": "writer", "service.read_only_api_key": "reader", "cluster.replica_timeout_ms": 30000}
C = "/collections/c"
OPEN = {"write": False, "error_message": None}
LOCKED = {"write": True, "error_message": "Die Platte ist 'voll' \"\\\n\ufdd0"}
POINT = {"id": 100, "vector": [1, 1]}
FAILED_PRECONDITION = 9

ADDITIONS = [
    ("PUT", f"{C}/points", {"points": [POINT]}),
    ("PUT", f"{C}/points/vectors", {"points": [POINT | {"id": 0}]}),
    ("POST", f"{C}/points/payload", {"points": [0], "payload": {"n": -1}}),
    ("PUT", f"{C}/points/payload", {"points": [0], "payload": {"n": -1}}),
    ("POST", f"{C}/points/batch", {"operations": [{"delete": {"points": [0]}}, {"upsert": {"points": [POINT]}}]}),
    ("PUT", f"{C}/index", {"field_name": "m", "field_schema": "integer"}),
    ("PUT", f"{C}/vectors/more", {"dense": {"size": 1, "distance": "Dot"}}),
    ("PUT", "/collections/new", VECTORS),
    ("PUT", f"{C}/snapshots/recover", {"location": "any.snapshot"}),
    ("PUT", "/collections/new/snapshots/recover", {"location": "any.snapshot"}),
    ("PUT", f"{C}/shards/0/snapshots/recover", {"location": "any.snapshot"}),
]
GRPC_ADDITIONS = [
    ("Upsert", 'collection_name: "c" points { id { num: 100 } vectors { vector { data: [1, 1] } } }', "Points"),
    ("CreateFieldIndex", 'collection_name: "c" field_name: "m" field_type: FieldTypeInteger', "Points"),
    ("Create", 'collection_name: "new"', "Collections"),
]


def fill(node, name, **config):
    node.put(f"/collections/{name}", VECTORS | config)
    points = [{"id": i, "vector": [i, 1], "payload": {"n": i}} for i in range(20)]
    node.put(f"/collections/{name}/points?wait=true", {"points": points})


def upsert(node):
    return node.request("PUT", f"{C}/points?wait=true", {"points": [POINT]})


def contents(node):
    info = node.get(C)
    points = node.post(f"{C}/points/scroll", {"limit": 200, "with_vector": True})
    return node.get("/collections"), info["config"], info["payload_schema"], points


def all_locked(*nodes):
    for node in nodes:
        same(upsert(node).error, f"Storage locked: {LOCKED['error_message']}", node)
        same(node.get("/locks"), LOCKED, node)


def all_open(*nodes):
    for node in nodes:
        same((upsert(node).status, node.get("/locks"), metrics(node)["storage_write_locked"]), (200, OPEN, 0), node)


@contextlib.contextmanager
def frozen(peer, *pids):
    for pid in pids:
        peer.freeze(pid)
    try:
        yield
    finally:
        peer.thaw()


def answers(node):
    fill(node, "c")
    all_open(node)
    same(node.post("/locks", {"write": True}), OPEN)
    same(upsert(node).error, "Storage locked: Write operations are forbidden")
    same(node.post("/locks", LOCKED), {"write": True, "error_message": None})
    all_locked(node)
    same(metrics(node)["storage_write_locked"], 1)
    same(node.post("/locks", {"write": False, "error_message": "unused"}), LOCKED)
    all_open(node)
    same((node.log().count("the write lock is set"), node.log().count("the write lock is lifted")), (2, 1))


def bad_requests(node):
    refused(node.request("POST", "/locks", {}), 400, "missing field `write`")
    refused(node.request("POST", "/locks", {"write": "yes"}), 400, "expected a boolean")
    refused(node.request("POST", "/locks", {"write": True, "error_message": 5}), 400, "expected a string")
    refused(node.request("POST", "/locks", {"write": True, "error_message": "x" * 1025}), 422, "at most 1024")
    same(node.request("POST", "/locks", LOCKED, {"api-key": "reader"}).status, 403)
    same(node.request("GET", "/locks", headers={"api-key": "reader"}).body["result"], OPEN)


def additions_are_refused(first, *others):
    before = contents(first)
    longest = "ü" * 512
    first.post("/locks", {"write": True, "error_message": longest})
    for node in (*others, first):
        for request in ADDITIONS:
            refused(node.request(*request), 403, f"Storage locked: {longest}")
        for call in GRPC_ADDITIONS:
            same(grpc_call(node, *call), (FAILED_PRECONDITION, f"Storage locked: {longest}"))
        form = {"api-key": "writer", "content-type": "multipart/form-data; boundary=x"}
        refused(node.request("POST", f"{C}/snapshots/upload", b"--x--\r\n", form), 403, "Storage locked")
    same(contents(first), before)
    first.post("/locks", OPEN)


def the_rest_goes_on(node, *_):
    old = "/collections/old"
    fill(node, "old")
    node.put(f"{old}/index?wait=true", {"field_name": "n", "field_schema": "integer"})
    node.put(f"{old}/vectors/more", {"dense": {"size": 1, "distance": "Dot"}})
    node.post("/locks", LOCKED)
    node.post(f"{old}/points/delete?wait=true", {"points": [0]})
    node.post(f"{old}/points/vectors/delete?wait=true", {"points": [1], "vector": [""]})
    node.post(f"{old}/points/payload/delete?wait=true", {"points": [2], "keys": ["n"]})
    node.post(f"{old}/points/batch?wait=true", {"operations": [{"clear_payload": {"points": [3]}}]})
    hits = node.post(f"{old}/points/query", {"query": [-1, 0], "limit": 3, "with_payload": True})["points"]
    same([(hit["id"], hit["payload"]) for hit in hits], [(2, {}), (3, {}), (4, {"n": 4})])
    node.delete(f"{old}/index/n")
    node.delete(f"{old}/vectors/more")
    node.patch(old, {"hnsw_config": {"m": 20}})
    node.post("/collections/aliases", {"actions": [{"create_alias": {"collection_name": "old", "alias_name": "x"}}]})
    node.put("/quotas", {"enabled": False})
    node.post(f"{old}/snapshots")
    same(node.delete(old), True)
    same(node.post("/locks", OPEN), LOCKED)


def restarts(node):
    node.post("/locks", LOCKED)
    all_locked(node.kill().start())
    node.post("/locks", OPEN)
    all_open(node.restart())


def into_a_cluster(a, b, c):
    a.post("/locks", LOCKED)
    a.stop().clustered = True
    a.start()
    wait_for_agreement([a, *(peer.wait_ready() for peer in (b.launch(), c.launch()))])
    all_locked(a, b, c)
    cluster = a.get("/cluster/telemetry")["cluster"]
    same(cluster["protocol_level"], 5, "older peers must be refused")
    same(c.post("/locks", OPEN), LOCKED)
    all_open(a, b, c)


def shard_keys(a, b, _):
    a.put("/collections/tenants", VECTORS | {"sharding_method": "custom", "shard_number": 1})
    a.put("/collections/tenants/shards", {"shard_key": "old"})
    a.post("/locks", LOCKED)
    refused(b.request("PUT", "/collections/tenants/shards", {"shard_key": "new"}), 403, "Storage locked")
    b.post("/collections/tenants/shards/delete", {"shard_key": "old"})
    same(a.get("/collections/tenants/shards"), {"shard_keys": []})
    a.delete("/collections/tenants")
    a.post("/locks", OPEN)


def has_active_replica(peer, name, points):
    wanted = [{"shard_id": 0, "points_count": points, "state": "Active"}]
    return peer.get(f"/collections/{name}/cluster")["local_shards"] == wanted


def repairs_and_transfers(a, b, c):
    fill(a, "repaired", shard_number=1, replication_factor=3)
    c.stop()
    a.put("/collections/repaired/points?wait=true", {"points": [POINT]})
    a.post("/locks", LOCKED)
    all_locked(c.start())
    wait_until(lambda: has_active_replica(c, "repaired", 21), "the repair")
    b.post(f"{C}/cluster", {"replicate_shard": {"shard_id": 0, "from_peer_id": a.id, "to_peer_id": b.id}})
    wait_until(lambda: has_active_replica(b, "c", 21), "the transfer")
    a.post("/locks", OPEN)


def without_postgres_and_etcd(a, b, c):
    with frozen(c, c.postgres_pid(), c.etcd_pid()):
        wait_until(lambda: a.get("/cluster")["raft_info"]["leader"] in (a.id, b.id), "a leader that runs")
        a.post("/locks?timeout=60", LOCKED)
        all_locked(c)
    wait_for_agreement((a, b, c))
    all_locked(a, b, c)
    a.post("/locks", OPEN)


def silent_peer(a, b, c):
    silent, asked = (c, b) if a.get("/cluster")["raft_info"]["leader"] == b.id else (b, c)
    with frozen(silent, None):
        refused(asked.request("POST", "/locks?timeout=4", LOCKED), 408, "is committed, but a running peer")
        all_locked(a, asked)
    wait_until(lambda: silent.get("/locks") == LOCKED, "the lock to reach the peer")


def without_majority(a, b, c):
    for peer in (a, b, c):
        peer.kill()
    all_locked(a.launch().wait_ready("/livez"))
    refused(a.request("POST", "/locks?timeout=1", OPEN), 500, "Waiting for consensus")
    all_locked(a)


def main():
    Peer.request = with_schema_check(Peer.request)
    with Cluster(SETTINGS) as cluster:
        node = cluster.single().start()
        for name, function in (
            ("POST /locks returns the lock that it replaces", answers),
            ("a bad request changes nothing", bad_requests),
            ("requests that add data are refused whole", additions_are_refused),
            ("reads, deletions, settings and snapshots go on", the_rest_goes_on),
            ("the lock and its end survive a restart", restarts),
        ):
            cluster.case(f"single node: {name}", function, node)
        peers = node, cluster.peer(bootstrap=node), cluster.peer(bootstrap=node)
        for name, function in (
            ("the first peer brings its lock along", into_a_cluster),
            ("every peer refuses requests that add data", additions_are_refused),
            ("reads, deletions, settings and snapshots go on", the_rest_goes_on),
            ("shard keys can be deleted, but not created", shard_keys),
            ("a returning peer is locked, and repairs and transfers go on", repairs_and_transfers),
            ("a peer enforces it while its PostgreSQL and its etcd hang", without_postgres_and_etcd),
            ("the caller learns that a peer has not confirmed it", silent_peer),
            ("it holds after a crash of all peers, without a majority", without_majority),
        ):
            cluster.case(f"cluster: {name}", function, *peers)
    tap.finish()


if __name__ == "__main__":
    main()
