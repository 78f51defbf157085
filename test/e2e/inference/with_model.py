# with_model.py: docs/server/inference.md on two peers, with all-MiniLM-L6-v2 behind both protocols.
import re
import runpy

import numpy as np
import onnxruntime
import tap
from huggingface_hub import hf_hub_download
from mock_server import MockServer
from peers import REPO, Cluster, wait_for_agreement
from qdrant_client import QdrantClient, models
from tap import same
from tokenizers import Tokenizer

MODEL = "Xenova/all-MiniLM-L6-v2"
# No question shares a word with its answer.
ANSWERS = {
    "a sleepy pet": "The cat naps on the sofa.",
    "how to bake bread": "Knead the dough, and put it into a hot oven.",
    "financial crisis": "Stock markets fell sharply and banks collapsed.",
    "space travel": "The rocket carried three astronauts to the moon.",
}
TEXTS = [*ANSWERS.values(), *(f"Room {number} has a green door." for number in range(70))]

tokenizer = Tokenizer.from_file(hf_hub_download(MODEL, "tokenizer.json"))
tokenizer.no_padding()
options = onnxruntime.SessionOptions()
options.intra_op_num_threads = 1
onnxruntime.disable_telemetry_events()
session = onnxruntime.InferenceSession(hf_hub_download(MODEL, "onnx/model.onnx"), options, ["CPUExecutionProvider"])


def vector_of(text):
    ids = np.array([tokenizer.encode(text).ids])
    inputs = {"input_ids": ids, "attention_mask": np.ones_like(ids), "token_type_ids": np.zeros_like(ids)}
    mean = session.run(None, inputs)[0][0].mean(axis=0)
    return (mean / np.linalg.norm(mean)).tolist()


def embed(call):
    if call.path == "/qdrant":
        return 200, {"embeddings": [vector_of(item["data"]) for item in call.body["inputs"]]}
    return 200, {"data": [{"index": i, "embedding": vector_of(text)} for i, text in enumerate(call.body["input"])]}


def documented(language):
    return re.search(f"```{language}\n(.*?)```", (REPO / "docs/server/inference.md").read_text(), re.DOTALL)[1]


def the_manuals_example_runs():
    script = cluster.directory / "example.py"
    script.write_text(documented("python").replace("http://localhost:6333", peers[0].url))
    same(runpy.run_path(str(script))["hits"][0].id, 1)


def questions_find_their_answers(model, protocol):
    common = {"prefer_grpc": protocol == "gRPC", "cloud_inference": True, "timeout": 120}
    writer, reader = (QdrantClient(peer.url, grpc_port=peer.grpc_port, **common) for peer in peers)
    name, vectors = model + protocol, models.VectorParams(size=384, distance="Cosine")
    writer.create_collection(name, vectors, shard_number=2, replication_factor=2)
    service.take_calls()
    writer.upsert(
        name, [models.PointStruct(id=i, vector=models.Document(text=t, model=model)) for i, t in enumerate(TEXTS)]
    )
    same(len(service.calls), 3, "batches, whatever the shards and replicas")
    stored = [point.vector for point in reader.scroll(name, limit=100, with_vectors=True)[0]]
    np.testing.assert_allclose(stored, [vector_of(text) for text in TEXTS], atol=1e-6)
    for question, answer in ANSWERS.items():
        same(TEXTS[reader.query_points(name, models.Document(text=question, model=model)).points[0].id], answer)


service = MockServer(embed)
with Cluster({"inference.address": service.url + "/qdrant"}) as cluster:
    config = cluster.directory / "inference.yaml"
    config.write_text(re.sub(r"https?://[^/\s]+", service.url, documented("yaml")))
    first = cluster.peer().start("--config-path", config)
    peers = [first, cluster.peer(bootstrap=first).start("--config-path", config)]
    wait_for_agreement(peers)
    cluster.case("the manual's example runs", the_manuals_example_runs)
    for pair in [(model, protocol) for model in ("minilm", "unlisted") for protocol in ("REST", "gRPC")]:
        cluster.case("questions find their answers: " + " over ".join(pair), questions_find_their_answers, *pair)
tap.finish()
