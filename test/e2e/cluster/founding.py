# founding.py: a first peer that has lost its storage serves no second cluster.
#
# `wiped` is that peer with an empty storage. A frozen peer stands for one that cannot reach it.

import pytest
from peers import wait_for_agreement, wait_until
from tap import same

WAITING = "waiting to found a cluster until 1 more"


def has_founded(peer):
    return (peer.storage / "consensus/identity").exists()


def is_refused(wiped, text):
    before = len(wiped.log())
    same(wiped.launch().wait_exit(), 101)
    assert text in wiped.log()[before:] and "REST API listens" not in wiped.log()[before:]


@pytest.fixture(scope="session")
def wiped(cluster):
    return cluster.peer(name="wiped")


@pytest.fixture(scope="session", autouse=True)
def peers(cluster, wiped):
    a = cluster.peer()
    b, late = cluster.peer(bootstrap=a), cluster.peer(name="late")
    for each in cluster.peers:
        each.settings["cluster.peers"] = f"{a.uri}, {b.host}:{b.p2p_port} {late.uri}"
    return [a, b]


def test_with_cluster_peers_a_majority_of_new_peers_founds_a_cluster(a, b):
    a.launch()
    wait_until(lambda: WAITING in a.log(), "the wait")
    assert not has_founded(a)
    b.start()
    wait_for_agreement([a.wait_ready(), b])


def test_a_founder_is_refused_if_one_of_them_is_in_a_cluster(wiped):
    """Nobody calls this address."""
    is_refused(wiped, "a cluster already runs at")
    assert not has_founded(wiped)


def test_it_does_not_take_their_silence_for_consent(a, b, wiped):
    wiped.p2p_port = a.stop().p2p_port
    b.stop()
    wiped.launch()
    wait_until(lambda: WAITING in wiped.log(), "the wait")
    b.start()
    same((wiped.wait_exit(), has_founded(wiped)), (101, False))


def test_without_the_setting_it_ends_when_the_real_cluster_calls(a, b, wiped):
    del wiped.settings["cluster.peers"]
    b.freeze()
    wiped.start().put("/collections/stray", {})
    wiped.restart()
    b.thaw()
    same(wiped.wait_exit(), 101)
    assert f"expects its peer {a.id} at {a.uri}" in wiped.log()


def test_it_does_not_serve_again_after_a_restart(b, wiped):
    b.freeze()
    is_refused(wiped, "has founded a second cluster")
    b.thaw()


def test_another_address_or_reinit_keeps_its_data(a, wiped):
    same(wiped.move().start().get("/collections")["collections"], [{"name": "stray"}])
    wiped.stop().p2p_port = a.p2p_port
    before = len(wiped.log())
    wiped.start("--reinit")
    wait_until(lambda: "reach only one of the two" in wiped.log()[before:], "the warning")
    wiped.put("/collections/kept", {})
    wiped.stop()


def test_the_real_cluster_is_unharmed(a, b):
    wait_for_agreement([a.start(), b])
    same(b.get("/collections")["collections"], [])
