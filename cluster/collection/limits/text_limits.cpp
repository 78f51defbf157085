/*
 * text_limits.cpp: see text_limits.h.
 */
#include "collection/limits/text_limits.h"

#include <algorithm>

#include "model/error.h"
#include "shard/sql/text_sql.h"
#include "vecext/filter/field_value.h"
#include "vecext/textquery.h"

namespace vecext::collection {

namespace {

/* Empty if it is invalid. Others report that. */
filter::PayloadPath steps_of_field(std::string_view text, Arena arena)
{
	const auto path = filter::parse_path(text, arena);
	return path.is_ok() ? path.value() : filter::PayloadPath{};
}

bool leads_to_field(const filter::PayloadPath &key, const filter::PayloadPath &field)
{
	return key.size < field.size &&
		   std::equal(key.begin(), key.end(), field.begin(),
					  [](const filter::PathStep &given, const filter::PathStep &indexed) {
						  return filter::PayloadPath{&given, 1} == filter::PayloadPath{&indexed, 1} ||
								 (given.kind == filter::PathStep::kIndex && indexed.kind == filter::PathStep::kEach);
					  });
}

bool has_too_many_tokens(const filter::JsonValue &document, const filter::PayloadPath &path,
						 const filter::TextOptions &tokens)
{
	MallocArena memory;
	bm25::TextVector vector(tokens, memory.arena());
	return filter::any_item(path, document, [&](const filter::JsonValue &item) {
		return item.kind() == filter::JsonKind::kString && !vector.add(item.text()).is_ok();
	});
}

/* The payload goes to the path `key`, which may be empty. */
bool overflows_field(const std::string &payload, const std::string &key, const std::string &field,
					 const model::PayloadFieldSchema &schema)
{
	MallocArena memory;
	const Arena arena = memory.arena();
	const filter::PayloadPath path = steps_of_field(field, arena), head = steps_of_field(key, arena);
	const auto parsed = filter::parse_json(payload, arena);
	filter::TextOptions tokens;
	if (!leads_to_field(head, path) || !parsed.is_ok() ||
		!bm25::read_parameters(shard::token_parameters(schema), arena, &tokens).is_ok())
		return false;
	/* With `nested`, each object of that array is a document. */
	const uint32_t array =
		schema.nested ? steps_of_field(*schema.nested, arena).size + (schema.nested->ends_with("[]") ? 0 : 1) : 0;
	const uint32_t outer = std::clamp(array, head.size, path.size);
	return filter::any_value(path.steps + head.size, path.steps + outer, *parsed.value(),
							 [&](const filter::JsonValue &document) {
								 return has_too_many_tokens(document, {path.steps + outer, path.size - outer}, tokens);
							 });
}

/* `point` is null if a filter selects the points. */
void check_scored_payload(const shard::ShardSchema &schema, const std::string &payload, const std::string &key,
						  const model::PointId *point)
{
	if (payload.size() <= postings::kMaxTextTerms)
		return;
	for (const auto &[field, index] : schema.payload_indexes)
		if (index.schema.text.scoring && overflows_field(payload, key, field, index.schema))
			throw model::wrong_input(
				"Field `" + field + "` of " +
				(point != nullptr ? "point " + model::to_string(*point) : "the selected points") + " has more than " +
				std::to_string(postings::kMaxTextTerms) +
				" distinct tokens, which is the limit with `scoring`. Split the text into passages");
}

} /* namespace */

void check_scored_texts(const shard::ShardSchema &schema, const model::UpdateOperation &operation)
{
	const auto first_of = [](const model::PointSelection &selection) {
		return selection.ids.empty() ? nullptr : selection.ids.data();
	};
	if (const auto *upsert = std::get_if<model::UpsertPoints>(&operation)) {
		for (const model::Point &point : upsert->points)
			if (const auto &payload = point.payload)
				check_scored_payload(schema, *payload, "", &point.id);
	} else if (const auto *set = std::get_if<model::SetPayload>(&operation)) {
		check_scored_payload(schema, set->payload, set->key.value_or(""), first_of(set->selection));
	} else if (const auto *overwrite = std::get_if<model::OverwritePayload>(&operation)) {
		check_scored_payload(schema, overwrite->payload, "", first_of(overwrite->selection));
	}
}

} /* namespace vecext::collection */
