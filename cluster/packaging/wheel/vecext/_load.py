"""Turns a source into a table. One transaction makes or changes the table, and _finish.py does the rest."""

from __future__ import annotations

import dataclasses
import http.client
import json
import time
from urllib.parse import quote, urlsplit

from psycopg import sql

from . import _database, _files, _finish, _layout, _minilm
from ._copy import copy
from ._database import Session, Table, compose, identifiers, oid_of, relation, run
from ._errors import InputError, ModelError
from ._files import values
from ._files.source import Source, find
from ._layout import EMBEDDING, Layout
from ._models import Models
from ._progress import note
from ._request import DISTANCES, Request

_COLLECTION_SECONDS, _POLL_SECONDS = 30, 0.05
# How a value is read for a column that exists. Other types get the text, which PostgreSQL then parses.
_READ_AS = {
    **dict.fromkeys(("bigint", "integer", "smallint"), "bigint"),
    **dict.fromkeys(("double precision", "real"), "float8"),
    **dict.fromkeys(("vector", "halfvec"), "vector"),
    **dict.fromkeys(("jsonb", "json"), "jsonb"),
    "timestamp without time zone": "timestamp",
    "timestamp with time zone": "timestamptz",
    **{name: name for name in ("numeric", "boolean", "date", "uuid")},
}
_EXACT_TYPES = {*_READ_AS, "text"} - {"integer", "smallint", "real", "halfvec", "json"}
_READ_AS_THEY_COME = ("bytea", "interval", "time without time zone")


def load(dsn: str, models: Models, request: Request) -> int:
    with _database.connect(dsn) as session:
        _database.take_turn(session, request.table)
        table = _database.describe(session, request.table)
        if table and request.if_exists == "fail":
            raise InputError(
                f"the table {request.table!r} exists. Pass --append or --replace, "
                'or in Python if_exists="append" or "replace"'
            )
        if table and request.if_exists == "append":
            count = _append(session, table, request)
        else:
            count = _create(session, models, table, request)
    advice = f"All rows are in the table. `vecext finish` or db.finish({request.table!r}) does the rest"
    try:
        _finish.finish(dsn, models, request.table)
    except ModelError as error:
        raise ModelError(f"{error}. {advice}") from error
    except KeyboardInterrupt:
        note(advice)
        raise
    return count


def await_collection(dsn: str, url: str, api_key: str | None, table: str) -> None:
    """vecextd looks for new attachments once a second, and the caller may want to use a client at once."""
    with _database.connect(dsn) as session:
        if not run(session, "SELECT 1 FROM qdrant_admin.attached_tables WHERE collection = {}", table):
            return
    deadline = time.monotonic() + _COLLECTION_SECONDS
    while url.startswith("http://") and time.monotonic() < deadline:
        connection = http.client.HTTPConnection(urlsplit(url).netloc, timeout=_COLLECTION_SECONDS)
        try:
            connection.request("GET", f"/collections/{quote(table)}", headers={"api-key": api_key} if api_key else {})
            if connection.getresponse().status != http.HTTPStatus.NOT_FOUND:
                return
        finally:
            connection.close()
        time.sleep(_POLL_SECONDS)


def _create(session: Session, models: Models, former: Table | None, request: Request) -> int:
    source = _files.open_source(request.data, request.options)
    for name in request.options.types:
        _layout.column_of(source, name)
    layout = _layout.layout_of(source, request)
    model = request.model or _minilm.NAME
    dimensions = _database.dimensions_of(session, models, model) if layout.embed else 0
    table = request.table
    with session.transaction():
        if former:
            _release(session, table)
            run(session, "DROP TABLE {}", relation(table))
        _create_table(session, source, layout, table, dimensions)
        _release(session, table)  # what a DROP TABLE by hand has left under this name
        # A bad language or a taken name must not wait for the end of a long file.
        with session.transaction(force_rollback=True):
            _complete(session, layout, request, model)
        count = copy(session, source, table, [column.name for column in source.columns], is_binary=True)
        if former and not count:
            raise InputError(f"{source.name} has no rows, so it does not replace the table {table!r}")
        with _finish.index_progress(session, table):
            _complete(session, layout, request, model)
    if not layout.vectors:
        note(f"{table!r} has no vectors, so only its words can be searched. The option `embed` adds them")
    return count


def _release(session: Session, table: str) -> None:
    embedded = "SELECT relation, column_name FROM qdrant_admin.embedded_columns WHERE {}"
    for names in run(session, embedded, _database.is_row_of(table)):
        run(session, "CALL qdrant_admin.stop_embedding({}, {})", *names)
    attached = "SELECT qdrant_admin.detach_table(collection) FROM qdrant_admin.attached_tables WHERE {}"
    run(session, attached, _database.is_row_of(table))


