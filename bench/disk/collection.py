"""A collection of vecextd for `bench/run disk-SET`. The node has its default settings, and is searched through REST."""

import http.client
import shutil
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager
from functools import partial
from pathlib import Path

import orjson
from matrices import Matrix
from peers import SMALL_NODE, Cluster, Peer
from searches import LIMIT, Searches, timed_searches
from servers import Effort

PATH = "/collections/items"
BATCH = 500


def as_json(body: object) -> bytes:
    return bytes(orjson.dumps(body, option=orjson.OPT_SERIALIZE_NUMPY))


def nearest_ids(connection: http.client.HTTPConnection, body: bytes) -> list[int]:
    connection.request("POST", f"{PATH}/points/query", body, {"content-type": "application/json"})
    answer = orjson.loads(connection.getresponse().read())
    if answer["status"] != "ok":
        raise RuntimeError(f"a search failed: {answer}")
    return [point["id"] for point in answer["result"]["points"]]


class Collection:
    def __init__(self, place: Path, queries: Matrix) -> None:
        self.place, self.queries = place.absolute(), queries
        self.node: Peer = None

    def files(self) -> Path:
        return self.place / "postgres" / "data" / "base"

    @contextmanager
    def running(self, prefix: Sequence[str] = ()) -> Iterator[None]:
        with Cluster({name: None for name in SMALL_NODE if name.startswith("postgres.")}) as cluster:
            self.node = cluster.single({"storage.storage_path": self.place})
            self.node.storage, self.node.launcher = self.place, prefix
            self.node.start()
            try:
                yield
            finally:
                self.node.stop()

    def create(self, base: Matrix, has_graph: bool) -> None:
        """With the settings of qdrant_shard.py. Without a graph, `hnsw_config` is on disk too, which gives lists."""
        shutil.rmtree(self.place, ignore_errors=True)
        with self.running():
            self.node.put(
                PATH,
                {
                    "vectors": {"size": base.shape[1], "distance": "Cosine", "on_disk": True},
                    "quantization_config": {"turbo": {"bits": "bits4", "always_ram": True}},
                    "hnsw_config": {"on_disk": not has_graph},
                    "optimizers_config": {"indexing_threshold": 0},
                },
            )
            for first in range(0, len(base), BATCH):
                vectors = base[first : first + BATCH]
                batch = {"ids": list(range(first, first + len(vectors))), "vectors": vectors}
                self.node.put(f"{PATH}/points?wait=true", as_json({"batch": batch}))
            self.node.patch(PATH, {"optimizers_config": {"indexing_threshold": 1}})
            while self.node.get(PATH)["status"] != "green":
                time.sleep(1)
            self.node.psql("VACUUM ANALYZE")

    def search(self, effort: Effort, queries: range, clients: int) -> Searches:
        settings = {"limit": LIMIT, "params": {"hnsw_ef": effort.ef}}
        bodies = [as_json({"query": self.queries[i]} | settings) for i in queries]
        with ExitStack() as held:
            connections = [held.enter_context(closing(self.node.connect())) for _ in range(clients)]
            return timed_searches([partial(nearest_ids, connection) for connection in connections], bodies)
