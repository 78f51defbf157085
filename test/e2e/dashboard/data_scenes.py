# data_scenes.py: collections, points and snapshots, with ordinary and with extreme data.

import hashlib
from urllib.parse import quote

import samples
import stand_in
import tap
from selenium.webdriver import Keys

ODD = f"collections/{quote(samples.ODD_NAME, safe='')}"


def first_steps(browser, node):
    browser.open(node.url)
    browser.sees("No collections yet")
    browser.find("button", "Upload a Qdrant snapshot")
    browser.picture("start")
    browser.click("New collection")
    browser.type("Name", "a/b")
    browser.type("Dimensions", "4")
    browser.expect(422)
    browser.click("Create")
    browser.sees("name cannot contain")
    browser.type("Name", "first")
    browser.picture("new-collection")
    browser.click("Create")
    browser.sees("No points here")
    tap.same(node.get("/collections/first")["config"]["params"]["vectors"], {"size": 4, "distance": "Cosine"})
    for message in ("The point is added", "A point with this id exists"):
        browser.click("Add a point")
        browser.type("Id", "7")
        browser.type("Payload", '{"city": "Berlin"}')
        browser.click("Add")
        browser.sees(message)
    browser.press(Keys.ESCAPE)
    browser.shows(".points td", ["7", "Berlin"])

    browser.click("Collections")
    browser.click_in_row("first", "Aliases")
    browser.type("New alias", "live")
    browser.click("Save")
    browser.shows("td.main .badge", ["live"])
    browser.click_in_row("first", "Delete")
    browser.shows("dialog button:disabled", ["Delete"])
    browser.press("delete", Keys.ENTER)
    browser.sees("No collections yet")


def keyboard(browser, node):
    browser.open(node.url)
    browser.sees("3,000")
    browser.picture("collections")
    browser.press("/", "shop")
    browser.shows("td.main a", ["products"])
    browser.press("k", control=True)
    browser.press("docum")
    browser.shows(".places a", ["documents"])
    browser.picture("go-to")
    browser.press(Keys.ENTER)
    browser.sees("1–25 of 60 points")
    browser.picture("points-with-uuids")
    browser.click("Switch the theme")
    browser.go("")
    tap.same(browser.run("return document.documentElement.dataset.theme"), "dark", "theme after a reload")
    browser.click("Switch the theme")


def filters(browser, node):
    def counted(**clauses):
        browser.sees(f"of {node.post('/collections/products/points/count', {'filter': clauses})['count']:,} point")

    browser.open(node.url, "collections/shop")
    browser.sees("Alias of products")
    browser.go("collections/products")
    for button, first in (("Next page", 26), ("Next page", 51), ("Previous page", 26)):
        browser.click(button)
        browser.shows("td.id", [str(number) for number in range(first, first + 25)])
    browser.click("audio", ".facet .name")
    must = [{"key": "category", "match": {"value": "audio"}}]
    counted(must=must)
    browser.sees("1–25 of")
    browser.click("Dune", ".points button")
    must.append({"key": "brand", "match": {"value": "Dune"}})
    counted(must=must)
    browser.click("Filter")
    browser.type("Field", "price")
    browser.choose("Test", "is at most")
    browser.type("Value", "250")
    browser.click("Add")
    must.append({"key": "price", "range": {"lte": 250}})
    counted(must=must)
    browser.picture("points")
    browser.driver.back()
    counted(must=must[:2])
    browser.click("Remove category = audio")
    counted(must=must[1:2])
    browser.filter_by({"must": {"has_id": [0]}})
    browser.click("Clear the filter")
    browser.click("Columns")
    browser.click("brand")
    browser.click("Show")
    browser.go("collections/products")
    browser.until(
        lambda: sorted(browser.texts(".points th")) == ["Id", "category", "in_stock", "price", "title"],
        "the chosen columns",
    )


