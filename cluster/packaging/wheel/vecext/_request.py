"""The arguments of a load, checked as far as that needs neither the data nor a server."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from . import _extras, _files
from ._errors import InputError
from ._files.source import MAX_NAME_BYTES, Options
from ._files.values import TYPES


class Distance(NamedTuple):
    of_qdrant: str
    operator_class: str


DISTANCES = {
    "cosine": Distance("Cosine", "cosine_ops"),
    "euclid": Distance("Euclid", "l2_ops"),
    "dot": Distance("Dot", "ip_ops"),
}
_NO_TABLE_NAME = re.compile(r'[<>:"/\\|?*\x00-\x1f\ud800-\udfff]')  # a collection cannot have these


@dataclass(frozen=True)
class Request:
    """Server.load() describes the fields."""

    data: object
    options: Options
    table: str
    embed: Sequence[str]
    model: str | None
    words: Sequence[str] | None
    language: str | None
    key: str | None
    distance: str | None
    if_exists: str

    @staticmethod
    def of(
        data: object,
        options: Options,
        table: str | None,
        embed: str | Sequence[str] | None,
        model: str | None,
        words: str | Sequence[str] | None,
        language: str | None,
        key: str | None,
        distance: str | None,
        if_exists: str,
    ) -> Request:
        needs_default = embed and not model and if_exists != "append"
        _extras.require("This load", "sql", *_files.extras_for(data, options), *["model"] * bool(needs_default))
        require_choice("if_exists", if_exists, ("fail", "append", "replace"))
        require_choice("distance", distance or "cosine", list(DISTANCES))
        for column, kind in options.types.items():
            require_choice(f"the type of {column!r}", kind, list(TYPES))
        if model and not embed:
            raise InputError(f"the model {model!r} has nothing to embed. Name a column in the option `embed`")
        name = _table_name(data, table)
        return Request(data, options, name, _list(embed) or (), model, _list(words), language, key, distance, if_exists)


def require_choice(what: str, value: object, choices: Sequence[str]) -> None:
    if value not in choices:
        raise InputError(f"{what} must be one of {', '.join(choices)}, not {value!r}")


def _list(names: str | Sequence[str] | None) -> list[str] | None:
    return None if names is None else [names] if isinstance(names, str) else list(names)


def _table_name(data: object, table: str | None) -> str:
    if table is None:
        if not (path := _files.path_of(data)):
            raise InputError("data without a file name needs the option `table`")
        table = _files.stem_of(path)
    if _NO_TABLE_NAME.search(table) or not 0 < len(table.encode()) <= MAX_NAME_BYTES:
        raise InputError(
            f"{table!r} cannot name a table. The option `table` takes 1 to {MAX_NAME_BYTES} bytes, "
            'without any of < > : " / \\ | ? *'
        )
    return table
