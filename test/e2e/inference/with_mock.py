# with_mock.py: an outside service embeds texts, and its failures write nothing.
# Its mock speaks both protocols, and reads a text as its vector's JSON.
import contextlib
import itertools
import json
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from grpc_call import grpc_call
from mock_server import MockServer
from peers import wait_until
from tap import same

C, KEY = "/collections/c", "sk-secret"
WORKERS = 16
SETTINGS = {"service.api_key": "manager", "service.read_only_api_key": "reader"}


def embed(call):
    if call.path == "/qdrant":
        inputs = call.body["inputs"]
        return 200, {"embeddings": [json.loads(i["data"]) if i["data_type"] == "text" else [7, 7] for i in inputs]}
    texts = enumerate(call.body["input"])
    data = [{"index": i, "embedding": json.loads(content.partition(": ")[2])} for i, content in texts]
    return 200, {"data": data[::-1], "usage": {"total_tokens": 5}}


def text(vector, model="listed"):
    return {"text": json.dumps(vector), "model": model}


def points(*inputs, name="dense"):
    return {"points": [{"id": i, "vector": {name: given}, "payload": {"g": i % 2}} for i, given in enumerate(inputs)]}


def upsert(node, *inputs, name="dense", query="", headers=None):
    return node.request("PUT", f"{C}/points{query}", points(*inputs, name=name), headers)


def stored(node, name="dense"):
    page = node.post(f"{C}/points/scroll", {"with_vector": True, "limit": 100})
    return [point["vector"][name] for point in page["points"]]


def nearest(query):
    return {"query": query, "using": "dense"}


def refused(answer, status, words):
    assert answer.status == status and words in answer.error, answer
    assert KEY not in answer.error and "127.0.0.1" not in answer.error, answer


def hold_next_call():
    release = threading.Event()
    service.planned = [lambda call: release.wait() and embed(call)]
    return release


@pytest.fixture(scope="session")
def node(cluster):
    node = cluster.single({f"inference.{key}": value for key, value in SECTION.items()})
    node.settings["service.max_workers"] = WORKERS
    node.start().put(C, {"vectors": VECTORS, "sparse_vectors": {"sparse": {}}})
    return node


@pytest.fixture(autouse=True)
def no_calls_or_points(node):
    service.planned, service.calls = [], []
    node.post(f"{C}/points/delete", {"filter": {}})


def test_texts_go_in_batches_over_one_connection(node):
    vectors = [[i % 10, 1] for i in range(15)]
    same(upsert(node, *map(text, vectors), [5, 5]).status, 200)
    same(stored(node), [*vectors, [5, 5]])
    calls = service.take_calls()
    same([len(call.body["input"]) for call in calls], [4, 4, 2], "equal texts go once")
    same(calls[2].body, {"model": "remote:v1", "input": ["passage: [8, 1]", "passage: [9, 1]"], "dimensions": 2})
    same(
        {(c.path, c.headers["authorization"], c.port) for c in calls},
        {("/v1/embeddings", f"Bearer {KEY}", calls[0].port)},
    )
    same(upsert(node, *({"text": f"[{i}, 1]" + " " * 600_000, "model": "LISTED"} for i in range(2))).status, 200)
    same(len(service.take_calls()), 2, "long texts go alone")
    node.put(f"{C}/points/vectors", {"points": [{"id": 0, "vector": {"dense": text([3, 4])}}]})
    same(stored(node)[0], [3, 4])
    same(upsert(node, text([1, 2])).body["usage"]["inference"], {"models": {"listed": {"tokens": 5}}})


def test_other_models_go_to_qdrants_address(node):
    odd = 'a "b"\n\\ é'
    given = [
        text([1, 2], odd) | {"options": {"x": 1}},
        {"image": odd, "model": odd},
        {"object": {"a": 1}, "model": odd},
    ]
    same(upsert(node, *given, text([3, 4])).status, 200)
    same(stored(node), [[1, 2], [7, 7], [7, 7], [3, 4]])
    sent = [("[1, 2]", "text", {"x": 1}), (odd, "image", None), ({"a": 1}, "object", None)]
    inputs = [{"data": data, "data_type": kind, "model": odd, "options": options} for data, kind, options in sent]
    same(service.take_calls()[0].body, {"inputs": inputs, "inference": "update", "token": KEY})
    node.post(f"{C}/points/query", nearest(text([1, 2], "m")))
    same(service.take_calls()[0].body["inference"], "search")


