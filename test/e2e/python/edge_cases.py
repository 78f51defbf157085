# edge_cases.py: unusual requests that must have the same outcome over REST and gRPC.
#
# SIDECAR_URL names the server. With SIDECAR_GRPC_PORT, the cases use gRPC.

import os
from concurrent.futures import ThreadPoolExecutor

import grpc
from clients import connect
from qdrant_client import models as m
from qdrant_client.common.client_exceptions import ResourceExhaustedResponse
from qdrant_client.grpc import SetPayloadPoints
from qdrant_client.http.exceptions import UnexpectedResponse
from tap import raises, same

client = connect(os.environ["SIDECAR_URL"], os.environ.get("SIDECAR_GRPC_PORT"))
IS_GRPC = "SIDECAR_GRPC_PORT" in os.environ
NAME = "edge_cases"
DOT = m.VectorParams(size=2, distance="Dot")


def create(payloads=(), vectors=DOT, **settings):
    client.delete_collection(NAME)
    client.create_collection(NAME, vectors, **settings)
    if payloads:
        client.upsert(NAME, [m.PointStruct(id=i, vector=[1, 1], payload=p) for i, p in enumerate(payloads)])


def store(*vectors):
    client.upsert(NAME, [m.PointStruct(id=i, vector=vector) for i, vector in enumerate(vectors)])


def strict(**limits):
    client.update_collection(NAME, strict_mode_config=m.StrictModeConfig(enabled=True, **limits))


def where(key, **match):
    return m.Filter(must=[m.FieldCondition(key=key, match=match)])


def matching(condition):
    return [point.id for point in client.scroll(NAME, condition, limit=100)[0]]


def payloads(**selection):
    return [point.payload for point in client.scroll(NAME, limit=100, **selection)[0]]


def scores(query, **options):
    return {point.id: round(point.score, 5) for point in client.query_points(NAME, query, **options).points}


def teardown_module():
    client.delete_collection(NAME)


def test_switching_an_alias_is_atomic():
    create()
    point_at = m.CreateAliasOperation(create_alias=m.CreateAlias(collection_name=NAME, alias_name="live"))
    remove = m.DeleteAliasOperation(delete_alias=m.DeleteAlias(alias_name="live"))
    point_away = m.CreateAliasOperation(create_alias=m.CreateAlias(collection_name="edge_other", alias_name="live"))
    client.create_collection("edge_other", DOT)
    client.update_collection_aliases([point_at])
    with ThreadPoolExecutor(1) as pool:
        switches = [pool.submit(client.update_collection_aliases, [remove, to]) for to in [point_away, point_at] * 20]
        while not switches[-1].done():
            same(client.count("live").count, 0)
    assert all(switch.result() for switch in switches)
    client.delete_collection("edge_other")


def test_an_overwrite_needs_a_valid_key():
    def overwrite(key):
        operation = m.SetPayload(payload={"new": 1}, points=[0], key=key)
        if not IS_GRPC:
            return client.batch_update_points(NAME, [m.OverwritePayloadOperation(overwrite_payload=operation)])
        selector = {"points": {"ids": [{"num": 0}]}}
        request = SetPayloadPoints(
            collection_name=NAME, key=key, points_selector=selector, payload={"new": {"integer_value": 1}}
        )
        return client.grpc_points.OverwritePayload(request)

    create([{"old": 1}])
    raises(400, "Invalid json path", overwrite, "a b")
    same(payloads(), [{"old": 1}])
    overwrite("a")
    same(payloads(), [{"new": 1}])


def test_the_last_of_equal_ids_counts():
    create([{"n": 0}])
    points = [m.PointStruct(id=i, vector=[1, 1], payload={"n": n}) for n in (1, 2) for i in (0, 1)]
    client.upsert(NAME, points, update_mode=m.UpdateMode.INSERT_ONLY)
    same(payloads(), [{"n": 0}, {"n": 2}])


