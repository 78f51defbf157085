# transfers.py: replicas are moved, copied, dropped and rebalanced while clients work, and peers are removed meanwhile.

import contextlib
import functools
import itertools
import os
import re

import gate
import pytest
from api import NOT_FOUND, metrics, refused
from grpc_call import grpc_call
from moving import LONG, Points, Shards, join, remove_by_force, route
from peers import open_transaction, wait_for_agreement, wait_until
from replicated import SHORT_JOURNAL
from tap import same

INVALID_ARGUMENT = 3
METHODS = ("snapshot", "stream_records", "wal_delta")
pytest_plugins = ["moving_fixtures"]


def listed(source, target, method="snapshot", sync=False, shard=0):
    return {"shard_id": shard, "from": source.id, "to": target.id, "sync": sync, "method": method}


def active(*peers):
    return dict.fromkeys(peers, "Active")


def one_shard(peers, **config):
    """Returns the collection, its points, and the peers: the leader, its followers, and then the others."""
    shards = Shards(peers, **config)
    return shards, Points(shards), *shards.roles(), *shards.spare()


@contextlib.contextmanager
def held(shards, operation, source, target, through=None, **fields):
    """A transfer of shard 0 that stands still near the end of its copy."""
    with gate.closed([target], [0]):
        shards.do(operation, through, **route(source, target, **fields))
        gate.wait_for_row(target)
        yield


@contextlib.contextmanager
def held_build(shards, source, target):
    """A move that stands still in its first index."""
    with gate.closed_for_builds(target):
        shards.do("move_shard", **route(source, target))
        gate.wait_for_row(target)
        wait_for_comment(shards, r"transferring \([\d.]+s\) \| Building indexes")
        yield


def wait_for_comment(shards, pattern):
    for peer in shards.peers:
        wait_until(lambda peer=peer: re.fullmatch(pattern, shards.view(peer)["shard_transfers"][0].get("comment", "")))


# ---- methods ----


def move(method, style, peers):
    shards, points, source, target, _ = one_shard(peers)
    with points.load(style=style):
        with held(shards, "move_shard", source, target, method=method):
            same(shards.transfers(), [listed(source, target, method)])
            points.wait_for_updates()
        shards.wait_until_still()
    same(shards.states(), active(target))
    shards.check(points)


def send_difference(style, peers):
    shards, points, leader, follower, _ = one_shard(peers, replication_factor=2)
    untouched = f"SELECT max(xmin::text::int) FROM {shards.table()} WHERE payload ? 'fixed'"
    before = follower.psql(untouched)
    with points.load([leader], style, "all"):
        shards.do("move_shard", **route(leader, follower, method="wal_delta"))
        shards.wait_until_still()
    same((shards.states(), follower.psql(untouched)), (active(follower), before))
    shards.check(points)


@pytest.mark.parametrize(
    ("method", "style"),
    [
        # CI has each method and each style once.
        pytest.param(method, style, marks=() if i == j else pytest.mark.long)
        for i, method in enumerate(METHODS)
        for j, style in enumerate(("throttled", "fast", "single-point"))
    ],
)
def test_a_shard_moves_during_updates(method, style, peers):
    if method == "wal_delta":
        send_difference(style, peers)
    else:
        move(method, style, peers)


def test_every_peer_shows_a_copys_progress_and_refuses_a_second_transfer(peers):
    shards, points, source, target, other = one_shard(peers)
    with held(shards, "replicate_shard", source, target):
        for peer in peers:
            same(shards.states(through=peer), {source: "Active", target: "Recovery"})
            same(shards.transfers(peer), [listed(source, target, sync=True)])
        wait_for_comment(shards, rf"transferring \([\d.]+s\) \| Transferring records \(\d+/{len(points.wanted)}\).*")
        same(metrics(source)['collection_shard_transfer_outgoing{id="c"}'], 1)
        same(metrics(target)['collection_shard_transfer_incoming{id="c"}'], 1)
        same(target.get("/readyz"), "all shards are ready")
        (reported,) = other.get("/cluster/telemetry")["collections"]["c"]["shard_transfers"]
        same((reported["from"], reported["to"], reported["comment"].split()[0]), (source.id, target.id, "transferring"))
        points.check()
        for busy in (route(source, other), route(source, target)):
            text = f"Shard 0 is already involved in transfer {source.id} -> {target.id}"
            refused(shards.ask("move_shard", **busy), 400, text)
    shards.check(points)
    same(shards.states(), active(source, target))


