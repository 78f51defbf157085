# impatient.py: an update that its client gave up takes effect before that client's next one, or never.
#
# Sequential clients time out and go on, while random events hold up the server. Each client has its own points. The
# model keeps every payload that a point may have. SEED is the first seed, and SEEDS their number on each setup.

import contextlib
import http.client
import itertools
import json
import os
import random
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor, wait

import grpc
import psycopg
import pytest
from qdrant_client import grpc as pb
from replicated import Replicated
from tap import same
from waiting import wait_until

SETTINGS = {"cluster.replica_timeout_ms": 2000}
FIRST_SEED = int(os.environ.get("SEED", "1"))
SEEDS = int(os.environ.get("SEEDS", 7 * int(os.environ.get("VECEXT_TEST_SCALE", "1"))))
CLIENTS, DIMENSIONS = 6, 384
CONFIG = {"vectors": {"size": DIMENSIONS, "distance": "Dot"}, "shard_number": 2}
PATH = "/collections/impatient"
IDS = itertools.count(1)


def points(ids, payload):
    return {"points": [{"id": i, "vector": [i % 97 + 1] + [1] * (DIMENSIONS - 1), "payload": payload} for i in ids]}


class Client:
    """`possible` has the states that each point may have: None, or the set of its payload's keys."""

    def __init__(self, node, seed, names=("impatient", "impatient_alias")):
        self.node, self.draw, self.names, self.queries = node, random.Random(seed), names, ["", "?timeout=1"]
        self.possible, self.history, self.abandoned = {}, [], 0
        self.patience, self.failures = self.draw.choice([0.05, 0.15, 0.4]), (408, 500, 503)

    def run(self, calm):
        """It moves to new points after each success, so that no later update hides a fault."""
        with grpc.insecure_channel(f"{self.node.host}:{self.node.grpc_port}") as self.channel:
            while not calm.is_set():
                ids = [next(IDS) for _ in range(3)]
                self.possible |= {i: {None} for i in ids}
                self.update("upsert", ids, self.patience)
                wait_until(lambda ids=ids: self.draw_update(ids, 30 if calm.is_set() else self.patience), "a success")
                calm.wait(self.draw.random() / 10)

    def draw_update(self, ids, seconds):
        kind = self.draw.choice(["upsert", "upsert", "grpc", "delete", "batch", "filter", "payload"])
        return self.update(kind, self.draw.sample(ids, 1 if kind == "payload" else self.draw.randint(1, 3)), seconds)

    def update(self, kind, ids, seconds):
        token = f"t{len(self.history)}"
        try:
            is_acknowledged = self.send(kind, ids, token, seconds)
        except (OSError, http.client.HTTPException, grpc.RpcError):
            is_acknowledged = False
        self.history.append((token, kind, ids, is_acknowledged))
        self.abandoned += not is_acknowledged
        for i in ids:
            before = self.possible[i]
            if kind in ("filter", "payload"):
                after = {state and state | {token} for state in before}
            else:
                after = {None if kind == "delete" else frozenset([token])}
            self.possible[i] = after if is_acknowledged else before | after | ({None} if kind == "batch" else set())
        return is_acknowledged

    def send(self, kind, ids, token, seconds):
        if kind == "grpc":
            vectors, payload = pb.Vectors(vector=pb.Vector(data=[1] * DIMENSIONS)), {token: pb.Value(integer_value=1)}
            given = [pb.PointStruct(id=pb.PointId(num=i), vectors=vectors, payload=payload) for i in ids]
            pb.PointsStub(self.channel).Upsert(pb.UpsertPoints(collection_name=self.names[0], points=given), seconds)
            return True
        if kind == "sql":
            rows = f"SELECT unnest(ARRAY{ids}), jsonb_build_object('{token}', 1)"
            self.node.psql(f"INSERT INTO public.{self.names[0]} (id, payload) {rows}")
            return True
        upsert = points(ids, {token: 1})
        method, route, body = {
            "upsert": ("PUT", "", upsert),
            "delete": ("POST", "/delete", {"points": ids}),
            "batch": ("POST", "/batch", {"operations": [{"delete": {"points": ids}}, {"upsert": upsert}]}),
            "filter": ("POST", "/payload", {"payload": {token: 1}, "filter": {"must": {"has_id": ids}}}),
            "payload": ("POST", "/payload", {"payload": {token: 1}, "points": ids}),
        }[kind]
        path = f"/collections/{self.draw.choice(self.names)}/points{route}{self.draw.choice(self.queries)}"
        answer = self.node.request(method, path, body, seconds=seconds)
        assert answer.status in (200, *self.failures), answer
        return answer.status == 200

    def check(self):
        path = f"/collections/{self.names[0]}/points?consistency=all"
        found = self.node.post(path, {"ids": list(self.possible), "with_payload": True})
        stored = {point["id"]: frozenset(point["payload"]) for point in found}
        for i, possible in self.possible.items():
            updates = [update for update in self.history if i in update[2]]
            assert stored.get(i) in possible, f"point {i} has {stored.get(i)} after {updates}"


