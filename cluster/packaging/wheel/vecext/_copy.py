"""Sends the rows of a source to a table, and traces PostgreSQL's complaints back to their lines."""

from __future__ import annotations

import re
import select
from collections.abc import Sequence
from typing import Any

import psycopg
from psycopg import sql
from psycopg.types.string import BytesBinaryDumper

from ._database import Session, compose, identifiers, reason_of, relation
from ._errors import InputError
from ._files import values
from ._files.source import Source, fault
from ._progress import progress

_FLUSH_ROWS = 256
_KEY_ADVICE = "The option `key` chooses another key, and its value row_id numbers the rows"


def copy(session: Session, source: Source, table: str, names: Sequence[str], *, is_binary: bool) -> int:
    """Returns the number of rows. The binary form needs a table with exactly the source's types."""
    form = sql.SQL("binary" if is_binary else "text")
    statement = compose("COPY {} ({}) FROM STDIN (FORMAT {})", relation(table), identifiers(names), form)
    session.adapters.register_dumper(None, BytesBinaryDumper)  # in C, unlike the default for bytea
    count = 0
    try:
        with progress(f"loading {table}") as show, session.cursor().copy(statement) as sink:
            if is_binary:
                sink.set_types([_WIRE_TYPES.get(column.type, column.type) for column in source.columns])
            recode = _RECODED[is_binary]
            recoded = [(place, recode[each.type]) for place, each in enumerate(source.columns) if each.type in recode]
            for count, row in enumerate(source.converted(), 1):
                for place, function in recoded:
                    row[place] = None if row[place] is None else function(row[place])
                sink.write_row(row)
                if count % _FLUSH_ROWS == 0:
                    _flush(session)
                    show(count, source.count)
    except psycopg.DatabaseError as error:
        raise _traced(error, source, table, names) or error from None
    return count


def _binary_jsonb(text: str) -> bytes:
    return b"\x01" + text.encode()  # the version of the form


# COPY passes bytes on as they are, so types that psycopg lacks travel as bytea.
_WIRE_TYPES = {"vector": "bytea", "jsonb": "bytea"}
_RECODED: dict[bool, dict[str, Any]] = {True: {"jsonb": _binary_jsonb}, False: {"vector": values.printed_vector}}


def _flush(session: Session) -> None:
    """libpq would keep all rows in memory that the server has not taken yet."""
    waiting = select.poll()
    waiting.register(session.fileno(), select.POLLIN | select.POLLOUT)
    while session.pgconn.flush():
        waiting.poll()
        session.pgconn.consume_input()


def _traced(error: psycopg.DatabaseError, source: Source, table: str, names: Sequence[str]) -> InputError | None:
    found = re.search(
        rf"^COPY {re.escape(table)}, line (\d+)(?:, column (.*))?", error.diag.context or "", re.MULTILINE
    )
    if not found:
        return None
    named = (name for name in names if found[2] and (found[2] == name or found[2].startswith(f"{name}: ")))
    column = next(named, error.diag.column_name)
    reason = reason_of(error)
    if isinstance(error, psycopg.errors.UniqueViolation):
        reason = f"{str(error.diag.message_detail).rstrip('.')}. {_KEY_ADVICE}"
    elif isinstance(error, psycopg.errors.NotNullViolation):
        reason = f"it needs a value. {_KEY_ADVICE}"
    elif str(error.diag.constraint_name).endswith("_is_not_negative"):
        reason = f"the key is negative, which Qdrant's clients do not allow. {_KEY_ADVICE}"
    return fault(source.name, source.place_of(int(found[1])), column, reason)
