"""Gives a copied storage back what the copy has lost: its empty folders, its owner and its mode.

Root may be in another user's folder, so nothing here follows a symbolic link.
"""

from __future__ import annotations

import contextlib
import os
import pwd
from collections.abc import Iterator
from pathlib import Path

# Git and object stores drop these while they are empty. PostgreSQL does not make them again.
_FOLDERS = (
    "pg_commit_ts",
    "pg_dynshmem",
    "pg_logical/mappings",
    "pg_logical/snapshots",
    "pg_notify",
    "pg_replslot",
    "pg_serial",
    "pg_snapshots",
    "pg_stat",
    "pg_stat_tmp",
    "pg_tblspc",
    "pg_twophase",
    "pg_wal/archive_status",
)


def mend(storage: Path, user: str | None) -> None:
    """No server may run there. `user` is the setting postgres.user. Raises OSError."""
    top = storage / "postgres"
    if top.is_symlink() or (top / "data").is_symlink() or not os.path.exists(top / "data/PG_VERSION"):
        return
    with _opened(top) as postgres, _opened("data", postgres) as data:
        owner = os.fstat(data).st_uid
        if os.geteuid() not in (0, owner):
            return  # vecextd names the owner, and the command to run
        for name in _FOLDERS:
            with contextlib.suppress(NotADirectoryError):  # pg_wal may be a link to another disk
                _make_folders(data, name.split("/"))
        if os.fstat(data).st_mode & 0o027:
            os.fchmod(data, 0o700)
        if owner == 0 and (account := _account(user)):
            _hand_over(postgres, data, account)


@contextlib.contextmanager
def _opened(name: str | Path, parent: int | None = None) -> Iterator[int]:
    folder = os.open(name, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=parent)
    try:
        yield folder
    finally:
        os.close(folder)


def _make_folders(parent: int, names: list[str]) -> None:
    with contextlib.suppress(FileExistsError):
        os.mkdir(names[0], 0o700, dir_fd=parent)
        if os.geteuid() == 0:
            like = os.fstat(parent)
            with _opened(names[0], parent) as made:
                os.fchown(made, like.st_uid, like.st_gid)
    if names[1:]:
        with _opened(names[0], parent) as folder:
            _make_folders(folder, names[1:])


def _account(user: str | None) -> pwd.struct_passwd | None:
    """The user that vecextd would choose for a new storage."""
    for name in [user] if user else ["postgres", "nobody"]:
        with contextlib.suppress(KeyError):
            return pwd.getpwnam(name)
    return None


def _hand_over(postgres: int, data: int, account: pwd.struct_passwd) -> None:
    """PostgreSQL does not run as root. `data` comes last, so that the next start completes an interrupted one."""
    for path, folders, files, parent in os.fwalk(".", topdown=False, dir_fd=postgres):
        for name in (*files, *folders):
            if (path, name) != (".", "data"):
                os.chown(name, account.pw_uid, account.pw_gid, dir_fd=parent, follow_symlinks=False)
    for folder in (postgres, data):
        os.fchown(folder, account.pw_uid, account.pw_gid)
