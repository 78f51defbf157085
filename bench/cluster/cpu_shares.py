"""Control groups that give each node the same CPU time, as if it had a machine of its own. Needs root."""

import contextlib
import os
from collections.abc import Iterator
from pathlib import Path

from control_groups import ROOT, is_version_2, parent_group
from peers import Peer, process_tree, wait_until

PERIOD_MICROSECONDS = 10_000  # short, because a throttled replica stalls the others


def set_limit(group: Path, cores: float) -> None:
    quota = round(cores * PERIOD_MICROSECONDS)
    if not is_version_2():
        (group / "cpu.cfs_period_us").write_text(str(PERIOD_MICROSECONDS))
        (group / "cpu.cfs_quota_us").write_text(str(quota))
    elif (group / "cpu.max").exists():
        (group / "cpu.max").write_text(f"{quota} {PERIOD_MICROSECONDS}")
    else:
        raise SystemExit(f"the cpu controller is not enabled in {ROOT}/cgroup.subtree_control")


def members(group: Path) -> set[int]:
    return set(map(int, (group / "cgroup.procs").read_text().split()))


def move(pids: set[int], group: Path) -> bool:
    """Returns whether there was nothing to move. Until then, a process may have forked meanwhile."""
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            (group / "cgroup.procs").write_text(str(pid))
    return not pids


@contextlib.contextmanager
def limited(node: Peer, cores: float) -> Iterator[None]:
    """Limits a running node, together with its PostgreSQL and its etcd."""
    group = parent_group("cpu") / f"vecext-bench-{os.getpid()}-{node}"
    try:
        group.mkdir()
    except OSError as error:
        raise SystemExit(f"this benchmark needs root and control groups: {error}") from error
    try:
        set_limit(group, cores)
        wait_until(lambda: move(set(process_tree(node.process.pid)) - members(group), group), f"{node} in its group")
        yield
    finally:
        wait_until(lambda: move(members(group), group.parent), "an empty group")
        group.rmdir()
