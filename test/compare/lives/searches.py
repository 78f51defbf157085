"""Compares the searches at one stage of a life with exact ones."""

import itertools
from collections.abc import Iterator
from dataclasses import dataclass

import numpy as np
from life import Life

DEFAULT_RECALL = 0.95
# The mean of a sample may lie so many standard errors below the recall that is promised. A life draws about
# thirty samples, so two errors would fail half of the lives that just meet their target.
CHANCE = 3
LEAST_OF_WORST_TWENTIETH = 0.5
# One query in fifty may be poor, so two poor ones in a small sample prove nothing.
FEWEST_WORST = 5
LEAST_FOUND_ROWS, LEAST_FOUND_OUTLIERS = 0.97, 0.9

Filter = tuple[str, np.ndarray | bool]  # a condition, and the ids that pass it


@dataclass(frozen=True)
class Figure:
    name: str
    value: float
    least: float = -np.inf
    most: float = np.inf

    def miss(self) -> str | None:
        if self.least <= self.value <= self.most:
            return None
        bound = f"> {self.most:.3f}" if self.value > self.most else f"< {self.least:.3f}"
        return f"{self.name}: {self.value:.3f} {bound}"


def lowers_effort(life: Life) -> bool:
    """Such a target promises only a mean. Even a fresh build then misses the limits for single queries."""
    return 0 < life.target <= DEFAULT_RECALL


def answers(
    life: Life, queries: np.ndarray, condition: str, k: int, runs: int
) -> Iterator[tuple[str, list[list[int]]]]:
    """A search marks the dead rows that it meets, so the next run takes another course."""
    life.give(np.arange(len(queries)), queries)
    nearest = f"SELECT id FROM items WHERE {condition} ORDER BY v {life.operator} given.v LIMIT {k}"
    statement = f"SELECT ARRAY({nearest}) FROM given"
    plan = str(life.run(f"EXPLAIN {statement}"))
    assert "items_v" in plan, f"the search does not use the index: {plan}"
    for run, use_copy in itertools.product(range(1, runs + 1), ("on", "off") if life.method == "hnsw" else ("off",)):
        life.run(f"SET hnsw.use_copy = {use_copy}")
        yield f"copy {use_copy}, run {run}", [ids for (ids,) in life.run(statement)]
    life.run("RESET hnsw.use_copy")


def count_within(distances: np.ndarray, found: list[list[int]], bounds: np.ndarray) -> np.ndarray:
    """For each query, how many of its rows are as near as its bound. So equal vectors stand for each other."""
    counts = []
    for row, ids, bound in zip(distances, found, bounds, strict=True):
        assert len(set(ids)) == len(ids), f"a row came twice: {ids}"
        assert np.isfinite(row[ids]).all(), f"a row is deleted or fails the filter: {ids}"
        counts.append((row[ids] <= bound + 1e-6 * abs(bound)).sum())
    return np.array(counts)


def standard_error(values: np.ndarray) -> float:
    return values.std() / np.sqrt(len(values))


def recall(life: Life, name: str, queries: np.ndarray, k: int = 10, where: Filter = ("true", True)) -> Iterator[Figure]:
    condition, passes = where
    distances = np.where(passes, life.distances(queries), np.inf)
    k = min(k, np.isfinite(distances[0]).sum())
    bounds = np.partition(distances, k - 1)[:, k - 1]
    for way, found in answers(life, queries, condition, k, runs=2):
        recalls = np.sort(count_within(distances, found, bounds) / k)
        least = (life.target or DEFAULT_RECALL) - CHANCE * standard_error(recalls)
        worst = recalls[: max(len(recalls) // 20, FEWEST_WORST)].mean()
        yield Figure(f"{name}, LIMIT {k}, {way}: mean recall", recalls.mean(), least)
        if not lowers_effort(life):
            yield Figure(f"{name}, LIMIT {k}, {way}: worst twentieth", worst, LEAST_OF_WORST_TWENTIETH)


def find_themselves(life: Life, name: str, ids: np.ndarray, least: float) -> Iterator[Figure]:
    """By inner product, a longer vector may be nearer than the row itself. That counts too."""
    distances = life.distances(life.values[ids])
    own = distances[np.arange(len(ids)), ids]
    for way, found in answers(life, life.values[ids], "true", 1, runs=1):
        yield Figure(f"{name} that find themselves, {way}", count_within(distances, found, own).mean(), least)


def random_filter(life: Life) -> Filter:
    """The early rows may have topics of their own."""
    ids, early = np.arange(len(life.values)), np.flatnonzero(life.is_live)[life.is_live.sum() // 3]
    filters = [(f"id < {early}", ids < early), *((f"id % {n} = 0", ids % n == 0) for n in (2, 10, 50))]
    return filters[life.random.integers(len(filters))]


def unlike_rows(queries: np.ndarray) -> np.ndarray:
    unlike = queries.copy()
    unlike[:, 0] = 30 * np.linalg.norm(queries, axis=1)
    return unlike


def against_rows(life: Life, queries: np.ndarray) -> np.ndarray:
    """The part that all rows share is reversed."""
    return queries - 2 * life.values[life.is_live].mean(axis=0)


def near_disturbance(life: Life, queries: np.ndarray) -> np.ndarray:
    return life.values[np.resize(life.disturbed, len(queries))] * 0.8 + queries * 0.2


def like_rows(life: Life, count: int) -> np.ndarray:
    live, places = np.flatnonzero(life.is_live), np.arange(len(life.values))
    return life.values[life.sample(life.vectors.is_query & (live[0] <= places) & (places <= live[-1]), count)]


def figures_of_stage(life: Life) -> Iterator[Figure]:
    life.prepare_searches()
    queries = like_rows(life, 100)
    few = queries[:40]
    where = random_filter(life)
    if life.snapshot:
        yield from recall(life, "under a snapshot, queries like the rows", few)
        if life.metric != "l2":
            yield from recall(life, "under a snapshot, queries unlike the rows", unlike_rows(few))
        if len(life.disturbed):
            yield from recall(life, "under a snapshot, queries near changed rows", near_disturbance(life, few))
        life.end_snapshot()
    limit = life.random.choice([10, 20, 40])
    yield from recall(life, "queries like the rows", queries, limit)
    yield from recall(life, f"WHERE {where[0]}", few, where=where)
    if life.metric != "l2":
        yield from recall(life, "queries unlike the rows", unlike_rows(few))
    if life.metric == "ip":
        yield from recall(life, "queries against the rows", against_rows(life, few))
    if len(life.disturbed):
        near = near_disturbance(life, few)
        for k in sorted({10, limit}):
            yield from recall(life, "queries near changed rows", near, k)
        yield from recall(life, f"queries near changed rows, WHERE {where[0]}", near, where=where)
    if lowers_effort(life):
        life.run(f"RESET {life.method}.target_recall")
    is_outlier = life.vectors.is_outlier
    yield from find_themselves(life, "rows", life.sample(life.is_live & ~is_outlier, 200), LEAST_FOUND_ROWS)
    if len(outliers := life.sample(life.is_live & is_outlier, 400)) >= 30:
        yield from find_themselves(life, "outliers", outliers, LEAST_FOUND_OUTLIERS)
    if lowers_effort(life):
        life.run(f"SET {life.method}.target_recall = {life.target}")
