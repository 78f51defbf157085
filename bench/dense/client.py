"""Runs one step of a scenario on the table `items`, and prints the records of bench/report/records.h.

Each command is a function. Its parameters are the command's options.
"""

import argparse
import inspect
from collections.abc import Callable
from pathlib import Path
from typing import Any

import examples
import filters
import reads
import writes
from matrices import Matrix, read_matrix
from target import Target

COMMANDS: dict[str, Callable[..., None]] = {
    "load": writes.load,
    "index": writes.index,
    "fill": writes.fill,
    "insert": writes.insert,
    "merge": writes.merge,
    "search": reads.search,
    "exact": reads.exact,
    "scan": reads.scan,
    "pages": reads.pages,
    "examples": examples.measure,
    "filter": filters.measure,
}


def count(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError(f"{text} is less than 1")
    return int(text)


def counts(text: str) -> list[int]:
    return list(map(count, text.split(",")))


def fbin(text: str) -> Matrix:
    return read_matrix(Path(text))


OPTION_BY_TYPE: dict[object, dict[str, Any]] = {
    str: {},
    Path: {"type": Path},
    int: {"type": count},
    list[int]: {"type": counts},
    Matrix: {"type": fbin},
    bool: {"action": argparse.BooleanOptionalAction},
}


def add_options(parser: argparse.ArgumentParser, function: Callable[..., object]) -> None:
    for name, parameter in inspect.signature(function).parameters.items():
        if parameter.annotation is not Target:
            option, required = "--" + name.replace("_", "-"), parameter.default is parameter.empty
            parser.add_argument(
                option, required=required, default=parameter.default, **OPTION_BY_TYPE[parameter.annotation]
            )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    for name, function in COMMANDS.items():
        command = commands.add_parser(name, help=function.__doc__, allow_abbrev=False)
        add_options(command, Target)
        add_options(command, function)
    options = vars(parser.parse_args())
    target = Target(*map(options.pop, Target._fields))
    COMMANDS[options.pop("command")](target, **options)


if __name__ == "__main__":
    main()
