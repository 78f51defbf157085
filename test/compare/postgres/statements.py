"""Random statements over the tables of tables.py, each with what vecext promises of its result.

Every query has the columns (id, grp, d), so any of them fits into any other.
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from enum import Enum

from choices import Choices
from tables import HOLE, Tables


class Promise(Enum):
    EQUAL = "the same rows"
    ORDERED = "the same rows in the same order"
    SUBSET = "no other rows"
    NEAREST = "as many rows, and near ones"


@dataclass(frozen=True)
class Query:
    sql: str
    promise: Promise
    unlimited: str = ""  # NEAREST: the query without its LIMIT
    may_be_short: bool = False  # NEAREST: a distance filter may miss rows


@dataclass(frozen=True)
class Statement:
    query: Query
    steps: list[str]  # the last one gives the rows


# Their keys are known only at run time.
KEY_LISTS = [
    "grp IN (SELECT grp FROM groups WHERE region = 1)",
    "id IN (SELECT nullif(grp, 4)::int8 * 7 FROM groups)",
    "id < 9 OR grp IN (SELECT grp FROM groups WHERE grp = 5)",
    "grp = 3 OR EXISTS (SELECT FROM groups g WHERE g.grp * 3 = id)",
    "(SELECT false) OR (grp < 20 AND id IN (SELECT generate_series(1, 3000, 2)))",
    "(SELECT true) OR id IN (SELECT grp FROM groups)",
    "grp = 3 OR (SELECT false)",
    "((SELECT true) OR grp = 3) AND (id < 40 OR (SELECT NULL::bool))",
    "grp = ANY (ARRAY(SELECT nullif(grp / 2, 1) FROM groups))",
    "tag = ANY (ARRAY(SELECT md5(grp::text)::varchar FROM groups))",
]
FILTERS = [
    "true",
    "grp = 3",
    "grp <> 3",
    "grp IN (1, 13) OR id < 20",
    "id % 10 < 1",
    "id % 2 = 0",
    "id > 300",
    "id + 0 < 8",
    "position('a' IN tag) = 1",
    "v IS NOT NULL",
    "grp IS NULL",
    "grp NOT IN (SELECT grp FROM groups WHERE region = 1)",
    "id % 7 + random() < 1",
    *KEY_LISTS,
]

ROWS = "SELECT id, grp, {d} AS d FROM items WHERE ({filter})"
SORTED = ROWS + " ORDER BY d {direction}"
WINDOW = "FROM items WHERE ({filter}) WINDOW w AS (ORDER BY {d} {direction})"
JOINED = "SELECT id, grp, {d} AS d FROM items JOIN groups USING (grp) WHERE ({filter}) AND region < 3"
# PostgreSQL turns these into inner joins, and leaves a PlaceHolderVar in the conditions of the table `groups`.
OUTER_JOINED = [
    f"SELECT id, grp, {{d}} AS d FROM items LEFT JOIN {groups} WHERE ({{filter}}) AND area < 2"
    for groups in (
        "LATERAL (SELECT coalesce(nullif(region, 0), id % 4) area FROM groups g WHERE g.grp = items.grp) s ON true",
        "(SELECT grp, coalesce(nullif(region, 0), 3) area FROM groups) s USING (grp)",
    )
]

ALL_IN_ORDER = [
    SORTED,
    SORTED + " LIMIT ALL",
    SORTED + " LIMIT {null}",
    SORTED + " LIMIT (SELECT {null})",
    SORTED + ", id OFFSET 7",
    SORTED + " FOR UPDATE",
    JOINED + " ORDER BY d {direction}",
    "SELECT * FROM (" + SORTED + ") s LIMIT {null}",
    "SELECT id, (rank() OVER w)::int AS grp, {d} AS d " + WINDOW + " ORDER BY 2",
    "SELECT DISTINCT ON (d) id, grp, {d} AS d FROM items WHERE ({filter}) ORDER BY d {direction}, id",
    "SELECT DISTINCT 0 AS id, 0 AS grp, {d} AS d FROM items ORDER BY d {direction} LIMIT {null}",
]
ALL_ROWS = [
    SORTED + " LIMIT 100000",
    "SELECT * FROM (" + SORTED + ", id OFFSET 0) s WHERE id % 50 = 1 LIMIT {k}",
    "SELECT id, (rank() OVER w)::int AS grp, {d} AS d " + WINDOW + " ORDER BY id LIMIT {k}",
    "SELECT id, (rank() OVER w)::int AS grp, {d} AS d " + WINDOW + " ORDER BY 2 DESC, id LIMIT {k}",
    "SELECT id, (count(*) OVER ())::int AS grp, {d} AS d " + WINDOW + " ORDER BY d {direction}, id LIMIT {k}",
    "SELECT id, (rank() OVER w + rank() OVER (ORDER BY id))::int AS grp, {d} AS d "
    + WINDOW
    + " ORDER BY d {direction}, id LIMIT {k}",
    "SELECT cardinality(array_agg(id ORDER BY {d} {direction})) AS id, 0 AS grp, 0::float8 AS d FROM items LIMIT 1",
    "SELECT 0 AS id, 0 AS grp, min({d}) AS d FROM items WHERE ({filter})",
    "SELECT id, 0 AS grp, 0::float8 AS d FROM unnest(ARRAY(SELECT id FROM items ORDER BY {d} {direction})) id",
    "SELECT s.* FROM (VALUES (NULL::int), (0)) n (n), LATERAL (" + SORTED + " LIMIT n) s",
    # coalesce() keeps the queries around from dropping the unmatched rows, which would make an inner join.
    "SELECT coalesce(i.id, 0) AS id, p.id AS grp, {pair} AS d FROM probes p LEFT JOIN items i ON {near}",
    (
        "SELECT coalesce(s.id, 0) AS id, p.id AS grp, d FROM probes p"
        " LEFT JOIN LATERAL (SELECT id, {pair} AS d FROM items i WHERE {near} OFFSET 0) s ON true"
    ),
]
WITHIN = [
    ROWS + " AND {within}",
    ROWS + " AND {within} ORDER BY d {direction}",
    ROWS + " AND {within} ORDER BY d {direction} LIMIT {null}",
    ROWS + " AND {within} LIMIT 100000",
    JOINED + " AND {within}",
    "SELECT i.id, p.id AS grp, {pair} AS d FROM probes p JOIN items i ON {near}",
    "SELECT i.id, p.id AS grp, {pair} AS d FROM probes p JOIN items i ON {near} AND i.grp > p.id WHERE i.grp < 5",
    "SELECT i.id, p.id AS grp, {pair} AS d FROM items p JOIN items i ON {near} AND i.id > p.id WHERE p.id < 4",
    (
        "SELECT i.id, g.grp, {pair} AS d FROM groups g LEFT JOIN probes p ON p.id = g.grp, items i"
        " WHERE {near} AND g.grp < 6"
    ),
    "SELECT id, 0 AS grp, 0::float8 AS d FROM probes p WHERE EXISTS (SELECT FROM items i WHERE {near})",
    "SELECT s.* FROM probes p, LATERAL (SELECT id, grp, {pair} AS d FROM items i WHERE {near} OFFSET 0) s",
]
NEAREST = [
    SORTED + " {limit}",
    SORTED + ", id {limit}",
    SORTED + " {limit} FOR UPDATE",
    ROWS + " AND {within} ORDER BY d {direction} {limit}",
    JOINED + " ORDER BY d {direction} {limit}",
    JOINED + " AND region = 1 ORDER BY d {direction} {limit}",
    *(joined + " ORDER BY d {direction} {limit}" for joined in OUTER_JOINED),
    JOINED + " AND (id / 24 + region) % 2 < 1 ORDER BY d {direction} {limit}",
    JOINED + " AND (id / 24 + region) % 8 < 1 ORDER BY d {direction} {limit}",
    JOINED + " AND (id + region) % 40 < 1 ORDER BY d {direction}, id {limit}",
    ROWS + " AND EXISTS (SELECT FROM groups g WHERE g.grp > id % 400) ORDER BY d {direction} {limit}",
    "SELECT * FROM (" + SORTED + ") s {limit}",
    "SELECT * FROM (" + ROWS + " UNION ALL " + ROWS + ") s ORDER BY d {direction} {limit}",
    "WITH s AS MATERIALIZED (" + SORTED + " {limit}) SELECT * FROM s",
    "SELECT id, grp, {d} AS d " + WINDOW + " ORDER BY row_number() OVER w {limit}",
    "SELECT id, grp, {d} AS d " + WINDOW + " ORDER BY dense_rank() OVER w, id {limit}",
    "SELECT DISTINCT id, grp, {d} AS d FROM items WHERE ({filter}) ORDER BY d {direction} {limit}",
    (
        "SELECT s.* FROM (SELECT * FROM probes WHERE id = 2) p LEFT JOIN LATERAL"
        " (SELECT id, grp, {pair} AS d FROM items i WHERE ({filter}) ORDER BY d {direction} {limit}) s ON true"
    ),
]

# Queries around a query @. With fewer rows of @, these have fewer rows.
ITEMS = "SELECT id, grp, 0::float8 AS d FROM items o"
MONOTONE = [
    "SELECT * FROM (@) s OFFSET 0",
    "SELECT DISTINCT * FROM (@) s",
    "WITH w AS MATERIALIZED (@) SELECT * FROM w",
    "WITH w AS (@), x AS MATERIALIZED (SELECT * FROM w) SELECT * FROM x UNION ALL SELECT * FROM w",
    "SELECT id, grp, d FROM (@) s LEFT JOIN groups USING (grp)",
    "SELECT id, grp, d FROM (SELECT grp FROM groups LIMIT 99) g JOIN (@) s USING (grp)",
    "(SELECT -1 AS id, 0 AS grp, 0::float8 AS d) UNION ALL (@)",
    "(@) EXCEPT SELECT 1, 1, 1",
    ITEMS + " WHERE id IN (SELECT id FROM (@) s)",
    "SELECT grp AS id, grp, 0::float8 AS d FROM groups WHERE grp = 2 OR grp IN (SELECT grp FROM (@) s)",
]
# These have other values.
DERIVED = [
    "SELECT * FROM (SELECT * FROM (@) s ORDER BY id, grp, d) s LIMIT 20",
    "SELECT count(*)::int AS id, grp, max(d) AS d FROM (@) s GROUP BY grp",
    "SELECT DISTINCT ON (grp) * FROM (@) s ORDER BY grp, d, id",
    "SELECT (rank() OVER (ORDER BY id))::int AS id, grp, d FROM (@) s",
    "SELECT * FROM (@) s ORDER BY id DESC, grp, d LIMIT 20",
    "SELECT (SELECT count(*)::int FROM (@) s) AS id, 0 AS grp, 0::float8 AS d",
]
# These have rows too many. NOT IN is quadratic where it is not hashed, so it tests few rows.
FEW = ITEMS + " WHERE id < 200 AND "
NEGATING = [
    FEW + "id NOT IN (SELECT id FROM (@) s WHERE id IS NOT NULL)",
    FEW + "(id IN (SELECT id FROM (@) s)) IS NOT TRUE",
    FEW + "CASE WHEN id IN (SELECT id FROM (@) s) THEN false ELSE true END",
    FEW + "id <> ALL (ARRAY(SELECT id FROM (@) s))",
    FEW + "NOT EXISTS (SELECT FROM (@) s WHERE s.id = o.id)",
    "WITH w AS MATERIALIZED (@) " + FEW + "id NOT IN (SELECT id FROM w)",
    "WITH w AS MATERIALIZED (@) SELECT o.id, o.grp, d FROM w RIGHT JOIN items o USING (id) WHERE o.id < 200",
    ITEMS + " WHERE id > (SELECT count(*) FROM (@) s)",
    ITEMS + ", (SELECT count(*) AS n FROM (@) s) c WHERE id > n",
    ITEMS + " EXCEPT SELECT id, grp, 0 FROM (@) s",
    "SELECT o.id, o.grp, d FROM items o LEFT JOIN (@) s USING (id) WHERE o.id < 200",
    "SELECT coalesce(id, 0) AS id, grp, d FROM groups FULL JOIN (@) s USING (grp)",
    "SELECT 0 AS id, grp, 0::float8 AS d FROM (@) s GROUP BY grp HAVING count(*) % 2 = 0",
]
WRITES = [
    "DELETE FROM items o USING (@) s WHERE s.id = o.id RETURNING o.id, o.grp, 0::float8",
    "UPDATE items o SET body = '' FROM (@) s WHERE s.id = o.id AND o.id % 9 = 0 RETURNING o.id, o.grp, 0::float8",
]
DIRECT_WRITES = [
    "DELETE FROM items WHERE {within} RETURNING id, grp, {d}",
    "DELETE FROM items p USING items i WHERE p.id < 9 AND i.id > p.id AND {near} RETURNING p.id, p.grp, 0::float8",
]

# A form of a distance, and whether nearer rows have greater values.
FORMS = [("({})", False), ("(1 - ({}))", True), ("(2 * ({}) + 1)", False), ("(({}) * -1)", True)]
PARAMETERS = [":query", ":again", ":bound", ":k", ":null"]


def spelled(choices: Choices, name: str, tables: Tables, column: str, query: str) -> str:
    operator = tables.operator
    ways = [f"{column} {operator} {query}", f"{query} {operator} {column}", f"{tables.function}({column}, {query})"]
    return choices.pick(name, ways, plain=0.5)


def parts_of(choices: Choices, tables: Tables) -> dict[str, str]:
    """What the templates are filled with."""
    form, descending = choices.pick("form", FORMS, plain=0.5)
    bounded, greater = choices.pick("form of the bound", FORMS, plain=0.5)
    query = choices.pick("query", [":query", "(SELECT :query)"], plain=0.5)
    again = choices.pick("query of the bound", [query, ":again", f":again::{tables.type}({tables.dims})", "sample(7)"])
    comparison = f" {'>' if greater else '<'}{choices.pick('or equal', ['', '='])} {bounded.format(':bound')}"
    pair = spelled(choices, "spelling of pairs", tables, "i.v", "p.v")
    nulls = choices.pick("order of nulls", ["", " NULLS LAST", " NULLS FIRST"], plain=0.5)
    return {
        "d": form.format(spelled(choices, "spelling", tables, "v", query)),
        "pair": form.format(pair),
        "direction": ("DESC" if descending else "ASC") + nulls,
        "within": bounded.format(spelled(choices, "spelling of the bound", tables, "v", again)) + comparison,
        "near": bounded.format(pair) + comparison,
        "filter": choices.pick("filter", FILTERS, plain=0.3),
        "limit": choices.pick("limit", ["LIMIT :k", "LIMIT :k OFFSET 3", "LIMIT (SELECT :k)"], plain=0.5),
        "k": ":k",
        "null": ":null",
    }


def nested(choices: Choices, query: Query) -> Query:
    """Puts up to three queries around one."""
    for level in range(choices.pick("depth", range(4))):
        kind = choices.pick(f"kind of level {level}", [MONOTONE, NEGATING, DERIVED])
        sql = choices.pick(f"level {level}", kind).replace("@", query.sql)
        may_miss = query.promise is Promise.SUBSET
        if may_miss and kind is DERIVED:  # which promises nothing by itself
            sql = choices.pick(f"above level {level}", NEGATING).replace("@", sql)
        query = Query(sql, Promise.SUBSET if may_miss and kind is MONOTONE else Promise.EQUAL)
    if write := choices.pick("write", ["", *WRITES], plain=0.85):
        promise = Promise.SUBSET if query.promise is Promise.SUBSET else Promise.EQUAL
        return Query(write.replace("@", query.sql), promise)
    return query


def random_query(choices: Choices, tables: Tables, parts: dict[str, str]) -> Query:
    families = [
        (ALL_IN_ORDER, Promise.ORDERED),
        (ALL_ROWS + DIRECT_WRITES, Promise.EQUAL),
        *[(WITHIN, Promise.SUBSET), (NEAREST, Promise.NEAREST)] * 2,
        *[(NEAREST, Promise.NEAREST)] * (4 if tables.graph else 0),  # only these can use a copy
    ]
    templates, promise = choices.pick("family", families)
    template = choices.pick("template", templates)
    query = Query(template.format(**parts), promise)
    if promise is Promise.NEAREST:
        return replace(query, unlimited=template.format(**parts | {"limit": ""}), may_be_short="{within}" in template)
    # A query around may leave a window function unused. What remains then asks for the nearest rows.
    needs_window = template.endswith("ORDER BY d {direction}, id LIMIT {k}")
    return query if needs_window or template in DIRECT_WRITES or "FOR UPDATE" in template else nested(choices, query)


def arguments_of(choices: Choices, tables: Tables, value_of: Callable[[str], object]) -> list[str]:
    """Values of PARAMETERS. The bound is the distance of a row, so that there are rows right on it."""
    query = choices.pick("point", [HOLE, *(f"sample({n})" for n in (5, 0, "NULL", *range(90010, 90030)))], plain=0.25)
    place = int(tables.rows * choices.pick("share within", [0.002, 0.01, 0.03, 0.1, 0.6]))
    bound = value_of(f"SELECT (SELECT v {tables.operator} {query} FROM items ORDER BY 1 OFFSET {place} LIMIT 1)")
    count = choices.pick("k", [10, 1, 3, 40, 150, 1200])
    return [query, query, "NULL::float8" if bound is None else f"'{bound}'::float8", str(count), "NULL::int"]


def with_values(sql: str, values: list[str]) -> str:
    for parameter, value in zip(PARAMETERS, values, strict=True):
        sql = sql.replace(parameter, value)
    return sql


def steps_of(choices: Choices, tables: Tables, template: str, arguments: list[str]) -> list[str]:
    """The ways in which an application runs a query."""
    sql = with_values(template, arguments)
    types = f"{tables.type}, {tables.type}, float8, int, int"
    generic = [
        "SET LOCAL plan_cache_mode = force_generic_plan",
        f"PREPARE p({types}) AS {with_values(template, ['$1', '$2', '$3', '$4', '$5'])}",
        f"EXECUTE p({', '.join(arguments)})",
    ]
    cursor = [f"DECLARE c NO SCROLL CURSOR FOR {sql}", "FETCH ALL FROM c"]
    loops = [
        [
            (
                f"CREATE FUNCTION f() RETURNS SETOF record LANGUAGE plpgsql AS $$ DECLARE r record; {head}"
                " LOOP RETURN NEXT r; END LOOP; END $$"
            ),
            "SELECT * FROM f() AS (id int, grp int, d float8)",
        ]
        for head in (f"BEGIN FOR r IN {sql}", f"c CURSOR FOR {sql}; BEGIN FOR r IN c")
    ]
    reading = [] if "RETURNING" in sql else [cursor, *loops]
    return choices.pick("way", [[sql], generic, generic, *reading], plain=0.3)


def random_policy(choices: Choices) -> list[str]:
    """Steps that hide rows from the rest of a transaction, or none."""
    if not (policy := choices.pick("policy", ["", *KEY_LISTS], plain=0.8)):
        return []
    return [
        "ALTER TABLE items ENABLE ROW LEVEL SECURITY",
        f"CREATE POLICY listed ON items USING ({policy})",
        "GRANT ALL ON items TO pg_read_all_data",
        "DO $$ BEGIN EXECUTE format('GRANT CREATE ON SCHEMA %I TO pg_read_all_data', current_schema); END $$",
        "SET LOCAL ROLE pg_read_all_data",
    ]


def random_statement(choices: Choices, tables: Tables, value_of: Callable[[str], object]) -> Statement:
    """`value_of` runs a query that has one value."""
    parts = parts_of(choices, tables)
    query = random_query(choices, tables, parts)
    arguments = arguments_of(choices, tables, value_of)
    steps = steps_of(choices, tables, query.sql, arguments)
    query = replace(query, sql=with_values(query.sql, arguments), unlimited=with_values(query.unlimited, arguments))
    return Statement(query, steps)
