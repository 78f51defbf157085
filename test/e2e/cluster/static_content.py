# static_content.py: /dashboard over HTTP, for each way to set service.static_content_dir, and what the log says.
# test/unit/cluster/static_content_test.cpp has the lookups in a folder.

import contextlib
import gzip
import os

import tap
from peers import REPO

BUILT = REPO / "cluster/dashboard/built"
SETTINGS = {"service.api_key": "key"}


def fetch(node, path, method="GET", **headers):
    """Without a key. The path is sent as it is."""
    with contextlib.closing(node.connect()) as connection:
        connection.request(method, path, headers={name.replace("_", "-"): value for name, value in headers.items()})
        response = connection.getresponse()
        response.body = response.read()
    return response


def restart_with(node, folder, enabled=None):
    """Returns the new lines of the log."""
    node.stop()
    known = len(node.log())
    node.settings |= {"service.static_content_dir": folder, "service.enable_static_content": enabled}
    return node.start().log()[known:].splitlines()


def make_site(node, name):
    folder = node.directory / name
    (folder / "assets").mkdir(parents=True)
    (folder / "index.html").write_text(name)
    return folder


def expect_built_in(node, log, level, text):
    assert any(level in line and line.endswith(text) for line in log), log
    tap.same(fetch(node, "/dashboard/").body, (BUILT / "index.html").read_bytes())


def test_the_binary_has_the_files_of_built_and_serves_them_without_a_key(node):
    for file in BUILT.iterdir():
        path = f"/dashboard/{file.name}"
        plain, packed, head = fetch(node, path), fetch(node, path, accept_encoding="gzip"), fetch(node, path, "HEAD")
        assert plain.body == gzip.decompress(packed.body) == file.read_bytes(), f"{path} is not {file}"
        tap.same((head.status, head.body, int(head.headers["content-length"])), (200, b"", len(plain.body)))
        tap.same(fetch(node, path, if_none_match=packed.headers["etag"]).status, 304)
    redirect = fetch(node, "/dashboard")
    tap.same((redirect.status, redirect.headers["location"]), (302, "dashboard/"))
    tap.same(fetch(node, "/collections").status, 401)


def test_static_is_served_only_if_the_setting_names_it(node):
    log = restart_with(node, "./static")
    expect_built_in(node, log, "INFO", f"{node.directory}/static is not served: No such file or directory")
    make_site(node, "static")
    expect_built_in(
        node, restart_with(node, None), "INFO", "./static is not served unless service.static_content_dir names it"
    )
    restart_with(node, "./static")
    tap.same(fetch(node, "/dashboard/").body, b"static")


def test_a_folder_is_served_is_never_left_and_can_be_replaced(node):
    site = make_site(node, "site")
    large = os.urandom(3_000_000)
    (site / "assets/large.wasm").write_bytes(large)
    (site / "assets/app.js").write_text("let a;" * 10_000)
    (node.directory / "secret").write_text("secret")
    (site / "out").symlink_to("../secret")
    os.mkfifo(site / "pipe")
    assert any(line.endswith(f"/dashboard serves the folder {site}") for line in restart_with(node, site))
    assert fetch(node, "/dashboard/assets/large.wasm").body == large
    packed = fetch(node, "/dashboard/assets/app.js", accept_encoding="gzip", via="1.1 proxy")
    tap.same(gzip.decompress(packed.body), b"let a;" * 10_000)
    for name in ("../secret", "%2e%2e%2fsecret", "out", "pipe", "dashboard.js"):
        tap.same(fetch(node, f"/dashboard/{name}").status, 404, name)
    site.rename(node.directory / "old")
    tap.same(fetch(node, "/dashboard/").status, 404)
    make_site(node, "new").rename(site)
    tap.same(fetch(node, "/dashboard/").body, b"new")


def test_an_unusable_folder_is_explained_and_the_built_in_pages_are_served(node):
    (node.directory / "empty").mkdir()
    (node.directory / "index.html").write_text("beside the storage")
    for folder, reason in {
        node.directory / "absent": "No such file or directory",
        node.log_file: "it is not a folder",
        node.directory / "empty": "cannot open its index.html: No such file or directory",
        node.directory: "it contains storage.storage_path, which anybody could then read",
    }.items():
        expect_built_in(
            node, restart_with(node, folder), "WARN", f"service.static_content_dir {folder} is not served: {reason}"
        )
    site = make_site(node, "configured")
    (site / "keys.yaml").write_text("log_level: INFO")
    node.stop().settings["service.static_content_dir"] = site
    log = node.start("--config-path", site / "keys.yaml").log().splitlines()
    expect_built_in(node, log, "WARN", "it contains a configuration file, which anybody could then read")


def test_enable_static_content_turns_the_pages_off(node):
    restart_with(node, make_site(node, "unwanted"), enabled=False)
    for path in ("/dashboard", "/dashboard/", "/dashboard/index.html"):
        tap.same(node.request("GET", path).status, 404, path)
