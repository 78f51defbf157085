#!/usr/bin/python3 -IS
"""Stands in for initdb in the PostgreSQL that the suites share, which start hundreds of servers.

The real initdb runs once for each set of options. Later calls copy its result, and give the copy a system
identifier of its own. suite/extension_build.sh installs this file. Other stages keep the real program.
"""

import fcntl
import os
import sys
import zlib

REAL, TEMPLATES = f"{__file__}.real", f"{__file__}.templates"
ID_IN_WAL = 24  # the offset of XLogLongPageHeaderData.xlp_sysid; pg_control begins with the identifier


def run(*command: str) -> None:
    if os.spawnv(os.P_WAIT, command[0], command) != 0:
        sys.exit(1)


def template_for(options: list[str]) -> str:
    template = f"{TEMPLATES}/{zlib.crc32(repr(options).encode()):08x}"
    with open(f"{template}.lock", "wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.exists(template):
            unfinished = f"{template}.{os.getpid()}"
            run(REAL, f"--pgdata={unfinished}", *options)
            os.rename(unfinished, template)
    return template


def checksums_of_prefixes(data: bytes) -> list[bytes]:
    """Element n is the CRC-32C of data[:n]."""
    crc, checksums = 0xFFFFFFFF, [bytes(4)]
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (0x82F63B78 if crc & 1 else 0)
        checksums.append((crc ^ 0xFFFFFFFF).to_bytes(4, sys.byteorder))
    return checksums


def renew_identifier(directory: str) -> None:
    identifier = (int.from_bytes(os.urandom(8)) >> 1).to_bytes(8, sys.byteorder)
    with open(f"{directory}/global/pg_control", "r+b") as control:
        old = control.read(512)
        # The checksum follows the fields, whose length depends on PostgreSQL's version.
        length = max(n for n, checksum in enumerate(checksums_of_prefixes(old)) if old[n : n + 4] == checksum)
        fields = identifier + old[8:length]
        control.seek(0)
        control.write(fields + checksums_of_prefixes(fields)[-1])
    for entry in os.scandir(f"{directory}/pg_wal"):
        if entry.is_file():
            with open(entry, "r+b") as segment:
                segment.seek(ID_IN_WAL)
                segment.write(identifier)


def main(arguments: list[str]) -> None:
    # A stage that was made from the shared one has this program, but no templates.
    owns_templates = os.path.isdir(TEMPLATES) and os.stat(TEMPLATES).st_uid == os.geteuid()
    if not (owns_templates and arguments and arguments[0].startswith("--pgdata=")):
        os.execv(REAL, [REAL, *arguments])
    directory = arguments[0].removeprefix("--pgdata=")
    run("/bin/cp", "-rT", template_for(arguments[1:]), directory)
    renew_identifier(directory)


if __name__ == "__main__":
    main(sys.argv[1:])
