# grpc_call.py: calls of the public gRPC services with protoc and curl, so that cluster
# tests need no package registry. Messages are in protobuf's text format.

import re
import struct
import subprocess
from urllib.parse import unquote

from peers import PATIENCE, REPO

PROTOS = REPO / "cluster/api/grpc/proto"


def _run(command, data):
    return subprocess.run(command, input=data, cwd=PROTOS, check=True, capture_output=True, timeout=PATIENCE)


def grpc_call(peer, method, request, service="Collections", metadata=None):
    """Returns the status code, and the error's text or the response on one line without its time."""
    proto = f"{service.lower()}_service.proto"
    methods = (PROTOS / proto).read_text()
    asked, answered = re.search(rf"rpc {method}\s*\((\w+)\)\s*returns\s*\((\w+)\)", methods).groups()
    message = _run(["protoc", f"--encode=qdrant.{asked}", proto], request.encode()).stdout
    command = ["curl", "-sS", "--noproxy", "*", "--http2-prior-knowledge", "-D", "/dev/stderr", "--data-binary", "@-"]
    command += ["-H", "content-type: application/grpc", "-H", "te: trailers"]
    command += ["-H", f"api-key: {peer.settings.get('service.api_key', '')}"]
    command += [f"-H{name}: {value}" for name, value in (metadata or {}).items()]
    command += [f"http://{peer.host}:{peer.grpc_port}/qdrant.{service}/{method}"]
    done = _run(command, struct.pack(">BI", 0, len(message)) + message)
    headers = dict(re.findall(r"(grpc-\w+): (.*)\r", done.stderr.decode()))
    if "grpc-status" not in headers:
        raise ConnectionError(f"the call ended without a status: {done.stderr!r}")
    if code := int(headers["grpc-status"]):
        return code, unquote(headers["grpc-message"])
    text = _run(["protoc", f"--decode=qdrant.{answered}", proto], done.stdout[5:]).stdout.decode()
    return 0, " ".join(re.sub(r"(?m)^time: .*", "", text).split())
