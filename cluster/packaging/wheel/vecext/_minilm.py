"""The default model, all-MiniLM-L6-v2, on the CPU. It needs the extra `model`."""

from __future__ import annotations

import functools
import json
import os
import threading
from pathlib import Path
from typing import Any

from . import _extras
from ._errors import ModelError
from ._progress import note

NAME = "all_minilm_l6_v2"
_REPOSITORY = "Xenova/all-MiniLM-L6-v2"
_FILES = ("tokenizer.json", "onnx/model.onnx")
_MAX_TOKENS = 256  # as in the model's own configuration
_MAX_CHARACTERS = 100 * _MAX_TOKENS  # spares the tokenizer the rest of a book
_loading = threading.Lock()


def embed(texts: list[str]) -> list[list[float]]:
    """Each text runs alone, because padding would cost more than a batch saves on a CPU."""
    import numpy

    tokenizer, session = load()
    vectors = []
    for text in texts:
        ids = numpy.array([tokenizer.encode(text[:_MAX_CHARACTERS]).ids], dtype=numpy.int64)
        inputs = {"input_ids": ids, "attention_mask": numpy.ones_like(ids), "token_type_ids": numpy.zeros_like(ids)}
        mean = session.run(None, inputs)[0][0].mean(axis=0)
        vectors.append((mean / numpy.linalg.norm(mean)).tolist())
    return vectors


def load() -> tuple[Any, Any]:
    """The tokenizer and the network. The first call on a machine downloads them."""
    with _loading:
        return _load_once()


@functools.cache
def _load_once() -> tuple[Any, Any]:
    _extras.require("The default model", "model")
    os.environ.setdefault("ORT_DISABLE_TELEMETRY", "1")
    import onnxruntime
    import tokenizers

    tokenizer_path, network_path = _paths()
    # The file pads and cuts at 128 tokens. The methods that change this differ between versions of the library.
    described = json.loads(Path(tokenizer_path).read_bytes())
    described["padding"] = None
    described["truncation"]["max_length"] = _MAX_TOKENS
    options = onnxruntime.SessionOptions()
    options.add_session_config_entry("session.intra_op.allow_spinning", "0")  # PostgreSQL needs the cores too
    session = onnxruntime.InferenceSession(network_path, options, providers=["CPUExecutionProvider"])
    tokenizer = tokenizers.Tokenizer.from_str(json.dumps(described))
    return tokenizer.compile() if hasattr(tokenizer, "compile") else tokenizer, session  # from version 1.0 on


def _paths() -> list[str]:
    import huggingface_hub

    cached = [huggingface_hub.try_to_load_from_cache(_REPOSITORY, name) for name in _FILES]
    if all(isinstance(path, str) for path in cached):
        return list(map(str, cached))
    note(f"downloading the model {_REPOSITORY} (90 MB) from Hugging Face to {huggingface_hub.constants.HF_HUB_CACHE}")
    try:
        return [huggingface_hub.hf_hub_download(_REPOSITORY, name) for name in _FILES]
    except Exception as error:  # its kinds depend on the library's HTTP client
        raise ModelError(f"cannot download the model {_REPOSITORY}: {error}") from error
