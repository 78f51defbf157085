"""The pieces of SQL that statements are made of. The chunk is `c`, and `:name` is a parameter."""

import re
from dataclasses import dataclass
from typing import Any, Literal, NamedTuple

Values = dict[str, Any]

PARAMETER = re.compile(r"(?<!:):([a-z]+)")
TYPES = {
    "vector": ["q"],
    "float8": ["bound"],
    "timestamptz": ["since", "until", "opens", "closes"],
    "jsonb": ["json"],
    "text[]": ["tags", "required"],
    "int[]": ["ids", "seen"],
    "text": ["lang", "source", "slug", "word", "words", "prefix", "rare"],
}


def type_of(parameter: str) -> str:
    return next((name for name, parameters in TYPES.items() if parameter in parameters), "int")


def filled(sql: str, values: Values) -> str:
    def constant(name: str) -> str:
        return ("NULL" if values[name] is None else f"'{values[name]}'") + f"::{type_of(name)}"

    return PARAMETER.sub(lambda match: constant(match[1]), sql)


FILTERS = {
    "tenant": "c.tenant_id = :tenant",
    "optional": "(:maybe IS NULL OR c.tenant_id = :maybe)",
    "topic": "c.topic = :topic",
    "elsewhere": "c.topic <> :topic",
    "recent": "c.created_at >= :since",
    "window": "c.created_at BETWEEN :since AND :until",
    "far window": "c.created_at BETWEEN :opens AND :closes",
    "contains": "c.meta @> :json",
    "key": "c.meta ->> 'lang' = :lang",
    "two keys": "c.meta ->> 'lang' = :lang AND c.meta ->> 'source' = :source",
    "any tag": "c.tags && :tags",
    "all tags": "c.tags @> :required",
    "narrow": "c.tags[2] LIKE :rare",
    "live": "NOT c.deleted",
    "ids": "c.document_id = ANY (:ids)",
    "unseen": "c.id <> ALL (:seen)",
    "other documents": "c.document_id <> :document",
    "word": "c.body @@ to_textquery(:word, 'words')",
}
POLICY_FILTERS = ["tenant", "live", "any tag", "ids"]
LEAKY_FILTERS = ["contains", "any tag", "all tags"]  # under a policy, PostgreSQL allows them no index


class Partner(NamedTuple):
    """Another table that decides on a chunk."""

    table: str
    key: str
    own_key: str
    condition: str


PARTNERS = {
    "title only": Partner("documents o", "o.id", "c.document_id", "true"),
    "document's tenant": Partner("documents o", "o.id", "c.document_id", "o.tenant_id = :tenant"),
    "document's topic": Partner("documents o", "o.id", "c.document_id", "o.topic = :topic"),
    "document's json": Partner("documents o", "o.id", "c.document_id", "o.meta @> :json"),
    "document's title": Partner("documents o", "o.id", "c.document_id", "o.title LIKE :prefix"),
    "slug": Partner("tenants o", "o.id", "c.tenant_id", "o.slug = :slug"),
    "membership": Partner("memberships o", "o.tenant_id", "c.tenant_id", "o.user_id = :user"),
    "share": Partner("shares o", "o.document_id", "c.document_id", "o.user_id = :user"),
    "two hops": Partner(
        "(documents o JOIN memberships m USING (tenant_id))", "o.id", "c.document_id", "m.user_id = :user"
    ),
}
LINKS = {
    "join": "{key} = {own_key} AND {condition}",
    "exists": "EXISTS (SELECT FROM {table} WHERE {key} = {own_key} AND {condition})",
    "in": "{own_key} IN (SELECT {key} FROM {table} WHERE {condition})",
    "array": "{own_key} = ANY (ARRAY(SELECT {key} FROM {table} WHERE {condition}))",
    "or public": "(c.is_public OR {own_key} IN (SELECT {key} FROM {table} WHERE {condition}))",
}

CALLS = {"literal": 4, "prepared": 2, "generic": 1, "sql": 1, "volatile sql": 1, "plpgsql": 1}  # with their weights
FUNCTIONS = {
    "sql": "sql STABLE AS $${}$$",
    "volatile sql": "sql AS $${}$$",
    "plpgsql": "plpgsql STABLE AS $$BEGIN RETURN QUERY {}; END$$",
}


