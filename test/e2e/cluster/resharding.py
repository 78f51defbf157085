# resharding.py: a collection gains or loses a shard while clients work. The first peer drives a
# resharding that it is asked for. The others leave the steps to the operator.

import contextlib
import functools
import itertools
import re
from concurrent.futures import ThreadPoolExecutor

import gate
import pytest
from api import metrics, refused, with_schema_check
from grpc_call import grpc_call
from moving import LONG, Points, Shards, meanwhile, remove_by_force, route
from peers import Peer, wait_until
from replicas import frozen
from tap import same

STEPS = ("finish_migrating_points", "commit_read_hash_ring", "commit_write_hash_ring", "finish_resharding")
DIRECTIONS, ENDS = ("up", "down"), ("target", "source")
SETTINGS = {"cluster.resharding_enabled": True}
SETTINGS_OF_FIRST = {"cluster.drive_resharding": True}
pytest_plugins = ["moving_fixtures"]
both_ways = pytest.mark.parametrize("direction", DIRECTIONS)


class Resharding:
    """From two shards to three, or from three to two. Shard 2 is the one that comes or goes."""

    def __init__(self, peers, direction, replicas=1, count=60):
        self.direction, self.peers = direction, peers
        self.before, self.after = (2, 3) if direction == "up" else (3, 2)
        self.sources, self.targets = ([0, 1], [2]) if direction == "up" else ([2], [0, 1])
        self.shards = Shards(peers, shard_number=self.before, replication_factor=replicas)
        self.points = Points(self.shards, count=count)

    def start(self, through=None, **fields):
        self.shards.do("start_resharding", through or self.peers[1], direction=self.direction, **fields)

    @contextlib.contextmanager
    def held_copy(self, through=None, **fields):
        """Starts it, and holds the relays still. Downwards, this also holds the updates of their targets."""
        with gate.closed(self.peers, self.targets):
            self.start(through, **fields)
            gate.wait_for_row(*self.peers)
            yield

    @contextlib.contextmanager
    def held_change(self):
        """After the copy, the relays get a change that they cannot deliver."""
        moving = {i for source in self.sources for i in self.shards.rows(source, 2)}
        with gate.closed(self.peers, self.targets):
            self.points.touch_gated(self.peers[0], moving)
            gate.wait_for_row(*self.peers)
            yield

    def take(self, steps):
        for step in steps:
            self.shards.do(step)

    def abort(self, operation="abort_resharding", **fields):
        request = functools.partial(self.shards.do, operation, **fields)
        gate.open_during(request, lambda: self.stage() in ("aborting", None), *self.peers)

    def stage(self):
        return self.shards.migration().get("stage")

    def shard_number(self):
        return self.peers[1].get(self.shards.path)["config"]["params"]["shard_number"]

    def check(self, count):
        """It has ended with so many shards, and each point is stored only in its own."""
        self.shards.check(self.points)
        same((self.shards.ids(), self.shard_number()), (list(range(count)), count))
        stored = [self.shards.rows(shard).keys() for shard in range(count)]
        same(stored, [self.shards.rows(shard, shard).keys() for shard in range(count)])
        same(
            (sum(map(len, stored)), self.peers[0].get(self.shards.path)["points_count"]), (len(self.points.wanted),) * 2
        )
        assert all(stored), "a shard is empty"


# ---- stages ----


@both_ways
def test_counts_scrolls_and_searches_are_right_at_every_stage(direction, peers):
    change = Resharding(peers, direction, replicas=2)
    with change.points.load():
        change.start()
        for step, switched in zip(STEPS, (False, False, True, True), strict=True):
            change.points.wait_for_updates(2)
            change.points.check()
            change.points.check("all")
            same(change.shard_number(), change.after if switched else change.before, f"before {step}")
            change.take([step])
        assert "resharding_operations" not in change.shards.view(peers[-1])
    change.check(change.after)


