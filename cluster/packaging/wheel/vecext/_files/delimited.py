"""CSV and TSV as people save them: it finds the separator and the header.

Python's csv module parses them, because it knows the line of each row also if values have line breaks.
"""

from __future__ import annotations

import csv
import itertools
import re
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from .._errors import InputError
from .._progress import note, progress
from .source import Options, Rows, Source, column_names, fault, shown
from .survey import Survey, is_moment, is_name
from .text_file import TextFile

_SEPARATORS = (",", ";", "\t", "|")
_OFTEN_UNQUOTED = ("\t", "|")
_SAMPLE_RECORDS = 100
_MAX_VALUE_CHARACTERS = 1 << 27  # bounds what a quote without an end can take
_EXCEL_HINT = re.compile(r'"?sep=(.)"?\s*')
_NAME_THE_HEADER = "Give the header's line in the option `header_line`, or 0 if there is none"

Record = tuple[int, list[str]]


class _Quoted(str):
    """A cell that stood in quotes."""

    __slots__ = ()


def read(path: Path, options: Options, usual: str | None) -> Source:
    """`usual` is the separator that the format implies. It wins unless another fits better."""
    csv.field_size_limit(max(csv.field_size_limit(), _MAX_VALUE_CHARACTERS))
    file = TextFile(path, options.encoding)
    separator = options.separator or _separator(file, usual, options)
    quoting, *others = _possible_quotings(separator, options)
    parser = _Parser(file, separator, quoting=quoting)
    if others:
        parser.guess_quoting()
    line, header = _header(parser, options.header_line)
    surveys = [Survey(name, parser.separator) for name in column_names(file.name, header)]
    count = 0
    with progress(f"reading {path.name}") as show:
        for count, (number, cells) in enumerate(_body(parser, line, header, marks_quotes=True), 1):
            for survey, cell in zip(surveys, cells):
                if cell:
                    survey.add_cell(number, cell, is_quoted=type(cell) is _Quoted)
            show(count, None)
    kept = [place for place, survey in enumerate(surveys) if header[place] or not survey.is_empty]
    quotes_mean_text = any(survey.has_bare_numbers for survey in surveys)  # some programs quote everything
    columns = [surveys[place].column(file.name, options, quotes_mean_text=quotes_mean_text) for place in kept]

    def rows() -> Rows:
        return ((number, [cells[place] or None for place in kept]) for number, cells in _body(parser, line, header))

    return Source(file.name, "line", columns, count, rows)


def _possible_quotings(separator: str, options: Options) -> list[bool]:
    """Many programs write tabs and bars without quoting, so a value can begin with a quotation."""
    if options.quoting is not None:
        return [options.quoting]
    return [True, False] if separator in _OFTEN_UNQUOTED else [True]


class _Parser:
    def __init__(self, file: TextFile, separator: str, *, quoting: bool) -> None:
        if len(separator) != 1 or separator in '"\r\n':
            raise InputError(f"the separator must be one character, and no quote or line end: {separator!r}")
        self.file = file
        self.separator = separator
        self._quote = '"' if quoting else None

    def guess_quoting(self) -> None:
        """Two stray quotes can pair, and would swallow the rows between them."""
        following, unclear = 1, None
        try:
            for line, cells in self.records():
                unclear = unclear or (line if _may_be_rows(cells, self.separator) else None)
                following = line + 1 + sum(cell.count("\n") for cell in cells)
        except InputError:
            note(f"{self.file.name}: the quote in line {following} quotes no value, so all quotes are read as text")
            self._quote = None
            return
        if unclear:
            doubt = "its quote may begin a value of several lines, or may be text"
            advice = "Pass --quoting or --no-quoting, or in Python quoting=True or False"
            raise fault(self.file.name, f"line {unclear}", None, f"{doubt}. {advice}")

    def records(self, first_line: int = 1, *, marks_quotes: bool = False) -> Iterator[Record]:
        """The first line and the cells of each. Spaces around a value of one line are no part of it."""
        taken: list[str] = []

        def lines() -> Iterator[str]:
            for each in itertools.islice(self.file.lines(), first_line - 1, None):
                taken.append(each)
                yield each

        reader = csv.reader(
            lines(),
            delimiter=self.separator,
            quotechar=self._quote,
            quoting=csv.QUOTE_MINIMAL if self._quote else csv.QUOTE_NONE,
            skipinitialspace=self.separator != " ",
            strict=True,
        )
        line = first_line
        try:
            for cells in reader:
                if marks_quotes and self._quote and '"' in taken[0]:
                    yield line, list(_marked(cells, "".join(taken), self.separator))
                else:
                    yield line, [_tidy(cell) for cell in cells]
                taken.clear()
                line = first_line + reader.line_num
        except csv.Error as error:
            advice = "A value that begins with a quote must end with one, and quotes within it are doubled"
            raise fault(self.file.name, f"line {line}", None, f"{error}. {advice}") from None

    def sample(self, first_line: int = 1) -> list[Record]:
        """The first records, up to any error."""
        records: list[Record] = []
        try:
            for record in itertools.islice(self.records(first_line), _SAMPLE_RECORDS):
                records.append(record)  # noqa: PERF402 - list() would lose them at an error
        except InputError:
            pass
        return records


