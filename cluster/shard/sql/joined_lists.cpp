/*
 * joined_lists.cpp: see joined_lists.h.
 */
#include "shard/sql/joined_lists.h"

#include <algorithm>
#include <bit>
#include <map>

#include "vecext/filter/filter.h"

namespace vecext::shard {

namespace {

using ConditionList = std::vector<model::Condition>;

const model::Filter *as_subfilter(const model::Condition &condition)
{
	const auto *inner = std::get_if<std::shared_ptr<const model::Filter>>(&condition);
	return inner ? inner->get() : nullptr;
}

size_t leaves_in(const model::Filter &filter)
{
	size_t count = 0;
	const auto add = [&](const ConditionList &conditions) {
		for (const model::Condition &condition : conditions) {
			const auto *nested = std::get_if<model::NestedCondition>(&condition);
			const model::Filter *inner = nested ? nested->filter.get() : as_subfilter(condition);
			count += inner ? leaves_in(*inner) : 1;
		}
	};
	for (const ConditionList *conditions : {&filter.must, &filter.should, &filter.must_not})
		add(*conditions);
	if (filter.min_should)
		add(filter.min_should->conditions);
	return count;
}

/* The conditions of a filter that only asks for one of them to hold. Null for any other filter. */
const ConditionList *sole_alternatives(const model::Filter &filter)
{
	if (!filter.must_not.empty() || filter.min_should)
		return nullptr;
	if (filter.should.empty())
		return filter.must.size() == 1 ? &filter.must : nullptr;
	return filter.must.empty() ? &filter.should : nullptr;
}

/* A condition that asks whether a field has one of some values. */
struct ValueList {
	/* A field of UUIDs ignores their spelling, but only in a list without other strings. */
	enum class Kind : uint8_t { kIntegers, kUuids, kStrings };

	std::vector<std::string> keys; /* of the field, and then of the nested conditions around it */
	model::MatchAny values;

	size_t size() const { return values.strings.size() + values.integers.size(); }

	Kind kind() const
	{
		if (values.strings.empty())
			return Kind::kIntegers;
		const auto is_uuid = [](const std::string &text) { return model::parse_uuid(text).has_value(); };
		return std::ranges::all_of(values.strings, is_uuid) ? Kind::kUuids : Kind::kStrings;
	}

	void append(const model::MatchAny &more)
	{
		values.strings.insert(values.strings.end(), more.strings.begin(), more.strings.end());
		values.integers.insert(values.integers.end(), more.integers.begin(), more.integers.end());
	}

	model::Condition condition() const
	{
		model::FieldCondition field;
		field.key = keys.front();
		field.match = values;
		model::Condition whole = std::move(field);
		for (size_t i = 1; i < keys.size(); i++) {
			const auto inner = std::make_shared<model::Filter>();
			inner->must.push_back(std::move(whole));
			whole = model::NestedCondition{keys[i], inner};
		}
		return whole;
	}
};

std::optional<ValueList> value_list_of(const model::FieldCondition &field)
{
	model::FieldCondition rest = field;
	rest.match.reset();
	if (!field.match || model::has_test(rest))
		return std::nullopt;
	if (const auto *any = std::get_if<model::MatchAny>(&*field.match))
		return ValueList{{field.key}, *any};
	const auto *one = std::get_if<model::MatchValue>(&*field.match);
	if (!one || std::holds_alternative<bool>(one->value))
		return std::nullopt;
	if (const auto *text = std::get_if<std::string>(&one->value))
		return ValueList{{field.key}, {{*text}, {}}};
	return ValueList{{field.key}, {{}, {std::get<int64_t>(one->value)}}};
}

std::optional<ValueList> value_list_of(const model::Condition &condition)
{
	if (const auto *field = std::get_if<model::FieldCondition>(&condition))
		return value_list_of(*field);
	const auto *nested = std::get_if<model::NestedCondition>(&condition);
	const ConditionList *inner = nested ? sole_alternatives(*nested->filter) : nullptr;
	if (!inner || inner->size() != 1)
		return std::nullopt;
	std::optional<ValueList> list = value_list_of(inner->front());
	if (list)
		list->keys.push_back(nested->key);
	return list;
}

/* Collects conditions of which one must hold, or none may. Their inner filters are already joined. */
class ListJoiner {
public:
	void add(const model::Condition &condition)
	{
		const model::Filter *inner = as_subfilter(condition);
		if (const ConditionList *parts = inner ? sole_alternatives(*inner) : nullptr) {
			for (const model::Condition &part : *parts)
				add(part);
		} else if (!join_ids(condition) && !join_values(condition)) {
			conditions_.push_back(condition);
		}
	}