def test_points_that_lack_a_vector():
    create(vectors={"a": DOT, "b": DOT})
    store({"a": [1, 1]}, {"a": [1, 2], "b": [1, 1]}, {"a": [2, 1]})
    client.delete_vectors(NAME, ["a", "a"], [1])
    same(scores(m.ContextQuery(context=[]), using="a"), {0: 0, 2: 0})
    for strategy in m.RecommendStrategy:
        query = m.RecommendQuery(recommend=m.RecommendInput(positive=[0], negative=[1], strategy=strategy))
        raises(404, "Vector with name", scores, query, using="a")
    for vector in ({}, {"a": []}):
        raises(422, "must specify vectors", client.update_vectors, NAME, [m.PointVectors(id=0, vector=vector)])


def test_lookup_from_must_exist():
    create([{}])
    nowhere, text = m.LookupLocation(collection="nowhere"), "Collection nowhere not found"
    raises(404, text, scores, [1.0, 1.0], lookup_from=nowhere)
    raises(404, text, scores, [1.0, 1.0], prefetch=m.Prefetch(query=[1.0, 1.0], lookup_from=nowhere))
    raises(404, text, client.query_points_groups, NAME, "g", [1.0, 1.0], lookup_from=nowhere)


def test_a_cosine_ignores_the_length():
    vectors = [[3 * scale, -4 * scale] for scale in (1.0, 3e-5, 1e-38, 5e21, 8e37)]
    create(vectors=m.VectorParams(size=2, distance="Cosine"))
    store(*vectors, [0, 0])
    for vector in vectors:
        same(scores(vector), {0: 1, 1: 1, 2: 1, 3: 1, 4: 1, 5: 0})


def test_float16_saturates():
    create(vectors=m.VectorParams(size=2, distance="Dot", datatype="float16"))
    store([70000, -1e30])
    same(client.retrieve(NAME, [0], with_vectors=True)[0].vector, [65504, -65504])


def test_strict_mode_asks_for_the_right_indexes():
    create([{"n": 1, "tag": "odd"}])
    client.create_payload_index(NAME, "n", "integer")
    client.create_payload_index(NAME, "tag", "keyword")
    strict(unindexed_filtering_retrieve=False)
    same(matching(where("n", any=[])), [])
    same(matching(where("n", **{"except": []})), [0])
    raises(400, "[keyword (with prefix: true)]", matching, where("tag", prefix="od"))
    client.create_payload_index(NAME, "tag", m.KeywordIndexParams(type="keyword", prefix=True))
    same(matching(where("tag", prefix="od")), [0])


def is_limited(request):
    try:
        request()
    except (UnexpectedResponse, ResourceExhaustedResponse, grpc.RpcError) as error:
        assert "rate limit exceeded" in str(error), error
        return True
    return False


def test_requests_have_their_costs():
    one, fusion = [1.0, 1.0], m.FusionQuery(fusion="rrf")
    best = m.RecommendQuery(recommend=m.RecommendInput(positive=[one] * 4, negative=[one], strategy="best_score"))
    create([{"n": 1}] * 3 + [{"n": 2}])
    for limit, cost, request in [
        ("read_rate_limit", 2, lambda: scores(fusion, prefetch=[m.Prefetch(query=one)] * 2)),
        ("read_rate_limit", 5, lambda: scores(best)),
        ("read_rate_limit", 3, lambda: client.retrieve(NAME, [0, 1, 2])),
        ("write_rate_limit", 3, lambda: client.delete(NAME, where("n", value=1))),
    ]:
        for tokens in (cost - 1, cost):
            strict(**{limit: tokens})
            same(is_limited(request), tokens < cost, f"{limit} {tokens}")


def test_the_indexing_threshold_decides_what_is_indexed():
    create(vectors=m.VectorParams(size=256, distance="Dot"))
    store(*[[1.0] * 256] * 20)
    same(client.get_collection(NAME).indexed_vectors_count, 0)
    client.update_collection(NAME, optimizers_config=m.OptimizersConfigDiff(indexing_threshold=10))
    same(client.get_collection(NAME).indexed_vectors_count, 20)


