# from_langchain.py: both stores of langchain-postgres fill their tables, which are then attached and searched.

import tap
from browser import FILES, Browser
from langchain_core.embeddings import DeterministicFakeEmbedding
from langchain_postgres import Column, PGEngine, PGVector, PGVectorStore
from peers import Cluster
from qdrant_client import QdrantClient, models
from search_scenes import hits
from session import Session
from tables import attach, equal
from tap import same

EMBEDDING = DeterministicFakeEmbedding(size=16)
TEXTS = [f"note {i}" for i in range(40)]
METADATA = [{"topic": "ab"[i % 2], "page": i} for i in range(40)]
COSINE = """distances => '{"embedding": "Cosine"}'"""


def url_of(node):
    return f"postgresql+psycopg://postgres@/postgres?host={node.storage}/postgres/socket"


def same_hits(store, api, text_key):
    wanted = store.similarity_search_with_score("note 3", k=5, filter={"topic": "b"})
    query, only = EMBEDDING.embed_query("note 3"), models.Filter(**equal("topic", "b"))
    for client in (QdrantClient(api.node.url), api.grpc()):
        found = client.query_points(api.name, query, query_filter=only, limit=5).points
        same(found[0].payload[text_key], "note 3")
        for point, (document, distance) in zip(found, wanted, strict=True):
            same((point.id, point.payload), (document.id, document.metadata | {text_key: document.page_content}))
            assert abs(point.score + distance - 1) < 1e-5


def vector_store(browser, node):
    engine = PGEngine.from_connection_string(url_of(node))
    engine.init_vectorstore_table("notes", 16, metadata_columns=[Column("topic", "TEXT")])
    store = PGVectorStore.create_sync(engine, EMBEDDING, "notes", metadata_columns=["topic"])
    api = attach(node, Session(node), "notes", f"payload_column => 'langchain_metadata', {COSINE}")
    ids = store.add_texts(TEXTS, METADATA)
    same_hits(store, api, "content")
    QdrantClient(node.url).set_payload("notes", {"topic": "c", "seen": True}, ids[:1])
    same(store.get_by_ids(ids[:1])[0].metadata, {"topic": "c", "page": 0, "seen": True})

    browser.open(node.url, "collections")
    browser.sees("Table")
    same(browser.texts("[aria-label=Delete]"), [])
    browser.go("collections/notes/points")
    browser.sees("public.notes")
    browser.sees("40 points")
    browser.shows(".tabs a", ["Points", "Search", "Indexes", "Map", "Settings"])
    browser.go(f"collections/notes/points?point={ids[3]}")
    browser.click("Similar")
    nearest = [document.id for document in store.similarity_search("note 3", k=11)]
    same([hit[0] for hit in hits(browser, "Exact")], nearest[1:])
    browser.picture("attached")
    browser.go("collections/notes/indexes")
    browser.sees("topic")
    assert "Payload index" not in browser.texts("button")
    browser.go("collections/notes/settings")
    browser.sees("Strict mode")


def older_store(node):
    """Its ids are texts and its vectors have no fixed size, so a view casts both."""
    store, sql = PGVector(EMBEDDING, connection=url_of(node)), Session(node)
    store.add_texts(TEXTS, METADATA)
    sql("CREATE VIEW older AS SELECT id::uuid, embedding::vector(16), document, cmetadata FROM langchain_pg_embedding")
    api = attach(node, sql, "older", f"id_column => 'id', payload_column => 'cmetadata', {COSINE}")
    same_hits(store, api, "document")


with Cluster(FILES) as cluster, Browser() as chromium:
    single = cluster.single().start()
    chromium.case("a table of PGVectorStore is searched and written", vector_store, single)
    cluster.case("a view of PGVector's table is searched", older_store, single)
tap.finish()