def test_it_may_return_sparse_vectors_and_multivectors(node):
    upsert(node, text({"indices": [9, 2], "values": [1, 3]}, "m"), name="sparse")
    same(stored(node, "sparse"), [{"indices": [2, 9], "values": [3, 1]}])
    upsert(node, text([[1, 2], [3, 4]], "m"), name="multi")
    same(stored(node, "multi"), [[[1, 2], [3, 4]]])
    same(upsert(node, {"text": "sky", "model": "Qdrant/bm25"}, name="sparse").status, 200)
    same(len(service.calls), 2, "BM25 stays local")


def all_searches(node, a, b):
    pairs, naive = [{"positive": a, "negative": b}], {"naive": {"a": 1, "b": 1, "c": 1}}
    feedback = [{"example": a, "score": 1}, {"example": b, "score": 0}]
    queries = [
        a,
        {"recommend": {"positive": [a, 1], "negative": [b]}},
        {"discover": {"target": b, "context": pairs}},
        {"context": pairs},
        {"relevance_feedback": {"target": a, "feedback": feedback, "strategy": naive}},
    ]
    nested = nearest([1, 1]) | {"prefetch": nearest([1, 2]) | {"prefetch": nearest(b) | {"limit": 2}}}
    return [
        node.post(f"{C}/points/query/batch", {"searches": [*map(nearest, queries), nested]}),
        node.post(f"{C}/points/query/groups", nearest(a) | {"group_by": "g"}),
        node.post(f"{C}/inspect/query", nearest(a))["points"],
    ]


def test_a_text_finds_what_its_vector_finds(node):
    upsert(node, *([i, 9 - i * i] for i in range(6)))
    same(all_searches(node, text([1, 0]), text([0, 1])), all_searches(node, [1, 0], [0, 1]))
    same([call.body["input"] for call in service.calls], [["query: [0, 1]", "query: [1, 0]"], *[["query: [1, 0]"]] * 2])
    spans = json.dumps(node.post(f"{C}/inspect/query", nearest(text([1, 0])))["spans"])
    assert '"gen_ai.usage.input_tokens": 5' in spans, spans


def test_a_refused_input_can_fail_only_its_query(node):
    upsert(node, [1, 2])
    image = nearest({"image": "x", "model": "listed"})
    batch = {"searches": [image, nearest(text([1, 1]))]}
    refused(node.request("POST", f"{C}/points/query/batch", batch), 400, "takes only text")
    bad, good = node.post(f"{C}/points/query/batch", batch | {"on_error": "fail_query"})
    assert "takes only text" in str(bad["error"]) and good["points"][0]["score"] == 3, (bad, good)
    same(node.post(f"{C}/points/query/batch", {"searches": [image], "on_error": "fail_query"}), [bad])


def test_grpc_embeds_too(node):
    for model in ("listed", "m"):
        document = f'document {{ text: "[{len(model)}, 0]" model: "{model}" }}'
        vectors = f'vectors {{ vectors {{ vectors {{ key: "dense" value {{ {document} }} }} }} }}'
        update = f'collection_name: "c" points {{ id {{ num: 1 }} {vectors} }}'
        same(grpc_call(node, "Upsert", update, "Points", {"api-key": "reader"})[0], 7)
        same(service.take_calls(), [])
        same(grpc_call(node, "Upsert", update, "Points")[0], 0)
        query = f'collection_name: "c" using: "dense" query {{ nearest {{ {document} }} }}'
        assert f"score: {len(model) ** 2} " in grpc_call(node, "Query", query, "Points")[1]
        service.planned = [(400, {"error": "too long"})]
        same(grpc_call(node, "Query", query, "Points")[0], 3)
        same(len(service.take_calls()), 3)


def test_passing_failures_are_retried(node):
    service.planned, start = [None, (429, "", ("Retry-After", 1))], time.monotonic()
    same(upsert(node, text([1, 2])).status, 200)
    assert time.monotonic() - start >= 1
    same((stored(node), len(service.calls)), ([[1, 2]], 3))


