# backups.py: backups of a whole cluster at one moment, their restores and their schedule.

import contextlib
import hashlib
import io
import json
import os
import random
import signal
import sys
import tarfile
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "snapshots"))

import samples
from peers import open_transaction, send_signal, wait_until
from samples import all_points, same_points
from tap import same
from transfers import download, file_in, refused, require_no_leftovers, snapshot_of

BACKUPS = "/cluster/snapshots"
SMALL = {"vectors": {"size": 2, "distance": "Euclid"}, "shard_number": 3, "replication_factor": 2}
SESSIONS = "SELECT pid FROM pg_stat_activity WHERE application_name = 'vecextd snapshots'"
SETTINGS = {"cluster.resharding_enabled": True}


def create(peer, name, count=30, **config):
    peer.put(f"/collections/{name}?timeout=60", SMALL | config)
    if count:
        write(peer, name, range(count))


def write(peer, name, ids, **more):
    peer.put(f"/collections/{name}/points?wait=true", {"points": [{"id": i, "vector": [i, 1]} for i in ids]} | more)


def ids_in(peer, name, **more):
    page = peer.post(f"/collections/{name}/points/scroll?consistency=all", {"limit": 100_000} | more)
    return [point["id"] for point in page["points"]]


def names(peer):
    return sorted(one["name"] for one in peer.get("/collections")["collections"])


def stored(peer):
    return sorted(one["name"] for one in peer.get("/snapshots"))


def replicas(peer, name):
    view = peer.get(f"/collections/{name}/cluster")
    return sorted((one.get("peer_id", peer.id), one["state"]) for one in view["local_shards"] + view["remote_shards"])


def back_up(peer):
    made = peer.post(BACKUPS)
    path = "/snapshots/" + made["name"]
    data = download(peer, path)
    same(hashlib.sha256(data).hexdigest(), made["checksum"])
    peer.delete(path)
    return data


def upload(peer, data, query=""):
    form = b'--edge\r\nContent-Disposition: form-data; name="snapshot"\r\n\r\n' + data + b"\r\n--edge--\r\n"
    return peer.request(
        "POST", f"{BACKUPS}/upload{query}", form, {"content-type": "multipart/form-data; boundary=edge"}
    )


def restore(peer, data):
    answer = upload(peer, data)
    assert answer.status == 200, answer


def set_alias(peer, alias, name):
    peer.post("/collections/aliases", {"actions": [{"create_alias": {"alias_name": alias, "collection_name": name}}]})


def clear(*nodes):
    for node in nodes:
        for name in names(node):
            node.delete(f"/collections/{name}?timeout=60")


@pytest.fixture(scope="session")
def single(cluster):
    return cluster.single(name="apart").launch()


@pytest.fixture(scope="session")
def peers(cluster, single):
    peers = cluster.start(3)
    single.wait_ready()
    return peers


@pytest.fixture(autouse=True)
def no_data(peers, single):
    clear(peers[0], single)
    delete_stored(peers)


def test_a_backup_moves_between_three_peers_and_one_node(peers, single):
    a, b, _ = peers
    samples.fill(a, "whole", random.Random(1), shard_number=3, replication_factor=2)
    a.put("/collections/whole/index?wait=true", {"field_name": "group", "field_schema": "integer"})
    create(a, "empty", 0, shard_number=1, wal_config={"wal_capacity_mb": 1})
    assert "warnings" not in a.get("/collections/empty")
    set_alias(a, "live", "whole")
    wanted = all_points(a, "whole")
    restore(single, back_up(a))
    same_points(all_points(single, "live"), wanted)
    clear(a)
    restore(b, back_up(single))
    same(names(a), ["empty", "whole"])
    same(replicas(b, "whole"), sorted([(peer.id, "Active") for peer in peers] * 2))
    assert "group" in a.get("/collections/whole")["payload_schema"]
    for peer in peers:
        same_points(all_points(peer, "live"), wanted)
        require_no_leftovers(peer)


def back_up_with_a_slow_leader(peers, acknowledged):
    """One leader takes its snapshot long after the others. Writes must go on, so that attempt must not count."""
    first, second, last = sorted(peers, key=lambda peer: peer.id)
    wait_until(lambda: not any(peer.psql(SESSIONS) for peer in peers), "the end of earlier backups")
    with ThreadPoolExecutor() as pool, contextlib.ExitStack() as frozen:
        frozen.callback(first.thaw)
        frozen.callback(last.thaw)
        send_signal([last.postgres_pid()], signal.SIGSTOP)  # it takes no new session
        backup = pool.submit(back_up, second)
        wait_until(lambda: second.psql(SESSIONS), "the first leader to be ready")
        first.freeze(int(first.psql(SESSIONS)))
        second.clear_log()
        last.thaw()
        wait_until(lambda: ": reading" in second.log() or "too slow" in second.log(), "the cut")
        wanted = len(acknowledged) + 60
        wait_until(lambda: len(acknowledged) > wanted, "writes after the hold")
    assert "too slow" in second.log()
    return wanted, backup.result()


