# pooler.py: a single node and peers reach PostgreSQL through PgBouncer in transaction mode.
#
# The pooler has few sessions and uses them in turn. Their defaults differ from all that vecextd
# needs, and the extension is not on their search path. PGBOUNCER names another program.

import json
import os
import random
import shutil
import signal
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import tap
from external_postgres import Database, loss_while_running, run
from moving import Points, Shards, route
from peers import PATIENCE, Cluster, open_transaction, wait_for_agreement, wait_until
from replicated import INDEXED
from tap import same

PROGRAM = os.environ.get("PGBOUNCER") or shutil.which("pgbouncer") or "/usr/sbin/pgbouncer"
SESSIONS = 4
FEW_SESSIONS = 8
SESSION_PIDS = "SELECT pid FROM pg_stat_activity WHERE usename = 'vecextd'"
NAMES = "abcd"
SETUP = """
    CREATE SCHEMA "Odd one"; CREATE EXTENSION vecext SCHEMA "Odd one";
    ALTER ROLE vecextd SET default_transaction_isolation = serializable;
    ALTER ROLE vecextd SET standard_conforming_strings = off;
    ALTER ROLE vecextd SET bytea_output = escape"""
# PgBouncer sets the three names here for each client.
LEFTOVERS = """
    SELECT pg_backend_pid(), ARRAY(
        SELECT name FROM pg_settings WHERE source = 'session'
            AND name NOT IN ('application_name', 'client_encoding', 'standard_conforming_strings')
        UNION ALL SELECT name FROM pg_prepared_statements UNION ALL SELECT name FROM pg_cursors
        UNION ALL SELECT relname FROM pg_class WHERE relpersistence = 't'
        UNION ALL SELECT locktype FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()
    ), current_setting('standard_conforming_strings')"""


def psql(url, statement):
    return run(Path(os.environ["STAGE_BIN"], "psql"), "-XAtq", "-c", statement, url)


class PooledDatabase(Database):
    """Its URL leads to a PgBouncer, which follows a failover while its clients stay connected."""

    def __init__(self, directory):
        super().__init__(directory)
        self.direct_url, self.home, self.process = self.url, directory / "pooler", None
        self.url = f"host={self.home} port=6432 user=vecextd dbname=vectors"

    def __enter__(self):
        super().__enter__()
        try:
            psql(self.direct_url, SETUP)
            self.home.mkdir()
            os.chown(self.home, self.primary.socket.stat().st_uid, -1)
            (self.home / "users").write_text('"vecextd" ""\n')
            self.start_pooler()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.kill_pooler()
        super().__exit__()

    def start_pooler(self):
        self.process = subprocess.Popen([PROGRAM, "-q", self._write_settings()], user=self.home.stat().st_uid)
        wait_until(lambda: psql(self.url, "SELECT 1"), "PgBouncer")

    def kill_pooler(self):
        if self.process:
            self.process.kill()
            self.process.wait(PATIENCE)

    def _write_settings(self):
        server = f"host={self.primary.socket} port=5432 dbname=vectors"
        lines = [
            "[databases]",
            f"vectors = {server} pool_mode=transaction pool_size={SESSIONS}",
            f"narrow = {server} pool_mode=transaction pool_size=1",
            f"few = {server} pool_mode=session pool_size={FEW_SESSIONS}",
            *(f"{mode} = {server} pool_mode={mode}" for mode in ("session", "statement")),
            "[pgbouncer]",
            f"unix_socket_dir = {self.home}",
            f"auth_file = {self.home}/users",
            "auth_type = trust",
            "stats_users = vecextd",
            "server_round_robin = 1",
            "server_login_retry = 0.2",
        ]
        (self.home / "ini").write_text("\n".join(lines) + "\n")
        return self.home / "ini"

    def fail_over(self):
        """The old server ends last, so no client loses its connection."""
        with (self.standby.directory / "data/postgresql.auto.conf").open("a") as settings:
            settings.write("primary_conninfo = ''\n")  # or it would catch up
        same(self.standby.start().sql("SELECT pg_promote()"), "t")
        self.primary, self.standby = self.standby, self.primary
        self._write_settings()
        self.process.send_signal(signal.SIGHUP)
        wait_until(lambda: not self.standby.sql(SESSION_PIDS))
        self.standby.crash()


def points(name, ids):
    return {"points": [{"id": i, "vector": [i, 1], "payload": {"of": name}} for i in ids]}


def stored(node, name):
    found = node.post(f"/collections/{name}/points/scroll", {"limit": 10_000})["points"]
    return {point["id"]: point["payload"]["of"] for point in found}


def wait_until_green(node, name):
    wait_until(lambda: node.get(f"/collections/{name}")["status"] != "yellow", "the build")
    same(node.get(f"/collections/{name}")["optimizer_status"], "ok")


