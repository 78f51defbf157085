"""Turns a text or a Python value into a value of an SQL type. Each function raises ValueError with the reason."""

from __future__ import annotations

import dataclasses
import datetime
import decimal
import json
import math
import re
import struct
import sys
import uuid
from collections.abc import Callable
from typing import Any

from .source import Column, shown

MAX_DIMENSIONS = 16000
# What programs write for a missing number or date. In a column of texts, they are texts.
MISSING = frozenset(("", "na", "n/a", "#n/a", "null", "none", "nan", "nat", "\\n"))
NUMBER = re.compile(r"[-+]?((\d+\.?\d*|\.\d+)(e[-+]?\d+)?|inf|infinity)", re.ASCII | re.IGNORECASE)
MOMENT = re.compile(r"(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(:\d\d)?(?:\.(\d+))? ?(Z|[-+]\d\d(?::?\d\d)?)?)?", re.ASCII)
# As JSON, PostgreSQL, and NumPy's str() and repr() print it.
_LIST = re.compile(r"(?:array\()?\[([^\[\]]*)\](?:,[^\[\]]*\)|\))?|\{([^{}]*)\}")
_CODE = re.compile(r"\s*(\+\d+\s*$|-?0\d)", re.ASCII)
_NUMPY_SCALAR = re.compile(r"np\.float\d+\(([^()]*)\)")


def column(name: str, kind: str, dimensions: int = 0, decimal_mark: str = ".") -> Column:
    parse = TYPES[kind]

    def convert(value: Any) -> Any:
        if isinstance(value, str):
            if value.strip().lower() in MISSING:
                return None
            value = value.strip().replace(decimal_mark, ".")
        try:
            return parse(value)
        except (TypeError, ArithmeticError, struct.error):
            raise ValueError(f"{shown(value)} does not fit the type {kind}") from None

    return Column(name, kind, parse if kind in ("text", "jsonb") else convert, dimensions)


def unchanging(given: Column) -> Column:
    """For a type that nobody has chosen for these values. It refuses a number that would lose a digit or a sign."""
    convert = given.convert
    if not convert or given.type not in ("bigint", "float8", "numeric"):
        return given

    def checked(value: Any) -> Any:
        number = convert(value)
        is_rounded = isinstance(number, float) and not isinstance(value, float) and math.isfinite(number)
        is_rounded = is_rounded and isinstance(exact_number(str(value).strip().replace(",", ".")), decimal.Decimal)
        if is_rounded or (isinstance(value, str) and _CODE.match(value)):
            raise ValueError(f"{shown(value)} would become {number}. The option `types` makes it a {given.type} anyway")
        return number

    return dataclasses.replace(given, convert=checked)


def text(value: Any) -> str:
    value = value.decode() if isinstance(value, bytes) else value
    result = (
        value if isinstance(value, str) else as_json(value) if isinstance(value, (dict, list, bool)) else str(value)
    )
    if "\0" in result:
        raise ValueError(f"PostgreSQL cannot store the character NUL, which is in {shown(result)}")
    if not result.isascii():
        result.encode()  # refuses half of a surrogate pair
    return result


def exact_number(printed: str) -> float | decimal.Decimal:
    """A float, unless that would lose digits."""
    number = float(printed)
    if repr(number) == printed or decimal.Decimal(repr(number)) == decimal.Decimal(printed):
        return number
    return decimal.Decimal(printed)


def parse_json(printed: str) -> Any:
    return json.loads(printed, parse_float=exact_number)


def as_json(value: Any) -> str:
    """Unlike json.dumps(), it keeps the digits of a Decimal, and writes NaN and the missing values of pandas as null."""
    if (kind := str(getattr(value, "dtype", ""))).endswith("64[ns]"):  # tolist() would give an integer
        value = value.astype(kind.replace("[ns]", "[us]"))
    value = value.tolist() if hasattr(value, "tolist") else value  # NumPy's arrays and numbers
    if (pandas := sys.modules.get("pandas")) and (value is pandas.NA or value is pandas.NaT):
        return "null"
    if isinstance(value, dict):
        return "{" + ", ".join(f"{as_json(str(key))}: {as_json(each)}" for key, each in value.items()) + "}"
    if isinstance(value, (list, tuple, set, frozenset)):
        return "[" + ", ".join(map(as_json, value)) + "]"
    if isinstance(value, (float, decimal.Decimal)):
        return str(value) if decimal.Decimal(value).is_finite() else "null"
    return json.dumps("\\x" + value.hex() if isinstance(value, bytes) else value, ensure_ascii=False, default=str)


