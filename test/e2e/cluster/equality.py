# equality.py: every request goes to a single node and to one of three peers in turn, and the answers
# must be equal. There is no tolerance: scores, the order of ties, versions and the texts of errors count.
# SEED chooses the random cases, and VECEXT_TEST_SCALE multiplies their number.

import itertools
import json
import os
import random
import sys
from collections import Counter
from urllib.parse import quote

import tap
from peers import REPO, Cluster, wait_until

sys.path.append(str(REPO / "test/compare/qdrant"))
from peer import READS, ROUTES
from random_cases import random_steps

SEED = os.environ.get("SEED", "1")
RANDOM_CASES = 8 * int(os.environ.get("VECEXT_TEST_SCALE", "1"))
ALL_POINTS = {"limit": 10000, "with_payload": True, "with_vector": True}
QUERY = [0.3, -0.2, 0.9, 0.1]


class Twins:
    """A collection on both sides."""

    def __init__(self, single, peers, name, config):
        self.single, self.peers, self.turns = single, peers, itertools.cycle(peers)
        self.path = f"/collections/{name}"
        self.same("PUT", "", {"shard_number": 4} | config)

    def ask(self, method, path, body=None, ignored=()):
        peer = next(self.turns)
        wanted, found = (node.request(method, self.path + path, body) for node in (self.single, peer))
        what = f"{peer}> {method} {self.path}{path} {json.dumps(body)[:3000]}"
        assert wanted.status < 500, f"{what}: the single node fails with {wanted}"
        tap.same(comparable(found, ignored), comparable(wanted, ignored), what)
        return found

    def same(self, method, path, body=None, status=200):
        answer = self.ask(method, path, body)
        tap.same(answer.status, status, f"{method} {path}: {str(answer.body)[:500]}")
        return answer.body.get("result")

    def read(self, path, body, status=200):
        """Through every peer."""
        return [self.same("POST", path, body, status) for _ in self.peers].pop()

    def upsert(self, points, status=200):
        self.same("PUT", "/points?wait=true", {"points": points}, status)

    def change_schema(self, method, path, body=None):
        """Such a change has no number of its own. A peer reports the last one of its own shards."""
        return self.ask(method, f"{path}?wait=true", body, ignored=["operation_id"])

    def index(self, field, schema):
        tap.same(self.change_schema("PUT", "/index", {"field_name": field, "field_schema": schema}).status, 200)

    def info(self):
        """On a busy machine, a slow count of a field's points is kept for a moment."""

        def infos():
            return [self.ask("GET", "", ignored=["created_at"]).body["result"] for _ in self.peers]

        found = wait_until(infos, "equal info", seconds=30)
        tap.same(len({info["created_at"] for info in found}), 1, "times of creation among the peers")
        return found.pop()


def comparable(answer, ignored):
    """As text, since 5 == 5.0 and 0.0 == -0.0."""
    result = answer.body.get("result")
    if isinstance(result, dict):
        result = {key: value for key, value in result.items() if key not in ignored}
    return json.dumps([answer.status, answer.body["status"], result])


def items(count):
    draw = random.Random(count)
    return [
        {"id": n, "vector": [draw.uniform(-1, 1) for _ in QUERY], "payload": {"n": n, "g": n % 7, "k": f"k{n % 150}"}}
        for n in range(count)
    ]


def filled(sides, name, count=300, **config):
    twins = Twins(*sides, name, {"vectors": {"size": 4, "distance": "Cosine"}} | config)
    twins.upsert(items(count))
    return twins


