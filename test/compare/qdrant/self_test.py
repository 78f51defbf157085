# self_test.py: the comparison notices wrong answers, and reduces their input.
import unittest
from collections import Counter

from agreement import agree
from compare import is_unexplained, run_case
from edge_peer import EdgePeer
from pair import Pair
from peer import Answer, Json, Step
from reduction import Reduction


class IgnoresMustNot(EdgePeer):
    def ask(self, step: Step) -> Answer:
        if "filter" in step.body:
            step = Step(step.operation, step.body | {"filter": step.body["filter"] | {"must_not": []}})
        return super().ask(step)


def ranking(*points: tuple[int, float], payload: Json = None) -> Answer:
    return Answer("served", {"points": [{"id": id_, "score": score, "payload": payload} for id_, score in points]})


class Comparison(unittest.TestCase):
    def test_reduces_a_wrong_read_and_a_wrong_update(self) -> None:
        create = Step("create", {"vectors": {"a": {"size": 1, "distance": "Dot"}}})
        points = [{"id": n, "vector": {"a": [1]}, "payload": {"n": n, "k": "red"}} for n in range(3)]
        needed = {"must_not": [{"key": "n", "match": {"value": 2}}]}
        for operation in ("count", "delete"):
            pair = Pair(IgnoresMustNot(), EdgePeer())
            self.addCleanup(pair.drop)
            wrong = Step(operation, {"filter": {"must": [{"has_vector": "a"}]} | needed})
            found = run_case(pair, [create, Step("upsert", {"points": points}), wrong], Counter())
            assert found
            small = Reduction(pair, found, is_unexplained).of_everything()
            self.assertEqual(small.step.body, {"filter": needed})
            self.assertEqual([point["payload"] for point in small.points], [{"n": 2}])

    def test_only_tied_points_may_differ(self) -> None:
        full, short = (Step("query", {"query": {}, "limit": limit}) for limit in (3, 4))
        right = ranking((1, 9), (2, 5), (3, 5))
        self.assertTrue(agree(short, right, ranking((1, 9), (3, 5), (2, 5))))
        self.assertTrue(agree(full, right, ranking((1, 9), (2, 5), (4, 5))))
        self.assertFalse(agree(short, right, ranking((1, 9), (2, 5), (4, 5))))
        self.assertFalse(agree(full, right, ranking((4, 9), (2, 5), (3, 5))))
        self.assertFalse(agree(full, right, ranking((1, 9.01), (2, 5), (3, 5))))
        self.assertFalse(agree(full, ranking((1, 9), payload={"n": 5}), ranking((1, 9), payload={"n": 5.0})))


if __name__ == "__main__":
    unittest.main()
