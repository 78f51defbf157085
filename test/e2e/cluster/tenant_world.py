# tenant_world.py: collections of tenants, random reads of them, and a model of what each read may return.
#
# Shard keys share ids, and each point's payload names the point. So a stage that confuses two
# points with one id is noticed.

import json
import random
from typing import Any, NamedTuple

IDS = range(1, 17)
ALL = 100  # a limit that cuts nothing off
KEYS = {"tenants": ["a", "b", 7], "parents": ["b", 7, "z"], "flat": [None]}
SELECTORS = [
    *(None, None, "a", "b", 7, ["a", "b"], [7, "a"], []),
    *({"target": target, "fallback": fallback} for target, fallback in (("a", "b"), ("new", 7), ("new", "a"))),
]
RANKINGS = ["nearest", "recommend", "discover", "order_by", "text"]
MERGES = ["rrf", "dbsf", "formula"]


class Point(NamedTuple):
    key: Any
    id: int
    vector: list
    payload: dict


def keys_of(collection, selector):
    known = KEYS[collection]
    if selector is None or known == [None]:
        return known
    if isinstance(selector, dict):
        return [key for key in (selector["target"], selector["fallback"]) if key in known][:1]
    return [key for key in (selector if isinstance(selector, list) else [selector]) if key in known]


def passes(point, test):
    """`test` is a filter or a condition."""
    if "key" in test:
        return point.payload.get(test["key"]) == test["match"]["value"]
    if "has_id" in test:
        return point.id in test["has_id"]
    least = test.get("min_should", {"conditions": [], "min_count": 0})
    return (
        all(passes(point, each) for each in test.get("must", []))
        and not any(passes(point, each) for each in test.get("must_not", []))
        and ("should" not in test or any(passes(point, each) for each in test["should"]))
        and sum(passes(point, each) for each in least["conditions"]) >= least["min_count"]
    )


def admits(level, point):
    """Whether the point passes all filters on some path from this level down to an innermost prefetch."""
    return passes(point, level.get("filter", {})) and (
        "prefetch" not in level or any(admits(inner, point) for inner in level["prefetch"])
    )


def levels_of(level):
    return [level, *(each for inner in level.get("prefetch", []) for each in levels_of(inner))]


