# usage.py: the memory, CPU time and other resources that a peer's processes use, from /proc.

import contextlib
import os
from pathlib import Path

MB = 1 << 20


def parts(*peers):
    """The process ids of their vecextd, etcd and PostgreSQL. Reads /proc only once, which many peers need."""
    family = {}
    for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
        name, _, rest = _read(pid, "stat").partition("(")[2].rpartition(")")
        if rest:
            family[pid] = name, int(rest.split()[1])

    def children(parents, program):
        return [pid for pid, (name, parent) in family.items() if name == program and parent in parents]

    sidecars = [peer.process.pid for peer in peers]
    servers = children(sidecars, "postgres")
    return {
        "vecextd": sidecars,
        "etcd": children(sidecars, "etcd"),
        "PostgreSQL": servers + children(servers, "postgres"),
    }


def private_mb(pids):
    """Heaps and stacks. Shared buffers, programs and cached files are left out."""
    return sum(_field(pid, "smaps_rollup", "Pss_Anon:") for pid in pids) / 1024


def threads(pids):
    return sum(_field(pid, "status", "Threads:") for pid in pids)


def open_files(pid):
    return len(os.listdir(f"/proc/{pid}/fd"))


def cpu_seconds(pids):
    """With that of their children that have ended."""
    ticks = sum(int(each) for pid in pids for each in _read(pid, "stat").rpartition(")")[2].split()[11:15])
    return ticks / os.sysconf("SC_CLK_TCK")


def disk_mb(directory):
    blocks = 0
    for folder, _, names in os.walk(directory):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                blocks += Path(folder, name).lstat().st_blocks
    return blocks * 512 / MB


def _field(pid, file, label):
    return sum(int(line.split()[1]) for line in _read(pid, file).splitlines() if line.startswith(label))


def _read(pid, file):
    """Empty if the process has ended."""
    try:
        return Path(f"/proc/{pid}/{file}").read_text(errors="replace")
    except (FileNotFoundError, ProcessLookupError):
        return ""
