# restrictions.py: in random nested queries, groups and lookups, every returned point passes every
# filter, shard key and token that governs it. SEED chooses the data and the requests.

import collections
import json
import os
import re

import tap
from grpc_call import grpc_call
from peers import Cluster, wait_for_agreement, wait_until
from tap import same
from tenant_world import ALL, KEYS, RANKINGS, World, grpc_text, keys_of, levels_of
from tokens import signed_token

SEED = int(os.environ.get("SEED", "1"))
SCALE = int(os.environ.get("VECEXT_TEST_SCALE", "1"))
API_KEY = "the main key of the test, long enough for tokens"
RUNS = 5  # to find groups, and as many to fill them
DEADLINE_EXCEEDED, INTERNAL, UNAVAILABLE = 4, 13, 14


def read(world, collection, route, body):
    world.last = (collection, route, body)
    return world.peer.post(f"/collections/{collection}/{route}?consistency={world.choice(['1', 'all'])}", body)


def identity(hit):
    return hit.get("shard_key"), hit["id"], hit["payload"]


def check_hits(world, collection, body, hits):
    allowed = [(point.key, point.id, point.payload) for point in world.allowed(collection, body)]
    same([hit for hit in hits if identity(hit) not in allowed], [], "forbidden points")


def check_answer(world, collection, body, hits):
    check_hits(world, collection, body, hits)
    if all(level["limit"] == ALL for level in levels_of(body)):
        same({hit["id"] for hit in hits}, {point.id for point in world.allowed(collection, body)}, "ids")
    return len(hits)


def check_lookups(world, body, groups):
    for group in groups:
        named = [point for point in world.under(body["with_lookup"], body["shard_key"]) if point.id == group["id"]]
        own = [point for point in named if point.key == group["hits"][0].get("shard_key")]
        wanted = [(point.key, point.id, point.payload) for point in own or named] or [None]
        found = identity(group["lookup"]) if "lookup" in group else None
        assert found in wanted, f"the lookup {found} is not among {wanted}"


# ---- Each property makes one random request, and returns how much it has checked. ----


def any_query(world, collection):
    limits = world.choice([[ALL], [2, 5, ALL]])
    return world.level(world.randrange(4), limits, [*RANKINGS, "mmr", "sample"]) | world.scope(collection)


def queries(world, collection):
    body = any_query(world, collection)
    return check_answer(world, collection, body, read(world, collection, "points/query", body)["points"])


def batches(world, collection):
    bodies = [any_query(world, collection) for _ in range(3)]
    batch = {"searches": bodies} | world.maybe(0.5, on_error="fail_query")
    answers = zip(bodies, read(world, collection, "points/query/batch", batch), strict=True)
    return sum(check_answer(world, collection, body, answer["points"]) for body, answer in answers)


def grouping(world):
    sizes = {"limit": world.randint(1, 5), "group_size": world.randint(1, 3)}
    return sizes | {"group_by": "parent", "with_lookup": world.choice(list(KEYS))}


def older_request(world, collection, route):
    inputs = {"search": {"vector": world.vector()}, "recommend": {"positive": [world.vector()]}}
    inputs |= {"discover": {"target": world.vector()}, "scroll": {}}
    return inputs[route] | {"limit": ALL, "filter": world.filter()} | world.scope(collection)


def groups_and_lookups(world, collection):
    route = world.choice(["query", "query", "search", "recommend"])
    body = any_query(world, collection) if route == "query" else older_request(world, collection, route)
    body |= grouping(world)
    groups = read(world, collection, f"points/{route}/groups", body)["groups"]
    for group in groups:
        check_hits(world, collection, body, group["hits"])
        same({hit["payload"].get("parent") for hit in group["hits"]}, {group["id"]}, "values of a group")
    check_lookups(world, body, groups)
    return len(groups)


def widened(level, factor):
    inner = [widened(each, factor) | {"limit": each["limit"] * factor} for each in level.get("prefetch", [])]
    return level | ({"prefetch": inner} if inner else {})


def by_parent(hits):
    first_mentions, groups = {}, collections.defaultdict(list)
    for hit in hits:
        if first_mentions.setdefault(hit["id"], hit) is hit:
            groups[hit["payload"]["parent"]].append(hit)
    return list(groups.values())


