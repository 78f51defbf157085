# transfers.py: snapshots to and from a node, and tar archives to look into or to change.
import contextlib
import io
import json
import subprocess
import tarfile
from pathlib import Path
from urllib.parse import quote

from peers import Answer
from tap import same

BOUNDARY = "d74496d66958873e"
FORM_HEAD = (
    f'--{BOUNDARY}\r\nContent-Disposition: form-data; name="snapshot"; filename="a.snapshot"\r\n'
    "Content-Type: application/octet-stream\r\n\r\n"
).encode()
FORM_END = f"\r\n--{BOUNDARY}--\r\n".encode()
FORM = {"content-type": f"multipart/form-data; boundary={BOUNDARY}"}


def owner_path(name=None, shard=None):
    return ("" if name is None else f"/collections/{quote(name, safe='')}") + (
        "" if shard is None else f"/shards/{shard}"
    )


def fetch(node, path, headers=None, method="GET"):
    """Returns the response and its body."""
    with contextlib.closing(node.connect()) as connection:
        connection.request(method, path, headers=headers or {})
        response = connection.getresponse()
        return response, response.read()


def download(node, path):
    response, data = fetch(node, path)
    assert response.status == 200, (response.status, data)
    return data


def snapshot_of(node, name=None, shard=None):
    """Creates one, downloads it and deletes it."""
    snapshots = owner_path(name, shard) + "/snapshots"
    path = f"{snapshots}/{quote(node.post(snapshots)['name'])}"
    data = download(node, path)
    node.delete(path)
    return data


def upload(node, name, data, shard=None, query="", headers=None):
    """`data` is bytes, or the path of a file, which is sent in chunks."""

    def chunks():
        yield FORM_HEAD
        with data.open("rb") as file:
            yield from iter(lambda: file.read(1 << 20), b"")
        yield FORM_END

    body = chunks() if isinstance(data, Path) else FORM_HEAD + data + FORM_END
    with contextlib.closing(node.connect()) as connection:
        connection.request("POST", f"{owner_path(name, shard)}/snapshots/upload{query}", body, FORM | (headers or {}))
        response = connection.getresponse()
        text = response.read().decode()
    return Answer(response.status, json.loads(text) if "json" in response.getheader("content-type", "") else text)


def restore(node, name, data, shard=None, query=""):
    answer = upload(node, name, data, shard, query)
    assert answer.status == 200 and answer.body["status"] == "ok", answer


def refused(answer, status, words):
    assert answer.status == status and words in answer.error, answer


def require_no_leftovers(node):
    same(node.psql("SELECT relname FROM pg_class WHERE relname LIKE 'staged%'"), "", "staged tables")
    same([*node.directory.glob("snapshots/.*"), *node.storage.glob("tmp/*")], [], "unfinished files")


def unpack(data, directory):
    directory.mkdir(parents=True)
    subprocess.run(["tar", "-x", "-C", directory], input=data, check=True)
    return directory


def pack(directory, *options):
    command = ["tar", "--sparse", "--format=gnu", *options, "-c", "-C", directory, "."]
    return subprocess.run(command, check=True, capture_output=True).stdout


def file_in(data, name):
    with tarfile.open(fileobj=io.BytesIO(data)) as archive:
        return archive.extractfile(name).read()