def test_a_failure_writes_nothing(node):
    def answer(*vectors, index=0):
        return [(200, {"data": [{"index": index, "embedding": vector} for vector in vectors]})]

    fresh = itertools.count(100)  # a repeated text would not be sent again
    for failures, status, words in [
        ([(503, "")] * 3, 500, "status 503"),
        ([(500, {"error": {"message": "input (702 tokens) is too large to process"}})], 400, "702 tokens"),
        ([(429, "", ("Retry-After", 3600))], 429, "too many requests"),
        ([(401, {"error": {"message": f"wrong key {KEY}"}})], 500, "status 401"),
        ([(400, {"error": {"message": f"too\nlong for {KEY} " + "é" * 999}})], 400, "too long for ***"),
        ([(307, "", ("Location", service.url + "/elsewhere"))], 500, "status 307"),
        ([(200, "<html>")], 500, "not JSON"),
        (answer(), 500, "0 vectors for 1 inputs"),
        (answer([1, 2], index=1), 500, "index is too large"),
        (answer([1, 1e300]), 500, "number is too large"),
        (answer([1, None]), 500, "unusable answer"),
        (answer([1, 2, 3]), 400, "expected dim: 2, got 3"),
    ]:
        operations = [{"upsert": points([1, 1])}, {"upsert": points(*(text([next(fresh), 1]) for _ in range(5)))}]
        service.planned = [embed, *failures]
        refused(node.request("POST", f"{C}/points/batch", {"operations": operations}), status, words)
        same((stored(node), len(service.take_calls())), ([], 1 + len(failures)), words)
    service.planned = [None] * 9
    refused(upsert(node, text([1, 2])), 500, "gave no answer")
    assert "wrong key ***" in node.log() and KEY not in node.log()


def test_a_repeated_request_pays_only_for_the_rest(node):
    vectors = [[i, 77] for i in range(10)]
    for _ in range(2):
        service.planned = [embed, (429, "", ("Retry-After", 60))]
        refused(upsert(node, *map(text, vectors)), 429, "longer `timeout`")
    service.take_calls()
    node.post(f"{C}/points/query", nearest(text(vectors[0])))
    upsert(node, text(vectors[0], "m"))
    same(len(service.take_calls()), 2, "a search and another model get their own vectors")
    same((upsert(node, *map(text, vectors)).status, stored(node)), (200, vectors))
    same([call.body["input"] for call in service.calls], [["passage: [8, 77]", "passage: [9, 77]"]])


def test_azures_deployments_get_the_key_in_their_header(node):
    same(upsert(node, text([1, 2], "azure"), text([1, 2])).status, 200)
    wanted = [("/openai/deployments/d/embeddings?api-version=1", KEY), ("/v1/embeddings", None)]
    same([(call.path, call.headers["api-key"]) for call in service.calls], wanted)


def test_a_lock_that_comes_meanwhile_holds(node):
    release = hold_next_call()
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(upsert, node, text([1, 2]))
        wait_until(service.take_calls, "the call")
        node.post("/locks", {"write": True})
        release.set()
    statuses = waiting.result().status, upsert(node, text([1, 2])).status
    node.post("/locks", {"write": False})
    same((statuses, stored(node), service.calls), ((403, 403), [], []))


def test_refused_requests_cost_no_call(node):
    one = text([1, 2])
    same(node.request("POST", f"{C}/points/query", nearest(one), {}).status, 401)
    same(upsert(node, one, headers={"api-key": "reader"}).status, 403)
    same(node.request("PUT", "/collections/absent/points", points(one)).status, 404)
    refused(upsert(node, one, name="absent"), 400, "absent")
    refused(upsert(node, *[one] * 10_001), 400, "10001 inputs")
    node.patch(C, {"strict_mode_config": {"enabled": True, "upsert_max_batchsize": 1}})
    answer = upsert(node, one, one)
    node.patch(C, {"strict_mode_config": {"enabled": False}})
    refused(answer, 400, "upsert limit")
    same(service.calls, [])


def test_a_client_cannot_choose_the_address(node):
    other = MockServer(embed)
    options = {"options": dict.fromkeys(["url", "address", "base_url", "model"], other.url)}
    same(upsert(node, text([1, 2], other.url) | options, text([1, 2]) | options).status, 200)
    same((other.calls, [call.path for call in service.calls]), ([], ["/qdrant", "/v1/embeddings"]))
    assert other.url not in str(service.calls[1].body)
    assert all("manager" not in f"{call.headers} {call.body}" for call in service.calls), "the client's key stays here"


