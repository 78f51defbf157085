# growth.py: a cluster with more peers than voters, and a collection with the most shards.
#
# usage: [PEERS=9] growth.py [peers] [shards] [values]

import os
import shutil
import sys

import tap
import usage
from api import refused
from peers import VOTERS, Cluster, wait_for_agreement, wait_until
from replicated import call_etcd, read_etcd
from tap import same

PEERS = int(os.environ.get("PEERS", "9"))
VECTORS = {"vectors": {"size": 2, "distance": "Dot"}}
POINTS = {"points": [{"id": i, "vector": [i, 1]} for i in range(100)]}
PATH, SLOWLY = "/collections/c", "timeout=300"


def voters(peers):
    return [peer for peer in peers if peer.is_running and peer.get("/cluster")["raft_info"]["is_voter"]]


def spares(peers):
    seated = voters(peers)
    return [peer for peer in peers if peer.is_running and peer not in seated]


def check(peers):
    """Just the voters run etcd, and every peer changes metadata and finds the points."""

    def are_seated():
        """A seat may still be moving from a peer that was away."""
        same(len(call_etcd(voters(peers)[0], "cluster/member/list", {})["members"]), min(VOTERS, len(peers)))
        return [peer for peer in peers if peer.etcd_pid()] == voters(peers)

    wait_for_agreement(peers)
    wait_until(are_seated, "etcd on the voters only")
    for peer in peers:
        peer.put("/cluster/metadata/keys/k", peer.id)
        same(peers[-1].get("/cluster/metadata/keys/k"), peer.id)
        same(peer.post(f"{PATH}/points/count", {})["count"], 100)


def joins(cluster, peers):
    for _ in range(PEERS):
        peers.append(cluster.peer({"cluster.zone": "a"}, bootstrap=peers[-1] if peers else None))
        peers[-1].launcher = ["setsid"]  # Linux shares the CPU among sessions
        peers[-1].start()
    before = read_etcd(peers[0], "")[1]
    peers[-1].put(f"{PATH}?{SLOWLY}", VECTORS | {"replication_factor": 3})
    changes = read_etcd(peers[0], "shards/")[1] - before
    print(f"# creating a collection on {PEERS} peers took {changes} revisions")
    peers[-1].put(f"{PATH}/points?wait=true", POINTS)
    check(peers)
    same(voters(peers), peers[:VOTERS])


def lost_voter(_, peers):
    leader = peers[0].get("/cluster")["raft_info"]["leader"]
    lost = next(peer for peer in peers if peer.id == leader).kill()
    peers[-1].put(f"{PATH}/points?wait=true&{SLOWLY}", POINTS)
    wait_until(lambda: len(voters(peers)) == VOTERS, "another voter", 180)
    lost.start()
    check(peers)
    assert lost in spares(peers)


def other_zone_and_older_copy(_, peers):
    peer = spares(peers)[0].stop()
    folder, copy = peer.storage / "consensus", peer.directory / "copy"
    shutil.copytree(folder, copy, ignore=shutil.ignore_patterns("*:1"))
    peer.settings["cluster.zone"] = "b"
    peer.start()
    wait_until(lambda: peer in voters(peers), "a voter in the new zone")
    check(peers)
    peer.stop().clear_log()
    shutil.rmtree(folder)
    copy.rename(folder)
    peer.start()
    wait_until(lambda: "this peer votes now" in peer.log(), "a new member in place of the forgotten one")
    check(peers)


def restart(_, peers):
    spare = spares(peers)[0]
    for peer in peers:
        peer.kill()
    same(spare.start().get("/cluster")["raft_info"]["leader"], None)
    for peer in [peer.launch() for peer in peers if peer is not spare]:
        peer.wait_ready()
    check(peers)


def removal(_, peers):
    for choose in (voters, spares):
        peer = choose(peers)[0]
        peers.remove(peer)
        peers[-1].delete(f"/cluster/peer/{peer.id}?force=true&{SLOWLY}")
        wait_until(lambda peer=peer: "was removed from the cluster" in peer.log(), "the news of the removal")
        peer.stop()
        check(peers)


