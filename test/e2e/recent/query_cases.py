# query_cases.py: the queries of Qdrant 1.20 and 1.21, over REST and gRPC. Where the
# client's local mode has a feature, it must give the same answers.

import os
import random

import grpc
import httpx
import pytest
import tap
from clients import connect
from qdrant_client import QdrantClient
from qdrant_client import grpc as pb
from qdrant_client import models as m

URL, GRPC_PORT = os.environ["SIDECAR_URL"], os.environ["SIDECAR_GRPC_PORT"]
REST, GRPC, LOCAL = connect(URL), connect(URL, GRPC_PORT), QdrantClient(":memory:")
NAME, TENANTS = "recent_queries", "recent_tenants"

TEXTS = ["red fox", "Red red wine, dry", ["blue fox", "fox den", "hill"], "the sea", "!!!", 7, None]
RED_FOX = {"query": {"text": "red fox"}, "using": "t"}
BY_ID = {"query": [1.0], "using": "v", "limit": 5}  # the scores are the ids: 7, 6, 5, 4, 3
ALL = {"query": [1.0], "using": "v"}
DBSF = {"query": {"dbsf": {}}, "prefetch": [RED_FOX, BY_ID]}
NO_TENANT = "Tenant filter required"


def place(lon):
    return {"lon": lon, "lat": 0}


def point(n):
    payload = {"n": n, "odd": n % 2, "t": TEXTS[n - 1], "places": [place(n + 1), place(n)], "mixed": [place(1), "x"]}
    return m.PointStruct(id=n, vector={"v": [float(n)], "s": {"indices": [n], "values": [1]}}, payload=payload)


def fill(client):
    vectors = {name: m.VectorParams(size=1, distance="Dot") for name in ("v", "unused")}
    client.create_collection(NAME, vectors, sparse_vectors_config={"s": m.SparseVectorParams()})
    client.create_payload_index(NAME, "t", m.TextIndexParams(type="text", scoring=True))
    client.upsert(NAME, [point(n) for n in range(1, 8)])


def query(client, name=NAME, **body):
    """The body is as REST has it."""
    request = m.QueryRequest(**body)
    arguments = {"filter": "query_filter", "params": "search_params"}
    return client.query_points(name, **{arguments.get(key, key): getattr(request, key) for key in body}).points


def batch(client, bodies, name=NAME, **options):
    return client.query_batch_points(name, [m.QueryRequest(**body) for body in bodies], **options)


def scores(points):
    return {point.id: round(point.score, 4) for point in points}


def tree(results):
    """A prefetch's entry is None, or its score and its own entries."""
    return results and [r and (None if r.score is None else round(r.score, 4), tree(r.prefetch)) for r in results]


def as_local(client, **body):
    found, wanted = (query(side, **body) for side in (client, LOCAL))
    tap.same(sorted(p.id for p in found), sorted(p.id for p in wanted), body)
    for ours, theirs in zip(*(sorted(points, key=lambda p: p.id) for points in (found, wanted))):
        assert abs(ours.score - theirs.score) <= 1e-5 * max(1, abs(theirs.score)), (body, ours, theirs)
        tap.same(tree(ours.prefetch), tree(theirs.prefetch), body)
    tap.same([p.score for p in found], sorted((p.score for p in found), reverse=True), "the order")
    return found


def refused(client, part, status=400, **body):
    tap.raises(status, part, query, client, **body)


def setup_module():
    fill(LOCAL)
    fill(REST)
    REST.create_payload_index(NAME, "n", "integer")
    REST.create_payload_index(NAME, "plain", "text")
    fill_tenants()


def teardown_module():
    for name in (NAME, TENANTS):
        REST.delete_collection(name)


@pytest.fixture(scope="session", params=["REST", "gRPC"])
def client(request):
    return REST if request.param == "REST" else GRPC


# ---- text ----


def test_text_queries(client):
    tap.same(scores(as_local(client, **RED_FOX)), {1: 1.6451, 2: 0.8950, 3: 0.8277})
    for bm25 in ({}, {"k": 2, "b": 0}, {"k": 0}, {"b": 1}):
        as_local(client, query={"text": {"query": "red fox", "scoring": {"bm25": bm25}}}, using="t")
    as_local(client, query={"text": {"query": "fox"}}, using="t")
    tap.same(as_local(client, query={"text": ""}, using="t"), [])
    tap.same([p.id for p in as_local(client, **RED_FOX, limit=1, offset=1)], [2])
    tap.same([p.id for p in as_local(client, **RED_FOX, filter=equal("odd", 1))], [1, 3])
    second = query(client, **RED_FOX)[1].score
    tap.same([p.id for p in query(client, **RED_FOX, score_threshold=second)], [1], "only greater scores")
    tap.same(query(client, **RED_FOX, with_payload=["n"])[0].payload, {"n": 1})
    corpus = {"idf": {"corpus": {"must": [{"has_id": [1, 2, 5, 6]}]}}}
    tap.same(scores(query(client, **RED_FOX, params=corpus)), {1: 1.0137, 2: 0.2292, 3: 0.8026})


