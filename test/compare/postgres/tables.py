"""Random tables, indexes, statistics and settings, as SQL that always makes the same rows."""

from dataclasses import dataclass

from choices import Choices

FLOAT_DISTANCES = [
    ("l2", "<->", "l2_distance"),
    ("cosine", "<=>", "cosine_distance"),
    ("ip", "<#>", "-inner_product"),
    ("l1", "<+>", "l1_distance"),
]
BIT_DISTANCES = [("hamming", "<~>", "hamming_distance"), ("jaccard", "<%>", "jaccard_distance")]

# A graph with so few edges misses many rows. That shows wherever one is used that must not be.
THIN = "m = 2, ef_construction = 4"
LAYOUTS = ["", "quantization = none", "layout = compact", "layout = compact, exact = heap", "exact = float16"]
LAYOUTS += ["layout = inline, exact = float16", "code_bits = 2"]

# Rows and dimensions. An index gets the default format from 96 dimensions on. Vectors of 520 go to TOAST.
SIZES = [(30, 3), (500, 16), (2000, 3), (3000, 24), (5000, 16), (400, 520)]
DEFAULT_FORMAT_SIZES = [(1000, 96), (2000, 96), (1500, 128), (400, 520)]

# What searches of the default format walk, in the words of EXPLAIN.
GRAPHS = ["pages (copy is off)", "lean copy", "copy"]
PAGES, LEAN_COPY, _ = GRAPHS
LISTS = "lists"  # an inverted index in place of a graph
PREWARM = (
    "SELECT hnsw_prewarm(c.oid) FROM pg_class c JOIN pg_am a ON a.oid = relam"
    " WHERE amname = 'hnsw' AND relkind = 'i' AND relnamespace = current_schema::regnamespace"
)

# Some tables lose the rows around this vector.
HOLE = "sample(90001)"

SETTINGS = {
    "random_page_cost": ["1.1", "0.1", "40"],
    "seq_page_cost": ["20", "1000"],
    "work_mem": ["'64kB'"],
    "cpu_operator_cost": ["0.1"],
    "cursor_tuple_fraction": ["0.001", "1"],
    "enable_hashjoin": ["off"],
    "enable_mergejoin": ["off"],
    "enable_hashagg": ["off"],
    "enable_bitmapscan": ["off"],
    "enable_incremental_sort": ["off"],
    "enable_partitionwise_join": ["on"],
    "hnsw.ef_search": ["100", "1000"],
    "inverted.effort": ["100"],
    "hnsw.iterative_scan": ["strict_order", "relaxed_order"],
    "vecext.filter_strategy": ["lazy", "lazy", "steered", "exact", "'table'"],
}
PARALLEL = [
    "max_parallel_workers_per_gather = 1",
    "parallel_setup_cost = 0",
    "parallel_tuple_cost = 0",
    "min_parallel_table_scan_size = 0",
]


@dataclass(frozen=True)
class Tables:
    """items (id, grp, tag, body, v), groups (grp, region), probes (id, v), and the function sample(n)."""

    before: tuple[str, ...]
    index: str
    after: tuple[str, ...]
    rows: int
    type: str
    dims: int
    operator: str
    function: str
    graph: str  # one of GRAPHS, LISTS, or empty for any format of a graph
    thin: bool
    tolerance: float  # by which the index's distances may differ from the operator's

    def script(self, indexed: bool) -> list[str]:
        return [*self.before, *([self.index] if indexed else []), *self.after]


def sample_function(choices: Choices, type_name: str, dims: int) -> str:
    """sample(0) is the vector of zeros."""
    salt = choices.pick("data", range(1000))
    noise = f"(hashint8extended(n * 1000 + j, {salt}) % 1000) / 1000::float8"
    centre = f"(hashint8extended(n % 12 * 1000 + j, {salt} + 1) % 1000) / 1000::float8"
    element = choices.pick("shape", [noise, f"{centre} + {noise}", f"round(2 * {noise})"])
    vector = f"array_agg((sign(n) * ({element}))::real ORDER BY j)::vector"
    value = f"binary_quantize({vector})" if type_name == "bit" else f"{vector}::{type_name}"
    body = f"SELECT {value} FROM generate_series(1, {dims}) j"
    return f"CREATE FUNCTION sample(n int) RETURNS {type_name} LANGUAGE sql IMMUTABLE STRICT AS '{body}'"


def insertion(choices: Choices, first: int, last: int) -> str:
    number = choices.pick("equal vectors", ["i", "i / 3 + 1"], plain=0.6)
    number = choices.pick("nulls", [number, f"CASE WHEN i % 97 > 0 THEN {number} END"])
    number = choices.pick("zeros", [number, f"CASE WHEN i % 211 > 0 THEN {number} ELSE 0 END"], plain=0.3)
    body = choices.pick("width", ["''", "repeat(md5(i::text), 30)"])
    columns = f"i, nullif(i % 24, 23), md5(i::text), {body}, sample({number})"
    return f"INSERT INTO items SELECT {columns} FROM generate_series({first}, {last}) i"


