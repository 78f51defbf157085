/*
 * filter.cpp: see filter.h.
 */
#include "shard/wire/filter.h"

#include "model/cluster_state.h"

namespace vecext::wire {

namespace {

constexpr std::array kTextMatches{model::MatchText::kText, model::MatchText::kTextAny, model::MatchText::kPhrase,
								  model::MatchText::kPrefix, model::MatchText::kSubstring};

struct MatchEncoder {
	pb::FieldCondition *message;

	void operator()(const model::MatchValue &match) const { encode_scalar(match.value, message->mutable_value()); }
	void operator()(const model::MatchAny &match) const { values(match, message->mutable_any()); }
	void operator()(const model::MatchExcept &match) const { values(match, message->mutable_except()); }

	void operator()(const model::MatchText &match) const
	{
		message->set_text(match.text);
		message->set_text_match(encode_enum<pb::FieldCondition::TextMatch>(kTextMatches, match.kind));
	}

	template <class Match> static void values(const Match &match, pb::ValueList *list)
	{
		encode_list(match.strings, list->mutable_strings());
		encode_list(match.integers, list->mutable_integers());
	}
};

std::optional<model::Match> decode_match(const pb::FieldCondition &message)
{
	switch (message.match_case()) {
	case pb::FieldCondition::kValue:
		return model::MatchValue{decode_scalar<decltype(model::MatchValue::value)>(message.value())};
	case pb::FieldCondition::kAny:
		return model::MatchAny{decode_list(message.any().strings()), decode_list(message.any().integers())};
	case pb::FieldCondition::kExcept:
		return model::MatchExcept{decode_list(message.except().strings()), decode_list(message.except().integers())};
	case pb::FieldCondition::kText:
		return model::MatchText{decode_enum(kTextMatches, message.text_match(), "text match"), message.text()};
	case pb::FieldCondition::MATCH_NOT_SET:
		break;
	}
	return std::nullopt;
}

template <class T> void encode_bounds(const model::Bounds<T> &bounds, pb::Bounds *message)
{
	if (bounds.gt)
		encode_scalar(*bounds.gt, message->mutable_gt());
	if (bounds.gte)
		encode_scalar(*bounds.gte, message->mutable_gte());
	if (bounds.lt)
		encode_scalar(*bounds.lt, message->mutable_lt());
	if (bounds.lte)
		encode_scalar(*bounds.lte, message->mutable_lte());
}

template <class T> model::Bounds<T> decode_bounds(const pb::Bounds &message)
{
	model::Bounds<T> bounds;
	if (message.has_gt())
		bounds.gt = decode_scalar<T>(message.gt());
	if (message.has_gte())
		bounds.gte = decode_scalar<T>(message.gte());
	if (message.has_lt())
		bounds.lt = decode_scalar<T>(message.lt());
	if (message.has_lte())
		bounds.lte = decode_scalar<T>(message.lte());
	return bounds;
}

void encode_geo_points(const std::vector<model::GeoPoint> &points, pb::GeoPoints *message)
{
	for (const model::GeoPoint &point : points) {
		message->add_lon_lat(point.lon);
		message->add_lon_lat(point.lat);
	}
}

model::GeoPoint decode_geo_point(const pb::GeoPoints &message, int index)
{
	if (2 * index + 1 >= message.lon_lat_size())
		throw malformed("a geo point lacks a coordinate");
	return {message.lon_lat(2 * index), message.lon_lat(2 * index + 1)};
}

std::vector<model::GeoPoint> decode_geo_points(const pb::GeoPoints &message)
{
	std::vector<model::GeoPoint> points;
	for (int i = 0; 2 * i < message.lon_lat_size(); i++)
		points.push_back(decode_geo_point(message, i));
	return points;
}

void encode_regions(const model::FieldCondition &field, pb::FieldCondition *message)
{
	if (const auto &box = field.geo_bounding_box)
		encode_geo_points({box->top_left, box->bottom_right}, message->mutable_box());
	if (const auto &circle = field.geo_radius) {
		encode_geo_points({circle->center}, message->mutable_center());
		message->set_radius(circle->radius);
	}
	if (const auto &polygon = field.geo_polygon) {
		encode_geo_points(polygon->exterior, message->mutable_exterior());
		encode_each(polygon->interiors, message->mutable_interiors(), encode_geo_points);
	}
}

void decode_regions(const pb::FieldCondition &message, model::FieldCondition *field)
{
	if (message.has_box())
		field->geo_bounding_box = {decode_geo_point(message.box(), 0), decode_geo_point(message.box(), 1)};
	if (message.has_center())
		field->geo_radius = {decode_geo_point(message.center(), 0), message.radius()};
	if (message.has_exterior())
		field->geo_polygon = {decode_geo_points(message.exterior()),
							  decode_each(message.interiors(), decode_geo_points)};
}

void encode_field(const model::FieldCondition &field, pb::FieldCondition *message)
{
	message->set_key(field.key);
	if (field.match)
		std::visit(MatchEncoder{message}, *field.match);
	if (field.range) {
		if (const auto *numbers = std::get_if<model::NumberRange>(&*field.range))
			encode_bounds(*numbers, message->mutable_numbers());
		else
			encode_bounds(std::get<model::DatetimeRange>(*field.range), message->mutable_datetimes());
	}
	encode_regions(field, message);
	if (field.values_count)
		encode_bounds(*field.values_count, message->mutable_values_count());
	if (field.is_empty)
		message->set_is_empty(*field.is_empty);
	if (field.is_null)
		message->set_is_null(*field.is_null);
}

model::FieldCondition decode_field(const pb::FieldCondition &message)
{
	model::FieldCondition field;
	field.key = message.key();
	field.match = decode_match(message);
	if (message.has_numbers())
		field.range = decode_bounds<model::NumberBound>(message.numbers());
	if (message.has_datetimes())
		field.range = decode_bounds<std::string>(message.datetimes());
	decode_regions(message, &field);
	if (message.has_values_count())
		field.values_count = decode_bounds<uint64_t>(message.values_count());
	if (message.has_is_empty())
		field.is_empty = message.is_empty();
	if (message.has_is_null())
		field.is_null = message.is_null();
	return field;
}

model::RingCondition decode_ring(const pb::Condition::Ring &message)
{
	if (message.version() != static_cast<uint32_t>(model::RingVersion::kOriginal) &&
		message.version() != static_cast<uint32_t>(model::RingVersion::kQdrant))
		throw malformed("unknown version of the ring");
	if (message.shards().empty())
		throw malformed("a ring without shards");
	return {
		static_cast<uint8_t>(message.version()), {message.shards().begin(), message.shards().end()}, message.shard()};
}

struct ConditionEncoder {
	pb::Condition *message;

