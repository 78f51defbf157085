"""Random conditions and policies on the tables of cases.py and text_cases.py.

They take their values from a row of probes. It has few columns, so the same expression often occurs in several terms.
"""

from dataclasses import dataclass
from random import Random

MORE_COLUMNS = """ALTER TABLE items ADD hits int NOT NULL DEFAULT 0,
    ADD author text GENERATED ALWAYS AS ('a' || (id % 40)::text) STORED,
    ADD tags text[] GENERATED ALWAYS AS (ARRAY['a' || a::text, 'a' || (b + 30)::text]) STORED,
    ADD readers jsonb GENERATED ALWAYS AS (('{"k": ' || b::text || ', "a' || (id % 41)::text || '": 1}')::jsonb) STORED"""
FILTER_INDEXES = ["(b, a)", "(author)", "USING hash (author)", "USING gin (tags)", "USING gin (readers)"]
FILTER_INDEXES += ["USING brin (b)", "(a) WHERE b < 3", "USING gin (readers payload_integer_ops (path = 'k'))"]

# The columns of probes, besides n and q. `bound` is a distance from q.
VALUES = {
    "teams": "int[]",
    "names": "text[]",
    "team": "int",
    "name": "text",
    "flag": "bool",
    "divisor": "int",
    "bound": "float8",
}

LISTS = ["a = ANY ({teams})", "b = ANY ({teams})", "id % 50 = ANY ({teams})", "author = ANY ({names})"]
ARRAYS = ["readers ? ANY ({names})", "author < ANY ({names})", "a < ANY ({teams})", "b > ANY ({teams})"] * 2
ARRAYS += ["readers ?| {names}", "tags && {names}", "b > ALL ({teams})", "author <> ALL ({names})"]
KEYS = ["a = {team}", "a < {team}", "b = {team} % 7", "(b, a) > (5, {team})", "author = {name}", "readers ? {name}"]
KEYS += ["b < 3", "a IS NULL", "id % 3 = 0", """readers ~@ '{{"must": {{"key": "k", "match": {{"value": 2}}}}}}'"""]
MEMBERS = "FROM members WHERE asker = {n}"
SUBQUERIES = [f"a IN (SELECT team {MEMBERS})", f"EXISTS (SELECT {MEMBERS} AND members.team = items.a)"]
SUBQUERIES += [f"b IN (SELECT team {MEMBERS})", f"a = ANY (ARRAY(SELECT team {MEMBERS}))"]
SUBQUERIES += ["EXISTS (SELECT FROM members WHERE asker = (SELECT {n}) AND members.team = items.a)"] * 2
FIXED = ["{flag}", "NOT {flag}", "{team} IS NULL", "{divisor} > 0", "cardinality({names}) = 0"]
# Each fails if it is evaluated without its guard.
GUARDED = ["{divisor} <> 0 AND a = 12 / {divisor}", "{divisor} <> 0 AND (b, a) > (5, 12 / {divisor})"]
GUARDED += ["{divisor} <> 0 AND a = ANY (array_append({teams}, 12 / {divisor}))"]

# peek_* report each row that they see. my_* give the values of the probe in app.asker, and report a changed setting.
FUNCTIONS = [
    f"""CREATE OR REPLACE FUNCTION peek_{kind}(id int, hits int) RETURNS bool {kind} COST 0.001 LANGUAGE plpgsql
        AS $$ BEGIN RAISE NOTICE 'row % %', id, hits; RETURN true; END $$"""
    for kind in ("immutable", "stable", "volatile")
]
FUNCTIONS += [
    "CREATE OR REPLACE FUNCTION holds(answer bool) RETURNS bool VOLATILE LANGUAGE plpgsql AS 'BEGIN RETURN answer; END'",
    """CREATE OR REPLACE FUNCTION my_value(name text) RETURNS text STABLE LANGUAGE plpgsql AS $$ BEGIN
        IF NOT (current_setting('enable_indexscan')::bool AND current_setting('enable_indexonlyscan')::bool) THEN
            IF current_setting('app.is_tested')::bool THEN RAISE NOTICE 'setting'; END IF;
        END IF;
        RETURN nullif(current_setting('app.' || name), 'NULL');
    END $$""",
]


def random_values(random: Random, n: int) -> str:
    """Fills in a row of probes. Lists have NULLs and duplicates."""

    def array(choices: list[str]) -> str:
        size = random.choice([0, 1, 2, 2, 3, 3, 30])
        return "NULL" if random.random() < 0.05 else "'{" + ",".join(random.choices(choices, k=size)) + "}'"

    teams = array(["NULL", *map(str, range(7)), *map(str, range(50))])
    names = array(["NULL", *(f"a{i}" for i in range(40))])
    return f"""UPDATE probes SET teams = {teams}, names = {names}, team = {random.choice(["NULL", 1, 3, 8, 40])},
        name = 'a{random.randrange(40)}', flag = {random.choice(["true", "true", "false", "false", "NULL"])},
        divisor = {random.choice([0, 0, 2, 3])} WHERE n = {n}"""


