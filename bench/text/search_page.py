"""Measures the queries of a search page on real text beside Tantivy and GIN, for `bench/run searchpage`.

Prints the records of bench/report/records.h. It fails if vecext and GIN disagree on a count.
"""

import argparse
import os
import random
import re
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

import tantivy
from descriptions import LANGUAGES, descriptions

from bench.harness.table import Table
from bench.report.records import record, say

QUERY = "websearch_to_textquery($1, 'nearest')"
BEST = f"SELECT id FROM items WHERE v @@ {QUERY} ORDER BY v <#> {QUERY} LIMIT 10"
FLOOR = "SELECT id FROM items WHERE $1::text IS NOT NULL LIMIT 10"
# Like calls of a library, these searches pay for no protocol, transaction or start of a plan.
BEST_OF_EACH = f"SELECT count(*) FROM string_to_table($1, ',') words, LATERAL ({BEST.replace('$1', 'words')}) best"
COUNT = "SELECT count(*) FROM items WHERE v @@ websearch_to_textquery($1, 'nearest', all_words => true)"
GIN_COUNT = "SELECT count(*) FROM lexemes WHERE words @@ $1::text::tsquery"
IDEOGRAPHS = "[\u4e00-\u9fff]"


def tokens_of(text: str) -> list[str]:
    """The peers know no Chinese, so they get its pairs of characters as words."""
    found: list[str] = []
    for chinese, word in re.findall(rf"({IDEOGRAPHS}+)|((?:(?!{IDEOGRAPHS})[^\W_])+)", text.lower()):
        found += [chinese[i : i + 2] for i in range(len(chinese) - 1)] or [word or chinese]
    return found


class Engine:
    """Tantivy runs inside this process, with one segment in memory."""

    def __init__(self, texts: list[str]) -> None:
        self.index = tantivy.Index(tantivy.SchemaBuilder().add_text_field("v").build())
        writer = self.index.writer(heap_size=1 << 30, num_threads=1)
        for text in texts:
            writer.add_document(tantivy.Document(v=text))
        writer.commit()
        writer.wait_merging_threads()
        self.index.reload()

    def seconds(self, queries: list[str]) -> float:
        searcher, start = self.index.searcher(), time.process_time()
        for query in queries:
            if not searcher.search(self.index.parse_query(query, ["v"]), 10, count=False).hits:
                raise RuntimeError(f"Tantivy finds nothing for {query}")
        return time.process_time() - start


def load(table: Table, texts: list[str], language: str) -> Engine:
    spaced = [" ".join(tokens_of(text)) for text in texts]
    table.create("text")
    table.copy(map(str.encode, spaced))
    table.run("DROP TABLE IF EXISTS lexemes")
    table.run("CREATE TABLE lexemes AS SELECT id, array_to_tsvector(string_to_array(v, ' ')) AS words FROM items")
    table.run("CREATE INDEX lexemes_gin ON lexemes USING gin (words)")
    table.create("text")
    table.copy(map(str.encode, texts))
    table.index(
        f"""inverted (v text_bm25_ops (parameters = '{{"tokenizer_version": {1 if language == "en" else 2}}}'))"""
    )
    table.run("VACUUM ANALYZE items, lexemes")
    return Engine(spaced)


def draw_words(texts: list[str], language: str, words: int, count: int) -> list[list[str]]:
    """Each query is a row of words from one text. A Chinese word is two characters."""
    word, gap = (r"\b[a-z]{1,30}\b", " ") if language == "en" else (IDEOGRAPHS + "{2}", "")
    pattern = re.compile(gap.join([word] * words))
    queries: list[list[str]] = []
    while len(queries) < count:
        if rows := pattern.findall(random.choice(texts).lower()):
            queries.append(re.findall(word, random.choice(rows)))
    return queries


def compare(table: Table, engine: Engine, texts: list[str], language: str, options: argparse.Namespace) -> None:
    def seconds(sql: str, queries: list[str]) -> float:
        return table.repeat(sql, map(str.encode, queries))[0]

    def race(kind: str, **systems: Callable[[], float]) -> None:
        rounds = [{name: run() for name, run in systems.items()} for _ in range(options.rounds)]
        for name in systems:
            best = min(times[name] for times in rounds)
            record(name, f"{language}, {len(texts):,} texts: CPU of {kind}", best * 1e3 / options.queries, "ms")

    def race_best(kind: str, ours: list[str], theirs: list[str]) -> None:
        peer = partial(engine.seconds, theirs)
        race(kind, vecext=partial(seconds, BEST, ours), Tantivy=peer)
        if kind.endswith("3-word"):
            race(f"{kind}, in one statement", vecext=partial(seconds, BEST_OF_EACH, [",".join(ours)]), Tantivy=peer)

    race("floor: ten rows without a search", vecext=partial(seconds, FLOOR, ["any"] * options.queries))
    for words in (1, 3, 5, 8):
        ours = [" ".join(query) for query in draw_words(texts, language, words, options.queries)]
        race_best(f"top ten, {words}-word", ours, ours)
    for words in (2, 3):
        gap = " " if language == "en" else ""
        ours = [f'"{gap.join(query)}"' for query in draw_words(texts, language, words, options.queries)]
        theirs = [f'"{" ".join(tokens_of(query))}"' for query in ours]
        race_best(f"phrase, {words}-word", ours, theirs)
    for words in (1, 3):
        queries = draw_words(texts, language, words, options.queries)
        ours, theirs = [" ".join(f'"{word}"' for word in query) for query in queries], list(map(" & ".join, queries))
        race(f"count, {words}-word", vecext=partial(seconds, COUNT, ours), GIN=partial(seconds, GIN_COUNT, theirs))
        counts = [table.repeat(sql, map(str.encode, asked))[1] for sql, asked in ((COUNT, ours), (GIN_COUNT, theirs))]
        if counts[0] != counts[1]:
            raise RuntimeError(f"counts differ: {[row for row in zip(ours, *counts, strict=True) if row[1] != row[2]]}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for option in ("--queries", "--rounds", "--seed"):
        parser.add_argument(option, type=int, required=True)
    parser.add_argument("--data", type=Path, required=True, help="the directory that keeps the descriptions")
    options = parser.parse_args()
    random.seed(options.seed)
    table = Table()
    table.run("SET plan_cache_mode = force_generic_plan; SET synchronous_commit = on")
    table.pin({min(os.sched_getaffinity(0))})
    for language in LANGUAGES:
        everything = descriptions(options.data / "descriptions", language)
        random.shuffle(everything)
        for texts in (everything[::10], everything):
            say(f"{language}: {len(texts)} texts")
            compare(table, load(table, texts, language), texts, language, options)
            for system, index in (("vecext", "nearest"), ("GIN", "lexemes_gin")):
                record(system, f"{language}, {len(texts):,} texts: index size", table.megabytes(index), "MB")
    table.run("DROP TABLE items, lexemes")


if __name__ == "__main__":
    main()
