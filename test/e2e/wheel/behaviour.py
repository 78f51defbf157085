"""The installed wheel in notebooks and CI: users, processes, signals, paths and ports.

wheel.test.sh installs it into the environment WHEEL_HOME, whose Python runs each user of a server.
"""

import contextlib
import json
import os
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time
import urllib.error
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import psycopg
import pytest
from first_answer import call, first_answer, nearest, upsert
from qdrant_client import QdrantClient
from tap import same
from waiting import wait_until

HOME = Path(os.environ["WHEEL_HOME"])
(PACKAGES,) = HOME.glob("lib/python3*/site-packages")
sys.path.append(str(PACKAGES))

import vecext

REPO = Path(__file__).resolve().parents[3]
NAMELESS = 1000680000
# Runs one line of Python after the other, as a notebook does, and prints each value as JSON.
NOTEBOOK = """
import json, os, sys, time, vecext
while True:
    try:
        if not (line := sys.stdin.readline()):
            break
        _ = None
        exec(json.loads(line))
    except (Exception, KeyboardInterrupt) as error:
        _ = f"{type(error).__name__}: {error}"
    print(json.dumps(_), flush=True)
"""
needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="other users need root")


def as_user(uid):
    return ["setpriv", f"--reuid={uid}", f"--regid={uid}", "--clear-groups"]


class Notebook(subprocess.Popen):
    def __init__(self, *prefix, **variables):
        super().__init__(
            [*prefix, HOME / "bin/python", "-c", NOTEBOOK],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            cwd="/",
            env={**os.environ, "PYTHONPATH": "", **variables},
            start_new_session=True,
        )

    def send(self, code):
        print(json.dumps(code), file=self.stdin, flush=True)
        return self

    def value(self):
        return json.loads(self.stdout.readline())

    def run(self, code):
        return self.send(code).value()

    def start(self, folder):
        return self.run(f"db = vecext.start({folder and str(folder)!r}); _ = db.url")


def processes_in(folder):
    """The name of each process that works there or below, by its id."""
    found = {}
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if os.readlink(process / "cwd").startswith(str(folder)):
                found[int(process.name)] = (process / "comm").read_text().strip()
    return found


def idle_megabytes(folder):
    """The proportional set size. It is a median, because PostgreSQL's workers come and go."""
    readings = []
    for _ in range(9):
        time.sleep(0.3)
        kibibytes = 0
        for process in processes_in(folder):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                kibibytes += int(Path(f"/proc/{process}/smaps_rollup").read_text().split("Pss:")[1].split()[0])
        readings.append(kibibytes * 1024 / 1e6)
    return statistics.median(readings)


def await_end(folder):
    wait_until(lambda: not processes_in(folder), "the end of all processes")


def server_of(folder):
    return json.loads((folder / "addresses.json").read_text())["pid"]


def command(*words, prefix=(), **options):
    """The output of a command of the wheel, or of a program with an absolute path."""
    done = subprocess.run([*prefix, HOME / "bin" / words[0], *words[1:]], capture_output=True, check=False, **options)
    return (done.stdout + done.stderr).decode().strip()


def one_value(db, statement):
    with psycopg.connect(db.dsn) as sql:
        return sql.execute(statement).fetchone()[0]


def refusal(kind, *arguments, **options):
    with pytest.raises(kind) as raised:
        vecext.start(*arguments, **options)
    return str(raised.value)


@pytest.fixture
def folder():
    """Others may enter it. No case may leave a process there."""
    with tempfile.TemporaryDirectory(dir=HOME.parent) as name:
        os.chmod(name, 0o755)
        yield Path(name)
        left = processes_in(name)
        for process in left:
            os.kill(process, signal.SIGKILL)
        same(left, {}, "processes that are left")


@pytest.fixture(scope="module")
def template():
    with tempfile.TemporaryDirectory(dir=HOME.parent) as name:
        Path(name, ".reserve.off").touch()
        with vecext.start(name) as db:
            same(first_answer(db.url), 2)
        yield name


@pytest.fixture
def storage(template, folder):
    """It has the collection c with the points 1 and 2. Copying is faster than initdb."""
    subprocess.run(["cp", "-a", template, folder / "data"], check=True)
    (folder / "data").chmod(0o755)
    return folder / "data"


