"""The command lines that measure_dense of bench/scenarios/dense.sh and embed of bench/harness/data.sh give."""

import argparse
from collections.abc import Callable
from pathlib import Path

from matrices import Matrix, normalized, read_matrix

OptionTypes = dict[str, Callable[[str], object]]


def read_arguments(description: str | None, own: OptionTypes) -> tuple[Matrix, Matrix, argparse.Namespace]:
    """Returns the rows, the queries and all options. `own` has the types of the script's further options."""
    parser = argparse.ArgumentParser(description=description)
    shared: OptionTypes = {"base": Path, "queries": Path, "metric": str, "rounds": int}
    for name, kind in (shared | own).items():
        parser.add_argument(f"--{name}", type=kind, required=True)
    options = parser.parse_args()
    base, queries = read_matrix(options.base), read_matrix(options.queries)
    if options.metric == "cosine":  # the ground truth and some peers go by Euclidean distance
        base, queries = normalized(base), normalized(queries)
    return base, queries, options


def read_set_arguments(description: str | None) -> argparse.Namespace:
    """Returns the options of a script that writes a set."""
    parser = argparse.ArgumentParser(description=description)
    for option in ("--rows", "--query-rows", "--seed"):
        parser.add_argument(option, type=int, required=True)
    for option in ("--base", "--queries"):
        parser.add_argument(option, type=Path, required=True)
    return parser.parse_args()
