# in_cluster.py: a request that involves several peers is one tree. Only the first peer knows a collector.

import os
import time
from concurrent.futures import ThreadPoolExecutor

import tap
from peers import Cluster, open_transaction, wait_for_agreement, wait_until
from receiver import CLIENT, HYBRID, SERVER, Caller, Receiver, fill, nodes_of, table_of, with_variables

SLOW = 1.0


def served_by(root):
    """The peers whose statements are in the tree. Each hangs below the call to that peer."""
    found = set()
    for call in (span for span in root.named("Shards/") if span.kind == CLIENT):
        for served in call.children:
            tap.same((served.name, served.kind), (call.name, SERVER))
            tap.same(served.attributes["vecext.peer_id"], call.attributes["vecext.peer_id"])
            if any("db.query.text" in span.attributes for span in served.walk()):
                found.add(int(served.attributes["vecext.peer_id"]))
    return found


def query():
    caller = Caller().query(first)
    root = receiver.tree(caller.trace)
    tap.same(root.parent, caller.span)
    for stage in root.named("stage 0") + root.named("stage 1"):
        tap.same(set(stage.steps()), {"shard 0", "shard 1", "shard 2"})
        tap.same(len(stage.named("SELECT")), 3)
        tap.same(served_by(stage), {second.id, third.id})
    assert caller.trace in second.psql("SELECT application_name FROM pg_stat_activity")


def update():
    caller = Caller()
    body = {"payload": {"a": 1}, "points": list(range(60))}
    tap.same(caller.send(first, "POST", "/collections/c/points/payload?wait=true", body).status, 200)
    root = receiver.tree(caller.trace)
    tap.same(root.steps(), ["decode", "shard 0", "shard 1", "shard 2"])
    tap.same(served_by(root), {second.id, third.id})


def slow_peer():
    caller = Caller("00")
    with ThreadPoolExecutor() as pool, open_transaction(third, f"BEGIN; LOCK TABLE {table_of(third)}"):
        running = pool.submit(caller.query, first)
        wait_until(lambda: third.psql("SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock'"), "the query")
        time.sleep(SLOW)
    running.result()
    root = receiver.tree(caller.trace)
    served = [span for span in root.walk() if span.attributes.get("vecext.peer_id") == str(third.id)]
    assert max(span.end - span.start for call in served for span in call.named("SELECT")) >= SLOW * 1e9
    others = [span for span in root.named("shard") if not any(each in served for each in span.walk())]
    longest = max(span.end for span in served)
    assert len(others) == 4 and all(span.end < longest for span in others), "only the slow shard looks slow"
    (line,) = (line for line in first.log().splitlines() if caller.trace in line)
    assert "Shards/Read > SELECT" in line, line


def plans():
    spans = nodes_of(second.post("/collections/c/inspect/query", HYBRID)["spans"])
    tap.same(sum("Plan" in span["plan"][0] for span in spans if span["name"] == "SELECT"), 6)


def older_peer():
    older = cluster.peer(bootstrap=first)
    older.program = os.environ["VECEXTD_BEFORE"]
    wait_for_agreement([first, second, third, older.start()])
    fill(first, "mixed", shard_number=4)
    root = receiver.tree(Caller().query(first, collection="mixed").trace)
    assert str(older.id) in [span.attributes.get("vecext.peer_id") for span in root.walk()]
    tap.same(served_by(root), {second.id, third.id})
    tap.same(*(peer.post("/collections/mixed/points/query", HYBRID) for peer in (older, first)))


def dead_peer():
    third.kill()
    caller = Caller("00")
    tap.same(caller.send(first, "POST", "/collections/c/points/query", HYBRID).status, 500)
    root = receiver.tree(caller.trace)
    failed = {span.attributes["vecext.peer_id"] for span in root.named("Shards/Read") if span.has_failed}
    tap.same((root.has_failed, failed), (True, {str(third.id)}))


with Cluster({"service.slow_query_secs": SLOW}) as cluster, Receiver(cluster.free_port()) as receiver:
    first = cluster.peer({"tracing.otlp_endpoint": receiver.url, "tracing.sample_ratio": 0})
    with_variables(first, BSP_SCHEDULE_DELAY=20).start()
    second, third = (peer.wait_ready() for peer in [cluster.peer(bootstrap=first).launch() for _ in range(2)])
    wait_for_agreement([first, second, third])
    fill(first, shard_number=3)
    cluster.case("a query with prefetches is one tree down to the statements of all peers", query)
    cluster.case("and so is an update", update)
    cluster.case("a slow request that was not sampled shows which peer's statement was slow", slow_peer)
    cluster.case("inspect/query shows the plans of all peers", plans)
    if "VECEXTD_BEFORE" in os.environ:
        cluster.case("an older peer serves traced calls and makes its own", older_peer)
    cluster.case("a failed request names the peer that is down", dead_peer)
tap.finish()
