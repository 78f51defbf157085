# hosting.py: what a container asks of vecextd: any user id, a read-only root, a health check, and SQL over TCP.
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from commands import refusal, run
from peers import process_tree, wait_until
from tap import same

NAMELESS, OTHER = 1000680000, 1000690000
PASSWORD = "it's a \\ pässword; $1"
READ_ONLY_ROOT = 'mount --bind storage storage && mount -o remount,bind,ro / && exec "$@"'


def as_user(uid):
    return ["setpriv", f"--reuid={uid}", "--regid=0", "--clear-groups", "--pdeathsig=KILL", "env", "-u", "HOME"]


def in_container(uid):
    return ["unshare", "--pid", "--mount-proc", "--kill-child", "sh", "-c", READ_ONLY_ROOT, "sh", *as_user(uid)]


def over_tcp(node, password, options="", statement="SELECT 'admitted'"):
    address = f"host={node.host} port={node.settings['postgres.listen_port']} user=postgres {options}"
    command = [Path(os.environ["STAGE_BIN"], "psql"), "-XAtw", "-c", statement, address]
    done = subprocess.run(command, env={"PGPASSWORD": password}, capture_output=True, text=True, check=False)
    return (done.stdout + done.stderr).strip()


@pytest.fixture(scope="session")
def node(cluster):
    return cluster.single()


@pytest.fixture(scope="session")
def peer(cluster):
    if subprocess.run(["unshare", "-pf", "--mount-proc", "true"], capture_output=True, check=False).returncode != 0:
        pytest.skip("it needs root and namespaces")
    return cluster.peer()


def test_wrong_sql_settings_are_refused(node):
    node.settings |= {"postgres.listen_host": node.host, "postgres.listen_port": node.cluster.free_port()}
    for settings, wanted in (
        ({}, "needs postgres.password"),
        ({"postgres.password": ""}, "needs postgres.password"),
        ({"postgres.password_file": "absent"}, "absent cannot be read"),
        ({"postgres.password_file": "."}, "Is a directory"),
        ({"postgres.password_file": "/dev/null"}, "must hold one line"),
        ({"postgres.password_file": "/dev/zero"}, "must hold one line"),
        ({"postgres.password_file": "a", "postgres.password": "b"}, "only one of"),
        ({"postgres.listen_port": 65536}, "65536"),
        ({"postgres.url": f"host={node.directory}"}, "for the embedded server"),
    ):
        assert wanted in refusal(node, settings=settings), settings


def test_sql_needs_the_password_and_shows_it_nowhere(node):
    node.settings |= {"postgres.password": PASSWORD, "postgres.settings.log_statement": "all", "log_level": "TRACE"}
    node.settings["postgres.settings.password_encryption"] = "md5"
    node.start().put("/collections/c", {"vectors": {"size": 2, "distance": "Dot"}})
    same(over_tcp(node, PASSWORD, statement="SELECT name FROM qdrant_cluster.collections"), "c")
    assert "no password supplied" in over_tcp(node, "")
    assert "authentication failed" in over_tcp(node, "wrong")
    commands = [Path(f"/proc/{pid}/cmdline").read_text() for pid in (node.process.pid, node.postgres_pid())]
    for text in (node.log(), str(node.get("/telemetry?details_level=10")), *commands):
        assert "pässword" not in text and "SCRAM-SHA-256$" not in text


def test_the_health_check_follows_the_settings(node):
    same(run(node, "--health-check")[0], 0)
    assert str(node.http_port) in refusal(node.stop(), "--health-check")
    node.settings |= node.cluster.authority("first").settings | {"tls.cert_ttl": 1, "service.api_key": "key"}
    node.settings |= {"service.enable_tls": True, "service.verify_https_client_certificate": True}
    (node.directory / "secret").write_text("second\r\n")
    node.settings |= {"postgres.password": None, "postgres.password_file": "secret"}
    node.launcher = ["env", "no_proxy=", "NO_PROXY=", f"https_proxy=http://{node.host}:{node.cluster.free_port()}"]
    same(run(node.start(), "--health-check")[0], 0)
    refusal(node, "--health-check", settings={"service.enable_tls": False})


def test_sql_follows_a_new_password_and_the_certificates(node):
    folder = node.settings["tls.cert"].parent
    verified = f"sslmode=verify-full sslrootcert={folder}/cacert.pem"
    identified = f"{verified} sslcert={folder}/cert.pem sslkey={folder}/key.pem"
    same(over_tcp(node, "second", identified), "admitted")
    assert "authentication failed" in over_tcp(node, PASSWORD, identified)
    assert "no encryption" in over_tcp(node, "second", "sslmode=disable")
    assert "client certificate" in over_tcp(node, "second", verified)
    shutil.copytree(node.cluster.authority("renewed").settings["tls.cert"].parent, folder, dirs_exist_ok=True)
    wait_until(lambda: over_tcp(node, "second", identified) == "admitted", "the renewed certificate")


def test_the_port_and_the_password_go_with_the_setting(node):
    node.settings["postgres.listen_host"] = None
    assert "Connection refused" in over_tcp(node.restart(), "second")
    same(node.psql("SELECT count(rolpassword) FROM pg_authid"), "0")
    same(list(node.storage.glob("postgres/tcp_*")), [])


