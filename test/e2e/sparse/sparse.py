# sparse.py: sparse vectors through the official client, compared with the scores of reference.py.
#
# usage: sparse.py fresh|restarted URL GRPC_PORT      with psql's variables set for the sidecar's PostgreSQL
import math
import random
import sys
from collections import Counter

import httpx
import tap
from clients import connect
from qdrant_client import models
from reference import dot, mmr, nearest, ranking, sigmoid, squash, with_idf
from statements import plan_of_last_search, psql

PHASE, URL, GRPC_PORT = sys.argv[1:]
LAST = 2**32 - 1
INDICES = [*range(40), 10**9, 2**31 - 1, 2**31, LAST]
NAMES = {"plain": models.SparseVectorParams(), "idf": models.SparseVectorParams(modifier="idf")}
draw = random.Random(1)


def random_vector(length):
    return {index: draw.uniform(-1, 3) for index in draw.sample(INDICES, length)}


# Enough points for several segments of the index. Some vectors are empty, and some points have none.
POINTS = 4000
DOCS = {id_: random_vector(id_ % 9) for id_ in range(POINTS) if id_ % 50}
NOT_EMPTY = {id_: vector for id_, vector in DOCS.items() if vector}  # what the IDF counts without a corpus
QUERY = random_vector(4) | {0: 0.5, LAST: 1.5}


def sparse(vector):
    return models.SparseVector(indices=list(vector), values=list(vector.values()))


def point(id_, vector):
    vectors = {} if vector is None else dict.fromkeys(NAMES, sparse(vector))
    return models.PointStruct(id=id_, vector=vectors, payload={"g": id_ % 7})


def in_group(group):
    return models.Filter(must=[{"key": "g", "match": {"value": group}}])


def docs_of(group):
    return {id_: vector for id_, vector in DOCS.items() if id_ % 7 == group}


def by_corpus(group):
    return models.SearchParams(idf={"corpus": in_group(group)})


def rest(method, path, body=None):
    return httpx.request(method, URL + path, json=body, timeout=60).raise_for_status().json()["result"]


def expect(found, scores, limit=10, offset=0):
    """Points whose scores differ only by rounding may change places."""
    wanted = ranking(scores)[offset : offset + limit]
    tap.same(len({hit.id for hit in found}), len(wanted), "distinct points")
    for hit, id_ in zip(found, wanted, strict=True):
        for score in (scores[id_], scores[hit.id]):
            assert math.isclose(hit.score, score, rel_tol=1e-5, abs_tol=1e-5), f"{hit}, wanted {id_} with {score}"


def search(client, query, using="plain", collection="docs", **options):
    query = sparse(query) if isinstance(query, dict) else query
    return client.query_points(collection, query, using=using, with_payload=False, **options).points


def small(client, vectors, **config):
    client.delete_collection("small")
    client.create_collection("small", sparse_vectors_config=NAMES, **config)
    client.upsert("small", [point(id_, vector) for id_, vector in enumerate(vectors)])


def scores_in_small(client, query, using="plain", **options):
    return [(hit.id, hit.score) for hit in search(client, query, using, "small", **options)]


def load(client):
    client.create_collection("docs", sparse_vectors_config=NAMES)
    client.create_payload_index("docs", "g", "integer")
    for first in range(0, POINTS, 500):
        client.upsert("docs", [point(id_, DOCS.get(id_)) for id_ in range(first, first + 500)])
    tap.same(client.get_collection("docs").config.params.sparse_vectors, NAMES)
    tap.same(client.count("docs", models.Filter(must=[{"has_vector": "idf"}])).count, len(DOCS))


def nearest_searches(client):
    for using, query in (("plain", QUERY), ("idf", with_idf(QUERY, NOT_EMPTY.values()))):
        scores = nearest(query, DOCS)
        expect(search(client, QUERY, using), scores)
        expect(search(client, QUERY, using, offset=25), scores, offset=25)
        expect(search(client, QUERY, using, limit=POINTS), scores, POINTS)
        expect(search(client, QUERY, using, search_params=models.SearchParams(exact=True)), scores)
        expect(search(client, QUERY, using, query_filter=in_group(3)), nearest(query, docs_of(3)))
        above = {id_: score for id_, score in scores.items() if score > 5}
        expect(search(client, QUERY, using, limit=POINTS, score_threshold=5), above, POINTS)
        tap.same(search(client, {}, using) + search(client, {999: 1}, using), [])
    expect(search(client, 8), nearest(DOCS[8], DOCS | {8: {}}))


