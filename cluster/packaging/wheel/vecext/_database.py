"""Sessions, and what the catalog says about a table of the schema public.

Statements here have no parameters: psycopg would take a percent sign in a column's name for one.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, NamedTuple

import psycopg
from psycopg import sql

from ._errors import InputError, ModelError
from ._models import Models
from ._storage import StartError

if TYPE_CHECKING:
    from typing import TypeAlias

Session: TypeAlias = psycopg.Connection[Any]


class TableColumn(NamedTuple):
    name: str
    type: str
    dimensions: int


class Embedded(NamedTuple):
    column: str
    model: str
    source: list[str]


@dataclass(frozen=True)
class Table:
    """`distances` has Qdrant's name for each vector column that is attached or indexed."""

    name: str
    columns: dict[str, TableColumn]
    key: str | None
    embedded: list[Embedded]
    distances: dict[str, str]
    indexed_vectors: list[str]
    text_index: tuple[str, str] | None  # its name and its expression, as SQL

    @property
    def vectors(self) -> list[str]:
        return [name for name, column in self.columns.items() if column.type in ("vector", "halfvec")]


@contextlib.contextmanager
def connect(dsn: str) -> Iterator[Session]:
    """A session outside a transaction. The caller's PG* variables cannot redirect it."""
    fixed = {"hostaddr": "", "client_encoding": "UTF8", "options": "-c search_path=public", "sslmode": "disable"}
    try:
        with psycopg.connect(psycopg.conninfo.make_conninfo(dsn, **fixed), autocommit=True) as session:
            yield session
    except psycopg.Error as error:
        raise (InputError if error.sqlstate else StartError)(reason_of(error)) from error


def reason_of(error: psycopg.Error) -> str:
    parts = (error.diag.message_primary or str(error), error.diag.message_detail, error.diag.message_hint)
    return ". ".join(part.rstrip(".") for part in parts if part)


def compose(statement: str, *parts: object) -> sql.Composed:
    """Each {} takes a part. Any that is not SQL already becomes a literal."""
    return sql.SQL(statement).format(*parts)


def run(session: Session, statement: str, *parts: object) -> list[Any]:
    cursor = session.execute(compose(statement, *parts))
    return cursor.fetchall() if cursor.description else []


def identifiers(names: Iterable[str]) -> sql.Composed:
    return sql.SQL(", ").join(map(sql.Identifier, names))


def relation(table: str) -> sql.Identifier:
    return sql.Identifier("public", table)


def oid_of(table: str) -> sql.Composed:
    return compose("to_regclass({})", relation(table).as_string())


def is_row_of(table: str) -> sql.Composed:
    """A condition for the views of qdrant_admin."""
    return compose("to_regclass(relation) = {}", oid_of(table))


def dimensions_of(session: Session, models: Models, model: str) -> int:
    models.prepare(model)
    try:
        return int(run(session, "SELECT vector_dims(vecext_embed({}, 'a probe'))", model)[0][0])
    except psycopg.DatabaseError as error:
        raise model_fault(model, error) from error


def model_fault(model: str, error: psycopg.Error) -> ModelError:
    advice = "If it is a Python function, a running process must have passed it in start(models=...)"
    return ModelError(f"the model {model!r} gives no vector: {reason_of(error)}. {advice}")


def take_turn(session: Session, table: str) -> None:
    """Waits for others who load or index a table of that name. The turn ends with the session."""
    run(session, "SELECT pg_advisory_lock(hashtextextended('vecext load ' || {}, 0))", table)


def existing(session: Session, name: str) -> Table:
    if table := describe(session, name):
        return table
    tables = run(session, "SELECT tablename FROM pg_tables WHERE schemaname = 'public' ORDER BY 1 LIMIT 20")
    others = f". There are {', '.join(repr(each) for (each,) in tables)}" if tables else ""
    raise InputError(f"there is no table {name!r}{others}")


def describe(session: Session, name: str) -> Table | None:
    oid = oid_of(name)
    columns = run(
        session,
        """SELECT attname, format_type(atttypid, NULL), atttypmod FROM pg_attribute
        WHERE attrelid = {} AND attnum > 0 AND NOT attisdropped ORDER BY attnum""",
        oid,
    )
    if not columns:
        return None
    indexes = run(
        session,
        """SELECT indisprimary AND indnkeyatts = 1, amname, opcname, attname,
            indexrelid::regclass::text, pg_get_indexdef(indexrelid, 1, true)
        FROM pg_index JOIN pg_opclass c ON c.oid = indclass[0] JOIN pg_am a ON a.oid = opcmethod
            LEFT JOIN pg_attribute ON (attrelid, attnum) = (indrelid, indkey[0])
        WHERE indrelid = {} AND indisvalid AND indpred IS NULL ORDER BY indexrelid""",
        oid,
    )
    embedded = "SELECT column_name, model, source::text[] FROM qdrant_admin.embedded_columns WHERE {} ORDER BY 1"
    attached = "SELECT distances FROM qdrant_storage.attachments WHERE (schema_name, table_name) = ('public', {})"
    distances = {column: kind for (each,) in run(session, attached, name) for column, kind in each.items()}
    classes = {"cosine_ops": "Cosine", "l2_ops": "Euclid", "ip_ops": "Dot", "l1_ops": "Manhattan"}
    indexed = {
        column: classes.get(operators.partition("_")[2], "Cosine")
        for _, method, operators, column, *_ in indexes
        if method in ("hnsw", "ivfflat") and column
    }
    return Table(
        name,
        {row[0]: TableColumn(*row) for row in columns},
        next((row[3] for row in indexes if row[0]), None),
        [Embedded(*row) for row in run(session, embedded, is_row_of(name))],
        {**distances, **indexed},
        list(indexed),
        next(((row[4], row[5]) for row in indexes if row[1] == "inverted" and "bm25" in row[2]), None),
    )
