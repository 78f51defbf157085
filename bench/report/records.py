"""What a benchmark prints: the records of records.h on standard output, and its progress on standard error."""

import sys


def record(system: str, measure: str, value: float | str, unit: str = "") -> None:
    print(system, measure, value if isinstance(value, str) else f"{value:.6g}", unit, sep="\t", flush=True)


def say(text: str) -> None:
    print(f"== {text}", file=sys.stderr)
