"""The two sides of the comparison: peers of test/compare/qdrant that also tell their CPU time."""

import contextlib
import os
import time
from collections.abc import Iterator, Sequence
from typing import Any

from edge_peer import EdgePeer
from peer import Step
from peers import HOST, Cluster, process_tree
from rest_peer import RestPeer

# None gives the product's default instead of the test harness's.
DEFAULTS = dict.fromkeys(
    "postgres." + name for name in ("shared_buffers_mb", "maintenance_work_mem_mb", "keep_to_cores", "settings.fsync")
)


class Server:
    """Counts the CPU time of a process on this machine, and of its descendants."""

    def __init__(self, name: str, url: str, pid: int) -> None:
        self.name, self.peer, self.pid = name, RestPeer(url), pid

    def clocks(self) -> dict[int, float]:
        seconds = {}
        for pid in process_tree(self.pid):
            with contextlib.suppress(OSError):  # it has ended
                seconds[pid] = time.clock_gettime(~pid << 3 | 2)
        return seconds

    def settle(self, seconds: float) -> None:
        """Waits until it has been quiet for so long."""
        while True:
            before = self.clocks()
            time.sleep(seconds)
            if seconds_since(self, before) < 0.02 * seconds:
                return


class TimedShard:
    """Counts only the time inside the engine, without Python's work on requests and results."""

    def __init__(self, shard: Any) -> None:
        self.shard, self.seconds = shard, 0.0

    def __getattr__(self, method: str) -> Any:
        def call(*arguments: object) -> object:
            start = time.process_time()
            result = getattr(self.shard, method)(*arguments)
            self.seconds += time.process_time() - start
            return result

        return call


class Engine:
    def __init__(self) -> None:
        self.name, self.peer = "Qdrant's engine", EdgePeer()

    def clocks(self) -> dict[int, float]:
        if not isinstance(self.peer.shard, TimedShard):
            self.peer.shard = TimedShard(self.peer.shard)
        return {0: self.peer.shard.seconds}

    def settle(self, _seconds: float) -> None:
        self.peer.shard.optimize()


Side = Server | Engine


class RefusedError(Exception):
    """A side did not serve a request."""


def seconds_since(side: Side, before: dict[int, float]) -> float:
    return sum(seconds - before.get(pid, 0) for pid, seconds in side.clocks().items())


def result_of(side: Side, step: Step) -> Any:
    answer = side.peer.ask(step)
    if answer.outcome != "served":
        raise RefusedError(f"{side.name}, {step.operation}: {answer.result}")
    return answer.result


def milliseconds_each(side: Side, steps: Sequence[Step]) -> float:
    before = side.clocks()
    for step in steps:
        result_of(side, step)
    return 1000 * seconds_since(side, before) / len(steps)


@contextlib.contextmanager
def both_sides() -> Iterator[tuple[Side, Side]]:
    """A new vecextd, and the Qdrant of QDRANT_URL and QDRANT_PID or else the engine."""
    url = os.environ.get("QDRANT_URL")
    theirs: Side = Server("Qdrant", url, int(os.environ["QDRANT_PID"])) if url else Engine()
    with Cluster(DEFAULTS) as cluster:
        node = cluster.single().start()
        try:
            yield Server("vecext", f"http://{HOST}:{node.http_port}", node.process.pid), theirs
        finally:
            theirs.peer.drop()
