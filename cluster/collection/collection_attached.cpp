/*
 * collection_attached.cpp: what a collection does differently if it is an attached table (attached/).
 */
#include <spdlog/spdlog.h>

#include "collection/attached/mapping.h"
#include "collection/attached/refusals.h"
#include "collection/collection.h"
#include "collection/limits/update_checks.h"
#include "model/stored_json.h"
#include "postgres/disk_room.h"
#include "postgres/nul_escape.h"
#include "postgres/wanted_while.h"
#include "shard/attached/table.h"
#include "shard/attached/update.h"

namespace vecext::collection {

namespace {

/* On our own tables these would be our faults. Here they are the application's rules. */
model::ErrorKind kind_on_attached_table(const postgres::SqlError &error)
{
	using enum model::ErrorKind;
	constexpr std::pair<std::string_view, model::ErrorKind> kKindsByClass[] = {
		{"42501", kForbidden},  /* a grant or a policy */
		{"23", kWrongInput},    /* a constraint */
		{"P0", kWrongInput},    /* RAISE in a trigger */
		{"428C9", kWrongInput}, /* a generated id */
		{"55000", kWrongInput}, /* a deferrable key, or a materialized view without data */
		{"0A", kWrongInput},    /* such as ON CONFLICT on a table with rules */
		{"40", kUnavailable},   /* a deadlock */
	};
	for (const auto &known : kKindsByClass)
		if (error.sqlstate().starts_with(known.first))
			return known.second;
	return error.kind();
}

} /* namespace */

/* The lock's holder may be waiting for a frozen PostgreSQL. */
void Collection::remap()
{
	std::unique_lock lock(changing_, std::defer_lock);
	while (!lock.try_lock_for(std::chrono::milliseconds(100)))
		if (postgres::WantedWhile::has_ended())
			throw postgres::Unwanted();
	load_mapping();
}

void Collection::load_mapping()
{
	std::vector<StoredCollection> found = load_attachments(*context_.catalog, context_.settings.defaults, number_);
	if (found.empty()) {
		dropped_ = true;
		return;
	}
	const auto before = state()->stored.attached, after = found.front().attached;
	if (after->description == before->description)
		return;
	if (!after->problem.empty() && after->problem != before->problem)
		spdlog::warn("collection {} cannot be used: {}", name_, after->problem);
	set_state(std::move(found.front()));
}

void Collection::remap_or_throw(const StatePtr &used, const postgres::SqlError &error)
{
	if (error.kind() == model::ErrorKind::kTimeout)
		throw postgres::SqlError(error);
	remap();
	require_alive();
	if (state() == used)
		throw postgres::SqlError(error.sqlstate(), kind_on_attached_table(error), model::bare_text(error));
}

bool Collection::edit_attachment(const CollectionEdit &edit)
{
	load_mapping();
	const StatePtr now = live_state();
	refuse_edit_of_table(now->stored, edit);
	const auto *request = std::get_if<model::UpdateCollection>(&edit);
	if (!request)
		return false;
	const std::string config = model::to_stored_json(changed_config(now->stored.config, *request));
	/* An open transaction may have detached the table, and remap() waits for us. */
	context_.catalog->run(fmt::format("{}UPDATE qdrant_storage.attachments SET config = {} WHERE number = {}",
									  kPeerLockLimit, postgres::json_literal(config), number_));
	load_mapping();
	return true;
}

shard::UpdateOutcome Collection::update_attached(const model::UpdateOperation &operation, model::Deadline until)
{
	const postgres::RoomClaim room(state()->stored.number, growth_of(operation));
	return with_tables([&](const State &now) {
		model::UpdateOperation fitted = operation;
		prepare(now, &fitted);
		return shard::update_attached_table(*context_.pool, now.shards.local().at(0)->attached_commits(), now.schema,
											fitted, until);
	});
}

} /* namespace vecext::collection */
