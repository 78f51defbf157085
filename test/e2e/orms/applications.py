"""One small application in five clients gives the same on a plain table, a single node and a cluster.

It adds six documents and two orders. Its second transaction changes, deletes, locks and upserts documents, rolls
back to a savepoint, and reads. Then it follows a relation, groups, searches and pages. The two Python ORMs use the
models of the manual.
"""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
from peers import HOST, PATIENCE, REPO, Cluster
from session import Session
from tap import same

from pages import blocks, psql

HERE, PAGE = Path(__file__).parent, "docs/cluster/orms.md"
RESULTS = {
    "flushed": 6,
    "changed": [5, 7, 6, 2, 1],
    "ordered": [20, 105],
    "cities": [["even", 3, 84], ["odd", 3, 185]],
    "nearest": [6, 4],
    "page": [5, 4],
    "last": 7,
}
PLAIN = """CREATE TABLE shop_docs (id bigint PRIMARY KEY, payload jsonb, vector vector(3));
    CREATE TABLE shop_orders (id bigint PRIMARY KEY, doc_id bigint)"""


@pytest.fixture(scope="session")
def commands(tmp_path_factory):
    folder = tmp_path_factory.mktemp("models")
    (folder / "shop").mkdir()
    models = re.findall(r"^```python\n(.*?)^```", (REPO / PAGE).read_text(), re.MULTILINE | re.DOTALL)
    for name, text in zip(("alchemy_models.py", "shop/models.py"), models, strict=True):
        (folder / name).write_text(text)
    python = ["env", f"PYTHONPATH={folder}", sys.executable]
    return {name: [*python, HERE / f"with_{name}.py"] for name in ("sqlalchemy", "django", "asyncpg")} | {
        "drizzle": ["node", Path(os.environ["ORMS_JS"], "with_drizzle.js")],
        "jdbc": ["java", "-cp", f"{os.environ['ORMS_JAVA']}/jars/*", HERE.parent / "orms_java/WithJdbc.java"],
    }


def run_all(commands, peer, port):
    address = {"PGHOST": HOST, "PGPORT": str(port), "PGUSER": "shop", "PGPASSWORD": "shop", "PGDATABASE": "postgres"}
    sql = Session(peer, port=port)
    sql("GRANT SELECT, INSERT, UPDATE, DELETE ON shop_docs, shop_orders TO shop")
    for name, command in commands.items():
        done = subprocess.run(
            command, env=os.environ | address, check=False, capture_output=True, text=True, timeout=PATIENCE
        )
        same(done.returncode, 0, f"{name}: {done.stderr}")
        same(json.loads(done.stdout), RESULTS, name)
        same((sql("DELETE FROM shop_docs"), sql("DELETE FROM shop_orders")), (6, 2), name)


def with_port(peer, cluster):
    port = cluster.free_port()
    peer.settings |= {"postgres.listen_host": HOST, "postgres.listen_port": port, "postgres.password": "secret"}
    Session(peer.start(), port=port)("CREATE ROLE shop LOGIN PASSWORD 'shop'")
    return port


def test_on_a_plain_table_and_on_a_single_node(commands):
    with Cluster() as cluster:
        node = cluster.single()
        port = with_port(node, cluster)
        Session(node, port=port)(PLAIN)
        run_all(commands, node, port)
        psql(f"{node.conninfo} port={port}", "DROP TABLE shop_docs, shop_orders;" + blocks(PAGE)[0])
        run_all(commands, node, port)


def test_on_a_cluster(commands):
    with Cluster() as cluster:
        first, _ = cluster.start(2)
        last = cluster.peer(bootstrap=first)
        port = with_port(last, cluster)
        psql(f"{last.conninfo} port={port}", blocks(PAGE)[0])
        same(Session(first).one("SELECT count(DISTINCT peer_id) FROM qdrant_cluster.replicas"), 3)
        run_all(commands, last, port)
