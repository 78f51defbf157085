# grpc_load.py: threads write and read over one gRPC connection, and give up some of their calls.
#
# usage: grpc_load.py GRPC_PORT SECONDS

import contextlib
import itertools
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import grpc
import tap
from grpc_call import Method, open_channel
from peers import HOST, PATIENCE

COLLECTION = 'collection_name: "grpc_load"'
THREADS = 4


def prepare(channel, service, name, text):
    """Encodes once, because protoc takes longer than the call."""
    method = Method(service, name)
    request, stub = method.encode(f"{COLLECTION} {text}"), channel.unary_unary(method.path)
    return lambda seconds=PATIENCE: stub(request, timeout=seconds)


def work(channel, number, seconds):
    mark, vector = f"point of thread {number}", f"dense {{data: [{number}, 1]}}"
    payload = f'payload {{key: "mark" value {{string_value: "{mark}"}}}}'
    point = f"id {{num: {number}}} vectors {{vector {{{vector}}}}} {payload}"
    upsert = prepare(channel, "Points", "Upsert", f"wait: true points {{{point}}}")
    delete = prepare(channel, "Points", "Delete", f"wait: true points {{points {{ids {{num: {number}}}}}}}")
    query = prepare(channel, "Points", "Query", f"query {{nearest {{{vector}}}}} with_payload {{enable: true}}")
    end = time.monotonic() + seconds
    for milliseconds in itertools.cycle((1, 3, 10, 30)):
        upsert()
        assert mark.encode() in query(), f"the {mark} is missing"
        with contextlib.suppress(grpc.RpcError):  # the deadline races with the answer
            query(milliseconds / 1000)
        delete()
        assert mark.encode() not in query(), f"the {mark} was not deleted"
        if time.monotonic() > end:
            return


def load(port, seconds):
    with open_channel(HOST, port) as channel, ThreadPoolExecutor(THREADS) as pool:
        prepare(channel, "Collections", "Create", "vectors_config {params {size: 2 distance: Euclid}}")()
        list(pool.map(lambda number: work(channel, number, seconds), range(THREADS)))


if __name__ == "__main__":
    tap.case("each thread reads its own writes", lambda: load(*map(int, sys.argv[1:])))
    tap.finish()
