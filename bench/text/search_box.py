"""Measures how well a search box understands what people type, and its CPU time, for `bench/run searchbox`.

The texts are Debian's package descriptions. The misspellings are those that the contributors of codespell have
collected. Prints the records of bench/report/records.h.
"""

import argparse
import os
import random
import re
from collections.abc import Iterable
from importlib import resources
from pathlib import Path

from box_systems import Postgres, System, Tantivy, Vecext
from descriptions import summaries

from bench.harness.table import Table
from bench.report.records import record, say

IDENTIFIER = r"(?<![^\s(])[A-Za-z0-9]+(?:[-._@][A-Za-z0-9]+)+(?=[.,)]?(?:\s|$))"
SEARCH_PAGE = ", all_words => true, typos => true"
# The words of each are frequent, but seldom stand side by side.
SHORT_PHRASES = ['"a package"', '"the the"', '"an library"', '"of to"', '"package a"', '"in files"', '"contains is"']


class Cases:
    """Each kind has the ids of the texts that it seeks. The texts of some follow the descriptions."""

    def __init__(self, summary_of: dict[str, str], count: int) -> None:
        self.texts = sorted(summary_of)
        numbers = range(len(self.texts))
        self.summaries = [(summary_of[self.texts[i]], i) for i in random.sample(numbers, 2 * count)]
        self.keystrokes = [
            (row[:end].rstrip() + "*", i)
            for row, i in self.rows(r"(?:^|(?<=\. ))[A-Za-z]\S*(?: [A-Za-z0-9(][^\s\"*]*){4}(?= )", count // 10)
            for end in range(1, len(row) + 1)
        ]
        self.phrases = self.rows(r"(?<= )[a-z]{4,}(?: [a-z]+)? [a-z]{4,}(?= )", count, skipped=200)
        self.words = [row for row, _ in self.rows(r"(?<= )[a-z]{3,} [a-z]{3,} [a-z]{5,}(?= )", count // 2)]
        identifiers = {
            word for text in self.texts for word in re.findall(IDENTIFIER, text) if re.search(r"[\d_@]", word)
        }
        self.identifiers = random.sample(sorted(word for word in identifiers if permuted(word) != word), count)
        self.misspellings = [(wrong, len(self.texts) + i, right) for i, (wrong, right) in enumerate(self.typos(count))]
        self.texts += [right for _, _, right in self.misspellings] + list(map(permuted, self.identifiers))

    def rows(self, pattern: str, count: int, skipped: int = 0) -> list[tuple[str, int]]:
        found: list[tuple[str, int]] = []
        while len(found) < count:
            text = random.randrange(len(self.texts))
            if rows := re.findall(pattern, self.texts[text][skipped:]):
                found.append((random.choice(rows), text))
        return found

    def typos(self, count: int) -> list[tuple[str, str]]:
        """Each has one right word, which the descriptions use."""
        known = {word for text in self.texts for word in re.findall("[a-z]+", text.lower())}
        listing = resources.files("codespell_lib").joinpath("data", "dictionary.txt").read_text()
        pairs = re.findall(r"^([a-z]+)->([a-z]+)$", listing, re.MULTILINE)
        return random.sample([(wrong, right) for wrong, right in pairs if right in known], count)


def permuted(identifier: str) -> str:
    return "".join(reversed(re.split("([-._@])", identifier)))


def percent(outcomes: Iterable[bool]) -> float:
    counted = list(outcomes)
    return 100 * sum(counted) / len(counted)


def measure_quality(name: str, system: System, cases: Cases, judge: Table) -> None:
    def has_phrase(headline: str, phrase: str) -> bool:
        sql = "SELECT to_tsvector('english', %s) @@ phraseto_tsquery('english', %s)"
        return phrase in headline or bool(judge.value(sql, re.sub(r"[\W_]", " ", headline), phrase))

    def first_text(identifier: str) -> str:
        return "".join(cases.texts[i].lower() for i in system.best(identifier, all_words=True)[:1])

    def reciprocal_rank(summary: str, text: int) -> float:
        best = system.best(summary, all_words=False)
        return 1 / (1 + best.index(text)) if text in best else 0

    say(name)
    record(name, "misspellings corrected", percent(system.finds(word, i) for word, i, _ in cases.misspellings), "%")
    record(name, "keystrokes that lose the text", percent(not system.finds(*case) for case in cases.keystrokes), "%")
    firsts = [(word.lower(), first_text(word)) for word in cases.identifiers]
    in_order = (bool(re.search(re.sub("[-._@]", r"[\\W_]+", word), text)) for word, text in firsts)
    record(name, "identifiers whose first text has their parts in order", percent(in_order), "%")
    record(name, "identifiers whose first text has them as typed", percent(word in text for word, text in firsts), "%")
    lacking = (not has_phrase(system.headline(phrase, i), phrase) for phrase, i in cases.phrases)
    record(name, "headlines without their phrase", percent(lacking), "%")
    ranks = [reciprocal_rank(*case) for case in cases.summaries]
    record(name, "mean reciprocal rank by summary", sum(ranks) / len(ranks))


def measure_cost(systems: dict[str, Vecext], cases: Cases, rounds: int) -> None:
    phrases = [f'"{phrase}"' for phrase, _ in cases.phrases[: len(cases.words)]]
    first = systems["tokenizer 1"]
    count_tokens = f"SELECT count(*) FROM jsonb_object_keys({first.query('%s')}::text::jsonb -> 'terms')"
    thin = [phrase for phrase in phrases if first.table.value(count_tokens, phrase) < 2]
    stopwords = [words for words in cases.words if first.table.value(count_tokens, words) == 0]
    others = [words for words in cases.words if words not in stopwords]
    kinds = {
        "three words": ("", others),
        "a summary": ("", [summary for summary, _ in cases.summaries[: len(cases.words)]]),
        "a phrase": ("", [phrase for phrase in phrases if phrase not in thin]),
        "a phrase of stopwords and at most one token": ("", thin[:50]),
        "a phrase with an article or a word of two letters": ("", SHORT_PHRASES),
        "three words with typos": (SEARCH_PAGE, others),
        "three stopwords, all required": (SEARCH_PAGE, [*stopwords, "to be or", "that will have", "who are you"]),
        "a misspelling": (SEARCH_PAGE, [word for word, _, _ in cases.misspellings[: len(cases.words)]]),
        "a keystroke": (SEARCH_PAGE, [typed for typed, _ in cases.keystrokes[: len(cases.words)]]),
    }
    for kind, (options, queries) in kinds.items():
        turns = [
            [own.table.repeat(own.top_ten("$1", options), map(str.encode, queries))[0] for own in systems.values()]
            for _ in range(rounds)
        ]
        for name, seconds in zip(systems, zip(*turns, strict=True), strict=True):
            record(name, f"CPU of the top ten for {kind}", min(seconds) * 1e3 / len(queries), "ms")
    for name, system in systems.items():
        record(name, "index size", system.table.megabytes(f"{system.name}_v"), "MB")


def loaded(conninfo: str, texts: list[str]) -> Table:
    table = Table(conninfo)
    table.run(
        "SET plan_cache_mode = force_generic_plan; SET synchronous_commit = on; SET client_min_messages = warning"
    )
    table.pin({min(os.sched_getaffinity(0))})
    table.create("text")
    table.copy(map(str.encode, texts))
    return table


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for option in ("--queries", "--rounds", "--seed"):
        parser.add_argument(option, type=int, required=True)
    parser.add_argument("--data", type=Path, required=True, help="the directory that keeps the descriptions")
    parser.add_argument("--before", default="", help="the connection string of a server with an earlier vecext")
    options = parser.parse_args()
    random.seed(options.seed)
    cases = Cases(summaries(options.data / "descriptions"), options.queries)
    say(f"{len(cases.texts)} texts, {len(cases.keystrokes)} keystrokes")
    table = loaded("", cases.texts)
    own = {"vecext": Vecext(table, "third", 3), "tokenizer 1": Vecext(table, "first", 1)}
    if options.before:
        own["before"] = Vecext(loaded(options.before, cases.texts), "first", 1)
    systems: dict[str, System] = {**own, "Tantivy": Tantivy(cases.texts), "tsquery": Postgres(table)}
    for name, system in systems.items():
        measure_quality(name, system, cases, table)
    measure_cost(own, cases, options.rounds)
    table.run("DROP TABLE items, first, third, lexemes")


if __name__ == "__main__":
    main()
