# hybrid.py: sparse vectors, BM25 and hybrid search with the official Python client, unmodified.
#
# SIDECAR_URL names the server. With SIDECAR_GRPC_PORT, the cases use gRPC.

import math
import os

from clients import connect
from qdrant_client import models
from tap import raises, same

client = connect(os.environ["SIDECAR_URL"], os.environ.get("SIDECAR_GRPC_PORT"))
NAME = "hybrid collection"
LAST = 2**32 - 1
TEXTS = ["A red fox", "Foxes hunt foxes", "Red wine, dry and old", "Blue sky"]
FOO, HELLO = 156908512, 613153351  # the indices of these words


def document(text, **options):
    return models.Document(text=text, model="Qdrant/bm25", options=options or None)


def sparse(elements):
    return models.SparseVector(indices=list(elements), values=list(elements.values()))


def point(number, text):
    vectors = {"dense": [number, 1], "words": document(text), "terms": sparse({LAST: number, number: 1})}
    return models.PointStruct(id=number, vector=vectors, payload={"shelf": number % 2})


def teardown_module():
    client.delete_collection(NAME)


def test_create():
    client.delete_collection(NAME)
    client.create_collection(
        NAME,
        vectors_config={"dense": models.VectorParams(size=2, distance=models.Distance.EUCLID)},
        sparse_vectors_config={
            "words": models.SparseVectorParams(modifier=models.Modifier.IDF),
            "terms": models.SparseVectorParams(index=models.SparseIndexParams(on_disk=False)),
        },
    )
    client.upload_points(NAME, [point(number, text) for number, text in enumerate(TEXTS, 1)], wait=True)
    same(client.get_collection(NAME).config.params.sparse_vectors["words"].modifier, models.Modifier.IDF)


def hits(query, using=None, **options):
    return [(hit.id, hit.score) for hit in client.query_points(NAME, query, using=using, **options).points]


def ids(*arguments, **options):
    return [number for number, _ in hits(*arguments, **options)]


def stored(number):
    return client.retrieve(NAME, [number], with_vectors=True)[0].vector


def test_sparse_search():
    same(stored(2)["terms"], sparse({2: 1, LAST: 2}))
    same(hits(sparse({LAST: 2, 1: 5}), "terms", limit=3), [(4, 8), (1, 7), (3, 6)])
    same(hits(sparse({2: -1}), "terms"), [(2, -1)])
    odd = models.Filter(must=[models.FieldCondition(key="shelf", match=models.MatchValue(value=1))])
    same(ids(sparse({LAST: 1}), "terms", query_filter=odd), [3, 1])


def test_text_search():
    same(ids(document("red foxes"), "words"), [1, 2, 3])
    same(ids(document("the"), "words"), [])
    [(_, score)] = hits(document("sky sky"), "words")
    weight = 2.2 / (1 + 1.2 * (0.25 + 0.75 * 2 / 256))
    assert math.isclose(score, weight * math.log(1 + 3.5 / 1.5), rel_tol=1e-5), score


def test_fusion_and_reranking():
    words = models.Prefetch(query=document("fox"), using="words", limit=5)
    dense = models.Prefetch(query=[2.9, 1], using="dense", limit=2)
    same(ids(models.FusionQuery(fusion=models.Fusion.RRF), prefetch=[words, dense]), [2, 3, 1])
    same(ids(models.FusionQuery(fusion=models.Fusion.DBSF), prefetch=[words, dense]), [2, 3, 1])
    same(ids([0, 1], "dense", prefetch=words), [1, 2])
    same(ids(document("red foxes"), "words", prefetch=dense), [2, 3])


def test_batches_and_groups():
    requests = [models.QueryRequest(query=document(text), using="words") for text in ("wine", "sky")]
    same([[hit.id for hit in answer.points] for answer in client.query_batch_points(NAME, requests)], [[3], [4]])
    groups = client.query_points_groups(NAME, "shelf", document("red foxes"), using="words").groups
    same([[hit.id for hit in group.hits] for group in groups], [[1, 3], [2]])


def test_every_write_takes_documents():
    text = document("foo the foo hello foo", k=2, b=0.5, avg_len=2, unknown_option=True)
    client.upsert(NAME, models.Batch(ids=[5], vectors={"words": [text]}))
    client.update_vectors(NAME, [models.PointVectors(id=1, vector={"words": text})])
    insert = models.PointsList(points=[models.PointStruct(id=6, vector={"words": text})])
    update = models.UpdateVectors(points=[models.PointVectors(id=2, vector={"words": text})])
    client.batch_update_points(
        NAME, [models.UpsertOperation(upsert=insert), models.UpdateVectorsOperation(update_vectors=update)]
    )
    for number in (1, 2, 5, 6):
        same(stored(number)["words"], sparse({FOO: 1.5, HELLO: 0.75}), number)
    client.delete_vectors(NAME, ["words"], [1])
    same(sorted(ids(document("hello"), "words")), [2, 5, 6])


def queries_by_examples(good, bad):
    pairs = [models.ContextPair(positive=bad, negative=good)]
    for strategy in models.RecommendStrategy:
        yield models.RecommendQuery(recommend=models.RecommendInput(positive=[good], negative=[bad], strategy=strategy))
    yield models.DiscoverQuery(discover=models.DiscoverInput(target=good, context=pairs))
    yield models.ContextQuery(context=pairs)
    yield models.NearestQuery(nearest=good, mmr=models.Mmr(diversity=0.5))
    yield models.RelevanceFeedbackQuery(
        relevance_feedback=models.RelevanceFeedbackInput(
            target=good,
            feedback=[models.FeedbackItem(example=good, score=1), models.FeedbackItem(example=bad, score=0)],
            strategy=models.NaiveFeedbackStrategy(naive=models.NaiveFeedbackStrategyParams(a=1, b=1, c=1)),
        )
    )


def test_every_query_takes_documents():
    client.upsert(NAME, [point(7, "foo foo hello")])
    by_text = queries_by_examples(document("foo foo"), document("Hello"))
    by_vector = queries_by_examples(sparse({FOO: 1}), sparse({HELLO: 1}))
    for with_text, with_vector in zip(by_text, by_vector, strict=True):
        wanted = dict(hits(with_vector, "words"))
        assert wanted[7] != 0, with_vector
        same(dict(hits(with_text, "words")), wanted, with_text)


def test_errors():
    raises(400, "cannot be 1.5: it must be a number from 0 to 1", hits, document("fox", b=1.5), "words")
    raises(400, "klingon", hits, document("fox", language="klingon"), "words")
    raises(400, "sparse", hits, document("fox"), "dense")
    too_long = point(9, " ".join(f"w{i}" for i in range(16001)))
    raises(400, "more than 16000 distinct terms", client.upsert, NAME, [point(8, "short"), too_long])
    same(client.retrieve(NAME, [8, 9]), [])


def test_names_of_models():
    client.cloud_inference = True  # or the client looks for other models on its own machine
    same(ids(models.Document(text="sky", model="BM25"), "words"), [4])
    raises(400, "is not configured", hits, models.Document(text="sky", model="Qdrant/bm42"), "words")
    raises(400, "takes only text", hits, models.Image(image="sky", model="Qdrant/bm25"), "words")
