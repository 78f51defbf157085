# deliberate.py: the list of deliberate differences from Qdrant, with their reasons.
#
# Run as a program, it prints the table that docs/reference/qdrant-compatibility.md must have.
import re
from collections.abc import Callable
from dataclasses import dataclass

from conditions import Condition, conditions_of
from pair import Difference
from peer import objects_in
from random_payloads import POOLS

Recognizer = Callable[[Difference], bool]


@dataclass(frozen=True)
class Entry:
    request: str
    qdrant: str
    vecextd: str
    reason: str
    recognizes: Recognizer | None = None  # None where the random requests have no such case


def explain(difference: Difference) -> Entry | None:
    # The recognized differences select other points. That excuses a refusal only if a formula meets those points.
    has_formula = any("formula" in part for part in objects_in(difference.step.body))
    if difference.ours.outcome == "failed" or not (both_served(difference) or has_formula):
        return None
    return next((entry for entry in ENTRIES if entry.recognizes and entry.recognizes(difference)), None)


def both_served(difference: Difference) -> bool:
    return difference.ours.outcome == difference.theirs.outcome == "served"


def of_condition(holds: Callable[[Condition], bool]) -> Recognizer:
    return lambda difference: any(map(holds, conditions_of(difference)))


def is_long(number: object) -> bool:
    return isinstance(number, int) and abs(number) > 2**53


@of_condition
def long_bound(condition: Condition) -> bool:
    return condition.test == "range" and any(map(is_long, condition.argument.values()))


@of_condition
def long_start(condition: Condition) -> bool:
    return condition.test == "start_from" and is_long(condition.argument)


@of_condition
def range_of_other_type(condition: Condition) -> bool:
    if condition.test != "range":
        return False
    of_datetimes = any(isinstance(bound, str) for bound in condition.argument.values())
    return condition.index_type in (("integer", "float") if of_datetimes else ("datetime",))


@of_condition
def uuid_on_numeric_index(condition: Condition) -> bool:
    is_uuid = condition.test == "value" and condition.argument in POOLS["uuid"]
    return is_uuid and condition.index_type in ("integer", "float", "datetime")


@of_condition
def box_around_the_world(condition: Condition) -> bool:
    if condition.test == "geo_polygon" and condition.index_type == "geo":
        longitudes = [point["lon"] for point in condition.argument["exterior"]["points"]]
        return max(longitudes) - min(longitudes) > 315
    if condition.test != "geo_bounding_box" or condition.index_type != "geo":
        return False
    return 0 < condition.argument["top_left"]["lon"] - condition.argument["bottom_right"]["lon"] < 45


def datetime_with_nanoseconds(difference: Difference) -> bool:
    has_range = any(each.test == "range" and each.index_type != "datetime" for each in conditions_of(difference))
    return has_range and bool(re.search(r":\d\d\.\d{7}", str((difference.step.body, difference.points))))


def merged_filters(difference: Difference) -> bool:
    for stage in objects_in(difference.step.body):
        for prefetch in objects_in(stage.get("prefetch") if "filter" in stage else None):
            outer, inner = stage["filter"], prefetch.get("filter", {})
            if "key" not in prefetch and {"should", "min_should"} & outer.keys() & inner.keys():
                return True
    return False


def null_into_empty_payload(difference: Difference) -> bool:
    if difference.step.operation != "set_payload" or not both_served(difference):
        return False
    empty = {point["id"] for point in difference.points if not point["payload"]}
    ours, theirs = (
        {p["id"]: p["payload"] or {} for p in side.result["points"]} for side in (difference.ours, difference.theirs)
    )
    return ours != theirs and ours == {
        id_: {key: value for key, value in payload.items() if value is not None or id_ not in empty}
        for id_, payload in theirs.items()
    }


@of_condition
def bound_beyond_integers(condition: Condition) -> bool:
    bounds = condition.argument.values() if condition.test == "range" else [condition.argument]
    is_beyond = any(isinstance(bound, float) and bound > 2**63 for bound in bounds)
    return is_beyond and condition.index_type in ("integer", "datetime")


@of_condition
def two_bounds_on_one_side(condition: Condition) -> bool:
    return (
        condition.test == "range"
        and bool(condition.index)
        and set(condition.argument) in ({"gt", "gte"}, {"lt", "lte"})
    )


@of_condition
def nested_narrowed_by_index(condition: Condition) -> bool:
    return (
        condition.is_nested and bool(condition.index) and condition.test in ("is_empty", "is_null", "except", "range")
    )


