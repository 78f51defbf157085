# tables.py: an attached table as its clients see it.

from urllib.parse import quote

from peers import wait_until
from qdrant_client import QdrantClient
from tap import same
from tokens import signed_token

KEY = "secret"
WITH_TOKENS = {"service.api_key": KEY, "service.jwt_rbac": True}
EUCLID = """distances => '{"v": "Euclid"}'"""


def token(**claims):
    return signed_token(KEY, **claims)


def equal(key, value):
    return {"must": [{"key": key, "match": {"value": value}}]}


class Api:
    """The routes of one collection. Calling it posts a request that must succeed."""

    def __init__(self, node, name, key=KEY):
        self.node, self.name, self.key = node, name, key

    def request(self, method, path, body=None):
        return self.node.request(method, f"/collections/{quote(self.name)}{path}", body, {"api-key": self.key})

    def __call__(self, path, body=None, method="POST"):
        answer = self.request(method, path, body)
        same(answer.status, 200, f"{method} {self.name}{path} {body}: {answer.body}")
        return answer.body["result"]

    def refuses(self, status, naming, method, path, body=None):
        answer = self.request(method, path, body)
        same((answer.status, naming in answer.error), (status, True), f"{method} {path} {body}: {answer.error}")

    def info(self):
        return self("", method="GET")

    def count(self):
        return self("/points/count", {})["count"]

    def ids(self, **request):
        return [point["id"] for point in self("/points/scroll", {"limit": 1000} | request)["points"]]

    def point(self, number):
        return self(f"/points/{number}", method="GET")

    def upsert(self, *points, **options):
        self("/points?wait=true", {"points": points} | options, "PUT")

    def grpc(self):
        return QdrantClient(
            self.node.url, grpc_port=self.node.grpc_port, prefer_grpc=True, api_key=self.key, check_compatibility=False
        )


def attach(node, sql, table, options=EUCLID, grants="ALL"):
    sql(f"GRANT {grants} ON {table} TO qdrant_api")
    api = Api(node, sql.one(f"SELECT qdrant_admin.attach_table($name${table}$name${options and ', '}{options})"))
    node.post("/collections/aliases", {"actions": []})  # a change of names looks at once, which saves a second
    wait_until(lambda: api("/exists", method="GET")["exists"], "the attachment")
    return api
