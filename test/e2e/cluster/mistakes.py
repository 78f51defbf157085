# mistakes.py: copied and wiped storages, wrong addresses and an ailing peer do a running cluster no harm.
#
# Every case leaves the three peers in agreement. `spare` is a fourth process that never joins them.

import os
import signal
import subprocess

import pytest
import tap
from peers import wait_for_agreement, wait_until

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


@pytest.fixture(scope="session")
def peers(cluster):
    peers = cluster.start(3)
    peers[0].put("/collections/c?timeout=60", {"vectors": {"size": 2, "distance": "Dot"}})
    peers[0].put(UPSERT, POINTS)
    return peers


@pytest.fixture(scope="session")
def spare(cluster):
    return cluster.peer(name="spare")


@pytest.fixture(autouse=True)
def no_harm(peers, final_steps):
    def check():
        wait_for_agreement(peers)
        tap.same([peer.post("/collections/c/points/count", {})["count"] for peer in peers], [30] * 3)

    final_steps.append(check)


def test_a_wiped_first_peer_founds_no_second_cluster(a, spare):
    spare.p2p_port = a.stop().p2p_port
    is_refused(spare, f"a running cluster expects its peer {a.id}")
    assert not (spare.storage / "consensus/identity").exists()
    spare.move()
    a.start()


def test_a_newcomer_whose_rest_port_is_taken_ends_before_it_joins(a, spare):
    spare.bootstrap, spare.http_port = a, a.http_port
    is_refused(spare, "cannot listen on", 1)
    assert not (spare.storage / "consensus/identity").exists()
    spare.move()


def test_a_peer_keeps_its_id_without_the_file_peer_id(c):
    (c.stop().storage / ".peer_id").unlink()
    c.start()


def test_a_peer_cannot_return_under_the_uri_of_a_running_one(b, c):
    c.stop().settings["cluster.p2p.port"] = c.p2p_port
    c.p2p_port = b.p2p_port
    is_refused(c, f"belongs to peer {b.id}, which is running")
    c.p2p_port = c.settings.pop("cluster.p2p.port")
    c.start()


def test_a_copy_of_a_running_peers_storage_is_refused_also_after_that_peer_has_moved(a, b, c, spare):
    subprocess.run(["cp", "-a", c.stop().storage, spare.wipe().storage], check=True)
    wait_for_agreement([a, b, c.move().start()])
    is_refused(spare, f"peer {c.id} is already running at {c.uri}")


def test_a_peer_stands_down_when_its_copy_has_started_unseen(c, spare):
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


def test_a_frozen_etcd_is_reported_and_no_removal_counts_on_its_vote(a, b, c):
    os.kill(c.etcd_pid(), signal.SIGSTOP)
    try:
        wait_until(lambda: "etcd has not answered" in consensus(c).get("err", ""), "the report")
        answer = a.request("DELETE", f"/cluster/peer/{b.id}?force=true&timeout=60")
        assert answer.status == 400 and f"no majority: peer {c.id}" in answer.error, answer
    finally:
        os.kill(c.etcd_pid(), signal.SIGCONT)


def test_a_leader_that_cannot_save_the_state_hands_over_and_catches_up_later(a, b, c):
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
