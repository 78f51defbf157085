"""Finds a product by meaning with Qdrant's client, and joins it with a table in SQL."""

import psycopg
import vecext
from fastembed import TextEmbedding
from fastembed.common.model_description import ModelSource, PoolingType
from qdrant_client import QdrantClient, models

MODEL = "Xenova/all-MiniLM-L6-v2"  # 90 MB, downloaded once
TextEmbedding.add_custom_model(MODEL, PoolingType.MEAN, normalization=True, sources=ModelSource(hf=MODEL), dim=384)
texts = ["A waterproof jacket with a hood", "A cast iron frying pan", "Wireless headphones"]
*vectors, question = (v.tolist() for v in TextEmbedding(MODEL).embed([*texts, "staying dry when it rains"]))

with vecext.start() as db, psycopg.connect(db.dsn, autocommit=True) as sql:
    client = QdrantClient(url=db.url)
    client.create_collection("products", models.VectorParams(size=384, distance=models.Distance.COSINE))
    client.upsert("products", models.Batch(ids=[1, 2, 3], vectors=vectors, payloads=[{"text": t} for t in texts]))
    print(client.query_points("products", query=question, limit=1).points[0].payload)

    sql.execute("CREATE TABLE prices (product, euros) AS VALUES (1, 120), (2, 35), (3, 80)")
    join = "SELECT payload->>'text', euros FROM qdrant.products JOIN prices ON id = product"
    print(sql.execute(join + " ORDER BY vector <=> %s::vector LIMIT 1", [question]).fetchone())