def test_snapshot_builds_the_indexes_before_the_target_becomes_active(peers):
    """During the build, the indexes change, and more is written than the journal usually keeps."""
    shards, points, source, target, _ = one_shard(peers, **SHORT_JOURNAL)
    definitions = f"SELECT pg_get_indexdef(indexrelid) FROM pg_index WHERE indrelid = '{shards.table()}'::regclass"
    with points.load():
        with held_build(shards, source, target):
            source.put(f"{shards.path}/index?wait=true", {"field_name": "n", "field_schema": "integer"})
            source.patch(shards.path, {"hnsw_config": {"m": 7}})
            wait_until(lambda: re.search(r"_v\d+ ON .*\bm='7'", source.psql(definitions)), "the new graph")
            wanted = source.psql(f"{definitions} AND indisvalid ORDER BY 1")
            for _ in range(5):
                points.upsert(source, range(25), os.urandom(25_000).hex())
            same(shards.states(), {source: "Active", target: "Recovery"})
        shards.wait_until_still()
        same(target.psql(f"{definitions} AND indisvalid ORDER BY 1"), wanted, "the indexes")
    shards.check(points)
    shards.check_indexes()


def test_an_open_transaction_does_not_delay_the_indexes_of_a_transfer(peers):
    """A report holds the views, and a rebuild of the same collection waits for it. The move waits for neither."""
    shards = Shards(peers, shard_number=2)
    points = Points(shards)
    source, target = (shards.roles(shard)[0] for shard in (0, 1))
    waiting = "SELECT pid FROM pg_stat_progress_create_index WHERE phase = 'waiting for old snapshots'"
    with points.load(), open_transaction(target, "TABLE qdrant_local.c; TABLE qdrant.c"):
        source.patch(shards.path, {"hnsw_config": {"m": 7}})
        rebuild = wait_until(lambda: target.psql(waiting), "the rebuild")
        shards.do("move_shard", **route(source, target))
        shards.wait_until_still()
        same((shards.states(), target.psql(waiting)), (active(target), rebuild))
    shards.check(points)
    shards.check_indexes()
    wait_until(lambda: target.psql("SELECT count(*) FROM qdrant_local.c") == str(len(points.wanted)), "the view")


def test_an_open_transaction_on_the_source_delays_no_move(peers):
    """The shard leaves, comes back into its old table, and leaves again."""
    shards, points, source, target, _ = one_shard(peers)
    table = f"SELECT to_regclass('{shards.table()}')"
    with open_transaction(source, "TABLE qdrant_local.c; TABLE qdrant.c"):
        for giver, taker in ((source, target), (target, source), (source, target)):
            with points.load():
                shards.do("move_shard", **route(giver, taker))
                shards.wait_until_still()
                wait_for_agreement(peers)
                points.wait_for_updates()
            rows = "SELECT id, payload FROM qdrant{}.c ORDER BY id"
            same((shards.states(), source.psql(rows.format(""))), (active(taker), taker.psql(rows.format("_local"))))
            same(source.psql("SELECT count(*) FROM qdrant.c"), str(len(points.wanted)))
        assert source.psql(table)
    wait_until(lambda: not source.psql(table), "the end of the old table")
    shards.check(points)


def test_a_start_renews_the_views_that_an_open_transaction_has_held(peers):
    shards, points, source, target, _ = one_shard(peers)
    count = "SELECT count(*) FROM qdrant_local.c"
    with open_transaction(target, count), open_transaction(source, count):
        shards.do("move_shard", **route(source, target))
        shards.wait_until_still()
        wait_for_agreement(peers)
        same(target.psql("SELECT count(*) FROM qdrant.c"), str(len(points.wanted)))
        for peer in (source, target):
            peer.kill()
    for peer in (source.launch(), target.launch()):
        peer.wait_ready()
    same((source.psql(count), target.psql(count)), ("0", str(len(points.wanted))))
    shards.check(points)


