"""Changes, snapshots, backups and starts, while an application holds a collection's tables or an old snapshot.

A change must end by its timeout. Afterwards it has happened exactly if it was answered with success. The other
actions must end while the application's transaction is still open. SEED draws other rounds, and ROUNDS more of them.
"""

import contextlib
import os
import random
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import pytest
from backups import back_up, ids_in, restore
from external_postgres import Database
from grpc_call import grpc_call
from peers import open_transaction, wait_for_agreement, wait_until
from tap import in_long_run, same

SEED = int(os.environ.get("SEED", "1"))
C = "/collections/c"
DOT = {"size": 2, "distance": "Dot"}
LATE = 15  # seconds that an answer may be late on a busy machine
PEER_TIMEOUT = 3  # seconds, in which consensus must answer
DEADLINE_EXCEEDED = 4
POINTS = list(range(20))

# Each of them keeps its snapshot too.
HOLDS = {
    "snapshot": "SELECT",
    "reader": "SELECT FROM qdrant.c",
    "dump": "LOCK {all_tables} IN ACCESS SHARE MODE",
    "row locks": "SELECT FROM {table} FOR UPDATE",
    "writer": "UPDATE {table} SET payload = payload",
    "vacuum": "LOCK {table} IN SHARE UPDATE EXCLUSIVE MODE",
    "index build": "LOCK {table} IN SHARE MODE",
    "rewrite": "LOCK {table}; REINDEX TABLE {table}",  # nobody can read it, so no backup can either
}


class Change(NamedTuple):
    rest: tuple  # method, path, body
    grpc: tuple  # method, request, service
    effect: dict | None  # on what state_of() returns; None deletes the collection


def edit(method, fields):
    return method, f"collection_name: 'c' wait: true {fields}", "Points"


CHANGES = {
    "rebuild": Change(
        ("PATCH", C, {"hnsw_config": {"m": 7}}),
        ("Update", "collection_name: 'c' hnsw_config { m: 7 }", "Collections"),
        {"m": 7},
    ),
    "add index": Change(
        ("PUT", f"{C}/index", {"field_name": "new", "field_schema": "keyword"}),
        edit("CreateFieldIndex", "field_name: 'new' field_type: FieldTypeKeyword"),
        {"field new": "keyword"},
    ),
    "replace index": Change(
        ("PUT", f"{C}/index", {"field_name": "old", "field_schema": "integer"}),
        edit("CreateFieldIndex", "field_name: 'old' field_type: FieldTypeInteger"),
        {"field old": "integer"},
    ),
    "delete index": Change(
        ("DELETE", f"{C}/index/old", None), edit("DeleteFieldIndex", "field_name: 'old'"), {"field old": None}
    ),
    "add vector": Change(
        ("PUT", f"{C}/vectors/new", {"dense": DOT}),
        edit("CreateVectorName", "vector_name: 'new' dense_config { size: 2 distance: Dot }"),
        {"vector new": True},
    ),
    "delete vector": Change(
        ("DELETE", f"{C}/vectors/old", None), edit("DeleteVectorName", "vector_name: 'old'"), {"vector old": False}
    ),
    "alias": Change(
        ("POST", "/collections/aliases", {"actions": [{"create_alias": {"alias_name": "a", "collection_name": "c"}}]}),
        ("UpdateAliases", "actions { create_alias { alias_name: 'a' collection_name: 'c' } }", "Collections"),
        {"alias": True},
    ),
    "delete": Change(("DELETE", C, None), ("Delete", "collection_name: 'c'", "Collections"), None),
}
SAVES = {"snapshot": f"{C}/snapshots", "backup": "/cluster/snapshots"}


@contextlib.contextmanager
def external_database(cluster, name):
    """Its sessions outlive a restart of the node."""
    with Database(cluster.directory / name) as database:
        yield {"postgres.url": f"{database.url} user=postgres"}


@pytest.fixture(scope="session")
def node(cluster):
    with external_database(cluster, "alone") as settings:
        node = cluster.single(settings).start()
        yield node
        node.stop()


@pytest.fixture(scope="session")
def peers(cluster):
    with external_database(cluster, "first") as settings:
        peers = cluster.start(3, settings)
        yield peers
        peers[0].stop()


def create(node):
    node.delete(f"{C}?timeout=60")
    node.put(f"{C}?timeout=60", {"vectors": {"v": DOT, "old": DOT}, "shard_number": 3, "replication_factor": 3})
    text = {"field_name": "old", "field_schema": {"type": "text", "lowercase": True}}
    node.put(f"{C}/index?wait=true&timeout=60", text)
    node.put(f"{C}/points?wait=true", {"points": [{"id": i, "vector": {"v": [i, 1], "old": [1, i]}} for i in POINTS]})
    return state_of(node)


def state_of(node):
    if not node.get(f"{C}/exists")["exists"]:
        return None
    info = node.get(C)
    state = {"m": info["config"]["hnsw_config"]["m"], "alias": bool(node.get("/aliases")["aliases"])}
    for name in ("old", "new"):
        state[f"field {name}"] = info["payload_schema"].get(name, {}).get("data_type")
        state[f"vector {name}"] = name in info["config"]["params"]["vectors"]
    return state


def holding(node, hold):
    tables = node.psql("SELECT 'qdrant_storage.' || tablename FROM pg_tables WHERE schemaname = 'qdrant_storage'")
    table = node.psql("SELECT 'qdrant_storage.' || max(table_name) FROM qdrant_storage.collection_sizes")
    return open_transaction(node, HOLDS[hold].format(table=table, all_tables=",".join(tables.split())))


