# faults.py: draws fault scripts and carries them out. README.md describes their language.

import os
import random
import re
import signal
import time
from pathlib import Path

from peers import send_signal, wait_until

ROLES = ("leader", "follower1", "follower2")
PROCESS_FAULTS = (
    "kill",
    "stop",
    "freeze",
    "freeze-sidecar",
    "kill-postgres",
    "freeze-postgres",
    "kill-etcd",
    "freeze-etcd",
)
LINK_FAULTS = ("isolate", "drop-incoming", "drop-outgoing", "drop-calls", "cut-link")
FAULTS = (*PROCESS_FAULTS, *LINK_FAULTS, "fill-disk")


def impossible_faults(cluster):
    """Their names and the reasons."""
    reasons = dict.fromkeys(LINK_FAULTS, cluster.cannot_cut) | {"fill-disk": cluster.cannot_fill}
    return {fault: reason for fault, reason in reasons.items() if reason}


def draw_script(seed, impossible):
    """About a minute with every fault. The first lines force takeovers and evictions on any machine."""
    numbers = random.Random(seed)
    forcing = [fault for fault in ("kill", "freeze", "isolate") if fault not in impossible]
    lines = [f"sleep 1; {fault} leader; evicted leader; sleep 1.5; heal; active" for fault in forcing]
    deck = numbers.sample(FAULTS, len(FAULTS))
    while deck:
        steps = []
        for role in numbers.sample(ROLES, min(len(deck), numbers.choice((1, 2, 2, 3)))):
            steps += [f"{deck.pop()} {role}", f"sleep {numbers.uniform(0, 1.5 if steps else 7):.1f}"]
        # Without "active", the next faults hit replicas that are being repaired.
        lines.append("; ".join([*steps, "heal", numbers.choice(("active; sleep 1", "sleep 0.3"))]))
    return lines


def read_script(path):
    """The file is a script, or the output of an earlier run."""
    text = Path(path).read_text()
    lines = re.findall(r"# script: (.*)", text) or text.splitlines()
    return [steps for line in lines if (steps := line.partition("#")[0].strip())]


class Nemesis:
    """Each step of a script is a method. Roles are those in shard 0 of the first collection."""

    STEPS = (*FAULTS, "sleep", "evicted", "heal", "active")

    def __init__(self, cluster, collections, peers=None):
        self._cluster, self._collections, self._peers = cluster, collections, peers or cluster.peers
        self._roles, self._remedies = {}, []

    def run(self, line):
        roles = self._roles = dict(zip(ROLES, self._cast(), strict=True))
        print(f"# script: {line}  # {time.strftime('%T', time.gmtime())}, roles: {list(roles.values())}", flush=True)
        peers = roles | {peer.name: peer for peer in self._peers}
        for name, *arguments in map(str.split, line.split(";")):
            assert name in self.STEPS, f"unknown step {name!r}"
            if name not in impossible_faults(self._cluster):
                self._take(name, [peers.get(word) or float(word) for word in arguments])

    def _take(self, step, arguments):
        getattr(self, step.replace("-", "_"))(*arguments)

    def _cast(self):
        return self._collections[0].roles()

    def sleep(self, seconds):
        time.sleep(seconds)

    def evicted(self, peer):
        wait_until(lambda: self._collections[0].state(peer) != "Active", f"the eviction of {peer}")

    def heal(self):
        while self._remedies:
            self._remedies.pop()()
        for peer in self._peers:
            peer.wait_ready("/livez")  # fails if the peer has ended by itself

    def active(self):
        for collection in self._collections:
            collection.wait_until_active()

    def kill(self, peer):
        assert peer.is_running, f"{peer} ended with status {peer.process.returncode}"
        self._remedies.append(peer.kill().launch)

    def stop(self, peer):
        self._remedies.append(peer.stop().launch)

    def freeze(self, peer):
        self._remedies.append(peer.freeze().thaw)

    def freeze_sidecar(self, peer):
        os.kill(peer.process.pid, signal.SIGSTOP)
        self._remedies.append(peer.thaw)

    def kill_postgres(self, peer):
        send_signal([wait_until(peer.postgres_pid)], signal.SIGKILL)

    def freeze_postgres(self, peer):
        self._remedies.append(peer.freeze(wait_until(peer.postgres_pid)).thaw)

    def kill_etcd(self, peer):
        send_signal([wait_until(peer.etcd_pid)], signal.SIGKILL)

    def freeze_etcd(self, peer):
        self._remedies.append(peer.freeze(wait_until(peer.etcd_pid)).thaw)

    def isolate(self, peer):
        self.drop_incoming(peer)
        self.drop_outgoing(peer)

    def drop_incoming(self, peer):
        self._cut(self._cluster.drop_packets, [(other, peer) for other in self._others(peer)])

    def drop_outgoing(self, peer):
        self._cut(self._cluster.drop_packets, [(peer, other) for other in self._others(peer)])

    def drop_calls(self, peer):
        self._cut(self._cluster.drop_calls, [(peer, other) for other in self._others(peer)])

    def cut_link(self, peer):
        other = self._others(peer)[0]
        self._cut(self._cluster.drop_packets, [(peer, other), (other, peer)])

    def fill_disk(self, peer):
        self._cluster.fill_disk(peer)
        self._remedies.append(lambda: self._cluster.free_disk(peer))

    def _others(self, peer):
        return [other for other in self._roles.values() if other is not peer]

    def _cut(self, drop, links):
        for source, target in links:
            drop(source, target)
        self._remedies.append(self._cluster.restore_links)
