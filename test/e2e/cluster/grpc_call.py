# grpc_call.py: calls of the public gRPC services with grpcio. Messages are in protobuf's text format.
#
# Debian's python3-grpcio and protoc suffice, so cluster tests need no package registry.

import re
import subprocess

import grpc
from peers import PATIENCE, REPO

PROTOS = REPO / "cluster/api/grpc/proto"
CHANNEL_OPTIONS = {
    "grpc.enable_http_proxy": 0,
    "grpc.enable_retries": 0,
    "grpc.max_receive_message_length": -1,
    "grpc.min_reconnect_backoff_ms": 10_000,  # despite its name, the timeout for connecting
    "grpc.use_local_subchannel_pool": 1,  # a new channel must not inherit another's failure
}


class Method:
    def __init__(self, service, name):
        self.path, self._proto = f"/qdrant.{service}/{name}", f"{service.lower()}_service.proto"
        signature = re.search(rf"rpc {name}\s*\((\w+)\)\s*returns\s*\((\w+)\)", (PROTOS / self._proto).read_text())
        self._request, self._response = signature.groups()

    def encode(self, request):
        return self._protoc(f"--encode=qdrant.{self._request}", request.encode())

    def decode(self, response):
        return self._protoc(f"--decode=qdrant.{self._response}", response).decode()

    def _protoc(self, option, data):
        command = ["protoc", option, self._proto]
        return subprocess.run(command, input=data, cwd=PROTOS, check=True, capture_output=True, timeout=PATIENCE).stdout


def open_channel(host, port):
    return grpc.insecure_channel(f"ipv4:{host}:{port}", list(CHANNEL_OPTIONS.items()))


def grpc_call(peer, method, request, service="Collections", metadata=None, seconds=PATIENCE):
    """Returns the status code, and the error's text or the response on one line without its time."""
    called = Method(service, method)
    headers = {"api-key": peer.settings.get("service.api_key")} | (metadata or {})
    pairs = [(name.lower(), str(value)) for name, value in headers.items() if value not in (None, "")]
    with open_channel(peer.host, peer.grpc_port) as channel:
        try:
            response = channel.unary_unary(called.path)(called.encode(request), timeout=seconds, metadata=pairs)
        except grpc.RpcError as error:
            return error.code().value[0], error.details()
    return 0, " ".join(re.sub(r"(?m)^time: .*", "", called.decode(response)).split())
