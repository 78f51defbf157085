# random_filters.py: random filters over the payloads of random_payloads.py. A few have one mistake.
from peer import Json
from random_payloads import INNER, ODD_VALUES, PATHS, UUIDS, RandomPayloads

IDS: list[Json] = [*range(20), 2**63, 2**64 - 1, *UUIDS]
CORNERS = [{"lon": 0, "lat": 0}, {"lon": 9, "lat": 0}, {"lon": 9, "lat": 9}, {"lon": 0, "lat": 9}]
ODD_PATHS = ["a b", "", "k.", ".k", "k[", "k[-1]", "k[x]", '"k', '"k"', "o..k", "k[][]", "k[00]", "é", "a-b", "[0]"]
ODD_TESTS: list[Json] = [
    {"match": {"value": 2.5}},
    {"match": {"value": 2**63}},
    {"match": {"any": ["red", 1]}},
    {"match": {"text": 5}},
    {"values_count": {"gt": -1}},
    {"range": {"gt": 1, "lt": "2024-05-17"}},
    {"geo_radius": {"center": {"lon": 181, "lat": 0}, "radius": 5}},
    {"geo_radius": {"center": CORNERS[0], "radius": -5}},
    {"geo_polygon": {"exterior": {"points": CORNERS}}},
]


class RandomFilters(RandomPayloads):
    def __init__(self, seed: str) -> None:
        super().__init__(seed)
        # A case dwells on a few paths, so that its indexes, updates and conditions meet.
        self.paths = {path: PATHS[path] for path in self.sample(list(PATHS), 6)}

    def ids(self) -> list[Json]:
        return self.choices(IDS, k=self.randint(1, 5))

    def filter(self, paths: dict[str, str] | None = None, depth: int = 0) -> Json:
        made: Json = {}
        for clause in self.choices(
            ["must", "should", "must_not", "min_should"], [5, 3, 3, 1], k=self.choice([1, 1, 2])
        ):
            count = self.choices([0, 1, 2, 3], [1, 20, 6, 2])[0]
            made[clause] = [self.condition(paths or self.paths, depth) for _ in range(count)]
            if clause == "min_should":
                made[clause] = {"conditions": made[clause], "min_count": self.randint(1, 2)}
        return made

    def condition(self, paths: dict[str, str], depth: int) -> Json:
        path = self.choice(list(paths))
        if self.chance(0.02):
            return self.odd_condition(path)
        if depth < 2 and self.chance(0.08):
            return self.filter(paths, depth + 1)
        if depth < 2 and self.chance(0.08):
            return {"nested": {"key": self.choice(["x", "x", "x[]", "o"]), "filter": self.filter(INNER, depth + 1)}}
        if self.chance(0.08):
            part = {"total": 3, "index": self.randrange(3)}
            return self.choice([{"has_id": self.ids()}, {"has_vector": self.choice("ab")}, {"slice": part}])
        if self.chance(0.2):
            return self.presence(path)
        return {"key": path, **self.test(self.kind_near(paths[path]))}

    def odd_condition(self, path: str) -> Json:
        return self.choice(
            [
                {"is_empty": {"key": self.choice(ODD_PATHS)}},
                {"key": "d", "range": {"gte": self.choice(ODD_VALUES["datetime"])}},
                {"key": path, **self.choice(ODD_TESTS)},
                {"has_id": [self.choice([-1, 2**64, "one", UUIDS[0][:-1], self.scalar("uuid")])]},
            ]
        )

    def presence(self, path: str) -> Json:
        test = self.choice(["is_empty", "is_null"])
        count = self.bounds([self.randrange(4), self.randrange(4)])
        return self.choice(
            [{test: {"key": path}}, {"key": path, test: self.chance(0.5)}, {"key": path, "values_count": count}]
        )

    def bounds(self, values: list[Json]) -> Json:
        return {self.choice(["gt", "gte", "lt", "lte"]): value for value in values[: self.randint(1, 2)]}

    def test(self, kind: str) -> Json:
        if kind == "geo":
            return self.region()
        if kind in ("float", "datetime") or (kind == "integer" and self.chance(0.4)):
            return {"range": self.bounds([self.scalar(kind), self.scalar(kind)])}
        return {"match": self.match(kind)}

    def match(self, kind: str) -> Json:
        if kind == "text":
            return {self.choice(["text", "text_any", "phrase"]): self.text(3)[: self.choice([None, None, -2])]}
        if kind in ("keyword", "uuid") and self.chance(0.15):
            return {"prefix": self.scalar(kind)[: self.choice([0, 1, 3, 300])]}
        if kind == "bool" or self.chance(0.4):
            return {"value": self.scalar(kind)}
        return {self.choice(["any", "except"]): [self.scalar(kind) for _ in self.times(0, 3)]}

    def region(self) -> Json:
        a, b, c = (self.scalar("geo") for _ in range(3))
        world = [{"lon": lon, "lat": lat} for lon, lat in ((-120, -88), (120, -88), (120, 88), (-120, 88), (-120, -88))]
        return self.choice(
            [
                {"geo_radius": {"center": a, "radius": self.choice([1e6, 5e6, 1e7, 3e7])}},
                {"geo_bounding_box": {"top_left": a, "bottom_right": b}},
                {"geo_polygon": {"exterior": {"points": [a, b, c, a]}}},
                {"geo_polygon": {"exterior": {"points": world}, "interiors": [{"points": [a, b, c, a]}]}},
            ]
        )
