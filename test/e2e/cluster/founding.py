# founding.py: a first peer that has lost its storage serves no second cluster.
#
# `wiped` is that peer with an empty storage. A frozen peer stands for one that cannot reach it.

import tap
from peers import Cluster, wait_for_agreement, wait_until
from tap import same

WAITING = "waiting to found a cluster until 1 more"


def has_founded(peer):
    return (peer.storage / "consensus/identity").exists()


def is_refused(text):
    before = len(wiped.log())
    same(wiped.launch().wait_exit(), 101)
    assert text in wiped.log()[before:] and "REST API listens" not in wiped.log()[before:]


def founds_with_a_majority():
    a.launch()
    wait_until(lambda: WAITING in a.log(), "the wait")
    assert not has_founded(a)
    b.start()
    wait_for_agreement([a.wait_ready(), b])


def asks_the_others():
    """Nobody calls this address."""
    is_refused("a cluster already runs at")
    assert not has_founded(wiped)


def waits_for_the_others():
    wiped.p2p_port = a.stop().p2p_port
    b.stop()
    wiped.launch()
    wait_until(lambda: WAITING in wiped.log(), "the wait")
    b.start()
    same((wiped.wait_exit(), has_founded(wiped)), (101, False))


def yields_when_called():
    del wiped.settings["cluster.peers"]
    b.freeze()
    wiped.start().put("/collections/stray", {})
    wiped.restart()
    b.thaw()
    same(wiped.wait_exit(), 101)
    assert f"expects its peer {a.id} at {a.uri}" in wiped.log()


def stays_down():
    b.freeze()
    is_refused("has founded a second cluster")
    b.thaw()


def can_be_kept():
    same(wiped.move().start().get("/collections")["collections"], [{"name": "stray"}])
    wiped.stop().p2p_port = a.p2p_port
    before = len(wiped.log())
    wiped.start("--reinit")
    wait_until(lambda: "reach only one of the two" in wiped.log()[before:], "the warning")
    wiped.put("/collections/kept", {})
    wiped.stop()


def real_cluster_goes_on():
    wait_for_agreement([a.start(), b])
    same(b.get("/collections")["collections"], [])


with Cluster() as cluster:
    a, wiped = cluster.peer(), cluster.peer(name="wiped")
    b, late = cluster.peer(bootstrap=a), cluster.peer(name="late")
    for each in cluster.peers:
        each.settings["cluster.peers"] = f"{a.uri}, {b.host}:{b.p2p_port} {late.uri}"
    cluster.case("with cluster.peers, a majority of new peers founds a cluster", founds_with_a_majority)
    cluster.case("a founder is refused if one of them is in a cluster", asks_the_others)
    cluster.case("it does not take their silence for consent", waits_for_the_others)
    cluster.case("without the setting, it ends when the real cluster calls", yields_when_called)
    cluster.case("it does not serve again after a restart", stays_down)
    cluster.case("another address or --reinit keeps its data", can_be_kept)
    cluster.case("the real cluster is unharmed", real_cluster_goes_on)
tap.finish()
