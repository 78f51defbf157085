# vecextd_image.py: the image of vecextd, run in the ways in which people run Qdrant's image and those of earlier versions.

import re
import subprocess
from contextlib import contextmanager

import tap
from containers import REPO, Container, docker, documented, file, folder, output_of, refuses, volume
from peers import Authority
from rest import KEY, call, check_filled, check_locked, fill
from tap import same
from waiting import wait_until

DEFAULT, ROOT = "vecextd", "vecextd:root"
STORAGE, SNAPSHOTS, CONFIG = "/qdrant/storage", "/qdrant/snapshots", "/qdrant/config"
OLD_STORAGE, OLD_CONFIG, OLD_IDS = "/var/lib/vecextd/storage", "/etc/vecextd/config.yaml", (101, 103)
WITH_KEY = f"service:\n  api_key: {KEY}\n"
PACKAGED = (REPO / "cluster/packaging/config.yaml").read_text()
PACKAGED_WITH_KEY = PACKAGED.replace("service:\n", WITH_KEY)


class Server(Container):
    @property
    def url(self):
        return f"http://{self.address}:6333"

    def wait_until_ready(self, times=1):
        wait_until(
            lambda: self.log.count(" is ready (") >= times or not self.inspect()["State"]["Running"], "the start"
        )
        self.wait_for("vecextd-health")

    def sql(self, statement):
        return self.run("psql", "-Atc", statement)


@contextmanager
def serving(*arguments, image=ROOT, **options):
    with Server(image, *arguments, **options) as container:
        container.wait_until_ready()
        yield container


def check_snapshot_in(container, place):
    name = call(container.url, "POST", "/collections/c/snapshots")["name"]
    assert (place / "c" / name).is_file()


def without_volumes():
    with serving() as container:
        fill(container.url)
        check_snapshot_in(container, container.mounted_at(OLD_STORAGE) / "snapshots")
        same(container.run("stat", "-c", "%u %g", "/proc/1"), "101 103")
        same(container.run("cat", "/proc/1/comm"), "vecextd")
        same(container.run("printenv", "AWS_EC2_METADATA_DISABLED"), "true")
        container.run("test", "-s", "/etc/ssl/certs/ca-certificates.crt")
        container.run("bash", "-c", ":>/dev/tcp/127.0.0.1/6334")
        assert "WARN" not in container.log


def bind_mounts():
    mounts = {STORAGE: folder(owner=(1000, 1000), mode=0o700), SNAPSHOTS: folder()}
    with serving(mounts) as container:
        fill(container.url)
        check_snapshot_in(container, mounts[SNAPSHOTS])
        same(list(container.mounted_at(OLD_STORAGE).iterdir()), [])
        container.kill()
    with serving(mounts, ["sh", "-c", "exec ./qdrant --disable-telemetry"]) as container:
        check_filled(container.url)


def any_user():
    mounts = {STORAGE: volume()}
    with serving(mounts, user="12345:0", restricted=True) as container:
        fill(container.url)
        check_snapshot_in(container, container.mounted_at(STORAGE) / "snapshots")
        same(container.sql("SELECT id FROM qdrant.c"), "1")
    refuses(Container(ROOT, mounts, user="777:777"), "chown -R 777")
    with serving(mounts) as container:
        check_filled(container.url)


def keys():
    storage = {STORAGE: folder()}
    qdrants_defaults = "storage:\n  storage_path: ./storage\n  snapshots_path: ./snapshots\n"
    for mounts, command, variables in (
        ({f"{CONFIG}/production.yaml": file(WITH_KEY, 0o600)}, None, {}),
        ({f"{CONFIG}/config.yaml": file(WITH_KEY + qdrants_defaults)}, ["./entrypoint.sh"], {}),
        ({CONFIG: folder({"local.yaml": WITH_KEY})}, None, {}),
        ({CONFIG: folder({"staging.yml": WITH_KEY})}, None, {"RUN_MODE": "staging"}),
        ({f"{CONFIG}/my own.yaml": file(WITH_KEY)}, ["./qdrant", "--config-path", "config/my own.yaml"], {}),
        ({}, None, {"QDRANT__SERVICE__API_KEY": KEY}),
    ):
        with serving(storage | mounts, command, **variables) as container:
            check_locked(container.url)


