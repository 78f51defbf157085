"""The random vectors of one life, in the order in which they arrive."""

import functools
import os
from collections.abc import Callable
from dataclasses import dataclass

import numpy as np
from choices import Choices

Random = np.random.Generator
Shape = Callable[[Random, int, int], np.ndarray]


@dataclass(frozen=True)
class Vectors:
    """The first element of each vector is zero, so a query can point where the rows do not differ."""

    values: np.ndarray
    is_outlier: np.ndarray
    is_query: np.ndarray  # these never become rows


def nested_clusters(random: Random, count: int, dims: int) -> np.ndarray:
    """Topics have documents, and documents have chunks."""
    place = np.arange(count)
    levels = [(600, 1), (50, 0.6), (1, 0.3)]
    return sum(spread * random.normal(size=(count // size + 1, dims))[place // size] for size, spread in levels)


def mixtures(random: Random, count: int, dims: int) -> np.ndarray:
    """Each vector is the sum of three words and of a part that all share."""
    words = random.normal(size=(270, dims))
    chosen = random.integers(len(words), size=(count, 3))
    return words[chosen[np.argsort(chosen[:, 0], kind="stable")]].sum(axis=1) + 1.7


def clusters(random: Random, count: int, dims: int) -> np.ndarray:
    """Forty Gaussian clusters of one size."""
    centres = random.normal(size=(40, dims))[np.arange(count) * 40 // count]
    return centres + random.choice([0.25, 0.6]) * random.normal(size=(count, dims))


def noise(random: Random, count: int, _dims: int) -> np.ndarray:
    """More rows or dimensions would need more than the default effort, which a small index does not raise."""
    return random.normal(size=(min(count, 2000), 96))


@functools.cache
def read_embeddings() -> np.ndarray:
    path = os.environ["LIVES_EMBEDDINGS"]
    return np.fromfile(path, np.float32, offset=8).reshape(np.fromfile(path, np.int32, 2))


def embeddings(random: Random, count: int, _dims: int) -> np.ndarray:
    values = random.permutation(read_embeddings())[:count]
    topics = (values @ values[:40].T).argmax(axis=1)
    return values[np.argsort(topics, kind="stable")]


def in_order_of_arrival(choices: Choices, random: Random, values: np.ndarray) -> np.ndarray:
    place = np.arange(len(values))
    keys = {"shuffled": random.permutation(place), "by topic": place, "four topics in turns": place % (len(place) // 4)}
    return values[np.argsort(keys[choices.pick("order", list(keys))], kind="stable")]


def random_vectors(choices: Choices, random: Random, shapes: list[Shape], counts: list[int]) -> Vectors:
    named = {shape.__name__: shape for shape in shapes}
    shape = named[choices.pick("shape", list(named))]
    count = choices.pick("most rows", counts)
    values = in_order_of_arrival(choices, random, shape(random, count, choices.pick("dimensions, if free", [96, 256])))
    count, dims = values.shape
    spread = values.std(axis=0).mean()

    def some(name: str, shares: list[float]) -> np.ndarray:
        return random.random(count) < choices.pick(name, [0, *shares], plain=0.3)

    drift = choices.pick("drift", [0, 1], plain=0.3) * spread * random.normal(size=dims)
    values += np.outer(np.linspace(0, 1, count), drift)
    is_outlier = some("outliers", [0.016])
    values[is_outlier] = spread * random.normal(size=(is_outlier.sum(), dims))
    values *= random.lognormal(0, choices.pick("unequal lengths", [0, 0.2], plain=0.3), (count, 1))
    is_copy, is_zero = some("copies", [0.02, 0.2]), some("zeros", [0.005, 0.1])
    originals = random.choice(count, choices.pick("originals", [2, 100]))
    values[is_copy] = values[random.choice(originals, is_copy.sum())]
    values[is_zero] = 0
    values[:, 0] = 0
    is_query = (random.random(count) < 0.05) & values.any(axis=1) & ~is_outlier
    return Vectors(values.astype(np.float32), is_outlier, is_query)


def by_another_model(random: Random, values: np.ndarray) -> np.ndarray:
    """The same neighbours on other axes, with another length and another direction that all share."""
    is_zero, dims = ~values.any(axis=1), values.shape[1]
    centred = (values - values[~is_zero].mean(axis=0))[:, [0, *1 + random.permutation(dims - 1)]]
    centred /= np.median(np.linalg.norm(centred, axis=1))
    shared = random.choice([0, 1, 1.7]) * random.normal(size=dims) / np.sqrt(dims)
    changed = (centred + shared) * random.choice([1, 1, 20])
    changed[is_zero], changed[:, 0] = 0, 0
    return changed.astype(np.float32)
