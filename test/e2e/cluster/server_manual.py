# server_manual.py: follows the manual's pages for a single node, and checks what the security page promises.
#
# Commands and SQL run as they are printed, after the README's, except for the node's address.
# Every request must succeed, and a block of text right after a block of commands is their output.

import json
import os
import re
import subprocess
import time
from pathlib import Path

import tap
from peers import HOST, PATIENCE, REPO, Cluster
from tap import same

SECURITY, ACCESS = "operations/security.md", "reference/access.md"
PAGES = {
    "server": ("collections", "queries", "multitenancy", "storage", "sql-writes", "attached-tables", "snapshots"),
    "operations": ("backup", "memory", "monitoring", "tracing", "shared-database", "quotas"),
}
KEY, READ_ONLY_KEY = "FULL_KEY", "READ_ONLY_KEY"
PRELUDE = """set -euo pipefail
curl() { [ "$1" = -sSf ] || set -- -sS --fail-with-body "$@"; command curl --noproxy "*" "$@"; }
"""


def read(page):
    return (REPO / "docs" / page).read_text()


def blocks(page, language):
    found = re.findall(rf"^ *```{language}\n(.*?)^ *```", read(page), re.MULTILINE | re.DOTALL)
    assert found, f"{page} has no {language}"
    return found


def shell(node, commands, *arguments, key=KEY):
    script = PRELUDE + re.sub("(http://)?localhost:6333", node.url, commands)
    assert ":6333" not in script, "a command names another server"
    command, environment = ["bash", "-c", script, "-", *arguments], os.environ | {"QDRANT_API_KEY": key}
    return subprocess.run(
        command, cwd=node.directory, env=environment, capture_output=True, text=True, timeout=PATIENCE, check=False
    )


def psql(node, statements):
    command = [Path(os.environ["STAGE_BIN"], "psql"), "-Xq", "-v", "ON_ERROR_STOP=1", node.conninfo]
    return subprocess.run(command, input=statements, capture_output=True, text=True, timeout=PATIENCE, check=False)


def the_readme_works(node):
    """The suite clients_docs runs its Python, which makes this collection."""
    done = psql(node, blocks("../README.md", "sql")[0] + blocks("../README.md", "pgsql")[0])
    same(done.returncode, 0, done.stderr)
    node.put("/collections/docs", {"vectors": {"size": 4, "distance": "Cosine"}})


def examples_work(node, page):
    """The suite sidecar_backup runs the recipes for dumps, which need the Debian service."""
    text = read(page).partition("## The database of")[0]
    examples = re.findall(r"^```(sh|sql)\n(.*?)^```", text, re.MULTILINE | re.DOTALL)
    assert examples, f"{page} has no example"
    for language, commands in examples:
        done = shell(node, commands) if language == "sh" else psql(node, commands)
        same(done.returncode, 0, commands + done.stdout + done.stderr)
        if shown := re.search(re.escape(commands) + r"```\n\n```text\n([^`]*)", read(page)):
            same(done.stdout, shown[1], commands)


def a_tenant_is_required(node):
    same(node.request("POST", "/collections/mail/points/query", {"query": [0, 1]}).status, 400)
    same(node.get("/collections/mail/points/1")["id"], 1)


def restart_with(node, *parts):
    """With the security page's configuration examples that contain these texts, each as a file."""
    folder = node.directory / "config"
    folder.mkdir(exist_ok=True)
    for name, part in zip(("config", "local"), parts, strict=True):
        (example,) = (block for block in blocks(SECURITY, "yaml") if part in block)
        (folder / f"{name}.yaml").write_text(example.replace("/etc/vecextd", str(node.cluster.directory / "tls")))
    node.restart()


def the_audit_log_works(node):
    with (node.directory / "config/local.yaml").open("a") as file:
        file.write(*blocks("operations/audit.md", "yaml"))
    node.restart()
    examples_work(node, "operations/audit.md")


def token(node, claims, key=KEY):
    """Made by the page's function."""
    function = re.search(r"^token\(\) \{.*?^\}\n", read(SECURITY), re.MULTILINE | re.DOTALL)[0]
    done = shell(node, function + 'token "$1"', json.dumps(claims), key=key)
    same(done.returncode, 0, done.stderr)
    return done.stdout.strip()


def access(level, collection="shops"):
    return {"access": [{"collection": collection, "access": level}]}


def status(node, key, method="GET", path="/collections/shops"):
    body = {"points": [99]} if path.endswith("/delete") else {}
    return node.request(method, path, None if method == "GET" else body, {"api-key": key} if key else {}).status


def keys_are_required(node):
    same([status(node, key) for key in (None, "wrong", KEY, READ_ONLY_KEY)], [401, 401, 200, 200])
    for path in ("/", "/healthz", "/livez", "/readyz", "/dashboard/"):
        same(status(node, None, path=path), 200, path)