def groups_over_prefetches(world, collection):
    """The first run has multiplied limits. Further runs bring as many groups and hits as there are."""
    plain = world.level(world.randint(1, 2), [1, 3, 9]) | world.scope(collection) | {"limit": 100 * ALL}
    body = plain | grouping(world)
    limit, size = body["limit"], body["group_size"]
    grouped = {"must": [plain.get("filter", {})], "must_not": [{"is_empty": {"key": "parent"}}]}
    first = by_parent(read(world, collection, "points/query", widened(plain, size) | {"filter": grouped})["points"])
    found = [group["hits"] for group in read(world, collection, "points/query/groups", body)["groups"]]
    wanted = [hits[:size] for hits in first[:limit]]
    if [len(hits) for hits in wanted] == [size] * limit:
        same(found, wanted)
    elif "fusion" in body["query"]:
        same([hits[: len(start)] for hits, start in zip(found, wanted, strict=False)], wanted, "the first hits")
    allowed = [point for point in world.allowed(collection, body) if "parent" in point.payload]
    if len({point.id for point in allowed}) == len(allowed):
        sizes = collections.Counter(point.payload["parent"] for point in allowed)
        assert len(found) == min(limit, len(sizes)) or sum(map(len, found)) >= RUNS, f"{len(found)} groups of {sizes}"
        missing = sum(min(size, sizes[hits[0]["payload"]["parent"]]) - len(hits) for hits in found)
        assert missing == 0 or sum(map(len, found)) > RUNS * size, f"{missing} hits are missing"
    return len(found)


def older_routes(world, collection):
    route = world.choice(["search", "recommend", "discover"])
    bodies = [older_request(world, collection, route) for _ in range(3)]
    answers = [read(world, collection, f"points/{route}", bodies[0])]
    answers += read(world, collection, f"points/{route}/batch", {"searches": bodies[1:]})
    return sum(check_answer(world, collection, *each) for each in zip(bodies, answers, strict=True))


def scrolls_and_counts(world, collection):
    body = older_request(world, collection, "scroll")
    allowed = world.allowed(collection, body)
    scope = {"filter": body["filter"], "shard_key": body["shard_key"]}
    same(read(world, collection, "points/count", scope)["count"], len(allowed))
    facets = read(world, collection, "facet", scope | {"key": "x"})["hits"]
    same({hit["value"]: hit["count"] for hit in facets}, collections.Counter(point.payload["x"] for point in allowed))
    return check_answer(world, collection, body, read(world, collection, "points/scroll", body)["points"])


def dot(a, b):
    return sum(x * y for x, y in zip(a, b, strict=True))


def matrices(world, collection):
    body = {"filter": world.filter(), "shard_key": world.scope(collection)["shard_key"], "sample": 6}
    allowed = world.allowed(collection, body)
    possible = {(a.id, b.id, dot(a.vector, b.vector)) for a in allowed for b in allowed}
    pairs = read(world, collection, "points/search/matrix/pairs", body)["pairs"]
    same({(pair["a"], pair["b"], pair["score"]) for pair in pairs} - possible, set(), "forbidden pairs")
    return len(pairs)


def ids_as_examples(world, collection):
    """The scores show whose vector the id has named."""
    source = world.choice([collection, *KEYS])
    example = world.choice(world.points[source]).id
    body = {"query": example, "with_vector": True} | world.scope(collection)
    place = {"collection": source} | world.maybe(0.3, shard_key=world.choice(KEYS[source]))
    body |= world.maybe(0.5 if source == collection else 1, lookup_from=place)
    named = [point for point in world.points[source] if point.id == example]
    if (key := body.get("lookup_from", {}).get("shard_key")) is not None:
        meant = [point for point in named if point.key == key]
    else:
        meant = [point for point in named if point.key in keys_of(source, body["shard_key"])] or named
    if not meant:
        same(world.peer.request("POST", f"/collections/{collection}/points/query", body).status, 404, body)
        return 1
    hits = read(world, collection, "points/query", body)["points"]
    check_hits(world, collection, body, hits)
    scores = [[dot(point.vector, hit["vector"]) for hit in hits] for point in meant]
    assert [hit["score"] for hit in hits] in scores, f"the example was none of {meant}"
    return len(hits)


