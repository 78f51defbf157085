"""Times searches by the clock on the wall, because they wait for a disk."""

import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple, TypeVar

LIMIT = 10

Query = TypeVar("Query")


class Searches(NamedTuple):
    seconds: float
    latencies: list[float]  # in seconds, for each query
    ids: list[list[int]]


def timed_searches(clients: Sequence[Callable[[Query], list[int]]], queries: Sequence[Query]) -> Searches:
    """Each client is a thread that takes the next query as soon as it has its answer."""
    latencies = [0.0] * len(queries)
    ids: list[list[int]] = [[] for _ in queries]
    waiting = iter(range(len(queries)))

    def work(search: Callable[[Query], list[int]]) -> None:
        for number in waiting:
            begin = time.perf_counter()
            ids[number] = search(queries[number])
            latencies[number] = time.perf_counter() - begin

    start = time.perf_counter()
    with ThreadPoolExecutor(len(clients)) as pool:
        list(pool.map(work, clients))
    return Searches(time.perf_counter() - start, latencies, ids)
