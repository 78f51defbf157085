/*
 * released_workers.cpp: the entry points of the workers of 0.4.0 and before.
 *
 * A session that was open during an upgrade keeps the old library, but the processes that it starts load this one.
 * Each of them passes its job on to the scheduler, and ends.
 */
#include "pg/compat.h"

extern "C" {
#include "postmaster/bgworker.h"

PGDLLEXPORT void vecext_merge_worker_main(Datum argument);
PGDLLEXPORT void vecext_recall_worker_main(Datum argument);
PGDLLEXPORT void vecext_copy_follower_main(Datum argument);
PGDLLEXPORT void vecext_copy_keeper_main(Datum argument);
PGDLLEXPORT void vecext_placement_keeper_main(Datum argument);
}

#include "pages/placed_files.h"
#include "workers/launcher.h"

namespace {

using vecext::workers::JobKind;

/* Both kinds of worker found a database and an index at the start of bgw_extra. */
void pass_on_order(JobKind kind)
{
	Oid order[2];
	memcpy(order, MyBgworkerEntry->bgw_extra, sizeof order);
	vecext::workers::request({kind, order[0], order[1]});
}

} /* namespace */

void vecext_merge_worker_main(Datum /*argument*/)
{
	pass_on_order(JobKind::kMerge);
}

void vecext_recall_worker_main(Datum /*argument*/)
{
	pass_on_order(JobKind::kMeasure);
}

void vecext_copy_follower_main(Datum argument)
{
	vecext::workers::request({JobKind::kCopy, DatumGetObjectId(argument)});
}

void vecext_copy_keeper_main(Datum /*argument*/)
{
	vecext::workers::call_launcher();
}

/* An old session cannot see the new list, so it goes on asking. */
void vecext_placement_keeper_main(Datum /*argument*/)
{
	if (vecext::pages::placed_files() == nullptr)
		vecext::workers::request_everywhere(JobKind::kLoad);
}
