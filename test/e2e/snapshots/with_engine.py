# with_engine.py: Qdrant's own storage engine is the oracle, in both directions.
#
# Each folder in OLDER_ENGINES holds an older qdrant-edge-py. The newest is installed.
import glob
import json
import os
import random
import shutil
import subprocess
import sys
from pathlib import Path

import samples
import tap
from peers import Cluster
from samples import all_points, random_changes, same_points
from tap import same
from transfers import download, pack, refused, restore, snapshot_of, unpack, upload

NORMALIZED_APART = 1e-6


class Engine:
    def __init__(self, library, directory):
        self.library, self.directory = library, directory
        self.name = Path(library).name if library else "newest"

    def run(self, shard, steps):
        """Returns the shard's points after the steps of engine.py."""
        done = subprocess.run(
            [sys.executable, Path(__file__).with_name("engine.py")],
            input=json.dumps({"path": str(shard), "steps": steps}),
            env=os.environ | {"PYTHONPATH": self.library},
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stderr[-2000:]
        return json.loads(done.stdout)

    def changes(self, rng, ids):
        """In 0.7.0, an upsert keeps the other vectors of an optimized point. So there it is deleted first."""
        changes = random_changes(rng, ids)
        if self.name == "0.7.0":
            changes.insert(1, {"delete": {"points": [point["id"] for point in changes[1]["upsert"]["points"]]}})
        return changes

    def place(self, name):
        return self.directory / f"{self.name}-{name}"


def nested_archive(segments, wal, directory):
    """A collection's snapshot as a Qdrant server packs it: each segment is an inner archive without an end mark."""
    (directory / "0/segments").mkdir(parents=True)
    for segment in segments.iterdir():
        inner = pack(segment, "--blocking-factor=1", "--transform", r"s,^\.,snapshot/files,")[:-1024]
        (directory / f"0/segments/{segment.name}.tar").write_bytes(inner)
    subprocess.run(["cp", "-r", "--sparse=always", wal, directory / "0/wal"], check=True)
    (directory / "0/wal/first-index").unlink(missing_ok=True)
    (directory / "config.json").write_text(json.dumps({"params": samples.CONFIG | {"shard_number": 1}}))
    (directory / "payload_index.json").write_text('{"schema": {"group": "integer"}}')
    return pack(directory)


def history(rng):
    """Leaves a finished segment with deletions, and a growing one with points that have moved there."""
    ids = samples.random_ids(rng, 600)
    start = [{"create": samples.CONFIG}, samples.upsert(rng, ids), *random_changes(rng, ids), {"optimize": None}]
    return ids, start + random_changes(rng, ids)


def its_shard_is_restored(node, engine):
    rng, shard = random.Random(1), engine.place("made")
    ids, steps = history(rng)
    wanted = engine.run(shard, steps)
    if engine.name != "0.3.0":
        assert list(shard.glob("segments/*/id_tracker.mappings")), "no segment was finished"
    restore(node, "made", nested_archive(shard / "segments", shard / "wal", engine.place("nested")))
    same_points(all_points(node, "made"), wanted)
    same(node.get("/collections/made")["points_count"], len(wanted))

    changes = engine.changes(rng, ids)
    samples.apply(node, "made", changes)
    changed = engine.run(shard, [{"load": None}, *changes])
    same_points(all_points(node, "made"), changed, NORMALIZED_APART)
    restore(node, "made", pack(shard), shard=0)
    same_points(all_points(node, "made"), changed)
    node.delete("/collections/made")


def updates_in_its_log_are_applied(node, engine):
    rng, shard, early = random.Random(2), engine.place("logged"), engine.place("early")
    ids, steps = history(rng)
    wrong = [{"id": ids[1], "vector": vector, "payload": {}} for vector in ({"ful": [1] * 24}, {"full": [1] * 23})]
    refusals = [{"refused": {"upsert": {"points": [point]}}} for point in wrong]
    wanted = engine.run(shard, [*steps, {"copy_segments": str(early)}, *engine.changes(rng, ids), *refusals])
    applied = node.log().count("applying the log")
    restore(node, "logged", nested_archive(early, shard / "wal", engine.place("with-log")))
    same(node.log().count("applying the log"), applied + 1)
    same_points(all_points(node, "logged"), wanted, NORMALIZED_APART)
    node.delete("/collections/logged")


def it_loads_and_changes_our_shard(node, engine):
    rng, shard, file = random.Random(3), engine.place("ours"), engine.place("ours.snapshot")
    ids = samples.fill(node, "ours", rng, 600)
    file.write_bytes(download(node, "/collections/ours/shards/0/snapshot"))
    same_points(engine.run(shard, [{"unpack": str(file)}, {"load": None}]), all_points(node, "ours"))

    first, second = engine.changes(rng, ids), engine.changes(rng, ids)
    samples.apply(node, "ours", first + second)
    changed = engine.run(shard, [{"load": None}, *first, {"optimize": None}, *second])
    same_points(all_points(node, "ours"), changed, NORMALIZED_APART)
    node.delete("/collections/ours")


def it_reads_vectors_and_payloads_across_files(node, engine):
    """Chunks and pages have 32 MB."""
    rng, shard, file = random.Random(4), engine.place("wide"), engine.place("wide.snapshot")
    node.put("/collections/wide", {"vectors": {"size": 16_001, "distance": "Dot"}})
    for first in range(0, 540, 60):
        points = [
            {"id": n, "vector": [n] + [1] * 15_999 + [-n], "payload": {"noise": rng.randbytes(35_000).hex()}}
            for n in range(first, first + 60)
        ]
        node.put("/collections/wide/points?wait=true", {"points": points})
    data = snapshot_of(node, "wide", 0)
    file.write_bytes(data)
    found = engine.run(shard, [{"unpack": str(file)}, {"load": None}])
    assert list(shard.glob("segments/*/*/vectors/chunk_1.mmap")) and list(shard.glob("segments/*/*/page_1.dat"))
    digest = "SELECT sum(hashtext(id || payload::text || md5(array_send(vector)))) FROM qdrant.wide"
    before = node.psql(digest)
    last = node.post(
        "/collections/wide/points", {"ids": list(range(470, 540)), "with_payload": True, "with_vector": True}
    )
    same_points(found[470:], last)
    restore(node, "wide", pack(shard), shard=0)
    same(node.psql(digest), before)
    node.delete("/collections/wide")


def it_reads_multivectors_of_the_small_datatypes(node, engine):
    rng, shard, file = random.Random(7), engine.place("small"), engine.place("small.snapshot")
    vectors = {name: {"size": 3, "distance": "Dot", "datatype": name} | samples.MULTI for name in ("float16", "uint8")}
    node.put("/collections/small", {"vectors": vectors})
    points = [
        {"id": n, "vector": {name: [rng.sample(range(256), 3) for _ in range(n % 4)] for name in vectors if n % 4}}
        for n in range(20)
    ]
    node.put("/collections/small/points?wait=true", {"points": points})
    wanted = all_points(node, "small")
    file.write_bytes(snapshot_of(node, "small", 0))
    same_points(engine.run(shard, [{"unpack": str(file)}, {"load": None}, {"optimize": None}]), wanted)
    restore(node, "small", pack(shard), shard=0)
    same_points(all_points(node, "small"), wanted)
    node.delete("/collections/small")


def shards_of_a_collection_are_its_shards(node, engine):
    samples.fill(node, "three", random.Random(5), shard_number=3)
    top, found = unpack(snapshot_of(node, "three"), engine.place("three")), []
    for shard in "012":
        file = engine.place(f"three-{shard}.snapshot")
        file.write_bytes(pack(top / shard))
        found += engine.run(engine.place(f"three-{shard}"), [{"unpack": str(file)}, {"load": None}])
    same_points(found, all_points(node, "three"))
    refused(upload(node, "three", pack(top / "1"), shard=2), 400, "belongs to shard 1")


def a_frozen_segment_brings_no_point_back(node, engine):
    """While Qdrant optimizes a segment, its files keep the points that have since been changed or deleted."""
    rng, shard, early = random.Random(6), engine.place("frozen"), engine.place("frozen-early")
    ids, steps = history(rng)
    moved_then_deleted = [
        {"set_payload": {"payload": {"group": 77}, "points": ids[1:40:3]}},
        {"delete": {"filter": {"must": [{"key": "group", "match": {"value": 77}}]}}},
    ]
    later = [*random_changes(rng, ids), *moved_then_deleted, samples.upsert(rng, ids[1:2])]
    wanted = engine.run(shard, [*steps, {"copy_segments": str(early)}, *later])
    for segment in early.iterdir():
        segment.rename(shard / "segments" / f"{segment.name}-frozen")
    restore(node, "frozen", nested_archive(shard / "segments", shard / "wal", engine.place("frozen-nested")))
    same_points(all_points(node, "frozen"), wanted)
    same(node.get("/collections/frozen")["points_count"], len(wanted))


with Cluster() as cluster:
    single = cluster.single().start()
    work = cluster.directory / "engines"
    for path in ["", *sorted(glob.glob(os.environ["OLDER_ENGINES"] + "/*/"))]:
        version = Engine(path, work)
        if version.name not in ("newest", "0.3.0") and not tap.in_long_run(f"version {version.name}"):
            continue
        cases = [its_shard_is_restored, updates_in_its_log_are_applied, it_loads_and_changes_our_shard]
        if not path:
            cases += [shards_of_a_collection_are_its_shards, a_frozen_segment_brings_no_point_back]
            cases += [it_reads_multivectors_of_the_small_datatypes]
            if tap.in_long_run("vectors and payloads across files"):
                cases += [it_reads_vectors_and_payloads_across_files]
        for function in cases:
            work.mkdir()
            cluster.case(f"{version.name}: {function.__name__.replace('_', ' ')}", function, single, version)
            shutil.rmtree(work)
tap.finish()
