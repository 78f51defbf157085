/*
 * placement_keeper.cpp: see placement_keeper.h.
 */
#include <algorithm>
#include <tuple>

#include "pages/placement_keeper.h"

extern "C" {
#include "access/xlog.h"
#include "access/xlogrecovery.h"
#include "utils/memutils.h"
}

#include "pages/loader.h"
#include "pages/placed_files.h"
#include "pg/storage/buffer_pool.h"
#include "workers/launcher.h"

namespace vecext::pages {

namespace {

using workers::clock_now;
using workers::Milliseconds;

constexpr Milliseconds kNapWhileEvicting = 20, kNapWhileIdle = 250;
constexpr Milliseconds kBetweenReviews = 30000; /* for growth, busy indexes and what a standby has replayed */

struct Keeper {
	Milliseconds last_review = clock_now();
	XLogRecPtr reviewed_wal = InvalidXLogRecPtr;
	uint64 clock = 0, refreshed_clock = 0;
	bool has_turned_during_visits = false; /* the clock; it may have evicted what the loader had just read */
	bool is_standby = RecoveryInProgress();
};

/* The pages of a dropped database go missing too, and no loader could connect to it. */
void request_visits_to(const List *wanted)
{
	if (wanted == NIL)
		return;
	const std::span<const workers::Database> databases = workers::list_databases();
	forget_dropped_databases(databases);
	for (const workers::Database &database : databases)
		if (database.allows_connections && list_member_oid(wanted, database.id))
			request_visit(database.id);
}

/* ---- pinned pages ---- */

struct PinnedFile {
	pg::RelationFile file;
	BlockNumber blocks, found;
	bool was_loaded;
	BlockNumber end = 0;
	uint64 filter = 0;
};

bool is_before(const PinnedFile &a, const PinnedFile &b)
{
	return std::tie(a.file.number, a.file.database, a.file.tablespace) <
		   std::tie(b.file.number, b.file.database, b.file.tablespace);
}

PinnedFile *find_pinned(std::span<PinnedFile> sorted, const pg::RelationFile &file)
{
	const auto found = std::lower_bound(sorted.begin(), sorted.end(), PinnedFile{file, 0, 0, false}, is_before);
	return found != sorted.end() && pg::is_same_file(found->file, file) ? &*found : nullptr;
}

std::span<PinnedFile> sorted_pinned_files()
{
	static auto *files =
		static_cast<PinnedFile *>(MemoryContextAlloc(TopMemoryContext, sizeof(PinnedFile) * kMostPlacedFiles));
	size_t count = 0;
	change_placed_files([&](PlacedFiles &list) {
		for (const PlacedFile &placed : list.all())
			if (placed.pinned > 0)
				files[count++] = {placed.file,       placed.pinned, 0, placed.state == LoadState::kLoaded,
								  placed.pinned_end, placed.filter};
	});
	std::sort(files, files + count, is_before);
	return {files, count};
}

/* A burst of reads can turn the clock five times during a nap. The loader then brings the pages back. */
void refresh_pinned_pages()
{
	const std::span<PinnedFile> files = sorted_pinned_files();
	for (Buffer buffer = 1; buffer <= NBuffers && !files.empty(); buffer++) {
		const pg::FilePage page = pg::page_in_buffer(buffer);
		PinnedFile *pinned = page.fork == MAIN_FORKNUM ? find_pinned(files, page.file) : nullptr;
		if (pinned != nullptr && page.block < pinned->end && is_placed_page(BufferGetPage(buffer), pinned->filter)) {
			pg::evict_last(buffer, page);
			pinned->found++;
		}
	}
	List *databases = NIL;
	change_placed_files([&](PlacedFiles &list) {
		for (PlacedFile &placed : list.all()) {
			const PinnedFile *pinned = find_pinned(files, placed.file);
			if (pinned != nullptr && pinned->was_loaded && pinned->found < pinned->blocks &&
				placed.state == LoadState::kLoaded) {
				placed.state = LoadState::kDue;
				databases = list_append_unique_oid(databases, placed.file.database);
			}
		}
	});
	request_visits_to(databases);
}

/* True if buffers were evicted since the last call. */
bool follow_clock(Keeper &keeper)
{
	const uint64 before = keeper.clock;
	keeper.clock = pg::clock_position();
	const bool has_turned = keeper.clock - keeper.refreshed_clock >= static_cast<uint64>(NBuffers);
	const bool is_visiting = workers::has_jobs(workers::JobKind::kLoad);
	if (has_turned || (keeper.has_turned_during_visits && !is_visiting)) {
		keeper.has_turned_during_visits = is_visiting;
		keeper.refreshed_clock = keeper.clock;
		refresh_pinned_pages();
	}
	return keeper.clock != before;
}

/* Less room applies at once, also to indexes that the loader cannot lock. Visits hand out more room. */
void follow_pinned_memory()
{
	const BlockNumber room = pinned_room_by_setting();
	if (placed_files()->pinned_room == room)
		return;
	List *databases = NIL;
	BlockNumber left = room, released = 0;
	change_placed_files([&](PlacedFiles &list) {
		list.pinned_room = room;
		for (PlacedFile &placed : list.all()) {
			const BlockNumber kept = Min(placed.pinned, left);
			released += placed.pinned - kept;
			left -= kept;
			if (kept < placed.pinned) /* the visit makes it exact */
				placed.pinned_end = uint64{placed.pinned_end} * kept / placed.pinned;
			placed.pinned = kept;
			if (placed.placement == Placement::kPinned)
				databases = list_append_unique_oid(databases, placed.file.database);
		}
	});
	if (released > 0)
		ereport(LOG,
				(errmsg("pinned indexes exceed vecext.pinned_memory: %u pages are no longer kept in shared buffers",
						released)));
	request_visits_to(databases);
}

/* ---- what no session asks for ---- */

void review_databases(Keeper &keeper)
{
	const XLogRecPtr wal = keeper.is_standby ? GetXLogReplayRecPtr(nullptr) : GetXLogInsertRecPtr();
	const bool has_changed = wal != keeper.reviewed_wal;
	keeper.reviewed_wal = wal;
	keeper.last_review = clock_now();
	if (has_changed && keeper.is_standby)
		return workers::request_everywhere(workers::JobKind::kLoad);
	List *databases = NIL;
	change_placed_files([&](PlacedFiles &list) {
		for (const PlacedFile &placed : list.all())
			if (placed.state == LoadState::kDue || (has_changed && placed.placement == Placement::kPinned))
				databases = list_append_unique_oid(databases, placed.file.database);
	});
	request_visits_to(databases);
}

/* Replay may have pushed out what was loaded at the standby's start. */
void reload_after_promotion(Keeper &keeper)
{
	keeper.is_standby = false;
	change_placed_files([](PlacedFiles &list) {
		for (PlacedFile &placed : list.all())
			if (placed.state != LoadState::kLoading) {
				placed.state = LoadState::kDue;
				placed.cached = 0;
			}
	});
	workers::request_everywhere(workers::JobKind::kLoad);
}

bool is_keeper_needed(const Keeper &keeper)
{
	const auto needs_keeper = [](const PlacedFile &placed) {
		return placed.placement == Placement::kPinned || placed.state == LoadState::kDue;
	};
	bool is_needed = keeper.is_standby;
	if (!is_needed)
		change_placed_files([&](PlacedFiles &list) { is_needed = std::ranges::any_of(list.all(), needs_keeper); });
	return is_needed;
}

Milliseconds keep_placements()
{
	if (placed_files() == nullptr)
		return workers::kNoMoreWork;
	static Keeper keeper;
	follow_pinned_memory();
	if (!is_keeper_needed(keeper))
		return workers::kNoMoreWork;
	workers::connect_launcher();
	if (keeper.is_standby && !RecoveryInProgress())
		reload_after_promotion(keeper);
	if (clock_now() - keeper.last_review >= kBetweenReviews)
		review_databases(keeper);
	return follow_clock(keeper) ? kNapWhileEvicting : kNapWhileIdle;
}

} /* namespace */

void define_placement_keeper()
{
	workers::define_duty(keep_placements);
}

} /* namespace vecext::pages */
