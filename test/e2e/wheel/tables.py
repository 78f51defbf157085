"""What a load makes of a source, what it does to a table that exists, and what a search finds."""

import json
import signal
import threading

import pytest
from installed import columns, command, has, refused, rows, toy_model, vecext
from qdrant_client import QdrantClient, models
from tap import same
from waiting import wait_until

FAQ = """topic,answer
returns,A refund takes five days
post,Shipping is free
errors,Code E417 means that the card has expired
misc,
"""
POINTS = "id,name,v\n1,near east,[1. 0. 0.]\n2,far east,[9. 1. 0.]\n3,north,[0. 1. 0.]\n"


def topics(hits):
    return [hit.row["topic"] for hit in hits]


def methods(db, table):
    listing = f"SELECT substring(indexdef, 'USING (\\w+)') FROM pg_indexes WHERE tablename = '{table}' ORDER BY 1"
    return [name for (name,) in rows(db, listing) if name != "btree"]


@pytest.fixture(scope="module")
def faq(db, tmp_path_factory):
    path = tmp_path_factory.mktemp("faq") / "faq.csv"
    path.write_text(FAQ)
    same(db.load(path, embed="Answer", model="toy"), 4)
    return path


def test_a_file_of_texts_serves_sql_and_qdrants_client(db, faq):
    same(columns(db, "faq"), "id bigint, topic text, answer text, embedding vector(64), embedding_stamp bigint")
    same(methods(db, "faq"), ["hnsw", "inverted"])
    same(rows(db, "SELECT id FROM faq WHERE embedding IS NULL"), [(4,)])
    client = QdrantClient(url=db.url, cloud_inference=True, timeout=120)
    found = client.query_points("faq", models.Document(text="my parcel", model="toy"), limit=1).points
    same(found[0].payload["topic"], "post")


def test_a_search_fuses_meaning_and_words(db, faq):
    (hit,) = db.search("faq", "money", limit=1)
    same(hit.row, {"id": 1, "topic": "returns", "answer": "A refund takes five days"})
    same(db.search("faq", "money", by="words"), [])
    same(topics(db.search("faq", "expiring", by="words")), ["errors"])
    same([db.search("faq", word)[0].score for word in ("money", "refund")], [0.7, 1], "by one and by both")
    assert {hit.row["topic"]: hit.score for hit in db.search("faq", "money expiring")}["errors"] >= 0.3
    same(len(db.search("faq", "money", by="meaning")), 3)


def test_the_printed_statement_gives_the_same_hits_through_both_indexes(db, faq):
    question = "it's 100% of my money \\ '); DROP TABLE faq; -- {}"
    statement = db.search_sql("faq", question)
    same(rows(db, statement), [(hit.score, *hit.row.values()) for hit in db.search("faq", question)])
    rows(db, "ALTER DATABASE postgres SET enable_seqscan = off")
    plan = str(rows(db, "EXPLAIN " + statement))
    rows(db, "ALTER DATABASE postgres RESET enable_seqscan")
    has(plan, "faq_embedding_idx", "faq_answer_idx")


def test_a_bad_search_is_named(db, faq):
    has(refused(db.search, "fqa", "a"), "no table 'fqa'", "'faq'")
    has(refused(db.search, "faq", " "), "empty")
    has(refused(db.search, "faq", "a\0"), "NUL")
    has(refused(db.search, "faq", "a", limit=0), "limit", "0")
    has(refused(db.search, "faq", "a", by="luck"), "'luck'")
    has(refused(db.search, "faq", "a", model="other"), "'toy'", "'other'")
    has(refused(db.search, "faq", [1, 2]), "64", "2")
    has(refused(db.search, "faq", ["a"]), "text or a vector")


def test_vectors_follow_edits_appends_and_a_replacement(db, saved):
    options = {"table": "moving", "embed": ["topic", "answer"], "model": "toy"}
    db.load(saved(FAQ), **options)
    rows(db, "UPDATE moving SET answer = 'zebra' WHERE id = 2")
    db.load(saved("answer,topic\nyak,007\n"), if_exists="append", **options)
    same(topics(db.search("moving", "zebra", by="meaning", limit=1)), ["post"])
    same(db.search("moving", "yak", by="meaning")[0].row, {"id": 5, "topic": "007", "answer": "yak"})
    same(topics(db.search("moving", "post", by="words")), ["post"])
    has(refused(db.load, saved(FAQ), table="moving", embed="topic", if_exists="append"), "cannot change")
    db.load(saved("topic,answer\nnew,gnu\n"), if_exists="replace", **options)
    same(topics(db.search("moving", "gnu")), ["new"])
    same(QdrantClient(url=db.url).count("moving").count, 1)
    rows(db, "DROP TABLE moving")
    db.load(saved(FAQ), table="moving", embed="topic", model="toy")
    same(topics(db.search("moving", "post", by="meaning", limit=1)), ["post"], "after a DROP TABLE by hand")


