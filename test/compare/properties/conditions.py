#!/usr/bin/env python3
"""Checks that searches pass the same rows as PostgreSQL's scan and sort, whatever the conditions, policies and locks.

Prints TAP, with one case for each table. The PG* variables name the server; the user must be a superuser.
"""

from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from random import Random
from typing import Any

import cases
import condition_cases
import psycopg
import tap
import text_cases
from compare import SESSION
from condition_cases import VALUES, Grammar
from driver import SEARCHES_PER_TABLE, Distance, Session, Settings, none_of, rank, read_arguments, run_case
from properties import NODE, Promises, check_rows, promises_of
from text_properties import NO_INDEXES
from waiting import wait_until

Row = tuple[int, int, Distance]  # the probe, the id and the distance
Literals = dict[str, str]

SOURCES = ["constants", "parameters", "subqueries", "functions", "an outer row", "an outer row", "an outer row"]
PLAIN, LOCKING, NESTED = "a search", "FOR UPDATE", "a search within a recheck"
WRITES = {"UPDATE": ("UPDATE items SET hits = items.hits", "FROM"), "DELETE": ("DELETE FROM items", "USING")}
FORMS = [PLAIN] * 5 + [LOCKING] * 3 + [NESTED, *WRITES]
CHANGES = [
    "b = b",
    "a = (a + 7) % 50",
    "b = (b + 1) % 7",
    "v = (SELECT v FROM items next WHERE next.id = items.id + 1)",
]
ALL_ROWS = 10**6
EXACT_KINDS = [0, 1, 4, 5]  # the different ones of text_cases.KINDS
EXACT = Promises(distances=True, order=True, count=True, nearest=True, only_finite=False)
SETTINGS = ["vecext.filter_strategy", "vecext.storage_shortcuts", "hnsw.use_copy", "work_mem"]


@dataclass(frozen=True)
class Subject:
    """A table of either kind."""

    label: str
    steps: list[str]
    operator: str
    query_type: str
    matches: str  # see Grammar
    vectors: cases.Table | None  # None if the index is exact
    is_partitioned: bool


def random_subject(random: Random, number: int) -> Subject:
    """Tables take the kinds of index in turn."""
    place = number % (len(cases.KINDS) + len(EXACT_KINDS))
    if place < len(cases.KINDS):
        table = cases.random_table(random, place)
        table = replace(table, dims=min(table.dims, 128))
        steps = cases.random_load(random, table)
        query_type = table.type.replace("bit", "varbit")
        return Subject(table.index, steps, table.operator, query_type, "", table, "PARTITION" in "".join(steps))
    texts = text_cases.Table(random, EXACT_KINDS[place - len(cases.KINDS)])
    steps, matches = [*texts.load(), texts.insertion(600)], f"v {texts.matches} {{q}}"
    return Subject(texts.opclass, steps, texts.operator, texts.query_type, matches, None, "PARTITION" in "".join(steps))


@dataclass(frozen=True)
class Search:
    form: str
    source: str  # of its values
    probes: list[Literals]  # the first one also serves the policies and the functions my_*
    distance: str
    condition: str
    peek: str  # a further condition, which passes all rows
    limit: int  # ALL_ROWS: a write of the rows within a bound, instead of the nearest ones
    policies: list[str]
    change: str  # that another session commits while the search waits for it; may be empty

    def spelled(self, template: str, source: str) -> str:
        own = self.probes[0]
        names = {
            "constants": own,
            "parameters": {name: f"${number}" for number, name in enumerate(own, 1)},
            "subqueries": {name: f"coalesce((SELECT {name} FROM probes WHERE n = {own['n']}))" for name in own},
            "functions": {name: f"my_{name}()" for name in own},
            "an outer row": {name: f"probe.{name}" for name in own},
        }
        return template.format_map(names[source])

    def template(self) -> str:
        numbers = ", ".join(probe["n"] for probe in self.probes)
        outer = f"(SELECT * FROM probes WHERE n IN ({numbers}) OFFSET 0) probe" if self.source == "an outer row" else ""
        where, columns = f"WHERE {self.condition} AND {self.peek}", f"{{n}}, id, {self.distance}"
        nearest = f"ORDER BY {self.distance} LIMIT {self.limit}"
        write, joining = WRITES.get(self.form, ("", ""))
        if self.limit == ALL_ROWS:
            return f"{write} {outer and joining} {outer} {where} RETURNING {columns}"
        select = f"SELECT {columns} FROM items {where} {nearest} {'' if self.form == PLAIN else LOCKING}"
        if self.form == NESTED:
            rows = f"SELECT ARRAY[{columns}] FROM items {where} AND id <> nowhere {nearest}"
            locked = f"(SELECT ARRAY({rows}) AS rows FROM anchors FOR UPDATE) locked"
            select = (
                f"SELECT rows[i][1]::int, rows[i][2]::int, rows[i][3] FROM {locked}, generate_subscripts(rows, 1) i"
            )
        if outer:
            select = f"SELECT found.* FROM {outer}, LATERAL ({select}) found"
        return f"{write} {joining} ({select}) s (n, row, d) WHERE id = s.row RETURNING s.*" if write else select

    def statements(self, session: Session) -> list[str]:
        sql = self.spelled(self.template(), self.source)
        if self.source != "parameters":
            return [sql]
        types = ", ".join(literal.rpartition("::")[2] for literal in self.probes[0].values())
        session.run(
            f"SET LOCAL plan_cache_mode = force_generic_plan; DEALLOCATE ALL; PREPARE search ({types}) AS {sql}"
        )
        return [f"EXECUTE search ({', '.join(probe.values())})" for probe in self.probes]


