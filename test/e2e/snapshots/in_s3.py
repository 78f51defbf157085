# in_s3.py: snapshots in a bucket of moto, which runs here on loopback and checks every signature.
import base64
import hashlib
import io
import json
import logging
import random
import threading
from urllib.parse import quote

import boto3
import samples
import tap
from mock_server import MockServer
from moto import settings as moto_settings
from moto.server import DomainDispatcherApplication, create_backend_app
from peers import Cluster, wait_until
from samples import all_points, same_points
from tap import same
from transfers import download, fetch, owner_path, refused, require_no_leftovers
from werkzeug.serving import make_server

BUCKET = "backups"


class Service:
    """moto behind a gate. A part of an upload waits while `held` is clear, and the next calls get `failures`."""

    def __init__(self):
        self.moto, self.held, self.failures = DomainDispatcherApplication(create_backend_app), threading.Event(), []
        self.sizes = []
        self.held.set()
        logging.getLogger("werkzeug").setLevel(logging.CRITICAL)
        server = make_server("127.0.0.1", 0, self, threaded=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.url = f"http://127.0.0.1:{server.server_port}"
        self.keys = {"AccessKeyId": "first", "SecretAccessKey": "first"}
        iam = self.client("iam")
        iam.create_user(UserName="u")
        policy = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "*"}]}
        iam.put_user_policy(UserName="u", PolicyName="p", PolicyDocument=json.dumps(policy))
        arn = iam.create_role(RoleName="r", AssumeRolePolicyDocument="{}")["Role"]["Arn"]
        iam.put_role_policy(RoleName="r", PolicyName="p", PolicyDocument=json.dumps(policy))
        self.role = self.client("sts").assume_role(RoleArn=arn, RoleSessionName="test")["Credentials"]
        self.keys = iam.create_access_key(UserName="u")["AccessKey"]
        self.s3 = self.client("s3")
        self.s3.create_bucket(Bucket=BUCKET)
        moto_settings.INITIAL_NO_AUTH_ACTION_COUNT = 0

    def __call__(self, environment, start_response):
        if environment["REQUEST_METHOD"] == "PUT" and environment["HTTP_USER_AGENT"] == "vecextd":
            body = environment["wsgi.input"].read(int(environment["CONTENT_LENGTH"]))
            environment["wsgi.input"] = io.BytesIO(body)
            self.sizes.append(len(body))
            if base64.b64decode(environment.get("HTTP_CONTENT_MD5", "")) != hashlib.md5(body).digest():
                start_response("400 No Checksum", [])  # as with Object Lock
                return []
        if "partNumber" in environment["QUERY_STRING"]:
            self.held.wait()
        if self.failures:
            code = self.failures.pop()
            start_response("503 Slow Down" if code == "SlowDown" else "400 Bad Request", [])
            return [f"<Error><Code>{code}</Code></Error>".encode()]
        return self.moto(environment, start_response)

    def client(self, name):
        keys = {"aws_access_key_id": self.keys["AccessKeyId"], "aws_secret_access_key": self.keys["SecretAccessKey"]}
        return boto3.client(name, endpoint_url=self.url, region_name="us-east-1", **keys)

    def settings(self, **changes):
        given = {"bucket": BUCKET, "endpoint_url": self.url, "access_key": self.keys["AccessKeyId"]}
        given |= {"secret_key": self.keys["SecretAccessKey"]} | changes
        prefix = "storage.snapshots_config."
        return {prefix + "snapshots_storage": "s3"} | {f"{prefix}s3_config.{key}": given[key] for key in given}

    def stored(self):
        return [entry["Key"] for entry in self.s3.list_objects(Bucket=BUCKET).get("Contents", [])]

    def unfinished(self):
        return self.s3.list_multipart_uploads(Bucket=BUCKET).get("Uploads", [])


def snapshots_lie_in_the_bucket(node, service):
    name = "größe 1+1"
    samples.fill(node, quote(name), random.Random(1))
    wanted = all_points(node, quote(name))
    for owner, folder in [("", ""), (owner_path(name), f"{name}/"), (owner_path(name, 0), f"{name}/shards/0/")]:
        service.failures = ["SlowDown", "RequestTimeout"]
        made = node.post(f"{owner}/snapshots")
        assert f"-{node.get(f'{owner_path(name)}/cluster')['peer_id']}" in made["name"], "nodes may share a bucket"
        same(node.get(f"{owner}/snapshots"), [made])
        same(service.stored(), [f"snapshots/{folder}{made['name']}{end}" for end in ("", ".checksum")])
        path = f"{owner}/snapshots/{quote(made['name'])}"
        data = download(node, path)
        same((len(data), hashlib.sha256(data).hexdigest()), (made["size"], made["checksum"]))
        assert fetch(node, path, {"range": "bytes=700-899"})[1] == data[700:900]
        if owner:
            node.post(f"{owner_path(name)}/points/delete?wait=true", {"filter": {}})
            node.put(f"{owner}/snapshots/recover", {"location": made["name"], "checksum": made["checksum"]})
            same_points(all_points(node, quote(name)), wanted)
        service.s3.put_object(Bucket=BUCKET, Key=service.stored()[0], Body=data[:-1] + b"x")
        answer = node.request("PUT", f"{owner or '/cluster'}/snapshots/recover", {"location": made["name"]})
        refused(answer, 400, "checksum mismatch")
        node.delete(path)
        same(service.stored(), [])
        refused(node.request("GET", path), 404, "not found")
    assert not (node.directory / "snapshots").exists()