def min_should_out_of_reach(difference: Difference) -> bool:
    parts = [part["min_should"] for part in objects_in(difference.step.body) if "min_should" in part]
    return any(part["min_count"] > len(part["conditions"]) for part in parts) and can_start_from_index(difference)


def repeated_condition(difference: Difference) -> bool:
    parts = [part for part in objects_in(difference.step.body) if part.keys() & {"key", "has_id", "has_vector"}]
    # A datetime has several spellings, so ranges count as equal if they have the same kinds of bound.
    parts = [part | {"range": set(part.get("range", ()))} for part in parts]
    return any(parts.count(part) > 1 for part in parts) and can_start_from_index(difference)


def can_start_from_index(difference: Difference) -> bool:
    by_point = any(part.keys() & {"has_id", "has_vector"} for part in objects_in(difference.step.body))
    return by_point or any(condition.index for condition in conditions_of(difference))


def empty_should_in_nested(difference: Difference) -> bool:
    nested = [part["nested"] for part in objects_in(difference.step.body) if "nested" in part]
    return any(part.get("should") == [] for part in objects_in(nested))


def ordered_by_several_values(difference: Difference) -> bool:
    body = difference.step.body
    if difference.step.operation not in ("scroll", "query") or not body.keys() & {"filter", "prefetch"}:
        return False
    if "order_by" not in body.get("query", body) or difference.ours.outcome != "served":
        return False
    ids = [point["id"] for point in difference.ours.result["points"]]
    return len(set(ids)) < len(ids)


def short_ordered_page(difference: Difference) -> bool:
    if difference.step.operation not in ("scroll", "query") or not both_served(difference):
        return False
    ours, theirs = (
        [point.get("order_value") for point in side.result["points"]] for side in (difference.ours, difference.theirs)
    )
    rows = {(point["id"], point.get("order_value")) for point in difference.ours.result["points"]}
    is_nearly_full = len(theirs) >= max(1, difference.step.body.get("limit", 10) - 3)
    return (
        None not in ours and is_nearly_full and len(theirs) < len(ours) == len(rows) and ours[: len(theirs)] == theirs
    )


def place_off_the_earth(difference: Difference) -> bool:
    has_one = any(part.get("lon", 0) == 181 for part in objects_in(difference.points))
    return has_one and of_condition(lambda c: c.test.startswith("geo_") and c.index_type != "geo")(difference)


def distance_to_several_places(difference: Difference) -> bool:
    has_several = any(isinstance(part.get("g"), list) and len(part["g"]) > 1 for part in objects_in(difference.points))
    return has_several and difference.theirs.outcome == "refused" and "Expected geo point" in difference.theirs.result


def stored_time_without_seconds(difference: Difference) -> bool:
    return "T12:30Z" in str(difference.points)


def mmr_with_offset(difference: Difference) -> bool:
    operation, body = difference.step
    return operation == "query" and "offset" in body and "mmr" in body.get("query", {})


def group_of_mixed_array(difference: Difference) -> bool:
    if difference.step.operation != "groups":
        return False
    values = [point["payload"].get(difference.step.body.get("group_by")) for point in difference.points]
    return any(type(item) not in (str, int) for value in values if isinstance(value, list) for item in value)