def by_rest(node, change, timeout):
    """Whether it has succeeded. The only other answer is a timeout."""
    method, path, body = change.rest
    answer = node.request(method, f"{path}?wait=true&timeout={timeout}", body, seconds=timeout + LATE)
    assert answer.status in (200, 408), answer
    return answer.status == 200


def by_grpc(node, change, timeout):
    method, request, service = change.grpc
    code, text = grpc_call(node, method, f"{request} timeout: {timeout}", service, seconds=timeout + LATE)
    assert code == 0 or (code == DEADLINE_EXCEEDED and text.startswith("Timeout: ")), (code, text)
    return code == 0


def require_state(nodes, wanted):
    """A change that still waited would come before the last one here."""
    if wanted:
        nodes[0].put(f"{C}/vectors/last?wait=true&timeout=60", {"dense": DOT})
    if nodes[0].clustered:
        wait_for_agreement(nodes)
    for node in nodes:
        same(state_of(node), wanted, f"the collection on {node}")
        same(node.psql("SELECT count(*) FROM pg_views WHERE schemaname = 'qdrant'"), "1" if wanted else "0", "views")
    if wanted:
        wait_until(lambda: nodes[0].get(C)["status"] == "green", "the indexes")
        same(ids_in(nodes[0], "c"), POINTS)


def restart(nodes):
    """Of the first. A change during the election that may follow would have an unknown outcome."""
    if nodes[0].restart().clustered:
        wait_until(lambda: all(each.put("/cluster/metadata/keys/k", each.name) for each in nodes), "consensus")


def play_round(nodes, seed):
    draw = random.Random(seed)
    hold, holder = list(HOLDS)[seed % len(HOLDS)], draw.choice([nodes[0], nodes[-1]])
    actions = [*CHANGES, *([] if hold == "rewrite" else SAVES), *(["restart"] if holder is nodes[0] else [])]
    wanted = create(nodes[0])
    with holding(holder, hold):
        for action in sorted(draw.sample(actions, 4), key=lambda name: name == "delete"):
            asked, send = draw.choice([holder, draw.choice(nodes)]), draw.choice([by_rest, by_grpc])
            print(f"# seed {seed}: {hold} on {holder}, {action} through {asked}", flush=True)
            if action == "restart":
                restart(nodes)
            elif action in SAVES:
                asked.post(SAVES[action])
            elif send(asked, change := CHANGES[action], PEER_TIMEOUT if asked.clustered else 1):
                wanted = change.effect and wanted | change.effect
    require_state(nodes, wanted)


def seeds(usual):
    return range(SEED, SEED + int(os.environ.get("ROUNDS", len(HOLDS) if in_long_run("all holds") else usual)))


def test_random_rounds_on_one_node(node):
    for seed in seeds(2):
        play_round([node], seed)


def test_a_build_that_waits_for_a_snapshot_holds_nothing_up(node):
    wanted = create(node)
    with holding(node, "snapshot"):
        assert by_rest(node, CHANGES["rebuild"], 60)
        wait_until(lambda: node.psql("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'virtualxid'"), "the build")
        back_up(node)
        assert by_rest(node, CHANGES["add index"], 60)
    require_state([node], wanted | {"m": 7, "field new": "keyword"})


def test_a_waiting_change_lets_others_pass_and_leaves_with_its_client(node):
    wanted = create(node)
    node.clear_log()
    with holding(node, "dump"):
        node.restart()
        with contextlib.closing(node.connect()) as connection:
            connection.request("DELETE", f"{C}/vectors/old")
            wait_until(lambda: "which has locked" in node.log(), "the wait")
            assert by_rest(node, CHANGES["add index"], 60)
        wait_until(lambda: "its client has left" in node.log(), "the end of the change")
    require_state([node], wanted | {"field new": "keyword"})


def test_an_index_that_outlasts_its_timeout_is_built_in_the_background(node):
    wanted = create(node)
    node.psql("""CREATE TABLE gate ();
        CREATE FUNCTION pass() RETURNS event_trigger LANGUAGE plpgsql SET lock_timeout = 0 AS 'BEGIN PERFORM FROM public.gate; END';
        CREATE EVENT TRIGGER slow ON ddl_command_start WHEN TAG IN ('CREATE INDEX') EXECUTE FUNCTION pass()""")
    with open_transaction(node, "LOCK gate"):
        _, path, body = CHANGES["add index"].rest
        same(node.put(f"{path}?wait=true&timeout=2", body)["status"], "wait_timeout")
    node.psql("DROP FUNCTION pass CASCADE")
    require_state([node], wanted | {"field new": "keyword"})


def test_random_rounds_on_peers(peers):
    for seed in seeds(1):
        play_round(peers, seed)


def test_a_backup_has_the_changes_that_a_peer_cannot_follow_yet(peers, node):
    asked, _, holder = peers
    wanted = create(asked) | {"vector new": True, "vector old": False}
    with holding(holder, "reader"), ThreadPoolExecutor() as pool:
        assert all(pool.map(lambda name: by_rest(asked, CHANGES[name], PEER_TIMEOUT), ("add vector", "delete vector")))
        data = back_up(asked)
    node.delete(C)
    restore(node, data)
    require_state([node], wanted)
    require_state(peers, wanted)


@pytest.mark.long
@pytest.mark.parametrize("hold", HOLDS)
def test_no_start_waits(node, peers, hold):
    for nodes in ([node], peers):
        wanted = create(nodes[0])
        with holding(nodes[0], hold):
            restart(nodes)
        require_state(nodes, wanted)
