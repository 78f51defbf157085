"""The fixtures that every case can ask for. A file that needs another cluster, node or peers defines its own."""

import pytest
from peers import Cluster


@pytest.fixture(scope="session")
def cluster(request):
    """All cases of a run share it. It has the SETTINGS of the first file, if there are any."""
    with Cluster(getattr(request.session.items[0].module, "SETTINGS", None)) as cluster:
        yield cluster


@pytest.fixture(scope="session")
def node(cluster):
    return cluster.single().start()


@pytest.fixture(scope="session")
def peers(cluster):
    return cluster.start(3)


@pytest.fixture
def a(peers):
    return peers[0]


@pytest.fixture
def b(peers):
    return peers[1]


@pytest.fixture
def c(peers):
    return peers[2]


@pytest.fixture(scope="session")
def _shared_list():
    return []


@pytest.fixture
def inherited_peers(request, _shared_list):
    """The list of peers as the last case left it. It is empty at first, and after a failure."""
    failures = request.session.testsfailed
    yield _shared_list
    while _shared_list and request.session.testsfailed > failures:
        if (peer := _shared_list.pop()).is_running:
            peer.kill()


@pytest.fixture
def final_steps():
    """A list of functions that end the case. Unlike a teardown, they do not run after a failure."""
    return []


@pytest.hookimpl(trylast=True)
def pytest_runtest_call(item):
    for step in item.funcargs.get("final_steps", []):
        step()


def pytest_runtest_logreport(report):
    if report.failed:
        for each in Cluster.in_use:
            each.print_logs()