ENTRIES = [
    Entry(
        "a `range` with an integer bound above 2^53",
        "rounds the bound",
        "compares exactly",
        "Ids and times in nanoseconds need every digit.",
        long_bound,
    ),
    Entry(
        "`start_from` with an integer above 2^53",
        "rounds it",
        "compares exactly",
        "Paging must not repeat or skip points.",
        long_start,
    ),
    Entry(
        "a range of datetimes on an index of numbers, or the reverse",
        "treats datetimes as microseconds",
        "compares values of the range's type",
        "A number is not a datetime.",
        range_of_other_type,
    ),
    Entry('`"should": []` within `nested`', "false", "true", "It is true everywhere else.", empty_should_in_nested),
    Entry(
        "`match` and `range` in one condition, with an index",
        "tests only `match`",
        "either one may hold",
        "Qdrant does the same without an index.",
    ),
    Entry(
        "`match` of a UUID on an integer, float or datetime index",
        "finds nothing in some plans",
        "compares strings",
        "Qdrant does the same for other strings.",
        uuid_on_numeric_index,
    ),
    Entry(
        "a payload's UUID behind `URN:UUID:` in capitals",
        "reads it as a UUID since version 1.20",
        "reads it as a plain string",
        "Existing indexes lack such values.",
    ),
    Entry(
        "a box or polygon that nearly circles the earth, with an index",
        "misses points",
        "finds them",
        "Qdrant finds them without an index.",
        box_around_the_world,
    ),
    Entry(
        "`should` or `min_should` in both a query and its prefetch",
        "joins the two lists",
        "applies both filters",
        "A result must pass the query's filter.",
        merged_filters,
    ),
    Entry(
        "setting a key to `null` on a point without a payload",
        "stores the null",
        "stores nothing",
        "A null deletes the key on every other point.",
        null_into_empty_payload,
    ),
    Entry(
        "editing a payload by a path such as `x[]`, with an index below it",
        "keeps old values in the index",
        "updates the index",
        "Filters must see the present payload.",
    ),
    Entry(
        "a float bound or `start_from` beyond 2^63 on an integer index",
        "takes the largest integer",
        "compares with the given bound",
        "Every integer is below that bound.",
        bound_beyond_integers,
    ),
    Entry(
        "`gt` with `gte`, or `lt` with `lte`, with an index",
        "ignores one of them in some plans",
        "applies both",
        "Qdrant does the same without an index.",
        two_bounds_on_one_side,
    ),
    Entry(
        "`is_empty`, `is_null`, `except` or `range` within `nested`, with an index",
        "misses points in plans that start from the index",
        "tests each element",
        "A result must not depend on the plan.",
        nested_narrowed_by_index,
    ),
    Entry(
        "a `min_count` above the number of conditions",
        "ignores `min_should` in some plans",
        "finds nothing",
        "A result must not depend on the plan.",
        min_should_out_of_reach,
    ),
    Entry(
        "the same indexed condition twice, as in `must` and `must_not`",
        "tests it only once in some plans",
        "tests both",
        "A result must not depend on the plan.",
        repeated_condition,
    ),
    Entry(
        "`order_by` with a filter, on points with several values",
        "returns a point once or once per value, depending on the plan",
        "returns it once per value",
        "Qdrant does the same without a filter.",
        ordered_by_several_values,
    ),
    Entry(
        "`order_by` on a point that has a value twice",
        "may return a short page",
        "fills the page",
        "A short page looks like the last one.",
        short_ordered_page,
    ),
    Entry(
        "a stored geo point out of range, without an index",
        "may match it",
        "never matches it",
        "Qdrant does the same with an index.",
        place_off_the_earth,
    ),
    Entry(
        "`geo_distance` to a field with several places",
        "400 until version 1.20",
        "takes the nearest",
        "Version 1.21 does the same.",
        distance_to_several_places,
    ),
    Entry("the value 2^63 in an integer index", "holds it as 2^63 - 1", "leaves it out", "It is a different number."),
    Entry(
        "datetimes that differ by less than a microsecond, without an index",
        "takes them as equal since version 1.20",
        "compares nanoseconds",
        "Version 1.19 does the same, and stored points must keep matching.",
        datetime_with_nanoseconds,
    ),
    Entry(
        "a datetime with stray or missing blanks, or a signed year",
        "accepts some",
        "does not read it as a datetime",
        "RFC 3339 has no such forms.",
    ),
    Entry(
        "a datetime with a lower-case `t` and no offset",
        "does not read it as a datetime",
        "accepts it",
        "Qdrant accepts `t` with an offset.",
    ),
    Entry(
        "a stored datetime with an offset and no seconds",
        "does not read it as a datetime",
        "accepts it",
        "Java writes whole minutes that way, and stored points must keep matching.",
        stored_time_without_seconds,
    ),
    Entry(
        "an empty `except_integers` over gRPC, with an index",
        "is a list of integers",
        "is a list of strings, as `[]` is over REST",
        "Both APIs give the same answer.",
    ),
    Entry(
        "MMR with `offset`",
        "returns `limit` minus `offset` points",
        "returns `limit` points",
        "Every other query does.",
        mmr_with_offset,
    ),
    Entry(
        "MMR over several shards with `Manhattan` and `diversity` 0",
        "misses near points",
        "returns the nearest",
        "The number of shards must not change a result.",
    ),
    Entry(
        '`group_by` on `["u", null]`, or on a path with `[0]`',
        "puts the point in no group",
        "puts it in its value's group",
        "A filter finds the point by that value.",
        group_of_mixed_array,
    ),
    Entry(
        "the old `/discover` with a target that lacks the vector",
        "searches by the context alone",
        "404",
        "A part of the request would be ignored.",
    ),
    Entry(
        '`"with_vector": ["", ""]`',
        'returns the vector under the name `""`',
        "returns the plain vector",
        "A repeated name must not change the answer's shape.",
    ),
    Entry(
        "an average of multivectors and a plain array",
        "400",
        "the array is one row",
        "A plain array is one row in other queries.",
    ),
    Entry(
        "an update of vectors whose second point has a wrong size",
        "400, and the first point is changed",
        "400, and nothing is changed",
        "Invalid input must not be half applied.",
    ),
    Entry(
        "a very short or very long `Cosine` vector",
        "does not normalize it",
        "normalizes it",
        "A cosine does not depend on length.",
    ),
    Entry(
        "a `float16` component beyond ±65,504",
        "stores infinity and returns `null`",
        "stores ±65,504",
        "`halfvec` holds finite numbers only.",
    ),
    Entry(
        "U+0000 in facet values with equal counts, cut by `limit`",
        "sorts it first",
        "sorts it as U+FDD0",
        "PostgreSQL's text cannot hold U+0000.",
    ),
    Entry(
        "`substring` that begins with one of the noncharacters U+FDD0 to U+FDD2",
        "compares bytes",
        "may also match strings with others of them",
        "They are used to store U+0000.",
    ),
    Entry(
        "a `nested` condition with a nested index on only some of its fields",
        "ignores that index's type: `5.0` no longer matches 5, and the words of `match.text` must be in one string",
        "each condition keeps the meaning that its own index gives it",
        "A condition's result must not depend on its neighbours.",
    ),
    Entry(
        "`multilingual` on Chinese, Japanese or Thai",
        "has its own dictionaries, and unifies variants of Chinese characters",
        "splits some words differently, and keeps variants apart",
        "The dictionaries are ICU's.",
    ),
    Entry(
        "`multilingual` on no-break spaces, Persian letters, or digits between two scripts",
        "joins words at the spaces; the others depend on the text around them",
        "splits at all white space, and gives a word the same token everywhere",
        "A query must find the word that it spells.",
    ),
    Entry(
        "Stemming of a few words, such as Russian with `ё`, French with `ë`, `ï` or `H`, and some Finnish and Greek",
        "has other versions of Snowball's stemmers",
        "gives other stems, and so other BM25 indices",
        "The stemmers are those of the system's Snowball library.",
    ),
    Entry(
        "BM25 with `prefix` and `min_token_len: 0`",
        "adds an empty token for each word",
        "has no empty tokens",
        "An empty token only distorts the length of the document.",
    ),
    Entry(
        "BM25 of two words with the same hash",
        "takes the weight of either word at random",
        "counts them as one term",
        "A text must always give the same vector.",
    ),
    Entry(
        "a `text` query after points were deleted",
        "leaves them out of the statistics at once",
        "estimates them by a sample in a shard with more than 2,000 index entries, until VACUUM",
        "PostgreSQL keeps old row versions in its indexes.",
    ),
    Entry(
        "over 65,000 distinct tokens in a field with `scoring`, or over 16,000 tokens in a `text` query",
        "accepts them",
        "400",
        "Those are the limits of the index.",
    ),
    Entry(
        "a `text` query on a document of more than 8,192 tokens",
        "rounds its length to 13 bits",
        "uses the exact length",
        "The formula of BM25 has the exact length.",
    ),
    Entry(
        "`japanese` stopwords",
        "has its own list",
        "has a list that differs in a few words",
        "The list is that of Stopwords ISO.",
    ),
    Entry(
        "`ascii_folding` of phonetic letters and rare symbols",
        "follows its own table",
        "folds some of them differently",
        "Folding follows Unicode's decompositions and names.",
    ),
    Entry(
        "the value 0 in a sparse vector",
        "stores it and counts it for IDF",
        "drops the element",
        "`sparsevec` holds no zeros.",
    ),
    Entry(
        "a sparse vector with more than 16,000 non-zero values",
        "accepts it",
        "400",
        "That is the limit of `sparsevec`.",
    ),
    Entry(
        "a multivector with rows of more than 16,000 dimensions",
        "accepts it",
        "400",
        "That is the limit of `multivec`.",
    ),
    Entry(
        "a sparse search where shared indices add up to 0",
        "returns the point only in some plans",
        "returns it",
        "A filter must not add results.",
    ),
    Entry(
        "IDF after points were deleted",
        "still counts them",
        "leaves them out, by a sample in a shard with more than 2,000 index entries",
        "A few deleted points would distort a small collection.",
    ),
    Entry(
        "the search parameter `idf` with a dense vector",
        "400",
        "ignores it",
        "Version 0.1.0 accepted it.",
    ),
]

if __name__ == "__main__":
    print("| Request | Qdrant | vecextd | Reason |\n|---|---|---|---|")
    for entry in ENTRIES:
        print(f"| {entry.request} | {entry.qdrant} | {entry.vecextd} | {entry.reason} |")
