# processes.py: vecextd as process 1 of a container, and beside processes that end.

import os
import pwd
import shutil
import signal
import subprocess
from pathlib import Path

import tap
from peers import Cluster, open_transaction, process_tree, wait_until

CONTAINER = ["unshare", "--pid", "--ipc", "--fork", "--mount-proc", "--kill-child"]


def add_point(node):
    node.put("/collections/c", {"vectors": {"size": 1, "distance": "Dot"}})
    node.put("/collections/c/points?wait=true", {"points": [{"id": 1, "vector": [1]}]})


def finds_point(node):
    tap.same([point["id"] for point in node.post("/collections/c/points/query", {"query": [1]})["points"]], [1])
    return True


def lock_files_name_another_process(node):
    node.kill()
    data = node.storage / "postgres/data"
    owner = data.stat().st_uid
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, user=owner) as other:
        for file in (data / "postmaster.pid", data / "../socket/.s.PGSQL.5432.lock"):
            file.write_text(f"{other.pid}\n{data}\n")
            os.chown(file, owner, -1)
        finds_point(node.start())


def group_may_write(node):
    subprocess.run(["chmod", "-R", "g+rwX", node.stop().storage], check=True)
    finds_point(node.start())


def title_cannot_be_read(node):
    """The read fails as it does when the process ends after the open."""
    trace = node.directory / "trace"
    trace.touch()
    with open_transaction(node, "SELECT 1"):
        backend = node.psql("SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
        strace = f"strace -qf -p {node.process.pid} -P /proc/{backend}/cmdline -e inject=read:error=ESRCH -o {trace}"
        with subprocess.Popen(strace.split()) as tracer:
            try:
                wait_until(lambda: finds_point(node) and trace.read_text().count("INJECTED") > 1, "failed reads")
            finally:
                tracer.terminate()
    finds_point(node)


def start_in_container(peer):
    """As an ordinary user, so that PostgreSQL may signal all processes and threads there."""
    user = pwd.getpwnam("nobody")
    os.chown(peer.directory, user.pw_uid, user.pw_gid)
    peer.program = shutil.copy(peer.program, peer.directory)
    identity = [f"--reuid={user.pw_uid}", f"--regid={user.pw_gid}", "--clear-groups"]
    peer.launcher = [*CONTAINER, "setpriv", *identity, "--pdeathsig=KILL"]
    add_point(peer.start())


def first_process(peer):
    return process_tree(peer.process.pid)[1]


def container_is_killed(peer):
    start_in_container(peer)
    for _ in range(2 * int(os.environ.get("VECEXT_TEST_SCALE", "1"))):
        os.kill(first_process(peer), signal.SIGKILL)
        peer.wait_exit()
        finds_point(peer.start())


def orphans_are_reaped(peer):
    family = process_tree(first_process(peer))
    server = process_tree(next(pid for pid in family if Path(f"/proc/{pid}/comm").read_text() == "postgres\n"))
    assert len(server) > 1
    os.kill(server[0], signal.SIGKILL)
    wait_until(lambda: not any(Path(f"/proc/{pid}").exists() for pid in server), "the end of all zombies")
    wait_until(lambda: finds_point(peer), "the next server")
    os.kill(family[0], signal.SIGTERM)
    tap.same(peer.wait_exit(), 0)


def main(cluster):
    has_root = subprocess.run([*CONTAINER, "true"], check=False, capture_output=True).returncode == 0
    no_root = None if has_root else "needs root and namespaces"
    one_core = None if len(os.sched_getaffinity(0)) > 1 else "needs two cores"
    node, peer = cluster.single({"postgres.keep_to_cores": True}).start(), cluster.peer()
    add_point(node)
    for name, scene, subject, obstacle in (
        ("a process ends while its title is read", title_cannot_be_read, node, no_root or one_core),
        ("a start ignores lock files whose id another process has", lock_files_name_another_process, node, None),
        ("a start mends the mode of the data folder", group_may_write, node, None),
        ("a killed container starts again", container_is_killed, peer, no_root),
        ("process 1 reaps orphans", orphans_are_reaped, peer, no_root),
    ):
        if obstacle:
            tap.skip(name, obstacle)
        else:
            cluster.case(name, scene, subject)


with Cluster() as own:
    main(own)
tap.finish()
