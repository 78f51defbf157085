# rest_peer.py: a server of Qdrant's REST API as a peer.
import uuid
from urllib.parse import quote

import httpx
from peer import READS, ROUTES, Answer, Step


class RestPeer:
    def __init__(self, url: str) -> None:
        # A name of its own, so that it touches no other collection of the server.
        self.collection = f"compare_{uuid.uuid4().hex}"
        self.url = f"{url.rstrip('/')}/collections/{self.collection}"
        self.http = httpx.Client(timeout=120, trust_env=False)

    def ask(self, step: Step) -> Answer:
        method, path = ROUTES[step.operation]
        if step.operation == "delete_index":
            path += quote(step.body, safe="")
        body = None if method == "DELETE" else step.body
        response = self.http.request(method, self.url + path, params={"wait": "true"}, json=body)
        if not response.is_success:
            return Answer("refused" if response.is_client_error else "failed", response.text, response.status_code)
        return Answer("served", response.json()["result"] if step.operation in READS else None, response.status_code)

    def drop(self) -> None:
        self.http.delete(self.url)
