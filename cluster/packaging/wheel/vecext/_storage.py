"""Shares one server among the processes that use a folder.

The kernel releases a flock(2) however its holder ends, so three locked files are all the state:

    .users           each user holds a shared lock; the keeper waits for the exclusive one, and then stops vecextd
    .keeper          locked while the keeper or its vecextd lives; it holds digests of their options
    addresses.json   vecextd locks it while it serves
"""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import json
import os
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from . import _copies, _models

LOG = "vecextd.log"
_KEEPER = Path(__file__).with_name("_keeper.py")
_POLL_SECONDS = 0.02

# A fork during a launch would inherit the keeper's lock, and the server would seem to run forever.
_launching = threading.RLock()
os.register_at_fork(before=_launching.acquire, after_in_parent=_launching.release, after_in_child=_launching.release)


class StartError(RuntimeError):
    """The server cannot be started or joined. The text says why."""


def variables_of(settings: Mapping[str, str]) -> dict[str, str]:
    """Unlike a command line, they hide keys from other users."""
    return {"VECEXT__" + key.upper().replace(".", "__"): value for key, value in settings.items()}


def _open(path: Path, flags: int = os.O_RDWR) -> int:
    # Root may be in another user's folder.
    return os.open(path, flags | os.O_CREAT | os.O_NOFOLLOW, 0o600)


def _try_lock(file: int, kind: int) -> bool:
    try:
        fcntl.flock(file, kind | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


def _is_free(file: int, kind: int) -> bool:
    if is_free := _try_lock(file, kind):
        fcntl.flock(file, fcntl.LOCK_UN)
    return is_free


def _digest(value: object) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()


def addresses_in(folder: Path) -> dict[str, Any] | None:
    """None unless a vecextd serves the folder now."""
    try:
        with (folder / "addresses.json").open("rb") as file:
            return None if _is_free(file.fileno(), fcntl.LOCK_SH) else dict(json.loads(os.fsdecode(file.read())))
    except FileNotFoundError:
        return None


def _keeps_former_folder(process: Path, folder: Path) -> bool:
    """Whether it is a keeper that started under this path, in a folder that has since been moved or deleted."""
    try:
        arguments = os.fsdecode((process / "cmdline").read_bytes()).split("\0")[3:-1]
        return (
            bool(arguments)
            and (Path(arguments[0]).name, arguments[-1]) == (_KEEPER.name, str(folder))
            and Path(f"{process}/root{folder}").samefile(folder)  # it may have other mounts
            and not (process / "cwd").samefile(folder)
        )
    except OSError:
        return False


def _stop_former_server(folder: Path) -> None:
    """It knows its socket and other files by their paths, and so would remove those of the new server."""
    for process in Path("/proc").glob("[0-9]*"):
        if _keeps_former_folder(process, folder):
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(process.name), signal.SIGTERM)
            while _keeps_former_folder(process, folder):
                time.sleep(_POLL_SECONDS)


