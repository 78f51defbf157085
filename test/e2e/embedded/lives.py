"""Random lives of an embedded column. At the end, each vector matches its text, or its row is listed as refused.

SEED names the first seed, and SEEDS their number.
"""

import contextlib
import os
import random
import signal
import threading
from concurrent.futures import ThreadPoolExecutor

import psycopg
from models import create, embed, wrong_texts
from peers import wait_until
from session import Session
from tap import in_long_run, same

ROWS = 200


def random_text(draw):
    return draw.choices((f"text {draw.random()}", "", None, "bad text", "crash", "the same"), (30, 2, 2, 1, 1, 4))[0]


def upsert(sql, draw, row):
    with sql.connection.transaction(force_rollback=draw.random() < 0.2):
        if draw.random() < 0.2:
            sql("DELETE FROM lives WHERE id = %s", row)
        conflict = "ON CONFLICT (id) DO UPDATE SET body = excluded.body"
        sql(f"INSERT INTO lives (id, body) VALUES (%s, %s) {conflict}", row, random_text(draw))


def save_twice(sql, draw, row):
    """As an ORM does, with or without the stamp in its model."""
    columns, text = draw.choice(("embedding", "embedding, embedding_stamp")), random_text(draw)
    for loaded in sql(f"SELECT {columns} FROM lives WHERE id = %s", row):
        for views in (1, 2):
            marks = ", ".join(["%s"] * len(loaded))
            sql(
                f"UPDATE lives SET (body, views, {columns}) = (%s, %s, {marks}) WHERE id = %s",
                text,
                views,
                *loaded,
                row,
            )


def write_as_subscriber(sql, draw, row):
    with sql.connection.transaction():
        sql("SET LOCAL session_replication_role = replica")
        sql("UPDATE lives SET body = %s WHERE id = %s", random_text(draw), row)


def hold_and_edit(sql, draw, row):
    with sql.connection.transaction():
        sql("UPDATE lives SET body = %s WHERE id = %s", random_text(draw), row)
        sql("SELECT pg_sleep(0.05)")


def spoil_vector(sql, _, row):
    sql("UPDATE lives SET embedding = embedding + embedding WHERE id = %s", row)


def write(node, draw, stop):
    while not stop.is_set():
        with contextlib.suppress(psycopg.OperationalError):
            sql = Session(node)
            while not stop.wait(0.01):
                change = draw.choice((upsert, upsert, save_twice, write_as_subscriber, hold_and_edit, spoil_vector))
                change(sql, draw, draw.randrange(ROWS))
        stop.wait(0.1)


def disturb(node, service, draw):
    event = draw.choice(("kill", "sessions", "outage", "flaky", "narrow", "limit"))
    service.mend()
    if event == "kill":
        node.kill().start()
    elif event == "sessions":
        for (pid,) in Session(node)("SELECT pid FROM pg_stat_activity WHERE usename = 'qdrant_embedder'"):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGTERM)
    else:
        service.status = {"outage": 503, "limit": 429}.get(event, 200)
        service.failing_share = 0.3 * (event == "flaky")
        service.most_texts = draw.choice((1, 5)) if event == "narrow" else 2048
    wait_until(lambda: service.calls, "a call of the service")


def test_every_vector_matches_its_text_or_its_row_is_refused(node, service, sql):
    first = int(os.environ.get("SEED", "1"))
    for seed in range(first, first + int(os.environ.get("SEEDS", "20" if in_long_run("more seeds") else "1"))):
        draw, stop = random.Random(seed), threading.Event()
        create(Session(node), "lives", [random_text(draw) for _ in range(ROWS)])
        Session(node)("CREATE INDEX ON lives USING hnsw (embedding vector_l2_ops)")
        with ThreadPoolExecutor() as pool, contextlib.ExitStack() as ending:
            ending.callback(stop.set)
            writers = [pool.submit(write, node, random.Random(f"{seed} {i}"), stop) for i in range(3)]
            for _ in range(8):
                disturb(node, service, draw)
                stop.wait(0.3)
        for writer in writers:
            writer.result()
        service.mend()
        sql = Session(node)
        wrong_texts(sql, "lives")
        listed = sql("SELECT body FROM lives JOIN qdrant_admin.refused_embeddings ON key = ARRAY[id::text]")
        same(
            set(wrong_texts(sql, "lives")) - {body for (body,) in listed},
            set(),
            f"seed {seed}: rows that are not listed",
        )
        embed(sql, "lives")  # it forgets the rows that a flaky service has refused
        hopeless = sorted(body for (body,) in sql("SELECT body FROM lives WHERE body ~ '^(bad|crash)'"))
        same(wrong_texts(sql, "lives"), hopeless, f"seed {seed}")
