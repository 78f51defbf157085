# agreement.py: whether two answers to a request say the same.
#
# Payloads must be equal, and 5 is not 5.0. Scores and vectors may differ by rounding. Tied points may change places,
# and where a page cuts a tie, other points of that tie may stand. Texts of errors are not compared.
import json
import math

from peer import READS, Answer, Json, Step

FLOAT32 = 1e-4
FLOAT16 = 2e-3  # Vector `b` may have this type, and a formula may magnify the rounding of a score.


def agree(step: Step, ours: Answer, theirs: Answer) -> bool:
    if ours.outcome != theirs.outcome or ours.outcome == "failed":
        return False
    if ours.status and theirs.status and ours.status != theirs.status:
        return False
    return ours.outcome == "refused" or step.operation not in READS or same_result(step, ours.result, theirs.result)


def same_result(step: Step, ours: Json, theirs: Json) -> bool:
    match step.operation:
        case "count" | "facet":
            return exact(ours) == exact(theirs)
        case "retrieve":
            return same_points(ours, theirs)
        case "groups":
            a, b = ({exact(group["id"]): group["hits"] for group in side["groups"]} for side in (ours, theirs))
            return a.keys() == b.keys() and all(same_ranking({}, a[key], b[key]) for key in a)
    if ours.get("next_page_offset") != theirs.get("next_page_offset"):
        return False
    if "query" in step.body or "order_by" in step.body:
        return same_ranking(step.body, ours["points"], theirs["points"])
    return same_points(ours["points"], theirs["points"])


def exact(value: Json) -> str:
    return json.dumps(value, sort_keys=True)


def near(a: float, b: float, tolerance: float) -> bool:
    return math.isclose(a, b, rel_tol=tolerance, abs_tol=tolerance)


def same_points(ours: list[Json], theirs: list[Json]) -> bool:
    return len(ours) == len(theirs) and all(map(same_point, ours, theirs))


def same_point(a: Json, b: Json) -> bool:
    # gRPC cannot tell an empty payload from none.
    if a["id"] != b["id"] or exact(a.get("payload") or {}) != exact(b.get("payload") or {}):
        return False
    u, v = a.get("vector") or {}, b.get("vector") or {}
    return u.keys() == v.keys() and all(same_vector(u[key], v[key], FLOAT16 if key == "b" else FLOAT32) for key in u)


def same_vector(a: Json, b: Json, tolerance: float) -> bool:
    if isinstance(a, dict):
        return a["indices"] == b["indices"] and same_vector(a["values"], b["values"], tolerance)
    if not isinstance(a, list) or not isinstance(b, list):
        return not isinstance(a, list) and not isinstance(b, list) and near(a, b, tolerance)
    return len(a) == len(b) and all(same_vector(x, y, tolerance) for x, y in zip(a, b, strict=True))


def same_ranking(body: Json, ours: list[Json], theirs: list[Json]) -> bool:
    tolerance = FLOAT16 if body.get("using") == "b" or "formula" in body.get("query", {}) else FLOAT32

    def tied(a: Json, b: Json) -> bool:
        if a.get("order_value") is not None or b.get("order_value") is not None:
            return bool(a.get("order_value") == b.get("order_value"))
        return a["score"] == b["score"] or (
            None not in (a["score"], b["score"]) and near(a["score"], b["score"], tolerance)
        )

    if len(ours) != len(theirs) or not all(map(tied, ours, theirs)):
        return False
    cuts = (ours[:1] if body.get("offset") else []) + (ours[-1:] if len(ours) == body.get("limit", 10) else [])

    def has_partner(point: Json, others: list[Json]) -> bool:
        partners = [other for other in others if other["id"] == point["id"] and tied(point, other)]
        return same_point(point, partners[0]) if partners else any(tied(point, cut) for cut in cuts)

    return all(has_partner(point, theirs) for point in ours) and all(has_partner(point, ours) for point in theirs)
