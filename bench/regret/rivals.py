"""Other ways to the rows of a case: rewrites and settings. Some use what only the oracle knows."""

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from bench.regret.calls import Attempt, as_drawn
from bench.regret.cases import Case
from bench.regret.forms import FILTERS, LEAKY_FILTERS
from bench.regret.meters import ROWS_PER_MS
from bench.regret.oracle import Truth

EXACT_SETTINGS = "hnsw.exact_search = on", "inverted.target_recall = 1"


class Rival(NamedTuple):
    name: str
    attempt: Attempt
    least_ms: float = 0  # it is not tried if another way costs less


def nearest(case: Case, rows: str, needed: int) -> str:
    return case.shape.sql(rows, f"(SELECT c.* FROM {{rows}} ORDER BY {{d}} LIMIT {2 * needed + 40})")


def rewrites(case: Case, truth: Truth) -> Iterator[Rival]:
    """They drop the policy, unless that would gain an index which PostgreSQL forbids."""
    keeps_policy = case.has_policy and any(FILTERS[name] in case.conditions()[1:] for name in LEAKY_FILTERS)
    source, shape_name = "policy" if keeps_policy else "table", case.shape.simpler or case.shape_name
    plain = replace(case, source=source, shape_name=shape_name)
    listed = replace(plain, link="array") if case.link in ("join", "exists", "in") else plain

    def over(rows: str) -> Attempt:
        return Attempt(plain.shape.sql(rows), "literal", keeps_policy)

    if case.shape.ranks in ("documents", "table"):
        yield Rival("group the nearest", over(nearest(plain, listed.rows(), truth.matches_read) + " c"))
    yield Rival("plain statement", over(plain.rows()))
    yield Rival("keys as array", over(listed.rows()))
    unfiltered = nearest(plain, "chunks c WHERE true", truth.depth)
    yield Rival("search, then filter", over(plain.rows(unfiltered)), 4 * truth.depth / ROWS_PER_MS)
    fenced = over(f"(SELECT c.* FROM {plain.rows()} OFFSET 0) c WHERE true")
    yield Rival("filter, then sort", fenced.under("jit = off"), truth.matches / ROWS_PER_MS)


def other_settings(case: Case, truth: Truth) -> Iterator[Rival]:
    custom = as_drawn(case)._replace(call="literal")
    same = custom if case.call == "plpgsql" else as_drawn(case)  # which spares five calls
    walk, sort = truth.depth / ROWS_PER_MS, truth.matches / ROWS_PER_MS
    yield Rival("custom plan", custom)
    yield Rival("no sort", same.under("enable_sort = off", "jit = off"), 1)
    if case.shape.ranks == "ids":
        yield Rival("no search", custom.under("vecext.enable_filtered_scan = off"))
    strategies = {"exact": sort / 6, "table": 5 + sort}
    if not case.shape.is_exact or case.shape.ranks == "texts":
        strategies = {"steered": walk, "lazy": 2 * walk} | strategies
    for strategy, least_ms in sorted(strategies.items(), key=lambda item: item[1]):
        yield Rival(f"strategy {strategy}", same.under(f"vecext.filter_strategy = '{strategy}'"), max(least_ms, 1))
    yield Rival("no JIT", same.under("jit = off"), 10)


def rivals(case: Case, truth: Truth) -> Iterator[Rival]:
    """Where the answer must be exact, so must each rival's method. A lucky approximation does not count."""
    tried = {as_drawn(case)}
    for rival in (*rewrites(case, truth), *other_settings(case, truth)):
        if rival.attempt not in tried:
            tried.add(rival.attempt)
            yield rival._replace(attempt=rival.attempt.under(*EXACT_SETTINGS)) if case.shape.is_exact else rival


def pgvector_attempts(case: Case) -> Iterator[Attempt]:
    """With rising effort."""
    if case.method == "hnsw" and not case.shape.is_exact and "word" not in case.filters:
        for beam in 40, 200:
            yield as_drawn(case).under("hnsw.iterative_scan = strict_order", f"hnsw.ef_search = {beam}")
