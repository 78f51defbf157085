"""One server for all tests of loading and searching. MORE_PACKAGES may name a folder with PyArrow."""

import os
import sys

import pytest

sys.path += filter(None, [os.environ.get("MORE_PACKAGES")])


@pytest.fixture(scope="session")
def db():
    from installed import toy_model, vecext

    with vecext.start(models={"toy": toy_model}) as server:
        yield server


@pytest.fixture
def saved(tmp_path):
    """Writes a text or bytes to a file, and gives its path."""

    def save(content, name="t.csv"):
        (tmp_path / name).write_bytes(content.encode() if isinstance(content, str) else content)
        return tmp_path / name

    return save
