"""Draws searches as applications write them. A seed and a number give one case."""

from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import date, timedelta
from random import Random

from bench.dense.matrices import Matrix
from bench.regret.corpus import DAYS, TENANTS, TOPICS, Corpus
from bench.regret.forms import CALLS, FILTERS, LATERAL_SEARCHES, LINKS, PARTNERS, POLICY_FILTERS, SHAPES, Shape, Values

CALLS_BEFORE_GENERIC_PLAN = 5


@dataclass
class Case:
    """The strings are keys of the tables in forms.py. With the source "policy", the first condition is the policy."""

    number: int
    method: str
    statistics: str
    shape_name: str
    call: str
    rows_within_bound: int
    source: str = "table"
    partner: str = ""
    link: str = ""
    filters: list[str] = field(default_factory=list)
    values: Values = field(default_factory=dict)
    earlier_values: list[Values] = field(default_factory=list)

    @property
    def shape(self) -> Shape:
        return SHAPES[self.shape_name]

    @property
    def has_policy(self) -> bool:
        return self.source == "policy"

    def traits(self) -> dict[str, str]:
        own = {name: getattr(self, name) for name in ("method", "statistics", "call", "source", "link", "partner")}
        return {"shape": self.shape_name} | own | {"filters": " + ".join(self.filters)}

    def description(self) -> str:
        return " | ".join(filter(None, self.traits().values()))

    def conditions(self) -> list[str]:
        linked = [LINKS[self.link].format(**PARTNERS[self.partner]._asdict())] if self.link else []
        return linked + [FILTERS[name] for name in self.filters]

    def rows(self, table: str = "chunks") -> str:
        joined = f", {PARTNERS[self.partner].table}" if self.link == "join" else ""
        return f"{table} c{joined} WHERE " + (" AND ".join(self.conditions()[self.has_policy :]) or "true")

    def sql(self) -> str:
        if self.source != "with":
            return self.shape.sql(self.rows("passages" if self.source == "view" else "chunks"))
        search = " " + self.shape.sql("allowed c WHERE true")
        return f"WITH allowed AS (SELECT c.* FROM {self.rows()})" + search.replace(" WITH ", ", ")


def vector_text(vector: Matrix) -> str:
    return "[" + ",".join(f"{x:.7f}" for x in vector.tolist()) + "]"


def array_text(elements: Iterable[object]) -> str:
    return "{" + ",".join(map(str, elements)) + "}"


def days_ago(days: int) -> date:
    return date(2026, 1, 1) - timedelta(days)


def skewed(rng: Random, count: int) -> int:
    """A number below `count`, each order of magnitude as likely as another."""
    return int((count + 1) ** rng.random()) - 1


def draw_values(rng: Random, corpus: Corpus, is_like_chunk: bool) -> Values:
    """Half of the filters suit the question's nearest chunk, and the others any chunk."""
    question = rng.randrange(len(corpus.questions) - LATERAL_SEARCHES + 1)
    nearest = corpus.nearest(question, 300)
    chunk = int(nearest[0]) if rng.random() < 0.5 else rng.randrange(corpus.rows)
    tenant, topic, words = corpus.tenants[chunk], corpus.topics[chunk], corpus.words(chunk)
    days, width, ages = 1 + skewed(rng, DAYS), rng.choice([10, 50, 125, 250]), corpus.ages(nearest)
    far_age = min(range(0, DAYS, width), key=lambda age: ((age <= ages) & (ages <= age + width)).sum())
    tags = array_text([f"t{rng.choice([topic, TOPICS + skewed(rng, 200)])}"])
    return {
        "n": question,
        "q": vector_text(corpus.vectors[nearest[0]] if is_like_chunk else corpus.questions[question]),
        "chunk": nearest[0],
        "document": corpus.documents[nearest[0]],
        "seen": array_text(nearest[: rng.choice([10, 20, 50, 200])]),
        "tenant": tenant,
        "maybe": rng.choice([None, tenant]),
        "slug": f"org{tenant}",
        "topic": topic,
        "user": skewed(rng, TENANTS),
        "ids": array_text(sorted(set(corpus.documents[rng.choices(range(corpus.rows), k=1 + skewed(rng, 500))]))),
        "since": days_ago(days),
        "until": days_ago(days // 2),
        "opens": days_ago(far_age + width),
        "closes": days_ago(far_age),
        "lang": f"l{skewed(rng, 6)}",
        "source": skewed(rng, 10),
        "json": f'{{"source": {skewed(rng, 30)}}}',
        "tags": tags,
        "required": rng.choice(["{}", "{all}", tags]),
        "rare": f"t{TOPICS + rng.randrange(100, 200)}",
        "prefix": f"{skewed(rng, 255):x}%",
        "word": rng.choice(words),
        "words": " ".join(rng.sample(words, 3)),
    }


def draw_conditions(rng: Random, case: Case) -> None:
    if rng.random() < 0.5:
        case.partner, case.link = rng.choice(list(PARTNERS)), rng.choice(["join", "join", *LINKS])
    case.filters = rng.sample(list(FILTERS), rng.choice([0, 0, 1] if case.link else [0, 1, 1, 1, 2]))
    suits_policy = case.link != "join" if case.link else any(name in POLICY_FILTERS for name in case.filters[:1])
    suits_policy &= case.shape_name != "like a chunk"  # a policy could hide that chunk
    case.source = rng.choice(["table", "table", "view", "with"] + ["policy"] * 3 * suits_policy)


def draw_hard_policy(rng: Random, case: Case, corpus: Corpus) -> None:
    """A narrow filter or a loose bound under a policy. Independent choices would seldom give those."""
    case.source = "policy"
    if rng.random() < 0.5:
        case.partner, case.link = rng.choice(["membership", "share"]), rng.choice(["exists", "in", "or public"])
    else:
        case.filters = [rng.choice(POLICY_FILTERS)]
    if rng.random() < 0.5:
        case.shape_name, case.filters = "top", [*case.filters, "narrow"]
    else:
        case.shape_name = rng.choice(["threshold", "latest within"])
        case.rows_within_bound = int(corpus.rows * rng.choice([0.1, 0.5, 0.9]))


def draw_case(seed: int, number: int, corpus: Corpus) -> Case:
    rng = Random(f"{seed} {number}")
    case = Case(
        number,
        method=rng.choice(["hnsw", "hnsw", "inverted"]),
        statistics="stale" if rng.random() < 0.25 else "fresh",
        shape_name=rng.choices(list(SHAPES), [shape.weight for shape in SHAPES.values()])[0],
        call=rng.choices(list(CALLS), list(CALLS.values()))[0],
        rows_within_bound=rng.choice([3, 30, 300, 3000]),
    )
    if rng.random() < 0.04:
        draw_hard_policy(rng, case, corpus)
    else:
        draw_conditions(rng, case)
    limit = rng.choice([5, 10, 10, 10, 20, 50])
    page = {"k": limit, "skip": limit * rng.choice([1, 2, 5, 10])}
    calls = 1 + CALLS_BEFORE_GENERIC_PLAN * (case.call in ("prepared", "plpgsql"))
    is_like_chunk = case.shape_name == "like a chunk"
    case.values, *case.earlier_values = (draw_values(rng, corpus, is_like_chunk) | page for _ in range(calls))
    return case
