"""Random tables with many ties, and searches of them under extreme settings."""

from dataclasses import dataclass
from random import Random

from tables import BIT_DISTANCES, FLOAT_DISTANCES, THIN

DENSE = ["vector", "vector", "halfvec"]
# Tables take these access methods and types in turn.
KINDS = [("hnsw", DENSE), ("inverted", DENSE)] * 2 + [("hnsw", DENSE), ("ivfflat", DENSE)]
KINDS += [("hnsw", ["bit", "sparsevec"]), ("inverted", ["sparsevec", "multivec"])]
LAYOUTS = ["layout = inline", "layout = plain", "layout = compact", "layout = compact, exact = heap"]
LAYOUTS += ["quantization = scalar", "quantization = binary", "exact = float16", "layout = inline, exact = float16"]

# Element j of row i: noise, clusters, near copies, copies, few different distances, and copies among noise.
ELEMENTS = ["random() - 0.5", "sin(i % 9 * j) + random() * 0.2", "sin(i % 9 * j) + random() * 1e-5", "sin(i % 5 * j)"]
ELEMENTS += ["(random() < 0.1)::int", "CASE WHEN i % 3 = 1 THEN 0.5 ELSE random() END"]
PARTITIONS = ["FOR VALUES FROM (0) TO (10)", "FOR VALUES FROM (10) TO (600)", "FOR VALUES FROM (-9) TO (0)", "DEFAULT"]
PROBES = range(1, 9)  # the last two are NULL and zero

FILTERS = ["a = 3", "a < 25", "b = 1", "b < 6", "a = -1", "b + 1 = 0", "(a = 1 OR id < 300)", "v IS NOT NULL"]
FILTERS += ["a < 40 AND b = {n}", "id BETWEEN {n} * 100 AND {n} * 300", "a IN (SELECT n FROM probes)"]
EXAMPLES = ["context(ARRAY[{q}], ARRAY[{other}])"] * 3 + ["best_score(ARRAY[{q}])", "best_score('{{}}', ARRAY[{q}])"]
EXAMPLES += ["sum_scores(ARRAY[{q}], ARRAY[{other}])", "discover({q}, ARRAY[{other}], ARRAY[{q}])"]

SETTINGS = {
    "hnsw.ef_search": "1 2 10 200 1000",
    "hnsw.exact_search": "on off",
    "hnsw.iterative_scan": "off strict_order relaxed_order",
    "hnsw.max_scan_tuples": "1 100 2147483647",
    "hnsw.oversampling": "1 3 100",
    "hnsw.raise_ef_search": "on off",
    "hnsw.rescore": "on off auto",
    "hnsw.scan_mem_multiplier": "1 1000",
    "hnsw.target_recall": "0 0.01 0.9 0.999 1",
    "hnsw.use_copy": "on off",
    "inverted.candidates": "1 30 1000000000",
    "inverted.effort": "1 1000000",
    "inverted.target_recall": "0 0.01 0.99 1",
    "ivfflat.iterative_scan": "off relaxed_order",
    "ivfflat.probes": "1 3 99 32768",
    "vecext.filter_strategy": "auto lazy steered among exact table",
    "vecext.simd": "auto portable",
    "vecext.storage_shortcuts": "on off",
    "enable_bitmapscan": "off",
    "work_mem": "64kB",
}
# What makes the searches of each access method exact.
EXACT = {
    "hnsw": [("hnsw.exact_search", "on"), ("hnsw.target_recall", "1")],
    "ivfflat": [("hnsw.exact_search", "on"), ("ivfflat.probes", "32768")],
    "inverted": [("inverted.target_recall", "1")],
}


@dataclass(frozen=True)
class Table:
    """items (id, a, b, v), and the queries in probes (n, q)."""

    method: str
    type: str
    dims: int
    operator: str
    index: str
    element: str

    def value(self, element: str) -> str:
        array = f"ARRAY(SELECT {element} FROM generate_series(1, {self.dims}) j WHERE i > 0)::real[]"
        forms = {"bit": f"binary_quantize({array}::vector)", "multivec": f"ARRAY[{array}, {array}]"}
        return forms.get(self.type, f"{array}::vector") + f"::{self.type}({self.dims})"

    def insertion(self, count: int, with_gaps: bool = False) -> str:
        value = self.value(self.element)
        if with_gaps:
            value = f"CASE i % 97 WHEN 0 THEN NULL WHEN 50 THEN {self.value('0')} ELSE {value} END"
        return f"INSERT INTO items (a, b, v) SELECT i % 50, i % 7, {value} FROM generate_series(1, {count}) i"

    def merge(self) -> str:
        function = "inverted_merge" if self.method == "inverted" else "hnsw_merge"
        return f"SELECT {function}(oid) FROM pg_class WHERE relkind = 'i' AND relname ~ '^items.*_v_idx$'"


