# manual.py: follows docs/cluster/setup.md as a new operator would, from empty machines through every recipe.
# On the way, it runs the examples of the pages that continue that one.
#
# The commands run as they are printed. curl is sent to each peer's real port, and ssh restarts the
# peer. Only the addresses between peers are replaced. The suite "packages" covers apt-get.

import os
import re
import subprocess

import tap
from moving import Points, Shards
from peers import HOST, PATIENCE, REPO, Cluster, wait_for_agreement
from rebalancing import counts
from tap import same

PAGE = (REPO / "docs/cluster/setup.md").read_text()
PRELUDE = """set -eo pipefail
sleep() { command sleep 0.1; }
ssh() { echo; echo "ssh $1"; read -r; }
"""


def blocks(heading):
    section = re.search(rf"^### {heading}\n(.*?)(^#{{2,3}} |\Z)", PAGE, re.MULTILINE | re.DOTALL)[1]
    found = re.findall(r"^```sh\n(.*?)^```", section, re.MULTILINE | re.DOTALL)
    assert found, f"no commands below {heading!r}"
    return found


def defaults_of(host):
    """The variables of that machine's /etc/default/vecextd."""
    variables = dict(line.split("=") for line in blocks("Set up each machine")[1].splitlines())
    return variables | {"QDRANT_URI": variables["QDRANT_URI"].replace("//b:", f"//{host}:")}


