#!/usr/bin/env python3
"""Checks what searches promise at any recall, against distances that were computed without an index.

Prints TAP, with one case for each table. The PG* variables name the server; the user must be a superuser.
"""

import math
from collections import Counter
from dataclasses import dataclass
from itertools import pairwise
from random import Random
from typing import Any

import cases
import tap
from cases import Search, Table
from compare import SESSION
from driver import SEARCHES_PER_TABLE, Distance, Session, Settings, is_finite, none_of, rank, read_arguments, run_case

NODE, PLAIN_SCAN, SORT = "Vector Search", "a plain index scan", "a sort"


def way_of(session: Session, query: str) -> str:
    plan = "\n".join(line for (line,) in session.run(f"EXPLAIN {query}"))
    return PLAIN_SCAN if "_v_idx on" in plan else NODE if NODE in plan else SORT


@dataclass(frozen=True)
class Promises:
    """What holds besides that rows are different and pass the filter."""

    distances: bool
    order: bool
    count: bool
    nearest: bool
    only_finite: bool  # a plain scan may leave out NaN and NULL


def promises_of(table: Table, way: str, history: list[Settings], has_bound: bool) -> Promises:
    """`history` has the settings at the start, and each change while the cursor was open."""
    used = {setting for settings in history for setting in settings.items()}
    exact = len(history) == 1 and table.type != "multivec" and not used.isdisjoint(cases.EXACT[table.method])
    exact |= way == SORT or (table.method, table.type) == ("inverted", "sparsevec")
    estimated = ("hnsw.rescore", "off") in used or "float16" in table.index
    measured = table.method != "hnsw" or exact or not estimated
    relaxed = any(value == "relaxed_order" for _, value in used)
    return Promises(measured, measured and not relaxed, way == NODE and not has_bound, exact, way == PLAIN_SCAN)


def is_close(a: Distance, b: Distance) -> bool:
    (kind, x), (other_kind, y) = rank(a), rank(b)
    return kind == other_kind and math.isclose(x, y, rel_tol=1e-5, abs_tol=1e-5)


def check_nearest(got: list[Distance], right: list[Distance], only_finite: bool) -> None:
    """Compares distances, because any of several tied rows is right."""
    if only_finite:
        got, right = list(filter(is_finite, got)), list(filter(is_finite, right))
    tap.same(len(got), len(right), "rows of an exact search")
    none_of([(a, b) for a, b in zip(got, right, strict=True) if a != b and not is_close(a, b)], "not the nearest")


def check_rows(got: list[tuple[int, Distance]], matches: dict[int, Distance], limit: int, promises: Promises) -> None:
    none_of([row for row, times in Counter(row for row, _ in got).items() if times > 1], "repeated rows")
    none_of([row for row, _ in got if row not in matches], "rows that do not match")
    distances = [matches[row] for row, _ in got]
    if promises.distances:
        none_of([(row, d, matches[row]) for row, d in got if not is_close(d, matches[row])], "wrong distances")
    if promises.order:
        none_of([(a, b) for a, b in pairwise(distances) if rank(a) > rank(b) and not is_close(a, b)], "out of order")
    if promises.count:
        tap.same(len(got), min(limit, len(matches)), "rows")
    if promises.nearest:
        check_nearest(distances, sorted(matches.values(), key=rank)[:limit], promises.only_finite)


def random_bound(random: Random, search: Search, matches: list[Any]) -> tuple[str, list[Any]]:
    """Sometimes a filter on the distance, with rows right on its bound. Also the matches that pass it."""
    if random.random() < 0.8 or not (distances := sorted(d for _, _, d in matches if is_finite(d))):
        return "", matches
    bound = distances[int(random.choice([0, 0.02, 0.5, 0.999]) * len(distances))]
    return f"AND {search.distance} <= {bound!r}", [row for row in matches if rank(row[2]) <= rank(bound)]


def first_settings(random: Random, table: Table) -> Settings:
    settings = cases.random_settings(random)
    if random.random() < 0.15:
        settings.update([random.choice(cases.EXACT[table.method])])
    if random.random() < 0.4:
        settings["vecext.enable_filtered_scan"] = "off"
    if random.random() < 0.85:
        settings |= {"enable_sort": "off", "enable_seqscan": "off"}
    return settings


def read_cursor(session: Session, random: Random, table: Table, history: list[Settings]) -> list[Any]:
    """Between fetches, it writes to the index and changes settings, which it adds to `history`."""
    rows = []
    for _ in range(3):
        rows += session.run(f"FETCH {random.choice([1, 5, 45, 300])} found")
        if random.random() < 0.4:
            history.append(cases.random_settings(random))
            session.set_local(history[-1])
        if random.random() < 0.02:
            session.run(table.insertion(40), table.merge())
    return rows + session.run("FETCH ALL found") + session.run("FETCH 1 found")


def check_search(session: Session, random: Random, table: Table) -> str:
    """Returns the way that the search took."""
    search, history = cases.random_search(random, table), [first_settings(random, table)]
    bound, matches = random_bound(random, search, session.run("BEGIN", search.sql()))
    query = search.sql(f"{bound} ORDER BY d LIMIT {search.limit}")
    session.set_local(history[0])
    if by_cursor := random.random() < 0.4:
        query = f"DECLARE found NO SCROLL CURSOR FOR {query}"  # which may get another plan
    way, rows = way_of(session, query), session.run(query)
    if by_cursor:
        rows = read_cursor(session, random, table, history)
    promises = promises_of(table, way, history, bool(bound))
    for probe in search.probes:
        got = [(row, d) for n, row, d in rows if n == probe]
        check_rows(got, {row: d for n, row, d in matches if n == probe}, search.limit, promises)
    session.run("COMMIT")
    return way


def check_table(session: Session, random: Random, table: Table, ways: Counter[str]) -> None:
    session.run("CREATE EXTENSION IF NOT EXISTS vecext", *SESSION, *cases.random_load(random, table))
    for _ in range(SEARCHES_PER_TABLE):
        if random.random() < 0.06:
            session.run(cases.random_change(random, table))
        ways[check_search(session, random, table)] += 1


def main() -> None:
    arguments = read_arguments(__doc__)
    ways: Counter[str] = Counter()
    for number in range(arguments.tables):
        random = Random(f"{arguments.seed}/{number}")
        table = cases.random_table(random, number)
        run_case(arguments, number, f"{table.dims} dimensions, {table.index}", check_table, random, table, ways)
    for way in (NODE, PLAIN_SCAN):
        tap.case(f"{ways[way]} of {ways.total()} searches used {way}", tap.same, ways[way] > ways.total() / 10, True)
    tap.finish()


if __name__ == "__main__":
    main()
