# scores.py: every kind of query on multivectors, beside the official client's local mode.
import math
import random

from common import client, create, multi
from qdrant_client import QdrantClient, models
from tap import same

DISTANCES = ["Cosine", "Dot", "Euclid", "Manhattan"]
VECTORS = {distance: multi(5, distance) for distance in DISTANCES} | {
    "dense": models.VectorParams(size=5, distance="Dot")
}
POINTS = 80
draw = random.Random(1)
local = QdrantClient(":memory:")


def row():
    return [draw.uniform(-1, 1) for _ in range(5)]


def rows():
    return [row() for _ in range(draw.randint(1, 6))]


def point(id_):
    vectors = {distance: rows() for distance in DISTANCES if id_ % 10 != 9}
    return models.PointStruct(id=id_, vector=vectors | {"dense": row()}, payload={"g": id_ % 7})


def same_hits(found, wanted, what):
    assert wanted, what
    same([hit.id for hit in found], [hit.id for hit in wanted], what)
    for ours, theirs in zip(found, wanted, strict=True):
        assert math.isclose(ours.score, theirs.score, rel_tol=1e-4, abs_tol=1e-5), (what, ours, theirs)


def compare(query, using, wanted_query=None, **options):
    found = client.query_points("docs", query, using=using, **options).points
    wanted = local.query_points("docs", wanted_query or query, using=using, **options).points
    same_hits(found, wanted, (using, query, options))
    return found


def recommend(positive, negative, strategy):
    return models.RecommendQuery(recommend={"positive": positive, "negative": negative, "strategy": strategy})


def test_load():
    for name, count in (("docs", POINTS), ("other", 3)):
        points = [point(id_) for id_ in range(count)]
        create(name, VECTORS, shard_number=2)
        local.create_collection(name, VECTORS)
        for side in (client, local):
            side.upsert(name, points)
    same(client.get_collection("docs").config.params.vectors, VECTORS)
    same(client.count("docs", models.Filter(must=[{"has_vector": "Dot"}])).count, POINTS * 9 // 10)


def test_nearest():
    for using in DISTANCES:
        query, one = rows(), row()
        found = compare(query, using, limit=POINTS)
        same(len(compare(query, using, score_threshold=(found[3].score + found[4].score) / 2)), 4)
        compare(query, using, offset=5, query_filter=models.Filter(must=[{"key": "g", "match": {"value": 3}}]))
        compare(one, using, [one])
        compare(7, using)
        compare(2, using, lookup_from=models.LookupLocation(collection="other", vector="Dot"))


def test_examples():
    for using in DISTANCES:
        pairs = [models.ContextPair(positive=rows(), negative=rows()), models.ContextPair(positive=3, negative=4)]
        for strategy in ("best_score", "sum_scores"):
            compare(recommend([rows(), 5], [rows()], strategy), using)
        compare(models.DiscoverQuery(discover={"target": rows(), "context": pairs}), using)
        context = models.ContextQuery(context=pairs)
        found, wanted = (side.query_points("docs", context, using=using, limit=POINTS) for side in (client, local))
        same_hits(*(sorted(answer.points, key=lambda hit: hit.id) for answer in (found, wanted)), using)


def test_averages_join_rows():
    for using in DISTANCES:
        good, one, bad = rows(), row(), rows()
        joined = [*good, one, *([-x for x in values] for values in bad)]
        compare(recommend([good, one], [bad], "average_vector"), using, joined)


def test_feedback():
    """Local mode has none for multivectors, so the formula is applied to its similarities."""
    examples = [rows() for _ in range(3)]
    target, better, worse = (
        {hit.id: hit.score for hit in local.query_points("docs", example, using="Dot", limit=POINTS).points}
        for example in examples
    )
    scores = {id_: 2 * target[id_] + 3 * 0.5**2 * (better[id_] - worse[id_]) for id_ in target}
    wanted = [models.ScoredPoint(id=id_, version=0, score=scores[id_]) for id_ in sorted(scores, key=scores.get)[::-1]]
    items = [{"example": examples[1], "score": 0.75}, {"example": examples[2], "score": 0.25}]
    query = {"target": examples[0], "feedback": items, "strategy": {"naive": {"a": 2, "b": 2, "c": 3}}}
    found = client.query_points("docs", models.RelevanceFeedbackQuery(relevance_feedback=query), using="Dot").points
    same_hits(found, wanted[:10], query)


def test_mmr():
    for using in ("Cosine", "Dot"):
        compare(models.NearestQuery(nearest=rows(), mmr={"diversity": 0.6, "candidates_limit": 30}), using)


def test_reranking():
    for using in DISTANCES:
        compare(rows(), using, prefetch=models.Prefetch(query=row(), using="dense", limit=25))
        compare(row(), "dense", prefetch=models.Prefetch(query=rows(), using=using, limit=25))


def test_groups_and_matrices():
    for using in DISTANCES:
        query = rows()
        found, wanted = (
            side.query_points_groups("docs", "g", query, using=using, limit=3).groups for side in (client, local)
        )
        for ours, theirs in zip(found, wanted, strict=True):
            same_hits(ours.hits, theirs.hits, using)
        few = models.Filter(must=[{"has_id": [1, 2, 3, 4]}])
        pairs = client.search_matrix_pairs("docs", few, limit=1, using=using).pairs
        same([pair.a for pair in pairs], [1, 2, 3, 4])
        for pair in pairs:
            [best] = compare(pair.a, using, query_filter=few, limit=1)
            same((pair.b, round(pair.score, 4)), (best.id, round(best.score, 4)))
