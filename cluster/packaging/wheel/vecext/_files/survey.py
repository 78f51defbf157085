"""Chooses a column's type from all of its values. Where they allow two readings, it stays text, and a note says why."""

from __future__ import annotations

import dataclasses
import decimal
import re
from collections import Counter
from typing import Any

from .._errors import InputError
from .._progress import note
from . import values
from .source import Column, Options, shown

_VECTOR_NAME = re.compile(r"(.*[\W_])?(embedding|vector|emb|vec)s?", re.IGNORECASE)
_MIN_DIMENSIONS = 3  # of a column without such a name; pairs are mostly coordinates

_GROUPED = r"-?[1-9]\d{0,2}"
_FORMS = re.compile(
    rf"""(?P<short>0|-?[1-9]\d{{0,14}})
    |(?P<long>-?[1-9]\d{{15,18}})
    |(?P<code>\+\d+|-?\d+|0\d+[.,]\d+)
    |(?P<point_or_thousands>{_GROUPED}\.\d{{3}})
    |(?P<comma_or_thousands>{_GROUPED},\d{{3}})
    |(?P<point>-?((\d+\.\d*|\.\d+)(e[-+]?\d{{1,3}})?|\d+e[-+]\d{{1,3}}))
    |(?P<infinite>[-+]?inf(inity)?)
    |(?P<comma>-?\d+,\d+)
    |(?P<boolean>true|false)
    |(?P<uuid>[\da-f]{{8}}(-[\da-f]{{4}}){{3}}-[\da-f]{{12}})
    |(?P<local_date>(\d\d?[./-]\d\d?[./-]\d{{4}}|\d{{4}}/\d\d?/\d\d?
        |\d\d?/\d\d?/\d\d|\d\d?[ ][a-z]{{3}}[ ]\d{{4}})([ ][\d:]+)?)
    |(?P<local_number>{_GROUPED}([,.' \xa0\u202f]\d{{3}})+([.,]\d+)?)""",
    re.ASCII | re.IGNORECASE | re.VERBOSE,
)
# The first type that covers all forms of a column wins.
_TYPES = (
    ("bigint", {"short", "long"}),
    ("float8", {"short", "point", "point_or_thousands", "infinite"}),
    ("numeric", {"short", "long", "huge", "point", "precise_point", "point_or_thousands"}),
    ("boolean", {"boolean"}),
    ("uuid", {"uuid"}),
    ("date", {"date"}),
    ("timestamp", {"date", "timestamp"}),
    ("timestamptz", {"timestamptz"}),
)
_FRACTIONS: dict[type, str] = {float: "point", decimal.Decimal: "precise_point"}
_TEXTS = ("text", "code", "list")
_STRING_FORMS = ("uuid", "date", "timestamp", "timestamptz", "list", "vector")
_NUMBERS = ("bigint", "float8", "numeric")
_DECIMALS = ("point", "point_or_thousands", "comma", "comma_or_thousands")
_UNCLEAR = {
    "comma_or_thousands": "whose comma may mark decimals or thousands",
    "point_or_thousands": "whose point may mark decimals or thousands",
    "local_number": "which is not a plain number such as 1234.5",
    "local_date": "which is not a date such as 2024-01-31",
}


def has_vector_name(name: str) -> bool:
    return bool(_VECTOR_NAME.fullmatch(name))


def is_vector(name: str, length: int, *, has_fractions: bool) -> bool:
    """Whether a list of numbers is a vector, and not a list of ids or a place."""
    return length > 0 and (has_vector_name(name) or (has_fractions and length >= _MIN_DIMENSIONS))


def is_name(cell: str) -> bool:
    """Whether it can stand in a header."""
    return Survey("").form_of_text(cell) in ("text", "missing", "infinite")


def is_moment(cell: str) -> bool:
    return Survey("").form_of_text(cell) in ("date", "local_date", "timestamp", "timestamptz")