def _may_be_rows(cells: list[str], separator: str) -> bool:
    """Whether each line of a record has enough separators to be a row of its own."""
    if not any("\n" in cell and (separator in cell or len(cells) == 1) for cell in cells):
        return False
    return all(line.count(separator) >= len(cells) - 1 for line in separator.join(cells).split("\n") if line.strip())


def _tidy(cell: str) -> str:
    return cell.replace("\r\n", "\n").replace("\r", "\n") if "\n" in cell or "\r" in cell else cell.strip()


def _marked(cells: list[str], written: str, separator: str) -> Iterator[str]:
    """The tidy cells of a record. The csv module does not tell which had quotes, but their lengths lead to each."""
    start = 0
    for cell in cells:
        while separator != " " and written.startswith(" ", start):
            start += 1
        is_quoted = written.startswith('"', start)
        start += len(cell) + (cell.count('"') + 2 if is_quoted else 0) + 1
        yield _Quoted(_tidy(cell)) if is_quoted else _tidy(cell)


def _usual_width(sample: list[Record]) -> tuple[int, int]:
    """The most frequent number of cells, and how many records have it. It is 1 unless most records have more."""
    widths = [len(cells) for _, cells in sample if any(cells)]
    wide = [width for width in widths if width > 1]
    return Counter(wide).most_common(1)[0] if 2 * len(wide) > len(widths) else (1, len(widths))


def _is_punctuation(separator: str, line: str) -> bool:
    return line.count(separator) == line.count(separator + " ")


def _is_prose(file: TextFile, separator: str) -> bool:
    """Whether it is only punctuation below the header of one column, which would otherwise pass for a title."""
    first, *others = [line.strip() for line in itertools.islice(file.lines(), _SAMPLE_RECORDS)] or [""]
    is_spaced = all(_is_punctuation(separator, line) for line in others)
    return bool(first) and separator not in first and any(others[:1]) and is_spaced


def _separator(file: TextFile, usual: str | None, options: Options) -> str:
    if hint := _EXCEL_HINT.fullmatch(next(file.lines(), "")):
        return hint[1]
    fits = {}
    for separator in _SEPARATORS:
        parsers = (_Parser(file, separator, quoting=each) for each in _possible_quotings(separator, options))
        readings = (_usual_width(parser.sample(options.header_line or 1)) for parser in parsers)
        counts = [count for width, count in readings if width > 1]
        if counts and not _is_prose(file, separator):
            fits[separator] = max(counts)
    best = [separator for separator, count in fits.items() if count == max(fits.values())]
    if usual and (usual in best or usual not in fits and "," not in best and ";" not in best):
        return usual
    if len(best) > 1:
        both = " and ".join(map(repr, best))
        raise InputError(f"{file.name}: {both} each split all lines evenly. Choose one in the option `separator`")
    return best[0] if best else usual or ","