def tables(session):
    query = "SELECT format('qdrant_storage.c%s_s%s', collection, shard) FROM qdrant_storage.shards"
    return [row[0] for row in session.execute(query)]


@contextlib.contextmanager
def transaction(node, statement):
    with psycopg.connect(node.conninfo) as session:
        for table in tables(session):
            session.execute(statement.format(table))
        yield
        session.rollback()


def held_rows(node):
    """Some of the next points wait for these uncommitted ones."""
    first = next(IDS) + 3
    rows = f"SELECT i::text::point_id, 0 FROM generate_series({first}, {first + 300}, 5) i"
    return transaction(node, f"INSERT INTO {{}} (id, version) {rows} ON CONFLICT DO NOTHING")


def locked_tables(node):
    return transaction(node, "LOCK {}")


@contextlib.contextmanager
def frozen_node(node, pid=None):
    node.freeze(pid)
    try:
        yield
    finally:
        node.thaw()


def frozen_postgresql(node):
    return frozen_node(node, node.postgres_pid())


@contextlib.contextmanager
def lost_connections(node):
    with locked_tables(node):
        yield
        node.psql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event_type = 'Lock'")


EVENTS = [held_rows, frozen_node, frozen_postgresql, locked_tables, lost_connections]


def play(nodes, seed, settle):
    draw, calm = random.Random(seed), threading.Event()
    clients = [Client(draw.choice(nodes), draw.random()) for _ in range(CLIENTS)]
    with ThreadPoolExecutor(CLIENTS) as pool:
        running = [pool.submit(client.run, calm) for client in clients]
        try:
            time.sleep(draw.random() / 5)
            with EVENTS[seed % len(EVENTS)](draw.choice(nodes)):
                time.sleep(draw.choice([0.5, 0.5, 0.8, 1.3, 4]))  # the longest causes a failover
        finally:
            calm.set()
    for client in running:
        client.result()
    settle()
    return clients


def check_clients(played):
    failures = {}
    for seed, clients in played.items():
        try:
            for client in clients:
                client.check()
        except AssertionError as error:
            failures[seed] = str(error)
    assert not failures, f"{len(failures)} of {len(played)} seeds fail: {failures}"


def play_seeds(nodes, settle):
    """Clients are checked at the end, so that a late update has had its time."""
    played = {seed: play(nodes, seed, settle) for seed in range(FIRST_SEED, FIRST_SEED + SEEDS)}
    check_clients(played)
    assert sum(client.abandoned for clients in played.values() for client in clients) >= SEEDS


def add_alias(node):
    alias = {"collection_name": "impatient", "alias_name": "impatient_alias"}
    node.post("/collections/aliases?timeout=60", {"actions": [{"create_alias": alias}]})


@pytest.fixture(scope="session")
def single(node):
    node.put(PATH, CONFIG)
    add_alias(node)
    return node


@pytest.fixture(scope="session")
def replicated(peers):
    collection = Replicated(peers, "impatient", **CONFIG)
    add_alias(peers[0])
    return collection


def upsert(node, ids, payload, query=""):
    return node.request("PUT", f"{PATH}/points?wait=true{query}", points(ids, payload))


HURDLE = """CREATE FUNCTION wait_at_hurdle() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0
AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(7); RETURN NULL; END'"""


