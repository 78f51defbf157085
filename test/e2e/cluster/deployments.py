# deployments.py: runs clusters as the Helm chart, the compose file and the systemd unit describe them.
#
# There is no container. Each peer gets a network namespace, its real host name and ports, and an
# unprivileged user. Only its paths move, into the peer's folder.

import itertools
import os
import shutil
import subprocess
from functools import partial
from pathlib import Path

import platforms
import sandbox
import tap
from application import Application
from peers import Authority, Peer, wait_until
from tap import same

USER = "nobody"
KEY = "a-key-from-a-secret"
CONNECT_SECONDS = 5
ADDRESSES = (f"{sandbox.SUBNET}.{number}" for number in itertools.count(100))


def run(*command):
    done = subprocess.run(command, check=False, capture_output=True, text=True)
    assert done.returncode == 0, f"{command}: {done.stderr}"


def connect(peer, seconds=None):
    """Nothing refuses a connection to an address that was just removed, so connecting has its own timeout."""
    connection = Peer.connect(peer, CONNECT_SECONDS)
    try:
        connection.connect()
    except TimeoutError:
        raise ConnectionError(f"{connection.host} does not answer") from None
    connection.sock.settimeout(seconds or peer.patience)
    return connection


class Site:
    """The machines of one deployment, with their name service."""

    def __init__(self, cluster, services):
        self.cluster, self.services = cluster, services
        self.peers = [self._new_machine(service) for service in services]

    def __enter__(self):
        for peer in self.peers:
            self.launch(peer)
        self.wait_until_healthy()
        return self

    def __exit__(self, *_):
        for peer in self.peers:
            if peer.is_running:
                peer.kill()

    def _new_machine(self, service):
        peer = self.cluster.peer(name=f"{len(self.cluster.peers)}-{service.host.partition('.')[0]}")
        # The service's variables say all. Its command is the argument of env.
        peer.clustered, peer.program = False, "env"
        peer.http_port, peer.grpc_port = 6333, 6334
        peer.connect = partial(connect, peer)
        peer.settings["service.api_key"] = service.variables.get("QDRANT__SERVICE__API_KEY", "")
        shutil.chown(peer.directory, USER)
        if service.volume_group:
            os.chown(peer.storage, 0, service.volume_group)
            peer.storage.chmod(0o2775)
        else:
            shutil.chown(peer.storage, USER)
        peer.storage = Path(
            self._moved(peer, service.variables.get("QDRANT__STORAGE__STORAGE_PATH", str(peer.storage)))
        )
        return peer

    def _moved(self, peer, text):
        text = text.replace("/usr/bin/vecextd", str(self.cluster.directory / "vecextd"))
        return text.replace("/etc/vecextd", f"{peer.directory}/etc").replace("/var/lib/vecextd", str(peer.directory))

    def _service(self, peer):
        return self.services[self.peers.index(peer)]

    def launch(self, peer):
        """At a new IP address, as a new pod or container has."""
        service = self._service(peer)
        self._change_address(peer)
        shutil.rmtree(peer.directory / "etc", ignore_errors=True)
        for path, text in service.files.items():
            (file := Path(self._moved(peer, path))).parent.mkdir(exist_ok=True)
            file.write_text(self._moved(peer, text))
        variables = service.variables | {
            "PATH": "/usr/bin:/bin",
            "AWS_EC2_METADATA_DISABLED": "true",
            "VECEXT__POSTGRES__BIN_DIR": os.environ["STAGE_BIN"],
            "VECEXT__POSTGRES__SETTINGS__MAX_WAL_SIZE": "128MB",
        }
        groups = f"--groups={service.volume_group}" if service.volume_group else "--clear-groups"
        words = ["-i", "-C", service.workdir, *(f"{name}={value}" for name, value in variables.items())]
        words += ["setpriv", f"--reuid={USER}", "--regid=nogroup", groups, "--no-new-privs", *service.command]
        peer.launch(*(self._moved(peer, word) for word in words))

    def _change_address(self, peer):
        peer.host = next(ADDRESSES)
        run(*peer.launcher, "ip", "address", "flush", "dev", "eth0")
        run(*peer.launcher, "ip", "address", "add", f"{peer.host}/24", "dev", "eth0")
        names = "".join(f"{each.host} {self._service(each).host}\n" for each in self.peers)
        (self.cluster.directory / "hosts").write_text(f"127.0.0.1 localhost\n{names}")

    def wait_until_healthy(self, peers=None):
        """All three platforms start a peer again that gave up waiting for the first one."""

        def is_healthy(peer):
            if peer.process.poll() == 1:
                self.launch(peer)
            for check in self._service(peer).health_checks:
                run(*peer.launcher, "env", "no_proxy=*", *check)
            return True

        for peer in peers or self.peers:
            wait_until(lambda peer=peer: is_healthy(peer), f"the health of {peer}")
            peer.wait_ready()

    def stop(self, peer):
        if command := self._service(peer).before_stop:
            run(*command)
        peer.stop()

    def restart(self, peer):
        self.stop(peer)
        self.launch(peer)
        self.wait_until_healthy([peer])

    def check_members(self):
        hosts = {peer.id: self._service(peer).host for peer in self.peers}

        def agree():
            for peer in self.peers:
                view = peer.get("/cluster")
                same(
                    {int(i): each["uri"].split("/")[2].removesuffix(":6335") for i, each in view["peers"].items()},
                    hosts,
                )
                assert view["raft_info"]["is_voter"], view
            return True

        wait_until(agree)

    def restore_replicas(self):
        peer = self.peers[1]
        peer.post("/cluster/rebalance", {"restore_replicas": True})
        wait_until(lambda: peer.get("/cluster/rebalance")["status"] != "running", "the rebalancing")
        same(peer.get("/cluster/rebalance")["status"], "done")


