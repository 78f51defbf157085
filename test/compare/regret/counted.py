"""Judges a fixed draw of bench/regret by its answers and its counted work. The PG* variables name the server."""

import os
from statistics import mean

import tap

from bench.regret.calls import as_drawn, prepare
from bench.regret.cases import Case, draw_case
from bench.regret.contest import Contest
from bench.regret.corpus import Corpus, synthetic_vectors
from bench.regret.database import Database
from bench.regret.forms import FILTERS, SHAPES
from bench.regret.meters import WORK
from bench.regret.oracle import Truth

ROWS, CASES, SEED = 8000, 150, int(os.environ.get("REGRET_SEED", "1"))
MOST_REGRET, LEAST_RECALL = 8, 0.98


def draw_cases(corpus):
    """Beyond CASES, it takes only those with a shape or filter that is still missing."""
    missing, number = {*SHAPES, *FILTERS}, 0
    while number < CASES or missing:
        number += 1
        case = draw_case(SEED, number, corpus)
        forms = {case.shape_name, *case.filters}
        if number <= CASES or forms & missing:
            missing -= forms
            yield case


def check_oracle(database, corpus):
    values = draw_case(SEED, 1, corpus).values | {"k": 10}
    case = Case(0, "hnsw", "fresh", "group by", "literal", 0, filters=["other documents"], values=values)
    truth = Truth(database, corpus, case)
    values["k"] += 1
    *rows, next_row = database.connection.execute(prepare(database, case, as_drawn(case))).fetchall()
    answers = {
        "": rows,
        "filter": [(0, values["document"], 0), *rows[1:]],
        "duplicate": [rows[0], *rows[:-1]],
        "count": rows[:-1],
        "score": [(search, document, distance + 0.01) for search, document, distance in rows],
        "order": rows[::-1],
        "recall": [*rows[1:], next_row],
    }
    tap.same([truth.judge(answer)[0] for answer in answers.values()], list(answers))


def expect_none(contest, name, results):
    details = []
    for result in results:
        details += [result.line(), *contest.plan(result.case).splitlines()]
    if details:
        tap.fail(name, details)
    else:
        tap.succeed(name)


def check_recall(results):
    recall = mean(result.recall for result in results)
    assert recall >= LEAST_RECALL, f"it is {recall:.3f}"


def main():
    corpus = Corpus(*synthetic_vectors(ROWS))
    contest = Contest(corpus, WORK, Database("", corpus))
    tap.case("the oracle notices each kind of wrong answer", check_oracle, contest.ours, corpus)
    results = [contest.run(case) for case in draw_cases(corpus)]
    expect_none(contest, "all answers are right", [result for result in results if result.fault])
    tap.case(f"the mean recall is at least {LEAST_RECALL}", check_recall, results)
    for shape in SHAPES:
        costly = [result for result in results if result.case.shape_name == shape and result.is_over(MOST_REGRET)]
        expect_none(contest, f"{shape}: the work is within {MOST_REGRET} times the best rival's", costly)
    for result in sorted((result for result in results if result.is_over(1)), key=lambda result: -result.regret)[:5]:
        print("# among the worst:", result.line())
    tap.finish()


main()
