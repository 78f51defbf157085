"""start(), and the handle that it returns."""

from __future__ import annotations

import atexit
import os
import re
import shutil
import tempfile
import threading
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any
from urllib.parse import quote

from . import _programs
from ._storage import StartError, Use

if TYPE_CHECKING:
    from typing_extensions import Self  # noqa: UP035 - typing has it only from Python 3.11

_DEFAULTS = {"service.host": "127.0.0.1", "service.grpc_port": "0", "service.enable_cors": "false"}
# PostgreSQL keeps all its WAL buffers in memory. They let a large write go on during an fsync, so few suffice without.
_TEMPORARY = {"postgres.settings.fsync": "off", "postgres.settings.wal_buffers": "2MB"}
_RESERVED = {
    "storage.storage_path": "pass path instead",
    "service.api_key": "pass api_key instead",
    "service.http_port": "pass port instead",
    "postgres.url": "start() runs its own PostgreSQL",
}
# The caller's variables for other servers must not configure or redirect ours.
_FOREIGN_VARIABLES = ("QDRANT_", "VECEXT__", "PG", "RUN_MODE")

# How many callers share each use. One lasts even if its Server is garbage, as in QdrantClient(url=vecext.start().url).
_uses: dict[Use, int] = {}
_counting = threading.RLock()
os.register_at_fork(before=_counting.acquire, after_in_parent=_counting.release, after_in_child=_counting.release)


class Server:
    """A use of a running server. As a context manager, it calls stop() at the end.

    Attributes:
        path: The storage folder.
        url: The address of the REST API and the dashboard.
        grpc_port: The port of the gRPC API on the same host.
        api_key: The key that both APIs require, if any.
        dsn: A `postgresql://` URL for the superuser, through a private socket.
    """

    def __init__(self, use: Use, addresses: Mapping[str, Any], api_key: str | None) -> None:
        self._use = use
        self._is_stopped = False
        self.path: Path = use.folder
        self.url: str = addresses["url"]
        self.grpc_port: int = addresses["grpc_port"]
        self.api_key: str | None = api_key
        host = quote(os.fsencode(addresses["sql_host"]))
        # JavaScript's URL refuses a user without a host, and asyncpg would prefer any such host to the socket.
        self.dsn: str = f"postgresql:///postgres?host={host}&port={addresses['sql_port']}&user=postgres"

    def stop(self) -> None:
        """Ends this use. If it was the last one, the server has stopped on return. A second call does nothing."""
        with _counting:
            was_stopped, self._is_stopped = self._is_stopped, True
        if not was_stopped:
            _end(self._use)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def __repr__(self) -> str:
        return f"<vecext.Server {self.url} in {self.path}>"


def start(
    path: str | os.PathLike[str] | None = None,
    *,
    api_key: str | None = None,
    port: int = 0,
    settings: Mapping[str, str | int | float | bool] | None = None,
) -> Server:
    """Starts a server on 127.0.0.1, or joins the one that runs in the folder. Returns when it is ready.

    The server stops when its last user has called stop() or has ended in any way.

    Args:
        path: The storage folder, which is made if needed. None means a temporary one, which is deleted at the end.
        api_key: The key that REST and gRPC clients must send. To join a server, pass the key that it has.
        port: The port of the REST API. 0 means any free one.
        settings: Keys of vecextd's configuration, such as {"service.grpc_port": 6334}.

    Raises:
        StartError: The server does not start, or runs already with other options.
        TypeError, ValueError: An argument is invalid.
    """
    _check_arguments(api_key, port)
    given = {key: _text_of(key, value) for key, value in (settings or {}).items()}
    # A caller that names no port or settings takes those of the running server.
    options = {"api_key": api_key, **({"port": port} if port else {}), **({"settings": given} if given else {})}
    program = _programs.server()
    use = _begin_temporary() if path is None else begin(path)
    try:
        chosen = {
            **_DEFAULTS,
            **(_TEMPORARY if path is None else {}),
            "storage.storage_path": str(use.folder),
            "storage.snapshots_path": str(use.folder / "snapshots"),
            "service.http_port": str(port),
            "service.api_key": api_key or "",
            **given,
        }
        arguments = (str(program), "remove" if path is None else "keep")
        return Server(use, use.serve(arguments, _environment(chosen), options), api_key)
    except BaseException:
        _end(use)
        if path is None:
            shutil.rmtree(use.folder, ignore_errors=True)
        raise


def begin(path: str | os.PathLike[str]) -> Use:
    """Becomes a user of the folder, without starting a server."""
    text = os.fsdecode(path)
    folder = Path(text).expanduser().resolve()
    # PostgreSQL stores the socket's path as text. Python marks the bytes that are not UTF-8 as surrogates.
    if not text or re.search(r"[\r\n\udc80-\udcff]", os.fsencode(folder).decode(errors="surrogateescape")):
        raise ValueError(f"path must be UTF-8, not empty, and without a line break: {text!r}")
    try:
        folder.mkdir(parents=True, exist_ok=True)
        with _counting:
            for use in _uses:
                if use.folder == folder and use.is_current():
                    _uses[use] += 1
                    return use
        use = Use(folder)  # it may wait, so other threads must not
    except OSError as error:
        raise StartError(f"User id {os.geteuid()} cannot use {folder} as a storage: {error}") from error
    with _counting:
        _uses[use] = 1
    return use


def _begin_temporary() -> Use:
    use = begin(tempfile.mkdtemp(prefix="vecext-"))
    (use.folder / ".reserve.off").touch()
    return use


def _end(use: Use) -> None:
    with _counting:
        if others := _uses.pop(use, 1) - 1:
            _uses[use] = others
            return
    use.leave(with_forks=True)


@atexit.register
def _leave_all() -> None:
    """Forks that outlive us, such as a daemon, keep the server."""
    while _uses:
        _uses.popitem()[0].leave(with_forks=False)


def _check_arguments(api_key: object, port: object) -> None:
    if not isinstance(port, int) or isinstance(port, bool):
        raise TypeError(f"port must be an int, not {port!r}")
    if not 0 <= port <= 65535:
        raise ValueError(f"port must be from 0 to 65535, not {port}")
    if not isinstance(api_key, (str, type(None))):
        raise TypeError(f"api_key must be a str or None, not {type(api_key).__name__}")
    # vecextd would take an empty key for none, and an HTTP header cannot carry the others.
    if api_key is not None and not re.fullmatch(r"[!-~]([ -~]*[!-~])?", api_key):
        raise ValueError("api_key must be printable ASCII, not empty, and without spaces at its ends")


def _text_of(key: str, value: object) -> str:
    if not isinstance(key, str) or not re.fullmatch(r"[a-z0-9_]+(\.[a-z0-9_]+)*", key) or "__" in key:
        raise ValueError(f"settings: {key!r} is not a key such as 'service.grpc_port'")
    if key in _RESERVED:
        raise ValueError(f"settings cannot have {key}: {_RESERVED[key]}")
    if not isinstance(value, (str, int, float)):
        raise TypeError(f"settings: {key} must be a str, a number or a bool, not {value!r}")
    return str(value).lower() if isinstance(value, bool) else str(value)


def _environment(settings: Mapping[str, str]) -> dict[str, str]:
    """Unlike a command line, it hides the API key from other users."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith(_FOREIGN_VARIABLES)}
    environment.update({"VECEXT__" + key.upper().replace(".", "__"): value for key, value in settings.items()})
    return {**environment, "QDRANT_INIT_FILE_PATH": os.devnull}