def test_real_clients_use_a_temporary_server_that_leaves_nothing(monkeypatch):
    foreign = {"QDRANT__SERVICE__READ_ONLY_API_KEY": "k", "PGSSLMODE": "?", "PGDATA": "/none", "LC_ALL": "xx_YY.UTF-8"}
    with monkeypatch.context() as patch:
        for name, value in foreign.items():
            patch.setenv(name, value)
        db = vecext.start()
    with db:
        assert db.url.startswith("http://127.0.0.1:"), db.url
        assert db.dsn.startswith("postgresql:///"), "JavaScript's URL refuses a user without a host"
        megabytes = idle_megabytes(db.path)
        print(f"# {megabytes:.0f} MB when idle")
        # A machine with more than 24 GB gets more buffers, and PostgreSQL's tables for them take a fiftieth.
        buffers = one_value(db, "SELECT pg_size_bytes(current_setting('shared_buffers'))") / 1e6
        assert megabytes <= 110 + max(buffers - 800, 0) / 50, megabytes
        same(first_answer(db.url), 2)
        client = QdrantClient(url=db.url, grpc_port=db.grpc_port, prefer_grpc=True)
        same(client.query_points("c", query=[1, 0], limit=1).points[0].id, 1)
        client.close()
        same(one_value(db, "SELECT id FROM qdrant.c ORDER BY vector <-> '[1,3]' LIMIT 1"), "2")
        same(one_value(db, "INSERT INTO qdrant.c (id, vector) VALUES (3, '[1,3]') RETURNING id"), "3")
        same(one_value(db, "SELECT count(*) FROM pg_available_extensions WHERE name IN ('vector', 'pg_trgm')"), 2)
        same(one_value(db, "SHOW fsync"), "off")
        assert not (db.path / ".reserve").exists()
    same((processes_in(db.path), db.path.exists()), ({}, False))
    db.stop()


def test_two_processes_share_a_server_that_ends_with_the_last(storage):
    with Notebook() as first, Notebook() as second:
        for each in (first, second):
            each.send(f"db = vecext.start({str(storage)!r}); _ = db.url")
        same(url := first.value(), second.value())
        first.run("db.stop()")
        same(nearest(url), 2)
    same(processes_in(storage), {}, "after an exit without stop()")


def test_starts_and_stops_may_race(storage):
    def use(number):
        for turn in range(3):
            with vecext.start(storage) as db:
                upsert(db.url, 10 + 3 * number + turn)

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(use, range(4)))
    with vecext.start(storage) as db:
        same(one_value(db, "SELECT count(*) FROM qdrant.c"), 14)


def test_starts_on_one_folder_share_their_descriptors(storage):
    with vecext.start(storage) as first:
        before = len(os.listdir("/proc/self/fd"))
        others = [vecext.start(storage) for _ in range(50)]
        assert len(os.listdir("/proc/self/fd")) <= before
        for other in (*others, *others):
            other.stop()
        same(nearest(first.url), 2)
    same(processes_in(storage), {})


def test_a_copy_opens_without_its_empty_folders_its_owner_and_its_reserve(storage):
    (storage / ".reserve.off").unlink()
    copy = storage.with_name("copy")
    for file in filter(Path.is_file, storage.rglob("*")):  # as Git makes it
        (copy / file.relative_to(storage)).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(file, copy / file.relative_to(storage))
    assert not (copy / "postgres/data/pg_notify").exists()
    with vecext.start(copy) as db:
        same(nearest(db.url), 2)
        same(command("vecext", "psql", copy, "-Xc", "CHECKPOINT"), "CHECKPOINT")
        wait_until((copy / ".reserve").exists, "the reserve")
    same((copy / ".reserve").exists(), shutil.disk_usage(copy).free < 1 << 30, "a reserve after the stop")


def test_the_command_tells_its_version_and_passes_that_flag_on(storage):
    (metadata,) = PACKAGES.glob("vecext-*.dist-info")
    same(command("vecext", "--version"), metadata.stem.replace("-", " "))
    assert command("vecext", "psql", storage, "--version").startswith("psql (PostgreSQL)")


def test_a_fork_neither_stops_the_server_nor_delays_a_stop(storage):
    with Notebook() as notebook:
        url = notebook.start(storage)
        notebook.run("if not os.fork(): db.stop(); sys.exit()\nos.wait()")
        notebook.run("if not os.fork(): sys.exit()\nos.wait()")
        same(nearest(url), 2)
        worker = notebook.run("if not (_ := os.fork()): time.sleep(600); os._exit(0)")
        notebook.run("db.stop()")
        left = processes_in(storage)
        os.kill(worker, signal.SIGKILL)
        same(left, {})

        url = notebook.start(storage)
        daemon = notebook.run("if not (_ := os.fork()): time.sleep(600); os._exit(0)")
    try:
        same(nearest(url), 2, "while a fork outlives its parent")
    finally:
        os.kill(daemon, signal.SIGKILL)
    await_end(storage)


