"""Runs VectorDBBench's own command on a set of vectors, for `bench/run vectordbbench-SET`.

Its client for pgvector also serves vecext, and its client for Qdrant serves vecextd. This script only converts the data,
and prints the tool's results as the records of bench/report/records.h.
"""

import argparse
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import numpy as np
import psycopg
import pyarrow as pa
from numpy.typing import NDArray
from pyarrow import parquet

from bench.dense.matrices import read_matrix
from bench.report.records import record, say

EF_SEARCH = 100  # the tool asks for 100 rows, and pgvector returns at most this many
SECONDS = 15  # of searches, for each number of clients

Flags = dict[str, object]


def write_rows(path: Path, column: str, matrix: NDArray[np.float32 | np.int32]) -> None:
    rows = pa.FixedSizeListArray.from_arrays(matrix.ravel(), matrix.shape[1])
    parquet.write_table(pa.table({"id": np.arange(len(matrix)), column: rows}), path, row_group_size=10_000)


def write_dataset(options: argparse.Namespace, folder: Path) -> Flags:
    """Returns the flags that name it."""
    base, queries = read_matrix(options.base), read_matrix(options.queries)
    folder.mkdir(parents=True)
    write_rows(folder / "train.parquet", "emb", base)
    write_rows(folder / "test.parquet", "emb", queries)
    neighbours, _ = np.fromfile(options.truth, np.int32, offset=8).reshape(2, len(queries), -1)
    write_rows(folder / "neighbors.parquet", "neighbors_id", neighbours)
    return {
        "case-type": "PerformanceCustomDataset",
        "custom-case-name": options.base.stem,
        "custom-dataset-name": options.base.stem,
        "custom-dataset-dir": folder,
        "custom-dataset-size": base.shape[0],
        "custom-dataset-dim": base.shape[1],
        "custom-dataset-metric-type": options.metric.upper(),
        "custom-dataset-file-count": 1,
    }


def prepare_database(conninfo: str) -> Flags:
    """The tool needs the extension and a password. It gets that from its environment, which other users cannot see."""
    with psycopg.connect(conninfo) as connection:
        connection.execute("CREATE EXTENSION IF NOT EXISTS vector")
        info = connection.info
        os.environ["POSTGRES_PASSWORD"] = info.password or "unused"
        return {"host": info.host, "port": info.port, "user-name": info.user, "db-name": info.dbname}


def measure(folder: Path, client: str, flags: Flags) -> None:
    """The folder has the name of the system, and keeps the tool's log and results."""
    system, log = folder.name, folder / "output.log"
    command = ["vectordbbench", client, *(f"--{name}={value}" for name, value in flags.items())]
    say(f"{system}: {' '.join(command)}")
    folder.mkdir()
    with log.open("w") as output:
        subprocess.run(
            command,
            executable=Path(sys.executable).with_name(command[0]),
            cwd=folder,
            env=os.environ | {"RESULTS_LOCAL_DIR": str(folder), "PYTHONPATH": ""},
            stdout=output,
            stderr=output,
            check=False,  # a failed case ends with status 0 too
        )
    results = [case for file in folder.glob("*/result_*.json") for case in json.loads(file.read_text())["results"]]
    if [case["label"] for case in results] != [":)"]:
        raise SystemExit(f"VectorDBBench failed on {system}; see {log}")
    metrics = results[0]["metrics"]
    record(system, "load and index", metrics["load_duration"], "s")
    record(system, "recall@100", metrics["recall"])
    record(system, "p50 latency", metrics["serial_latency_p50"] * 1e3, "ms")
    record(system, "p99 latency", metrics["serial_latency_p99"] * 1e3, "ms")
    for clients, rate in zip(metrics["conc_num_list"], metrics["conc_qps_list"], strict=True):
        record(system, f"queries per second, {clients} at a time", rate)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for option in ("--base", "--queries", "--truth", "--results"):
        parser.add_argument(option, type=Path, required=True)
    for option in ("--metric", "--m", "--ef-construction", "--clients", "--vecext", "--pgvector", "--vecextd"):
        parser.add_argument(option, required=True)
    options = parser.parse_args()
    work = options.results.resolve() / "vectordbbench"
    shutil.rmtree(work, ignore_errors=True)
    common = write_dataset(options, work / "data")
    common |= {"m": options.m, "num-concurrency": f"1,{options.clients}", "concurrency-duration": SECONDS}
    for system, conninfo in (("vecext", options.vecext), ("pgvector", options.pgvector)):
        if conninfo:
            own = prepare_database(conninfo) | {"ef-construction": options.ef_construction, "ef-search": EF_SEARCH}
            measure(work / system, "pgvectorhnsw", common | own)
    own = {"url": options.vecextd, "ef-construct": options.ef_construction, "hnsw-ef": EF_SEARCH}
    measure(work / "vecextd", "qdrantlocal", common | own)
    shutil.rmtree(work / "data")


if __name__ == "__main__":
    main()
