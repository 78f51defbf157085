# shop.py: an application that shares the database with vecextd, and a model of all that it has stored.
#
# A Shop has collections, and a Branch in the database of each of its nodes. The nodes need SETTINGS.

import contextlib
import itertools
import os
import random
import subprocess
from pathlib import Path

from external_postgres import Server, run
from peers import wait_until
from replicated import read_etcd
from tap import same

SETTINGS = {"postgres.settings.wal_level": "logical"}
PSQL = (Path(os.environ["STAGE_BIN"], "psql"), "-XAtq", "-v", "ON_ERROR_STOP=1")

TABLES = """
    CREATE SCHEMA shop;
    CREATE TABLE shop.orders (id int PRIMARY KEY, tenant text, details jsonb, v vector(2));
    CREATE INDEX ON shop.orders USING hnsw (v vector_l2_ops);
    CREATE INDEX ON shop.orders USING gin (details payload_keyword_ops (path = 'note'))"""
SURROUNDINGS = """
    ALTER TABLE shop.orders ENABLE ROW LEVEL SECURITY;
    CREATE PUBLICATION shop FOR TABLES IN SCHEMA shop;
    CREATE PUBLICATION capture FOR ALL TABLES;
    CREATE TABLE public.ddl_log (event text, tag text);
    CREATE FUNCTION shop.log_ddl() RETURNS event_trigger LANGUAGE plpgsql
        AS 'BEGIN INSERT INTO public.ddl_log VALUES (TG_EVENT, TG_TAG); END';
    CREATE EVENT TRIGGER log_start ON ddl_command_start EXECUTE FUNCTION shop.log_ddl();
    CREATE EVENT TRIGGER log_end ON ddl_command_end EXECUTE FUNCTION shop.log_ddl();
    CREATE EVENT TRIGGER log_drop ON sql_drop EXECUTE FUNCTION shop.log_ddl()"""
ATTACHMENT = """
    CREATE POLICY north ON shop.orders TO qdrant_api USING (tenant = 'north');
    GRANT USAGE ON SCHEMA shop TO qdrant_api; GRANT ALL ON shop.orders TO qdrant_api;
    SELECT qdrant_admin.attach_table('shop.orders', payload_column => 'details')"""
OBJECTS = """
    SELECT pubname FROM pg_publication UNION ALL SELECT evtname FROM pg_event_trigger WHERE evtenabled = 'O'
    UNION ALL SELECT relname FROM pg_class WHERE relrowsecurity"""
ORDERS = """SELECT string_agg(concat_ws(':', id, tenant, details ->> 'n', details ->> 'note', v), ' ' ORDER BY id)
    FROM shop.orders"""

POINTS = 20
CONFIG = {
    "vectors": {"size": 2, "distance": "Euclid"},
    "hnsw_config": {"m": 12, "ef_construct": 50},
    "optimizers_config": {"deleted_threshold": 0.3},
    "strict_mode_config": {"enabled": True, "max_query_limit": 500},
    "metadata": {"team": "shop"},
    "shard_number": 1,
}


@contextlib.contextmanager
def subscribing_server(cluster):
    server = Server(cluster.directory / "subscriber")
    workers = ("max_worker_processes=20", "max_logical_replication_workers=16", "max_replication_slots=20")
    try:
        yield server.control("start", "fsync=off", "shared_buffers=16MB", "wal_retrieve_retry_interval=500ms", *workers)
    finally:
        server.control("finish")


class Subscriber:
    """A new database that follows one publication of the node."""

    _numbers = itertools.count()

    def __init__(self, server, node, publication, tables):
        name = f"copy{next(self._numbers)}"
        self._server, self._name = server, name
        server.sql(f"CREATE DATABASE {name}")
        self.psql(f"CREATE EXTENSION vecext; {tables}")
        self.psql(f"CREATE SUBSCRIPTION {name} CONNECTION '{node.conninfo}' PUBLICATION {publication}")

    def psql(self, statement):
        return run(*PSQL, "-c", statement, f"host={self._server.socket} port=5432 user=postgres dbname={self._name}")

    def wait_for(self, query, wanted):
        wait_until(lambda: same(self.psql(query), wanted) is None, "the subscriber's rows")

    def end(self):
        """The node may be gone, so its slot stays."""
        alter = f"ALTER SUBSCRIPTION {self._name}"
        self.psql(f"{alter} DISABLE; {alter} SET (slot_name = NONE); DROP SUBSCRIPTION {self._name}")
        self._server.sql(f"DROP DATABASE {self._name} (FORCE)")


