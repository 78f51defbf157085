# document_scenes.py: the sample data, a collection as LangChain writes it, and backups.

import os
import random
import subprocess
import uuid

import tap
from data_scenes import downloaded
from selenium.webdriver import Keys

TOPICS = ("Replicas", "Backups", "Payload indexes", "Aliases", "Quotas", "Shard keys", "Tokens")


def text_of(number):
    return (
        f"{TOPICS[number % len(TOPICS)]} are the subject of section {number}. It explains when an operator needs them, "
        "what they cost in memory and on disk, and how to check that they work after a restart of the server."
    )


def sample_data(browser, node):
    browser.open(node.url)
    browser.click("Load sample data")
    browser.sees("240 points")
    browser.picture("sample")
    browser.click("Search")
    browser.choose("Using", "text (BM25)")
    browser.type("Words", "lentil soup with lemon")
    browser.press(Keys.ENTER)
    assert browser.find(".hits .title").text.startswith("Lentil soup with lemon.")
    browser.choose("Match", "All words")
    browser.type("Words", 'lnetil "soup with" lem* -chicken')
    browser.press(Keys.ENTER)
    browser.until(lambda: {it[:22] for it in browser.texts(".hits .title")} == {"Lentil soup with lemon"}, "one dish")
    browser.click("Code")
    browser.click("Python")
    program = browser.until(lambda: [it for it in browser.texts(".code pre") if "httpx" in it], "the program")[0]
    assert "Lentil soup with lemon" in subprocess.check_output([os.environ["CLIENT_PYTHON"], "-c", program], text=True)
    browser.click("curl")
    browser.driver.get("about:blank")
    node.delete("/collections/sample_recipes")


def vector_of(text):
    draw = random.Random(text)
    return [draw.random() for _ in range(384)]


def embed(call):
    """The answer of an OpenAI-compatible service."""
    return 200, {"data": [{"index": i, "embedding": vector_of(text)} for i, text in enumerate(call.body["input"])]}


def load_chunks(node):
    draw = random.Random(1)
    config = {"vectors": {"dense": {"size": 384, "distance": "Cosine"}}, "sparse_vectors": {"words": {}}}
    node.put("/collections/chunks", config)
    points = [
        {
            "id": str(uuid.UUID(int=draw.getrandbits(128))),
            "vector": {"dense": vector_of(text_of(n))},
            "payload": {"page_content": text_of(n), "metadata": {"source": f"manual-{n % 3}.pdf", "page": n}},
        }
        for n in range(30)
    ]
    node.put("/collections/chunks/points?wait=true", {"points": points})
    return points


def chunks(browser, node):
    points = load_chunks(node)
    browser.open(node.url, "collections/chunks")
    browser.sees("384 · Cosine + sparse")
    browser.shows(".points th", ["Id", "page_content", "metadata.page", "metadata.source"])
    browser.picture("chunks")
    browser.click("manual-1.pdf")
    browser.shows(".points td:last-child", ["manual-1.pdf"] * 10)
    browser.go(f"collections/chunks/search?like={points[0]['id']}")
    browser.sees(f"Similar to: {text_of(0)}")
    browser.sees("too small for its index to be used")
    browser.shows(".card h2", ["Exact"])
    browser.picture("chunks-search")
    assert set(browser.texts(".hits .title")) < set(map(text_of, range(30)))
    browser.click("Text")
    browser.type("Words", text_of(0))
    browser.press(Keys.ENTER)
    browser.until(lambda: browser.texts(".hits .title")[:1] == [text_of(0)], "the hit of the sentence")
    browser.picture("sentence")
    browser.click("Indexes")
    browser.sees("too small for its index to be used")
    browser.until(lambda: 0 < len(browser.find("textarea", "Query").get_attribute("value")) < 100, "a short example")

    browser.click("Settings")
    browser.sees("Vector index: dense")
    browser.click("Change: Metadata")
    browser.click("Save")
    browser.sees("The settings are saved")
    tap.same(node.get("/collections/chunks")["config"]["metadata"], {"owner": "search team"})
    browser.picture("settings")


def backup(browser, node):
    browser.open(node.url, "snapshots")
    browser.click("Make a backup")
    browser.click("Download")
    browser.picture("backups")
    (stored,) = node.get("/snapshots")
    file = downloaded(browser, stored)
    node.delete("/collections/chunks")
    browser.click("Restore")
    browser.press("restore", Keys.ENTER)
    browser.sees("The backup is restored")
    tap.same(node.get("/collections/chunks")["points_count"], 30)

    node.delete("/collections/chunks")
    browser.click("Restore from a file")
    browser.find("input", "Backup file").send_keys(str(file))
    browser.click(None, "input[type=checkbox]")
    browser.click("Restore")
    browser.shows("td.main a", ["chunks"])
    browser.settle()
    browser.picture("chunks-listed")
    node.delete("/collections/chunks")
    node.delete(f"/snapshots/{stored['name']}")
