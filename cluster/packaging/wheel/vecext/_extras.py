"""Checks for the optional packages. backend.py lists them, with their versions."""

from __future__ import annotations

import importlib.util
import shlex
import sys

_MODULES = {
    "sql": ("psycopg",),
    "files": ("numpy", "pyarrow"),
    "model": ("huggingface_hub", "numpy", "onnxruntime", "tokenizers"),
}


def has(extra: str) -> bool:
    return all(importlib.util.find_spec(module) for module in _MODULES[extra])


def require(purpose: str, *extras: str) -> None:
    """Raises ImportError with one command that installs all that is missing."""
    if missing := ",".join(extra for extra in extras if not has(extra)):
        command = shlex.join([sys.executable, "-m", "pip", "install", f"vecext[{missing}]"])
        raise ImportError(f"{purpose} needs more packages. Install them with:\n    {command}")
