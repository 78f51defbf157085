/*
 * placement.cpp: see placement.h.
 */
#include <climits>

#include "pages/placement.h"

extern "C" {
#include "access/reloptions.h"
#include "access/transam.h"
#include "access/xact.h"
#include "utils/guc.h"
#include "utils/timestamp.h"
}

#include "pages/loader.h"
#include "pages/placed_files.h"
#include "pages/placement_keeper.h"
#include "pg/settings.h"

namespace vecext::pages {

namespace {

/* PostgreSQL keeps the array, and it is not const there. */
relopt_enum_elt_def placement_choices[] = {
	{"cold", static_cast<int>(Placement::kCold)},
	{"cached", static_cast<int>(Placement::kCached)},
	{"pinned", static_cast<int>(Placement::kPinned)},
	{nullptr, 0},
};

constexpr int kPinnedMemoryAuto = -1;
int pinned_memory = kPinnedMemoryAuto; /* megabytes */

const IndexMethod *placed_methods[2];
bool visits_at_commit;

void on_transaction_end(XactEvent event, void *)
{
	if (event == XACT_EVENT_COMMIT && visits_at_commit)
		request_visit(MyDatabaseId);
	if (event == XACT_EVENT_COMMIT || event == XACT_EVENT_ABORT || event == XACT_EVENT_PREPARE)
		visits_at_commit = false;
}

/* The loader misses indexes if the library is not preloaded, and changes that a standby replays. */
void note_use(Relation index)
{
	constexpr int kMillisecondsBetweenRequests = 1000, kRemembered = 64;
	struct Known {
		Oid file;
		Placement placement;
	};
	static Known remembered[kRemembered];
	static TimestampTz last_request;
	const Known now = {pg::relation_file_number(index), placement_of(index)};
	Known &known = remembered[now.file % kRemembered];
	if (now.placement == Placement::kCold || (known.file == now.file && known.placement == now.placement))
		return;
	PlacedFile placed = {};
	if (find_placed_file(RelationGetRelid(index), &placed) && placed.file.number == now.file &&
		placed.placement == now.placement) {
		known = now;
	} else if (TimestampDifferenceExceeds(last_request, GetCurrentTimestamp(), kMillisecondsBetweenRequests) &&
			   !are_placed_files_full()) {
		last_request = GetCurrentTimestamp();
		request_visit(MyDatabaseId);
	}
}

} /* namespace */

void define_pinned_memory()
{
	pg::define_setting(DefineCustomIntVariable, "vecext.pinned_memory",
					   "Sets the shared buffers that all pinned indexes may keep.",
					   "-1 means three quarters of shared_buffers, which is also the most. "
					   "0 means that pinned indexes are only cached.",
					   &pinned_memory, kPinnedMemoryAuto, kPinnedMemoryAuto, INT_MAX, PGC_SIGHUP, GUC_UNIT_MB, nullptr,
					   nullptr, nullptr);
}

BlockNumber pinned_room_by_setting()
{
	const int64 most = int64{NBuffers} / 4 * 3, wanted = int64{pinned_memory} * (1024 * 1024 / BLCKSZ);
	return static_cast<BlockNumber>(pinned_memory == kPinnedMemoryAuto ? most : Min(wanted, most));
}

void define_placement(const IndexMethod &first, const IndexMethod &second)
{
	placed_methods[0] = &first;
	placed_methods[1] = &second;
	RegisterXactCallback(on_transaction_end, nullptr);
	define_loader();
	define_placement_keeper();
}

/* An index that becomes cold, moves or goes leaves its room to others. */
void note_changed_relation(Oid id)
{
	PlacedFile placed = {};
	if (find_placed_file(id, &placed))
		visits_at_commit = true;
}

void note_planned_indexes(const RelOptInfo *rel)
{
	ListCell *cell = nullptr;
	foreach (cell, rel->indexlist) {
		const auto *info = lfirst_node(IndexOptInfo, cell);
		if (info->relam < FirstNormalObjectId || info->hypothetical)
			continue;
		Relation index = index_open(info->indexoid, NoLock);
		note_use(index);
		index_close(index, NoLock);
	}
}

void add_placement_option(bits32 kinds)
{
	add_enum_reloption(kinds, kPlacementOption, "Whether the index is loaded into memory, and kept there",
					   placement_choices, static_cast<int>(Placement::kCold),
					   "Valid values are \"cold\", \"cached\", and \"pinned\".", ShareUpdateExclusiveLock);
}

bool has_placement(const IndexAmRoutine *routine)
{
	return routine->ambuild == placed_methods[0]->build || routine->ambuild == placed_methods[1]->build;
}

PlacedBlocks placed_blocks_of(Relation index)
{
	for (const IndexMethod *method : placed_methods)
		if (is_index_of(index, *method) && method->placed_blocks != nullptr)
			return method->placed_blocks(index);
	return {nullptr, RelationGetNumberOfBlocks(index), 0};
}

bool is_placed_page(Page page, uint64 filter)
{
	for (const IndexMethod *method : placed_methods)
		if (filter != 0 && method->is_placed != nullptr)
			return method->is_placed(page, filter);
	return true;
}

Placement placement_of(Relation relation)
{
	if (relation->rd_rel->relkind != RELKIND_INDEX || relation->rd_options == nullptr ||
		RelationUsesLocalBuffers(relation) || !has_placement(relation->rd_indam))
		return Placement::kCold;
	return reinterpret_cast<const PlacedOptions *>(relation->rd_options)->placement;
}

const char *placement_name(Placement placement)
{
	return placement_choices[static_cast<int>(placement)].string_val;
}

Placement placement_named(const char *name)
{
	for (const Placement placement : {Placement::kCached, Placement::kPinned})
		if (pg_strcasecmp(name, placement_name(placement)) == 0)
			return placement;
	return Placement::kCold;
}

void place_at_commit(Placement placement)
{
	if (placement != Placement::kCold)
		visits_at_commit = true;
}

} /* namespace vecext::pages */