	void operator()(const model::FieldCondition &field) const { encode_field(field, message->mutable_field()); }
	void operator()(const model::IsEmptyCondition &empty) const { message->set_is_empty(empty.key); }
	void operator()(const model::IsNullCondition &null) const { message->set_is_null(null.key); }
	void operator()(const model::HasIdCondition &has) const { message->set_ids(encode_ids(has.ids)); }
	void operator()(const model::HasVectorCondition &has) const { message->set_with_vector(has.name); }

	void operator()(const model::NestedCondition &nested) const
	{
		message->set_nested_key(nested.key);
		encode_filter(*nested.filter, message->mutable_nested());
	}

	void operator()(const model::SliceCondition &slice) const
	{
		message->mutable_slice()->set_total(slice.total);
		message->mutable_slice()->set_index(slice.index);
	}

	void operator()(const model::RingCondition &ring) const
	{
		message->mutable_ring()->set_version(ring.version);
		message->mutable_ring()->mutable_shards()->Add(ring.shards.begin(), ring.shards.end());
		message->mutable_ring()->set_shard(ring.shard);
	}

	void operator()(const std::shared_ptr<const model::Filter> &filter) const
	{
		encode_filter(*filter, message->mutable_filter());
	}
};

} /* namespace */

void encode_filter(const model::Filter &filter, pb::Filter *message)
{
	encode_each(filter.must, message->mutable_must(), encode_condition);
	encode_each(filter.should, message->mutable_should(), encode_condition);
	encode_each(filter.must_not, message->mutable_must_not(), encode_condition);
	if (filter.min_should) {
		encode_each(filter.min_should->conditions, message->mutable_min_should(), encode_condition);
		message->set_min_count(filter.min_should->min_count);
	}
}

model::Filter decode_filter(const pb::Filter &message)
{
	model::Filter filter;
	filter.must = decode_each(message.must(), decode_condition);
	filter.should = decode_each(message.should(), decode_condition);
	filter.must_not = decode_each(message.must_not(), decode_condition);
	if (message.has_min_count())
		filter.min_should = {decode_each(message.min_should(), decode_condition), message.min_count()};
	return filter;
}

void encode_condition(const model::Condition &condition, pb::Condition *message)
{
	std::visit(ConditionEncoder{message}, condition);
}

model::Condition decode_condition(const pb::Condition &message)
{
	switch (message.kind_case()) {
	case pb::Condition::kField:
		return decode_field(message.field());
	case pb::Condition::kIsEmpty:
		return model::IsEmptyCondition{message.is_empty()};
	case pb::Condition::kIsNull:
		return model::IsNullCondition{message.is_null()};
	case pb::Condition::kIds:
		return model::HasIdCondition{decode_ids(message.ids())};
	case pb::Condition::kWithVector:
		return model::HasVectorCondition{message.with_vector()};
	case pb::Condition::kNested:
		return model::NestedCondition{message.nested_key(),
									  std::make_shared<const model::Filter>(decode_filter(message.nested()))};
	case pb::Condition::kSlice:
		return model::SliceCondition{message.slice().total(), message.slice().index()};
	case pb::Condition::kRing:
		return decode_ring(message.ring());
	case pb::Condition::kFilter:
		return std::make_shared<const model::Filter>(decode_filter(message.filter()));
	case pb::Condition::KIND_NOT_SET:
		break;
	}
	throw malformed("unknown kind of condition");
}

} /* namespace vecext::wire */
