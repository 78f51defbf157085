# faults.py: the suite cluster_sql_faults. Random statements give the same as on a local copy of the rows,
# while peers die, shards move and the collection is resharded.

import contextlib
import os
import random
from concurrent.futures import ThreadPoolExecutor

import psycopg
import statements
import tap
from moving import LONG, Shards, route
from peers import Cluster, wait_until
from resharding import STEPS
from session import COLUMNS, EVERY_KIND, ROWS, Session, application
from tap import same

SEED = int(os.environ.get("SEED", "1"))
ROUNDS = 600 if LONG else 40
RETRIED = (psycopg.errors.SerializationFailure, psycopg.errors.StatementCompletionUnknown)


class Twin:
    """A collection, and its copy in the first peer's database. That peer stays alive."""

    def __init__(self, peers, name, **config):
        self.shards, self.table = Shards(peers, name, **EVERY_KIND | config), f"qdrant.{name}"
        self.draw, self.next_id, self.peers = random.Random(SEED), 0, peers
        outside = application(peers[0], name, f"url '{','.join(peer.url for peer in reversed(peers))}'")
        outside("IMPORT FOREIGN SCHEMA qdrant FROM SERVER search INTO qdrant")
        self.copy, self.sessions = Session(peers[0]), [Session(peers[0]), Session(peers[1]), outside]
        self.copy(f"CREATE TEMP TABLE copy AS {ROWS.format(1, 0)}")
        self.copy("CALL qdrant_admin.create_index(%s, 'n', 'integer')", name)
        self.copy("CALL qdrant_admin.create_index(%s, 'city', 'keyword')", name)
        for sql in (self.copy, *self.sessions):
            statements.prepare(sql)
        self.insert(outside, 700)

    def insert(self, sql, count):
        self.write(sql, f"INSERT INTO points ({COLUMNS}) {ROWS.format(self.next_id, self.next_id + count - 1)}")
        self.next_id += count

    def write(self, sql, statement):
        """A write fails if its coordinator dies or its points move. A statement's count is right unless it is repeated."""
        wanted = self.copy(statement.replace("points", "copy"))
        for attempt in range(5):
            try:
                count = sql(statement.replace("points", self.table))
                return same(wanted if attempt else count, wanted, statement)
            except RETRIED as error:
                print(f"# repeated after {error.sqlstate}: {error.diag.message_primary}")
        raise AssertionError(f"{statement} fails again and again")

    def transact(self, sql):
        """A COMMIT may fail like any write. The collection then gets the copy's rows by single statements."""
        steps = statements.transaction(self.draw)
        for session in (sql, self.copy):
            session("BEGIN")
        for statement, before in steps:
            if before:
                self.copy(before.replace("points", "copy"))
            try:
                found = sql(statement.replace("points", self.table))
            except psycopg.errors.ObjectNotInPrerequisiteState:
                return sql("ROLLBACK"), self.copy("ROLLBACK")
            wanted = self.copy(statement.replace("points", "copy"))
            if "RETURNING" in statement:
                found, wanted = sorted(found, key=str), sorted(wanted, key=str)
            same(found, wanted, f"{statement}, in {steps}")
        try:
            sql("COMMIT")
        except psycopg.errors.SerializationFailure:
            return self.copy("ROLLBACK")
        except psycopg.errors.StatementCompletionUnknown:
            self.copy("COMMIT")
            return self.restore()
        return self.copy("COMMIT")

    def restore(self):
        gone = f"DELETE FROM {self.table} WHERE id NOT IN (SELECT id FROM copy)"
        for statement in (gone, f"INSERT INTO {self.table} ({COLUMNS}) TABLE copy"):
            for _ in range(5):
                with contextlib.suppress(*RETRIED):
                    self.copy(statement)
                    break

    def step(self):
        sql, chance = self.draw.choice(self.sessions), self.draw.random()
        if chance < 0.05:
            return self.insert(sql, 3)
        if chance < 0.1:
            return self.transact(sql)
        if chance < 0.2:
            return self.write(sql, statements.write(self.draw))
        statement = statements.read(self.draw)
        try:
            return statements.compare(statement, sql, self.table, self.copy)
        except psycopg.errors.ObjectNotInPrerequisiteState:  # the state has changed between its plan and its start
            return statements.compare(statement, sql, self.table, self.copy)

    def during(self, fault, rounds=ROUNDS):
        with ThreadPoolExecutor() as pool:
            running = pool.submit(fault, self)
            while not running.done():
                self.step()
        running.result()
        for _ in range(rounds):
            self.step()
        statements.compare(f"SELECT {COLUMNS} FROM points ORDER BY id", self.sessions[0], self.table, self.copy)


def nothing(twin):
    twin.shards.wait_until_active()


def death(twin):
    twin.peers[2].kill()


def recovery(twin):
    twin.peers[2].start()
    twin.shards.wait_until_active()


def move(twin):
    twin.shards.do("move_shard", **route(next(iter(twin.shards.states())), twin.shards.spare()[0]))
    twin.shards.wait_until_still()


def resharding(twin):
    for direction in ("up", "down"):
        wait_until(lambda way=direction: twin.shards.ask("start_resharding", direction=way).status == 200, "the start")
        for step in STEPS:
            twin.shards.do(step)
        twin.shards.wait_until_still()


def transactions_span_a_resharding(twin):
    """The views that they hold must not keep the peer from learning the new routing."""
    peer = twin.peers[0]
    inserter, updater, reader, prepared = (Session(peer) for _ in range(4))
    prepared(f"PREPARE counted AS SELECT count(*) FROM {twin.table}")
    count = prepared.one("EXECUTE counted")
    inserter(f"BEGIN; INSERT INTO {twin.table} (id) VALUES (999999)")
    updater(f"BEGIN; UPDATE {twin.table} SET v = NULL WHERE id = (SELECT id FROM {twin.table} LIMIT 1)")
    reader(f"SET vecext.read_consistency = 1; BEGIN; DECLARE scan CURSOR FOR SELECT id FROM {twin.table}")
    seen = reader("FETCH 1 FROM scan")
    twin.shards.do("start_resharding", direction="up", peer_id=peer.id)
    same(prepared.one("EXECUTE counted"), count)
    inserter("COMMIT")
    updater.refuses("40001", "COMMIT")
    for step in STEPS[:-1]:
        twin.shards.do(step)
    seen += reader("FETCH ALL FROM scan")
    reader("COMMIT")
    same((len(seen), len(set(seen))), (count + 1, count + 1))
    twin.shards.do(STEPS[-1])
    twin.shards.check()
    wait_until(lambda: "Foreign Scan" not in prepared.plan("EXECUTE counted"), "a local plan")


with Cluster({"cluster.resharding_enabled": True}) as cluster:
    print(f"# SEED={SEED}")
    peers = cluster.start(3)
    spread = Twin(peers, "spread", shard_number=3, replication_factor=2)
    cluster.case("statements on a quiet cluster", spread.during, nothing, 10 * ROUNDS)
    for fault in (death, recovery, move, resharding):
        cluster.case(f"statements during a {fault.__name__}", spread.during, fault)
    cluster.case("the replicas are equal", spread.shards.check)
    whole = Twin(peers, "whole", replication_factor=3)
    cluster.case("statements on peers with all shards, during a resharding", whole.during, resharding)
    cluster.case("open transactions and prepared plans survive one", transactions_span_a_resharding, whole)
tap.finish()
