#!/usr/bin/env python3
"""Compares the matches, scores and headlines of random synonyms with synonym_model.py, and the index with a sort.

Prints TAP, with one case for each table. The PG* variables name the server.
"""

import math
from random import Random

import tap
from driver import SEARCHES_PER_TABLE, Session, none_of, read_arguments, run_case
from synonym_model import SIGNS, STOPWORDS, TOKENS, Document, Pieces, Row, Search, tokens_of

ROWS = 120
INDEXED = {1: ("first", ""), 2: ("ARRAY[first, second]", "text_array_bm25_ops (weights = '[3, 1]')")}
PLANS = [{}, {"vecext.enable_filtered_scan": "off"}]


def random_text(random: Random, most: int) -> Pieces:
    return tuple(random.choices(TOKENS * 2 + STOPWORDS + SIGNS, k=random.randint(1, most)))


def random_entry(random: Random) -> Pieces:
    choices, most = random.choice([(TOKENS, 1), (TOKENS, 3), (TOKENS + STOPWORDS, 3), (STOPWORDS, 2), (SIGNS, 1)])
    return tuple(random.choices(choices, k=random.randint(1, most)))


def random_typed(random: Random, table: list[Row]) -> Pieces:
    """Has a token, or is one piece."""
    while True:
        parts = [random.choice(random.choice(table)[0]), random_text(random, 1), random_entry(random)]
        typed = tuple(piece for part in random.sample(parts, random.randint(1, 3)) for piece in part)
        if tokens_of(typed) or len(typed) == 1:
            return typed


def array_of(texts: list[Pieces]) -> str:
    return "ARRAY[" + ", ".join(f"'{' '.join(text)}'" for text in texts) + "]::text[]"


def create_tables(session: Session, random: Random, table: list[Row], corpus: list[Document]) -> None:
    """Some rows are in a segment, and the others pending."""
    values = [f"({i}, {array_of(document.fields)})" for i, document in enumerate(corpus)]
    insert = "INSERT INTO texts SELECT id, fields[1], fields[2] FROM (VALUES {}) given (id, fields)"
    indexed, opclass = INDEXED[len(corpus[0].fields)]
    session.run(
        "CREATE TEMP TABLE texts (id int, first text, second text)",
        "CREATE TEMP TABLE alike (words text[], also_finds text[])",
        "INSERT INTO alike VALUES " + ", ".join(f"({array_of(words)}, {array_of(more)})" for words, more in table),
        insert.format(", ".join(values[: ROWS * 3 // 4])),
        f"CREATE INDEX words ON texts USING inverted (({indexed}) {opclass}) WITH (language = english, synonyms = alike)",
        insert.format(", ".join(values[ROWS * 3 // 4 :])),
    )
    if random.random() < 0.5:
        session.run("CREATE INDEX ON alike USING inverted (words) WITH (language = english)")


def check_operators(session: Session, query: str, search: Search, corpus: list[Document]) -> list[tuple[bool, float]]:
    """Gives each row's match and distance."""
    indexed = INDEXED[len(corpus[0].fields)][0]
    rows = session.run(
        f"SELECT {indexed} @@ query, {indexed} <#> query, textquery_headline(first, query, 200, '[', ']', '', false) "
        f"FROM texts, (SELECT {query}::text::textquery OFFSET 0) stored (query) ORDER BY id"
    )
    for document, (matches, distance, headline) in zip(corpus, rows, strict=True):
        what = f"{query} on {document.fields}"
        tap.same(matches, search.matches(document), f"the match of {what}")
        score = search.score(document)
        assert math.isclose(-distance, score, rel_tol=1e-5), f"the score of {what}: found {-distance}, wanted {score}"
        tap.same(headline, search.headline(document.fields[0]), f"the headline of {what}")
    return [row[:2] for row in rows]


def check_index(session: Session, random: Random, query: str, indexed: str, rows: list[tuple[bool, float]]) -> None:
    has_condition, limit = random.random() < 0.7, random.choice([1, 5, ROWS])
    wanted = sorted(distance for matches, distance in rows if matches or not has_condition)
    source = f"FROM texts WHERE {indexed} @@ {query}" if has_condition else "FROM texts"
    session.run("BEGIN")
    session.set_local({"enable_seqscan": "off", "enable_sort": "off", **random.choice(PLANS)})
    found = session.run(f"SELECT id, {indexed} <#> {query} AS distance {source} ORDER BY distance LIMIT {limit}")
    tap.same([distance for _, distance in found], wanted[:limit], f"the best rows for {query}")
    none_of([row for row, _ in found if has_condition and not rows[row][0]], "rows that do not match")
    tap.same(session.run(f"SELECT count(*) {source}"), [(len(wanted),)], f"the count for {query}")
    session.run("COMMIT")


def check_table(session: Session, random: Random, weights: list[int]) -> None:
    table = [
        ([random_entry(random) for _ in range(random.randint(1, 3))], [random_entry(random)][: random.randint(0, 1)])
        for _ in range(random.randint(2, 5))
    ]
    corpus = [Document([random_text(random, 7) for _ in weights], weights) for _ in range(ROWS)]
    create_tables(session, random, table, corpus)
    for _ in range(SEARCHES_PER_TABLE // 2):
        typed, all_words = random_typed(random, table), random.random() < 0.5
        query = f"websearch_to_textquery('{' '.join(typed)}', 'words', {all_words})"
        rows = check_operators(session, query, Search(typed, table, corpus, all_words=all_words), corpus)
        check_index(session, random, query, INDEXED[len(weights)][0], rows)


def main() -> None:
    arguments = read_arguments(__doc__)
    for number in range(arguments.tables):
        weights = [[1], [3, 1]][number % 2]
        random = Random(f"{arguments.seed} {number}")
        run_case(arguments, number, f"weights {weights}", check_table, random, weights)
    tap.finish()


if __name__ == "__main__":
    main()
