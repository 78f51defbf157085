"""A collection of vecextd for `bench/run disk-SET`. It is searched through REST."""

import http.client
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
    def __init__(self, place: Path, queries: Matrix, shared_buffers_mb: int = 0) -> None:
        """The node's other settings have their defaults."""
        self.place, self.queries, self.shared_buffers_mb = place.absolute(), queries, shared_buffers_mb
        self.node: Peer = None

    def files(self) -> Path:
        return self.place / "postgres" / "data" / "base"

    @contextmanager
    def running(self, prefix: Sequence[str] = ()) -> Iterator[None]:
        with Cluster({name: None for name in SMALL_NODE if name.startswith("postgres.")}) as cluster:
            self.node = cluster.single(
                {"storage.storage_path": self.place, "postgres.shared_buffers_mb": self.shared_buffers_mb}
            )
            self.node.storage, self.node.launcher = self.place, prefix
            self.node.start()
            try:
                yield
            finally:
                self.node.stop()

    def load(self, base: Matrix) -> None:
        """With the settings of qdrant_shard.py. They give a graph, until that outgrows the memory."""
        self.node.put(
            PATH,
            {
                "vectors": {"size": base.shape[1], "distance": "Cosine", "on_disk": True},
                "quantization_config": {"turbo": {"bits": "bits4", "always_ram": True}},
            },
        )
        for first in range(0, len(base), BATCH):
            vectors = base[first : first + BATCH]
            batch = {"ids": list(range(first, first + len(vectors))), "vectors": vectors}
            self.node.put(f"{PATH}/points?wait=true", as_json({"batch": batch}))
        while self.node.get(PATH)["status"] != "green":
            time.sleep(1)
        self.node.psql("VACUUM ANALYZE")

    def search(self, effort: Effort, queries: range, clients: int) -> Searches:
        settings = {"limit": LIMIT, "params": {"hnsw_ef": effort.ef}}
        bodies = [as_json({"query": self.queries[i]} | settings) for i in queries]
        with ExitStack() as held:
            connections = [held.enter_context(closing(self.node.connect())) for _ in range(clients)]
            return timed_searches([partial(nearest_ids, connection) for connection in connections], bodies)
