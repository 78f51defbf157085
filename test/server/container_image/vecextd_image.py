# vecextd_image.py: the image of vecextd, run in the ways in which people run Qdrant's image and that of 0.2.0.

import json
import os
import subprocess
from contextlib import contextmanager

import images
import tap
from containers import OUTSIDE, Container, file, folder, refuses, volume
from peers import Authority
from tap import same

DOCKERFILE = "cluster/packaging/Dockerfile"
STORAGE, SNAPSHOTS, CONFIG = "/qdrant/storage", "/qdrant/snapshots", "/qdrant/config"
OLD_STORAGE, OLD_CONFIG, OLD_IDS = "/var/lib/vecextd/storage", "/etc/vecextd/config.yaml", (101, 103)
KEY = "a-secret"
WITH_KEY = f"service:\n  api_key: {KEY}\n"
PACKAGED = (images.REPO / "cluster/packaging/config.yaml").read_text()
PACKAGED_WITH_KEY = PACKAGED.replace("service:\n", WITH_KEY)
IMAGE = images.build(DOCKERFILE, RUN_AS="0:0")


@contextmanager
def serving(*arguments, image=IMAGE, **options):
    with Container(image, *arguments, **options) as container:
        container.wait_for(*image.command("HEALTHCHECK"))
        yield container


def curl(container, path, *flags, url=f"http://{OUTSIDE}:6333"):
    return container.run_beside("curl", "-sS", "--noproxy", "*", *flags, url + path)


def call(container, method, path, body=None):
    flags = ["--fail-with-body", "-X", method, "-H", f"api-key: {KEY}", *(["--json", json.dumps(body)] if body else [])]
    return json.loads(curl(container, path, *flags))["result"]


def fill(container):
    call(container, "PUT", "/collections/c", {"vectors": {"size": 2, "distance": "Dot"}})
    call(container, "PUT", "/collections/c/points?wait=true", {"points": [{"id": 1, "vector": [1, 2]}]})


def check_filled(container):
    same(call(container, "GET", "/collections/c/points/1")["vector"], [1, 2])


def check_snapshot_in(container, place):
    name = call(container, "POST", "/collections/c/snapshots")["name"]
    assert (place / "c" / name).is_file()


def check_locked(container, *flags, **options):
    same(curl(container, "/collections", "-o", os.devnull, "-w", "%{http_code}", *flags, **options), "401")


def without_volumes():
    with serving() as container:
        fill(container)
        check_snapshot_in(container, container.mounts[OLD_STORAGE] / "snapshots")
        same(container.run("stat", "-c", "%u %g", "/proc/1"), "101 103")
        same(container.run("cat", "/proc/1/comm"), "vecextd")
        same(container.run("pg_lsclusters", "--no-header"), "")
        container.run("test", "-s", "/etc/ssl/certs/ca-certificates.crt")
        container.run("bash", "-c", ":>/dev/tcp/127.0.0.1/6334")
        assert "WARN" not in container.log


def bind_mounts():
    mounts = {STORAGE: folder(owner=(1000, 1000), mode=0o700), SNAPSHOTS: folder()}
    with serving(mounts) as container:
        fill(container)
        check_snapshot_in(container, mounts[SNAPSHOTS])
        same(list(container.mounts[OLD_STORAGE].iterdir()), [])
        container.kill()
    with serving(mounts, ["sh", "-c", "exec ./qdrant --disable-telemetry"]) as container:
        check_filled(container)


def any_user():
    mounts = {STORAGE: volume(IMAGE, STORAGE)}
    with serving(mounts, user="12345:0", restricted=True) as container:
        fill(container)
        check_snapshot_in(container, mounts[STORAGE] / "snapshots")
    refuses(Container(IMAGE, mounts, user="777:777"), "chown -R 777")
    with serving(mounts) as container:
        check_filled(container)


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
            check_locked(container)


def tls_and_sql():
    tls = folder() / "tls"
    Authority(tls, f"IP:{OUTSIDE}")
    settings = f"{WITH_KEY}  enable_tls: true\n  http_port: 7443\ntls:\n  cert: ./tls/cert.pem\n  key: ./tls/key.pem\n"
    mounts = {"/qdrant/tls": tls, "/own.yaml": file(settings), "/password": file("it's mine\n", 0o600)}
    variables = {"VECEXT__POSTGRES__LISTEN_HOST": "0.0.0.0", "VECEXT__POSTGRES__PASSWORD_FILE": "/password"}
    with serving(mounts, ["--config-path=/own.yaml"], **variables) as container:
        check_locked(container, "--cacert", tls / "cacert.pem", url=f"https://{OUTSIDE}:7443")
        psql = f"psql -XAtw 'host={OUTSIDE} user=postgres sslmode=require' -c 'SELECT 1' 2>&1 || true"
        same(container.run("env", "PGPASSWORD=it's mine", "sh", "-c", psql), "1")
        assert "password authentication failed" in container.run("env", "PGPASSWORD=wrong", "sh", "-c", psql)


