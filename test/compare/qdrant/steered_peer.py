# steered_peer.py: vecextd as a peer whose searches are steered through its PostgreSQL.
#
# Left alone, it would never walk a graph of so few points. This changes settings of the whole server.
from collections import Counter
from typing import Any

import psycopg
from peer import Answer, Peer, Step
from random_cases import LEAN_COPY, PAGES, Case
from random_graph_steps import RandomGraphSteps

LOWEST_THRESHOLDS = {"hnsw_config": {"full_scan_threshold": 10}, "optimizers_config": {"indexing_threshold": 1}}
# The index of vector `a` in the newest collection, and a search of it.
NEWEST_INDEX = f"""
    SELECT indexrelid, format('SELECT FROM %s ORDER BY %I %s array_fill(1, ARRAY[%s])::vector LIMIT 1',
        indrelid::regclass, attname, oprname, atttypmod)
    FROM pg_index
    JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[0] AND atttypmod = {RandomGraphSteps.size}
    JOIN pg_opclass c ON c.oid = indclass[0]
    JOIN pg_amop ON amopfamily = opcfamily AND amoppurpose = 'o'
    JOIN pg_operator o ON o.oid = amopopr
    ORDER BY indexrelid DESC LIMIT 1"""


class SteeredPeer:
    """Serves one case, and adds its searches of the case's graph to `counts`."""

    def __init__(self, peer: Peer, database: psycopg.Connection[Any], case: Case, counts: Counter[str]) -> None:
        self.peer, self.database, self.graph, self.counts = peer, database, case.graph, counts
        self.upserts = 0
        settings = {
            "enable_sort": not case.graph,
            "hnsw.debug_lean_copy": case.graph == LEAN_COPY,
            "hnsw.use_copy": case.graph != PAGES,
            "vecext.filter_strategy": "lazy" if case.graph else "auto",
            "vecext.storage_shortcuts": case.has_shortcuts,
        }
        database.execute("LOAD 'vecext'")
        for name, value in settings.items():
            database.execute(f"ALTER SYSTEM SET {name} = {value}".encode())
            database.execute(f"SET {name} = {value}".encode())
        database.execute("SELECT pg_reload_conf()")

    def ask(self, step: Step) -> Answer:
        if self.graph and step.operation == "create":
            step = Step("create", step.body | LOWEST_THRESHOLDS)
        answer = self.peer.ask(step)
        if self.graph and step.operation == "upsert":
            # The points of the other upserts stay pending for a while.
            if self.upserts % 3 == 0:
                self.merge_and_build_copy()
            self.upserts += 1
        return answer

    def drop(self) -> None:
        if self.upserts:
            self.counts[f"searches of {self.graph}"] += self.searches_of_graph()
        self.upserts = 0
        self.peer.drop()

    def rows(self, query: str) -> list[Any]:
        return self.database.execute(query.encode()).fetchall()

    def merge_and_build_copy(self) -> None:
        """Only an index with a copy counts its searches, also those of pages."""
        [(index, _)] = self.rows(NEWEST_INDEX)
        self.rows(f"SELECT hnsw_merge({index}::regclass), hnsw_prewarm({index}::regclass)")

    def searches_of_graph(self) -> int:
        """The counters do not tell a lean copy from a full one, but EXPLAIN does."""
        [(index, search)] = self.rows(NEWEST_INDEX)
        counter = "page_searches" if self.graph == PAGES else "copy_searches"
        [(searches,)] = self.rows(f"SELECT {counter} FROM hnsw_copy_stats({index}::regclass)")
        plan = [line.strip() for (line,) in self.rows(f"EXPLAIN ANALYZE {search}")]
        return int(searches) if f"Graph: {self.graph}" in plan else 0
