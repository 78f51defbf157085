# bm25_cases.py: the scores of text queries beside those of Qdrant's engine, in random
# cases, and the life of the index behind them.

import os
import random
import subprocess
import sys
import tempfile
from pathlib import Path

import httpx
import pytest
import qdrant_edge as edge
import tap
from clients import connect
from qdrant_client import models as m

sys.path.append(str(Path(__file__).resolve().parents[2] / "compare" / "qdrant"))
import edge_requests

URL, GRPC_PORT = os.environ["SIDECAR_URL"], os.environ["SIDECAR_GRPC_PORT"]
REST, GRPC = connect(URL), connect(URL, GRPC_PORT)
NAME = "recent_bm25"
DRAW = random.Random(int(os.environ.get("SEED", "43")))
WORDS = [
    "the",
    "a",
    "of",
    "red",
    "Red",
    "fox",
    "foxes",
    "hunting",
    "hunts",
    "den",
    "café",
    "cafe",
    "Straße",
    "userName",
    "get_user_name",
    "x1",
    "7",
    "it's",
]
INDEXES = {
    "words": ("t", {}),
    "English": ("t", {"stopwords": "english", "stemmer": {"type": "snowball", "language": "english"}}),
    "folded, with limits": ("t", {"ascii_folding": True, "lowercase": False, "min_token_len": 2, "max_token_len": 5}),
    "prefixes": ("t", {"tokenizer": "prefix", "min_token_len": 2, "max_token_len": 4}),
    "whitespace": ("t", {"tokenizer": "whitespace"}),
    "code": ("t", {"tokenizer": "code"}),
    "strings of an array": ("o[].t", {}),
    "nested": ("o[].t", {"nested": "o"}),
}


def sentence(most=12):
    return DRAW.choice([" ", ", ", "\0"]).join(DRAW.choices(WORDS, k=DRAW.randint(0, most)))


def value():
    return DRAW.choice([sentence(), sentence(), [sentence(), 5, sentence()], None, 7])


def payload():
    return {"t": value(), "o": [{"t": value()} for _ in range(DRAW.randrange(4))], "n": DRAW.randrange(3)}


def sql(statement):
    return subprocess.run(["psql", "-XAtqc", statement], check=True, capture_output=True, text=True).stdout.split()


def scoring_indexes():
    return sql(
        f"SELECT payload_field FROM qdrant_storage.collection_indexes WHERE name = '{NAME}' AND index_name ~ 'bm25'"
    )


def scores(client, words, field="t", **arguments):
    points = client.query_points(NAME, m.TextQuery(text=words), using=field, limit=1000, **arguments).points
    return {point.id: point.score for point in points}


def create(payloads, shards=1):
    REST.delete_collection(NAME)
    REST.create_collection(NAME, {}, shard_number=shards)
    upsert(payloads)


def upsert(payloads):
    REST.upsert(NAME, [m.PointStruct(id=n, vector={}, payload=each) for n, each in payloads.items()])


def compare(shard, field):
    words, k, b = sentence(4), DRAW.choice([None, 0, 2.5]), DRAW.choice([None, 0, 1, 0.3])
    only, corpus = (
        DRAW.choice([None, {"must": [{"key": "n", "match": {"value": n}}]}]) for n in (0, DRAW.randrange(4))
    )
    theirs = shard.query(
        edge.QueryRequest(
            1000,
            query=edge.TextQuery(field, words, edge.Bm25Params(k, b)),
            filter=only and edge_requests.filter_of(only),
            params=corpus and edge.SearchParams(idf=edge.IdfParams(edge_requests.filter_of(corpus))),
        )
    )
    ours = scores(
        DRAW.choice([REST, GRPC]),
        {"query": words, "scoring": {"bm25": {"k": k, "b": b}}},
        field,
        query_filter=only and m.Filter(**only),
        search_params=corpus and m.SearchParams(idf={"corpus": corpus}),
    )
    what = f"{words!r}, k = {k}, b = {b}, corpus {corpus}"
    tap.same(set(ours), {point.id for point in theirs}, what)
    tap.same(list(ours.values()), sorted(ours.values(), reverse=True), what)
    for point in theirs:
        assert abs(ours[point.id] / point.score - 1) < 1e-5, (what, point, ours[point.id])
    return len(ours)


def teardown_module():
    REST.delete_collection(NAME)


