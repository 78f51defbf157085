# write_filters.py: filters on the id column, and writes whose filters name keys that the table does not serve.

import grpc
from qdrant_client import models
from tables import EUCLID, attach, equal
from tap import same

DELETE = "/points/delete?wait=true"
UUID = "a0000000-0000-0000-0000-000000000001"


def among(key, *values):
    return {"key": key, "match": {"any": values}}


def test_filters_see_the_id_column(node, sql):
    for kind, kept, other in [("int", 3, 4), ("uuid", UUID, UUID[:-1] + "2"), ("point_id", 3, UUID)]:
        sql(f"""CREATE TABLE by_{kind} (key {kind} PRIMARY KEY, v vector(2));
            INSERT INTO by_{kind} VALUES ('{kept}'), ('{other}')""")
        api = attach(node, sql, f"by_{kind}")
        same(api.ids(filter=equal('"key"', other)), [other])
        same(api.ids(filter={"must": {"key": "key", "range": {"lt": 4}}}), [] if kind == "uuid" else [3])
        api(DELETE, {"filter": {"must": {"is_empty": {"key": "key"}}}})
        api(DELETE, {"filter": {"must_not": among("key", kept)}})
        same((api.ids(), api.point(kept)["payload"]), ([kept], {}))


def test_a_member_wins_over_the_id_column_and_over_a_hidden_one(node, sql):
    sql("""CREATE TABLE loose (id int PRIMARY KEY, secret int, rest jsonb, v vector(2));
        INSERT INTO loose VALUES (1, 1, NULL), (2, 1, '{"id": "mine"}'), (3, 1, '{"k": 1}'), (4, 1, '{}')""")
    grants = "ALL (id, rest, v) ON loose TO qdrant_api; GRANT DELETE"
    api = attach(node, sql, "loose", f"payload_column => 'rest', {EUCLID}", grants)
    for key in ("secret", "rest.k", "v"):
        api.refuses(400, f"`{key}`", "POST", DELETE, {"filter": {"must_not": among(key, 1)}})
    api(DELETE, {"filter": {"must_not": [among("id", 1, 3), among("id", "mine"), among("new", 1)]}})
    same(api.ids(), [1, 2, 3])
    api("/points/payload", {"points": [3], "payload": {"secret": 1}})
    api(DELETE, {"filter": {"must_not": among("secret", 1)}})
    same(api.ids(), [3])


def test_an_unknown_key_may_narrow_a_write_but_not_widen_it(node, sql):
    sql("""CREATE TABLE fixed (id int PRIMARY KEY, n int, old int, v vector(2));
        INSERT INTO fixed SELECT i, i, i, '[1,2]' FROM generate_series(1, 3) i""")
    api, before = attach(node, sql, "fixed"), sql("TABLE fixed")
    sql("ALTER TABLE fixed RENAME old TO new")
    tests = [{"match": {"except": [1]}}, {"range": {"lt": 5}}]
    tests += [{"values_count": {end: n}} for end in ("lt", "lte", "gt", "gte") for n in (0, 1)]
    tests += [{test: value} for test in ("is_empty", "is_null") for value in (True, False)]
    conditions = [among("old", 1), among("n.old", 1), *({"key": "old"} | test for test in tests)]
    conditions += [{test: {"key": "old"}} for test in ("is_empty", "is_null")]
    conditions += [{"nested": {"key": "old", "filter": {"must_not": among("k", 1)}}}]
    conditions += [{"has_vector": "v"}]  # the sole vector is named ""
    wide, one = {"must_not": [among("old", 1)]}, among("n", 1)
    filters = [wide, {"must": among("old", 2)} | wide, {"must": one} | wide]
    for condition in conditions:
        both = {"min_should": {"conditions": [condition, {}], "min_count": 2}}
        filters += [{"should": condition}, {"must_not": condition}, {"must_not": {"must_not": condition}}]
        filters += [both, {"must_not": both}]
    for tried in filters:
        answer = api.request("POST", DELETE, {"filter": tried})
        same(answer.status, 400 if api.ids(filter=tried) else 200, tried)
        same(sql("TABLE fixed"), before, tried)

    points, by_filter = {"points": [{"id": 1, "vector": [9, 9]}], "update_filter": wide}, {"filter": wide}
    for name, operation in {
        "upsert": points,
        "update_vectors": points,
        "set_payload": by_filter | {"payload": {"n": 0}},
        "overwrite_payload": by_filter | {"payload": {}},
        "delete_payload": by_filter | {"keys": ["n"]},
        "clear_payload": by_filter,
        "delete_vectors": by_filter | {"vector": [""], "points": [1]},
    }.items():
        for earlier in ([], [{"delete": {"points": [2]}}]):
            api.refuses(400, "`old`", "POST", "/points/batch", {"operations": [*earlier, {name: operation}]})
    try:
        outcome = api.grpc().delete("fixed", models.Filter(**wide))
    except grpc.RpcError as error:
        outcome = error.code()
    same((outcome, sql("TABLE fixed")), (grpc.StatusCode.INVALID_ARGUMENT, before))
    api(DELETE, {"filter": {"must_not": {"has_vector": ""}}})
    api(DELETE, {"filter": {"should": [among("old", 2), one]}})
    same(api.ids(), [2, 3])
