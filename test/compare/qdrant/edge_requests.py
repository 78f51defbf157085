# edge_requests.py: turns parts of REST bodies into the objects of qdrant-edge-py.
# A missing member raises KeyError. The engine's constructors raise their own errors for bad values.
from collections.abc import Callable
from typing import Any

import numpy
import qdrant_edge
from peer import Inexpressible, Json

edge: Any = qdrant_edge  # Its stubs do not describe all that it has.


def camel(name: str) -> str:
    return name.title().replace("_", "")


def constant(enumeration: Any) -> Callable[[str], Any]:
    return lambda name: getattr(enumeration, camel(name))


def each(convert: Callable[[Json], Any]) -> Callable[[Json], list[Any]]:
    """The API takes one item in place of a list."""
    return lambda items: [convert(item) for item in (items if isinstance(items, list) else [items])]


def members(body: Json, **converters: Callable[[Json], Any]) -> dict[str, Any]:
    return {name: converters[name](value) if name in converters else value for name, value in body.items()}


def only_member(body: Json) -> tuple[str, Json]:
    if len(body) != 1:
        raise Inexpressible
    return next(iter(body.items()))


def config(body: Json) -> Any:
    converters = {
        "distance": constant(edge.Distance),
        "datatype": constant(edge.VectorStorageDatatype),
        "multivector_config": lambda given: edge.MultiVectorConfig(
            constant(edge.MultiVectorComparator)(given["comparator"])
        ),
    }
    vectors = {name: edge.EdgeVectorParams(**members(given, **converters)) for name, given in body["vectors"].items()}
    sparse = {
        name: edge.EdgeSparseVectorParams(**members(given, modifier=constant(edge.Modifier)))
        for name, given in body.get("sparse_vectors", {}).items()
    }
    return edge.EdgeConfig(vectors, sparse, max_search_threads=1)


def field_schema(schema: Json) -> Any:
    if isinstance(schema, str):
        return constant(edge.PayloadSchemaType)(schema)
    parameters = members(schema, tokenizer=constant(edge.TokenizerType), stopwords=stopwords, stemmer=stemmer)
    return getattr(edge, camel(parameters.pop("type")) + "IndexParams")(**parameters)


def stemmer(body: Json) -> Any:
    return {"snowball": edge.SnowballParams}[body["type"]](constant(edge.SnowballLanguage)(body["language"]))


def stopwords(body: Json) -> Any:
    return constant(edge.Language)(body) if isinstance(body, str) else edge.StopwordsSet(custom=set(body["custom"]))


def filter_of(body: Json) -> Any:
    conditions = each(condition)
    return edge.Filter(**members(body, must=conditions, should=conditions, must_not=conditions, min_should=min_should))


def min_should(body: Json) -> Any:
    return edge.MinShould(each(condition)(body["conditions"]), body["min_count"])


def condition(body: Json) -> Any:
    match body:
        case {"key": _} if len(body) > 1:
            return field_condition(body)
        case {"is_empty": {"key": key}}:
            return edge.IsEmptyCondition(key)
        case {"is_null": {"key": key}}:
            return edge.IsNullCondition(key)
        case {"has_id": ids}:
            return edge.HasIdCondition(set(ids))
        case {"has_vector": name}:
            return edge.HasVectorCondition(name)
        case {"slice": part}:
            return edge.SliceCondition(total=part["total"], index=part["index"])
        case {"nested": nested}:
            return edge.NestedCondition(nested["key"], filter_of(nested["filter"]))
    return filter_of(body)


def field_condition(body: Json) -> Any:
    tests = members(
        body,
        match=match_of,
        range=range_of,
        values_count=lambda bounds: edge.ValuesCount(**bounds),
        geo_radius=lambda circle: edge.GeoRadius(place(circle["center"]), circle["radius"]),
        geo_bounding_box=lambda box: edge.GeoBoundingBox(place(box["top_left"]), place(box["bottom_right"])),
        geo_polygon=lambda polygon: edge.GeoPolygon(**members(polygon, exterior=ring, interiors=each(ring))),
    )
    return edge.FieldCondition(**tests)


def match_of(body: Json) -> Any:
    kind, value = only_member(body)
    # The binding takes Python's True for the integer 1, but not NumPy's.
    return getattr(edge, "Match" + camel(kind))(numpy.bool_(value) if isinstance(value, bool) else value)


def range_of(body: Json) -> Any:
    return (edge.RangeDateTime if any(isinstance(bound, str) for bound in body.values()) else edge.RangeFloat)(**body)


def place(body: Json) -> Any:
    return edge.GeoPoint(body["lon"], body["lat"])


