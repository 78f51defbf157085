"""The other queries of a search page beside the plain top ten, for `bench/run pagequeries`.

Each word has 29 matches in the bodies and 22 in the subjects, whatever the table's size. So a query whose time grows
with the table shows that in the second size. Prints the records of bench/report/records.h.
"""

import argparse
import os

from bench.harness.table import Table
from bench.report.records import record

BODY, SUBJECT = "to_textquery($1, 'mail_body')", "to_textquery($1, 'mail_subject')"
MATCHES = f"FROM mail WHERE body @@ {BODY}"
PLAIN = f"SELECT id {MATCHES} ORDER BY body <#> {BODY} LIMIT 10"
COUNT = f"SELECT count(*) {MATCHES}"
QUERIES = {
    "count": COUNT,
    "counts by group": f"SELECT count(*), box {MATCHES} GROUP BY box",
    "another order": f"SELECT id {MATCHES} ORDER BY subject LIMIT 10",
    "score as real": f"SELECT id {MATCHES} ORDER BY (body <#> {BODY})::real LIMIT 10",
    "boost": f"SELECT id {MATCHES} ORDER BY (body <#> {BODY}) - box LIMIT 10",
    "weight from a parameter": f"SELECT id {MATCHES} ORDER BY (body <#> {BODY}) * length($1) LIMIT 10",
    "two columns": f"""SELECT id {MATCHES} OR subject @@ {SUBJECT}
        ORDER BY least(subject <#> {SUBJECT}, body <#> {BODY}) LIMIT 10""",
    "query in FROM": f"SELECT id FROM mail JOIN {BODY} AS words ON body @@ words ORDER BY body <#> words LIMIT 10",
    "query in a CTE": f"""WITH q AS MATERIALIZED (SELECT {BODY} AS words)
        SELECT id FROM mail JOIN q ON body @@ words ORDER BY body <#> words LIMIT 10""",
    "filter of a vector search": f"SELECT id {MATCHES} ORDER BY place <-> '[0,0,0]' LIMIT 10",
    "count by &&": "SELECT count(*) FROM mail WHERE sparse && bm25_query($1)",
}
UNDER_POLICY = {"top ten under a policy": PLAIN, "count under a policy": COUNT}
SIZES = (20_000, 200_000)


def load(table: Table, rows: int) -> None:
    table.run(f"""CREATE TABLE mail AS
        SELECT i AS id, i % 4 AS box, 'case' || i % {rows // 22} AS subject,
            repeat('please see the attached invoices ', 8) || 'case' || i % {rows // 29} AS body,
            bm25_document('case' || i % {rows // 29}) AS sparse, ARRAY[random(), random(), random()]::vector(3) AS place
        FROM generate_series(1, {rows}) i;
        CREATE INDEX mail_body ON mail USING inverted (body) WITH (share_statistics = on);
        CREATE INDEX mail_subject ON mail USING inverted (subject);
        CREATE INDEX ON mail USING inverted (sparse);
        CREATE INDEX ON mail USING hnsw (place vector_l2_ops);
        ALTER TABLE mail ENABLE ROW LEVEL SECURITY;
        CREATE POLICY boxes ON mail USING (box >= 0);
        GRANT SELECT ON mail TO visitor""")
    table.run("VACUUM ANALYZE mail")


def milliseconds(table: Table, role: str, sql: str, words: list[bytes]) -> float:
    table.run(f"SET ROLE {role}")
    seconds, results = table.repeat(sql, words)
    table.run("RESET ROLE")
    if not all(result and result[0] for result in results):
        raise RuntimeError(f"a query finds nothing: {sql}")
    return seconds * 1e3 / len(words)


def compare(table: Table, label: str, words: list[bytes], rounds: int) -> None:
    for role, queries in (("NONE", QUERIES), ("visitor", UNDER_POLICY)):
        for name, sql in queries.items():
            turns = [
                (milliseconds(table, role, sql, words), milliseconds(table, "NONE", PLAIN, words))
                for _ in range(rounds)
            ]
            for system, times in zip(("vecext", "plain top ten"), zip(*turns, strict=True), strict=True):
                record(system, f"{label}: CPU of {name}", min(times), "ms")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, required=True)
    options = parser.parse_args()
    table = Table()
    table.run("CREATE EXTENSION IF NOT EXISTS vecext; CREATE ROLE visitor; SET synchronous_commit = on")
    table.pin({min(os.sched_getaffinity(0))})
    for rows in SIZES:
        load(table, rows)
        for plan in ("generic", "custom"):
            table.run(f"SET plan_cache_mode = force_{plan}_plan")
            compare(table, f"{rows:,} rows, {plan} plan", [b"case%d" % i for i in range(100)], options.rounds)
        table.run("DROP TABLE mail")
    table.run("DROP ROLE visitor")


if __name__ == "__main__":
    main()
