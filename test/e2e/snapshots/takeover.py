# takeover.py: a start on Qdrant's storage folder. Qdrant's engine writes the shards, and is the oracle.
import json
import os
import random
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import qdrant_edge
import samples
from commands import refusal
from peers import wait_until
from tap import same

NAMES = ("flushed", "half-flushed", "in-the-log", "never-flushed")


def engine(shard, steps, library=""):
    job = json.dumps({"path": str(shard), "steps": steps})
    command = [sys.executable, Path(__file__).with_name("engine.py")]
    return json.loads(subprocess.check_output(command, input=job, text=True, env=os.environ | {"PYTHONPATH": library}))


def copy(source, target):
    target.parent.mkdir(parents=True, exist_ok=True)
    subprocess.run(["cp", "-aT", "--sparse=always", source, target], check=True)


def write_storage(work, storage):
    """Each collection has the same history, and segments from other moments of it. Returns their points."""
    rng = random.Random(1)
    ids = samples.random_ids(rng, 300)
    steps = [{"create": samples.CONFIG}, {"copy_segments": str(work / "empty")}, samples.upsert(rng, ids)]
    steps += [{"optimize": None}, {"copy_segments": str(work / "early")}, samples.upsert(rng, range(1000, 1020))]
    points = engine(work / "shard", steps + samples.random_changes(rng, ids))
    for name, segments in zip(NAMES, ("shard/segments", "early", "early", "empty"), strict=True):
        top = storage / "collections" / name
        copy(work / segments, top / "0/segments")
        copy(work / "shard/wal", top / "0/wal")
        (top / "0/wal/first-index").unlink(missing_ok=True)
        (top / "config.json").write_text(json.dumps({"params": samples.CONFIG | {"shard_number": 1}}))
    ahead = [{"create": samples.CONFIG}, *[samples.upsert(rng, [5000])] * 9, {"delete": {"points": [5000]}}]
    engine(work / "ahead", ahead)
    copy(work / "ahead/segments", storage / "collections/half-flushed/0/segments")
    (storage / "collections/flushed/0/segments/unfinished").mkdir()
    (storage / "aliases").mkdir()
    (storage / "aliases/data.json").write_text('{"current": "flushed", "dangling": "gone"}')
    (storage / "raft_state.json").write_text('{"peer_address_by_id": {}, "this_peer_id": 1}')
    return points


def listing(node):
    command = ["find", "collections", "aliases", "raft_state.json", "-printf", r"%p %s %C@\n"]
    return subprocess.check_output(command, cwd=node.storage)


def has_everything(node, points):
    for name in (*NAMES, "current"):
        samples.same_points(samples.all_points(node, name), points, 1e-6)


@pytest.fixture(scope="session")
def node(cluster):
    return cluster.single()


@pytest.fixture(scope="session", autouse=True)
def points(cluster, node):
    return write_storage(cluster.directory, node.storage)


def test_what_cannot_be_imported_stops_the_start(node):
    last = node.storage / "collections/never-flushed"
    segment = next(last.glob("0/segments/*/segment.json"))
    for file, text, wanted in (
        (node.storage / "raft_state.json", '{"peer_address_by_id": {"1": "a", "2": "b"}}', "one of 2 peers"),
        (last / "0/replica_state.json", '{"is_local": false, "this_peer_id": 1, "peers": {}}', "Only 0 of 1 shards"),
        (segment, '{"version": 1, "config": {"payload_storage_type": {"type": "on_disk"}}}', "RocksDB"),
    ):
        before = file.read_text() if file.exists() else None
        file.write_text(text)
        output = refusal(node)
        assert wanted in output and "vecext-migrate" in output, output
        file.unlink()
        if before:
            file.write_text(before)


def test_a_running_qdrant_stops_the_start(node):
    link, shard = node.storage / "collections/flushed/1", node.cluster.directory / "shard"
    link.symlink_to(shard)
    running = qdrant_edge.EdgeShard.load(str(shard))
    assert "Qdrant is still running" in refusal(node)
    running.close()
    link.unlink()


def test_the_files_can_be_ignored(node):
    node.settings["storage.qdrant_files"] = "ignore"
    same(node.start().get("/collections")["collections"], [])
    node.stop().settings["storage.qdrant_files"] = None


def test_a_killed_import_goes_on_and_changes_no_file(node, points):
    before = listing(node)
    node.launch()
    wait_until(lambda: "collection in-the-log" in node.log(), "the third collection")
    has_everything(node.kill().start(), points)
    same(node.log().count("collection flushed: entering"), 1)
    same(listing(node), before)


def test_nothing_is_imported_twice(node):
    for name in NAMES:
        node.delete(f"/collections/{name}")
    (node.storage / "collections/flushed/config.json").touch()
    same(node.restart().get("/collections")["collections"], [])
    assert "have changed since their import" in node.log()


def test_only_the_first_peer_imports(node, points):
    shutil.rmtree(node.stop().storage / "postgres")
    node.clustered, node.bootstrap = True, node.cluster.peer()
    assert "cannot bring collections" in refusal(node)
    node.bootstrap = None
    has_everything(node.start(), points)
    same(node.get("/cluster")["status"], "enabled")


def test_logged_filters_keep_their_meaning(cluster):
    """Engine 0.8.0 matches substrings, as servers that log filters do. The newest one stands for any other meaning."""
    node, old = cluster.single(), os.environ["OLDER_ENGINES"] + "/0.8.0"
    texts = ("DRAFT memo", "Final draft", "Draft beer", "REDRAFTED", "beer, Draft", ["x", "drafts"], "", 7)
    points = [{"id": n, "vector": {}, "payload": {"t": t, "list": [{"t": t}]}} for n, t in enumerate(texts)]
    matches = [{"text": "draft"}, {"text": ""}, {"phrase": "aft b"}, {"text_any": "eer\u2003Fin x"}, {"text_any": " "}]
    filters = [{clause: [{"key": "t", "match": match}]} for match in matches for clause in ("should", "must_not")]
    filters += [{"must": [{"must": [{"nested": {"key": "list", "filter": one}}]}]} for one in filters]
    updates = [{"set_payload": {"payload": {f"f{n}": 1}, "filter": one}} for n, one in enumerate(filters)]
    updates.append({"delete": {"filter": {"must": [{"key": "t", "match": {"text": "DRAFT"}}]}}})
    wanted = {}
    for name, library, is_flushed in (("unflushed", old, False), ("flushed", old, True), ("newest", "", True)):
        top, early = node.storage / "collections" / name, cluster.directory / f"{name}-early"
        top.mkdir(parents=True)
        start = [{"create": samples.CONFIG}, {"upsert": {"points": points}}, {"copy_segments": str(early)}]
        wanted[name] = engine(top / "0", start + updates, library)
        if not is_flushed:
            shutil.rmtree(top / "0/segments")
            early.rename(top / "0/segments")
        (top / "0/wal/first-index").write_text(json.dumps({"ack_index": len(updates) if is_flushed else 0}))
        (top / "config.json").write_text(json.dumps({"params": samples.CONFIG | {"shard_number": 1}}))
    same([[point["id"] for point in wanted[name]][:2] for name in ("flushed", "newest")], [[1, 2], [3, 5]])
    node.start()
    for name, kept in wanted.items():
        samples.same_points(samples.all_points(node, name), kept)