def a_large_one_goes_in_parts(node, service):
    node.put("/collections/large", {"vectors": {"size": 16_000, "distance": "Dot"}, "hnsw_config": {"m": 0}})
    table = node.psql("SELECT table_name FROM qdrant_storage.collection_sizes WHERE name = 'large'")
    rows = "n::text::point_id, 1, '{}', array_fill(n, '{16000}')::vector FROM generate_series(1, 1100) n"
    node.psql(f"INSERT INTO qdrant_storage.{table} SELECT {rows}")
    service.sizes.clear()
    service.failures = ["SlowDown"] * (7 if tap.in_long_run("12 s of SlowDown") else 1)
    made = node.post("/collections/large/snapshots")
    same(service.sizes[:2], [64 << 20, made["size"] - (64 << 20)])
    assert service.s3.head_object(Bucket=BUCKET, Key=service.stored()[0])["ETag"].endswith('-2"')
    node.put("/collections/large/snapshots/recover", {"location": made["name"], "checksum": made["checksum"]})
    same(node.get("/collections/large")["points_count"], 1100)
    node.delete(f"/collections/large/snapshots/{made['name']}")


def an_interrupted_upload_is_aborted(node, service):
    node.put("/collections/small", {"vectors": {}})
    service.held.clear()
    node.request("POST", "/collections/small/snapshots?wait=false")
    wait_until(lambda: "storing small" in node.log(), "the upload")
    node.kill()
    same(len(service.unfinished()), 1)
    node.start()
    wait_until(lambda: not service.unfinished(), "the abort")
    service.held.set()
    same(service.stored(), [])
    wait_until(lambda: require_no_leftovers(node) is None, "no leftovers")


def a_roles_keys_are_accepted(node, service):
    issuer = MockServer(
        (200, service.role | {"Token": service.role["SessionToken"], "Expiration": "2100-01-01T00:00:00Z"})
    )
    node.variables = {"AWS_CONTAINER_CREDENTIALS_FULL_URI": issuer.url}
    node.settings |= service.settings(access_key=None, secret_key=None)
    made = node.restart().post("/collections/small/snapshots")
    same((node.get("/collections/small/snapshots"), len(issuer.calls)), ([made], 1))


def wrong_settings_are_named(node, service):
    for change, words in [
        ({"secret_key": "wrong"}, "SignatureDoesNotMatch"),
        ({"bucket": "absent"}, "NoSuchBucket"),
        ({"bucket": None}, "s3_config.bucket"),
    ]:
        node.settings |= service.settings(**change)
        refused(node.restart().request("POST", "/collections/small/snapshots"), 500, words)


def peers_share_their_backups(peers, service):
    a, b = peers
    samples.fill(a, "saved", random.Random(2), shard_number=2)
    wanted, made = all_points(a, "saved"), a.post("/cluster/snapshots")
    same(b.get("/snapshots"), [made])
    a.delete("/collections/saved?timeout=60")
    b.put("/cluster/snapshots/recover", {"location": made["name"], "checksum": made["checksum"]})
    same_points(all_points(a, "saved"), wanted)

    b.settings |= {"storage.backups.interval_sec": 2, "storage.backups.keep": 1}
    b.restart()
    wait_until(lambda: "deleted the old backup" in b.log() and len(b.get("/snapshots")) == 2, "a removal")
    assert f"snapshots/{made['name']}" in service.stored()


with Cluster() as cluster:
    moto = Service()
    single = cluster.single(moto.settings()).start()
    for function in (
        snapshots_lie_in_the_bucket,
        a_large_one_goes_in_parts,
        an_interrupted_upload_is_aborted,
        a_roles_keys_are_accepted,
        wrong_settings_are_named,
    ):
        cluster.case(function.__name__.replace("_", " "), function, single, moto)
with Cluster(moto.settings()) as cluster:
    cluster.case("peers share their backups", peers_share_their_backups, cluster.start(2), moto)
tap.finish()
