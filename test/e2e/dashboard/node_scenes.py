# node_scenes.py: the console, the node's health, and what a tab does when nobody looks.

import re
import threading
import time

import tap
from peers import REPO, open_transaction, wait_until
from search_scenes import by_curl
from selenium.webdriver import Keys


def console(browser, node):
    browser.open(node.url, "console")
    browser.type("Method and path", "POST /collections/prod scroll")
    browser.shows("#offer-0", ["POST /collections/products/points/scroll"])
    browser.press(Keys.ARROW_DOWN, Keys.ENTER, Keys.ENTER)
    browser.sees('"next_page_offset": 4')
    browser.type("Method and path", "snapshots")
    browser.picture("console")
    browser.type("Method and path", "DELETE /collections/products")
    browser.press(Keys.ENTER)
    browser.click("Cancel")
    assert node.get("/collections/products/exists")["exists"]
    browser.type("Method and path", "/collections/absent")
    browser.expect(404)
    browser.press(Keys.ENTER)
    browser.sees("Collection `absent` doesn't exist")
    browser.go("console")
    browser.click('POST /collections/products/points/scroll { "limit": 3 }')
    browser.click("Copy as curl")
    browser.sees("Copied")
    browser.click("Send")
    browser.sees('"next_page_offset": 4')
    browser.click("Body", "textarea")
    browser.press("a", "v", control=True)
    tap.same([id for id, _ in by_curl(browser.find("textarea", "Body").get_attribute("value"))], ["1", "2", "3"])


def console_knows_all_routes():
    table = (REPO / "docs/reference/qdrant-compatibility.md").read_text().replace("{collection_name}", "{collection}")
    rows = re.findall(r"^\| `(\w+)` \| `(/(?!dashboard)[^`]*)` \| (\w+)", table, re.MULTILINE)
    served = {(method, path) for method, path, word in rows if word in ("yes", "differs")}
    source = (REPO / "cluster/dashboard/source/console/routes.ts").read_text()
    known = {
        (method, path) for path, methods in re.findall(r'"(/[^"]*)": "([A-Z ]+)"', source) for method in methods.split()
    }
    tap.same(sorted(served - known), [], "routes that console/routes.ts lacks")
    tap.same(sorted(known - {row[:2] for row in rows}), [], "routes that only console/routes.ts has")


def slow_filter(node):
    """A lock makes a count on a field without an index slow."""
    request = (
        "/collections/products/points/count",
        {"filter": {"must": [{"key": "brand", "match": {"value": "Dune"}}]}},
    )
    count = threading.Thread(target=node.post, args=request)
    waiting = "SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND now() - query_start > '1.3 s'"
    with open_transaction(node, "LOCK qdrant.products"):
        count.start()
        wait_until(lambda: node.psql(waiting), "the blocked count")
    count.join()


def health(browser, node):
    slow_filter(node)
    browser.open(node.url, "node")
    browser.settle()

    def is_charted():
        node.post("/collections/products/points/query", {"query": 1})
        return browser.texts(".stat strong")[0] not in ("–", "0")

    browser.until(is_charted, "a rate of requests")
    browser.picture("node")
    browser.click("count")
    browser.sees('"Dune"')
    browser.picture("slow-request")
    browser.press(Keys.ESCAPE)
    browser.click("Create keyword index")
    browser.misses("Filters on brand in products")
    assert "brand" in node.get("/collections/products")["payload_schema"]
    browser.click("Set limits")
    browser.type("Disk, in percent", "99")
    browser.click("Save")
    browser.misses("Refuse new data")
    tap.same(node.get("/quotas")["config"]["max_disk_usage_percent"], 99)
    browser.click("Cluster")
    browser.sees("This node runs alone")
    browser.picture("alone")


def write_lock(browser, node):
    node.post("/locks", {"write": True, "error_message": "The disk is being replaced"})
    browser.open(node.url, "node")
    browser.sees("The disk is being replaced")
    browser.click("Lift the lock")
    browser.click("Lift")
    browser.misses("The write lock is set")
    tap.same(node.get("/locks")["write"], False)


def steadiness(browser, node):
    """Chromium's own measure, in which up to 0.1 counts as good."""
    shifts = """const observer = new PerformanceObserver(() => {});
        observer.observe({type: 'layout-shift', buffered: true});
        return observer.takeRecords().reduce((sum, shift) => sum + shift.value, 0)"""
    tabs = [f"collections/products/{tab}" for tab in ("points", "search?like=1", "indexes", "snapshots")]
    scores = {}
    for place in ("collections", *tabs, "snapshots", "console", "node"):
        browser.open(node.url, place)
        browser.settle()
        scores[place] = browser.run(shifts)
    print(f"# layout shifts: { {place: round(score, 3) for place, score in scores.items()} }")
    assert max(scores.values()) < 0.05, scores


def rest(browser, node):
    def is_silent():
        browser.settle()
        browser.new_requests()
        time.sleep(3.5)  # longer than the pauses of these screens; nothing else can show an absence
        return not browser.new_requests()

    browser.open(node.url)
    browser.sees("3,000")
    assert is_silent(), "an idle list polls"
    browser.click("Node")
    browser.sees("to PostgreSQL")
    # A headless tab is never hidden, so the test tells the page that it is.
    tell = "Object.defineProperty(document, 'hidden', {value: arguments[0], configurable: true}); document.dispatchEvent(new Event('visibilitychange'))"
    browser.run(tell, True)
    browser.sees("Paused")
    assert is_silent(), "a hidden tab polls"
    browser.run(tell, False)
    browser.until(browser.new_requests, "the next poll")


def server_gone(browser, node):
    browser.open(node.url, "console")
    browser.find("button", "Send")
    node.stop()
    browser.expect("ERR_")
    browser.click("Collections")
    browser.sees("The server does not answer")
    browser.picture("unreachable")
    node.start()
    browser.click("Try again")
    browser.sees("3,000")