def test_steps_out_of_turn_are_refused_and_so_is_an_abort_after_the_switch(peers):
    change = Resharding(peers, "up")
    shards = change.shards
    for step in (*STEPS, "abort_resharding"):
        same(shards.ask(step).status, 400, f"{step} without a resharding")
    change.start()
    migrate, read, write, finish = STEPS
    for step, out_of_turn, stage in (
        (migrate, (write, finish), "migrating_points"),
        (read, (write, finish), "migrating_points"),
        (write, (migrate, finish, "abort_resharding"), "read_hash_ring_committed"),
        (finish, (migrate, read, "abort_resharding"), "write_hash_ring_committed"),
    ):
        report = with_schema_check(Peer.request)(peers[0], "GET", "/telemetry?details_level=4").body["result"]
        same([each["stage"] for one in report["collections"]["collections"] for each in one["resharding"]], [stage])
        joined = peers[0].get("/cluster/telemetry?details_level=3")["collections"]["c"]
        same(joined["reshardings"], shards.view()["resharding_operations"])
        for other in out_of_turn:
            same(shards.ask(other).status, 400, f"{other} instead of {step}")
        same(shards.ask("start_resharding", direction="up").status, 400)
        change.take([step])
    change.check(3)


@both_ways
def test_rest_grpc_and_metrics_show_the_resharding_and_its_relays(direction, peers):
    change = Resharding(peers, direction)
    shards = change.shards
    home = peers[2] if direction == "up" else shards.roles(2)[0]
    state = "Resharding" if direction == "up" else "ReshardingScaleDown"
    with change.held_copy(peer_id=home.id):
        for peer in peers:
            operation = {"direction": direction, "shard_id": 2, "peer_id": home.id}
            same(shards.view(peer)["resharding_operations"], [operation])
            same({each for shard in change.targets for each in shards.states(shard, peer).values()}, {state})
            same(metrics(peer)['collection_resharding{id="c"}'], 1)
        relays = [(each["shard_id"], each["to_shard_id"], each["method"]) for each in shards.transfers()]
        same(sorted(relays), list(itertools.product(change.sources, change.targets, ["resharding_stream_records"])))
        _, text = grpc_call(peers[0], "CollectionClusterInfo", 'collection_name: "c"')
        assert f"resharding_operations {{ shard_id: 2 peer_id: {home.id}" in text and f"state: {state}" in text, text
    change.take(STEPS)
    same(metrics(peers[-1])['collection_resharding{id="c"}'], 0)


def test_migration_copies_the_points_of_the_new_ring_and_its_end_waits_for_that(peers):
    """An outside driver also asks for each transfer."""
    change = Resharding(peers, "up")
    shards = change.shards
    with change.held_copy(peer_id=peers[2].id):
        relay = route(shards.roles()[0], peers[2], to_shard_id=2, method="resharding_stream_records")
        shards.do("replicate_shard", **relay)
        refused(shards.ask("finish_migrating_points", timeout=1), 400, "")
    wait_until(lambda: not shards.transfers(), "the end of the copies")
    same(shards.rows(2), shards.rows(0, 2) | shards.rows(1, 2))
    assert shards.rows(2)


@both_ways
def test_updates_are_forwarded_to_the_targets(direction, peers):
    change = Resharding(peers, direction)
    shards = change.shards
    change.start()
    change.take(STEPS[:1])
    with change.points.load(style="fast"):
        change.points.wait_for_updates(20)
    change.points.touch_gated(peers[0])
    wanted = change.points.wanted
    for target in change.targets:
        found = shards.rows(target)
        same(found, {i: wanted.get(i) for i in found})
    moving = {i for source in change.sources for i in shards.rows(source, 2)}
    assert moving, "the filter selects the points that move, in both directions"
    same({i for target in change.targets for i in shards.rows(target, 2)}, moving)