class World(random.Random):
    def fill(self, peer):
        self.peer, self.points = peer, {}
        for name, keys in KEYS.items():
            path = f"/collections/{name}"
            config = {"vectors": {"size": 2, "distance": "Dot"}, "shard_number": 2}
            peer.put(path, config | ({} if keys == [None] else {"sharding_method": "custom"}))
            for field, schema in (("x", "integer"), ("rank", "integer"), ("words", {"type": "text", "scoring": True})):
                peer.put(f"{path}/index?wait=true", {"field_name": field, "field_schema": schema})
            self.points[name] = [self._point(name, key, i) for key in keys for i in self.sample(IDS, 12)]
            for key in keys:
                if key is not None:
                    peer.put(f"{path}/shards", {"shard_key": key, "shards_number": 2 if key == "a" else 1})
                points = [{"id": p.id, "vector": p.vector, "payload": p.payload} for p in self.under(name, key)]
                peer.put(f"{path}/points?wait=true", {"points": points, "shard_key": key})

    def _point(self, collection, key, number):
        payload = {field: self.randrange(3) for field in "xyz"} | {"rank": self.randrange(10**9)}
        payload |= {"name": f"{collection}/{key}/{number}", "words": "fox" + " dog" * self.randrange(9)}
        return Point(key, number, self.vector(), payload | self.maybe(0.8, parent=self.choice(IDS[:6])))

    def under(self, collection, selector):
        return [point for point in self.points[collection] if point.key in keys_of(collection, selector)]

    def allowed(self, collection, body):
        return [point for point in self.under(collection, body.get("shard_key")) if admits(body, point)]

    def maybe(self, chance, **members):
        return members if self.random() < chance else {}

    def vector(self):
        """Dot products of these are exact in 32 bits."""
        return [self.randint(-999, 999) for _ in range(2)]

    def condition(self):
        if self.random() < 0.1:
            return self.filter()
        if self.random() < 0.2:
            return {"has_id": self.sample(IDS, 9)}
        return {"key": self.choice("xyz"), "match": {"value": self.randrange(3)}}

    def filter(self):
        made = {}
        for clause in self.choices(["must", "must_not", "should", "min_should"], [1, 2, 4, 3], k=self.randint(1, 2)):
            conditions = [self.condition() for _ in range({"should": 3, "min_should": 4}.get(clause, 1))]
            counted = {"conditions": conditions, "min_count": self.randint(1, 2)}
            made[clause] = counted if clause == "min_should" else conditions
        return made

    def query(self, kind):
        vector = self.vector()
        queries = {
            "nearest": vector,
            "recommend": {"recommend": {"positive": [vector], "strategy": "sum_scores"}},
            "discover": {"discover": {"target": vector, "context": []}},
            "mmr": {"nearest": vector, "mmr": {}},
            "order_by": {"order_by": "rank"},
            "sample": {"sample": "random"},
            "text": {"text": "fox"},
            "formula": {"formula": {"sum": ["$score", "x"]}},
        }
        return {"query": queries.get(kind, {"fusion": kind})} | ({"using": "words"} if kind == "text" else {})

    def level(self, depth, limits, rankings=RANKINGS, merges=MERGES):
        made = {"limit": self.choice(limits)} | self.maybe(0.7, filter=self.filter())
        if depth == 0:
            return made | self.query(self.choice(rankings))
        inner = [self.level(self.randrange(depth), limits, rankings, merges) for _ in range(self.randint(1, 3))]
        return made | {"prefetch": inner} | self.query(self.choice(rankings + merges))

    def collection(self):
        return self.choice(["tenants"] * 4 + ["flat"])

    def scope(self, collection):
        return {"with_payload": True, "shard_key": None if collection == "flat" else self.choice(SELECTORS)}


# ---- the same requests in protobuf's text format ----


def _fields(name, texts):
    return " ".join(f"{name} {{ {text} }}" for text in texts)


def _condition_text(test):
    if "key" in test:
        return f"field {{ key: '{test['key']}' match {{ integer: {test['match']['value']} }} }}"
    if "has_id" in test:
        return _fields("has_id", [_fields("has_id", (f"num: {i}" for i in test["has_id"]))])
    parts = [_fields(clause, map(_condition_text, test.get(clause, []))) for clause in ("must", "must_not", "should")]
    if least := test.get("min_should"):
        conditions = _fields("conditions", map(_condition_text, least["conditions"]))
        parts.append(f"min_should {{ {conditions} min_count: {least['min_count']} }}")
    return _fields("filter", [" ".join(parts)])


def _selector_text(selector):
    def keys(name, values):
        return _fields(
            name, (f"{'keyword' if isinstance(key, str) else 'number'}: {json.dumps(key)}" for key in values)
        )

    if isinstance(selector, dict):
        return keys("shard_keys", [selector["target"]]) + keys("fallback", [selector["fallback"]])
    return keys("shard_keys", selector if isinstance(selector, list) else [selector])


def grpc_text(level):
    """Its queries must be vectors or fusions."""
    parts = [f"limit: {level['limit']}", _fields("prefetch", map(grpc_text, level.get("prefetch", [])))]
    if isinstance(query := level.get("query"), list):
        parts.append(f"query {{ nearest {{ dense {{ data: {query} }} }} }}")
    elif query:
        parts.append(f"query {{ fusion: {query['fusion'].upper()} }}")
    if "filter" in level:
        parts.append(_condition_text(level["filter"]))
    if level.get("shard_key") is not None:
        parts.append(_fields("shard_key_selector", [_selector_text(level["shard_key"])]))
    return " ".join(parts)
