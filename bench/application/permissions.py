"""Searches of one table: alone, in new connections, and under a table of permissions."""

from functools import partial

import numpy as np
from comparison import Comparison
from matrices import Integers
from server import OWNERS, ROWS_PER_DOCUMENT, Server

from bench.report.records import record

# Each reader is named by the percentage of the documents that it may see.
READERS = (95, 50, 10, 1)
LISTED = "document IN (SELECT document FROM access WHERE reader = {0})"
EXISTS = "EXISTS (SELECT FROM access WHERE reader = {0} AND access.document = items.document)"
CLAUSES = {
    "join": "JOIN access USING (document) WHERE reader = {0}",
    "in": f"WHERE {LISTED}",
    "exists": f"WHERE {EXISTS}",
    "array": "WHERE document = ANY (ARRAY(SELECT document FROM access WHERE reader = {0}))",
}
POLICIES = {"policy-in": LISTED, "policy-exists": EXISTS, "policy-owner": "owner = {0} OR " + LISTED}
ROWS = ("plain", "connection", *CLAUSES, *POLICIES)


def load(comparison: Comparison, server: Server) -> None:
    server.fill(comparison.base)
    server.run(f"""
        CREATE INDEX ON items (document);
        CREATE INDEX ON items (owner);
        DROP TABLE IF EXISTS access;
        CREATE TABLE access (reader int, document int, PRIMARY KEY (reader, document));
        INSERT INTO access SELECT DISTINCT reader, document FROM unnest(ARRAY{list(READERS)}) reader, items
            WHERE document * 37 % 100 < reader ORDER BY 1, 2;
        ALTER TABLE items ENABLE ROW LEVEL SECURITY;
        CREATE POLICY permitted ON items""")
    server.run("VACUUM ANALYZE access")
    # This build is not measured. With the stock memory, pgvector would take an hour for a large set.
    server.run("SET maintenance_work_mem = '2GB'")
    server.build(comparison.graph)
    server.run("RESET maintenance_work_mem")
    server.prewarm()


def permitted(rows: int, reader: int, form: str) -> Integers:
    documents = np.arange(rows) // ROWS_PER_DOCUMENT
    owned = (documents % OWNERS == reader) & (form == "policy-owner")
    return np.flatnonzero((documents * 37 % 100 < reader) | owned)


def measure_form(comparison: Comparison, form: str, reader: int) -> float:
    search = partial(Server.ask, clauses=CLAUSES.get(form, "").format(reader))
    for server in comparison.servers:
        if server.name == "pgvector":
            server.run("SET hnsw.iterative_scan = relaxed_order")
        if form in POLICIES:
            policy = POLICIES[form].format("current_setting('app.reader')::int")
            server.run(f"ALTER POLICY permitted ON items USING ({policy})")
            server.run(f"SET app.reader = {reader}; SET ROLE pg_read_all_data")
    seconds = comparison.measure(f"{form}, {reader} %", search, permitted(len(comparison.base), reader, form))
    for server in comparison.servers:
        server.run("RESET ROLE; RESET ALL")
    return seconds


def measure(comparison: Comparison, rows: list[str]) -> None:
    for server in comparison.servers:
        load(comparison, server)
    if "plain" in rows:
        comparison.measure("plain", Server.ask)
    if "connection" in rows:
        comparison.measure("connection", Server.ask_in_new_connections)
    policies = [form for form in POLICIES if form in rows]
    forms = [form for form in CLAUSES if form in rows or (form == "join" and policies)]
    for reader in READERS:
        seconds = {form: measure_form(comparison, form, reader) for form in forms + policies}
        for form in policies:
            record("vecext", f"{form}, {reader} %: CPU : join", seconds[form] / seconds["join"])
    for server in comparison.servers:
        server.run("DROP TABLE items, access")