def test_an_interrupted_load_keeps_its_rows_and_can_be_finished(db, saved, capsys):
    is_interrupted = threading.Event()
    second_step = "SELECT 1 FROM pg_stat_activity WHERE query ~ '^SELECT (sum.waiting|vector_dims)'"

    def slow(texts):
        if "Shipping is free" in texts and not is_interrupted.is_set():
            wait_until(lambda: rows(db, second_step), "the load's second step")
            signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)
            is_interrupted.wait()
        return toy_model(texts)

    try:
        with vecext.start(db.path, models={"toy": slow}), pytest.raises(KeyboardInterrupt):
            db.load(saved(FAQ), table="halted", embed="answer", model="toy")
    finally:
        is_interrupted.set()
    has(capsys.readouterr().err, "All rows are in the table", "vecext finish")
    same(methods(db, "halted"), ["inverted"])
    same(command("finish", db.path, "halted"), (0, ""))
    same((methods(db, "halted"), rows(db, "SELECT count(embedding) FROM halted")), (["hnsw", "inverted"], [(3,)]))


def test_a_refused_text_is_reported_and_spares_the_others(db, saved, capsys):
    db.load(saved(FAQ + "bad,some poison\n"), table="spoiled", embed="answer", model="toy")
    has(capsys.readouterr().err, "refused 1 of the rows", "key 5", "it tastes bad")
    same(rows(db, "SELECT count(embedding) FROM spoiled"), [(3,)])


def test_a_table_changes_only_on_request_and_never_by_half(db, saved):
    db.load(saved(POINTS), table="kept")
    before = rows(db, "TABLE kept")
    has(refused(db.load, saved(POINTS), table="kept"), "exists", "--append")
    for content, if_exists, *parts in [
        ("id,v\n7,[1. 1. 1.]\n7,[1. 1. 1.]\n", "replace", "line 3"),
        ("id,v\n", "replace", "no rows"),
        ("id,v\n7,[1. 1. 1.]\n1,[1. 1. 1.]\n", "append", "line 3", "(id)=(1)"),
        ("id,v\n7,[1. 1.]\n", "append", "line 2, column 'v'", "expected 3"),
        ("id\n7\nx\n", "append", "line 3, column 'id'", "'x'"),
        ("id,colour\n7,red\n", "append", "'colour'", "lacks"),
    ]:
        has(refused(db.load, saved(content), table="kept", if_exists=if_exists), *parts)
    has(refused(db.load, saved(POINTS), table="kept", if_exists="replace", language="elvish"), "elvish")
    rows(db, "CREATE VIEW on_kept AS TABLE kept")
    has(refused(db.load, saved(POINTS), table="kept", if_exists="replace"), "on_kept")
    same(rows(db, "TABLE kept"), before)
    same(QdrantClient(url=db.url).count("kept").count, 3)


def test_an_append_follows_the_types_of_an_own_table(db, saved):
    rows(db, "CREATE TABLE own (id int GENERATED BY DEFAULT AS IDENTITY PRIMARY KEY, code varchar(4), v halfvec(2))")
    db.load(saved("ID,code,v\n5,1.50,[1. 2.]\n"), table="own", if_exists="append")
    db.load(saved("code\na\\\tb\n"), table="own", if_exists="append", separator=",")
    same(rows(db, "TABLE own"), [(5, "1.50", "[1,2]"), (6, "a\\\tb", None)])
    has(
        refused(db.load, saved("code\n\nabcde\n"), table="own", if_exists="append"), "line 3, column 'code'", "too long"
    )
    same(db.search("own", [1, 2])[0].row["id"], 5)


