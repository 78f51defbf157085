"""A NumPy matrix or its .npy file: each row is a vector in the column `embedding`."""

from __future__ import annotations

import struct
from collections.abc import Callable
from pathlib import Path
from typing import Any

import numpy

from .._errors import InputError
from .source import Column, Options, Rows, Source

_BATCH_ELEMENTS = 1 << 19


def is_array(data: object) -> bool:
    return isinstance(data, numpy.ndarray)


def read(path: Path, options: Options) -> Source:
    def mapped() -> Any:
        try:
            return numpy.lib.format.open_memmap(path, mode="r")  # unlike load(), it never unpickles
        except (OSError, ValueError, EOFError) as error:
            raise InputError(f"{path} is not a .npy file of numbers: {error}") from None

    return _source(str(path), mapped, options)


def wrap(array: Any, options: Options) -> Source:
    return _source("the array", lambda: array, options)


def packed(elements: Any, ends: list[int]) -> list[bytes]:
    """The vectors that lie between these positions, as values.vector() gives them."""
    with numpy.errstate(over="ignore"):  # PostgreSQL refuses the infinity, and names its row
        data = elements.astype(">f4").tobytes()
    return [
        struct.pack(">HH", min(end - start, 0xFFFF), 0) + data[4 * start : 4 * end]
        for start, end in zip(ends, ends[1:])  # noqa: RUF007 - Python 3.9 has no pairwise()
    ]


def _source(name: str, matrix: Callable[[], Any], options: Options) -> Source:
    """Each batch maps a file anew, because the pages of one mapping would pile up in this process."""
    shape, dtype = matrix().shape, matrix().dtype
    if len(shape) != 2 or not shape[1] or dtype.kind not in "fiu":
        raise InputError(f"{name} has the shape {shape} and the type {dtype}. It needs rows of real numbers")
    if (wanted := options.type_of("embedding")) not in (None, "vector"):
        raise InputError(f"{name} has vectors, which do not fit the type {wanted}")
    count, dimensions = shape
    step = max(_BATCH_ELEMENTS // dimensions, 1)

    def rows() -> Rows:
        for first in range(0, count, step):
            elements = numpy.asarray(matrix()[first : first + step]).reshape(-1)
            vectors = packed(elements, list(range(0, len(elements) + 1, dimensions)))
            yield from enumerate(zip(vectors), first + 1)

    return Source(name, "row", [Column("embedding", "vector", dimensions=dimensions)], count, rows)
