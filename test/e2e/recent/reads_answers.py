# reads_answers.py: whichever qdrant-client is on the path reads our answers about a collection
# that uses the new settings, over REST and gRPC. It prints the client's warnings about versions.
#
# usage: reads_answers.py URL GRPC_PORT COLLECTION

import sys
import threading
import warnings

from clients import connect

url, grpc_port, name = sys.argv[1:]
with warnings.catch_warnings(record=True) as caught:
    warnings.simplefilter("always")
    rest, grpc = connect(url), connect(url, grpc_port)
    for thread in threading.enumerate():  # newer clients ask for the version in the background
        if "check_compat" in thread.name:
            thread.join()
print(sum("incompatible" in str(warning.message) for warning in caught), "warnings")

for client in (rest, grpc):
    info = client.get_collection(name)
    assert info.config.hnsw_config.ef_construct == 200, info
    assert info.payload_schema["t"].params.tokenizer == "word", info
    assert [point.id for point in client.query_points(name, [1, 1]).points] == [1]
for level in range(6):
    for anonymize in (False, True):
        assert rest.http.service_api.telemetry(anonymize, level).result.app.version == "1.20.0"
