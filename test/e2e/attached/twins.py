# twins.py: an attached table answers as an ordinary collection with the same points does.

import json
import math
import os
import random
from collections import Counter

import pytest
import tap
from tables import EUCLID, Api, attach, equal
from tap import same

UUIDS = [f"a0000000-0000-0000-0000-00000000000{i}" for i in range(3)]
WORDS = ["a", "B", "", "it's \\ a", "red fox"]
INTEGERS = [0, 1, -1, 5, 32767, 2**31, 2**53, 2**53 + 1, 2**63 - 1, -(2**63)]
FRACTIONS = [0.1, 0.0, -0.5, 1.0, 5.0, 4.5, 1e-40, 1e30, 2.0**53]
TIMES = ["2024-05-17", "2024-05-17T12:30:00.5Z", "2024-05-17T14:30:00.500001+02:00", "0001-01-01", "9999-12-31"]
ODD_NUMBERS, ODD_TIMES = [*FRACTIONS, "NaN", "Infinity", "-Infinity"], [*TIMES, "infinity", "0044-03-15 BC"]
OBJECTS = [{"k": "a", "n": 5, "s": "red fox"}, {"k": ["B", None], "n": 4.5, "word": "a"}, {"o": [{"k": "a"}, {}]}, {}]
DOCUMENTS = [json.dumps(value) for value in [*OBJECTS, [{"k": "a"}], "a", None]]
COLUMNS = {
    "word text": WORDS,
    "short varchar(20)": WORDS,
    "folded text COLLATE folding": ["a", "A", "b"],
    "mood mood": ["a", "B"],
    "small smallint": INTEGERS[:5],
    "large amount": INTEGERS,
    "single real": ODD_NUMBERS,
    "double float8": ODD_NUMBERS,
    "price numeric": [*ODD_NUMBERS, "0.1000000000000000000001"],
    "flag boolean": [True, False],
    "other uuid": UUIDS,
    "at timestamptz": ODD_TIMES,
    "local timestamp": ODD_TIMES,
    "day date": ODD_TIMES,
    "tags varchar[]": ["{}", "{a,B}", "{NULL,a}", "{{a},{B}}"],
    "sizes int[]": ["{}", "{1,5}", "{NULL}", "{{1},{0}}"],
    "doc jsonb": DOCUMENTS,
    "rest jsonb": DOCUMENTS,
}
PATHS = [column.split()[0] for column in COLUMNS]
PATHS += ["k", "n", "s", "o[].k", "doc.k", "doc.n", "doc.s", "doc[].k", "tags[0]", '"word"', "raw"]
TABLE = f"""
    CREATE TYPE mood AS ENUM ('a', 'B'); CREATE DOMAIN amount AS bigint;
    CREATE COLLATION folding (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
    CREATE TABLE mixed (id int UNIQUE, {", ".join(COLUMNS)}, v vector(2), raw bytea);
    CREATE INDEX ON mixed USING gin (doc payload_keyword_ops (path = 'k'));
    CREATE INDEX ON mixed USING gin (rest payload_integer_ops (path = 'n'));
    CREATE INDEX ON mixed USING gin (rest payload_text_ops (path = 's', parameters = '{{"tokenizer": "prefix"}}'))"""


def twin_of(api):
    twin, info = Api(api.node, f"{api.name} twin"), api.info()
    twin("", {key: value for key, value in info["config"]["params"].items() if "vectors" in key}, "PUT")
    for path, index in info["payload_schema"].items():
        twin("/index?wait=true", {"field_name": path, "field_schema": index.get("params", index["data_type"])}, "PUT")
    twin.upsert(*api("/points/scroll", {"limit": 1000, "with_vector": True})["points"])
    return twin


