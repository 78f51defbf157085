# scraped.py: a real Prometheus scrapes three peers under load. Every expression of the dashboard and
# every selector of the rules must find data. Then real faults must raise their alerts.
#
# The job "prefixed" sees the first peer with the names that service.metrics_prefix would give.

import contextlib
import itertools
import json
import re
import subprocess
import urllib.parse
import urllib.request

import sandbox
import tap
from grpc_call import grpc_call
from peers import HOST, REPO, wait_for_agreement, wait_until

RULES = REPO / "cluster/packaging/prometheus/vecextd.rules.yml"
DASHBOARD = json.loads((REPO / "cluster/packaging/grafana/vecextd.json").read_text())
PREFIX = "db_"


class Prometheus:
    def __init__(self, address, has_own_disks):
        self.address = address
        # What else writes to a disk, or keeps the processor busy, is not our matter.
        self.ignored = {"DiskFullWithinADay", "SlowSearches"} | (set() if has_own_disks else {"DiskFull"})

    def get(self, path, **parameters):
        url = f"http://{self.address}/api/v1/{path}?{urllib.parse.urlencode(parameters)}"
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=30) as response:
            return json.load(response)["data"]

    def numbers(self, expression):
        return [found for found in self.get("query", query=expression)["result"] if found["value"][1] != "NaN"]

    def rules(self, file):
        groups = self.get("rules")["groups"]
        return [rule for group in groups if group["file"] == str(file) for rule in group["rules"]]

    def alerts(self):
        """Pending or firing."""
        return {rule["name"] for rule in self.rules(RULES) if rule["alerts"]} - self.ignored


@contextlib.contextmanager
def prometheus_of(cluster, rule_files):
    targets = [f"{peer.host}:{peer.http_port}" for peer in cluster.peers]
    renaming = {"source_labels": ["__name__"], "target_label": "__name__", "replacement": PREFIX + "$1"}
    configuration = {
        "global": {"scrape_interval": "1s", "evaluation_interval": "500ms"},
        "rule_files": [str(file) for file in rule_files],
        "scrape_configs": [
            {"job_name": "vecextd", "static_configs": [{"targets": targets}]},
            {
                "job_name": "prefixed",
                "static_configs": [{"targets": targets[:1]}],
                "metric_relabel_configs": [renaming],
            },
        ],
    }
    file, address = cluster.directory / "prometheus.yml", f"{HOST}:{cluster.free_port()}"
    file.write_text(json.dumps(configuration))
    command = ["prometheus", f"--config.file={file}", f"--web.listen-address={address}", "--log.level=warn"]
    with subprocess.Popen([*command, f"--storage.tsdb.path={cluster.directory}/series"]) as process:
        try:
            yield Prometheus(address, has_own_disks=not cluster.cannot_fill)
        finally:
            process.kill()


def rules_with_prefix(directory):
    """Made by the command in the head of the rules."""
    command = re.search(r"^# +(sed .*)", RULES.read_text(), re.MULTILINE)[1].replace("PREFIX", PREFIX)
    copy = directory / "prefixed.rules.yml"
    copy.write_bytes(subprocess.check_output(command, shell=True, cwd=RULES.parent))
    return copy


def start(first, *others):
    first.start()
    for peer in others:
        peer.launch()
    wait_for_agreement([first, *(peer.wait_ready() for peer in others)])


