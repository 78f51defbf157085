"""The scenario `reports` of bench/run: what an ORM or a report asks of three peers, in SQL and through REST.

It counts the CPU time of all peers and their PostgreSQL. Statements are prepared, and all fields have payload indexes.
"""

import datetime
import json
import re
import time
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, NamedTuple

from peers import Cluster, Peer

from bench.report.records import record
from sql import INDEXED, ROWS, SETTINGS, TURNS, Clients, cpu_seconds

REPEATS = 15  # in each turn
CITIES = 200
LOAD = """
    INSERT INTO shop (id, payload, vector)
    SELECT i, jsonb_build_object('n', n, 'city', 'c' || i %% %(cities)s,
            'at', date '2000-01-01' + (n::bigint * 10000 / %(rows)s)::int,
            'body', (SELECT string_agg('w' || (20000 ^ random())::int, ' ') FROM generate_series(1, 20) WHERE i > 0)),
        ARRAY(SELECT random() FROM generate_series(1, 16) WHERE i > 0)::vector
    FROM generate_series(1, %(rows)s::int) i, LATERAL (SELECT (i * 7919::bigint %% %(rows)s)::int) AS shuffled (n)"""
INDEXES = {"n": "integer", "city": "keyword", "at": "datetime", "body": "text"}
QUERY = [0.5] * 16
NEAREST = f"ORDER BY vector <-> '{QUERY}' LIMIT 10"
BODY = "payload_text(payload, 'body')"


class Case(NamedTuple):
    statement: str
    route: str = ""  # empty if REST has no such request
    request: dict[str, Any] | None = None


def cases() -> dict[str, Case]:
    least, day = ROWS - ROWS // 100, datetime.date(2000, 1, 1) + datetime.timedelta(9900)
    numbers = {"must": [{"key": "n", "range": {"gt": least}}]}
    dates = {"must": [{"key": "at", "range": {"gt": f"{day}T00:00:00Z"}}]}
    words = "collection_textquery('w300 w4000', 'shop', 'body')"

    def search(condition: str, same: dict[str, Any]) -> Case:
        return Case(
            f"SELECT id FROM shop WHERE {condition} {NEAREST}", "points/query", {"query": QUERY, "filter": same}
        )

    return {
        "search, 1 % by a cast": search(f"(payload ->> 'n')::int > {least}", numbers),
        "search, 1 % by jsonb": search(f"payload -> 'n' > '{least}'", numbers),
        "search, 1 % by a date": search(f"(payload ->> 'at')::date > '{day}'", dates),
        "search, 1 % by a date's text": search(f"payload ->> 'at' > '{day}'", dates),
        "search, 1 % by jsonpath": search(f"payload @@ '$.n > {least}'", numbers),
        "count of 1 %": Case(
            f"SELECT count(*) FROM shop WHERE (payload ->> 'n')::int > {least}", "points/count", {"filter": numbers}
        ),
        "first 10 by a field": Case(
            "SELECT id, payload FROM shop ORDER BY (payload ->> 'n')::int DESC LIMIT 10",
            "points/scroll",
            {"order_by": {"key": "n", "direction": "desc"}, "limit": 10},
        ),
        "200 groups": Case(
            "SELECT payload ->> 'city', count(*) FROM shop GROUP BY 1",
            "facet",
            {"key": "city", "limit": CITIES, "exact": True},
        ),
        "200 groups with a sum": Case("SELECT payload ->> 'city', sum((payload ->> 'n')::int) FROM shop GROUP BY 1"),
        "matches of a word": Case(
            f"SELECT id, payload FROM shop WHERE {BODY} @@ plain_textquery('w4000')",
            "points/scroll",
            {"filter": {"must": [{"key": "body", "match": {"text": "w4000"}}]}, "limit": 1000},
        ),
        "text search": Case(
            f"SELECT id FROM shop WHERE {BODY} @@ {words} ORDER BY {BODY} <#> {words} LIMIT 10",
            "points/query",
            {"query": {"text": "w300 w4000"}, "using": "body"},
        ),
    }


class Reports(Clients):
    def __init__(self, peers: Sequence[Peer]) -> None:
        super().__init__(peers)
        peers[0].put("/collections/shop", {"vectors": {"size": len(QUERY), "distance": "Euclid"}} | INDEXED)
        self.sql.execute("IMPORT FOREIGN SCHEMA qdrant FROM SERVER vecextd INTO public OPTIONS (id_type 'bigint')")
        self.sql.execute(LOAD, {"rows": ROWS, "cities": CITIES})
        for field, kind in INDEXES.items():
            parameters = json.dumps({"scoring": True} if kind == "text" else {})
            self.sql.execute("CALL qdrant_admin.create_index('shop', %s, %s, %s)", [field, kind, parameters])
        for _ in range(2):  # these make the shards build their partial indexes, which a long statement can put off
            for case in cases().values():
                self.sql.execute(case.statement)
            self.settle()

    def settle(self) -> None:
        busy = 3.0
        for peer in self.peers:
            peer.psql("SELECT hnsw_merge(c.oid) FROM pg_class c JOIN pg_am a ON a.oid = relam WHERE amname = 'hnsw'")
        while busy > 1:  # idle peers take a few percent of a core
            before = cpu_seconds(self.peers)
            time.sleep(3)
            busy = cpu_seconds(self.peers) - before
        for peer in self.peers:
            peer.psql("VACUUM ANALYZE")

    def measure(self, name: str, case: Case) -> None:
        repeats = REPEATS if case.route else 1

        def repeated(work: Callable[[], object], _turn: int) -> None:
            for _ in range(repeats):
                work()

        sides = {"vecext": partial(repeated, partial(self.sql.execute, case.statement, prepare=True))}
        if case.route:
            sides["REST"] = partial(repeated, partial(self.rest, "POST", f"shop/{case.route}", case.request))
        self.compare(f"{name}: CPU", repeats * TURNS, dict(sides))
        plan = str(self.sql.execute(f"EXPLAIN ANALYZE {case.statement}").fetchall())
        fetched = sum(map(int, re.findall(r"Rows Fetched: (\d+)", plan)))
        result = self.sql.execute(case.statement).rowcount
        record("vecext", f"{name}: rows fetched from a shard : result", fetched / len(self.peers) / result)

    def transactions(self) -> None:
        update = """UPDATE shop SET payload = payload || '{"seen": true}' WHERE id = %s"""
        for first, points in ((1, 100), (1000, 1000), (2000, 10_000)):
            before = cpu_seconds(self.peers)
            with self.sql.transaction(), self.sql.cursor() as cursor:
                cursor.executemany(update, [(first + i,) for i in range(points)])
            milliseconds = 1000 * (cpu_seconds(self.peers) - before)
            record("vecext", f"transaction of {points:,} updates: CPU for each", milliseconds / points, "ms")


def main() -> None:
    with Cluster(SETTINGS) as cluster:
        reports = Reports(cluster.start(3))
        for name, case in cases().items():
            reports.measure(name, case)
        reports.transactions()


if __name__ == "__main__":
    main()