def random_options(random: Random, method: str, has_layouts: bool) -> str:
    if method == "ivfflat":
        return f"lists = {random.choice([1, 3, 100])}"
    options = ["pending_limit = 100000"]
    if method == "hnsw":
        options.append(random.choice([THIN, "m = 8, ef_construction = 20", "ef_construction = 32"]))
        if has_layouts and random.random() < 0.5:
            options.append(random.choice(LAYOUTS))
    return ", ".join(options)


def random_table(random: Random, number: int) -> Table:
    method, types = KINDS[number % len(KINDS)]
    type_name = random.choice(types)
    distances = FLOAT_DISTANCES if method == "hnsw" else FLOAT_DISTANCES[0 if type_name in DENSE else 1 : 3]
    metric, operator, _ = random.choice(BIT_DISTANCES if type_name == "bit" else distances + distances[:1] * 2)
    dims = random.choice([3, 24, 32, 33, 48, 100, 128, 384]) if type_name in DENSE else 24
    options = random_options(random, method, type_name in DENSE and metric != "l1")
    index = f"{method} (v {type_name}_{metric}_ops) WITH ({options})"
    return Table(method, type_name, dims, operator, index, random.choice(ELEMENTS))


def random_load(random: Random, table: Table) -> list[str]:
    """Rows that come after the index stay pending until a merge."""
    rows, with_gaps = random.choice([1200, 1500, 2000]), random.random() < 0.5
    pending = random.choice([0, 0, 50, 150, rows - 20, rows])
    definition = [f"CREATE TABLE items (id serial PRIMARY KEY, a int, b int, v {table.type}({table.dims}))"]
    if random.random() < 0.25:
        definition[0] += " PARTITION BY RANGE (id)"
        definition += [f"CREATE TABLE items_{i} PARTITION OF items {bounds}" for i, bounds in enumerate(PARTITIONS)]
    probe = f"CASE i WHEN 7 THEN NULL WHEN 8 THEN {table.value('0')} ELSE {table.value(table.element)} END"
    return [
        "DROP TABLE IF EXISTS items, probes",
        f"SELECT setseed({random.random()})",
        f"SET hnsw.debug_build_copy = on; SET hnsw.debug_lean_copy = {random.random() < 0.25}",
        f"SET hnsw.use_copy = {random.random() < 0.7}",
        *definition,
        table.insertion(rows - pending, with_gaps),
        f"CREATE INDEX ON items (a); CREATE INDEX ON items USING {table.index}",
        table.insertion(pending, with_gaps),
        f"CREATE TABLE probes AS SELECT i AS n, {probe} AS q FROM generate_series(1, {len(PROBES)}) i",
        "ANALYZE items, probes",
    ]


def random_change(random: Random, table: Table) -> str:
    some = f"id % 11 = {random.randrange(11)}"
    nearest = f"(array_agg(id ORDER BY v {table.operator} q, id))[:200]"
    hole = f"DELETE FROM items WHERE id IN (SELECT unnest({nearest}) FROM items, probes WHERE n = 1)"
    writes = [f"DELETE FROM items WHERE {some}", f"UPDATE items SET a = a + 1 WHERE {some}", table.insertion(100)]
    return random.choice([*writes, hole, "VACUUM items", table.merge()])


def random_settings(random: Random) -> dict[str, str]:
    share = random.choice([0.03, 0.15, 0.3])
    return {name: random.choice(values.split()) for name, values in SETTINGS.items() if random.random() < share}


@dataclass(frozen=True)
class Search:
    probes: list[int]  # several make it a lateral join
    distance: str
    source: str  # FROM and WHERE
    limit: int

    def sql(self, ending: str = "") -> str:
        """Gives the probe, the id and the distance."""
        select = f"id, {self.distance} AS d {self.source} {ending}"
        if len(self.probes) == 1:
            return f"SELECT {self.probes[0]}, {select}"
        outer = f"SELECT * FROM probes WHERE n IN {tuple(self.probes)} OFFSET 0"
        return f"SELECT n, id, d FROM ({outer}) probe, LATERAL (SELECT {select}) found"


def random_search(random: Random, table: Table) -> Search:
    probes = random.sample(PROBES, random.choice([1, 1, 3]))
    query, number = "q", "n"
    if table.type in DENSE and random.random() < 0.35:
        examples = random.choice(EXAMPLES).format(q="q::vector", other=f"array_fill(0.1, ARRAY[{table.dims}])::vector")
        query = f"CASE WHEN q IS NOT NULL THEN vecquery_{examples} END"
    if len(probes) == 1:
        query, number = f"(SELECT {query} FROM probes WHERE n = {probes[0]})", "2"
    join = " JOIN generate_series(0, 4000, 37) g ON g = id" if random.random() < 0.12 else ""
    condition = random.choice(FILTERS).format(n=number) if random.random() < 0.6 else "true"
    limit = random.choice([1, 10, 10, 10, 40, 100, 700, 5000])
    return Search(probes, f"(v {table.operator} {query})", f"FROM items{join} WHERE {condition}", limit)