def field_tests(draw):
    def bounds(values):
        return {end: draw.choice(values) for end in draw.sample(["gt", "gte", "lt", "lte"], draw.randint(1, 2))}

    kinds = (WORDS, INTEGERS, [*UUIDS, UUIDS[0].upper()])
    return [
        *({"match": {"value": draw.choice(values)}} for values in (*kinds, [True, False])),
        *({"match": {how: draw.sample(values, draw.randint(0, 3))}} for values in kinds for how in ("any", "except")),
        {"match": {draw.choice(["text", "text_any", "phrase"]): draw.choice([*WORDS, "fo"])}},
        *({"range": bounds(values)} for values in (INTEGERS, FRACTIONS, [*FRACTIONS, 2**64 - 1, 1.7e308], TIMES)),
        {"values_count": bounds([0, 1, 2])},
        {draw.choice(["is_empty", "is_null"]): draw.random() < 0.5},
    ]


def filters(draw):
    conditions = [{"key": path} | test for path in PATHS for test in field_tests(draw)]
    conditions += [{test: {"key": path}} for path in PATHS for test in ("is_empty", "is_null")]
    conditions += [{"nested": {"key": path, "filter": {"must_not": equal("k", "B")}}} for path in ("o", "doc.o", "doc")]
    conditions += [{"has_id": [1, 2**40, 2**64 - 1, UUIDS[0]]}, {"has_vector": ""}, {"slice": {"index": 1, "total": 3}}]
    for condition in conditions:
        yield {draw.choice(["must", "must_not"]): [condition]}
    for _ in range(40):
        yield {"must_not": [{"should": draw.sample(conditions, 4)}]}
        yield {"min_should": {"conditions": draw.sample(conditions, 12), "min_count": 2}}