def collections_stay_apart(node):
    def client(number):
        draw = random.Random(number)
        for i in range(100 * number, 100 * number + 25):
            name = draw.choice(NAMES)
            node.put(f"/collections/{name}/points?wait=true", points(name, [i]))
            wanted[name][i] = name
            hits = node.post(f"/collections/{name}/points/query", {"query": [i, 1], "with_payload": True})["points"]
            same((hits[0]["id"], {hit["payload"]["of"] for hit in hits}), (i, {name}))

    wanted = {name: {} for name in NAMES}
    for name in NAMES:
        node.put(f"/collections/{name}", {"vectors": {"size": 2, "distance": "Euclid"}} | INDEXED)
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(client, range(8)))
    same({name: stored(node, name) for name in NAMES}, wanted)


def settings_reach_every_statement(node):
    """A policy hides the rows from statements with other settings."""
    node.put("/collections/a/points?wait=true", points("a", range(2000)))
    node.psql("""
        ALTER TABLE qdrant_storage.c1_s0 ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
        CREATE POLICY settings ON qdrant_storage.c1_s0 USING (current_setting('hnsw.ef_search') = '321'
            AND current_setting('transaction_isolation') = 'read committed' AND current_setting('jit') = 'off')""")
    try:
        for ef in [321] * 2 * SESSIONS + [50, 321]:
            query = {"query": [1, 1], "params": {"hnsw_ef": ef}}
            same(len(node.post("/collections/a/points/query", query)["points"]), 10 if ef == 321 else 0)
    finally:
        node.psql("ALTER TABLE qdrant_storage.c1_s0 DISABLE ROW LEVEL SECURITY")
    assert "Execution Time" in json.dumps(node.post("/collections/a/inspect/query", query))


def indexes_are_built(node):
    node.patch("/collections/a", {"hnsw_config": {"m": 7}, "metadata": {"odd": "\\'ü"}})
    wait_until_green(node, "a")
    assert "m='7'" in node.psql("SELECT definition FROM qdrant_storage.collection_indexes WHERE is_valid")
    same(node.psql("SELECT config #>> '{metadata,odd}' FROM qdrant_storage.collections WHERE name = 'a'"), "\\'ü")


def snapshot_is_restored(node):
    before, name = stored(node, "a"), node.post("/collections/a/snapshots")["name"]
    node.put("/collections/a/points?wait=true", points("later", [1, 9999]))
    node.put("/collections/a/snapshots/recover", {"location": next(node.directory.rglob(name)).as_uri()})
    same(stored(node, "a"), before)


def backup_is_restored(node):
    before, name = stored(node, "a"), node.post("/cluster/snapshots")["name"]
    node.put("/collections/a/points?wait=true", points("later", [1, 2, 3, 9999]))
    node.put("/cluster/snapshots/recover", {"location": name})
    same(stored(node, "a"), before)


def timeout_cancels(node):
    with open_transaction(node, "LOCK qdrant_storage.c2_s0"):
        same(node.request("POST", "/collections/b/points/query?timeout=1", {"query": [1, 1]}).status, 408)
        same(node.psql("SELECT count(*) FROM pg_stat_activity WHERE wait_event IN ('relation', 'PgSleep')"), "1")
    same(set(stored(node, "b").values()), {"b"})


def nothing_is_left(node, database):
    def all_sessions():
        seen.add(tuple(node.psql(LEFTOVERS).split("|", 1)))
        return {pid for pid, _ in seen} >= set(database.primary.sql(SESSION_PIDS).split())

    seen = set()
    wait_until(all_sessions)
    same({state for _, state in seen}, {"{}|off"})


def restarts_lose_nothing(node, database):
    def write():
        while not stopping.is_set():
            node.put("/collections/c/points?wait=true", points("c", [i := 1000 + len(wanted)]))
            wanted[i] = "c"

    def progress():
        goal = len(wanted) + 3
        wait_until(lambda: len(wanted) >= goal or writer.done(), "the writer")

    wanted, stopping = stored(node, "c"), threading.Event()
    with ThreadPoolExecutor() as pool:
        writer = pool.submit(write)
        try:
            progress()
            database.kill_pooler()
            database.start_pooler()
            progress()
            database.primary.crash().start()
            progress()
        finally:
            stopping.set()
    writer.result()
    same((stored(node, "c"), node.get("/collections/c")["points_count"]), (wanted, len(wanted)))


def statement_mode_is_refused(cluster, database):
    node = cluster.single({"postgres.url": f"{database.url} dbname=statement"})
    same(node.launch().wait_exit(), 1)
    assert "pooler in statement mode" in node.log(), node.log()


def rivals_are_refused(rivals):
    for rival in rivals:
        same(rival.wait_exit(), 1)
        assert 'another vecextd uses the database "vectors" (through a pooler)' in rival.log(), rival.log()


def former_owner_is_stopped(node, rival, database):
    """Its connections to the pooler outlive the server's sessions."""
    before = stored(node, "b")
    node.freeze()
    try:
        database.primary.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'vecextd'")
        rival.start()
    finally:
        node.thaw()
    assert "has taken over" in node.request("PUT", "/collections/b/points?wait=true", points("b", [9999])).error
    same(stored(rival, "b"), before)
    node.stop()
    same(rival.stop().psql("SELECT value FROM qdrant_storage.settings WHERE name = 'presence'"), "")


