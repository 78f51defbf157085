# peers.py: throw-away vecextd processes on loopback, as peers of a cluster or as single nodes.
# cluster_fixtures.py hands them to the cases of pytest.
#
# STAGE_BIN names the PostgreSQL to use, and VECEXTD the program (default: build/cluster/vecextd).
# Nothing is built here; test/e2e/run.sh does that. Settings are given
# by their keys in the configuration file, such as {"service.api_key": "secret"}.
#
# The script fails if a peer ends unexpectedly, or if its log shows a crash or a sanitizer's finding.

import contextlib
import http.client
import json
import os
import re
import shutil
import signal
import ssl
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any, ClassVar, NamedTuple

import tap
import waiting
from reserve_ports import reserve
from waiting import PATIENCE

REPO = Path(__file__).resolve().parents[3]
HOST = "127.0.0.1"
VOTERS = 7  # at most
CRASH = re.compile("|".join((REPO / "test/harness/crash_patterns.txt").read_text().splitlines()))

# Several servers share this machine. Without fsync, data still survives the death of a process.
SMALL_NODE = {
    "service.host": HOST,
    "postgres.shared_buffers_mb": 32,
    "postgres.maintenance_work_mem_mb": 64,
    "postgres.keep_to_cores": False,
    "postgres.settings.fsync": "off",
}

# As test/harness/no_cloud.sh, for scripts that run without it.
NO_CLOUD = {
    "AWS_EC2_METADATA_DISABLED": "true",
    "AWS_EC2_METADATA_SERVICE_ENDPOINT": "none://invalid",
    "AWS_ENDPOINT_URL_STS": "none://invalid",
}

# Failed assertions and connections count as false.
wait_until = partial(waiting.wait_until, tolerated=(AssertionError, OSError, http.client.HTTPException))


class Answer(NamedTuple):
    status: int
    body: Any  # parsed if it is JSON, else text

    @property
    def error(self):
        assert self.status >= 400, f"no error: {self}"
        return self.body["status"]["error"] if isinstance(self.body, dict) else self.body


class Authority:
    """A certificate authority, and one certificate of it for servers and clients, by default on loopback."""

    def __init__(self, directory, names=f"IP:{HOST},DNS:localhost"):
        directory.mkdir()
        new = "openssl req -x509 -days 2 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256"
        for arguments in (
            f"-subj /CN={directory.name} -keyout cakey.pem -out cacert.pem -addext keyUsage=keyCertSign",
            (
                "-subj /CN=peer -keyout key.pem -out cert.pem -CA cacert.pem -CAkey cakey.pem"
                f" -addext subjectAltName={names} -addext basicConstraints=CA:FALSE"
            ),
        ):
            subprocess.run(f"{new} {arguments}".split(), cwd=directory, check=True, capture_output=True)
        self.settings = {
            "cluster.p2p.enable_tls": True,
            "tls.ca_cert": directory / "cacert.pem",
            "tls.cert": directory / "cert.pem",
            "tls.key": directory / "key.pem",
        }


