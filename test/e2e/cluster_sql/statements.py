# statements.py: random statements, each run on a collection and on a local copy of its rows.

from tap import same

TOTALS = (
    "count(*)",
    "count(v)",
    "min(id), max(id)",
    "max(payload ->> 'city')",
    "sum((payload ->> 'n')::int)",
    "sum((payload ->> 'n')::real)",
    "avg((payload ->> 'i')::bigint)",
    "avg((payload ->> 'n')::real)",
    "min((payload -> 'n')::numeric) + 1",
    "count(*) FILTER (WHERE payload ? 'city')",
    "avg((payload ->> 'n')::int) FILTER (WHERE id < 100)",
)


def vector(draw):
    return str([draw.randrange(100) for _ in range(4)])


def distance(draw):
    return draw.choice(
        [
            f"d.v <-> '{vector(draw)}'",
            f"l1_distance(d.v, '{vector(draw)}')",
            f"d.half <#> '{vector(draw)}'",
            f"d.multi <#> '[{vector(draw)}, {vector(draw)}]'",
            f"d.sparse <#> '{{{draw.randrange(1, 12)}:1}}/4294967296'",
        ]
    )


def condition(draw, depth=2):
    if depth and draw.random() < 0.45:
        first, second = condition(draw, depth - 1), condition(draw, depth - 1)
        return draw.choice([f"({first} AND {second})", f"({first} OR {second})", f"NOT ({first})"])
    n, ids = draw.randrange(50), ", ".join(str(draw.randrange(-20, 400)) for _ in range(draw.randrange(1, 30)))
    city = draw.choice(["'Berlin'", "'it''s \\ \"x\"'", "'Köln'", "NULL::text", "'''; DROP TABLE t; --'"])
    return draw.choice(
        [
            f"d.payload ->> 'city' {draw.choice(['=', '<>', '<', 'ILIKE', 'IS DISTINCT FROM'])} {city}",
            f"d.payload ->> 'city' IN ({city}, 'Köln')",
            "d.payload ->> 'city' LIKE '%l_n'",
            f"(d.payload ->> 'n')::{draw.choice(['int', 'numeric', 'real', 'numeric(4, 1)'])} * 2 >= {n}.5",
            f"(d.payload -> 'i')::bigint % 50 = (SELECT {n})",
            "(d.payload #> '{a,b}')::boolean",
            f"d.payload #>> '{{tags,0}}' = '{n % 3}'",
            f"d.payload -> 'tags' -> 0 = '{n % 3}.0'",
            f"d.payload @> jsonb_build_object('city', {city})",
            "d.payload ?& '{n,city}'",
            f"""d.payload ~@ '{{"must": [{{"key": "n", "range": {{"lt": {n}}}}}]}}'""",
            f"payload_test(d.payload, 'city', 'match_keyword', to_jsonb(coalesce({city}, '')))",
            f"length(d.payload::text) % 7 = {n % 7}",
            f"d.v IS {draw.choice(['', 'NOT'])} NULL",
            f"d.v <-> '{vector(draw)}' < {n + 20}",
            f"d.sparse && '{{{n % 9 + 1}:1}}/4294967296'",
            f"d.id = {n - 10}",
            f"d.id > '{n * 8}'",
            f"d.id IN ({ids})",
            f"d.id = ANY (ARRAY[{ids}{draw.choice(['', ', NULL'])}])",
            f"d.id = md5('{n}9')::uuid",
            "current_user <> ''",
            f"d.id {draw.choice(['<', '<=', '>', '>='])} {n * 8 - 20}",
            f"d.payload -> 'n' {draw.choice(['<', '>=', '='])} '{n}'",
            f"d.payload @@ '$.n > {n}'",
            f"upper(d.payload ->> 'city') LIKE upper('%{draw.choice('BK')}%')",
            f"coalesce((d.payload ->> 'n')::int, 7) < {n}",
            f"((d.payload ->> 'n')::int > {n}) IS {draw.choice(['', 'NOT'])} {draw.choice(['TRUE', 'FALSE'])}",
            f"CASE WHEN d.payload ? 'city' THEN length(d.payload ->> 'city') ELSE 0 END < {n % 8}",
        ]
    )


