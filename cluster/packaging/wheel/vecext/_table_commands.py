"""The commands `vecext load`, `vecext finish` and `vecext search`."""

from __future__ import annotations

import argparse
import json
import os
import re
import shlex
import sys
import textwrap
from collections.abc import Callable

from . import _extras, _files
from ._files.source import Options
from ._files.values import TYPES
from ._hit import Hit
from ._request import DISTANCES, Request
from ._server import Server, start_or_join

_SHOWN_CHARACTERS = 300


def add_to(add_parser: Callable[..., argparse.ArgumentParser]) -> None:
    def command(name: str, run: Callable[[argparse.Namespace], None], purpose: str) -> argparse.ArgumentParser:
        parser = add_parser(name, help=purpose, description=purpose)
        parser.add_argument("folder", help="the storage, as given to vecext.start()")
        parser.set_defaults(run=run)
        return parser

    _describe_load(command("load", _load, "turn a file into a table that you can search"))
    _describe_search(command("search", _search, "search a table by meaning and by words"))
    command("finish", _finish, "embed the rows that wait, and build missing vector indexes").add_argument("table")


def _describe_load(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("file", help="CSV, TSV, JSONL, Parquet or .npy")
    add("--table", help="default: the file's name")
    add("--embed", action="append", metavar="COLUMN", help="embed its text; can be repeated")
    add("--model", help="a model of the running server; default: all-MiniLM-L6-v2")
    add("--words", action="append", metavar="COLUMN", help="index its words; default: the embedded texts, or all")
    add("--language", help="of the words; default: english")
    add("--key", metavar="COLUMN", help="default: id; row_id numbers the rows")
    add("--distance", choices=DISTANCES, help="default: cosine")
    existing = parser.add_mutually_exclusive_group()
    for choice, purpose in (("append", "add the rows to the table"), ("replace", "replace the table")):
        existing.add_argument(f"--{choice}", dest="if_exists", action="store_const", const=choice, help=purpose)
    add("--type", action="append", type=_typed_column, metavar="COLUMN=TYPE", help=", ".join(TYPES))
    add("--format", choices=_files.FORMATS, help="default: by the file's name")
    add("--separator", type=lambda text: "\t" if text in ("tab", "\\t") else text, help="one character, or tab")
    add("--encoding", help="such as cp1250")
    add("--header-line", type=int, metavar="N", help="0 if there is no header")
    add("--quoting", action=argparse.BooleanOptionalAction, help="whether quotes enclose values")


def _describe_search(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("table")
    add("query", help="a text")
    add("--vector", action="store_true", help="the query is a vector, such as [1,2,3]")
    add("--limit", type=int, default=5, help="default: 5")
    add("--by", choices=("both", "meaning", "words"), default="both")
    add("--model", help="embeds the query for vectors that came with the file")
    output = parser.add_mutually_exclusive_group()
    output.add_argument("--json", action="store_true", help="print each hit as a line of JSON")
    output.add_argument("--sql", action="store_true", help="print the statement instead of running it")


def _typed_column(text: str) -> tuple[str, str]:
    name, sign, kind = text.rpartition("=")
    if not sign:
        raise argparse.ArgumentTypeError(f"{text!r} is not COLUMN=TYPE")
    return name, kind


def _server(folder: str) -> Server:
    return start_or_join(folder, os.environ.get("VECEXT_API_KEY") or None)


def _load(given: argparse.Namespace) -> None:
    options = Options(
        given.format, given.separator, given.encoding, given.header_line, dict(given.type or ()), given.quoting
    )
    choices = (given.table, given.embed, given.model, given.words, given.language, given.key, given.distance)
    request = Request.of(given.file, options, *choices, given.if_exists or "fail")
    from ._load import load

    with _server(given.folder) as db:
        count = load(db.dsn, db._use.models, request)
    _print(f"Loaded {count:,} row{'s' * (count != 1)} into the table {shlex.quote(request.table)}.")


def _finish(given: argparse.Namespace) -> None:
    with _server(given.folder) as db:
        db.finish(given.table)


def _search(given: argparse.Namespace) -> None:
    _extras.require("A search", "sql")
    from ._finish import catch_up
    from ._search import parse_vector

    query = parse_vector(given.query) if given.vector else given.query
    options = {"limit": given.limit, "by": given.by, "model": given.model}
    with _server(given.folder) as db:
        if given.sql:
            _print(db.search_sql(given.table, query, **options) + ";")
            return
        if given.by != "words":
            catch_up(db.dsn, db._use.models, given.table)
        hits = db.search(given.table, query, **options)
    for hit in hits:
        _print(json.dumps(hit._asdict(), default=str) if given.json else _readable(hit))
    if not hits:
        print("vecext: no row matches", file=sys.stderr)


def _readable(hit: Hit) -> str:
    """Control characters from a file must not steer the terminal."""
    lines = []
    for name, value in hit.row.items():
        if value is not None:
            text = re.sub(r"[\s\x00-\x1f\x7f-\x9f]+", " ", f"{name}: {value}")
            lines.append(text if len(text) <= _SHOWN_CHARACTERS else text[:_SHOWN_CHARACTERS] + "...")
    margin = f"{hit.score:.3f}  "
    return margin + textwrap.indent("\n".join(lines), " " * len(margin)).lstrip() + "\n"


def _print(text: str) -> None:
    """Also under a locale that lacks some of the characters."""
    print(text.encode(sys.stdout.encoding, "backslashreplace").decode(sys.stdout.encoding), flush=True)