def test_ctrl_c_spares_a_server_and_cancels_a_start(storage):
    with Notebook() as notebook:
        url = notebook.start(storage)
        notebook.run("print(0, flush=True); time.sleep(600)")
        os.killpg(notebook.pid, signal.SIGINT)
        same(notebook.value(), "KeyboardInterrupt: ")
        same(nearest(url), 2)

        new = storage.with_name("new")
        notebook.send(f"vecext.start({str(new)!r})")
        wait_until(lambda: "initdb" in processes_in(new).values(), "initdb")
        os.killpg(notebook.pid, signal.SIGINT)
        same(notebook.value(), "KeyboardInterrupt: ")
        same(processes_in(new), {})
        same(first_answer(notebook.start(new)), 2)


@pytest.mark.parametrize(
    "victim", ["the user", "vecextd", *(pytest.param(each, marks=pytest.mark.long) for each in ("the keeper", "all"))]
)
def test_kill_9_loses_no_acknowledged_write(storage, victim):
    acknowledged = [1, 2]

    def write():
        with contextlib.suppress(OSError, ValueError):
            while True:
                upsert(url, len(acknowledged) + 1)
                acknowledged.append(len(acknowledged) + 1)

    with Notebook() as notebook:
        url = notebook.start(storage)
        writer = threading.Thread(target=write)
        writer.start()
        wait_until(lambda: len(acknowledged) > 20, "writes")
        running = processes_in(storage)
        keeper = [process for process, name in running.items() if name.startswith("python")]
        victims = {"the user": [notebook.pid], "the keeper": keeper, "vecextd": [server_of(storage)], "all": running}
        for process in victims[victim]:
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, signal.SIGKILL)
        writer.join()
        await_end(storage)
    with vecext.start(storage) as db:
        stored = one_value(db, "SELECT array_agg(id::text::int) FROM qdrant.c")
        same(set(acknowledged) - set(stored), set(), "lost points")
        same(one_value(db, "SHOW fsync"), "on")


@pytest.mark.long
def test_a_temporary_folder_goes_after_kill_9(folder):
    with Notebook(TMPDIR=str(folder)) as notebook:
        notebook.start(None)
        assert list(folder.glob("vecext-*/postgres"))
        notebook.kill()
    await_end(folder)
    same(list(folder.iterdir()), [])


@pytest.mark.parametrize(
    "name",
    [
        pytest.param("a,b 'c' \"d\" $e \\f é%20&g=h#", id="signs"),
        pytest.param("a b+ü%2F&c", id="a short one", marks=pytest.mark.long),
        pytest.param("x" * 200, id="a long one", marks=pytest.mark.long),
    ],
)
def test_an_odd_path_works(folder, name):
    with vecext.start(folder / name / "data") as db:
        same(first_answer(db.url), 2)
        same(command("vecext", "psql", db.path, "-XAtc", "SELECT count(*) FROM qdrant.c"), "2")
        same(one_value(db, "SELECT count(*) FROM qdrant.c"), 2)


@pytest.mark.long
@pytest.mark.parametrize("fate", ["deleted", "renamed"])
def test_the_server_of_a_former_folder_makes_way(storage, fate):
    with Notebook() as notebook:
        notebook.start(storage)
        former = server_of(storage)
        shutil.rmtree(storage) if fate == "deleted" else storage.rename(storage.with_name("old"))
        with vecext.start(storage) as db:
            assert not Path(f"/proc/{former}").exists()
            notebook.run("db.stop()")
            same(first_answer(db.url), 2)
            same(command("vecext", "psql", storage, "-XAtc", "SELECT count(*) FROM qdrant.c"), "2")


@needs_root
@pytest.mark.long
def test_a_storage_opens_without_tzdata(storage):
    hidden = ("unshare", "--mount", "sh", "-ec", 'mount -t tmpfs none /usr/share/zoneinfo; exec "$@"', "sh")
    same(command("vecext", "psql", storage, "-XAtc", "SHOW timezone", prefix=hidden), "GMT")


def test_a_taken_port_is_named(storage):
    with socket.create_server(("127.0.0.1", 0)) as other:
        port = other.getsockname()[1]
        text = refusal(vecext.StartError, storage, port=port)
        assert f"127.0.0.1:{port}" in text and "in use" in text, text
        same(processes_in(storage), {})
    with vecext.start(storage, port=port) as db:
        same(db.url, f"http://127.0.0.1:{port}")


