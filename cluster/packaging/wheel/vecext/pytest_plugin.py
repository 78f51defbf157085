"""Fixtures for pytest, which finds them once the package is installed."""

from collections.abc import Iterator

import pytest

from . import Server, start


@pytest.fixture
def vecext_db() -> Iterator[Server]:
    """A new, empty server for one test."""
    with start() as server:
        yield server


@pytest.fixture(scope="session")
def vecext_session_db() -> Iterator[Server]:
    """One temporary server that all tests of the session share."""
    with start() as server:
        yield server
