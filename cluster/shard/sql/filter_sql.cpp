/*
 * filter_sql.cpp: see filter_sql.h.
 */
#include "shard/sql/filter_sql.h"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <type_traits>
#include <utility>

#include "model/json_writer.h"
#include "model/stored_json.h"
#include "postgres/nul_escape.h"
#include "postgres/own_names.h"
#include "shard/attached/column_filter.h"
#include "shard/attached/table.h"
#include "shard/sql/joined_lists.h"
#include "vecext/filter/field_value.h"

namespace vecext::shard {

using model::json_object;
using model::JsonWriter;

namespace {

/* ---- values as JSON ---- */

std::string json_of(const std::string &text)
{
	return model::json_string(text);
}

std::string json_of(double value)
{
	return model::json_number(value);
}

std::string json_of(int64_t value)
{
	return std::to_string(value);
}

/* A count as PostgreSQL has them; no payload has as many values as it leaves out. */
int64_t signed_count(uint64_t value)
{
	return static_cast<int64_t>(std::min<uint64_t>(value, INT64_MAX));
}

std::string json_of(uint64_t value)
{
	return json_of(signed_count(value));
}

/* jsonb would read the float 1e18 as an integer, and those are compared without rounding. */
std::string json_of(const model::NumberBound &bound)
{
	const auto *real = std::get_if<double>(&bound);
	if (real && (std::fabs(*real) < 0x1p53 || std::fabs(*real) > 0x1p64))
		return json_of(*real);
	return std::visit([](auto number) { return std::to_string(number); }, bound);
}

std::string json_of(bool value)
{
	return value ? "true" : "false";
}

std::string json_of(const model::GeoPoint &point)
{
	return json_object().raw("lon", json_of(point.lon)).raw("lat", json_of(point.lat)).take_object();
}

template <class T> std::string json_list(const std::vector<T> &items)
{
	return model::json_array(items, [](const T &item) { return json_of(item); });
}

template <class T> std::string json_of(const model::Bounds<T> &bounds)
{
	JsonWriter object = json_object();
	const std::pair<const char *, const std::optional<T> *> all[] = {
		{"gt", &bounds.gt}, {"gte", &bounds.gte}, {"lt", &bounds.lt}, {"lte", &bounds.lte}};
	for (const auto &[name, bound] : all)
		if (*bound)
			object.raw(name, json_of(**bound));
	return object.take_object();
}

std::string json_of(const model::GeoBoundingBox &box)
{
	return json_object()
		.raw("top_left", json_of(box.top_left))
		.raw("bottom_right", json_of(box.bottom_right))
		.take_object();
}

/* The extension refuses a negative radius. Like one of 0, it contains no point. */
std::string json_of(const model::GeoRadius &circle)
{
	return json_object()
		.raw("center", json_of(circle.center))
		.raw("radius", json_of(std::max(circle.radius, 0.0)))
		.take_object();
}

std::string ring(const std::vector<model::GeoPoint> &points)
{
	return json_object().raw("points", json_list(points)).take_object();
}

std::string json_of(const model::GeoPolygon &polygon)
{
	return json_object()
		.raw("exterior", ring(polygon.exterior))
		.raw("interiors", model::json_array(polygon.interiors, ring))
		.take_object();
}

/* ---- tests of a field: the name of payload_test(), and the value ---- */

struct Test {
	std::string name;
	std::string value;
	const char *key;      /* what it is called in a filter, */
	bool is_match = true; /* under "match" or beside it */
};

template <class... Cases> struct Overloaded : Cases... {
	using Cases::operator()...;
};
template <class... Cases> Overloaded(Cases...) -> Overloaded<Cases...>;

/* Whether a field of UUIDs is looked up by all of these. */
bool are_uuids(const model::PayloadFieldSchema *index, const std::vector<std::string> &texts)
{
	if (!index || index->type != model::PayloadFieldType::kUuid)
		return false;
	for (const std::string &text : texts)
		if (!model::parse_uuid(text))
			return false;
	return true;
}

Test test_of(const model::MatchValue &match, const model::PayloadFieldSchema *index)
{
	return std::visit(Overloaded{
						  [&](const std::string &text) {
							  const char *name = are_uuids(index, {text}) ? "match_uuid" : "match_keyword";
							  return Test{name, json_of(text), "value"};
						  },
						  [](int64_t value) {
							  return Test{"match_integer", json_of(value), "value"};
						  },
						  [](bool value) {
							  return Test{"match_bool", json_of(value), "value"};
						  },
					  },
					  match.value);
}

Test test_of(const model::MatchAny &match, const model::PayloadFieldSchema *index)
{
	if (!match.integers.empty())
		return {"any_integer", json_list(match.integers), "any"};
	const bool uuids = !match.strings.empty() && are_uuids(index, match.strings);
	return {uuids ? "any_uuid" : "any_keyword", json_list(match.strings), "any"};
}

Test test_of(const model::MatchExcept &match, const model::PayloadFieldSchema *)
{
	if (!match.integers.empty())
		return {"except_integer", json_list(match.integers), "except"};
	return {"except_keyword", json_list(match.strings), "except"};
}

Test test_of(const model::MatchText &match, const model::PayloadFieldSchema *)
{
	constexpr const char *names[] = {"text", "text_any", "phrase", "prefix", "substring"};
	return {names[match.kind], json_of(match.text), names[match.kind]};
}

Test range_test(const std::variant<model::NumberRange, model::DatetimeRange> &range)
{
	if (const auto *numbers = std::get_if<model::NumberRange>(&range))
		return {"range", json_of(*numbers), "range", false};
	return {"datetime_range", json_of(std::get<model::DatetimeRange>(range)), "range", false};
}

/* The tests of a condition, which are OR-ed. */
std::vector<Test> tests_of(const model::FieldCondition &condition, const model::PayloadFieldSchema *index)
{
	if (condition.values_count)
		return {{"values_count", json_of(*condition.values_count), "values_count", false}};
	if (condition.is_empty)
		return {{"field_is_empty", json_of(*condition.is_empty), "is_empty", false}};
	if (condition.is_null)
		return {{"field_is_null", json_of(*condition.is_null), "is_null", false}};
	std::vector<Test> tests;
	if (condition.match)
		tests.push_back(std::visit([&](const auto &match) { return test_of(match, index); }, *condition.match));
	if (condition.range)
		tests.push_back(range_test(*condition.range));
	if (condition.geo_bounding_box)
		tests.push_back({"geo_bounding_box", json_of(*condition.geo_bounding_box), "geo_bounding_box", false});
	if (condition.geo_radius)
		tests.push_back({"geo_radius", json_of(*condition.geo_radius), "geo_radius", false});
	if (condition.geo_polygon)
		tests.push_back({"geo_polygon", json_of(*condition.geo_polygon), "geo_polygon", false});
	return tests;
}

/* ---- a filter as JSON, for nested conditions ---- */

std::string condition_json(const model::Condition &condition);

std::string conditions_json(const std::vector<model::Condition> &conditions)
{
	return model::json_array(conditions, condition_json);
}

std::string field_json(const model::FieldCondition &condition)
{
	JsonWriter object = json_object();
	object.raw("key", json_of(condition.key));
	for (const Test &test : tests_of(condition, nullptr))
		if (test.is_match)
			object.raw("match", json_object().raw(test.key, test.value).take_object());
		else
			object.raw(test.key, test.value);
	return object.take_object();
}

std::string key_json(const char *test, const std::string &key)
{
	return json_object().raw(test, json_object().raw("key", json_of(key)).take_object()).take_object();
}

std::string nested_json(const model::NestedCondition &condition)
{
	const std::string inner =
		json_object().raw("key", json_of(condition.key)).raw("filter", filter_json(*condition.filter)).take_object();
	return json_object().raw("nested", inner).take_object();
}

/* The objects of an array are no points: has_id, has_vector and slice hold for none. */
constexpr char kNeverHolds[] = R"({"key":"_","match":{"any":[]}})";

std::string condition_json(const model::Condition &condition)
{
	return std::visit(Overloaded{
						  [](const model::FieldCondition &field) { return field_json(field); },
						  [](const model::IsEmptyCondition &empty) { return key_json("is_empty", empty.key); },
						  [](const model::IsNullCondition &null) { return key_json("is_null", null.key); },
						  [](const model::NestedCondition &nested) { return nested_json(nested); },
						  [](const std::shared_ptr<const model::Filter> &filter) { return filter_json(*filter); },
						  [](const auto &) { return std::string(kNeverHolds); },
					  },
					  condition);
}

/* ---- SQL ---- */

/* An index finds phrases only if it was made for them; in SQL that is the default. */
std::string schema_json(model::PayloadFieldSchema index)
{
	if (index.type == model::PayloadFieldType::kText) {
		index.has_params = true;
		index.text.phrase_matching = index.text.phrase_matching.value_or(false);
		index.text.scoring = false;
	}
	return model::to_stored_json(index);
}

/* Whether an index of the type finds the rows of a test, whatever its value. */
bool looks_up(model::PayloadFieldType type, const std::string &test)
{
	using enum model::PayloadFieldType;
	constexpr std::pair<model::PayloadFieldType, std::string_view> lookups[] = {
		{kKeyword, "match_keyword"}, {kKeyword, "any_keyword"}, {kKeyword, "prefix"},
		{kInteger, "match_integer"}, {kInteger, "any_integer"}, {kInteger, "range"},
		{kFloat, "range"},           {kBool, "match_bool"},     {kDatetime, "datetime_range"},
		{kUuid, "match_uuid"},       {kUuid, "any_uuid"},       {kText, "text"},
		{kText, "text_any"},         {kText, "phrase"},         {kGeo, "geo_bounding_box"},
		{kGeo, "geo_radius"},        {kGeo, "geo_polygon"}};
	return std::ranges::any_of(lookups, [&](const auto &known) { return known.first == type && known.second == test; });
}

/* The indexed fields of a condition that is sent as a parameter. A generic plan must be told which of them narrow it
 * down. */
class ConditionFields {
public:
	ConditionFields(const ShardSchema &schema, const model::Condition &condition) : schema_(schema)
	{
		add_all({&condition, 1}, {"", true});
	}

