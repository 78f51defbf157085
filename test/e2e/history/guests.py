"""Other random tests as guests of the soak. Each plays rounds beside the faults, and keeps its own oracle."""

import http.client
import itertools
import os
import random
import re
import statistics
import subprocess
import sys
import threading
import traceback

import impatient
import psycopg
from mixed_load import EMBEDDINGS, LANDMARKS, vector_of
from peers import REPO, wait_until
from samples import all_points
from session import Session
from tap import same
from transfers import fetch

from bench.regret.calls import as_drawn, prepare
from bench.regret.cases import draw_case
from bench.regret.corpus import QUESTIONS, Corpus
from bench.regret.database import Database
from bench.regret.oracle import Truth

LIVES_DATABASE = "lives"


class Interrupted(Exception):
    """A fault has ended the round."""


def is_interruption(error):
    if isinstance(error, psycopg.OperationalError):
        return (error.sqlstate or "57P").startswith("57P")  # a lost connection or a shutdown
    return isinstance(error, Interrupted | ConnectionError | TimeoutError | http.client.HTTPException)


class Guest:
    """Plays during each `with` block. `rounds` and `surprises` are those of the last block."""

    promise = ""
    pause = 1  # the mean seconds between two rounds

    def __init__(self, peers, seed):
        self.peers, self.host, self.seed = peers, peers[0], seed
        self.numbers, self.stopping = random.Random(f"{seed} {type(self).__name__}"), threading.Event()

    def __enter__(self):
        self.rounds, self.surprises = 0, []
        self.stopping.clear()
        self._thread = threading.Thread(target=self._run)
        self._thread.start()
        return self

    def __exit__(self, *_):
        self.stopping.set()
        self._thread.join()

    def _run(self):
        pause = 0
        while not self.stopping.wait(pause):
            try:
                self.play()
                self.rounds += 1
                pause = self.numbers.uniform(0, 2 * self.pause)
            except Exception as error:  # noqa: BLE001 (check() reports it)
                if not is_interruption(error):
                    self.surprises.append(traceback.format_exc())
                pause = 2

    def play(self):
        raise NotImplementedError

    def check(self):
        """Between two blocks, when all peers are well."""
        assert not self.surprises, f"{len(self.surprises)} rounds fail; the first:\n{''.join(self.surprises[:3])}"
        assert self.rounds > 0, "no round has ended"


class Statements(Guest):
    promise, pause = "drawn statements have the right rows", 0.5

    def __init__(self, peers, seed):
        super().__init__(peers, seed)
        self._corpus, self._cases = Corpus(EMBEDDINGS[QUESTIONS:], EMBEDDINGS[:QUESTIONS]), itertools.count(1)
        self._database, self._recalls = Database(self.host.conninfo, self._corpus), []

    def play(self):
        if self._database.connection.closed:
            self._database = Database(self.host.conninfo, self._corpus)
        case = draw_case(self.seed, next(self._cases), self._corpus)
        truth = Truth(self._database, self._corpus, case)
        attempt = as_drawn(case)
        # PostgreSQL keeps each dropped PL/pgSQL function in the session's memory, which looks like a leak.
        if attempt.call == "plpgsql":
            attempt = attempt._replace(call="sql")
        statement = prepare(self._database, case, attempt)
        fault, recall = truth.judge(self._database.connection.execute(statement).fetchall())
        self._recalls.append(recall)
        if fault == "recall":  # any graph has a few hard questions, but more effort must mend their answers
            self._database.run("SET hnsw.ef_search = 200; SET inverted.target_recall = 0.999")
            fault, _ = truth.judge(self._database.connection.execute(statement).fetchall())
        same(fault, "", f"case {case.number}, {case.description()}")

    def check(self):
        super().check()
        assert statistics.mean(self._recalls) >= 0.98, f"the mean recall is {statistics.mean(self._recalls):.3f}"


