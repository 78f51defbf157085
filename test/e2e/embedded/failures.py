"""No failure of a row or a service stops other work, spins, or goes unreported."""

import threading
import time

import psycopg
import pytest
from models import PROBE, create, embed, require_current, status, wrong_texts
from peers import wait_until
from session import Session
from tap import same

TEXTS = [f"text {i}" for i in range(100)]


def wait_for_problem(sql, table, words):
    wait_until(lambda: words in (status(sql, f"public.{table}")[2] or ""), f"the problem {words!r}")


def refusals(sql):
    return sql("SELECT key, reason, retry_at > now() + '23 hours' FROM qdrant_admin.refused_embeddings ORDER BY key")


def let_a_lap_pass(sql, table):
    """Another row goes through, so the worker has looked at all."""
    sql(f"INSERT INTO {table} (id, body) SELECT max(id) + 1, 'last' FROM {table}")
    sql(f"CALL qdrant_admin.wait_for_embeddings('{table}')")


def test_bad_rows_are_listed_and_hold_up_no_others(sql, service):
    hopeless = ["bad one", "crash", "x" * 1_100_000]
    create(sql, "notes", [*hopeless, *TEXTS])
    same(wrong_texts(sql, "notes"), hopeless)
    same(status(sql, "public.notes"), (0, 3, None))
    listed = refusals(sql)
    same([(key, is_for_a_day) for key, _, is_for_a_day in listed], [(["1"], True), (["2"], False), (["3"], True)])
    for (_, reason, _), words in zip(listed, ("400: not this", "status 500", "1 MB"), strict=True):
        assert words in reason, reason
    service.take_calls()
    let_a_lap_pass(sql, "notes")
    same(set(service.take_texts()) - {"crash"}, {"last"})

    sql("UPDATE notes SET body = 'mended' WHERE id = 1; DELETE FROM notes WHERE id IN (2, 3)")
    require_current(sql, "notes")
    same((status(sql, "public.notes"), refusals(sql)), ((0, 0, None), []))


def test_a_new_type_of_the_key_ends_its_refusals(sql):
    create(sql, "notes", ["bad one"])
    same(wrong_texts(sql, "notes"), ["bad one"])
    sql("ALTER TABLE notes ALTER id TYPE uuid USING md5('a')::uuid")
    same(wrong_texts(sql, "notes"), ["bad one"])
    same([key for key, _, _ in refusals(sql)], [[sql.one("SELECT id::text FROM notes")]])


def test_a_refused_row_is_tried_again_when_its_time_has_come(sql, service):
    service.planned = [(400, ""), service.embed, (400, "")]
    create(sql, "notes", ["text"])
    same(wrong_texts(sql, "notes"), ["text"])
    sql("UPDATE qdrant_storage.refused_embeddings SET retry_at = now()")
    wait_until(lambda: not wrong_texts(sql, "notes"), "the second attempt")


@pytest.mark.parametrize("most", [1, 8])
def test_batches_shrink_to_what_the_service_takes(sql, service, most):
    service.most_texts = most
    create(sql, "notes", TEXTS)
    require_current(sql, "notes")
    assert len(service.calls) < 320 / most**0.5, len(service.calls)


@pytest.mark.parametrize("code", [401, 429, 500])
def test_an_outage_blames_no_row_and_stops_no_other_model(sql, service, code):
    create(sql, "stuck", TEXTS, model="down")
    service.status = code
    create(sql, "notes", TEXTS)
    wait_for_problem(sql, "notes", "too many requests" if code == 429 else str(code))
    sql("UPDATE notes SET body = 'edited' WHERE id = 1")
    same(status(sql, "public.notes")[:2], (100, 0))
    service.status = 200
    require_current(sql, "notes")
    wait_until(lambda: status(sql, "public.notes") == (0, 0, None), "the end of the problem")
    sql.refuses("58000", "CALL qdrant_admin.wait_for_embeddings('stuck', patience => '0.2 s')", "100 rows")


def test_a_service_that_takes_one_call_a_second_fills_the_column(sql, service):
    service.least_gap = 0.9
    create(sql, "notes", [*TEXTS[:3], "bad one", *TEXTS[3:]])
    same(wrong_texts(sql, "notes"), ["bad one"])