class Transaction:
    """A session that stays idle in its transaction."""

    def __init__(self, node, isolation):
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL}
        self._psql = subprocess.Popen([*PSQL, node.conninfo], text=True, **pipes)
        assert self.ask(f"BEGIN ISOLATION LEVEL {isolation}; SELECT 1")

    def ask(self, query):
        """Its one row, or "" if the session has ended."""
        print(f"{query};", file=self._psql.stdin, flush=True)
        return self._psql.stdout.readline().strip()

    def close(self):
        self._psql.communicate()


class Branch:
    """The application's objects in one database. Only a single node can attach the table."""

    def __init__(self, node, server, seed):
        self.node, self._server, self._numbers = node, server, random.Random(f"{seed} {node}")
        self.orders, self._subscriber, self._report, self._reported = {}, None, None, ""
        node.psql(f"{TABLES}; {SURROUNDINGS}")
        if not node.clustered:
            node.psql(ATTACHMENT)
            wait_until(lambda: node.get("/collections/orders"), "the attachment")
        self.sell()
        self.check()

    def sell(self):
        """Inserts, updates and deletes. An update leaves the long note as it is."""
        gone, *changed = self._numbers.sample(range(12), 5)
        statements = [f"DELETE FROM shop.orders WHERE id = {gone}"]
        self.orders.pop(gone, None)
        for i in changed:
            n, note = self._numbers.randrange(1000), self._numbers.randbytes(1500).hex()
            statements.append(f"""
                INSERT INTO shop.orders VALUES ({i}, '{_tenant(i)}', '{{"n": {n}, "note": "{note}"}}', '[{i},1]')
                ON CONFLICT (id) DO UPDATE SET details['n'] = '{n}'""")
            self.orders[i] = (n, self.orders.get(i, (n, note))[1])
        self.node.psql(";".join(statements))
        if not self.node.clustered:
            self.node.post("/collections/orders/points/payload?wait=true", {"payload": {"n": gone}, "filter": {}})
            self.orders |= {i: (gone, note) for i, (_, note) in self.orders.items() if _tenant(i) == "north"}

    def report(self):
        """Keeps a long transaction open. One that has lasted must still see its rows."""
        if self._report and (rows := self._report.ask(ORDERS)):
            same(rows, self._reported, f"the report on {self.node}")
            return
        self.end_report()
        self._report = Transaction(self.node, "REPEATABLE READ")
        self._reported = self._report.ask(ORDERS)

    def end_report(self):
        if self._report:
            self._report.close()
        self._report = None

    def disconnect(self):
        """Call it before the database is replaced. The next check subscribes again."""
        self.end_report()
        if self._subscriber:
            self._subscriber.end()
        self._subscriber = None

    def rows(self):
        return " ".join(f"{i}:{_tenant(i)}:{n}:{note}:[{i},1]" for i, (n, note) in sorted(self.orders.items()))

    def check_orders(self, node):
        same(wait_until(lambda: node.psql(ORDERS), "the orders"), self.rows(), f"the orders on {node}")
        if not node.clustered:
            points = node.post("/collections/orders/points/scroll", {"limit": 100})["points"]
            visible = {i: n for i, (n, _) in self.orders.items() if _tenant(i) == "north"}
            same({point["id"]: point["payload"]["n"] for point in points}, visible, "the attached table")

    def check(self):
        self.check_orders(self.node)
        same(
            {"shop", "capture", "log_start", "log_end", "log_drop", "orders"} - {*self.node.psql(OBJECTS).split()},
            set(),
        )
        if not self._subscriber:
            self.node.psql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active")
            self._subscriber = Subscriber(self._server, self.node, "shop", TABLES)
        self._subscriber.wait_for(ORDERS, self.rows())


def _tenant(order):
    return "north" if order % 3 else "south"