def the_table_of_access_holds(node):
    columns = [[token(node, access(level))] for level in ("r", "prw", "rw")]
    columns += [[READ_ONLY_KEY, token(node, {"access": "r"})], [KEY, token(node, {"access": "m"}), token(node, {})]]
    rows = re.findall(r"\| `([A-Z]+) (/\S+)` \| (.*) \|", read(ACCESS))
    same(len(rows), 6)
    for method, path, cells in rows:
        found = [{status(node, key, method, path) for key in keys} for keys in columns]
        same(found, [{200 if cell == "yes" else 403} for cell in cells.split(" | ")], f"{method} {path}")


def an_alias_must_be_listed(node):
    tokens = [token(node, access("r", name)) for name in ("shops", "live")]
    same([status(node, each, path="/collections/live") for each in tokens], [403, 200])


def claims_are_checked(node):
    now, (entry,) = int(time.time()), access("r")["access"]
    for claims, wanted in (
        ({"exp": now - 31}, 403),
        ({"aud": "other", "nbf": now + 3600, "sub": "ada"}, 200),
        ({"sub": 1}, 401),
        ({"access": [entry, entry]}, 401),
        ({"access": [entry | {"payload": {"city": "Berlin"}}]}, 401),
    ):
        same(status(node, token(node, claims)), wanted, str(claims))
    same(status(node, token(node, {}, READ_ONLY_KEY)), 403, "signed with the read-only key")


def a_point_revokes_a_token(node):
    claim = json.loads(re.search(r"\| `value_exists` \|.*?`(\{.*\})`", read(ACCESS))[1])
    ada = token(node, {"value_exists": claim})
    same(status(node, ada), 403)
    node.put("/collections/users", {"vectors": {}})
    node.put("/collections/users/points", {"points": [{"id": 1, "vector": {}, "payload": {"name": "ada"}}]})
    same(status(node, ada), 200)
    node.post("/collections/users/points/delete", {"points": [1]})
    same(status(node, ada), 401)


def urls_are_refused(node):
    name = node.post("/collections/mail/snapshots")["name"]
    location = {"location": f"{node.url}/collections/mail/snapshots/{name}", "api_key": KEY}
    same(node.request("PUT", "/collections/mail/snapshots/recover", location).status, 403)


def postgres_is_private(node):
    same(node.psql("SHOW listen_addresses"), "")
    same((node.storage / "postgres/socket").stat().st_mode & 0o077, 0)
    same(node.psql("SET ROLE analyst; SELECT count(*) FROM qdrant.shops"), "2")
    assert "permission denied" in node.psql_error("SET ROLE analyst; TABLE qdrant.mail")


def tls_works(node):
    metrics_port = node.cluster.free_port()
    # The harness needs the same files for its own requests.
    files = {name: path for name, path in node.cluster.authority("tls").settings.items() if name.startswith("tls.")}
    node.settings |= files | {"service.enable_tls": True, "service.metrics_port": metrics_port}
    restart_with(node, "api_key", "enable_tls")
    same([status(node, key) for key in (None, KEY)], [401, 200])
    probe = "cd ../tls; curl --cacert cacert.pem localhost:6333/readyz"
    same(shell(node, f"{probe} --cert cert.pem --key key.pem").returncode, 0)
    assert shell(node, probe).returncode != 0, "a client without a certificate was served"
    scrape = f"curl http://{HOST}:{metrics_port}/metrics"
    assert "401" in shell(node, scrape).stderr
    same(shell(node, f"{scrape} -H 'api-key: {READ_ONLY_KEY}'").returncode, 0)


def a_key_is_changed(node):
    credentials = [KEY, token(node, {}), "NEW_KEY", token(node, {}, "NEW_KEY")]
    for old_key, wanted in ((KEY, [200, 200, 200, 200]), (None, [401, 403, 200, 200])):
        node.settings |= {"service.api_key": "NEW_KEY", "service.alt_api_key": old_key}
        node.restart()
        same([status(node, each) for each in credentials], wanted)


with Cluster() as cluster:
    single = cluster.single().start()
    cluster.case("the examples of README.md work", the_readme_works, single)
    for path in (f"{folder}/{name}.md" for folder, names in PAGES.items() for name in names):
        cluster.case(f"the examples of {path} work", examples_work, single, path)
    cluster.case("a search must name a tenant", a_tenant_is_required, single)
    single.put("/quotas", {"enabled": False})  # this machine's disk may be fuller than the example allows

    single.settings["service.api_key"] = KEY
    restart_with(single, "api_key", "url_recovery")
    cluster.case(f"the examples of {SECURITY} work", examples_work, single, SECURITY)
    cluster.case("the examples of operations/audit.md work", the_audit_log_works, single)
    cluster.case("all but the listed routes need a key", keys_are_required, single)
    cluster.case("each level has the access that the table shows", the_table_of_access_holds, single)
    cluster.case("a token must list an alias to use it", an_alias_must_be_listed, single)
    cluster.case("claims are checked or ignored as described", claims_are_checked, single)
    cluster.case("deleting a point revokes a token", a_point_revokes_a_token, single)
    cluster.case("recovery from URLs can be turned off", urls_are_refused, single)
    cluster.case("PostgreSQL is private, and a role reads one collection", postgres_is_private, single)
    cluster.case("a client needs both its certificate and a key", tls_works, single)
    cluster.case("an old key and its tokens work until it is removed", a_key_is_changed, single)
tap.finish()
