# filter_cases.py: text without an index, substrings, the tokenizer `code` and nested indexes,
# over REST and gRPC, beside Qdrant's engine.
#
# SIDECAR_URL and SIDECAR_GRPC_PORT name the server.
import os
import random
import sys
import tempfile
from array import array
from contextlib import contextmanager
from pathlib import Path

import pytest
import qdrant_edge as edge
from clients import connect
from qdrant_client import models
from tap import raises, same

sys.path.append(str(Path(__file__).resolve().parents[2] / "compare" / "qdrant"))
import edge_requests

NAME = "recent_filters"
SEED = int(os.environ.get("SEED", "43"))
TEXTS = int(os.environ.get("TEXTS", "600"))
INDEX_TYPES = {
    "keyword": models.KeywordIndexParams,
    "integer": models.IntegerIndexParams,
    "float": models.FloatIndexParams,
    "bool": models.BoolIndexParams,
    "datetime": models.DatetimeIndexParams,
    "uuid": models.UuidIndexParams,
    "geo": models.GeoIndexParams,
    "text": models.TextIndexParams,
}
REST = connect(os.environ["SIDECAR_URL"])
GRPC = connect(os.environ["SIDECAR_URL"], os.environ["SIDECAR_GRPC_PORT"])


def match(key, **test):
    return {"key": key, "match": test}


def nested(*conditions, clause="must"):
    return {"nested": {"key": "o", "filter": {clause: list(conditions)}}}


def must(*conditions):
    return models.Filter(must=list(conditions))


class Points:
    """The same payloads, with ids from 1, and indexes in the sidecar and in Qdrant's engine."""

    def __init__(self, client, shard):
        self.client, self.shard = client, shard

    def ours(self, *conditions):
        return [point.id for point in self.client.scroll(NAME, must(*conditions), limit=1000, with_payload=False)[0]]

    def theirs(self, *conditions):
        request = edge.ScrollRequest(limit=1000, filter=edge_requests.filter_of({"must": list(conditions)}))
        return [point.id for point in self.shard.scroll(request)[0]]

    def agree(self, *conditions):
        found = self.ours(*conditions)
        same(found, self.theirs(*conditions), f"seed {SEED}, {conditions}")
        return found


@contextmanager
def points(client, payloads, indexes):
    client.create_collection(NAME, models.VectorParams(size=1, distance="Dot"))
    with tempfile.TemporaryDirectory() as folder:
        shard = edge.EdgeShard.create(folder, edge_requests.config({"vectors": {"": {"size": 1, "distance": "dot"}}}))
        try:
            for path, schema in indexes.items():
                client.create_payload_index(NAME, path, INDEX_TYPES[schema["type"]](**schema))
                shard.update(edge.UpdateOperation.create_field_index(path, edge_requests.field_schema(schema)))
            numbered = list(enumerate(payloads, 1))
            client.upsert(NAME, [models.PointStruct(id=i, vector=[i], payload=payload) for i, payload in numbered])
            shard.update(edge.UpdateOperation.upsert_points([edge.Point(i, [i], payload) for i, payload in numbered]))
            yield Points(client, shard)
        finally:
            shard.close()
            client.delete_collection(NAME)


@pytest.fixture(scope="session", params=["REST", "gRPC"])
def client(request):
    return REST if request.param == "REST" else GRPC


def test_words_and_substrings_with_each_index(client):
    payloads = [{"t": text} for text in ("goodness", "Good, cheap!", ["good", "cheap"], "cheap_good", 7)]
    for kind in (None, "keyword", "uuid", "text"):
        index = {"type": kind, "phrase_matching": True} if kind == "text" else {"type": kind}
        with points(client, payloads, {"t": index} if kind else {}) as both:
            same(both.agree(match("t", text="good")), [2, 3, 4])
            same(both.agree(match("t", text="cheap good")), [2, 3, 4] if kind == "text" else [2, 4])
            same(both.agree(match("t", text="!")), [])
            same(both.agree(match("t", phrase="good cheap")), [2])
            same(both.agree(match("t", text_any="goo CHEAP")), [2, 3, 4])
            same(both.agree(match("t", substring="good")), [1, 3, 4])
            same(both.agree(match("t", substring="")), [1, 2, 3, 4])
            same(both.agree(match("t", substring="g%d")), [])
            same(both.agree(match("t", substring="7")), [])


def test_in_strict_mode_a_substring_needs_a_keyword_index(client):
    with points(client, [{"k": "a\0b", "t": "good"}], {"k": {"type": "keyword"}, "t": {"type": "text"}}) as both:
        strict = models.StrictModeConfig(enabled=True, unindexed_filtering_retrieve=False)
        client.update_collection(NAME, strict_mode_config=strict)
        same(both.ours(match("k", substring="\0")), [1])
        raises(400, "[keyword]", both.ours, match("t", substring="oo"))