def test_a_backup_has_no_write_without_the_earlier_ones(peers, single):
    """Each of the writes goes to another peer and collection, and begins after the last was acknowledged."""
    done, acknowledged = threading.Event(), []

    def keep_writing():
        while not done.is_set():
            number = len(acknowledged)
            write(peers[number % 3], f"c{number % 2}", [number])
            acknowledged.append(number)

    for name in ("c0", "c1"):
        create(peers[0], name, 0, replication_factor=1 + (name == "c1"))
    with ThreadPoolExecutor() as pool:
        writer = pool.submit(keep_writing)
        try:
            wait_until(lambda: len(acknowledged) > 10 or writer.done(), "the first writes")
            rounds = 10 if os.environ.get("VECEXT_TEST_LONG") else 1
            backups = [(len(acknowledged), back_up(peer)) for peer in peers * rounds]
            backups.append(back_up_with_a_slow_leader(peers, acknowledged))
        finally:
            done.set()
        writer.result()
    for least, data in backups:
        restore(single, data)
        found = sorted(ids_in(single, "c0") + ids_in(single, "c1"))
        same(found, list(range(max(least, len(found)))))


def test_psql_restores_points_keys_and_aliases_in_place(peers, single):
    a, b, _ = peers
    create(a, "keys", 0, sharding_method="custom", shard_number=1)
    a.put("/collections/keys/shards", {"shard_key": "x", "replication_factor": 3})
    a.put("/collections/keys/shards", {"shard_key": "filling", "initial_state": "Partial"})
    create(a, "no_keys", 0, sharding_method="custom")
    write(a, "keys", range(5), shard_key="x")
    set_alias(a, "live", "keys")
    name = b.psql("CALL qdrant_admin.create_backup()")
    same(b.psql("SELECT qdrant_admin.get('/snapshots') -> 0 ->> 'name'"), name)
    before = replicas(b, "keys")
    write(a, "keys", [9], shard_key="x")
    create(a, "later", 3, shard_number=1)
    set_alias(a, "live", "later")
    b.psql(f"CALL qdrant_admin.restore_backup('{name}')")
    same((ids_in(a, "live"), ids_in(a, "later")), ([0, 1, 2, 3, 4], [0, 1, 2]))
    same(replicas(b, "keys"), before)
    clear(a)
    b.put(f"{BACKUPS}/recover", {"location": name})
    same((names(a), ids_in(a, "live", shard_key="x")), (["keys", "no_keys"], [0, 1, 2, 3, 4]))
    refused(upload(single, download(b, f"/snapshots/{name}")), 400, "shard keys")
    b.delete(f"/snapshots/{name}")


def test_keys_keep_their_replicas_and_placement(peers):
    a, b, c = peers
    create(a, "keys", 0, sharding_method="custom", shard_number=1, replication_factor=1)
    for key, settings in (("gold", {"replication_factor": 3}), ("eu", {"shards_number": 2, "placement": [b.id]})):
        a.put("/collections/keys/shards?timeout=60", {"shard_key": key} | settings)
        write(a, "keys", range(5), shard_key=key)
    data = back_up(a)
    clear(a)
    restore(a, data)
    same(replicas(a, "keys"), sorted((peer.id, "Active") for peer in (a, b, b, b, c)))
    same(a.post("/cluster/rebalance", {"dry_run": True, "restore_replicas": True})["moves"], [])
    clear(a)
    restore(a, data.replace(b'"placement":[%d]' % b.id, b'"placement":[%d]' % (b.id ^ 1)))
    assert f"names the peers [{b.id ^ 1}], which this cluster lacks" in a.log()
    same(ids_in(a, "keys", shard_key="eu"), list(range(5)))