def tls_and_sql():
    tls = folder() / "tls"
    Authority(tls, "DNS:server")
    settings = f"{WITH_KEY}  enable_tls: true\n  http_port: 7443\ntls:\n  cert: ./tls/cert.pem\n  key: ./tls/key.pem\n"
    mounts = {"/qdrant/tls": tls, "/own.yaml": file(settings), "/password": file("it's mine\n", 0o600)}
    variables = {"VECEXT__POSTGRES__LISTEN_HOST": "0.0.0.0", "VECEXT__POSTGRES__PASSWORD_FILE": "/password"}
    with serving(mounts, ["--config-path=/own.yaml"], **variables) as container:
        check_locked("https://server:7443", "--cacert", tls / "cacert.pem", "--connect-to", f"::{container.address}:")
        psql = f"psql -XAtw 'host={container.address} user=postgres sslmode=require' -c 'SELECT 1' 2>&1 || true"
        same(container.run("env", "PGPASSWORD=it's mine", "sh", "-c", psql), "1")
        assert "password authentication failed" in container.run("env", "PGPASSWORD=wrong", "sh", "-c", psql)


def qdrants_chart():
    mounts = {path: folder(owner=(0, 3000), mode=0o2775) for path in (STORAGE, SNAPSHOTS, "/qdrant/init")} | {
        f"{CONFIG}/initialize.sh": file("#!/bin/sh\nexec ./entrypoint.sh --uri http://localhost:6335\n", 0o755),
        f"{CONFIG}/production.yaml": file("cluster: {enabled: true, consensus: {tick_period_ms: 100}}\n"),
        f"{CONFIG}/local.yaml": file(WITH_KEY),
    }
    pod = {"flags": ["--entrypoint=/bin/bash", "--group-add=3000"], "user": "1000:2000", "restricted": True}
    command = ["-c", "./config/initialize.sh"]
    for step in (fill, check_filled):
        with serving(mounts, command, **pod, QDRANT_INIT_FILE_PATH="/qdrant/init/.qdrant-initialized") as container:
            step(container.url)
            check_locked(container.url)
            same(call(container.url, "GET", "/cluster")["status"], "enabled")
        # As Kubernetes does for fsGroup.
        subprocess.run(["sh", "-c", 'chgrp -R 3000 "$0" && chmod -R g+rwX "$0"', mounts[STORAGE]], check=True)


def qdrants_files():
    """The suite snapshots tests the import itself."""
    storage = folder({"raft_state.json": '{"peer_address_by_id": {"1": "a", "2": "b"}}'})
    (storage / "collections/c").mkdir(parents=True)
    (storage / "collections/c/config.json").write_text("{}")
    files = {path: path.stat().st_ctime_ns for path in storage.rglob("*")}
    refuses(Container(ROOT, {STORAGE: storage}), "one of 2 peers")
    same({path: path.stat().st_ctime_ns for path in files}, files)


def peer_as_root():
    command = ["./qdrant", "--uri", "http://localhost:6335"]
    with serving({STORAGE: folder()}, command, QDRANT__CLUSTER__ENABLED="true") as container:
        fill(container.url)
        check_filled(container.url)


