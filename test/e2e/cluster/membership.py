# membership.py: the life of one cluster, from the first peer to five and back to one.
# Peers join, move, lose their storage or their majority, and are removed.
#
# The cases build on each other. `peers` always holds the members. Each of the first three
# has one shard of the collection "c".

import contextlib
import os
from pathlib import Path

import pytest
import tap
from peers import wait_for_agreement, wait_until

VECTORS = {"vectors": {"size": 2, "distance": "Dot"}}
POINTS = [{"id": number, "vector": [number, 1]} for number in range(30)]
SETTINGS = {"cluster.consensus.bootstrap_timeout_sec": 120}


def raft(peer):
    return peer.get("/cluster")["raft_info"]


def leader_of(peers):
    wait_for_agreement(peers)
    return wait_until(lambda: next((peer for peer in peers if raft(peer)["role"] == "Leader"), None), "a leader")


def count(peer, collection):
    return peer.post(f"/collections/{collection}/points/count", {})["count"]


def local_points(peer):
    return sum(shard["points_count"] for shard in peer.get("/collections/c/cluster")["local_shards"])


def fill(peer, collection, shards):
    peer.put(f"/collections/{collection}?timeout=60", VECTORS | {"shard_number": shards})
    peer.put(f"/collections/{collection}/points?wait=true", {"points": POINTS})


def fails(answer, status, text):
    assert answer.status == status and text in answer.error, answer


def start_together(peers):
    for peer in peers:
        peer.launch()
    for peer in peers:
        peer.wait_ready()


def remove(peers, peer, through, force=False):
    tap.same(through.delete(f"/cluster/peer/{peer.id}?timeout=60&force={str(force).lower()}"), True)
    peers.remove(peer)
    wait_for_agreement(peers)


def wait_until_told(peer):
    wait_until(lambda: peer.get("/cluster")["consensus_thread_status"] == {"consensus_thread_status": "stopped"})
    wait_until(lambda: peer.etcd_pid() is None and "was removed from the cluster" in peer.log(), "the end of etcd")
    tap.same(raft(peer)["is_voter"], False)
    fails(peer.request("PUT", "/collections/never", VECTORS), 500, "removed from the cluster")


def tcp_sockets(pid):
    links = set()
    for descriptor in Path(f"/proc/{pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            links.add(os.readlink(descriptor))
    rows = [row for table in Path(f"/proc/{pid}/net").glob("tcp*") for row in table.read_text().splitlines()[1:]]
    return [row for row in rows if f"socket:[{row.split()[9]}]" in links]


@pytest.fixture(scope="session")
def peers():
    return []


def test_a_single_node_starts_no_etcd(cluster, peers):
    node = cluster.single().start()
    fill(node, "own", 1)
    tap.same((node.etcd_pid(), (node.storage / "consensus").exists()), (None, False))
    peers.append(node.stop())


def test_two_peers_join_at_once_when_their_bootstrap_peer_comes_up(cluster, peers):
    a = peers[0]
    b, c = cluster.peer(bootstrap=a), cluster.peer(bootstrap=a)
    a.clustered, b.by_variables, c.tells_uri = True, True, False
    peers += [b.launch(), c.launch()]
    wait_until(lambda: all("waiting to join" in peer.log() for peer in (b, c)), "both to ask")
    a.start()
    b.wait_ready()
    c.wait_ready().tells_uri = True
    tap.same(leader_of(peers), a)
    fill(b, "c", 3)


def test_five_peers_vote_and_show_one_commit_though_one_was_killed_in_its_join(cluster, peers):
    d, e = (cluster.peer(bootstrap=peer).launch() for peer in peers[1:])
    peers += [d, e]
    wait_until((d.storage / "consensus/identity").exists, "the admission")
    d.kill().start()
    e.wait_ready()
    tap.same(leader_of(peers), peers[0])
    tap.same([count(peer, "c") for peer in peers], [30] * 5)


def test_etcd_has_no_tcp_socket_and_is_not_root(peers):
    for peer in peers:
        assert tcp_sockets(peer.process.pid), "the check sees no sockets at all"
        tap.same(tcp_sockets(peer.etcd_pid()), [])
        assert Path(f"/proc/{peer.etcd_pid()}").stat().st_uid != 0
        tap.same((peer.storage / "consensus").stat().st_mode & 0o777, 0o700)


def test_a_wiped_peer_without_shards_replaces_its_old_self(peers):
    old_id = peers[4].id
    assert peers[4].kill().wipe().start().id != old_id
    wait_for_agreement(peers)


def test_a_peer_without_shards_is_removed_by_another_or_by_itself(peers):
    a, b, _, d, e = peers
    tap.same(a.delete("/cluster/peer/5"), True, "an unknown peer")
    fails(a.request("DELETE", f"/cluster/peer/{b.id}"), 400, f"Cannot remove peer {b.id} as there are shards on it")
    for peer, through in ((e, b), (d, d)):
        remove(peers, peer, through)
        wait_until_told(peer)
        peer.stop()


def test_a_wiped_peer_with_shards_ends_with_status_101(cluster, peers):
    a, b, c = peers
    wiped = cluster.peer(bootstrap=a)
    wiped.p2p_port = c.kill().p2p_port
    tap.same(wiped.launch().wait_exit(), 101)
    assert f"belongs to peer {c.id}, which has shards" in wiped.log()
    fails(a.request("DELETE", f"/cluster/peer/{b.id}?force=true"), 400, f"peer {c.id} does not answer")


def test_a_peer_returns_at_a_new_address(peers):
    peers[2].bootstrap = None
    peers[2].move().start()
    wait_for_agreement(peers)
    tap.same(count(peers[0], "c"), 30)


def test_a_start_without_a_majority_serves_reads(peers):
    for peer in peers:
        peer.kill()
    a = peers[0].start()
    tap.same((count(a, "own"), raft(a)["leader"]), (30, None))
    text = "Service internal error: Waiting for consensus operation commit failed. Timeout set at: 1 seconds"
    fails(a.request("PUT", "/collections/never?timeout=1", VECTORS), 500, text)
    a.stop()


def test_all_peers_return_at_new_addresses(peers):
    for peer in peers:
        peer.move().bootstrap = peers[0]
    start_together(peers)
    wait_for_agreement(peers)
    tap.same([count(peer, "c") for peer in peers], [30] * 3)


def test_a_peer_that_was_removed_while_down_is_told_so_and_serves_reads(peers):
    a, b, _ = peers
    lost = local_points(a)
    remove(peers, a.stop(), b, force=True)
    tap.same(count(b, "c"), 30 - lost)
    for _ in range(2):
        wait_until_told(a.start())
        tap.same((count(a, "own"), local_points(a)), (30, lost))
        a.stop()


def test_the_leader_is_removed_but_not_the_last_peer(peers):
    leader = leader_of(peers)
    kept = local_points(leader)
    remove(peers, leader, leader, force=True)
    wait_until_told(leader)
    tap.same(local_points(leader), kept)
    (last,) = peers
    fails(last.request("DELETE", f"/cluster/peer/{last.id}?force=true"), 400, "it is the last peer")
    fill(last, "after", 2)
    tap.same(count(last, "after"), 30)
