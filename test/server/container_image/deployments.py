# deployments.py: the compose files with the manual's commands, and the chart's pods as containers of Docker.

import os
from contextlib import ExitStack, contextmanager
from pathlib import Path

import platforms
import tap
from containers import REPO, Container, docker, documented, folder, output_of
from rest import KEY, call, check_filled, check_locked, fill
from tap import same
from waiting import wait_until

PAGE = "cluster/deployment.md"
PEERS = [f"http://127.0.0.1:{port}" for port in (6333, 6343, 6353)]
UP = "docker compose up -d --wait"


@contextmanager
def project(name):
    """Yields a function that runs commands for that compose file. They neither build nor pull."""
    variables = os.environ | {"COMPOSE_FILE": f"cluster/packaging/{name}", "VECEXT_API_KEY": KEY}

    def run(commands):
        script = commands.replace("compose up", "compose up --no-build --pull never")
        return output_of("bash", "-ec", script, cwd=REPO, env=variables)

    try:
        yield run
    except Exception as error:
        error.add_note(run("docker compose logs --tail 20"))
        raise
    finally:
        run("docker compose down --volumes")


def eventually(check, *arguments):
    wait_until(lambda: [check(*arguments)], check.__name__, tolerated=(AssertionError, ChildProcessError))


def check_replicas(url):
    shards = call(url, "GET", "/collections/c/cluster")
    same([each["state"] for each in shards["local_shards"] + shards["remote_shards"]], ["Active"] * 3)
    check_filled(url)


def check_members(url):
    same(len(call(url, "GET", "/cluster")["peers"]), 3)


def one_node():
    with project("compose.yaml") as run:
        run(UP)
        check_locked(PEERS[0])
        fill(PEERS[0])
        run(f"docker compose down; {UP}")
        check_filled(PEERS[0])
        same(run("docker compose exec -T vecextd psql -Atc 'SELECT id FROM qdrant.c'"), "1")


def three_peers():
    with project("compose-cluster.yaml") as run:
        run(documented(PAGE, "export COMPOSE_FILE"))
        eventually(check_members, PEERS[0])
        fill(PEERS[0], shard_number=1, replication_factor=3)
        run("docker compose kill peer1")
        eventually(check_filled, PEERS[1])
        run(f"docker compose kill; docker compose down; {UP}")
        for url in PEERS:
            eventually(check_replicas, url)

        first = call(PEERS[0], "GET", "/cluster")["peer_id"]
        run("docker compose kill peer1")
        eventually(call, PEERS[1], "DELETE", f"/cluster/peer/{first}?force=true")
        run(documented(PAGE, "docker volume rm"))
        eventually(check_members, PEERS[0])
        call(PEERS[1], "POST", "/cluster/rebalance", {"restore_replicas": True})
        eventually(check_replicas, PEERS[0])
        same(run("docker compose exec -T peer1 psql -Atc 'SELECT id FROM qdrant.c'"), "1")


def pod(service, storage):
    config = folder({Path(path).name: text for path, text in service.files.items()})
    flags = ["--network=pods", f"--network-alias={service.host}", f"--group-add={service.volume_group}"]
    flags += [f"--workdir={service.workdir}", f"--entrypoint={service.command[0]}", "--no-healthcheck"]
    mounts = {"/var/lib/vecextd/storage": storage, "/etc/vecextd": config}
    return Container("vecextd", mounts, service.command[1:], restricted=True, flags=flags, **service.variables)


def pods():
    services = platforms.kubernetes({"key": {"api-key": KEY}}, "apiKeySecret=key,upgradePostgres=true")
    docker("network", "create", "pods")
    volumes = [folder(owner=(0, each.volume_group), mode=0o2775) for each in services]
    for is_new in (True, False):
        with ExitStack() as stack:
            containers = [stack.enter_context(pod(*each)) for each in zip(services, volumes)]
            urls = [f"http://{container.address}:6333" for container in containers]
            eventually(check_members, urls[0])
            if is_new:
                fill(urls[0], shard_number=1, replication_factor=3)
            for container, url in zip(containers, urls):
                eventually(check_replicas, url)
                same(container.run("psql", "-Atc", "SELECT id FROM qdrant.c"), "1")
                same("nothing to upgrade" in container.log, not is_new)


if __name__ == "__main__":
    tap.case("Compose: one node keeps its points in the volume", one_node)
    tap.case("Compose: three peers survive kills and new containers, and the first is replaced", three_peers)
    tap.case("the chart's pods form a cluster with a read-only root and no capabilities, and psql works", pods)
    tap.finish()
