# samples.py: the collections that the dashboard's tests look at, from a seeded generator.

import random
import uuid
from urllib.parse import quote

from peers import wait_until

# Quotes of the shell, of Python and of SQL, and more than the 63 bytes of a name in PostgreSQL.
ODD_NAME = "it's $(odd) `x` 100% #1 & Ελληνικά Русский 日本語のコレクション العربية हिन्दी; -- " + "long" * 20
ODD_VECTOR = "vec' $HOME ü"
ODD_TEXT = 'O\'Brien "x" \\n $(date) `id` %s {} \n-- é 🙂'
MARKUP = '<script>document.title = "owned"</script><img src="picture.png" onerror="document.title = 1">'
LARGEST_ID = 2**64 - 1
LARGE_NUMBER = 2**53 + 1
PRODUCTS = 3000

GOODS = {
    "audio": ["headphones", "speaker", "turntable", "microphone"],
    "camping": ["tent", "sleeping bag", "stove", "lantern"],
    "cycling": ["helmet", "saddle", "pannier", "pump"],
    "garden": ["spade", "hose", "planter", "shears"],
    "kitchen": ["kettle", "skillet", "grinder", "knife"],
    "office": ["desk lamp", "chair", "notebook", "keyboard"],
}
TRAITS = ["Compact", "Classic", "Light", "Rugged", "Quiet", "Folding", "Steel", "Travel"]
BRANDS = ["Alder", "Brisk", "Corvid", "Dune", "Ember"]


def path_of(name):
    return f"/collections/{quote(name, safe='')}"


def create(node, name, settings, points, indexes=None):
    node.put(path_of(name), settings)
    for field, schema in (indexes or {}).items():
        node.put(f"{path_of(name)}/index?wait=true", {"field_name": field, "field_schema": schema})
    if points:
        node.put(f"{path_of(name)}/points?wait=true", {"points": points})


def numbers(source, count):
    return [round(source.gauss(0, 1), 4) for _ in range(count)]


def load_products(node, name="products", count=PRODUCTS, **settings):
    """An unnamed vector in clusters by category. The thresholds are low, so that searches use the index."""
    source = random.Random(1)
    centres = {word: numbers(source, 32) for category, goods in GOODS.items() for word in (category, *goods)}
    points = []
    for number in range(1, count + 1):
        category = source.choice(list(GOODS))
        good, brand = source.choice(GOODS[category]), source.choice(BRANDS)
        parts = zip(centres[category], centres[good], numbers(source, 32), strict=True)
        payload = {
            "title": f"{source.choice(TRAITS)} {good} by {brand}",
            "category": category,
            "brand": brand,
            "price": round(source.uniform(5, 400), 2),
            "in_stock": source.random() < 0.8,
        }
        points.append({"id": number, "vector": [a + 0.5 * b + 0.9 * c for a, b, c in parts], "payload": payload})
    settings |= {
        "vectors": {"size": 32, "distance": "Cosine"},
        "hnsw_config": {"m": 0, "full_scan_threshold": 10},
        "optimizers_config": {"indexing_threshold": 10},
    }
    indexes = {"category": "keyword", "in_stock": "bool", "price": "float", "title": {"type": "text", "scoring": True}}
    create(node, name, settings, points, indexes)
    node.patch(path_of(name), {"hnsw_config": {"m": 16}})  # built after the load, it has no pending rows
    wait_until(lambda: node.get(path_of(name))["status"] == "green", "the index")


def load_documents(node):
    """Every kind of vector, and UUIDs."""
    source = random.Random(2)
    vectors = {
        "euclid": {"size": 4, "distance": "Euclid"},
        "manhattan": {"size": 4, "distance": "Manhattan"},
        "half": {"size": 4, "distance": "Dot", "datatype": "float16"},
        "bytes": {"size": 4, "distance": "Cosine", "datatype": "uint8"},
        "tokens": {"size": 4, "distance": "Cosine", "multivector_config": {"comparator": "max_sim"}},
    }

    def point(number):
        vector = {name: numbers(source, 4) for name in ("euclid", "manhattan", "half")}
        vector["bytes"] = [source.randrange(256) for _ in range(4)]
        vector["tokens"] = [numbers(source, 4) for _ in range(3)]
        for name in ("words", "rare"):
            vector[name] = {"indices": source.sample(range(20), 4), "values": [source.random() for _ in range(4)]}
        if number % 10 == 0:
            vector["rare"] = {"text": "a red fox" + " runs" * number, "model": "Qdrant/bm25"}
        payload = {"page": number, "author": {"name": source.choice(BRANDS)}, "tags": source.sample(TRAITS, 2)}
        return {"id": str(uuid.UUID(int=source.getrandbits(128))), "vector": vector, "payload": payload}

    settings = {"vectors": vectors, "sparse_vectors": {"words": {}, "rare": {"modifier": "idf"}}}
    create(node, "documents", settings, [point(number) for number in range(60)], {"tags": "keyword"})


def load_odd(node):
    """Names and values that break careless quoting, numbers that a double cannot hold, and a payload of 1 MB."""
    source = random.Random(3)
    payloads = {
        1: {"text": MARKUP, "link": "javascript:alert(1)", "picture": f"{node.url}/picture.png"},
        2: {"text": "word " * 100_000, "list": list(range(80_000))},
        3: {"text": ODD_TEXT, "a key's.dot": ODD_TEXT, "__proto__": {"x": 1}},
        4: {"text": "日本語のテキスト " * 30 + "نص عربي طويل " * 30, "a key's.dot": ODD_TEXT},
        LARGEST_ID - 1: {"count": LARGE_NUMBER - 1, "a key's.dot": ODD_TEXT},
        LARGEST_ID: {"count": LARGE_NUMBER, "ratio": 5.0, "a key's.dot": ODD_TEXT},
    }
    points = [{"id": key, "vector": {ODD_VECTOR: numbers(source, 3)}, "payload": it} for key, it in payloads.items()]
    settings = {"vectors": {ODD_VECTOR: {"size": 3, "distance": "Cosine"}}}
    create(node, ODD_NAME, settings, points, {"count": "integer", "text": {"type": "text", "scoring": True}})


def load_all(node):
    load_products(node)
    load_documents(node)
    load_odd(node)
    create(
        node, "notes", {"vectors": {}}, [{"id": n, "vector": {}, "payload": {"note": f"note {n}"}} for n in range(9)]
    )
    strict = {
        "enabled": True,
        "max_query_limit": 20,
        "search_allow_exact": False,
        "unindexed_filtering_retrieve": False,
    }
    load_products(node, "guarded", 200, strict_mode_config=strict)
    node.post(
        "/collections/aliases", {"actions": [{"create_alias": {"collection_name": "products", "alias_name": "shop"}}]}
    )
