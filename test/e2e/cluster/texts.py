"""Replicas with different histories rank texts alike, a text index can choose its tokens, and queries have a syntax.

Each peer reads its own replica, so comparing the peers compares these.
"""

import json
from typing import Any

import pytest
import tap
from peers import Cluster, Peer, wait_until
from replicated import Replicated

POINTS = 3000  # more than an index counts exactly
WORDS = "case7 case8 box3"
QUERIES = (
    {"query": {"text": WORDS}, "using": "body"},
    {"query": {"text": WORDS, "model": "Qdrant/bm25"}, "using": "words"},
)
# A text, a query, and whether Qdrant's tokens find it.
LANGUAGES = (
    ("今天上海的天气很好", "天气", True),
    ("请拨打 12345 热线", "12345", False),
    ("東京で寿司を食べました", "食べる", False),
    ("부산에서 왔다", "부산", False),
)


def text_index(field: str, **options: object) -> dict[str, object]:
    return {"field_name": field, "field_schema": {"type": "text", "scoring": True} | options}


def point(number: int) -> dict[str, object]:
    body = "see " * (300 if number % 100 == 7 else 1 + number**2 % 23) + f"case{number % 100} box{number % 7}"
    return {"id": number, "payload": {"body": body}, "vector": {"words": {"text": body, "model": "Qdrant/bm25"}}}


def scores(peer: Peer, mail: Replicated) -> list[dict[int, float]]:
    answers = (peer.post(f"{mail.path}/points/query", query | {"limit": POINTS}) for query in QUERIES)
    return [{hit["id"]: hit["score"] for hit in answer["points"]} for answer in answers]


@pytest.fixture(scope="session")
def peers(cluster: Cluster) -> list[Peer]:
    return cluster.start(2)


def test_replicas_rank_alike_whichever_of_them_is_vacuumed(peers: list[Peer]) -> None:
    mail = Replicated(peers, "mail", sparse_vectors={"words": {"modifier": "idf"}})
    tidy, untidy = peers
    untidy.psql(f"ALTER TABLE {mail.table()} SET (autovacuum_enabled = off)")
    tidy.put(f"{mail.path}/index?wait=true", text_index("body"))
    tidy.put(f"{mail.path}/points?wait=true", {"points": list(map(point, range(POINTS)))})
    wait_until(lambda: all(peer.get(mail.path)["status"] == "green" for peer in peers), "the indexes")
    fresh = scores(tidy, mail)
    assert all(len(found) > 400 for found in fresh), fresh
    tap.same(scores(untidy, mail), fresh, "the scores of new replicas")

    def is_fresh_after_vacuum(peer: Peer) -> bool:
        peer.psql(f"VACUUM (INDEX_CLEANUP ON) {mail.table()}")
        return [list(found.items()) for found in scores(peer, mail)] == [list(found.items()) for found in fresh]

    for views in range(30):
        change = {"payload": {"views": views}, "points": list(range(7, POINTS, 100))}
        tidy.post(f"{mail.path}/points/payload?wait=true", change)
    wait_until(lambda: is_fresh_after_vacuum(tidy), "the first scores on the vacuumed replica")
    for found, wanted in zip(scores(untidy, mail), fresh, strict=True):
        tap.same(sorted(found), sorted(wanted), "the matches among dead rows")
        error = max(abs(found[number] / score - 1) for number, score in wanted.items())
        assert error < 0.2, f"dead rows move a score by {error:.0%}"
    wait_until(lambda: is_fresh_after_vacuum(untidy), "the first scores on the other replica")


