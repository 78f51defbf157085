# careless.py: an operator sends any request at any time, while peers fail and lose disks.
# No such mistake may lose data. See README.md.

import itertools
import os
import shutil
import time
from pathlib import Path

import inventory
import sandbox
import tap
from desk import DONE, Desk
from faults import impossible_faults, read_script
from mishaps import Mishaps, draw_script
from peers import REPO, wait_for_agreement, wait_until
from shop import SETTINGS, Shop, subscribing_server
from subjects import HABITS, Subject, side_by_side

SCALE = int(os.environ.get("VECEXT_TEST_SCALE", "1"))
SECONDS = int(os.environ.get("CARELESS_SECONDS") or (0 if SCALE == 1 else 180 * SCALE))  # no round starts later
SEED = int(os.environ.get("SEED", "1"))
SCRIPT = os.environ.get("CARELESS_SCRIPT")
EVIDENCE = Path(os.environ.get("CARELESS_EVIDENCE", REPO / "build/check/cluster_careless/round"))
IS_SHORT = not (SECONDS or SCRIPT or "SEED" in os.environ or tap.in_long_run("random scripts"))

SHORT_SCRIPT = ["report peer1; sell peer2; stop peer2; work; isolate peer2; start peer2; work; dump peer3; heal"]
SHORT_HABITS = ["plain", "transfers", "alias", "recreation", "backups", "backups", "evacuation"]
ALL_HABITS = [*HABITS, "evacuation", "evacuation", "recreation", "backups"]


class Round:
    """Has its own collections, and leaves three peers that are well."""

    def __init__(self, cluster, shop, seed, journal):
        self.shop = shop.open()
        self.cluster, self.seed, self.desk = cluster, seed, Desk(cluster.peers, journal)
        self.desk.note(f"peers: { {peer: peer.id for peer in cluster.peers} }")
        habits = enumerate(SHORT_HABITS if IS_SHORT else ALL_HABITS)
        self.subjects = [Subject(self.desk, habit, f"{habit}{place}-{seed}") for place, habit in habits]

    def run(self):
        """Returns whether all cases passed."""
        recovered = self.case("the peers survive the script, or the manual's remedies bring them back", self.suffer)
        cases = {"reads at all had each acknowledged point, and no deleted one": self.check_findings}
        if recovered:
            cases["collections end complete and writable, with equal replicas"] = self.check_end
            cases["restored snapshots have what was acknowledged before them"] = self.check_backups
            cases["the application, its subscribers and its settings equal the model"] = self.shop.check
            cases["all collections can be deleted"] = self.clear
        results = [self.case(name, function) for name, function in cases.items()]
        print(f"# successes: {dict(sorted(self.desk.counts.items()))}", flush=True)
        return recovered and all(results)

    def case(self, name, function):
        return tap.case(f"seed {self.seed}: {name}", function)

    def suffer(self):
        side_by_side(lambda subject: wait_until(subject.write), self.subjects)
        mishaps = Mishaps(self.cluster, self.desk, self.subjects, self.shop, self.seed)
        for line in SHORT_SCRIPT if IS_SHORT else read_script(SCRIPT) if SCRIPT else draw_script(self.seed):
            mishaps.run(line)
        mishaps.heal()

    def check_findings(self):
        findings, self.desk.findings = self.desk.findings, []
        assert not findings, "\n".join([f"{len(findings)} findings", *findings[:20]])

    def check_end(self):
        self.delete("/cluster/rebalance")
        side_by_side(Subject.check_end, self.subjects)
        self.check_findings()
        assert self.desk.counts["checked collections"], "every collection was excused"

    def check_backups(self):
        side_by_side(Subject.compare_backups, self.subjects)
        self.check_findings()

    def clear(self):
        for name in list(self.shop.settings):
            self.shop.drop(name)
        for collection in self.cluster.peers[0].get("/collections")["collections"]:
            self.delete(f"/collections/{collection['name']}")
        for peer in self.cluster.peers:
            shutil.rmtree(peer.wait_ready().directory / "snapshots", ignore_errors=True)

    def delete(self, path):
        wait_until(lambda: self.desk.send(self.cluster.peers[0], "DELETE", path).outcome == DONE, f"DELETE {path}")


def start_peers(cluster):
    """With fixed ids, because they decide where shards go."""
    first = cluster.peer({"cluster.peer_id": 1001}).start()
    for peer in [cluster.peer({"cluster.peer_id": number}, first).launch() for number in (2001, 3001)]:
        peer.wait_ready()
    wait_for_agreement(cluster.peers)


def run_rounds(cluster, shop):
    deadline = time.monotonic() + SECONDS
    for seed in itertools.count(SEED):
        with (EVIDENCE / "requests.log").open("w") as journal:
            passed = Round(cluster, shop, seed, journal).run()
        for peer in cluster.peers:
            shutil.copy(peer.log_file, EVIDENCE / f"{peer}.log")
            peer.clear_log()
        if not passed:
            print(f"# The requests and the logs are in {EVIDENCE}.")
        if not passed or time.monotonic() >= deadline:
            return


def main():
    with sandbox.SandboxCluster(sandbox.enter(), SETTINGS | {"cluster.resharding_enabled": True}) as cluster:
        EVIDENCE.mkdir(parents=True, exist_ok=True)
        tap.case("the inventory accepts legal reads and rejects the others", inventory.check_examples)
        for fault, reason in impossible_faults(cluster).items():
            tap.skip(f"the fault {fault}", reason)
        start_peers(cluster)
        with subscribing_server(cluster) as server:
            run_rounds(cluster, Shop(cluster.peers, server, SEED))
    tap.finish()


if __name__ == "__main__":
    main()
