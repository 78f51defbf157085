# common.py: what the scripts of this folder share. Their arguments are URL [GRPC_PORT]; with a port they use gRPC.
import sys

import tap
from clients import connect
from qdrant_client import models

URL, OVER_GRPC = sys.argv[1], len(sys.argv) > 2
client = connect(*sys.argv[1:3])


def multi(size, distance="Dot", **options):
    return models.VectorParams(size=size, distance=distance, multivector_config={"comparator": "max_sim"}, **options)


def create(name, vectors, **options):
    client.delete_collection(name)
    client.create_collection(name, vectors, **options)


def run(*cases):
    for case in cases:
        tap.case(case.__name__.replace("_", " "), case)
    tap.finish()
