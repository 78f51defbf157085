"""The scenario `attached` of bench/run: an attached table beside a collection of the same points.

It counts the CPU time of vecextd and its PostgreSQL, but not of the client. The sides take turns.
"""

import base64
import hmac
import json
from functools import partial
from typing import Any

from peers import Cluster, Peer, wait_until

from bench.cluster.sql import BATCH, DIMENSIONS, EF, QUERIES, ROWS, SETTINGS, TURNS, Bench, Work

KEY = "bench"
TABLE = """
    CREATE TABLE {0} (id bigint PRIMARY KEY, city text, n integer, v vector({1}));
    CREATE INDEX ON {0} USING hnsw (v vector_cosine_ops) WITH (m = 16, ef_construction = 100);
    CREATE INDEX ON {0} (city); CREATE INDEX ON {0} (n); GRANT ALL ON {0} TO qdrant_api"""
POLICY = """
    ALTER TABLE other ENABLE ROW LEVEL SECURITY; SELECT qdrant_admin.attach_table('other');
    CREATE POLICY own ON other USING (city = (SELECT current_setting('request.jwt.claims')::jsonb ->> 'city'))"""
CITY = {"filter": {"must": [{"key": "city", "match": {"value": "city 3"}}]}}
FEW = {"filter": {"must": [{"key": "n", "range": {"gte": 0, "lt": ROWS // 100}}]}}
HALF = {"filter": {"must": [{"key": "n", "range": {"gte": 0, "lt": ROWS // 2}}]}}


def token(**claims: str) -> str:
    def encoded(data: bytes) -> bytes:
        return base64.urlsafe_b64encode(data).rstrip(b"=")

    signed = b".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "HS256", "typ": "JWT"}, claims))
    return (signed + b"." + encoded(hmac.digest(KEY.encode(), signed, "sha256"))).decode()


class Attached(Bench):
    def __init__(self, node: Peer) -> None:
        super().__init__([node])
        self.headers = {"api-key": KEY}
        for name in ("docs", "twin"):
            self.sql.execute("CALL qdrant_admin.create_index(%s, 'n', 'integer')", [name])
        for name in ("items", "other"):
            node.psql(TABLE.format(name, DIMENSIONS))
        node.psql("SELECT qdrant_admin.attach_table('items')")

    def fill(self, table: str, turn: int) -> None:
        with self.sql.cursor().copy(f"COPY {table} FROM STDIN") as copy:
            for point in self.points(turn):
                copy.write_row([point["id"], *point["payload"].values(), str(point["vector"])])
        self.merge()

    def search(self, name: str, request: dict[str, Any], turn: int) -> None:
        for query in self.queries[turn::TURNS]:
            found = self.rest("POST", f"{name}/points/query", request | {"query": query, "params": {"hnsw_ef": EF}})
            assert len(found["points"]) == 10

    def set_payloads(self, name: str, turn: int) -> None:
        for i in range(turn, BATCH, TURNS):
            self.rest("POST", f"{name}/points/payload?wait=true", {"points": [i], "payload": {"n": i + 1}})

    def loads(self) -> None:
        tables: dict[str, Work] = {"vecext": partial(self.fill, "items"), "not attached": partial(self.fill, "other")}
        self.compare("the application's COPY: CPU for a row", ROWS, tables, warms_up=False)
        collections: dict[str, Work] = {"vecext": self.copy, "REST": self.upsert}
        self.compare("COPY into a collection: CPU for a row", ROWS, collections, warms_up=False)

    def searches(self) -> None:
        shown = {"with_payload": True}
        cases: dict[str, dict[str, Any]] = {
            "search": {},
            "search with payloads": shown,
            "the same, 10 % by a keyword": {**shown, **CITY},
            "the same, 1 % by a range": {**shown, **FEW},
            "the same, 50 % by a range": {**shown, **HALF},
        }
        for turn in range(TURNS):  # the first searches cause the packed copies
            for side in ("items", "twin"):
                self.search(side, {}, turn)
        for name, request in cases.items():
            table, collection = (partial(self.search, side, request) for side in ("items", "twin"))
            self.compare(f"{name}: CPU", QUERIES, {"vecext": table, "collection": collection})
        self.headers = {"api-key": token(city="city 3")}
        by_policy, by_filter = partial(self.search, "other", {}), partial(self.search, "items", CITY)
        self.compare("search, 10 % by a policy: CPU", QUERIES, {"vecext": by_policy, "filter": by_filter})


def main() -> None:
    with Cluster(SETTINGS | {"service.api_key": KEY, "service.jwt_rbac": True}) as cluster:
        node = cluster.single().start()
        bench = Attached(node)
        bench.loads()
        node.psql(POLICY)
        node.psql("VACUUM ANALYZE")
        wait_until(lambda: node.get("/collections/other"))
        bench.searches()
        table, collection = (partial(bench.set_payloads, side) for side in ("items", "twin"))
        bench.compare("set the payload of one point: CPU", BATCH, {"vecext": table, "collection": collection}, False)


if __name__ == "__main__":
    main()
