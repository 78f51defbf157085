# random_sparse_steps.py: a random case in which vector `a` is sparse.
from peer import Json, Step
from random_steps import RandomSteps

INDICES = [0, 1, 2, 77, 65536, 10**9, 2**31 - 1, 2**31, 2**32 - 1]


class RandomSparseSteps(RandomSteps):
    def __init__(self, seed: str) -> None:
        super().__init__(seed)
        self.has_idf = self.chance(0.5)

    def case(self) -> list[Step]:
        steps = super().case()
        config = steps[0].body
        del config["vectors"]["a"]
        config["sparse_vectors"] = {"a": {"modifier": "idf"} if self.has_idf else {}}
        return steps

    def vector(self, name: str = "a") -> Json:
        if name != "a":
            return super().vector(name)
        indices = [index for index in INDICES if self.chance(0.3)]
        return {"indices": indices, "values": [round(self.uniform(-1, 2), 7) for _ in indices]}

    def update(self) -> Step:
        """Qdrant's IDF counts deleted vectors until it optimizes the segment."""
        return Step("query", self.query()) if self.has_idf else super().update()

    def query(self) -> Json:
        body = super().query()
        if body.get("using") == "a" and self.chance(0.4 if self.has_idf else 0.02):
            body["params"] = {
                "idf": {
                    "corpus": self.choice([{"must": [{"has_id": self.ids()}]}, {"must_not": [{"has_id": self.ids()}]}])
                }
            }
        return body
