"""Random tables of texts or sparse vectors with many ties, and queries for them."""

import json
from random import Random

from cases import PARTITIONS, PROBES

# Tables take these types and operator classes in turn.
KINDS = [("text", "text_bm25_ops"), ("text[]", "text_array_bm25_ops")] * 2
KINDS += [("sparsevec", "sparsevec_ip_ops"), ("sparsevec", "sparsevec_cosine_ops")]
WORDS = "fox Foxes hunt hunting the a of red card cart café cafe dry-run max_file getName 5.1 C++ 東京都 ブラウザ ?"
SYNTAX = ["{0}", "{0}", "-{0}", "{0} OR {1}", '"{0} {1}"', '-"{0} {1}"', '"{0} {1} {0}"', "{0}x"]
SYNTAX += ["{0:.2}*", "{0:.5}*", "-{0:.1}*", '"{0} {1:.2}*"', '{1} OR "{0}"']
PARAMETERS = {
    "tokenizer": ["whitespace", "prefix", "multilingual", "code"],
    "language": ["english"],
    "lowercase": [False],
    "ascii_folding": [True],
    "phrase_matching": [False],
    "min_token_len": [2, 4],
    "max_token_len": [4, 6],
}
ELEMENTS = [[1], [1, -1], [1, 1.000001, 2], [1e-30, 1, -3, 1e15]]
MERGE = "SELECT inverted_merge(oid, {}) FROM pg_class WHERE relkind = 'i' AND relname ~ '^items.*_v_idx$'"


class Table:
    """items (id, a, b, v), and pairs of queries in probes (n, q, other)."""

    def __init__(self, random: Random, number: int) -> None:
        self.random = random
        self.type, self.opclass = KINDS[number % len(KINDS)]
        self.operator = "<=>" if "cosine" in self.opclass else "<#>"
        self.matches, self.query_type = ("&&", "sparsevec") if self.type == "sparsevec" else ("@@", "textquery")
        self.words, self.elements = random.sample(WORDS.split(), random.choice([3, 6, 20])), random.choice(ELEMENTS)
        if self.type != "sparsevec":
            chosen = {name: random.choice(values) for name, values in PARAMETERS.items() if random.random() < 0.35}
            parameters = json.dumps(chosen | {"tokenizer_version": random.choice([1, 2, 3, 3])})
            weights = random.choice(["", "", ", weights = '[1]'", ", weights = '[100, 1, 7]'"])
            self.opclass += f" (parameters = '{parameters}'{weights if self.type == 'text[]' else ''})"

    def value(self, type_name: str) -> str:
        random, size = self.random, self.random.choice([0, 1, 1, 2, 3, 5])
        if random.random() < 0.06:
            return f"NULL::{type_name}"
        if type_name == "text[]":
            return f"ARRAY[{', '.join(self.value('text') for _ in range(size))}]::text[]"
        if type_name == "text":
            return f"repeat('{' '.join(random.choices(self.words, k=size))} ', {260 if random.random() < 0.005 else 1})"
        pairs = ",".join(f"{key}:{random.choice(self.elements)}" for key in random.sample(range(1, 10), size))
        return f"'{{{pairs}}}/9'::sparsevec"

    def query(self) -> str:
        random = self.random
        if self.type == "sparsevec":
            return self.value(self.type)
        typed = " ".join(
            random.choice(SYNTAX).format(*random.choices(self.words, k=2)) for _ in range(random.randint(1, 3))
        )
        k_and_b = f"{random.choice([0, 1e-6, 1.2, 1.2, 1e6])}, {random.choice([0, 0.75, 1])}"
        box = f"websearch_to_textquery('{typed}', 'items_v_idx', {random.random() < 0.3}, {random.random() < 0.3}, {k_and_b})"
        words = f"to_textquery({self.value('text')}, 'items_v_idx', {k_and_b})"
        terms = {word: random.choice([1e-9, 1, 1, 1e6]) for word in random.sample(self.words, 3)}
        edit = json.dumps(random.choice([{"terms": terms}, {"avg_len": random.choice([1, 1e9])}]))
        edited = f"({box}::text::jsonb - 'variants' || '{edit}')::text::textquery"
        return random.choices([box, words, edited, f"plain_textquery('{typed}')"], [6, 3, 2, 1])[0]

    def insertion(self, count: int) -> str:
        different = self.random.choice([1, 5, 60, 60])
        values = ", ".join(f"({i}, {self.value(self.type)})" for i in range(different))
        rows = f"generate_series(1, {count}) i JOIN (VALUES {values}) pool (n, v) ON n = i % {different}"
        return f"INSERT INTO items (a, b, v) SELECT i % 50, i % 7, v FROM {rows} ORDER BY {self.random.choice(['i', 'n, i'])}"

    def new_probes(self) -> str:
        """Stored queries keep their statistics, so all plans get the same ones."""
        rows = ", ".join(f"({n}, {self.query()}, {self.query()})" for n in PROBES)
        return f"DELETE FROM probes; INSERT INTO probes VALUES {rows}"

    def load(self) -> list[str]:
        random = self.random
        definition = [f"CREATE TABLE items (id serial PRIMARY KEY, a int, b int, v {self.type})"]
        if random.random() < 0.2:
            definition[0] += " PARTITION BY RANGE (id)"
            definition += [f"CREATE TABLE items_{i} PARTITION OF items {bounds}" for i, bounds in enumerate(PARTITIONS)]
        # Neither limit starts a worker, so a seed always gives the same segments.
        index = f"inverted (v {self.opclass}) WITH (pending_limit = {0 if random.random() < 0.15 else 1000000})"
        return [
            "DROP TABLE IF EXISTS items, probes; SET maintenance_work_mem = '1MB'",
            *definition,
            self.insertion(random.choice([0, 128, 600, 2100])),
            f"CREATE INDEX ON items (a); CREATE INDEX ON items USING {index}",
            self.insertion(129),
            MERGE.format(False),
            self.insertion(random.choice([0, 1, 70])),
            f"CREATE TABLE probes (n int, q {self.query_type}, other {self.query_type})",
            self.new_probes(),
            "ANALYZE items, probes",
        ]

    def write(self) -> str:
        some = f"WHERE id % 11 = {self.random.randrange(11)}"
        writes = [f"UPDATE items SET {change} {some}" for change in ("b = b + 1", f"v = {self.value(self.type)}")]
        hole = f"DELETE FROM items USING probes WHERE n = 1 AND v {self.matches} q AND b <> 1"
        merge = MERGE.format(self.random.random() < 0.3)
        return self.random.choice([*writes, f"DELETE FROM items {some}", hole, self.insertion(70), merge])