def read_probes(session: Session, subject: Subject) -> list[Literals]:
    types = {"n": "int", "q": subject.query_type} | VALUES
    columns = ", ".join(f"quote_nullable({name}) || '::{type_name}'" for name, type_name in types.items())
    return [dict(zip(types, row, strict=True)) for row in session.run(f"SELECT {columns} FROM probes ORDER BY n")]


def random_search(random: Random, subject: Subject, probes: list[Literals]) -> Search:
    form, source = random.choice(FORMS), random.choice(SOURCES)
    is_written, is_nested = form in WRITES, form == NESTED
    is_range = is_written and subject.vectors is None  # only an exact index may find the rows to change
    source = "an outer row" if is_nested else source
    is_repeated = not is_written and (source == "an outer row" or (source == "parameters" and form == PLAIN))
    distance = f"(v {subject.operator} {{q}})"
    grammar = Grammar(random, distance, subject.matches, has_subqueries=True)
    policies = grammar.policies() if random.random() < 0.4 else []
    # PostgreSQL's own nodes keep the first result of such a subquery for all rechecks.
    if source == "an outer row" and (is_nested or (form != PLAIN and subject.is_partitioned)):
        grammar = replace(grammar, has_subqueries=False)
    conditions = grammar.conditions(bound_share=0.1) if random.random() < (0.4 if policies else 1) else ["true"]
    if is_range:
        conditions.append(grammar.bound())
    # The planner itself computes the values that it knows, and without their guards.
    if source in ("parameters", "subqueries", "an outer row") and not is_range and random.random() < 0.15:
        conditions.append(grammar.guarded())
    if form != PLAIN:  # IN must not become a join, whose recheck would keep the old partner
        conditions = [f"({condition} OR false)" for condition in conditions]
    change = f"UPDATE items SET hits = hits + 1, {random.choice(CHANGES)} WHERE id % 5 < {random.choice([1, 3])}"
    return Search(
        form,
        source,
        random.sample(probes if random.random() < 0.2 else probes[:6], 3 if is_repeated else 1),
        distance,
        " AND ".join(conditions),
        f"peek_{random.choice(['immutable', 'stable', 'volatile'])}(id, items.hits)" if policies else "true",
        ALL_ROWS if is_range else random.choice([1, 3, 10, 10, 60]),
        policies,
        {PLAIN: "", NESTED: "UPDATE anchors SET hits = hits + 1"}.get(form, change),
    )


def begin_as_reader(session: Session, search: Search, settings: Settings) -> None:
    values = (f"set_config('app.{name}', coalesce(({v})::text, 'NULL'), true)" for name, v in search.probes[0].items())
    session.run(f"BEGIN; SELECT {', '.join(values)}")
    session.set_local(settings | {"role": "pg_monitor"})


def read_without_indexes(session: Session, search: Search) -> tuple[list[Row], set[str]]:
    """All rows that pass, and the notices that peek_* may give."""
    begin_as_reader(session, search, NO_INDEXES | {"app.is_tested": "off"})
    rows = []
    for probe in search.probes:
        outer = f"(SELECT * FROM probes WHERE n = {probe['n']} OFFSET 0) probe"
        scan = f"SELECT {{n}}, id, {search.distance} FROM items WHERE {search.condition} ORDER BY 3"
        rows += session.run(search.spelled(f"SELECT found.* FROM {outer}, LATERAL ({scan}) found", "an outer row"))
    visible = session.run("SELECT format('row %s %s', id, hits) FROM items") if search.policies else []
    session.run("COMMIT")
    return rows, {notice for (notice,) in visible}