def ring(body: Json) -> list[Any]:
    return each(place)(body["points"])


def with_payload(body: Json) -> Any:
    if not isinstance(body, dict):
        return body
    kind, keys = only_member(body)
    return getattr(edge.PayloadSelector, camel(kind))(keys)


def order_by(body: Json) -> Any:
    if isinstance(body, str):
        return edge.OrderBy(body)
    return edge.OrderBy(**members(body, direction=constant(edge.Direction)))


def stage(body: Json) -> dict[str, Any]:
    """The arguments of a query or of a prefetch."""
    arguments = members(
        {"limit": 10, **body},
        query=lambda given: query(given, body.get("using")),
        prefetch=each(lambda given: edge.Prefetch(**stage(given))),
        filter=filter_of,
        params=lambda given: edge.SearchParams(
            **members(given, idf=lambda idf: edge.IdfParams(filter_of(idf["corpus"])))
        ),
        with_payload=with_payload,
    )
    arguments.pop("using", None)
    arguments["prefetches"] = arguments.pop("prefetch", None)
    return arguments


def query(body: Json, using: str | None) -> Any:
    match body:
        case {"fusion": "dbsf"}:
            return edge.Fusion.Dbsf()
        case {"sample": "random"}:
            return edge.Sample.Random
        case {"rrf": rrf}:
            return edge.Fusion.Rrf(rrf.get("k", 2), rrf.get("weights"))
        case {"order_by": order}:
            return order_by(order)
        case {"formula": formula}:
            return edge.Formula(expression(formula), body.get("defaults", {}))
        case {"mmr": _, "nearest": {"indices": _}}:
            raise Inexpressible  # Only a server has MMR for sparse vectors.
        case {"mmr": mmr}:
            return edge.Mmr(vector(body["nearest"]), 1 - mmr["diversity"], mmr["candidates_limit"], using)
    return vector_query(body, using)


def vector_query(body: Json, using: str | None) -> Any:
    pairs = each(lambda pair: edge.ContextPair(vector(pair["positive"]), vector(pair["negative"])))
    match body:
        case {"nearest": target}:
            return edge.Query.Nearest(vector(target), using)
        case {"recommend": {"strategy": "best_score" | "sum_scores" as strategy} as examples}:
            given = edge.RecommendQuery(each(vector)(examples["positive"]), each(vector)(examples["negative"]))
            return getattr(edge.Query, "Recommend" + camel(strategy))(given, using)
        case {"discover": discover}:
            given = edge.DiscoverQuery(vector(discover["target"]), pairs(discover["context"]))
            return edge.Query.Discover(given, using)
        case {"context": context}:
            return edge.Query.Context(edge.ContextQuery(pairs(context)), using)
        case {"relevance_feedback": given}:
            items = [edge.FeedbackItem(vector(item["example"]), item["score"]) for item in given["feedback"]]
            strategy = edge.NaiveFeedbackStrategy(**given["strategy"]["naive"])
            return edge.Query.FeedbackNaive(edge.FeedbackNaiveQuery(vector(given["target"]), items, strategy), using)
    raise Inexpressible


def vectors(point: Json) -> dict[str, Any]:
    return {name: vector(given) for name, given in point["vector"].items()}


def vector(body: Json) -> Any:
    if isinstance(body, dict):
        return edge.SparseVector(body["indices"], body["values"])
    if not isinstance(body, list):
        raise Inexpressible  # Only a server looks up the vector of an id.
    return body


def expression(body: Json) -> Any:
    made = edge.Expression
    if not isinstance(body, dict):
        return made.Variable(body) if isinstance(body, str) else made.Constant(body)
    kind, given = next(iter(body.items()), ("", body))
    match kind:
        case "sum" | "mult" | "max" | "min":
            return getattr(made, camel(kind))(each(expression)(given))
        case "neg" | "abs" | "sqrt" | "exp" | "ln" | "log10" | "acosh":
            return getattr(made, camel(kind))(expression(given))
        case "datetime" | "datetime_key":
            return getattr(made, camel(kind))(given)
        case "div":
            return made.Div(expression(given["left"]), expression(given["right"]), given.get("by_zero_default"))
        case "pow":
            return made.Pow(expression(given["base"]), expression(given["exponent"]))
        case "geo_distance":
            return made.GeoDistance(place(given["origin"]), given["to"])
        case "lin_decay" | "exp_decay" | "gauss_decay":
            shape = constant(edge.DecayKind)(kind.removesuffix("_decay"))
            target = expression(given["target"]) if "target" in given else None
            return made.Decay(shape, expression(given["x"]), target, given.get("midpoint"), given.get("scale"))
    return made.Condition(condition(body))
