# updates.py: what is stored of multivectors, their settings and limits, and bad input.
import math

import httpx
import pytest
from common import OVER_GRPC, URL, client, create, multi
from qdrant_client import grpc, models
from statements import psql
from tap import raises, same


def upsert(id_, vector):
    client.upsert("small", [models.PointStruct(id=id_, vector=vector)])


def stored():
    return [point.vector for point in client.scroll("small", with_vectors=True)[0]]


def scores(query, **options):
    return [(hit.id, round(hit.score, 5)) for hit in client.query_points("small", query, **options).points]


def test_every_form_of_update():
    create("small", multi(2))
    upsert(1, [[1, 2], [3, 4]])
    upsert(2, [5, 6])
    client.upsert("small", models.Batch(ids=[3, 4], vectors=[[[7, 8]], [[9, 10], [11, 12]]]))
    same(stored(), [[[1, 2], [3, 4]], [[5, 6]], [[7, 8]], [[9, 10], [11, 12]]])
    client.update_vectors(
        "small", [models.PointVectors(id=1, vector=[0, 1]), models.PointVectors(id=2, vector=[[1, 0]] * 3)]
    )
    client.delete_vectors("small", [""], [3])
    client.delete("small", [4])
    same([vector or None for vector in stored()], [[[0, 1]], [[1, 0]] * 3, None])
    same(scores([[2, 1], [1, 0]]), [(2, 3), (1, 1)])
    same(psql("SELECT vector FROM qdrant.small WHERE id = '2'"), "[[1,0],[1,0],[1,0]]")


def test_datatypes():
    vectors = {datatype: multi(2, "Dot", datatype=datatype) for datatype in ("float16", "uint8")}
    create("small", vectors | {"unit": multi(2, "Cosine"), "bytes": multi(2, "Cosine", datatype="uint8")})
    upsert(1, {"float16": [[2049, 1e9]], "uint8": [[-1, 2.9], [300, 7]], "unit": [[0, -4], [0, 0], [3, 0]]})
    same(stored(), [{"float16": [[2048, 65504]], "uint8": [[0, 2], [255, 7]], "unit": [[0, -1], [0, 0], [1, 0]]}])
    columns = "SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'qdrant.small'::regclass"
    same(psql(f"{columns} AND attname = 'uint8'").replace(" ", ""), "multivec(2,half)")
    same(scores([[2049, 0]], using="float16"), [(1, 2048 * 2048)])
    same(scores([[1.5, 1], [0, 2]], using="uint8"), [(1, 262 + 14)])
    same(scores([[0, 5], [9, 0]], using="unit"), [(1, 1)])
    upsert(2, {"bytes": [[3, 4], [0, 0]]})
    upsert(3, {"bytes": [[0, 0]]})
    same(scores([[1, 0], [0, 0], [0, 9]], using="bytes"), [(2, 1.4), (3, 0)])
    summed = models.RecommendQuery(recommend={"positive": [[[1, 0], [0, 9]]], "strategy": "sum_scores"})
    same(scores(summed, using="bytes"), [(2, 1.4), (3, 0)])


def test_names_come_and_go():
    create("small", {"dense": models.VectorParams(size=1, distance="Dot")})
    upsert(1, {"dense": [1]})
    for size in (2, 3):
        config = {"size": size, "distance": "Dot", "multivector_config": {"comparator": "max_sim"}}
        client.create_vector_name("small", "late", models.DenseVectorNameConfig(dense=config))
        same(scores([[1] * size], using="late"), [])
        client.update_vectors("small", [models.PointVectors(id=1, vector={"late": [[2] * size] * 2})])
        same(scores([[1] * size], using="late"), [(1, 2 * size)])
        client.delete_vector_name("small", "late")
        same(stored(), [{"dense": [1]}])


def test_bad_input():
    raises(400, "has rows of 16001 dimensions; the limit is 16000", create, "small", multi(16_001))
    create(
        "small",
        {"late": multi(2), "dense": models.VectorParams(size=2, distance="Dot")},
        sparse_vectors_config={"words": models.SparseVectorParams()},
    )
    for status, words, name, vector in (
        (400, "expected dim: 2, got 3", "late", [[1, 2, 3]]),
        (400, "expected dim: 2, got 4", "late", [1, 2, 3, 4]),
        (422, "must have the same size", "late", [[1, 2], [3]]),
        (422, "must not be empty", "late", [[]]),
        (400, "sparse and regular", "late", models.SparseVector(indices=[1], values=[1])),
        (400, "`dense` is not a multivector", "dense", [[1, 2]]),
        (400, "`words` is not a multivector", "words", [[1, 2]]),
    ):
        raises(status, words, upsert, 1, {name: vector})
        raises(status, words, scores, vector, using=name)
    same(stored(), [])


def test_the_largest():
    create("small", multi(1023))
    upsert(1, [[number % 7] * 1023 for number in range(1025)])
    same(psql("SELECT multivec_rows(vector) * multivec_dims(vector) FROM qdrant.small"), "1048575")
    same(scores([1] * 1023), [(1, 6 * 1023)])
    raises(400, "the limit is 1048575", scores, models.RecommendQuery(recommend={"positive": [1, [[1] * 1023]]}))


def test_strict_mode():
    limits = {"multivector_config": {"late": {"max_vectors": 2}}, "max_collection_vector_size_bytes": 8000}
    create(
        "small",
        {"late": multi(2), "free": multi(2)},
        strict_mode_config=models.StrictModeConfig(enabled=True, **limits),
    )
    upsert(1, {"late": [[1, 2]] * 2, "free": [[1, 2]] * 3})
    refusal = "Multivector 'late' has a limit of 2 vectors, but 3 were provided!"
    raises(400, refusal, upsert, 2, {"late": [[1, 2]] * 3})
    raises(400, refusal, client.update_vectors, "small", [models.PointVectors(id=1, vector={"late": [[1, 2]] * 3})])
    same(scores([[1, 0]] * 3, using="late"), [(1, 3)])
    upsert(2, {"free": [[1, 2]] * 1000})
    raises(400, "Max vector storage size limit", upsert, 3, {"free": [[1, 2]]})


@pytest.mark.only_if(OVER_GRPC)
def test_forms_that_only_grpc_has():
    def send(**vector):
        point = grpc.PointStruct(id={"num": 1}, vectors={"vector": vector})
        client.grpc_points.Upsert(grpc.UpsertPoints(collection_name="small", wait=True, points=[point]))

    create("small", multi(2))
    send(data=[1, 2, 3, 4], vectors_count=2)
    raises(400, "does not divide", send, data=[1, 2, 3], vectors_count=2)
    raises(400, "NaN", send, data=[1, math.nan], vectors_count=1)
    raises(400, "infinite", send, data=[1, math.inf], vectors_count=1)
    raises(400, "fewer than 1048576 values", send, data=[0] * 2**20, vectors_count=2**19)
    request = grpc.GetPoints(collection_name="small", ids=[{"num": 1}], with_vectors={"enable": True})
    [point] = client.grpc_points.Get(request).result
    same([list(row.data) for row in point.vectors.vector.multi_dense.vectors], [[1, 2], [3, 4]])


@pytest.mark.only_if(not OVER_GRPC)
def test_the_memory_report_counts_all_rows():
    create("small", multi(10))
    upsert(1, [[1] * 10] * 500)
    [vector] = httpx.get(f"{URL}/collections/small/memory").json()["result"]["vectors"]
    assert math.isclose(vector["storage"]["disk_bytes"], 20_000, rel_tol=0.01), vector