	/* The one field whose index would serve the condition, and can serve many such alternatives in one lookup, which a
	 * text index cannot. "" if it names no indexed field. */
	std::optional<std::string> sole_index() const
	{
		if (fields_.empty())
			return "";
		const auto &[path, field] = *fields_.begin();
		const bool serves = fields_.size() == 1 && field.narrows && field.index->type != model::PayloadFieldType::kText;
		return serves ? std::optional(path) : std::nullopt;
	}

	/* The field schema of a nested condition. Empty if no index matters. */
	std::string json() const
	{
		JsonWriter object = json_object();
		bool any = false;
		for (const auto &[path, field] : fields_) {
			const bool changes_meaning = field.index->type == model::PayloadFieldType::kText || field.index->nested;
			if (!field.narrows && !changes_meaning)
				continue;
			std::string parameters = schema_json(*field.index);
			if (!field.narrows)
				parameters.insert(parameters.size() - 1, R"(,"demanded":false)");
			object.raw(path, parameters);
			any = true;
		}
		return any ? object.take_object() : "";
	}

private:
	struct Scope {
		std::string above; /* the path of the objects, with its dot */
		bool demanded;     /* each row that passes meets the condition */
	};

	struct Field {
		const model::PayloadFieldSchema *index = nullptr;
		bool narrows = false;
	};

