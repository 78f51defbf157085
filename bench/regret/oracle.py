"""The right answer of a case, without vecext: plain PostgreSQL answers the filter, and numpy gives the distances."""

from dataclasses import replace
from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray

from bench.regret.cases import Case
from bench.regret.corpus import Corpus, Scores
from bench.regret.database import Database
from bench.regret.forms import LATERAL_SEARCHES, filled

Mask: TypeAlias = NDArray[np.bool_]
Rows = list[tuple[int, int, float | None]]

K1, B = 1.2, 0.75
TIE, TOLERANCE = 1e-5, 2e-4


def matching_chunks(database: Database, corpus: Corpus, case: Case) -> Mask:
    plain = replace(case, source="table", filters=[name for name in case.filters if name != "word"])
    database.use(case.method, case.statistics)
    ids = database.value(
        filled(f"SELECT string_agg(int4send(c.id), '') FROM {plain.rows()}", case.values).replace("%", "%%")
    )
    matches = np.zeros(corpus.rows, bool)
    matches[np.frombuffer(ids or b"", ">i4")] = True
    if "word" in case.filters:
        matches &= corpus.occurrences(case.values["word"]) > 0
    return matches


def negated_bm25(corpus: Corpus, words: str) -> Scores:
    """Infinite for a text that has none of the words."""
    counts = np.array([corpus.occurrences(word) for word in sorted(set(words.split()))])
    weights = np.log((corpus.rows + 1) / ((counts > 0).sum(1) + 0.5))
    scores = weights @ (counts * (K1 + 1) / (counts + K1 * (1 - B + B * corpus.lengths / corpus.lengths.mean())))
    return np.where(scores > 0, -scores, np.inf)


def distances_by_search(corpus: Corpus, case: Case) -> dict[int, Scores]:
    first = case.values["n"]
    if case.shape.ranks == "texts":
        return {0: negated_bm25(corpus, case.values["words"])}
    if case.shape_name == "like a chunk":
        return {0: 1 - (corpus.vectors @ corpus.vectors[case.values["chunk"]]).astype(float)}
    if case.shape_name == "lateral":
        return {n: 1 - corpus.similarities[n].astype(float) for n in range(first, first + LATERAL_SEARCHES)}
    return {0: 1 - corpus.similarities[first].astype(float)}


def gap_behind(distances: Scores, rows: int) -> float:
    """A distance behind at least so many rows, which rounding moves no row across."""
    ladder = np.sort(distances)[rows - 1 :]
    gaps = np.flatnonzero(np.diff(ladder) > TIE)
    return float(ladder[gaps[0] : gaps[0] + 2].mean()) if len(gaps) else 2.0


class Truth:
    """It also gives the case its value of :bound, which depends on the matches."""

    def __init__(self, database: Database, corpus: Corpus, case: Case) -> None:
        self.case = case
        self.skipped = case.values["skip"] if case.shape_name == "offset" else 0
        self.wanted = {"all within": corpus.rows, "min": 1}.get(case.shape_name, case.values["k"] + self.skipped)
        self.scores: dict[int, Scores] = {}  # by search and id; infinite for what must not be returned
        self.best: dict[int, Scores] = {}
        self.matches = 0
        self.depth = self.matches_read = 0  # the chunks and the matches up to the last row of the answer
        matches = matching_chunks(database, corpus, case)
        for search, distances in distances_by_search(corpus, case).items():
            self.add_search(search, corpus, distances, matches & np.isfinite(distances))

    def within_bound(self, distances: Scores, matches: Mask) -> Mask:
        values = self.case.values
        if self.case.shape.bound == "upper":
            values["bound"] = gap_behind(distances, self.case.rows_within_bound)
            return np.asarray(matches & (distances < values["bound"]))
        if self.case.shape.bound == "lower":
            rows_seen = min(values["skip"], max(int(matches.sum()) // 2, 1))
            values["bound"] = gap_behind(distances[matches], rows_seen)
            return np.asarray(matches & (distances > values["bound"]))
        return matches

    def add_search(self, search: int, corpus: Corpus, distances: Scores, matches: Mask) -> None:
        shape = self.case.shape
        scores = np.where(self.within_bound(distances, matches), distances, np.inf)
        if shape.ranks == "documents":
            scores = np.minimum.reduceat(scores, np.flatnonzero(np.diff(corpus.documents, prepend=-1)))
        elif shape.ranks == "table":
            scores = scores.min(keepdims=True)
        elif shape.ranks == "ids":
            scores = np.where(np.isfinite(scores), -np.arange(corpus.rows), np.inf)
        best = np.sort(scores[np.isfinite(scores)])[: self.wanted]
        end = self.case.values["bound"] if shape.bound == "upper" else np.inf
        is_read = distances <= (best[-1] if len(best) == self.wanted and shape.ranks != "ids" else end)
        self.scores[search], self.best[search], self.matches = scores, best, int(matches.sum())
        self.depth = max(self.depth, int(is_read.sum()))
        self.matches_read = max(self.matches_read, int((is_read & matches).sum()))

    def judge(self, rows: Rows) -> tuple[str, float]:
        """Returns what is wrong, if anything, and the recall.

        An approximate answer may miss three rows, or 30 %. Only under an upper bound may it be short.
        """
        shape, missed, total = self.case.shape, 0, 0
        if any(row[0] not in self.best for row in rows):
            return "filter", 0
        for search, best in self.best.items():
            own = [row for row in rows if row[0] == search and row[2] is not None]  # min() of no rows is NULL
            ids, given = [row[1] for row in own], np.array([row[2] for row in own])
            true, due = self.scores[search][ids], len(best[self.skipped :])
            faults = {
                "filter": np.isinf(true).any(),
                "duplicate": len(set(ids)) < len(ids),
                "count": len(ids) > due or (len(ids) < due and shape.bound != "upper"),
                "score": not (abs(true - given) <= TOLERANCE).all(),
                "order": (np.diff(given) < -shape.ties).any(),
            }
            for fault, is_present in faults.items():
                if is_present:
                    return fault, 0
            missed += due - int((true <= best[-1:] + TIE + shape.ties).sum())
            total += len(best)
        allowed = 0 if shape.is_exact else max(3, 0.3 * total)
        return "recall" if missed > allowed else "", 1 - missed / max(total, 1)
