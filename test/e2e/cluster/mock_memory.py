"""A node that reads a memory limit from mock files in its own mount namespace, and what it then uses."""

import contextlib
import re
import subprocess
from pathlib import Path

from peers import process_tree

LIMIT_MB = 512
MOCK_LIMIT = f"""mount -t tmpfs none /sys/fs/cgroup && mkdir /sys/fs/cgroup/memory &&
    echo {LIMIT_MB << 20} | tee /sys/fs/cgroup/memory.max >/sys/fs/cgroup/memory/memory.limit_in_bytes && exec "$@" """
LAUNCHER = ["unshare", "--mount", "--propagation=private", "sh", "-c", MOCK_LIMIT, "sh"]


def can_mock_limit():
    return subprocess.run([*LAUNCHER, "true"], capture_output=True, check=False).returncode == 0


def used_megabytes(node):
    """What the kernel cannot reclaim, in vecextd and PostgreSQL together."""
    kilobytes = 0
    for pid in process_tree(node.process.pid):
        with contextlib.suppress(OSError):
            text = Path(f"/proc/{pid}/smaps_rollup").read_text()
            kilobytes += sum(map(int, re.findall(r"Pss_(?:Anon|Shmem): +(\d+)", text)))
    return kilobytes >> 10
