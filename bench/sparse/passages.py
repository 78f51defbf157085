"""Seeded sparse vectors with the statistics of a SPLADE model's output.

The constants were fitted to 1,000,000 English passages and 4,000 queries that such a model encoded.
Each vector has a topic and takes a part of its terms from it, so a query has some good matches.
"""

from collections.abc import Iterator
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

VOCABULARY = 30_522
# The share of passages that have the term of each rank.
SHARE_BY_RANK = {1: 0.5, 10: 0.31, 100: 0.11, 1_000: 0.026, 10_000: 0.0012, VOCABULARY: 0.00002}
WEIGHT_BY_QUANTILE = {0: 0.005, 0.1: 0.07, 0.5: 0.46, 0.9: 1.46, 0.99: 2.0, 0.999: 2.4, 1: 2.78}
TOPICS, TOPIC_TERMS, TOPIC_SHARE = 10_000, 128, 0.4
CHUNK_ROWS = 1_000

Vector = tuple[NDArray[np.uint32], NDArray[np.float32]]


@dataclass(frozen=True)
class Kind:
    stream: int
    draws: float  # the mean number of terms before duplicates are dropped
    skew: float  # a higher one favours frequent terms


PASSAGES = Kind(1, 137, 0.95)  # 121 terms
SHORT_QUERIES = Kind(2, 23.6, 0.9)  # 22.5 terms, each in 5.8 % of the passages
LONG_QUERIES = Kind(3, 62, 1.14)  # 57.5 terms, each in 7.4 %


def term_table(skew: float) -> NDArray[np.uint16]:
    """Repeats each term in proportion to its chance, so that a draw is one lookup."""
    ranks = np.log(np.arange(1, VOCABULARY + 1))
    shares = np.exp(np.interp(ranks, np.log(list(SHARE_BY_RANK)), np.log(list(SHARE_BY_RANK.values()))))
    chances = (-np.log1p(-shares)) ** skew
    terms = np.random.default_rng(0).permutation(VOCABULARY).astype(np.uint16)
    return terms[np.searchsorted(np.cumsum(chances) / chances.sum(), np.linspace(0, 1, 1 << 20, endpoint=False))]


def generate(kind: Kind, rows: int, seed: int) -> Iterator[Vector]:
    """Yields ascending indices with their weights. A larger set begins with the smaller one."""
    table = term_table(kind.skew)
    topics = np.random.default_rng(seed).choice(term_table(PASSAGES.skew), TOPICS * TOPIC_TERMS)
    quantiles = np.linspace(0, 1, 1 << 16)
    weights = np.interp(quantiles, list(WEIGHT_BY_QUANTILE), list(WEIGHT_BY_QUANTILE.values())).astype(np.float32)
    random = np.random.default_rng([seed, kind.stream])
    for first in range(0, rows, CHUNK_ROWS):
        draws = np.maximum(random.gamma(8, kind.draws / 8, CHUNK_ROWS).astype(np.int64), 1)
        count = int(draws.sum())
        topic_starts = np.repeat(random.integers(TOPICS, size=CHUNK_ROWS) * TOPIC_TERMS, draws)
        of_topic = topics[topic_starts + random.integers(TOPIC_TERMS, size=count)]
        terms = np.where(random.random(count) < TOPIC_SHARE, of_topic, random.choice(table, count))

        # One sort of (row, term) orders all rows and brings duplicates together.
        row_keys = np.arange(CHUNK_ROWS + 1, dtype=np.uint32) << 16
        keys = np.sort(np.repeat(row_keys[:-1], draws) | terms)
        keys = keys[np.append(True, keys[1:] != keys[:-1])]
        indices, values = keys & 0xFFFF, random.choice(weights, len(keys))
        starts = np.searchsorted(keys, row_keys).tolist()
        for row in range(min(CHUNK_ROWS, rows - first)):
            yield indices[starts[row] : starts[row + 1]], values[starts[row] : starts[row + 1]]