	void add(const model::NestedCondition &nested, const Scope &scope)
	{
		add(nested.filter, {scope.above + nested.key + "[].", scope.demanded});
	}

	void add(const std::shared_ptr<const model::Filter> &filter, const Scope &scope)
	{
		add_all(filter->must, scope);
		add_all(filter->should, {scope.above, false});
		add_all(filter->must_not, {scope.above, false});
		if (filter->min_should)
			add_all(filter->min_should->conditions, {scope.above, false});
	}

	void add_all(std::span<const model::Condition> conditions, const Scope &scope)
	{
		for (const model::Condition &condition : conditions)
			std::visit([&](const auto &kind) { this->add(kind, scope); }, condition);
	}

	void add(const model::FieldCondition &condition, const Scope &scope)
	{
		Field *field = note(scope.above + condition.key);
		if (!field || !scope.demanded)
			return;
		const std::vector<Test> tests = tests_of(condition, field->index);
		field->narrows |= tests.size() == 1 && looks_up(field->index->type, tests[0].name);
	}

	void add(const model::IsEmptyCondition &empty, const Scope &scope) { note(scope.above + empty.key); }
	void add(const model::IsNullCondition &null, const Scope &scope) { note(scope.above + null.key); }
	void add(const auto & /* about the point */, const Scope &) {}

	/* Null for a field without an index. */
	Field *note(const std::string &path)
	{
		const model::PayloadFieldSchema *index = schema_.payload_index(path);
		return index ? &fields_.try_emplace(path, Field{index}).first->second : nullptr;
	}