def test_a_formula_sees_what_an_index_holds():
    create([{"p": value} for value in (2.5, None, "n/a", [None, 3])])
    formula = m.FormulaQuery(formula="p", defaults={"p": 7})
    prefetch = m.Prefetch(query=[1.0, 1.0])
    raises(400, "Value is not a number", scores, formula, prefetch=prefetch)
    client.create_payload_index(NAME, "p", "float")
    same(scores(formula, prefetch=prefetch), {0: 2.5, 1: 7, 2: 7, 3: 3})
    client.create_payload_index(NAME, "p", "integer")
    same(scores(formula, prefetch=prefetch), {0: 7, 1: 7, 2: 7, 3: 3})


def test_an_integer_index_holds_a_repeated_value_once():
    create([{"p": [3, 3.0]}])
    formula, prefetch = m.FormulaQuery(formula="p"), m.Prefetch(query=[1.0, 1.0])
    client.create_payload_index(NAME, "p", "integer")
    same(scores(formula, prefetch=prefetch), {0: 3})
    client.create_payload_index(NAME, "p", "float")
    raises(400, "Value is not a number", scores, formula, prefetch=prefetch)


def test_an_order_needs_its_index_after_an_empty_prefetch():
    create([{"p": 1}])
    order, nothing = m.OrderByQuery(order_by="p"), m.Prefetch(query=[1.0, 1.0], filter=where("p", value=2))
    raises(400, "No range index", scores, order, prefetch=nothing)
    client.create_payload_index(NAME, "p", "integer")
    same(scores(order, prefetch=nothing), {})


def test_a_threshold_cuts_before_the_offset():
    create(vectors=m.VectorParams(size=2, distance="Euclid"))
    store([0, 0], [2, 0])
    query = m.RecommendQuery(recommend=m.RecommendInput(positive=[[0.0, 0.0]], strategy="sum_scores"))
    same(scores(query, score_threshold=1, offset=1), {1: -4})
    same(scores(query, score_threshold=-1), {})
    same(scores(query, score_threshold=-1, offset=1), {})


def test_nul_is_a_character_like_others():
    texts = ["a", "a\0", "a\0\0b", "a\\u0000", "a\\\0", "a\ufdd0", "a\ufdd1", "a\ufdd1\ufdd2", "a\x01"]
    given, path = [{"k\0": text, "k\ufdd0": 1} for text in texts], '"k\0"'
    create(given, metadata={"m\0": texts})
    same(payloads(), given)
    same(payloads(with_payload=[path]), [{"k\0": text} for text in texts])
    for index in (None, "keyword"):
        if index:
            client.create_payload_index(NAME, path, index)
        same([matching(where(path, value=text)) for text in texts], [[i] for i in range(len(texts))])
        same(matching(where(path, prefix="a\0")), [1, 2])
        same(matching(where(path, **{"except": texts[2:]})), [0, 1])
        same(sorted(group.id for group in client.query_points_groups(NAME, path, [1.0, 1.0]).groups), sorted(texts))
    same([hit.value for hit in client.facet(NAME, path).hits], sorted(texts))
    info = client.get_collection(NAME)
    same((info.config.metadata, info.payload_schema[path].points), ({"m\0": texts}, len(texts)))
    for tokenizer, query in (("word", "b\0a"), ("whitespace", "a\0\0b")):
        client.create_payload_index(NAME, path, m.TextIndexParams(type="text", tokenizer=tokenizer))
        same(matching(where(path, text=query)), [2])
    client.delete_payload_index(NAME, path)
    same(client.get_collection(NAME).payload_schema, {})


def test_nul_in_the_paths_of_updates():
    create([{"\0": {"x": 1}, "": 2}])
    client.set_payload(NAME, {"l\0": [{"n\0": 5}]}, [0], key='"\0"')
    client.delete_payload(NAME, ['"\0".x'], [0])
    same(payloads(), [{"\0": {"l\0": [{"n\0": 5}]}, "": 2}])
    path = '"\0"."l\0"[]."n\0"'
    client.create_payload_index(NAME, path, "integer")
    nested = m.NestedCondition(nested=m.Nested(key='"\0"."l\0"', filter=where('"n\0"', value=5)))
    same(matching(m.Filter(must=[nested])), [0])
    same(client.scroll(NAME, order_by=path)[0][0].order_value, 5)
    same(scores(m.FormulaQuery(formula=path), prefetch=m.Prefetch(query=[1.0, 1.0])), {0: 5})
