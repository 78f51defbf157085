"""The command of client.py that searches by several vectors. A query's examples are ten queries in a row."""

import numpy as np
from matrices import Matrix
from reads import NO_INDEX, USE_INDEX
from systems import Postgres, encode, literal
from target import Statement, Target, share_core

EXAMPLES = 10
FIVE_AND_FIVE = "ARRAY[{0}, {1}, {2}, {3}, {4}], ARRAY[{5}, {6}, {7}, {8}, {9}]"
ARGUMENTS = {
    "best_score": FIVE_AND_FIVE,
    "sum_scores": FIVE_AND_FIVE,
    "discover": "{0}, ARRAY[{1}, {2}, {3}, {4}], ARRAY[{6}, {7}, {8}, {9}]",
    "context": FIVE_AND_FIVE,
    "feedback": "{0}, ARRAY[{1}, {2}, {3}, {6}, {7}], '{{0.9, 0.8, 0.7, 0.2, 0.1}}', 1, 1, 0.5",
}


def distances(session: Postgres, queries: list[str]) -> list[list[float]]:
    statements = (f"SELECT v {session.operator()} {query} FROM items ORDER BY 1 LIMIT 10" for query in queries)
    return [[row[0] for row in session.connection.execute(sql)] for sql in statements]


def recall_by_score(found: list[list[float]], truth: list[list[float]]) -> float:
    """Many rows can have the same score, and then any of them is right."""
    hits = sum(distance <= best[-1] for own, best in zip(found, truth, strict=True) for distance in own)
    return hits / sum(map(len, truth))


def measure(target: Target, queries: Matrix, ef_search: list[int], rounds: int = 3, samples: int = 20) -> None:
    """Times each kind of vecquery beside a search for one vector, and measures its recall in a sample."""
    if len(queries) < EXAMPLES:
        raise SystemExit(f"{len(queries)} queries are too few for {EXAMPLES} examples")
    session, exact = target.connect(USE_INDEX), target.connect(NO_INDEX)
    target.prewarm(session)
    share_core(session)
    groups = [queries[(first + np.arange(EXAMPLES)) % len(queries)] for first in range(len(queries))]
    parameters = [list(map(encode, group)) for group in groups]
    nearest = {}
    for ef in ef_search:
        session.run(f"SET hnsw.ef_search = {ef}")
        nearest[ef] = Statement(session, session.nearest()).best([own[:1] for own in parameters], rounds).microseconds
        target.record(f"ef {ef}: nearest: CPU per query", nearest[ef], "us")
    for kind, arguments in ARGUMENTS.items():
        call = f"vecquery_{kind}({arguments})".format
        sql = session.nearest(query=call(*(f"${i + 1}" for i in range(EXAMPLES))))
        statement = Statement(session, sql, ", ".join(["vector"] * EXAMPLES))
        sample = [call(*(f"{literal(example)}::vector" for example in group)) for group in groups[:samples]]
        truth = distances(exact, sample)
        for ef in ef_search:
            session.run(f"SET hnsw.ef_search = {ef}")
            cost = statement.best(parameters, rounds).microseconds
            target.record(f"ef {ef}: {kind}: CPU per query", cost, "us")
            target.record(f"ef {ef}: {kind}: recall@10", recall_by_score(distances(session, sample), truth))
            target.record(f"{kind} : nearest, CPU at ef {ef}", cost / nearest[ef])
