# shard_keys.py: collections with custom sharding, and the promotion of a tenant to a key of its own.

import contextlib
import functools

import gate
import pytest
from api import NOT_FOUND, refused
from grpc_call import grpc_call
from moving import Points, Shards, contents, remove_by_force, route, same_points
from peers import wait_until
from tap import same

INVALID_ARGUMENT = 3
ACME = {"target": "acme", "fallback": "shared"}
OF_ACME = {"must": [{"key": "tenant", "match": {"value": "acme"}}]}
PROMOTION = {"from_shard_key": "shared", "to_shard_key": "acme", "filter": OF_ACME}
pytest_plugins = ["moving_fixtures"]


def custom(peers, **config):
    return Shards(peers, sharding_method="custom", **config)


def keys(shards, through):
    return sorted((each["key"] for each in through.get(f"{shards.path}/shards")["shard_keys"]), key=repr)


def upsert(shards, key, ids):
    points = [{"id": i, "vector": {"v": [i, 0, 0, 0]}, "payload": {"g": i % 2}} for i in ids]
    return shards.peers[1].request("PUT", f"{shards.path}/points?wait=true", {"points": points, "shard_key": key})


def count(shards, key=None):
    return shards.peers[-1].request("POST", f"{shards.path}/points/count", {"shard_key": key})


def owners(shards, key=None):
    """The key of each point that a scroll finds."""
    page = shards.peers[0].post(f"{shards.path}/points/scroll", {"limit": 10_000, "shard_key": key})
    return {point["id"]: point["shard_key"] for point in page["points"]}


# ---- keys ----


def test_a_collection_without_shards_has_a_schema_and_answers_reads(peers):
    shards = custom(peers)
    peers[0].put(f"{shards.path}/index?wait=true", {"field_name": "g", "field_schema": "integer"})
    for peer in peers:
        info = peer.get(shards.path)
        same((info["status"], info["points_count"], list(info["payload_schema"])), ("green", 0, ["g"]))
        same((shards.view(peer)["shard_count"], shards.replicas(peer), keys(shards, peer)), (0, [], []))
        same(peer.post(f"{shards.path}/points/query", {"query": [1, 0, 0, 0], "using": "v"}), {"points": []})
    same((owners(shards), count(shards).body["result"]), ({}, {"count": 0}))
    refused(upsert(shards, None, [1]), 400, "Wrong input: Shard key not specified")
    shards.create_key("x")
    upsert(shards, "x", range(5))
    wait_until(lambda: peers[2].get(shards.path)["payload_schema"]["g"]["points"] == 5, "the index on the new shard")


def test_a_keys_shards_follow_its_placement_or_the_collections_defaults(peers):
    a, b, c = peers
    shards = custom(peers, shard_number=2, replication_factor=2)
    same(shards.create_key("defaults"), [1, 2])
    same([len(shards.states(shard)) for shard in (1, 2)], [2, 2])
    same(shards.create_key("one", shards_number=1, replication_factor=1, placement=[c.id]), [3])
    same(shards.create_key("pair", shards_number=1, placement=[a.id, b.id]), [4])
    shards.do("create_sharding_key", shard_key="spread", shards_number=3, replication_factor=1)
    for peer in peers:
        same([shards.states(shard, peer) for shard in (3, 4)], [{c: "Active"}, {a: "Active", b: "Active"}])
        same(shards.view(peer)["shard_count"], 7)
    same(shards.ids("spread"), [5, 6, 7])
    points = Points(shards, "spread")
    assert all(shards.rows(shard) for shard in (5, 6, 7)), "a shard of the key got no point"
    shards.check(points)


def test_strings_and_numbers_stay_different_keys_also_after_a_restart(peers):
    shards, all_keys = custom(peers), ["1", "a 'b\"/ü", 1, 2**64 - 1]
    for i, key in enumerate(all_keys):
        shards.create_key(key)
        upsert(shards, key, [i])
    peers[0].restart()
    for peer in peers:
        same(keys(shards, peer), sorted(all_keys, key=repr))
    same(owners(shards), dict(enumerate(all_keys)))
    same([owners(shards, key) for key in ("1", 1)], [{0: "1"}, {2: 1}])