	const ShardSchema &schema_;
	std::map<std::string, Field> fields_;
};

/* Finds out whether a filter is a PayloadQuery, and collects the indexed fields that it names. */
class QueryFields {
public:
	explicit QueryFields(const ShardSchema &schema) : schema_(schema) {}

	struct Scope {
		std::string above; /* the path of nested objects, with its dot */
		int depth = 0;
		bool is_demanded = true;
	};

	bool add(const model::Filter &filter, const Scope &scope)
	{
		constexpr int kDeepest = 16;
		const Scope inner{scope.above, scope.depth + 1, scope.is_demanded}, optional{scope.above, inner.depth, false};
		const auto add_refused = [&](const model::Condition &condition) {
			const auto *has_id = scope.is_demanded ? std::get_if<model::HasIdCondition>(&condition) : nullptr;
			if (has_id)
				excluded.insert(excluded.end(), has_id->ids.begin(), has_id->ids.end());
			return has_id || add_all({&condition, 1}, optional);
		};
		return scope.depth < kDeepest && add_all(filter.must, inner) && add_all(filter.should, optional) &&
			   std::ranges::all_of(filter.must_not, add_refused) &&
			   (!filter.min_should || add_all(filter.min_should->conditions, optional));
	}

	std::string json() const
	{
		JsonWriter object = json_object();
		for (const auto &[path, index] : schema_.payload_indexes)
			if (named_.contains(&index.schema))
				object.raw(path, schema_json(index.schema));
		return object.take_object();
	}

	std::vector<model::PointId> excluded;

private:
	bool add_all(std::span<const model::Condition> conditions, const Scope &scope)
	{
		constexpr size_t kMostConditions = 10000;
		conditions_ += conditions.size();
		return conditions_ <= kMostConditions &&
			   std::ranges::all_of(conditions, [&](const model::Condition &condition) {
				   return std::visit([&](const auto &kind) { return this->add(kind, scope); }, condition);
			   });
	}

	bool add(const std::shared_ptr<const model::Filter> &filter, const Scope &scope) { return add(*filter, scope); }

	bool add(const model::NestedCondition &nested, const Scope &scope)
	{
		return add(*nested.filter, {scope.above + nested.key + "[].", scope.depth, false});
	}

	bool add(const model::FieldCondition &field, const Scope &scope)
	{
		return note(scope.above + field.key) && tests_of(field, nullptr).size() == 1;
	}

	bool add(const model::IsEmptyCondition &empty, const Scope &scope) { return note(scope.above + empty.key); }
	bool add(const model::IsNullCondition &null, const Scope &scope) { return note(scope.above + null.key); }
	bool add(const auto & /* about the point */, const Scope &) { return false; }

	bool note(const std::string &path)
	{
		named_.insert(schema_.payload_index(path));
		return true;
	}

	const ShardSchema &schema_;
	std::set<const model::PayloadFieldSchema *> named_;
	size_t conditions_ = 0;
};

/* Tells the extension that the field has an index, which changes what tests mean. The
 * parameters are left out where they do not matter: they are read for each statement. */
std::string test_schema(const model::PayloadFieldSchema *index, const std::string &path, const std::string &test)
{
	if (!index)
		return "";
	const bool of_tokens = test == "text" || test == "text_any" || test == "phrase";
	if (of_tokens || index->nested || index->lookup.has_value() || index->range.has_value())
		return json_object().raw(path, schema_json(*index)).take_object();
	return json_object()
		.raw(path, json_of(std::string(vecext::filter::name_of(field_type(index->type)))))
		.take_object();
}

struct PartialIndexes {
	const ShardSchema &schema;
	std::map<std::string, std::string> definitions{};

	void add(const model::Filter &filter)
	{
		for (const auto *conditions : {&filter.must, &filter.should, &filter.must_not})
			add_all(*conditions);
		if (filter.min_should)
			add_all(filter.min_should->conditions);
	}

	void add_all(const std::vector<model::Condition> &conditions)
	{
		for (const model::Condition &condition : conditions)
			std::visit([&](const auto &kind) { this->add(kind); }, condition);
	}

	void add(const std::shared_ptr<const model::Filter> &filter) { add(*filter); }
	void add(const model::IsNullCondition &null) { add_test(null.key, "is_null", kNullIndex); }
	void add(const model::IsEmptyCondition &empty) { add_test(empty.key, "is_empty", kEmptyIndex); }
	void add(const auto & /* with other indexes, or none */) {}