@pytest.mark.long
def test_texts_beyond_the_quota_of_a_minute_hold_up_no_others(sql, service):
    service.quota_of_letters = 100
    create(sql, "notes", ["x" * 200, *TEXTS[:20]])
    wait_until(lambda: status(sql, "public.notes")[0] < 21, "the refusal of the long text", seconds=400)
    wait_until(lambda: sql.one("SELECT count(embedding) FROM notes") == 20, "the other texts", seconds=600)


def test_a_broken_service_gets_ever_fewer_calls(node, sql, service):
    node.restart()
    service.take_calls()
    sql, began = Session(node), time.monotonic()
    for table in ("notes", "more"):
        create(sql, table, TEXTS, model="down")
    wait_until(lambda: len(service.calls) >= 5, "two pauses")
    assert time.monotonic() - began > 1.5
    assert sum(call.body["input"] != [PROBE] for call in service.calls) <= 2, "each column sends at most one batch"
    wait_for_problem(sql, "more", "503")
    metrics = node.get("/metrics")
    for line in (
        'embedding_problem{table="public.more",column="embedding"} 1',
        'embedding_tokens_total{model="down"} 0',
    ):
        assert line in metrics, line


def test_another_model_behind_the_name_pauses_the_column(sql, service):
    create(sql, "notes", TEXTS)
    require_current(sql, "notes")
    service.edition = "next"
    sql("UPDATE notes SET body = 'edited' WHERE id = 1")
    wait_for_problem(sql, "notes", "other vectors")
    for before in ("SELECT", "CALL qdrant_admin.stop_embedding('notes', 'embedding')"):
        sql(before)
        embed(sql, "notes")
        wait_for_problem(sql, "notes", "other vectors")
    service.edition = ""
    require_current(sql, "notes")


def test_a_column_of_another_size_gets_no_vector(sql):
    sql("CREATE TABLE small (id int PRIMARY KEY, body text, embedding vector(3)); INSERT INTO small VALUES (1, 'a')")
    embed(sql, "small")
    wait_for_problem(sql, "small", "384 dimensions, but the column has 3")


TRIGGERS = {
    "BEFORE": "NEW.body = NEW.body || '!'; RETURN NEW",
    "BEFORE skipping": "RETURN NULL",
    "BEFORE raising": "RAISE 'not this row'",
    "BEFORE forbidding": "RAISE insufficient_privilege",
    "BEFORE freezing": "RAISE object_not_in_prerequisite_state",
    "AFTER declining": "RAISE feature_not_supported",
    "BEFORE failing": "NEW.views = (SELECT generate_series(1, 2)); RETURN NEW",
    "AFTER": "IF pg_trigger_depth() = 1 THEN UPDATE notes SET body = body || '!' WHERE id = NEW.id; END IF; RETURN NULL",
}


@pytest.mark.parametrize("kind", TRIGGERS)
def test_a_trigger_that_undoes_the_work_gets_its_row_refused(sql, service, kind):
    create(sql, "notes", [])
    sql(f"CREATE OR REPLACE FUNCTION meddle() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN {TRIGGERS[kind]}; END$$")
    sql(f"""GRANT UPDATE ON notes TO qdrant_embedder;
        CREATE TRIGGER meddle {kind.split()[0]} UPDATE ON notes FOR EACH ROW WHEN (OLD.id = 7) EXECUTE FUNCTION meddle();
        INSERT INTO notes (id, body) SELECT n, 'text ' || n FROM generate_series(1, 20) n""")
    same([text.rstrip("!") for text in wrong_texts(sql, "notes")], ["text 7"])
    same([key for key, _, _ in refusals(sql)], [["7"]])
    let_a_lap_pass(sql, "notes")
    same(len(service.take_texts()), 21)


def test_a_trigger_that_forbids_all_rows_is_a_problem_of_the_column(sql, service):
    create(sql, "notes", [])
    sql("""CREATE FUNCTION forbid() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE insufficient_privilege; END';
        CREATE TRIGGER forbid BEFORE UPDATE ON notes FOR EACH ROW EXECUTE FUNCTION forbid();
        INSERT INTO notes (id, body) SELECT n, 'text ' || n FROM generate_series(1, 20) n""")
    wait_for_problem(sql, "notes", "insufficient_privilege")
    sql("DROP TRIGGER forbid ON notes")
    require_current(sql, "notes")
    same(len(service.take_texts()), 20)