def test_reads_select_one_key_several_or_a_fallback_and_results_name_the_key(peers):
    shards = custom(peers, shard_number=2)
    for key, ids in (("x", range(6)), ("y", range(10, 14)), (7, range(20, 22))):
        shards.create_key(key)
        upsert(shards, key, ids)
    fallbacks = [{"target": "x", "fallback": 7}, {"target": "none", "fallback": 7}]
    for selector, wanted in zip((None, "y", ["x", 7], *fallbacks), (12, 4, 8, 6, 2), strict=True):
        same((count(shards, selector).body["result"]["count"], len(owners(shards, selector))), (wanted, wanted))
    near = {"query": [1, 0, 0, 0], "using": "v", "limit": 1}

    def read(path, request):
        return peers[2].post(f"{shards.path}/points{path}", request)

    found = [
        read("", {"ids": [1, 13], "shard_key": "y"}),
        read("/query", near | {"shard_key": "y"})["points"],
        read("/query/batch", {"searches": [near | {"shard_key": ["x", "y"]}]})[0]["points"],
        read("/query/groups", near | {"group_by": "g", "group_size": 1, "shard_key": "y"})["groups"][0]["hits"],
    ]
    same([[(hit["id"], hit["shard_key"]) for hit in hits] for hits in found], [[(13, "y")]] * 4)


def test_updates_change_only_the_keys_that_they_name(peers):
    """Both keys have the same ids."""
    shards = custom(peers, replication_factor=2)
    shards.create_key("x")
    shards.create_key("y")
    changed, bystander = Points(shards, "x"), Points(shards, "y")
    with changed.load():
        changed.wait_for_updates(15)
    shards.check(changed, bystander)
    peers[0].post(f"{shards.path}/points/delete?wait=true", {"filter": {}, "shard_key": ["x", "y"]})
    same(owners(shards), {})


def test_a_deleted_keys_tables_go_and_its_shard_ids_are_not_reused(peers):
    shards = custom(peers, shard_number=2, replication_factor=2)
    for key, ids in (("x", range(6)), ("y", range(10, 16)), ("z", range(20, 26))):
        shards.create_key(key)
        upsert(shards, key, ids)
    same(peers[1].post(f"{shards.path}/shards/delete", {"shard_key": "z"}), True)
    shards.do("drop_sharding_key", shard_key="y")
    same([keys(shards, peer) for peer in peers], [["x"]] * 3)
    same(shards.create_key("z"), [7, 8], "ids are not reused")
    same(owners(shards), dict.fromkeys(range(6), "x"))
    shards.check()


def test_a_users_view_outlives_the_collections_last_key(peers):
    shards = custom(peers, replication_factor=3)
    shards.create_key("x")
    peers[0].psql("CREATE VIEW mine AS SELECT id FROM qdrant.c")
    shards.do("drop_sharding_key", shard_key="x")
    same(peers[0].psql("SELECT count(*) FROM mine"), "0")
    shards.create_key("y")
    upsert(shards, "y", range(3))
    same(peers[0].psql("SELECT count(*) FROM mine; DROP VIEW mine"), "3")


def test_reads_without_a_key_go_on_while_keys_are_created_and_deleted(peers):
    shards = custom(peers, replication_factor=2)
    shards.create_key("x")
    points = Points(shards, "x")
    points.read_selector = {}
    with points.load():
        for key in range(4):
            shards.create_key(key)
            peers[key % 3].post(f"{shards.path}/shards/delete", {"shard_key": key})
    shards.check(points)


def test_a_key_whose_initial_state_is_partial_is_skipped_and_its_fallback_serves(peers):
    shards = custom(peers, replication_factor=2)
    shards.create_key("shared", initial_state="Active")
    same(list(shards.states(*shards.create_key("acme", initial_state="Partial")).values()), ["Partial"])
    same(upsert(shards, ACME, [1]).status, 200)
    same([owners(shards, selector) for selector in (None, ACME)], [{1: "shared"}] * 2)
    for selector, status in (
        ("acme", 503),
        ({"target": "acme", "fallback": "acme"}, 503),
        ({"target": "none", "fallback": "neither"}, 404),
    ):
        same((count(shards, selector).status, upsert(shards, selector, [2]).status), (status, status), selector)