def random_load(random: Random, steps: list[str], operator: str, query_type: str, probes: range) -> list[str]:
    """`steps` make items (id, a, b, v) and probes (n, q)."""
    filling = next(i for i, step in enumerate(steps) if step.startswith("INSERT"))
    distance = f"(v {operator} q)"
    return [
        "DROP TABLE IF EXISTS members, anchors CASCADE",
        *steps[:filling],
        MORE_COLUMNS,
        *steps[filling:],
        *(f"CREATE INDEX ON items {index}" for index in FILTER_INDEXES if random.random() < 0.75),
        "ALTER TABLE probes " + ", ".join(f"ADD {name} {type_name}" for name, type_name in VALUES.items()),
        *(random_values(random, n) for n in probes),
        f"""UPDATE probes SET bound = (SELECT percentile_disc(n * 0.05) WITHIN GROUP (ORDER BY {distance})
            FROM items WHERE {distance} < 'Infinity')""",
        """CREATE TABLE members AS SELECT n AS asker, unnest(teams) AS team FROM probes
            UNION ALL SELECT 3, generate_series(20, 2000); CREATE INDEX ON members (asker, team)""",
        "CREATE TABLE anchors AS SELECT 0 AS nowhere, 0 AS hits",
        *FUNCTIONS,
        "DROP FUNCTION IF EXISTS my_q",
        *(
            f"""CREATE OR REPLACE FUNCTION my_{name}() RETURNS {type_name} STABLE LANGUAGE plpgsql
                AS $$ BEGIN RETURN public.my_value('{name}'); END $$"""
            for name, type_name in (VALUES | {"n": "int", "q": query_type}).items()
        ),
        "GRANT ALL ON items, probes, members, anchors TO pg_monitor",
        "ANALYZE items, probes, members, anchors",
    ]


@dataclass(frozen=True)
class Grammar:
    """Conditions are templates, with the names of the values in braces."""

    random: Random
    distance: str
    matches: str  # the condition that an exact index answers, or empty
    has_subqueries: bool

    def term(self, family: list[str]) -> str:
        random = self.random
        if random.random() < 0.7:
            return random.choice(family)
        others = [*LISTS, *ARRAYS, *KEYS, *(SUBQUERIES * 2 if self.has_subqueries else [])]
        return random.choice(["", "", "", "NOT "]) + f"({random.choice(others)})"

    def tree(self, family: list[str], depth: int) -> str:
        random = self.random
        if depth == 0 or random.random() < 0.35:
            return self.term(family)
        branches = [self.tree(family, depth - 1) for _ in range(random.choice([1, 1, 2, 3]))]
        if len(branches) == 1 or random.random() < 0.4:
            branches.insert(random.choice([0, 0, len(branches)]), random.choice(FIXED))
        return "(" + (" AND ", " OR ")[depth % 2].join(branches) + ")"

    def bound(self) -> str:
        return self.random.choice([f"{self.distance} <= {{bound}}", f"-{self.distance} > -{{bound}}"])

    def conditions(self, bound_share: float) -> list[str]:
        """Most of their terms have the same value."""
        random = self.random
        value = random.choice(["{teams}", "{names}", "{names}", "{team}", *(["{n}"] if self.has_subqueries else [])])
        family = [term for term in (*LISTS, *LISTS, *ARRAYS, *KEYS, *SUBQUERIES) if value in term]
        found = [self.tree(family, random.choice([1, 1, 3])) for _ in range(random.choice([1, 1, 2, 2, 3]))]
        if random.random() < 0.3:  # an optional filter beside another use of its value
            found = [f"({random.choice(FIXED)} OR {random.choice(family)})", random.choice(family)]
        if random.random() < bound_share:
            found[random.choice([0, -1]) :] = [self.bound()]
        if self.matches and random.random() < 0.3:
            found.append(self.matches)
        random.shuffle(found)
        return found

    def guarded(self) -> str:
        random = self.random
        return f"({random.choice(FIXED)} OR ({random.choice(GUARDED)}) OR {random.choice(LISTS + KEYS)})"

    def policies(self) -> list[str]:
        """Each restrictive policy has a security level of its own."""
        random, steps = self.random, []
        conditions = self.conditions(bound_share=0.4)
        for number, condition in enumerate(conditions):
            kind = "PERMISSIVE" if number == 0 or random.random() < 0.2 else "RESTRICTIVE"
            tested = f"holds({condition})" if random.random() < 0.1 else condition
            steps.append(f"CREATE POLICY p{number} ON items AS {kind} USING ({tested})")
        return steps
