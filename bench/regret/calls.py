"""Sets a session up for a statement: its settings, its policy, and the function or prepared statement around it."""

import re
from typing import NamedTuple

from bench.regret.cases import Case
from bench.regret.database import Database
from bench.regret.forms import FUNCTIONS, PARAMETER, filled, type_of


class Attempt(NamedTuple):
    """One way to get the rows of a case."""

    sql: str
    call: str
    has_policy: bool
    settings: tuple[str, ...] = ()

    def under(self, *settings: str) -> "Attempt":
        return self._replace(settings=self.settings + settings)


def as_drawn(case: Case) -> Attempt:
    return Attempt(case.sql(), case.call, case.has_policy)


def define_call(database: Database, attempt: Attempt) -> str:
    if attempt.call == "literal":
        return attempt.sql
    names = sorted(set(PARAMETER.findall(attempt.sql)))
    types, arguments = ", ".join(map(type_of, names)), ", ".join(f":{name}" for name in names)
    body = PARAMETER.sub(lambda match: f"${names.index(match[1]) + 1}", attempt.sql)
    if attempt.call in FUNCTIONS:
        database.run(f"""DROP FUNCTION IF EXISTS drawn; CREATE FUNCTION drawn({types})
            RETURNS TABLE (o1 int, o2 int, o3 float8) LANGUAGE {FUNCTIONS[attempt.call].format(body)}""")
        return f"SELECT * FROM drawn({arguments})"
    mode = "force_generic_plan" if attempt.call == "generic" else "auto"
    database.run(f"PREPARE drawn({types}) AS {body}; SET plan_cache_mode = {mode}")
    return f"EXECUTE drawn({arguments})"


def policy_sql(case: Case) -> str:
    condition = re.sub(r"\bc\.", "chunks.", case.conditions()[0])
    settings = "".join(f"SET app.my_{name} = '{case.values[name]}'; " for name in PARAMETER.findall(condition))
    condition = PARAMETER.sub(lambda match: f"current_setting('app.my_{match[1]}')::{type_of(match[1])}", condition)
    return f"{settings}ALTER POLICY visible ON chunks USING ({condition}); SET ROLE searcher"


def prepare(database: Database, case: Case, attempt: Attempt) -> str:
    """Returns the text to send."""
    database.use(case.method, case.statistics)
    if attempt.settings:
        database.run("".join(f"SET {setting};" for setting in attempt.settings))
    call = define_call(database, attempt)
    if attempt.has_policy:
        database.run(policy_sql(case))
    if attempt.call != "literal":
        for values in case.earlier_values:  # PostgreSQL may then keep a generic plan
            database.run("EXPLAIN " * (attempt.call == "prepared") + filled(call, case.values | values))
    return filled(call, case.values)
