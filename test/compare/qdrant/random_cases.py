# random_cases.py: the kind of each random case.
from peer import Step
from random_multi_steps import RandomMultiSteps
from random_sparse_steps import RandomSparseSteps
from random_steps import RandomSteps

KINDS = [RandomSteps, RandomSteps, RandomSparseSteps, RandomMultiSteps, RandomSteps]


def random_steps(seed: object, number: int) -> list[Step]:
    return KINDS[number % len(KINDS)](f"{seed}/{number}").case()