def test_an_existing_replica_is_copied_anew_if_write_consistency_factor_allows(peers):
    shards, points, leader, follower, _ = one_shard(peers, replication_factor=2)
    follower.psql(f"UPDATE {shards.table()} SET payload = payload || '{{\"damaged\": true}}'")
    shards.do("replicate_shard", **route(leader, follower))
    shards.check(points)
    with points.load([follower], consistency="all"):
        shards.do("replicate_shard", **route(follower, leader, method="stream_records"))
        shards.wait_until_still()
    shards.check(points)
    leader.patch(shards.path, {"params": {"write_consistency_factor": 2}})
    refused(shards.ask("replicate_shard", **route(leader, follower)), 400, "write_consistency_factor")


def test_a_rewrite_repairs_a_damaged_leader_which_stays_active(peers):
    """The damaged replica leads. It lacks some rows, and has others that it should not have."""
    shards, points, damaged, good, _ = one_shard(peers, replication_factor=2)
    points.upsert(good, range(200, 260), os.urandom(25_000).hex())
    damaged.psql(f"""
        UPDATE {shards.table()} SET id = '999999999' WHERE id = '201';
        DELETE FROM {shards.table()} WHERE id IN ('202', '259')""")
    shards.do("replicate_shard", **route(good, damaged))
    shards.check(points)
    same(shards.events()["evictions"], 0)


def test_a_follower_and_the_leader_are_dropped_during_updates(peers):
    shards, points, leader, follower, last = one_shard(peers, replication_factor=3)
    with points.load(style="fast"):
        shards.do("drop_replica", shard_id=0, peer_id=follower.id)
        same(shards.states(), active(leader, last))
        points.wait_for_updates()
        shards.do("drop_replica", shard_id=0, peer_id=leader.id)
        same(shards.states(), active(last))
    shards.check(points)


def test_a_shard_moves_in_a_chain_over_all_peers(peers):
    while LONG and len(peers) < 5:
        join(peers)
    shards, points, *ring = one_shard(peers)
    methods = itertools.cycle(("snapshot", "stream_records", "wal_delta"))
    with points.load():
        for (source, target), method in zip(itertools.pairwise([*ring, ring[0]]), methods, strict=False):
            shards.do("move_shard", target, **route(source, target, method=method))
            shards.wait_until_still()
            same(shards.states(), active(target))
    shards.check(points)
    shards.drop()
    while len(peers) > 3:
        remove_by_force(peers, peers[-1])


def test_wal_delta_falls_back_to_snapshot_without_a_replica(peers):
    shards, points, source, target, _ = one_shard(peers)
    with held(shards, "replicate_shard", source, target, method="wal_delta"):
        same(shards.transfers(), [listed(source, target, "snapshot", sync=True)])
    shards.check(points)


def test_wal_delta_falls_back_to_stream_records_after_a_large_difference(peers):
    shards, points, leader, follower, _ = one_shard(peers, replication_factor=2, **SHORT_JOURNAL)
    with gate.closed([follower], [0]):
        follower.kill()
        for _ in range(5):
            points.upsert(leader, range(25), os.urandom(25_000).hex())
        points.upsert(leader, range(25))
        follower.launch()
        wait_until(lambda: shards.transfers(leader) == [listed(leader, follower, "stream_records", sync=True)])
    follower.wait_ready()
    shards.check(points)


def test_rate_limits_do_not_apply_to_transfers(peers):
    shards, points, source, target, _ = one_shard(peers)
    source.patch(shards.path, {"strict_mode_config": {"enabled": True, "read_rate_limit": 1, "write_rate_limit": 1}})
    for method in ("stream_records", "snapshot"):
        shards.do("move_shard", **route(source, target, method=method))
        shards.wait_until_still()
        same(shards.states(), active(target))
        source, target = target, source
    source.patch(shards.path, {"strict_mode_config": {"enabled": False}})
    shards.check(points)