class Operator:
    def __init__(self, cluster):
        self.cluster, self.hosts, self.peers = cluster, {}, []
        self.docs = self.points = None
        self.restarted = []

    def set_up(self, host):
        """The package starts a single node, which is then restarted with the variables."""
        peer = self.hosts[host] = self.hosts[host].wipe() if host in self.hosts else self.cluster.peer(name=host)
        peer.clustered, peer.settings["cluster.enabled"] = False, None
        peer.start().stop()
        variables = {name: self._with_addresses(value) for name, value in defaults_of(host).items()}
        same(variables.pop("QDRANT_URI") + "/", peer.uri)
        peer.clustered, peer.by_variables, peer.bootstrap = True, True, variables.pop("QDRANT_BOOTSTRAP")
        peer.settings |= {name.lower().split("__", 1)[1].replace("__", "."): each for name, each in variables.items()}
        peer.settings["service.host"] = HOST
        peer.launch()

    def _with_addresses(self, text):
        return re.sub(r"http://(\w+):6335", lambda match: self.hosts[match[1]].uri.rstrip("/"), text)

    def run(self, *commands):
        """In one shell. Returns what they print."""
        folder, script = self.cluster.directory, self._with_addresses("".join(commands))
        routes = [f"connect-to {host}:6333:{HOST}:{peer.http_port}\n" for host, peer in self.hosts.items()]
        (folder / ".curlrc").write_text("".join(routes))
        command = ["timeout", str(PATIENCE), "bash", "-c", PRELUDE + blocks("Check the cluster")[0] + script]
        environment, output = os.environ | {"no_proxy": "*", "CURL_HOME": str(folder)}, ""
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        with subprocess.Popen(command, cwd=folder, env=environment, text=True, **pipes) as shell:
            for line in shell.stdout:
                output += line
                if line.startswith("ssh "):
                    self._restart(line.split()[1])
                    print(file=shell.stdin, flush=True)
        assert shell.returncode == 0 and '"error"' not in output, f"{script}ends with {shell.returncode}:\n{output}"
        return output

    def _restart(self, host):
        """Returns when systemctl would: the new process runs, but is not ready."""
        for peer in self.peers:
            same(peer.request("GET", "/readyz").status, 200, f"/readyz of {peer} before {host} restarts")
        self.hosts[host].stop().launch()
        self.restarted.append(host)

    def _expect_peers(self, hosts):
        self.peers[:] = [self.hosts[host].wait_ready() for host in hosts]
        wait_for_agreement(self.peers)

    def _expect(self, hosts):
        """These are now the peers, and the collection is whole."""
        self._expect_peers(hosts)
        same(self.docs.transfers(), [], "transfers after the recipe")
        self.docs.check(self.points)

    def start_cluster(self):
        for host in "abc":
            self.set_up(host)
        listing = self.run(blocks("Check the cluster")[1])
        self._expect_peers("abc")
        same(re.findall(r'"uri": "(.*)"', listing).count(self.hosts["c"].uri), 1, listing)
        same(self.peers[0].request("GET", "/collections", headers={}).status, 401, "a request without the key")

    def load_data(self):
        output = self.run(*blocks("Load data"))
        assert '"points":[{"id":2,' in output, output
        same(output.count('"Active"'), 12, output)

    def follow_other_pages(self):
        printed = {}
        for page in ("consistency", "shards", "faults", "comparing-replicas", "etcd"):
            text = (REPO / f"docs/cluster/{page}.md").read_text().partition("## Repair")[0]  # see comparison.py
            printed[page] = self.run(*re.findall(r"^```sh\n(.*?)^```", text, re.MULTILINE | re.DOTALL))
        assert '"vector":[0.0,1.0]' in printed["consistency"], printed["consistency"]
        assert '"shard_key":"europe"' in printed["shards"], printed["shards"]
        same(printed["faults"].count('"responsive": true'), 3, printed["faults"])
        assert '"equal"' in printed["comparing-replicas"], printed["comparing-replicas"]
        assert printed["etcd"].startswith("true"), printed["etcd"]
        for name in ("ledger", "regions"):
            self.peers[0].delete(f"/collections/{name}")

    def load_every_kind(self):
        """The recipes get a collection of the same shape, with more to lose."""
        self.peers[0].delete("/collections/docs")
        self.docs = Shards(self.peers, "docs", shard_number=6, replication_factor=2)
        self.docs.peers = self.peers
        self.points = Points(self.docs)

    def replace_node(self):
        removal, refill = blocks("Replace a dead node")
        with self.points.load(self.peers[:2]):
            self.hosts["c"].kill()
            self.run(removal)
            self.set_up("c")
            self.run(refill)
        self._expect("abc")
        same(counts(self.docs), [4, 4, 4])

    def upgrade(self):
        """upgrade.py does this under load, and with two builds."""
        self.run(*blocks("Upgrade"))
        same(self.restarted, ["a", "b", "c"])
        self._expect("abc")

    def back_up(self):
        self.run(*blocks("Back up"))
        same([peer.get("/snapshots") for peer in self.peers], [[], [], []], "snapshots left on peers")

    def restore(self):
        self.run(*blocks("Restore"))
        self.docs.look_up()
        self._expect("abc")
        same(counts(self.docs), [4, 4, 4])

    def restore_after_mistake(self):
        self.peers[0].post("/collections/docs/points/delete?wait=true", {"filter": {}})
        self.restore()

    def restore_into_new_cluster(self):
        for peer in self.peers:
            peer.kill()
        self.start_cluster()
        self.restore()

    def add_node(self):
        with self.points.load():
            self.set_up("d")
            self.run(*blocks("Add a node"))
        self._expect("abcd")
        same(counts(self.docs), [3, 3, 3, 3])

    def remove_node(self):
        with self.points.load(self.peers[:2]):
            self.run(*blocks("Take a node away"))
        self.hosts["d"].stop()
        self._expect("abc")
        same(counts(self.docs), [4, 4, 4])

    def split(self):
        with self.points.load():
            self.run(*blocks("Split a collection"))
        same(self.peers[0].get(self.docs.path)["config"]["params"]["shard_number"], 7)
        self._expect("abc")
        same((sum(counts(self.docs)), self.docs.stored(range(7))), (14, len(self.points.wanted)))

    def promote(self):
        shards = Shards(self.peers, "tenants", sharding_method="custom", replication_factor=2)
        (shared,) = shards.create_key("shared")
        acme = Points(shards, {"target": "acme", "fallback": "shared"}, "acme")
        other = Points(shards, {"target": "other", "fallback": "shared"}, "other", first=1000)
        with acme.load():
            self.run(*blocks("Give a tenant a shard"))
        shards.check(acme, other)
        (own,) = shards.ids("acme")
        same((shards.rows(own).keys(), shards.rows(shared).keys()), (acme.wanted.keys(), other.wanted.keys()))
        same(list(shards.states(own).values()), ["Active"] * 2)


def main():
    with Cluster({"cluster.drive_resharding": True}) as cluster:
        operator = Operator(cluster)
        cluster.case("three machines become a cluster", operator.start_cluster)
        cluster.case("data is loaded and found", operator.load_data)
        cluster.case("the examples of the other pages work", operator.follow_other_pages)
        operator.load_every_kind()
        for name, recipe in (
            ("a dead node is replaced", operator.replace_node),
            ("the peers are upgraded", operator.upgrade),
            ("the cluster is backed up", operator.back_up),
            ("it is restored after its points were deleted", operator.restore_after_mistake),
            ("it is restored into a new cluster", operator.restore_into_new_cluster),
            ("a node is added", operator.add_node),
            ("a node is taken away", operator.remove_node),
            ("a collection is split", operator.split),
            ("a tenant gets a shard", operator.promote),
        ):
            if recipe != operator.restore_into_new_cluster or tap.in_long_run(name):
                cluster.case(name, recipe)
    tap.finish()


if __name__ == "__main__":
    main()
