# examples.py: runs programs of docs/examples as their pages say, and compares what they print with the pages.
#
# usage: examples.py DIRECTORY NAME...
#
# DIRECTORY gets NAME.output and NAME.trace, from which a page can be brought up to date.

import os
import re
import socket
import subprocess
import sys
from pathlib import Path

import tap
from peers import HOST, REPO, Cluster, wait_until

EXAMPLES = REPO / "docs/examples"
RESULTS = Path(sys.argv[1])


def blocks(page):
    return re.findall(r"(?ms)^```text\n(.*?)^```", (EXAMPLES / page).read_text())


def is_the_prompt(output):
    tap.same(output, blocks("rag.md")[0], "the prompt")


def finds_backups(output):
    """The manual changes, so scores and order may differ from the page."""
    tap.same(len(output.splitlines()), 3, "results")
    assert re.search(r"(?i)backup|snapshot", output), output


def finds_the_cat(output):
    tap.same(output.split()[1], "cat", "the best match")


# For each example: its page, the number of the text block with its trace, and the check of its output.
EXPECTED = {
    "rag": ("rag.md", 1, is_the_prompt),
    "rust": ("rag.md", 2, is_the_prompt),
    "document_search": ("document-search.md", 1, finds_backups),
    "image_search": ("image-search.md", 1, finds_the_cat),
}


def runs(name, environment):
    rust = [Path(os.environ.get("CARGO_TARGET_DIR", ""), "debug/rag")]
    command = rust if name == "rust" else [sys.executable, EXAMPLES / f"{name}.py"]
    done = subprocess.run(command, env=os.environ | environment, check=False, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    (RESULTS / f"{name}.output").write_text(done.stdout)
    EXPECTED[name][2](done.stdout)


def paths(tree):
    """Each span as the services and names on the way from the root. Times, order and waits are left out."""
    found, path = set(), []
    for service, branch, name in re.findall(r"(?m)^(\w+) *[\d.]+ ms  ([│├└─ ]*)(.*)", tree):
        path[len(branch) // 3 :] = [f"{service}: {name}"]
        found.add(" > ".join(path))
    return {path for path in found if not path.endswith(": wait")}


def has_its_trace(name, trees):
    tree = trees.pop(0)
    (RESULTS / f"{name}.trace").write_text(tree + "\n")
    assert any(path.endswith("vecextd: SELECT") for path in paths(tree)), f"no statement in\n{tree}"
    page, block, _ = EXPECTED[name]
    assert paths(tree) == paths(blocks(page)[block]), f"{page} shows other spans than\n{tree}"


def main(cluster, names):
    port = cluster.free_port()
    endpoint = f"http://{HOST}:{port}"
    command = [sys.executable, EXAMPLES / "show_traces.py", str(port)]
    printed = RESULTS / "traces"
    with printed.open("w") as file, subprocess.Popen(command, stdout=file) as receiver:
        try:
            wait_until(lambda: socket.create_connection((HOST, port)).close() or True, "the receiver")
            os.environ["OTEL_EXPORTER_OTLP_ENDPOINT"] = endpoint
            node = cluster.single().start()
            addresses = {"QDRANT_URL": node.url, "QDRANT_GRPC_URL": f"http://{HOST}:{node.grpc_port}", "NO_PROXY": HOST}
            for name in names:
                cluster.case(f"{name} runs and finds what its page says", runs, name, addresses)
            node.stop()  # which sends its last spans
        finally:
            receiver.terminate()
    trees = [tree for tree in printed.read_text().split("\n\n") if tree.startswith("example")]
    for name in names:
        tap.case(f"{name} has one trace from the client to SQL, as its page shows", has_its_trace, name, trees)


with Cluster() as servers:
    main(servers, sys.argv[2:])
tap.finish()