def test_mistaken_transfers_are_refused_in_qdrants_words(peers):
    shards, _, source, target, other = one_shard(peers)
    unknown = f"Shard transfer {source.id} -> {target.id} for collection c:0 does not exist"
    for operation, fields, status, text in (
        ("move_shard", route(source, target, 9), 400, "Shard 9 of c does not exist"),
        ("move_shard", route(source, target) | {"to_peer_id": 5}, 400, "Peer 5 does not exist"),
        ("replicate_shard", route(source, target) | {"from_peer_id": 5}, 400, "Peer 5 does not exist"),
        ("move_shard", route(source, source), 422, "cannot transfer shard to itself"),
        ("move_shard", route(other, target), 400, f"Shard 0 is not active on peer {other.id}"),
        ("abort_transfer", route(source, target), 404, unknown),
        ("restart_transfer", route(source, target, method="snapshot"), 404, "does not exist"),
        ("drop_replica", {"shard_id": 0, "peer_id": other.id}, 400, f"Peer {other.id} has no replica of shard 0"),
        ("drop_replica", {"shard_id": 0, "peer_id": source.id}, 400, "must have at least one active replica"),
        ("move", {}, 400, "did not match any variant of untagged enum ClusterOperations"),
    ):
        refused(shards.ask(operation, **fields), status, text)
    refused(source.request("POST", "/collections/none/cluster", {"move_shard": route(source, target)}), 404, "`none`")
    same((shards.states(), shards.transfers()), (active(source), []))


def test_grpc_moves_restarts_aborts_copies_and_drops(peers):
    shards, points, source, target, other = one_shard(peers)

    def setup(operation, start, end, more=""):
        request = f"{operation} {{ from_peer_id: {start.id} to_peer_id: {end.id} {more} }}"
        return grpc_call(other, "UpdateCollectionClusterSetup", f'collection_name: "c" timeout: 60 {request}')

    done = (0, "result: true")
    with gate.closed([target], [0]):
        same(setup("move_shard", source, target, "method: StreamRecords"), done)
        _, text = grpc_call(other, "CollectionClusterInfo", 'collection_name: "c"')
        assert f"shard_transfers {{ from: {source.id} to: {target.id} }}" in text and "state: Recovery" in text, text
        again = functools.partial(setup, "restart_transfer", source, target, "method: Snapshot")
        same(gate.open_during(again, lambda: shards.transfers(other) == [listed(source, target)], target), done)
    shards.wait_until_still()
    source, target = target, source
    with held(shards, "move_shard", source, target):
        end = functools.partial(setup, "abort_transfer", source, target)
        same(gate.open_during(end, lambda: not shards.transfers(other), target), done)
    same(setup("abort_transfer", source, target)[0], NOT_FOUND)
    same(setup("move_shard", other, target)[0], INVALID_ARGUMENT)
    same(setup("replicate_shard", source, other), done)
    shards.wait_until_still()
    drop = f'collection_name: "c" drop_replica {{ peer_id: {source.id} }}'
    same(grpc_call(target, "UpdateCollectionClusterSetup", drop), done)
    same(shards.states(), active(other))
    shards.check(points)


# ---- aborts and faults ----


def test_an_aborted_move_leaves_nothing_and_succeeds_when_it_is_retried(peers):
    shards, points, source, target, _ = one_shard(peers)
    with points.load():
        with held(shards, "move_shard", source, target):
            abort = functools.partial(shards.do, "abort_transfer", **route(source, target))
            gate.open_during(abort, lambda: not shards.transfers(source), target)
        same((shards.states(), shards.transfers()), (active(source), []))
        shards.check(points)
        shards.do("move_shard", **route(source, target))
        shards.wait_until_still()
    same(shards.states(), active(target))
    shards.check(points)


def test_the_target_of_an_aborted_copy_recovers_by_itself(peers):
    shards, points, source, target, _ = one_shard(peers)
    with points.load():
        with held(shards, "replicate_shard", source, target):
            shards.do("abort_transfer", **route(source, target))
        shards.wait_until_active()
    assert f"the replica on peer {target.id} is now Dead" in source.log()
    same(shards.states(), active(source, target))
    shards.check(points)


def test_a_restart_changes_the_method_and_keeps_the_source(peers):
    shards, points, source, target, _ = one_shard(peers)
    with points.load(), held(shards, "replicate_shard", source, target, method="stream_records"):
        again = functools.partial(shards.do, "restart_transfer", **route(source, target, method="snapshot"))
        gate.open_during(again, lambda: shards.transfers(source) == [listed(source, target, sync=True)], target)
    shards.check(points)
    same(shards.states(), active(source, target))


def test_a_move_ends_when_its_target_is_killed(peers):
    shards, points, source, target, other = one_shard(peers)
    with points.load([source, other]), held(shards, "move_shard", source, target):
        target.kill()
        wait_until(lambda: not shards.transfers(source), "the end of the transfer")
    gate.release(target.start())
    same(shards.states(through=source), active(source))
    shards.check(points)


