"""Lets vecextd call Python functions as models.

vecextd reads its models once, but the processes that use it come and go. So each model gets a port at the launch.
The keeper holds it bound, which keeps other users of the machine away. Any process of the same user that has the
function listens there too (SO_REUSEPORT). The ports and a random key are in the private file .models.
"""

from __future__ import annotations

import contextlib
import json
import os
import re
import secrets
import socket
import threading
from collections.abc import Callable, Iterable, Iterator, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

from . import _extras, _minilm

if TYPE_CHECKING:
    from ._model_service import Service

Model = Callable[[list[str]], Iterable[Iterable[float]]]
_PORTS = ".models"
_USES_DEFAULT = ".default-model"


def check(models: Mapping[str, Model], settings: Mapping[str, str]) -> None:
    if not isinstance(models, Mapping):
        raise TypeError(f"models must map names to functions, not {models!r}")
    for name, function in models.items():
        if not isinstance(name, str) or not re.fullmatch(r"[a-z][a-z0-9]*(_[a-z0-9]+)*", name):
            raise ValueError(f"models: {name!r} is not a name such as 'my_model', of small letters, digits and _")
        if not callable(function):
            raise TypeError(f"models: {name} must be a function from texts to vectors, not {function!r}")
        if f"inference.models.{name}.url" in settings:
            raise ValueError(f"models: {name} also has a URL in settings")


@contextlib.contextmanager
def reserved(folder: Path, names: Iterable[str]) -> Iterator[tuple[dict[str, str], list[int]]]:
    """Gives the settings for a new vecextd, and the descriptors that its keeper must inherit."""
    key = "key-" + secrets.token_hex(24)
    with contextlib.ExitStack() as stack:
        sockets = {name: stack.enter_context(_bound(0)) for name in names}
        ports = {name: each.getsockname()[1] for name, each in sockets.items()}
        (folder / _PORTS).unlink(missing_ok=True)  # a copy may have another mode
        with open(os.open(folder / _PORTS, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w") as file:
            json.dump({"key": key, "ports": ports}, file)
        settings = {f"inference.models.{name}.url": f"http://127.0.0.1:{port}/v1" for name, port in ports.items()}
        settings.update({f"inference.models.{name}.api_key": key for name in ports})
        yield settings, [each.fileno() for each in sockets.values()]


def _bound(port: int) -> socket.socket:
    """The option comes after a first bind, or the kernel could choose the port of another server's model."""
    bound = socket.socket()
    try:
        if not port:
            bound.bind(("127.0.0.1", 0))
        bound.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
        if port:
            bound.bind(("127.0.0.1", port))
    except OSError:
        bound.close()
        raise
    return bound


class Models:
    """The models that this process serves for the running server of a folder."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._lock = threading.Lock()
        self._key = ""
        self._services: dict[str, Service] = {}

    def serve(self, name: str, function: Model) -> bool:
        """False if the server was started without this model. A later function replaces an earlier one."""
        from ._model_service import Service

        with self._lock:
            stored = self._read()
            if stored["key"] != self._key:  # the server was killed, and another has started
                self._key = stored["key"]
                self.close()
            if name not in stored["ports"]:
                return False
            if name in self._services:
                self._services[name].function = function
            else:
                self._services[name] = Service(_bound(stored["ports"][name]), self._key, function)
            return True

    def prepare(self, name: str) -> None:
        """Before a use of the model. The default one is loaded now, because a download may outlast a request."""
        if name.lower() != _minilm.NAME or _minilm.NAME not in self._read()["ports"]:
            return
        if self._default() is _minilm.embed:
            _minilm.load()
            self.serve(_minilm.NAME, _minilm.embed)
            os.close(os.open(self._folder / _USES_DEFAULT, os.O_CREAT | os.O_NOFOLLOW, 0o600))

    def resume_default(self) -> None:
        """Keeps the vectors of earlier loads current. The model is loaded when the first text arrives."""
        if (self._folder / _USES_DEFAULT).exists() and _extras.has("model"):
            self.serve(_minilm.NAME, self._default())

    def close(self) -> None:
        while self._services:
            self._services.popitem()[1].close()

    def abandon(self) -> None:
        """For a fork. Its copies of the sockets would take requests that nobody answers."""
        self._lock = threading.Lock()
        while self._services:
            self._services.popitem()[1].abandon()

    def _default(self) -> Model:
        """The caller may have given its own function for that name."""
        service = self._services.get(_minilm.NAME)
        return service.function if service else _minilm.embed

    def _read(self) -> dict[str, Any]:
        try:
            return dict(json.loads((self._folder / _PORTS).read_bytes()))
        except FileNotFoundError:
            return {"key": "", "ports": {}}
