"""A process that runs vecextd in the working directory until its last user has gone (see _storage.py).

usage: _keeper.py KEEPER_DESCRIPTOR USERS_DESCRIPTOR VECEXTD keep|remove FOLDER

It imports little, because it stays in memory.
"""

import _thread
import contextlib
import ctypes
import fcntl
import os
import signal
import sys

PR_SET_PDEATHSIG, PR_SET_CHILD_SUBREAPER = 1, 36
AMPLE_BYTES = 1 << 30
prctl = ctypes.CDLL(None).prctl


def run_server(program: str, users: int) -> int:
    """The server inherits the lock of .keeper, so that the lock also covers a server that outlives us."""
    keeper = os.getpid()
    if server := os.fork():
        return server
    try:
        os.close(users)
        prctl(PR_SET_PDEATHSIG, signal.SIGTERM, 0, 0, 0)
        # Python may have needed these, but they could replace the server's libraries.
        environment = {name: value for name, value in os.environ.items() if not name.startswith("LD_")}
        if os.getppid() == keeper:
            os.execve(program, [program], environment)
    except OSError as error:
        print(f"cannot run {program}: {error.strerror}", file=sys.stderr, flush=True)
    finally:
        os._exit(1)


def keep(program: str, users: int) -> bool:
    """Waits for all processes, also for those of PostgreSQL after a crash. Returns whether vecextd ended well."""
    prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    server = run_server(program, users)
    running = [server]

    def stop(*_: object) -> None:
        # Only once, because a second signal would end vecextd at once.
        with contextlib.suppress(IndexError, ProcessLookupError):
            os.kill(running.pop(), signal.SIGTERM)

    def stop_when_unused() -> None:
        fcntl.flock(users, fcntl.LOCK_EX)
        stop()

    signal.signal(signal.SIGTERM, stop)
    _thread.start_new_thread(stop_when_unused, ())
    has_ended_well = False
    with contextlib.suppress(ChildProcessError):
        while True:
            process, status = os.wait()
            if process == server:
                running.clear()
                has_ended_well = status == 0
    return has_ended_well


def release_reserve() -> None:
    """A stopped storage gets copied and archived, and each start makes the reserve again. A tight disk needs it."""
    with contextlib.suppress(OSError):
        disk = os.statvfs(".")
        if disk.f_bavail * disk.f_frsize >= AMPLE_BYTES:
            os.unlink(".reserve")


def main(keeper: str, users: str, program: str, at_end: str, folder: str) -> None:
    if os.fork():  # the caller has no child to wait for then
        return
    if keep(program, int(users)):
        release_reserve()
    os.ftruncate(int(keeper), 0)
    if at_end == "remove":
        import shutil

        shutil.rmtree(folder, ignore_errors=True)
    os._exit(0)


if __name__ == "__main__":
    main(*sys.argv[1:])