def idf_of_a_corpus(client):
    for group in (2, 99):
        scores = nearest(with_idf(QUERY, docs_of(group).values()), DOCS)
        expect(search(client, QUERY, "idf", search_params=by_corpus(group)), scores)


def queries_by_examples(client):
    examples = [QUERY, random_vector(6), random_vector(5)]
    target, good, bad = map(sparse, examples)
    pairs = [{"positive": good, "negative": bad}]
    feedback = {
        "target": target,
        "feedback": [{"example": good, "score": 1}, {"example": bad, "score": 0.5}],
        "strategy": {"naive": {"a": 2, "b": 2, "c": 3}},
    }

    def recommend(strategy):
        return models.RecommendQuery(recommend={"positive": [target, good], "negative": [bad], "strategy": strategy})

    formulas = [
        (recommend("sum_scores"), lambda t, g, b: t + g - b),
        (recommend("best_score"), lambda t, g, b: sigmoid(max(t, g)) if max(t, g) > b else -sigmoid(b)),
        (
            models.DiscoverQuery(discover={"target": target, "context": pairs}),
            lambda t, g, b: sigmoid(t) + (g > b) - (g < b),
        ),
        (models.ContextQuery(context=pairs), lambda t, g, b: squash(min(g - b, 0))),
        (models.ContextQuery(context=[]), lambda t, g, b: 0),
        (models.RelevanceFeedbackQuery(relevance_feedback=feedback), lambda t, g, b: 2 * t + 0.75 * (g - b)),
    ]
    for using, corpus, params in (("plain", None, None), ("idf", NOT_EMPTY, None), ("idf", docs_of(2), by_corpus(2))):
        t, g, b = (with_idf(example, corpus.values()) if corpus else example for example in examples)
        options = {"query_filter": in_group(3), "search_params": params, "limit": POINTS}
        for query, formula in formulas:
            scores = {id_: formula(dot(t, v), dot(g, v), dot(b, v)) for id_, v in docs_of(3).items()}
            expect(search(client, query, using, **options), scores, POINTS)
        average = {index: t.get(index, 0) + g.get(index, 0) - b.get(index, 0) for index in t | g | b}
        expect(search(client, recommend("average_vector"), using, **options), nearest(average, docs_of(3)), POINTS)


def prefetches_and_batches(client):
    queries = [QUERY, random_vector(5)]
    lists = [ranking(nearest(query, DOCS))[:30] for query in queries]
    prefetches = [models.Prefetch(query=sparse(query), using="plain", limit=30) for query in queries]
    fused = sum((Counter({id_: 1 / (2 + place) for place, id_ in enumerate(ids)}) for ids in lists), Counter())
    expect(search(client, models.FusionQuery(fusion="rrf"), None, prefetch=prefetches), fused)
    rescored = nearest(with_idf(QUERY, NOT_EMPTY.values()), {id_: DOCS[id_] for id_ in lists[1]})
    expect(search(client, QUERY, "idf", prefetch=prefetches[1:], limit=30), rescored, 30)
    batch = [models.QueryRequest(query=sparse(query), using="plain", limit=30) for query in queries]
    tap.same([[hit.id for hit in answer.points] for answer in client.query_batch_points("docs", batch)], lists)


def groups_mmr_and_matrices(client):
    scores = nearest(QUERY, DOCS)
    groups = client.query_points_groups("docs", "g", sparse(QUERY), using="plain", limit=4, group_size=5).groups
    tap.same([group.id for group in groups], list(dict.fromkeys(id_ % 7 for id_ in ranking(scores)))[:4])
    for group in groups:
        expect(group.hits, nearest(QUERY, docs_of(group.id)), 5)

    diverse = models.NearestQuery(nearest=sparse(QUERY), mmr={"diversity": 0.7, "candidates_limit": 40})
    candidates = {id_: scores[id_] for id_ in ranking(scores)[:40]}
    tap.same([hit.id for hit in search(client, diverse)], mmr(candidates, DOCS, 0.7, 10))

    few = {id_: DOCS[id_] for id_ in range(1, 13)}
    among = models.Filter(must=[{"has_id": list(few)}])
    pairs = client.search_matrix_pairs("docs", among, sample=20, limit=2, using="plain").pairs
    tap.same(
        [(pair.a, pair.b) for pair in pairs], [(a, b) for a in few for b in ranking(nearest(few[a], few | {a: {}}))[:2]]
    )


