# search_scenes.py: searches, their code, indexes and the map.

import json
import os
import subprocess
from urllib.parse import quote

import samples
import tap
from peers import open_transaction
from selenium.webdriver import ActionChains, Keys

# Runs each program as if it were a file of its own, and keeps the ids and scores that it prints.
PYTHON_RUNNER = """
import json, sys
answers = []
for program in json.load(sys.stdin):
    answers.append([])
    exec(program, {"print": lambda id, score, payload: answers[-1].append([str(id), score])})
json.dump(answers, sys.stdout)
"""
MIXED_FILTER = {
    "must": {"has_vector": "words"},
    "must_not": [{"slice": {"index": 0, "total": 4}}],
    "should": [{"key": "tags", "match": {"any": ["Light", "Quiet"]}}, {"key": "page", "range": {"gt": 30}}],
    "min_should": {"min_count": 1, "conditions": [{"has_vector": "half"}, {"is_empty": {"key": "tags"}}]},
}
ODD_FILTER = {
    "must": [{"key": '"a key\'s.dot"', "match": {"value": samples.ODD_TEXT}}],
    "must_not": [{"has_id": [4]}, {"key": "count", "match": {"value": samples.LARGE_NUMBER - 1}}],
}
DENSE, SPARSE = "[0.5, -1, 2e-1, 3]", '{"indices": [7, 0, 12], "values": [0.5, 2, 1]}'
# The collection, `using`, the kind of example, the example, and the filter.
SEARCHES = [
    ("shop", "default vector", "Point", "5", {"must": [{"key": "title", "match": {"text": "steel"}}]}),
    ("products", "title", "Text", "quiet kettle", {"must": [{"key": "in_stock", "match": {"value": True}}]}),
    ("documents", "euclid", "Vector", DENSE, MIXED_FILTER),
    ("documents", "manhattan", "Vector", DENSE, None),
    ("documents", "half", "Vector", DENSE, None),
    ("documents", "bytes", "Vector", "200.7, 3, 40, 9", None),
    ("documents", "tokens", "Vector", f"[{DENSE}, [1, 1, 0, 0]]", None),
    ("documents", "words", "Vector", SPARSE, None),
    ("documents", "rare", "Vector", SPARSE, MIXED_FILTER),
    ("documents", "rare", "Text", "red fox's", None),
    (samples.ODD_NAME, samples.ODD_VECTOR, "Point", str(samples.LARGEST_ID), None),
    (samples.ODD_NAME, samples.ODD_VECTOR, "Vector", "[1, 2, 3]", ODD_FILTER),
    (samples.ODD_NAME, "text", "Text", samples.ODD_TEXT.replace("\n", ""), None),
]


def hits(browser, title):
    script = """return [...document.querySelectorAll('.card')].filter((it) => it.querySelector('h2')?.textContent == arguments[0])
        .flatMap((it) => [...it.querySelectorAll('.hits a')]).map((it) => [it.dataset.id, +it.querySelector('.score').title])"""
    return browser.until(lambda: browser.run(script, title), f"results under {title}")


def similar(browser, node):
    browser.open(node.url, "collections/products/search")
    browser.click("Search", "button")
    browser.sees("Enter the id of a point first")
    browser.picture("search-empty")
    browser.click("Random point")
    browser.sees("of the 10 nearest found")
    browser.click("Points")
    browser.click("12")
    browser.picture("point")
    browser.click("Similar")
    exact = node.post("/collections/products/points/query", {"query": 12, "params": {"exact": True}})["points"]
    tap.same([id for id, _ in hits(browser, "Exact")], [str(point["id"]) for point in exact])
    found = {id for id, _ in hits(browser, "Approximate")} & {str(point["id"]) for point in exact}
    browser.sees(f"{len(found)} of the 10 nearest found")
    browser.picture("search")
    browser.click("Plan")
    browser.click("SELECT 10 rows", ".step .name")
    browser.sees("FROM qdrant_storage")
    browser.picture("plan")
    browser.click("Code")
    browser.click("Python")
    browser.picture("code")
    browser.click("Results")
    browser.click("Vector")
    browser.type("Vector", "[1, 2]")
    browser.expect(400)
    browser.press(Keys.ENTER, control=True)
    browser.sees("expected dim: 32, got 2")


def snippets_of(browser):
    browser.click("Code")
    snippets = {}
    for language, start in (("curl", "curl "), ("Python", "query_points"), ("SQL", "SELECT id")):
        browser.click(language)
        snippets[language] = browser.until(
            lambda start=start: [it for it in browser.texts(".code pre") if start in it], language
        )[0]
    return snippets


