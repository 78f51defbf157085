"""Writes real embeddings as the set text384: Debian's package descriptions by all-MiniLM-L6-v2.

The descriptions come from apt's package lists, and the model (Apache 2.0) from Hugging Face. There are about 60,000
one-line descriptions. A larger set goes on with phrases from the long ones.
"""

import re
import subprocess
from pathlib import Path

import numpy as np
import onnxruntime
from arguments import read_set_arguments
from huggingface_hub import hf_hub_download
from matrices import Matrix, write_matrix
from tokenizers import Tokenizer

from bench.text.descriptions import descriptions

MODEL = "Xenova/all-MiniLM-L6-v2"
DIMENSIONS, MOST_TOKENS, BATCH = 384, 64, 128


def summaries() -> set[str]:
    listing = subprocess.run(["apt-cache", "dumpavail"], capture_output=True, text=True, check=True).stdout
    label = "Description: "
    return {line.removeprefix(label) for line in listing.splitlines() if line.startswith(label)}


def phrases(lists: Path) -> set[str]:
    """Each has three words, which keeps the time to embed them short."""
    return {phrase for text in descriptions(lists, "en") for phrase in re.findall(r"\b[a-z]+ [a-z]+ [a-z]+\b", text)}


def shuffled(texts: set[str], seed: int) -> list[str]:
    in_order = sorted(texts)
    return [in_order[i] for i in np.random.default_rng(seed).permutation(len(in_order))]


def choose_texts(count: int, lists: Path, seed: int) -> list[str]:
    texts = shuffled(summaries(), seed)
    if len(texts) < count:
        texts += shuffled(phrases(lists) - set(texts), seed)
    if len(texts) < count:
        raise SystemExit(f"Debian's descriptions give {len(texts)} texts, but {count} are needed")
    return texts[:count]


def embed(texts: list[str]) -> Matrix:
    """Texts of equal length share a batch, so no padding enters the mean."""
    tokenizer = Tokenizer.from_file(hf_hub_download(MODEL, "tokenizer.json"))
    tokenizer.no_padding()
    tokenizer.enable_truncation(MOST_TOKENS)
    model = onnxruntime.InferenceSession(hf_hub_download(MODEL, "onnx/model.onnx"))
    tokens = [encoding.ids for encoding in tokenizer.encode_batch(texts)]
    vectors = np.empty((len(texts), DIMENSIONS), np.float32)
    for length in set(map(len, tokens)):
        rows = [row for row, ids in enumerate(tokens) if len(ids) == length]
        for first in range(0, len(rows), BATCH):
            ids = np.array([tokens[row] for row in rows[first : first + BATCH]])
            inputs = {"input_ids": ids, "attention_mask": np.ones_like(ids), "token_type_ids": np.zeros_like(ids)}
            vectors[rows[first : first + BATCH]] = model.run(None, inputs)[0].mean(axis=1)
    return vectors


def main() -> None:
    options = read_set_arguments(__doc__)
    vectors = embed(choose_texts(options.query_rows + options.rows, options.base.parent / "descriptions", options.seed))
    write_matrix(options.queries, vectors[: options.query_rows])
    write_matrix(options.base, vectors[options.query_rows :])


if __name__ == "__main__":
    main()
