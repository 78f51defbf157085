# external_postgres.py: each peer uses an existing PostgreSQL server, which restarts and fails over.
#
# A peer connects as an ordinary role, with the connection string of docs/cluster/deployment.md.

import os
import subprocess
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path

import tap
from application import Application
from peers import PATIENCE, REPO, Cluster, open_transaction, wait_for_agreement, wait_until
from replicated import Replicated
from tap import same

WARNING = "PostgreSQL has failed over or was restored"


def run(*command):
    done = subprocess.run(command, check=False, capture_output=True, text=True, timeout=PATIENCE)
    assert done.returncode == 0, f"{command}: {done.stderr}"
    return done.stdout.strip()


class Server:
    def __init__(self, directory):
        self.directory, self.socket = directory, directory / "socket"

    def control(self, action, *arguments):
        run(REPO / "test/harness/server.sh", action, self.directory, *arguments)
        return self

    def start(self):
        return self.control("start", "fsync=off", "shared_buffers=32MB")

    def crash(self):
        return self.control("stop", "immediate")

    def sql(self, statement, name="postgres"):
        database = f"host={self.socket} port=5432 user=postgres dbname={name}"
        return run(Path(os.environ["STAGE_BIN"], "psql"), "-XAtq", "-c", statement, database)

    def set(self, name, value):
        self.sql(f"ALTER SYSTEM SET {name} = '{value}'")
        self.sql("SELECT pg_reload_conf()")


class Database:
    """Two places for servers. They take turns as the primary."""

    def __init__(self, directory):
        self.primary, self.standby = Server(directory / "one"), Server(directory / "two")
        hosts = f"host={self.primary.socket},{self.standby.socket} port=5432"
        self.url = f"{hosts} user=vecextd dbname=vectors target_session_attrs=read-write"

    def __enter__(self):
        try:
            self.primary.start().sql("CREATE ROLE vecextd LOGIN")
            self.primary.sql("CREATE DATABASE vectors OWNER vecextd")
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.primary.control("finish")
        self.standby.control("finish")

    def add_standby(self):
        self.standby.control("finish").control("clone", self.primary.directory).start()

    def add_synchronous_standby(self):
        self.add_standby()
        self.primary.set("synchronous_standby_names", "*")
        wait_until(lambda: self.primary.sql("SELECT sync_state FROM pg_stat_replication") == "sync", "the standby")

    def fail_over(self):
        self.primary.crash()
        same(self.standby.start().sql("SELECT pg_promote()"), "t")
        self.primary, self.standby = self.standby, self.primary


def write(collection, peer, ids):
    for i in ids:
        peer.put(f"{collection.path}/points?wait=true", {"points": [{"id": i, "vector": {"v": [i, 0]}}]})


def scroll(collection, peer):
    """It reads the tables. A count would come from the peer's memory."""
    return peer.request("POST", f"{collection.path}/points/scroll", {"limit": 1000})


def ids_through(collection, peer):
    answer = scroll(collection, peer)
    same(answer.status, 200, answer)
    return [point["id"] for point in answer.body["result"]["points"]]


def restart(application, database):
    with application.working():
        application.away = application.peers[-1]
        database.primary.control("stop").start()
    application.check()


def synchronous_failover(application, database):
    """Some shards of `alone` have their only replica in that database."""
    peers = application.peers
    alone = Replicated(peers, "alone", shard_number=3, replication_factor=1)
    database.add_synchronous_standby()
    with application.working():
        write(alone, peers[0], range(30))
        application.away = peers[-1]
        database.fail_over()
    application.check()
    write(alone, peers[0], range(30, 60))
    same(ids_through(alone, peers[-1]), list(range(60)))
    alone.drop()


def lose_commits(peers, database, name):
    """Returns a collection whose points 20 to 39 the standby lacks. Each peer leads one of its shards."""
    collection = Replicated(peers, name, shard_number=3)
    write(collection, peers[0], range(20))
    database.add_standby()
    database.standby.control("stop")
    write(collection, peers[0], range(20, 40))
    return collection


def is_repaired(collection, peer, warnings):
    """No update may be needed for that, and no read may see the gap."""

    def read_until_repaired():
        answer = scroll(collection, peer)
        counts.add(len(answer.body["result"]["points"]) if answer.status == 200 else answer.status)
        return peer.psql(f"SELECT count(*) FROM qdrant_local.{collection}") == "40"

    counts = set()
    wait_until(read_until_repaired)
    assert counts <= {40, 503}, f"counts and statuses through {peer}: {counts}"
    collection.wait_until_equal()
    assert peer.wait_ready().log().count(WARNING) > warnings, "the log does not tell of the failover"
    write(collection, peer, range(40, 50))
    same(ids_through(collection, peer), list(range(50)))
    collection.wait_until_equal()
    collection.drop()


def loss_while_running(peers, database):
    peer = peers[-1]
    collection, warnings = lose_commits(peers, database, "running"), peer.log().count(WARNING)
    database.fail_over()
    is_repaired(collection, peer, warnings)


def loss_while_stopped(peers, database):
    peer = peers[-1]
    collection, warnings = lose_commits(peers, database, "stopped"), peer.log().count(WARNING)
    peer.stop()
    database.fail_over()
    peer.launch().wait_ready("/livez")
    is_repaired(collection, peer, warnings)


