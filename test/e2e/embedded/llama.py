"""Runs llama.cpp's server on loopback. test/harness/llama.sh provides the program and the model."""

import contextlib
import os
import subprocess
import urllib.request

from peers import HOST, wait_until

OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


@contextlib.contextmanager
def llama_server(cluster, threads=1):
    """Yields the base URL."""
    port = cluster.free_port()
    command = [os.environ["LLAMA_SERVER"], "-m", os.environ["LLAMA_MODEL"], "--embeddings", "--threads", str(threads)]
    with (cluster.directory / "llama.log").open("w") as log:
        process = subprocess.Popen([*command, "--host", HOST, "--port", str(port)], stdout=log, stderr=log)
    try:
        wait_until(lambda: OPENER.open(f"http://{HOST}:{port}/health").read(), "llama-server")
        yield f"http://{HOST}:{port}/v1"
    finally:
        process.kill()
        process.wait()