def test_tokenizer_version_finds_chinese_japanese_korean_and_numbers(peers: list[Peer]) -> None:
    path = Replicated(peers, "news").path
    peers[0].put(f"{path}/index?wait=true", text_index("old", tokenizer="multilingual"))
    peers[0].put(f"{path}/index?wait=true", text_index("new", tokenizer_version=2))
    points = [{"id": i, "vector": {}, "payload": {"old": row[0], "new": row[0]}} for i, row in enumerate(LANGUAGES)]
    peers[0].put(f"{path}/points?wait=true", {"points": points})

    def ids(request: dict[str, Any]) -> list[int]:
        return [hit["id"] for hit in peers[1].post(f"{path}/points/query", request)["points"]]

    for number, (_, words, is_found_by_old) in enumerate(LANGUAGES):
        for field, wanted in (("new", [number]), ("old", [number] * is_found_by_old)):
            tap.same(ids({"query": {"text": words}, "using": field}), wanted, f"a query for {words} in {field}")
            condition = {"key": field, "match": {"text": words}}
            tap.same(ids({"filter": {"must": condition}}), wanted, f"a filter for {words} in {field}")
    schema = peers[1].get(path)["payload_schema"]
    tap.same([schema[field]["params"].get("tokenizer_version", "none") for field in ("old", "new")], ["none", 2])
    refusal = peers[0].request("PUT", f"{path}/index", text_index("new", tokenizer_version=4))
    tap.same((refusal.status, "tokenizer_version: value 4" in refusal.error), (422, True), refusal)


def test_a_phrase_lies_within_one_string(peers: list[Peer]) -> None:
    path = "/collections/strings"
    peers[0].put(path, {"vectors": {}, "shard_number": 2})
    peers[0].put(f"{path}/index?wait=true", text_index("tags"))
    peers[0].put(f"{path}/index?wait=true", text_index("notes[].tags", nested="notes"))
    lists = (["dark red", "wine glass"], ["red\nwine", "glass"], ["red", "wine", "red wine"])
    payloads = ({"tags": tags, "notes": [{"tags": "cork"}, {"tags": tags}]} for tags in lists)
    points = [{"id": i, "vector": {}, "payload": payload} for i, payload in enumerate(payloads)]
    peers[0].put(f"{path}/points?wait=true", {"points": points})
    for field in ("tags", "notes[].tags"):
        for typed, wanted in (('"red wine"', [1, 2]), ('glass -"red wine"', [0]), ("dark glass -cork", [0])):
            request = {"query": {"text": {"query": typed, "websearch": {"all_words": True}}}, "using": field}
            found = sorted(hit["id"] for hit in peers[1].post(f"{path}/points/query", request)["points"])
            tap.same(found, wanted, request)
        plan = json.dumps(peers[1].post(f"{path}/inspect/query", request))
        tap.same("textquery_for_joined" in plan, True, plan)


def test_websearch_reads_what_people_type_on_all_shards(peers: list[Peer]) -> None:
    path = "/collections/box"
    peers[0].put(path, {"vectors": {}, "shard_number": 4})
    english = {"stopwords": "english", "stemmer": {"type": "snowball", "language": "english"}, "tokenizer_version": 3}
    peers[0].put(f"{path}/index?wait=true", text_index("body", **english))
    bodies = ("red wine", "wine, red", "red availability", "C++ at 10.0.1.2", "C at 10.2.0.1", "she won")
    points = [{"id": i, "vector": {}, "payload": {"body": body}} for i, body in enumerate(bodies * 4)]
    peers[0].put(f"{path}/points?wait=true", {"points": points})

    def search(typed: str, websearch: object) -> dict[str, Any]:
        return {"query": {"text": {"query": typed, "websearch": websearch}}, "using": "body", "limit": 99}

    for typed, websearch, wanted in (
        ('"red wine"', True, {0}),
        ('"red wine"', False, {0, 1, 2}),
        ("red -wine", {}, {2}),
        ("availabili* won", True, {2, 5}),
        ("red availbility", {"all_words": True}, set()),
        ("red availbility", {"all_words": True, "typos": True}, {2}),
        ("c++", True, {3}),
        ("10.2.0.1", True, {4}),
        ("'); -- \" \0", True, set()),
    ):
        request = search(typed, websearch)
        fused = {"prefetch": request, "query": {"fusion": "rrf"}, "limit": 99}
        own_statistics = request | {"params": {"idf": {"corpus": {"must": {"has_id": [0, 1, 2]}}}}}
        for peer, body in zip((*peers, peers[0]), (request, fused, own_statistics), strict=True):
            found = sorted(hit["id"] for hit in peer.post(f"{path}/points/query", body)["points"])
            tap.same(found, [i for i in range(len(points)) if i % len(bodies) in wanted], body)
    for request, naming in ((search("a", "yes"), "boolean"), (search("x* " * 257, True), "256 phrases")):
        refusal = peers[1].request("POST", f"{path}/points/query", request)
        tap.same((refusal.status, naming in refusal.error), (400, True), refusal)