def token_for(readable):
    return signed_token(API_KEY, access=[{"collection": name, "access": "r"} for name in readable])


def tokens(world, collection):
    route, form = world.choice(["query", "query", "recommend"]), world.choice(["", "/batch", "/groups"])
    body = any_query(world, collection) if route == "query" else older_request(world, collection, route)
    source = world.choice(list(KEYS))
    world.choice(levels_of(body))["lookup_from"] = {"collection": source}
    body = {"": body, "/batch": {"searches": [body]}, "/groups": body | grouping(world)}[form]
    readable = world.sample(list(KEYS), 2)
    path = f"/collections/{collection}/points/{route}{form}"
    world.last = (readable, path, body)
    answer = world.peer.request("POST", path, body, {"api-key": token_for(readable)})
    same(answer.status, 200 if {collection, source, body.get("with_lookup", source)} <= set(readable) else 403, answer)
    return 1


def over_grpc(world, collection):
    method = world.choice(["Query", "QueryBatch", "QueryGroups", "SearchGroups", "RecommendGroups"])
    if method.startswith("Query"):
        body = world.level(2, [ALL], ["nearest"], ["rrf", "dbsf"]) | world.scope(collection)
    else:
        body = older_request(world, collection, "scroll")
    text = f"collection_name: '{collection}' with_payload {{ enable: true }} {grpc_text(body)} "
    text += {"SearchGroups": "vector: [1, 2]", "RecommendGroups": "positive_vectors { data: [1, 2] }"}.get(method, "")
    if method == "QueryBatch":
        text = f"collection_name: '{collection}' query_points {{ {text} }}"
    elif method.endswith("Groups"):
        text += " group_by: 'parent' group_size: 2 with_lookup { collection: 'parents' }"
    world.last = (method, text)
    code, answer = grpc_call(world.peer, method, text, "Points")
    same(code, 0, answer)
    names = set(re.findall(r'"(\w+/\w+/\d+)"', answer))
    allowed = world.allowed(collection, body) + world.under("parents", body["shard_key"])
    same(names - {point.payload["name"] for point in allowed}, set(), "forbidden points")
    return len(names)


def holds(world, check, rounds):
    world.seed(f"{SEED} {check.__name__}")
    checked, world.last = 0, None
    for _ in range(rounds):
        try:
            checked += check(world, world.collection())
        except AssertionError as error:
            raise AssertionError(f"with SEED={SEED}, after {json.dumps(world.last)}") from error
    assert checked >= rounds / 2, f"only {checked} results in {rounds} rounds"


# ---- fixed cases ----


def fusions_of_three_points(peer):
    path = "/collections/three/points"
    peer.put("/collections/three", {"vectors": {"size": 1, "distance": "Dot"}})
    payloads = [{"owner": owner, "kind": kind} for owner, kind in (("me", "pdf"), ("other", "pdf"), ("me", "png"))]
    peer.put(f"{path}?wait=true", {"batch": {"ids": [1, 2, 3], "vectors": [[1], [2], [3]], "payloads": payloads}})
    mine, pdf = ({"should": [{"key": key, "match": {"value": value}}]} for key, value in payloads[0].items())
    body = {"prefetch": {"query": [1], "filter": pdf}, "query": {"fusion": "dbsf"}, "filter": mine}
    same([hit["id"] for hit in peer.post(f"{path}/query", body)["points"]], [1])


