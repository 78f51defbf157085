"""Makes the multivectors of `bench/run multivector`: one row for each token of an entry of WordNet.

The text is Debian's package dict-wn (WordNet 3.0, Princeton University). The rows are the last hidden states of
all-MiniLM-L6-v2 (Apache 2.0), reduced to their 128 principal components and normalized. That model was not
trained for late interaction, but it is small enough to embed millions of tokens on two cores.
"""

import gzip
import re
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import TypeAlias

import numpy as np
import onnxruntime
from huggingface_hub import hf_hub_download
from numpy.typing import NDArray
from tokenizers import Tokenizer

MODEL = "Xenova/all-MiniLM-L6-v2"
DIMENSIONS, BATCH = 128, 16
FEWEST_TOKENS, MOST_TOKENS, QUERY_TOKENS = 36, 90, 32
PASSAGES_FOR_COMPONENTS = 500

Rows: TypeAlias = NDArray[np.float32]


@dataclass
class Multivectors:
    rows: Rows
    starts: NDArray[np.int64]  # of each point in `rows`, and then their end

    def __len__(self) -> int:
        return len(self.starts) - 1

    def __getitem__(self, point: int) -> Rows:
        return self.rows[self.starts[point] : self.starts[point + 1]]


def entries() -> list[str]:
    """Synonyms share their definition, so each is kept once."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["apt-get", "-qq", "download", "dict-wn"], cwd=folder, check=True, stderr=subprocess.DEVNULL)
        subprocess.run(["dpkg-deb", "-x", next(Path(folder).glob("*.deb")), folder], check=True)
        text = gzip.decompress(Path(folder, "usr/share/dictd/wn.dict.dz").read_bytes()).decode()
    bodies = re.split(r"^\S.*$", re.sub(r"\[(syn|ant):|[]{}]", "", text), flags=re.MULTILINE)
    return sorted({" ".join(re.sub(r"\b(n|v|adj|adv)?\s+\d+:", "", body).split()) for body in bodies})


def passages(count: int, seed: int) -> list[list[int]]:
    """A short entry is joined with the next one."""
    tokenizer = Tokenizer.from_file(hf_hub_download(MODEL, "tokenizer.json"))
    tokenizer.no_padding()
    tokenizer.no_truncation()
    first, last = tokenizer.encode("").ids
    found: list[list[int]] = [[]]
    for encoding in tokenizer.encode_batch(entries(), add_special_tokens=False):
        found[-1] += encoding.ids
        if len(found[-1]) >= FEWEST_TOKENS:
            found[-1] = [first, *found[-1][: MOST_TOKENS - 2], last]
            found.append([])
    if len(found) <= count:
        raise SystemExit(f"WordNet gives {len(found) - 1} passages, but {count} are needed")
    return [found[i] for i in np.random.default_rng(seed).permutation(len(found) - 1)[:count]]


class Embedder:
    def __init__(self, sample: list[list[int]]) -> None:
        self.model = onnxruntime.InferenceSession(hf_hub_download(MODEL, "onnx/model_quantized.onnx"))
        states = np.concatenate([self.states([ids])[0] for ids in sample])
        self.mean = states.mean(axis=0)
        self.components = np.linalg.eigh(np.cov(states.T))[1][:, -DIMENSIONS:].astype(np.float32)
        # Principal axes have very unequal ranges, which the rows of real models lack.
        self.components @= np.linalg.qr(np.random.default_rng(0).normal(size=(DIMENSIONS, DIMENSIONS)))[0]

    def states(self, batch: list[list[int]]) -> Rows:
        ids = np.array(batch)
        inputs = {"input_ids": ids, "attention_mask": np.ones_like(ids), "token_type_ids": np.zeros_like(ids)}
        return np.asarray(self.model.run(None, inputs)[0])

    def embed(self, texts: list[list[int]]) -> Multivectors:
        """Texts of equal length share a batch, so none is padded."""
        starts = np.cumsum([0, *map(len, texts)])
        embedded = Multivectors(np.empty((starts[-1], DIMENSIONS), np.float32), starts)
        for length in set(map(len, texts)):
            points = [point for point, ids in enumerate(texts) if len(ids) == length]
            for first in range(0, len(points), BATCH):
                batch = points[first : first + BATCH]
                for point, states in zip(batch, self.states([texts[point] for point in batch]), strict=True):
                    rows = (states - self.mean) @ self.components
                    embedded[point][:] = rows / np.linalg.norm(rows, axis=1, keepdims=True)
        return embedded


def load(folder: Path, points: int, queries: int, seed: int) -> tuple[Multivectors, Multivectors]:
    """Returns points and queries, and keeps them in `folder`. A query is the start of a passage that is no point."""
    path = folder / f"tokens-{points}-q{queries}-s{seed}.npz"
    if not path.exists():
        texts = passages(queries + points, seed)
        embedder = Embedder(texts[-PASSAGES_FOR_COMPONENTS:])
        base = embedder.embed(texts[queries:])
        asked = embedder.embed([[*ids[: QUERY_TOKENS - 1], ids[-1]] for ids in texts[:queries]])
        np.savez(path.with_suffix(".part.npz"), base.rows, base.starts, asked.rows, asked.starts)
        path.with_suffix(".part.npz").rename(path)
    with np.load(path) as kept:
        return Multivectors(kept["arr_0"], kept["arr_1"]), Multivectors(kept["arr_2"], kept["arr_3"])
