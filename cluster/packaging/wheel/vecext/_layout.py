"""Decides a new table's key, vectors and indexed texts from the columns of its source."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ._errors import InputError
from ._files.source import Source, find
from ._files.survey import has_vector_name
from ._files.values import MAX_DIMENSIONS
from ._progress import note
from ._request import Request

EMBEDDING = "embedding"
ROW_ID = "row_id"
_MAX_FIELDS = 32  # of a text index


@dataclass(frozen=True)
class Layout:
    """`key` is the primary key. If the source lacks it, it numbers the rows, and `unique` may be a key of the source."""

    key: str
    is_numbered: bool
    unique: str | None
    embed: Sequence[str]
    words: Sequence[str]
    vectors: Sequence[str]


def layout_of(source: Source, request: Request) -> Layout:
    types = {column.name: column.type for column in source.columns}
    for column in source.columns:
        if column.type == "vector" and not 0 < column.dimensions <= MAX_DIMENSIONS:
            found = f"has {column.dimensions} dimensions, but a vector needs 1 to {MAX_DIMENSIONS}"
            raise InputError(f"{source.name}: the column {column.name!r} {found}")
        if column.type == "vector" and not has_vector_name(column.name) and not request.options.is_chosen(column.name):
            note(
                f"{source.name}: the column {column.name!r} becomes a vector, which keeps 7 digits of each number. "
                "To keep all, make it jsonb in the option `types`"
            )
    embed = _texts(source, request.embed)
    if embed and (taken := types.keys() & {EMBEDDING, f"{EMBEDDING}_stamp"}):
        raise InputError(
            f"{source.name} has a column {min(taken)!r}, which the option `embed` needs. "
            "Rename it, or leave out `embed` and search its vectors with the option `model`"
        )
    default = embed or [name for name, kind in types.items() if kind == "text"]
    words = default[:_MAX_FIELDS] if request.words is None else _texts(source, request.words)
    vectors = [name for name, kind in types.items() if kind == "vector"] + [EMBEDDING] * bool(embed)
    chosen = _chosen_key(source, request.key)
    # Qdrant's clients need an integer or a UUID.
    if chosen and types[chosen] in ("bigint", "uuid"):
        return Layout(chosen, False, None, embed, words, vectors)
    key = ROW_ID if request.key == ROW_ID or find("id", types) else "id"
    while key in types:
        key += "_"
    if chosen:
        note(f"{source.name}: {chosen!r} has the type {types[chosen]}, so the new column {key!r} is the primary key")
    return Layout(key, True, chosen if request.key else None, embed, words, vectors)


def column_of(source: Source, name: str) -> str:
    names = [column.name for column in source.columns]
    if (found := find(name, names)) is None:
        raise InputError(f"{source.name} has no column {name!r}. It has {', '.join(map(repr, names))}")
    return found


def _chosen_key(source: Source, key: str | None) -> str | None:
    if key in (None, ROW_ID):
        return find(key or "id", [column.name for column in source.columns])
    return column_of(source, str(key))


def _texts(source: Source, names: Sequence[str]) -> list[str]:
    found = list(dict.fromkeys(column_of(source, name) for name in names))
    for column in source.columns:
        if column.name in found and column.type != "text":
            raise InputError(f"{source.name}: the column {column.name!r} has the type {column.type}, not text")
    return found
