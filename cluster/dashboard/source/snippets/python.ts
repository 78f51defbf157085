// python.ts: a search as a program for Qdrant's Python client.
import { pathOf } from "../data/collection";
import { isObject, stringify } from "../data/json";
import { bodyOf, type SearchRequest, TEXT_MODEL } from "./request";

const WORDS = new Map<unknown, string>([
	[true, "True"],
	[false, "False"],
	[null, "None"],
]);
/** JSON's escapes in strings are also Python's. */
const literal = (value: unknown) => stringify(value, (scalar) => WORDS.get(scalar) ?? stringify(scalar));

function queryOf({ target, example }: SearchRequest): string {
	if ("id" in example) return literal(example.id);
	if ("vector" in example)
		return isObject(example.vector) ? `models.SparseVector(**${literal(example.vector)})` : literal(example.vector);
	const text = literal(example.text);
	return target.kind === "text"
		? `models.TextQuery(text=${text})`
		: `models.Document(text=${text}, model=${literal(example.model ?? TEXT_MODEL)})`;
}

/** For a request that the client's models cannot express. The client depends on httpx. */
function plainRequest(url: string, collection: string, request: SearchRequest, hasKey: boolean): string {
	return [
		...(hasKey ? ["import os", ""] : []),
		"import httpx",
		"",
		"# The method query_points of Qdrant's client lacks the option websearch.",
		"response = httpx.post(",
		`    ${literal(`${url}${pathOf(collection)}/points/query`)},`,
		...(hasKey ? ['    headers={"api-key": os.environ["QDRANT_API_KEY"]},'] : []),
		`    json=${literal(bodyOf(request))},`,
		")",
		'for point in response.raise_for_status().json()["result"]["points"]:',
		'    print(point["id"], point["score"], point["payload"])',
	].join("\n");
}

export function python(url: string, collection: string, request: SearchRequest, hasKey: boolean): string {
	if ("text" in request.example && request.example.websearch) return plainRequest(url, collection, request, hasKey);
	const { target, example, filter, shard_key, limit, ef, exact } = request,
		{ origin, pathname, port } = new URL(url);
	const connection = [
		`url=${literal(origin)}`,
		!port && "port=None",
		pathname !== "/" && `prefix=${literal(pathname.slice(1))}`,
		hasKey && 'api_key=os.environ["QDRANT_API_KEY"]',
		"text" in example && target.kind !== "text" && "cloud_inference=True",
	];
	const parameters = [
		`collection_name=${literal(collection)}`,
		`query=${queryOf(request)}`,
		target.name && `using=${literal(target.name)}`,
		filter && `query_filter=models.Filter(**${literal(filter)})`,
		shard_key !== undefined && `shard_key_selector=${literal(shard_key)}`,
		exact ? "search_params=models.SearchParams(exact=True)" : ef && `search_params=models.SearchParams(hnsw_ef=${ef})`,
		`limit=${limit}`,
	];
	return [
		...(hasKey ? ["import os", ""] : []),
		"from qdrant_client import QdrantClient, models",
		"",
		`client = QdrantClient(${connection.filter(Boolean).join(", ")})`,
		"result = client.query_points(",
		...parameters.filter(Boolean).map((parameter) => `    ${parameter},`),
		")",
		"for point in result.points:",
		"    print(point.id, point.score, point.payload)",
	].join("\n");
}