def test_a_move_ends_when_its_idle_target_is_killed_during_the_index_build(peers):
    """No update makes the leader call it."""
    shards, points, source, target, _ = one_shard(peers)
    with held_build(shards, source, target):
        target.kill()
        wait_until(lambda: shards.states(through=source) == active(source), "the end of the transfer")
        target.start()
    shards.check(points)


def test_a_move_ends_when_its_index_build_fails(peers):
    shards, points, source, target, _ = one_shard(peers)
    with gate.after_builds(target, "RAISE 'no index today'"):
        shards.do("move_shard", **route(source, target))
        shards.check(points)
    same((shards.states(), "no index today" in target.log()), (active(source), True))
    shards.do("move_shard", **route(source, target))
    shards.wait_until_still()
    same(shards.states(), active(target))


def test_a_move_goes_on_when_its_source_is_killed(peers):
    shards, points, leader, follower, target = one_shard(peers, replication_factor=2)
    with points.load([follower, target]):
        with held(shards, "move_shard", leader, target):
            leader.kill()
            points.wait_for_updates()
        wait_until(lambda: shards.states(through=follower) == active(follower, target), "the end of the move")
    leader.start()
    shards.check(points)


def test_a_collection_is_deleted_during_a_transfer(peers):
    shards, _, source, target, _ = one_shard(peers)
    with held(shards, "move_shard", source, target):
        gate.open_during(shards.drop, lambda: not source.get(f"{shards.path}/exists")["exists"], target)
    for peer in peers:
        wait_until(lambda peer=peer: not peer.psql(f"SELECT to_regclass('{shards.table()}')"), "dropped tables")


# ---- limits of repairs ----


def test_a_peer_receives_one_repair_at_a_time_and_requested_transfers_beside_it(peers):
    shards = Shards(peers, shard_number=3, replication_factor=3)
    points = Points(shards)
    other, _, victim = peers

    def waiting():
        return [shard for shard in range(3) if shards.states(shard, other)[victim] == "Dead"]

    with gate.closed([victim], range(3)):
        victim.kill()
        points.touch_gated(other)
        same(waiting(), [0, 1, 2])
        gate.wait_for_row(victim.launch().wait_ready("/livez"))
        points.check("all")  # gives a second repair time to begin
        same((len(shards.transfers(other)), len(waiting())), (1, 2))
        shards.do("replicate_shard", other, **route(other, victim, waiting()[0], method="wal_delta"))
        same([transfer["method"] for transfer in shards.transfers(other)], ["wal_delta"] * 2)
    victim.wait_ready()
    shards.check(points)


def test_a_repair_waits_while_its_source_sends_another_transfer(peers):
    shards = Shards(peers, shard_number=2)
    points = Points(shards)
    source, busy, waiting = *shards.roles(), *shards.spare()
    shards.do("move_shard", **route(shards.roles(1)[0], source, 1))
    shards.wait_until_still()
    with held(shards, "replicate_shard", source, busy), gate.closed([waiting], [1]):
        shards.do("replicate_shard", **route(source, waiting, 1))
        abort = functools.partial(shards.do, "abort_transfer", **route(source, waiting, 1))
        gate.open_during(abort, lambda: len(shards.transfers(source)) == 1, waiting)
        for _ in range(3):  # gives a repair time to begin
            points.check()
            same(shards.states(1, source)[waiting], "Dead")
    shards.wait_until_active()
    shards.check(points)


def test_two_dead_replicas_of_one_shard_are_repaired_in_turn(peers):
    """The replica that waits has the lower peer id, so the leader looks at it first."""
    shards, points, leader, *followers = one_shard(peers, replication_factor=3)
    waiting, first = sorted(followers, key=lambda peer: peer.id)
    with gate.closed([first], [0]):
        first.kill()
        points.touch_gated(leader)
        gate.wait_for_row(first.launch().wait_ready("/livez"))
        shards.do("drop_replica", leader, shard_id=0, peer_id=waiting.id)
        with held(shards, "replicate_shard", leader, waiting):
            abort = functools.partial(shards.do, "abort_transfer", **route(leader, waiting))
            gate.open_during(abort, lambda: shards.states(through=leader)[waiting] == "Dead", waiting)
        points.check("all")  # gives it time to ask for its repair
    first.wait_ready()
    shards.check(points)


