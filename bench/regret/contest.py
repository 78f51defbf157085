"""Runs a case against its rivals. Its regret is its cost over that of the cheapest way that is as right."""

from dataclasses import dataclass, field
from math import inf
from typing import NamedTuple

import psycopg

from bench.regret.calls import Attempt, as_drawn, policy_sql, prepare
from bench.regret.cases import Case
from bench.regret.corpus import Corpus
from bench.regret.database import Database
from bench.regret.forms import filled
from bench.regret.meters import Meter, run_explained
from bench.regret.oracle import Truth
from bench.regret.rivals import pgvector_attempts, rivals

DRAWN = "as drawn"
ENOUGH_RECALL = 0.95


class Outcome(NamedTuple):
    cost: float
    fault: str
    recall: float


@dataclass
class Result:
    case: Case
    meter: Meter
    fault: str
    recall: float
    matches: int
    depth: int
    costs: dict[str, float]
    less_right: dict[str, Outcome] = field(default_factory=dict)
    plan: str = ""

    @property
    def cost(self) -> float:
        return self.costs[DRAWN]

    @property
    def best(self) -> str:
        return min(self.costs, key=self.costs.__getitem__)

    @property
    def least(self) -> float:
        return self.costs[self.best]

    @property
    def regret(self) -> float:
        return self.cost / self.least

    def is_over(self, factor: float) -> bool:
        return self.regret > factor and self.cost - self.least >= self.meter.per_ms

    def add_rival(self, name: str, outcome: Outcome) -> None:
        if not outcome.fault and outcome.recall >= min(self.recall, ENOUGH_RECALL):
            self.costs[name] = outcome.cost
        else:
            self.less_right[name] = outcome

    def line(self) -> str:
        verdict = f"{self.regret:.1f}x ({self.best})"
        if self.fault:
            verdict = f"WRONG ({self.fault}), recall {self.recall:.2f}"
        return f"#{self.case.number} {verdict}, {self.cost:.1f} {self.meter.unit}: {self.case.description()}"

    def details(self) -> dict[str, object]:
        case = self.case
        figures = "fault", "recall", "matches", "depth", "cost", "best", "regret", "costs", "less_right", "plan"
        return {
            "number": case.number,
            **case.traits(),
            "policy": policy_sql(case) if case.has_policy else "",
            "sql": filled(case.sql(), case.values | {"q": f"question {case.values['n']}"}),
            **{name: getattr(self, name) for name in figures},
        }


@dataclass
class Contest:
    corpus: Corpus
    meter: Meter
    ours: Database
    before: Database | None = None
    pgvector: Database | None = None
    keeps_plans: bool = False

    def attempt(self, database: Database, truth: Truth, attempt: Attempt, to_beat: float = inf) -> Outcome:
        """An error ends the run, also a rival's."""
        try:
            rows, cost = self.meter.measure(database, prepare(database, truth.case, attempt), to_beat)
        except psycopg.Error as error:
            error.add_note(f"#{truth.case.number}, {truth.case.description()}: {attempt}")
            raise
        return Outcome(cost, *truth.judge(rows))

    def plan(self, case: Case) -> str:
        return run_explained(self.ours, prepare(self.ours, case, as_drawn(case)))[1]

    def run(self, case: Case) -> Result:
        truth, drawn = Truth(self.ours, self.corpus, case), as_drawn(case)
        cost, fault, recall = self.attempt(self.ours, truth, drawn)
        result = Result(case, self.meter, fault, recall, truth.matches, truth.depth, {DRAWN: cost})
        for rival in rivals(case, truth):
            if rival.least_ms * self.meter.per_ms < result.least:
                result.add_rival(rival.name, self.attempt(self.ours, truth, rival.attempt, result.least))
        if self.before:
            result.add_rival("before", self.attempt(self.before, truth, drawn, cost))
        for attempt in pgvector_attempts(case):
            if self.pgvector and "pgvector" not in result.costs:
                result.add_rival("pgvector", self.attempt(self.pgvector, truth, attempt, cost))
        if self.meter.is_noisy and 2 < result.regret < 6:
            result.costs[DRAWN] = min(cost, self.attempt(self.ours, truth, drawn).cost)
        if self.keeps_plans:
            result.plan = self.plan(case)
        return result
