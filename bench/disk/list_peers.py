"""The libraries that search lists of codes inside this process: faiss and LanceDB. Rows have unit length."""

import math
import time
from pathlib import Path

import faiss
import lancedb
import pyarrow as pa
from matrices import Ids, Matrix
from systems import Request

REFINEMENTS = (2, 4, 8, 16)


class Faiss:
    """RaBitQ codes with fast scan, and floats in memory to measure the best. Request.ef is the number of lists."""

    def __init__(self, base: Matrix) -> None:
        count = round(4 * math.sqrt(len(base)))
        self.index = faiss.index_factory(base.shape[1], f"RR,IVF{count},RaBitQfs,RFlat")
        self.lists = faiss.extract_index_ivf(self.index)
        self.index.train(base[:: max(1, len(base) // (40 * count))])
        for first in range(0, len(base), 100_000):
            self.index.add(base[first : first + 100_000])
        faiss.omp_set_num_threads(1)
        self.refinement = 1

    def search(self, queries: Matrix, request: Request) -> tuple[float, Ids]:
        self.lists.nprobe, self.index.k_factor = request.ef, self.refinement
        start = time.process_time()
        ids = [self.index.search(query[None], request.k)[1][0] for query in queries]
        return time.process_time() - start, [own.tolist() for own in ids]


class Lance:
    """An IVF_RQ index with its default number of lists. All threads of the library count."""

    def __init__(self, base: Matrix, directory: Path) -> None:
        vectors = pa.FixedSizeListArray.from_arrays(pa.array(base.reshape(-1)), base.shape[1])
        rows = pa.table({"id": range(len(base)), "vector": vectors})
        self.table = lancedb.connect(directory).create_table("items", rows, mode="overwrite")
        self.table.create_index(metric="l2", index_type="IVF_RQ")
        self.refinement = 1

    def search(self, queries: Matrix, request: Request) -> tuple[float, Ids]:
        def search(query: Matrix) -> list[int]:
            nearest = self.table.search(query).nprobes(request.ef).refine_factor(self.refinement).limit(request.k)
            return list(nearest.select(["id", "_distance"]).to_arrow()["id"].to_pylist())

        start = time.process_time()
        ids = list(map(search, queries))
        return time.process_time() - start, ids
