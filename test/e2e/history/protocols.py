# protocols.py: the operations of a history as REST and gRPC requests, and as SQL. Nothing is retried here.
#
# A value v is stored as the payload {"value": v} and as vector_of(v). checker/model.go says
# what each kind of update does. An answer that no fault can explain fails an assertion.

import http.client
import json
import os
import subprocess
from pathlib import Path

import grpc
from qdrant_client import grpc as messages

UPDATES = ("upsert", "insert", "upsert_if", "set_payload", "set_payload_if", "set_vector", "delete")
ABSENT = {"payload": 0, "vector": 0}
NO_POINT = "No point with id"
SIDE, STRIDE = 4096, 10_368_889


class Failed(Exception):
    """An update may or may not take effect."""


class NotSent(Failed):
    """The peer refused the connection, or says that nothing was written."""


class Missing(Exception):
    """The update needs a point that does not exist."""


def vector_of(value):
    """Scatters the values over a square. On a line, the index's graph would be a mere chain."""
    return divmod(value * STRIDE % SIDE**2, SIDE)


def value_of(vector):
    return (int(vector[0]) * SIDE + int(vector[1])) * pow(STRIDE, -1, SIDE**2) % SIDE**2


def rest_point(number, value):
    return {"id": number, "vector": {"v": vector_of(value)}, "payload": {"value": value}}


def content(record):
    """Of a point that REST returned."""
    return {"payload": record["payload"]["value"], "vector": value_of(record["vector"]["v"])}


class Rest:
    name, updates = "REST", UPDATES

    def __init__(self, peer):
        self.peer = peer

    def read(self, point, seconds):
        request = {"ids": [point.id], "with_payload": True, "with_vector": True}
        found = self.call("POST", f"{point.collection.path}/points?consistency=all", request, seconds)
        return content(found[0]) if found else ABSENT

    def update(self, point, seconds, kind, value, expected=0):
        whole, payload = {"points": [rest_point(point.id, value)]}, {"payload": {"value": value}}
        condition = {"must": [{"has_id": [point.id]}, {"key": "value", "match": {"value": expected}}]}
        method, route, request = {
            "upsert": ("PUT", "", whole),
            "insert": ("PUT", "", whole | {"update_mode": "insert_only"}),
            "upsert_if": ("PUT", "", whole | {"update_filter": condition}),
            "set_payload": ("POST", "/payload", payload | {"points": [point.id]}),
            "set_payload_if": ("POST", "/payload", payload | {"filter": condition}),
            "set_vector": ("PUT", "/vectors", {"points": [{"id": point.id, "vector": {"v": vector_of(value)}}]}),
            "delete": ("POST", "/delete", {"points": [point.id]}),
        }[kind]
        if (
            self.call(method, f"{point.collection.path}/points{route}?wait=true", request, seconds)["status"]
            != "completed"
        ):
            raise Failed

    def upsert_without_waiting(self, collection, points, seconds):
        result = self.call("PUT", f"{collection.path}/points?wait=false", {"points": points}, seconds)
        if result["status"] != "acknowledged":
            raise Failed

    def pad(self, collection, ids, padding, seconds):
        request = {"points": ids, "payload": {"padding": padding}}
        self.call("POST", f"{collection.path}/points/payload?wait=true", request, seconds)

    def search(self, collection, vector, tenant, seconds):
        """The ids of the ten nearest points, of one tenant unless that is None."""
        request = {"query": vector, "using": "v", "with_payload": True}
        if tenant is not None:
            request["filter"] = {"must": [{"key": "tenant", "match": {"value": tenant}}]}
        found = self.call("POST", f"{collection.path}/points/query?consistency=1", request, seconds)
        return [hit["id"] for hit in found["points"]]

    def call(self, method, path, request, seconds):
        try:
            answer = self.peer.request(method, f"{path}&timeout={seconds}", request, seconds=seconds + 1)
        except ConnectionRefusedError as error:
            raise NotSent from error
        except (OSError, http.client.HTTPException) as error:
            raise Failed from error
        if answer.status == 200:
            return answer.body["result"]
        if answer.status == 404 and NO_POINT in answer.error:
            raise Missing
        assert answer.status in (408, 500, 503, 507), f"{self.peer}> {method} {path}: {answer}"
        raise Failed(answer.error)


