# probes.py: health checks answer while every worker and every pooled connection waits for a table lock.
# The lock lasts until they have answered, so no case depends on the machine's speed.

import contextlib
import json
import re
import struct
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import tap
from peers import PATIENCE, Cluster, open_transaction, wait_until
from tap import same

WORKERS, POOL = 3, 2
SETTINGS = {"service.max_workers": WORKERS, "service.max_slow_requests": 0, "postgres.pool_size": POOL}
SETTINGS |= {"storage.performance.search_timeout_sec": 10 * PATIENCE}
PROBES = ["/livez", "/healthz", "/readyz", "/livez/?verbose"]
POINTS = "/collections/c/points"
HEADER_SECONDS = 5


def grpc(node, method, message=b""):
    """Returns the response's message."""
    command = ["curl", "-sS", "--noproxy", "*", "--max-time", str(PATIENCE), "--data-binary", "@-"]
    command += ["-H", "content-type: application/grpc", f"{node.url.rpartition(':')[0]}:{node.grpc_port}/{method}"]
    has_tls = node.settings.get("service.enable_tls")
    command += ["--http2", "--cacert", node.settings["tls.ca_cert"]] if has_tls else ["--http2-prior-knowledge"]
    framed = struct.pack(">BI", 0, len(message)) + message
    return subprocess.run(command, input=framed, check=True, capture_output=True).stdout[5:]


def scroll_over_rest(node):
    return node.post(f"{POINTS}/scroll", {})["points"]


def scroll_over_grpc(node):
    return grpc(node, "qdrant.Points/Scroll", b"\x0a\x01c")  # collection_name: "c"


@contextlib.contextmanager
def all_workers_in(scroll, node):
    table = node.get("/collections/c/inspect/indexes")["replicas"][0]["table"]
    with ThreadPoolExecutor(3 * WORKERS) as pool:
        with open_transaction(node, f"LOCK TABLE {table}"):
            reads = [pool.submit(scroll, node) for _ in range(3 * WORKERS)]
            wait_until(lambda: int(node.psql("SELECT count(*) FROM pg_locks WHERE NOT granted")) >= POOL, "readers")
            yield
            assert not any(read.done() for read in reads), "a worker became free"
        assert all(read.result() for read in reads), "a read that waited has found nothing"


def rest_probes(node):
    with all_workers_in(scroll_over_rest, node):
        for path in PROBES:
            start = time.monotonic()
            same(node.request("GET", path).status, 200, path)
            print(f"# {path} took {1000 * (time.monotonic() - start):.0f} ms")
        with contextlib.closing(node.connect()) as connection:
            for path in PROBES * 2:
                connection.request("HEAD", path)
                response = connection.getresponse()
                same((response.status, response.read()), (200, b""), f"{path} on a kept connection")


def grpc_probes(node):
    with all_workers_in(scroll_over_grpc, node):
        same(grpc(node, "grpc.health.v1.Health/Check"), b"\x08\x01", "SERVING")
        assert node.get("/")["version"].encode() in grpc(node, "qdrant.Qdrant/HealthCheck")


def other_requests_keep_their_place(node):
    """The pipeline waits for longer than a silent client may."""
    body = json.dumps({"points": [{"id": 2, "vector": [2], "payload": {"text": "x" * 40_000}}]})
    pipeline = "GET /livez HTTP/1.1\r\n\r\n" * 20
    pipeline += f"PUT {POINTS}?wait=true HTTP/1.1\r\nContent-Length: {len(body)}\r\n\r\n{body}"
    pipeline += f"GET /readyz HTTP/1.1\r\n\r\nGET {POINTS}/2 HTTP/1.1\r\nConnection: close\r\n\r\n"
    with contextlib.closing(node.connect()) as piped, contextlib.closing(node.connect()) as small:
        with all_workers_in(scroll_over_rest, node):
            piped.send(pipeline.encode())
            small.send(f"POST {POINTS}/count HTTP/1.0\r\nContent-Length: 2\r\n\r\n{{}}".encode())
            time.sleep(HEADER_SECONDS + 1)
        answers = [each.sock.makefile("rb").read().decode() for each in (piped, small)]
    same([re.findall(r"HTTP/1\.\d (\d+)", text) for text in answers], [["200"] * 23, ["200"]])
    assert "x" * 40_000 in answers[0], "the point did not arrive whole"


def hanging_database(node):
    with all_workers_in(scroll_over_rest, node):
        node.freeze(node.postgres_pid())
        try:
            wait_until(lambda: node.request("GET", "/readyz").status == 503, "not ready")
            same(node.request("GET", "/livez").status, 200)
        finally:
            node.thaw()
        wait_until(lambda: node.request("GET", "/readyz").status == 200, "ready")


def main():
    with Cluster(SETTINGS) as cluster:
        node = cluster.peer().start()
        node.put("/collections/c", {"vectors": {"size": 1, "distance": "Dot"}})
        node.put(f"{POINTS}?wait=true", {"points": [{"id": 1, "vector": [1]}]})
        cluster.case("REST's probes need no worker", rest_probes, node)
        cluster.case("gRPC's health checks need no worker", grpc_probes, node)
        cluster.case("a busy peer whose PostgreSQL hangs is alive, but not ready", hanging_database, node)
        node.stop().settings |= cluster.authority("ca").settings
        node.settings |= {"service.enable_tls": True, "cluster.p2p.enable_tls": False}
        node.start()
        cluster.case("REST's probes need no worker with TLS", rest_probes, node)
        cluster.case("gRPC's health checks need no worker with TLS", grpc_probes, node)
        cluster.case("other requests are served once workers are free", other_requests_keep_their_place, node)
    tap.finish()


if __name__ == "__main__":
    main()
