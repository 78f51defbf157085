"""Vectors as rows of a matrix: fbin files, exact neighbours and recall."""

from collections.abc import Callable, Sequence
from pathlib import Path
from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray

Matrix: TypeAlias = NDArray[np.float32]
Integers: TypeAlias = NDArray[np.int64]
Ids = Sequence[Sequence[int]]

BLOCK_ROWS = 20_000


def read_matrix(path: Path) -> Matrix:
    """Maps the file, so that the kernel can give its memory to the servers."""
    rows, dimensions = np.fromfile(path, np.int32, 2).tolist()
    return np.asarray(np.memmap(path, np.float32, "c", offset=8, shape=(rows, dimensions)))


def read_truth(path: Path, k: int = 10) -> Ids:
    """Each query's k nearest rows in a .gt file of bench/data/files.h, and those that tie with the last."""
    queries, neighbours = np.fromfile(path, np.int32, 2).tolist()
    ids, bits = np.fromfile(path, np.int32, offset=8).reshape(2, queries, neighbours)
    distances = bits.view(np.float32)
    last = distances[:, [k - 1]]
    return [own[near].tolist() for own, near in zip(ids, distances <= last + 1e-6 * abs(last), strict=True)]


def write_matrix(path: Path, matrix: Matrix) -> None:
    with path.open("wb") as file:
        np.array(matrix.shape, np.int32).tofile(file)
        matrix.tofile(file)


def normalized(matrix: Matrix) -> Matrix:
    return np.asarray(matrix / np.sqrt(np.einsum("ij,ij->i", matrix, matrix))[:, None], np.float32)


def exact_neighbours(
    base: Matrix, queries: Matrix, k: int, one_in: int = 1, prepare: Callable[[Matrix], Matrix] = np.ascontiguousarray
) -> Ids:
    """The k nearest by Euclidean distance, in no order, among the rows whose id is a multiple of `one_in`."""
    rows = base[::one_in]
    ids, scores = np.zeros((len(queries), k), np.int64), np.full((len(queries), k), np.inf, np.float32)
    for first in range(0, len(rows), BLOCK_ROWS):
        block = prepare(rows[first : first + BLOCK_ROWS])
        for query, own in enumerate((block * block).sum(axis=1) - 2 * queries @ block.T):
            nearer = np.flatnonzero(own < scores[query].max())
            if len(nearer):
                merged = np.concatenate((scores[query], own[nearer]))
                best = np.argpartition(merged, k)[:k]
                ids[query], scores[query] = np.concatenate((ids[query], first + nearer))[best], merged[best]
    return [(own * one_in).tolist() for own in ids]


def exact_among(base: Matrix, queries: Matrix, ids: Integers, k: int = 10) -> Ids:
    return [ids[list(own)].tolist() for own in exact_neighbours(base[ids], queries, min(k, len(ids)))]


def recall(found: Ids, truth: Ids, k: int | None = None) -> float:
    """Give k if the truth has further rows that tie with the k-th."""
    return sum(len(set(a) & set(b)) for a, b in zip(found, truth, strict=True)) / sum(len(own[:k]) for own in truth)
