"""The suite search_replica. All cases share one source and one node, and each has new tables."""

import pytest
from managed import POSTS, QUICK, Source
from models import Service
from session import Session


@pytest.fixture(scope="session")
def source(cluster):
    with Source(cluster) as source:
        yield source


@pytest.fixture(scope="session")
def service():
    return Service()


@pytest.fixture(scope="session")
def node(cluster, source, service):
    return cluster.single(QUICK | source.settings() | service.settings() | {"source.max_lag_sec": 2}).start()


@pytest.fixture
def blank(source, node, service):
    """Neither side has a table."""
    sql = Session(node)
    sql("CALL qdrant_admin.leave_source()")
    sql("DELETE FROM qdrant_storage.attachments; DELETE FROM qdrant_storage.embedded_columns")
    for side in (source.admin(), sql):
        for (table,) in side(
            "SELECT oid::regclass::text FROM pg_class WHERE relkind IN ('r', 'p') AND relnamespace::regnamespace::text !~ '^(pg_|information|qdrant)'"
        ):
            side(f"DROP TABLE IF EXISTS {table} CASCADE")
    source.admin()("DROP PUBLICATION IF EXISTS search")
    service.mend()


@pytest.fixture
def app(blank, source, node):
    """The owner of the source's table `posts`, which the node follows."""
    session = source.app()
    session(POSTS)
    Session(node)("CALL qdrant_admin.resync()")
    yield session
    session.connection.close()


@pytest.fixture
def sql(app, node):
    """On the node, where `posts` has an index and is attached."""
    session = Session(node)
    session("CREATE INDEX posts_v ON posts USING hnsw (v vector_l2_ops); GRANT ALL ON posts TO qdrant_api")
    session("SELECT qdrant_admin.attach_table('posts')")
    yield session
    session.connection.close()
