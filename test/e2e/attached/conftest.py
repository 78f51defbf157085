"""The suite attached_tables: the API serves an application's tables, and SQL writes a single node's collections."""

import warnings

import pytest
from peers import Cluster
from session import Session
from tables import WITH_TOKENS

warnings.filterwarnings("ignore", "Api key is used with an insecure connection")


@pytest.fixture(scope="session")
def cluster():
    with Cluster(WITH_TOKENS) as cluster:
        yield cluster


@pytest.fixture
def sql(node):
    session = Session(node)
    yield session
    session.connection.close()
