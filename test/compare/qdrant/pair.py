# pair.py: sends the same steps to two peers, and tells where they part.
import re
from dataclasses import dataclass

from agreement import agree
from peer import READS, Answer, Inexpressible, Json, Peer, Step

ALL_POINTS = Step("scroll", {"limit": 1000, "with_payload": True, "with_vector": True})


@dataclass(frozen=True)
class Difference:
    history: list[Step]  # the updates before the step
    indexes: dict[str, Json]  # before the step: path to parameters
    points: list[Json]  # before the step
    step: Step
    ours: Answer  # If the answers to an update agree, these two hold all points after it.
    theirs: Answer

    def symptom(self) -> tuple[str, ...]:
        """What must stay the same while the input shrinks, or it would become another difference."""
        return tuple(
            answer.outcome if answer.outcome == "served" else re.sub(r"\d", "", answer.result)[:50]
            for answer in (self.ours, self.theirs)
        )


class Pair:
    def __init__(self, ours: Peer, theirs: Peer) -> None:
        self.ours, self.theirs = ours, theirs
        self.history: list[Step] = []
        self.indexes: dict[str, Json] = {}
        self.points: list[Json] = []
        self.last_answer = Answer("served")

    def drop(self) -> None:
        self.history, self.indexes, self.points = [], {}, []
        self.theirs.drop()
        self.ours.drop()

    def take(self, step: Step) -> Difference | None:
        """Raises Inexpressible before anything has changed. A difference in an update drops the collections."""
        theirs = self.theirs.ask(step)
        ours = self.last_answer = self.ours.ask(step)
        if agree(step, ours, theirs):
            if step.operation in READS:
                return None
            ours, theirs = self.ours.ask(ALL_POINTS), self.theirs.ask(ALL_POINTS)
            if ours.outcome == "served" and agree(ALL_POINTS, ours, theirs):
                self.refresh_their_indexes(step, theirs.result["points"])
                self.record(step, theirs.result["points"])
                return None
        difference = Difference(list(self.history), dict(self.indexes), self.points, step, ours, theirs)
        if step.operation not in READS:
            self.drop()
        return difference

    def refresh_their_indexes(self, update: Step, points: list[Json]) -> None:
        """Qdrant's indexes can go stale when a path is edited. Writing the same payload again repairs them."""
        if update.operation == "delete_payload" or (update.operation == "set_payload" and "key" in update.body):
            before = {point["id"]: point["payload"] for point in self.points}
            for point in points:
                if (payload := point["payload"] or {}) != before[point["id"]]:
                    self.theirs.ask(Step("overwrite_payload", {"points": [point["id"]], "payload": payload}))

    def record(self, update: Step, points: list[Json]) -> None:
        self.history.append(update)
        self.points = [{"id": p["id"], "vector": p.get("vector") or {}, "payload": p["payload"] or {}} for p in points]
        if update.operation == "delete_index":
            self.indexes.pop(update.body, None)
        elif update.operation == "create_index" and self.last_answer.outcome == "served":
            schema = update.body["field_schema"]
            self.indexes[update.body["field_name"]] = {"type": schema} if isinstance(schema, str) else schema

    def replay(self, history: list[Step], step: Step) -> Difference | None:
        """The difference at the step, if there is none before it. The collections are kept where they fit."""
        try:
            if history != self.history:
                self.drop()
                if any(map(self.take, history)):
                    return None
            return self.take(step)
        except Inexpressible:
            return None