def random_case(sides, number, seen):
    """Reads take turns in their consistency."""
    levels = itertools.cycle(("1", "2", "quorum", "majority", "all"))
    layout = {"shard_number": [4, 1, 3, 2][number % 4], "replication_factor": [3, 1, 2][number % 3]}
    create, *steps = random_steps(SEED, number)
    twins = Twins(*sides, f"random{number}", create.body | layout)
    for operation, body in steps:
        method, path = ROUTES[operation]
        if operation in READS:
            answer = twins.ask(method, f"{path}?consistency={next(levels)}", body)
        elif operation == "create_index":
            answer = twins.change_schema(method, path, body)
        elif operation == "delete_index":
            answer = twins.change_schema(method, path + quote(body, safe=""))
        else:
            answer = twins.ask(method, f"{path}?wait=true", body)
            twins.same("POST", "/points/scroll", ALL_POINTS)
        seen[operation if answer.status == 200 else answer.status] += 1
    twins.read("/points/count", {})
    twins.info()
    twins.same("DELETE", "")


def covered_everything(seen):
    print(f"# {seen.total()} random requests: {dict(seen)}")
    tap.same({*ROUTES, 400, 404} - {"create", "delete_index", *seen}, set(), "never seen")


def placement(twins):
    shards = [peer.get(f"{twins.path}/cluster")["local_shards"] for peer in twins.peers]
    tap.same(sorted(map(len, shards)), [1, 1, 2], "shards of each peer")
    found = sorted(itertools.chain(*shards), key=lambda shard: shard["shard_id"])
    tap.same(found, twins.single.get(f"{twins.path}/cluster")["local_shards"])


def counts_and_facets(twins):
    twins.index("k", "keyword")
    info = twins.info()
    tap.same((info["points_count"], info["payload_schema"]["k"]["points"]), (300, 300))
    for exact in (True, False):
        tap.same(twins.read("/points/count", {"exact": exact}), {"count": 300})
        tap.same(len(twins.read("/facet", {"key": "k", "limit": 20, "exact": exact})["hits"]), 20)
    tap.same(twins.change_schema("DELETE", "/index/k").status, 200)
    twins.read("/facet", {"key": "k"}, 400)


def pages(twins):
    ids, offset = [], 0
    while offset is not None:
        page = twins.same("POST", "/points/scroll", {"limit": 37, "offset": offset})
        ids += [point["id"] for point in page["points"]]
        offset = page["next_page_offset"]
    tap.same(ids, list(range(300)))
    tap.same(len(twins.read("/points/query", {"query": QUERY, "offset": 295})["points"]), 5)
    for query in (QUERY, None, {"nearest": QUERY, "mmr": {"candidates_limit": 50}}):
        twins.read("/points/query", {"query": query, "offset": 30, "with_payload": True, "with_vector": True})
    for id_, status in ((0, 200), (1, 200), (2, 200), (300, 404)):
        twins.same("GET", f"/points/{id_}", status=status)


def batches_and_older_routes(twins):
    for route, body in (
        ("query", {"query": 7}),
        ("search", {"vector": QUERY}),
        ("recommend", {"positive": [1, 2], "negative": [3]}),
        ("discover", {"target": 4, "context": [{"positive": 5, "negative": 6}]}),
    ):
        twins.read(f"/points/{route}", body | {"limit": 5, "with_vector": True})
        twins.read(f"/points/{route}/batch", {"searches": [body | {"limit": limit} for limit in range(1, 9)]})
        if route != "discover":
            groups = twins.read(f"/points/{route}/groups", body | {"group_by": "g", "limit": 5, "group_size": 4})
            tap.same([len(group["hits"]) for group in groups["groups"]], [4] * 5)
    for query in (QUERY, {"fusion": "rrf"}):
        body = {"prefetch": {"query": QUERY, "limit": 2}, "query": query, "group_by": "g", "limit": 5, "group_size": 4}
        tap.same([len(group["hits"]) for group in twins.read("/points/query/groups", body)["groups"]], [4] * 5)


def lookups(twins):
    filled((twins.single, twins.peers), "other", 7)
    twins.read("/points/query", {"query": 3, "lookup_from": {"collection": "other"}})
    twins.read("/points/query", {"query": 8, "lookup_from": {"collection": "other"}}, 404)
    groups = twins.read("/points/query/groups", {"query": QUERY, "group_by": "g", "with_lookup": "other"})["groups"]
    tap.same(sorted(group["lookup"]["id"] for group in groups), list(range(7)))


