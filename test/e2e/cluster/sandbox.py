# sandbox.py: a cluster whose links can be cut and whose disks can fill, be emptied and go back to a copy.
#
# enter() runs the script again in its own mount, network, IPC and PID namespaces. There each peer
# gets a network namespace on a bridge and a tmpfs. The host sees none of this, and the kernel
# removes all of it when the script ends, even by kill -9.
#
# Without root or kernel support the peers run on loopback. The cluster then says what it cannot do.

import errno
import os
import shutil
import subprocess
import sys

from peers import Cluster, wait_until

INSIDE = "VECEXT_INSIDE_SANDBOX"
UNSHARE = ["setpriv", "--pdeathsig=KILL", "unshare", "--net", "--ipc", "--pid", "--mount-proc", "--kill-child"]
SUBNET = "192.0.2"  # reserved for documentation
DISK_BYTES = 1 << 30
CHAIN = "add table ip faults; add chain ip faults input { type filter hook input priority 0; }"


def _run(*command):
    done = subprocess.run(command, check=False, capture_output=True, text=True)
    assert done.returncode == 0, f"{command[0]} failed: {' '.join(done.stderr.split())}"


def _obstacle(function, *arguments):
    """Returns why the call failed, or None."""
    try:
        function(*arguments)
    except (AssertionError, OSError) as error:
        return str(error)
    return None


def enter():
    """Returns None inside the sandbox, or the reason why there can be none."""
    if INSIDE in os.environ and os.getppid() == 1:
        _run("ip", "link", "set", "lo", "up")
        _run("mount", "-t", "tmpfs", "sandbox", "/dev/shm")
        return None
    if os.geteuid() != 0:
        return "namespaces need root"
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    if obstacle := _obstacle(_run, *UNSHARE, "sh", "-c", "ip link set lo up && mount -t tmpfs sandbox /dev/shm"):
        return obstacle
    # The shell is process 1 and reaps orphans. PostgreSQL would not start beside its own zombie.
    command = [*UNSHARE, "bash", "-c", '"$@"; exit', "init", sys.executable, *sys.orig_argv[1:]]
    sys.stdout.flush()
    os._exit(subprocess.call(command, env=os.environ | {INSIDE: "yes"}))  # pytest would catch sys.exit()


class SandboxCluster(Cluster):
    """Takes the result of enter(). `cannot_cut` and `cannot_fill` are reasons, or None."""

    def __init__(self, obstacle, settings=None):
        small_log = {"postgres.settings.min_wal_size": "32MB", "postgres.settings.max_wal_size": "64MB"}
        super().__init__(small_log | (settings or {}), parent="/var/tmp" if obstacle else "/dev/shm")
        self.cannot_fill = obstacle
        self.cannot_cut = obstacle or _obstacle(self._make_bridge)

    @staticmethod
    def _make_bridge():
        _run("unshare", "--net", "sh", "-c", f"ip link add type veth && nft '{CHAIN}'")
        _run("ip", "link", "add", "name", "hub", "up", "type", "bridge")
        # A bridge would otherwise change its address as ports are added.
        _run("ip", "link", "set", "hub", "address", "02:00:00:00:00:01")
        _run("ip", "address", "add", f"{SUBNET}.254/24", "dev", "hub")

    def peer(self, settings=None, bootstrap=None, name=None):
        peer = super().peer(settings, bootstrap, name)
        if not self.cannot_fill:
            peer.storage.mkdir()
            _run("mount", "-t", "tmpfs", "-o", f"size={DISK_BYTES},mode=755", "disk", peer.storage)
        if not self.cannot_cut:
            self._plug_in(peer, len(self.peers))
        return peer

    @staticmethod
    def _plug_in(peer, number):
        namespace, port = peer.directory / "network", f"port{number}"
        namespace.touch()
        peer.host = peer.settings["service.host"] = f"{SUBNET}.{number}"
        peer.launcher = ["nsenter", f"--net={namespace}"]
        _run("unshare", f"--net={namespace}", "nft", CHAIN)
        _run("ip", "link", "add", "name", port, "type", "veth", "peer", "name", "eth0", "netns", namespace)
        _run("ip", "link", "set", port, "master", "hub", "up")
        for command in (f"address add {peer.host}/24 dev eth0", "link set eth0 up", "link set lo up"):
            _run(*peer.launcher, "ip", *command.split())

    def drop_packets(self, source, target):
        """In this direction only. Clients still reach both peers."""
        self._nft(target, f"add rule ip faults input ip saddr {source.host} drop")

    def drop_calls(self, source, target):
        """The target can still call the source, and gets its answers."""
        self._nft(target, f"add rule ip faults input ip saddr {source.host} tcp dport {target.p2p_port} drop")

    def restore_links(self):
        for peer in self.peers:
            self._nft(peer, "flush chain ip faults input")

    def _nft(self, peer, command):
        assert not self.cannot_cut, self.cannot_cut
        _run(*peer.launcher, "nft", command)

    def fill_disk(self, peer):
        """Shrinks the disk first, so that filling it takes little memory."""
        assert not self.cannot_fill, self.cannot_fill
        peer.may_fill_disk = True

        def shrink():  # fails if the files have outgrown the new size meanwhile
            self._resize(peer, shutil.disk_usage(peer.storage).used + (1 << 20))
            return True

        wait_until(shrink)
        try:
            with (peer.storage / "ballast").open("ab", buffering=0) as ballast:
                while True:
                    ballast.write(bytes(1 << 16))
        except OSError as error:
            if error.errno != errno.ENOSPC:
                raise

    def free_disk(self, peer):
        (peer.storage / "ballast").unlink()
        self._resize(peer, DISK_BYTES)

    @staticmethod
    def copy_disk(peer):
        """The peer must be down or frozen. The copy replaces the one before."""
        shutil.rmtree(peer.directory / "copy", ignore_errors=True)
        _run("cp", "-a", peer.storage, peer.directory / "copy")

    @staticmethod
    def empty_disk(peer):
        assert not peer.is_running, f"{peer} is running"
        _run("find", peer.storage, "-mindepth", "1", "-delete")

    def restore_disk(self, peer):
        self.empty_disk(peer)
        _run("cp", "-aT", peer.directory / "copy", peer.storage)

    @staticmethod
    def _resize(peer, size):
        _run("mount", "-o", f"remount,size={size}", peer.storage)
