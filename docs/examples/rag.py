"""Builds a chat prompt from the help articles that fit a question, by hybrid search with a filter."""

from qdrant_client import models
from traced import client, span

SIZE = 4093
QUESTION = "How do I reset my pasword?"
ARTICLES = [  # product, public, text
    ("router", True, "To reset the password, hold the button on the back for ten seconds."),
    ("router", True, "The default password is printed on the label under the device."),
    ("router", True, "A red light means that there is no internet connection."),
    ("router", True, "Firmware updates are installed at night."),
    ("router", False, "Support staff can reset a customer's password remotely."),
    ("camera", True, "To reset your password, open the app and choose Account."),
    ("camera", True, "Recordings are kept for thirty days."),
]


def main() -> None:
    store_articles()
    with span("retrieve"):
        found = search(QUESTION, product="router")
    print("Answer from these articles only, and cite them by number.\n")
    for point in found:
        print("[{number}] {text}".format_map(point.payload or {}))
    print(f"\nQuestion: {QUESTION}")


def store_articles() -> None:
    client.delete_collection("example_articles")
    client.create_collection(
        "example_articles",
        vectors_config={"dense": models.VectorParams(size=SIZE, distance=models.Distance.COSINE)},
        sparse_vectors_config={"words": models.SparseVectorParams(modifier=models.Modifier.IDF)},
    )
    client.create_payload_index("example_articles", "product", models.PayloadSchemaType.KEYWORD)
    points = [
        models.PointStruct(
            id=number,
            vector={"dense": embed(text), "words": models.Document(text=text, model="Qdrant/bm25")},
            payload={"number": number, "product": product, "public": public, "text": text},
        )
        for number, (product, public, text) in enumerate(ARTICLES, start=1)
    ]
    client.upsert("example_articles", points)


def search(question: str, product: str) -> list[models.ScoredPoint]:
    found: list[models.ScoredPoint] = client.query_points(
        "example_articles",
        prefetch=[
            models.Prefetch(query=models.Document(text=question, model="Qdrant/bm25"), using="words", limit=5),
            models.Prefetch(query=embed(question), using="dense", limit=5),
        ],
        query=models.FusionQuery(fusion=models.Fusion.RRF),
        query_filter=models.Filter(
            must=[
                models.FieldCondition(key="product", match=models.MatchValue(value=product)),
                models.FieldCondition(key="public", match=models.MatchValue(value=True)),
            ]
        ),
        limit=2,
    ).points
    return found


def embed(text: str) -> list[float]:
    """Stands in for a model. Texts are near if they share runs of three letters."""
    letters, vector = text.lower().encode(), [0.0] * SIZE
    for start in range(len(letters) - 2):
        vector[int.from_bytes(letters[start : start + 3], "big") % SIZE] = 1.0
    return vector


if __name__ == "__main__":
    main()
