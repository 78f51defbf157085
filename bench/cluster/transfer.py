"""The scenario `transfer` of bench/run: a shard moves between two peers, beside COPY and CREATE INDEX.

Each peer is kept to its own core, so that it stands for a machine. Clients run on the core of the
peer that they use. Every figure is from one round, since a round takes minutes.
"""

import contextlib
import itertools
import os
import random
import statistics
import subprocess
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any, NamedTuple

from measure import SETTINGS, ever_new, record, request, time_requests
from peers import Cluster, Peer, wait_for_agreement
from replicated import INDEXED
from snapshots import DIMENSIONS, PATIENCE, VECTORS, sql

ROWS = int(os.environ.get("N") or 200_000)
RESHARDED_ROWS = ROWS // 10
GRAPH = {"m": 16, "ef_construct": 64}  # as in the scenarios of SQL
SEARCHERS = 2
QUIET_SECONDS = 3
POLL_SECONDS = 0.1
MERGE = "SELECT hnsw_merge(c.oid::regclass) FROM pg_class c JOIN pg_am a ON a.oid = relam WHERE amname = 'hnsw'"
REFERENCE = "COPY and CREATE INDEX"


class Phases(NamedTuple):
    """Times of time.perf_counter()."""

    begun: float
    copied: float
    indexed: float


class Answered(NamedTuple):
    at: float
    after_seconds: float


def keep_to_core_of(peer: Peer) -> None:
    """Threads and processes that start later inherit it."""
    os.sched_setaffinity(0, {int(peer.launcher[-1])})


def table_of(node: Peer, name: str) -> str:
    number = node.psql(f"SELECT number FROM qdrant_storage.collections WHERE name = '{name}'")
    return f"qdrant_storage.c{int(number)}_s0"


def fill(node: Peer, name: str, rows: int) -> None:
    """Each vector is a cluster's centre plus three ever smaller offsets. Adding whole vectors is quick."""
    node.put(f"/collections/{name}", VECTORS | INDEXED | {"hnsw_config": {"m": 0, "full_scan_threshold": 10}})
    table = table_of(node, name)
    parts = " + ".join(f"(SELECT v FROM parts WHERE n = {1000 * level} + pick[{level + 1}])" for level in range(4))
    picks = ", ".join(["floor(random() * 1000)::int"] * 4)
    sql(
        node,
        f"""SELECT setseed(0.1);
        CREATE TEMP TABLE parts (n int PRIMARY KEY, v vector);
        ALTER TABLE parts ALTER v SET STORAGE PLAIN;
        INSERT INTO parts SELECT n, ARRAY(
            SELECT ((random() - 0.5) / (1 + n / 1000))::real FROM generate_series(1, {DIMENSIONS}))::vector
        FROM generate_series(0, 3999) n;
        INSERT INTO {table} SELECT i::text::point_id, 1, jsonb_build_object('n', i, 'title', md5(i::text)), {parts}
        FROM (SELECT i, ARRAY[{picks}] AS pick FROM generate_series(1, {rows}) i) picked;
        UPDATE qdrant_storage.shards SET points = {rows}, operation = 1 WHERE operation = 0""",
    )
    sql(node, f"VACUUM ANALYZE {table}")


def build_index(node: Peer, name: str) -> None:
    node.patch(f"/collections/{name}", {"hnsw_config": GRAPH})
    while node.get(f"/collections/{name}")["status"] != "green":
        time.sleep(POLL_SECONDS)


def start_peers(cluster: Cluster) -> tuple[Peer, Peer]:
    """The first is filled as a single node, with all cores and without a journal."""
    first = cluster.single().start()
    fill(first, "c", ROWS)
    fill(first, "small", RESHARDED_ROWS)
    first.restart()
    build_index(first, "c")
    build_index(first, "small")
    first.stop().clustered = True
    second = cluster.peer(bootstrap=first)
    for peer, core in zip((first, second), sorted(os.sched_getaffinity(0)), strict=False):
        peer.launcher = ["taskset", "--cpu-list", str(core)]
        peer.start()
    wait_for_agreement([first, second])
    return first, second


def checkpoint(peers: Iterable[Peer]) -> None:
    for peer in peers:
        sql(peer, "CHECKPOINT")