def test_a_key_guards_the_api_and_a_join_needs_the_same_options(storage):
    key, settings = "#null: 'a' $b", {"postgres.settings.work_mem": "7MB"}
    with vecext.start(storage, api_key=key, settings=settings) as db:
        with pytest.raises(urllib.error.HTTPError, match="401"):
            nearest(db.url)
        same(call(db.url, "GET", "/collections", key=db.api_key), {"collections": [{"name": "c"}]})
        same(command("vecext", "psql", storage, "-XAtc", "SHOW work_mem"), "7MB")
        assert not any(key.encode() in Path(f"/proc/{each}/cmdline").read_bytes() for each in processes_in(storage))
        assert key not in (storage / "vecextd.log").read_text() + repr(db)
        for name, options in [
            ("api_key", {}),
            ("api_key", {"api_key": "another"}),
            ("port", {"api_key": key, "port": 1}),
            ("settings", {"api_key": key, "settings": {"log_level": "WARN"}}),
        ]:
            assert f"another value for {name}" in refusal(vecext.StartError, storage, **options)
        with vecext.start(storage, api_key=key) as joined:
            same(joined.url, db.url)


def test_bad_arguments_are_named(folder):
    (folder / "file").touch()
    for kind, part, path, options in [
        (ValueError, "65536", folder, {"port": 65536}),
        (TypeError, "'80'", folder, {"port": "80"}),
        (ValueError, "not empty", folder, {"api_key": ""}),
        (ValueError, "printable", folder, {"api_key": "a\nb"}),
        (ValueError, "'a=b'", folder, {"settings": {"a=b": 1}}),
        (ValueError, "pass api_key", folder, {"settings": {"service.api_key": "k"}}),
        (TypeError, "None", folder, {"settings": {"log_level": None}}),
        (ValueError, "empty", "", {}),
        (ValueError, "UTF-8", folder / os.fsdecode(b"\xff"), {}),
        (ValueError, "line break", folder / "a\nb", {}),
        (vecext.StartError, str(folder / "file"), folder / "file", {}),
    ]:
        assert part in (text := refusal(kind, path, **options)), text
    same(list(folder.iterdir()), [folder / "file"])
    assert "many" in refusal(vecext.StartError, settings={"service.max_workers": "many"})


@needs_root
def test_root_works_below_a_closed_folder_and_changes_no_mode(folder):
    """As in /root, both the package and the storage are closed to PostgreSQL's user."""
    folder.chmod(0o700)
    subprocess.run(["cp", "-al", PACKAGES / "vecext", folder], check=True)
    with Notebook(PYTHONPATH=str(folder)) as notebook:
        notebook.run("os.umask(0o077)")
        same(first_answer(notebook.start(folder / "data")), 2)
        copy = Path(os.readlink(f"/proc/{server_of(folder / 'data')}/exe")).parents[1]
        try:
            same(copy.name, "vecext-0-" + (folder / "vecext/_bundle/BUILD_ID").read_text())
            # This goes from PostgreSQL back to vecextd.
            create = """CALL qdrant_admin.create_collection('d', '{"vectors": {"size": 2, "distance": "Dot"}}')"""
            same(command("vecext", "psql", folder / "data", "-Xc", create), "CALL")
            notebook.run("db.stop()")
            next(copy.glob("lib/postgresql/*/lib/vecext.so")).unlink()
            same(nearest(notebook.start(folder / "data")), 2, "after a cleaner has removed a file of the copy")
            notebook.run("db.stop()")
        finally:
            shutil.rmtree(copy)
    same([each.stat().st_mode & 0o777 for each in (folder, folder / "data")], [0o700, 0o700])


@needs_root
def test_a_user_without_a_name_works_and_no_other_can_open_the_socket(folder, storage):
    own = folder / "own"
    own.mkdir()
    os.chown(own, NAMELESS, NAMELESS)
    (psql,) = PACKAGES.glob("vecext/_bundle/lib/postgresql/*/bin/psql")

    def answer(uid, dsn):
        return command(psql, "-XAtc", "SELECT 'admitted'", dsn, prefix=as_user(uid), cwd="/")

    with Notebook(*as_user(NAMELESS)) as notebook, vecext.start(storage) as of_root:
        notebook.run("os.umask(0)")
        same(first_answer(notebook.start(own)), 2)
        dsn = notebook.run("_ = db.dsn")
        same(answer(NAMELESS, dsn), "admitted")
        for uid, closed in [(NAMELESS + 1, dsn), (NAMELESS, of_root.dsn)]:
            assert "Permission denied" in (text := answer(uid, closed)), text
        same(one_value(of_root, "SHOW listen_addresses"), "")
        assert f"StartError: User id {NAMELESS} cannot use {storage}" in notebook.start(storage)


