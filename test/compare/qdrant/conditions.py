# conditions.py: the field conditions of a request, each with the index of its field.
from collections.abc import Iterator
from dataclasses import dataclass

from pair import Difference
from peer import Json


@dataclass(frozen=True)
class Condition:
    test: str  # `range`, `is_null` and so on; of a match its kind, such as `any`
    argument: Json
    index: Json  # the parameters of the field's index, or {}
    is_nested: bool

    @property
    def index_type(self) -> str | None:
        return self.index.get("type")


def conditions_of(difference: Difference) -> Iterator[Condition]:
    for above, key, test, argument in tests_in(difference.step.body, ""):
        yield Condition(test, argument, difference.indexes.get(above + key, {}), bool(above))


def tests_in(body: Json, above: str) -> Iterator[tuple[str, str, str, Json]]:
    match body:
        case {"nested": {"key": key, "filter": inner}}:
            yield from tests_in(inner, f"{above}{key.removesuffix('[]')}[].")
        case {"is_empty": {"key": key}} | {"is_null": {"key": key}}:
            yield above, key, next(iter(body)), True
        case {"key": key} if "filter" not in body:
            yield from ((above, key, test, given) for test, given in body.get("match", body).items() if test != "key")
        case dict() | list():
            for part in body.values() if isinstance(body, dict) else body:
                yield from tests_in(part, above)
