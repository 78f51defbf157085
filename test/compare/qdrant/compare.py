#!/usr/bin/env python3
# compare.py: sends random requests to vecextd and to Qdrant, and prints each difference with a small input.
# README.md says how to run it. The exit status is 1 if there was a difference.
import argparse
import json
import sys
import time
from collections import Counter

import httpx
import psycopg
from deliberate import explain
from edge_peer import EdgePeer
from grpc_peer import GrpcPeer
from pair import Difference, Pair
from peer import READS, ROUTES, Inexpressible, Peer, Step
from random_cases import ROUND, random_case
from reduction import Reduction
from rest_peer import RestPeer
from steered_peer import SteeredPeer


def main() -> int:
    options = parse_options()
    theirs = RestPeer(options.qdrant) if options.qdrant else EdgePeer()
    peers: list[tuple[str, Peer]] = [("REST", RestPeer(options.url))]
    if options.grpc_port:
        peers.append(("gRPC", GrpcPeer(options.url, options.grpc_port)))
    database = psycopg.connect(options.postgres, autocommit=True) if options.postgres else None
    counts = Counter({"cases": 0, "differences": 0})
    deadline = time.monotonic() + options.seconds
    for number in range(options.first_case, options.first_case + options.cases):
        case = random_case(options.seed, number)
        transport, ours = peers[number % len(peers)]
        pair = Pair(SteeredPeer(ours, database, case, counts) if database else ours, theirs)
        counts.update(["cases", f"cases over {transport}"])
        try:
            if difference := run_case(pair, case.steps, counts):
                counts["differences"] += 1
                print(f"Difference over {transport} with --seed {options.seed} --first-case {number} --cases 1")
                show(Reduction(pair, difference, is_unexplained).of_everything())
        finally:
            pair.drop()
        if time.monotonic() > deadline and counts["cases"] >= len(ROUND):
            break
    print("\n".join(f"{name}: {count}" for name, count in sorted(counts.items())))
    return 1 if counts["differences"] else 0


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description="Compares vecextd with Qdrant on random requests.")
    parser.add_argument("url", help="the REST address of vecextd")
    parser.add_argument("--grpc-port", type=int, help="its gRPC port; every second case then goes over gRPC")
    parser.add_argument("--postgres", metavar="DSN", help="its throw-away PostgreSQL, to make searches walk graphs")
    parser.add_argument("--qdrant", metavar="URL", help="a Qdrant server to use in place of qdrant-edge-py")
    parser.add_argument("--seed", type=int, default=1, metavar="N")
    parser.add_argument("--seconds", type=float, default=30, metavar="S", help="stop after this time and six cases")
    parser.add_argument("--cases", type=int, default=sys.maxsize, metavar="N", help="run at most so many cases")
    parser.add_argument("--first-case", type=int, default=0, metavar="N")
    return parser.parse_args()


def run_case(pair: Pair, steps: list[Step], counts: Counter[str]) -> Difference | None:
    """The first difference that is not deliberate."""
    for step in steps:
        try:
            difference = pair.take(step)
        except Inexpressible:
            counts["requests that need a Qdrant server"] += 1
            continue
        if not difference:
            counts[f"requests {pair.last_answer.outcome} alike"] += 1
            continue
        if step.operation in READS:
            # Reduced first, or a part that has nothing to do with the difference could excuse it.
            difference = Reduction(pair, difference, lambda _: True).of_request()
        if not (entry := explain(difference)):
            return difference
        counts[f"deliberate: {entry.request}"] += 1
        if step.operation not in READS:
            break  # The two sides hold different points now.
    return None


def is_unexplained(difference: Difference) -> bool:
    return explain(difference) is None


def show(difference: Difference) -> None:
    for operation, body in [*difference.history, difference.step]:
        method, path = ROUTES[operation]
        print(f"  {method} /collections/c{path} {json.dumps(body, ensure_ascii=False)}")
    for side, answer in (("vecextd", difference.ours), ("Qdrant", difference.theirs)):
        print(
            f"  {side}: {answer.status or answer.outcome} {json.dumps(answer.result, ensure_ascii=False)}", flush=True
        )


if __name__ == "__main__":
    try:
        sys.exit(main())
    except httpx.RequestError as error:
        sys.exit(f"compare.py: no answer from {error.request.url}: {error}")
