# in_cluster.py: the dashboard of three peers that want keys: access, shard keys, transfers and a lost peer.

import gate
import samples
import search_scenes as searching
import tap
from browser import FILES, Browser
from data_scenes import downloaded
from peers import Cluster, wait_until
from tokens import signed_token

KEY, READER = "the-manager", "the-reader"


def visit_all(browser):
    """The empty console after the case shows that no screen asked for what the key may not have."""
    for name in ("Collections", "products", "Indexes", "Search", "Settings", "Snapshots", "Console", "Node", "Cluster"):
        browser.click(name)
        browser.settle()
        tap.same(browser.texts("[role=alert]"), [], name)


def signing_in(browser, peer):
    browser.expect(401)
    browser.open(peer.url)
    browser.type("API key or token", "wrong")
    browser.click("Sign in")
    browser.sees("Invalid API key")
    browser.picture("sign-in")
    browser.type("API key or token", KEY)
    browser.click("Sign in")
    browser.sees("Full access")
    browser.go("collections/products/search?like=3")
    shown, snippets = searching.hits(browser, "Approximate"), searching.snippets_of(browser)
    assert KEY not in str(snippets) + browser.run("return JSON.stringify(localStorage)")
    searching.same_points(searching.by_curl(snippets["curl"], KEY), shown, "curl")
    searching.same_points(searching.by_python([snippets["Python"]], KEY)[0], shown, "Python")
    snapshot = peer.post("/collections/products/snapshots")
    browser.click("Snapshots", ".tabs a")
    browser.click("Download")
    downloaded(browser, snapshot)
    browser.click("Forget the key")
    browser.sees("Sign in to vecext")


def read_only(browser, peer):
    browser.expect("403")  # a plain key's access is learnt by one refused request
    browser.sign_in(peer.url, READER)
    assert all(browser.is_greyed(name) for name in ("New collection", "Upload a Qdrant snapshot", "Delete"))
    browser.click("New collection")
    browser.sees("This needs a key with full access")
    browser.picture("read-only")
    visit_all(browser)
    assert browser.is_greyed("Rebalance")
    browser.go("collections/products/points?point=1")
    assert browser.is_greyed("Edit") and browser.is_greyed("Delete")


def one_collection(browser, peer):
    browser.sign_in(peer.url, signed_token(KEY, access=[{"collection": "products", "access": "prw"}]))
    browser.shows("td.main a", ["products"])
    visit_all(browser)
    browser.sees("This key cannot see the cluster")
    browser.go("collections/products/snapshots")
    assert browser.is_greyed("Make a snapshot")
    browser.go("collections/products/points?point=1")
    browser.click("Edit")
    browser.type("Payload", '{"title": "By token"}')
    browser.click("Save")
    browser.sees("The payload is saved")
    tap.same(peer.get("/collections/products/points/1")["payload"], {"title": "By token"})


def shard_keys(browser, peer):
    def payload(key):
        return peer.post("/collections/tenants/points", {"ids": [1], "shard_key": key, "with_payload": True})[0][
            "payload"
        ]

    settings = {"vectors": {"size": 2, "distance": "Dot"}, "sharding_method": "custom", "replication_factor": 2}
    peer.put("/collections/tenants", settings | {"shard_number": 1})
    for key in ("7", 7):
        peer.put("/collections/tenants/shards", {"shard_key": key})
        points = [{"id": 1, "vector": [1, 2], "payload": {"of": type(key).__name__}}]
        peer.put("/collections/tenants/points?wait=true", {"points": points, "shard_key": key})
    browser.sign_in(peer.url, KEY, "collections/tenants")
    browser.choose("Shard key", "Shard key 7")
    browser.shows(".points td", ["1", "7", "int"])
    browser.picture("shard-keys")
    browser.go("collections/tenants/points?point=1")
    browser.until(lambda: sorted(browser.texts("dialog .menu a")) == ['Shard key "7"', "Shard key 7"], "both keys")
    browser.click("Shard key 7", "a")
    browser.click("Edit")
    browser.type("Payload", '{"of": "edited"}')
    browser.click("Save")
    browser.sees("The payload is saved")
    tap.same([payload(7), payload("7")], [{"of": "edited"}, {"of": "str"}])
    browser.click("Similar")
    browser.shows("[aria-label='Shard key'] :checked", ["Shard key 7"])


