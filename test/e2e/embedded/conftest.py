"""The suite embedded_columns: vecextd keeps the vectors of a table's texts current."""

import pytest
from models import Service
from session import Session


@pytest.fixture(scope="session")
def shared_service():
    return Service()


@pytest.fixture
def service(shared_service):
    shared_service.mend()
    return shared_service


@pytest.fixture(scope="session")
def node(cluster, shared_service):
    return cluster.single(shared_service.settings()).start()


@pytest.fixture
def sql(node, service):
    """The columns that a case has embedded end with it, so that they make no calls in the next one."""
    yield Session(node)
    Session(node)("DELETE FROM qdrant_storage.embedded_columns")
