"""Writes and runs the one statement that searches a table by meaning and by words."""

from __future__ import annotations

import struct
from collections.abc import Iterable
from dataclasses import dataclass

import psycopg
from psycopg import sql

from . import _database
from ._database import Session, Table, compose, relation
from ._errors import InputError
from ._files import values
from ._files.source import shown
from ._hit import Hit
from ._layout import EMBEDDING
from ._models import Models
from ._request import require_choice

_MAX_LIMIT = 10_000
_CANDIDATES = 50  # of each kind, or the limit if that is higher
# An operator, and the score that its result gives.
_OPERATORS = {"Cosine": ("<=>", "1 - "), "Dot": ("<#>", "-"), "Euclid": ("<->", "-"), "Manhattan": ("<+>", "-")}

_BEST = """SELECT {key} AS key, {sign}({distance}) AS score
    FROM {table} WHERE {condition}
    ORDER BY {distance} LIMIT {limit}"""
_ALONE = """WITH found AS (
    {}
)"""
# Scores are fused, not ranks. By ranks, any row with one common word of a question would beat its best answer.
_FUSED = """WITH meaning AS (
    {}
), words AS (
    {}
), scaled AS (
    SELECT key, 0.7 * coalesce((score - low) / nullif(high - low, 0), 1) AS score
    FROM meaning, (SELECT min(score) AS low, max(score) AS high FROM meaning WHERE score <> 'NaN') bounds
    WHERE score <> 'NaN'
    UNION ALL
    SELECT key, 0.3 * score / nullif(max(score) OVER (), 0) FROM words
), found AS (
    SELECT key, sum(score) AS score FROM scaled GROUP BY key
)"""
_ROWS = """{}
SELECT found.score, {}
FROM found JOIN {} t ON t.{} = found.key WHERE found.score <> 'NaN'
ORDER BY found.score DESC, found.key LIMIT {}"""


@dataclass(frozen=True)
class Query:
    """Server.search() describes the fields."""

    table: str
    wanted: str | Iterable[float]
    limit: int
    by: str
    model: str | None


def parse_vector(text: str) -> list[float]:
    words = values.elements(text.strip())
    if not words or not all(map(values.NUMBER.fullmatch, words)):
        raise InputError(f"{shown(text)} is not a vector such as [1,2,3]")
    return list(map(float, words))


def statement(dsn: str, models: Models, query: Query) -> str:
    with _database.connect(dsn) as session:
        return str(_statement(session, models, query)[0].as_string(session))


def search(dsn: str, models: Models, query: Query) -> list[Hit]:
    with _database.connect(dsn) as session:
        composed, names, model = _statement(session, models, query)
        try:
            rows = session.execute(composed).fetchall()
        except psycopg.DatabaseError:
            if model:  # raises the better error if the model is the cause
                _database.dimensions_of(session, models, model)
            raise
    return [Hit(float(score), dict(zip(names, row))) for score, *row in rows]


def _statement(session: Session, models: Models, query: Query) -> tuple[sql.Composed, list[str], str | None]:
    """Also gives the names of the columns after the score, and the model that it calls."""
    _check(query)
    table = _database.existing(session, query.table)
    if not table.key:
        raise InputError(f"the table {table.name!r} has no primary key of one column")
    column = _vector_column(table) if query.by != "words" else None
    model = _model(table, column, query)
    has_meaning = column and (model or not isinstance(query.wanted, str))
    has_words = query.by != "meaning" and table.text_index and isinstance(query.wanted, str)
    if not has_meaning and not has_words:
        raise InputError(f"cannot search the table {table.name!r}: {_lack(table, column, query)}")
    if model:
        models.prepare(model)
    limit = max(query.limit, _CANDIDATES) if has_meaning and has_words else query.limit
    parts = [_by_meaning(table, str(column), model, query, limit)] if has_meaning else []
    parts += [_by_words(table, query, limit)] if has_words else []
    hidden = {*table.vectors, *(f"{each.column}_stamp" for each in table.embedded)}
    names = [name for name in table.columns if name not in hidden]
    selected = sql.SQL(", ").join(compose("t.{}", sql.Identifier(name)) for name in names)
    found = compose(_FUSED if parts[1:] else _ALONE, *parts)
    return compose(_ROWS, found, selected, relation(table.name), sql.Identifier(table.key), query.limit), names, model


def _check(query: Query) -> None:
    require_choice("by", query.by, ("both", "meaning", "words"))
    if type(query.limit) is not int or not 1 <= query.limit <= _MAX_LIMIT:
        raise InputError(f"limit must be from 1 to {_MAX_LIMIT}, not {query.limit!r}")
    if isinstance(query.wanted, str):
        try:
            if not values.text(query.wanted).strip():
                raise ValueError("it is empty")
        except ValueError as error:
            raise InputError(f"cannot search for {shown(query.wanted)}: {error}") from None


def _vector_column(table: Table) -> str | None:
    preferred = [each.column for each in table.embedded] + [name for name in table.vectors if name == EMBEDDING]
    return next(iter(preferred + table.vectors), None)


def _model(table: Table, column: str | None, query: Query) -> str | None:
    if not column or not isinstance(query.wanted, str):
        return None
    own = next((each.model for each in table.embedded if each.column == column), None)
    if own and query.model and own.lower() != query.model.lower():
        raise InputError(f"the vectors of {table.name!r} come from the model {own!r}, not from {query.model!r}")
    return own or query.model


def _lack(table: Table, column: str | None, query: Query) -> str:
    if query.by == "words":
        return "words need a text as the query" if table.text_index else "it has no text index"
    if column:
        return "its vectors came with the file. Search with a vector, or name their model in the option `model`"
    return "it has no vectors. Load it with the option `embed`"


def _by_meaning(table: Table, column: str, model: str | None, query: Query, limit: int) -> sql.Composed:
    vector = compose("vecext_embed({}, {})", model, query.wanted) if model else sql.Literal(_printed(query.wanted))
    kind = table.columns[column].type
    operator, sign = _OPERATORS[table.distances.get(column, "Cosine")]
    distance = compose("{} {} {}::{}", sql.Identifier(column), sql.SQL(operator), vector, sql.SQL(kind))
    return _best(table, sign, distance, compose("{} IS NOT NULL", sql.Identifier(column)), limit)


def _by_words(table: Table, query: Query, limit: int) -> sql.Composed:
    assert table.text_index
    index, expression = table.text_index
    operands = sql.SQL(expression), compose("to_textquery({}, {})", query.wanted, index)
    return _best(table, "-", compose("{} <#> {}", *operands), compose("{} @@ {}", *operands), limit)


def _best(table: Table, sign: str, distance: sql.Composed, condition: sql.Composed, limit: int) -> sql.Composed:
    return sql.SQL(_BEST).format(
        key=sql.Identifier(str(table.key)),
        sign=sql.SQL(sign),
        distance=distance,
        table=relation(table.name),
        condition=condition,
        limit=limit,
    )


def _printed(vector: Iterable[object]) -> str:
    try:
        return values.printed_vector(values.vector(list(vector)))
    except (TypeError, ValueError, OverflowError, struct.error):
        raise InputError(f"the query must be a text or a vector, not {shown(vector)}") from None
