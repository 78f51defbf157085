"""A table with an hnsw index, a model of its rows, and the events of its life."""

import subprocess
from collections.abc import Callable
from typing import Any

import numpy as np
import psycopg
from choices import Choices
from compare import SESSION
from pgvector.psycopg import register_vector
from tables import FLOAT_DISTANCES
from vectors import Random, Vectors, embeddings, mixtures, nested_clusters, noise, random_vectors

LAYOUTS = ["", "layout = inline", "layout = plain", "layout = compact, exact = heap"]
# In a short run nothing is left to a worker, so that a seed always gives the same graph.
MERGES = ["pending_limit = 100000", "pending_limit = 0"]


class Life:
    """The table is items (id, seen, v). An id is a place in `vectors`."""

    method = "hnsw"

    def __init__(self, choices: Choices, random: Random, is_long: bool, restart_command: list[str]) -> None:
        self.choices, self.random, self.restart_command = choices, random, restart_command
        self.vectors = self.random_vectors(is_long)
        self.values = self.vectors.values.copy()
        self.is_live = np.zeros(len(self.values), bool)
        self.arrived = 0
        self.snapshot: psycopg.Connection | None = None  # of another session
        self.disturbed = np.empty(0, int)  # the rows that the last local event happened around
        self.metric, self.operator, _ = choices.pick("metric", [d for d in FLOAT_DISTANCES if d[0] != "l1"])
        self.draw_settings(is_long)
        self.built_with = choices.pick("share before the index", [0, 0.3, 0.9])
        self.events = self.random_events()

    def draw_settings(self, is_long: bool) -> None:
        choices = self.choices
        self.options = [choices.pick("layout", LAYOUTS, plain=0.5), choices.pick("merges", MERGES + [""] * is_long)]
        self.session = [*SESSION, "SET enable_seqscan = off", "SET enable_sort = off"]
        self.session.append(f"SET hnsw.debug_lean_copy = {choices.pick('lean copy', [False, True])}")
        self.target = choices.pick("target", [0, 0.9, 0.95, 0.99], plain=0.3) if is_long else 0
        if is_long:
            self.session += ["SET vecext.measure_recall = on", f"SET {self.method}.target_recall = {self.target}"]

    def random_vectors(self, is_long: bool) -> Vectors:
        shapes = [nested_clusters, mixtures, noise, *[embeddings] * is_long]
        return random_vectors(self.choices, self.random, shapes, [8000, *[24000] * is_long])

    def random_events(self) -> list[Callable[[], None]]:
        events = [self.insert, self.update_vectors, self.update_often, self.delete_anywhere, self.delete_oldest]
        events += [self.delete_region, self.vacuum, self.vacuum, self.restart, self.crash]
        drawn = [events[i] for i in self.random.permutation(len(events))[:6]]
        last = [self.turn_groups_around, self.delete_disturbed] if self.metric == "ip" else [self.delete_topic]
        return [self.create, *[self.insert] * (self.built_with < 0.5), *drawn, *last]

    def connect(self) -> None:
        self.connection = psycopg.connect(autocommit=True, prepare_threshold=None)
        register_vector(self.connection)
        self.run("; ".join(self.session))

    def close(self) -> None:
        self.end_snapshot()
        self.connection.close()

    def begin_snapshot(self) -> None:
        self.snapshot = psycopg.connect(autocommit=True)
        self.snapshot.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1")

    def end_snapshot(self) -> None:
        if self.snapshot:
            self.snapshot.rollback()  # a closed session would keep it a moment longer
            self.snapshot.close()
            self.snapshot = None

    def run(self, statement: str, *parameters: Any) -> list[Any]:
        cursor = self.connection.execute(statement.encode(), parameters or None)
        return cursor.fetchall() if cursor.description else []

    def copy(self, table: str, ids: np.ndarray, values: np.ndarray) -> None:
        with self.connection.cursor().copy(f"COPY {table} (id, v) FROM STDIN (FORMAT binary)".encode()) as copy:
            copy.set_types(["int4", "vector"])
            for row in zip(ids.tolist(), values, strict=True):
                copy.write_row(row)

    def sample(self, among: np.ndarray, count: int) -> np.ndarray:
        return self.random.permutation(np.flatnonzero(among & self.values.any(axis=1)))[:count]

    def distances(self, queries: np.ndarray) -> np.ndarray:
        """In the operator's order, from each query to each id. They are infinite where a search must find no row."""
        values = self.values.astype(float)
        products, squares = queries @ values.T, np.einsum("ij,ij->i", values, values)
        if self.metric == "cosine":
            return np.where(self.is_live & (squares > 0), -products / np.sqrt(np.maximum(squares, 1e-30)), np.inf)
        return np.where(self.is_live, squares - 2 * products if self.metric == "l2" else -products, np.inf)

    def load(self, share: float) -> None:
        """That share of the rows that have not arrived yet."""
        ids = self.arrived + np.arange(int((len(self.values) - self.arrived) * share))
        self.arrived += len(ids)
        ids = ids[~self.vectors.is_query[ids]]
        self.copy("items", ids, self.values[ids])
        self.is_live[ids] = True

    def merge(self) -> None:
        self.run(f"SELECT {self.method}_merge('items_v')")

    def update(self, ids: np.ndarray, values: np.ndarray) -> None:
        self.give(ids, values)
        self.run("UPDATE items SET v = given.v FROM given WHERE items.id = given.id")

    def delete(self, ids: np.ndarray) -> None:
        self.run("DELETE FROM items WHERE id = ANY (%s)", ids.tolist())
        self.is_live[ids] = False

    def create(self) -> None:
        self.create_table()
        self.load(self.built_with)
        self.create_index()
        self.run("ANALYZE items")

    def create_table(self) -> None:
        """The index on `seen` keeps updates from being HOT."""
        self.run(f"""DROP TABLE IF EXISTS items, given;
            CREATE TABLE items (id int PRIMARY KEY, seen int DEFAULT 0, v vector({self.values.shape[1]}));
            CREATE INDEX ON items (seen);
            CREATE UNLOGGED TABLE given (id int, v vector) WITH (autovacuum_enabled = off)""")

    def create_index(self) -> None:
        options = f"WITH ({self.index_options()})" if self.index_options() else ""
        self.run(f"CREATE INDEX items_v ON items USING {self.method} (v vector_{self.metric}_ops) {options}")

    def index_options(self) -> str:
        return ", ".join(filter(None, ["m = 16", *self.options]))

    def prepare_searches(self) -> None:
        self.run("SELECT hnsw_prewarm('items_v')")
        if self.target:  # the worker leaves small indexes alone, and may not have come yet
            unmeasured = "hnsw_recall_stats('items_v') WHERE measured_at IS NULL OR stale"
            self.run(f"SELECT hnsw_measure('items_v') FROM {unmeasured}")

    def give(self, ids: np.ndarray, values: np.ndarray) -> None:
        self.run("TRUNCATE given")
        self.copy("given", ids, values)

    def insert(self) -> None:
        """The last rows stay pending, where the index allows that."""
        for share in (0.2, 0.8):
            self.load(share)
            self.merge()
        self.load(0.1)
        self.run("ANALYZE items")

    def update_vectors(self) -> None:
        """Each row moves to the side of another one."""
        ids = self.sample(self.is_live & ~self.vectors.is_outlier, self.is_live.sum() // 10)
        self.values[ids] = 0.1 * self.values[ids] + 0.9 * self.values[np.roll(ids, 1)]
        self.update(ids, self.values[ids])
        self.merge()

    def update_often(self) -> None:
        self.disturbed = self.sample(self.is_live & ~self.vectors.is_outlier, 4)
        self.touch(self.disturbed, 400)
        self.merge()

    def touch(self, ids: np.ndarray, times: int) -> None:
        update = f"UPDATE items SET seen = seen + 1 WHERE id = ANY (ARRAY{ids.tolist()})"
        self.run(f"DO 'BEGIN FOR i IN 1..{times} LOOP {update}; COMMIT; END LOOP; END'")

    def delete_anywhere(self) -> None:
        """A snapshot keeps searches from marking the rows as dead, until the judge ends it."""
        self.begin_snapshot()
        self.delete(np.flatnonzero(self.is_live & (self.random.random(len(self.values)) < 0.2)))

    def delete_oldest(self) -> None:
        self.delete(np.flatnonzero(self.is_live)[: self.is_live.sum() // 4])

    def delete_region(self) -> None:
        """Queries go all over both regions. At the two centres alone, they would all hit or miss the same rows."""
        centres = self.sample(self.is_live & ~self.vectors.is_outlier, 2)
        regions = np.argsort(self.distances(self.values[centres]), kind="stable")[:, :150]
        self.disturbed = regions[:, ::8].ravel()
        self.delete(regions.ravel())

    def delete_topic(self) -> None:
        """The next rows are far from its queries, and lie in several other topics."""
        centre = self.values[self.sample(self.is_live & ~self.vectors.is_outlier, 1)]
        self.disturbed = self.random.permutation(np.argsort(self.distances(centre)[0], kind="stable")[:600])
        self.delete_disturbed()

    def turn_groups_around(self) -> None:
        """A few small topics move to the other side of the origin. All other rows are far from their queries."""
        groups = np.array_split(self.sample(self.is_live & ~self.vectors.is_outlier, 200), 8)
        mean = self.values[self.is_live].mean(axis=0)
        for ids in groups:
            self.values[ids] = self.values[ids[0]] + 0.1 * (self.values[ids] - mean) - 4 * mean
        self.disturbed = self.random.permutation(np.concatenate(groups))
        self.update(self.disturbed, self.values[self.disturbed])
        self.merge()

    def delete_disturbed(self) -> None:
        self.begin_snapshot()
        self.delete(self.disturbed)

    def vacuum(self) -> None:
        self.run("VACUUM (ANALYZE) items")

    def restart(self, mode: str = "fast") -> None:
        self.connection.close()
        subprocess.run([*self.restart_command, f"--mode={mode}"], check=True)
        self.connect()

    def crash(self) -> None:
        self.restart("immediate")


class LifeWithLists(Life):
    """The same life with an inverted index."""

    method = "inverted"

    def index_options(self) -> str:
        return "pending_limit = 100000"

    def prepare_searches(self) -> None:
        """Lists have neither a copy nor a curve."""