def test_cleanup_deletes_moved_points_once_the_write_ring_is_committed(peers):
    change = Resharding(peers, "up", replicas=2)
    shards, total = change.shards, len(change.points.wanted)

    def clean(shard):
        return peers[0].request("POST", f"{shards.path}/shards/{shard}/cleanup?wait=true")

    same(clean(0).body["result"]["status"], "completed", "without a resharding")
    change.start()
    change.take(STEPS[:2])
    same(clean(0).status, 400)
    change.take(STEPS[2:3])
    same(shards.stored([0, 1]), total)
    same(clean(0).body["result"]["status"], "completed")
    same((shards.rows(0, 2), bool(shards.rows(1, 2))), ({}, True))
    change.points.check()
    change.take(STEPS[3:])
    change.check(3)


def test_a_switch_whose_drain_is_too_slow_lets_updates_go_on(peers):
    change = Resharding(peers, "up")
    change.start()
    change.take(STEPS[:1])
    with change.points.load():
        with change.held_change():
            same(change.shards.ask("commit_read_hash_ring").status, 503)
            change.points.wait_for_updates()
        change.take(STEPS[1:])
    change.check(3)


def test_impossible_reshardings_are_refused(peers):
    auto, keyed = Shards(peers), Shards(peers, "keyed", sharding_method="custom")
    keyed.create_key("x")
    for shards, fields in (
        (auto, {"direction": "down"}),
        (auto, {"direction": "up", "peer_id": 5}),
        (auto, {"direction": "up", "shard_key": "x"}),
        (keyed, {"direction": "up"}),
        (keyed, {"direction": "up", "shard_key": "y"}),
        (keyed, {"direction": "down", "shard_key": "x"}),
    ):
        same(shards.ask("start_resharding", **fields).status, 400, f"{shards}: {fields}")


# ---- aborts ----


@both_ways
def test_an_abort_before_all_peers_know_of_it(direction, peers):
    """The first stage waits two seconds for a frozen peer."""
    change = Resharding(peers, direction, replicas=3)
    leader = peers[0].get("/cluster")["raft_info"]["leader"]
    silent, asked = sorted(peers[1:], key=lambda peer: peer.id == leader)
    with ThreadPoolExecutor() as pool, frozen(silent):
        start = pool.submit(change.shards.ask, "start_resharding", asked, direction=direction)
        wait_until(change.stage, "the start")
        abort = pool.submit(change.shards.do, "abort_resharding", asked)
        wait_until(lambda: change.stage() in ("aborting", None), "the abort")
    assert start.result().status in (200, 400, 503), start.result()
    abort.result()
    change.check(change.before)


@both_ways
def test_an_abort_right_after_the_start_and_a_second_attempt(direction, peers):
    """Then it is done again, which must not meet the rows of the first attempt."""
    change = Resharding(peers, direction)
    with change.points.load():
        change.start()
        change.take(["abort_resharding"])
    change.check(change.before)
    with change.points.load():
        change.start()
        change.take(STEPS[1:])  # finish_migrating_points is optional
    change.check(change.after)


@both_ways
def test_an_abort_during_the_copy(direction, peers):
    change = Resharding(peers, direction, replicas=2)
    with change.points.load(), change.held_copy():
        change.abort()
    change.check(change.before)


@both_ways
@pytest.mark.parametrize("steps", [(), STEPS[:1]], ids=["at once", "after finish_migrating_points"])
def test_an_abort_after_the_copy(steps, direction, peers):
    change = Resharding(peers, direction, replicas=2)
    with change.points.load():
        change.start()
        wait_until(lambda: change.stage() == "copying" and not change.shards.transfers(), "the end of the copies")
        change.take(steps)
        change.abort()
    change.check(change.before)


@both_ways
def test_an_abort_during_the_drain(direction, peers):
    change = Resharding(peers, direction, replicas=2)
    change.start()
    change.take(STEPS[:1])
    with change.points.load(), change.held_change(), meanwhile(change.shards.ask, STEPS[1]) as commit:
        wait_until(lambda: change.stage() == "draining" or commit.done(), "the drain")
        change.abort()
    assert commit.result().status in (400, 503), commit.result()
    change.check(change.before)


