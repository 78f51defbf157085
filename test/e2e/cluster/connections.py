# connections.py: a single node's external PostgreSQL is silent, frozen, being dumped, or has short timeouts.
#
# Every TCP host here is a listener of this test on loopback.

import contextlib
import ctypes
import os
import select
import signal
import socket
import struct
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from commands import refusal
from external_postgres import Database
from peers import HOST, open_transaction, process_tree, send_signal, wait_until
from replicated import INDEXED
from tap import same

C = "/collections/c"
LOCK = "LOCK qdrant_storage.c1_s0"
WAITING = "SELECT pid FROM pg_stat_activity WHERE wait_event_type = 'Lock'"
SO_ATTACH_FILTER, BPF_RETURN = 26, 6


class Relay:
    """A TCP host in front of a server's Unix socket."""

    def __init__(self, server):
        self.sockets = [socket.create_server((HOST, 0))]
        self.port, self.target = self.sockets[0].getsockname()[1], f"{server.socket}/.s.PGSQL.5432"
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self):
        while True:
            self.sockets.append(self.sockets[0].accept()[0])
            threading.Thread(target=self._forward, args=[self.sockets[-1]], daemon=True).start()

    def _forward(self, client):
        with contextlib.suppress(OSError), client, socket.socket(socket.AF_UNIX) as server:
            server.connect(self.target)
            while data := (source := select.select([client, server], [], [])[0][0]).recv(65536):
                (server if source is client else client).sendall(data)

    def vanish(self):
        """Its sockets drop every packet from now on."""
        program = ctypes.create_string_buffer(struct.pack("HBBI", BPF_RETURN, 0, 0, 0))
        for each in self.sockets:
            with contextlib.suppress(OSError):  # it is closed
                each.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", 1, ctypes.addressof(program)))
        return self


def postmaster(database):
    return int((database.primary.directory / "data/postmaster.pid").read_text().split()[0])


@contextlib.contextmanager
def frozen(pids):
    send_signal(pids, signal.SIGSTOP)
    try:
        yield
    finally:
        send_signal(pids, signal.SIGCONT)


def search(node, timeout=60):
    return node.request("POST", f"{C}/points/query?timeout={timeout}", {"query": [1, 1]}, seconds=timeout + 20).status


def upsert(node):
    node.put(f"{C}/points?wait=true", {"points": [{"id": 1, "vector": [1, 1]}]})


@pytest.fixture(scope="session")
def database(cluster):
    with Database(cluster.directory / "db") as database:
        yield database


@pytest.fixture(scope="session")
def node(cluster):
    return cluster.single({"postgres.wait_for_server_ms": 60_000})


def test_the_start_gets_past_silent_hosts(node, database):
    """One takes connections and says nothing. The other drops packets. A service file names them."""
    with socket.create_server((HOST, 0)) as mute:
        ports = f"{mute.getsockname()[1]},{Relay(database.primary).vanish().port},5432"
        services = node.directory / "services"
        services.write_text(f"[db]\nhost={HOST},{HOST},{database.primary.socket}\nport={ports}\nconnect_timeout=1\n")
        node.variables["PGSERVICEFILE"] = str(services)
        node.settings["postgres.url"] = "postgresql://vecextd@/vectors?service=db"
        node.start().put(C, {"vectors": {"size": 2, "distance": "Dot"}} | INDEXED)
        upsert(node)
        node.stop().settings["postgres.url"] = database.url


def test_errors_name_the_host_or_the_option(node, database):
    port = Relay(database.primary).vanish().port
    for options, wanted in (
        (f"host={HOST} port={port}", f"does not answer at {HOST}, port {port}"),
        ("port=1,2,3", "port=1,2,3 must have one value for each host"),
        ("sslmode=odd", 'invalid sslmode value: "odd"'),
        ("odd=1", 'invalid connection option "odd"'),
    ):
        text = refusal(node, settings={"postgres.url": f"{database.url} {options}", "postgres.wait_for_server_ms": 50})
        assert wanted in text, text