def ties_and_zeros(client):
    small(client, [{1: 1}, {1: 1}, {1: 1, 2: -1}, {2: -2}, {1: 0, 3: 1}, {}, None, {1: 1}], shard_number=3)
    pages = [hit for offset in range(8) for hit in scores_in_small(client, {1: 1, 2: 1}, limit=1, offset=offset)]
    tap.same(pages, [(7, 1), (1, 1), (0, 1), (2, 0), (3, -2)])
    stored = [record.vector for record in client.retrieve("small", [4, 5], with_vectors=["plain"])]
    tap.same(stored, [{"plain": sparse({3: 1})}, {"plain": sparse({})}])


def updates(client):
    small(client, [{1: 1}] * 6)
    changes = {0: {LAST: 2, 1: 3}, 1: {}}
    client.update_vectors(
        "small", [models.PointVectors(id=id_, vector={"idf": sparse(v)}) for id_, v in changes.items()]
    )
    client.delete_vectors("small", ["idf"], [2])
    client.delete("small", [3])
    client.upsert("small", [point(4, None)])
    left = {0: changes[0], 5: {1: 1}}
    expect(search(client, {1: 1, LAST: 1}, "idf", "small"), nearest(with_idf({1: 1, LAST: 1}, left.values()), left))
    tap.same(scores_in_small(client, {1: 1}), [(5, 1), (2, 1), (1, 1), (0, 1)])
    tap.same(client.retrieve("small", [0], with_vectors=True)[0].vector["idf"], sparse({1: 3, LAST: 2}))
    tap.same(psql("SELECT idf FROM qdrant.small WHERE id = '0'"), "{2:3,4294967296:2}/4294967296")
    expect(
        search(client, 0, lookup_from=models.LookupLocation(collection="small", vector="idf")), nearest(left[0], DOCS)
    )


def configuration(client):
    small(client, [{1: 2}])
    for change in ({"index": {"datatype": "uint8"}}, {"modifier": "none", "index": {"full_scan_threshold": 7}}):
        client.update_collection("small", sparse_vectors_config={"idf": models.SparseVectorParams(**change)})
    wanted = models.SparseVectorParams(modifier="none", index={"datatype": "uint8", "full_scan_threshold": 7})
    tap.same(client.get_collection("small").config.params.sparse_vectors["idf"], wanted)
    tap.same(scores_in_small(client, {1: 0.25}, "idf"), [(0, 0.5)])

    weighted = models.SparseVectorNameConfig(sparse={"modifier": "idf"})
    dense = models.DenseVectorNameConfig(dense={"size": 2, "distance": "Dot"})
    tap.raises(400, "another configuration", client.create_vector_name, "small", "plain", weighted)
    tap.raises(400, "`plain` names both", client.create_vector_name, "small", "plain", dense)
    client.delete_vector_name("small", "plain")
    tap.raises(400, "Not existing vector name", scores_in_small, client, {1: 1})
    client.create_vector_name("small", "plain", weighted)
    client.upsert("small", [point(1, {1: 1})])
    expect(search(client, {1: 1}, "plain", "small"), {1: math.log(4 / 3)})
    for name in NAMES:
        client.delete_vector_name("small", name)
    tap.same(client.get_collection("small").config.params.sparse_vectors, {})


def bad_input(client):
    dense = {"dense": models.VectorParams(size=2, distance="Dot")}
    longest = dict.fromkeys(range(16000), 1)
    small(client, [longest, None], vectors_config=dense)
    tap.same(scores_in_small(client, longest), [(0, 16000)])
    for status, text, name, vector in (
        (422, "must be unique", "plain", models.SparseVector(indices=[1, 1], values=[1, 2])),
        (422, "same length", "plain", models.SparseVector(indices=[1], values=[])),
        (400, "has 16001 non-zero values", "plain", sparse(longest | {LAST: 1})),
        (400, "vector `plain` is sparse", "plain", [1.0, 2.0]),
        (400, "vector `dense` is dense", "dense", sparse({1: 1})),
    ):
        tap.raises(
            status, text, client.upsert, "small", [point(2, {}), models.PointStruct(id=3, vector={name: vector})]
        )
        tap.raises(status, text, scores_in_small, client, vector, name)
    tap.same(client.count("small").count, 2)
    tap.raises(404, "for point not found", scores_in_small, client, 1)
    tap.raises(400, "with the `idf` modifier", search, client, QUERY, search_params=by_corpus(1))
    for name, text in (("", "cannot be empty"), ("dense", "`dense` names both")):
        tap.raises(400, text, client.create_collection, "wrong", dense, {name: NAMES["plain"]})


