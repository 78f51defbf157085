"""Whether the rows of a statement keep its promise, beside the rows that PostgreSQL gives alone."""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import pairwise

from statements import Promise, Statement

# (id, grp, d). NaN is a text, so that it equals itself.
Distance = float | str | None
Row = tuple[int | None, int | None, Distance]

# Of one statement, which may be unlucky; compare.py holds the mean to more.
LEAST_RECALL = 0.5
LEAST_ROWS_FOR_RECALL = 10


@dataclass(frozen=True)
class Leeway:
    tolerance: float
    any_recall: bool  # the graph is thin on purpose
    any_order: bool  # hnsw.iterative_scan = relaxed_order


@dataclass(frozen=True)
class Verdict:
    fault: str = ""  # its kind, then a colon and the details
    recall: float | None = None


def worst(verdicts: Iterable[Verdict]) -> Verdict:
    return min(verdicts, key=lambda verdict: (not verdict.fault, verdict.recall or 0))


def extra_rows(got: list[Row], allowed: list[Row]) -> list[Row]:
    return list((Counter(got) - Counter(allowed)).elements())


def by_recall(hits: int, count: int, leeway: Leeway) -> Verdict:
    if leeway.any_recall or count == 0:
        return Verdict()
    poor = count >= LEAST_ROWS_FOR_RECALL and hits < LEAST_RECALL * count
    return Verdict(f"poor recall: {hits} of {count}" if poor else "", hits / count)


def judge_nearest(statement: Statement, got: list[Row], right: list[Row], every: list[Row], leeway: Leeway) -> Verdict:
    places = {row[2]: place for place, row in enumerate(every)}

    def is_after(a: Distance, b: Distance) -> bool:
        close = isinstance(a, float) and isinstance(b, float) and abs(a - b) <= leeway.tolerance * max(1, abs(b))
        return places[a] > places[b] and not close

    if got == right:
        return by_recall(len(right), len(right), leeway)
    if extra := extra_rows(got, every):
        return Verdict(f"rows too many: {extra[:3]}")
    if len(got) > len(right) or (len(got) < len(right) and not statement.query.may_be_short):
        return Verdict(f"another number of rows: {len(got)} instead of {len(right)}")
    if not leeway.any_order and (swapped := [(a, b) for a, b in pairwise(got) if is_after(a[2], b[2])]):
        return Verdict(f"out of order: {swapped[0]}")
    return by_recall(sum(not is_after(row[2], right[-1][2]) for row in got), len(right), leeway)


def judge_all(statement: Statement, got: list[Row], right: list[Row], leeway: Leeway) -> Verdict:
    promise = statement.query.promise
    if extra := extra_rows(got, right):
        return Verdict(f"rows too many: {len(extra)}, such as {extra[:3]}")
    if promise is Promise.SUBSET:
        return by_recall(len(got), len(right), leeway)
    if missing := extra_rows(right, got):
        return Verdict(f"rows missing: {len(missing)} of {len(right)}, such as {missing[:3]}")
    if promise is Promise.ORDERED and (moved := [(a, b) for a, b in zip(got, right, strict=True) if a[2] != b[2]]):
        return Verdict(f"out of order: {moved[0]}")
    return Verdict()