def test_own_vectors_are_searched_by_their_distance(db, saved):
    for distance, nearest in (("cosine", 2), ("euclid", 1), ("dot", 2)):
        db.load(saved(POINTS), table=distance, distance=distance)
        same(methods(db, distance), ["hnsw", "inverted"])
        same(db.search(distance, [2, 0.3, 0])[0].row["id"], nearest)
        same(QdrantClient(url=db.url).query_points(distance, [2, 0.3, 0]).points[0].id, nearest)
    same([hit.row["id"] for hit in db.search("dot", "north")], [3])
    has(refused(db.search, "dot", "north", by="meaning"), "came with the file")


def test_the_key_is_an_integer_or_a_uuid(db, saved):
    texts = saved("id,n\ndoc-1,5\ndoc-1,6\n")
    for options, expected in [({}, "row_id bigint, id text, n bigint"), ({"key": "n"}, "id text, n bigint")]:
        db.load(texts, table="keyed", if_exists="replace", **options)
        same(columns(db, "keyed"), expected)
    has(refused(db.load, texts, table="unique", key="id"), "line 3", "doc-1")
    same(db.load(saved("id\n1\n1\n"), table="numbered", key="row_id"), 2)


def test_names_are_quoted_and_never_run(db, saved, faq):
    odd, table = 'a"); DROP TABLE faq; -- 100%s {}', "it's 50% {a}; b.c"
    header = ",".join(['"' + odd.replace('"', '""') + '"', "select", "xmin", "é" * 40, "score", "key"])
    db.load(saved(f"{header}\nrefund,b,1,2,3,4\n"), table=table, embed=odd, words=[odd, "select"], model="toy")
    db.load(saved(f"{header}\nother,b,1,2,3,4\n"), table=table, embed=odd, if_exists="replace", model="toy")
    row = {"id": 1, odd: "other", "select": "b", "xmin_": 1, "é" * 31: 2, "score": 3, "key": 4}
    same([hit.row for hit in db.search(table, "other")], [row])
    same(rows(db, "SELECT count(*) FROM faq"), [(4,)])


def test_bad_arguments_of_a_load_are_named(db, saved):
    for options, *parts in [
        ({"embed": "anser", "model": "toy"}, "no column 'anser'", "'name'"),
        ({"embed": "id", "model": "toy"}, "'id'", "bigint"),
        ({"model": "toy"}, "nothing to embed"),
        ({"table": "a/b"}, "'a/b'"),
        ({"table": "x" * 64}, "63 bytes"),
        ({"if_exists": "merge"}, "'merge'"),
        ({"encoding": "klingon"}, "'klingon'"),
        ({"separator": "ab"}, "'ab'"),
    ]:
        has(refused(db.load, saved(POINTS), **{"table": "never", **options}), *parts)
    has(refused(db.load, "absent.csv"), "no file absent.csv")
    has(
        refused(db.load, saved("a,embedding\nx,y\n"), table="never", embed="a", model="toy"), "has a column 'embedding'"
    )
    has(refused(db.load, saved(FAQ), table="never", embed="answer", model="none", kind=vecext.ModelError), "'none'")
    same(rows(db, "SELECT to_regclass('never')"), [(None,)])


def test_the_commands_join_the_server(db, saved):
    path = saved(FAQ.replace("five", "\x1b[2Jfive"), "help.csv")
    same(
        command("load", db.path, path, "--embed", "answer", "--model", "toy"), (0, "Loaded 4 rows into the table help.")
    )
    printed = "0.700  id: 1\n       topic: returns\n       answer: A refund takes [2Jfive days"
    same(command("search", db.path, "help", "money", "--limit", "1"), (0, printed))
    same(json.loads(command("search", db.path, "help", "parcel", "--json", "--limit=1")[1])["row"]["topic"], "post")
    same(command("search", db.path, "help", "cash", "--sql", "--limit=10")[1], db.search_sql("help", "cash") + ";")
    status, text = command("load", db.path, path)
    same((status, text.startswith("vecext: the table 'help' exists")), (1, True))


def test_a_missing_extra_is_named_before_a_server_starts(saved, tmp_path):
    status, text = command("load", tmp_path / "data", saved("", "t.parquet"), has_extras=False)
    same(status, 1)
    has(text, "/bin/python -m pip install 'vecext[sql,files]'")
    has(command("load", tmp_path / "data", saved(FAQ), "--embed=answer", has_extras=False)[1], "'vecext[sql,model]'")
    has(command("search", tmp_path / "data", "t", "a")[1], "there is no database")
    assert not (tmp_path / "data").exists()
