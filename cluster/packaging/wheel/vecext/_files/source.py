"""What every reader takes and gives."""

from __future__ import annotations

import itertools
import unicodedata
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from .._errors import InputError
from .._progress import note

MAX_NAME_BYTES = 63
_SYSTEM_COLUMNS = ("cmax", "cmin", "ctid", "tableoid", "xmax", "xmin")

Rows = Iterator[tuple[int, Sequence[Any]]]


@dataclass(frozen=True)
class Options:
    """The arguments of Server.load() that say how to read. `types` has names of values.TYPES.

    So has `table_types`, for an append. Those were not chosen for this file, so they settle no doubt about it.
    """

    format: str | None = None
    separator: str | None = None
    encoding: str | None = None
    header_line: int | None = None
    types: Mapping[str, str] = field(default_factory=dict)
    quoting: bool | None = None
    table_types: Mapping[str, str] = field(default_factory=dict)

    def type_of(self, column: str) -> str | None:
        types = self.table_types or self.types
        name = find(column, types)
        return None if name is None else types[name]

    def is_chosen(self, column: str) -> bool:
        return find(column, self.types) is not None


@dataclass(frozen=True)
class Column:
    """`convert` takes a value that is not None. It gives what COPY sends, or raises ValueError.

    A column has none if its values are ready.
    """

    name: str
    type: str
    convert: Callable[[Any], Any] | None = None
    dimensions: int = 0

    @property
    def sql_type(self) -> str:
        return f"vector({self.dimensions})" if self.type == "vector" else self.type


@dataclass(frozen=True)
class Source:
    """`rows` gives the number of each line or row, and its raw values. Lines can be read again, and rows only once."""

    name: str
    unit: str
    columns: Sequence[Column]
    count: int | None
    rows: Callable[[], Rows]

    def converted(self) -> Iterator[list[Any]]:
        steps = [(place, column.name, column.convert) for place, column in enumerate(self.columns) if column.convert]
        for number, values in self.rows():
            row = list(values)
            for place, name, convert in steps:
                try:
                    if row[place] is not None:
                        row[place] = convert(row[place])
                except ValueError as error:
                    raise fault(self.name, f"{self.unit} {number}", name, str(error)) from None
            yield row

    def place_of(self, ordinal: int) -> str:
        """Where the row is that came as this one, counted from 1."""
        number = next(itertools.islice(self.rows(), ordinal - 1, None))[0] if self.unit == "line" else ordinal
        return f"{self.unit} {number}"


def fault(source: str, place: str, column: str | None, text: str) -> InputError:
    return InputError(f"{source}, {place}{'' if column is None else f', column {column!r}'}: {text}")


def shown(value: object) -> str:
    text = repr(value)
    return text if len(text) <= 60 else text[:57] + "..."


def find(name: str, names: Iterable[str]) -> str | None:
    """That name, or else the only one that differs just in case."""
    alike = [each for each in names if each.casefold() == name.casefold()]
    return name if name in alike else alike[0] if len(alike) == 1 else None


def column_names(source: str, given: Iterable[str]) -> list[str]:
    """Names that PostgreSQL can store as they are."""
    places: dict[str, int] = {}
    for place, raw in enumerate(given, 1):
        tidy = " ".join(unicodedata.normalize("NFC", raw).replace("\0", " ").split()) or f"column_{place}"
        name = tidy.encode(errors="replace")[:MAX_NAME_BYTES].decode(errors="ignore")
        name += "_" if name in _SYSTEM_COLUMNS else ""
        if name in places:
            raise InputError(f"{source}: the columns {places[name]} and {place} both have the name {name!r}")
        if name != tidy:
            note(f"{source}: PostgreSQL cannot name a column {tidy!r}, so it is {name!r}")
        places[name] = place
    return list(places)
