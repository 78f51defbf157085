"""Vectors as rows of a matrix: fbin files, exact neighbours and recall."""

from collections.abc import Sequence
from pathlib import Path
from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray

Matrix: TypeAlias = NDArray[np.float32]
Ids = Sequence[Sequence[int]]


def read_matrix(path: Path) -> Matrix:
    rows, dimensions = np.fromfile(path, np.int32, 2)
    return np.fromfile(path, np.float32, offset=8).reshape(rows, dimensions)


def write_matrix(path: Path, matrix: Matrix) -> None:
    path.write_bytes(np.array(matrix.shape, np.int32).tobytes() + matrix.tobytes())


def normalized(matrix: Matrix) -> Matrix:
    return (matrix / np.linalg.norm(matrix, axis=1, keepdims=True)).astype(np.float32)


def exact_neighbours(base: Matrix, queries: Matrix, k: int, one_in: int = 1) -> Ids:
    """The k nearest by Euclidean distance, in no order, among the rows whose id is a multiple of `one_in`."""
    rows = base[::one_in]
    lengths = (rows * rows).sum(axis=1)
    found: list[list[int]] = []
    for first in range(0, len(queries), 100):
        scores = lengths - 2 * queries[first : first + 100] @ rows.T
        found += (np.argpartition(scores, k, axis=1)[:, :k] * one_in).tolist()
    return found


def recall(found: Ids, truth: Ids) -> float:
    return sum(len(set(a) & set(b)) for a, b in zip(found, truth, strict=True)) / sum(map(len, truth))
