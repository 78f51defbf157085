# grpc_call.py: calls of the service qdrant.Collections with protoc and curl, so that cluster
# tests need no package registry. Messages are in protobuf's text format.

import re
import struct
import subprocess
from urllib.parse import unquote

from peers import HOST, PATIENCE, REPO

PROTOS = REPO / "cluster/api/grpc/proto"


def _run(command, data):
    return subprocess.run(command, input=data, cwd=PROTOS, check=True, capture_output=True, timeout=PATIENCE)


def grpc_call(peer, method, request):
    """Returns the status code, and the error's text or the response on one line without its time."""
    service = (PROTOS / "collections_service.proto").read_text()
    asked, answered = re.search(rf"rpc {method}\s*\((\w+)\)\s*returns\s*\((\w+)\)", service).groups()
    message = _run(["protoc", f"--encode=qdrant.{asked}", "collections.proto"], request.encode()).stdout
    command = ["curl", "-sS", "--noproxy", "*", "--http2-prior-knowledge", "-D", "/dev/stderr", "--data-binary", "@-"]
    command += ["-H", "content-type: application/grpc", "-H", "te: trailers"]
    command += ["-H", f"api-key: {peer.settings.get('service.api_key', '')}"]
    command += [f"http://{HOST}:{peer.grpc_port}/qdrant.Collections/{method}"]
    done = _run(command, struct.pack(">BI", 0, len(message)) + message)
    headers = dict(re.findall(r"(grpc-\w+): (.*)\r", done.stderr.decode()))
    if code := int(headers["grpc-status"]):
        return code, unquote(headers["grpc-message"])
    text = _run(["protoc", f"--decode=qdrant.{answered}", "collections.proto"], done.stdout[5:]).stdout.decode()
    return 0, " ".join(re.sub(r"(?m)^time: .*", "", text).split())