def test_index_builds_outlast_statement_timeout(node, database):
    """A payload index is built in a transaction, and a graph concurrently."""

    def wait_beyond_timeout():
        wait_until(lambda: node.psql(f"{WAITING} AND query_start < now() - interval '1.2 s'"), "the build")

    node.start()
    slow = """CREATE FUNCTION slow() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(1.2); END';
        CREATE EVENT TRIGGER slow ON ddl_command_start WHEN TAG IN ('CREATE INDEX') EXECUTE FUNCTION slow()"""
    database.primary.sql(slow, "vectors")
    database.primary.set("statement_timeout", "1s")
    try:
        same(node.put(f"{C}/index?wait=true", {"field_name": "k", "field_schema": "keyword"})["status"], "completed")
        database.primary.sql("SET statement_timeout = 0; DROP FUNCTION slow CASCADE", "vectors")
        with open_transaction(node, "SET statement_timeout = 0"):
            node.patch(C, {"hnsw_config": {"m": 7}})
            wait_beyond_timeout()
    finally:
        database.primary.set("statement_timeout", "0")
    wait_until(lambda: node.get(C)["status"] == "green", "the graph")
    assert "m='7'" in node.psql("SELECT definition FROM qdrant_storage.collection_indexes WHERE is_valid")


@pytest.mark.long
def test_a_late_cancel_finds_its_session_closed(node, database):
    """Only the postmaster is frozen. So the cancel stays on its way, while lock_timeout ends the statement."""
    node.settings["postgres.url"] = f"{database.url} options=-clock_timeout=5s"
    same(search(node.restart()), 200)
    with ThreadPoolExecutor() as pool, open_transaction(node, LOCK):
        read = pool.submit(search, node, 4)
        backend = wait_until(lambda: node.psql(WAITING), "the search")
        with frozen([postmaster(database)]):
            same(read.result(), 408)
    wait_until(lambda: not node.psql(f"SELECT 1 FROM pg_stat_activity WHERE pid = {backend}"), "the session's end")
    same(search(node), 200)


@contextlib.contextmanager
def slow_dump(node, database):
    """It has all its locks, and waits for its output to be read."""
    node.psql("CREATE TABLE qdrant.filler AS SELECT generate_series(1, 500000)")
    with subprocess.Popen([f"{os.environ['STAGE_BIN']}/pg_dump", database.url], stdout=subprocess.PIPE) as dump:
        try:
            assert dump.stdout.read(1), "pg_dump has failed"
            yield
            assert dump.poll() is None, "pg_dump has ended early"
        finally:
            dump.kill()


def test_a_dump_delays_only_changes_of_tables(node, database):
    config = {"vectors": {"size": 2, "distance": "Dot"}}
    node.put("/collections/old", config)
    node.put(f"{C}/index?wait=true", {"field_name": "dumped", "field_schema": "keyword"})
    with ThreadPoolExecutor(22) as pool, slow_dump(node, database):
        node.restart()
        changes = [pool.submit(node.delete, path) for path in (f"{C}/index/dumped", "/collections/old")]
        wait_until(lambda: node.log().count("which has locked") >= len(changes), "both changes to wait")
        retries = [pool.submit(node.delete, "/collections/old") for _ in range(20)]
        wait_until(lambda: node.log().count("which has locked") > 14, "more changes to wait than updates have turns")
        same(search(node, 20), 200)
        upsert(node)
        node.put("/collections/new", config)
        same([change.done() for change in changes], [False, False])
    same(sum(deletion.result() for deletion in (changes[1], *retries)), 1)
    assert "dumped" not in node.get(C)["payload_schema"]


def test_overlapping_readers_do_not_keep_a_change_out(node):
    def read(seconds):
        while not is_done.is_set():
            node.psql(f"SELECT pg_sleep({seconds}), count(*) FROM qdrant.c")

    is_done = threading.Event()
    node.put(f"{C}/index?wait=true", {"field_name": "read", "field_schema": "keyword"})
    with ThreadPoolExecutor() as pool:
        readers = pool.map(read, (1.3, 1.7, 2.3))
        try:
            wait_until(lambda: node.psql("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep' OFFSET 2"))
            same(node.delete(f"{C}/index/read?wait=true")["status"], "completed")
        finally:
            is_done.set()
    list(readers)


def test_a_frozen_server_stops_neither_timeouts_nor_the_shutdown(node, database):
    same(search(node), 200)
    with frozen(process_tree(postmaster(database))):
        same(search(node, 1), 408)
        node.stop()


@pytest.mark.long
def test_a_running_node_leaves_a_host_that_vanishes(node, database):
    """The update has an open connection and no deadline. No timeout is configured."""
    relay = Relay(database.primary)
    node.settings["postgres.url"] = f"{database.url} host={HOST},{database.primary.socket} port={relay.port},5432"
    upsert(node.start())
    relay.vanish()
    with ThreadPoolExecutor() as pool:
        update = pool.submit(upsert, node)
        wait_until(lambda: node.request("GET", "/readyz").status == 503, "the silence")
        node.wait_ready()
    update.result()
    same(search(node), 200)