def test_text_queries_with_prefetches_in_batches_and_in_groups(client):
    tap.same(scores(as_local(client, **RED_FOX, prefetch=BY_ID)), {3: 0.8277}, "over a prefetch")
    tap.same(as_local(client, **RED_FOX, prefetch=BY_ID | {"filter": equal("n", 0)}), [])
    tap.same([p.id for p in as_local(client, **ALL, prefetch=RED_FOX)], [3, 2, 1], "as a prefetch")
    tap.same([len(answer.points) for answer in batch(client, [RED_FOX, BY_ID])], [3, 5])
    for side in (client, LOCAL):
        groups = side.query_points_groups(NAME, "odd", m.TextQuery(text="red fox"), using="t").groups
        tap.same([(group.id, [hit.id for hit in group.hits]) for group in groups], [(1, [1, 3]), (0, [2])])


def test_wrong_text_queries(client):
    text = {"query": {"text": "fox"}}
    refused(client, "A text query needs `using`", **text)
    for field in ("none", "t[]", "v"):
        refused(client, f"BM25 requires a text index on field {field}, which has none", **text, using=field)
    refused(client, "on field n, which is indexed as Integer", **text, using="n")
    refused(client, "The text index on `plain` does not score", **text, using="plain")
    refused(client, "which has none", **text, using="none", prefetch=BY_ID | {"filter": equal("n", 0)})
    for bm25, part in (
        ({"k": -1}, "BM25 k1 must be finite and non-negative, got -1"),
        ({"b": 1.5}, "BM25 b must be finite and within [0, 1], got 1.5"),
        ({"b": -0.1}, "got -0.1"),
    ):
        refused(client, part, query={"text": {"query": "fox", "scoring": {"bm25": bm25}}}, using="t")


# ---- formulas and fusion ----


def formula(expression, **defaults):
    return {"query": {"formula": expression, "defaults": defaults}, "prefetch": ALL}


def random_expression(draw, depth):
    if depth == 0:
        return draw.choice(["$score", "n", "odd", round(draw.uniform(-5, 5), 2)])
    operands = [random_expression(draw, draw.randrange(depth)) for _ in range(draw.randint(1, 3))]
    kind = draw.choice(["max", "min", "sum", "acosh"])
    return {"acosh": {"max": [*operands, 1.5]}} if kind == "acosh" else {kind: operands}


def test_max_min_and_acosh(client):
    tap.same(scores(as_local(client, **formula({"acosh": "n"})))[3], 1.7627)
    tap.same(
        scores(as_local(client, **formula({"min": [{"max": ["n", 3]}, 5]}))), {1: 3, 2: 3, 3: 3, 4: 4, 5: 5, 6: 5, 7: 5}
    )
    draw = random.Random(1)
    for _ in range(25):
        as_local(client, **formula(random_expression(draw, 3)))
    refused(client, "acosh(0.5) = NaN produced a non-finite number", **formula({"acosh": 0.5}))
    for kind in ("max", "min"):
        refused(client, f"`{kind}` needs at least one operand", **formula({"mult": [0, {kind: []}]}))
        refused(client, "No value found", **formula({kind: [1, "missing"]}))


def test_the_distance_to_the_nearest_of_several_places(client):
    def distance(to, **defaults):
        return formula({"geo_distance": {"origin": place(0), "to": to}}, **defaults)

    for path in ("places", "places[]"):
        tap.same(round(as_local(client, **distance(path))[-1].score, 1), 111195.1)
    tap.same(round(as_local(client, **distance("missing", missing=[place(2), place(1)]))[0].score, 1), 111195.1)
    refused(client, "Value is not a geo point", **distance("mixed"))