def values_beyond_json(client):
    for value in (math.nan, math.inf):
        tap.raises(400, "at index 7; values must be finite", client.upsert, "docs", [point(1, {7: value})])
        tap.raises(400, "at index 7; values must be finite", search, client, {7: value})


def strict_mode(client):
    limits = models.StrictModeConfig(
        enabled=True,
        sparse_config={"idf": {"max_length": 40}},
        search_allow_exact=False,
        unindexed_filtering_retrieve=False,
        max_collection_vector_size_bytes=5000,
    )
    small(client, [{1: 1}], strict_mode_config=limits, hnsw_config=models.HnswConfigDiff(m=0))
    tap.same(scores_in_small(client, {1: 2}), [(0, 2)], "a sparse vector needs no graph")
    tap.raises(400, "Index required", scores_in_small, client, QUERY, "idf", search_params=by_corpus(1))
    long, text = point(0, random_vector(41)), "'idf' has a limit of 40 indices, but 41"
    tap.raises(400, text, client.upsert, "small", [long])
    tap.raises(400, text, client.update_vectors, "small", [models.PointVectors(id=0, vector=long.vector)])
    client.upsert("small", [point(id_, random_vector(40)) for id_ in range(10)])
    tap.raises(400, "Max vector storage size", client.upsert, "small", [point(0, {})])


def use_of_the_index(client):
    for using, options, is_used in (
        ("plain", {}, True),
        ("idf", {}, True),
        ("idf", {"search_params": by_corpus(1)}, True),
        ("plain", {"query_filter": in_group(1)}, True),
        ("plain", {"search_params": models.SearchParams(exact=True)}, False),
    ):
        index = psql(
            f"SELECT index_name FROM qdrant_storage.collection_indexes WHERE name = 'docs' AND vector = '{using}'"
        )
        search(client, QUERY, using, **options)
        plan = plan_of_last_search()
        # An exact search may take its matches from the index, but not their order.
        tap.same(index in plan and "Sort Key: (COALESCE" not in plan, is_used, plan)


def reports(client):
    memory = rest("GET", "/collections/docs/memory")
    tap.same((memory["vectors"], [vector["name"] for vector in memory["sparse_vectors"]]), ([], sorted(NAMES)))
    stored = int(psql("SELECT sum(pg_column_size(plain)) FROM qdrant.docs"))
    for vector in memory["sparse_vectors"]:
        assert math.isclose(vector["storage"]["disk_bytes"], stored, rel_tol=0.1) and vector["index"]["disk_bytes"], (
            vector
        )
    collections = rest("GET", "/telemetry?details_level=4")["collections"]["collections"]
    shard = next(one for one in collections if one["id"] == "docs")["shards"][0]["local"]
    tap.same(shard["num_vectors_by_name"].keys(), NAMES.keys())
    tap.same(shard["segments"][0]["config"]["sparse_vector_data"]["idf"]["modifier"], "idf")
    tap.same(client.get_collection("docs").indexed_vectors_count, len(NAMES) * POINTS)


def main():
    clients = {"REST": connect(URL), "gRPC": connect(URL, GRPC_PORT)}

    def run(transport, *cases):
        for case in cases:
            tap.case(f"{transport}: {case.__name__.replace('_', ' ')}", case, clients[transport])

    if PHASE == "restarted":
        run("REST", nearest_searches, updates)
    else:
        run("gRPC", load, values_beyond_json, use_of_the_index)
        run("REST", reports)
        for transport in clients:
            run(transport, nearest_searches, idf_of_a_corpus, queries_by_examples, prefetches_and_batches)
            run(transport, groups_mmr_and_matrices, ties_and_zeros, updates, configuration, bad_input, strict_mode)
    tap.finish()


if __name__ == "__main__":
    main()
