"""A life in which nobody looks after the index: autovacuum and the extension's workers do what gets done."""

import os
import re
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import numpy as np
import psycopg
from choices import Choices
from life import Life
from vectors import Random, Vectors, by_another_model, clusters, embeddings, mixtures, nested_clusters, random_vectors
from waiting import wait_until

SERVERS = {
    "": {},
    "no free worker": {"max_worker_processes": "0"},
    "little temporary space": {"maintenance_work_mem": "1MB", "temp_file_limit": "256kB"},
}
FIRST_ROWS = ["", "test rows, deleted", "one among NULLs, rolled back", "twenty times as long"]
DRAFTS = ["", "all equal", "a tenth as long"]  # what the rows have until an update gives them their vectors
# Launchers and keepers stay while they have nothing to do.
WORKERS = """SELECT backend_type FROM pg_stat_activity
    WHERE backend_type LIKE 'vecext%' AND backend_type !~ 'launcher|keeper'"""
# The thresholds are PostgreSQL's defaults. Dead rows count only if no snapshot keeps them.
AUTOVACUUM_IS_DUE = """SELECT n_ins_since_vacuum > 1000 + 0.2 * n OR n_mod_since_analyze > 50 + 0.1 * n
        OR (%s AND n_dead_tup > 50 + 0.2 * n)
        OR EXISTS (SELECT FROM pg_locks WHERE relation = relid AND mode = 'ShareUpdateExclusiveLock')
    FROM pg_stat_user_tables JOIN pg_class c ON c.oid = relid, greatest(reltuples, 0) n
    WHERE relid = 'public.items'::regclass"""
FAILED_AUTOVACUUM = re.compile(r"ERROR:  (?!canceling)(.*)\n(?:.*\n){0,3}?.*automatic (?:vacuum|analyze) of table")
QUIET_SECONDS = 0.3  # a worker that was asked for needs a moment to appear
PAUSE_OF_LOAD = 2  # seconds that the merge of a graph's backlog waits for more rows
HAS_BACKLOG = """SELECT 1 FROM pg_class c JOIN pg_am a ON a.oid = relam
    WHERE c.oid = to_regclass('items_v') AND CASE WHEN amname = 'hnsw' THEN hnsw_pending_rows(c.oid) >= 4096 END"""


