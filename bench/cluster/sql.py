"""The scenario `sql` of bench/run: SQL over three peers beside the same work through REST.

It counts the CPU time of all peers and their PostgreSQL, but not of the client. The two sides take turns.
"""

import contextlib
import http.client
import json
import os
import time
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np
import psycopg
from peers import Cluster, Peer, process_tree

from bench.report.records import record

ROWS = int(os.environ.get("N") or 30_000)
QUERIES = int(os.environ.get("QUERIES") or 1000)
DIMENSIONS, BATCH, TURNS, EF = 128, 1000, 20, 100
SETTINGS = {"postgres.shared_buffers_mb": 512, "postgres.settings.autovacuum": "off"}
INDEXED = {"optimizers_config": {"indexing_threshold": 1}, "hnsw_config": {"full_scan_threshold": 10}}
FILTER = {"must": [{"key": "city", "match": {"value": "city 3"}}]}
Work = Callable[[int], object]


def cpu_seconds(peers: Sequence[Peer]) -> float:
    """Includes the processes that have ended."""
    seconds = 0.0
    for pid in (pid for peer in peers for pid in process_tree(peer.process.pid)):
        with contextlib.suppress(OSError):
            ended = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[13:15]
            seconds += time.clock_gettime(~pid << 3 | 2) + sum(map(int, ended)) / os.sysconf("SC_CLK_TCK")
    return seconds


class Clients:
    """A session and an HTTP connection to the first peer."""

    def __init__(self, peers: Sequence[Peer]) -> None:
        self.peers, self.sql = peers, psycopg.connect(peers[0].conninfo, autocommit=True)
        self.http: http.client.HTTPConnection = peers[0].connect()
        self.headers: dict[str, str] = {}

    def rest(self, method: str, path: str, body: object) -> Any:
        self.http.request(method, f"/collections/{path}", json.dumps(body).encode(), self.headers)
        return json.load(self.http.getresponse())["result"]

    def compare(self, measure: str, count: int, sides: dict[str, Work], warms_up: bool = True) -> None:
        seconds = dict.fromkeys(sides, 0.0)
        for turn in range(-warms_up, TURNS):
            for side in list(sides)[:: -1 if turn % 2 else 1]:
                self.http.close()  # the server closes an idle one
                before = cpu_seconds(self.peers)
                sides[side](turn % TURNS)
                seconds[side] += (cpu_seconds(self.peers) - before) * (turn >= 0)
        for side, total in seconds.items():
            record(side, measure, 1000 * total / count, "ms")


