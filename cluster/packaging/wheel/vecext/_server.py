"""start(), and the handle that it returns."""

from __future__ import annotations

import atexit
import contextlib
import os
import re
import shutil
import tempfile
import threading
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any
from urllib.parse import quote

from . import _extras, _minilm, _models, _programs
from ._hit import Hit
from ._storage import StartError, Use, addresses_in, variables_of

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


def _after_fork() -> None:
    _counting.release()
    for use in _uses:
        use.models.abandon()


os.register_at_fork(before=_counting.acquire, after_in_parent=_counting.release, after_in_child=_after_fork)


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

    def load(
        self,
        data: object,
        *,
        table: str | None = None,
        embed: str | Sequence[str] | None = None,
        model: str | None = None,
        words: str | Sequence[str] | None = None,
        language: str | None = None,
        key: str | None = None,
        distance: str | None = None,
        if_exists: str = "fail",
        types: Mapping[str, str] | None = None,
        format: str | None = None,
        separator: str | None = None,
        encoding: str | None = None,
        header_line: int | None = None,
        quoting: bool | None = None,
    ) -> int:
        """Makes a table with indexes, and attaches it as a collection. Returns the number of rows that it has read.

        Args:
            data: The path of a CSV, TSV, JSONL, Parquet or .npy file, a data frame, an Arrow table or a NumPy matrix.
            table: Its name in the schema public. The default is the file's name without the suffix.
            embed: The columns whose text is embedded into the column `embedding`, now and after each change.
            model: A name of start()'s `models` or `settings`. The default is all-MiniLM-L6-v2.
            words: The columns of the text index. The default is `embed`, or else all columns of texts.
            language: Of the text index. The default is "english".
            key: The column that identifies a row. The default is `id`. "row_id" numbers the rows.
            distance: Of the vector indexes: "cosine", which is the default, "euclid" or "dot".
            if_exists: "fail", "append" or "replace".
            types: The types of some columns, such as {"zip": "text"}.
            format, separator, encoding, header_line, quoting: How to read a file that leaves them unclear.

        Raises:
            InputError: The data or an argument is bad. Nothing was changed.
            ModelError: The model fails. If the rows are loaded already, the text says so, and finish() goes on.
            ImportError: An extra of the package is missing.
        """
        from ._files.source import Options
        from ._request import Request

        options = Options(format, separator, encoding, header_line, types or {}, quoting)
        request = Request.of(data, options, table, embed, model, words, language, key, distance, if_exists)
        from . import _load

        count = _load.load(self._address(), self._use.models, request)
        _load.await_collection(self.dsn, self.url, self.api_key, request.table)
        return count

    def finish(self, table: str) -> None:
        """Waits until the vectors match their texts, and builds the vector indexes that the table lacks."""
        _extras.require("finish()", "sql")
        from . import _finish

        _finish.finish(self._address(), self._use.models, table)

    def search(
        self, table: str, query: str | Iterable[float], *, limit: int = 10, by: str = "both", model: str | None = None
    ) -> list[Hit]:
        """The best rows for a text or a vector. Each hit has a `score`, and its `row` without the vectors.

        Args:
            by: "meaning", "words", or "both", which fuses whichever of the two the table and the query allow.
            model: Embeds the query for vectors that came with the file.

        Raises:
            InputError, ModelError, ImportError: As in load().
        """
        _extras.require("A search", "sql")
        from . import _search

        return _search.search(self._address(), self._use.models, _search.Query(table, query, limit, by, model))

    def search_sql(
        self, table: str, query: str | Iterable[float], *, limit: int = 10, by: str = "both", model: str | None = None
    ) -> str:
        """The statement that search() runs for these arguments."""
        _extras.require("A search", "sql")
        from . import _search

        return _search.statement(self._address(), self._use.models, _search.Query(table, query, limit, by, model))

    def _address(self) -> str:
        if self._is_stopped:
            raise StartError(f"this use of {self.path} has ended with stop()")
        return self.dsn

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
    models: Mapping[str, _models.Model] | None = None,
) -> Server:
    """Starts a server on 127.0.0.1, or joins the one that runs in the folder. Returns when it is ready.

    The server stops when its last user has called stop() or has ended in any way.

    Args:
        path: The storage folder, which is made if needed. None means a temporary one, which is deleted at the end.
        api_key: The key that REST and gRPC clients must send. To join a server, pass the key that it has.
        port: The port of the REST API. 0 means any free one.
        settings: Keys of vecextd's configuration, such as {"service.grpc_port": 6334}.
        models: Functions from a list of texts to a list of vectors, by name. They run on a thread of this process.

    Raises:
        StartError: The server does not start, or runs already with other options.
        TypeError, ValueError: An argument is invalid.
    """
    _check_arguments(api_key, port)
    given = {key: _text_of(key, value) for key, value in (settings or {}).items()}
    _models.check(models or {}, given)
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
        default = [] if f"inference.models.{_minilm.NAME}.url" in given else [_minilm.NAME]
        addresses = use.serve(arguments, _environment(chosen), options, [*{*default, *(models or {})}])
        _serve_models(use, models or {})
        return Server(use, addresses, api_key)
    except BaseException:
        _end(use)
        if path is None:
            shutil.rmtree(use.folder, ignore_errors=True)
        raise


def start_or_join(path: str, api_key: str | None) -> Server:
    """For the commands. They need only the socket, so they join any server, whatever its options."""
    use = begin(path)
    try:
        if not (addresses := addresses_in(use.folder)):
            return start(use.folder, api_key=api_key)
        if "sql_host" not in addresses:
            raise StartError(f"no embedded PostgreSQL runs in {use.folder}")
        with _counting:
            _uses[use] += 1
        return Server(use, addresses, api_key)
    finally:
        _end(use)


def _serve_models(use: Use, models: Mapping[str, _models.Model]) -> None:
    try:
        for name, function in models.items():
            if not use.models.serve(name, function):
                raise StartError(
                    f"The server in {use.folder} is running without the model {name}. Stop its other users first."
                )
    except OSError as error:
        raise StartError(f"User id {os.geteuid()} cannot serve models for {use.folder}: {error}") from error
    with contextlib.suppress(OSError):  # as for root in another user's folder, whose processes serve it
        use.models.resume_default()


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
    environment = {name: value for name, value in os.environ.items() if not name.startswith(_FOREIGN_VARIABLES)}
    # Texts for the models of this machine must not go to a proxy.
    direct = environment.get("no_proxy") or environment.get("NO_PROXY")
    environment["no_proxy"] = "*" if direct == "*" else ",".join(filter(None, ("127.0.0.1", direct)))
    return {**environment, **variables_of(settings), "QDRANT_INIT_FILE_PATH": os.devnull}
