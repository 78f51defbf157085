# random_multi_steps.py: a random case in which both vectors are multivectors.
from peer import Json, Step
from random_steps import RandomSteps


class RandomMultiSteps(RandomSteps):
    def case(self) -> list[Step]:
        steps = super().case()
        for config in steps[0].body["vectors"].values():
            config["multivector_config"] = {"comparator": "max_sim"}
        return steps

    def vector(self, name: str = "a") -> Json:
        row = super().vector
        return [row(name) for _ in self.times(1, 4)]
