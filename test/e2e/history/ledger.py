# ledger.py: the values that points may have, given the answers to their updates.
#
# A point has one writer, who also reads it, so this needs no search for an order as the history
# test does. Each value is written once, except for ABSENT.

import time
from collections import defaultdict

ABSENT = 0
DOUBT_SECONDS = 900  # far beyond any timeout and fault; afterwards a failed update no longer explains a read


class Ledger:
    """Of one collection. Threads may share it if they keep to their own points."""

    def __init__(self):
        self._known = defaultdict(lambda: ABSENT)  # acknowledged or read last
        self._in_doubt = defaultdict(dict)  # the times of failed updates, by their values

    def acknowledge(self, point, value):
        self._known[point] = value

    def doubt(self, point, value):
        self._in_doubt[point][value] = time.monotonic()

    def observe(self, point, value):
        """Takes a linearizable read. Returns what is wrong with it, or None."""
        known, doubts = self._known[point], self._in_doubt[point]
        explained = value == known or value in doubts
        complaint = None if explained else f"point {point} has {value}, but should have one of {[known, *doubts]}"
        if value != ABSENT:
            doubts.pop(value, None)  # an update is applied only once
        self._known[point] = value
        oldest = time.monotonic() - DOUBT_SECONDS
        self._in_doubt[point] = {each: failed for each, failed in doubts.items() if failed > oldest}
        return complaint


# Each follows an acknowledged 1. Only the last step of an illegal one is wrong.
LEGAL = ("observe 1", "doubt 2; observe 1; observe 2", "doubt 2; acknowledge 3; observe 2", "doubt 0; observe 0")
ILLEGAL = (
    "observe 0",
    "acknowledge 2; observe 1",
    "acknowledge 0; observe 1",
    "doubt 2; observe 2; observe 1",
    "doubt 2; observe 2; acknowledge 3; observe 2",
)


def check_examples():
    for script in LEGAL + ILLEGAL:
        ledger, steps = Ledger(), map(str.split, f"acknowledge 1; {script}".split(";"))
        *earlier, last = [getattr(ledger, name)(7, int(value)) for name, value in steps]
        assert not any(earlier) and bool(last) == (script in ILLEGAL), f"{script}: {earlier}, {last}"