def samples_and_matrices(twins):
    few = {"filter": {"must": [{"key": "n", "range": {"lt": 20}}]}}
    for peer, limit in itertools.product(twins.peers, (12, 50)):
        sample = peer.post(f"{twins.path}/points/query", few | {"query": {"sample": "random"}, "limit": limit})
        ids = [point["id"] for point in sample["points"]]
        assert len(ids) == len(set(ids)) == min(limit, 20) and max(ids) < 20, ids
    tap.same(len(twins.read("/points/search/matrix/pairs", few | {"sample": 20})["pairs"]), 60)
    tap.same(twins.read("/points/search/matrix/offsets", few | {"sample": 20})["ids"], list(range(20)))


def batched_updates(twins):
    some, missing = list(range(20)), {"points": list(range(290, 320)), "payload": {"seen": True}}
    operations = [
        {"set_payload": {"points": some, "payload": {"n": -1}}},
        {"delete_vectors": {"points": [21], "filter": {"must": [{"key": "n", "range": {"lt": 0}}]}, "vector": [""]}},
        {"delete": {"filter": {"must_not": [{"has_vector": ""}]}}},
    ]
    twins.same("POST", "/points/batch?wait=true", {"operations": operations})
    tap.same(twins.read("/points/count", {}), {"count": 279})
    twins.read("/points/payload?wait=true", missing, 404)
    tap.same(twins.read("/points/payload", missing)["status"], "acknowledged")
    twins.read("/points/scroll", ALL_POINTS)


def with_three_replicas(sides):
    twins = filled(sides, "replicated", replication_factor=3)
    for check in (counts_and_facets, pages, batches_and_older_routes, samples_and_matrices, batched_updates):
        check(twins)


def extreme_values(sides):
    twins = Twins(*sides, "extremes", {"vectors": {"size": 2, "distance": "Dot"}})
    numbers = [2**53, 2**53 + 1, 2**63 - 1, 2**63, 2**64 - 2, 2**64 - 1]
    twins.upsert([{"id": n, "vector": [-0.0, 3e38], "payload": {"n": n, "\0": ["\0", 5.0, 5e-324]}} for n in numbers])
    twins.read("/points/scroll", ALL_POINTS)
    twins.read("/points/query", {"query": [1, 3e38]})
    for n in numbers:
        deepest = {"key": "n", "range": {"gte": n, "lte": n}}
        for _ in range(64):
            deepest = {"must": [deepest]}
        tap.same(twins.read("/points/count", {"filter": deepest}), {"count": 1}, n)
    twins.read("/points/query/groups", {"query": [1, 0], "group_by": "n", "filter": deepest})
    twins.read("/points/count", {"filter": {"must": [deepest]}}, 400)


def large_messages(sides):
    twins = Twins(*sides, "large", {"vectors": {"size": 20000, "distance": "Euclid"}, "shard_number": 1})
    for n in range(2):
        twins.upsert([{"id": n, "vector": [n] * 20000, "payload": {"text": "x" * 5_000_000}}])
    twins.read("/points/query", {"query": 0, "with_payload": True, "with_vector": True})


def vector_names(sides):
    twins = Twins(*sides, "names", {"vectors": {}})
    for size, distance in ((2, "Dot"), (3, "Cosine")):
        config = {"dense": {"size": size, "distance": distance}}
        tap.same(twins.change_schema("PUT", "/vectors/v", config).status, 200)
        twins.upsert([{"id": n, "vector": {"v": [n, 1, 2][:size]}} for n in range(12)])
        query = {"query": QUERY[:size], "using": "v", "with_vector": True}
        twins.read("/points/query", query)
        tap.same(twins.change_schema("DELETE", "/vectors/v").status, 200)
        twins.read("/points/query", query, 400)