def check_long_lists(api, draw, conditions):
    """A long list gives what follows from its single conditions. It repeats a few, or all points would pass."""

    def passing(where):
        return set(api.ids(filter=where, with_payload=False))

    singles = [(condition, passing({"must": [condition]})) for condition in conditions]
    drawn = draw.choices(singles, k=draw.choices([12, 60, 300], [3, 6, 1])[0])
    listed, hits = [condition for condition, _ in drawn], Counter(i for _, ids in drawn for i in ids)
    some, none, least = set(hits), passing({}) - set(hits), draw.randint(2, len(listed) // 2)
    forms = [
        ({"should": listed}, some),
        ({"should": [{draw.choice(["must", "should"]): [one]} for one in listed]}, some),
        ({"must_not": listed}, none),
        ({"must": [{"must_not": [one]} for one in listed]}, none),
        ({"must_not": [{"must_not": listed}]}, some),
        ({"min_should": {"conditions": listed, "min_count": 1}}, some),
        ({"min_should": {"conditions": listed, "min_count": least}}, {i for i in hits if hits[i] >= least}),
    ]
    for where, wanted in draw.sample(forms, 3):
        same(passing(where), wanted, where)
        by_sql = where | {"must": [*where.get("must", []), {"has_id": list(range(80))}]}  # no direct read of indexes
        same(passing(by_sql), wanted, by_sql)


def kindred_conditions(draw):
    for path in PATHS:
        tests = [{"key": path} | test for _ in range(2) for test in field_tests(draw)]
        yield draw.sample([test for test in tests if test.get("match", {}).keys() & {"value", "any"}], 8)
        yield draw.sample([test for test in tests if "range" in test], 2) + draw.sample(tests, 1)
    inner = [equal("k", "a"), equal("k", "B"), equal("n", 5), {"should": [equal("k", word) for word in WORDS]}]
    for path in ("o", "doc.o", "doc"):
        yield [{"nested": {"key": path, "filter": one}} for one in inner]
    yield [{"has_id": draw.sample(range(99), 3)} for _ in range(5)]
    yield [{"must": [equal("word", word), equal("k", "a")]} for word in WORDS]


def test_filters_orders_and_facets_give_the_points_of_a_collection(node, sql):
    draw = random.Random(os.environ.get("SEED", "1"))
    if not sql.has_icu():
        pytest.skip("this PostgreSQL has no ICU")
    sql(TABLE)
    with sql.connection.cursor().copy("COPY mixed FROM STDIN") as copy:
        for i in [None, *range(-3, 80)]:
            values = [draw.choice([*choices, None]) for choices in COLUMNS.values()]
            copy.write_row([i, *values, f"[{i},1]" if i and i % 7 else None, "x"])
    api = attach(node, sql, "mixed", f"id_column => 'id', payload_column => 'rest', {EUCLID}")
    twin, schema = twin_of(api), api.info()["payload_schema"]
    same((api.ids(), api.count(), schema), (list(range(80)), 80, twin.info()["payload_schema"]))
    same(set(schema), {*PATHS[: len(COLUMNS) - 2], "doc.k", "n", "s"})
    same(api.grpc().scroll("mixed", limit=100), twin.grpc().scroll(twin.name, limit=100))
    assert not {"raw", "id", "v", "rest"} & set(api.point(1)["payload"])
    requests = [("scroll", {"offset": start}) for start in (5, 2**40, 2**64 - 1, UUIDS[0])]
    for _ in range(20 if tap.in_long_run("more filters") else 1):
        requests += [("scroll", {"filter": one, "limit": 100, "with_payload": False}) for one in filters(draw)]
    for path, index in schema.items():
        if index["data_type"] in ("keyword", "integer", "bool", "uuid"):
            same(api("/facet", {"key": path}), twin("/facet", {"key": path}), path)
        if start := {"integer": 1, "float": 4.5, "datetime": TIMES[1]}.get(index["data_type"]):
            orders = ({"direction": "desc"}, {"start_from": start})
            requests += [("scroll", {"order_by": {"key": path} | order}) for order in orders]
    for route, request in requests:
        same(api(f"/points/{route}", request), twin(f"/points/{route}", request), request)
    same([point["id"] for point in api("/points/query", {"query": [-9, 1], "limit": 2})["points"]], [1, 2])


def test_long_lists_give_the_points_of_their_single_conditions(node, sql):
    draw = random.Random(os.environ.get("SEED", "1"))
    if not sql.has_icu():
        pytest.skip("this PostgreSQL has no ICU")
    for conditions in kindred_conditions(draw):
        for name in ("mixed", "mixed twin"):
            check_long_lists(Api(node, name), draw, conditions)
    twin = Api(node, "mixed twin")
    for key, values in (("word", WORDS[:3]), ("large", INTEGERS[3:]), ("other", [UUIDS[0].upper(), UUIDS[1], "a"])):
        lists = ({"key": key, "match": {"any": sorted(values * times)}} for times in (1, 700))
        same(*(twin.ids(filter={"should": [one, {"has_id": []}]}) for one in lists), key)


def is_close(one, other):
    if isinstance(one, dict):
        return one.keys() == other.keys() and all(is_close(one[key], other[key]) for key in one if key != "version")
    if isinstance(one, list):
        return len(one) == len(other) and all(map(is_close, one, other))
    return math.isclose(one, other, abs_tol=1e-4) if isinstance(one, float) else one == other


def test_queries_of_each_kind_of_vector_do_too(node, sql):
    sql("""SELECT setseed(0.5);
        CREATE TABLE kinds (id uuid PRIMARY KEY, n int, v vector(3), h halfvec(3), m multivec(3), s sparsevec(9));
        INSERT INTO kinds SELECT md5(i::text)::uuid, i % 4, x, x, ARRAY[x, x[2:] || x[1]], (x || x || x)::vector
        FROM generate_series(1, 60) i, LATERAL (SELECT ARRAY[random(), random(), random() * i / 30] AS x) made;
        CREATE INDEX ON kinds USING hnsw (v vector_cosine_ops); CREATE INDEX ON kinds USING inverted (s sparsevec_ip_ops)""")
    api = attach(node, sql, "kinds", """distances => '{"h": "Manhattan", "m": "Cosine"}'""")
    twin, (a, b, c, *_) = twin_of(api), api.ids()
    examples, first = {"positive": [a, b], "negative": [c]}, {"query": a, "using": "v"}
    queries = [
        a,
        {"recommend": examples},
        {"recommend": examples | {"strategy": "best_score"}},
        {"nearest": a, "mmr": {}},
    ]
    queries += [{"discover": {"target": a, "context": [{"positive": b, "negative": c}]}}]
    requests = [
        ("query", {"query": query, "using": name, "with_payload": True}) for query in queries for name in "vhms"
    ]
    requests += [
        ("query", first | {"params": {"exact": True}, "offset": 3, "filter": equal("n", 1), "score_threshold": 0.7}),
        ("query", {"prefetch": [first, {"query": b, "using": "s"}], "query": {"fusion": "rrf"}}),
        ("query", {"prefetch": first, "query": {"formula": {"sum": ["$score", "n", *equal("n", 2)["must"]]}}}),
        ("query/groups", first | {"group_by": "n"}),
        ("query/groups", {"prefetch": first | {"limit": 1}, "query": {"fusion": "rrf"}, "group_by": "n"}),
        ("search/matrix/pairs", {"using": "v", "sample": 100}),
        *(("scroll", {"offset": start}) for start in (7, b)),
    ]
    for route, request in requests:
        found, wanted = (side(f"/points/{route}", request) for side in (api, twin))
        assert is_close(found, wanted), f"{request}: {found} against {wanted}"
    vectors = {"v": [3, 4, 0], "h": [1, 2, 3], "m": [[1, 2, 3]], "s": {"indices": [8], "values": [2]}}
    api.upsert({"id": a, "vector": vectors})
    same(api.point(a)["vector"], vectors)
    api.refuses(400, "9 dimensions", "POST", "/points/query", {"query": {"indices": [9], "values": [1]}, "using": "s"})
    assert api("/memory", method="GET")["total"]["disk_bytes"] > 0


def test_the_columns_own_indexes_serve_them(node, sql):
    sql("""CREATE TABLE large AS SELECT i AS id, 'b' || i AS brand, i::numeric AS price, ARRAY['t' || i] AS tags,
            '2000-01-01'::date + i AS day, jsonb_build_object('k', i) AS doc, ARRAY[i % 71, i % 73]::vector(2) AS v
        FROM generate_series(1, 5000) i; ALTER TABLE large ADD PRIMARY KEY (id);
        CREATE INDEX ON large (brand); CREATE INDEX ON large (price); CREATE INDEX ON large (day);
        CREATE INDEX ON large USING gin (tags); CREATE INDEX ON large USING gin (doc payload_integer_ops (path = 'k'));
        CREATE INDEX ON large USING hnsw (v vector_l2_ops); ANALYZE large""")
    api = attach(node, sql, "large", "")
    for index, condition in {
        "v_idx": {},
        "pkey": {"has_id": [5]},
        "brand_idx": equal("brand", "b5"),
        "tags_idx": equal("tags", "t5"),
        "doc_idx": equal("doc.k", 5),
        "price_idx": {"key": "price", "range": {"gt": 4.5, "lt": 9}},
        "day_idx": {"key": "day", "range": {"gt": "2001-01-01", "lt": "2001-01-05"}},
    }.items():
        plan = json.dumps(api("/inspect/query", {"query": [5, 5], "filter": {"must": [condition]}}))
        assert f"large_{index}" in plan and "Vector Search" in plan, plan
    assert "large_price_idx" in json.dumps(api("/inspect/query", {"query": {"order_by": "price"}}))
    (replica,) = api("/inspect/indexes?full=true", method="GET")["replicas"]
    same([index["state"] for index in replica["indexes"]], ["ready"] * 6)
    api.refuses(403, "pg_read_all_stats", "POST", "/inspect/recall", {})
    sql("GRANT pg_read_all_stats TO qdrant_api")
    assert api("/inspect/recall", {"sample": 5})["recall"][-1]["recall"] > 0.5
