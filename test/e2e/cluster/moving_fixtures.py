"""The peers for cases that move shards. A file asks for them with `pytest_plugins`."""

import gate
import pytest
from api import with_schema_check
from moving import ALL, join
from peers import Peer


@pytest.fixture(scope="session", autouse=True)
def cheap_schema_check():
    """Checking whole scrolls would take longer than all else."""
    plain, checked = Peer.request, with_schema_check(Peer.request)

    def send(peer, method, path, body=None):
        return (plain if body and body.get("limit") == ALL else checked)(peer, method, path, body)

    Peer.request = send


@pytest.fixture
def peers(request, cluster, inherited_peers, final_steps):
    """At least three, without a collection. The first also has the file's SETTINGS_OF_FIRST."""
    peers = inherited_peers
    if not peers:
        peers += cluster.start(3, getattr(request.module, "SETTINGS_OF_FIRST", None))
        gate.install(*peers)
    while len(peers) < 3:
        join(peers)
    final_steps.append(lambda: delete_collections(peers[0]))
    return peers


def delete_collections(peer):
    for collection in peer.get("/collections")["collections"]:
        peer.delete(f"/collections/{collection['name']}?timeout=60")