def books_of_a_hybrid_search(peer):
    path = "/collections/books"
    vectors = {"vectors": {"size": 2, "distance": "Dot"}, "sparse_vectors": {"words": {}}}
    peer.put(path, vectors | {"shard_number": 3})
    values = [{"": [999 - i, 1], "words": {"indices": [3], "values": [999 - i]}} for i in range(240)]
    points = [{"id": i, "vector": vector, "payload": {"book": i // 60}} for i, vector in enumerate(values)]
    peer.put(f"{path}/points?wait=true", {"points": points})
    dense, sparse = {"query": [1, 0]}, {"query": {"indices": [3], "values": [1]}, "using": "words"}
    fusion = {"prefetch": [dense, sparse], "query": {"fusion": "rrf"}}
    wanted = [list(range(first, first + 4)) for first in (0, 60, 120)]

    def books(body):
        sizes = {"group_by": "book", "limit": 3, "group_size": 4}
        groups = peer.post(f"{path}/points/query/groups", body | sizes)["groups"]
        scores = [hit["score"] for group in groups for hit in group["hits"]]
        same(scores, sorted(scores, reverse=True))
        return [[hit["id"] for hit in group["hits"]] for group in groups]

    for body in (
        fusion,
        fusion | {"query": {"fusion": "dbsf"}},
        {"prefetch": sparse} | dense,
        {"prefetch": fusion, "query": {"formula": "$score"}},
        {"prefetch": {"query": {"nearest": [1, 0], "mmr": {}}}} | dense,
        {"prefetch": sparse | {"limit": 2**62}} | dense,
    ):
        same(books(body), wanted, body)
    same(books(fusion | {"score_threshold": 0.4}), wanted[:1])
    text = "collection_name: 'books' group_by: 'book' limit: 3 group_size: 4 query { fusion: RRF }"
    code, answer = grpc_call(peer, "QueryGroups", text + f" prefetch {{ {grpc_text(dense | {'limit': 2})} }}", "Points")
    same((code, answer.count("hits {")), (0, 12), answer)
    peer.request("PATCH", path, {"strict_mode_config": {"enabled": True, "max_query_limit": 12}})
    same(peer.request("POST", f"{path}/points/query", dense | {"limit": 40}).status, 400)
    same(books(fusion), wanted)


def consistency_reaches_every_read(cluster, peer):
    """`pair` loses one of its two replicas, and no majority is left to evict it."""
    second = cluster.peer(bootstrap=peer).start()
    wait_for_agreement([peer, second])
    peer.put(
        "/collections/pair", {"vectors": {"size": 2, "distance": "Dot"}, "shard_number": 1, "replication_factor": 2}
    )
    peer.put("/collections/pair/points?wait=true", {"points": [{"id": 1, "vector": [1, 1]}]})
    wait_until(lambda: peer.post("/collections/pair/points/count", {})["count"] == 1, "the point")
    second.kill()
    for route, body in (
        ("query", {"query": 1, "lookup_from": {"collection": "pair"}}),
        ("query/groups", {"group_by": "x", "with_lookup": "pair"}),
    ):
        path = f"/collections/flat/points/{route}"
        peer.post(path, body)
        answer = peer.request("POST", f"{path}?consistency=all&timeout=1", body)
        assert answer.status in (408, 500, 503), answer
    batch = "collection_name: 'pair' query_points { read_consistency { factor: 1 } }"
    same(grpc_call(peer, "QueryBatch", batch, "Points")[0], 0)
    answer = grpc_call(
        peer, "QueryBatch", batch + " query_points { read_consistency { type: All } } timeout: 1", "Points"
    )
    assert answer[0] in (DEADLINE_EXCEEDED, INTERNAL, UNAVAILABLE), answer


PROPERTIES = [
    ("nested queries return exactly what their filters and keys allow", queries, 150),
    ("batches keep each query's restrictions", batches, 20),
    ("groups and their lookups stay within filters and keys", groups_and_lookups, 80),
    ("groups over prefetches are as many and as full as they can be", groups_over_prefetches, 50),
    ("older searches stay within filters and keys", older_routes, 25),
    ("scrolls, counts and facets stay within filters and keys", scrolls_and_counts, 25),
    ("matrices score only allowed points", matrices, 25),
    ("ids name the examples of the right key", ids_as_examples, 80),
    ("tokens cover every collection that a request names", tokens, 60),
    ("gRPC calls stay within filters and keys", over_grpc, 30),
]


def main():
    with Cluster({"service.api_key": API_KEY, "service.jwt_rbac": True}) as cluster:
        [peer] = cluster.start(1)
        world = World(SEED)
        world.fill(peer)
        tap.case("a fusion obeys two filters", fusions_of_three_points, peer)
        tap.case("a hybrid search finds full groups behind a large one", books_of_a_hybrid_search, peer)
        for name, check, rounds in PROPERTIES:
            tap.case(f"{rounds * SCALE} {name}", holds, world, check, rounds * SCALE)
        cluster.case("consistency reaches lookups and gRPC's batches", consistency_reaches_every_read, cluster, peer)
    tap.finish()


if __name__ == "__main__":
    main()
