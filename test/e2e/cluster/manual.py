# manual.py: runs the recipes of docs/cluster.md, in their order and on one cluster, while clients work.
#
# Only the addresses are changed. A block that begins with "vecextd" starts a peer with those flags.

import itertools
import os
import re
import shlex
import subprocess

import tap
from moving import Points, Shards
from peers import PATIENCE, REPO, Cluster, wait_for_agreement
from rebalancing import counts
from tap import same

PAGE = (REPO / "docs/cluster.md").read_text()
PRELUDE = "set -eo pipefail; sleep() { command sleep 0.1; }"


def blocks(heading):
    section = re.search(rf"^### {heading}\n(.*?)^#{{2,3}} ", PAGE, re.MULTILINE | re.DOTALL)[1]
    found = re.findall(r"^```sh\n(.*?)^```", section, re.MULTILINE | re.DOTALL)
    assert found, f"no commands below {heading!r}"
    return found


class Recipes:
    def __init__(self, cluster):
        self.cluster, self.peers = cluster, cluster.start(3)
        self.hosts = dict(zip("abc", self.peers, strict=True))
        self.docs = Shards(self.peers, "docs", shard_number=4, replication_factor=2)
        self.docs.peers = self.peers
        self.points = Points(self.docs)

    def follow(self, heading):
        """Blocks that follow one another share a shell."""
        for is_start, group in itertools.groupby(blocks(heading), lambda block: block.startswith("vecextd")):
            (self._start_peer if is_start else self._run)("".join(group))

    def _start_peer(self, command):
        peer = self.hosts[re.search(r"--uri http://(\w+):", command)[1]] = self.cluster.peer()
        peer.tells_uri = False
        peer.launch(*shlex.split(self._with_addresses(command), comments=True)[1:])

    def _with_addresses(self, text):
        def address(match):
            peer = self.hosts[match[1]]
            return peer.url if match[2] == "6333" else peer.uri.rstrip("/")

        return re.sub(r"http://(\w+):(\d+)", address, text)

    def _run(self, commands):
        script = self._with_addresses(commands)
        command, environment = ["bash", "-c", f"{PRELUDE}\n{script}"], os.environ | {"no_proxy": "*"}
        done = subprocess.run(command, env=environment, check=False, capture_output=True, text=True, timeout=PATIENCE)
        output = done.stdout + done.stderr
        assert done.returncode == 0 and '"error"' not in output, f"{script}ends with {done.returncode}:\n{output}"

    def _expect(self, hosts):
        """These are now the peers, and the collection is whole."""
        self.peers[:] = [self.hosts[host].wait_ready() for host in hosts]
        wait_for_agreement(self.peers)
        same(self.docs.transfers(), [], "transfers after the recipe")
        self.docs.check(self.points)

    def add_node(self):
        with self.points.load():
            self.follow("Add a node")
        self._expect("abcd")
        same(counts(self.docs), [2, 2, 2, 2])

    def replace_node(self):
        with self.points.load(self.peers[:2]):
            self.hosts["c"].kill()
            self.follow("Replace a dead node")
        self._expect("abde")
        same(counts(self.docs), [2, 2, 2, 2])

    def remove_node(self):
        with self.points.load(self.peers[:2]):
            self.follow("Take a node away")
        self.hosts["d"].stop()
        self._expect("abe")
        same(sorted(counts(self.docs)), [2, 3, 3])

    def split(self):
        with self.points.load():
            self.follow("Split a collection")
        same(self.peers[0].get(self.docs.path)["config"]["params"]["shard_number"], 5)
        self._expect("abe")
        same((sum(counts(self.docs)), self.docs.stored(range(5))), (10, len(self.points.wanted)))

    def promote(self):
        shards = Shards(self.peers, "tenants", sharding_method="custom", replication_factor=2)
        (shared,) = shards.create_key("shared")
        acme = Points(shards, {"target": "acme", "fallback": "shared"}, "acme")
        other = Points(shards, {"target": "other", "fallback": "shared"}, "other", first=1000)
        with acme.load():
            self.follow("Give a tenant a shard")
        shards.check(acme, other)
        (own,) = shards.ids("acme")
        same((shards.rows(own).keys(), shards.rows(shared).keys()), (acme.wanted.keys(), other.wanted.keys()))
        same(list(shards.states(own).values()), ["Active"] * 2)


def main():
    with Cluster({"cluster.drive_resharding": True}) as cluster:
        recipes = Recipes(cluster)
        for name, recipe in (
            ("a node is added", recipes.add_node),
            ("a dead node is replaced", recipes.replace_node),
            ("a node is taken away", recipes.remove_node),
            ("a collection is split", recipes.split),
            ("a tenant gets a shard", recipes.promote),
        ):
            cluster.case(name, recipe)
    tap.finish()


if __name__ == "__main__":
    main()
