#!/usr/bin/env python3
"""Reserves TCP ports for the servers of a test, also while those servers are down.

usage: reserve_ports.py PID

Prints a port P. P to P + 3, and the same ports 10,000 higher, stay reserved until the process ends.
A reservation is an abstract Unix socket, so it leaves nothing behind. All ports lie below 32768,
where the kernel begins to give ports to outgoing connections.
"""

import contextlib
import os
import random
import select
import socket
import sys
from collections.abc import Sequence


def reserve(held: contextlib.ExitStack, candidates: range, offsets: Sequence[int] = (0,)) -> int:
    """Returns a candidate that is free at all offsets. Other tests avoid it until `held` closes."""
    for port in random.SystemRandom().sample(candidates, len(candidates)):
        with contextlib.suppress(OSError), contextlib.ExitStack() as attempt:
            for offset in offsets:
                attempt.enter_context(socket.socket(socket.AF_UNIX)).bind(f"\0vecext-test-port-{port + offset}")
                with socket.socket() as probe:
                    probe.bind(("127.0.0.1", port + offset))
            held.enter_context(attempt.pop_all())
            return port
    raise AssertionError(f"no free port between {candidates.start} and {candidates.stop}")


def main() -> None:
    os.closerange(3, 256)  # the caller's locks and pipes must not stay open here
    owner = os.pidfd_open(int(sys.argv[1]))
    with contextlib.ExitStack() as held:
        print(reserve(held, range(10000, 20000, 4), [*range(4), *range(10000, 10004)]), flush=True)
        if os.fork() == 0:
            os.closerange(0, 3)
            select.select([owner], [], [])


if __name__ == "__main__":
    main()