class UntendedLife(Life):
    """Rows with negative ids are NULLs and test rows, which no search may find."""

    def __init__(
        self, method: str, log: Path, choices: Choices, random: Random, is_long: bool, restart_command: list[str]
    ) -> None:
        self.method, self.log, self.log_start = method, log, log.stat().st_size
        self.server = choices.pick("server", list(SERVERS), plain=0.25)
        self.has_workers = self.server != "no free worker"
        self.first_rows = choices.pick("first rows", FIRST_ROWS, plain=0.2)
        self.nulls_per_row = choices.pick("NULLs for each row", [0, 0.1, 4], plain=0.3)
        self.most_rows = 0  # the largest table so far, with the rows that only another transaction could see
        self.last_odd_id = 0
        self.insert_costs: list[float] = []  # the CPU seconds of each statement that inserted without a worker
        super().__init__(choices, random, is_long, restart_command)
        self.values = by_another_model(random, self.values)
        self.values /= np.median(np.linalg.norm(self.values, axis=1))
        if self.first_rows == "twenty times as long":
            self.values[: len(self.values) // 8] *= 20
        if drafts := choices.pick("drafts", DRAFTS, plain=0.65):
            self.begin_with_drafts(drafts)
        if choices.pick("late rows at the centre", [False, True], plain=0.5):
            self.events.append(self.add_central_rows)

    def begin_with_drafts(self, drafts: str) -> None:
        self.final_values, is_query = self.values.copy(), self.vectors.is_query
        if drafts == "all equal":
            self.values[~is_query] = self.values[is_query][0]
        else:
            self.values /= 10
        self.events.insert(1, self.replace_drafts)

    def random_vectors(self, is_long: bool) -> Vectors:
        """Lists let 32,768 rows wait for a worker."""
        shapes = [nested_clusters, mixtures, clusters, *[embeddings] * is_long]
        counts = [3000, 8000, *[24000] * is_long] if self.has_workers else [8000, 44000]
        return random_vectors(self.choices, self.random, shapes, counts)

    def draw_settings(self, is_long: bool) -> None:
        """A target lets a small graph be measured. The session's own work is not what lacks room."""
        self.target = self.choices.pick("target", [0, 0.95, 0.99], plain=0.3)
        self.options = [f"target_recall = {self.target}"] if self.target else []
        if self.method == "hnsw" and self.choices.pick("no pending rows", [False, True], plain=0.5):
            self.options.append("pending_limit = 0")
        self.session = ["SET jit = off", "SET enable_seqscan = off", "SET enable_sort = off", "SET work_mem = '64MB'"]

    def random_events(self) -> list[Callable[[], None]]:
        events = [self.change_model, self.change_model, self.replace_in_parts, self.update_vectors, self.clear_vectors]
        events += [self.roll_back, self.update_under_snapshot, self.delete_under_snapshot, self.delete_topics]
        events += [self.delete_anywhere, self.delete_oldest, self.vacuum, self.crash]
        count = self.choices.pick("events", [1, 2, 4])
        return [self.create, *(events[i] for i in self.random.permutation(len(events))[:count])]

    def index_options(self) -> str:
        return ", ".join(self.options)

    # ---- the server ----

    def configure_server(self) -> None:
        self.run("DROP TABLE IF EXISTS items")
        self.run("ALTER SYSTEM RESET ALL")
        for name, value in SERVERS[self.server].items():
            self.run(f"ALTER SYSTEM SET {name} = '{value}'")
        self.restart()

    @contextmanager
    def with_room(self) -> Iterator[None]:
        """A build that lacks room fails, and its user gives it more."""
        self.run("SET maintenance_work_mem = '64MB'; SET temp_file_limit = -1")
        yield
        self.run("RESET maintenance_work_mem; RESET temp_file_limit")

    def cpu_seconds(self) -> float:
        """Of the session's backend, with its threads."""
        fields = Path(f"/proc/{self.connection.info.backend_pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def workers(self) -> list[str]:
        return [name for (name,) in self.run(WORKERS)]

    def wait_for_rest(self) -> None:
        self.run("SELECT pg_stat_force_next_flush()")
        busy_at = time.monotonic()

        def idle_workers() -> bool:
            nonlocal busy_at
            with self.log.open(errors="replace") as log:
                log.seek(self.log_start)
                failure = FAILED_AUTOVACUUM.search(log.read())
            assert not failure, f"autovacuum fails: {failure[1]}"
            if self.workers() or self.run(AUTOVACUUM_IS_DUE, self.snapshot is None)[0][0]:
                busy_at = time.monotonic()
            quiet = time.monotonic() - busy_at - QUIET_SECONDS
            return quiet > PAUSE_OF_LOAD or (quiet > 0 and not self.run(HAS_BACKLOG))

        wait_until(idle_workers, seconds=600)

    # ---- writes ----

    def merge(self) -> None:
        """That is left to the workers."""

    def count_rows(self, unseen: int = 0) -> None:
        self.most_rows = max(self.most_rows, self.is_live.sum() + unseen)

    def odd_ids(self, count: int) -> np.ndarray:
        self.last_odd_id -= count
        return self.last_odd_id + np.arange(count)

    def insert_nulls(self, count: int) -> None:
        self.run("INSERT INTO items (id) SELECT unnest(%s::int[])", self.odd_ids(count).tolist())

    def copy(self, table: str, ids: np.ndarray, values: np.ndarray) -> None:
        """Without a worker, rows come in statements with a timeout. One transaction hides them from autovacuum."""
        if self.has_workers or table != "items":
            super().copy(table, ids, values)
            return
        with self.connection.transaction():
            for start in range(0, len(ids), 200):
                self.copy_in_time(ids[start : start + 200], values[start : start + 200])

    def copy_in_time(self, ids: np.ndarray, values: np.ndarray) -> None:
        """The timeout doubles at each try, so a busy machine fails no life. The statement's CPU time is judged."""
        for milliseconds in (500 << doublings for doublings in range(10)):
            before = self.cpu_seconds()
            try:
                with self.connection.transaction():
                    self.run(f"SET LOCAL statement_timeout = {milliseconds}")
                    super().copy("items", ids, values)
                    self.run("SET LOCAL statement_timeout = 0")
            except psycopg.errors.QueryCanceled:
                continue
            self.insert_costs.append(self.cpu_seconds() - before)
            return
        raise AssertionError("an insert times out again and again")

    def load(self, share: float) -> None:
        before = self.is_live.sum()
        super().load(share)
        self.insert_nulls(int((self.is_live.sum() - before) * self.nulls_per_row))
        self.count_rows()

    # ---- events ----

    def create(self) -> None:
        self.configure_server()
        self.create_table()
        dims = self.values.shape[1]
        if self.first_rows == "test rows, deleted":
            self.copy("items", self.odd_ids(600), self.random.random((600, dims), np.float32))
        elif self.first_rows != "one among NULLs, rolled back":
            self.load(self.built_with)
        with self.with_room():
            self.create_index()
        if self.first_rows == "test rows, deleted":
            self.run("DELETE FROM items")
            self.wait_for_rest()
        elif self.first_rows == "one among NULLs, rolled back":
            with self.connection.transaction(force_rollback=True):
                self.copy("items", self.odd_ids(1), np.ones((1, dims), np.float32))
                self.insert_nulls(1600)
            self.wait_for_rest()
        self.load(1)

    def replace_drafts(self) -> None:
        self.values = self.final_values
        self.update(np.flatnonzero(self.is_live), self.values[self.is_live])

    def change_model(self) -> None:
        self.values = by_another_model(self.random, self.values)
        self.update(np.flatnonzero(self.is_live), self.values[self.is_live])

    def replace_in_parts(self) -> None:
        """A change of the model that leaves the workers time after each quarter."""
        self.values = by_another_model(self.random, self.values)
        for ids in np.array_split(np.flatnonzero(self.is_live), 4):
            self.update(ids, self.values[ids])
            self.wait_for_rest()

    def add_central_rows(self) -> None:
        """They double the table, and lie nearer to each topic than the other topics do. No query is like them."""
        live = self.values[self.is_live]
        rows = live.mean(axis=0) + 0.3 * live.std(axis=0) * self.random.normal(size=live.shape)
        ids, added = len(self.values) + np.arange(len(rows)), (0, len(rows))
        self.values = np.vstack([self.values, rows], dtype=np.float32)
        is_outlier, is_query = np.pad(self.vectors.is_outlier, added), np.pad(self.vectors.is_query, added)
        self.vectors = Vectors(self.values, is_outlier, is_query)
        self.is_live = np.pad(self.is_live, added, constant_values=True)
        self.disturbed = np.empty(0, int)
        self.copy("items", ids, self.values[ids])
        self.count_rows()

    def clear_vectors(self) -> None:
        ids = self.sample(self.is_live, self.is_live.sum() // 3)
        self.run("UPDATE items SET v = NULL WHERE id = ANY (%s)", ids.tolist())
        self.is_live[ids] = False

    def roll_back(self) -> None:
        """The rows come from another model."""
        values = by_another_model(self.random, self.values)[self.sample(self.is_live, self.is_live.sum() // 2)]
        with self.connection.transaction(force_rollback=True):
            self.copy("items", self.odd_ids(len(values)), values)
        self.count_rows(len(values))

    def update_under_snapshot(self) -> None:
        """Twenty neighbours get too few versions for autovacuum, or for the rewrite of their segment."""
        centre = self.values[self.sample(self.is_live & ~self.vectors.is_outlier, 1)]
        self.disturbed = np.argsort(self.distances(centre)[0], kind="stable")[:20]
        times = self.is_live.sum() // 120
        self.begin_snapshot()
        self.touch(self.disturbed, times)
        self.count_rows(20 * times)
        if self.method == "inverted" and self.server != "little temporary space":
            self.run("SELECT inverted_merge('items_v', all_segments => true)")
        self.vacuum()
        self.end_snapshot()
        self.vacuum()

    def delete_under_snapshot(self) -> None:
        """The snapshot stays until the index has been seen to rest."""
        self.begin_snapshot()
        self.delete(self.sample(self.is_live, self.is_live.sum() * 2 // 5))
        self.vacuum()

    def delete_topics(self) -> None:
        """Queries then come from where the rows were."""
        centres = self.sample(self.is_live & ~self.vectors.is_outlier, 4)
        topics = np.argsort(self.distances(self.values[centres]), kind="stable")[:, : self.is_live.sum() // 40]
        self.disturbed = self.random.permutation(topics.ravel())
        self.delete(topics.ravel())
        self.vacuum()
