# values.py: a write stores a value whole, or is refused.

import json

from api_writes import PUT, point
from tables import EUCLID, attach, equal
from tap import same

SET = ("POST", "/points/payload?wait=true")
LONG, EAST, UTC = "1.123456789012345678", "2020-01-01T10:00:00+05:00", "2020-01-01T05:00:00"
# By type: pairs of a value and what is read back, and then values that are refused.
TYPES = {
    "timestamp": ([(EAST, UTC), (UTC + ".000000000Z", UTC), ("infinity", "infinity")], [UTC + ".0000001"]),
    "timestamp[]": ([([EAST, None], [UTC, None])], [[UTC + ".0000001"]]),
    "timestamptz(0)": ([(EAST, UTC + "+00:00")], [UTC + ".5"]),
    "date": ([("2019-12-31T23:00:00-01:00", "2020-01-01")], [UTC]),
    "time": ([("10:00", "10:00:00")], ["10:00+05", "2020-01-01 10:00"]),
    "interval day": ([("P2D", "2 days")], ["2 days 1 hour"]),
    "tsrange": ([(f"[{UTC},)", '["2020-01-01 05:00:00",)')], [f"[{EAST},)"]),
    "daterange": ([("[2020-01-01,2020-01-01]", "[2020-01-01,2020-01-02)")], [f"[{UTC},)"]),
    "numeric(5, 2)": ([(1.5, 1.5), ("2.25", 2.25), ("nan", "NaN")], [1.005, "1.005"]),
    "cents": ([(1, 1)], [0.001]),
    "cents[]": ([([1], [1])], [[0.001]]),
    "money": ([(1.5, "$1.50")], [1.005]),
    "real": ([(0.1, 0.1), (0.10000000149011612, 0.1), ("0.1", 0.1)], [0.123456789, 2**24 + 1]),
    "float8": ([(x, x) for x in (1 / 3, 1e23, 2.0**70, 5e-324)], [2**53 + 1, LONG]),
    "text": ([("a\0 %s", "a\0 %s")], [["a", "b"], {"a": 1}, 5, True]),
    "varchar(2)": ([("a ", "a ")], ["a  "]),
    "char(2)": ([("a", "a ")], [5]),
    "name": ([("a", "a")], ["a" * 64]),
    "text[]": ([([["a"]], [["a"]]), ("{a}", ["a"])], [["a", ["b"]], [1]]),
    "char(2)[]": ([(["a", None], ["a ", None])], [[1]]),
    "pair": ([({"a": 1}, {"a": 1, "b": None})], [{"c": 1}, {"b": [1]}]),
}


def test_values_are_converted_without_loss(node, sql):
    sql(f"""CREATE DOMAIN cents AS numeric(9, 2); CREATE TYPE pair AS (a int, b text);
        CREATE TABLE typed (id int PRIMARY KEY, v vector(2), {", ".join(f'"{kind}" {kind}' for kind in TYPES)})""")
    api = attach(node, sql, "typed")
    for kind, (accepted, refused) in TYPES.items():
        for given, read in [(None, None), *accepted]:
            api.upsert(point(1, **{kind: given}))
            same(api.point(1)["payload"][kind], read, kind)
        for given in refused:
            naming = f"Wrong input: Column `{kind}` of type"
            api.refuses(400, naming, *PUT, {"points": [point(2), point(3, **{kind: given})]})
            api.refuses(400, naming, *SET, {"points": [1], "payload": {kind: given}})
    api.refuses(400, 'change {"a": 1} to', *SET, {"points": [1], "payload": {"a": 1}, "key": "text"})
    api("/points/payload", {"points": [1], "payload": {"timestamp": EAST}})
    same((api.ids(), api.ids(filter={"must": {"key": "timestamp", "range": {"gte": EAST, "lte": EAST}}})), ([1], [1]))


def test_values_keep_the_digits_that_a_double_lacks(node, sql):
    sql("CREATE TABLE exact (id int PRIMARY KEY, n numeric, ns numeric[], doc json, rest jsonb, v vector(2))")
    api = attach(node, sql, "exact", f"payload_column => 'rest', {EUCLID}")
    for column, value in [
        *(("n", number) for number in (LONG, "0.1000000000000000000001", 10**30 + 1, 123456789 * 10**12)),
        ("ns", f"{{1,{LONG}}}"),
        *((name, f'{{"a": [{number}]}}') for name in ("doc", "rest") for number in (LONG, "1e400", "1e-400")),
    ]:
        sql(f"DELETE FROM exact; INSERT INTO exact (id, {column}, v) VALUES (1, '{value}', '[1,2]')")
        read, naming = api.point(1), f"`{column}` of point 1 holds a number"
        api.refuses(400, naming, *PUT, {"points": [read]})
        api.refuses(400, naming, *SET, {"points": [1], "payload": read["payload"]})
        api("/points/payload", {"points": [1], "payload": {"other": float(LONG)}})
        api.upsert(point(1, n=2, ns=[2], doc=2, a=2))
    for given in (2**63 - 1, 2**63 - 2, 1 / 3, 1 / 3, LONG, LONG + "9"):
        api.upsert(point(1, n=given))
        same(sql.one("SELECT n::text FROM exact"), str(given))
    upsert = {"points": [{"id": 2, "payload": {'"}': {}, "n": "N"}, "vector": [0, "V"]}]}
    for route, request in [(PUT, upsert), (("POST", "/points/batch"), {"operations": [{"upsert": upsert}]})]:
        body = json.dumps(request).replace('"V"', LONG)
        for number in (LONG, "12345678901234567.89", "-1e-400"):
            api.refuses(400, number, *route, body.replace('"N"', number).encode())
        for number in ("0.10000000000000001", "-1.500000000000000000000E+2", "-0.0", str(2**64 - 1)):
            same(api.request(*route, body.replace('"N"', number).encode()).status, 200, number)


def test_values_that_are_no_payload_survive_in_a_json_column(node, sql):
    odd = {"k": "a\0", "s": "\\u0000 \\\0 😀"}
    sql("CREATE TABLE odd (id int PRIMARY KEY, n int, docs json[], rest json, v vector(2))")
    for number, value in enumerate([[1, 2], None, odd, {"k": "\ud800 \udc00"}]):
        sql("INSERT INTO odd VALUES (%s, 0, ARRAY[%s::json], %s)", number, *[json.dumps(value)] * 2)
    api = attach(node, sql, "odd", f"payload_column => 'rest', {EUCLID}")
    same((api.ids(), api.ids(filter=equal("k", "a\0"))), ([0, 1, 2, 3], [2]))
    same((api.point(2)["payload"], api.point(3)["payload"]["k"]), (odd | {"n": 0, "docs": [odd]}, "\ufffd \ufffd"))
    for number in (0, 2, 3):
        for below in ({}, {"key": "y"}):
            api.refuses(400, f"`rest` of point {number}", *SET, {"points": [number], "payload": {"x": 1}} | below)
    api.refuses(400, "holds a JSON array", *PUT, {"points": [point(0, x=1)]})
    api("/points/payload/delete", {"points": [0, 3], "keys": ["k"]})
    api("/points/payload/clear", {"points": [0]})
    api.upsert(point(0, n=1), point(1, x=1))
    same(sql("SELECT rest FROM odd ORDER BY id"), [([1, 2],), ({"x": 1},), (odd,), ({},)])