def definition(choices: Choices, column_type: str) -> list[str]:
    table = f"CREATE TABLE items (id int PRIMARY KEY, grp int, tag text, body text, v {column_type})"
    parts = [f"CREATE TABLE items_{i} PARTITION OF items FOR VALUES WITH (MODULUS 2, REMAINDER {i})" for i in (0, 1)]
    return choices.pick("partitions", [[table], [f"{table} PARTITION BY HASH (id)", *parts]], plain=0.5)


def history(choices: Choices, rows: int, operator: str) -> list[str]:
    """What happens after the index is built."""
    neighbours = f"(array_agg(id ORDER BY v {operator} {HOLE}, id))[:{min(rows // 5, 200)}]"
    steps = {
        "index of groups": "CREATE INDEX ON items (grp)",
        "early statistics": "ANALYZE items, groups, probes",
        "inserts": insertion(choices, rows + 1, rows + rows // 10),
        "updates": "UPDATE items SET tag = upper(tag) WHERE id % 7 = 0",
        "deletes": "DELETE FROM items WHERE id % 5 = 4",
        "vacuum": "VACUUM items",
        "hole": f"DELETE FROM items WHERE id IN (SELECT unnest({neighbours}) FROM items)",
        "late statistics": "ANALYZE items, groups, probes",
        "wrong statistics": "UPDATE pg_class SET reltuples = reltuples * 300 WHERE reltuples > 0"
        " AND relname ~ '^items' AND relnamespace = current_schema::regnamespace",
    }
    return [step for name, step in steps.items() if choices.pick(name, [False, True])]


def with_copy(choices: Choices, graph: str, steps: list[str]) -> list[str]:
    """The session builds the copy itself, so no search depends on a worker. An early copy must follow the steps."""
    if graph in ("", PAGES, LISTS):
        return steps
    early = choices.pick("early copy", [[], [PREWARM]])
    return [f"SET hnsw.debug_lean_copy = {graph == LEAN_COPY}", *early, *steps, PREWARM]


def random_tables(choices: Choices) -> Tables:
    if graph := choices.pick("graph", ["", *GRAPHS, LISTS]):
        type_name = choices.pick("type", ["vector", "halfvec"], plain=0.6)
        metric, operator, function = choices.pick("metric", [d for d in FLOAT_DISTANCES if d[0] != "l1"])
        rows, dims = choices.pick("size", DEFAULT_FORMAT_SIZES + (SIZES if graph == LISTS else []))
        layout = "copy = off" if graph == PAGES else ""
    else:
        type_name = choices.pick("type", ["vector", "halfvec", "sparsevec", "bit"], plain=0.4)
        metric, operator, function = choices.pick("metric", BIT_DISTANCES if type_name == "bit" else FLOAT_DISTANCES)
        rows, dims = choices.pick("size", SIZES)
        dims = max(dims, 32) if type_name == "bit" else dims
        layout = choices.pick("layout", LAYOUTS, plain=0.4) if type_name == "vector" and metric != "l1" else ""
    thin = choices.pick("thin graph", [False, True], plain=0.6 if graph else 0)
    options = ", ".join(filter(None, [THIN if thin else "m = 16", layout]))
    before = (
        sample_function(choices, type_name, dims),
        *definition(choices, f"{type_name}({dims})"),
        insertion(choices, 1, rows),
        "CREATE TABLE groups AS SELECT grp, grp % 4 AS region FROM generate_series(0, 25) grp",
        f"CREATE TABLE probes (id int, v {type_name}({dims}))",
        f"INSERT INTO probes VALUES (1, sample(3)), (2, {HOLE}), (3, sample(90002)), (4, NULL)",
    )
    index = f"CREATE INDEX ON items USING hnsw (v {type_name}_{metric}_ops) WITH ({options})"
    if graph == LISTS:
        index = f"CREATE INDEX ON items USING inverted (v {type_name}_{metric}_ops) WITH (lists_per_row = {2 - thin})"
    tolerance = 2e-2 if "float16" in layout else 1e-5
    after = tuple(with_copy(choices, graph, history(choices, rows, operator)))
    return Tables(before, index, after, rows, type_name, dims, operator, function, graph, thin, tolerance)


def random_settings(choices: Choices) -> list[str]:
    """enable_seqscan and enable_sort stay on: a user who switches them off has chosen the index."""
    chosen = {name: choices.pick(name, ["", *values], plain=0.6) for name, values in SETTINGS.items()}
    chosen["vecext.storage_shortcuts"] = choices.pick("shortcuts", ["", "off"])
    parallel = choices.pick("parallel", [[], PARALLEL], plain=0.9)
    return [f"{name} = {value}" for name, value in chosen.items() if value] + parallel