def test_mistaken_keys_are_refused_in_qdrants_words(peers):
    shards, auto = custom(peers), Shards(peers, "auto")
    shards.create_key("x")
    for collection, request, text in (
        (auto, {"shard_key": "x"}, "Shard Key cannot be created with Auto sharding method"),
        (shards, {"shard_key": "x"}, 'Sharding key "x" already exists for collection c'),
        (shards, {"shard_key": "y", "placement": [5]}, "Peer 5 does not exist"),
        (shards, {"shard_key": "y", "initial_state": "Dead"}, ""),
        (shards, {"shard_key": "y", "shards_number": 2000}, "2000"),
    ):
        refused(peers[0].request("PUT", f"{collection.path}/shards", request), 400, text)
    refused(peers[0].request("POST", f"{shards.path}/shards/delete", {"shard_key": "y"}), 400, '"y"')
    refused(count(shards, "y"), 400, 'Bad request: Shard key "y" not found')
    refused(upsert(shards, "y", [1]), 400, 'Wrong input: Shard key "y" not found')
    same((keys(shards, peers[1]), peers[1].get(f"{auto.path}/shards").get("shard_keys")), (["x"], None))


def test_grpc_creates_promotes_lists_and_deletes_keys(peers):
    a, b, c = peers
    shards, done = custom(peers), (0, "result: true")

    def call(peer, method, request="", service="Collections"):
        return grpc_call(peer, method, f'collection_name: "c" {request}', service)

    shared, seven = '{ keyword: "shared" }', "{ number: 7 }"
    same(call(a, "CreateShardKey", f"request {{ shard_key {shared} placement: {c.id} }}"), done)
    same(call(a, "CreateShardKey", f"request {{ shard_key {shared} }}")[0], INVALID_ARGUMENT)
    same(
        call(b, "UpdateCollectionClusterSetup", f"create_shard_key {{ shard_key {seven} initial_state: Partial }}"),
        done,
    )
    assert f"peer_id: {c.id} shard_key {shared}" in call(a, "CollectionClusterInfo")[1]
    upsert(shards, "shared", range(4))
    odd = 'filter { must { field { key: "g" match { integer: 1 } } } }'
    promotion = f"replicate_points {{ from_shard_key {shared} to_shard_key {seven} {odd} }}"
    same(call(c, "UpdateCollectionClusterSetup", promotion), done)
    shards.wait_until_still()
    _, found = call(a, "Scroll", f"shard_key_selector {{ shard_keys {seven} fallback {shared} }}", "Points")
    same(found.count(f"shard_key {seven}"), 2, found)
    same(call(b, "DeleteShardKey", f"request {{ shard_key {shared} }}"), done)
    same(call(c, "ListShardKeys"), (0, f"shard_keys {{ key {seven} }}"))
    same(call(c, "UpdateCollectionClusterSetup", f"delete_shard_key {{ shard_key {seven} }}"), done)
    same((call(a, "ListShardKeys"), grpc_call(a, "ListShardKeys", 'collection_name: "none"')[0]), ((0, ""), NOT_FOUND))


def test_a_keys_shard_moves_to_another_peer(peers):
    shards = custom(peers)
    shards.create_key("x", placement=[peers[0].id])
    points = Points(shards, "x")
    with points.load():
        shards.do("move_shard", **route(peers[0], peers[1], 1))
        shards.wait_until_still()
    same((shards.states(1), shards.ids("x")), ({peers[1]: "Active"}, [1]))
    shards.check(points)


# ---- promotion ----


class Tenants:
    """Two tenants share a key on the first two peers. The key of one of them waits on the third."""

    def __init__(self, peers, shared_shards=1, own_shards=1):
        self.shards, self.home = custom(peers), peers[2]
        first_two = [peer.id for peer in peers[:2]]
        self.shared = self.shards.create_key(
            "shared", shards_number=shared_shards, replication_factor=2, placement=first_two
        )
        self.acme = Points(self.shards, ACME, "acme")
        self.other = Points(self.shards, {"target": "other", "fallback": "shared"}, "other", first=1000)
        self.own = self.shards.create_key(
            "acme", shards_number=own_shards, initial_state="Partial", placement=[self.home.id]
        )

    @contextlib.contextmanager
    def held(self):
        """A promotion that stands still during its copy."""
        with gate.closed([self.home], self.own):
            self.shards.do("replicate_points", **PROMOTION)
            gate.wait_for_row(self.home)
            yield

    def check_promoted(self):
        self.shards.check(self.acme, self.other)
        same(set(owners(self.shards, ACME).values()), {"acme"})
        rows = {i: point for shard in self.own for i, point in self.shards.rows(shard).items()}
        same_points(rows, self.acme.wanted, "the tenant's shards")


