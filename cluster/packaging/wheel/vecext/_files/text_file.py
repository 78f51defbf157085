"""Reads the lines of a text file in its encoding, also through gzip."""

from __future__ import annotations

import codecs
import gzip
import io
import re
import zlib
from collections.abc import Iterator
from pathlib import Path

from .._errors import InputError
from .._progress import note
from .source import fault

_MARKS = (
    (codecs.BOM_UTF32_LE, "utf-32"),
    (codecs.BOM_UTF32_BE, "utf-32"),
    (codecs.BOM_UTF16_LE, "utf-16"),
    (codecs.BOM_UTF16_BE, "utf-16"),
    (codecs.BOM_UTF8, "utf-8"),
)
_SIGNATURES = {b"PK\x03\x04": "a ZIP archive or a workbook", b"\xd0\xcf\x11\xe0": "a workbook", b"PAR1": "Parquet"}
_UNDECODED = re.compile("[\udc80-\udcff]")
# How other code pages look as Windows-1252: runs of accented letters, or signs and rare letters within words.
_NOT_WESTERN = re.compile(
    "[\xc0-\xff]{4}|[\udc80-\udcffƒˆ˜ŽžÞþ¤¦¨¯¸]|[A-Za-z][‚„†‡‰‹›¡¢£¥§©ª«¬±³µ¶¹»¼½¾¿÷Ÿ]+[a-z\xe0-\xff]"
)
_ADVICE = "Name the file's encoding in the option `encoding`, such as cp1250, cp1251 or shift_jis"


class TextFile:
    def __init__(self, path: Path, encoding: str | None) -> None:
        self._path = path
        self.name = str(path)
        try:
            "".encode(encoding or "utf-8")
        except LookupError:
            raise InputError(f"the encoding {encoding!r} is unknown") from None
        self._encoding = encoding or self._marked_encoding() or self._unmarked_encoding()

    def lines(self) -> Iterator[str]:
        """With their line ends, of any kind."""
        for number, line in enumerate(self._decoded(self._encoding), 1):
            if not line.isascii() and _UNDECODED.search(line):
                raise fault(self.name, f"line {number}", None, f"it is not valid {self._encoding}. {_ADVICE}")
            yield line.removeprefix("\ufeff")  # joined files have a mark each

    def _open(self) -> gzip.GzipFile | io.BufferedReader:
        with self._path.open("rb") as file:
            is_packed = file.read(2) == b"\x1f\x8b"
        return gzip.GzipFile(self._path) if is_packed else self._path.open("rb")

    def _decoded(self, encoding: str) -> Iterator[str]:
        try:
            with io.TextIOWrapper(self._open(), encoding, "surrogateescape", newline="") as file:
                yield from file
        except (OSError, EOFError, zlib.error, UnicodeError) as error:
            raise InputError(f"cannot read {self.name}: {error}") from None

    def _marked_encoding(self) -> str | None:
        head = next(self._decoded("latin-1"), "").encode("latin-1")[:200]
        for signature, kind in _SIGNATURES.items():
            if head.startswith(signature):
                raise InputError(f"{self.name} is {kind}, not text. Save it as CSV, or pass a data frame")
        for mark, encoding in _MARKS:
            if head.startswith(mark):
                return encoding
        if 4 * head.count(0) > len(head):
            return "utf-16-le" if head[1::2].count(0) > head[::2].count(0) else "utf-16-be"
        return None

    def _unmarked_encoding(self) -> str:
        """UTF-8, or else what Excel writes in Western Europe and the Americas, if the text looks so."""
        has_utf8, first_other = False, 0
        for number, line in enumerate(self._decoded("utf-8"), 1):
            if line.isascii():
                continue
            if _UNDECODED.search(line):
                first_other = first_other or number
            else:
                has_utf8 = True
        if not first_other:
            return "utf-8"
        if has_utf8 or any(map(_NOT_WESTERN.search, self._decoded("cp1252"))):
            raise fault(self.name, f"line {first_other}", None, f"it is not valid UTF-8. {_ADVICE}")
        note(f"{self.name}: line {first_other} is not UTF-8, so the file is read as Windows-1252")
        return "cp1252"