class Use:
    """Keeps the folder's server running until leave(), or until this process and its forks have ended."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.models = _models.Models(folder)
        self._owner = os.getpid()
        # The last two only probe. They stay open, because the folder may be deleted.
        self._files: list[int] = []
        try:
            for name in (".users", ".users", ".keeper"):
                self._files.append(_open(folder / name))
            self._held, self._users, self._keeper = self._files
            fcntl.flock(self._held, fcntl.LOCK_SH)  # waits while a former server stops
        except BaseException:
            self._close()
            raise

    def is_current(self) -> bool:
        """False in a fork, and if another folder has taken the path."""
        try:
            return os.getpid() == self._owner and os.path.samestat(
                os.fstat(self._held), os.stat(self.folder / ".users")
            )
        except OSError:
            return False

    def serve(
        self,
        keeper_arguments: Sequence[str],
        environment: Mapping[str, str],
        options: Mapping[str, object],
        models: Sequence[str],
    ) -> dict[str, Any]:
        """Returns the addresses of the server, which it starts if there is none.

        A running server must have been started with the same values for all of `options`.
        A new one gets a port for each of `models`.
        """
        digests = {name: _digest(value) for name, value in options.items()}
        while True:
            with _launching:
                log = self._launch(keeper_arguments, environment, digests, models)
            try:
                if addresses := self._await_addresses():
                    self._require_same(digests)
                    return addresses
                if log is not None:
                    text = os.pread(log, 4000, max(os.fstat(log).st_size - 4000, 0)).decode(errors="replace")
                    last_lines = "\n".join(text.splitlines()[-12:])
                    raise StartError(f"vecextd did not start in {self.folder}. Its log ends with:\n{last_lines}")
            finally:
                if log is not None:
                    os.close(log)

    def _launch(
        self, arguments: Sequence[str], environment: Mapping[str, str], digests: object, models: Sequence[str]
    ) -> int | None:
        """Starts a keeper and returns its log, or returns None if there is a keeper already."""
        keeper, users = _open(self.folder / ".keeper"), _open(self.folder / ".users")
        try:
            if not _try_lock(keeper, fcntl.LOCK_EX):
                return None
            if other := addresses_in(self.folder):
                raise StartError(
                    f"{self.folder} is in use by process {other['pid']}, a vecextd that vecext.start() did not start. "
                    f"Connect to {other['url']}, or stop it."
                )
            _stop_former_server(self.folder)
            try:
                _copies.mend(self.folder, environment.get("VECEXT__POSTGRES__USER"))
            except OSError as error:
                raise StartError(f"User id {os.geteuid()} cannot use {self.folder} as a storage: {error}") from error
            os.ftruncate(keeper, 0)
            os.write(keeper, json.dumps(digests).encode())
            log = _open(self.folder / LOG, os.O_RDWR | os.O_TRUNC | os.O_APPEND)
            with _models.reserved(self.folder, models) as (settings, ports):
                subprocess.run(
                    [sys.executable, "-I", "-S", _KEEPER, str(keeper), str(users), *arguments, self.folder],
                    cwd=self.folder,
                    env={**environment, **variables_of(settings)},
                    stdin=subprocess.DEVNULL,
                    stdout=log,
                    stderr=log,
                    pass_fds=(keeper, users, *ports),
                    start_new_session=True,  # Ctrl-C is not for the server
                    check=False,
                )
            return log
        finally:
            os.close(keeper)
            os.close(users)

    def _await_addresses(self) -> dict[str, Any] | None:
        """None if the keeper ends first. There is no time limit, because recovery may take long."""
        while not _is_free(self._keeper, fcntl.LOCK_SH):
            if addresses := addresses_in(self.folder):
                return addresses
            time.sleep(_POLL_SECONDS)
        return None

    def _require_same(self, digests: Mapping[str, str]) -> None:
        running = json.loads(os.pread(self._keeper, 4096, 0) or "{}")
        for name, digest in digests.items():
            if running.get(name) != digest:
                raise StartError(
                    f"The server in {self.folder} is running with another value for {name}. "
                    "Pass the same one, or stop its other users first."
                )

    def leave(self, *, with_forks: bool) -> None:
        """If no user is left, waits until the server has stopped. A fork gives up only its own share."""
        if not self._files:
            return
        try:
            if os.getpid() != self._owner:
                return
            if with_forks:
                fcntl.flock(self._held, fcntl.LOCK_UN)
            os.close(self._files.pop(0))
            while not _is_free(self._keeper, fcntl.LOCK_SH) and not self._has_users():
                time.sleep(_POLL_SECONDS)
        finally:
            self._close()

    def _has_users(self) -> bool:
        return not _is_free(self._users, fcntl.LOCK_EX) and _is_free(self._users, fcntl.LOCK_SH)

    def _close(self) -> None:
        self.models.close()
        while self._files:
            os.close(self._files.pop())
