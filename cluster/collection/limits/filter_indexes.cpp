/*
 * filter_indexes.cpp: see filter_indexes.h.
 */
#include "collection/limits/filter_indexes.h"

#include <algorithm>

namespace vecext::collection {

using model::PayloadFieldType;

namespace {

/* ---- what conditions want ---- */

bool is_uuid(const std::string &text)
{
	return model::parse_uuid(text).has_value();
}

IndexUses wanted_by(const model::MatchValue &match)
{
	if (const auto *text = std::get_if<std::string>(&match.value))
		return kKeywordMatch | (is_uuid(*text) ? kUuidMatch : 0);
	return std::holds_alternative<bool>(match.value) ? kBoolMatch : kIntegerMatch;
}

IndexUses wanted_by(const model::MatchText &match)
{
	if (match.kind == model::MatchText::kPrefix)
		return kKeywordPrefix;
	if (match.kind == model::MatchText::kSubstring)
		return kKeywordMatch;
	return match.kind == model::MatchText::kPhrase ? kTextPhrase : kTextTokens;
}

/* MatchAny and MatchExcept. */
template <class List> IndexUses wanted_by(const List &match)
{
	if (!match.integers.empty())
		return kIntegerMatch;
	if (match.strings.empty())
		return 0; /* an empty list has no type and nothing to look up */
	const bool uuids = std::all_of(match.strings.begin(), match.strings.end(), is_uuid);
	return kKeywordMatch | (uuids ? kUuidMatch : 0);
}

IndexUses wanted_by(const model::FieldCondition &condition)
{
	IndexUses uses = 0;
	if (condition.match)
		uses |= std::visit([](const auto &match) { return wanted_by(match); }, *condition.match);
	if (condition.range)
		uses |= std::holds_alternative<model::DatetimeRange>(*condition.range) ? kDatetimeRange
																			   : kFloatRange | kIntegerRange;
	if (condition.geo_bounding_box || condition.geo_radius || condition.geo_polygon)
		uses |= kGeoPlace;
	if (condition.values_count || condition.is_empty || condition.is_null)
		uses |= kAnyUse;
	return uses;
}

/* ---- what indexes have ---- */

IndexUses uses_of(const model::PayloadFieldSchema &index)
{
	switch (index.type) {
	case PayloadFieldType::kKeyword:
		return kKeywordMatch | (index.prefix.value_or(false) ? kKeywordPrefix : 0);
	case PayloadFieldType::kInteger:
		return (index.lookup.value_or(true) ? kIntegerMatch : 0) | (index.range.value_or(true) ? kIntegerRange : 0);
	case PayloadFieldType::kFloat:
		return kFloatRange;
	case PayloadFieldType::kGeo:
		return kGeoPlace;
	case PayloadFieldType::kText:
		return kTextTokens | (index.text.phrase_matching.value_or(false) ? kTextPhrase : 0);
	case PayloadFieldType::kBool:
		return kBoolMatch;
	case PayloadFieldType::kDatetime:
		return kDatetimeRange;
	case PayloadFieldType::kUuid:
		return kUuidMatch;
	}
	return 0;
}

/* In the order of the types' names. */
std::vector<PayloadFieldType> types_with(IndexUses uses)
{
	constexpr std::pair<int, PayloadFieldType> types[] = {
		{kBoolMatch, PayloadFieldType::kBool},
		{kDatetimeRange, PayloadFieldType::kDatetime},
		{kFloatRange, PayloadFieldType::kFloat},
		{kGeoPlace, PayloadFieldType::kGeo},
		{kIntegerMatch | kIntegerRange, PayloadFieldType::kInteger},
		{kKeywordMatch | kKeywordPrefix, PayloadFieldType::kKeyword},
		{kTextTokens | kTextPhrase, PayloadFieldType::kText},
		{kUuidMatch, PayloadFieldType::kUuid},
	};
	std::vector<PayloadFieldType> found;
	for (const auto &[mask, type] : types)
		if (uses & mask)
			found.push_back(type);
	return found;
}

/* ---- walks ---- */

struct Walk {
	const FieldVisitor &visit;
	std::string above; /* the nested object's path, with its dot */

	void operator()(const model::FieldCondition &condition) const
	{
		visit(above + condition.key, wanted_by(condition));
	}
	void operator()(const model::IsEmptyCondition &condition) const { visit(above + condition.key, kAnyUse); }
	void operator()(const model::IsNullCondition &condition) const { visit(above + condition.key, kAnyUse); }
	void operator()(const model::HasIdCondition &) const {}
	void operator()(const model::HasVectorCondition &) const {}
	void operator()(const model::SliceCondition &) const {}
	void operator()(const model::RingCondition &) const {}
	void operator()(const std::shared_ptr<const model::Filter> &filter) const { walk(*filter); }
	void operator()(const model::NestedCondition &nested) const
	{
		Walk{visit, above + nested.key + "[]."}.walk(*nested.filter);
	}

	void walk(const model::Filter &filter) const
	{
		for (const auto *conditions : {&filter.must, &filter.should, &filter.must_not})
			for (const model::Condition &condition : *conditions)
				std::visit(*this, condition);
		if (filter.min_should)
			for (const model::Condition &condition : filter.min_should->conditions)
				std::visit(*this, condition);
	}
};

/* Notes what no index serves. */
class Collector {
public:
	Collector(const shard::ShardSchema &schema, UnindexedTypes *fields) : schema_(schema), fields_(fields) {}

	void operator()(const std::string &path, IndexUses uses) const
	{
		const model::PayloadFieldSchema *index = schema_.payload_index(path);
		if (uses == 0 || (index && (uses_of(*index) & uses)))
			return;
		std::vector<PayloadFieldType> &types = (*fields_)[path];
		for (const PayloadFieldType type : types_with(uses))
			if (std::find(types.begin(), types.end(), type) == types.end())
				types.push_back(type);
	}

private:
	const shard::ShardSchema &schema_;
	UnindexedTypes *fields_;
};

void walk_expression(const model::Expression &expression, const FieldVisitor &visit)
{
	if (const auto *variable = std::get_if<model::VariableExpression>(&expression.value)) {
		if (!variable->name.starts_with('$'))
			visit(variable->name, kIntegerMatch | kIntegerRange | kFloatRange);
	} else if (const auto *distance = std::get_if<model::GeoDistanceExpression>(&expression.value)) {
		visit(distance->to, kGeoPlace);
	} else if (const auto *datetime = std::get_if<model::DatetimeKeyExpression>(&expression.value)) {
		visit(datetime->key, kDatetimeRange);
	} else if (const auto *condition = std::get_if<model::ConditionExpression>(&expression.value)) {
		std::visit(Walk{visit, ""}, *condition->condition);
	}
	for (const model::Expression &operand : model::operands_of(expression))
		walk_expression(operand, visit);
}

} /* namespace */

void visit_fields(const model::Filter &filter, const FieldVisitor &visit)
{
	Walk{visit, ""}.walk(filter);
}

void collect_unindexed(const model::Filter &filter, const shard::ShardSchema &schema, UnindexedTypes *fields)
{
	visit_fields(filter, Collector(schema, fields));
}

void collect_unindexed(const model::Expression &formula, const shard::ShardSchema &schema, UnindexedTypes *fields)
{
	walk_expression(formula, Collector(schema, fields));
}

} /* namespace vecext::collection */
