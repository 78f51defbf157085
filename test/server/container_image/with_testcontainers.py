# with_testcontainers.py: Python's module for Qdrant runs the image with no change but its name.

import tap
from containers import documented, file
from qdrant_client import QdrantClient, models
from rest import KEY, check_locked
from tap import same
from testcontainers.qdrant import QdrantContainer


def store_and_find(client):
    client.create_collection("c", models.VectorParams(size=2, distance=models.Distance.DOT))
    client.upsert("c", [models.PointStruct(id=1, vector=[1, 2])])
    same([point.id for point in client.query_points("c", [1, 1]).points], [1])


def plain():
    with eval(documented("containers.md", 'QdrantContainer("vecextd")\n')) as container:
        store_and_find(container.get_client())


def with_key(options):
    with QdrantContainer("vecextd", **options) as container:
        url = f"http://{container.rest_host_address}"
        check_locked(url)
        store_and_find(QdrantClient(url, api_key=KEY, grpc_port=container.exposed_grpc_port, prefer_grpc=True))


if __name__ == "__main__":
    tap.case("the manual's line works", plain)
    tap.case("a key works over gRPC", with_key, {"api_key": KEY})
    tap.case("so does a key in a file", with_key, {"config_file_path": file(f"service:\n  api_key: {KEY}\n")})
    tap.finish()
