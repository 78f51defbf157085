"""The chunks of an application's documents, made around given vectors.

A document's chunks are alike. Topics follow the vectors, and tenants, times and words follow the topics in part.
"""

import hashlib
from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray

from bench.dense.matrices import BLOCK_ROWS, Integers, Matrix, normalized

Scores: TypeAlias = NDArray[np.float64]

QUESTIONS, TOPICS, SUBTOPICS, TENANTS, WORDS, DAYS = 200, 40, 600, 200, 5000, 1000
CHUNKS_PER_DOCUMENT = 10


def synthetic_vectors(rows: int) -> tuple[Matrix, Matrix]:
    """Rows and questions of 384 dimensions, from overlapping clusters in 64."""
    rng, count = np.random.default_rng(0), QUESTIONS + rows
    latent = rng.normal(size=(300, 64))[rng.integers(300, size=count)] + 1.2 * rng.normal(size=(count, 64))
    axes = rng.normal(size=(64, 384)) / np.sqrt(np.arange(1, 65))[:, None]
    vectors = latent.astype(np.float32) @ axes.astype(np.float32)
    return vectors[QUESTIONS:], vectors[:QUESTIONS]


def cluster(rng: np.random.Generator, vectors: Matrix, count: int) -> Integers:
    """Each vector's nearest among `count` random ones."""
    centres = vectors[rng.choice(len(vectors), count, replace=False)].T
    blocks = (vectors[first : first + BLOCK_ROWS] for first in range(0, len(vectors), BLOCK_ROWS))
    return np.concatenate([(block @ centres).argmax(1) for block in blocks])


class Corpus:
    """A chunk's id is its place in the arrays. Chunks and documents are numbered from the oldest."""

    def __init__(self, base: Matrix, questions: Matrix) -> None:
        rng, base = np.random.default_rng(0), normalized(base)
        subtopics, topics = cluster(rng, base, SUBTOPICS), cluster(rng, base, TOPICS)
        cuts = np.flatnonzero(rng.random(len(base) - 1) < 1 / CHUNKS_PER_DOCUMENT) + 1
        parts = np.split(np.lexsort((subtopics, topics)), cuts)
        parts.sort(key=lambda part: topics[part[0]] / TOPICS + 2 * rng.random())
        topics = topics[[part[0] for part in parts]]
        skewed_tenants = (TENANTS ** rng.random(len(parts)) ** 1.5).astype(int) - 1
        tenants = np.where(rng.random(len(parts)) < 0.3, 3 + topics, skewed_tenants)

        self.rows = len(base)
        self.vectors, self.questions = base[np.concatenate(parts)], normalized(questions[:QUESTIONS])
        self.similarities = self.questions @ self.vectors.T
        self.documents = np.repeat(np.arange(len(parts)), [len(part) for part in parts])
        self.topics, self.tenants = topics[self.documents], tenants[self.documents]

        self.lengths = rng.integers(10, 130, self.rows)  # long texts push even 384 dimensions into TOAST
        self.ends = self.lengths.cumsum()
        self.tokens = (WORDS ** rng.random(self.ends[-1])).astype(np.int16)
        self.tokens[::4] = 200 + 100 * np.repeat(self.topics, self.lengths)[::4] + self.tokens[::4] % 100

    def words(self, chunk: int) -> list[str]:
        end = self.ends[chunk]
        return [f"w{token}" for token in self.tokens[end - self.lengths[chunk] : end].tolist()]

    def occurrences(self, word: str) -> Integers:
        """How often each chunk has the word."""
        places = np.flatnonzero(self.tokens == int(word.removeprefix("w")))
        return np.bincount(self.ends.searchsorted(places, "right"), minlength=self.rows)

    def nearest(self, question: int, count: int) -> Integers:
        own = self.similarities[question]
        chunks = np.argpartition(own, -count)[-count:]
        return np.asarray(chunks[np.argsort(-own[chunks])])

    def ages(self, chunks: Integers) -> Scores:
        """In days, as in schema.sql."""
        return np.asarray(DAYS * (1 - self.documents[chunks] / self.documents[-1]))

    def digest(self) -> str:
        parts = self.vectors[:, 0], self.questions, self.tenants, self.tokens
        return hashlib.sha256(b"".join(part.tobytes() for part in parts)).hexdigest()