def test_abort_transfer_of_a_relay_aborts_it(peers):
    change = Resharding(peers, "up")
    with change.held_copy(peer_id=peers[2].id):
        change.abort("abort_transfer", **route(change.shards.roles()[0], peers[2], to_shard_id=2))
    change.check(2)


def test_dropping_the_new_shards_last_replica_aborts_it(peers):
    change = Resharding(peers, "up")
    with change.held_copy(peer_id=peers[2].id):
        change.abort("drop_replica", shard_id=2, peer_id=peers[2].id)
    change.check(2)


def test_deleting_its_key_aborts_it(peers):
    shards = Shards(peers, sharding_method="custom")
    for key in ("x", "y"):
        shards.create_key(key)
    points = Points(shards, "y")
    shards.do("start_resharding", direction="up", shard_key="x")
    shards.do("drop_sharding_key", shard_key="x")
    shards.check(points)
    same(shards.view()["shard_count"], 1)


def test_deleting_its_collection_aborts_it(peers):
    change = Resharding(peers, "up")
    change.start()
    change.shards.drop()
    for peer in peers:
        wait_until(lambda peer=peer: not peer.psql(f"SELECT to_regclass('{change.shards.table(2)}')"), "dropped tables")
    Resharding(peers, "up").check(2)


# ---- driven by the cluster ----


@both_ways
def test_the_cluster_drives_it_by_itself(direction, peers):
    change = Resharding(peers, direction, replicas=2)
    with change.points.load(style="fast"):
        change.start(peers[0])
        change.shards.wait_until_still()
    change.check(change.after)
    same([len(change.shards.states(shard)) for shard in range(change.after)], [2] * change.after)


def test_the_cluster_drives_a_key_up_down_and_up_again(peers):
    shards = Shards(peers, sharding_method="custom")
    for key in ("x", 7):
        shards.create_key(key)
    points, bystander = Points(shards, "x"), Points(shards, 7)
    for direction, ids in (("up", [1, 3]), ("down", [1]), ("up", [1, 4])):
        with points.load():
            shards.do("start_resharding", peers[0], direction=direction, shard_key="x")
            shards.wait_until_still()
        same((shards.ids("x"), shards.stored(ids)), (ids, len(points.wanted)))
    shards.check(points, bystander)
    same(peers[0].get(shards.path)["config"]["params"]["shard_number"], 1)


@pytest.mark.parametrize(("end", "direction"), list((itertools.product if LONG else zip)(ENDS, DIRECTIONS)))
def test_the_leader_of_a_relay_is_killed_midway(end, direction, peers):
    """The copy has several pieces, and stops in the last."""
    change = Resharding(peers, direction, replicas=2, count=300)
    with contextlib.ExitStack() as clients:
        with change.held_copy(peers[0]):
            wait_until(lambda: re.search(r"Transferring records \([1-9]", str(change.shards.view())), "some progress")
            victim = change.shards.roles((change.targets if end == "target" else change.sources)[0])[0]
            victim.kill()
        clients.enter_context(change.points.load(change.shards.running()))
        gate.release(victim.launch().wait_ready("/livez"))
        change.shards.wait_until_still()
    victim.wait_ready()
    change.check(change.after)


def test_the_cluster_drives_it_to_its_end_without_the_new_shards_first_leader(peers):
    """No client asks for a takeover in the new shard."""
    change = Resharding(peers, "up", replicas=2)
    with change.held_copy(peers[0]):
        victim = change.shards.roles(2)[0].kill()
    change.shards.wait_until_still()
    gate.release(victim.launch().wait_ready("/livez"))
    victim.wait_ready()
    change.check(3)


def test_removing_the_new_shards_peer_by_force_aborts_it(peers):
    change = Resharding(peers, "up", replicas=2)
    with change.points.load(peers[:2]), change.held_copy(peer_id=peers[2].id):
        remove_by_force(peers, peers[2], change.shards)
        change.shards.wait_until_still()
    change.check(2)