def qdrants_chart():
    mounts = {path: folder(owner=(0, 3000), mode=0o2775) for path in (STORAGE, SNAPSHOTS, "/qdrant/init")} | {
        f"{CONFIG}/initialize.sh": file("#!/bin/sh\nexec ./entrypoint.sh --uri http://localhost:6335\n", 0o755),
        f"{CONFIG}/production.yaml": file("cluster: {enabled: true, consensus: {tick_period_ms: 100}}\n"),
        f"{CONFIG}/local.yaml": file(WITH_KEY),
    }
    pod = {"entrypoint": ["/bin/bash", "-c", "./config/initialize.sh"], "user": "1000:2000:3000", "restricted": True}
    for step in (fill, check_filled):
        with serving(mounts, **pod, QDRANT_INIT_FILE_PATH="/qdrant/init/.qdrant-initialized") as container:
            step(container)
            check_locked(container)
            same(call(container, "GET", "/cluster")["status"], "enabled")
        # As Kubernetes does for fsGroup.
        subprocess.run(["sh", "-c", 'chgrp -R 3000 "$0" && chmod -R g+rwX "$0"', mounts[STORAGE]], check=True)


def qdrants_files():
    """The suite snapshots tests the import itself."""
    storage = folder({"raft_state.json": '{"peer_address_by_id": {"1": "a", "2": "b"}}'})
    (storage / "collections/c").mkdir(parents=True)
    (storage / "collections/c/config.json").write_text("{}")
    files = {path: path.stat().st_ctime_ns for path in storage.rglob("*")}
    refuses(Container(IMAGE, {STORAGE: storage}), "one of 2 peers")
    same({path: path.stat().st_ctime_ns for path in files}, files)


def peer_as_root():
    command = ["./qdrant", "--uri", "http://localhost:6335"]
    with serving({STORAGE: folder()}, command, QDRANT__CLUSTER__ENABLED="true") as container:
        fill(container)
        check_filled(container)


def old_paths():
    old = {OLD_STORAGE: folder(owner=OLD_IDS, mode=0o750)}
    with serving(old, entrypoint=["/usr/bin/vecextd", "--config-path", OLD_CONFIG], user="101:103") as container:
        fill(container)
    for config in ({OLD_CONFIG: file(PACKAGED_WITH_KEY)}, {"/var/lib/vecextd/config/local.yaml": file(WITH_KEY)}):
        with serving(old | config) as container:
            check_filled(container)
            check_locked(container)
            same(container.run("stat", "-c", "%u", "/proc/1"), "101")
    with Container(IMAGE, old, ["--upgrade-postgres"]) as container:
        same(container.wait(), 0)
    both = old | {STORAGE: folder()}
    refuses(Container(IMAGE, both), f"{OLD_STORAGE} holds data")
    with serving(both, QDRANT__STORAGE__STORAGE_PATH=OLD_STORAGE) as container:
        check_filled(container)
    with serving({STORAGE: old[OLD_STORAGE]}) as container:
        check_filled(container)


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
        refuses(container := Container(IMAGE, {STORAGE: storage} | mounts, **options), text)
        assert KEY not in container.log
        same(list(storage.iterdir()), [])
    refuses(Container(IMAGE, {"/var/lib/vecextd": folder()}), "an anonymous volume hides")


def unprivileged():
    image = images.build(DOCKERFILE, RUN_AS="1000:1000")
    with serving({STORAGE: folder(owner=(1000, 1000))}, image=image) as container:
        same(container.run("stat", "-c", "%u", "/proc/1"), "1000")


def default_user():
    image = images.build(DOCKERFILE)
    for mounts in ({OLD_STORAGE: folder(owner=OLD_IDS, mode=0o750)}, {STORAGE: volume(image, STORAGE)}):
        with serving(mounts, image=image, restricted=True) as container:
            fill(container)
    refuses(Container(image, {STORAGE: folder()}), "--user 0:0")


def unhealthy():
    refuses(Container(IMAGE, command=IMAGE.command("HEALTHCHECK")), "does not run")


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
    tap.case("the health check fails without a server", unhealthy)
    tap.finish()
