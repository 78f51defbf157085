"""Reads files, data frames and arrays as rows with typed columns. No reader holds more than a batch of a file."""

from __future__ import annotations

import os
from pathlib import Path

from .. import _extras
from .._errors import InputError
from . import delimited, json_lines
from .source import Options, Source

_FORMAT_OF_SUFFIX = {
    ".csv": "csv",
    ".tsv": "tsv",
    ".tab": "tsv",
    ".jsonl": "jsonl",
    ".ndjson": "jsonl",
    ".json": "jsonl",
    ".parquet": "parquet",
    ".pq": "parquet",
    ".npy": "npy",
}
FORMATS = tuple(dict.fromkeys(_FORMAT_OF_SUFFIX.values()))
_TEXT_FORMATS = ("csv", "tsv", "jsonl")


def path_of(data: object) -> Path | None:
    return Path(os.fsdecode(data)).expanduser() if isinstance(data, (str, os.PathLike)) else None


def stem_of(path: Path) -> str:
    return _without_gz(path).stem


def extras_for(data: object, options: Options) -> list[str]:
    """Also checks, without reading it, that a file exists and has a known format."""
    path = path_of(data)
    return [] if path and _format_of(path, options) in _TEXT_FORMATS else ["files"]


def open_source(data: object, options: Options) -> Source:
    """Learns the columns, for which it reads a text file once. Raises InputError."""
    _extras.require("This kind of data", *extras_for(data, options))
    path = path_of(data)
    kind = _format_of(path, options) if path else None
    if path and kind == "jsonl":
        return json_lines.read(path, options)
    if path and kind in _TEXT_FORMATS:
        return delimited.read(path, options, usual="\t" if kind == "tsv" else None)
    from . import arrow, matrix

    if path:
        return matrix.read(path, options) if kind == "npy" else arrow.read_parquet(path, options)
    return matrix.wrap(data, options) if matrix.is_array(data) else arrow.wrap(data, options)


def _without_gz(path: Path) -> Path:
    return path.with_suffix("") if path.suffix.lower() == ".gz" else path


def _format_of(path: Path, options: Options) -> str:
    if not path.is_file():
        raise InputError(f"{path} is not a regular file" if path.exists() else f"there is no file {path}")
    kind = options.format or _FORMAT_OF_SUFFIX.get(_without_gz(path).suffix.lower())
    if kind is None or kind not in FORMATS:
        found = f"format {kind!r} is unknown" if kind else f"the name of {path} does not tell its format"
        raise InputError(f"{found}. The option `format` takes {', '.join(FORMATS)}")
    return kind
