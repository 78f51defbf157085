# backups.py: snapshots that are taken during faults, and are later restored and compared.

import io
import tarfile
import uuid
from pathlib import PurePath
from typing import NamedTuple

from desk import AT_LENGTH, DONE
from peers import wait_until

EVERYTHING = {"limit": 100_000, "with_payload": False}


def ids_in(page):
    return {point["id"] for point in page["points"]}


def points_of(ids):
    return {"points": [{"id": each, "vector": {"v": [each, 1]}, "payload": {"value": each}} for each in ids]}


class Backup(NamedTuple):
    """The sets are those of the whole collection. The file may have only some of its shards."""

    title: str
    data: bytes
    required: frozenset
    allowed: frozenset

    @classmethod
    def take(cls, desk, peer, collection):
        """None if the peer refuses or has no shard."""
        reply = desk.send(peer, "POST", f"{collection.path}/snapshots", seconds=AT_LENGTH)
        if reply.outcome != DONE:
            return None
        file, inventory = peer.directory / "snapshots" / collection.name / reply.result["name"], collection.inventory
        title = f"the snapshot {file.name} of {peer}"
        backup = cls(title, file.read_bytes(), frozenset(inventory.required), frozenset(inventory.allowed))
        return backup if backup.shards() else None

    def shards(self):
        with tarfile.open(fileobj=io.BytesIO(self.data)) as archive:
            paths = [PurePath(name).parts for name in archive.getnames()]
        return {parts[0] for parts in paths if parts[1:2] == ("segments",)}

    def restore(self, desk, peer, path, priority="snapshot"):
        file = peer.directory / "snapshots" / f"{uuid.uuid4()}.snapshot"
        file.parent.mkdir(exist_ok=True)
        file.write_bytes(self.data)
        request = {"location": file.as_uri(), "priority": priority}
        return desk.send(peer, "PUT", f"{path}/snapshots/recover", request, desk.patience(peer))

    def compare(self, desk, peer, path, selector):
        """Restores it as a new collection. The cluster must be well."""

        def ask(method, route, body=None):
            return wait_until(lambda: desk.demand(peer, method, path + route, body), f"the copy of {self.title}")

        def stored():
            pages = (ask("POST", f"/shards/{each}/points/scroll?consistency=all", EVERYTHING) for each in self.shards())
            return set().union(*map(ids_in, pages))

        wait_until(lambda: self.restore(desk, peer, path).outcome == DONE, f"the restore of {self.title}")
        found = stored()
        # A shared key keeps the points that a promoted tenant has deleted.
        if not selector and (extra := found - self.allowed):
            desk.report(f"{self.title} has the deleted or foreign points {sorted(extra)}")
        if absent := self.required - found:
            ask("PUT", "/points?wait=true", points_of(absent) | selector)  # to learn which shards they belong to
            if lost := stored() - found:
                desk.report(f"{self.title} lacks the acknowledged points {sorted(lost)}")
        desk.count("compared snapshots")