def sparse_vectors(sides):
    limits = {"enabled": True, "max_collection_vector_size_bytes": 3200}
    twins = Twins(*sides, "sparse", {"sparse_vectors": {"s": {"modifier": "idf"}}, "strict_mode_config": limits})
    points = [p | {"vector": {"s": {"indices": [p["id"] % 5, 2**32 - 1], "values": [1, -0.5]}}} for p in items(200)]
    twins.upsert(points)
    corpus = {"corpus": {"must": [{"key": "g", "match": {"value": 1}}]}}
    queries = (3, {"recommend": {"positive": [1], "negative": [2], "strategy": "best_score"}})
    for query, idf in itertools.product(queries, ("global", corpus)):
        body = {"query": query, "using": "s", "params": {"idf": idf}, "with_vector": True}
        tap.same(len(twins.read("/points/query", body | {"offset": 5})["points"]), 10)
        twins.read("/points/query/groups", body | {"group_by": "g"})
    cut = {"query": 3, "using": "s", "params": {"max_sparse_dims": 1}, "limit": 200}
    tap.same(len(twins.read("/points/query", cut)["points"]), 39)
    for _ in twins.peers:
        twins.upsert(points[:1], 400)


def text_queries(sides):
    twins = Twins(*sides, "texts", {"vectors": {"size": 4, "distance": "Dot"}, "replication_factor": 3})
    twins.index("t", {"type": "text", "scoring": True})
    draw, words = random.Random(1), ["red", "fox", "den", "sea", "hill"]
    texts = [" ".join(draw.choices(words, k=1 + n % 6)) for n in range(80)]
    twins.upsert([point | {"payload": point["payload"] | {"t": text}} for point, text in zip(items(80), texts)])
    text = {"query": {"text": {"query": "red fox", "scoring": {"bm25": {"k": 2, "b": 0.5}}}}, "using": "t"}
    corpus = {"params": {"idf": {"corpus": {"must": [{"key": "g", "match": {"value": 1}}]}}}}
    for more, level in itertools.product(
        ({"offset": 5}, corpus, {"prefetch": {"limit": 40}}), ("1", "majority", "all")
    ):
        found = twins.read(f"/points/query?consistency={level}", text | more | {"with_payload": True})
        tap.same(len(found["points"]), 10)
    twins.read("/points/query/groups", text | {"group_by": "g"})
    hybrid = {
        "query": {"dbsf": {"weights": [2, 1]}},
        "prefetch": [text, {"query": QUERY}],
        "with_prefetch_scores": True,
    }
    searches = [hybrid, {"query": 999}, text | {"using": "g"}]
    found = twins.read("/points/query/batch", {"searches": searches, "on_error": "fail_query"})
    tap.same([one.get("error", {}).get("code") for one in found], [None, "point_not_found", "bad_request"])


def tenant_filters(sides):
    twins = filled(sides, "tenants", strict_mode_config={"enabled": True, "require_tenant_filter": True})
    twins.index("k", {"type": "keyword", "is_tenant": True})
    twins.read("/points/count", {}, 400)
    tap.same(twins.read("/points/count", {"filter": {"must": [{"key": "k", "match": {"value": "k1"}}]}}), {"count": 2})


def multivectors(sides):
    multi = {"size": 4, "distance": "Cosine", "datatype": "float16", "multivector_config": {"comparator": "max_sim"}}
    twins = Twins(*sides, "late", {"vectors": multi, "replication_factor": 2})
    rows = [point["vector"] for point in items(64)]
    twins.upsert([point | {"vector": rows[n : n + 1 + n % 4]} for n, point in enumerate(items(60))])
    twins.read("/points/scroll", ALL_POINTS)
    recommend = {"positive": [1, QUERY], "negative": [rows[:2]], "strategy": "sum_scores"}
    for query in (3, QUERY, {"recommend": recommend}, {"nearest": rows[:3], "mmr": {"candidates_limit": 20}}):
        tap.same(len(twins.read("/points/query", {"query": query, "with_vector": True})["points"]), 10)