class Peer:
    """One vecextd with its storage. These attributes may be changed between two starts:

    settings      a value of None leaves its key out
    variables     more of its environment
    clustered     False: a single node
    bootstrap     the Peer or URI to join; None for a first peer
    by_variables  True: QDRANT_URI and QDRANT_BOOTSTRAP instead of flags
    tells_uri     False: no --uri
    program       another vecextd
    launcher      a command that executes the program, such as nsenter
    may_fill_disk True: its PostgreSQL may panic for lack of space
    patience      seconds that a request may take
    """

    def __init__(self, cluster, name, settings, bootstrap):
        self.cluster, self.name, self.settings, self.bootstrap = cluster, name, settings, bootstrap
        self.clustered, self.by_variables, self.tells_uri = True, False, True
        self.program = os.path.abspath(os.environ.get("VECEXTD", REPO / "build/cluster/vecextd"))
        self.host, self.launcher, self.variables = HOST, [], {}
        self.directory = cluster.directory / name
        self.directory.mkdir()
        self.storage = self.directory / "storage"
        self.log_file = self.directory / "vecextd.log"
        self.log_file.touch()
        self.process = None
        self.may_fill_disk = False
        self.patience = PATIENCE
        self._must_run = False  # from when it is ready until a test waits for its end
        self.id = None  # known once it has been ready in a cluster
        self.move()

    def __repr__(self):
        return self.name

    @property
    def uri(self):
        """Its address among peers, as GET /cluster shows it."""
        return f"{'https' if self.settings.get('cluster.p2p.enable_tls') else 'http'}://{self.host}:{self.p2p_port}/"

    @property
    def url(self):
        return f"{'https' if self.settings.get('service.enable_tls') else 'http'}://{self.host}:{self.http_port}"

    @property
    def is_running(self):
        return self.process is not None and self.process.poll() is None

    def start(self, *flags):
        return self.launch(*flags).wait_ready()

    def launch(self, *flags):
        """Starts the process without waiting for it."""
        assert not self.is_running, f"{self} is running"
        self.check_exit()
        command, environment = [*self.launcher, self.program, *flags], self._environment()
        for name, value in self._addresses().items():
            if self.by_variables:
                environment[f"QDRANT_{name.upper()}"] = value
            else:
                command += [f"--{name}", value]
        with self.log_file.open("a") as log:
            self.process = subprocess.Popen(
                command, cwd=self.directory, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )
        return self

    def _addresses(self):
        addresses = {"uri": self.tells_uri and self.uri, "bootstrap": getattr(self.bootstrap, "uri", self.bootstrap)}
        return {name: value for name, value in addresses.items() if value and self.clustered}

    def _environment(self):
        settings = {
            "postgres.bin_dir": os.environ["STAGE_BIN"],
            "service.http_port": self.http_port,
            "service.grpc_port": self.grpc_port,
            "cluster.p2p.port": self.p2p_port,
            "cluster.enabled": self.clustered,
        } | self.settings
        environment = {name: value for name, value in os.environ.items() if not name.startswith(("QDRANT_", "AWS_"))}
        environment |= NO_CLOUD | self.variables
        for key, value in settings.items():
            if value is not None:
                environment["QDRANT__" + key.upper().replace(".", "__")] = str(value)
        return environment

    def wait_ready(self, path="/readyz"):
        wait_until(lambda: not self.is_running or self.request("GET", path).status == 200, f"{path} of {self}")
        assert self.is_running, f"{self} ended with status {self.process.returncode}"
        self._must_run = True
        if os.environ.get("LOOK_ALIKES") and not self.settings.get("postgres.url"):
            plant_look_alikes(self.conninfo)
        self.id = self.get("/cluster").get("peer_id")
        return self

    def wait_exit(self):
        """Returns the exit status, as after launch() of a peer that is refused."""
        self._must_run = False
        return self.process.wait(PATIENCE)

    def check_exit(self):
        status = self.process and self.process.poll()
        if status is not None and (self._must_run or (status < 0 and -status not in (signal.SIGKILL, signal.SIGTERM))):
            tap.fail(f"{self} ended unexpectedly with status {status}", self.log().splitlines()[-30:])
        self._must_run = False

    def check_log(self):
        lines, aborts = self.log().splitlines(), False
        for number, line in enumerate(lines):
            if self.may_fill_disk and re.search("PANIC: .*No space left", line):
                aborts = True
            elif CRASH.search(line) and not (aborts and "signal 6" in line):
                tap.fail(f"the log of {self} shows a crash", lines[max(number - 3, 0) : number + 60])
                return

    def clear_log(self):
        self.check_log()
        self.log_file.write_text("")

    def stop(self):
        self._end(signal.SIGTERM)
        tap.same(self.process.returncode, 0, f"exit status of {self}")
        return self

    def kill(self):
        """kill -9 of vecextd. Returns when its PostgreSQL and etcd have followed."""
        self._end(signal.SIGKILL)
        return self

    def _end(self, number):
        self.check_exit()
        children, family = self._children(), process_tree(self.process.pid)
        self.process.send_signal(number)
        send_signal(family, signal.SIGCONT)  # a test may have paused them
        self.wait_exit()
        wait_until(lambda: not any(map(_describe, children)), f"the end of {children} of {self}")

    def freeze(self, pid=None):
        """SIGSTOP of one of its processes and all below that one. By default, of the whole peer."""
        frozen = set()
        while running := set(process_tree(pid or self.process.pid)) - frozen:
            send_signal(running, signal.SIGSTOP)
            frozen |= running
        return self

    def thaw(self):
        send_signal(process_tree(self.process.pid), signal.SIGCONT)
        return self

    def restart(self):
        return self.stop().start()

    def wipe(self):
        assert not self.is_running, f"{self} is running"
        shutil.rmtree(self.storage)
        return self

    def move(self):
        """Takes new ports, and so a new URI."""
        assert not self.is_running, f"{self} is running"
        self.http_port, self.grpc_port, self.p2p_port = (self.cluster.free_port() for _ in range(3))
        return self

    def postgres_pid(self):
        """None while there is no such process; likewise etcd_pid()."""
        return self._child("postgres")

    def etcd_pid(self):
        return self._child("etcd")

    def _child(self, program):
        return next((pid for pid, name in self._children().items() if name == program), None)

    def _children(self):
        return {pid: name for pid, (name, parent) in _processes().items() if parent == self.process.pid}

    def log(self):
        """Of all its starts."""
        return self.log_file.read_text(errors="replace")

    def connect(self, seconds=None):
        seconds = seconds or self.patience
        if not self.settings.get("service.enable_tls"):
            return http.client.HTTPConnection(self.host, self.http_port, timeout=seconds)
        context = ssl.create_default_context(cafile=self.settings["tls.ca_cert"])
        context.load_cert_chain(self.settings["tls.cert"], self.settings["tls.key"])
        return http.client.HTTPSConnection(self.host, self.http_port, timeout=seconds, context=context)

    def request(self, method, path, body=None, headers=None, seconds=None):
        """Returns any Answer. Bytes are sent as they are. Without `headers`, the API key is sent."""
        if headers is None:
            headers = {"api-key": key} if (key := self.settings.get("service.api_key")) else {}
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        with contextlib.closing(self.connect(seconds)) as connection:
            connection.request(method, path, data, {"content-type": "application/json"} | headers)
            response = connection.getresponse()
            text = response.read().decode()
        return Answer(response.status, json.loads(text) if "json" in response.getheader("content-type", "") else text)

    def call(self, method, path, body=None):
        """Returns the result of a request that must succeed."""
        answer = self.request(method, path, body)
        assert answer.status == 200, f"{self}> {method} {path}: {answer}"
        return answer.body.get("result", answer.body) if isinstance(answer.body, dict) else answer.body

    def get(self, path):
        return self.call("GET", path)

    def put(self, path, body=None):
        return self.call("PUT", path, body)

    def post(self, path, body=None):
        return self.call("POST", path, body)

    def patch(self, path, body):
        return self.call("PATCH", path, body)

    def delete(self, path):
        return self.call("DELETE", path)

    def psql(self, statement):
        """Returns the rows as psql -At prints them."""
        done = self._psql(statement)
        assert done.returncode == 0, f"{self}> {statement}: {done.stderr}"
        return done.stdout.rstrip("\n")

    def measure_recall(self, collection):
        """Has this peer's graphs measure their curves now, whatever their size."""
        self.psql(f"""SELECT hnsw_merge(i), hnsw_measure(i)
            FROM qdrant_storage.collection_indexes, to_regclass('qdrant_storage.' || index_name) AS i
            WHERE name = '{collection}' AND definition LIKE '% USING hnsw %'""")

    def psql_error(self, statement):
        done = self._psql(statement)
        assert done.returncode != 0, f"{self}> {statement}: no error, but {done.stdout}"
        return done.stderr

    @property
    def conninfo(self):
        embedded = f"host={self.storage}/postgres/socket port=5432 user=postgres dbname=postgres"
        return self.settings.get("postgres.url") or embedded

    def _psql(self, statement):
        command = [Path(os.environ["STAGE_BIN"], "psql"), "-XAtq", "-c", statement, self.conninfo]
        return subprocess.run(command, check=False, capture_output=True, text=True, timeout=PATIENCE)