def editing(browser, node):
    point = f"/{ODD}/points/{samples.LARGEST_ID}"
    browser.open(node.url, ODD)
    browser.click(str(samples.LARGE_NUMBER))
    browser.shows("td.id", [str(samples.LARGEST_ID)])
    browser.click(str(samples.LARGEST_ID))
    browser.click("Edit")
    text = browser.find("textarea", "Payload").get_attribute("value")
    browser.type("Payload", text[:-1])
    browser.click("Save")
    browser.sees("Invalid JSON in line")
    browser.picture("edit")
    browser.press(Keys.ESCAPE)
    browser.sees("Discard your changes?")
    browser.click("Cancel")
    before = node.get(point)["payload"]
    browser.type("Payload", text.replace("{", '{"new": null, ', 1))
    browser.click("Save")
    browser.sees("The payload is saved")
    after = node.get(point)["payload"]
    tap.same(after, before | {"new": None})
    tap.same(repr(after["ratio"]), "5.0")

    browser.go("collections/notes")
    browser.type("Open an id", "8")
    browser.press(Keys.ENTER)
    browser.sees("This point has no vectors")
    browser.click("Delete")
    browser.click("Cancel")
    tap.same(node.get("/collections/notes")["points_count"], 9)
    browser.click("Delete")
    browser.sees("Delete the point?")
    browser.click("Delete")
    browser.sees("1–8 of 8 points")


def odd_payloads(browser, node):
    browser.open(node.url, ODD)
    browser.sees("1–6 of 6 points")
    browser.picture("odd-points")
    browser.click("1")
    browser.sees(samples.MARKUP)
    tap.same(browser.texts("dialog .tree a"), [f"{node.url}/picture.png"], "links")
    assert not [url for url in browser.new_requests() if "picture" in url], "a picture was loaded"
    tap.same(browser.texts("body script, main img"), [], "elements from a payload")
    browser.press(Keys.ESCAPE)
    browser.click("2")
    browser.click("list", "summary .member")
    browser.sees("remaining 79,950")
    browser.picture("large-payload")
    assert browser.run("return document.querySelectorAll('*').length") < 1000, "the payload was drawn in full"
    browser.click("Edit")
    browser.click("Save")
    browser.sees("The payload is saved")
    tap.same(node.get(f"/{ODD}/points/2")["payload"]["list"], list(range(80_000)), "the saved list")


def many_collections(browser, node):
    with stand_in.many_collections(node, 10_000, "notes") as root:
        browser.new_requests()
        browser.open(root)
        browser.sees("1–20 of 10,000")
        browser.picture("many-collections")
        assert len(browser.new_requests()) < 60, "rows that are not shown made requests"
        browser.type("Find a collection or alias", "t-9999")
        browser.click("tenant-9999")
        browser.sees("note 1")
        browser.settle()


def snapshots(browser, node):
    browser.open(node.url, "collections/notes/snapshots")
    browser.sees("No snapshots yet")
    points = node.get("/collections/notes")["points_count"]
    browser.click("Make a snapshot")
    browser.click("Download")
    browser.picture("collection-snapshots")
    file = downloaded(browser, node.get("/collections/notes/snapshots")[0])
    node.post("/collections/notes/points/delete?wait=true", {"points": [1, 2]})
    browser.click("Recover")
    browser.press("recover", Keys.ENTER)
    browser.sees("The collection is recovered")
    tap.same(node.get("/collections/notes")["points_count"], points)
    browser.click("Delete")
    browser.sees("Delete the snapshot?")
    browser.click("Delete")
    browser.sees("No snapshots yet")

    browser.go("snapshots")
    browser.picture("snapshots")
    browser.click("Upload a Qdrant snapshot")
    broken = browser.downloads / "notes.snapshot"
    broken.write_text("not a snapshot")
    browser.find("input", "Snapshot file").send_keys(str(broken))
    browser.sees("Replace the points that are now in notes")
    browser.type("Collection", "shop")
    browser.sees("Replace the points that are now in products")
    browser.shows("dialog button:disabled", ["Upload"])
    browser.picture("upload")
    browser.type("Collection", "copy")
    browser.expect(400)
    browser.click("Upload")
    browser.find("[role=alert]")
    browser.find("input", "Snapshot file").send_keys(str(file))
    browser.click("Upload")
    browser.sees(f"of {points} points")


def downloaded(browser, snapshot):
    file = browser.downloads / snapshot["name"]
    browser.until(lambda: file.exists() and hashlib.sha256(file.read_bytes()).hexdigest() == snapshot["checksum"], file)
    return file