def test_names_in_code_are_found_by_their_parts(client):
    payloads = [{"t": text} for text in ("getUserName", "get_user_name", "username", "call getUserName now")]
    with points(client, payloads, {"t": {"type": "text", "tokenizer": "code", "phrase_matching": True}}) as both:
        same(both.agree(match("t", text="userName")), [1, 2, 4])
        same(both.agree(match("t", text="getusername")), [1, 2, 4])
        same(both.agree(match("t", text_any="userName")), [1, 2, 4])
        same(both.agree(match("t", phrase="call get")), [4])
        same(both.agree(match("t", phrase="name now")), [4])
        same(both.agree(match("t", phrase="call getusername")), [])


def test_nested_indexes_change_some_answers(client):
    table = [
        ([match("o[].c", value="red"), {"key": "o[].p", "range": {"gte": 10}}], [1, 2], [1, 2], [1, 2]),
        ([nested(match("c", value="red"), {"key": "p", "range": {"gte": 10}})], [2], [2], [2]),
        ([NO_PRICE], [3, 4], [3, 4], [2]),
        ([{"must_not": [NO_PRICE]}], [1, 2], [1, 2], [1, 3, 4]),
        ([{"key": "o[].p", "is_null": False}], [1, 2, 3, 4], [1, 2, 3, 4], [1, 2]),
        ([match("o[].t", text="red den")], [2], [1, 2], [2]),
    ]
    for column, indexes in enumerate(({}, offer_indexes(), offer_indexes(nested="o"))):
        with points(client, OFFERS, indexes) as both:
            for conditions, *wanted in table:
                same(both.agree(*conditions), wanted[column])


def test_so_they_do_for_counts_facets_searches_and_writes(client):
    with points(client, OFFERS, offer_indexes(nested="o")) as both:
        same({index.points for index in client.get_collection(NAME).payload_schema.values()}, {2})
        same([(hit.value, hit.count) for hit in client.facet(NAME, "o[].c").hits], [("red", 2), ("blue", 1)])
        same([(hit.value, hit.count) for hit in client.facet(NAME, "o[].c", must(NO_PRICE)).hits], [("red", 1)])
        first = client.scroll(NAME, order_by="o[].p", limit=1)[0][0]
        same((first.id, first.order_value), (1, 5))
        same(client.count(NAME, must(NO_PRICE)).count, 1)
        same([point.id for point in client.query_points(NAME, [1], query_filter=must(NO_PRICE)).points], [2])
        client.set_payload(NAME, {"mark": True}, must(NO_PRICE))
        same(both.ours(match("mark", value=True)), [2])
        client.delete(NAME, must(NO_PRICE))
        same(both.ours(), [1, 3, 4])
        client.create_payload_index(NAME, "o[].p", "integer")
        same(both.ours(NO_PRICE), [3, 4], "an ordinary index in its place")


def test_without_an_index_too_an_array_with_a_null_is_null():
    with points(REST, [{"d": value} for value in (None, [1, None], [[None]], [])], {}) as both:
        same(both.agree({"is_null": {"key": "d"}}), [1, 2])


def random_code(chance, length):
    pieces = [*"aAbBsSxX019___ .:éÉßΣσ名٣½Ⅳǅ", "The", "the", "running", "ID", "IDs", "HTTP"]
    return "".join(chance.choices(pieces, k=chance.randrange(length)))


def random_code_options(chance):
    options = {
        "lowercase": False,
        "ascii_folding": True,
        "stopwords": "english",
        "stemmer": {"type": "snowball", "language": "english"},
        "min_token_len": 2,
        "max_token_len": 5,
    }
    return {"tokenizer": "code"} | {name: value for name, value in options.items() if chance.random() < 0.3}