def reinit(_, peers):
    """A peer without a vote continues the cluster."""
    founder = spares(peers)[0].stop()
    founder.bootstrap = None
    same(founder.launch("--reinit").wait_exit(), 101)
    wait_for_agreement([founder.start(), *(others := [peer for peer in peers if peer is not founder])])
    for peer in peers:
        peer.kill()
    founder.start("--reinit")
    for peer in others:
        peer.bootstrap = founder
        peer.start("--reinit")
    check(peers)


def reinit_with_old_seats(_, peers):
    """Of the voters that the founder remembers, only a minority runs."""
    founder, *others = voters(peers)
    for peer in (founder, others[0]):
        peer.kill()
    wait_until(lambda: len(voters(peers)) == VOTERS, "two other voters", 180)
    for peer in others[1:4]:
        peer.kill()
    founder.bootstrap = None
    same(founder.launch("--reinit").wait_exit(), 101)
    for peer in [peer.launch() for peer in peers if not peer.is_running]:
        peer.wait_ready()
    check(peers)


def backup(_, peers):
    asked = spares(peers)[0]
    name = asked.post("/cluster/snapshots")["name"]
    asked.delete(f"{PATH}?{SLOWLY}")
    asked.put("/cluster/snapshots/recover", {"location": name})
    check(peers)


def most_shards(cluster):
    a, b = cluster.start(2)

    def slowly(peer, method, path, body=None):
        answer = peer.request(method, f"{PATH}{path}?wait=true&{SLOWLY}", body, seconds=300)
        same(answer.status, 200, answer)
        print(f"# {method} {path}: {answer.body['time']:.1f} s", flush=True)
        return answer.body["result"]

    slowly(a, "PUT", "", VECTORS | {"sharding_method": "custom"})
    for key, count in (("most", 1999), ("last", 1)):
        slowly(a, "PUT", "/shards", {"shard_key": key, "shards_number": count})
    refused(a.request("PUT", f"{PATH}/shards", {"shard_key": "more"}), 400, "the limit is 2000")
    slowly(a, "PUT", "/points", POINTS | {"shard_key": "most"})
    b.restart()
    same([hit["id"] for hit in slowly(b, "POST", "/points/query", {"query": [1, 0], "limit": 2})["points"]], [99, 98])
    same(slowly(a, "GET", "")["points_count"], 100)
    same(sum(int(peer.psql("SELECT count(*) FROM qdrant_local.c")) for peer in (a, b)), 100)
    same(a.request("POST", "/cluster/snapshots", seconds=300).status, 200)
    slowly(a, "DELETE", "")


def large_values(cluster):
    """Without the empty entries in its log, etcd would keep all 600 MB, and take twice as much."""
    (peer,), peak = cluster.start(1), 0
    for number in range(600):
        peer.put("/cluster/metadata/keys/k", f"{number:1000000}")
        if number % 20 == 19:
            peak = max(peak, usage.private_mb([peer.etcd_pid()]))
    print(f"# etcd took at most {peak:.0f} MB")
    assert peak < 600, peak


CASES = {
    f"seven of {PEERS} peers vote, and all serve": joins,
    "a lost leader's seat goes to another peer, and it returns without one": lost_voter,
    "a new zone gets a voter, which an older copy of its storage does not break": other_zone_and_older_copy,
    "all peers restart, and one without a vote comes first": restart,
    "a peer without a vote backs up and restores all": backup,
    "--reinit is refused beside voters that the peer has not heard of": reinit_with_old_seats,
    "--reinit works with peers that have no vote": reinit,
    "a voter and another peer are removed": removal,
}

if __name__ == "__main__":
    parts = sys.argv[1:] or ["peers", "shards", "values"]
    if "peers" in parts:
        with Cluster() as cluster:
            members = []
            all(cluster.case(name, case, cluster, members) for name, case in CASES.items())
    if "shards" in parts:
        with Cluster() as cluster:
            cluster.case("a collection has 2,000 shards", most_shards, cluster)
    if "values" in parts:
        with Cluster() as cluster:
            cluster.case("large metadata values do not fill etcd's memory", large_values, cluster)
    tap.finish()
