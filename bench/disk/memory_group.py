"""A control group that limits all memory of its processes, the kernel's cache included. Needs root."""

import os
import time
from pathlib import Path

from control_groups import is_version_2, parent_group


def files_below(directory: Path) -> list[Path]:
    return [path for path in directory.rglob("*") if path.is_file()]


def evict(directory: Path) -> None:
    """A cached page counts against the group that read it first, so no system may begin with cached files."""
    for path in files_below(directory):
        with path.open("rb") as file:
            os.fdatasync(file.fileno())
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def cache(directory: Path) -> None:
    for path in files_below(directory):
        with path.open("rb") as file:
            while file.read(1 << 20):
                pass


class MemoryGroup:
    def __init__(self, name: str, limit: int) -> None:
        self.path = parent_group("memory") / f"vecext-bench-{os.getpid()}-{name}"
        try:
            self.path.mkdir()
        except OSError as error:
            raise SystemExit(f"this benchmark needs root and control groups: {error}") from error
        memory, no_swap = ("max", "swap.max") if is_version_2() else ("limit_in_bytes", "swappiness")
        (self.path / f"memory.{memory}").write_text(str(limit))
        if (self.path / f"memory.{no_swap}").exists():
            (self.path / f"memory.{no_swap}").write_text("0")

    def prefix(self) -> list[str]:
        """Put before a command, it runs the command in this group."""
        return ["sh", "-c", 'echo $$ >"$0" && exec "$@"', str(self.path / "cgroup.procs")]

    def close(self) -> None:
        events = (self.path / ("memory.events" if is_version_2() else "memory.oom_control")).read_text().splitlines()
        while (self.path / "cgroup.procs").read_text():
            time.sleep(0.1)
        self.path.rmdir()
        if any(name == "oom_kill" and count != "0" for name, count in map(str.split, events)):
            raise SystemExit(f"the kernel killed a process of {self.path.name} for lack of memory")
