"""The commands of client.py that search without a filter."""

import subprocess
from concurrent.futures import ProcessPoolExecutor
from contextlib import closing
from functools import partial
from multiprocessing import Manager
from pathlib import Path
from threading import Barrier

import numpy as np
from matrices import Matrix, read_truth, recall
from systems import Postgres, encode, literal
from target import CORES, Round, Statement, Target, latency, share_core
from turns import RECALLS, Point, cost_at

# A sequential scan is often cheaper in a small table, or at a large ef_search.
USE_INDEX = "enable_seqscan = off"
NO_INDEX = "enable_indexscan = off"


def search(
    target: Target, queries: Matrix, truth: Path, ef_search: list[int], rounds: int = 3, clients: int = 1
) -> None:
    """Measures recall, CPU time, latency and throughput at each ef_search."""
    prepare_index(target, queries[0], ef_search)
    neighbours, curve = read_truth(truth)[: len(queries)], []
    # Threads would wait for each other in the interpreter.
    with Manager() as manager, ProcessPoolExecutor(clients) as pool:
        client = partial(run_client, target, queries, ef_search, rounds, manager.Barrier(clients))
        by_client = list(pool.map(client, range(clients)))
    for ef in ef_search:
        by_round = zip(*(own[ef] for own in by_client), strict=True)
        best = min(by_round, key=lambda together: sum(own.microseconds for own in together))
        point = Point(recall(best[0].ids, neighbours, 10), sum(own.microseconds for own in best) / clients)
        seconds = max(own.times[-1] for own in best) - min(own.times[0] for own in best)
        target.record(f"ef {ef}: recall@10", point.recall)
        target.record(f"ef {ef}: CPU per query", point.microseconds, "us")
        target.record(f"ef {ef}: p50", latency(best, 50), "us")
        target.record(f"ef {ef}: p99", latency(best, 99), "us")
        target.record(f"ef {ef}: queries per second", clients * len(queries) / seconds, "1/s")
        curve.append(point)
    for wanted in RECALLS:
        if (cost := cost_at(curve, wanted)) is not None:
            target.record(f"CPU per query at recall {wanted}", cost, "us")


def prepare_index(target: Target, query: Matrix, ef_search: list[int]) -> None:
    with closing(target.connect(USE_INDEX)) as session:
        for ef in ef_search:
            session.run(f"SET hnsw.ef_search = {ef}")
            if "nearest" not in (plan := session.explain(session.nearest(query=literal(query)))):
                raise SystemExit(f"the planner does not use the index:\n{plan}")
        target.prewarm(session)


def run_client(
    target: Target, queries: Matrix, ef_search: list[int], rounds: int, start: Barrier, number: int
) -> dict[int, list[Round]]:
    """All clients begin each round together. Each asks all queries, beginning at a place of its own."""
    parameters = [[encode(query)] for query in np.roll(queries, number * len(queries) // start.parties, axis=0)]
    results: dict[int, list[Round]] = {ef: [] for ef in ef_search}
    try:
        with closing(target.connect(USE_INDEX)) as session:
            if start.parties <= len(CORES):
                share_core(session, number)
            statement = Statement(session, session.nearest())
            for ef, own in results.items():
                session.run(f"SET hnsw.ef_search = {ef}")
                statement.run(parameters[:50])  # it gets its generic plan
                for _ in range(rounds):
                    start.wait()
                    own.append(statement.run(parameters))
    except BaseException:
        start.abort()
        raise
    return results


def exact(target: Target, queries: Matrix, truth: Path) -> None:
    """Fails unless a sequential scan agrees with the ground truth."""
    session = target.connect(NO_INDEX)
    _, found = session.repeat(session.nearest(), map(encode, queries))
    share = recall(found, read_truth(truth)[: len(queries)], 10)
    target.record("recall of a sequential scan", share)
    if share < 1:
        raise SystemExit(f"a sequential scan has recall {share}, not 1")


def scan(target: Target, queries: Matrix, rounds: int = 5) -> None:
    """Times a sequential scan by distance beside the cheapest scan."""
    session = target.connect(NO_INDEX, "jit = off")
    rows = session.value("SELECT count(*) FROM items")
    nearest, largest = (
        Statement(session, sql).best([[encode(queries[0])]], rounds)
        for sql in (session.nearest(), "SELECT max(id) FROM items")
    )
    for name, best in (("ORDER BY distance LIMIT 10", nearest), ("SELECT max(id)", largest)):
        target.record(f"{name}: wall per row", 1e9 / best.rate / rows, "ns")
        target.record(f"{name}: CPU per row", 1e3 * best.microseconds / rows, "ns")
    target.record("distance scan : max(id), wall", largest.rate / nearest.rate)


def pages(target: Target, queries: Matrix, ef_search: int = 40, samples: int = 20, restart: str = "") -> None:
    """Counts a search's pages. With a program that restarts the server, it also counts those of a first search."""
    queries, settings = queries[:samples], (USE_INDEX, f"hnsw.ef_search = {ef_search}")
    prepare_index(target, queries[0], [ef_search])
    with closing(target.connect(*settings)) as session:
        for query in queries:
            hits_and_reads(session, query)
        hits, reads = np.mean([hits_and_reads(session, query) for query in queries], axis=0)
    target.record("ef_search", ef_search)
    target.record("page accesses per query, warm", hits + reads)
    target.record("pages read per query, warm", reads)
    if restart:
        cold_reads = 0
        for query in queries:
            subprocess.run([restart], check=True)
            with closing(target.connect(*settings)) as session:
                cold_reads += hits_and_reads(session, query)[1]
        target.record("pages read per query, cold", cold_reads / len(queries))


def hits_and_reads(session: Postgres, query: Matrix) -> tuple[int, int]:
    sql = f"EXPLAIN (ANALYZE, BUFFERS, TIMING OFF, FORMAT JSON) {session.nearest(query=literal(query))}"
    plan = session.value(sql)[0]["Plan"]
    return plan["Shared Hit Blocks"], plan["Shared Read Blocks"]
