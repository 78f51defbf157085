/*
 * layout.cpp: see layout.h.
 */
#include "shard/routing/layout.h"

#include <algorithm>
#include <utility>

#include "model/error.h"
#include "shard/wire/shard_wire.h"

namespace vecext::shard {

using model::ErrorKind;
using model::MigrationKind;
using model::ReplicaState;
using model::ShardId;

namespace {

SharedFilter shared(model::Filter filter)
{
	return std::make_shared<const model::Filter>(std::move(filter));
}

bool has_replica_in(const model::ShardPlacement &shard, ReplicaState state)
{
	return std::ranges::any_of(shard.replicas, [state](const auto &replica) { return replica.second == state; });
}

Selector &selector_of(model::UpdateOperation &operation)
{
	return std::visit([](auto &request) -> Selector & { return request.shard_key; }, operation);
}

/* Null unless the operation selects points by a filter. */
model::Filter *filter_of(model::UpdateOperation &operation)
{
	const auto find = [](auto &request) -> model::Filter * {
		if constexpr (requires { request.selection; })
			return request.selection.filter ? &*request.selection.filter : nullptr;
		else
			return nullptr;
	};
	return std::visit(find, operation);
}

using PartsByShard = std::map<ShardId, model::UpdateOperation>;

/* Each part begins as a copy of the request without its points or ids. */
template <class Request> PartsByShard split_request(const HashRing &ring, Request request)
{
	PartsByShard parts;
	const auto part = [&](ShardId shard) -> Request & {
		return std::get<Request>(parts.try_emplace(shard, request).first->second);
	};
	if constexpr (requires { request.points; }) {
		for (auto &point : std::exchange(request.points, {})) {
			Request &own = part(ring.shard_of(point.id));
			own.points.push_back(std::move(point));
		}
	} else {
		for (const model::PointId &id : std::exchange(request.selection.ids, {}))
			part(ring.shard_of(id)).selection.ids.push_back(id);
		if (request.selection.filter)
			for (const ShardId shard : ring.shards())
				part(shard);
	}
	return parts;
}

PartsByShard split_by(const HashRing &ring, model::UpdateOperation operation)
{
	if (ring.shards().size() > 1)
		return std::visit([&ring](auto &request) { return split_request(ring, std::move(request)); }, operation);
	PartsByShard parts;
	parts.emplace(ring.shards().front(), std::move(operation));
	return parts;
}

} /* namespace */

SharedFilter both(const SharedFilter &a, const SharedFilter &b)
{
	if (!a || !b)
		return a ? a : b;
	model::Filter all;
	all.must = {a, b};
	return shared(std::move(all));
}

Layout::Layout(const model::CollectionMetadata &collection, const model::Placement &shards)
	: version_(collection.ring), has_keys_(collection.config.sharding_method == model::ShardingMethod::kCustom),
	  migration_(collection.sharding.migration)
{
	for (const auto &shard : shards) {
		keys_[shard.first] = shard.second.key;
		members_[shard.second.key].push_back(shard.first);
	}
	for (const auto &entry : members_)
		add_group(entry.first, shards);
}

void Layout::add_group(const std::optional<model::ShardKey> &key, const model::Placement &shards)
{
	const model::Migration *migration = migration_ && migration_->key == key ? &*migration_ : nullptr;
	const bool has_switched = migration && migration->has_switched();
	const ShardId member = members_.at(key).front();
	ShardGroup group{key, {version_, ring_of(member, has_switched ? RingTime::kAfter : RingTime::kBefore)}};
	group.is_paused = migration && migration->pauses_updates();
	/* Splitting leaves points behind. Merging brings them early. */
	const bool is_mixed = migration && migration->kind == (has_switched ? MigrationKind::kUp : MigrationKind::kDown);
	for (const ShardId id : group.ring.shards()) {
		const model::ShardPlacement &shard = shards.at(id);
		const bool is_active = has_replica_in(shard, ReplicaState::kActive);
		group.is_filling = group.is_filling || shard.is_filling;
		group.is_ready = group.is_ready && is_active && !shard.is_filling;
		if (key && !is_active && has_replica_in(shard, ReplicaState::kInitializing))
			group.unborn.insert(id);
		if (is_mixed && id != migration->shard)
			group.mixed.insert(id);
	}
	groups_.emplace(key, std::move(group));
}

std::vector<ShardId> Layout::ring_of(ShardId member, RingTime time) const
{
	const MigrationKind lacks_it = time == RingTime::kBefore ? MigrationKind::kUp : MigrationKind::kDown;
	std::vector<ShardId> ring = members_.at(keys_.at(member));
	if (migration_ && migration_->kind == lacks_it)
		std::erase(ring, migration_->shard);
	return ring;
}

model::Filter Layout::owned_by(ShardId shard, std::vector<ShardId> ring) const
{
	model::Filter filter;
	filter.must.emplace_back(model::RingCondition{static_cast<uint8_t>(version_), std::move(ring), shard});
	return filter;
}

/* ---- keys ---- */

const ShardGroup *Layout::find(const std::optional<model::ShardKey> &key) const
{
	const auto found = groups_.find(key);
	return found == groups_.end() ? nullptr : &found->second;
}

const ShardGroup &Layout::by_key(const model::ShardKey &key, ErrorKind kind_if_unknown) const
{
	const ShardGroup *group = find(key);
	if (!group)
		throw model::Error(kind_if_unknown, "Shard key " + model::quoted(key) + " not found");
	if (group->is_filling)
		throw model::Error(ErrorKind::kUnavailable,
						   "Shard key " + model::quoted(key) + " is Partial. Fill it with replicate_points first");
	return *group;
}

const ShardGroup &Layout::with_fallback(const model::ShardKeySelector &selector) const
{
	const ShardGroup *target = find(selector.keys.front()), *fallback = find(selector.fallback);
	if (target && target->is_ready)
		return *target;
	if (fallback && fallback->is_ready)
		return *fallback;
	const std::string keys = "shard key " + model::quoted(selector.keys.front()) + " nor its fallback " +
							 model::quoted(selector.fallback.value_or(""));
	if (!target && !fallback)
		throw model::not_found("Neither " + keys + " exists");
	throw model::Error(ErrorKind::kUnavailable, "Neither " + keys + " has active replicas");
}

std::vector<const ShardGroup *> Layout::named_by(const model::ShardKeySelector &selector, ErrorKind kind) const
{
	if (has_keys_ && selector.fallback && selector.keys.size() != 1)
		throw model::wrong_input("A fallback needs exactly one shard key, but " + std::to_string(selector.keys.size()) +
								 " are given");
	if (has_keys_ && selector.fallback)
		return {&with_fallback(selector)};
	std::vector<const ShardGroup *> groups;
	for (const model::ShardKey &key : selector.keys)
		if (const ShardGroup *group = &by_key(key, kind); std::ranges::find(groups, group) == groups.end())
			groups.push_back(group);
	return groups;
}

/* ---- reads ---- */

std::vector<ReadPart> Layout::for_read(const Selector &selector) const
{
	std::vector<ReadPart> parts;
	const bool is_paused = migration_ && migration_->pauses_updates();
	const auto add = [&](const ShardGroup &group) {
		for (const ShardId id : group.ring.shards())
			if (!group.unborn.contains(id))
				parts.push_back({id, &group,
								 group.mixed.contains(id) ? shared(owned_by(id, group.ring.shards())) : nullptr,
								 is_paused});
	};
	if (selector && (has_keys_ || !selector->keys.empty())) /* a list of no tenants must not mean all */
		for (const ShardGroup *group : named_by(*selector, ErrorKind::kBadRequest))
			add(*group);
	else
		for (const auto &entry : groups_)
			if (!entry.second.is_filling)
				add(entry.second);
	return parts;
}

Selector Layout::inherited(const Selector &searched) const
{
	if (!searched || !has_keys_)
		return std::nullopt;
	if (searched->fallback && find(searched->fallback))
		return searched;
	std::vector<model::ShardKey> keys = searched->keys;
	std::erase_if(keys, [this](const model::ShardKey &key) { return !find(key); });
	return model::ShardKeySelector{std::move(keys), std::nullopt};
}

ReadPart Layout::for_scope(const model::ShardScope &scope) const
{
	for (const ShardId id : {scope.shard, scope.expected_shard.value_or(scope.shard)})
		if (!keys_.contains(id))
			throw model::not_found("Shard " + std::to_string(id) + " does not exist");
	if (!scope.expected_shard)
		return {scope.shard};
	const ShardId expected = *scope.expected_shard;
	/* The ring with more shards, so that the shard that comes or goes selects the moving points. */
	return {scope.shard, nullptr, shared(owned_by(expected, members_.at(keys_.at(expected))))};
}

/* ---- updates ---- */

std::vector<const ShardGroup *> Layout::for_update(const model::UpdateOperation &operation) const
{
	const Selector &selector =
		std::visit([](const auto &request) -> const Selector & { return request.shard_key; }, operation);
	if (selector && !selector->keys.empty()) {
		const ShardGroup *target = find(selector->keys.front());
		if (selector->fallback && target && target->is_paused && target->is_filling)
			return {target}; /* its fallback is being drained */
		return named_by(*selector, ErrorKind::kWrongInput);
	}
	if (const ShardGroup *all = find(std::nullopt))
		return {all};
	throw model::wrong_input("Shard key not specified");
}

bool Layout::is_paused(const model::UpdateOperation &operation) const
{
	return std::ranges::any_of(for_update(operation), &ShardGroup::is_paused);
}

std::vector<UpdatePart> Layout::split(model::UpdateOperation operation) const
{
	const std::vector<const ShardGroup *> groups = for_update(operation);
	std::vector<UpdatePart> parts;
	if (groups.size() == 1) {
		split_in(*groups.front(), std::move(operation), &parts);
		return parts;
	}
	for (const ShardGroup *group : groups) {
		selector_of(operation) = model::ShardKeySelector{{group->key.value_or("")}, std::nullopt};
		split_in(*group, operation, &parts);
	}
	return parts;
}

/* A shard that changed another's points by a filter would make them differ from their source. */
void Layout::split_in(const ShardGroup &group, model::UpdateOperation operation, std::vector<UpdatePart> *parts) const
{
	for (auto &part : split_by(group.ring, std::move(operation))) {
		if (model::Filter *filter = group.mixed.contains(part.first) ? filter_of(part.second) : nullptr)
			filter->must.emplace_back(shared(owned_by(part.first, group.ring.shards())));
		parts->push_back({part.first, &group, std::move(part.second)});
	}
}

std::vector<UpdatePart> Layout::split_again(UpdatePart refused) const
{
	model::Filter *filter = filter_of(refused.operation);
	const std::vector<ShardId> &old_ring = refused.group->ring.shards();
	const bool has_moved = for_update(refused.operation).front()->ring.shards() != old_ring;
	if (filter && has_moved)
		filter->must.emplace_back(shared(owned_by(refused.shard, old_ring)));
	std::vector<UpdatePart> parts = split(std::move(refused.operation));
	/* A consistent ring moves points only to a new shard, or away from one that it has lost. */
	std::erase_if(parts, [&](const UpdatePart &part) {
		return part.shard != refused.shard && std::ranges::binary_search(old_ring, part.shard) &&
			   std::ranges::binary_search(part.group->ring.shards(), refused.shard);
	});
	return parts;
}

/* ---- migrations ---- */

SharedFilter Layout::relayed_at_source(model::RelayRoute route) const
{
	const SharedFilter owned = shared(owned_by(route.to, ring_of(route.to, RingTime::kAfter)));
	const bool has_filter = migration_ && !migration_->filter.empty();
	return has_filter ? both(shared(decode_stored_filter(migration_->filter)), owned) : owned;
}

SharedFilter Layout::relayed_at_target(model::RelayRoute route) const
{
	return shared(owned_by(route.from, ring_of(route.from, RingTime::kBefore)));
}

SharedFilter Layout::foreign_points(ShardId shard) const
{
	const ShardGroup &group = groups_.at(keys_.at(shard));
	if (group.is_filling)
		return nullptr;
	model::Filter foreign;
	foreign.must_not = owned_by(shard, group.ring.shards()).must;
	return shared(std::move(foreign));
}

} /* namespace vecext::shard */