def loss_without_majority(peers, database):
    """The peer cannot mark its replicas as dead, so a read must wait or fail."""
    *others, peer = peers
    collection, warnings = lose_commits(peers, database, "cut_off"), peer.log().count(WARNING)
    for other in others:
        other.stop()
    database.fail_over()
    with ThreadPoolExecutor() as pool:
        read = pool.submit(scroll, collection, peer)
        wait([read], timeout=2)
        for other in others:
            other.launch()
    wait_for_agreement([each.wait_ready() for each in peers])
    answer = read.result()
    assert answer.status in (500, 503) or len(answer.body["result"]["points"]) == 40, answer
    is_repaired(collection, peer, warnings)


def loss_of_a_collection(peers, database):
    """The standby lacks the tables, too. The documents say to restart the peer then."""
    peer = peers[-1]
    database.add_standby()
    database.standby.control("stop")
    collection = Replicated(peers, "unknown", shard_number=3)
    write(collection, peers[0], range(40))
    warnings = peer.log().count(WARNING)
    database.fail_over()
    write(collection, peers[0], range(10))
    peer.stop().launch().wait_ready()
    is_repaired(collection, peer, warnings)


def start_beside_a_reader(peers):
    """The reader holds the table of a replica that the peer has lost."""
    peer, other = peers[-1], peers[0]
    collection = Replicated(peers, "held", shard_number=1)
    write(collection, other, range(10))
    with open_transaction(peer, "SELECT FROM qdrant_local.held"):
        other.post(f"{collection.path}/cluster", {"drop_replica": {"shard_id": 0, "peer_id": peer.id}})
        wait_until(lambda: not peer.get(f"{collection.path}/cluster")["local_shards"], "the replica's end")
        peer.stop().launch().wait_ready()
        write(collection, peer, range(10, 20))
        same(ids_through(collection, peer), list(range(20)))
        back = {"shard_id": 0, "from_peer_id": other.id, "to_peer_id": peer.id}
        other.post(f"{collection.path}/cluster?timeout=1", {"replicate_shard": back})
    wait_until(lambda: peer.psql("SELECT count(*) FROM qdrant_local.held") == "20", "the new replica")
    collection.wait_until_equal()
    collection.drop()


def first_start_beside_an_overload(cluster, server):
    server.sql("CREATE DATABASE open OWNER vecextd")
    server.sql(
        """SET ROLE vecextd; CREATE SEQUENCE calls;
        CREATE FUNCTION counted(oid, regclass) RETURNS boolean STABLE RETURN nextval('calls') > 0;
        CREATE OPERATOR = (LEFTARG = oid, RIGHTARG = regclass, FUNCTION = counted, RESTRICT = eqsel)""",
        "open",
    )
    node = cluster.peer({"postgres.url": f"host={server.socket} port=5432 user=postgres dbname=open"})
    node.start().stop()
    same(server.sql("SELECT is_called FROM calls", "open"), "f")


def conflict_before_the_library_is_loaded(cluster, server):
    server.sql("CREATE DATABASE single")
    url = f"host={server.socket} port=5432 user=postgres dbname=single"
    node = cluster.single({"postgres.url": url}).start()
    node.put("/collections/kept", {"vectors": {}})
    node.psql("""INSERT INTO qdrant.kept (id, payload) VALUES (1, '{"n": 1}'); CREATE TABLE ids AS TABLE qdrant.kept""")
    insert = "INSERT INTO qdrant.kept (id) SELECT id FROM ids ON CONFLICT DO NOTHING"
    for statement in (insert, f"WITH added AS ({insert}) SELECT 1"):
        assert "ON CONFLICT" in node.psql_error(statement), statement
    same(node.psql("SELECT payload FROM qdrant.kept"), '{"n": 1}')
    node.stop()


def main():
    with (
        Cluster() as cluster,
        Database(cluster.directory / "a") as a,
        Database(cluster.directory / "b") as b,
        Database(cluster.directory / "c") as c,
    ):
        first = cluster.peer({"postgres.url": a.url}).start()
        peers = [first, *(cluster.peer({"postgres.url": each.url}, first).start() for each in (b, c))]
        wait_for_agreement(peers)
        cluster.case("a first start runs no other role's overload", first_start_beside_an_overload, cluster, a.primary)
        cluster.case("a new session refuses ON CONFLICT", conflict_before_the_library_is_loaded, cluster, a.primary)
        cluster.case("a peer starts beside a reader", start_beside_a_reader, peers)
        cluster.case("a standby that lacks updates takes over", loss_while_running, peers, c)
        cluster.case("it does so while the peer is stopped", loss_while_stopped, peers, c)
        cluster.case("it does so while the other peers are down", loss_without_majority, peers, c)
        cluster.case("it lacks a whole collection", loss_of_a_collection, peers, c)
        application = Application(peers)
        cluster.case("a server restarts under load", restart, application, c)
        cluster.case("a synchronous standby takes over under load", synchronous_failover, application, c)
    tap.finish()


if __name__ == "__main__":
    main()
