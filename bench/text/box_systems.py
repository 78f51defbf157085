"""The systems behind a search box, each set up for English as its manual advises. Text i has the id i."""

import re
from typing import Protocol

import tantivy

from bench.harness.table import Table


class System(Protocol):
    def finds(self, typed: str, text: int) -> bool:
        """With all words, and with typos if it can. A final star makes a prefix."""

    def best(self, typed: str, all_words: bool) -> list[int]:
        """The first ten."""

    def headline(self, phrase: str, text: int) -> str:
        """Some 200 characters, without marks."""


class Vecext:
    def __init__(self, table: Table, name: str, version: int) -> None:
        """Copies the table `items`."""
        self.table, self.name = table, name
        parameters = f'{{"language": "english", "tokenizer_version": {version}}}'
        table.run(f"""CREATE TABLE {name} AS TABLE items; ALTER TABLE {name} ADD PRIMARY KEY (id);
            CREATE INDEX {name}_v ON {name} USING inverted (v text_bm25_ops (parameters = '{parameters}'))""")
        table.run(f"VACUUM ANALYZE {name}")

    def query(self, typed: str, options: str = "") -> str:
        return f"websearch_to_textquery({typed}, '{self.name}_v'{options})"

    def finds(self, typed: str, text: int) -> bool:
        query = self.query("%s", ", all_words => true, typos => true")
        return bool(self.table.value(f"SELECT v @@ {query} FROM {self.name} WHERE id = %s", typed, text))

    def top_ten(self, typed: str, options: str) -> str:
        query = self.query(typed, options)
        return f"SELECT id FROM {self.name} WHERE v @@ {query} ORDER BY v <#> {query} LIMIT 10"

    def best(self, typed: str, all_words: bool) -> list[int]:
        return list(self.table.value(f"SELECT ARRAY({self.top_ten('%s', f', {all_words}')})", typed, typed))

    def headline(self, phrase: str, text: int) -> str:
        sql = f"SELECT textquery_headline(v, {self.query('%s')}, 200, '', '', '', false) FROM {self.name} WHERE id = %s"
        return str(self.table.value(sql, f'"{phrase}"', text))


class Postgres:
    """Its queries always need all words."""

    QUERY = "websearch_to_tsquery('english', %s)"

    def __init__(self, table: Table) -> None:
        self.table = table
        table.run("""CREATE TABLE lexemes AS SELECT id, v, to_tsvector('english', v) AS words FROM items;
            ALTER TABLE lexemes ADD PRIMARY KEY (id); CREATE INDEX lexemes_gin ON lexemes USING gin (words)""")
        table.run("VACUUM ANALYZE lexemes")

    def finds(self, typed: str, text: int) -> bool:
        query = f"(nullif({self.QUERY}::text, '') || ':*')::tsquery" if typed.endswith("*") else self.QUERY
        return bool(self.table.value(f"SELECT words @@ {query} FROM lexemes WHERE id = %s", typed.rstrip("*"), text))

    def best(self, typed: str, all_words: bool) -> list[int]:
        rows = f"SELECT id FROM lexemes, {self.QUERY} q WHERE words @@ q ORDER BY ts_rank_cd(words, q, 1) DESC LIMIT 10"
        return list(self.table.value(f"SELECT ARRAY({rows})", typed))

    def headline(self, phrase: str, text: int) -> str:
        sql = (
            f"""SELECT ts_headline('english', v, {self.QUERY}, 'StartSel="", StopSel=""') FROM lexemes WHERE id = %s"""
        )
        return str(self.table.value(sql, f'"{phrase}"', text))


class Tantivy:
    """It runs inside this process. Signs that its parser would take for syntax become blanks."""

    def __init__(self, texts: list[str]) -> None:
        fields = tantivy.SchemaBuilder().add_text_field("v", tokenizer_name="en_stem")
        self.schema, self.texts = fields.add_integer_field("id", stored=True, indexed=True).build(), texts
        self.index = tantivy.Index(self.schema)
        writer = self.index.writer(heap_size=1 << 30, num_threads=1)
        for number, text in enumerate(texts):
            writer.add_document(tantivy.Document(id=number, v=text))
        writer.commit()
        writer.wait_merging_threads()
        self.index.reload()
        self.searcher = self.index.searcher()

    def parse(self, typed: str, all_words: bool, typos: int = 0) -> tantivy.Query:
        words = re.findall(r"\w+(?:[-.@]\w+)*", typed.lower()) if all_words else re.findall(r"[^\W_]+", typed.lower())
        fuzzy = {"v": (False, typos, True)} if typos else {}
        return self.index.parse_query(" ".join(words), ["v"], fuzzy_fields=fuzzy, conjunction_by_default=all_words)

    def finds(self, typed: str, text: int) -> bool:
        parts = [tantivy.Query.term_query(self.schema, "id", text)]
        if unfinished := re.fullmatch(r"(.*?)([^\W_]+)[\W_]*\*", typed.lower()):
            prefix = tantivy.Query.regex_query(self.schema, "v", unfinished[2] + ".*")
            whole = self.parse(unfinished[2], all_words=True)
            parts.append(tantivy.Query.boolean_query([(tantivy.Occur.Should, query) for query in (prefix, whole)]))
            if re.search(r"[^\W_]", unfinished[1]):
                parts.append(self.parse(unfinished[1], all_words=True))
        else:
            parts.append(self.parse(typed, all_words=True, typos=min(len(typed) // 4, 2)))
        query = tantivy.Query.boolean_query([(tantivy.Occur.Must, part) for part in parts])
        return bool(self.searcher.search(query, 1).hits)

    def best(self, typed: str, all_words: bool) -> list[int]:
        hits = self.searcher.search(self.parse(typed, all_words), 10, count=False).hits
        return [self.searcher.doc(address)["id"][0] for _, address in hits]

    def headline(self, phrase: str, text: int) -> str:
        query = self.index.parse_query(f'"{phrase}"', ["v"])
        generator = tantivy.SnippetGenerator.create(self.searcher, query, self.schema, "v")
        generator.set_max_num_chars(200)
        return str(generator.snippet_from_doc(tantivy.Document(v=self.texts[text])).fragment())
