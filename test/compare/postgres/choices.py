"""Named random choices that can be replayed and made simpler."""

import random
from collections.abc import Callable, Sequence
from typing import TypeVar

T = TypeVar("T")


class Choices:
    """Each choice is a position in a list of options, which has the simplest first.

    Without a source of randomness, a choice that was not made before takes the first option.
    """

    def __init__(self, source: random.Random | None, made: dict[str, int] | None = None) -> None:
        self.source = source
        self.made = dict(made or {})

    def pick(self, name: str, options: Sequence[T], plain: float = 0) -> T:
        """`plain` is the extra chance of the first option."""
        if name not in self.made:
            source = self.source
            self.made[name] = source.randrange(len(options)) if source and source.random() >= plain else 0
        return options[self.made[name] % len(options)]


def reduced(made: dict[str, int], still_fails: Callable[[Choices], bool]) -> Choices:
    """Makes one choice after another simpler, as long as the failure stays."""
    progress = True
    while progress:
        progress = False
        for name in reversed(list(made)):
            for simpler in range(min(made[name], 2)):
                if still_fails(Choices(None, made | {name: simpler})):
                    made, progress = made | {name: simpler}, True
                    break
    return Choices(None, made)