def psql_command(peer: Peer, statement: str) -> list[str]:
    socket = str(peer.storage / "postgres/socket")
    return [*peer.launcher, f"{os.environ['STAGE_BIN']}/psql", "-Xq", "-U", "postgres", "-h", socket, "-c", statement]


def copy_and_index(source: Peer, target: Peer) -> Phases:
    table = table_of(source, "c")
    columns = source.psql(f"""
        SELECT string_agg(attname || ' ' || format_type(atttypid, atttypmod), ', ' ORDER BY attnum)
        FROM pg_attribute WHERE attrelid = '{table}'::regclass AND attnum > 0""")
    layout = source.psql(f"""
        SELECT string_agg(format('ALTER %s SET STORAGE %s', attname,
            '{{"p": "PLAIN", "m": "MAIN", "e": "EXTERNAL", "x": "EXTENDED"}}'::json ->> attstorage::text), ', ')
            || (SELECT format(', SET (%s)', array_to_string(reloptions, ', ')) FROM pg_class WHERE oid = attrelid)
        FROM pg_attribute WHERE attrelid = '{table}'::regclass AND attnum > 0 GROUP BY attrelid""")
    indexes = source.psql(f"SELECT pg_get_indexdef(indexrelid) FROM pg_index WHERE indrelid = '{table}'::regclass")
    sql(target, f"CREATE TABLE reference ({columns}); ALTER TABLE reference {layout}")
    checkpoint([source, target])
    begun = time.perf_counter()
    with subprocess.Popen(
        psql_command(source, f"COPY {table} TO STDOUT (FORMAT binary)"), stdout=subprocess.PIPE
    ) as rows:
        subprocess.run(psql_command(target, "COPY reference FROM STDIN (FORMAT binary)"), stdin=rows.stdout, check=True)
    copied = time.perf_counter()
    for definition in indexes.splitlines():
        sql(target, definition.replace(f" ON {table} ", " ON reference "))
    phases = Phases(begun, copied, time.perf_counter())
    require_rows(int(target.psql("SELECT count(*) FROM reference")), ROWS)
    sql(target, "DROP TABLE reference")
    return phases


def require_rows(found: int, wanted: int) -> None:
    if found != wanted:
        raise RuntimeError(f"there are {found} points instead of {wanted}")


def await_view(peer: Peer, is_reached: Callable[[dict[str, Any]], object]) -> float:
    """Returns the time at which GET /collections/c/cluster showed it."""
    deadline = time.perf_counter() + PATIENCE
    while not is_reached(view := peer.get("/collections/c/cluster")):
        if time.perf_counter() > deadline:
            raise RuntimeError(f"{peer} still shows {view}")
        time.sleep(POLL_SECONDS)
    return time.perf_counter()


def has_arrived(view: dict[str, Any]) -> bool:
    if not view["local_shards"] and not view["shard_transfers"]:
        raise RuntimeError("the transfer has failed")
    return any(shard["state"] == "Active" for shard in view["local_shards"])


def has_all_rows(view: dict[str, Any]) -> bool:
    return has_arrived(view) or any("Building indexes" in one.get("comment", "") for one in view["shard_transfers"])


def move(source: Peer, target: Peer, method: str) -> Phases:
    """The index counts as complete when its pending rows are merged, as after CREATE INDEX."""
    begun = time.perf_counter()
    transfer = {"shard_id": 0, "from_peer_id": source.id, "to_peer_id": target.id, "method": method}
    target.post("/collections/c/cluster", {"move_shard": transfer})
    copied = await_view(target, has_all_rows)
    await_view(target, has_arrived)
    sql(target, MERGE)
    phases = Phases(begun, copied, time.perf_counter())
    await_view(target, lambda view: not view["shard_transfers"])
    require_rows(target.post("/collections/c/points/count", {"exact": True})["count"], ROWS)
    return phases


def record_phases(what: str, phases: Phases) -> None:
    record(f"{what}: copying", phases.copied - phases.begun, "s")
    record(f"{what}: indexing afterwards", phases.indexed - phases.copied, "s")
    record(f"{what}: all", phases.indexed - phases.begun, "s")


def measure_moves(first: Peer, second: Peer) -> None:
    """The shard ends where it began."""
    reference = copy_and_index(first, second)
    record_phases(REFERENCE, reference)
    for source, target, method in ((first, second, "snapshot"), (second, first, "stream_records")):
        checkpoint([source, target])
        phases = move(source, target, method)
        record_phases(method, phases)
        speed = (reference.indexed - reference.begun) / (phases.indexed - phases.begun)
        record(f"speed: {method} : {REFERENCE}", speed, "")