	ConditionList take()
	{
		for (const auto &[name, started] : lists_)
			if (started.list.size() > 1)
				conditions_[started.place] = started.list.condition();
		return std::move(conditions_);
	}

private:
	struct Started {
		size_t place; /* of its first condition */
		ValueList list;
	};

	/* Both give true if an earlier condition now stands for this one. */
	bool join_ids(const model::Condition &condition)
	{
		const auto *more = std::get_if<model::HasIdCondition>(&condition);
		if (!more)
			return false;
		if (!place_of_ids_) {
			place_of_ids_ = conditions_.size();
			return false;
		}
		auto &ids = std::get<model::HasIdCondition>(conditions_[*place_of_ids_]).ids;
		ids.insert(ids.end(), more->ids.begin(), more->ids.end());
		return true;
	}

	bool join_values(const model::Condition &condition)
	{
		const std::optional<ValueList> more = value_list_of(condition);
		if (!more || more->size() == 0)
			return false;
		const auto [at, is_first] = lists_.try_emplace({more->keys, more->kind()}, Started{conditions_.size(), *more});
		if (is_first || at->second.list.size() + more->size() > vecext::filter::FilterLimits::kListValues)
			return false;
		at->second.list.append(more->values);
		return true;
	}

	ConditionList conditions_;
	std::optional<size_t> place_of_ids_;
	std::map<std::pair<std::vector<std::string>, ValueList::Kind>, Started> lists_;
};

model::Filter join_lists(const model::Filter &filter);

model::Condition join_lists(const model::Condition &condition)
{
	if (const auto *nested = std::get_if<model::NestedCondition>(&condition))
		return model::NestedCondition{nested->key, std::make_shared<const model::Filter>(join_lists(*nested->filter))};
	if (const model::Filter *inner = as_subfilter(condition))
		return std::make_shared<const model::Filter>(join_lists(*inner));
	return condition;
}

/* A single alternative goes under must, where it also gets an index inside a nested condition. */
void demand_one_of(const ConditionList &alternatives, model::Filter *filter)
{
	ListJoiner joiner;
	for (const model::Condition &condition : alternatives)
		joiner.add(join_lists(condition));
	filter->should = joiner.take();
	if (filter->should.size() == 1) {
		filter->must.push_back(std::move(filter->should.front()));
		filter->should.clear();
	}
}

model::Filter join_lists(const model::Filter &filter)
{
	model::Filter joined;
	ListJoiner refused;
	for (const model::Condition &condition : filter.must_not)
		refused.add(join_lists(condition));
	for (const model::Condition &given : filter.must) {
		model::Condition condition = join_lists(given);
		const model::Filter *inner = as_subfilter(condition);
		if (!inner || !inner->should.empty() || inner->min_should) {
			joined.must.push_back(std::move(condition));
			continue;
		}
		joined.must.insert(joined.must.end(), inner->must.begin(), inner->must.end());
		for (const model::Condition &part : inner->must_not)
			refused.add(part);
	}
	joined.must_not = refused.take();
	demand_one_of(filter.should, &joined);
	if (!filter.min_should)
		return joined;
	const auto &[counted, least] = *filter.min_should;
	if (least == 1 && !counted.empty() && joined.should.empty()) {
		demand_one_of(counted, &joined);
		return joined;
	}
	joined.min_should = {{}, least};
	for (const model::Condition &condition : counted)
		joined.min_should->conditions.push_back(join_lists(condition));
	return joined;
}

} /* namespace */

std::optional<model::Filter> with_joined_lists(const model::Filter &filter)
{
	constexpr size_t kMostLeftAlone = 10;
	return leaves_in(filter) > kMostLeftAlone ? std::optional(join_lists(filter)) : std::nullopt;
}

std::vector<model::Condition> pieces_of_long_list(const model::Condition &condition)
{
	constexpr size_t kShortestPiece = 256, kMostPieces = 32;
	std::optional<ValueList> list = value_list_of(condition);
	if (!list || list->size() < 4 * kShortestPiece)
		return {};
	std::ranges::sort(list->values.integers); /* close integers share a key */
	const ValueList::Kind kind = list->kind();
	/* With a power of two, lists of many lengths share a statement. */
	const size_t count = std::min(std::bit_floor(list->size() / kShortestPiece), kMostPieces);
	ConditionList pieces;
	for (size_t i = 0; i < count; i++) {
		const auto part_of = [&](const auto &all) {
			return std::vector(all.data() + all.size() * i / count, all.data() + all.size() * (i + 1) / count);
		};
		const ValueList piece{list->keys, {part_of(list->values.strings), part_of(list->values.integers)}};
		if (piece.kind() != kind)
			return {};
		pieces.push_back(piece.condition());
	}
	return pieces;
}

} /* namespace vecext::shard */