@pytest.mark.parametrize(("field", "parameters"), list(INDEXES.values()), ids=list(INDEXES))
def test_scores_are_the_engines(field, parameters):
    first, later = ({n: payload() for n in ids} for ids in (range(60), range(50, 80)))
    schema = {"type": "text", "scoring": True} | parameters
    create(first)
    REST.create_payload_index(NAME, field, m.TextIndexParams(**schema))
    upsert(later)
    REST.delete(NAME, list(range(10)))
    with tempfile.TemporaryDirectory() as directory:
        shard = edge.EdgeShard.create(directory, edge.EdgeConfig(sparse_vectors={"s": edge.EdgeSparseVectorParams()}))
        shard.update(edge.UpdateOperation.create_field_index(field, edge_requests.field_schema(schema)))
        shard.update(
            edge.UpdateOperation.upsert_points([edge.Point(n, {}, p) for n, p in (first | later).items() if n >= 10])
        )
        assert sum(compare(shard, field) for _ in range(20)) > 20, "too few hits"
        shard.close()


def test_the_index_follows_changes_snapshots_and_deletion():
    create({n: {"t": f"foxes number{n}"} for n in range(20)}, shards=2)
    REST.create_payload_index(NAME, "t", m.TextIndexParams(type="text", scoring=True))
    tap.same((scoring_indexes(), scores(REST, "fox")), (["t", "t"], {}))
    stemmer = {"type": "snowball", "language": "english"}
    REST.create_payload_index(NAME, "t", m.TextIndexParams(type="text", scoring=True, stemmer=stemmer))
    before = scores(REST, "fox number3")
    tap.same((scoring_indexes(), len(before), next(iter(before))), (["t", "t"], 20, 3), "after a change")

    snapshot = REST.create_snapshot(NAME).name
    REST.create_payload_index(NAME, "t", "text")
    tap.same(scoring_indexes(), [], "without scoring")
    REST.delete_payload_index(NAME, "t")
    REST.recover_snapshot(NAME, f"{URL}/collections/{NAME}/snapshots/{snapshot}")
    tap.same((scoring_indexes(), scores(REST, "fox number3")), (["t", "t"], before), "from a snapshot")
    REST.delete_snapshot(NAME, snapshot)
    REST.delete_payload_index(NAME, "t")
    tap.same(scoring_indexes(), [], "after the deletion")


def test_a_search_uses_the_index_of_its_field():
    create({n: {"t": f"word{n % 500} text", "u": f"word{n % 7}"} for n in range(3000)})
    for field in ("u", "t"):
        REST.create_payload_index(NAME, field, m.TextIndexParams(type="text", scoring=True))
    indexes = f"""SELECT pg_stat_get_numscans(('qdrant_storage.' || index_name)::regclass) FROM qdrant_storage.collection_indexes
        WHERE name = '{NAME}' AND index_name ~ 'bm25' ORDER BY payload_field"""
    # A backend reports its counts with a later transaction.
    for _ in range(5000):
        tap.same(sorted(scores(REST, "word7")), list(range(7, 3000, 500)))
        if (scans := sql(indexes))[0] != "0":
            break
    tap.same((scans[0] != "0", scans[1]), (True, "0"), "scans of both indexes")


def test_limits_are_refused():
    create({1: {"t": "a"}})
    REST.create_payload_index(NAME, "t", m.TextIndexParams(type="text", scoring=True))
    long = {"t": " ".join(map(str, range(66000)))}
    tap.raises(400, "`t` of point 3 has more than 65000 distinct tokens", upsert, {2: {"t": "a"}, 3: long})
    for change in (REST.set_payload, REST.overwrite_payload):
        tap.raises(400, "`t` of point 1 has more than 65000", change, NAME, long, [1])
    REST.set_payload(NAME, long, [1], key="elsewhere")
    REST.create_payload_index(NAME, "o[].t", m.TextIndexParams(type="text", scoring=True, nested="o"))
    halves = [{"t": " ".join(map(str, range(first, 66000, 2)))} for first in (0, 1)]
    REST.set_payload(NAME, {"o": halves}, [1])
    tap.raises(400, "of point 1 has more than 65000", REST.set_payload, NAME, long, [1], key="o[0]")
    refusal = httpx.post(f"{URL}/collections/{NAME}/points/query", json={"query": {"text": None}}, timeout=60)
    tap.same((refusal.status_code, "`text` is null" in refusal.text), (400, True), "a text query without a text")
    tap.same(list(scores(REST, "a")), [1], "the upsert is undone")
    for client in (REST, GRPC):
        tap.raises(400, "more than 16000 tokens", scores, client, "a " * 16001)
