"""Writes real embeddings as the set text384: Debian's package descriptions by all-MiniLM-L6-v2.

The descriptions come from apt's package lists, and the model (Apache 2.0) from Hugging Face.
"""

import subprocess

import numpy as np
import onnxruntime
from arguments import read_set_arguments
from huggingface_hub import hf_hub_download
from matrices import Matrix, write_matrix
from tokenizers import Tokenizer

MODEL = "Xenova/all-MiniLM-L6-v2"
DIMENSIONS, MOST_TOKENS, BATCH = 384, 64, 128


def descriptions(count: int, seed: int) -> list[str]:
    listing = subprocess.run(["apt-cache", "dumpavail"], capture_output=True, text=True, check=True).stdout
    label = "Description: "
    texts = sorted({line.removeprefix(label) for line in listing.splitlines() if line.startswith(label)})
    if len(texts) < count:
        raise SystemExit(f"apt knows {len(texts)} package descriptions, but {count} are needed")
    return [texts[i] for i in np.random.default_rng(seed).permutation(len(texts))[:count]]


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
    vectors = embed(descriptions(options.query_rows + options.rows, options.seed))
    write_matrix(options.queries, vectors[: options.query_rows])
    write_matrix(options.base, vectors[options.query_rows :])


if __name__ == "__main__":
    main()
