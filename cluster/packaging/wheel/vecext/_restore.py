"""Restores dumps that have collections. Their tables are numbered, so they must replace a whole database."""

from __future__ import annotations

import shutil
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from typing import IO

from . import _programs

# The steps are those of docs/operations/backup.md.
_PREPARE = """CREATE EXTENSION vecext_fdw;
    CREATE SERVER vecextd FOREIGN DATA WRAPPER vecext_fdw OPTIONS (socket '/unset', home 'unset');
    ALTER EXTENSION vecext_fdw ADD SERVER vecextd"""
_SWAP = """SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE datname IN ('postgres', 'spare');
    ALTER DATABASE postgres RENAME TO swapping; ALTER DATABASE spare RENAME TO postgres;
    ALTER DATABASE swapping RENAME TO spare; ALTER DATABASE spare ALLOW_CONNECTIONS true"""


def replace_database(dump: str, environment: Mapping[str, str]) -> None:
    """The old data becomes the database spare. vecextd needs a restart then. Raises CalledProcessError."""

    def run(program: str, *arguments: str) -> None:
        subprocess.run([_programs.client(program), *arguments], env=environment, stdout=subprocess.DEVNULL, check=True)

    def execute(database: str, statement: str) -> None:
        run("psql", "-Xq", "-d", database, "-c", statement)

    execute("template1", "CREATE DATABASE spare TEMPLATE template0")
    try:
        execute("spare", _PREPARE)
        run("pg_restore", "-d", "spare", "--exit-on-error", "--", dump)
        execute("spare", "TRUNCATE qdrant_storage.owner")
    except BaseException:
        execute("template1", "DROP DATABASE spare WITH (FORCE)")
        raise
    try:
        execute("template1", "ALTER DATABASE postgres ALLOW_CONNECTIONS false")
        execute("template1", _SWAP)
    finally:
        execute("template1", "ALTER DATABASE postgres ALLOW_CONNECTIONS true")


def checked_input(arguments: Sequence[str]) -> IO[bytes] | None:
    """The standard input for pg_restore, or None for ours. Raises ValueError if it would restore vecextd's tables."""

    def listed(source: IO[bytes] | int) -> subprocess.CompletedProcess[bytes]:
        command = [str(_programs.client("pg_restore")), "--list", *arguments]
        return subprocess.run(command, stdin=source, env={"LC_ALL": "C"}, capture_output=True, check=False)

    copy = None
    listing = listed(subprocess.DEVNULL)
    if b"input file is too short (read 0" in listing.stderr and not sys.stdin.isatty():
        copy = tempfile.TemporaryFile(buffering=0)  # noqa: SIM115 - the caller reads it
        shutil.copyfileobj(sys.stdin.buffer, copy)
        copy.seek(0)
        listing = listed(copy)
        copy.seek(0)
    if b" TABLE DATA qdrant_storage " in listing.stdout:
        raise ValueError(
            "the dump has the tables of collections, which pg_restore would mix with others. "
            "Use `vecext restore FOLDER DUMP`, or choose your own tables with -n or -t"
        )
    return copy
