"""Measures searches of the packed copy beside pages, SymphonyQG and Qdrant's engine, for `bench/run copy-SET`.

Prints the records of bench/report/records.h.
"""

import argparse
import os
import statistics
import time
from collections.abc import Mapping
from contextlib import closing
from pathlib import Path
from tempfile import TemporaryDirectory

from arguments import OptionTypes, read_arguments
from libraries import Core, Qdrant, SymphonyQG
from matrices import Matrix
from systems import ONE_INS, Floor, Lateral, Postgres, Request, System, encode
from turns import RECALLS, Point, Turns, cost_at

from bench.report.records import record, say

COPY, PAGES, CORE, FLOOR, SYMPHONY, QDRANT = "vecext", "pages", "core", "floor", "SymphonyQG", "Qdrant"
LATERAL, COMPACT = "LATERAL", "compact, "
DEFAULT_EF, WRITTEN_ROWS = 40, 5_000
TURNS_BESIDE_OTHERS = 21  # single turns differ by a fifth on a virtual machine
# In a larger set, Qdrant's index and the compact one are left out unless they are asked for. They take minutes.
MOST_ROWS_FOR_ALL = 100_000


class Run(Turns):
    def __init__(self, base: Matrix, queries: Matrix, metric: str, rounds: int) -> None:
        self.copy, self.pages = (Postgres(metric, f"SET hnsw.use_copy = {use}") for use in ("on", "off"))
        super().__init__(base, queries, rounds, (self.copy, self.pages))
        self.costs: dict[tuple[str, str, float], float] = {}  # by label, system and recall

    def build(self, options: str, label: str) -> None:
        say(f"building the index with {options}")
        self.copy.build(options)
        record(COPY, f"{label}index size", self.copy.megabytes(), "MB")
        self.copy.run("ALTER INDEX nearest SET (copy = off); SELECT hnsw_prewarm('nearest')")
        start = time.perf_counter()
        self.copy.run("ALTER INDEX nearest RESET (copy); SELECT hnsw_prewarm('nearest')")
        record(COPY, f"{label}time to build the copy", time.perf_counter() - start, "s")
        record(COPY, f"{label}size of the copy", self.copy.packed_megabytes(), "MB")

    def curves(self, systems: Mapping[str, System], label: str) -> None:
        efs = {name: self.efs_up_to(system, max(RECALLS)) for name, system in systems.items()}
        cells = {(name, Request(ef)): systems[name] for name in systems for ef in efs[name]}
        points = self.in_turns({**cells, (FLOOR, Request(0)): Floor(self.copy)})
        floor = points.pop((FLOOR, Request(0))).microseconds
        for (name, request), point in points.items():
            record(name, f"{label}ef {request.ef}: recall@10", point.recall)
            record(name, f"{label}ef {request.ef}: CPU per query", point.microseconds, "us")
        for name in systems:
            for wanted in RECALLS:
                if (cost := cost_at([points[name, Request(ef)] for ef in efs[name]], wanted)) is not None:
                    record(name, f"{label}CPU per query at recall {wanted}", cost, "us")
                    self.costs[label, name, wanted] = cost
        if not label:
            record(COPY, "floor: CPU per statement without a search", floor, "us")
            self.ratio(f"floor : SymphonyQG at recall {min(RECALLS)}", floor, SYMPHONY, min(RECALLS))

    def ratio(self, measure: str, cost: float | None, baseline: str, wanted: float) -> None:
        """Of a cost to that of a system's search without a filter, if both were measured."""
        if cost is not None and ("", baseline, wanted) in self.costs:
            record(COPY, measure, cost / self.costs["", baseline, wanted])

    def curve_ratios(self) -> None:
        for wanted in RECALLS:
            for name in (CORE, LATERAL):
                cost = self.costs.get(("", name, wanted))
                self.ratio(f"{name} : SymphonyQG at recall {wanted}", cost, SYMPHONY, wanted)
            compact = self.costs.get((COMPACT, COPY, wanted))
            self.ratio(f"compact : default layout at recall {wanted}", compact, COPY, wanted)

    def compare(self, label: str, cells: Mapping[tuple[str, Request], System]) -> dict[str, Point]:
        points = {name: point for (name, _), point in self.in_turns(cells).items()}
        for name, point in points.items():
            record(name, f"{label}: recall", point.recall)
            record(name, f"{label}: CPU per query", point.microseconds, "us")
        return points

    def filters(self, qdrant: Qdrant | None) -> None:
        """vecext has its default settings. Qdrant gets the least ef that reaches recall 0.95."""
        for one_in in ONE_INS:
            request, label = Request(DEFAULT_EF, one_in=one_in), f"{100 // one_in} % match"
            cells: dict[tuple[str, Request], System] = {(COPY, request): self.copy, (PAGES, request): self.pages}
            if qdrant is not None:
                cells[QDRANT, Request(self.efs_up_to(qdrant, min(RECALLS), one_in)[-1], one_in=one_in)] = qdrant
            cost = self.compare(label, cells)[COPY].microseconds
            self.ratio(f"{label} : SymphonyQG without a filter", cost, SYMPHONY, min(RECALLS))

    def write(self, number: int) -> float:
        """Inserts and merges points halfway between two rows, and returns the rows per second."""
        rows = self.base[number * WRITTEN_ROWS :][: WRITTEN_ROWS + 1]
        start = time.perf_counter()
        self.pages.copy(map(encode, (rows[1:] + rows[:-1]) / 2))
        self.pages.run("SELECT hnsw_merge('nearest')")
        return (len(rows) - 1) / (time.perf_counter() - start)

    def writes(self) -> None:
        """Rows enter the graph directly, so it changes all the time and none is pending."""

        def search() -> float:
            return self.copy.search(self.queries, Request(DEFAULT_EF))[0] / len(self.queries)

        self.copy.run("ALTER INDEX nearest SET (pending_limit = 0)")
        self.pin({min(self.cores)})
        os.sched_setaffinity(self.pages.pid, {max(self.cores)})
        ratios: dict[str, list[float]] = {"a writer": [], "a reader of pages": []}
        for _ in range(TURNS_BESIDE_OTHERS):
            for name, other in zip(ratios, (self.pages.writing, self.pages.reading), strict=True):
                before = search()
                with other():
                    beside = search()
                ratios[name].append(2 * beside / (before + search()))
        for name, own in ratios.items():
            record(COPY, f"CPU per query beside {name} : alone", statistics.median(own))
        self.pin(self.cores)
        self.copy.run("ALTER INDEX nearest SET (pending_limit = 1000000)")
        record(COPY, "inserted and merged rows", self.write(0), "1/s")
        self.copy.run("ALTER INDEX nearest SET (copy = off)")
        search()
        record(PAGES, "inserted and merged rows", self.write(1), "1/s")