def fill(peer):
    vectors = {"size": 2, "distance": "Dot"}
    peer.put("/collections/docs", {"vectors": vectors, "shard_number": 1, "replication_factor": 3})
    write(peer)
    peer.post("/collections/docs/snapshots")
    indexed = {"optimizers_config": {"indexing_threshold": 1}, "hnsw_config": {"full_scan_threshold": 10}}
    config = {"vectors": {"size": 16, "distance": "Euclid"}, "shard_number": 1, "replication_factor": 3}
    peer.put("/collections/measured", config | indexed)
    points = [{"id": i, "vector": [i % 20, i // 20] * 8} for i in range(300)]
    peer.put("/collections/measured/points?wait=true", {"points": points})
    peer.measure_recall("measured")


def write(peer):
    peer.put("/collections/docs/points?wait=true", {"points": [{"id": i, "vector": [i, 1]} for i in range(100)]})


def search(peer):
    peer.post("/collections/docs/points/query", {"query": [1, 2]})
    tap.same(grpc_call(peer, "Search", 'collection_name: "docs" vector: [1, 2] limit: 1', "Points")[0], 0)


def all_answered(prometheus, peer, expressions):
    assert len(expressions) >= 10, expressions

    def answered():
        search(peer)
        tap.same([expression for expression in expressions if not prometheus.numbers(expression)], [], "empty")
        return True

    wait_until(answered, seconds=60)


def dashboard_expressions(job, prefix):
    """Those of the panels and the variables, filled in as Grafana does it."""
    texts = [target["expr"] for panel in DASHBOARD["panels"] for target in panel.get("targets", [])]
    for variable in DASHBOARD["templating"]["list"]:
        if variable["type"] == "query":
            series, label = re.fullmatch(r"label_values\((.*), (\w+)\)", variable["query"]).groups()
            texts.append(f"count by ({label}) ({series}) unless on ({label}) vector(1)")
    values = {"prefix": prefix, "job": job, "instance": ".*", "__rate_interval": "1m"}
    return [re.sub(r"\$\{(\w+)\}|\$(\w+)", lambda found: values[found[1] or found[2]], text) for text in texts]


def dashboard_is_well_formed():
    panels, cells = DASHBOARD["panels"], []
    tap.same(len({panel["id"] for panel in panels}), len(panels), "distinct ids")
    for panel in panels:
        x, y, width, height = (panel["gridPos"][key] for key in "xywh")
        assert x + width <= 24, panel["title"]
        cells += [(x + across, y + down) for across in range(width) for down in range(height)]
        if panel["type"] != "row":
            tap.same(panel["datasource"]["uid"], "${datasource}", panel["title"])
            assert len({target["refId"] for target in panel["targets"]}) == len(panel["targets"]) > 0, panel["title"]
    tap.same(len(set(cells)), len(cells), "cells that only one panel covers")


def rules_find_data(prometheus, peer, file):
    """A healthy server has no series for failures, so those selectors are asked without their status."""
    selectors = set()
    for rule in wait_until(lambda: prometheus.rules(file), "the rules"):
        for name, labels, call in re.findall(r"\b([a-z]+_[a-z_]+)(\{.*?\})?(\(?)", rule["query"]):
            # These peers have no embedded columns or subscriptions. The suites of those read their metrics.
            if not call and not re.search("embedding_|source_|subscription_", name):
                selectors.add(name + ("" if "status" in labels else labels))
    assert file == RULES or all(selector.startswith(PREFIX) for selector in selectors), selectors
    all_answered(prometheus, peer, sorted(selectors))
    wait_until(lambda: all(rule["health"] == "ok" for rule in prometheus.rules(file)), "rules without errors")


def raises(prometheus, alerts, *faults):
    for fault in faults:
        fault()
    wait_until(lambda: tap.same(prometheus.alerts(), alerts, "alerts") or True, alerts, seconds=60)


def cut(cluster, pairs):
    for one, other in pairs:
        cluster.drop_packets(one, other)
        cluster.drop_packets(other, one)


def network_splits(cluster, prometheus):
    """Prometheus reaches all peers throughout."""
    first, *others = cluster.peers
    raises(prometheus, {"PeerCutOff"}, lambda: cut(cluster, itertools.product([first], others)))
    raises(prometheus, {"NoMajority"}, lambda: cut(cluster, [others]))
    raises(prometheus, set(), cluster.restore_links)


def disk_fills(cluster, prometheus):
    """Whether PostgreSQL and etcd survive it depends on what they write next."""
    first, _, third = cluster.peers
    cluster.fill_disk(third)
    wait_until(lambda: "DiskFull" in prometheus.alerts(), "the alert")
    first.post("/locks", {"write": True})
    wait_until(lambda: prometheus.numbers('sum(storage_write_locked{job="vecextd"}) == 3'), "all peers to be locked")
    wait_until(lambda: "WritesLocked" in prometheus.alerts(), "the alert")
    raises(prometheus, set(), lambda: cluster.free_disk(third), lambda: first.post("/locks", {"write": False}))


def main(cluster):
    first = cluster.peer()
    second, third = cluster.peer(bootstrap=first), cluster.peer(bootstrap=first)
    prefixed = rules_with_prefix(cluster.directory)
    with prometheus_of(cluster, [RULES, prefixed]) as prometheus:
        start(first, second, third)  # meanwhile, Prometheus takes five seconds to find its targets
        fill(first)
        for job, prefix, file in (("vecextd", "", RULES), ("prefixed", PREFIX, prefixed)):
            cluster.case(f"{job}: the rules find their metrics", rules_find_data, prometheus, first, file)
            expressions = dashboard_expressions(job, prefix)
            cluster.case(f"{job}: the dashboard has data everywhere", all_answered, prometheus, first, expressions)
        cluster.case("a healthy cluster has no alerts", raises, prometheus, set())
        for name, scene, obstacle in (
            ("the network splits", network_splits, cluster.cannot_cut),
            ("a peer's disk fills, and writes are locked", disk_fills, cluster.cannot_fill),
        ):
            if obstacle:
                tap.skip(name, obstacle)
            else:
                cluster.case(name, scene, cluster, prometheus)
        alerts = {"VecextdDown", "DeadReplicas"}
        cluster.case("a peer dies", raises, prometheus, alerts, third.kill, lambda: write(first))
        cluster.case("another one dies", raises, prometheus, alerts | {"NoMajority"}, second.kill)


with sandbox.SandboxCluster(sandbox.enter()) as peers:
    tap.case("the dashboard is well-formed", dashboard_is_well_formed)
    # Nothing listens there. The exporter only has to exist.
    peers.settings["tracing.otlp_endpoint"] = f"http://{HOST}:{peers.free_port()}"
    main(peers)
tap.finish()
