#!/usr/bin/env python3
"""Compares searches of texts and sparse vectors with a sequential scan, to the last bit.

Prints TAP, with one case for each table. The PG* variables name the server; the user must be a superuser.
"""

import re
from collections import Counter
from random import Random
from typing import Any

import cases
import tap
from compare import SEARCHES, SESSION
from driver import SEARCHES_PER_TABLE, Session, is_finite, none_of, rank, read_arguments, run_case
from text_cases import Table

WAYS = {
    "Vector Search": "Vector Search",
    "Match Count": "Match Count",
    "a bitmap": r"Bitmap Index Scan on \w+_v_idx",
    "an ordered index scan": r"_v_idx on .*\n(.*Index Cond.*\n)? *Order By",
    "an unordered index scan": r"_v_idx on .*\n.*Index Cond.*(\n(?! *Order By)|$)",
}
FORMS = ["a constant", "a cursor", "a generic plan", "a lateral join"]
MATCHES = ["true", "true", "v @@ $2", "v @@ $2", "v @@ $2", "v @@ $3", "v @@ $2 AND v @@ $3", "(v @@ $2 OR v @@ $3)"]
MATCHES += ["v @@ $2 AND NOT v @@ $3", "v @@ ANY (ARRAY[$2, $3])"]
ORDERS = [("", "d")] * 4 + [("", "d, id"), ("", "d NULLS FIRST"), ("-", "d DESC"), ("-", "d DESC NULLS LAST, id")]
SWITCHED_OFF = {"enable_seqscan": 0.9, "enable_sort": 0.8, "enable_bitmapscan": 0.2, "vecext.enable_filtered_scan": 0.3}
NO_INDEXES = dict.fromkeys(
    ["enable_indexscan", "enable_indexonlyscan", "enable_bitmapscan", "vecext.enable_filtered_scan"], "off"
)


def bind(query: str, arguments: list[str]) -> str:
    return re.sub(r"\$(\d)", lambda found: arguments[int(found[1]) - 1], query)


def random_search(session: Session, table: Table, probe: list[str]) -> str:
    """Takes a row of probes as $1 to $3. Gives $1, the id and the sort key; a count has neither of the last two."""
    random, distance = table.random, f"(v {table.operator} $2)"
    condition = random.choice(MATCHES).replace("@@", table.matches)
    if random.random() < 0.4:
        condition += " AND " + random.choice(cases.FILTERS).format(n="$1")
    if random.random() < 0.2:
        met = session.run(bind(f"SELECT {distance} FROM items ORDER BY id LIMIT 30", probe))
        condition += (
            f" AND {distance} {random.choice(['<', '<='])} {random.choice([0, *(d for (d,) in met if is_finite(d))])}"
        )
    sign, order = random.choice(ORDERS)
    source = f"FROM items WHERE {condition}"
    selects = [f"id, {sign}{distance} AS d {source} ORDER BY {order}", f"id, 0 {source}", f"count(*), 0 {source}"]
    return "SELECT $1, " + random.choices(selects, [6, 1, 3])[0]


def statements_of(session: Session, table: Table, form: str, query: str, probes: list[list[str]]) -> list[str]:
    if form == "a generic plan":
        session.set_local({"plan_cache_mode": "force_generic_plan"})
        session.run(f"DEALLOCATE ALL; PREPARE search (int, {table.query_type}, {table.query_type}) AS {query}")
        return [bind("EXECUTE search ($1, $2, $3)", probe) for probe in probes]
    if form == "a lateral join":
        outer = f"SELECT * FROM probes WHERE n IN ({', '.join(probe[0] for probe in probes)}) OFFSET 0"
        return [f"SELECT found.* FROM ({outer}) probe, LATERAL ({bind(query, ['n', 'q', 'other'])}) found"]
    return [("DECLARE found NO SCROLL CURSOR FOR " if form == "a cursor" else "") + bind(query, probes[0])]


def check_rows(got: list[Any], matches: list[Any], page: slice, query: str) -> None:
    """Any of several tied rows is right, unless the id decides."""
    found, right = ([(row, rank(d)) for _, row, d in rows] for rows in (got, matches))
    none_of(list(Counter(found) - Counter(right)), "rows that repeat, do not match or have another score or count")
    tap.same(len(found), len(right[page]), "rows")
    pairs = zip(found, right[page], strict=True)
    none_of([(a, b) for a, b in pairs if a[1] != b[1] or (a != b and query.endswith(", id"))], "misplaced rows")


def check_search(session: Session, table: Table, ways: Counter[str]) -> None:
    random, form = table.random, table.random.choice(FORMS)
    literals = ", ".join(f"quote_nullable({column}) || '::{table.query_type}'" for column in ("q", "other"))
    probes = session.run("BEGIN", f"SELECT n::text, {literals} FROM probes ORDER BY n")
    probes = random.sample(probes, 3 if form in ("a generic plan", "a lateral join") else 1)
    query, scans = random_search(session, table, probes[0]), session.run("SAVEPOINT reference", SEARCHES)
    session.set_local(NO_INDEXES)
    right = [session.run(bind(query, probe)) for probe in probes]
    tap.same(session.run("ROLLBACK TO reference", SEARCHES), scans, "index scans after the reference")

    last = len(right[0])
    limit, offset = random.choice([1, 10, 10, 130, last, 10**10]), random.choice([0] * 9 + [last // 2, last, last + 1])
    session.set_local(
        cases.random_settings(random) | {name: "off" for name, share in SWITCHED_OFF.items() if random.random() < share}
    )
    statements = statements_of(session, table, form, f"{query} LIMIT {limit} OFFSET {offset}", probes)
    plan = "\n".join(line for (line,) in session.run(f"EXPLAIN {statements[0]}"))
    rows = [row for statement in statements for row in session.run(statement)]
    if form == "a cursor":
        rows = session.run(f"FETCH {random.choice([1, 5, 45])} found")
    if session.run(SEARCHES) != scans:
        ways.update([form, *(way for way, pattern in WAYS.items() if re.search(pattern, plan))])
    if form == "a cursor":
        rows += session.run(table.write(), "FETCH ALL found") + session.run("FETCH 1 found")
    for probe, matches in zip(probes, right, strict=True):
        check_rows([row for row in rows if row[0] == int(probe[0])], matches, slice(offset, offset + limit), query)
    session.run(random.choice(["COMMIT", "ROLLBACK"]))


def check_table(session: Session, table: Table, ways: Counter[str]) -> None:
    session.run("CREATE EXTENSION IF NOT EXISTS vecext", *SESSION, *table.load())
    for _ in range(SEARCHES_PER_TABLE):
        if table.random.random() < 0.15:
            session.run(table.random.choice([table.write(), table.insertion(70), "VACUUM items"]), table.new_probes())
        check_search(session, table, ways)


def main() -> None:
    arguments = read_arguments(__doc__)
    ways: Counter[str] = Counter()
    for number in range(arguments.tables):
        table = Table(Random(f"{arguments.seed}/{number}"), number)
        run_case(arguments, number, table.opclass, check_table, table, ways)
    for way in [*WAYS, *FORMS]:
        tap.case(f"{ways[way]} searches read the index with {way}", tap.same, ways[way] > arguments.tables / 4, True)
    tap.finish()


if __name__ == "__main__":
    main()
