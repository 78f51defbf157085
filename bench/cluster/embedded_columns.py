"""The scenario `embedding` of bench/run: what it costs to keep vectors in step with texts.

N is the number of rows that llama.cpp embeds with all-MiniLM-L6-v2, in one thread. The other parts use a model that
answers at once. The sides take turns, and the median turn counts.
"""

import json
import os
import random
import statistics
import time
from collections.abc import Callable

from llama import OPENER, llama_server
from models import DIMENSIONS, PROBE, Service, create
from peers import Cluster
from session import Session
from tracing import cpu_nanoseconds

from bench.report.records import record, say

ROWS = int(os.environ.get("N") or 500)
BATCH = 31  # the default of 32 includes the probe
UPDATED_ROWS = 5000
TURNS = 3
WORDS = [
    "the",
    "a",
    "cat",
    "door",
    "green",
    "market",
    "rocket",
    "bread",
    "river",
    "song",
    "winter",
    "table",
    "light",
    "people",
    "city",
    "water",
]


def texts(count: int) -> list[str]:
    return [" ".join(random.choices(WORDS, k=60)) for _ in range(count)]


def seconds_of(work: Callable[..., object], *arguments: object) -> float:
    began = time.monotonic()
    work(*arguments)
    return time.monotonic() - began


def call_model(url: str, inputs: list[str]) -> None:
    for first in range(0, len(inputs), BATCH):
        body = json.dumps({"model": "minilm", "input": [PROBE, *inputs[first : first + BATCH]]})
        OPENER.open(f"{url}/embeddings", body.encode()).read()


def embed_table(sql: Session, inputs: list[str], model: str) -> None:
    create(sql, "notes", inputs, model=model)
    sql("CALL qdrant_admin.wait_for_embeddings('notes')")


def measure_table(sql: Session, url: str) -> None:
    say("a table")
    alone, table = [], []
    for _ in range(TURNS):
        inputs = texts(ROWS)
        alone.append(seconds_of(call_model, url, inputs))
        table.append(seconds_of(embed_table, sql, inputs, "llama"))
    record("vecext", f"embedding {ROWS} rows", statistics.median(table), "s")
    record("baseline", f"embedding {ROWS} rows", statistics.median(alone), "s")


def measure_delay(sql: Session) -> None:
    say("the delay")
    delays = []
    for row in range(1, 31):
        time.sleep(random.random() / 2)
        sql("UPDATE notes SET body = body || ' edited' WHERE id = %s", row)
        began = time.monotonic()
        while sql.one("SELECT waiting FROM qdrant_admin.embedded_columns"):
            time.sleep(0.01)
        delays.append(time.monotonic() - began)
    record("vecext", "from a commit to its vector, median", statistics.median(delays), "s")
    record("vecext", "from a commit to its vector, longest of 30", max(delays), "s")


def cpu_of_updates(sql: Session, table: str) -> float:
    """Microseconds of the session's backend for each update."""
    backend = [sql.one("SELECT pg_backend_pid()")]
    sql(f"VACUUM {table}")
    before = sum(cpu_nanoseconds(backend).values())
    for row in random.sample(range(1, UPDATED_ROWS + 1), 1000):
        sql(f"UPDATE {table} SET views = views + 1 WHERE id = %s", row)
    return (sum(cpu_nanoseconds(backend).values()) - before) / 1000 / 1000


def measure_updates(sql: Session, service: Service) -> None:
    """An index on the updated column rules out HOT updates, which would not evaluate the stamp."""
    sql("CREATE TABLE plain AS SELECT id, body, views, embedding FROM notes; ALTER TABLE plain ADD PRIMARY KEY (id)")
    for table in ("notes", "plain"):
        sql(f"VACUUM FULL {table}")
        sql(f"CREATE INDEX ON {table} USING hnsw (embedding vector_cosine_ops)")
    service.take_calls()
    for kind in ("another column", "another, indexed column"):
        say(f"updates of {kind}")
        turns = [[cpu_of_updates(sql, table) for table in ("notes", "plain")] for _ in range(3 * TURNS)]
        for system, figures in zip(("vecext", "baseline"), zip(*turns, strict=True), strict=True):
            record(system, f"CPU for an update of {kind}", statistics.median(figures), "us")
        sql("CREATE INDEX ON notes (views); CREATE INDEX ON plain (views)")
    record("vecext", "calls of the model for those updates", len(service.take_calls()))


def main() -> None:
    random.seed(1)
    service = Service()
    with Cluster() as cluster, llama_server(cluster) as url:
        sql = Session(cluster.single(service.settings() | {"inference.models.llama.url": url}).start())
        measure_table(sql, url)
        seconds = seconds_of(embed_table, sql, texts(UPDATED_ROWS), "minilm")
        record("vecext", f"rows of {DIMENSIONS} dimensions a second, with an instant model", UPDATED_ROWS / seconds)
        measure_delay(sql)
        measure_updates(sql, service)


if __name__ == "__main__":
    main()
