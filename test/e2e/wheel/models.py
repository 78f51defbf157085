"""Python functions as models: who can call them, and how they outlive the process that started the server."""

import json
import os
import socket
import subprocess
import sys
import urllib.error

import pytest
from first_answer import call
from installed import has, refused, rows, toy_model, vecext
from tap import same

EMBED = "SELECT vector_dims(vecext_embed('toy', 'a'))"
FIRST_USER = """
import sys, vecext
with vecext.start(sys.argv[1], models={"toy": lambda texts: 1 / 0}):
    print(flush=True)
    sys.stdin.read()
"""


def test_only_the_server_has_the_key_of_a_model(db):
    same((db.path / ".models").stat().st_mode & 0o777, 0o600)
    port = json.loads((db.path / ".models").read_text())["ports"]["toy"]
    with pytest.raises(urllib.error.HTTPError, match="401"):
        call(f"http://127.0.0.1:{port}", "POST", "/v1/embeddings")
    same(rows(db, EMBED), [(64,)])


def test_a_fork_does_not_take_the_calls_of_its_parent(db):
    if not (child := os.fork()):
        db.stop()
        os._exit(0)
    os.waitpid(child, 0)
    same(rows(db, EMBED), [(64,)])


def test_bad_models_are_named(db, saved):
    has(refused(vecext.start, models={"a b": toy_model}, kind=ValueError), "'a b'")
    has(refused(vecext.start, models={"a": "b"}, kind=TypeError), "'b'")
    has(refused(vecext.start, db.path, models={"new": toy_model}, kind=vecext.StartError), "without the model new")
    for function, part in ((lambda texts: [], "0 vectors for 1 texts"), (lambda texts: [[float("nan")]], "ValueError")):
        with vecext.start(db.path, models={"toy": function}):
            text = refused(db.load, saved("a\nb\n"), table="none", embed="a", model="toy", kind=vecext.ModelError)
        vecext.start(db.path, models={"toy": toy_model}).stop()
        has(text, part)


def test_a_later_user_takes_a_model_over_and_no_proxy_sees_the_texts(saved, tmp_path):
    folder = tmp_path / "data"
    folder.mkdir()
    (folder / ".reserve.off").touch()
    with socket.socket() as proxy:
        proxy.bind(("127.0.0.1", 0))  # it refuses all connections
        variables = {"http_proxy": f"http://127.0.0.1:{proxy.getsockname()[1]}", "no_proxy": "", "NO_PROXY": ""}
        environment = {**os.environ, **variables, "PYTHONPATH": os.pathsep.join(sys.path)}
        words = [sys.executable, "-P", "-c", FIRST_USER, folder]
        with subprocess.Popen(words, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as first:
            first.stdout.readline()
            db = vecext.start(folder)
        with db:
            path = saved("a\nrefund\n")
            has(refused(db.load, path, embed="a", model="toy", kind=vecext.ModelError), "start(models=...)")
            with socket.socket() as other, pytest.raises(OSError, match="in use"):
                other.bind(("127.0.0.1", json.loads((folder / ".models").read_text())["ports"]["toy"]))
            with vecext.start(folder, models={"toy": toy_model}):
                db.load(path, embed="a", model="toy")
                same(db.search("t", "money")[0].row["a"], "refund")
    has(refused(db.search, "t", "money", kind=vecext.StartError), "stop()")
