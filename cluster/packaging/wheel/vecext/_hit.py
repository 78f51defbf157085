"""A result of a search."""

from typing import Any, NamedTuple


class Hit(NamedTuple):
    """A higher `score` is better. `row` has the table's columns, without its vectors."""

    score: float
    row: dict[str, Any]