def check_shared_commits(*nodes):
    """Updates pile up behind one that a trigger holds. A table's lock would time out and send them back to pause.

    A constraint refuses the bad update, which no check before its statement can see."""
    for node in nodes:
        with psycopg.connect(node.conninfo) as session:
            session.execute(HURDLE)
            names = tables(session)
            for table in names:
                session.execute(f"ALTER TABLE {table} ADD CHECK ((payload ->> 'n')::int > 0)")
                session.execute(f"CREATE TRIGGER hurdle BEFORE INSERT ON {table} EXECUTE FUNCTION wait_at_hurdle()")

    def pile_up(payloads):
        with ThreadPoolExecutor(len(payloads)) as pool, contextlib.ExitStack() as locks:
            for each in nodes:
                locks.enter_context(psycopg.connect(each.conninfo)).execute("SELECT pg_advisory_xact_lock(7)")
            answers = [pool.submit(upsert, node, [next(IDS)], payload) for payload in payloads]
            time.sleep(0.5)  # no state shows that an update has joined the queue
        return [answer.result().status for answer in answers]

    def shares_commits():
        n = next(IDS)
        same(pile_up([{"n": n}] * 12), [200] * 12)
        query = "SELECT xmin, {0}, version FROM {1} WHERE payload ->> 'n' = '{2}'"
        rows = [row for i, table in enumerate(names) for row in node.psql(query.format(i, table, n)).split()]
        same(len({row.partition("|")[2] for row in rows}), 12, "different operations")
        return len({row.partition("|")[0] for row in rows}) <= 6

    wait_until(shares_commits, seconds=30)
    statuses = pile_up([{"n": 1}] * 6 + [{"n": "bad"}] + [{"n": 1}] * 5)
    same([status == 200 for status in statuses], [True] * 6 + [False] + [True] * 5)
    for node in nodes:
        node.psql("DROP FUNCTION wait_at_hurdle CASCADE")


def test_a_node_shares_commits_and_a_bad_update_fails_alone(single):
    check_shared_commits(single)


def test_updates_go_on_after_postgresql_has_lost_commits(single):
    """As after a failover to a standby that lagged. SQL puts the shard's row back by any number of operations."""
    path, draw, ids = "/collections/forgetful", random.Random(FIRST_SEED), itertools.count()
    own = "collection = (SELECT number FROM qdrant_storage.collections WHERE name = 'forgetful')"
    single.put(path, CONFIG | {"shard_number": 1})

    def upserts(count):
        answers = [single.put(f"{path}/points?wait=true", points([next(ids)], {})) for _ in range(count)]
        return [answer["operation_id"] for answer in answers]

    numbers = []
    for _ in range(4):
        numbers += upserts(draw.randint(33, 70))
        left = draw.randrange(numbers[-1])
        single.psql(f"UPDATE qdrant_storage.shards SET operation = {left}, lap = {left // 32} WHERE {own}")
    numbers += upserts(1)
    same(numbers, sorted(set(numbers)))
    same(single.psql(f"SELECT operation, points FROM qdrant_storage.shards WHERE {own}"), f"{numbers[-1]}|{next(ids)}")
    single.delete(path)


def test_a_client_may_close_its_half_of_the_connection(single):
    point = next(IDS)
    for edition in range(20):
        with contextlib.closing(single.connect()) as connection:
            connection.request("PUT", f"{PATH}/points", json.dumps(points([point], {"edition": edition})))
            connection.sock.shutdown(socket.SHUT_WR)
            same(connection.getresponse().status, 200)


def test_an_abandoned_update_never_overwrites_a_later_write_through_the_view(single):
    """It waits for a row's lock, or behind another update that does."""
    draw = random.Random(FIRST_SEED)
    with psycopg.connect(single.conninfo, autocommit=True) as later, psycopg.connect(single.conninfo) as holder:
        for turn in range(6):
            ids = draw.sample([next(IDS) for _ in range(8)], 8)
            cut = draw.randrange(2, 8)
            same(upsert(single, ids, {}).status, 200)
            holder.execute(f"UPDATE qdrant.impatient SET payload = payload WHERE id = {ids[0]}")
            for abandoned in [ids] if turn % 2 else [ids[:cut], ids[cut - 1 :]]:
                requests = (
                    ("PUT", "points", points(abandoned, {"by": "api"})),
                    ("POST", "points/payload", {"payload": {"by": "api"}, "points": abandoned}),
                    ("PUT", "points/payload", {"payload": {"by": "api"}, "filter": {"must": [{"has_id": abandoned}]}}),
                )
                method, route, body = draw.choice(requests)
                with contextlib.closing(single.connect()) as connection:
                    connection.request(method, f"{PATH}/{route}", json.dumps(body))
                    time.sleep(0.2 + draw.random() / 5)
            later.execute(f"INSERT INTO qdrant.impatient (id, payload) SELECT unnest(ARRAY{ids[1:]}), '{{}}'")
            holder.commit()
            everything = {"payload": {"last": 1}, "points": ids}  # it comes after the abandoned updates
            single.post(f"{PATH}/points/payload?wait=true", everything)
            stored = single.post(f"{PATH}/points", {"ids": ids[1:], "with_payload": True})
            same([point["payload"] for point in stored], [{"last": 1}] * 7, f"turn {turn}")


