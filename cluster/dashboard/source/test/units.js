// units.js: tests of the parts that need no browser. The rest is tested in test/e2e/dashboard.

import assert from "node:assert/strict";
import test from "node:test";
import { completions, isDestructive, split } from "../console/request";
import { parseId } from "../data/collection";
import { parse, pretty, preview, stringify } from "../data/json";
import { gist, leavesOf, valueAt } from "../data/payload";
import { conditionOf, pathOfKey } from "../filter/conditions";
import { principalPlaces } from "../pages/map/axes";
import { groupsOf } from "../pages/map/colours";
import { ratesBetween, readingOf } from "../pages/node/metrics";
import { compare } from "../pages/search/recall";
import { columnOf } from "../snippets/sql_names";

test("JSON keeps the spelling of numbers, and odd keys", () => {
	const text = '{"__proto__": [18446744073709551615, -9007199254740993, 5.0, 1e400, -0, 0.1], "s": "a\\"\\\\\\n"}';
	assert.equal(stringify(parse(text)), text);
	assert.equal(stringify(parse(pretty(parse(text)))), text);
	assert.equal(stringify(parse("[1.0, 9007199254740993]", "figures")), "[1, 9007199254740993]");
});

test("invalid JSON is refused with its place", () => {
	for (const text of ["", "[1,]", "{a: 1}", '{"a" 1}', '"open', "01", "[1] 2", '"\n"', "nul", "1."])
		assert.throws(() => parse(text), /Invalid JSON/, text);
	assert.throws(() => parse('{\n "a": ?}'), /line 2, column 7/);
});

test("a preview is short", () => assert.equal(preview({ list: new Array(1e6).fill(1) }, 12), "{list: [1, 1…"));

test("ids end at 2^64 - 1", () => {
	assert.equal(String(parseId(" 18446744073709551615 ")), "18446744073709551615");
	for (const text of ["18446744073709551616", "-1", "1.5", "abc"]) assert.throws(() => parseId(text), /An id is/);
});

test("a typed value gets the type of its field", () => {
	const built = (...inputs) => stringify(conditionOf("k", ...inputs));
	assert.equal(built("is", "5", "keyword"), '["must", {"key": "k", "match": {"value": "5"}}]');
	assert.equal(built("is not", "5"), '["must_not", {"key": "k", "match": {"value": 5}}]');
	assert.equal(built("is", "5.0"), '["must", {"key": "k", "range": {"gte": 5.0, "lte": 5.0}}]');
});

test("a key is quoted where a path allows that", () =>
	assert.deepEqual(["a-é", "a.b", 'a"', "a\\b"].map(pathOfKey), ["a-é", '"a.b"', undefined, undefined]));

test("a tie with the last exact result counts towards the recall", () => {
	const points = (...pairs) => pairs.map(([id, score]) => ({ id, score }));
	const exact = points([1, 9], [2, 8], [3, 7], [4, 7]);
	const { recall, wrong, missed } = compare(points([1, 9], [3, 7], [5, 7], [6, 1]), exact);
	assert.deepEqual([recall, wrong[0].id, missed.map(({ id }) => id)], [0.75, 6, [2]]);
});

test("rates and percentiles come from the difference of two readings", () => {
	const reading = (time, fast, all) =>
		readingOf(
			[
				`my_rest_responses_total{status="200"} ${all}`,
				...[
					["0.01", fast],
					["0.02", all],
					["+Inf", all],
				].map(([bound, requests]) => `my_rest_responses_duration_seconds_bucket{le="${bound}"} ${requests}`),
			].join("\n"),
			time,
		);
	const { requests, p50, p95 } = ratesBetween(reading(0, 7, 9), reading(2, 57, 109));
	assert.deepEqual([requests, p50, p95.toFixed(4)], [50, 0.01, "0.0190"]);
	assert.equal(ratesBetween(reading(0, 7, 9), reading(2, 0, 0)).p50, null, "after a restart");
});

test("principal axes keep the distances within a plane", () => {
	const [a, b, c] = principalPlaces([
			[0, 0, 5],
			[8, 0, 5],
			[0, 1, 5],
		]),
		apart = (p, q) => Math.hypot(p[0] - q[0], p[1] - q[1]).toFixed(3);
	assert.deepEqual([apart(a, b), apart(a, c)], ["8.000", "1.000"]);
});

test("colours go to values, or to ranges of many numbers", () => {
	assert.deepEqual(
		groupsOf(["a", ["b"], "b", null]).map(({ label }) => label),
		["b", "a", "No value"],
	);
	assert.equal(groupsOf([...new Array(10).keys()])[0].label, "0 to 1");
});

test("a vector does not hide another column", () =>
	assert.deepEqual(
		["", "vector", "id"].map((name) => columnOf(name, ["", "vector", "id"])),
		['"vector"', '"vector vector"', '"vector id"'],
	));

test("the console stays on its server, completes names and asks before deleting", () => {
	assert.deepEqual(split("post //elsewhere/x"), { method: "POST", path: "/elsewhere/x" });
	assert.equal(completions("get /collections/b", ["a", "b c"], 1)[0].line, "GET /collections/b%20c");
	const asks = (line, body = "") => isDestructive({ line, body });
	assert.ok(
		asks("delete /collections/a") &&
			asks("POST /collections/a/points/delete/?wait=true") &&
			asks("POST /collections/a/points/batch", '{"delete": {}}'),
	);
	assert.ok(!asks("POST /collections/a/points/query", '{"delete": 1}') && !asks("/collections/delete"));
});

test("a nested key differs from a name with a dot", () => {
	const payload = parse('{"a.b": 1, "a": {"b": 2, "c d": "x"}, "e": {}, "summary": "the longest"}');
	const found = leavesOf(payload).map(([key]) => `${pathOfKey(key)}=${stringify(valueAt(payload, key))}`);
	assert.deepEqual(found, ['"a.b"=1', "a.b=2", 'a."c d"="x"', "e={}", 'summary="the longest"']);
	assert.equal(gist(payload)[0], "the longest");
});