class Grpc:
    name, updates = "gRPC", UPDATES
    FAULTS = ("CANCELLED", "DEADLINE_EXCEEDED", "INTERNAL", "RESOURCE_EXHAUSTED", "UNAVAILABLE")
    OPTIONS = (
        ("grpc.enable_http_proxy", 0),
        ("grpc.enable_retries", 0),
        ("grpc.initial_reconnect_backoff_ms", 200),
        ("grpc.max_reconnect_backoff_ms", 200),
    )

    def __init__(self, peer):
        self.peer = peer
        self._stub = messages.PointsStub(grpc.insecure_channel(f"{peer.host}:{peer.grpc_port}", self.OPTIONS))

    def read(self, point, seconds):
        request = {"ids": [{"num": point.id}], "read_consistency": {"type": "All"}}
        request |= {"with_payload": {"enable": True}, "with_vectors": {"enable": True}}
        found = self.call(self._stub.Get, messages.GetPoints(**request), point.collection, seconds)
        if not found:
            return ABSENT
        vector = found[0].vectors.vectors.vectors["v"].dense.data
        return {"payload": found[0].payload["value"].integer_value, "vector": value_of(vector)}

    def update(self, point, seconds, kind, value, expected=0):
        number, payload = {"num": point.id}, {"payload": {"value": messages.Value(integer_value=value)}}
        vector = {
            "id": number,
            "vectors": {"vectors": {"vectors": {"v": messages.Vector(dense={"data": vector_of(value)})}}},
        }
        whole, by_id = {"points": [vector | payload]}, {"points": {"ids": [number]}}
        matches = {"field": {"key": "value", "match": {"integer": expected}}}
        condition = {"must": [{"has_id": {"has_id": [number]}}, matches]}
        upsert, set_payload = (
            (self._stub.Upsert, messages.UpsertPoints),
            (self._stub.SetPayload, messages.SetPayloadPoints),
        )
        method, message, request = {
            "upsert": (*upsert, whole),
            "insert": (*upsert, whole | {"update_mode": "InsertOnly"}),
            "upsert_if": (*upsert, whole | {"update_filter": condition}),
            "set_payload": (*set_payload, payload | {"points_selector": by_id}),
            "set_payload_if": (*set_payload, payload | {"points_selector": {"filter": condition}}),
            "set_vector": (self._stub.UpdateVectors, messages.UpdatePointVectors, {"points": [vector]}),
            "delete": (self._stub.Delete, messages.DeletePoints, {"points": by_id}),
        }[kind]
        if self.call(method, message(wait=True, **request), point.collection, seconds).status != messages.Completed:
            raise Failed

    def search(self, collection, vector, tenant, seconds):
        request = {"query": {"nearest": {"dense": {"data": vector}}}, "using": "v", "with_payload": {"enable": True}}
        if tenant is not None:
            request["filter"] = {"must": [{"field": {"key": "tenant", "match": {"integer": tenant}}}]}
        found = self.call(self._stub.Query, messages.QueryPoints(**request), collection, seconds)
        return [hit.id.num for hit in found]

    def call(self, method, request, collection, seconds):
        request.collection_name, request.timeout = collection.name, seconds
        try:
            return method(request, timeout=seconds + 1, wait_for_ready=True).result
        except grpc.RpcError as error:
            if error.code().name == "NOT_FOUND" and NO_POINT in error.details():
                raise Missing from error
            assert error.code().name in self.FAULTS, f"{self.peer}> {request}: {error}"
            raise Failed(error.details()) from error


class Sql:
    name, updates = "SQL", ("upsert", "set_payload", "set_payload_if", "set_vector", "delete")

    def __init__(self, peer):
        self.peer = peer

    def read(self, point, seconds):
        found = self.call(f"SELECT payload, v FROM qdrant.{point.collection} WHERE id = {point.id}", seconds)
        if not found:
            return ABSENT
        payload, vector = map(json.loads, found.split("|"))
        return content({"payload": payload, "vector": {"v": vector}})

    def update(self, point, seconds, kind, value, expected=0):
        table, where = f"qdrant.{point.collection}", f"WHERE id = {point.id}"
        payload, vector = f"jsonb_build_object('value', {value})", f"'{list(vector_of(value))}'"
        statement = {
            "upsert": f"INSERT INTO {table} (id, payload, v) VALUES ({point.id}, {payload}, {vector})",
            "set_payload": f"UPDATE {table} SET payload = {payload} {where}",
            "set_payload_if": f"UPDATE {table} SET payload = {payload} {where} AND payload -> 'value' = '{expected}'",
            "set_vector": f"UPDATE {table} SET v = {vector} {where}",
            "delete": f"DELETE FROM {table} {where}",
        }[kind]
        if not self.call(f"{statement} RETURNING id", seconds) and kind in ("set_payload", "set_vector"):
            raise Missing

    def call(self, statement, seconds):
        command = [Path(os.environ["STAGE_BIN"], "psql"), "-XAtq", "-v", "VERBOSITY=verbose", self.peer.conninfo]
        command += ["-c", f"SET vecext.read_consistency = 'all'; SET statement_timeout = '{seconds}s'; {statement}"]
        try:
            done = subprocess.run(command, check=False, capture_output=True, text=True, timeout=seconds + 1)
        except subprocess.TimeoutExpired as error:
            raise Failed from error
        if done.returncode == 0:
            return done.stdout.strip()
        sqlstate = done.stderr.partition("ERROR:  ")[2][:5]
        assert sqlstate[:2] in ("", "40", "53", "57", "58"), f"{self.peer}> {statement}: {done.stderr}"
        raise (NotSent if sqlstate in ("40001", "53400", "58000") else Failed)(done.stderr)
