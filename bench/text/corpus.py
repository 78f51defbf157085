"""Seeded short texts whose words follow Zipf's law, and queries that are taken from them.

The most frequent word makes up 7 % of all words, as "the" does in English. A text has 24 words on average.
"""

from collections.abc import Iterator
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

VOCABULARY = 500_000
MEAN_LENGTH = 24
STOPWORDS = 100  # the most frequent words
CHUNK_ROWS = 10_000
SYLLABLES = [consonant + vowel for consonant in "bdfghklmnprstvwz" for vowel in "aeiou"]


@dataclass(frozen=True)
class QueryKind:
    words: int
    has_stopwords: bool


QUERY_KINDS = {
    "one keyword": QueryKind(1, False),
    "three keywords": QueryKind(3, False),
    "eight words with stopwords": QueryKind(8, True),
}


def word(rank: int) -> str:
    """Frequent words are short."""
    rest, last = divmod(rank, len(SYLLABLES))
    return (word(rest - 1) if rest else "") + SYLLABLES[last]


def ranks_of_texts(rows: int, seed: int) -> Iterator[NDArray[np.int64]]:
    """A larger set begins with the smaller one."""
    shares = np.cumsum(1 / np.arange(1, VOCABULARY + 1))
    random = np.random.default_rng(seed)
    for first in range(0, rows, CHUNK_ROWS):
        lengths = np.maximum(random.gamma(4, MEAN_LENGTH / 4, CHUNK_ROWS).round().astype(np.int64), 1)
        ranks = np.searchsorted(shares, random.random(int(lengths.sum())) * shares[-1])
        yield from np.split(ranks, np.cumsum(lengths)[:-1])[: rows - first]


def texts(rows: int, seed: int) -> Iterator[str]:
    words = np.array([word(rank) for rank in range(VOCABULARY)], dtype=object)
    return (" ".join(words[ranks]) for ranks in ranks_of_texts(rows, seed))


def queries(kind: QueryKind, count: int, seed: int) -> list[str]:
    """Each has the first suitable words of one text."""
    found: list[str] = []
    for ranks in ranks_of_texts(CHUNK_ROWS, seed):
        suitable = list(dict.fromkeys(int(rank) for rank in ranks if kind.has_stopwords or rank >= STOPWORDS))
        if len(suitable) >= kind.words and len(found) < count:
            found.append(" ".join(map(word, suitable[: kind.words])))
    return found
