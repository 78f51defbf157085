# reduction.py: makes the input of a difference small, by leaving out parts for as long as the symptom stays.
from collections.abc import Callable, Iterator

from pair import Difference, Pair
from peer import Json, Step

# Without a part of one of these, a request is merely invalid.
ATOMS = {"nearest", "positive", "negative", "target", "example", "a", "b", "exterior", "strategy", "mmr"}
REQUIRED = {"id", "vector", "field_name", "field_schema", "type", "key", "lon", "lat", "points", "query", "using"}


def shrink(value: Json, holds: Callable[[Json], bool]) -> Json:
    """One pass from the top down. holds() is last true for the value that is returned."""
    if not isinstance(value, (list, dict)):
        return value
    value = drop_parts(value, holds)
    for key in range(len(value)) if isinstance(value, list) else [key for key in value if key not in ATOMS]:
        value = shrink_part(value, key, holds)
    return value


def shrink_part(value: Json, key: Json, holds: Callable[[Json], bool]) -> Json:
    def with_part(part: Json) -> Json:
        changed = value.copy()
        changed[key] = part
        return changed

    return with_part(shrink(value[key], lambda part: holds(with_part(part))))


def drop_parts(value: Json, holds: Callable[[Json], bool]) -> Json:
    def without(keys: set[Json]) -> Json:
        if isinstance(value, list):
            return [item for key, item in enumerate(value) if key not in keys]
        return {key: item for key, item in value.items() if key not in keys}

    dropped: set[Json] = set()
    for keys in halves(list(range(len(value))) if isinstance(value, list) else [k for k in value if k not in REQUIRED]):
        if not keys <= dropped and holds(without(dropped | keys)):
            dropped |= keys
    return without(dropped)


def halves(keys: list[Json]) -> Iterator[set[Json]]:
    """All keys, then their halves, and so on."""
    yield set(keys)
    if len(keys) > 1:
        yield from halves(keys[: len(keys) // 2])
        yield from halves(keys[len(keys) // 2 :])


class Reduction:
    def __init__(self, pair: Pair, difference: Difference, is_wanted: Callable[[Difference], bool]) -> None:
        self.pair, self.smallest, self.is_wanted = pair, difference, is_wanted

    def holds(self, history: list[Step], step: Step) -> bool:
        found = self.pair.replay(history, step)
        if not found or found.symptom() != self.smallest.symptom() or not self.is_wanted(found):
            return False
        self.smallest = found
        return True

    def of_request(self) -> Difference:
        """Quick for a read, because the collections stay."""
        history, step = self.smallest.history, self.smallest.step
        shrink(step.body, lambda body: self.holds(history, Step(step.operation, body)))
        return self.smallest

    def of_everything(self) -> Difference:
        if not self.smallest.history:
            return self.smallest
        create, step = self.smallest.history[0], self.smallest.step
        # Most differences depend on the state alone, not on the way to it.
        indexes = [Step("create_index", {"field_name": k, "field_schema": v}) for k, v in self.smallest.indexes.items()]
        self.holds([create, *indexes, Step("upsert", {"points": self.smallest.points})], step)
        drop_parts(self.smallest.history[1:], lambda updates: self.holds([create, *updates], step))
        for position in range(1, len(self.smallest.history)):
            self.shrink_update(position)
        return self.of_request()

    def shrink_update(self, position: int) -> None:
        history, step = self.smallest.history, self.smallest.step
        before, (operation, body), after = history[:position], history[position], history[position + 1 :]
        shrink(body, lambda smaller: self.holds([*before, Step(operation, smaller), *after], step))
