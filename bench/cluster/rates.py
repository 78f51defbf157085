"""The scenarios `http-SET` and `grpc-SET` of bench/run: the rates and latencies of one node.

Prints records as bench/report/records.h does. The node has the product's defaults, and shares the
machine with its clients. Requests are made before a clock starts. Each connection has a process
of its own, because threads would wait for each other in the interpreter.
"""

import argparse
import os
import re
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import ProcessPoolExecutor
from contextlib import closing
from functools import partial
from itertools import cycle, takewhile
from multiprocessing import get_context
from pathlib import Path
from statistics import fmean, median
from typing import NamedTuple

import numpy as np
from arguments import OptionTypes, read_arguments
from bare_grpc import time_calls
from measure import BATCH, finish_index, request, time_requests
from peers import Cluster, Peer
from requests_cpu import APIS, DEFAULTS, Api, K, grpc_search, recall_of, rest_search

from bench.dense.matrices import Matrix, exact_neighbours
from bench.dense.systems import Postgres, encode, literal
from bench.harness.table import BINARY, ids_of
from bench.report.records import record, say

REST, GRPC = APIS
CONNECTIONS = (1, 2, 8)
WARM_UP_REQUESTS = 50
HITS, EXAMPLES = 100, 5  # of fusion and best_score
GROUP_SIZE = 3
REWRITTEN_ROWS = 5000
TURN_SECONDS = float(os.environ.get("TURN_SECONDS") or 10)
TABLE, INDEX = "qdrant_storage.c1_s0", "c1_s0_v1"  # of a node's first collection

Sender = Callable[[Iterable[bytes]], list[float]]  # opens a connection, and returns the seconds of each request


class Turn(NamedTuple):
    """The seconds of each request, and the times at which the first began and the last ended."""

    latencies: list[float]
    start: float
    end: float

    @property
    def rate(self) -> float:
        return len(self.latencies) / (self.end - self.start)

    def percentile(self, rank: int) -> float:
        return float(np.percentile(self.latencies, rank))


Client = Callable[[], Turn]
inherited_clients: list[Client] = []  # they cannot be pickled


def run_client(number: int) -> Turn:
    return inherited_clients[number]()


def in_processes(*clients: Client) -> list[Turn]:
    """The parent must never open a channel of grpcio, whose threads do not survive a fork."""
    with ProcessPoolExecutor(len(clients), get_context("fork"), inherited_clients.extend, (clients,)) as pool:
        return list(pool.map(run_client, range(len(clients))))


def timed(send: Callable[[], list[float]]) -> Turn:
    start = time.perf_counter()
    return Turn(send(), start, time.perf_counter())


