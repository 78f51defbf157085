# random_cases.py: the kind of each random case.
import random
from dataclasses import dataclass

from peer import Step
from random_graph_steps import RandomGraphSteps
from random_multi_steps import RandomMultiSteps
from random_sparse_steps import RandomSparseSteps
from random_steps import RandomSteps

KINDS = [RandomSteps, RandomSteps, RandomSparseSteps, RandomMultiSteps, RandomSteps]

# What searches of the default format walk, in the words of EXPLAIN.
GRAPHS = ["pages (copy is off)", "lean copy", "copy"]
PAGES, LEAN_COPY, _ = GRAPHS
# Each round has these cases in a random order.
ROUND = [(RandomSteps, ""), (RandomSparseSteps, ""), (RandomMultiSteps, ""), *((RandomGraphSteps, g) for g in GRAPHS)]


@dataclass(frozen=True)
class Case:
    steps: list[Step]
    graph: str  # one of GRAPHS, or empty for exact searches
    has_shortcuts: bool  # vecext.storage_shortcuts


def random_case(seed: int, number: int) -> Case:
    round_number, place = divmod(number, len(ROUND))
    chosen = random.Random(f"{seed}/{round_number}").sample(range(len(ROUND)), len(ROUND))[place]
    kind, graph = ROUND[chosen]
    return Case(kind(f"{seed}/{number}").case(), graph, has_shortcuts=(chosen + round_number) % 2 == 1)


def random_steps(seed: object, number: int) -> list[Step]:
    """A case with short vectors, for the comparison of a cluster with one node."""
    return KINDS[number % len(KINDS)](f"{seed}/{number}").case()