class Shop:
    """Its collections have settings that are not the defaults. Each branch has a view on each of them."""

    def __init__(self, nodes, server, seed):
        self.nodes, self.server, self._seed = nodes, server, seed
        self.branches, self.settings = {}, {}

    def open(self):
        """Creates the branches and collections that the model lacks."""
        for node in self.nodes:
            if node not in self.branches:
                self.branches[node] = Branch(node, self.server, self._seed)
                self._add_views(self.settings, [node])
        if "goods" not in self.settings:
            self._create("goods", {"replication_factor": len(self.nodes)}, {})
        if "regions" not in self.settings and self.nodes[0].clustered:
            keys = {"gold": {"replication_factor": 3}}
            for key, node in zip(("eu", "us"), self.nodes[1:], strict=True):  # balancing expects equal loads on these
                keys[key] = {"shards_number": 2, "replication_factor": 2, "placement": [self.nodes[0].id, node.id]}
            self._create("regions", {"sharding_method": "custom"}, keys)
        return self

    def _create(self, name, config, keys):
        node, path = self.nodes[0], f"/collections/{name}"
        node.put(f"{path}?timeout=60", CONFIG | config)
        for key, settings in keys.items():
            node.put(f"{path}/shards?timeout=60", {"shard_key": key} | settings)
        node.put(f"{path}/index?wait=true", {"field_name": "n", "field_schema": "integer"})
        alias = {"create_alias": {"alias_name": f"all_{name}", "collection_name": name}}
        node.post("/collections/aliases?timeout=60", {"actions": [alias]})
        points = [{"id": i, "vector": [i, 1], "payload": {"n": i}} for i in range(POINTS)]
        for place, key in enumerate(keys or [None]):
            node.put(f"{path}/points?wait=true", {"points": points[place :: len(keys) or 1], "shard_key": key})
        self.settings[name] = _settings_of(node, name)
        self._add_views([name], self.nodes)

    @staticmethod
    def _add_views(names, nodes):
        for name, node in itertools.product(names, nodes):
            view = f"CREATE VIEW shop.{name} AS SELECT id, payload -> 'n' AS n FROM qdrant.{name}"
            wait_until(lambda node=node, view=view: node.psql(view) == "", view)

    def drop(self, name):
        """Returns its settings."""
        path = f"/collections/{name}?timeout=60"
        answer = self.nodes[0].request("DELETE", path)
        assert answer.status == 400 and f"view shop.{name}" in answer.error, answer
        for node in self.nodes:
            node.psql(f"DROP VIEW shop.{name}")
        self.nodes[0].delete(path)
        return self.settings.pop(name)

    @contextlib.contextmanager
    def lost(self, name):
        """The block must restore the collection."""
        settings = self.drop(name)
        yield
        self.settings[name] = settings
        self._add_views([name], self.nodes)

    def work(self):
        for branch in self.branches.values():
            if branch.node.is_running:
                branch.report()
                branch.sell()

    def check_collections(self, node):
        for name, settings in self.settings.items():
            same(_settings_of(node, name), settings, f"the settings of {name} on {node}")
            query = f"SELECT id, n FROM shop.{name} ORDER BY id"
            same(wait_until(lambda query=query: node.psql(query), query).split(), [f"{i}|{i}" for i in range(POINTS)])

    def check(self):
        for node, branch in self.branches.items():
            if node.is_running:
                branch.check()
                self.check_collections(node)


def shards_of(peer, name):
    """As etcd has them."""
    number = wait_until(lambda: read_etcd(peer, "names/"))[0][name]["collection"]
    return wait_until(lambda: read_etcd(peer, f"shards/{number}/"))[0].values()


def _settings_of(node, name):
    info, shards = wait_until(lambda: node.get(f"/collections/{name}")), shards_of(node, name) if node.clustered else []
    return {
        "config": info["config"],
        "fields": {field: index | {"points": None} for field, index in info["payload_schema"].items()},
        "aliases": node.get(f"/collections/{name}/aliases"),
        "keys": sorted(
            (shard.get("key", ""), shard.get("homes", []), shard.get("key_replicas", 0)) for shard in shards
        ),
    }
