"""Where a benchmark may make control groups, of version 1 or 2."""

from pathlib import Path

ROOT = Path("/sys/fs/cgroup")


def is_version_2() -> bool:
    return (ROOT / "cgroup.controllers").exists()


def parent_group(controller: str) -> Path:
    """Our own group. In version 2, only the root can have both processes and limited children."""
    if is_version_2():
        return ROOT
    groups = (line.split(":", 2) for line in Path("/proc/self/cgroup").read_text().splitlines())
    own = ROOT / controller / next(path for _, names, path in groups if controller in names.split(",")).lstrip("/")
    return own if own.exists() else ROOT / controller  # a container sees its own group as the root
