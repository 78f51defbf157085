# random_payloads.py: random payloads and payload indexes. Values come from small pools, so that conditions meet them.
from random import Random

from peer import Json

UUIDS = ["550e8400-e29b-41d4-a716-446655440000", "0f8fad5b-d9cb-469f-a165-70867728950e"]
POOLS: dict[str, list[Json]] = {
    "keyword": ["red", "Red", "green", "grey", "", "5", "é", "it's 100%_\\", "a\0b", "x" * 300, "x" * 301],
    "integer": [0, 1, 2, 3, 5, -1, -7, 100, 2**31, 2**53 + 1, 2**63 - 1, -(2**63)],
    "float": [0.0, 0.1, 1.0, 2.5, 5.0, -0.5, -7.0, 99.99, 1e-7, 1e15, 1e300],
    "bool": [True, False],
    "uuid": [*UUIDS, UUIDS[0].upper(), UUIDS[1].replace("-", ""), f"urn:uuid:{UUIDS[0]}", f"{{{UUIDS[1]}}}"],
    "datetime": [
        "2024-05-17T12:30:00Z",
        "2024-05-17T14:30:00+02:00",
        "2024-05-17T12:30:00.000001Z",
        "2024-05-17 12:30",
        "2024-05-17",
        "2024-02-29T23:59:59",
        "1969-12-31T23:59:59.500000Z",
    ],
}
# Values at the edge of their type, on either side.
ODD_VALUES: dict[str, list[Json]] = {
    "integer": [1e19, -(2.0**63), 1e18, "5"],
    "float": [5e-324, 1.7976931348623157e308, 0.30000000000000004],
    "uuid": [UUIDS[0][:-1], f" {UUIDS[0]}", f"uuid:{UUIDS[0]}", "0" * 32],
    "geo": [
        {"lon": 181, "lat": 0},
        {"lon": 180, "lat": 0},
        {"lon": 1},
        {"lon": "1", "lat": 2},
        {"lon": 1, "lat": 2, "z": 3},
    ],
    "datetime": [
        "2024-02-30",
        "2024-05-17T12:30Z",
        "2024-5-7",
        "2024-05-17t12:30:00z",
        "2024-05-17T24:00:00",
        "2016-12-31T23:59:60Z",
        "2024-05-17T12:30:00.0000005Z",
        "2024-05-17 12:30:00+02",
        "2024-05-17 12:30:00 +0200",
        "2024-05-17T12",
        "0001-01-01",
        "today",
    ],
}
PROSE = """the The theory of quick brown fox foxes running runs l'arbre Café cafe été les example.com snake_case 14 a1
Straße don’t Œuvre Привет οδός и الكتاب"""
WORDS = PROSE.split()

# The usual type of the values at each path.
FIELDS = {
    "k": "keyword",
    "n": "integer",
    "f": "float",
    "b": "bool",
    "u": "uuid",
    "d": "datetime",
    "g": "geo",
    "t": "text",
}
INNER = {key: FIELDS[key] for key in "knut"}
PATHS = FIELDS | {f"{above}.{key}": kind for above in ("o", "x[]") for key, kind in INNER.items()}
PATHS |= {"x[0].k": "keyword", "x.n": "integer", "n[]": "integer", "k[1]": "keyword", '"a.b"': "keyword"}


class RandomPayloads(Random):
    def chance(self, probability: float) -> bool:
        return self.random() < probability

    def some(self, probability: float, **members: Json) -> dict[str, Json]:
        return {name: value for name, value in members.items() if self.chance(probability)}

    def times(self, least: int, most: int) -> range:
        return range(self.randint(least, most))

    def kind_near(self, kind: str) -> str:
        """Mostly this type, sometimes another."""
        if kind in ("integer", "float") and self.chance(0.2):
            return "integer" if kind == "float" else "float"
        return self.choice(list(FIELDS.values())) if self.chance(0.1) else kind

    def scalar(self, kind: str) -> Json:
        if kind == "geo":
            return {"lon": round(self.uniform(-180, 180), 3), "lat": round(self.uniform(-85, 85), 3)}
        return self.text(6) if kind == "text" else self.choice(POOLS[kind])

    def text(self, most_words: int) -> str:
        start = self.randrange(len(WORDS))
        return self.choice([" ", " ", ", ", "-"]).join(WORDS[start : start + self.randint(1, most_words)])

    def value(self, kind: str) -> Json:
        if self.chance(0.1):
            return self.choice([None, None, [], {}])
        if self.chance(0.2):
            return [self.value(kind) for _ in self.times(1, 3)]
        if kind in ODD_VALUES and self.chance(0.08):
            return self.choice(ODD_VALUES[kind])
        return self.scalar(self.kind_near(kind))

    def fields(self, kinds: dict[str, str], share: float) -> Json:
        return {key: self.value(kind) for key, kind in kinds.items() if self.chance(share)}

    def inner(self) -> Json:
        return self.fields(INNER, 0.7) if self.chance(0.9) else self.value("keyword")

    def payload(self, share: float = 0.75) -> Json:
        elements = [self.inner() for _ in self.times(0, 3)] if self.chance(0.9) else self.inner()
        return self.fields(FIELDS | {"a.b": "keyword"}, share) | self.some(share, o=self.inner(), x=elements)

    def field_schema(self, path: str) -> Json:
        kind = self.kind_near(PATHS[path])
        if kind == "text" and self.chance(0.9):
            return self.text_schema()
        if kind == "integer" and self.chance(0.3):
            return {"type": kind, "lookup": True, "range": True, self.choice(["lookup", "range"]): False}
        return {"type": kind, "prefix": True} if kind == "keyword" and self.chance(0.4) else kind

    def text_schema(self) -> Json:
        tokenizer = self.choice(["word", "whitespace", "prefix", "multilingual"])
        options = self.some(
            0.3,
            lowercase=False,
            ascii_folding=True,
            min_token_len=self.randint(1, 3),
            max_token_len=self.randint(3, 8),
            stopwords=self.choice(["english", "french", "russian", {"custom": ["Quick", "café"]}]),
            stemmer={"type": "snowball", "language": self.choice(["english", "french", "german"])},
        )
        return {"type": "text", "tokenizer": tokenizer} | self.some(0.7, phrase_matching=True) | options