def _header(parser: _Parser, line: int | None) -> Record:
    name = parser.file.name
    if line is not None and line < 0:
        raise InputError(f"header_line must not be negative: {line}")
    first = next((record for record in parser.records(line or 1) if any(record[1])), None)
    if not first or (line and first[0] != line):
        raise InputError(f"{name} has nothing in line {line}" if line else f"{name} is empty")
    if line is not None:
        return first if line else (0, [""] * len(first[1]))
    sample = parser.sample()
    if _has_title(parser, sample):
        sample = [(number, [" ".join(cells)] if number == first[0] else cells) for number, cells in sample]
    header = first if _is_prose(parser.file, parser.separator) else _first_full_row(sample) or first
    above = [cells for number, cells in sample if number < header[0]]
    # Details of an export are set off by an empty row. Without one, they could be the header or data.
    filled = {number for number, cells in sample if any(cells)}
    is_double_spaced = not any(number + 1 in filled for number in filled)
    adjacent = above if is_double_spaced else itertools.takewhile(any, reversed(above))
    if any(map(_has_columns, adjacent)):
        header, above = first, []
    rival = next((number for number, cells in sample if any(cells) and _may_be_header(cells, len(header[1]))), None)
    if rival and rival < header[0]:
        doubt = f"this may be the header, or a row below the header in line {rival}"
        raise fault(name, f"line {header[0]}", None, f"{doubt}. {_NAME_THE_HEADER}")
    if value := next((cell for cell in header[1] if not is_name(cell)), None):
        raise fault(name, f"line {header[0]}", None, f"{shown(value)} does not look like a name. {_NAME_THE_HEADER}")
    if any(map(any, above)):
        note(f"{name}: the header is in line {header[0]}, and the lines above it are left out")
    elif _lacks_names(header, sample):
        raise fault(name, f"line {header[0]}", None, f"a column with values has no name. {_NAME_THE_HEADER}")
    return header


def _has_columns(cells: list[str]) -> bool:
    """Unlike a title or a comment."""
    return sum(map(bool, cells)) > 1 and not re.match("#.", cells[0])


def _may_be_header(cells: list[str], width: int) -> bool:
    """Unlike the details of an export, which are padded, have a label with a colon, or tell a date."""
    is_detail = not cells[-1] or cells[0].endswith(":") or any(map(is_moment, cells))
    return len(cells) == width and _has_columns(cells) and not is_detail


def _has_title(parser: _Parser, sample: list[Record]) -> bool:
    """Whether the first row is set off from the second, and has the separator only as punctuation, unlike that one."""
    numbers = [number for number, cells in sample if any(cells)][:2]
    lines = list(itertools.islice(parser.file.lines(), max(numbers, default=0)))
    if [_is_punctuation(parser.separator, lines[number - 1]) for number in numbers] != [True, False]:
        return False
    return lines[numbers[0] - 1].startswith("#") or numbers[1] > numbers[0] + 1


def _first_full_row(sample: list[Record]) -> Record | None:
    """The first row that has a name for each column with values."""
    width, _ = _usual_width(sample)
    for record in sample:
        cells = record[1]
        is_wide = len(cells) == width or (1 < len(cells) == width - 1)  # rows may end with a separator
        if is_wide and any(cells) and all(map(is_name, cells)) and not _lacks_names(record, sample):
            return record
    return None


def _lacks_names(header: Record, sample: list[Record]) -> bool:
    """The first column needs none, because pandas and R write their index so."""
    unnamed = [place for place, name in enumerate(header[1]) if place and not name]
    below = [cells for number, cells in sample if number > header[0]]
    return any(cells[place] for cells in below for place in unnamed if place < len(cells))


def _body(parser: _Parser, header_line: int, header: list[str], *, marks_quotes: bool = False) -> Iterator[Record]:
    width = len(header)
    named = max((place for place, name in enumerate(header, 1) if name), default=width)
    for number, cells in parser.records(header_line or 1, marks_quotes=marks_quotes):
        if number == header_line or not any(cells) or (width > 1 and cells == header):
            continue
        if len(cells) < named or any(cells[width:]):
            if len(cells) < named:
                column, found = header[len(cells)] or None, "the row ends before this column"
            else:
                column, found = None, f"{shown(next(filter(None, cells[width:])))} is beyond the last column"
            counts = f"{parser.separator!r} splits it into {len(cells)} values, and the header into {width}"
            raise fault(parser.file.name, f"line {number}", column, f"{found}. {counts}")
        yield number, cells + [""] * (width - len(cells))
