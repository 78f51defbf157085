# mistakes.py: copied and wiped storages, wrong addresses and an ailing peer do a running cluster no harm.
#
# Every case leaves the three peers in agreement. `spare` is a fourth process that never joins them.

import os
import signal
import subprocess

import tap
from peers import Cluster, wait_for_agreement, wait_until

POINTS = {"points": [{"id": number, "vector": [number, 1]} for number in range(30)]}
UPSERT = "/collections/c/points?wait=true"


def is_refused(peer, text, status=101):
    before = len(peer.log())
    peer.launch()
    wait_until(lambda: not peer.is_running or "REST API listens" in peer.log()[before:], "the end of the start")
    if peer.is_running:
        peer.kill()
    tap.same(peer.wait_exit(), status)
    assert text in peer.log()[before:]


def consensus(peer):
    return peer.get("/cluster")["consensus_thread_status"]


def leads(peer):
    return peer.get("/cluster")["raft_info"]["role"] == "Leader"


def wiped_first_peer(a, b, c, spare):
    spare.p2p_port = a.stop().p2p_port
    is_refused(spare, f"a running cluster expects its peer {a.id}")
    assert not (spare.storage / "consensus/identity").exists()
    spare.move()
    a.start()


def newcomer_with_a_taken_port(a, b, c, spare):
    spare.bootstrap, spare.http_port = a, a.http_port
    is_refused(spare, "cannot listen on", 1)
    assert not (spare.storage / "consensus/identity").exists()
    spare.move()


def storage_moved_without_hidden_files(a, b, c, spare):
    (c.stop().storage / ".peer_id").unlink()
    c.start()


def address_of_another_peer(a, b, c, spare):
    c.stop().settings["cluster.p2p.port"] = c.p2p_port
    c.p2p_port = b.p2p_port
    is_refused(c, f"belongs to peer {b.id}, which is running")
    c.p2p_port = c.settings.pop("cluster.p2p.port")
    c.start()


def copy_beside_its_original(a, b, c, spare):
    subprocess.run(["cp", "-a", c.stop().storage, spare.wipe().storage], check=True)
    wait_for_agreement([a, b, c.move().start()])
    is_refused(spare, f"peer {c.id} is already running at {c.uri}")


def copy_beside_its_frozen_original(a, b, c, spare):
    c.process.send_signal(signal.SIGSTOP)
    try:
        spare.launch().wait_ready("/livez")  # it is not ready while its etcd fails on the older log
        assert "this storage is an older copy" in spare.log()
    finally:
        c.process.send_signal(signal.SIGCONT)
    wait_until(lambda: f"a copy of this peer's storage was started at {spare.uri}" in c.log(), "the news")
    assert "takes no changes" in c.request("PUT", UPSERT, POINTS).error
    spare.stop()
    c.restart()


def frozen_etcd(a, b, c, spare):
    os.kill(c.etcd_pid(), signal.SIGSTOP)
    try:
        wait_until(lambda: "etcd has not answered" in consensus(c).get("err", ""), "the report")
        answer = a.request("DELETE", f"/cluster/peer/{b.id}?force=true&timeout=60")
        assert answer.status == 400 and f"no majority: peer {c.id}" in answer.error, answer
    finally:
        os.kill(c.etcd_pid(), signal.SIGCONT)


def leader_that_cannot_write(a, b, c, spare):
    leader = wait_until(lambda: next(filter(leads, (a, b, c)), None), "a leader")
    others = [peer for peer in (a, b, c) if peer is not leader]
    state = leader.storage / "consensus/state"
    state.unlink()
    state.mkdir()
    try:
        others[0].request("PUT", "/collections/d?timeout=2", {"vectors": {}})
        wait_until(lambda: any(map(leads, others)), "another leader")
        assert str(state) in consensus(leader)["err"]
    finally:
        state.rmdir()
    wait_until(lambda: leader.get("/collections/d"), "the missed change")


def does_no_harm(mistake, peers, spare):
    mistake(*peers, spare)
    wait_for_agreement(peers)
    tap.same([peer.post("/collections/c/points/count", {})["count"] for peer in peers], [30] * 3)


CASES = {
    "a wiped first peer founds no second cluster": wiped_first_peer,
    "a newcomer whose REST port is taken ends before it joins": newcomer_with_a_taken_port,
    "a peer keeps its id without the file .peer_id": storage_moved_without_hidden_files,
    "a peer cannot return under the URI of a running one": address_of_another_peer,
    "a copy of a running peer's storage is refused, also after that peer has moved": copy_beside_its_original,
    "a peer stands down when its copy has started unseen": copy_beside_its_frozen_original,
    "a frozen etcd is reported, and no removal counts on its vote": frozen_etcd,
    "a leader that cannot save the state hands over, and catches up later": leader_that_cannot_write,
}

with Cluster() as cluster:
    members, fourth = cluster.start(3), cluster.peer(name="spare")
    members[0].put("/collections/c?timeout=60", {"vectors": {"size": 2, "distance": "Dot"}})
    members[0].put(UPSERT, POINTS)
    for name, function in CASES.items():
        cluster.case(name, does_no_harm, function, members, fourth)
tap.finish()