def test_random_filters_on_code():
    chance = random.Random(SEED)
    for _ in range(TEXTS // 200):
        texts = [random_code(chance, 10) for _ in range(150)]
        index = {"type": "text", "phrase_matching": True} | random_code_options(chance)
        with points(REST, [{"t": text} for text in texts], {"t": index}) as both:
            for text in chance.sample(texts, 20):
                query = text[chance.randrange(3) :]
                for kind in ("text", "text_any", "phrase"):
                    both.agree(match("t", **{kind: chance.choice([query, query, query.lower()])}))


def their_bm25(options):
    converters = {"stopwords": edge_requests.stopwords, "stemmer": edge_requests.stemmer}
    given = edge_requests.members(options, tokenizer=edge_requests.constant(edge.TokenizerType), **converters)
    return edge.Bm25(edge.Bm25Config(**given))


def test_bm25_vectors_of_random_code():
    chance = random.Random(SEED)
    given = [(random_code(chance, 20), random_code_options(chance)) for _ in range(TEXTS)]
    documents = [models.Document(text=text, model="Qdrant/bm25", options=options) for text, options in given]
    REST.create_collection(NAME, {}, sparse_vectors_config={"words": models.SparseVectorParams()})
    try:
        api = REST.http  # The client itself would compute the vectors.
        batch = models.Batch(ids=list(range(TEXTS)), vectors={"words": documents})
        api.points_api.upsert_points(NAME, wait=True, point_insert_operations=models.PointsBatch(batch=batch))
        for (text, options), point in zip(given, REST.scroll(NAME, limit=TEXTS, with_vectors=True)[0], strict=True):
            wanted, found = their_bm25(options).embed_document(text), point.vector["words"]
            same((found.indices, list(array("f", found.values))), (wanted.indices, wanted.values), (text, options))
        for document in documents[:30]:
            wanted = their_bm25(document.options).embed_query(document.text)
            queries = (document, models.SparseVector(indices=wanted.indices, values=wanted.values))
            asked = (models.QueryRequest(query=models.NearestQuery(nearest=query), using="words") for query in queries)
            same(*(api.search_api.query_points(NAME, query_request=request).result for request in asked), document)
    finally:
        REST.delete_collection(NAME)


OFFERS = [
    {"o": [{"c": "red", "p": 5, "t": "red fox"}, {"c": "blue", "p": 20, "t": "blue fox den"}]},
    {"o": [{"c": "red", "p": 20, "t": "red den"}, {"c": "red"}]},
    {"o": []},
    {},
]
NO_PRICE = {"is_empty": {"key": "o[].p"}}


def offer_indexes(**parameters):
    kinds = {"c": "keyword", "p": "integer", "t": "text"}
    return {f"o[].{key}": {"type": kind, **parameters} for key, kind in kinds.items()}


UUIDS = [f"550e8400-e29b-41d4-a716-44665544000{digit}" for digit in range(3)]
VALUES = {
    "keyword": ["red", "blue", "reddish"],
    "integer": [1, 2, 3, 2.0, 2.5],
    "float": [-1.5, 0, 2.5],
    "bool": [False, True],
    "datetime": ["2020-01-01T00:00:00Z", "2021-06-01T12:00:00Z"],
    "uuid": [*UUIDS, UUIDS[0].upper()],
    "geo": [{"lon": 10, "lat": 50}, {"lon": -70, "lat": 40}],
    "text": ["red fox", "red", "den", "fox den"],
}
TESTS = {
    "keyword": [{"match": {"value": "red"}}, {"match": {"except": ["red"]}}, {"match": {"any": ["blue", "x"]}}],
    "integer": [{"match": {"value": 2}}, {"match": {"except": [2]}}, {"range": {"gt": 2}}],
    "float": [{"range": {"lte": 0}}, {"range": {"gt": 0}}],
    "bool": [{"match": {"value": True}}],
    "datetime": [{"range": {"gt": "2020-01-01T00:00:00Z"}}],
    "uuid": [{"match": {"value": UUIDS[0]}}, {"match": {"any": UUIDS[1:]}}],
    "geo": [{"geo_radius": {"center": {"lon": 10, "lat": 51}, "radius": 200000}}],
    "text": [{"match": {"text": "red den"}}, {"match": {"text_any": "den x"}}, {"match": {"phrase": "fox den"}}],
}


def random_element(chance):
    def value(kind):
        return chance.choice(VALUES[kind] if chance.random() < 0.85 else [None, "odd"])

    def field(kind):
        return value(kind) if chance.random() < 0.7 else [value(kind) for _ in range(chance.randrange(3))]

    return {kind: field(kind) for kind in VALUES if chance.random() < 0.7} if chance.random() < 0.9 else None


def random_condition(chance, above):
    kind = chance.choice(list(TESTS))
    flag = chance.choice(["is_empty", "is_null"])
    if chance.random() < 0.7:
        return {"key": above + kind, **chance.choice(TESTS[kind])}
    return chance.choice([{flag: {"key": above + kind}}, {"key": above + kind, flag: chance.random() < 0.5}])


def test_random_conditions_on_nested_indexes_of_all_kinds():
    chance = random.Random(SEED)
    payloads = [{"o": [random_element(chance) for _ in range(chance.choice([0, 1, 2, 3, 10]))]} for _ in range(150)]
    indexes = {f"o[].{kind}": {"type": kind, "nested": "o"} for kind in VALUES}
    indexes["o[].text"]["phrase_matching"] = True
    with points(REST, [*payloads, {}, {"o": {"bool": True}}], indexes) as both:
        for _ in range(60):
            both.agree(random_condition(chance, "o[]."))
            inner = [random_condition(chance, "") for _ in range(chance.randint(1, 3))]
            both.agree(nested(*inner, clause=chance.choice(["must", "must", "should", "must_not"])))