def plant_look_alikes(conninfo: str) -> None:
    subprocess.run([REPO / "test/harness/look_alikes.sh", conninfo], check=True, timeout=PATIENCE)


def send_signal(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def process_tree(root):
    """A process and its descendants."""
    processes, tree, level = _processes(), [], [root]
    while level:
        tree += level
        level = [pid for pid, (_, parent) in processes.items() if parent in level]
    return tree


def _processes():
    return {int(pid): found for pid in os.listdir("/proc") if pid.isdigit() and (found := _describe(pid))}


def _describe(pid):
    """The name and parent of a living process, or None."""
    try:
        name, _, rest = Path(f"/proc/{pid}/stat").read_text(errors="replace").partition("(")[2].rpartition(")")
    except OSError:
        return None
    state, parent = rest.split()[:2]
    return None if state == "Z" else (name, int(parent))


class Cluster:
    """Owns processes, ports and files until its `with` block ends. `settings` apply to every peer."""

    in_use: ClassVar[list["Cluster"]] = []
    cannot_cut = cannot_fill = "only a sandbox can"

    def __init__(self, settings=None, tls=False, parent="/var/tmp"):
        os.umask(0o022)
        signal.signal(signal.SIGTERM, signal.default_int_handler)  # pytest would go on after sys.exit()
        # PostgreSQL's user must reach the files, and the paths of Unix sockets must be short.
        self.directory = Path(tempfile.mkdtemp(prefix="vecext-cluster-", dir=parent))
        self.directory.chmod(0o755)
        self.peers = []
        self._held = contextlib.ExitStack()
        self._held.callback(shutil.rmtree, self.directory, ignore_errors=True)
        self.settings = SMALL_NODE | (self.authority("authority").settings if tls else {}) | (settings or {})

    def __enter__(self):
        self.in_use.append(self)
        self._held.callback(self.in_use.remove, self)
        return self

    def __exit__(self, kind, error, traceback):
        with self._held:
            for peer in self.peers:
                self._held.callback(peer.check_log)
                self._held.callback(peer.kill if peer.is_running else peer.check_exit)
            if error is not None and getattr(error, "code", None) != 0:
                self.print_logs()

    def start(self, count, settings_of_first=None):
        """Starts a first peer and others that join it. Returns them when all agree."""
        first = self.peer(settings_of_first).start()
        others = [self.peer(bootstrap=first).launch() for _ in range(count - 1)]
        peers = [first, *(peer.wait_ready() for peer in others)]
        wait_for_agreement(peers)
        return peers

    def peer(self, settings=None, bootstrap=None, name=None):
        """A peer that is not started yet."""
        self.peers.append(Peer(self, name or f"peer{len(self.peers) + 1}", self.settings | (settings or {}), bootstrap))
        return self.peers[-1]

    def single(self, settings=None, name=None):
        """A single node that is not started yet."""
        node = self.peer(settings, name=name)
        node.clustered = False
        return node

    def authority(self, name):
        return Authority(self.directory / name)

    def free_port(self):
        """Below the ports of test/harness/ports.sh."""
        return reserve(self._held, range(7000, 10000))

    def case(self, name, function, *arguments):
        """A TAP case that shows the ends of the logs if it fails."""

        def run():
            try:
                function(*arguments)
            except Exception:
                self.print_logs()
                raise

        return tap.case(name, run)

    def print_logs(self, lines=15):
        for peer in self.peers:
            for line in peer.log().splitlines()[-lines:]:
                print(f"# {peer}: {line}", flush=True)


@contextlib.contextmanager
def open_transaction(peer, statement):
    """A psql session that has run the statement and keeps its locks and its snapshot."""
    sleeper = "FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
    with ThreadPoolExecutor() as pool:
        pool.submit(peer.psql_error, f"{statement}; SELECT pg_sleep(1000)")
        wait_until(lambda: peer.psql(f"SELECT pid {sleeper}"), "the transaction")
        try:
            yield
        finally:
            if peer.is_running:
                peer.psql(f"SELECT pg_terminate_backend(pid) {sleeper}")


def wait_for_agreement(peers):
    """Waits until these are the cluster's peers, all seats are taken, and all have applied the same changes."""

    def agreement():
        views = [peer.get("/cluster") for peer in peers]
        for view in views:
            tap.same(view["peers"], {str(peer.id): {"uri": peer.uri} for peer in peers}, "peers")
            raft = view["raft_info"]
            assert raft["leader"] is not None and raft["pending_operations"] == 0, raft
        tap.same(sum(view["raft_info"]["is_voter"] for view in views), min(len(peers), VOTERS), "voters")
        return len({(view["raft_info"]["leader"], view["raft_info"]["commit"]) for view in views}) == 1

    wait_until(agreement)