def test_what_does_not_fit_changes_nothing(peers, single):
    a = peers[0]
    create(a, "first", shard_number=1)
    create(a, "second")
    set_alias(a, "live", "first")
    data, partial, of_one = back_up(a), snapshot_of(a), snapshot_of(a, "second")
    clear(a)
    for node in (a, single):
        refused(upload(node, partial), 400, "not a backup")
        refused(upload(node, of_one), 400, "of a collection")
        refused(upload(node, data, "?priority=replica"), 400, "`replica`")
        refused(upload(node, data, "?checksum=" + "0" * 64), 400, "checksum")
        same(upload(node, data[: len(data) // 2]).status, 400)
        for name in ("second", "live"):
            create(node, name, 0, shard_number=1)
            answer = upload(node, data)
            assert answer.status in (400, 409) and name in answer.error, answer
            same(names(node), [name])
            clear(node)
    create(a, "split", shard_number=1)
    a.post("/collections/split/cluster", {"start_resharding": {"direction": "up"}})
    refused(a.request("POST", f"{BACKUPS}?wait=false"), 400, "split")


def test_backups_of_all_peers_take_turns(peers):
    long = "c" * 200  # its entry needs a second header
    create(peers[0], long)
    with ThreadPoolExecutor() as pool:
        for data in pool.map(back_up, peers):
            inner = file_in(data, json.loads(file_in(data, "config.json"))["collections_mapping"][long])
            with tarfile.open(fileobj=io.BytesIO(inner)) as archive:
                same({name[0] for name in archive.getnames() if "/segments/" in name}, {"0", "1", "2"})


@contextlib.contextmanager
def stuck_backup(asked, leader):
    """A lock keeps the leader from reading the collection `a`. Gives the future of the backup."""
    number = leader.psql("SELECT number FROM qdrant_storage.collections WHERE name = 'a'")
    tables = leader.psql(
        f"SELECT string_agg(oid::regclass::text, ',') FROM pg_class WHERE relname ~ '^c{number}_s[0-9]+$'"
    )
    with ThreadPoolExecutor() as pool, open_transaction(leader, f"LOCK {tables}"):
        backup = pool.submit(back_up, asked)
        wait_until(lambda: leader.psql(f"{SESSIONS} AND wait_event_type = 'Lock'"), "the blocked reader")
        yield backup


def test_a_change_meanwhile_starts_the_backup_again(peers, single):
    a, b, _ = peers
    for name in ("a", "gone"):
        create(a, name, replication_factor=1)
    with stuck_backup(a, b) as backup:
        write(a, "gone", range(30))
        a.delete("/collections/gone?timeout=60")
    restore(single, backup.result())
    same((names(single), ids_in(single, "a")), (["a"], list(range(30))))


def test_a_restore_excludes_backups_and_other_restores(peers):
    a, b, c = peers
    create(a, "c", replication_factor=1)
    data = back_up(a)
    with ThreadPoolExecutor() as pool, open_transaction(b, "LOCK qdrant_local.c IN ACCESS SHARE MODE"):
        restoring = pool.submit(restore, a, data)
        wait_until(lambda: b.psql("SELECT 1 FROM pg_class WHERE relname LIKE 'staged%'"), "the load")
        for answer in (a.request("POST", BACKUPS), c.request("POST", BACKUPS), upload(c, data)):
            refused(answer, 503, "is restoring a backup")
    restoring.result()


def test_a_dead_peer_leaves_nothing_and_is_replaced(peers, single):
    a, b, c = peers
    create(a, "a", replication_factor=1)
    create(a, "replicated")
    create(a, "everywhere", shard_number=1, replication_factor=3)
    whole = back_up(a)
    create(a, "keys", 0, sharding_method="custom", shard_number=1)
    a.put("/collections/keys/shards?timeout=60", {"shard_key": "x", "placement": [c.id]})
    with_key = back_up(a)
    for name in ("keys", "everywhere"):
        a.delete(f"/collections/{name}?timeout=60")
    with stuck_backup(c, b):
        c.kill()
        wait_until(lambda: not a.psql(SESSIONS) and not b.psql(SESSIONS), "the end of the parts")
    refused(a.request("POST", BACKUPS), 503, "collection `a`")
    same(stored(a), [])
    a.delete("/collections/a?timeout=60")
    data = back_up(a)
    write(a, "replicated", [99])
    for node in (single, b):
        restore(node, data)
        same(ids_in(node, "replicated"), list(range(30)))
    refused(upload(a, with_key), 503, f"Start peer {c.id}")
    same(names(a), ["replicated"])
    restore(a, whole)
    same([ids_in(b, name) for name in ("a", "everywhere")], [list(range(30))] * 2)
    c.start()
    same(stored(c), [])
    require_no_leftovers(c)


def test_the_schedule_keeps_the_newest_and_moves_to_another_peer(peers):
    other, first, second = sorted(peers, key=lambda peer: peer.id)
    create(other, "c", replication_factor=3, shard_number=1)
    manual = first.post(BACKUPS)["name"]
    foreign = first.directory / "snapshots/scheduled-backup-00000000-2001-01-01-00-00-00-1.snapshot"
    foreign.write_text("of another cluster")
    for peer in (first, second):
        peer.settings |= {"storage.backups.interval_sec": 2, "storage.backups.keep": 2}
        peer.restart()
    wait_until(lambda: "deleted the old backup" in first.log() and len(stored(first)) == 4, "a removal")
    assert manual in stored(first) and foreign.exists()
    first.stop()
    earlier = stored(second)
    wait_until(lambda: stored(second) != earlier, "a backup of the second peer")
    same(stored(other), [])

    # No backup can begin during a resharding.
    other.post("/collections/c/cluster?timeout=60", {"start_resharding": {"direction": "up", "peer_id": other.id}})
    kept = sorted(file.name for file in foreign.parent.glob("*.snapshot"))
    first.clear_log()
    second.stop().settings["storage.backups.interval_sec"] = None
    second.launch()
    first.start()
    second.wait_ready()
    wait_until(lambda: "the scheduled backup failed" in first.log(), "a failure")
    same(stored(first), kept)


def delete_stored(peers):
    for peer in peers:
        for name in stored(peer):
            peer.delete(f"/snapshots/{name}")
