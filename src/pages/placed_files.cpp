/*
 * placed_files.cpp: see placed_files.h.
 */
#include <algorithm>

#include "pages/placed_files.h"

extern "C" {
#include "storage/dsm.h"
#include "storage/ipc.h"
#include "storage/latch.h"
#include "storage/shmem.h"
#include "storage/spin.h"
#include "utils/timestamp.h"
}

#include "pages/placement_keeper.h"

namespace vecext::pages {

namespace {

struct KeeperDesk {
	slock_t mutex;
	Latch *keeper;          /* null while there is none */
	TimestampTz last_start; /* of one that has yet to come */
	dsm_handle list;        /* DSM_HANDLE_INVALID before the first keeper */
	VisitRequests requests;

	bool has_requests() const { return requests.everywhere || requests.count > 0; }
};

KeeperDesk *desk;
PlacedFiles *attached_list;

template <class F> auto at_desk(F f)
{
	attach_visit_requests();
	SpinLockAcquire(&desk->mutex);
	const auto result = f();
	SpinLockRelease(&desk->mutex);
	return result;
}

/* A keeper that is terminated leaves a request, so that another one comes. */
void leave_desk(int exit_code, Datum)
{
	at_desk([&] {
		if (desk->keeper != MyLatch)
			return false;
		desk->keeper = nullptr;
		return desk->requests.everywhere |= exit_code != 0;
	});
}

void create_list()
{
	dsm_segment *segment = dsm_create(sizeof(PlacedFiles), 0);
	dsm_pin_segment(segment);
	dsm_pin_mapping(segment);
	attached_list = static_cast<PlacedFiles *>(dsm_segment_address(segment));
	attached_list->pinned_room = 0;
	attached_list->count = 0;
	LWLockInitialize(&attached_list->lock, LWLockNewTrancheId());
	const dsm_handle handle = dsm_segment_handle(segment);
	at_desk([&] { return desk->list = handle; });
}

} /* namespace */

void attach_visit_requests()
{
	if (desk != nullptr)
		return;
	LWLockAcquire(AddinShmemInitLock, LW_EXCLUSIVE);
	bool found = false;
	desk = static_cast<KeeperDesk *>(ShmemInitStruct("vecext placement", sizeof(KeeperDesk), &found));
	if (!found) {
		*desk = {};
		SpinLockInit(&desk->mutex);
	}
	LWLockRelease(AddinShmemInitLock);
}

void request_visit(Oid database)
{
	at_desk([&] {
		VisitRequests &requests = desk->requests;
		if (std::count(requests.databases, requests.databases + requests.count, database) > 0)
			return false;
		if (requests.count == kMostVisitRequests)
			return requests.everywhere = true;
		requests.databases[requests.count++] = database;
		return true;
	});
	start_keeper_if_requested();
}

void request_visits_everywhere()
{
	at_desk([] { return desk->requests.everywhere = true; });
	start_keeper_if_requested();
}

/* Many sessions may ask at once. They must not fill the worker slots with keepers. */
void start_keeper_if_requested()
{
	const TimestampTz now = GetCurrentTimestamp();
	Latch *keeper = nullptr;
	const bool starts = at_desk([&] {
		keeper = desk->has_requests() ? desk->keeper : nullptr;
		if (!desk->has_requests() || keeper != nullptr || std::abs(now - desk->last_start) < USECS_PER_SEC)
			return false;
		desk->last_start = now;
		return true;
	});
	if (keeper != nullptr)
		SetLatch(keeper);
	if (starts)
		start_placement_keeper();
}

bool become_keeper()
{
	before_shmem_exit(leave_desk, 0);
	const bool is_first = at_desk([] {
		desk->last_start = 0;
		desk->keeper = desk->keeper == nullptr ? MyLatch : desk->keeper;
		return desk->keeper == MyLatch;
	});
	if (is_first && placed_files() == nullptr)
		create_list();
	return is_first;
}

bool resign_as_keeper()
{
	return at_desk([] {
		if (!desk->has_requests())
			desk->keeper = nullptr;
		return desk->keeper == nullptr;
	});
}

VisitRequests take_visit_requests()
{
	return at_desk([] {
		const VisitRequests taken = desk->requests;
		desk->requests = {};
		return taken;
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
	const dsm_handle handle = at_desk([] { return desk->list; });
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