def test_an_applications_views_keep_their_overloads_when_a_vector_is_deleted(node):
    node.psql("CREATE ROLE shop LOGIN")
    node.put("/collections/overloaded", {"vectors": {"size": 2, "distance": "Dot"}})
    node.put("/collections/overloaded/vectors/w", {"dense": {"size": 2, "distance": "Dot"}})
    node.psql("""CREATE FUNCTION round(float8, int) RETURNS numeric RETURN round($1::numeric, $2);
        ALTER FUNCTION round(float8, int) OWNER TO shop;
        CREATE VIEW report AS SELECT round(count(*)::float8, 2) FROM qdrant.overloaded""")
    node.delete("/collections/overloaded/vectors/w")
    same(node.psql("TABLE report"), "0.00")


def refuse_deletion(node):
    node.psql("ALTER SEQUENCE shop.calls RESTART")
    answer = node.request("DELETE", "/collections/overloaded/vectors/w")
    same(node.psql("SELECT is_called FROM shop.calls"), "f")
    return answer.error


def test_the_constraints_of_its_domains_do_not_run_then(node):
    node.put("/collections/overloaded/vectors/w", {"dense": {"size": 2, "distance": "Dot"}})
    node.psql("""CREATE SCHEMA shop AUTHORIZATION shop; GRANT USAGE ON SCHEMA qdrant TO shop; SET ROLE shop;
        CREATE SEQUENCE calls; CREATE DOMAIN counted AS int CHECK (nextval('calls') > 0);
        CREATE TYPE item AS (price counted); RESET ROLE;
        CREATE TABLE stock (n shop.counted); CREATE DOMAIN wrapped AS shop.counted;
        CREATE TYPE span AS RANGE (subtype = shop.counted, multirange_type_name = spans)""")
    for constant in "'{1}'::shop.counted[]", "'(1)'::stock", "'{1}'::wrapped[]", "'[1,2]'::span", "'{[1,2]}'::spans":
        node.psql(f"SET ROLE shop; CREATE VIEW listed AS SELECT id, {constant} FROM qdrant.overloaded")
        assert "shop.listed" in refuse_deletion(node), constant
        node.psql("DROP VIEW shop.listed")
    node.psql("ALTER VIEW qdrant.overloaded ALTER payload SET DEFAULT to_jsonb('{1}'::shop.counted[])")
    assert "shop.counted" in refuse_deletion(node)
    node.psql("""ALTER VIEW qdrant.overloaded ALTER payload DROP DEFAULT; SET ROLE shop;
        CREATE VIEW typed AS SELECT jsonb_populate_record(NULL::item, payload) FROM qdrant.overloaded""")
    node.delete("/collections/overloaded/vectors/w")


def test_it_runs_as_a_nameless_process_1_on_a_read_only_root(peer):
    peer.program = shutil.copy(peer.program, peer.directory)
    peer.storage.mkdir()
    peer.launcher = in_container(NAMELESS)
    assert f"chown -R {NAMELESS}:0 {peer.storage}" in refusal(peer)
    peer.storage.chmod(0o2775)
    peer.start().put("/collections/kept", {"vectors": {"size": 2, "distance": "Dot"}})
    same(re.findall(".*(?:config/|initialized).*", peer.log()), [])
    peer.kill()


def test_it_starts_after_fs_group_has_changed_all_modes(peer):
    # The killed container's PostgreSQL may still be removing files.
    wait_until(lambda: subprocess.run(["chmod", "-R", "g+rwXs", peer.storage], check=False).returncode == 0)
    peer.start().get("/collections/kept")
    os.kill(process_tree(peer.process.pid)[1], 15)
    same(peer.wait_exit(), 0)


def test_root_uses_the_owner_and_another_user_gets_the_step(peer):
    peer.launcher = []
    same(Path(f"/proc/{peer.start().postgres_pid()}").stat().st_uid, NAMELESS)
    peer.stop().launcher = as_user(OTHER)
    text = refusal(peer)
    assert f"Start vecextd as user id {NAMELESS}" in text, text
    subprocess.run(["sh", "-c", re.search("chown -R .*", text)[0]], check=True)
    peer.start().get("/collections/kept")
    peer.stop()


def test_unreadable_configuration_stops_the_start(peer):
    file = peer.directory / "config/local.yaml"
    file.parent.mkdir(mode=0o700)
    assert f"cannot be read by user id {OTHER}" in refusal(peer)
    file.parent.chmod(0o755)
    for make in (lambda: file.touch(mode=0o600), lambda: file.symlink_to("absent"), file.mkdir):
        file.unlink(missing_ok=True)
        make()
        assert "config/local.yaml: the file cannot be read" in refusal(peer)


@pytest.mark.usefixtures("peer")  # it needs root too
def test_a_peer_names_a_closed_folder_and_an_odd_path_works(cluster):
    peer = cluster.peer()
    closed = peer.directory / "closed one"
    closed.mkdir(mode=0o700)
    peer.settings["storage.storage_path"] = closed / "a,b 'c' d=e:f#%20"
    cure = f"chmod a+x '{closed}'"
    assert cure in (text := refusal(peer)), text
    subprocess.run(["sh", "-c", cure], check=True)
    peer.start().put("/collections/c", {"vectors": {"size": 2, "distance": "Dot"}})
    assert 'listening on Unix socket "/tmp/vecext-' in peer.stop().log()


@pytest.mark.usefixtures("peer")  # it needs root too
def test_a_single_node_works_below_a_closed_folder(cluster):
    peer = cluster.single()
    closed = peer.directory / "closed one"
    closed.mkdir(mode=0o700)
    peer.settings["storage.storage_path"] = closed / "a,b 'c' d=e:f#%20"
    peer.start().put("/collections/c", {"vectors": {"size": 2, "distance": "Dot"}})
    assert 'listening on Unix socket "/tmp/vecext-' in peer.stop().log()
    same(closed.stat().st_mode & 0o777, 0o700)
