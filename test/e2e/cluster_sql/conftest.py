"""The suite cluster_sql: SQL reads, writes and administers the collections of a cluster.

The cases run in order on one cluster, and use earlier collections.
"""

import pytest
from peers import Cluster


@pytest.fixture(scope="session")
def cluster():
    keys = {"service.api_key": "secret", "service.read_only_api_key": "reading", "service.jwt_rbac": True}
    with Cluster(keys) as cluster:
        yield cluster