class Bench(Clients):
    def __init__(self, peers: Sequence[Peer]) -> None:
        super().__init__(peers)
        draw = np.random.default_rng(1)
        centres = draw.normal(size=(100, DIMENSIONS))
        vectors = centres[draw.integers(100, size=ROWS + QUERIES)] + draw.normal(size=(ROWS + QUERIES, DIMENSIONS))
        self.vectors, self.queries = vectors[:ROWS].round(5).tolist(), vectors[ROWS:].round(5).tolist()
        for name in ("docs", "twin"):
            config = {"vectors": {"size": DIMENSIONS, "distance": "Cosine"}, "shard_number": len(peers)} | INDEXED
            peers[0].put(f"/collections/{name}", config)
            self.sql.execute("CALL qdrant_admin.create_index(%s, 'city', 'keyword')", [name])
        self.sql.execute(f"SET hnsw.ef_search = {EF}")

    def points(self, turn: int) -> list[dict[str, Any]]:
        ids = range(turn * ROWS // TURNS, (turn + 1) * ROWS // TURNS)
        return [{"id": i, "payload": {"city": f"city {i % 10}", "n": i}, "vector": self.vectors[i]} for i in ids]

    def merge(self) -> None:
        for peer in self.peers:
            peer.psql("SELECT hnsw_merge(c.oid) FROM pg_class c JOIN pg_am a ON a.oid = relam WHERE amname = 'hnsw'")

    def copy(self, turn: int) -> None:
        with self.sql.cursor().copy("COPY qdrant.docs (id, payload, vector) FROM STDIN") as copy:
            for point in self.points(turn):
                copy.write_row([json.dumps(value) for value in point.values()])
        self.merge()

    def upsert(self, turn: int) -> None:
        points = self.points(turn)
        for first in range(0, len(points), BATCH):
            self.rest("PUT", "twin/points?wait=true", {"points": points[first : first + BATCH]})
        self.merge()

    def select(self, statement: str, prepare: bool, turn: int) -> None:
        for query in self.queries[turn::TURNS]:
            self.sql.execute(f"{statement} %s::vector LIMIT 10", [str(query)], prepare=prepare)

    def query(self, request: dict[str, Any], turn: int) -> None:
        for query in self.queries[turn::TURNS]:
            self.rest("POST", "docs/points/query", request | {"query": query, "params": {"hnsw_ef": EF}})

    def scroll(self, with_vector: bool, _turn: int) -> None:
        request = {"limit": BATCH, "with_vector": with_vector, "offset": 0}
        while request["offset"] is not None:
            request["offset"] = self.rest("POST", "docs/points/scroll", request)["next_page_offset"]

    def scan(self, columns: str, _turn: int) -> None:
        self.sql.execute(f"SELECT {columns} FROM qdrant.docs")

    def searches(self) -> None:
        plain, filtered = "SELECT id FROM qdrant.docs", {"filter": FILTER}
        cases: list[tuple[str, str, dict[str, Any]]] = [
            ("search", plain, {}),
            ("search with payloads", "SELECT id, payload FROM qdrant.docs", {"with_payload": True}),
            ("search, 10 % by ~@", f"{plain} WHERE payload ~@ '{json.dumps(FILTER)}'", filtered),
            ("search, 10 % by ->>", f"{plain} WHERE payload ->> 'city' = 'city 3'", filtered),
            ("search, not prepared", plain, {}),
        ]
        for name, statement, request in cases:
            select = partial(self.select, f"{statement} ORDER BY vector <=>", "not prepared" not in name)
            self.compare(f"{name}: CPU", QUERIES, {"vecext": select, "REST": partial(self.query, request)})
        by_cosine, by_product = (partial(self.select, f"{plain} ORDER BY vector {by}", True) for by in ("<=>", "<#>"))
        self.compare("search by <=>: CPU", QUERIES, {"vecext": by_cosine, "<#>": by_product})

    def memory(self) -> None:
        """The peak memory of a new session, beyond its peak after one row."""
        self.peers[0].put("/collections/large", {"shard_number": 3})
        with psycopg.connect(self.peers[0].conninfo, autocommit=True) as sql:
            status = Path(f"/proc/{sql.info.backend_pid}/status")
            peaks = []
            for rows in (1, 1_000_000):
                with sql.cursor().copy("COPY qdrant.large (id, payload) FROM STDIN") as copy:
                    for i in range(rows):
                        copy.write_row((i, f'{{"text": "{i:0100}"}}'))
                sql.execute("SELECT count(payload) FROM qdrant.large")
                peaks.append(int(status.read_text().split("VmHWM:")[1].split()[0]) / 1024)
        record("vecext", "COPY and scan of 1,000,000 rows: growth of the session", peaks[1] - peaks[0], "MB")


def main() -> None:
    with Cluster(SETTINGS) as cluster:
        bench = Bench(cluster.start(3))
        loads: dict[str, Work] = {"vecext": bench.copy, "REST": bench.upsert}
        bench.compare("load with its merges: CPU for a row", ROWS, loads, warms_up=False)
        for peer in bench.peers:
            peer.psql("VACUUM ANALYZE")
        bench.searches()
        for columns in ("id, payload", "id, payload, vector"):
            sides: dict[str, Work] = {
                "vecext": partial(bench.scan, columns),
                "REST": partial(bench.scroll, "vector" in columns),
            }
            bench.compare(f"scan of {columns}: CPU", TURNS, sides)
        bench.memory()


if __name__ == "__main__":
    main()
