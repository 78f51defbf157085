# common.py: what the scripts of this folder share.
# SIDECAR_URL names the server. With SIDECAR_GRPC_PORT, the cases use gRPC.
import os

from clients import connect
from qdrant_client import models

URL, OVER_GRPC = os.environ["SIDECAR_URL"], "SIDECAR_GRPC_PORT" in os.environ
client = connect(URL, os.environ.get("SIDECAR_GRPC_PORT"))


def multi(size, distance="Dot", **options):
    return models.VectorParams(size=size, distance=distance, multivector_config={"comparator": "max_sim"}, **options)


def create(name, vectors, **options):
    client.delete_collection(name)
    client.create_collection(name, vectors, **options)