def run_beside(session: Session, statement: str, change: str) -> tuple[list[Row], bool]:
    """Also returns whether the statement had to wait."""
    session.script.append(f"-- Another session commits this while the next statement waits: {change}")
    is_blocked = f"SELECT pg_blocking_pids({session.connection.info.backend_pid}) <> '{{}}'".encode()
    with ThreadPoolExecutor(1) as pool:
        with psycopg.connect() as other:
            other.execute(change.encode())
            running = pool.submit(session.run, statement)
            wait_until(lambda: running.done() or other.execute(is_blocked).fetchall()[0][0], "a lock wait")
            has_waited = not running.done()
        return running.result(), has_waited


def random_settings(random: Random, subject: Subject) -> Settings:
    settings = {name: random.choice(cases.SETTINGS[name].split()) for name in SETTINGS if random.random() < 0.3}
    if subject.vectors is not None and random.random() < 0.15:
        settings.update([random.choice(cases.EXACT[subject.vectors.method])])
    return settings | ({"enable_sort": "off", "enable_seqscan": "off"} if random.random() < 0.7 else {})


def promises_for(subject: Subject, search: Search, settings: Settings) -> Promises:
    promises = EXACT
    if subject.vectors is not None:
        has_bound = "{bound}" in search.condition + "".join(search.policies)
        promises = promises_of(subject.vectors, NODE, [settings], has_bound)
    if " v = " in search.change:  # a rechecked row keeps its place
        return replace(promises, order=False, nearest=False)
    return promises


def set_policies(session: Session, random: Random, search: Search) -> None:
    steps = [f"DROP POLICY IF EXISTS p{number} ON items" for number in range(5)]
    steps += [search.spelled(policy, random.choice(["functions", "subqueries"])) for policy in search.policies]
    session.run(
        "; ".join([*steps, f"ALTER TABLE items {'ENABLE' if search.policies else 'DISABLE'} ROW LEVEL SECURITY"])
    )


def check_search(session: Session, random: Random, subject: Subject, search: Search, ways: Counter[str]) -> None:
    set_policies(session, random, search)
    right, visible = read_without_indexes(session, search)
    settings = random_settings(random, subject)
    begin_as_reader(session, search, settings | {"app.is_tested": "on"})
    statements, notices = search.statements(session), set()

    def note(diagnostic: Any) -> None:
        notices.add(diagnostic.message_primary)

    session.connection.add_notice_handler(note)
    plan = "\n".join(line for (line,) in session.run(f"EXPLAIN {statements[0]}"))
    got, has_waited = [], False
    if NODE in plan and search.change:
        got, has_waited = run_beside(session, statements[0], search.change)
    elif NODE in plan:
        got = [row for statement in statements for row in session.run(statement)]
    session.connection.remove_notice_handler(note)
    session.run("ROLLBACK")
    if search.form in WRITES:  # RETURNING has no order
        got.sort(key=lambda row: rank(row[2]))
    assert "setting" not in notices, "a function of the statement ran with changed settings"
    if NODE not in plan:
        return
    if has_waited:  # a row must pass both before and after the change
        after, visible_after = read_without_indexes(session, search)
        passed = {row[:2] for row in right}
        right, visible = [row for row in after if row[:2] in passed], visible | visible_after
    none_of(sorted(notice for notice in notices - visible if notice.startswith("row ")), "hidden rows that were seen")
    for n in {row[0] for row in right + got}:
        rows, matches = ([row[1:] for row in rows if row[0] == n] for rows in (got, right))
        check_rows(rows, dict(matches), search.limit, promises_for(subject, search, settings))
    if right and has_waited == bool(search.change):
        more = {
            "a policy": search.policies,
            "a bitmap": "Bitmap" in plan,
            "a write by a bound": search.limit == ALL_ROWS,
        }
        ways.update([search.form, search.source, *filter(more.get, more)])


def check_table(session: Session, random: Random, subject: Subject, ways: Counter[str]) -> None:
    load = condition_cases.random_load(random, subject.steps, subject.operator, subject.query_type, cases.PROBES)
    session.run("CREATE EXTENSION IF NOT EXISTS vecext", *SESSION, *load)
    probes = read_probes(session, subject)
    for number in range(SEARCHES_PER_TABLE):
        if number % 10 == 9:
            session.run("VACUUM items")
        check_search(session, random, subject, random_search(random, subject, probes), ways)


def main() -> None:
    arguments = read_arguments(__doc__)
    ways: Counter[str] = Counter()
    for number in range(arguments.tables):
        random = Random(f"{arguments.seed}/{number}")
        subject = random_subject(random, number)
        run_case(arguments, number, subject.label, check_table, random, subject, ways)
    for way in dict.fromkeys([*FORMS, *SOURCES, "a policy", "a bitmap", "a write by a bound"]):
        tap.case(f"{ways[way]} searches had rows to find with {way}", tap.same, ways[way] > 0, True)
    tap.finish()


if __name__ == "__main__":
    main()