class Survey:
    """Counts the forms of one column's values."""

    def __init__(self, name: str, separator: str | None = None) -> None:
        self.name = name
        self._separator = separator
        self._counts: Counter[str] = Counter()
        self._examples: dict[str, str] = {}
        self._lengths: Counter[int] = Counter()
        self._decimal_places: set[int] = set()
        self._padded: str | None = None  # an example with a zero that no number needs, such as 1.10
        self.has_bare_numbers = False  # without quotes

    @property
    def is_empty(self) -> bool:
        return not self._counts

    @property
    def has_vectors(self) -> bool:
        """A few other values among vectors are bad rows."""
        present = sum(self._counts.values()) - self._counts["missing"]
        return "vector" in self._counts and 2 * sum(self._lengths.values()) >= present

    def add_cell(self, line: int, cell: str, *, is_quoted: bool = False) -> None:
        form = self.form_of_text(cell)
        self._count(form, line, cell)
        if not is_quoted and (form == "short" or form in _DECIMALS):
            self.has_bare_numbers = True
        if form in _DECIMALS and (places := cell.replace(",", ".").partition(".")[2]).isdigit():
            self._decimal_places.add(len(places))
            if not self._padded and places.endswith("0") and len(places) > 1:
                self._padded = f"line {line} has {shown(cell)}"

    def add_json(self, line: int, value: Any) -> None:
        self._count(self._form_of_json(value), line, value)

    def column(self, source: str, options: Options, *, quotes_mean_text: bool = False) -> Column:
        wanted, forms = options.type_of(self.name), set(self._counts) - {"missing"}
        commas = forms & {"comma", "precise_comma"}
        has_commas = bool(commas) and forms - commas <= {"short", "comma_or_thousands"} and self._separator != ","
        kind = wanted or (("numeric" if "precise_comma" in forms else "float8") if has_commas else self._type(forms))
        reason = self._other_reading(has_commas=has_commas, is_marked=quotes_mean_text and not self.has_bare_numbers)
        if reason and kind in _NUMBERS and not options.is_chosen(self.name):
            note(
                f"{source}: the column {self.name!r} is read as numbers, but {reason}. The option `types` settles that"
            )
        if wanted and not options.is_chosen(self.name) and (doubt := self._doubt(forms, kind)):
            raise InputError(f"{source}, column {self.name!r}: {doubt}. The option `types` makes it a {kind} anyway")
        if kind == "text" and not wanted and (reason := self._surprise(forms)):
            note(f"{source}: the column {self.name!r} stays text, because {reason}")
        if kind == "vector":
            # The most frequent length, so that the error names the odd row, even if that is the first.
            return values.column(self.name, kind, max(self._lengths, key=self._lengths.__getitem__, default=0))
        column = values.column(self.name, kind, decimal_mark="," if has_commas and kind in _NUMBERS else ".")
        return dataclasses.replace(column, convert=values.json_text) if kind == "jsonb" and self._separator else column

    def form_of_text(self, cell: str) -> str:
        if cell.startswith(("[", "{", "array(")) and (words := values.elements(cell)):
            if not values.NUMBER.fullmatch(words[0]):
                return "text"
            return self._form_of_list(len(words), has_fractions="." in cell)
        if len(cell) > 40:
            return "text"
        if found := _FORMS.fullmatch(cell):
            form = str(found.lastgroup)
            if form in ("point", "comma") and isinstance(values.exact_number(cell.replace(",", ".")), decimal.Decimal):
                return f"precise_{form}"
            return "code" if form == "long" and abs(int(cell)) >= 1 << 63 else form
        if found := values.MOMENT.fullmatch(cell):
            try:
                return "timestamptz" if values.moment(cell).tzinfo else "timestamp" if found[2] else "date"
            except ValueError:
                return "text"
        return "missing" if cell.lower() in values.MISSING else "text"

    def _form_of_json(self, value: Any) -> str:
        if isinstance(value, str):  # JSON has no type for these forms, but a quoted number is meant as text
            form = self.form_of_text(value)
            return form if form in (*_STRING_FORMS, "missing", "local_date") else "text"
        if isinstance(value, bool):
            return "boolean"
        if isinstance(value, int):
            return "short" if abs(value) < 10**15 else "long" if abs(value) < 1 << 63 else "huge"
        if isinstance(value, list) and value and type(value[0]) in (int, float, decimal.Decimal):
            form = self._form_of_list(len(value), has_fractions=any(type(each) in _FRACTIONS for each in value))
            return "vector" if form == "vector" else "json"
        return _FRACTIONS.get(type(value), "json")

    def _form_of_list(self, length: int, *, has_fractions: bool) -> str:
        self._lengths[length] += 1
        return "vector" if is_vector(self.name, length, has_fractions=has_fractions) else "list"

    def _count(self, form: str, line: int, value: object) -> None:
        self._counts[form] += 1
        if form not in self._examples:
            self._examples[form] = f"line {line} has {shown(value)}"

    def _type(self, forms: set[str]) -> str:
        if self.has_vectors:
            return "vector"
        if "json" in forms:
            return "jsonb"
        if not forms or forms == {"infinite"} or self._is_point_unclear(forms):
            return "text"
        return next((kind for kind, covered in _TYPES if forms <= covered), "text")

    def _is_point_unclear(self, forms: set[str]) -> bool:
        """Where spreadsheets separate by semicolons, they write a thousand as 1.000."""
        return self._separator == ";" and forms - {"short"} == {"point_or_thousands"}

    def _doubt(self, forms: set[str], kind: str) -> str | None:
        """Why a column may not mean the numbers that this type would read."""
        if kind in _NUMBERS and self._is_point_unclear(forms):
            return f"{self._examples['point_or_thousands']}, {_UNCLEAR['point_or_thousands']}"
        return None

    def _other_reading(self, *, has_commas: bool, is_marked: bool) -> str | None:
        """Why a column of numbers may have versions or lists. Programs print one number of places, or no last zero."""
        if self._padded and (len(self._decimal_places) > 1 or is_marked):
            return f"{self._padded}, whose last zero is lost"
        if has_commas and (self._separator != ";" or is_marked):
            return f"{self._examples.get('comma') or self._examples['precise_comma']}, whose comma marks decimals then"
        return None

    def _surprise(self, forms: set[str]) -> str | None:
        """Why a column that has mostly numbers or dates is not typed."""
        texts = sum(self._counts[form] for form in _TEXTS)
        if not forms or "code" in forms or 2 * texts > sum(self._counts[form] for form in forms):
            return None
        for form, reason in _UNCLEAR.items():
            if form in forms and (form != "point_or_thousands" or self._is_point_unclear(forms)):
                return f"{self._examples[form]}, {reason}"
        return " and ".join(example for form, example in self._examples.items() if form in forms)
