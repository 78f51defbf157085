# etcd_versions.py: unsafe changes of etcd are refused, and a peer whose etcd cannot start is not ready.
#
# A script stands for other versions. consensus_version_test.cpp has the rules for each step.

import os
import re
import shutil
import signal
import subprocess

import pytest
from peers import wait_for_agreement, wait_until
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


def wait_for_series(peers, minor):
    for peer in peers:
        database = peer.storage / "consensus/data/member/snap/db"
        wait_until(lambda file=database: f"clusterVersion3.{minor}.0".encode() in file.read_bytes(), "etcd's commit")


def failure(peer):
    return peer.get("/cluster")["consensus_thread_status"].get("err", "")


def test_an_unsafe_version_is_refused_before_it_touches_the_data(peers, c):
    wait_for_series(peers, MINOR)
    record = c.stop().storage / "consensus/etcd-version"
    assert record.read_text().startswith(f"3.{MINOR}.")
    record.unlink()  # version 0.2.0 wrote none
    is_refused(install(c, version=f"3.{MINOR + 2}.0"), f"run 3.{MINOR + 1} on all peers first")
    is_refused(install(c, version="3.3.27"), "needs etcd 3.4 or later", "--reinit")


def test_a_peer_is_not_ready_until_its_etcd_can_start(peers, a, b, c):
    install(c, "false").launch().wait_ready("/livez")
    wait_until(lambda: "exit status 1" in failure(c), "the reason")
    same([peer.request("GET", "/readyz").status for peer in peers], [200, 200, 503])
    wait_for_agreement([a, b, install(c).wait_ready()])


def test_a_program_that_is_replaced_under_a_running_peer_is_checked_too(a, b, c):
    os.kill(install(c, version=f"3.{MINOR + 2}.0").etcd_pid(), signal.SIGKILL)
    wait_until(lambda: "cannot skip a version" in failure(c), "the reason")
    same(c.request("GET", "/readyz").status, 503)
    wait_for_agreement([a, b, install(c).wait_ready()])


@pytest.mark.only_if(os.environ.get("NEXT_ETCD"))
def test_a_cluster_goes_to_the_next_series_and_back_by_reinit(peers, a, b, c):
    newer = os.path.abspath(os.environ["NEXT_ETCD"])
    a.put("/collections/kept?timeout=60", {})
    a.put("/collections/kept/points?wait=true", {"points": [{"id": n, "vector": {}} for n in range(30)]})
    for peer, program in ((c, newer), (c, ETCD), (a, newer), (b, newer), (c, newer)):
        install(peer.stop(), program).start()
        wait_for_agreement(peers)
    wait_for_series(peers, MINOR + 1)
    is_refused(install(c.stop()), f"run 3.{MINOR + 1} again")
    b.stop()
    a.stop()
    wait_for_agreement([install(peer).start("--reinit") for peer in peers])
    wait_until(lambda: c.post("/collections/kept/points/count", {})["count"] == 30, "the points")
