# released_storage.py: a single node of the released version becomes the first peer of a cluster.
#
# usage: released_storage.py VECEXTD STAGE_BIN      of that version
#
# Its collections get replicas on two more peers. Then the first peer is lost, and the copies answer.

import os
import random
import subprocess
import sys

import tap
from peers import PATIENCE, REPO, Cluster, wait_for_agreement, wait_until
from replicated import INDEXED, Replicated
from tap import same
from upgrade import Build

COLLECTIONS = ("plain", "behind_alias", "many")
MANY = 600


class Existing(Replicated):
    def __init__(self, peers, name):
        self.peers, self.name, self.path = peers, name, f"/collections/{name}"
        self.look_up()


def scenario(peer, step):
    """The values whose meaning in an index has changed since that version."""
    command = [sys.executable, REPO / "test/e2e/indexed_values/indexed_values.py", peer.url, step]
    done = subprocess.run(command, check=False, capture_output=True, text=True, timeout=2 * PATIENCE)
    assert done.returncode == 0, f"{step} through {peer}:\n{done.stdout}{done.stderr}"


def write_many(peer, generation):
    draw = random.Random(generation)
    points = [{"id": i, "vector": [draw.randrange(999), i], "payload": {"n": generation}} for i in range(MANY)]
    peer.put("/collections/many/points?wait=true", {"points": points})
    return points


def write_as_released(node):
    node.start()
    scenario(node, "write")
    node.put("/collections/many", {"vectors": {"size": 2, "distance": "Euclid"}, "shard_number": 4} | INDEXED)
    points = write_many(node, 1)
    wait_until(lambda: node.get("/collections/many")["status"] == "green", "the indexes")
    node.stop()
    return points


def is_whole(peers, points):
    """A request by ids finds a point only in the shard that its hash names."""
    for peer in peers:
        scenario(peer, "read")
        request = {"ids": list(range(MANY)), "with_payload": True, "with_vector": True}
        same(sorted(peer.post("/collections/many/points", request), key=lambda point: point["id"]), points)
        same(peer.post("/collections/many/points/count", {})["count"], MANY)


def add_replicas(peers, points):
    first = peers[0]
    for name in COLLECTIONS:
        first.patch(f"/collections/{name}", {"params": {"replication_factor": 3}})
    first.post("/cluster/rebalance", {"restore_replicas": True})
    wait_until(lambda: first.get("/cluster/rebalance")["status"] != "running", "the rebalancing")
    same(first.get("/cluster/rebalance")["status"], "done")
    for name in COLLECTIONS:
        collection = Existing(peers, name)
        collection.wait_until_equal()
        same({len(placement["replicas"]) for placement in collection.placements().values()}, {3})
    Existing(peers, "many").check_indexes()
    scenario(first, "wait")
    is_whole(peers, points)


def lose_first(peers):
    first, *others = peers
    first.kill()
    is_whole(others, write_many(others[0], 2))


def main():
    with Cluster() as cluster:
        first = cluster.single()
        today = Build(first.program, os.environ["STAGE_BIN"])
        points = write_as_released(Build(*sys.argv[1:]).install(first))
        first.clustered = True
        peers = [today.install(first).start(), *(cluster.peer(bootstrap=first).start() for _ in range(2))]
        wait_for_agreement(peers)
        cluster.case("every peer serves the old collections", is_whole, peers, points)
        cluster.case("they get equal replicas on the other peers", add_replicas, peers, points)
        cluster.case("those are read and updated without the first peer", lose_first, peers)
    tap.finish()


if __name__ == "__main__":
    main()
