# index.py: when the index of a multivector is built and searched, and how much it finds.
import random

from common import client, create, multi
from qdrant_client import models
from statements import plan_of_last_search, psql
from tap import same
from waiting import wait_until

POINTS = 3000
VECTORS = {
    "unit": multi(16, "Cosine", quantization_config={"scalar": {"type": "int8"}}, hnsw_config={"ef_construct": 8}),
    "bytes": multi(16, "Cosine", datatype="uint8"),
    "euclid": multi(16, "Euclid"),
}
EXACT = models.SearchParams(exact=True)
draw = random.Random(1)


def rows():
    return [[draw.randrange(256) for _ in range(16)] for _ in range(4)]


def index_of(vector):
    return psql(f"SELECT index_name FROM qdrant_storage.collection_indexes WHERE name = 'docs' AND vector = '{vector}'")


def best(query, using="unit", **options):
    return {hit.id: hit.score for hit in client.query_points("docs", query, using=using, **options).points}


def uses_index(using="unit", query=None, **options):
    same(len(best(query or rows(), using, **options)), options.get("limit", 10))
    plan, index = plan_of_last_search(), index_of(using)
    return bool(index) and index in plan


def test_load():
    thresholds = {"hnsw_config": {"full_scan_threshold": 1000}, "optimizers_config": {"indexing_threshold": 1000}}
    create("docs", VECTORS, **thresholds)
    client.create_payload_index("docs", "g", "integer")
    points = [
        models.PointStruct(id=id_, vector=dict.fromkeys(VECTORS, rows()), payload={"g": id_ % 7})
        for id_ in range(POINTS)
    ]
    client.upsert("docs", points[:100])
    assert not uses_index(), "a small shard is searched exactly"
    client.upsert("docs", points[100:])
    psql(
        f"SELECT inverted_merge('qdrant_storage.{index_of('unit')}'), inverted_merge('qdrant_storage.{index_of('bytes')}')"
    )
    psql("ANALYZE")
    info = client.get_collection("docs")
    same((info.config.params.vectors, info.status, info.indexed_vectors_count), (VECTORS, "green", 2 * POINTS))


def test_only_plain_searches_use_it():
    assert uses_index() and uses_index("bytes") and uses_index(limit=2000)
    assert uses_index(search_params=models.SearchParams(hnsw_ef=2**40))
    same(index_of("euclid"), "")
    assert not uses_index(search_params=EXACT)
    assert not uses_index(prefetch=models.Prefetch(query=rows(), using="euclid", limit=50))
    assert not uses_index(query=models.RecommendQuery(recommend={"positive": [1], "strategy": "best_score"}))


def recall(queries, using, hnsw_ef=None, **options):
    """In percent. A point counts only with its exact score."""
    params = models.SearchParams(hnsw_ef=hnsw_ef)
    found, wanted = (
        [best(query, using, search_params=p, **options).items() for query in queries] for p in (params, EXACT)
    )
    return 10 * sum(len(a & b) for a, b in zip(found, wanted, strict=True)) / len(queries)


def test_hnsw_ef_sets_its_recall():
    """Random rows have no clusters, so their recall is lower than that of a model's."""
    queries = [rows() for _ in range(10)]
    for using in ("unit", "bytes"):
        low, usual, high = (recall(queries, using, hnsw_ef) for hnsw_ef in (2, None, 1000))
        assert low < 80 <= usual <= high == 100, (using, low, usual, high)


def test_filters_and_groups_are_served():
    same(
        recall(
            [rows() for _ in range(5)], "unit", query_filter=models.Filter(must=[{"key": "g", "match": {"value": 3}}])
        ),
        100,
    )
    groups = client.query_points_groups("docs", "g", rows(), using="unit", limit=7, group_size=4).groups
    same([len(group.hits) for group in groups], [4] * 7)


def test_m_drops_and_creates_it():
    for m in (0, 8):
        client.update_collection("docs", vectors_config={"unit": models.VectorParamsDiff(hnsw_config={"m": m})})
        wait_until(lambda: client.get_collection("docs").status == "green", "a green collection")
        same((bool(index_of("unit")), uses_index()), (m > 0, m > 0))