def run(command, program, key=""):
    done = subprocess.run(
        command, input=program, env=os.environ | {"QDRANT_API_KEY": key}, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, f"{program}\n{done.stderr}"
    return done.stdout


def by_curl(program, key=""):
    return [
        [str(point["id"]), point.get("score")] for point in json.loads(run(["sh"], program, key))["result"]["points"]
    ]


def by_python(programs, key=""):
    return json.loads(run([os.environ["CLIENT_PYTHON"], "-c", PYTHON_RUNNER], json.dumps(programs), key))


def by_sql(node, program):
    return [[row.split("|")[0], float(row.split("|")[1])] for row in node.psql(program).split("\n")]


def same_points(found, shown, program):
    tap.same([id for id, _ in found], [id for id, _ in shown], program)
    for (_, score), (_, wanted) in zip(found, shown, strict=True):
        assert abs(score - wanted) <= 1e-3 * max(1, abs(wanted)), f"{program}: score {score}, wanted {wanted}"


def code_runs(browser, node):
    runs = []
    for collection, using, kind, example, condition in SEARCHES:
        browser.open(
            node.url,
            f"collections/{quote(collection, safe='')}/search?filter={quote(json.dumps(condition)) if condition else ''}",
        )
        options = browser.find("select", "Using").find_elements("tag name", "option")
        next(option for option in options if option.text.startswith(f"{using} (")).click()
        browser.click(kind, ".segments button")
        browser.type({"Point": "Id of the point", "Vector": "Vector", "Text": "Words"}[kind], example)
        if any(option.text == f"{using} (BM25)" for option in options):  # only these have an SQL statement
            browser.choose("Match", "Plain words")
        browser.click("Search", "button")
        if collection == "shop":  # only this one is large enough for an approximate search, which may miss points
            browser.choose("Way of searching", "Exact only")
            browser.shows(".card h2", ["Exact"])
        runs.append((hits(browser, "Exact"), snippets_of(browser)))
    browser.picture("odd-code")
    for (shown, snippets), from_python in zip(runs, by_python([it["Python"] for _, it in runs]), strict=True):
        same_points(by_curl(snippets["curl"]), shown, snippets["curl"])
        same_points(by_sql(node, snippets["SQL"]), shown, snippets["SQL"])
        same_points(from_python, shown, snippets["Python"])


def strict_mode(browser, node):
    browser.open(node.url, "collections/guarded")
    browser.sees("1–20 of 200 points")
    browser.click("Search")
    browser.click("Random point")
    browser.sees("Strict mode forbids exact searches")
    tap.same(len(hits(browser, "Approximate")), 10)
    browser.click("Map")
    browser.sees("20 points, placed by principal axes")
    browser.click("Points")
    browser.expect(400)
    browser.click("Dune", ".points button")
    browser.sees("Index required but not found")
    browser.picture("refused-filter")


def indexes(browser, node):
    browser.open(node.url, "collections/products/indexes")
    browser.sees("The index has no curve yet")
    node.measure_recall("products")
    browser.click("Refresh")
    browser.sees("A default search uses hnsw_ef 40 ")
    curve = node.get("/collections/products/inspect/indexes")["replicas"][0]["indexes"][0]["recall"]["curve"]
    tap.same(browser.run("return document.querySelectorAll('.curve [data-limit] circle').length"), len(curve))
    browser.click("Measure")
    browser.sees("The lowest hnsw_ef that reaches 95%")
    browser.picture("indexes")
    browser.click("Read statistics")
    browser.sees("USING hnsw")
    browser.sees("average_degree")
    browser.picture("index-statistics")
    browser.click("Explain")
    browser.find(".step.plan")

    browser.go("collections/notes/indexes")
    browser.sees("No indexes")
    browser.click("Payload index")
    browser.type("Field", "note")
    browser.click("Create")
    browser.click("note", ".index .name")
    tap.same(list(node.get("/collections/notes")["payload_schema"]), ["note"])
    browser.click("Drop the index")
    browser.click("Drop")
    browser.sees("No indexes")
    for tab in ("Search", "Map"):
        browser.click(tab)
        browser.sees("This collection has no vectors")


def index_build(browser, node):
    # An older transaction keeps the build from finishing.
    with open_transaction(node, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1"):
        node.patch("/collections/guarded", {"hnsw_config": {"m": 8}})
        browser.open(node.url, "collections/guarded/indexes")
        browser.sees("Indexing")
        browser.click("default vector", ".index .name")
        browser.sees("waiting for old snapshots")
        browser.picture("index-build")
    browser.sees("m='8'")
    browser.misses("Indexing")


def point_map(browser, node):
    browser.open(node.url, "collections/products/map")
    browser.sees("1,000 points, placed by UMAP")
    browser.until(lambda: sorted(browser.texts(".legend .name")) == list(samples.GOODS), "the legend")
    browser.picture("map")
    canvas = browser.find("canvas")
    canvas.send_keys(Keys.ARROW_RIGHT)
    ActionChains(browser.driver, duration=0).move_to_element(browser.find(".mark")).click().perform()
    browser.find("button", "Similar")
    browser.press(Keys.ESCAPE)
    browser.choose("Colour", "Colour by price")
    browser.until(lambda: len(browser.texts(".legend .name")) == 5, "ranges of prices")

    browser.go("collections/documents/map")
    browser.choose("Vector", "words")
    browser.settle()
    browser.sees("60 points, placed by UMAP")
    browser.run("delete window.Worker")
    browser.choose("Vector", "tokens")
    browser.settle()
    browser.sees("60 points, placed by principal axes")
