"""The suite cluster_sql: SQL reads, writes and administers the collections of a cluster.

The cases run in order on one cluster, and use earlier collections.
"""

import pytest
from peers import Cluster


@pytest.fixture(scope="session")
def cluster():
    with Cluster({"service.api_key": "secret", "service.read_only_api_key": "reading"}) as cluster:
        yield cluster