def test_dbsf_with_weights(client):
    for weights, wanted in (
        (None, [0.6919, 0.4164, 0.6809, 0.7108]),
        ([2, 1], [1.3838, 0.8328, 1.0726, 0.7108]),
        ([1, 0], [0.6919, 0.4164, 0.3917, 0]),
        ([0, 0], [0, 0, 0, 0]),
    ):
        found = scores(as_local(client, **DBSF | {"query": {"dbsf": {"weights": weights}}}))
        tap.same([found[n] for n in (1, 2, 3, 7)], wanted)
    tap.same(query(client, **DBSF), query(client, **DBSF | {"query": {"fusion": "dbsf"}}))


def test_wrong_weights_of_dbsf(client):
    def weighted(*weights):
        return {"query": {"dbsf": {"weights": weights}}, "prefetch": [ALL, ALL]}

    refused(client, "weights in DBSF should match number of pre-fetches: got 1, expected 2", **weighted(1))
    refused(client, "non-negative, got -0.1", **weighted(1, -0.1))
    refused(client, "does not fit a 32-bit float", **weighted(3e38, 3e38))
    refused(client, "without prefetches", query={"dbsf": {}})
    refused(client, "cannot be combined with the 'using' field", **weighted(1, 1), using="v")
    if client is REST:  # in gRPC an empty list is no list
        refused(client, "got 0, expected 2", **weighted())


# ---- with_prefetch_scores ----


def test_scores_of_prefetches(client):
    found = {p.id: tree(p.prefetch) for p in as_local(client, **DBSF, with_prefetch_scores=True)}
    tap.same((found[3], found[7]), ([(0.8277, None), (3, None)], [None, (7, None)]))
    answers = batch(client, [DBSF | {"with_prefetch_scores": wish} for wish in (True, False, None)])
    tap.same([answer.points[0].prefetch is not None for answer in answers], [True, False, False])
    tap.same(as_local(client, **ALL, with_prefetch_scores=True)[0].prefetch, None, "without prefetches")


def test_scores_of_nested_prefetches_and_prefetches_without_scores(client):
    zero = {"query": [0.0], "using": "v"}
    inner = {"query": {"formula": {"neg": "$score"}}, "prefetch": [BY_ID, {"limit": 2}], "limit": 4}
    for root in (ALL, {"query": {"formula": "n"}}):
        as_local(client, **root, prefetch=[inner, zero], offset=1, with_prefetch_scores=True, with_payload=True)
    unscored = [{"query": {"order_by": "n"}}, {"query": {"sample": "random"}}, {}]
    for found in query(client, **ALL, prefetch=unscored, with_prefetch_scores=True):
        tap.same(tree(found.prefetch), [(None, None)] * 3)


# ---- on_error ----


def failures(answers):
    return [(len(a.points), a.error and (a.error.code.value, a.error.point_id)) for a in answers]


def test_one_query_of_a_batch_fails(client):
    uuid = "550e8400-e29b-41d4-a716-446655440000"
    bodies = [
        {"query": 99, "using": "v"},
        BY_ID,
        {"query": {"fusion": "rrf"}, "prefetch": [{"query": uuid, "using": "v"}]},
        {"query": 1, "using": "unused"},
        {"prefetch": BY_ID},
        {"score_threshold": 1},
        DBSF | {"using": "v"},
        RED_FOX | {"using": "none"},
        {"query": 1, "using": "v"},
    ]
    found, wanted = (batch(side, bodies, on_error="fail_query") for side in (client, LOCAL))
    tap.same(failures(found), failures(wanted))
    tap.same(failures(found)[:2], [(0, ("point_not_found", 99)), (5, None)])
    tap.same(found[0].error.message, "No point with id 99 found")
    for mode in (None, m.BatchErrorMode.BATCH):
        tap.raises(404, "No point with id 99", batch, client, bodies[:2], on_error=mode)


def test_errors_of_vectors_formulas_and_lookups_stay_with_their_query(client):
    """Local mode fails the whole batch for these, though the query alone is at fault."""
    bodies = [
        {"query": [1.0, 2.0], "using": "v"},
        {"query": [1.0], "using": "none"},
        formula({"sqrt": -1}),
        {"query": 1, "using": "v", "lookup_from": {"collection": "recent_none"}},
        BY_ID,
    ]
    wanted = [(0, ("bad_request", None))] * 3 + [(0, ("not_found", None)), (5, None)]
    tap.same(failures(batch(client, bodies, on_error="fail_query")), wanted)
    tap.same(batch(client, [], on_error="fail_query"), [])
    tap.raises(404, "doesn't exist", batch, client, [BY_ID], "recent_none", on_error="fail_query")


# ---- max_sparse_dims ----


