# s3_roles.py: without keys for S3, vecextd fetches and renews those of a role.
# Every address that vecextd gets here is a mock's on loopback.
import re
import threading
import time
from urllib.parse import parse_qsl

import tap
from mock_server import MockServer
from peers import Cluster
from tap import same

ROLES, PREFIX = "/latest/meta-data/iam/security-credentials/", "storage.snapshots_config."
EXPIRED = (400, "<Error><Code>ExpiredToken</Code></Error>")


def keys(name, seconds=3600):
    expiry = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + seconds))
    return 200, {"AccessKeyId": name, "SecretAccessKey": "hush", "Token": f"{name}+/=", "Expiration": expiry}


def sts_keys(name, seconds=3600):
    xml = "".join(f"<{tag}>{value}</{tag}>" for tag, value in keys(name, seconds)[1].items())
    for tag in ("Credentials", "AssumeRoleWithWebIdentityResult", "AssumeRoleWithWebIdentityResponse"):
        xml = f"<{tag}>{xml}</{tag}>"
    return 200, '<?xml version="1.0"?>' + xml.replace("Token>", "SessionToken>")


def restart(**variables):
    node.variables = {"AWS_EC2_METADATA_SERVICE_ENDPOINT": issuer.url + "/", "AWS_ENDPOINT_URL_STS": issuer.url}
    node.variables |= {f"AWS_{name}": str(value) for name, value in variables.items()}
    issuer.take_calls()
    (node.stop() if node.is_running else node).start()


def signs_with(name, *answers):
    issuer.planned = list(answers)
    same(node.get("/snapshots"), [])
    headers = s3.take_calls()[-1].headers
    same(
        (re.search(r"Credential=(\w+)", headers["authorization"])[1], headers["x-amz-security-token"]),
        (name, f"{name}+/="),
    )
    same(len(issuer.calls), len(answers), "calls for keys")
    return issuer.take_calls()


def fails_with(words, *answers):
    issuer.planned = list(answers)
    error = node.request("GET", "/snapshots").error
    assert words in error and "hush" not in error + node.log(), error
    same(len(issuer.take_calls()), len(answers), "calls for keys")


def the_harness_turns_instance_roles_off():
    restart()
    fails_with("s3_config.access_key")


def an_instance_role_uses_a_session():
    restart(EC2_METADATA_DISABLED="false")
    fails_with("hop limit of 2", *[(503, "")] * 5, lambda _: threading.Event().wait())  # the last attempt is reported
    calls = signs_with("a", (200, "session"), (200, "backup\n"), keys("a"))
    wanted = [("PUT", "/latest/api/token", None), ("GET", ROLES, "session"), ("GET", ROLES + "backup", "session")]
    same([(call.method, call.path, call.headers["x-aws-ec2-metadata-token"]) for call in calls], wanted)
    assert int(calls[0].headers["x-aws-ec2-metadata-token-ttl-seconds"]) > 0


def a_web_identity_follows_its_file():
    restart(WEB_IDENTITY_TOKEN_FILE=token, ROLE_ARN="arn:aws:iam::1:role/a+b")
    fails_with(f"{token} is empty or cannot be read")
    token.write_text("first")
    fails_with("403 AccessDenied", (403, "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>"))
    signs_with("a", (503, ""), sts_keys("a", 280))
    token.write_text("second&\n")
    wanted = {"Action": "AssumeRoleWithWebIdentity", "Version": "2011-06-15", "RoleArn": "arn:aws:iam::1:role/a+b"}
    wanted |= {"RoleSessionName": "vecextd", "WebIdentityToken": "second&"}
    same(dict(parse_qsl(signs_with("b", sts_keys("b"))[0].body)), wanted)
    signs_with("b")


def a_containers_keys_are_kept_and_renewed():
    token.write_text("pod")
    restart(CONTAINER_CREDENTIALS_FULL_URI=issuer.url + "/keys", CONTAINER_AUTHORIZATION_TOKEN_FILE=token)
    fails_with("the answer has no keys", (200, "hush"))
    same([(call.path, call.headers["authorization"]) for call in signs_with("a", keys("a"))], [("/keys", "pod")])
    signs_with("a")
    s3.planned = [EXPIRED] * 2
    fails_with("ExpiredToken", keys("b"))
    s3.planned = [EXPIRED]
    signs_with("c", keys("c", 280))
    signs_with("c", (500, ""))


issuer, s3 = MockServer((404, "")), MockServer((200, "<ListBucketResult/>"))
SETTINGS = {"snapshots_storage": "s3", "s3_config.bucket": "b", "s3_config.endpoint_url": s3.url}
with Cluster({PREFIX + key: value for key, value in SETTINGS.items()}) as cluster:
    node, token = cluster.single(), cluster.directory / "the token"
    for function in (
        the_harness_turns_instance_roles_off,
        an_instance_role_uses_a_session,
        a_web_identity_follows_its_file,
        a_containers_keys_are_kept_and_renewed,
    ):
        cluster.case(function.__name__.replace("_", " "), function)
tap.finish()