@contextlib.contextmanager
def clients(peer: Peer, requests: list[bytes], count: int) -> Iterator[list[Answered]]:
    """They repeat the requests during the block. The list has their answers afterwards."""
    answers: list[Answered] = []
    is_over = threading.Event()

    def timed() -> Iterator[bytes]:
        for each in itertools.takewhile(lambda _: not is_over.is_set(), ever_new(requests)):
            sent = time.perf_counter()
            yield each
            now = time.perf_counter()
            answers.append(Answered(now, now - sent))

    keep_to_core_of(peer)
    time_requests(peer, requests)  # warms up
    with ThreadPoolExecutor(count) as pool:
        running = [pool.submit(time_requests, peer, timed()) for _ in range(count)]
        try:
            yield answers
        finally:
            is_over.set()
        for client in running:
            client.result()


def waits_between(answers: list[Answered], start: float, end: float) -> list[float]:
    """Of the requests that were open at some time in between."""
    return [one.after_seconds for one in answers if one.at > start and one.at - one.after_seconds < end]


def sample_points(peer: Peer, rows: int) -> list[dict[str, Any]]:
    ids = random.Random(1).sample(range(1, rows + 1), min(rows, 500))
    return list(peer.post("/collections/c/points", {"ids": ids, "with_vector": True, "with_payload": True}))


def measure_searches(source: Peer, target: Peer) -> None:
    searches = [
        request("POST", "points/query", {"query": p["vector"], "limit": 10}) for p in sample_points(source, ROWS)
    ]
    checkpoint([source, target])
    with clients(source, searches, SEARCHERS) as answers:
        time.sleep(2 * QUIET_SECONDS)  # the first half loads the packed copy of the index
        phases = move(source, target, "snapshot")

    def rate(start: float, end: float) -> float:
        return len(waits_between(answers, start, end)) / (end - start)

    before, during = rate(phases.begun - QUIET_SECONDS, phases.begun), rate(phases.begun, phases.indexed)
    record("searches per second: before a move", before, "")
    record("searches per second: during the move", during, "")
    record("searches: during the move : before", during / before, "")
    record("searches: while it copies : before", rate(phases.begun, phases.copied) / before, "")
    record("snapshot beside searches: copying", phases.copied - phases.begun, "s")


def measure_resharding(source: Peer, target: Peer) -> None:
    source.delete("/collections/c")
    source.post(
        "/collections/aliases", {"actions": [{"create_alias": {"collection_name": "small", "alias_name": "c"}}]}
    )
    updates = [
        request("PUT", "points?wait=true", {"points": [point]}) for point in sample_points(source, RESHARDED_ROWS)
    ]
    checkpoint([source, target])
    with clients(source, updates, 1) as answers:
        time.sleep(QUIET_SECONDS)
        begun = time.perf_counter()
        source.post("/collections/c/cluster", {"start_resharding": {"direction": "up", "peer_id": target.id}})
        ended = await_view(source, lambda view: not view.get("resharding_operations"))
    require_rows(source.post("/collections/c/points/count", {"exact": True})["count"], RESHARDED_ROWS)
    during = waits_between(answers, begun, ended)
    record("resharding: points", RESHARDED_ROWS, "")
    record("resharding: from one shard to two", ended - begun, "s")
    record("resharding: slowest update before", max(waits_between(answers, 0, begun)), "s")
    record("resharding: median update", statistics.median(during), "s")
    record("resharding: slowest update", max(during), "s")


def main() -> None:
    if len(os.sched_getaffinity(0)) < 2 or RESHARDED_ROWS == 0:
        raise SystemExit("this benchmark needs two cores and ten rows")
    memory = {"postgres.shared_buffers_mb": 2048, "postgres.maintenance_work_mem_mb": 2048}
    with Cluster(SETTINGS | memory | {"cluster.drive_resharding": True}) as cluster:
        first, second = start_peers(cluster)
        record("points", ROWS, "")
        measure_moves(first, second)
        measure_searches(first, second)
        measure_resharding(first, second)


if __name__ == "__main__":
    main()
