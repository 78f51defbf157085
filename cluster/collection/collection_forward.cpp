/*
 * collection_forward.cpp: sends the parts of an update to the leaders of their shards, and routes
 * a part again if the shards change meanwhile.
 */
#include "collection/collection.h"
#include "collection/query/shard_calls.h"
#include "collection/rows/reads.h"
#include "shard/routing/replica_set.h"

namespace vecext::collection {

namespace {

/* Unset if the shard has refused the part as misrouted. */
using PartOutcome = std::optional<shard::UpdateOutcome>;

struct SentPart {
	shard::UpdatePart part;
	shard::RequestId id = shard::random_request_id();
};

/* Each shard has a thread, so that those of a failed peer find new leaders at the same time. All are
 * awaited, even after an error. Otherwise the client's next update could overtake this one. */
std::vector<PartOutcome> send_parts(const State &route, const shard::ShardSchema &schema,
									const std::vector<SentPart> &parts, model::WriteOrdering ordering,
									model::Deadline until)
{
	ShardCalls<PartOutcome> calls;
	for (const SentPart &sent : parts) {
		const auto set = route.shards.find(sent.part.shard);
		if (!set)
			throw model::internal("Shard " + std::to_string(sent.part.shard) + " of collection `" + route.stored.name +
								  "` has no replica, because its peer was removed. The operation was not applied");
		set->check_update(ordering);
		const auto update = [set, &route, &schema, &sent, until]() -> PartOutcome {
			if (const auto moved = first_rerouted(route, sent.part))
				return shard::UpdateOutcome{0, moved};
			try {
				return set->update(schema, sent.part.operation, sent.id, until);
			} catch (const shard::Rerouted &) {
				return std::nullopt;
			}
		};
		calls.add_work(update, tracing::begin_shard(sent.part.shard));
	}
	return calls.results();
}

/* A shard that gets the request again knows it by its id, and goes on where it had stopped. */
std::vector<SentPart> split_again(const shard::Layout &layout, std::vector<SentPart> refused)
{
	std::vector<SentPart> parts;
	for (SentPart &old : refused) {
		const model::ShardId shard = old.part.shard;
		for (shard::UpdatePart &part : layout.split_again(std::move(old.part))) {
			SentPart &sent = parts.emplace_back(SentPart{std::move(part)});
			if (sent.part.shard == shard)
				sent.id = old.id;
		}
	}
	return parts;
}

} /* namespace */

std::vector<shard::UpdateOutcome> Collection::update_replicas(const shard::ShardSchema &schema,
															  model::UpdateOperation operation,
															  model::WriteOrdering ordering, model::Deadline until)
{
	StatePtr route = state();
	while (route && route->shards.layout().is_paused(operation))
		route = await_newer_state(route, until);
	if (!route)
		return {shard::UpdateOutcome()};
	std::vector<SentPart> parts;
	for (shard::UpdatePart &part : route->shards.layout().split(std::move(operation)))
		parts.push_back({std::move(part)});

	std::vector<shard::UpdateOutcome> outcomes;
	for (;;) {
		const std::vector<PartOutcome> answers = send_parts(*route, schema, parts, ordering, until);
		std::vector<SentPart> refused;
		for (size_t i = 0; i < parts.size(); i++)
			if (const PartOutcome &outcome = answers[i])
				outcomes.push_back(*outcome);
			else
				refused.push_back(std::move(parts[i]));
		if (refused.empty())
			return outcomes;
		StatePtr newer = route;
		const auto is_paused = [&](const SentPart &sent) {
			return newer->shards.layout().is_paused(sent.part.operation);
		};
		do
			newer = await_newer_state(newer, until);
		while (newer && std::ranges::any_of(refused, is_paused));
		if (!newer)
			return {shard::UpdateOutcome()};
		parts = split_again(newer->shards.layout(), std::move(refused));
		route = newer; /* last, since the refused parts point into the old one */
	}
}

} /* namespace vecext::collection */