def test_max_sparse_dims(client):
    """Local mode ignores the parameter, so it gets the query that should remain."""
    weights = {1: 0.5, 2: -3, 3: 2, 4: 2, 5: 1}

    def sparse(indices):
        return {"indices": indices, "values": [weights[index] for index in indices]}

    def examples(vector):
        return {"recommend": {"positive": [vector], "strategy": "sum_scores"}}

    for most, kept in ((1, [2]), (2, [2, 3]), (4, [2, 3, 4, 5]), (2**63, [1, 2, 3, 4, 5])):
        for kind in (dict, examples):
            found = query(client, query=kind(sparse([5, 4, 3, 2, 1])), using="s", params={"max_sparse_dims": most})
            tap.same(scores(found), scores(query(LOCAL, query=kind(sparse(kept)), using="s")), most)
    tap.same(query(client, **ALL, params={"max_sparse_dims": 1}), query(client, **ALL), "a dense vector")
    refused(client, "max_sparse_dims: value 0 invalid", 422, **ALL, params={"max_sparse_dims": 0})
    refused(client, "together with `exact`", 422, **ALL, params={"max_sparse_dims": 1, "exact": True})


# ---- strict mode ----


def equal(key, value):
    return {"must": [{"key": key, "match": {"value": value}}]}


def set_strict(**limits):
    REST.update_collection(TENANTS, strict_mode_config=m.StrictModeConfig(**limits))


def fill_tenants():
    strict = m.StrictModeConfig(enabled=True, require_tenant_filter=True)
    REST.create_collection(TENANTS, m.VectorParams(size=1, distance="Dot"), strict_mode_config=strict)
    payloads = [{"tenant": "ab"[n % 2], "kind": "k", "t": "fox"} for n in range(6)]
    REST.upsert(TENANTS, m.Batch(ids=list(range(6)), vectors=[[1.0]] * 6, payloads=payloads))
    REST.create_payload_index(TENANTS, "kind", "keyword")
    REST.create_payload_index(TENANTS, "t", m.TextIndexParams(type="text", scoring=True))
    tap.same(REST.count(TENANTS).count, 6, "without a tenant index")
    REST.create_payload_index(TENANTS, "tenant", m.KeywordIndexParams(type="keyword", is_tenant=True))


def reads_by_filter(client, body):
    where = body and m.Filter(**body)
    return [
        lambda: client.scroll(TENANTS, where),
        lambda: client.count(TENANTS, where, exact=False),
        lambda: client.facet(TENANTS, "kind", where),
        lambda: client.search_matrix_pairs(TENANTS, where),
        lambda: client.search_matrix_offsets(TENANTS, where),
        lambda: client.query_points_groups(TENANTS, "kind", [1.0], query_filter=where),
        lambda: query(client, TENANTS, filter=body),
        lambda: query(client, TENANTS, filter=body, query={"sample": "random"}),
        lambda: query(client, TENANTS, filter=body, **RED_FOX),
        lambda: batch(client, [{"filter": equal("tenant", "a")}, {"filter": body}], TENANTS, on_error="fail_query"),
    ]


def test_each_read_by_filter_needs_a_tenant(client):
    for read in reads_by_filter(client, None):
        tap.raises(400, NO_TENANT, read)
    for body in (equal("tenant", "a"), {"must": [{"key": '"tenant"', "match": {"any": ["a", "b"]}}]}):
        for read in reads_by_filter(client, body):
            read()
    tap.same(len(client.retrieve(TENANTS, [0, 1])), 2, "by id")
    tap.same(client.get_collection(TENANTS).points_count, 6)
    client.set_payload(TENANTS, {"seen": True}, m.Filter(**equal("kind", "k")))


def test_filters_that_could_match_other_tenants_are_refused(client):
    own = equal("tenant", "a")["must"][0]
    for body in (
        equal("kind", "k"),
        {"should": [own]},
        {"must_not": [own]},
        {"min_should": {"conditions": [own], "min_count": 1}},
        {"must": [{"should": [own, {"has_id": [1]}]}]},
        {"must": [{"has_id": [1]}]},
        {"must": [{"key": "tenant", "match": {"except": ["a"]}}]},
        {"must": [{"key": "tenant", "match": {"prefix": ""}}]},
    ):
        tap.raises(400, NO_TENANT, client.count, TENANTS, m.Filter(**body))
    for test in ({"is_empty": False}, {"is_null": False}, {"values_count": {"gte": 0}}, {"range": {"gte": 0}}):
        # The client would send only the match over gRPC, so it gets the message itself.
        message = pb.Filter(must=[{"field": {"key": "tenant", "match": {"keyword": "a"}} | test}])
        tap.raises(400, NO_TENANT, client.count, TENANTS, message if client is GRPC else m.Filter(must=[own | test]))