def transfers(browser, a, b):
    def shards():
        return a.get("/collections/products/cluster")

    layout = shards()
    on_b = {shard["shard_id"] for shard in layout["remote_shards"] if shard["peer_id"] == b.id}
    shard = next(shard["shard_id"] for shard in layout["local_shards"] if shard["shard_id"] not in on_b)
    browser.sign_in(a.url, KEY, "cluster")
    browser.sees("3 peers")
    gate.install(b)
    with gate.closed_for_builds(b):
        a.post(
            "/collections/products/cluster",
            {"move_shard": {"shard_id": shard, "from_peer_id": a.id, "to_peer_id": b.id}},
        )
        browser.sees(f"Moving shard {shard} of products")
        browser.picture("transfer")
        browser.click("Abort")
        browser.sees("Abort the transfer?")
        browser.click("Abort")
        browser.sees("The transfer is aborted")
    wait_until(lambda: shards() == layout, "the old places")
    browser.click_in_row(str(b.id), "Drain")
    browser.sees("Move shard")
    browser.click("Cancel")
    browser.click("Rebalance")
    browser.sees("No shard needs to move")


def lost_peer(browser, a, c):
    def active():
        layout = a.get("/collections/products/cluster")
        return [shard["state"] for shard in layout["local_shards"] + layout["remote_shards"]].count("Active")

    c.kill()
    wait_until(
        lambda: a.post("/collections/products/points/payload?wait=true", {"payload": {"seen": 1}, "filter": {}}),
        "an update",
    )
    browser.sign_in(a.url, KEY, "cluster")
    browser.sees("replicas are dead")
    browser.sees("Unreachable")
    browser.picture("cluster")
    browser.click("Only with transfers or faults")
    browser.shows(".placement td a", ["products"])
    browser.click("products")
    browser.sees("2 replicas are left out")
    browser.picture("indexes-without-a-peer")
    browser.click("Cluster")
    browser.click_in_row(str(c.id), "Remove the peer")
    browser.expect(400)
    browser.click("Remove")
    browser.find("[role=alert]")
    browser.click(None, "input")
    browser.click("Remove")
    browser.sees("2 peers")
    tap.same(active(), 4)
    browser.click("Restore replicas")
    browser.sees("Copy shard")
    browser.picture("restore-replicas")
    browser.click("Start")
    wait_until(lambda: active() == 6, "the restored replicas")


def new_token(browser, peer):
    browser.sign_in(peer.url, KEY, "node")
    browser.click("New token")
    browser.type("Collection", "products")
    browser.click("Sign")
    headers = {"api-key": browser.find("pre").text}
    browser.picture("token")
    requests = (("GET", "/collections/products"), ("POST", "/collections/products/snapshots"), ("GET", "/cluster"))
    tap.same([peer.request(*request, headers=headers).status for request in requests], [200, 403, 403])
    browser.sign_in(peer.url, signed_token(KEY, access="m"), "node")
    assert browser.is_greyed("New token")


def absent_peer(browser, a, b):
    browser.driver.get("about:blank")  # the last screen would poll the stopped peer
    b.kill()
    a.stop().start("--reinit")
    browser.sign_in(a.url, KEY, "cluster")
    browser.sees(f"Peer {b.id} has replicas, but is not in the cluster")
    browser.picture("absent-peer")
    browser.click("Remove the absent peer")
    browser.click(None, "input")
    browser.click("Remove")
    browser.misses("is not in the cluster")
    tap.same(a.get("/collections/products/cluster")["remote_shards"], [])


settings = FILES | {"service.api_key": KEY, "service.read_only_api_key": READER, "service.jwt_rbac": True}
with Cluster(settings) as cluster, Browser() as browser:
    a, b, c = cluster.start(3)
    samples.load_products(a, count=600, replication_factor=2)
    browser.case("a key is asked for, used and forgotten", signing_in, a)
    browser.case("points of two shard keys stay apart", shard_keys, a)
    browser.case("the form makes a token with limited access", new_token, a)
    browser.case("a read-only key sees all, with greyed buttons", read_only, a)
    browser.case("a token sees one collection, and edits its points", one_collection, a)
    browser.case("a transfer is shown and aborted", transfers, a, b)
    browser.case("a lost peer is removed, and its replicas are restored", lost_peer, a, c)
    browser.case("a peer that is absent after --reinit is removed", absent_peer, a, b)
tap.finish()
