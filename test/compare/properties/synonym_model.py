"""What docs/sql/search-box.md says of synonyms, for texts whose pieces stand between blanks and are their own stems."""

import math
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import cache

TOKENS = ["red", "fox", "york", "ml", "health", "world", "plan", "chess"]
STOPWORDS = ["who", "WHO", "it", "IT", "of"]
SIGNS = ["+", "&", "€", "++"]
K, B = 1.2, 0.75
Pieces = tuple[str, ...]
Row = tuple[list[Pieces], list[Pieces]]  # words and also_finds


def tokens_of(pieces: Pieces) -> list[str]:
    return [piece for piece in pieces if piece in TOKENS]


def places_of(entry: Pieces, text: Pieces, start: int = 0) -> Iterator[list[int]]:
    """The positions of each occurrence that begins at `start` or later. Occurrences do not overlap."""
    if entry[0] in SIGNS:
        yield from ([i] for i in range(start, len(text)) if text[i] == entry[0])
        return
    words = [i for i in range(start, len(text)) if text[i] not in SIGNS]
    is_abbreviation = not tokens_of(entry)
    while len(words) >= len(entry):
        pairs = zip(entry, (text[i] for i in words), strict=False)
        fits = all(a == b if is_abbreviation and a.isupper() else a.lower() == b.lower() for a, b in pairs)
        if fits:
            yield words[: len(entry)]
        words = words[len(entry) if fits else 1 :]


@cache
def occurrences(entry: Pieces, text: Pieces) -> int:
    return len(list(places_of(entry, text)))


@dataclass
class Unit:
    """One typed piece, or all pieces of an entry."""

    typed: Pieces
    synonyms: list[Pieces] = field(default_factory=list)
    tokenless: Pieces = ()  # the entry as the table spells it

    def words(self) -> list[str]:
        return sorted(set(tokens_of(self.typed)))

    def is_variant(self, entry: Pieces) -> bool:
        return len(self.words()) == 1 and len(entry) == 1 and entry[0] in TOKENS

    def entries(self) -> list[Pieces]:
        return [*self.synonyms, self.tokenless] if self.tokenless else self.synonyms


def unit_at(typed: Pieces, start: int, table: list[Row]) -> Unit:
    """The longest entry wins."""
    found = []
    for words, also_finds in table:
        for number, entry in enumerate(words):
            place = next(places_of(entry, typed, start), [-1])
            is_stray = len(entry) == 1 and entry[0] in STOPWORDS and typed[start].islower() and len(typed) > 1
            if place[0] == start and not is_stray:
                others = words[:number] + words[number + 1 :] + also_finds
                found += [(-place[-1], " ".join(other), " ".join(entry)) for other in others]
    if not found:
        return Unit(typed[start : start + 1])
    end, _, own = min(found)
    pieces = typed[start : 1 - end]
    synonyms = sorted({tuple(text.split()) for last, text, _ in found if last == end})
    return Unit(pieces, synonyms, () if tokens_of(pieces) else tuple(own.split()))


@dataclass
class Document:
    fields: list[Pieces]
    weights: list[int]

    def count(self, entry: Pieces) -> int:
        total = sum(w * occurrences(entry, text) for text, w in zip(self.fields, self.weights, strict=True))
        return total if tokens_of(entry) else min(total, 1)

    def length(self) -> int:
        return sum(weight * len(tokens_of(text)) for text, weight in zip(self.fields, self.weights, strict=True))


class Search:
    def __init__(self, typed: Pieces, table: list[Row], corpus: list[Document], *, all_words: bool) -> None:
        self.all_words = all_words
        self.units: list[Unit] = []
        while (start := sum(len(unit.typed) for unit in self.units)) < len(typed):
            self.units.append(unit_at(typed, start, table))
        if len(typed) == 1 and typed[0] in STOPWORDS and not self.units[0].synonyms:
            self.units[0].tokenless = (typed[0].lower(),)  # a query of only stopwords looks for them
        counted = [document for document in corpus if document.length()]
        self.mean_length = sum(document.length() for document in counted) / len(counted)
        frequencies = {token: sum(document.count((token,)) > 0 for document in counted) for token in TOKENS}
        self.idf = {token: math.log1p((len(counted) - df + 0.5) / (df + 0.5)) for token, df in frequencies.items()}
        self.shares = self.list_shares()

    def matches(self, document: Document) -> bool:
        units = [unit for unit in self.units if unit.words() or unit.entries()]
        takes_signs = self.all_words and any(all(e[0] not in SIGNS for e in unit.entries()) for unit in units)
        join = all if self.all_words else any
        verdicts = []
        for unit in units:
            choices = [document.count(entry) > 0 for entry in unit.entries() if takes_signs or entry[0] not in SIGNS]
            choices += [join(document.count((word,)) for word in unit.words())] if unit.words() else []
            verdicts += [any(choices)] if choices else []
        return bool(verdicts) and join(verdicts)

    def list_shares(self) -> dict[Pieces, list[tuple[Pieces, float]]]:
        """For each typed word, the entries that can stand for it and their weights."""
        words = {word for unit in self.units for word in unit.words()}
        shares: dict[Pieces, list[tuple[Pieces, float]]] = {(word,): [((word,), self.idf[word])] for word in words}
        leaders: dict[str, str] = {}
        for unit in self.units:
            for (token,) in filter(unit.is_variant, unit.synonyms):
                if token not in words:
                    leaders.setdefault(token, unit.words()[0])
            if entries := [entry for entry in unit.synonyms if not unit.is_variant(entry)]:
                self.add_entries(unit, entries, shares)
        for token, word in leaders.items():
            least = min(self.idf[other] for other in TOKENS if word in {other, leaders.get(other)})
            shares[word,].append(((token,), least / 2))
        return shares

    def add_entries(self, unit: Unit, entries: list[Pieces], shares: dict[Pieces, list[tuple[Pieces, float]]]) -> None:
        rarest = [max(self.idf[token] for token in tokens_of(entry)) for entry in entries if tokens_of(entry)]
        least = min(rarest + [self.idf[word] for word in unit.words()], default=1)
        if unit.tokenless:
            shares.setdefault(unit.tokenless, [(unit.tokenless, least), *((entry, least / 2) for entry in entries)])
        for number, word in enumerate(sorted(unit.words(), key=self.idf.__getitem__)):
            shares[word,] += [(entry, self.idf[word] if number else least / 2) for entry in entries]

    def score(self, document: Document) -> float:
        norm = K * (1 - B + B * document.length() / self.mean_length)

        def gain(entry: Pieces, weight: float) -> float:
            count = document.count(entry) if document.length() or entry[0] not in SIGNS else 0
            return weight * count * (K + 1) / (count + norm)

        return sum(max(gain(*share) for share in shares) for shares in self.shares.values())

    def headline(self, text: Pieces) -> str:
        sought = [entry for unit in self.units for entry in unit.entries() + [(word,) for word in unit.words()]]
        marked = {i for entry in sought for place in places_of(entry, text) for i in place}
        return " ".join(f"[{piece}]" if i in marked else piece for i, piece in enumerate(text))