def old_paths():
    old = {OLD_STORAGE: folder(owner=OLD_IDS, mode=0o750)}
    with serving(
        old, ["--config-path", OLD_CONFIG], flags=["--entrypoint=/usr/bin/vecextd"], user="101:103"
    ) as container:
        fill(container.url)
    for config in ({OLD_CONFIG: file(PACKAGED_WITH_KEY)}, {"/var/lib/vecextd/config/local.yaml": file(WITH_KEY)}):
        with serving(old | config) as container:
            check_filled(container.url)
            check_locked(container.url)
            same(container.run("stat", "-c", "%u", "/proc/1"), "101")
    with Container(ROOT, old, ["--upgrade-postgres"]) as container:
        same(container.wait(), 0)
    both = old | {STORAGE: folder()}
    refuses(Container(ROOT, both), f"{OLD_STORAGE} holds data")
    with serving(both, QDRANT__STORAGE__STORAGE_PATH=OLD_STORAGE) as container:
        check_filled(container.url)
    with serving({STORAGE: old[OLD_STORAGE]}) as container:
        check_filled(container.url)


def refusals():
    production, storage = f"{CONFIG}/production.yaml", folder(mode=0o777)
    for mounts, options, text in (
        ({production: file(WITH_KEY, 0o600)}, {"user": "5:5"}, "production.yaml: Permission denied"),
        ({CONFIG: folder({"local.yaml": WITH_KEY}, mode=0o700)}, {"user": "5:5"}, f"{CONFIG}: Permission denied"),
        ({production: folder()}, {}, "is a folder"),
        ({production: file(f'service:\n  api_key: "{KEY}')}, {}, "production.yaml line 2"),
        ({production: file(WITH_KEY)}, {"QDRANT__SERVICE__API_KEY": ""}, "empty variable"),
        ({production: file(WITH_KEY)}, {"RUN_MODE": "dev"}, "not read"),
        ({f"{CONFIG}/production.toml": file(f'[service]\napi_key = "{KEY}"')}, {}, "not read"),
        ({"/var/lib/vecextd/config/local.yaml": file(WITH_KEY)}, {}, "not read"),
        ({OLD_CONFIG: file(PACKAGED)}, {}, f"a volume is mounted at {STORAGE}"),
        ({}, {"QDRANT__STORAGE__STORAGE_PATH": "/data"}, "storage.storage_path is /data"),
        ({SNAPSHOTS: folder()}, {"QDRANT__STORAGE__SNAPSHOTS_PATH": "/tmp"}, "storage.snapshots_path is /tmp"),
        ({STORAGE: folder()}, {"user": "5:5"}, "chown -R 5"),
        ({}, {"restricted": True}, "--user 101:103"),
        ({}, {"command": ["./qdrnat"]}, "./qdrnat: No such file"),
    ):
        assert KEY not in refuses(Container(ROOT, {STORAGE: storage} | mounts, **options), text)
        same(list(storage.iterdir()), [])
    refuses(Container(ROOT, {"/var/lib/vecextd": folder()}), "an anonymous volume hides")


def unprivileged():
    with serving({STORAGE: folder(owner=(1000, 1000))}, image="vecextd:unprivileged") as container:
        same(container.run("stat", "-c", "%u", "/proc/1"), "1000")


def default_user():
    # Kubernetes reads this for runAsNonRoot.
    same(docker("image", "inspect", "--format={{.Config.User}}", DEFAULT), "101:103")
    for mounts in ({OLD_STORAGE: folder(owner=OLD_IDS, mode=0o750)}, {STORAGE: volume()}):
        with serving(mounts, image=DEFAULT, restricted=True) as container:
            fill(container.url)


def quickstart():
    home = folder()
    mounts, url = {f"{STORAGE}:z": home / "storage", SNAPSHOTS: home / "snapshots"}, "http://127.0.0.1:6333"
    with serving(mounts, image=DEFAULT, flags=["-p", "6333:6333", "-p", "6334:6334"]) as container:
        fill(url)
        check_snapshot_in(container, home / "snapshots")
        same(container.run("stat", "-c", "%u", "/proc/1"), "101")
        same(container.sql("SELECT id FROM qdrant.c"), "1")
        refuses(Container(DEFAULT, mounts), "in use")
        container.kill()
        docker("start", container.id)
        container.wait_until_ready(times=2)
        check_filled(url)
    with serving(mounts) as container:
        check_filled(container.url)