	void add(const model::FieldCondition &field)
	{
		if (field.is_empty)
			add_test(field.key, "is_empty", kEmptyIndex);
		else if (field.is_null)
			add_test(field.key, "is_null", kNullIndex);
	}

	void add(const model::HasVectorCondition &has_vector)
	{
		if (const VectorColumn *vector = schema.find(has_vector.name))
			define(vector->column + kNullIndex, vector->column + " IS NULL");
	}

	/* The predicate is what the planner makes of the Renderer's payload_test(). */
	void add_test(const std::string &path, const std::string &test, const char *ending)
	{
		const auto index = schema.payload_indexes.find(path);
		if (index == schema.payload_indexes.end() || index->second.schema.nested)
			return;
		define(index->second.suffix + ending,
			   "payload" + postgres::own_operator("~@") +
				   postgres::own_call(
					   "payload_test_query(pg_catalog.text, pg_catalog.text, pg_catalog.jsonb, pg_catalog.jsonb)",
					   {postgres::path_literal(path), "'" + test + "'", "'true'",
						postgres::json_literal(test_schema(&index->second.schema, path, test))}));
	}

	void define(const std::string &suffix, const std::string &predicate)
	{
		definitions[suffix] = "USING btree (id) WHERE " + predicate;
	}
};

ShardSchema with_id_as_key(const TableShape &shape, const std::string &path)
{
	const auto table = std::make_shared<AttachedTable>();
	table->id = shape.attached->id;
	table->keys = {table->id};
	ShardSchema schema;
	schema.shape = {.attached = table, .is_target = shape.is_target};
	schema.payload_indexes[path].schema.type =
		is_integer(table->id.type) ? model::PayloadFieldType::kInteger : model::PayloadFieldType::kUuid;
	return schema;
}

class Renderer {
public:
	Renderer(const ShardSchema &schema, postgres::Parameters *parameters) : schema_(schema), parameters_(parameters) {}

	std::string filter(const model::Filter &filter)
	{
		std::vector<std::string> clauses;
		for (const model::Condition &condition : filter.must)
			clauses.push_back(this->condition(condition));
		for (const std::string &refused : alternatives(filter.must_not))
			clauses.push_back("NOT " + never_null(refused));
		if (!filter.should.empty())
			clauses.push_back(join(alternatives(filter.should), " OR "));
		if (filter.min_should)
			clauses.push_back(at_least(*filter.min_should));
		return clauses.empty() ? "true" : join(clauses, " AND ");
	}

private:
	struct Source {
		std::string json, path;
	};

	/* GIN looks at all keys of a lookup for each row, so a bundle has an upper limit. */
	static constexpr size_t kSmallestBundle = 16, kLargestBundle = 256;

	/* The test `filter` came with the same version of the extension as this function. */
	static bool can_bundle(size_t conditions)
	{
		return conditions >= kSmallestBundle &&
			   postgres::has_own("payload_first_by_point_id(regclass, jsonb, bigint, point_id, name)");
	}

	/* Terms to be ORed. Many conditions for the same index, or for none, are bundled into one call. The planner would
	 * take long over their single calls, add up their estimates, and scan the table. */
	std::vector<std::string> alternatives(const std::vector<model::Condition> &conditions)
	{
		if (!can_bundle(conditions.size()))
			return all(conditions);
		std::vector<std::string> terms;
		std::map<std::string, model::Filter> bundles;
		for (const model::Condition &condition : conditions) {
			const std::optional<std::string> path = bundle_for(condition);
			if (!path) {
				terms.push_back(this->condition(condition));
				continue;
			}
			model::Filter &bundle = bundles[*path];
			bundle.should.push_back(condition);
			if (bundle.should.size() == kLargestBundle)
				terms.push_back(bundle_sql(*path, std::exchange(bundle, {})));
		}
		for (auto &[path, bundle] : bundles)
			if (!bundle.should.empty())
				terms.push_back(bundle_sql(path, std::move(bundle)));
		return terms;
	}

