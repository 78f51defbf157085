# session.py: a session of psycopg, and the collections that the suites of this folder share.

import json
import re

import psycopg
from tap import same

DOT = {"size": 4, "distance": "Dot"}
EVERY_KIND = {
    "vectors": {
        "v": {"size": 4, "distance": "Euclid"},
        "half": DOT | {"datatype": "float16"},
        "multi": DOT | {"multivector_config": {"comparator": "max_sim"}},
    },
    "sparse_vectors": {"sparse": {}},
}
COLUMNS = "id, payload, v, half, multi, sparse"
# Every number is exact in half precision. Some ids are UUIDs, and some vectors and keys are missing.
ROWS = """
    SELECT CASE WHEN i % 10 = 9 THEN md5(i::text)::uuid::point_id ELSE i::point_id END AS id,
        jsonb_strip_nulls(jsonb_build_object('n', nullif(i % 50, 7), 'i', i, 'tags', jsonb_build_array(i % 3, 'x'),
            'city', (ARRAY['Berlin', 'it''s \\ "x"', 'Köln', NULL])[i % 4 + 1], 'a', jsonb_build_object('b', i % 2 = 0)))
            AS payload,
        CASE WHEN i % 31 > 0 THEN x::vector(4) END AS v, x::halfvec(4) AS half, ARRAY[x, '{{1,0,0,0}}']::multivec(4) AS multi,
        format('{{%s:%s,4000000000:1}}/4294967296', i % 9 + 1, i + 1)::sparsevec AS sparse
    FROM generate_series({}, {}) i,
        LATERAL (SELECT ARRAY[i * 37 % 101, i * 53 % 103, i * 71 % 107, i % 109]::real[]) AS numbers (x)"""


class Session:
    """Calling it runs a statement, and returns the rows or else their number."""

    def __init__(self, peer, **options):
        self.connection = psycopg.connect(peer.conninfo, autocommit=True, prepare_threshold=None, **options)

    def __del__(self):
        if hasattr(self, "connection"):
            self.connection.close()

    def __call__(self, statement, *values):
        cursor = self.connection.execute(statement, values or None)
        return cursor.fetchall() if cursor.description else cursor.rowcount

    def one(self, statement, *values):
        ((value,),) = self(statement, *values)
        return value

    def plan(self, statement):
        return "\n".join(line for (line,) in self(f"EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF) {statement}")) + "\n"

    def shows(self, statement, *parts):
        plan = self.plan(statement)
        for part in parts:
            assert part in plan, f"{part!r} is not in the plan of {statement}:\n{plan}"
        return plan

    def counter(self, name, statement):
        """The sum of all its figures of that name in EXPLAIN ANALYZE."""
        return sum(map(int, re.findall(rf"{name}: (\d+)", self.plan(statement))))

    def refuses(self, sqlstate, statement, naming=""):
        try:
            rows = self(statement)
        except psycopg.Error as error:
            same((error.sqlstate, naming in str(error)), (sqlstate, True), f"{statement}: {error}")
            return
        raise AssertionError(f"{statement}: no error, but {rows}")

    def has_icu(self):
        return bool(self("SELECT 1 FROM pg_collation WHERE collname = 'und-x-icu'"))

    def create(self, name, **config):
        self("CALL qdrant_admin.create_collection(%s, %s)", name, json.dumps({"vectors": DOT} | config))

    def count(self, name):
        return self.one(f"SELECT count(*) FROM qdrant.{name}")


def fill(sql, name, count):
    """For a collection with the default vector."""
    rows = f"SELECT id, payload, half FROM ({ROWS.format(0, count - 1)}) made"
    same(sql(f"INSERT INTO qdrant.{name} (id, payload, vector) {rows}"), count)


def application(peer, database, options, encoding="UTF8"):
    """A session of a database that knows the cluster only as the foreign server `search`."""
    Session(peer)(f"CREATE DATABASE {database} TEMPLATE template0 ENCODING {encoding} LOCALE 'C'")
    sql = Session(peer, dbname=database)
    sql("CREATE EXTENSION vecext; CREATE EXTENSION vecext_fdw; CREATE SCHEMA qdrant")
    sql(f"CREATE SERVER search FOREIGN DATA WRAPPER vecext_fdw OPTIONS ({options})")
    return sql