def refused_claims():
    for storage, options in (
        (folder({"letter": "text"}), {}),
        (folder(), {"restricted": True}),
        (folder(), {"flags": ["--cap-drop=ALL"]}),
        (folder(), {"user": "5:103"}),
    ):
        refuses(Container(DEFAULT, {STORAGE: storage}, **options), "--user 0:0")
        same(storage.stat().st_uid, 0)
    other = folder()
    refuses(Container(DEFAULT, {"/data": other}, ["doas", "/usr/local/bin/vecextd-claim", "/data"]), "not permitted")
    same(other.stat().st_uid, 0)


def sql_clients():
    """The second storage is so deep that the socket moves to /tmp."""
    elsewhere = {"QDRANT__STORAGE__STORAGE_PATH": f"{STORAGE}/{'deep/' * 20}", "VECEXT__POSTGRES__LISTEN_PORT": "6543"}
    restore = re.search(
        r"PGUSER=postgres (.*)^END", documented("operations/backup.md", "spare"), re.DOTALL | re.MULTILINE
    )[1]
    for image, mounts, variables in ((DEFAULT, {}, {}), (ROOT, {STORAGE: folder()}, elsewhere)):
        with serving(mounts, image=image, **variables) as container:
            fill(container.url)
            typed = "SELECT 'found ' || length('é') || id AS answer FROM qdrant.c;\n\\q\n"
            terminal = f"docker exec -it {container.id} psql -P pager=off"
            assert "found 11" in output_of("script", "-qec", terminal, "/dev/null", input=typed)
            commands = documented("containers.md", "pg_dump").replace("NAME", container.id).splitlines()
            output_of("sh", "-ec", "\n".join(each for each in commands if " -it " not in each), cwd=folder())
            call(container.url, "DELETE", "/collections/c")
            docker("exec", "--workdir=/tmp", container.id, "sh", "-ec", f"export {restore}")
            docker("restart", container.id)
            container.wait_until_ready(times=2)
            check_filled(container.url)


def small_memory():
    with serving(image=DEFAULT, flags=["--memory=512m", "--init"]) as container:
        fill(container.url)
        same(container.sql("SHOW shared_buffers"), "128MB")
        same(container.sql("SET jit = on; SET jit_above_cost = 0; SELECT count(*) FROM qdrant.c").split()[-1], "1")


def unhealthy():
    refuses(Container(ROOT, command=["vecextd-health"]), "does not run")


if __name__ == "__main__":
    tap.case("without volumes, it serves as process 1 and as the user vecextd", without_volumes)
    tap.case("bind mounts at Qdrant's paths keep points and snapshots over a kill", bind_mounts)
    tap.case("any user runs it, with a read-only root and no capabilities", any_user)
    tap.case("an API key counts wherever Qdrant reads it", keys)
    tap.case("relative TLS paths work, the health check follows them, and SQL needs the password", tls_and_sql)
    tap.case("it runs with the command, the mounts and the user of Qdrant's chart", qdrants_chart)
    tap.case("Qdrant's files stay untouched, and stop the start if they cannot be imported", qdrants_files)
    tap.case("root runs a peer by ./qdrant --uri", peer_as_root)
    tap.case("the paths and the user id of 0.2.0 work", old_paths)
    tap.case("it stops before it would ignore a volume or a key", refusals)
    tap.case("the unprivileged image has Qdrant's user id", unprivileged)
    tap.case("the default image needs no capabilities, as that of 0.2.0", default_user)
    tap.case("it takes the new folder of Qdrant's quickstart, and keeps points there over a kill", quickstart)
    tap.case("it takes no other folder, and none without the right to", refused_claims)
    tap.case("psql, pg_dump and the manual's restore find the server, wherever its storage is", sql_clients)
    tap.case("PostgreSQL follows the container's memory limit, and does without JIT", small_memory)
    tap.case("the health check fails without a server", unhealthy)
    tap.finish()
