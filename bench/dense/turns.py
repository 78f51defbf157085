"""Times dense searches. The systems take turns on one core."""

import math
import os
import statistics
from collections.abc import Callable, Mapping, Sequence
from itertools import pairwise
from typing import NamedTuple

from matrices import Ids, Matrix, exact_neighbours, recall
from systems import Postgres, Request, System

from bench.report.records import record, say

EFS = (10, 14, 20, 28, 40, 56, 80, 112, 160, 224, 320, 448, 640, 900)
RECALLS = (0.95, 0.99)


class Point(NamedTuple):
    recall: float
    microseconds: float


def median(rounds: Sequence[Point]) -> Point:
    return Point(*map(statistics.median, zip(*rounds, strict=True)))


def mean(rounds: Sequence[Point]) -> Point:
    return Point(*map(statistics.fmean, zip(*rounds, strict=True)))


def cost_at(curve: Sequence[Point], wanted: float) -> float | None:
    """Interpolates as bench/report/search_curve.h does. A first point above the recall counts as it is."""
    if curve[0].recall >= wanted:
        return curve[0].microseconds
    for below, above in pairwise(curve):
        if below.recall < wanted <= above.recall:
            part = (wanted - below.recall) / (above.recall - below.recall)
            return below.microseconds * math.pow(above.microseconds / below.microseconds, part)
    return None


class Turns:
    def __init__(self, base: Matrix, queries: Matrix, rounds: int, sessions: Sequence[Postgres]) -> None:
        self.base, self.queries, self.rounds, self.sessions = base, queries, rounds, sessions
        self.cores = os.sched_getaffinity(0)
        self.truths: dict[tuple[int, int], Ids] = {}

    def pin(self, cores: set[int]) -> None:
        for session in self.sessions:
            session.pin(cores)

    def point(self, system: System, request: Request) -> Point:
        key = (request.k, request.one_in)
        if key not in self.truths:
            self.truths[key] = exact_neighbours(self.base, self.queries, *key)
        seconds, found = system.search(self.queries, request)
        return Point(recall(found, self.truths[key]), seconds / len(self.queries) * 1e6)

    def in_turns(
        self, cells: Mapping[tuple[str, Request], System], summarize: Callable[[Sequence[Point]], Point] = median
    ) -> dict[tuple[str, Request], Point]:
        self.pin({min(self.cores)})
        rounds = [{key: self.point(system, key[1]) for key, system in cells.items()} for _ in range(self.rounds)]
        self.pin(self.cores)
        return {key: summarize([each[key] for each in rounds]) for key in cells}

    def efs_up_to(self, system: System, wanted: float, one_in: int = 1) -> Sequence[int]:
        reached = (i for i, ef in enumerate(EFS) if self.point(system, Request(ef, one_in=one_in)).recall >= wanted)
        return EFS[: next(reached, len(EFS)) + 1]


class Searches(NamedTuple):
    systems: Mapping[str, System]
    recall: float
    label: str = ""
    one_in: int = 1


def compare(turns: Turns, *groups: Searches) -> None:
    """Times the two settings of each system that lie around the recall.

    All groups share the same turns, so a change in the machine's speed affects them alike.
    The mean counts. The best round would favour the faster system, whose short turn can miss every slow moment.
    """
    curves = []
    for group in groups:
        say(f"{group.label}searches at recall {group.recall}")
        for name, system in group.systems.items():
            efs = turns.efs_up_to(system, group.recall, group.one_in)[-2:]
            curves.append((group, name, {ef: (group.label + name, Request(ef, one_in=group.one_in)) for ef in efs}))
    points = turns.in_turns({key: group.systems[name] for group, name, keys in curves for key in keys.values()}, mean)
    for group, name, keys in curves:
        for ef, key in keys.items():
            record(name, f"{group.label}ef {ef}: recall@10", points[key].recall)
            record(name, f"{group.label}ef {ef}: CPU per query", points[key].microseconds, "us")
        if (cost := cost_at([points[key] for key in keys.values()], group.recall)) is not None:
            record(name, f"{group.label}CPU per query at recall {group.recall}", cost, "us")
