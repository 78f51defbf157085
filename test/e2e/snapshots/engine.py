# engine.py: works on one shard with Qdrant's storage engine. Each version needs a process of its own.
#
# It reads {"path": DIRECTORY, "steps": [...]} and prints the shard's points. A step is an operation of
# POST .../points/batch, or one of: {"create": CONFIG}, {"unpack": FILE}, {"load": null}, {"optimize": null},
# {"copy_segments": DIRECTORY}, and {"refused": OPERATION} for one that must fail.
import json
import subprocess
import sys
import unittest
from pathlib import Path
from uuid import UUID

import qdrant_edge as edge

IS_EARLY = not hasattr(edge, "EdgeShard")  # 0.3.0 has other classes and no optimizer
Shard = edge.Shard if IS_EARLY else edge.EdgeShard


def dense(given):
    datatype = getattr(edge.VectorStorageDatatype, given.get("datatype", "float32").title())
    size, distance = given["size"], getattr(edge.Distance, given["distance"])
    multi = edge.MultiVectorConfig(edge.MultiVectorComparator.MaxSim) if "multivector_config" in given else None
    options = {"datatype": datatype, "multivector_config": multi}
    if IS_EARLY:
        storage = edge.VectorStorageType.ChunkedMmap
        return edge.VectorDataConfig(size, distance, storage, edge.PlainIndexConfig(), **options)
    return edge.EdgeVectorParams(size, distance, **options)


def create(path, config):
    Path(path).mkdir()
    vectors = {name: dense(given) for name, given in config["vectors"].items()}
    if IS_EARLY:
        index = edge.SparseIndexConfig(edge.SparseIndexType.MutableRam)
        sparse = dict.fromkeys(
            config["sparse_vectors"], edge.SparseVectorDataConfig(index, edge.SparseVectorStorageType.Mmap)
        )
        return Shard(path, edge.SegmentConfig(vectors, sparse, edge.PayloadStorageType.Mmap))
    sparse = dict.fromkeys(config["sparse_vectors"], edge.EdgeSparseVectorParams())
    optimizers = edge.EdgeOptimizersConfig(indexing_threshold=1)
    return Shard.create(path, edge.EdgeConfig(vectors, sparse, optimizers=optimizers))


def vectors_of(point):
    return {name: edge.SparseVector(**v) if isinstance(v, dict) else v for name, v in point["vector"].items()}


def condition(given):
    if "has_id" in given:
        return edge.HasIdCondition(set(given["has_id"]))
    if "nested" in given:
        return edge.NestedCondition(given["nested"]["key"], condition(given["nested"]["filter"]))
    if "match" not in given:
        return edge.Filter(**{clause: [condition(one) for one in given[clause]] for clause in given})
    ((kind, value),) = given["match"].items()
    return edge.FieldCondition(key=given["key"], match=getattr(edge, "Match" + kind.title().replace("_", ""))(value))


def update(kind, body):
    make = edge.UpdateOperation
    if kind == "upsert":
        return make.upsert_points([edge.Point(p["id"], vectors_of(p), p["payload"]) for p in body["points"]])
    if kind == "update_vectors":
        return make.update_vectors([edge.PointVectors(p["id"], vectors_of(p)) for p in body["points"]])
    name = "delete_points" if kind == "delete" else kind
    arguments = [body[member] for member in ("payload", "key", "keys", "vector") if member in body]
    if "filter" in body:
        return getattr(make, name + "_by_filter")(condition(body["filter"]), *arguments)
    return getattr(make, name)(body["points"], *arguments)


def plain(value):
    return str(value) if isinstance(value, UUID) else {"indices": value.indices, "values": value.values}


def run(path, steps):
    shard = None
    for step in steps:
        ((kind, body),) = step.items()
        if kind == "create":
            shard = create(path, body)
        elif kind == "unpack":
            Shard.unpack_snapshot(body, path)
        elif kind == "load":
            shard = Shard(path) if IS_EARLY else Shard.load(path)
        elif kind == "optimize":
            if not IS_EARLY:
                shard.optimize()
        elif kind == "copy_segments":
            shard.flush()
            subprocess.run(["cp", "-r", "--sparse=always", f"{path}/segments", body], check=True)
        elif kind == "refused":
            with unittest.TestCase().assertRaisesRegex(Exception, "(?i)vector"):
                shard.update(update(*body.popitem()))
        else:
            shard.update(update(kind, body))
    shard.flush()
    found, _ = shard.scroll(edge.ScrollRequest(limit=100_000, with_payload=True, with_vector=True))
    points = [{"id": point.id, "vector": point.vector or {}, "payload": point.payload} for point in found]
    shard.close()
    return points


json.dump(run(**json.load(sys.stdin)), sys.stdout, default=plain)
