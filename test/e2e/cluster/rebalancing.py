# rebalancing.py: the scenes of POST /cluster/rebalance. transfers.py plays them.

import contextlib
import functools
from collections import Counter

import gate
from api import metrics, refused
from moving import Points, Shards, join
from peers import wait_until
from tap import same

PATH = "/cluster/rebalance"
REMAINING = "cluster_rebalance_moves_remaining"
pytest_plugins = ["moving_fixtures"]


def counts(shards):
    """Of replicas, in the order of the peers."""
    found = Counter(replica["peer_id"] for replica in shards.replicas())
    return [found[peer.id] for peer in shards.peers]


def wait_for_end(peer, status="done"):
    def end():
        return (result := peer.get(PATH))["status"] != "running" and result

    result = wait_until(end, "the end of the rebalancing")
    same(result["status"], status, result)
    return result


@contextlib.contextmanager
def held_drain(shards):
    """Drains the last peer. Yields the target of the first move, which stands still."""
    *others, last = shards.peers
    with gate.closed(others, shards.ids()):
        same(others[0].post(PATH, {"drain": [last.id]})["status"], "running")
        yield gate.wait_for_row(*others)


def test_rebalancing_leaves_an_even_cluster_alone_and_refuses_an_impossible_drain(peers):
    same((peers[0].get(PATH), peers[1].delete(PATH)), (None, False))
    Shards(peers, shard_number=3)
    same(peers[2].post(PATH), {"status": "done", "moves_total": 0, "moves_done": 0, "bytes_total": 0, "moves": []})
    Shards(peers, "everywhere", replication_factor=3)
    for drained in (peers[0].id, 5):
        same(peers[0].request("POST", PATH, {"drain": [drained]}).status, 400)


def test_rebalancing_lists_its_moves_and_their_sizes_in_a_dry_run(peers):
    shards = Shards(peers, shard_number=3, replication_factor=2)
    Points(shards)
    drained, last = peers[0], peers[1].get(PATH)
    plan = peers[1].post(PATH, {"dry_run": True, "drain": [drained.id]})
    same((plan["status"], plan["moves_total"], plan["moves_done"]), ("planned", 2, 0))
    same(plan["bytes_total"], sum(move["bytes"] for move in plan["moves"]))
    for move, local in zip(
        sorted(plan["moves"], key=lambda move: move["shard_id"]), shards.view(drained)["local_shards"], strict=True
    ):
        assert move.pop("bytes") > 0, plan
        ends = {"from_peer_id": drained.id, "to_peer_id": shards.spare(local["shard_id"])[0].id}
        wanted = {"collection": "c", "shard_id": local["shard_id"], "points": local["points_count"]}
        same(move, wanted | ends | {"sync": False, "state": "pending"})
    same((peers[1].get(PATH), counts(shards), shards.transfers()), (last, [2, 2, 2], []))


def test_rebalancing_restores_missing_replicas_on_request(peers):
    shards = Shards(peers, shard_number=3)
    points = Points(shards)
    peers[0].patch(shards.path, {"params": {"replication_factor": 2}})
    same(peers[0].post(PATH)["moves"], [])
    with points.load():
        same([move["sync"] for move in peers[0].post(PATH, {"restore_replicas": True})["moves"]], [True] * 3)
        wait_for_end(peers[0])
    same((counts(shards), [len(shards.states(shard)) for shard in range(3)]), ([2, 2, 2], [2, 2, 2]))
    shards.check(points)


def test_rebalancing_shows_its_progress_and_can_be_stopped(peers):
    shards = Shards(peers, shard_number=3, replication_factor=2)
    points = Points(shards)
    with held_drain(shards):
        for peer in peers:
            wait_until(lambda peer=peer: [move["state"] for move in peer.get(PATH)["moves"]] == ["running", "pending"])
            same((metrics(peer)[REMAINING], len(shards.transfers(peer))), (2, 1))
        refused(peers[1].request("POST", PATH), 400, "")
        end = functools.partial(peers[2].delete, PATH)
        same(gate.open_during(end, lambda: peers[2].get(PATH)["status"] == "stopped", *peers), True)
    same((wait_for_end(peers[0], "stopped")["moves_done"], metrics(peers[0])[REMAINING]), (0, 0))
    shards.check(points)
    same(counts(shards), [2, 2, 2])
    assert any("rebalance:" in peer.log() for peer in peers)


def test_rebalancing_survives_the_death_of_rafts_leader(peers):
    """Raft's leader is the likeliest to drive it. That peer is drained, so it is the target of no move."""
    leader = next(peer for peer in peers if peer.id == peers[0].get("/cluster")["raft_info"]["leader"])
    shards = Shards(sorted(peers, key=lambda peer: peer is leader), shard_number=3, replication_factor=2)
    points = Points(shards)
    with held_drain(shards):
        leader.kill().launch().wait_ready("/livez")
    wait_for_end(leader.wait_ready())
    shards.check(points)
    same(counts(shards), [3, 3, 0])


def test_rebalancing_fails_with_its_transfer(peers):
    shards = Shards(peers, shard_number=3, replication_factor=2)
    points = Points(shards)
    with held_drain(shards) as target:
        target.kill()
        assert wait_for_end(peers[-1], "failed")["error"]
    gate.release(target.launch().wait_ready("/livez"))
    target.wait_ready()
    shards.check(points)


# This leaves four peers, so it is the last case here.
def test_rebalancing_fills_a_new_peer_and_drains_it_again(peers):
    both = Shards(peers, shard_number=2, replication_factor=2), Shards(peers, "second", shard_number=4)
    points = Points(both[0])
    with points.load():
        new = join(peers)
        for shards in both:
            shards.peers.append(new)
        same(new.post(PATH)["moves_total"], 2)
        same(wait_for_end(new)["moves_done"], 2)
        same([counts(shards) for shards in both], [[1] * 4] * 2)
        peers[0].post(PATH, {"drain": [new.id]})
        wait_for_end(peers[0])
    for shards in both:
        shards.check()
    same(sorted(map(sum, zip(*map(counts, both), strict=True))), [0, 2, 3, 3])
    points.check()
