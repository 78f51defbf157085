"""The commands vecext and vecextd."""

from __future__ import annotations

import argparse
import os
import signal
import subprocess
import sys
from pathlib import Path
from typing import NoReturn

from . import _programs, _restore, _table_commands
from ._errors import ModelError
from ._server import begin, start
from ._storage import StartError, addresses_in

_PROGRAMS = {
    "psql": "run psql",
    "pg_dump": "run pg_dump",
    "pg_restore": "run pg_restore, for your own tables",
    "restore": "replace the whole database with a dump",
}


class _Version(argparse.Action):
    """It looks the version up only on request, because that is slow."""

    def __call__(self, parser: argparse.ArgumentParser, *_: object, **__: object) -> NoReturn:
        import importlib.metadata

        print("vecext", importlib.metadata.version("vecext"))
        parser.exit()


def vecextd() -> NoReturn:
    """Becomes the server, with the usual flags and defaults."""
    try:
        program = _programs.server()
    except StartError as error:
        sys.exit(f"vecextd: {error}")
    # Python ignores these, and the server would inherit that.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    os.execv(program, [str(program), *sys.argv[1:]])


def vecext() -> NoReturn:
    parser = argparse.ArgumentParser(
        prog="vecext",
        description="Works on a storage folder. If no server runs there, it starts one for that time, "
        "with the API key in VECEXT_API_KEY if that is set.",
    )
    parser.add_argument("--version", action=_Version, nargs=0, help="print the version")
    commands = parser.add_subparsers(dest="command", required=True)
    _table_commands.add_to(commands.add_parser)
    for name, purpose in _PROGRAMS.items():
        command = commands.add_parser(name, help=purpose)
        command.add_argument("folder", help="the storage, as given to vecext.start()")
        command.add_argument("arguments", nargs=argparse.REMAINDER, help="for the program; restore takes a dump")
    given = parser.parse_args()
    if given.command in ("pg_dump", "search", "finish") and not Path(given.folder, "postgres").expanduser().exists():
        parser.error(f"there is no database in {given.folder}")
    if given.command == "restore" and len(given.arguments) != 1:
        parser.error("restore takes a folder and a dump")
    try:
        if given.command == "restore":
            sys.exit(_replace_database(given.folder, given.arguments[0]))
        if given.command in _PROGRAMS:
            sys.exit(_run_client(given.command, given.folder, given.arguments))
        given.run(given)
        sys.exit(0)
    except BrokenPipeError:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())  # Python flushes it at the end
        sys.exit(128 + signal.SIGPIPE)
    except (StartError, ModelError, ValueError, ImportError) as error:
        sys.exit(f"vecext: {error}")
    except KeyboardInterrupt:
        sys.exit(128 + signal.SIGINT)


def _client_environment(folder: Path) -> dict[str, str]:
    """Starts the folder's server if none runs."""
    if not addresses_in(folder):
        start(folder, api_key=os.environ.get("VECEXT_API_KEY") or None)
    addresses = addresses_in(folder) or {}
    if "sql_host" not in addresses:
        raise StartError(f"no embedded PostgreSQL runs in {folder}")
    # Any of these could lead the client to another server.
    others = ("PGHOSTADDR", "PGSERVICE")
    environment = {name: value for name, value in os.environ.items() if name not in others}
    environment.update(
        PGHOST=addresses["sql_host"], PGPORT=str(addresses["sql_port"]), PGUSER="postgres", PGDATABASE="postgres"
    )
    return environment


def _replace_database(path: str, dump: str) -> int:
    folder = begin(path).folder
    if other := addresses_in(folder):
        raise StartError(f"process {other['pid']} serves {folder}. Stop it before a restore")
    try:
        _restore.replace_database(dump, _client_environment(folder))
    except subprocess.CalledProcessError:
        print("vecext: nothing was restored", file=sys.stderr)
        return 1
    print("Restored. The old data is in the database spare, until you run DROP DATABASE spare.")
    return 0


def _run_client(program: str, path: str, arguments: list[str]) -> int:
    source = _restore.checked_input(arguments) if program == "pg_restore" else None
    environment = _client_environment(begin(path).folder)
    signal.signal(signal.SIGINT, lambda *_: None)  # Ctrl-C cancels psql's query, and psql goes on
    status = subprocess.call([_programs.client(program), *arguments], stdin=source, env=environment)
    return status if status >= 0 else 128 - status
