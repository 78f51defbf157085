"""Searches the sections of vecext's manual by meaning. usage: document_search.py [QUESTION]"""

import re
import sys
from collections.abc import Iterator
from pathlib import Path

from qdrant_client import models
from sentence_transformers import SentenceTransformer
from traced import client, span

MANUAL = Path(__file__).resolve().parent.parent
model = SentenceTransformer("sentence-transformers/all-MiniLM-L6-v2")


def main(question: str = "How do I save my data and get it back later?") -> None:
    store_sections()
    with span("search documents"):
        with span("embed"):
            vector = model.encode(question).tolist()
        found = client.query_points("example_manual", vector, limit=3, with_payload=["page", "heading"]).points
    for point in found:
        print(f"{point.score:.2f}", "{page}: {heading}".format_map(point.payload or {}))


def store_sections() -> None:
    payloads = list(sections())
    vectors = model.encode([f"{section['heading']}. {section['text']}" for section in payloads])
    client.delete_collection("example_manual")
    client.create_collection("example_manual", models.VectorParams(size=384, distance=models.Distance.COSINE))
    client.upload_collection("example_manual", vectors.tolist(), payloads, wait=True)


def sections() -> Iterator[dict[str, str]]:
    for page in sorted(MANUAL.rglob("*.md")):
        prose = re.sub(r"(?ms)^```.*?^```", "", page.read_text(encoding="utf-8"))
        for section in re.split(r"(?m)^#+ ", prose)[1:]:
            heading, _, text = section.partition("\n")
            if text.strip():
                yield {"page": page.relative_to(MANUAL).as_posix(), "heading": heading, "text": text.strip()}


if __name__ == "__main__":
    main(*sys.argv[1:])
