/*
 * placed_files.cpp: see placed_files.h.
 */
#include <algorithm>
#include <atomic>

#include "pages/placed_files.h"

extern "C" {
#include "storage/dsm.h"
#include "storage/ipc.h"
}

#include "pg/spare_shared_memory.h"

namespace vecext::pages {

namespace {

PlacedFiles *attached_list;

/* Null if the spare shared memory is used up. */
std::atomic<dsm_handle> *handle_of_list()
{
	static_assert(DSM_HANDLE_INVALID == 0, "new shared memory is zero");
	static void *handle = pg::spare_shared_memory("vecext placed files", sizeof(std::atomic<dsm_handle>));
	return static_cast<std::atomic<dsm_handle> *>(handle);
}

} /* namespace */

void create_placed_files()
{
	if (placed_files() != nullptr)
		return;
	if (handle_of_list() == nullptr)
		ereport(ERROR, (errcode(ERRCODE_OUT_OF_MEMORY), errmsg("out of shared memory for the list of placed indexes"),
						errhint("Restart the server.")));
	dsm_segment *segment = dsm_create(sizeof(PlacedFiles), 0);
	dsm_pin_segment(segment);
	dsm_pin_mapping(segment);
	attached_list = static_cast<PlacedFiles *>(dsm_segment_address(segment));
	attached_list->pinned_room = pinned_room_by_setting();
	attached_list->count = 0;
	LWLockInitialize(&attached_list->lock, LWLockNewTrancheId());
	*handle_of_list() = dsm_segment_handle(segment);
}

void forget_dropped_databases(std::span<const workers::Database> databases)
{
	change_placed_files([&](PlacedFiles &list) {
		const auto is_gone = [&](const PlacedFile &placed) {
			return !std::ranges::binary_search(databases, placed.file.database, {}, &workers::Database::id);
		};
		list.count = std::remove_if(list.files, list.files + list.count, is_gone) - list.files;
	});
}

PlacedFile *PlacedFiles::find(Oid index)
{
	for (PlacedFile &placed : all())
		if (placed.index == index && placed.file.database == MyDatabaseId)
			return &placed;
	return nullptr;
}

PlacedFiles *placed_files()
{
	if (attached_list != nullptr)
		return attached_list;
	const dsm_handle handle = handle_of_list() != nullptr ? handle_of_list()->load() : DSM_HANDLE_INVALID;
	dsm_segment *segment = handle == DSM_HANDLE_INVALID ? nullptr : dsm_attach(handle);
	if (segment == nullptr)
		return nullptr;
	dsm_pin_mapping(segment);
	return attached_list = static_cast<PlacedFiles *>(dsm_segment_address(segment));
}

bool find_placed_file(Oid index, PlacedFile *copy)
{
	/* A session that ends drops its temporary tables, and should attach nothing for that. */
	PlacedFiles *list = proc_exit_inprogress ? nullptr : placed_files();
	if (list == nullptr)
		return false;
	LWLockAcquire(&list->lock, LW_SHARED);
	const PlacedFile *placed = list->find(index);
	if (placed != nullptr)
		*copy = *placed;
	LWLockRelease(&list->lock);
	return placed != nullptr;
}

bool are_placed_files_full()
{
	const PlacedFiles *list = placed_files();
	return list != nullptr && list->count == kMostPlacedFiles;
}

const char *placement_state(Relation index)
{
	if (placement_of(index) == Placement::kCold)
		return nullptr;
	PlacedFile placed = {};
	if (!find_placed_file(RelationGetRelid(index), &placed) || placed.placement != placement_of(index) ||
		placed.file.number != pg::relation_file_number(index) || placed.state == LoadState::kDue)
		return "waiting";
	if (placed.state != LoadState::kLoaded)
		return placed.state == LoadState::kLoading ? "loading" : "failed";
	return placed.fits() ? "loaded" : "does not fit";
}

} /* namespace vecext::pages */