def _create_table(session: Session, source: Source, layout: Layout, table: str, dimensions: int) -> None:
    """Its constraints exist before the rows, so that an error can name a line."""
    key = sql.Identifier(layout.key)
    parts = [compose("{} {}", sql.Identifier(each.name), sql.SQL(each.sql_type)) for each in source.columns]
    if layout.is_numbered:
        parts.insert(0, compose("{} bigint GENERATED BY DEFAULT AS IDENTITY", key))
    elif any((column.name, column.type) == (layout.key, "bigint") for column in source.columns):
        parts.append(compose("CONSTRAINT key_is_not_negative CHECK ({} >= 0)", key))
    if layout.embed:
        parts.append(compose("{} vector({})", sql.Identifier(EMBEDDING), dimensions))
    run(session, "CREATE TABLE {} ({}, PRIMARY KEY ({}))", relation(table), sql.SQL(", ").join(parts), key)
    if layout.unique:
        unique = sql.Identifier(layout.unique)
        run(session, "ALTER TABLE {} ALTER {} SET NOT NULL, ADD UNIQUE ({})", relation(table), unique, unique)


def _complete(session: Session, layout: Layout, request: Request, model: str) -> None:
    table = request.table
    if layout.words:
        words, weights = identifiers(layout.words), json.dumps([1] * len(layout.words))
        fields = compose("(ARRAY[{}]) text_array_bm25_ops (weights = {})", words, weights)
        index = "CREATE INDEX ON {} USING inverted ({}) WITH (language = {})"
        run(session, index, relation(table), fields if layout.words[1:] else words, request.language or "english")
    if layout.embed:
        call = "CALL qdrant_admin.embed_column({}, {}, model => {}, source => {}::name[])"
        run(session, call, oid_of(table), EMBEDDING, model, list(layout.embed))
    if layout.vectors:
        distances = json.dumps(dict.fromkeys(layout.vectors, DISTANCES[request.distance or "cosine"].of_qdrant))
        run(session, "GRANT SELECT, INSERT, UPDATE, DELETE ON {} TO qdrant_api", relation(table))
        run(session, "SELECT qdrant_admin.attach_table({}, distances => {})", oid_of(table), distances)


def _append(session: Session, table: Table, request: Request) -> int:
    _require_same_embedding(table, request)
    types = {
        name: _READ_AS.get(column.type, "text")
        for name, column in table.columns.items()
        if column.type not in _READ_AS_THEY_COME
    }
    for given, kind in request.options.types.items():
        if (name := find(given, types)) and types[name] != kind:
            raise InputError(
                f"the column {name!r} has type {table.columns[name].type}, and an append cannot make it {kind}"
            )
    source = _files.open_source(request.data, dataclasses.replace(request.options, table_types=types))
    for name in request.options.types:
        _layout.column_of(source, name)
    columns = [each if request.options.is_chosen(each.name) else values.unchanging(each) for each in source.columns]
    source = dataclasses.replace(source, columns=columns)
    names = []
    for column in source.columns:
        if (name := find(column.name, table.columns)) is None:
            raise InputError(f"{source.name} has the column {column.name!r}, which the table {table.name!r} lacks")
        names.append(name)
    is_binary = all(table.columns[name].type in _EXACT_TYPES for name in names)
    with session.transaction():
        _advance_numbering(session, table)  # a client may have written ids of its own
        count = copy(session, source, table.name, names, is_binary=is_binary)
        _advance_numbering(session, table)
    return count


def _advance_numbering(session: Session, table: Table) -> None:
    if not table.key or _READ_AS.get(table.columns[table.key].type) != "bigint":
        return
    target = relation(table.name)
    find_sequence = "SELECT s FROM pg_get_serial_sequence({}, {}) s WHERE s IS NOT NULL"
    advance = "SELECT setval({}, highest) FROM {} s, (SELECT max({}) FROM {}) t (highest) WHERE highest >= s.last_value"
    for (sequence,) in run(session, find_sequence, target.as_string(), table.key):
        run(session, advance, sequence, sql.SQL(sequence), sql.Identifier(table.key), target)


def _require_same_embedding(table: Table, request: Request) -> None:
    """So that the first command with --append works for every further file."""
    asked = [find(name, table.columns) for name in request.embed]
    models = [each.model.lower() for each in table.embedded if each.source == asked]
    if asked and (not models or (request.model and request.model.lower() not in models)):
        present = " and ".join(f"{each.source} with {each.model!r}" for each in table.embedded) or "nothing"
        raise InputError(f"the table {table.name!r} embeds {present}, and an append cannot change that")
