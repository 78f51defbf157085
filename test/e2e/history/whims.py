# whims.py: draws cluster requests without a look at the cluster's state. None of them may lose a point.
#
# A request is a method, a path and a body. for_cluster() draws one. The other functions draw a few that belong
# together, with paths below a collection.

import itertools

from moves import NEXT_STEP

METHODS = ("snapshot", "stream_records", "wal_delta") * 3 + ("resharding_stream_records",)
TENANT = {"target": "tenant", "fallback": "shared"}  # the shard key that clients send
PROMOTION = {"replicate_points": {"from_shard_key": "shared", "to_shard_key": "tenant"}}


def _shard(numbers):
    return numbers.choices((0, 1, 2, 3), (20, 6, 2, 1))[0]


def _sometimes(numbers, **fields):
    return {name: value for name, value in fields.items() if numbers.random() < 0.2}


def _change(operation, **fields):
    return "POST", "/cluster", {operation: fields}


def transfer(numbers, desk):
    def request(*operations):
        return _change(numbers.choice(operations), **route, method=numbers.choice(METHODS))

    source, *targets = (desk.any_id(numbers) for _ in range(6))
    target = next((each for each in targets if each != source), source)
    route = {"shard_id": _shard(numbers), "from_peer_id": source, "to_peer_id": target}
    if numbers.random() < 0.1:
        route["to_shard_id"] = _shard(numbers)
    second_thoughts = [request("restart_transfer"), _change("abort_transfer", **route), *drop(numbers, desk)]
    return [request("move_shard", "replicate_shard"), *numbers.sample(second_thoughts, numbers.choice((0, 0, 1, 2)))]


def evacuate(numbers, desk):
    """Tries to get the shards off each peer in trouble, to wherever they go."""
    operation, method = numbers.choice(("move_shard", "replicate_shard")), numbers.choice(METHODS)
    pairs = itertools.permutations(numbers.sample(desk.peers, len(desk.peers)), 2)
    return [
        _change(operation, shard_id=shard, from_peer_id=source.id, to_peer_id=target.id, method=method)
        for (source, target), shard in itertools.product(pairs, (0, 1))
        if source in desk.troubled
    ]


def drop(numbers, desk):
    return [_change("drop_replica", shard_id=_shard(numbers), peer_id=desk.any_id(numbers))]


def reshard(numbers, desk):
    options = _sometimes(numbers, peer_id=desk.any_id(numbers), shard_key=numbers.choice(list(TENANT.values())))
    start = _change("start_resharding", direction=numbers.choice(("up", "down")), **options)
    steps = [_change(step) for step in NEXT_STEP.values()]
    cleanup = ("POST", f"/shards/{_shard(numbers)}/cleanup?wait=true", None)
    out_of_turn = numbers.choice([*steps, _change("abort_resharding"), cleanup, cleanup])
    return [start, *steps[: numbers.randint(0, len(steps))], out_of_turn]


def shard_key(numbers, desk):
    """The tenant's key begins as Partial and is filled from the shared one. Anything else would hide its points."""
    options = _sometimes(numbers, shards_number=2, replication_factor=3, placement=[desk.any_id(numbers)])
    promotion = [
        ("PUT", "/shards", {"shard_key": "tenant", "initial_state": "Partial"} | options),
        ("POST", "/cluster", PROMOTION),
    ]
    others = [
        ("PUT", "/shards", {"shard_key": numbers.choice(("spare", "shared"))} | options),
        ("POST", "/shards/delete", {"shard_key": "spare"}),
        _change("replicate_points", from_shard_key=numbers.choice(("spare", "shared")), to_shard_key="shared"),
    ]
    return [*promotion[: numbers.randint(0, 2)], numbers.choice(others)]


def configure(numbers, _):
    factor = numbers.choice(("replication_factor", "write_consistency_factor", "read_fan_out_factor"))
    changes = [
        ("PATCH", "", {"params": {factor: numbers.randint(0, 4)}}),
        ("PUT", "/index", {"field_name": "value", "field_schema": "integer"}),
        ("DELETE", "/index/value", None),
    ]
    return numbers.sample(changes, 2)


def for_cluster(numbers, desk):
    plan = {"drain": [desk.any_id(numbers) for _ in range(numbers.randrange(3))]}
    return numbers.choice(
        [
            ("POST", "/cluster/rebalance", plan | _sometimes(numbers, restore_replicas=True, dry_run=True)),
            ("DELETE", "/cluster/rebalance", None),
            ("POST", "/cluster/recover", None),
            ("PUT", "/cluster/metadata/keys/note", numbers.random()),
            ("DELETE", "/cluster/metadata/keys/note", None),
            ("DELETE", "/cluster/peer/404?force=true", None),
            ("POST", "/locks", {"write": numbers.random() < 0.1}),
        ]
    )
