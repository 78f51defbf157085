"""Finds the photo from which a picture was cut. usage: image_search.py [PICTURE]"""

import sys

import skimage.data
import torch
from PIL import Image, ImageOps
from qdrant_client import models
from traced import client, span
from transformers import AutoModel, BitImageProcessor

PHOTOS = ["astronaut", "brick", "camera", "cat", "coffee", "grass", "gravel", "rocket"]
processor = BitImageProcessor.from_pretrained("facebook/dinov2-small")
model = AutoModel.from_pretrained("facebook/dinov2-small")


def main(path: str | None = None) -> None:
    store_photos()
    picture = Image.open(path) if path else ImageOps.mirror(photo("cat").crop((100, 50, 350, 300))).convert("L")
    with span("search images"):
        with span("embed"):
            vector = embed(picture)
        found = client.query_points("example_photos", vector, limit=3).points
    for point in found:
        print(f"{point.score:.2f}", "{name}".format_map(point.payload or {}))


def store_photos() -> None:
    client.delete_collection("example_photos")
    client.create_collection("example_photos", models.VectorParams(size=384, distance=models.Distance.COSINE))
    points = [
        models.PointStruct(id=number, vector=embed(photo(name)), payload={"name": name})
        for number, name in enumerate(PHOTOS)
    ]
    client.upsert("example_photos", points)


def photo(name: str) -> Image.Image:
    return Image.fromarray(getattr(skimage.data, name)())


def embed(picture: Image.Image) -> list[float]:
    with torch.inference_mode():
        output = model(**processor(picture.convert("RGB"), return_tensors="pt"))
    vector: list[float] = output.pooler_output[0].tolist()
    return vector


if __name__ == "__main__":
    main(*sys.argv[1:])
