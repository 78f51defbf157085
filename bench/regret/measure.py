"""Draws searches as applications write them, judges their answers, and compares their CPU time with their rivals'.

The servers must be scratch servers on this machine, with a superuser. Each keeps a database regret_ROWSxDIMENSIONS.
"""

import argparse
import json
import os
import re
from collections import Counter
from pathlib import Path
from statistics import mean, median

import numpy as np

from bench.dense.matrices import read_matrix
from bench.regret.cases import draw_case, vector_text
from bench.regret.contest import Contest, Result
from bench.regret.corpus import SUBTOPICS, Corpus, synthetic_vectors
from bench.regret.database import METHODS, Database, binary
from bench.regret.meters import CPU, WORK, cpu_clock_ms
from bench.report.records import record, say

COSTLY = 3
PLAIN_SEARCH = "SELECT id FROM chunks ORDER BY embedding <=> $1 LIMIT 10"
QUERIES_PER_TURN = 20


def case_numbers(text: str) -> list[int]:
    if text.isdigit():
        return list(range(1, int(text) + 1))
    ranges = [part.split("-") for part in text.split(",") if part]
    return [number for ends in ranges for number in range(int(ends[0]), int(ends[-1]) + 1)]


def read_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--base", type=Path, help="an fbin file; without it, vectors of 384 dimensions are generated")
    parser.add_argument("--queries", type=Path, help="an fbin file")
    parser.add_argument("--rows", type=int, default=30000)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--cases", type=case_numbers, default="250", help="a count, or numbers such as 7-7 or 3,20-25")
    parser.add_argument("--only", default="", help="a regular expression for the descriptions of the cases to run")
    parser.add_argument("--server", default="", help="a conninfo; by default the PG* variables")
    parser.add_argument("--before", help="the conninfo of an earlier build")
    parser.add_argument("--pgvector", help="the conninfo of pgvector")
    parser.add_argument("--rounds", type=int, default=0, help="of plain searches beside the earlier build")
    parser.add_argument("--counted", action="store_true", help="count rows and buffers instead of CPU time")
    parser.add_argument("--report", type=Path, help="gets a line of JSON for each case")
    options = parser.parse_args()
    if bool(options.base) != bool(options.queries):
        parser.error("--base and --queries go together")
    if options.rows < SUBTOPICS:
        parser.error(f"--rows must be at least {SUBTOPICS}")
    return options


def make_corpus(options: argparse.Namespace) -> Corpus:
    if not options.base:
        return Corpus(*synthetic_vectors(options.rows))
    base = read_matrix(options.base)
    if len(base) < options.rows:
        raise SystemExit(f"{options.base} has only {len(base)} rows")
    return Corpus(base[: options.rows], read_matrix(options.queries))


def run_cases(contest: Contest, options: argparse.Namespace) -> list[Result]:
    results = []
    with open(options.report or os.devnull, "w") as report:
        for number in options.cases:
            case = draw_case(options.seed, number, contest.corpus)
            if re.search(options.only, case.description()):
                results.append(result := contest.run(case))
                print(json.dumps(result.details()), file=report, flush=True)
                if result.fault or result.is_over(COSTLY):
                    say(result.line())
    return results


def summarize(results: list[Result], cost: str) -> None:
    for trait in "shape", "method", "statistics", "call", "source", "link":
        every = Counter(r.case.traits()[trait] for r in results)
        if costly := Counter(r.case.traits()[trait] for r in results if r.is_over(COSTLY)):
            shares = (f"{name or 'none'} {count}/{every[name]}" for name, count in costly.most_common())
            say(f"over {COSTLY} times, by {trait}: {', '.join(shares)}")
    record("vecext", "statements", len(results))
    record("vecext", "wrong answers", sum(bool(r.fault) for r in results))
    record("vecext", "mean recall", mean(r.recall for r in results))
    for factor in 10, COSTLY:
        record("vecext", f"over {factor} times the best rival", 100 * mean(r.is_over(factor) for r in results), "%")
    record("vecext", "median regret", median(r.regret for r in results))
    record("vecext", f"{cost} of all : best rivals", sum(r.cost for r in results) / sum(r.least for r in results))
    for peer in "before", "pgvector":
        if shared := [r for r in results if peer in r.costs]:
            record(
                "vecext", f"{cost} of all : {peer}", sum(r.cost for r in shared) / sum(r.costs[peer] for r in shared)
            )


def time_turn(database: Database, corpus: Corpus, first: int, call: str) -> float:
    questions, start = corpus.questions[first : first + QUERIES_PER_TURN], cpu_clock_ms(database)
    if call == "prepared":
        database.repeat(PLAIN_SEARCH, map(binary, questions))
    else:
        for text in list(map(vector_text, questions)):
            database.run(PLAIN_SEARCH.replace("$1", f"'{text}'"))
    return cpu_clock_ms(database) - start


def compare_plain_searches(builds: list[Database], corpus: Corpus, rounds: int) -> None:
    """The builds take turns on one core, with equal effort. The median of the turns' ratios counts."""
    for method in METHODS["vecext"]:
        for database in builds:
            database.pin({max(os.sched_getaffinity(0))})
            database.use(method)
            database.run("SET hnsw.ef_search = 40")
        for call in "prepared", "unprepared":
            turns = list(range(0, len(corpus.questions), QUERIES_PER_TURN)) * rounds
            ours, before = np.array([[time_turn(build, corpus, first, call) for build in builds] for first in turns]).T
            record("vecext", f"plain search, {method}, {call}: CPU : before", median(ours / before))


def main() -> None:
    options = read_options()
    corpus = make_corpus(options)
    ours = Database(options.server, corpus)
    before = Database(options.before, corpus) if options.before else None
    pgvector = Database(options.pgvector, corpus, "vector") if options.pgvector else None
    contest = Contest(corpus, WORK if options.counted else CPU, ours, before, pgvector, bool(options.report))
    if results := run_cases(contest, options):
        summarize(results, "work" if options.counted else "CPU")
    if before and options.rounds:
        compare_plain_searches([ours, before], corpus, options.rounds)
    for database in filter(None, (ours, before, pgvector)):
        database.close()


if __name__ == "__main__":
    main()