@pytest.mark.parametrize("program", ["the wheel's", "the build's"])
def test_a_plain_vecextd_opens_the_storage_and_hands_it_back(storage, program):
    """The build's vecextd and PostgreSQL are those that go into the packages."""
    variables = {"SERVICE__HOST": "127.0.0.1", "SERVICE__HTTP_PORT": "0", "SERVICE__GRPC_PORT": "0"}
    variables["STORAGE__STORAGE_PATH"] = str(storage)
    path, programs = HOME / "bin/vecextd", PACKAGES
    if program == "the build's":
        path = os.environ.get("VECEXTD") or REPO / "build/cluster/vecextd"
        programs = variables["POSTGRES__BIN_DIR"] = os.environ["STAGE_BIN"]
    environment = {**os.environ, **{f"VECEXT__{name}": value for name, value in variables.items()}}
    with subprocess.Popen([path], env=environment, cwd=storage.parent, stdout=subprocess.DEVNULL) as server:
        try:
            wait_until((storage / "addresses.json").exists)
            addresses = json.loads((storage / "addresses.json").read_text())
            same(addresses["pid"], server.pid)
            postmaster = (storage / "postgres/data/postmaster.pid").read_text().split()[0]
            assert Path(os.readlink(f"/proc/{postmaster}/exe")).is_relative_to(programs)
            same(nearest(addresses["url"]), 2)
            upsert(addresses["url"], 3)
            assert f"in use by process {server.pid}" in refusal(vecext.StartError, storage)
            same(command("vecext", "psql", storage, "-XAtc", "SELECT count(*) FROM qdrant.c"), "3")
        finally:
            server.terminate()
    same((server.returncode, (storage / "addresses.json").exists()), (0, False))
    same(command("vecext", "psql", storage, "-XAtc", "SELECT count(*) FROM qdrant.c"), "3")


@pytest.mark.long
def test_a_dump_moves_a_table_to_another_folder(folder, storage):
    command("vecext", "psql", storage, "-Xc", "CREATE TABLE t AS SELECT '[1,2]'::vector(2) v")
    same(command("vecext", "pg_dump", storage, "-Fc", "-t", "t", "-f", folder / "dump"), "")
    same(command("vecext", "pg_restore", folder / "new", "-d", "postgres", input=(folder / "dump").read_bytes()), "")
    same(command("vecext", "psql", folder / "new", "-XAtc", "TABLE t"), "[1,2]")
    assert "there is no database in" in command("vecext", "pg_dump", folder / "typo")


@pytest.mark.long
def test_a_whole_dump_replaces_the_database_and_is_never_mixed_in(folder, storage):
    dump, other = folder / "dump", folder / "other"
    same(command("vecext", "pg_dump", storage, "-Fc", "-f", dump), "")
    with vecext.start(other) as db:
        call(db.url, "PUT", "/collections/d", {"vectors": {"size": 2, "distance": "Dot"}})
        assert "Stop it before a restore" in command("vecext", "restore", other, dump)
    for source in ([dump], []):
        assert "would mix" in command("vecext", "pg_restore", other, "-d", "postgres", *source, input=dump.read_bytes())
    (folder / "cut").write_bytes(dump.read_bytes()[:-40])
    assert "nothing was restored" in command("vecext", "restore", other, folder / "cut")
    assert (text := command("vecext", "restore", other, dump)).startswith("Restored."), text
    with vecext.start(other) as db:
        same(call(db.url, "GET", "/collections"), {"collections": [{"name": "c"}]})
        same(nearest(db.url), 2)
        call(db.url, "PUT", "/collections/e", {"vectors": {"size": 2, "distance": "Dot"}})


def test_pytest_finds_the_fixtures(folder):
    (folder / "pytest.ini").touch()
    (folder / "test_it.py").write_text(
        "from first_answer import first_answer\n"
        "def test_both(vecext_db, vecext_session_db):\n"
        "    assert first_answer(vecext_db.url) == first_answer(vecext_session_db.url) == 2\n"
    )
    variables = {"PYTHONPATH": f"{PACKAGES}:{Path(__file__).parent}", "TMPDIR": str(folder)}
    environment = {**os.environ, **variables, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": ""}
    assert "1 passed" in (text := command(sys.executable, "-m", "pytest", cwd=folder, env=environment)), text
    same(list(folder.glob("vecext-*")), [])