# ---- settings ----


@contextlib.contextmanager
def restarted_with(peer, settings):
    usual, peer.settings = peer.settings, peer.settings | settings
    peer.restart()
    yield
    peer.settings = usual
    peer.restart()


def test_a_listener_gets_updates_but_is_neither_awaited_nor_read(peers):
    shards, points, peer, *others = one_shard(peers, replication_factor=3)
    with restarted_with(peer, {"storage.node_type": "Listener", "storage.shard_transfer_method": "stream_records"}):
        wait_until(lambda: all(shards.states(through=each)[peer] == "Listener" for each in peers), "a listener")
        with gate.closed([peer], [0]):
            points.touch_gated(peer)
            gate.wait_for_row(peer)
            points.check()
        gated = f"SELECT sum((payload->'gate')::int) FROM {shards.table()}"
        wait_until(lambda: peer.psql(gated) == others[0].psql(gated), "the update on the listener")
        later = listener_gets_shards_on_request(peers, peer)
    for each in (shards, later):
        each.wait_until_active()
    shards.check(points)
    later.check()


def listener_gets_shards_on_request(peers, peer):
    shards, _, leader, *_ = one_shard(peers, name="later", replication_factor=len(peers) - 1)
    same(shards.spare(), [peer])
    peer.put("/collections/everywhere", {"shard_number": 1, "replication_factor": len(peers)})
    wait_until(
        lambda: [own["state"] for own in peer.get("/collections/everywhere/cluster")["local_shards"]] == ["Listener"],
        "a listener that makes up the replication factor",
    )
    peer.delete("/collections/everywhere")
    same(peer.post("/cluster/rebalance", {"dry_run": True, "restore_replicas": True})["moves"], [])
    with held(shards, "replicate_shard", leader, peer, through=peer):
        same(shards.transfers(), [listed(leader, peer, "stream_records", sync=True)], "by the peer's default method")
    wait_until(lambda: shards.states()[peer] == "Listener", "a second listener")
    return shards


# ---- removal of peers ----


@pytest.mark.last
def test_neither_side_of_a_transfer_is_removed_without_force(peers):
    shards, points, source, target, *_ = one_shard(peers)
    with held(shards, "move_shard", source, target):
        for peer in (source, target):
            answer = peers[0].request("DELETE", f"/cluster/peer/{peer.id}")
            refused(answer, 400, f"Cannot remove peer {peer.id} as there are shards on it")
    shards.check(points)


@pytest.mark.last
def test_a_transfer_ends_when_its_target_is_removed_by_force(peers):
    shards, points, source, target, other, *_ = one_shard(peers)
    with points.load([source, other]), held(shards, "replicate_shard", source, target):
        remove_by_force(peers, target, shards)
        same((shards.states(), shards.transfers()), (active(source), []))
    shards.check(points)


@pytest.mark.last
def test_no_point_is_lost_when_the_source_of_a_transfer_is_removed_by_force(peers):
    shards, points, source, follower, target, *_ = one_shard(peers, replication_factor=2)
    with points.load([follower, target]), held(shards, "move_shard", source, target):
        remove_by_force(peers, source, shards)
    shards.check(points)


@pytest.mark.last
def test_a_transfer_from_a_lost_peer_leaves_the_last_replica_alone(peers):
    shards, points, lost, last, other, *_ = one_shard(peers, replication_factor=2)
    lost.kill()
    for operation, method, through in itertools.product(
        ("move_shard", "replicate_shard"), ("snapshot", "stream_records", "wal_delta"), (last, other)
    ):
        refused(shards.ask(operation, through, **route(lost, last, method=method)), 503, "the replica stays")
    remove_by_force(peers, lost, shards)
    shards.check(points)


@pytest.mark.last
def test_an_active_target_keeps_its_points_when_its_source_is_lost_midway(peers):
    shards, points, lost, last, *_ = one_shard(peers, replication_factor=2)
    with held(shards, "move_shard", lost, last):
        same((shards.states(), shards.transfers()), (active(lost, last), [listed(lost, last)]))
        lost.kill()
    shards.wait_until_still()
    remove_by_force(peers, lost, shards)
    shards.check(points)
