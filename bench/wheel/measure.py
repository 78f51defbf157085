"""What the wheel's loader costs: CPU beside COPY, memory by the number of rows, and the way to a first answer.

usage: measure.py WHEEL

Each CPU time covers a whole command with the server that it starts and stops. ONLY chooses among the parts.
"""

import csv
import ctypes
import os
import re
import resource
import shutil
import statistics
import struct
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

import numpy
import pyarrow
import pyarrow.parquet
from records import record, say

ROWS = int(os.environ.get("N") or 100_000)
ROUNDS = int(os.environ.get("ROUNDS") or 3)
DIMENSIONS = 384
PR_SET_CHILD_SUBREAPER = 36
EXAMPLE = Path("docs/examples/first_search.py").resolve()
TEXTS = ("A waterproof jacket with a hood", "A cast iron frying pan", "Wireless headphones")
# The kernel's figure for a child would include the memory of this process before the exec.
WITH_PEAK = """import atexit, vecext._commands
atexit.register(lambda: print(open("/proc/self/status").read()))
vecext._commands.vecext()"""


def run(*words: str | Path, folder: Path, variables: Mapping[str, str]) -> tuple[float, str]:
    """The CPU seconds of the command and of all processes that it has left behind, and its output."""

    def used() -> float:
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        return usage.ru_utime + usage.ru_stime

    before = used()
    output = subprocess.check_output(words, cwd=folder, env={**os.environ, **variables}, text=True)
    with suppress(ChildProcessError):
        while True:
            os.wait()
    return used() - before, output


class Loader:
    """The command vecext, on a storage that exists already."""

    def __init__(self, wheel: Path, folder: Path) -> None:
        self.folder = folder
        self._variables = {"PYTHONPATH": str(folder / "packages")}
        install = ("install", "-q", "--disable-pip-version-check", "--no-index", "--target", "packages")
        run(sys.executable, "-m", "pip", *install, wheel, folder=folder, variables={})
        self.empty()

    def command(self, *words: str) -> tuple[float, float]:
        """Its CPU seconds, and the peak of its own process in MB."""
        seconds, output = run(sys.executable, "-c", WITH_PEAK, *words, folder=self.folder, variables=self._variables)
        return seconds, int(output.split("VmHWM:")[1].split()[0]) * 1024 / 1e6

    def sql(self, *statements: str) -> float:
        return self.command("psql", "data", "-Xq", "-v", "ON_ERROR_STOP=1", *(f"-c{each}" for each in statements))[0]

    def empty(self) -> None:
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        self.sql("SELECT")


def write_vectors(folder: Path, rows: int) -> None:
    """The same clustered vectors as Parquet with one row group, and in the binary form of COPY."""
    random = numpy.random.default_rng(1)
    latent = random.normal(size=(1000, 48))[random.integers(1000, size=rows)] + random.normal(size=(rows, 48)) / 2
    vectors = (latent @ random.normal(size=(48, DIMENSIONS))).astype("float32")
    lists = pyarrow.FixedSizeListArray.from_arrays(vectors.reshape(-1), DIMENSIONS)
    table = pyarrow.table({"id": numpy.arange(rows), "embedding": lists})
    pyarrow.parquet.write_table(table, folder / "items.parquet", row_group_size=rows)
    with (folder / "items.copy").open("wb") as file:
        file.write(b"PGCOPY\n\xff\r\n\0" + bytes(8))
        for key, vector in enumerate(vectors.astype(">f4")):
            file.write(struct.pack(">hiqihh", 2, 8, key, 4 + vector.nbytes, DIMENSIONS, 0) + vector.tobytes())
        file.write(b"\xff\xff")


def write_texts(folder: Path, rows: int) -> None:
    with (folder / "items.csv").open("w", newline="") as file:
        writer = csv.writer(file)
        writer.writerow(("id", "price", "text"))
        writer.writerows((key, key / 4, f"{TEXTS[key % 3]}, number {key}. " * 8) for key in range(rows))


def parquet(loader: Loader) -> None:
    write_vectors(loader.folder, ROWS)
    by_hand = (
        f"CREATE TABLE items (id bigint PRIMARY KEY, embedding vector({DIMENSIONS}))",
        r"\copy items FROM items.copy (FORMAT binary)",
        "CREATE INDEX ON items USING hnsw (embedding vector_cosine_ops)",
    )
    ours, theirs = [], []
    for turn in range(ROUNDS):
        say(f"Parquet, round {turn + 1}")
        loader.empty()
        ours.append(loader.command("load", "data", "items.parquet")[0])
        loader.empty()
        theirs.append(loader.sql(*by_hand))
    for system, seconds in (("vecext", ours), ("COPY", theirs)):
        record(system, f"{ROWS:,} x {DIMENSIONS} from Parquet, with the index: CPU", statistics.median(seconds), "s")


def memory(loader: Loader) -> None:
    for name, suffix, write in (("Parquet", "parquet", write_vectors), ("CSV", "csv", write_texts)):
        for system, rows in (("vecext", ROWS), ("a tenth", ROWS // 10)):
            say(f"memory for {rows} rows of {name}")
            write(loader.folder, rows)
            peak = loader.command("load", "data", f"items.{suffix}", "--replace")[1]
            record(system, f"{ROWS:,} rows of {name}: the loader's memory", peak, "MB")


def first_answer(wheel: Path, folder: Path) -> None:
    """Each way begins without an environment, a model and pip's cache. "vecext" follows docs/files.md."""
    question = "staying dry when it rains"
    install = ("env/bin/pip", "install", "-q", "--disable-pip-version-check", "--no-cache-dir")
    commands = [
        ("env/bin/vecext", "load", "data", "products.csv", "--embed", "text"),
        ("env/bin/vecext", "search", "data", "products", question, "--limit", "1"),
    ]
    ways: dict[str, list[tuple[str | Path, ...]]] = {
        "vecext": [(*install, "--no-compile", f"{wheel}[model]"), *commands],
        "compiled": [(*install, f"{wheel}[model]"), *commands],
        "own code": [(*install, wheel, "qdrant-client", "psycopg[binary]", "fastembed"), ("env/bin/python", EXAMPLE)],
    }
    for system, steps in ways.items():
        say(f"a first answer: {system}")
        (home := folder / system.replace(" ", "-")).mkdir()
        (home / "products.csv").write_text("\n".join(("text", *TEXTS)))
        variables = {"HF_HOME": str(home / "models"), "FASTEMBED_CACHE_PATH": str(home / "models"), "PYTHONPATH": ""}
        steps.insert(0, (sys.executable, "-m", "venv", "env"))
        results = [run(*step, folder=home, variables=variables) for step in steps]
        if TEXTS[0] not in results[-1][1]:
            sys.exit(f"the answer is wrong: {results[-1][1]}")
        record(system, "from an empty environment to a first answer: CPU", sum(each for each, _ in results), "s")
        record(system, "of that, the environment and pip: CPU", results[0][0] + results[1][0], "s")
        shutil.rmtree(home)


def main(wheel: Path) -> None:
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)  # the servers detach themselves
    only = re.compile(os.environ.get("ONLY", ""))
    with tempfile.TemporaryDirectory(dir="/var/tmp") as name:
        os.chmod(name, 0o755)  # under root, PostgreSQL runs as another user
        if parts := [part for part in (parquet, memory) if only.search(part.__name__)]:
            loader = Loader(wheel, Path(name))
            for part in parts:
                part(loader)
        if only.search(first_answer.__name__):
            first_answer(wheel, Path(name))


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve())
