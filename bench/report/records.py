"""What a benchmark prints: the records of records.h on standard output, and its progress on standard error."""

import sys


def record(system: str, measure: str, value: float, unit: str = "") -> None:
    print(f"{system}\t{measure}\t{value:.6g}\t{unit}", flush=True)


def say(text: str) -> None:
    print(f"== {text}", file=sys.stderr)
