"""The long work after the rows are committed: their vectors, and then the vector indexes. It can be repeated."""

from __future__ import annotations

import contextlib
import threading
import time
from collections.abc import Iterator

from psycopg import sql

from . import _database
from ._database import Session, Table, is_row_of, relation, run
from ._errors import InputError, ModelError
from ._models import Models
from ._progress import note, progress
from ._request import DISTANCES
from ._storage import StartError

_MIN_POLL_SECONDS, _INDEX_POLL_SECONDS = 0.05, 1.0
_PROBLEM_SECONDS = 10  # a problem that lasts so long without progress is shown
_GIVE_UP_SECONDS = 90  # vecextd pauses for up to a minute after a failure
_CATCH_UP_SECONDS = 5


def finish(dsn: str, models: Models, name: str) -> None:
    with _database.connect(dsn) as session:
        table = _database.existing(session, name)
        if table.embedded:
            _await_vectors(session, models, table, deadline=float("inf"))
            _report_refused(session, name)
        _database.take_turn(session, name)
        table = _database.existing(session, name)
        # Each embedding is an UPDATE, which an earlier index would have had to follow.
        classes = {each.of_qdrant: each.operator_class for each in DISTANCES.values()}
        for column in table.vectors:
            operators = classes.get(table.distances.get(column, "Cosine"))
            if column not in table.indexed_vectors and operators and table.columns[column].dimensions > 0:
                operator_class = sql.Identifier(f"{table.columns[column].type}_{operators}")
                with index_progress(session, name):
                    index = "CREATE INDEX ON {} USING hnsw ({} {})"
                    run(session, index, relation(name), sql.Identifier(column), operator_class)
        run(session, "ANALYZE {}", relation(name))


def catch_up(dsn: str, models: Models, name: str) -> None:
    """A server that has just started for one search gets a moment for the texts that changed while it had no model."""
    with _database.connect(dsn) as session:
        table = _database.existing(session, name)
        if table.embedded and (waiting := _await_vectors(session, models, table, time.monotonic() + _CATCH_UP_SECONDS)):
            note(f"{waiting:,} rows have no current vector yet. `vecext finish` waits for them")


def _await_vectors(session: Session, models: Models, table: Table, deadline: float) -> int:
    """Returns how many rows still wait."""
    status = "SELECT sum(waiting)::bigint, min(problem) FROM qdrant_admin.embedded_columns WHERE {}"
    total = fewest = run(session, status, is_row_of(table.name))[0][0] or 0
    if total:
        _require_models(session, models, table)
    healthy, shown_problem = time.monotonic(), None
    with progress(f"embedding {table.name}") as show:
        while True:
            asked = time.monotonic()
            waiting, problem = run(session, status, is_row_of(table.name))[0]
            now = time.monotonic()
            if waiting == 0 or now > deadline or (waiting is None and not problem):
                return int(waiting or 0)
            if not problem or (waiting is not None and waiting < fewest):
                healthy, fewest = now, waiting
            elif now - healthy > _GIVE_UP_SECONDS:
                raise ModelError(f"the embedding of {table.name!r} has stopped: {problem.rstrip('.')}")
            elif now - healthy > _PROBLEM_SECONDS and problem != shown_problem:
                _require_models(session, models, table)
                note(f"the embedding of {table.name!r} pauses: {problem}")
                shown_problem = problem
            show(max(total - (waiting or total), 0), total)
            # The view counts the waiting rows, which must remain a small part of the work.
            time.sleep(max(20 * (now - asked), _MIN_POLL_SECONDS))


def _require_models(session: Session, models: Models, table: Table) -> None:
    for each in table.embedded:
        _database.dimensions_of(session, models, each.model)


def _report_refused(session: Session, table: str) -> None:
    first = "SELECT count(*) OVER (), key, reason FROM qdrant_admin.refused_embeddings WHERE {} LIMIT 1"
    for count, key, reason in run(session, first, is_row_of(table)):
        note(
            f"the model has refused {count:,} of the rows, such as the one with the key {', '.join(key)}: {reason}. "
            "They get no new vector, and qdrant_admin.refused_embeddings lists them"
        )


@contextlib.contextmanager
def index_progress(session: Session, table: str) -> Iterator[None]:
    """Shows the progress of the session's index builds, through a second session."""
    has_ended = threading.Event()
    dsn, builder = session.info.dsn, session.info.backend_pid

    def watch() -> None:
        rows = "SELECT tuples_done, tuples_total FROM pg_stat_progress_create_index WHERE pid = {}"
        with progress(f"indexing {table}") as show, contextlib.suppress(InputError, StartError):
            if not has_ended.wait(_INDEX_POLL_SECONDS):
                with _database.connect(dsn) as watcher:
                    while not has_ended.wait(_INDEX_POLL_SECONDS):
                        show(*next(iter(run(watcher, rows, builder)), (0, 0)))

    thread = threading.Thread(target=watch, daemon=True)
    thread.start()
    try:
        yield
    finally:
        has_ended.set()
        thread.join()
