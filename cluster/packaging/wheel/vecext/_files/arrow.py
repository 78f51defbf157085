"""Parquet files, Arrow tables and data frames. Their columns have types already."""

from __future__ import annotations

import dataclasses
import datetime
import itertools
import math
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pyarrow
from pyarrow import types

from .._errors import InputError
from .._progress import note
from . import matrix, values
from .source import Column, Options, Rows, Source, column_names
from .survey import Survey, is_vector

_BATCH_ROWS = 512
_MAX_PEEKED_BATCHES = 64
_PANDAS_INDEX = re.compile(r"__index_level_\d+__")
_TYPES = (
    (types.is_boolean, "boolean"),
    (types.is_integer, "bigint"),
    (types.is_float64, "float8"),
    (types.is_floating, "real"),
    (types.is_decimal, "numeric"),
    (pyarrow.uuid().equals, "uuid"),
    (types.is_date, "date"),
    (lambda kind: types.is_timestamp(kind) and kind.tz, "timestamptz"),
    (types.is_timestamp, "timestamp"),
    (types.is_time, "time"),
    (types.is_duration, "interval"),
    (lambda kind: "binary" in str(kind) and not types.is_nested(kind), "bytea"),
    (types.is_nested, "jsonb"),
)


def read_parquet(path: Path, options: Options) -> Source:
    import pyarrow.parquet

    try:
        # Without these options it would hold a whole row group, which can be the whole file.
        file = pyarrow.parquet.ParquetFile(path, buffer_size=1 << 20, pre_buffer=False)
    except (OSError, pyarrow.ArrowException) as error:
        raise InputError(f"cannot read {path}: {error}") from None
    batches = file.iter_batches(_BATCH_ROWS, use_threads=False)
    return _source(str(path), file.schema_arrow, batches, file.metadata.num_rows, options)


def wrap(data: Any, options: Options) -> Source:
    name = f"the {type(data).__name__}"
    if not hasattr(data, "__arrow_c_stream__") and not hasattr(data, "to_records"):
        raise TypeError(f"load() takes a path, a data frame, an Arrow table or a NumPy matrix, not {name}")
    try:
        if hasattr(data, "to_records"):
            data, documents = _table_of(data)
            options = dataclasses.replace(options, types={**dict.fromkeys(documents, "jsonb"), **options.types})
        reader = pyarrow.RecordBatchReader.from_stream(data)
    except (ValueError, OverflowError, pyarrow.ArrowException) as error:
        raise InputError(f"cannot read {name}: {'. '.join(map(str, error.args))}") from None
    batches = (batch.slice(first, _BATCH_ROWS) for batch in reader for first in range(0, len(batch), _BATCH_ROWS))
    return _source(name, reader.schema, batches, len(data) if hasattr(data, "__len__") else None, options)


def _is_document(value: Any, *, is_inner: bool = False) -> bool:
    """A list that begins with a number is not read further, because it may be a long vector."""
    if isinstance(value, (list, tuple)) or (getattr(value, "ndim", 0) == 1 and value.dtype == object):
        first = next(iter(value), None)
        has_numbers = isinstance(first, int) or (isinstance(first, float) and not math.isnan(first))
        return not has_numbers and any(_is_document(each, is_inner=True) for each in value)
    return isinstance(value, (dict, datetime.date, datetime.time) if is_inner else dict)


def _table_of(frame: Any) -> tuple[Any, list[str]]:
    """A frame of pandas as a table, and the columns that hold JSON texts there.

    Arrow gives all objects of a column one type, which would add keys to dictionaries and cut times.
    """
    frame, documents = frame.copy(deep=False), []
    for name, column in [each for each in frame.items() if each[1].dtype == object]:
        present = column.dropna()
        times = (each for each in present if isinstance(each, datetime.date))
        if len({(isinstance(each, datetime.datetime), bool(getattr(each, "tzinfo", None))) for each in times}) > 1:
            raise ValueError(f"the column {name!r} mixes dates, times with a zone and times without one")
        if any(map(_is_document, present)):
            frame[name] = column.map(values.as_json, na_action="ignore")
            documents.append(str(name))
    is_named = any(name is not None for name in frame.index.names)  # it becomes a column even if it is a range
    return pyarrow.Table.from_pandas(frame, preserve_index=True if is_named else None), documents


def _source(name: str, schema: Any, batches: Iterator[Any], count: int | None, options: Options) -> Source:
    for field in schema:
        if getattr(field.type, "extension_name", None) == "pandas.period":  # its numbers mean nothing without pandas
            raise InputError(f"{name}: the column {field.name!r} has periods. Convert them with astype(str)")
    if (index := _named_range(schema)) and _fits_rows(name, index, count):
        schema, batches = schema.insert(0, pyarrow.field(index["name"], "int64")), _with_range(batches, index)
    places = [place for place, each in enumerate(schema.names) if not _PANDAS_INDEX.fullmatch(each)]
    names = column_names(name, (schema.names[place] for place in places))
    arrays = _arrays(name, batches, places)
    peeked = _peek(arrays) or [[_plain(pyarrow.nulls(0, schema.types[place])) for place in places]]
    columns = [_column(name, each, [batch[place] for batch in peeked], options) for place, each in enumerate(names)]

    def rows() -> Rows:
        lists = (map(_values, itertools.repeat(name), columns, batch) for batch in itertools.chain(peeked, arrays))
        return enumerate(itertools.chain.from_iterable(zip(*each) for each in lists), 1)

    return Source(name, "row", columns, count, rows)