def test_concurrent_requests_get_their_own_vectors(node):
    upsert(node, [1, 0])
    with ThreadPoolExecutor(8) as pool:
        answers = pool.map(lambda i: node.post(f"{C}/points/query", nearest(text([i, 0]))), range(40))
    same([answer["points"][0]["score"] for answer in answers], list(range(40)))


def test_a_requests_timeout_ends_the_wait(node):
    service.planned = [lambda _: threading.Event().wait()] * 2
    refused(upsert(node, text([1, 2]), query="?timeout=1"), 408, "did not answer in time")
    refused(node.request("POST", f"{C}/points/query?timeout=1", nearest(text([1, 2]))), 408, "did not answer in time")
    same(stored(node), [])


def test_a_slow_service_delays_only_its_requests(node):
    release, count = threading.Event(), WORKERS + 4
    service.planned = [lambda call: release.wait() and embed(call)] * 2 * count
    with ThreadPoolExecutor(2 * count) as pool:
        other = {"points": [{"id": 7, "vector": {"dense": text([9, 7])}}]}
        slow = [pool.submit(node.request, "PUT", f"{C}/points", other) for _ in range(count)]
        slow += [pool.submit(node.request, "POST", f"{C}/points/query", nearest(text([9, 7]))) for _ in range(count)]
        try:
            wait_until(lambda: len(service.calls) >= 2 * WORKERS, "the calls")
            same(
                (upsert(node, [3, 4]).status, stored(node), node.request("GET", "/metrics").status),
                (200, [[3, 4]], 200),
            )
            same(len(service.calls), 2 * WORKERS, "calls at a time")
        finally:
            release.set()
        same({request.result().status for request in slow}, {200})


def test_an_abandoned_upsert_does_not_overwrite_the_next_one(node):
    release = hold_next_call()
    with contextlib.closing(node.connect()) as connection:
        connection.request("PUT", f"{C}/points", json.dumps(points(text([9, 8]))), {"api-key": "manager"})
        wait_until(lambda: service.calls, "the call")
        connection.sock.shutdown(socket.SHUT_WR)  # the server sees a hang-up, and we still see the request's end
        same(upsert(node, [3, 4]).status, 200)
        release.set()
        same((connection.getresponse().status, stored(node)), (408, [[3, 4]]))


def test_an_update_waits_for_an_earlier_text_of_its_point(node):
    release = hold_next_call()
    with ThreadPoolExecutor() as pool:
        first = pool.submit(upsert, node, text([9, 6]))
        wait_until(lambda: service.calls, "the call")
        status = upsert(node, [3, 4], query="?timeout=1").status
        release.set()
    same((first.result().status, status, stored(node)), (200, 408, [[9, 6]]))


def test_telemetry_names_the_models(node):
    same(node.get("/telemetry")["app"]["inference_models"], ["azure", "listed"])
    report = str(node.get("/telemetry?details_level=9"))
    assert KEY not in report and service.url not in report
    node.settings |= {key: None for key in node.settings if key.startswith("inference.models")}
    node.settings |= {"inference.timeout": 1, "inference.retries": 10}  # for the next case
    same(node.restart().get("/telemetry")["app"]["inference_models"], [])


def test_a_silent_attempt_is_repeated(node):
    hold_next_call()
    same((upsert(node, text([1, 2])).status, stored(node)), (200, [[1, 2]]))


def test_without_a_service_the_error_names_the_settings(node):
    node.settings["inference.address"] = None
    assert "inference_models" not in node.restart().get("/telemetry")["app"]
    refused(upsert(node, text([1, 2])), 400, "inference.models")


service = MockServer(embed)
LISTED = {"url": service.url + "/v1/", "api_key": KEY + "\n", "model": "remote:v1", "dimensions": 2}
LISTED |= {"query_prefix": "query: ", "document_prefix": "passage: "}
SECTION = {"address": service.url + "/qdrant", "token": KEY, "batch_size": 4, "retries": 2}
SECTION |= {f"models.listed.{key}": value for key, value in LISTED.items()}
AZURE = LISTED | {"url": service.url + "/openai/deployments/d?api-version=1"}
SECTION |= {f"models.azure.{key}": value for key, value in AZURE.items()}
DENSE = {"size": 2, "distance": "Dot"}
VECTORS = {"dense": DENSE, "multi": DENSE | {"multivector_config": {"comparator": "max_sim"}}}