def strict_limits(sides):
    """No peer reaches a limit with its own shards."""
    points = [point | {"payload": {"text": "x" * 1000}} for point in items(600)]
    for limit, value in (
        ("max_points_count", 600),
        ("max_collection_vector_size_bytes", 9600),
        ("max_collection_payload_size_bytes", 600_000),
    ):
        twins = filled(sides, limit, 1, strict_mode_config={"enabled": True, limit: value})
        twins.upsert(points)
        for _ in twins.peers:
            twins.upsert(points[:1], 400)


def searches_of_an_index(sides):
    """Results of so small an index are exact too, so the shard's last statement must show the choice."""
    thresholds = {"hnsw_config": {"full_scan_threshold": 10}, "optimizers_config": {"indexing_threshold": 1}}
    twins = filled(sides, "graph", 100, shard_number=1, **thresholds)
    owner = next(peer for peer in twins.peers if peer.get(f"{twins.path}/cluster")["local_shards"])

    def searches_exactly(peer):
        tap.same(len(peer.post(f"{twins.path}/points/query", {"query": QUERY})["points"]), 10)
        searches = "SELECT query FROM pg_stat_activity WHERE query LIKE 'SELECT t.id, t.version%'"
        statement = owner.psql(f"{searches} ORDER BY query_start DESC LIMIT 1")
        assert "LIMIT 10" in statement, statement
        return "IS NOT NULL" in statement

    assert all(map(searches_exactly, twins.peers))
    twins.upsert(items(700))
    wait_until(lambda: not any(map(searches_exactly, twins.peers)), "searches of the index", seconds=30)
    tap.same(twins.info()["indexed_vectors_count"], 700)
    groups = twins.read("/points/query/groups", {"query": QUERY, "group_by": "g", "limit": 3})["groups"]
    tap.same([len(group["hits"]) for group in groups], [3] * 3)


def main():
    with Cluster() as cluster:
        single = cluster.single(name="single").launch()
        peers = cluster.start(3)
        sides = (single.wait_ready(), peers)
        twins = filled(sides, "items")
        cluster.case("points lie in the same shards, spread over all peers", placement, twins)
        cluster.case("counts, facets and collection info", counts_and_facets, twins)
        cluster.case("pages and single points", pages, twins)
        cluster.case("batches, groups and the older search routes", batches_and_older_routes, twins)
        cluster.case("lookups in another collection", lookups, twins)
        cluster.case("samples and distance matrices", samples_and_matrices, twins)
        cluster.case("batches of updates, and missing points", batched_updates, twins)
        cluster.case("the same with three replicas of each shard", with_three_replicas, sides)
        cluster.case("64-bit bounds, NUL, -0.0, overflowing scores and the deepest filter", extreme_values, sides)
        cluster.case("messages beyond gRPC's default limit", large_messages, sides)
        cluster.case("a vector that is deleted and created with another size", vector_names, sides)
        cluster.case("sparse vectors: IDF, ties, and their size in strict mode", sparse_vectors, sides)
        cluster.case("text queries, scores of prefetches, and errors within a batch", text_queries, sides)
        cluster.case("every peer requires a tenant filter", tenant_filters, sides)
        cluster.case("multivectors, with two replicas of each shard", multivectors, sides)
        cluster.case("strict mode limits the size of the whole collection", strict_limits, sides)
        cluster.case("a peer without shards searches the index too", searches_of_an_index, sides)
        seen = Counter()
        for number in range(RANDOM_CASES):
            cluster.case(f"random case {number} of seed {SEED}", random_case, sides, number, seen)
        tap.case("the random cases had every kind of request, and errors", covered_everything, seen)
    tap.finish()


if __name__ == "__main__":
    main()
