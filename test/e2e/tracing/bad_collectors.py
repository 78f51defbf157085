# bad_collectors.py: a collector that is away, hangs or refuses costs spans at most, and never a request's time.

import time

import tap
from peers import HOST, Cluster, wait_until
from receiver import Caller, Receiver, fill, metrics, with_variables

PASSWORD = "password-in-the-url"
QUEUE = 200
DROPPED, FAILED = "tracing_dropped_spans_total", "tracing_failed_exports_total"


def away_at_first():
    caller = Caller().query(node)
    wait_until(lambda: metrics(node)[FAILED] >= 2, "two attempts")
    with receiver:
        receiver.tree(caller.trace)
    wait_until(lambda: "traces are exported again" in node.log(), "the log")
    tap.same(node.log().count("traces cannot be exported"), 1)
    tap.same(metrics(node)[DROPPED], 0)
    assert PASSWORD not in node.log()


def overloaded():
    receiver.answers = [(503, {}), (429, {"retry-after": 1})]
    begun = time.monotonic()
    receiver.tree(Caller().query(node).trace)
    assert time.monotonic() - begun >= 1.25
    tap.same(metrics(node)[DROPPED], 0)


def refusing():
    receiver.answers = [(400, {})]
    refused = Caller().query(node)
    dropped = wait_until(lambda: metrics(node)[DROPPED], "the count")
    receiver.rejects = 2
    receiver.tree(Caller().query(node).trace)
    wait_until(lambda: metrics(node)[DROPPED] == dropped + 2, "the count of a partial success")
    receiver.rejects = 0
    assert not receiver.has(refused.trace)


def hang():
    receiver.is_open.clear()
    before = len(receiver.requests)
    Caller().query(node)
    wait_until(lambda: len(receiver.requests) > before, "the export to begin")


def hanging():
    """The exporter's timeout is longer than that of these requests, so none of them can have waited for it."""
    dropped = metrics(node)[DROPPED]
    hang()
    callers = [Caller().query(node) for _ in range(40)]
    found = metrics(node)
    assert 0 < found["tracing_queued_spans"] <= QUEUE and found[DROPPED] > dropped, found
    receiver.is_open.set()
    receiver.tree(callers[0].trace)
    wait_until(lambda: metrics(node)["tracing_queued_spans"] == 0, "the queue to drain")
    assert not receiver.has(callers[-1].trace)


def hanging_at_the_end():
    hang()
    node.stop()
    receiver.is_open.set()


def flushed_at_the_end():
    node.settings["tracing.to_postgres"] = False
    with_variables(node, BSP_SCHEDULE_DELAY=1_000_000, EXPORTER_OTLP_COMPRESSION="none").start()
    caller = Caller().query(node)
    assert caller.trace not in node.psql("SELECT application_name FROM pg_stat_activity")
    assert not receiver.has(caller.trace)
    node.stop()
    assert receiver.has(caller.trace)
    tap.same(receiver.requests[-1][1]["content-encoding"], None)


with Cluster() as cluster:
    receiver = Receiver(cluster.free_port())
    settings = {
        "tracing.otlp_endpoint": f"http://user:{PASSWORD}@{HOST}:{receiver.port}",
        "tracing.sample_ratio": 0,
        "service.slow_query_secs": 1000,
    }
    node = cluster.single(settings)
    with_variables(node, BSP_SCHEDULE_DELAY=20, BSP_MAX_QUEUE_SIZE=QUEUE, EXPORTER_OTLP_TIMEOUT=1_000_000).start()
    fill(node)
    cluster.case("spans wait for a collector that is away", away_at_first)
    with receiver:
        cluster.case("503 and 429 are repeated, after Retry-After", overloaded)
        cluster.case("what the collector refuses is counted and not repeated", refusing)
        cluster.case("while the collector hangs, requests go on and a full queue drops", hanging)
        cluster.case("a collector that hangs does not hold up the end", hanging_at_the_end)
        cluster.case("the rest of the queue is sent at the end", flushed_at_the_end)
tap.finish()
