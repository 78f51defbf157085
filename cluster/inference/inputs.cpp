/*
 * inputs.cpp: see inputs.h.
 */
#include "inference/inputs.h"

#include "model/error.h"

namespace vecext::inference {

namespace {

/* A short text becomes kilobytes, so the limit on a request's size does not bound its memory. */
void check_input_count(size_t count)
{
	constexpr size_t kMost = 10'000;
	if (count > kMost)
		throw model::bad_request("The request has " + std::to_string(count) + " inputs to embed; the limit is " +
								 std::to_string(kMost));
}

/* Calls visit(VectorInput) for each that one kind of query has. */
template <class Query, class Visit> void visit_examples(Query &query, const Visit &visit)
{
	if constexpr (requires { query.vector; })
		visit(query.vector);
	if constexpr (requires { query.target; })
		visit(query.target);
	if constexpr (requires { query.positive; }) {
		std::ranges::for_each(query.positive, visit);
		std::ranges::for_each(query.negative, visit);
	}
	if constexpr (requires { query.context; })
		for (auto &pair : query.context) {
			visit(pair.positive);
			visit(pair.negative);
		}
	if constexpr (requires { query.feedback; })
		for (auto &item : query.feedback)
			visit(item.example);
}

/* Of a request or a prefetch, which may be const. */
template <class Level, class Visit> void visit_inputs(Level &level, const Visit &visit)
{
	const auto visit_example = [&](auto &example) {
		auto *vector = std::get_if<model::Vector>(&example);
		if (vector && std::holds_alternative<model::InferenceInput>(*vector))
			visit(*vector, level.using_vector);
	};
	if (auto &query = level.query)
		std::visit([&](auto &kind) { visit_examples(kind, visit_example); }, *query);
	for (auto &prefetch : level.prefetch)
		visit_inputs(prefetch, visit);
}

template <class Points> void add_slots(Points &points, std::vector<Slot> *slots)
{
	for (auto &point : points)
		for (auto &named : point.vectors)
			if (std::holds_alternative<model::InferenceInput>(named.second))
				slots->push_back({&named.second, &named.first});
}

} /* namespace */

std::vector<Slot> slots_in(std::vector<model::UpdateOperation> &operations)
{
	std::vector<Slot> slots;
	for (model::UpdateOperation &operation : operations)
		if (auto *upsert = std::get_if<model::UpsertPoints>(&operation))
			add_slots(upsert->points, &slots);
		else if (auto *update = std::get_if<model::UpdateVectors>(&operation))
			add_slots(update->points, &slots);
	check_input_count(slots.size());
	return slots;
}

std::vector<Slot> slots_in(std::span<model::QueryRequest> requests)
{
	std::vector<Slot> slots;
	for (model::QueryRequest &request : requests)
		visit_inputs(request, [&](model::Vector &vector, const std::string &name) {
			slots.push_back({&vector, &name});
		});
	check_input_count(slots.size());
	return slots;
}

bool has_inputs(const model::QueryRequest &request)
{
	bool is_found = false;
	visit_inputs(request, [&](const model::Vector &, const std::string &) { is_found = true; });
	return is_found;
}

} /* namespace vecext::inference */