def test_a_stalled_update_ends_by_its_timeout_and_cannot_commit_after_the_next(single):
    point = next(IDS)
    for event in (locked_tables, frozen_postgresql):
        same(upsert(single, [point], {}).status, 200)
        backends = single.psql("SELECT pid FROM pg_stat_activity WHERE query LIKE 'WITH %changed AS%'").split()
        with event(single):
            same(upsert(single, [point], {"edition": 1}, "&timeout=1").status, 408, event.__name__)
        same(upsert(single, [point], {"edition": 2}).status, 200)
        active = f"SELECT pid FROM pg_stat_activity WHERE state = 'active' AND pid IN ({','.join(backends)})"
        wait_until(lambda active=active: not single.psql(active), "the end of the stalled statement")
        same(single.get(f"{PATH}/points/{point}")["payload"], {"edition": 2})


def test_impatient_clients_of_a_node(single):
    play_seeds([single], lambda: None)


def test_steady_sql_writers_do_not_starve_an_update_by_filter(single):
    path, stop = "/collections/busy", threading.Event()
    single.put(path, CONFIG)
    single.put(f"{path}/points?wait=true", {"points": [{"id": i, "vector": {}} for i in range(1000)]})

    def write(seed):
        draw = random.Random(seed)
        with psycopg.connect(single.conninfo) as sql:
            while not stop.is_set():
                with contextlib.suppress(psycopg.errors.SerializationFailure), sql.transaction():
                    sql.execute(f"UPDATE qdrant.busy SET payload = '{{}}' || payload WHERE id = {draw.randrange(1000)}")
                    stop.wait(draw.uniform(0.5, 1))

    with ThreadPoolExecutor(6) as pool:
        writers = [pool.submit(write, FIRST_SEED + i) for i in range(6)]
        try:
            holders = "SELECT count(*) FROM pg_stat_activity WHERE state = 'idle in transaction'"
            wait_until(lambda: int(single.psql(holders)) >= len(writers), "the writers' locks")
            single.post(f"{path}/points/payload?wait=true&timeout=40", {"filter": {}, "payload": {"all": 1}})
        finally:
            stop.set()
    for writer in writers:
        writer.result()
    same(int(single.psql("SELECT count(*) FROM qdrant.busy WHERE payload ? 'all'")), 1000)


# A backend that was frozen misses its cancel too. Unlike a signal, a trigger can stop it at a chosen step.
GATE = """CREATE TABLE gate AS SELECT false AS stops_newcomers; CREATE TABLE bar AS SELECT;
CREATE FUNCTION wait_at_gate() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET lock_timeout = 0 AS $$
DECLARE
    is_stopped boolean := (TABLE public.gate);
BEGIN
    WHILE is_stopped LOOP
        BEGIN
            LOCK public.bar IN SHARE MODE;
            is_stopped := false;
        EXCEPTION WHEN query_canceled THEN
        END;
    END LOOP;
    RETURN NULL;
END $$"""
STOPS = (
    "TRIGGER stop BEFORE INSERT OR UPDATE OR DELETE ON {}",
    "CONSTRAINT TRIGGER stop AFTER INSERT OR UPDATE OR DELETE ON {} INITIALLY DEFERRED FOR EACH ROW",
)


def attach(node, name):
    node.psql(f"""CREATE TABLE {name} (id bigint PRIMARY KEY, payload jsonb, v vector({DIMENSIONS}));
        GRANT ALL ON {name} TO qdrant_api;
        SELECT qdrant_admin.attach_table('{name}', payload_column => 'payload', distances => '{{"v": "Dot"}}')""")


