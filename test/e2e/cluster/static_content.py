# static_content.py: /dashboard over HTTP, for each way to set service.static_content_dir, and what the log says.
# test/unit/cluster/static_content_test.cpp has the lookups in a folder.

import contextlib
import gzip
import os

import tap
from peers import REPO, Cluster

BUILT = REPO / "cluster/dashboard/built"


def fetch(path, method="GET", **headers):
    """Without a key. The path is sent as it is."""
    with contextlib.closing(node.connect()) as connection:
        connection.request(method, path, headers={name.replace("_", "-"): value for name, value in headers.items()})
        response = connection.getresponse()
        response.body = response.read()
    return response


def restart_with(folder, enabled=None):
    """Returns the new lines of the log."""
    node.stop()
    known = len(node.log())
    node.settings |= {"service.static_content_dir": folder, "service.enable_static_content": enabled}
    return node.start().log()[known:].splitlines()


def make_site(name):
    folder = node.directory / name
    (folder / "assets").mkdir(parents=True)
    (folder / "index.html").write_text(name)
    return folder


def expect_built_in(log, level, text):
    assert any(level in line and line.endswith(text) for line in log), log
    tap.same(fetch("/dashboard/").body, (BUILT / "index.html").read_bytes())


def built_in_files():
    for file in BUILT.iterdir():
        path = f"/dashboard/{file.name}"
        plain, packed, head = fetch(path), fetch(path, accept_encoding="gzip"), fetch(path, "HEAD")
        assert plain.body == gzip.decompress(packed.body) == file.read_bytes(), f"{path} is not {file}"
        tap.same((head.status, head.body, int(head.headers["content-length"])), (200, b"", len(plain.body)))
        tap.same(fetch(path, if_none_match=packed.headers["etag"]).status, 304)
    redirect = fetch("/dashboard")
    tap.same((redirect.status, redirect.headers["location"]), (302, "dashboard/"))
    tap.same(fetch("/collections").status, 401)


def default_folder_of_qdrant():
    log = restart_with("./static")
    expect_built_in(log, "INFO", f"{node.directory}/static is not served: No such file or directory")
    make_site("static")
    expect_built_in(restart_with(None), "INFO", "./static is not served unless service.static_content_dir names it")
    restart_with("./static")
    tap.same(fetch("/dashboard/").body, b"static")


def other_folder():
    site = make_site("site")
    large = os.urandom(3_000_000)
    (site / "assets/large.wasm").write_bytes(large)
    (site / "assets/app.js").write_text("let a;" * 10_000)
    (node.directory / "secret").write_text("secret")
    (site / "out").symlink_to("../secret")
    os.mkfifo(site / "pipe")
    assert any(line.endswith(f"/dashboard serves the folder {site}") for line in restart_with(site))
    assert fetch("/dashboard/assets/large.wasm").body == large
    tap.same(gzip.decompress(fetch("/dashboard/assets/app.js", accept_encoding="gzip").body), b"let a;" * 10_000)
    for name in ("../secret", "%2e%2e%2fsecret", "out", "pipe", "dashboard.js"):
        tap.same(fetch(f"/dashboard/{name}").status, 404, name)
    site.rename(node.directory / "old")
    tap.same(fetch("/dashboard/").status, 404)
    make_site("new").rename(site)
    tap.same(fetch("/dashboard/").body, b"new")


def unusable_folders():
    (node.directory / "empty").mkdir()
    (node.directory / "index.html").write_text("beside the storage")
    for folder, reason in {
        node.directory / "absent": "No such file or directory",
        node.log_file: "it is not a folder",
        node.directory / "empty": "cannot open its index.html: No such file or directory",
        node.directory: "it contains storage.storage_path, which anybody could then read",
    }.items():
        expect_built_in(restart_with(folder), "WARN", f"service.static_content_dir {folder} is not served: {reason}")
    site = make_site("configured")
    (site / "keys.yaml").write_text("log_level: INFO")
    node.stop().settings["service.static_content_dir"] = site
    log = node.start("--config-path", site / "keys.yaml").log().splitlines()
    expect_built_in(log, "WARN", "it contains a configuration file, which anybody could then read")


def turned_off():
    restart_with(make_site("unwanted"), enabled=False)
    for path in ("/dashboard", "/dashboard/", "/dashboard/index.html"):
        tap.same(node.request("GET", path).status, 404, path)


with Cluster() as cluster:
    node = cluster.single({"service.api_key": "key"}).start()
    cluster.case("the binary has the files of built/, and serves them without a key", built_in_files)
    cluster.case("./static is served only if the setting names it", default_folder_of_qdrant)
    cluster.case("a folder is served, is never left, and can be replaced", other_folder)
    cluster.case("an unusable folder is explained, and the built-in pages are served", unusable_folders)
    cluster.case("enable_static_content turns the pages off", turned_off)
tap.finish()