def on_connections(count: int, send: Sender, requests: Sequence[bytes]) -> Turn:
    """All connections warm up and then begin together. Each sends all requests, from a place of its own."""
    ready, warm_up = get_context("fork").Barrier(count, timeout=60), requests[:WARM_UP_REQUESTS]

    def client(first: int) -> Turn:
        start = 0.0

        def paced() -> Iterator[bytes]:
            nonlocal start
            yield from warm_up
            ready.wait()
            start = time.perf_counter()
            yield from requests[first:]
            yield from requests[:first]

        latencies = send(paced())[len(warm_up) :]
        return Turn(latencies, start, time.perf_counter())

    turns = in_processes(*(partial(client, i * len(requests) // count) for i in range(count)))
    latencies = [seconds for turn in turns for seconds in turn.latencies]
    return Turn(latencies, min(turn.start for turn in turns), max(turn.end for turn in turns))


def record_latencies(label: str, turn: Turn) -> None:
    for rank in (50, 99):
        record("vecext", f"{label}: p{rank}", 1e3 * turn.percentile(rank), "ms")


def upserts_of(api: Api, rows: Matrix) -> list[bytes]:
    return [api.upsert(first, rows[first : first + BATCH]) for first in range(0, len(rows), BATCH)]


class Run(NamedTuple):
    node: Peer
    base: Matrix
    queries: Matrix
    options: argparse.Namespace

    def http(self) -> None:
        self.load(REST, "upsert")
        status = Path(f"/proc/{self.node.process.pid}/status").read_text()
        record("vecext", "memory after the load", int(re.findall(r"VmRSS:\s*(\d+)", status)[0]) / 1024, "MB")
        self.settle()
        self.node.psql(f"CREATE VIEW public.items AS SELECT id::text::int4 AS id, v1 AS v FROM {TABLE}")
        self.compare_searches("HTTP : libpq", ("HTTP", "libpq"))
        self.composed_queries()
        self.groups("no index")
        self.node.put("/collections/c/index?wait=true", {"field_name": "group", "field_schema": "keyword"})
        self.groups("keyword index")
        self.node.delete("/collections/c/index/group?wait=true")
        self.retrieve()
        self.searches_beside_upserts()

    def grpc(self) -> None:
        rest = self.load(REST, "upsert")
        finish_index(self.node)
        self.node.delete("/collections/c")
        self.node.psql("CHECKPOINT")
        record("vecext", "upserted points per second, gRPC : REST", self.load(GRPC, "upsert over gRPC") / rest)
        self.settle()
        self.compare_searches("gRPC : REST", ("gRPC", "HTTP"))

    def load(self, api: Api, label: str) -> float:
        """Creates the collection, fills it over one connection, and returns the points per second."""
        say(f"loading {len(self.base)} points over {api.name}")
        vectors = {"size": self.base.shape[1], "distance": {"l2": "Euclid", "cosine": "Cosine"}[self.options.metric]}
        graph = {"m": self.options.m, "ef_construct": self.options.ef_construction}
        self.node.put("/collections/c", {"vectors": vectors, "hnsw_config": graph})
        (turn,) = in_processes(partial(timed, partial(api.send_upserts, self.node, upserts_of(api, self.base))))
        rate = len(self.base) / (turn.end - turn.start)
        record("vecext", f"{label}, batches of {BATCH}: points per second", rate, "/s")
        record_latencies(label, turn)
        return rate

    def settle(self) -> None:
        """Afterwards nothing is left to be merged, vacuumed or written."""
        finish_index(self.node)
        self.node.psql("VACUUM ANALYZE")
        self.node.psql("SELECT hnsw_prewarm(c.oid) FROM pg_class c JOIN pg_am a ON a.oid = relam WHERE amname = 'hnsw'")
        self.node.psql("CHECKPOINT")

    def send_rest(self, requests: Iterable[bytes]) -> list[float]:
        return list(time_requests(self.node, requests))

    def send_sql(self, queries: Iterable[bytes]) -> list[float]:
        """A cosine collection holds normalized vectors, and orders them by inner product."""
        settings = f"SET enable_seqscan = off; SET hnsw.ef_search = {self.options.ef}"
        with closing(Postgres(self.options.metric.replace("cosine", "ip"), settings, self.node.conninfo)) as session:
            if INDEX not in (plan := session.explain(session.nearest(query=literal(self.queries[0])))):
                raise SystemExit(f"the planner does not use the index {INDEX}:\n{plan}")
            libpq, seconds = session.connection.pgconn, []
            libpq.prepare(b"", session.nearest().encode())
            for query in queries:
                start = time.perf_counter()
                result = libpq.exec_prepared(b"", [query], [BINARY], BINARY)
                seconds.append(time.perf_counter() - start)
                ids_of(result)  # fails after an error
            return seconds

    def searches(self, interface: str) -> tuple[Sender, list[bytes]]:
        if interface == "libpq":
            return self.send_sql, list(map(encode, self.queries))
        if interface == "gRPC":
            send = partial(time_calls, "/qdrant.Points/Query", self.node)
            return send, [grpc_search(query, self.options.ef) for query in self.queries]
        return self.send_rest, [rest_search(query, self.options.ef) for query in self.queries]

    def compare_searches(self, ratio: str, interfaces: tuple[str, str]) -> None:
        """The interfaces take turns, and the medians of their rounds count."""
        ef, searches = self.options.ef, {name: self.searches(name) for name in interfaces}
        nearest = np.array(exact_neighbours(self.base, self.queries, K))
        record("vecext", "recall@10 over REST", recall_of(self.node, self.queries, nearest, ef))
        on_connections(max(CONNECTIONS), *searches["HTTP"])  # the node's backends get to know the index
        for count in CONNECTIONS:
            rounds = [[on_connections(count, *own) for own in searches.values()] for _ in range(self.options.rounds)]
            rates = []
            for name, turns in zip(interfaces, zip(*rounds, strict=True), strict=True):
                label = f"{name}, {count} connections, ef {ef}"
                rates.append(median(turn.rate for turn in turns))
                record("vecext", f"{label}: queries per second", rates[-1], "1/s")
                for rank in (50, 99):
                    record("vecext", f"{label}: p{rank}", 1e6 * median(turn.percentile(rank) for turn in turns), "us")
            record("vecext", f"queries per second, {ratio}, {count} connections", rates[0] / rates[1])

    def search_body(self, query: object, limit: int) -> dict[str, object]:
        return {"query": query, "limit": limit, "params": {"hnsw_ef": self.options.ef}}

    def composed_queries(self) -> None:
        """All kinds take turns on one connection."""
        requests, ids = [], np.arange(2 * EXAMPLES)
        for first in range(len(self.queries)):
            vectors = short_floats(self.queries.take(first + ids, axis=0, mode="wrap"))
            two = [self.search_body(vector, HITS) for vector in vectors[:2]]
            rrf = {"prefetch": two, "query": {"fusion": "rrf"}, "limit": HITS}
            examples = {"strategy": "best_score", "positive": vectors[:EXAMPLES], "negative": vectors[EXAMPLES:]}
            bodies = (*two, rrf, self.search_body({"recommend": examples}, HITS))
            requests += [request("POST", "points/query", body) for body in bodies]
        search, second, fusion, best_score = np.reshape(self.send_rest(requests), (-1, 4)).T
        for name, seconds in {"search": search, "RRF of two prefetches": fusion, "best_score": best_score}.items():
            record("vecext", f"{name}, {HITS} hits: p50", 1e3 * median(seconds), "ms")
        both = median(search + second)
        record("vecext", "p50, RRF of two prefetches : the two one after the other", median(fusion) / both)
        record("vecext", "p50, best_score : search", median(best_score) / median(search))

    def groups(self, index: str) -> None:
        """Takes turns with a search for as many hits as there are groups. The field has 100 evenly spread values."""
        requests, grouping = [], {"group_by": "group", "group_size": GROUP_SIZE}
        for body in (self.search_body(query, K) for query in short_floats(self.queries)):
            requests += [request("POST", "points/query", body), request("POST", "points/query/groups", body | grouping)]
        seconds, label = self.send_rest(requests * self.options.rounds), f"groups {K} x {GROUP_SIZE}, {index}"
        record("vecext", f"{label}: mean", 1e6 * fmean(seconds[1::2]), "us")
        record("vecext", f"{label} : search", fmean(seconds[1::2]) / fmean(seconds[::2]))

    def retrieve(self) -> None:
        numbers = np.random.default_rng(1)
        batches = (numbers.choice(len(self.base), BATCH, replace=False).tolist() for _ in self.queries)
        requests = [request("POST", "points", {"ids": ids, "with_payload": True}) for ids in batches]
        turn = on_connections(2, self.send_rest, requests)
        record("vecext", f"retrieve, {BATCH} ids a call: points per second", BATCH * turn.rate, "/s")
        record_latencies("retrieve", turn)

    def searches_beside_upserts(self) -> None:
        """The points alternate between two vectors, because an unchanged point is not written."""
        rows = self.base[: min(REWRITTEN_ROWS, len(self.base)) // BATCH * BATCH]
        upserts = upserts_of(REST, (rows + np.roll(rows, 1, axis=0)) / 2) + upserts_of(REST, rows)
        searcher = partial(self.repeat, self.searches("HTTP")[1])
        alone = searcher()
        beside, upserted = in_processes(searcher, partial(self.repeat, upserts))
        record_latencies("search alone", alone)
        record_latencies("search beside upserts", beside)
        record("vecext", "upsert beside searches: points per second", BATCH * upserted.rate, "/s")
        record("vecext", "p99 of search, beside upserts : alone", beside.percentile(99) / alone.percentile(99))

    def repeat(self, requests: Sequence[bytes]) -> Turn:
        end = time.perf_counter() + TURN_SECONDS
        return timed(partial(self.send_rest, takewhile(lambda _: time.perf_counter() < end, cycle(requests))))


def short_floats(vectors: Matrix) -> list[list[float]]:
    """JSON gets about as many digits as a 32-bit float has."""
    return list(vectors.astype(np.float64).round(9).tolist())


def main() -> None:
    own: OptionTypes = {"scenario": str, "ef": int, "m": int, "ef-construction": int}
    base, queries, options = read_arguments(__doc__, own)
    if len(base) < BATCH:
        raise SystemExit(f"the set needs at least {BATCH} rows")
    with Cluster(DEFAULTS) as cluster:
        {"http": Run.http, "grpc": Run.grpc}[options.scenario](Run(cluster.single().start(), base, queries, options))


if __name__ == "__main__":
    main()