	/* The field that names the condition's bundle. In an attached table, a bundle has the tests of one key inside a
	 * jsonb column. */
	std::optional<std::string> bundle_for(const model::Condition &condition) const
	{
		std::optional<std::string> path = ConditionFields(schema_, condition).sole_index();
		if (!path || !QueryFields(schema_).add({{}, {condition}, {}, {}}, {}))
			return std::nullopt;
		const auto &table = schema_.shape.attached;
		if (!table)
			return path;
		const auto *field = std::get_if<model::FieldCondition>(&condition);
		if (!field || field->values_count || field->is_empty.has_value() || field->is_null.has_value() ||
			table->is_id(field->key) || is_whole_column(field->key))
			return std::nullopt;
		return field->key;
	}

	std::string bundle_sql(const std::string &path, model::Filter bundle)
	{
		QueryFields fields(schema_);
		if (bundle.should.size() < kSmallestBundle || !fields.add(bundle, {}))
			return join(all(bundle.should), " OR ");
		if (path.empty())
			return without_index(bundle, fields);
		const Source source = source_of(path, "filter");
		if (source.path != path)
			for (model::Condition &condition : bundle.should)
				std::get<model::FieldCondition>(condition).key = source.path;
		return leaf(source, "filter", parameters_->add_jsonb(filter_json(bundle)),
					test_schema(schema_.payload_index(path), source.path, "filter"));
	}

	/* The planner would expect 1 % of the rows to pass the bare call. Of coalesce() it expects a half. */
	std::string without_index(const model::Filter &filter, const QueryFields &fields)
	{
		return "coalesce(" +
			   postgres::own_call(
				   "payload_match(jsonb, jsonb, jsonb)",
				   {"t.payload", parameters_->add_jsonb(filter_json(filter)), postgres::json_literal(fields.json())}) +
			   ", false)";
	}

	std::vector<std::string> all(const std::vector<model::Condition> &conditions)
	{
		std::vector<std::string> rendered;
		for (const model::Condition &condition : conditions)
			rendered.push_back(this->condition(condition));
		return rendered;
	}

	std::string never_null(const std::string &condition) const
	{
		return schema_.shape.attached ? "((" + condition + ") IS TRUE)" : condition;
	}

	static std::string join(const std::vector<std::string> &parts, const char *separator)
	{
		if (parts.size() == 1)
			return parts[0];
		std::string text = "(";
		for (size_t i = 0; i < parts.size(); i++)
			text += (i ? separator : "") + parts[i];
		return text + ")";
	}

	/* Indexes serve AND and OR, but no sum. */
	std::string at_least(const model::MinShould &min_should)
	{
		if (min_should.min_count == 0 || min_should.min_count > min_should.conditions.size())
			return min_should.min_count == 0 ? "true" : "false";
		if (min_should.min_count == 1)
			return join(alternatives(min_should.conditions), " OR ");
		if (min_should.min_count == min_should.conditions.size())
			return join(all(min_should.conditions), " AND ");
		if (!schema_.shape.attached && can_bundle(min_should.conditions.size())) {
			const model::Filter whole{{}, {}, {}, min_should};
			if (QueryFields fields(schema_); fields.add(whole, {}))
				return without_index(whole, fields);
		}
		std::vector<std::string> counted;
		for (const std::string &condition : all(min_should.conditions))
			counted.push_back("(" + never_null(condition) + ")::int");
		const std::string sum = join(counted, " + ");
		return "(" + sum + " >= " + parameters_->add_integer(signed_count(min_should.min_count)) + ")";
	}

	bool is_whole_column(const std::string &path) const
	{
		const FieldPlace place = schema_.shape.attached ? schema_.shape.attached->place_of(path) : FieldPlace();
		return place.column && place.rest.empty();
	}

	std::string condition(const model::Condition &condition)
	{
		const std::vector<model::Condition> pieces = pieces_of_long_list(condition);
		const std::string indexed = pieces.empty() ? "" : ConditionFields(schema_, pieces[0]).sole_index().value_or("");
		if (indexed.empty() || is_whole_column(indexed))
			return in_one_piece(condition);
		std::vector<std::string> terms;
		terms.reserve(pieces.size());
		for (const model::Condition &piece : pieces)
			terms.push_back(in_one_piece(piece));
		return join(terms, " OR ");
	}

	std::string in_one_piece(const model::Condition &condition)
	{
		return std::visit([this](const auto &kind) { return render_with_id(kind); }, condition);
	}