def other_pools_work(node, database):
    for pool in ("narrow", "session"):
        node.settings["postgres.url"] = f"{database.url} dbname={pool}"
        snapshot_is_restored(node.start())
        backup_is_restored(node)
        node.stop()


def burst_gives_sessions_back(node, database):
    def clients(state=""):
        return psql(f"{database.url} dbname=pgbouncer", "SHOW CLIENTS").count(f"|few|{state}")

    node.settings |= {"postgres.url": f"{database.url} dbname=few", "postgres.pool_size": 34, "service.max_workers": 64}
    node.start().settings["postgres.url"] = database.direct_url  # for psql
    names = [f"burst{number}" for number in range(3)]
    for name in names:
        node.put(f"/collections/{name}", {"vectors": {"size": 2, "distance": "Euclid"}})
        node.put(f"/collections/{name}/points?wait=true", points(name, [1]))
    with ThreadPoolExecutor(15) as pool, open_transaction(node, "LOCK " + ", ".join(f"qdrant.{n}" for n in names)):
        reads = [pool.submit(stored, node, name) for name in names * 5]
        wait_until(lambda: clients("waiting") >= 5, "the pooler's queue")
    same([read.result() for read in reads], [{1: name} for name in names * 5])
    wait_until(lambda: clients() <= 3, "one connection each for requests, the watch and the presence")
    snapshot_is_restored(node.wait_ready())


def backup_has_both_leaders(peers):
    peers[0].put("/collections/a", {"vectors": {"size": 2, "distance": "Euclid"}, "shard_number": 2})
    peers[0].put("/collections/a/points?wait=true", points("a", range(30)))
    for peer in peers:
        backup_is_restored(peer)
    peers[0].delete("/collections/a?timeout=60")


def replica_is_copied(peers):
    """The target builds its indexes concurrently, and so without any setting."""
    shards = Shards(peers, replication_factor=2)
    text = {"field_name": '"ü\'"', "field_schema": {"type": "text", "scoring": True, "stopwords": {"custom": ["\\"]}}}
    peers[0].put(f"{shards.path}/index?wait=true", text)
    data = Points(shards)
    shards.do("drop_replica", shard_id=0, peer_id=peers[1].id)
    with data.load():
        shards.do("replicate_shard", **route(*peers, method="snapshot"))
        shards.wait_until_active()
    data.check("all")
    query = "SET standard_conforming_strings = on; SELECT definition FROM qdrant_storage.collection_indexes ORDER BY 1"
    same(*(peer.psql(query).replace('"Odd one".', "") for peer in peers))


def change_cancels_build(peer):
    building = "SELECT pid FROM pg_stat_progress_create_index"
    with open_transaction(peer, "SELECT"):
        peer.patch("/collections/c", {"hnsw_config": {"m": 7}})
        wait_until(lambda: peer.psql(building), "the build")
        added = peer.put("/collections/c/vectors/w?wait=true&timeout=60", {"dense": {"size": 2, "distance": "Dot"}})
        same(added["status"], "completed")
    wait_until_green(peer, "c")


def alone(cluster, database):
    node = cluster.single({"postgres.url": database.url, "postgres.wait_for_server_ms": 1000 * PATIENCE}).start()
    rivals = [cluster.single({"postgres.url": url}).launch() for url in (database.url, database.direct_url)]
    cluster.case("eight clients keep four collections apart", collections_stay_apart, node)
    cluster.case("settings reach every statement", settings_reach_every_statement, node)
    cluster.case("an index is built concurrently", indexes_are_built, node)
    cluster.case("a snapshot is made and restored", snapshot_is_restored, node)
    cluster.case("a backup is made and restored", backup_is_restored, node)
    cluster.case("a timeout cancels its own statement", timeout_cancels, node)
    cluster.case("nothing is left in the pooler's sessions", nothing_is_left, node, database)
    cluster.case("statement mode is refused", statement_mode_is_refused, cluster, database)
    cluster.case("a second vecextd is refused", rivals_are_refused, rivals)
    cluster.case("the pooler and the server crash under load", restarts_lose_nothing, node, database)
    cluster.case("one that has lost the database cannot write", former_owner_is_stopped, node, rivals[0], database)
    cluster.case("a pool of one session and session mode work", other_pools_work, node, database)
    cluster.case("a burst in session mode gives its sessions back", burst_gives_sessions_back, node, database)


def as_peer(cluster, database):
    first = cluster.peer().start()
    peers = [first, cluster.peer({"postgres.url": database.url}, first).start()]
    wait_for_agreement(peers)
    cluster.case("a backup has the shards of both peers", backup_has_both_leaders, peers)
    cluster.case("a peer gets a replica under load", replica_is_copied, peers)
    cluster.case("a change cancels an index build", change_cancels_build, peers[1])
    cluster.case("a peer notices a failover that the pooler hides", loss_while_running, peers, database)


if __name__ == "__main__":
    for scenes in (alone, as_peer):
        with Cluster() as each, PooledDatabase(each.directory / "db") as pooled:
            scenes(each, pooled)
    tap.finish()
