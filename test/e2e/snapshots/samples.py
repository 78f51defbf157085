# samples.py: a collection with every kind of vector, random points and changes for it, and their comparison.
import json
import math
import struct
import uuid

from tap import same

MULTI = {"multivector_config": {"comparator": "max_sim"}}
VECTORS = {
    "full": {"size": 24, "distance": "Cosine"},
    "half": {"size": 8, "distance": "Euclid", "datatype": "float16"},
    "bytes": {"size": 5, "distance": "Manhattan", "datatype": "uint8"},
    "late": {"size": 4, "distance": "Cosine"} | MULTI,
}
CONFIG = {"vectors": VECTORS, "sparse_vectors": {"terms": {}}}
ODD_PAYLOADS = [
    {},
    {"text": 'nul \0, quote " and \\u0000 \ufdd0 \U0001f600', "\0": None},
    {"floats": [1.0, 1e20, -2.5e-7, 0.1], "integers": [2**63 - 1, -(2**63), 0]},
    {"nested": {"list": [{"a": [[], {}]}, True]}},
]


def random_vectors(rng):
    indices = sorted(rng.sample([*range(300), 2**31, 2**32 - 2], rng.randrange(12)))
    vectors = {
        "full": [rng.gauss(0, 1) for _ in range(24)],
        "half": [rng.randrange(-800, 800) / 8 for _ in range(8)],
        "bytes": [float(rng.randrange(256)) for _ in range(5)],
        "late": [[rng.gauss(0, 1) for _ in range(4)] for _ in range(rng.randint(1, 5))],
        "terms": {"indices": indices, "values": [rng.randrange(1, 64) / 8 for _ in indices]},
    }
    return {name: vector for name, vector in vectors.items() if name == "full" or rng.random() < 0.8}


def random_float(rng):
    """Qdrant may miss the last bit when it parses a number with 17 digits."""
    return round(rng.random(), 9)


def random_payload(rng):
    if rng.random() < 0.1:
        return rng.choice(ODD_PAYLOADS)
    payload = {"group": rng.randrange(10), "tag": rng.choice("abc"), "price": random_float(rng)}
    return payload | ({"long": rng.randbytes(45_000).hex()} if rng.random() < 0.01 else {})


def random_ids(rng, count):
    return [
        str(uuid.UUID(int=rng.getrandbits(128))) if n % 4 == 0 else rng.choice([n, n, 2**63 + n]) for n in range(count)
    ]


def upsert(rng, ids):
    return {
        "upsert": {"points": [{"id": i, "vector": random_vectors(rng), "payload": random_payload(rng)} for i in ids]}
    }


def random_changes(rng, ids):
    """Every kind of update, for POST .../points/batch. Updates by id name only points that no other deletes."""
    kept = [i for n, i in enumerate(ids) if n % 3]
    doomed = [i for n, i in enumerate(ids) if n % 3 == 0]

    def some():
        return rng.sample(kept, 15)

    def of_group():
        return {"must": [{"key": "group", "match": {"value": rng.randrange(10)}}, {"has_id": rng.sample(ids, 150)}]}

    return [
        {"delete": {"points": rng.sample(doomed, 20)}},
        upsert(rng, rng.sample(ids, 30)),
        {"delete": {"filter": {"must": [{"has_id": rng.sample(doomed, 10)}]}}},
        {"set_payload": {"payload": {"note": random_float(rng), "whole": 2.0}, "points": some()}},
        {"set_payload": {"payload": {"deep": 1}, "key": "inner", "filter": of_group()}},
        {"overwrite_payload": {"payload": {"group": 1, "new": True}, "points": some()}},
        {"delete_payload": {"keys": ["tag"], "points": some()}},
        {"delete_payload": {"keys": ["price"], "filter": of_group()}},
        {"clear_payload": {"points": some()}},
        {"clear_payload": {"filter": of_group()}},
        {"update_vectors": {"points": [{"id": i, "vector": random_vectors(rng)} for i in some()]}},
        {"delete_vectors": {"vector": ["half", "terms", "late"], "points": some()}},
        {"delete_vectors": {"vector": ["bytes"], "filter": of_group()}},
    ]


def apply(node, name, operations):
    node.post(f"/collections/{name}/points/batch?wait=true", {"operations": operations})


def fill(node, name, rng, count=300, **settings):
    """Creates the collection with points that have been changed. Returns their ids, deleted ones too."""
    ids = random_ids(rng, count)
    node.put(f"/collections/{name}", CONFIG | settings)
    apply(node, name, [upsert(rng, ids), *random_changes(rng, ids)])
    return ids


def all_points(node, name):
    body = {"limit": 100_000, "with_payload": True, "with_vector": True}
    return node.post(f"/collections/{name}/points/scroll", body)["points"]


def numbers_of(vector):
    """Each side prints a float32 in its own way."""
    values = vector["values"] if isinstance(vector, dict) else vector
    if values and isinstance(values[0], list):
        return [number for row in values for number in (len(row), *numbers_of(row))]
    return struct.unpack(f"{len(values)}f", struct.pack(f"{len(values)}f", *values))


def same_points(found, wanted, tolerance=0.0):
    """A tolerance is needed only where each side has normalized a vector by itself."""
    found, wanted = ({point["id"]: point for point in points} for points in (found, wanted))
    assert wanted, "there is nothing to compare"
    same(found.keys() ^ wanted.keys(), set(), "ids on one side only")
    for key, point in wanted.items():
        same(*(json.dumps(p["payload"] or {}, sort_keys=True) for p in (found[key], point)), f"payload of {key}")
        ours, theirs = (v if isinstance(v, dict) else {"": v} for v in (found[key]["vector"], point["vector"]))
        same(sorted(ours), sorted(theirs), f"vectors of {key}")
        for name, vector in theirs.items():
            if isinstance(vector, dict):
                same(ours[name]["indices"], vector["indices"], f"indices of {key}")
            pairs = zip(numbers_of(ours[name]), numbers_of(vector), strict=True)
            assert all(math.isclose(a, b, rel_tol=0, abs_tol=tolerance) for a, b in pairs), (key, ours[name], vector)