def test_prefetches_and_the_corpus_need_a_tenant(client):
    own, free = {"query": [1.0], "filter": equal("tenant", "a")}, {"query": [1.0]}
    wider = free | {"filter": {"should": equal("tenant", "b")["must"] + equal("kind", "k")["must"]}}
    rrf = {"query": {"fusion": "rrf"}}
    for body in (
        own | rrf | {"prefetch": [free, wider]},
        rrf | {"prefetch": [own, own | {"prefetch": free}]},
        RED_FOX | {"prefetch": own},
    ):
        tap.same(sorted(p.id for p in query(client, TENANTS, **body)), [0, 2, 4], body)
    for prefetch in ([own, free], [own, free | {"prefetch": [own, {}]}]):
        refused(client, "or of each prefetch", name=TENANTS, **rrf, prefetch=prefetch)
    text = own | RED_FOX
    for idf in ("global", {"corpus": own["filter"]}):
        tap.same(len(query(client, TENANTS, **text, params={"idf": idf})), 3)
    other = text | {"params": {"idf": {"corpus": {"must": [{"has_id": [1]}]}}}}
    for body in (other, own | {"prefetch": other}):
        refused(client, "`params.idf.corpus`", name=TENANTS, **body)


def test_grpc_parameters_that_are_not_finite():
    for bad in (float("inf"), float("nan")):
        for bm25 in ({"k": bad}, {"b": bad}):
            refused(GRPC, "must be finite", query={"text": {"query": "fox", "scoring": {"bm25": bm25}}}, using="t")
        refused(GRPC, "must be finite", query={"dbsf": {"weights": [bad]}}, prefetch=BY_ID)


def test_rest_the_older_routes_need_a_tenant():
    searches = {"search": {"vector": [1]}, "recommend": {"positive": [0]}, "discover": {"target": 0, "context": []}}
    for where, status in ((None, 400), (equal("tenant", "a"), 200)):
        requests = [("shards/0/points/scroll", {"filter": where}), ("shards/0/points/count", {"filter": where})]
        for route, search in searches.items():
            body = search | {"limit": 3, "filter": where}
            requests += [(f"points/{route}", body), (f"points/{route}/batch", {"searches": [body]})]
            if route != "discover":
                requests.append((f"points/{route}/groups", body | {"group_by": "kind", "group_size": 1}))
        for path, body in requests:
            answer = httpx.post(f"{URL}/collections/{TENANTS}/{path}", json=body)
            tap.same((answer.status_code, NO_TENANT in answer.text), (status, status == 400), f"{path} {answer.text}")


def test_grpc_the_older_methods_need_a_tenant():
    with grpc.insecure_channel(f"127.0.0.1:{GRPC_PORT}") as channel:
        points, common = pb.PointsStub(channel), {"collection_name": TENANTS, "limit": 3}
        search = pb.SearchPoints(vector=[1], **common)
        for method, request in (
            (points.Search, search),
            (points.SearchBatch, pb.SearchBatchPoints(collection_name=TENANTS, search_points=[search])),
            (points.SearchGroups, pb.SearchPointGroups(vector=[1], group_by="kind", group_size=1, **common)),
            (points.Recommend, pb.RecommendPoints(positive=[pb.PointId(num=0)], **common)),
            (points.Discover, pb.DiscoverPoints(target={"single": {"id": {"num": 0}}}, **common)),
        ):
            tap.raises(400, NO_TENANT, method, request)


def test_the_tenant_rule_can_be_turned_off():
    for limits in ({"enabled": False}, {"enabled": True, "require_tenant_filter": False}):
        set_strict(**limits)
        tap.same(REST.count(TENANTS).count, 6, limits)


def test_strict_mode_limits_text_queries():
    set_strict(max_query_limit=4, unindexed_filtering_retrieve=False)
    refused(REST, "Limit exceeded 10 > 4", name=TENANTS, **RED_FOX)
    refused(REST, "Index required", name=TENANTS, **RED_FOX, limit=4, params={"idf": {"corpus": equal("seen", True)}})
    set_strict(read_rate_limit=3)
    body = RED_FOX | {"limit": 4, "filter": equal("kind", "k")}  # two tokens
    statuses = [httpx.post(f"{URL}/collections/{TENANTS}/points/query", json=body).status_code for _ in range(2)]
    tap.same(statuses, [200, 429])
