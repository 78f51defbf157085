"""The guide to embedded columns, with a real model in llama.cpp."""

import pytest
from llama import llama_server
from models import manual_statements, status
from session import Session
from tap import same

# No question shares a word with its answer.
ANSWERS = {
    "how to bake bread": "Knead the dough, and put it into a hot oven.",
    "space travel": "The rocket carried three astronauts to the moon.",
    "financial crisis": "Stock markets fell sharply and banks collapsed.",
}
NEAREST = "SELECT body FROM posts ORDER BY embedding <=> vecext_embed('minilm', %s) LIMIT 1"
WAIT = "CALL qdrant_admin.wait_for_embeddings('posts')"


@pytest.fixture(scope="module")
def node(cluster):
    with llama_server(cluster) as url:
        yield cluster.single({"inference.models.minilm.url": url}).start()


@pytest.fixture
def sql(node):
    return Session(node)


def test_the_guide_finds_the_cat(sql):
    results = {statement: sql(statement) for statement in manual_statements()}
    same([rows for statement, rows in results.items() if "sleepy pet" in statement], [[(1,)]])


def test_questions_find_their_answers_also_after_an_edit(sql):
    sql("INSERT INTO posts (id, body) SELECT n, 'Room ' || n || ' has a green door.' FROM generate_series(10, 99) n")
    sql(WAIT)
    for row, answer in enumerate(ANSWERS.values(), 10):
        sql("UPDATE posts SET body = %s WHERE id = %s", answer, row)
    sql(WAIT)
    same({question: sql.one(NEAREST, question) for question in ANSWERS}, ANSWERS)


def test_a_long_text_is_refused_with_the_reason_and_its_chunks_pass(sql):
    sql("INSERT INTO posts (id, body) VALUES (100, repeat('word ', 700)), (101, 'A short one.')")
    sql(WAIT)
    ((key, reason),) = sql("SELECT key, reason FROM qdrant_admin.refused_embeddings")
    assert key == ["100"] and "too large" in reason, (key, reason)
    sql("CALL qdrant_admin.wait_for_embeddings('post_chunks')")
    same((status(sql, "public.posts"), status(sql, "public.post_chunks")), ((0, 1, None), (0, 0, None)))
    sql.refuses("22023", "SELECT vecext_embed('minilm', repeat('word ', 700))", "too large")
