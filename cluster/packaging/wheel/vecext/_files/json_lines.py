"""JSON Lines: each line is an object, and each key of any line is a column."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from .._errors import InputError
from .._progress import progress
from . import values
from .source import Options, Rows, Source, column_names, fault, shown
from .survey import Survey
from .text_file import TextFile

_MAX_COLUMNS = 1600  # of a table in PostgreSQL


def read(path: Path, options: Options) -> Source:
    file = TextFile(path, options.encoding)
    surveys: dict[str, Survey] = {}
    count = 0
    with progress(f"reading {path.name}") as show:
        for count, (number, record) in enumerate(_records(file), 1):
            for key, value in record.items():
                if key not in surveys:
                    surveys[key] = Survey(key)
                if value is not None:
                    surveys[key].add_json(number, value)
            if len(surveys) > _MAX_COLUMNS:
                raise fault(file.name, f"line {number}", None, f"there are more than {_MAX_COLUMNS} different keys")
            show(count, None)
    if not surveys:
        raise InputError(f"{file.name} is empty")
    for survey, name in zip(surveys.values(), column_names(file.name, surveys)):
        survey.name = name
    columns = [survey.column(file.name, options) for survey in surveys.values()]

    def rows() -> Rows:
        return ((number, [record.get(key) for key in surveys]) for number, record in _records(file))

    return Source(file.name, "line", columns, count, rows)


def _records(file: TextFile) -> Iterator[tuple[int, dict[str, Any]]]:
    for number, line in enumerate(file.lines(), 1):
        if not line.strip():
            continue
        try:
            record = values.parse_json(line.rstrip())
            reason = None if isinstance(record, dict) else f"{shown(line.strip())} is not an object"
        except json.JSONDecodeError as error:
            reason = f"{error.msg} at character {error.pos + 1} of {shown(line.strip())}"
        except (ValueError, RecursionError) as error:
            reason = str(error)
        if reason:
            advice = ", as `jq -c '.[]'` prints them" if line.lstrip().startswith("[") else ""
            raise fault(file.name, f"line {number}", None, f"{reason}. Each line must be one JSON object{advice}")
        yield number, record