	/* The id column of an attached table is a key for filters. A member of that name wins, as clients see only it. */
	template <class Kind> std::string render_with_id(const Kind &kind)
	{
		if constexpr (requires { kind.key; }) {
			if (const auto &table = schema_.shape.attached; table && table->is_id(kind.key)) {
				std::string of_id = Renderer(with_id_as_key(schema_.shape, kind.key), parameters_).render(kind);
				if (!table->has_payload_column())
					return of_id;
				return fmt::format("({0} ? {1} AND {2} OR NOT {0} ? {1} AND {3})", schema_.shape.members(),
								   postgres::path_literal(table->id.name), render(kind), of_id);
			}
		}
		return render(kind);
	}

	std::string render(const std::shared_ptr<const model::Filter> &filter) { return this->filter(*filter); }

	std::string render(const model::FieldCondition &field)
	{
		const model::PayloadFieldSchema *index = schema_.payload_index(field.key);
		const std::vector<Test> tests = tests_of(field, index);
		const auto as_json = [&] {
			std::vector<std::string> leaves;
			for (const Test &test : tests) {
				const Source source = source_of(field.key, test.name);
				leaves.push_back(leaf(source, test.name, parameters_->add_jsonb(test.value),
									  test_schema(index, source.path, test.name)));
			}
			return leaves.empty() ? "true" : join(leaves, " OR ");
		};
		if (schema_.shape.attached && tests.size() == 1)
			if (const auto plain = column_condition(schema_.shape, field, as_json, parameters_))
				return "(" + *plain + ")";
		return as_json();
	}

	/* An index on a jsonb column serves only a test of that very column. The column may be NULL or no object, so the
	 * test must be one that fails without a value. */
	Source source_of(const std::string &path, const std::string &test) const
	{
		const TableShape &shape = schema_.shape;
		if (!shape.attached || test == "values_count" || test.ends_with("is_empty") || test.ends_with("is_null"))
			return {shape.payload_for(path), path};
		const auto [column, rest] = shape.attached->place_of(path);
		if (!column && shape.attached->has_payload_column())
			return {shape.value(shape.attached->payload), path};
		const model::PayloadFieldSchema *index = schema_.payload_index(path);
		const bool names_other_paths = test == "nested" || (index && index->nested);
		if (column && column->type == ColumnType::kJsonb && !column->is_array && rest.starts_with('.') &&
			!names_other_paths)
			return {shape.value(*column), rest.substr(1)};
		return {shape.payload_for(path), path};
	}

	static std::string leaf(const Source &source, const std::string &test, const std::string &value,
							const std::string &schema)
	{
		return postgres::own_call("payload_test(jsonb, text, text, jsonb, jsonb)",
								  {source.json, postgres::path_literal(source.path), "'" + test + "'", value,
								   schema.empty() ? "NULL" : postgres::json_literal(schema)});
	}

	std::string path_leaf(const std::string &path, const std::string &test) const
	{
		const std::string schema = test_schema(schema_.payload_index(path), path, test);
		return leaf(source_of(path, test), test, "'true'", schema);
	}

	std::string render(const model::IsEmptyCondition &empty) { return path_leaf(empty.key, "is_empty"); }
	std::string render(const model::IsNullCondition &null) { return path_leaf(null.key, "is_null"); }

	std::string render(const model::HasIdCondition &has_id)
	{
		return "(" + schema_.shape.has_id(has_id.ids, parameters_) + ")";
	}

	std::string render(const model::HasVectorCondition &has_vector)
	{
		const VectorColumn *vector = schema_.find(has_vector.name);
		return vector ? "(" + schema_.shape.vector(vector->column) + " IS NOT NULL)" : "false";
	}

	/* Conditions run in any order, and a negative id has no cast. */
	std::string hashed_id() const
	{
		const TableShape &shape = schema_.shape;
		return shape.attached ? "CASE WHEN " + shape.is_point() + " THEN " + shape.point_id() + " END"
							  : shape.point_id();
	}

	std::string render(const model::SliceCondition &slice)
	{
		const std::string total = parameters_->add_integer(static_cast<int64_t>(slice.total));
		return "(" + postgres::own_call("point_slice(point_id, bigint)", {hashed_id(), total}) + " = " +
			   parameters_->add_integer(static_cast<int64_t>(slice.index)) + ")";
	}

