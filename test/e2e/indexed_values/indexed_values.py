# indexed_values.py: where a field has an index, answers are about the values that the index holds.
#
# usage: indexed_values.py URL write|read|wait
#
# `write` stores the collections, and may be repeated. `read` checks them and prints TAP.
# `wait` returns when no index is being built. Another release may have done the writing.

import json
import sys
import urllib.error
import urllib.request

from tap import case, finish, same
from waiting import wait_until

UUID = "0a1b2c3d-0000-4000-8000-00000000abcd"
BIG = 2**57
NOON = "2024-05-17T12:00:00"
RESERVED_KEY, RESERVED_TEXT = '"k\ufdd0"', "a\ufdd0\ufdd1\ufdd2"
# For each field: its index, and its values in points 1 to 4.
FIELDS = {
    "n": ("integer", [[5, 5], 5.0, 5.5, 6]),
    "big": ("integer", [BIG + 1, BIG + 2, BIG + 3, None]),
    "k": ("keyword", ["b", 5, {}, [None]]),
    "u": ("uuid", [UUID, UUID.upper(), UUID.replace("-", ""), "n/a"]),
    "d": ("datetime", [NOON, NOON + ".0000005Z", "2024-05-17T12:30Z", 5]),
    "t": ({"type": "text", "tokenizer": "multilingual"}, ["see example.com", "an example", "other", 5]),
    "g": ("geo", [{"lon": 20, "lat": 0}, 1, 2, 3]),
    "x[].a": ("keyword", [[{"a": "u"}, {"a": []}], [{"a": []}], [{"a": "v"}], []]),
    RESERVED_KEY: ("keyword", [RESERVED_TEXT, "a", "\ufdd1", ""]),
}
POINTS = [
    {
        "id": i + 1,
        "payload": {path.strip('"').removesuffix("[].a"): values[i] for path, (_, values) in FIELDS.items()},
        "vector": [float(i), 1.0],
    }
    for i in range(4)
]
OF_POINTS = [{"has_id": [1]}, {"has_vector": ""}, {"slice": {"total": 1, "index": 0}}]
# A condition, and the points that pass with an index and without.
CONDITIONS = [
    ({"key": "n", "match": {"value": 5}}, [1, 2], [1]),
    ({"key": '"n"', "match": {"any": [5, 6]}}, [1, 2, 4], [1, 4]),
    ({"key": "n", "match": {"except": [5]}}, [4], [2, 3, 4]),
    ({"key": "n", "range": {"gte": 1}}, [1, 2, 4], [1, 2, 3, 4]),
    ({"key": "big", "range": {"gt": BIG + 1, "lt": BIG + 3}}, [2], [2]),
    ({"key": "big", "range": {"gt": float(BIG)}}, [1, 2, 3], []),
    ({"key": "k", "match": {"except": ["a"]}}, [1], [1, 2, 3]),
    ({"is_null": {"key": "k"}}, [4], [4]),
    ({"key": "u", "match": {"value": UUID.upper()}}, [1, 2, 3], [2]),
    ({"key": "u", "match": {"except": [UUID]}}, [], [2, 3, 4]),
    ({"key": "d", "range": {"gt": NOON}}, [3], [2, 3]),
    ({"key": "t", "match": {"text": "example"}}, [1, 2], [1, 2]),
    ({"key": "g", "geo_radius": {"center": {"lon": 20, "lat": 0}, "radius": -5}}, [], []),
    ({"key": "x[].a", "is_empty": True}, [2, 4], [1, 2, 4]),
    ({"key": RESERVED_KEY, "match": {"value": RESERVED_TEXT}}, [1], [1]),
    ({"nested": {"key": "x", "filter": {"must_not": OF_POINTS}}}, [1, 2, 3], [1, 2, 3]),
    ({"nested": {"key": "x", "filter": {"should": OF_POINTS}}}, [], []),
]
REFUSED = [
    {"key": "d", "range": {"gt": "2024-05-17T12:30Z"}},
    {"key": "g", "geo_radius": {"center": {"lon": 200, "lat": 0}, "radius": 5}},
    {"key": "g", "geo_polygon": {"exterior": {"points": []}}},
    {"key": "g", "geo_polygon": {"exterior": {"points": [{"lon": i, "lat": 0} for i in range(4)]}}},
]


def call(method, path, body=None):
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(
        f"{sys.argv[1]}/collections/{path}", data, {"content-type": "application/json"}, method=method
    )
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=120) as answer:
        return json.load(answer)["result"]


def scroll(collection, **body):
    return call("POST", f"{collection}/points/scroll", body)["points"]


def ids(points):
    return [point["id"] for point in points]


def write():
    if not call("GET", "plain/exists")["exists"]:
        for name in ("plain", "behind_alias"):
            call("PUT", name, {"vectors": {"size": 2, "distance": "Dot"}, "shard_number": 2})
        call(
            "POST",
            "aliases",
            {"actions": [{"create_alias": {"collection_name": "behind_alias", "alias_name": "indexed"}}]},
        )
        for path, (schema, _) in FIELDS.items():
            call("PUT", "indexed/index?wait=true", {"field_name": path, "field_schema": schema})
    for name in ("plain", "indexed"):
        call("PUT", f"{name}/points?wait=true", {"points": POINTS})


def wait():
    settled = wait_until(lambda: {call("GET", "indexed")["status"]} - {"yellow"}, "the indexes")
    same(settled, {"green"})


def check_points():
    same(scroll("indexed", with_vector=True), POINTS)
    same(ids(call("POST", "indexed/points/query", {"query": [1, 0]})["points"]), [4, 3, 2, 1])


def check_condition(condition, indexed, plain):
    for name, wanted in (("indexed", indexed), ("plain", plain)):
        same(ids(scroll(name, filter={"must": condition})), wanted, name)
        same(call("POST", f"{name}/points/count", {"filter": {"must": condition}})["count"], len(wanted), name)
        same(ids(scroll(name, filter={"must_not": condition})), sorted({1, 2, 3, 4} - set(wanted)), name)


def check_refusal(condition):
    try:
        scroll("plain", filter={"must": condition})
    except urllib.error.HTTPError as error:
        same(error.code, 400)
        assert json.load(error)["status"]["error"].startswith("Format error")
    else:
        raise AssertionError("accepted")


def check_order():
    same(ids(scroll("indexed", order_by="n")), [1, 2, 4])
    same(ids(scroll("indexed", order_by="d")), [1, 2, 3])


def check_facets():
    same(call("POST", "indexed/facet", {"key": "n"})["hits"], [{"value": 5, "count": 2}, {"value": 6, "count": 1}])
    same(call("POST", "indexed/facet", {"key": "u"})["hits"], [{"value": UUID, "count": 3}])


def check_counts():
    counts = {path: index["points"] for path, index in call("GET", "indexed")["payload_schema"].items()}
    same(counts, {"n": 3, "big": 3, "k": 1, "u": 3, "d": 3, "t": 3, "g": 1, "x[].a": 2, RESERVED_KEY: 4})


def read():
    case("points come back as they were written", check_points)
    for condition in CONDITIONS:
        case(json.dumps(condition[0]), check_condition, *condition)
    for condition in REFUSED:
        case(f"refuses {json.dumps(condition)}", check_refusal, condition)
    case("order_by gives a point once for each different value", check_order)
    case("facets count the indexed values", check_facets)
    case("an index counts the points with a value of its type", check_counts)
    finish()


{"write": write, "read": read, "wait": wait}[sys.argv[2]]()