def json_text(value: Any) -> str:
    """For a cell that holds JSON as its text."""
    return text(as_json(parse_json(value)))


def _number(value: Any) -> decimal.Decimal:
    if isinstance(value, bool) or (isinstance(value, str) and not NUMBER.fullmatch(value)):
        raise TypeError
    return decimal.Decimal(repr(value) if isinstance(value, float) else value)


def _bigint(value: Any) -> int:
    number = value if type(value) is int else _number(value)
    if not -(1 << 63) <= number < 1 << 63 or number != int(number):
        raise OverflowError
    return int(number)


def _double(value: Any) -> float:
    if isinstance(value, float):
        return value
    number = _number(value)
    if number.is_finite() and math.isinf(number):
        raise OverflowError
    return float(number)


def _boolean(value: Any) -> bool:
    word = str(value).lower()
    if word not in ("true", "t", "yes", "1", "false", "f", "no", "0"):
        raise TypeError
    return word in ("true", "t", "yes", "1")


def moment(value: Any) -> datetime.datetime:
    if isinstance(value, datetime.datetime):
        return value
    if not (found := MOMENT.fullmatch(str(value))):
        raise ValueError(f"{shown(value)} is not a date such as 2024-01-31, or a time such as 2024-01-31 17:30:00")
    # Python 3.9 reads only the full form.
    day, minute, second, fraction, zone = found.groups("")
    offset = zone.replace("Z", "+00").replace(":", "").ljust(5, "0")
    full = f"{day}T{minute or '00:00'}{second or ':00'}.{fraction[:6]:0<6}"
    try:
        return datetime.datetime.fromisoformat(f"{full}{offset[:3]}:{offset[3:]}" if zone else full)
    except ValueError as error:
        raise ValueError(f"{shown(value)} is not a date: {error}") from None


def _timestamp(value: Any) -> datetime.datetime:
    if (result := moment(value)).tzinfo:
        raise ValueError(f"{shown(value)} has a time zone, which the column cannot store")
    return result


def _timestamptz(value: Any) -> datetime.datetime:
    if not (result := moment(value)).tzinfo:
        raise ValueError(f"{shown(value)} has no time zone")
    return result


def _date(value: Any) -> datetime.date:
    if (result := _timestamp(value)).time() != datetime.time():
        raise TypeError
    return result.date()


def _uuid(value: Any) -> uuid.UUID:
    try:
        return uuid.UUID(bytes=value) if isinstance(value, bytes) else uuid.UUID(str(value))
    except ValueError:
        raise TypeError from None


def elements(printed: str) -> list[str] | None:
    """The words of a printed list, or None if it is something else."""
    found = _LIST.fullmatch(printed)
    return _NUMPY_SCALAR.sub(r"\1", found[1] or found[2] or "").replace(",", " ").split() if found else None


def vector(value: Any) -> bytes:
    """The binary form of the type vector. PostgreSQL checks its length, and that its elements are finite."""
    numbers = elements(value) if isinstance(value, str) else value
    if not isinstance(numbers, list):
        raise TypeError
    if "..." in numbers:
        raise ValueError("NumPy has left out elements and printed '...'. Save vector.tolist(), or use Parquet")
    try:
        return struct.pack(f">HH{len(numbers)}f", len(numbers), 0, *map(float, numbers))
    except ValueError as error:
        raise ValueError(f"the vector has an element that is no number: {error}") from None


def printed_vector(packed: bytes) -> str:
    return str(list(struct.unpack_from(f">{len(packed) // 4 - 1}f", packed, 4)))


TYPES: dict[str, Callable[[Any], Any]] = {
    "text": text,
    "bigint": _bigint,
    "float8": _double,
    "numeric": _number,
    "boolean": _boolean,
    "date": _date,
    "timestamp": _timestamp,
    "timestamptz": _timestamptz,
    "uuid": _uuid,
    "jsonb": lambda value: text(as_json(value)),
    "vector": vector,
}