@pytest.mark.parametrize(("shared_shards", "own_shards"), [(1, 1), (2, 3)], ids=["one shard", "two shards to three"])
def test_a_tenant_is_promoted_while_its_clients_use_the_fallback(shared_shards, own_shards, peers):
    tenants = Tenants(peers, shared_shards, own_shards)
    shards = tenants.shards
    with tenants.acme.load(), tenants.other.load():
        with tenants.held():
            listed = shards.transfers()
            assert listed and all(each["to_shard_id"] in tenants.own for each in listed), listed
            same({(each["method"], each["to"]) for each in listed}, {("stream_records", tenants.home.id)})
            same(set(owners(shards, ACME).values()), {"shared"})
            same(shards.ask("replicate_points", **PROMOTION).status, 400)
            tenants.acme.wait_for_updates()
        shards.wait_until_still()
    tenants.check_promoted()
    left = peers[0].post(f"{shards.path}/points/count", {"shard_key": "shared", "filter": OF_ACME})
    assert left["count"] > 100, f"the fallback has lost its copies: {left}"


def test_a_promotion_follows_points_that_enter_and_leave_its_filter(peers):
    tenants = Tenants(peers)
    shards, payload = tenants.shards, f"{tenants.shards.path}/points/payload?wait=true"
    with tenants.held():
        for i, name in ((30, "former"), (1030, "acme")):
            peers[0].post(payload, {"points": [i], "payload": {"tenant": name}, "shard_key": "shared"})
    shards.wait_until_still()
    request = {"shard_key": "shared", "filter": OF_ACME, "limit": 1000, "with_vector": True}
    wanted = contents(peers[0].post(f"{shards.path}/points/scroll", request)["points"])
    same((30 in wanted, 1030 in wanted), (False, True))
    same_points(shards.rows(*tenants.own), wanted)


def test_an_aborted_promotion_empties_its_target_and_can_be_repeated(peers):
    tenants = Tenants(peers)
    shards = tenants.shards
    with tenants.acme.load():
        with tenants.held():
            (relay,) = shards.transfers()
            ends = {"from_peer_id": relay["from"], "to_peer_id": relay["to"]}
            ends |= {name: relay[name] for name in ("shard_id", "to_shard_id")}
            abort = functools.partial(shards.do, "abort_transfer", **ends)
            gate.open_during(abort, lambda: shards.migration().get("stage") in ("aborting", None), tenants.home)
        shards.wait_until_still()
        same((shards.states(*tenants.own), shards.rows(*tenants.own)), ({tenants.home: "Partial"}, {}))
        wait_until(lambda: shards.ask("replicate_points", **PROMOTION).status == 200, "a second promotion")
        shards.wait_until_still()
    tenants.check_promoted()
    refused(shards.ask("replicate_points", **PROMOTION), 400, "Partial")


def test_points_are_copied_into_an_active_key_which_keeps_its_own(peers):
    shards = custom(peers)
    shards.create_key("shared", shards_number=2)
    own = shards.create_key("acme", shards_number=2, replication_factor=1, placement=[peers[2].id])
    guests = Points(shards, "shared", "acme")
    strangers = Points(shards, "shared", "other", first=1000)
    residents = Points(shards, "acme", "resident", first=1000)  # with the ids of the strangers
    with residents.load(), strangers.load():
        shards.do("replicate_points", **PROMOTION)
        shards.wait_until_still()
    rows = {i: point for shard in own for i, point in shards.rows(shard).items()}
    same_points(rows, residents.wanted | guests.wanted, "the target's shards")
    guests.check()
    strangers.check()


def test_a_promotion_is_aborted_when_its_target_is_removed_by_force(peers):
    tenants = Tenants(peers)
    with tenants.acme.load(peers[:2]), tenants.held():
        remove_by_force(peers, tenants.home, tenants.shards)
        tenants.shards.wait_until_still()
    same(set(owners(tenants.shards, ACME).values()), {"shared"})
    tenants.acme.check()
