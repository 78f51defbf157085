# pages.py: the SQL over a cluster that the README and the manual show runs as it stands there.

import os
import re
import subprocess
from pathlib import Path

from peers import PATIENCE, REPO
from session import Session
from tap import same


def blocks(page="docs/cluster/sql.md"):
    return re.findall(r"^```(?:pg)?sql\n(.*?)^```", (REPO / page).read_text(), re.MULTILINE | re.DOTALL)


def psql(conninfo, script):
    command = [Path(os.environ["STAGE_BIN"], "psql"), "-XAtq", "-v", "ON_ERROR_STOP=1", conninfo]
    done = subprocess.run(command, input=script, check=False, capture_output=True, text=True, timeout=PATIENCE)
    same(done.returncode, 0, done.stderr)
    return done.stdout.strip()


def test_the_examples_of_the_readme_and_the_manual_run(a, b, c):
    first, own, texts, writes, administration, _ = blocks()
    sql = Session(a)
    same(psql(a.conninfo, first), "1|A map")
    sql("CREATE DATABASE own")
    same(psql(f"{a.conninfo} dbname=own", own.replace("http://a:6333", a.url).replace("http://b:6333", b.url)), "2")
    same(psql(b.conninfo, texts), "2")
    same(psql(c.conninfo, writes + "SELECT id, payload -> 'seen' FROM qdrant.places"), "1|true")
    holders = [int(peer) for (peer,) in sql("SELECT peer_id FROM qdrant_cluster.replicas WHERE shard_id = 0")]
    (spare,) = {a.id, b.id, c.id}.difference(holders)
    psql(b.conninfo, administration.replace("=> 101,", f"=> {holders[0]},").replace("=> 202)", f"=> {spare})"))
    same(psql(a.conninfo, blocks("README.md")[-1]), "1|A map")
    psql(a.conninfo, "DROP TABLE guides, orders; CALL qdrant_admin.drop_collection('docs')")