def measure_other_work(run: Run, systems: Mapping[str, System], options: argparse.Namespace) -> None:
    run.compare("100 rows, ef_search 100", {(name, Request(100, k=100)): system for name, system in systems.items()})
    if "qdrant" in options.peers:
        with TemporaryDirectory(dir=options.base.parent) as scratch, closing(Qdrant(run.base, scratch)) as qdrant:
            run.filters(qdrant)
    else:
        run.filters(None)
    run.writes()


def main() -> None:
    peers: OptionTypes = {"core": Path, "peers": str, "reuse-peer": str, "only": str}
    graph: OptionTypes = {"with": str, "m": int, "ef-construction": int, "threads": int}
    base, queries, options = read_arguments(__doc__, peers | graph)
    if len(base) <= 2 * WRITTEN_ROWS:
        raise SystemExit(f"the set needs more than {2 * WRITTEN_ROWS} rows")
    if options.only not in ("", "searches"):
        raise SystemExit(f"ONLY must be empty or searches, not {options.only}")
    if options.peers == "auto" and options.only:
        options.peers = "symphonyqg"
    elif options.peers == "auto":
        options.peers = "core symphonyqg" + (" qdrant compact" if len(base) <= MOST_ROWS_FOR_ALL else "")

    run = Run(base, queries, options.metric, options.rounds)
    run.pages.load(base)
    systems: dict[str, System] = {COPY: run.copy} if options.only else {COPY: run.copy, PAGES: run.pages}
    if "core" in options.peers:
        systems[CORE] = Core(options.core, base, options.m, options.ef_construction, options.threads)
    if "symphonyqg" in options.peers:
        systems[SYMPHONY] = SymphonyQG(base, options.base.with_suffix(".symphonyqg"), options.reuse_peer == "yes")
    if "compact" in options.peers:
        run.build(vars(options)["with"] + ", layout = compact, exact = float32", COMPACT)
        run.curves({COPY: run.copy, PAGES: run.pages}, COMPACT)
    run.build(vars(options)["with"], "")
    run.curves(systems | {LATERAL: Lateral(run.copy)}, "")
    run.curve_ratios()
    if not options.only:
        measure_other_work(run, systems, options)
    run.copy.run("DROP TABLE items")


if __name__ == "__main__":
    main()
