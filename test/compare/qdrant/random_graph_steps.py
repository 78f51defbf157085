# random_graph_steps.py: a random case in which the index of vector `a` has the default format.
from peer import Json, Step
from random_steps import RandomSteps


class RandomGraphSteps(RandomSteps):
    size = 192  # 14 points reach the lowest full_scan_threshold.
    distances = ("Cosine", "Dot", "Euclid")

    def vector(self, name: str = "a") -> Json:
        """As long as those of other cases, so that the thresholds of scores fit."""
        vector = super().vector(name)
        return [round(x * (RandomSteps.size / self.size) ** 0.5, 7) for x in vector] if name == "a" else vector

    def read(self) -> Step:
        if self.chance(0.15):
            return Step("query", self.nearest() | self.some(0.4, filter=self.filter(), limit=self.choice([1, 3])))
        return super().read()
