# recovery_mode.py: a peer in recovery mode votes and deletes collections, but does not touch its points.

import tap
from grpc_call import grpc_call
from peers import Cluster, wait_for_agreement, wait_until
from replicated import Replicated
from tap import same

TEXT = "too little memory"


def upsert(peer, path, ids):
    points = [{"id": number, "vector": {"v": [number, 1]}} for number in ids]
    return peer.request("PUT", f"{path}/points?wait=true&timeout=30", {"points": points})


def others_go_on():
    same(upsert(a, copied.path, range(10, 20)).status, 200)
    same(copied.state(ailing), "Dead")
    same(b.post(f"{copied.path}/points/count", {})["count"], 20)
    same(ailing.psql(f"SELECT count(*) FROM {copied.table()}"), "10")


def errors_say_why():
    for peer in (ailing, a):
        answer = peer.request("POST", f"{spread.path}/points/count?timeout=10", {})
        assert answer.status == 500 and TEXT in answer.error, answer


def metadata_is_in_reach():
    same([shard["state"] for shard in ailing.get(f"{spread.path}/cluster")["local_shards"]], ["Active"])
    same(ailing.get(f"{spread.path}/shards"), a.get(f"{spread.path}/shards"))
    same(ailing.get(f"{spread.path}/snapshots"), [])
    ailing.patch(f"{copied.path}?timeout=60", {"metadata": {"by": "ailing"}})
    wait_until(lambda: a.get(copied.path)["config"].get("metadata") == {"by": "ailing"}, "the change")
    for method, more in (("CollectionClusterInfo", ""), ("ListShardKeys", ""), ("Update", "timeout: 60")):
        same(grpc_call(ailing, method, f'collection_name: "spread" {more}')[0], 0, method)


def new_shards_go_elsewhere():
    a.put("/collections/new?timeout=60", {"vectors": {"v": {"size": 2, "distance": "Dot"}}, "shard_number": 3})
    same(upsert(b, "/collections/new", range(30)).status, 200)


def votes_and_deletes():
    b.stop()
    wait_until(lambda: ailing.request("DELETE", spread.path).status == 200, "the deletion")
    same(ailing.psql(f"SELECT count(*) FROM pg_tables WHERE tablename LIKE 'c{spread.number}\\_s%'"), "0")
    b.start()


def is_repaired_afterwards():
    del ailing.settings["storage.recovery_mode"]
    ailing.restart()
    copied.wait_until_equal()
    same(ailing.post(f"{copied.path}/points/count", {})["count"], 20)


with Cluster() as cluster:
    peers = cluster.start(3)
    copied = Replicated(peers, "copied")
    spread = Replicated(peers, "spread", shard_number=3, replication_factor=1)
    ailing, a, b = copied.roles()
    same(upsert(a, copied.path, range(10)).status, 200)
    ailing.settings["storage.recovery_mode"] = TEXT
    ailing.restart()
    wait_for_agreement(peers)
    cluster.case("the other replicas go on, and the peer's table stays as it was", others_go_on)
    cluster.case("a request that needs the peer fails with its text", errors_say_why)
    cluster.case("the peer shows replicas and changes settings", metadata_is_in_reach)
    cluster.case("a new collection gets no shard there", new_shards_go_elsewhere)
    cluster.case("the peer votes, and deletes a collection", votes_and_deletes)
    cluster.case("after an ordinary start, its replicas are repaired", is_repaired_afterwards)
tap.finish()
