#!/usr/bin/python3
"""Stands in for vecext-gpu. The value of vecext.gpu names a fault.

This process becomes vecext-gpu.real on lavapipe, and its child relays the socket.
"""

import contextlib
import os
import signal
import socket
import struct
import sys
import threading

HEAD, NEAR_ROW = struct.Struct("II"), struct.Struct("fI")
READY, LISTS, NO_ROW = 0, 1, 2**31 - 1
SIGNALS = {"kill": signal.SIGKILL, "stop": signal.SIGSTOP}
CHANGES = {
    "range": lambda distance, row: (distance, NO_ROW - 1),
    "twice": lambda distance, row: (distance, row if row == NO_ROW else 0),
    "nan": lambda distance, row: (float("nan"), row),
    "distance": lambda distance, row: (distance + 1, row),
}


def relay_calls(build, helper):
    with contextlib.suppress(OSError):
        while data := build.recv(1 << 16):
            helper.sendall(data)
    os._exit(0)


def relay_replies(build, helper, fault):
    replies, last_kind = helper.makefile("rb"), READY
    while head := replies.read(HEAD.size):
        kind, size = HEAD.unpack(head)
        body = replies.read(size)
        if fault == "kill in the second round":
            if (last_kind, kind) == (LISTS, READY):
                os.kill(os.getppid(), signal.SIGKILL)
        elif kind == LISTS:
            if fault in SIGNALS:
                os.kill(os.getppid(), SIGNALS[fault])
                body = body[:100]
            elif fault == "overlong":
                head = HEAD.pack(kind, 1 << 30)
            else:
                body = b"".join(NEAR_ROW.pack(*CHANGES[fault](*near)) for near in NEAR_ROW.iter_unpack(body))
        build.sendall(head + body)
        last_kind = kind


def main(program, command, version, fault, locks):
    if fault == "stop at once":
        signal.raise_signal(signal.SIGSTOP)
    helper, its_end = socket.socketpair()
    if os.fork() != 0:
        os.dup2(its_end.fileno(), 0)
        os.execl(program + ".real", program, command, "0" if fault == "version" else version, "llvmpipe", locks)
    its_end.close()
    os.setsid()  # The signal that cancels a build would end the relay, and thus the wait.
    build = socket.socket(fileno=0)
    threading.Thread(target=relay_calls, args=(build, helper), daemon=True).start()
    with contextlib.suppress(OSError):
        relay_replies(build, helper, fault)


main(*sys.argv)