def restart_each(site):
    """Returns the application that worked meanwhile."""
    site.check_members()
    application = Application(site.peers)
    with application.working():
        for peer in reversed(site.peers):
            application.away = peer
            site.restart(peer)
    application.check()
    return application


def replace_first(site, application, services):
    """The first peer loses its volume. The changed services make it join the second."""
    first, second, _ = site.peers
    first.kill()
    for entry in first.storage.iterdir():
        run("rm", "-r", entry)
    second.delete(f"/cluster/peer/{first.id}?force=true")
    site.services = services
    site.launch(first)
    site.wait_until_healthy([first])
    site.check_members()
    site.restore_replicas()
    application.check()
    same(len(first.get(f"{application.collection.path}/cluster")["local_shards"]), 4)


def reinit(site, application, repairing, normal):
    """The second peer continues the cluster alone, and the others return to it."""
    first, second, third = site.peers
    for peer in site.peers:
        peer.kill()
    site.services = repairing
    site.launch(second)
    wait_until(lambda: len(second.get("/cluster")["peers"]) == 1, "a cluster of one peer")
    for peer in (first, third):
        site.launch(peer)
    site.wait_until_healthy()
    site.services = normal
    site.restart(second)
    site.check_members()
    with application.working():
        pass
    application.check()


def with_helm(cluster):
    folder = cluster.directory / "authority"
    Authority(folder, "DNS:*.db-peers.shop.svc")
    names = {"tls.crt": "cert.pem", "tls.key": "key.pem", "ca.crt": "cacert.pem"}
    secrets = {"key": {"api-key": KEY}, "tls": {key: (folder / name).read_text() for key, name in names.items()}}

    def pods(*values):
        return platforms.kubernetes(secrets, ",".join(("apiKeySecret=key", "peerTlsSecret=tls", *values)))

    with Site(cluster, pods()) as site:
        same(site.peers[0].request("GET", "/collections", headers={}).status, 401)
        application = restart_each(site)
        replace_first(site, application, pods("bootstrapPeer=1"))
        reinit(site, application, pods("bootstrapPeer=1", "reinitPeers={0,1,2}"), pods("bootstrapPeer=1"))


def with_compose(cluster):
    with Site(cluster, platforms.compose(VECEXT_API_KEY="")) as site:
        replace_first(site, restart_each(site), platforms.compose(VECEXT_API_KEY="", VECEXT_BOOTSTRAP_PEER="peer2"))


def with_systemd(cluster):
    via_b = {"QDRANT_BOOTSTRAP": "http://b:6335"}
    with Site(cluster, platforms.systemd()) as site:
        reinit(site, restart_each(site), platforms.systemd(ARGS="--reinit", **via_b), platforms.systemd(**via_b))


def take_over_names(directory):
    """Only inside the sandbox. A name that `hosts` lacks is asked of nobody else."""
    for name, text in (("hosts", "127.0.0.1 localhost\n"), ("resolv.conf", "nameserver 127.0.0.1\n")):
        (directory / name).write_text(text)
        run("mount", "--bind", directory / name, f"/etc/{name}")


def main():
    with sandbox.SandboxCluster(sandbox.enter()) as cluster:
        if not cluster.cannot_cut:
            take_over_names(cluster.directory)
            shutil.copy(cluster.peer().program, cluster.directory / "vecextd")
        for name, scene in (
            ("Helm: pods start with TLS, restart, replace the first, and use --reinit", with_helm),
            ("Compose: containers start, restart, and replace the first", with_compose),
            ("systemd: services start, restart, and use --reinit", with_systemd),
        ):
            if cluster.cannot_cut:
                tap.skip(name, cluster.cannot_cut)
            else:
                cluster.case(name, scene, cluster)
    tap.finish()


if __name__ == "__main__":
    main()