def gated_collection(node, name, stop):
    if name.startswith("attached"):
        attach(node, name)
        names = [name]
    else:
        node.put(f"/collections/{name}", CONFIG)
        node.psql(f"IMPORT FOREIGN SCHEMA qdrant LIMIT TO ({name}) FROM SERVER vecextd INTO public")
        query = f"SELECT 'qdrant_storage.' || table_name FROM qdrant_storage.collection_sizes WHERE name = '{name}'"
        names = node.psql(query).split()
    node.psql(";".join(f"CREATE {stop.format(table)} EXECUTE FUNCTION wait_at_gate()" for table in names))


def overtake_stopped_updates(node, clients):
    """Each client abandons an update at the gate. The gate opens once its next one has had time to pass."""
    ids = [next(IDS) for _ in range(6)]

    def abandon(client):
        client.queries = ["?timeout=1"]
        assert not client.update(client.draw.choice(["upsert", "upsert", "delete", "filter"]), ids, 60)

    def go_on(client):
        client.queries = [""]
        kinds = ["upsert", "delete", "delete"] if client.names[0].startswith("attached") else ["sql", "sql", "delete"]
        assert client.update(client.draw.choice(kinds), ids, 60)

    for client in clients:
        client.possible, client.queries = {i: {None} for i in ids}, [""]
        assert client.update("upsert", ids[:3] if client.names[0].startswith("attached") else ids, 60)
    with ThreadPoolExecutor(len(clients)) as pool, psycopg.connect(node.conninfo) as holder:
        holder.execute("LOCK bar")
        node.psql("UPDATE gate SET stops_newcomers = true")
        list(pool.map(abandon, clients))
        node.psql("UPDATE gate SET stops_newcomers = false")
        later = [pool.submit(go_on, client) for client in clients]
        wait(later, 0.4)  # the count of SQL's writes would shut out the stopped ones within a second
    for update in later:
        update.result()
    wait_until(lambda: not node.psql("SELECT 1 FROM pg_locks WHERE relation = 'bar'::regclass"), "the stopped updates")


def test_a_backend_that_misses_its_cancel_cannot_undo_a_later_write(cluster):
    node = cluster.single({"postgres.pool_size": 16}).start()
    node.psql(GATE)
    stops = {f"{kind}{i}": STOPS[i % 2] for kind in ("attached", "own") for i in range(4)}
    for name, stop in stops.items():
        gated_collection(node, name, stop)
    wait_until(lambda: len(node.get("/collections")["collections"]) == len(stops), "the attached tables")
    played = {}
    for seed in range(FIRST_SEED, FIRST_SEED + SEEDS, 7):
        clients = {f"{seed} {name}": Client(node, f"{seed} {name}", [name]) for name in stops}
        overtake_stopped_updates(node, clients.values())
        played |= {key: [client] for key, client in clients.items()}
    check_clients(played)
    node.stop()


def test_an_update_of_an_attached_table_ends_by_its_timeout_while_postgresql_is_frozen(single):
    attach(single, "cold")
    wait_until(lambda: single.get("/collections/cold/exists")["exists"], "the attached table")
    client = Client(single, FIRST_SEED, ["cold"])
    client.queries = ["?timeout=1"]
    with frozen_postgresql(single), ThreadPoolExecutor() as pool:
        answers = pool.map(lambda kind: client.send(kind, [next(IDS)], "t", 20), ["upsert", "batch", "delete"])
        same(list(answers), [False] * 3)


def test_leaders_share_commits_and_a_bad_update_fails_alone(replicated):
    check_shared_commits(*replicated.peers)
    replicated.wait_until_equal()


def test_impatient_clients_of_three_peers(replicated):
    play_seeds(replicated.peers, replicated.wait_until_active)
    replicated.wait_until_equal()


def test_updates_for_a_frozen_only_replica_end_by_their_timeouts_and_stay_in_order(peers):
    collection = Replicated(peers, "alone", **CONFIG | {"shard_number": 1, "replication_factor": 1})
    [leader] = collection.roles()
    sender = next(peer for peer in peers if peer is not leader)

    def send(edition, seconds):
        path = f"{collection.path}/points?timeout={seconds}"
        return sender.request("PUT", path, points([1], {"edition": edition}), seconds=seconds + 20).status

    same(send(0, 60), 200)
    with frozen_node(leader):
        assert {send(edition, 1) for edition in (1, 2)} <= {408, 500}
    wait_until(lambda: send(3, 60) == 200, "the next update")
    collection.wait_until_equal()
    same(sender.get(f"{collection.path}/points/1")["payload"], {"edition": 3})