@dataclass(frozen=True)
class Shape:
    """A statement whose rows have the number of a search, an id and a distance."""

    weight: float
    template: str
    query: str = ":q"
    ranks: Literal["chunks", "texts", "documents", "table", "ids"] = "chunks"
    bound: Literal["upper", "lower"] | None = None
    is_exact: bool = False  # the manual promises the rows of a sort
    simpler: str | None = None  # the usual way to ask for the same rows
    ties: float = 0  # distances that differ by less may come in any order

    def sql(self, rows: str, template: str | None = None) -> str:
        """`rows` has the FROM list and a WHERE clause."""
        distance = f"(c.embedding <=> {self.query})"
        if self.ranks == "texts":
            distance, rows = f"(c.body <#> {self.query})", f"{rows} AND c.body @@ {self.query}"
        return (template or self.template).format(d=distance, rows=rows)


SELECT = "SELECT 0 g, c.id, {d} d FROM "
ALL = SELECT + "{rows}"
FIRST = " ORDER BY d LIMIT :k"
TEXT_QUERY = "to_textquery(:words, 'words')"
QUESTION = "(SELECT embedding FROM questions WHERE id = :n)"
LATERAL_SEARCHES = 4


def exact_top(template: str, query: str = ":q", ties: float = 0) -> Shape:
    return Shape(0.3, template, query, is_exact=True, simpler="top", ties=ties)


SHAPES = {
    "top": Shape(6, ALL + FIRST),
    "similarity": Shape(1, ALL + " ORDER BY 1 - {d} DESC LIMIT :k"),
    "tie-breaker": Shape(2, ALL + " ORDER BY d, c.id LIMIT :k"),
    "stored query": Shape(1, ALL + FIRST, QUESTION),
    "threshold": Shape(3, ALL + " AND 1 - {d} > 1 - :bound" + FIRST, bound="upper"),
    "all within": Shape(1, ALL + " AND {d} < :bound ORDER BY d", bound="upper"),
    "latest within": Shape(
        0.4,
        "SELECT 0, c.id, -c.id::float8 FROM {rows} AND {d} < :bound ORDER BY c.id DESC LIMIT :k",
        ranks="ids",
        bound="upper",
    ),
    "offset": Shape(1, ALL + FIRST + " OFFSET :skip"),
    "keyset": Shape(1, ALL + " AND ({d}, c.id) > (:bound, 0) ORDER BY d, c.id LIMIT :k", bound="lower"),
    "beyond": Shape(1, ALL + " AND {d} > :bound" + FIRST, bound="lower"),
    "lateral": Shape(
        1,
        f"SELECT x.id, s.id, s.d FROM questions x, LATERAL ({ALL}{FIRST}) s "
        f"WHERE x.id BETWEEN :n AND :n + {LATERAL_SEARCHES - 1}",
        "x.embedding",
    ),
    "distinct": Shape(0.3, "SELECT 0, * FROM (SELECT DISTINCT c.id, {d} d FROM {rows}" + FIRST + ") s", simpler="top"),
    "distinct on": Shape(
        0.5,
        "SELECT * FROM (SELECT DISTINCT ON (2) 0, c.document_id, {d} d FROM {rows} ORDER BY 2, d) s" + FIRST,
        ranks="documents",
        is_exact=True,
    ),
    "group by": Shape(
        0.5, "SELECT 0, c.document_id, min({d}) d FROM {rows} GROUP BY 2" + FIRST, ranks="documents", is_exact=True
    ),
    "min": Shape(0.3, "SELECT 0, 0, min({d}) FROM {rows}", ranks="table", is_exact=True),
    "like a chunk": exact_top(SELECT + "chunks x, {rows} AND x.id = :chunk" + FIRST, "x.embedding"),
    "like a question": exact_top(SELECT + "questions x, {rows} AND x.id = :n" + FIRST, "x.embedding"),
    "like a with query": exact_top(f"WITH x AS {QUESTION} " + SELECT + "x, {rows}" + FIRST, "x.embedding"),
    "rounded score": exact_top(ALL + " ORDER BY round((1 - {d})::numeric, 4) DESC LIMIT :k", ties=1e-4),
    "real score": exact_top(ALL + " ORDER BY (1 - {d})::real DESC LIMIT :k", ties=1e-7),
    "inverse score": exact_top(ALL + " ORDER BY 1 / (1 + {d}) DESC LIMIT :k", ties=1e-15),
    "row number": exact_top(
        "SELECT 0, id, d FROM (SELECT c.id, {d} d, row_number() OVER (ORDER BY {d}) r FROM {rows}) s WHERE r <= :k"
    ),
    "bm25": Shape(2, ALL + FIRST, TEXT_QUERY, "texts", is_exact=True),
    "named text query": Shape(
        0.7, SELECT + TEXT_QUERY + " x, {rows}" + FIRST, "x", "texts", is_exact=True, simpler="bm25"
    ),
}
