"""Notes and progress for people, on standard error."""

from __future__ import annotations

import contextlib
import sys
import time
from collections.abc import Callable, Iterator

_QUIET_SECONDS = 2.0  # shorter work shows nothing
_TERMINAL_SECONDS, _LOG_SECONDS = 0.2, 10.0


def note(text: str) -> None:
    print(f"vecext: {text}", file=sys.stderr, flush=True)


@contextlib.contextmanager
def progress(work: str) -> Iterator[Callable[[int, int | None], None]]:
    """Gives a function that takes the rows done and their total. A terminal gets one line that changes."""
    is_terminal = sys.stderr.isatty()
    began = time.monotonic()
    due = began + _QUIET_SECONDS
    has_line = False

    def show(done: int, total: int | None) -> None:
        nonlocal due, has_line
        if (now := time.monotonic()) < due:
            return
        due = now + (_TERMINAL_SECONDS if is_terminal else _LOG_SECONDS)
        rows = f"{done:,} of {total:,} rows, " if total else f"{done:,} rows, " if done else ""
        text = f"vecext: {work}: {rows}{now - began:.0f} s"
        print(f"\r{text}\033[K" if is_terminal else text, end="" if is_terminal else "\n", file=sys.stderr, flush=True)
        has_line = is_terminal

    try:
        yield show
    finally:
        if has_line:
            print("\r\033[K", end="", file=sys.stderr, flush=True)
