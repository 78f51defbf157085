# random_steps.py: a random case: a collection, then updates and reads of it.
#
# Vector `a` is float32 and has no ties, so a prefetch by it has one right answer. Vector `b` has any datatype.
# Collections are so small that even a search of a graph finds the nearest points.
from peer import Json, Step
from random_filters import IDS, ODD_PATHS, RandomFilters

DISTANCES = ("Cosine", "Dot", "Euclid", "Manhattan")
STEPS = 150


class RandomSteps(RandomFilters):
    # Of vector `a`.
    size = 4
    distances: tuple[str, ...] = DISTANCES

    def __init__(self, seed: str) -> None:
        super().__init__(seed)
        self.indexes: dict[str, str] = {}

    def case(self) -> list[Step]:
        datatype = self.choice(["float32", "float16", "uint8"])
        vectors = {
            "a": {"size": self.size, "distance": self.choice(self.distances)},
            "b": {"size": 3, "distance": self.choice(DISTANCES), "datatype": datatype},
        }
        indexed_share = self.choice([0, 0.5, 1, 1])
        start = [self.create_index(path) for path in self.paths if self.chance(indexed_share)]
        start.insert(self.randint(0, len(start)), Step("upsert", {"points": [self.point(id_) for id_ in IDS]}))
        rest = [self.update() if self.chance(0.15) else self.read() for _ in range(STEPS)]
        return [Step("create", {"vectors": vectors}), *start, *rest]

    def vector(self, name: str = "a") -> Json:
        if name == "b":
            return self.choice([[0, 0, 0], [2.75, -1, 30]]) if self.chance(0.05) else self.choices(range(1, 10), k=3)
        return [round(self.uniform(-1, 1), 7) for _ in range(self.size)]

    def point(self, id_: Json) -> Json:
        vectors = self.some(0.9, a=self.vector(), b=self.vector("b"))
        return {"id": id_, "vector": vectors} | self.some(0.95, payload=self.payload())

    def path(self) -> str:
        if self.chance(0.3):
            return self.choice("oxk") + "".join(self.choices([".k", ".n", "[]", "[0]", "[2]"], k=self.randint(1, 3)))
        return self.choice(ODD_PATHS if self.chance(0.02) else [*self.paths, "o", "x", "x[]", "x[1]", "new.key"])

    def indexed_path(self, *kinds: str) -> str | None:
        """Mostly a path with an index of one of these types."""
        paths = [path for path, kind in self.indexes.items() if kind in kinds]
        if self.chance(0.03):
            return self.path()
        return self.choice(paths) if paths else None

    def create_index(self, path: str) -> Step:
        schema = self.field_schema(path)
        self.indexes[path] = schema if isinstance(schema, str) else schema["type"]
        return Step("create_index", {"field_name": path, "field_schema": schema})

    def change_index(self) -> Step:
        path = self.choice(list(self.paths))
        if self.chance(0.7):
            return self.create_index(path)
        self.indexes.pop(path, None)
        return Step("delete_index", path)

    def update(self) -> Step:
        if self.chance(0.02):
            wrong = self.choice([{"a": self.vector("b")}, {"c": self.vector()}])
            return Step(
                self.choice(["upsert", "update_vectors"]), {"points": [{"id": self.choice(IDS), "vector": wrong}]}
            )
        if self.chance(0.05):
            return self.change_index()
        if self.chance(0.4):
            mode = self.choice(["upsert", "insert_only", "update_only"])
            options = self.some(0.25, update_filter=self.filter(), update_mode=mode)
            return Step("upsert", {"points": [self.point(id_) for id_ in self.ids()]} | options)
        if self.chance(0.1):
            points = [{"id": id_, "vector": {"a": self.vector()}} for id_ in self.ids()[:2]]
            return Step("update_vectors", {"points": points} | self.some(0.3, update_filter=self.filter()))
        return self.selected_update()

    def selected_update(self) -> Step:
        # Filters are narrowed, so that a case keeps most of its points.
        narrowed = {"must": [self.filter(), {"has_id": self.ids()}]}
        selector = self.choice([{"points": self.ids()[:2]}, {"filter": narrowed}])
        return self.choice(
            [
                Step(self.choice(["delete", "clear_payload"]), selector),
                Step("set_payload", selector | {"payload": self.payload(0.2)}),
                Step("set_payload", selector | {"payload": self.payload(0.2), "key": self.path()}),
                Step("overwrite_payload", selector | {"payload": self.payload()}),
                Step("delete_payload", selector | {"keys": [self.path() for _ in self.times(1, 2)]}),
                Step("delete_vectors", selector | {"vector": self.choices("ab", k=self.randint(1, 2))}),
            ]
        )

    def read(self) -> Step:
        page = self.some(0.6, filter=self.filter(), limit=self.choice([1, 3, 100]))
        match self.choices(
            ["filter", "count", "page", "order", "facet", "get", "query", "groups"], [30, 8, 5, 9, 8, 4, 25, 1]
        )[0]:
            case "count":
                return Step("count", {"filter": self.filter()})
            case "page":
                return Step("scroll", page | self.output() | self.some(0.6, offset=self.choice(IDS)))
            case "order" if path := self.indexed_path("integer", "float", "datetime"):
                return self.ordered(path, page | self.output())
            case "facet" if path := self.indexed_path("keyword", "integer", "uuid", "bool"):
                return Step("facet", page | {"key": path})
            case "get":
                return Step("retrieve", {"ids": self.ids()} | self.output())
            case "query":
                return Step("query", page | self.query() | self.output() | self.some(0.15, offset=2))
            case "groups":
                return Step("groups", page | self.nearest() | {"group_by": self.choice("kn"), "group_size": 2})
        return Step("scroll", {"filter": self.filter(), "limit": 100, "with_payload": False})

    def output(self) -> Json:
        paths = [self.path() for _ in self.times(1, 2)]
        payload = self.choice([True, False, paths, {"include": paths}, {"exclude": paths}])
        return self.some(0.4, with_payload=payload, with_vector=self.choice([True, False, ["a"], ["b", "a"]]))

    def ordered(self, path: str, page: Json) -> Step:
        kind = self.indexes.get(path)
        start = self.scalar("datetime" if kind == "datetime" else self.choice(["integer", "float"]))
        order = {"order_by": {"key": path} | self.some(0.5, direction=self.choice(["asc", "desc"]), start_from=start)}
        if self.chance(0.7):
            return Step("scroll", page | order)
        return Step("query", page | {"query": order} | self.some(0.3, prefetch=[self.prefetch()]))

    def nearest(self, name: str = "a") -> Json:
        return {"query": {"nearest": self.vector(name)}, "using": name}

    def prefetch(self) -> Json:
        made = self.nearest() | {"limit": self.randint(3, 15)} | self.some(0.3, filter=self.filter())
        if self.chance(0.05):
            return {"filter": self.filter(), "limit": 5}
        made |= self.some(0.1, score_threshold=round(self.uniform(0, 1.5), 7))
        return made | {"prefetch": [self.prefetch()]} if self.chance(0.1) else made

    def query(self) -> Json:
        threshold = self.some(0.15, score_threshold=round(self.uniform(0, 1.5), 7))
        prefetches = [self.prefetch() for _ in self.times(1, 2)]
        if self.chance(0.4):
            return {"prefetch": prefetches, "query": self.rescoring(len(prefetches))} | threshold
        if self.chance(0.05):
            return {}
        if self.chance(0.2):
            return self.nearest("c" if self.chance(0.1) else "b")
        return {"query": self.vector_query(), "using": "a"} | self.some(0.2, prefetch=prefetches) | threshold

    def vector_query(self) -> Json:
        target = self.choice(IDS) if self.chance(0.05) else self.vector()
        pairs = [{"positive": self.vector(), "negative": self.vector()} for _ in self.times(0, 2)]
        examples = {"positive": [target, self.vector()], "negative": [self.vector() for _ in self.times(0, 2)]}
        feedback = [{"example": self.vector(), "score": self.randrange(8) / 8} for _ in self.times(1, 3)]
        naive = {"naive": {"a": 0.5, "b": self.choice([1, 2]), "c": 0.25}}
        return self.choice(
            [
                {"nearest": target},
                {"nearest": target, "mmr": {"diversity": self.choice([0, 0.25, 0.75]), "candidates_limit": 12}},
                {"recommend": examples | {"strategy": self.choice(["best_score", "sum_scores", "average_vector"])}},
                {"discover": {"target": target, "context": pairs}},
                {"context": pairs},
                {"relevance_feedback": {"target": target, "feedback": feedback, "strategy": naive}},
            ]
        )

    def rescoring(self, prefetches: int) -> Json:
        if self.chance(0.6):
            defaults = self.some(0.9, n=2, f=0.5, d="2024-05-01T00:00:00Z", g=self.scalar("geo"))
            defaults |= dict.fromkeys(["$score[1]", "o.n", "x[].n"], 0.25) if self.chance(0.7) else {}
            return {"formula": self.expression(), "defaults": defaults}
        weights = self.choices([0.5, 1, 3], k=prefetches)
        return self.choice([{"fusion": "dbsf"}, {"rrf": self.some(0.5, k=self.choice([1, 60]), weights=weights)}])

    def expression(self, depth: int = 0) -> Json:
        if depth == 2 or self.chance(0.3):
            return self.operand()
        a, b = self.expression(depth + 1), self.expression(depth + 1)
        decay = {"x": a} | self.some(0.5, target=b, scale=2.5, midpoint=0.25)
        return self.choice(
            [
                {self.choice(["sum", "mult", "max", "min"]): [a, b]},
                {self.choice(["neg", "abs", "sqrt", "exp", "ln", "log10", "acosh"]): a},
                {"div": {"left": a, "right": b} | self.some(0.7, by_zero_default=1.5)},
                {"pow": {"base": a, "exponent": self.choice([2, 0.5, 0])}},
                {self.choice(["lin_decay", "exp_decay", "gauss_decay"]): decay},
            ]
        )

    def operand(self) -> Json:
        if self.chance(0.3):
            distance = {"geo_distance": {"origin": self.scalar("geo"), "to": "g"}}
            return self.choice(
                [
                    "n",
                    "f",
                    "o.n",
                    "x[].n",
                    "$score[1]",
                    distance,
                    {"datetime_key": "d"},
                    {"datetime": self.scalar("datetime")},
                ]
            )
        return self.choice(["$score", self.choice([0, 2, -1.5]), self.condition(self.paths, 1)])