def test_a_failing_write_is_repeated_without_a_new_call(sql, service):
    create(sql, "notes", [])
    sql("""CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO edits VALUES (1); RETURN NEW; END';
        CREATE TRIGGER log BEFORE UPDATE ON notes FOR EACH ROW EXECUTE FUNCTION log();
        CREATE RULE tell AS ON UPDATE TO notes DO ALSO NOTIFY edits; CREATE TABLE edits (n int); INSERT INTO notes VALUES (1, 'text')""")
    wait_for_problem(sql, "notes", "permission denied for table edits")
    sql("GRANT INSERT ON edits TO qdrant_embedder")
    require_current(sql, "notes")
    same((service.take_texts(), sql.one("SELECT count(*) FROM edits")), (["text"], 1))


def test_no_write_waits_for_the_service(node, sql, service):
    release = threading.Event()
    service.planned = [lambda call: release.wait() and service.embed(call)]
    create(sql, "notes", ["first", "second"])
    wait_until(lambda: service.calls, "the call")
    sql("SET lock_timeout = '60s'; UPDATE notes SET body = 'edited' WHERE id = 1; ALTER TABLE notes ADD more int")
    holder = Session(node)
    holder("BEGIN; SELECT FROM notes WHERE id = 2 FOR UPDATE")
    release.set()
    wait_until(lambda: status(sql, "public.notes")[0] == 1, "the edited row")
    holder("COMMIT")
    require_current(sql, "notes")
    same(service.take_texts(), ["edited", "first", "second", "second"])


def test_a_policy_hides_no_row(sql):
    create(sql, "notes", [])
    sql("ALTER TABLE notes ENABLE ROW LEVEL SECURITY; ALTER ROLE qdrant_embedder NOBYPASSRLS")
    try:
        sql("INSERT INTO notes VALUES (1, 'hidden')")
        wait_for_problem(sql, "notes", "row-level security")
    finally:
        sql("ALTER ROLE qdrant_embedder BYPASSRLS")
    require_current(sql, "notes")


def test_refusals_show_no_key_that_a_policy_hides(sql):
    create(sql, "notes", ["bad text"])
    same(wrong_texts(sql, "notes"), ["bad text"])
    keys = "SELECT key FROM qdrant_storage.describe_embeddings() d, qdrant_storage.refusals_of(d.number)"
    sql("""BEGIN; CREATE ROLE looker; GRANT SELECT ON notes TO looker; GRANT USAGE ON SCHEMA qdrant_storage TO looker;
        GRANT EXECUTE ON FUNCTION qdrant_storage.describe_embeddings, qdrant_storage.refusals_of TO looker; SET ROLE looker""")
    same(sql(keys), [(["1"],)])
    sql("RESET ROLE; ALTER TABLE notes ENABLE ROW LEVEL SECURITY; SET ROLE looker")
    sql.refuses("42501", keys)
    sql("ROLLBACK")


def test_a_migration_that_breaks_the_column_is_reported_and_mended(sql, service):
    create(sql, "notes", TEXTS)
    require_current(sql, "notes")
    service.take_calls()
    again = "CALL qdrant_admin.embed_column('notes', 'embedding', 'minilm', '{body}')"
    swap = "ALTER TABLE notes RENAME body TO old; ALTER TABLE notes RENAME b TO body"
    for breaking, words, mending in (
        ("DROP INDEX notes_id_idx", "lost its index", again),
        (f"ALTER TABLE notes ADD b text; UPDATE notes SET b = body; {swap}", "lost its index", again),
        ("ALTER TABLE notes DROP CONSTRAINT notes_pkey, ADD PRIMARY KEY (views, id)", "lost its index", again),
        ("ALTER TABLE notes OWNER TO pg_monitor", "lost its former owner", again),
        ("ALTER TABLE notes RENAME body TO b", '"body"', "ALTER TABLE notes RENAME b TO body"),
        ("ALTER TABLE notes RENAME TO moved", "does not exist", None),
    ):
        sql(breaking)
        assert words in status(sql, "public.notes")[2]
        with pytest.raises(psycopg.Error, match=words):
            sql("CALL qdrant_admin.wait_for_embeddings('notes')")
        if mending:
            sql(mending)
            require_current(sql, "notes")
    sql("CALL qdrant_admin.stop_embedding('notes', 'embedding')")
    embed(sql, "moved")
    require_current(sql, "moved")
    same((service.take_texts(), sql("SELECT relation FROM qdrant_admin.embedded_columns")), ([], [("public.moved",)]))