class Lives(Guest):
    """The lives ask for restarts, but only the soak's faults may cause one."""

    promise, pause = "indexes keep their recall in random lives", 30

    def __init__(self, peers, seed):
        super().__init__(peers, seed)
        self._seeds = itertools.count(1000 * seed)
        Session(self.host)(f"CREATE DATABASE {LIVES_DATABASE} TEMPLATE template0")
        Session(self.host, dbname=LIVES_DATABASE)("CREATE EXTENSION vecext")

    def play(self):
        command = ["nice", sys.executable, REPO / "test/compare/lives/lives.py", "--lives", str(next(self._seeds))]
        command += ["--long", "--log", self.host.log_file, "--restart", "true"]
        variables = {"PGHOST": f"{self.host.storage}/postgres/socket", "PGPORT": "5432", "PGUSER": "postgres"}
        variables |= {
            "PGDATABASE": LIVES_DATABASE,
            "PYTHONPATH": f"{REPO}/test/compare/postgres:{REPO}/test/e2e/python",
        }
        done = subprocess.run(command, env=os.environ | variables, capture_output=True, text=True, check=False)
        if re.search(r"psycopg\.(OperationalError|errors\.\w+Shutdown)", done.stdout + done.stderr):
            raise Interrupted
        assert done.returncode == 0, done.stdout + done.stderr


class ImpatientWriters(Guest):
    """Their points are checked and deleted after the block, so that a late update has had its time."""

    promise, pause = "an update that was given up overwrites no later one", 5

    def __init__(self, peers, seed):
        super().__init__(peers, seed)
        self._clients = []
        self.host.put(f"{impatient.PATH}?timeout=60", impatient.CONFIG | {"replication_factor": len(peers)})
        impatient.add_alias(self.host)

    def play(self):
        calm = threading.Event()
        self._clients.append(client := impatient.Client(self.numbers.choice(self.peers), self.numbers.random()))
        client.failures += (507,)
        threading.Timer(2, calm.set).start()
        client.run(calm)

    def check(self):
        while self._clients:
            self._clients.pop().check()
        self.host.post(f"{impatient.PATH}/points/delete?wait=true", {"filter": {}})
        super().check()


class OldSnapshots(Guest):
    promise, pause = "an old snapshot keeps its rows", 45

    def __init__(self, peers, seed, table):
        super().__init__(peers, seed)
        self._checksum = f"SELECT count(*), sum(hashtext(t::text)) FROM {table} t"

    def play(self):
        sql = Session(self.host)
        sql("BEGIN ISOLATION LEVEL REPEATABLE READ")
        before = sql(self._checksum)
        self.stopping.wait(self.numbers.uniform(5, 60))
        same(sql(self._checksum), before)


class Backups(Guest):
    """A backup is restored into a node of its own."""

    promise, pause = "the last backup restores", 90

    def __init__(self, peers, seed, collections, spare):
        super().__init__(peers, seed)
        self._collections, self._spare = collections, spare

    def play(self):
        answer = self.host.request("POST", "/cluster/snapshots")
        if answer.status in (408, 409, 500, 503, 507) or "during its resharding" in str(answer.body):
            raise Interrupted
        assert answer.status == 200, answer
        path = f"/snapshots/{answer.body['result']['name']}"
        self._data = fetch(self.host, path)[1]
        wait_until(lambda: self.host.request("DELETE", path).status in (200, 404), f"DELETE {path}")

    def check(self):
        super().check()
        node = self._spare.start()
        try:
            form = b'--edge\r\nContent-Disposition: form-data; name="snapshot"\r\n\r\n%b\r\n--edge--\r\n' % self._data
            headers = {"content-type": "multipart/form-data; boundary=edge"}
            answer = node.request("POST", "/cluster/snapshots/upload", form, headers)
            assert answer.status == 200, answer
            for collection in self._collections:
                points = {point["id"]: point for point in all_points(node, collection.name)}
                same(set(LANDMARKS) - points.keys(), set(), f"the missing landmarks of {collection}")
                torn = [
                    i for i, point in points.items() if point["vector"]["v"] != vector_of(point["payload"]["value"])
                ]
                same(torn, [], f"half updates in {collection}")
                node.delete(collection.path)
        finally:
            node.stop()
