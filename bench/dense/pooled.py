"""Writes the set pooled768: means of all-mpnet-base-v2's token embeddings, for short texts from Debian's packages.

The model (Apache 2.0) comes from Hugging Face. Its layers are never run, so a million rows take two minutes.
Texts are near if they share words. Two neighbours of one text may share none, which is hard for a graph.
"""

import functools
import itertools
import random
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path

import numpy as np
from arguments import read_set_arguments
from huggingface_hub import hf_hub_download
from matrices import Matrix, write_matrix
from safetensors import safe_open
from tokenizers import Tokenizer

from bench.text.descriptions import descriptions, files

MODEL = "sentence-transformers/all-mpnet-base-v2"
TEXTS = 1_050_000
FEWEST_TOKENS, MOST_TOKENS = 3, 6
HASH = re.compile(r"[0-9a-f]{12}")
WORD = re.compile(r"[A-Z]?[a-z]+|[A-Z]+(?![a-z])")

Bag = tuple[int, ...]


def sentences(lists: Path) -> Iterator[str]:
    for text in descriptions(lists, "en"):
        yield from re.split(r"[.:;] | [*-] ", text)


def file_names(lists: Path, chance: random.Random) -> Iterator[str]:
    """The packages take turns, because the largest have thousands of names that are nearly the same."""
    names = defaultdict(list)
    for path, package in files(lists):
        if not HASH.search(name := path.rpartition("/")[2]):
            names[package].append(name.partition(".")[0])
    packages = [list(dict.fromkeys(own)) for own in names.values()]
    while packages := [own for own in packages if own]:
        yield from (own.pop(chance.randrange(len(own))) for own in packages)


def distinct_bags(texts: Iterable[str]) -> list[Bag]:
    """Returns the last tokens of up to TEXTS texts. They are sorted, because their order does not change the mean."""
    tokenizer = Tokenizer.from_file(hf_hub_download(MODEL, "tokenizer.json"))
    tokenizer.no_padding()
    tokens_of = functools.cache(lambda word: tokenizer.encode(word, add_special_tokens=False).ids)
    bags: dict[Bag, None] = {}
    for text in texts:
        tokens = [token for word in WORD.findall(text) for token in tokens_of(word)]
        if len(tokens) >= FEWEST_TOKENS:
            bags[tuple(sorted(tokens[-MOST_TOKENS:]))] = None
        if len(bags) == TEXTS:
            break
    return list(bags)


def embed(bags: list[Bag]) -> Matrix:
    weights = safe_open(hf_hub_download(MODEL, "model.safetensors"), "np")
    embeddings = weights.get_tensor("embeddings.word_embeddings.weight")
    vectors = np.empty((len(bags), embeddings.shape[1]), np.float32)
    for vector, bag in zip(vectors, bags, strict=True):
        embeddings.take(bag, axis=0).sum(axis=0, out=vector)
    vectors /= np.sqrt(np.einsum("ij,ij->i", vectors, vectors))[:, None]
    return vectors


def main() -> None:
    """Rows and queries come from opposite ends of one order, so a smaller set is a prefix of a larger one."""
    options = read_set_arguments(__doc__)
    lists, chance = options.base.parent / "descriptions", random.Random(options.seed)
    bags = distinct_bags(itertools.chain(sentences(lists), file_names(lists, chance)))
    if len(bags) < (needed := options.rows + options.query_rows):
        raise SystemExit(f"pooled768 has {len(bags)} texts, but {needed} are needed")
    chance.shuffle(bags)
    write_matrix(options.queries, embed(bags[::-1][: options.query_rows]))
    write_matrix(options.base, embed(bags[: options.rows]))


if __name__ == "__main__":
    main()
