#!/usr/bin/env python3
"""Runs a command and appends "WALL CPU PEAK LABEL" to a file (seconds, seconds, MB).

usage: timed.py FILE LABEL COMMAND...

Unlike time(1), it also counts servers that detach, as pg_ctl's do, if they stop before the
command ends. CPU is user plus system time. PEAK is the memory of the largest process.
"""

import ctypes
import os
import resource
import signal
import sys
import time

PR_SET_CHILD_SUBREAPER = 36


def run(command: list[str]) -> int:
    """Returns the command's exit status as a shell reports it, and reaps orphans until then."""
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    # Python ignores the first two, and a shell ignores the others in a background job.
    ignored = (signal.SIGPIPE, signal.SIGXFSZ, signal.SIGINT, signal.SIGQUIT)
    child = os.posix_spawnp(command[0], command, os.environ, setsigdef=ignored)
    for forwarded in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(forwarded, lambda number, _: os.kill(child, number))
    while True:
        pid, status = os.wait()
        if pid == child:
            code = os.waitstatus_to_exitcode(status)
            return code if code >= 0 else 128 - code


def main() -> int:
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    path, label, *command = sys.argv[1:]
    began = time.monotonic()
    status = run(command)
    wall = time.monotonic() - began
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    with open(path, "a", encoding="utf-8") as file:
        file.write(f"{wall:.1f} {used.ru_utime + used.ru_stime:.1f} {used.ru_maxrss // 1024} {label}\n")
    return status


if __name__ == "__main__":
    sys.exit(main())
