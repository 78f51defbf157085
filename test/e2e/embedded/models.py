"""A mock of an embedding service, and the oracle for the tables that it fills."""

import hashlib
import random
import re
import time

from mock_server import MockServer
from peers import PATIENCE, REPO
from tap import same

DIMENSIONS = 384
PROBE = "A short test."


def vector_of(text, edition=""):
    """Whole numbers, so that halfvec keeps them too."""
    return [byte - 128 for byte in hashlib.shake_128((edition + text).encode()).digest(DIMENSIONS)]


class Service(MockServer):
    """It refuses texts that begin with `bad` by 400, and those with `crash` by 500."""

    def __init__(self):
        super().__init__(self.embed)
        self.mend()

    def mend(self):
        self.edition, self.status, self.most_texts, self.failing_share = "", 200, 2048, 0
        self.least_gap, self.quota_of_letters, self.last_call = 0, 10**9, 0
        self.planned, self.calls = [], []

    def embed(self, call):
        texts = call.body["input"]
        if call.body["model"] == "down":
            return 503, ""
        if self.status != 200 or random.random() < self.failing_share:
            return (self.status if self.status != 200 else 500), ""
        if time.monotonic() < self.last_call + self.least_gap or sum(map(len, texts)) > self.quota_of_letters:
            return 429, ""
        self.last_call = time.monotonic()
        if len(texts) > self.most_texts or any(text.startswith("bad") for text in texts):
            return 400, {"error": {"message": "not this"}}
        if any(text.startswith("crash") for text in texts):
            return 500, ""
        data = [{"index": i, "embedding": vector_of(text, self.edition)} for i, text in enumerate(texts)]
        return 200, {"data": data, "usage": {"total_tokens": len(texts)}}

    def take_texts(self):
        """Without the probes."""
        return sorted(text for call in self.take_calls() for text in call.body["input"] if text != PROBE)

    def settings(self):
        return {f"inference.models.{name}.url": self.url for name in ("minilm", "other", "down")}


def create(sql, table, texts, columns="", model="minilm"):
    """Drops the table first, and embeds its column `body`."""
    columns = f"id int PRIMARY KEY, body text, views int DEFAULT 0, embedding vector({DIMENSIONS}) {columns}"
    sql(f"DROP TABLE IF EXISTS {table} CASCADE; CREATE TABLE {table} ({columns})")
    sql(f"INSERT INTO {table} (id, body) SELECT n, t FROM unnest(%s::text[]) WITH ORDINALITY u (t, n)", list(texts))
    embed(sql, table, model)


def embed(sql, table, model="minilm", more=""):
    sql(f"CALL qdrant_admin.embed_column('{table}', 'embedding', model => '{model}', source => '{{body}}' {more})")


def status(sql, table):
    """The rows that wait, those that were refused, and the problem."""
    (row,) = sql("SELECT waiting, refused, problem FROM qdrant_admin.embedded_columns WHERE relation = %s", table)
    return row


def wrong_texts(sql, table, text="body"):
    """Waits for the embeddings. Returns the texts whose rows have another vector than the model's."""
    sql(f"CALL qdrant_admin.wait_for_embeddings('{table}', patience => '{PATIENCE} s')")
    rows = sql(f"SELECT {text}, embedding::real[] FROM {table}")
    return sorted(text or "" for text, vector in rows if vector != (vector_of(text) if text else None))


def require_current(sql, table, text="body"):
    same(wrong_texts(sql, table, text), [], f"wrong vectors of {table}")


def manual_statements():
    """The SQL of the guide, one statement at a time, as psql would send it."""
    blocks = re.findall(r"```sql\n(.*?)```", (REPO / "docs/server/embedded-columns.md").read_text(), re.DOTALL)
    return re.findall(r"\S(?:\$\$.*?\$\$|[^;])*;", "".join(blocks), re.DOTALL)
