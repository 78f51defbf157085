"""The scenario `dashboard` of bench/run: what the dashboard costs the build, the program and searches.

Prints records as bench/report/records.h does. VECEXTD_BEFORE names a sidecar without a dashboard, to
compare the sizes. COMMIT_BEFORE names such a commit, and adds two quickstarts without a compiler cache.

Searches are counted for each CPU second of vecextd and its PostgreSQL, because a user's browser
does not share the server's cores.
"""

import gzip
import os
import random
import statistics
import subprocess
import sys
import time
from pathlib import Path

from browser import Browser
from measure import ROUNDS, ROWS, SETTINGS, create_collection, finish_index, make_requests, record, time_requests
from peers import REPO, Cluster, Peer
from tracing import microseconds_per_search

PAGE = 100
TURN_SECONDS = float(os.environ.get("TURN_SECONDS") or 15)  # longer than the pause between two polls
IDLE_SCREENS = {"collections": "collections", "node": "node", "points": "collections/c/points"}

# Both scripts give milliseconds. The page keeps the time, so the driver's delays do not count.
# A timer that is set within an animation frame runs after that frame is painted.
TURN_PAGE = """
const [label, done] = arguments, first = () => document.querySelector('table.points tbody td').textContent;
const before = first(), start = performance.now();
new MutationObserver((_, observer) => {
    if (first() === before) return;
    observer.disconnect();
    const filled = performance.now() - start;
    requestAnimationFrame(() => setTimeout(() => done([filled, performance.now() - start])));
}).observe(document.querySelector('main'), {subtree: true, childList: true, characterData: true});
document.querySelector(`[aria-label="${label}"]`).click();
"""
CALL_ALONE = """
const [body, done] = arguments, start = performance.now();
fetch('../collections/c/points/scroll', {method: 'POST', body: JSON.stringify(body)})
    .then((response) => response.json()).then((answer) => done(answer.result && performance.now() - start));
"""


def measure_quickstart(cluster: Cluster, commit: str) -> None:
    seconds = []
    for name, revision in (("without", commit), ("with", "HEAD")):
        folder = cluster.directory / name
        environment = os.environ | {"VECEXT_PORT": str(cluster.free_port())}
        subprocess.run([REPO / "bench/build_time.sh", revision, folder], env=environment, stdout=sys.stderr, check=True)
        seconds.append(float((folder / "times").read_text().split()[1]))
        record(f"CPU time of make quickstart: {name}", seconds[-1], "s")
    record("make quickstart: with : without", seconds[1] / seconds[0], "")


def stripped_bytes(program: str, scratch: Path) -> int:
    """As in the Debian package."""
    subprocess.run(["strip", "-o", scratch / "stripped", program], check=True)
    return (scratch / "stripped").stat().st_size


def measure_size(program: str, scratch: Path) -> None:
    embedded = sum(len(gzip.compress(file.read_bytes())) for file in (REPO / "cluster/dashboard/built").iterdir())
    size = stripped_bytes(program, scratch)
    record("embedded files", embedded / 1000, "kB")
    record("stripped vecextd", size / 1000, "kB")
    record("size of vecextd: with : without the embedded files", size / (size - embedded), "")
    if before := os.environ.get("VECEXTD_BEFORE"):
        record("size of vecextd: with : without files and routes", size / stripped_bytes(before, scratch), "")


def add_payloads(node: Peer) -> None:
    """To the two pages that are shown."""
    numbers = random.Random(1)
    words = [f"word{i}" for i in range(1000)]
    payloads = [
        {"title": " ".join(numbers.sample(words, 5)), "text": " ".join(numbers.sample(words, 60))}
        | {
            "group": numbers.choice(words[:10]),
            "year": 1900 + row % 120,
            "price": numbers.random(),
            "sold": row % 2 == 0,
        }
        for row in range(2 * PAGE)
    ]
    operations = [{"set_payload": {"points": [row], "payload": payload}} for row, payload in enumerate(payloads)]
    node.post("/collections/c/points/batch?wait=true", {"operations": operations})


def measure_page(browser: Browser, node: Peer) -> None:
    browser.open(node.url)
    browser.run(f"localStorage['vecext.page-size'] = '{PAGE}'")
    browser.go("collections/c/points")
    browser.until(lambda: len(browser.texts("table.points tbody tr")) == PAGE, "the first page")
    times = []
    for label, offset in [("Next page", PAGE), ("Previous page", 0)] * (10 * ROUNDS):
        browser.settle()
        alone = browser.driver.execute_async_script(CALL_ALONE, {"limit": PAGE, "offset": offset, "with_payload": True})
        times.append([alone, *browser.driver.execute_async_script(TURN_PAGE, label)])
    alone, filled, drawn = map(statistics.median, zip(*times, strict=True))
    record("page of 100 points: the REST call alone", alone, "ms")
    record("page of 100 points: from click to filled table", filled, "ms")
    record("page of 100 points: from click to drawn", drawn, "ms")
    record("page of 100 points: drawn : the REST call alone", drawn / alone, "")


def cost_of_turn(node: Peer, searches: list[bytes]) -> float:
    """The mean, because a median would hide the polls."""
    end, costs = time.monotonic() + TURN_SECONDS, [microseconds_per_search(node, searches)]
    while time.monotonic() < end:
        costs.append(microseconds_per_search(node, searches))
    return statistics.mean(costs)


def measure_idle_screen(browser: Browser, node: Peer, searches: list[bytes], screen: str) -> None:
    ratios, polls = [], 0
    for turn in range(2 * ROUNDS):
        costs = {}
        for is_open in (True, False)[:: -1 if turn % 2 else 1]:
            if is_open:
                browser.go(IDLE_SCREENS[screen])
                browser.settle()
            else:
                browser.driver.get("about:blank")
            browser.new_requests()
            costs[is_open] = cost_of_turn(node, searches)
            polls += len(browser.new_requests())
        ratios.append(costs[False] / costs[True])
    record(f"idle screen {screen}: requests a minute", 60 * polls / (len(ratios) * TURN_SECONDS), "")
    record(f"idle screen {screen}: searches per CPU second, open : none open", statistics.median(ratios), "")


def main() -> None:
    if ROWS < 2 * PAGE:
        sys.exit(f"N must be at least {2 * PAGE}")
    upserts, searches = make_requests()
    with Cluster(SETTINGS) as cluster:
        if commit := os.environ.get("COMMIT_BEFORE"):
            measure_quickstart(cluster, commit)
        node = cluster.single()
        measure_size(node.program, cluster.directory)
        create_collection(node.start())
        time_requests(node, upserts)
        add_payloads(node)
        finish_index(node)
        microseconds_per_search(node, searches)  # warms up
        with Browser() as browser:
            measure_page(browser, node)
            for screen in IDLE_SCREENS:
                measure_idle_screen(browser, node, searches, screen)


if __name__ == "__main__":
    main()