def _named_range(schema: Any) -> dict[str, Any] | None:
    """pandas stores an index of evenly spaced integers only in the metadata."""
    indexes = (schema.pandas_metadata or {}).get("index_columns", ())
    ranges = (each for each in indexes if isinstance(each, dict) and each.get("name") is not None)
    return next(({**each, "name": str(each["name"])} for each in ranges if str(each["name"]) not in schema.names), None)


def _fits_rows(source: str, index: dict[str, Any], count: int | None) -> bool:
    """Arrow keeps that metadata when it filters or sorts the rows."""
    fits = count in (None, len(range(index["start"], index["stop"], index["step"])))
    outcome = (
        "It is wrong if the rows were sorted or filtered since"
        if fits
        else "It does not fit the rows, so it is left out"
    )
    note(
        f"{source}: the index {index['name']!r} is only a range in pandas' metadata. {outcome}. reset_index() avoids that"
    )
    return fits


def _with_range(batches: Iterator[Any], index: dict[str, Any]) -> Iterator[Any]:
    numbers = itertools.count(index["start"], index["step"])
    for batch in batches:
        yield batch.add_column(0, index["name"], pyarrow.array(itertools.islice(numbers, len(batch)), "int64"))


def _arrays(name: str, batches: Iterator[Any], places: list[int]) -> Iterator[list[Any]]:
    try:
        for batch in batches:
            yield [_plain(batch.column(place)) for place in places]
    except (OSError, pyarrow.ArrowException) as error:
        raise InputError(f"cannot read {name}: {error}") from None


def _plain(array: Any) -> Any:
    """In a form that Python's types can hold. PostgreSQL has no nanoseconds either."""
    kind = array.type
    if types.is_dictionary(kind):
        is_view = types.is_string_view(kind.value_type)  # as from Polars; take() cannot read it
        return _plain((array.dictionary.cast(pyarrow.string()) if is_view else array.dictionary).take(array.indices))
    if isinstance(kind, pyarrow.BaseExtensionType) and kind != pyarrow.uuid():
        return _plain(array.storage)
    if types.is_timestamp(kind):
        return array.cast(pyarrow.timestamp("us", kind.tz), safe=False)
    if types.is_time64(kind) or types.is_duration(kind):
        return array.cast(pyarrow.time64("us") if types.is_time64(kind) else pyarrow.duration("us"), safe=False)
    return array.cast(pyarrow.float32()) if types.is_float16(kind) else array


def _has_number_lists(array: Any) -> bool:
    kind = array.type
    is_list = types.is_list(kind) or types.is_large_list(kind) or types.is_fixed_size_list(kind)
    return bool(is_list and (types.is_floating(kind.value_type) or types.is_integer(kind.value_type)))


def _peek(arrays: Iterator[list[Any]]) -> list[list[Any]]:
    """The first batches, until each column of lists has shown a length."""
    peeked: list[list[Any]] = []
    for batch in itertools.islice(arrays, _MAX_PEEKED_BATCHES):
        peeked.append(batch)
        lists = (column for column in zip(*peeked) if _has_number_lists(column[0]))
        if all(any(array.null_count < len(array) for array in column) for column in lists):
            break
    return peeked


def _column(source: str, name: str, arrays: list[Any], options: Options) -> Column:
    kind, wanted = arrays[0].type, options.type_of(name)
    natural = next((sql for test, sql in _TYPES if test(kind)), "text")
    if _has_number_lists(arrays[0]):
        lengths = [length for array in arrays for length in _lengths(array) if length]
        length = max(set(lengths), key=lengths.count, default=getattr(kind, "list_size", 0))
        has_fractions = types.is_floating(kind.value_type)
        if wanted == "vector" or (not wanted and is_vector(name, length, has_fractions=has_fractions)):
            return Column(name, "vector", dimensions=length)
    if natural == "text" and wanted in (None, "vector"):  # a frame that was read from CSV has printed vectors
        survey = Survey(name)
        for number, cell in enumerate(arrays[0].to_pylist(), 1):
            if isinstance(cell, str):
                survey.add_cell(number, cell)
        if wanted or survey.has_vectors:
            return survey.column(source, Options(types={name: "vector"}))
    if (natural, wanted) == ("text", "jsonb"):
        return dataclasses.replace(values.column(name, "jsonb"), convert=values.json_text)
    if wanted in (None, natural) and natural not in ("text", "jsonb") and not types.is_uint64(kind):
        return Column(name, natural)
    return values.column(name, wanted or natural)


def _lengths(array: Any) -> list[int | None]:
    import pyarrow.compute

    return list(pyarrow.compute.list_value_length(array).to_pylist())


def _values(source: str, column: Column, array: Any) -> list[Any]:
    try:
        if column.type != "vector" or not _has_number_lists(array):
            return list(array.to_pylist())
    except (ValueError, OverflowError) as error:
        raise InputError(f"{source}, column {column.name!r}: {error}") from None
    lengths = _lengths(array)
    ends = [0, *itertools.accumulate(length or 0 for length in lengths)]
    vectors = matrix.packed(array.flatten().to_numpy(zero_copy_only=False), ends)  # a null element becomes NaN
    return [None if length is None else vector for length, vector in zip(lengths, vectors)]
