# etcd_versions.py: unsafe changes of etcd are refused, and a peer whose etcd cannot start is not ready.
#
# A script stands for other versions. consensus_version_test.cpp has the rules for each step.

import os
import re
import shutil
import signal
import subprocess

import tap
from peers import Cluster, wait_for_agreement, wait_until
from tap import same

ETCD = shutil.which("etcd")
MINOR = int(re.search(r"Version: 3\.(\d+)", subprocess.getoutput(f"ETCD_UNSUPPORTED_ARCH=arm64 {ETCD} --version"))[1])


def install(peer, program=ETCD, version=None):
    """Replaces the peer's etcd, as a package manager does."""
    claim = f'[ "$1" != --version ] || exec echo "etcd Version: {version}"\n' if version else ""
    fresh = peer.directory / "etcd.new"
    fresh.write_text(f'#!/bin/sh\n{claim}exec {program} "$@"\n')
    fresh.chmod(0o755)
    peer.settings["cluster.etcd_bin"] = fresh.rename(peer.directory / "etcd")
    return peer


def files(peer):
    return {path: path.stat().st_mtime_ns for path in (peer.storage / "consensus/data").rglob("*")}


def is_refused(peer, text, *flags):
    logged, before = len(peer.log()), files(peer)
    same(peer.launch(*flags).wait_exit(), 1)
    assert text in peer.log()[logged:]
    same(files(peer), before)


def wait_for_series(minor):
    for peer in peers:
        database = peer.storage / "consensus/data/member/snap/db"
        wait_until(lambda file=database: f"clusterVersion3.{minor}.0".encode() in file.read_bytes(), "etcd's commit")


def failure(peer):
    return peer.get("/cluster")["consensus_thread_status"].get("err", "")


def unsafe_steps():
    wait_for_series(MINOR)
    record = c.stop().storage / "consensus/etcd-version"
    assert record.read_text().startswith(f"3.{MINOR}.")
    record.unlink()  # version 0.2.0 wrote none
    is_refused(install(c, version=f"3.{MINOR + 2}.0"), f"run 3.{MINOR + 1} on all peers first")
    is_refused(install(c, version="3.3.27"), "needs etcd 3.4 or later", "--reinit")


def etcd_that_cannot_start():
    install(c, "false").launch().wait_ready("/livez")
    wait_until(lambda: "exit status 1" in failure(c), "the reason")
    same([peer.request("GET", "/readyz").status for peer in peers], [200, 200, 503])
    wait_for_agreement([a, b, install(c).wait_ready()])


def replaced_while_running():
    os.kill(install(c, version=f"3.{MINOR + 2}.0").etcd_pid(), signal.SIGKILL)
    wait_until(lambda: "cannot skip a version" in failure(c), "the reason")
    same(c.request("GET", "/readyz").status, 503)
    wait_for_agreement([a, b, install(c).wait_ready()])


def there_and_back(newer):
    a.put("/collections/kept?timeout=60", {})
    a.put("/collections/kept/points?wait=true", {"points": [{"id": n, "vector": {}} for n in range(30)]})
    for peer, program in ((c, newer), (c, ETCD), (a, newer), (b, newer), (c, newer)):
        install(peer.stop(), program).start()
        wait_for_agreement(peers)
    wait_for_series(MINOR + 1)
    is_refused(install(c.stop()), f"run 3.{MINOR + 1} again")
    b.stop()
    a.stop()
    wait_for_agreement([install(peer).start("--reinit") for peer in peers])
    wait_until(lambda: c.post("/collections/kept/points/count", {})["count"] == 30, "the points")


with Cluster() as cluster:
    a, b, c = peers = cluster.start(3)
    cluster.case("an unsafe version is refused before it touches the data", unsafe_steps)
    cluster.case("a peer is not ready until its etcd can start", etcd_that_cannot_start)
    cluster.case("a program that is replaced under a running peer is checked too", replaced_while_running)
    name = "a cluster goes to the next series, and back by --reinit"
    if os.environ.get("NEXT_ETCD"):
        cluster.case(name, there_and_back, os.path.abspath(os.environ["NEXT_ETCD"]))
tap.finish()
