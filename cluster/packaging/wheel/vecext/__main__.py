"""`python -m vecext` is the command vecext."""

from ._commands import vecext

vecext()
