# documented.py: the commands of the docs that move a collection by snapshot run as they stand there.
# A second vecextd stands in for Qdrant, unless COMPARE_QDRANT_URL names a server.
import os
import random
import re
import subprocess
from urllib.parse import urlsplit

import samples
import tap
from peers import REPO, Cluster
from samples import all_points, same_points
from tap import same

QDRANT, OURS = "http://qdrant.example.org:6333", "http://localhost:6333"


def run(document, number, qdrant, ours):
    blocks = re.findall(r"^```sh\n(.*?)^```$", (REPO / document).read_text(), re.MULTILINE | re.DOTALL)
    commands = [block for block in blocks if "/snapshots" in block][number]
    script = commands.replace(QDRANT, qdrant.url).replace(OURS, ours.url)
    assert not re.search(r"https?://(?!127\.0\.0\.1:)", commands.replace(QDRANT, "").replace(OURS, "")), commands
    done = subprocess.run(
        ["bash", "-euo", "pipefail", "-c", script], cwd=ours.directory, capture_output=True, check=False
    )
    same(done.returncode, 0, done.stdout + done.stderr)


def the_commands_work(qdrant, ours):
    samples.fill(qdrant, "docs", random.Random(1))
    wanted = all_points(qdrant, "docs")
    run("docs/migration.md", 0, qdrant, ours)
    same_points(all_points(ours, "docs"), wanted)
    qdrant.delete("/collections/docs")
    run("docs/migration.md", 1, qdrant, ours)
    same_points(all_points(qdrant, "docs"), wanted)
    qdrant.delete("/collections/docs")
    run("docs/server/snapshots.md", 0, qdrant, ours)
    same_points(all_points(ours, "restored"), wanted)


with Cluster() as cluster:
    source = cluster.single()
    if url := os.environ.get("COMPARE_QDRANT_URL"):
        source.host, source.http_port = urlsplit(url).hostname, urlsplit(url).port
    else:
        source.start()
    cluster.case("the commands work", the_commands_work, source, cluster.single().start())
tap.finish()
