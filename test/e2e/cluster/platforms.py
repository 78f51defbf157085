# platforms.py: what Kubernetes, Docker Compose and systemd would run, read from cluster/packaging.
#
# Each function returns a Service for each peer. Helm and Docker Compose render their own files.

import json
import os
import re
import shlex
import subprocess
from typing import NamedTuple

import yaml
from manual import defaults_of
from peers import REPO

PACKAGING = REPO / "cluster/packaging"
CONFIG = "/etc/vecextd/config.yaml"
SERVER = ("/usr/bin/vecextd", "--config-path", CONFIG)


class Service(NamedTuple):
    host: str  # the name under which the others find it
    command: list[str]
    variables: dict[str, str]
    workdir: str
    files: dict[str, str]  # contents by path
    health_checks: list[list[str]]  # commands that succeed on its machine when it is ready
    before_stop: list[str] | None = None
    volume_group: int | None = None  # if set, root owns the volume, and this group may write to it


def _output(*command, **variables):
    return subprocess.run(command, env=os.environ | variables, check=True, stdout=subprocess.PIPE, text=True).stdout


def _assignments(words):
    return dict(word.split("=", 1) for word in words)


def _packaged_config():
    return {CONFIG: (PACKAGING / "config.yaml").read_text()}


def _http_check(port, path):
    return ["curl", "-sSf", "--noproxy", "*", f"http://127.0.0.1:{port}{path}"]


def systemd(**more):
    """With the /etc/default/vecextd of docs/cluster/setup.md, and more variables."""
    unit = dict(re.findall(r"^(\w+)=(.*)$", (PACKAGING / "vecextd.service").read_text(), re.MULTILINE))

    def service(host):
        variables = _assignments(unit["Environment"].split()) | defaults_of(host) | more
        command = shlex.split(re.sub(r"\$(\w+)", lambda match: variables.get(match[1], ""), unit["ExecStart"]))
        checks = [_http_check(6333, "/readyz")]
        return Service(host, command, variables, unit["WorkingDirectory"], _packaged_config(), checks)

    return [service(host) for host in "abc"]


def compose(**variables):
    """With what the image's entry point chooses for these volumes. The suite container_image runs the real one."""
    file = PACKAGING / "compose-cluster.yaml"
    project = json.loads(_output("docker-compose", "-f", file, "config", "--format", "json", **variables))
    return [
        Service(
            host=name,
            command=[*SERVER, *service["command"]],
            variables={"QDRANT__SERVICE__HOST": "0.0.0.0"} | service["environment"],
            workdir="/var/lib/vecextd",
            files=_packaged_config(),
            health_checks=[_http_check(6333, "/readyz")],
        )
        for name, service in project["services"].items()
    ]


def kubernetes(secrets, values):
    """The release db in the namespace shop. `secrets` has each secret's contents by key."""
    manifests = _output("helm", "template", "db", PACKAGING / "chart", "--namespace", "shop", "--set", values)
    objects = {each["kind"]: each for each in yaml.safe_load_all(manifests)}
    sources = secrets | {objects["ConfigMap"]["metadata"]["name"]: objects["ConfigMap"]["data"]}
    name, spec = objects["StatefulSet"]["metadata"]["name"], objects["StatefulSet"]["spec"]
    pods = [f"{name}-{number}" for number in range(spec["replicas"])]
    return [_pod(pod, f"{pod}.{spec['serviceName']}.shop.svc", spec["template"]["spec"], sources) for pod in pods]


def _pod(name, host, spec, sources):
    (container,) = spec["containers"]
    ports = {port["name"]: port["containerPort"] for port in container["ports"]}
    probes = [container[f"{kind}Probe"]["httpGet"] for kind in ("startup", "liveness", "readiness")]
    return Service(
        host=host,
        command=container["command"],
        variables=_pod_variables(name, container["env"], sources),
        workdir=container["workingDir"],
        files=_mounted_files(container["volumeMounts"], spec["volumes"], sources),
        health_checks=[_http_check(ports[probe["port"]], probe["path"]) for probe in probes],
        before_stop=container["lifecycle"]["preStop"]["exec"]["command"],
        volume_group=spec["securityContext"]["fsGroup"],
    )


def _pod_variables(pod, entries, sources):
    variables = {}
    for entry in entries:
        match entry:
            case {"value": text}:
                value = re.sub(r"\$\((\w+)\)", lambda match: variables[match[1]], text)
            case {"valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}:
                value = pod
            case {"valueFrom": {"fieldRef": {"fieldPath": path}}} if path.startswith("metadata.labels["):
                value = ""  # no node has given these pods a zone
            case {"valueFrom": {"secretKeyRef": source} | {"configMapKeyRef": source}}:
                value = sources[source["name"]][source["key"]]
            case _:
                raise AssertionError(f"an unknown kind of variable: {entry}")
        variables[entry["name"]] = value
    return variables


def _mounted_files(mounts, volumes, sources):
    folders, files = {mount["name"]: mount["mountPath"] for mount in mounts}, {}
    for volume in volumes:
        match volume:
            case {"configMap": {"name": source}} | {"secret": {"secretName": source}}:
                files |= {f"{folders[volume['name']]}/{key}": text for key, text in sources[source].items()}
    return files