def read(draw):
    """Its rows have one right order."""
    where, by = f"WHERE {condition(draw)}", distance(draw)
    limit = f"LIMIT {draw.choice([1, 3, 10, 70, 20000, '(SELECT 5)', 'NULL'])} OFFSET {draw.choice([0, 0, 4])}"
    some = f"o.number % {draw.choice([1, 7, 100])} = 0"
    key = draw.choice(["payload ->> 'city'", "payload -> 'n'", "(payload ->> 'n')::int / 7", "payload -> 'tags'"])
    way = draw.choice(["", "DESC", "DESC NULLS LAST", "NULLS FIRST"])
    totals = ", ".join(draw.sample(TOTALS, 3))
    return draw.choice(
        [
            f"SELECT count(*) FROM points d {where}",
            f"SELECT d.payload -> 'n', count(v) FROM points d {where} GROUP BY 1 ORDER BY 1",
            f"SELECT {totals} FROM points d {where}",
            f"SELECT {key}, {totals} FROM points d {where} GROUP BY 1 HAVING count(*) > 1 ORDER BY 1",
            f"SELECT DISTINCT {key} FROM points d {where} ORDER BY 1",
            f"SELECT id, {key} FROM points d {where} ORDER BY 2 {way}, id {limit}",
            f"SELECT id, payload, v, half, multi, sparse FROM points d {where} ORDER BY id {way} {limit}",
            f"SELECT number, id FROM points d JOIN orders o ON (payload ->> 'i')::int = doc {where} AND {some} ORDER BY 1, 2",
            f"SELECT {by} FROM points d {where} ORDER BY 1 {limit}",
            f"SELECT id, payload FROM points d {where} ORDER BY {by}, id {limit}",
            f"SELECT 1 - ({by}) FROM points d {where} ORDER BY 1 DESC {draw.choice(['', 'NULLS LAST'])} {limit}",
            f"SELECT DISTINCT {by} FROM points d {where} ORDER BY 1 {limit}",
            f"SELECT rank() OVER (ORDER BY {by}), {by} FROM points d {where} ORDER BY 1 {limit}",
            f"SELECT id, number FROM points d JOIN orders o ON id = doc {where} AND {some} ORDER BY {by}, 1, 2 {limit}",
            f"SELECT number, id FROM orders o LEFT JOIN points d ON id = doc AND {where[6:]} WHERE {some} ORDER BY 1",
            (
                f"SELECT id FROM points d {where} AND id {draw.choice(['', 'NOT'])} IN (SELECT doc FROM orders o WHERE {some})"
                " ORDER BY 1"
            ),
            (
                f"SELECT number, far FROM orders o, LATERAL (SELECT d.v <-> ARRAY[doc, 1, 2, 3]::vector AS far FROM points d"
                f" {where} ORDER BY 1 LIMIT number) n WHERE number < 4 ORDER BY 1, 2"
            ),
        ]
    )


def write(draw):
    """Repeating it changes nothing more."""
    where = f"WHERE (d.payload -> 'i')::int % 9 = {draw.randrange(9)} AND d.id NOT IN ({draw.randrange(400)}, 3)"
    note = f"payload = payload || '{{\"note\": {draw.randrange(1000)}}}'"
    return draw.choice(
        [
            f"UPDATE points d SET {note} {where}",
            f"UPDATE points d SET v = '{vector(draw)}', sparse = NULL WHERE id = {draw.randrange(400)}",
            f"UPDATE points d SET {note}, half = '{vector(draw)}' FROM orders {where} AND id = doc",
            f"DELETE FROM points d {where} AND d.payload -> 'n' = '{draw.randrange(50)}'",
        ]
    )


def transaction(draw):
    """Pairs of a statement and what the local copy runs before it. Its few ids make writes meet."""
    steps, savepoints = [], 0
    for _ in range(draw.randrange(3, 14)):
        chance, one = draw.random(), draw.choice([0, 1, 2, 4, 5, 990_000, 990_001])
        number = draw.randrange(50)
        insert = (
            f"INSERT INTO points (id, payload, v) VALUES ({one}, jsonb_build_object('n', {number}), '{vector(draw)}')"
        )
        if chance < 0.4:
            steps.append((read(draw), None))
        elif chance < 0.5:
            steps.append((write(draw), None))
        elif chance < 0.62:
            steps.append((insert, f"DELETE FROM points WHERE id = {one}"))
        elif chance < 0.88:
            change = draw.choice(
                [
                    "DELETE FROM points",
                    f"UPDATE points SET payload['n'] = to_jsonb((coalesce(payload['n']::int, 0) + {number}) % 50)",
                    f"UPDATE points SET v = '{vector(draw)}'",
                    "UPDATE points SET half = v::halfvec, payload = payload - 'city'",
                ]
            )
            steps.append((f"{change} WHERE id IN ({one}, {draw.randrange(6)}) RETURNING id, payload, v", None))
        elif savepoints and chance < 0.95:
            savepoints -= 1
            steps.append((draw.choice(["ROLLBACK TO s; RELEASE s", "RELEASE s"]), None))
        else:
            savepoints += 1
            steps.append(("SAVEPOINT s", None))
    return steps


def prepare(sql):
    """Makes searches exact. An order may name no point, and two may name the same."""
    sql("SET hnsw.exact_search = on; SET inverted.candidates = 100000")
    sql("CREATE TEMP TABLE orders AS SELECT number, number * 7 % 300 - 9 AS doc FROM generate_series(1, 400) number")
    sql("CREATE INDEX ON orders (doc); ANALYZE orders")


def compare(statement, sql, table, reference):
    same(sql(statement.replace("points", table)), reference(statement.replace("points", "copy")), statement)