	/* PostgreSQL expects a bare "=" to hold for 0.5 % of the rows, and would plan for a rare filter.
	 * Of coalesce() it expects a half, also under NOT. */
	std::string render(const model::RingCondition &ring)
	{
		std::string shards;
		for (const uint32_t shard : ring.shards)
			shards += (shards.empty() ? "" : ",") + std::to_string(shard);
		return "coalesce(" +
			   postgres::own_call("point_ring(point_id, integer, integer[])",
								  {hashed_id(), std::to_string(ring.version), "'{" + shards + "}'"}) +
			   " = " + parameters_->add_integer(ring.shard) + ", false)";
	}

	std::string render(const model::NestedCondition &nested)
	{
		/* The planner copies a parameter for each lookup in an index, but leaves a subquery to one index. */
		constexpr size_t kLongFilter = 8192;
		const std::string json = filter_json(*nested.filter), value = parameters_->add_jsonb(json);
		return leaf(source_of(nested.key, "nested"), "nested",
					json.size() > kLongFilter ? "(SELECT " + value + ")" : value,
					ConditionFields(schema_, nested).json());
	}

	const ShardSchema &schema_;
	postgres::Parameters *parameters_;
};

} /* namespace */

std::string filter_json(const model::Filter &filter)
{
	JsonWriter object = json_object();
	if (!filter.must.empty())
		object.raw("must", conditions_json(filter.must));
	if (!filter.should.empty())
		object.raw("should", conditions_json(filter.should));
	if (!filter.must_not.empty())
		object.raw("must_not", conditions_json(filter.must_not));
	if (filter.min_should)
		object.raw("min_should", json_object()
									 .raw("conditions", conditions_json(filter.min_should->conditions))
									 .raw("min_count", json_of(filter.min_should->min_count))
									 .take_object());
	return object.take_object();
}

std::optional<PayloadQuery> payload_query(const model::Filter &filter, const ShardSchema &schema)
{
	const std::optional<model::Filter> joined = with_joined_lists(filter);
	const model::Filter &sent = joined ? *joined : filter;
	QueryFields fields(schema);
	if (!fields.add(sent, {}))
		return std::nullopt;
	return PayloadQuery{"[" + filter_json(sent) + "," + fields.json() + "]", std::move(fields.excluded)};
}

SplitFilter split_off_wide_conditions(const model::Filter &filter)
{
	const auto rest = std::make_shared<model::Filter>(filter);
	SplitFilter split{rest};
	rest->must.clear();
	for (const model::Condition &condition : filter.must) {
		const auto *slice = std::get_if<model::SliceCondition>(&condition);
		if (slice)
			split.one_in = std::max<uint64_t>(split.one_in, slice->total);
		const bool is_wide = slice || std::holds_alternative<model::HasVectorCondition>(condition);
		(is_wide ? split.wide : *rest).must.push_back(condition);
	}
	const auto lacking = std::make_shared<model::Filter>();
	rest->must_not.clear();
	for (const model::Condition &condition : filter.must_not)
		(std::holds_alternative<model::HasVectorCondition>(condition) ? lacking : rest)->must_not.push_back(condition);
	if (!lacking->must_not.empty())
		split.wide.must.emplace_back(lacking);
	return split;
}

FilterDifference as_difference(const model::Filter &filter)
{
	const auto whole = std::make_shared<model::Filter>();
	whole->should = filter.should;
	whole->min_should = filter.min_should;
	const auto vectors = std::make_shared<model::Filter>(), lacking = std::make_shared<model::Filter>();
	model::Filter surplus;
	for (const model::Condition &condition : filter.must)
		(std::holds_alternative<model::HasVectorCondition>(condition) ? vectors : whole)->must.push_back(condition);
	for (const model::Condition &condition : filter.must_not)
		(std::holds_alternative<model::HasIdCondition>(condition) ? surplus.should : whole->must_not)
			.push_back(condition);
	lacking->must_not.emplace_back(vectors);
	if (!vectors->must.empty())
		surplus.should.emplace_back(lacking);
	return {whole, surplus.should.empty() ? std::nullopt : std::optional(std::move(surplus))};
}

std::map<std::string, std::string> partial_indexes(const model::Filter &filter, const ShardSchema &schema)
{
	PartialIndexes indexes{schema};
	indexes.add(filter);
	return std::move(indexes.definitions);
}

std::string filter_sql(const model::Filter &filter, const ShardSchema &schema, postgres::Parameters *parameters)
{
	const std::optional<model::Filter> joined = with_joined_lists(filter);
	return Renderer(schema, parameters).filter(joined ? *joined : filter);
}

} /* namespace vecext::shard */
