/*
 * transaction.cpp: see transaction.h.
 */
#include "foreign/transaction.h"

#include "foreign/pending_writes.h"

extern "C" {
#include "access/xact.h"
#include "executor/execdesc.h"
}

#include "foreign/aliases.h"
#include "foreign/commit.h"
#include "foreign/deployments.h"
#include "foreign/first_reads.h"
#include "foreign/row_locks.h"
#include "foreign/serial_reads.h"
#include "foreign/shard_keys.h"
#include "foreign/shard_snapshots.h"
#include "foreign/snapshot_reads.h"
#include "foreign/view_plans.h"

namespace vecext::foreign {

namespace {

/* A transaction that has changed nothing cannot have relied on its locks. But its scans must agree with each other. */
void check_reads_without_rows()
{
	const bool has_written = TransactionIdIsValid(GetTopTransactionIdIfAny());
	if (has_written) {
		refuse_serial_snapshot_reads();
		check_row_locks();
	}
	declare_serial_reads();
	if (has_written || serial_scans() > 1) {
		await_turns_of_reads();
		repeat_serial_reads();
	}
}

void at_transaction_event(XactEvent event, void *)
{
	const bool has_rows = end_of_pending_rows() > 0;
	if (event == XACT_EVENT_PRE_PREPARE && has_rows)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("cannot PREPARE a transaction that has written to a collection")));
	const bool is_ahead = event == XACT_EVENT_PRE_COMMIT || event == XACT_EVENT_PRE_PREPARE;
	if (is_ahead && has_rows)
		send_pending_rows();
	else if (is_ahead)
		check_reads_without_rows();
	end_pending_writes(!is_ahead);
	end_row_locks();
	end_first_reads();
	end_snapshot_reads();
	end_shard_snapshots();
	end_serial_reads(!is_ahead);
	forget_shard_keys();
	forget_deployments();
	forget_aliases(event == XACT_EVENT_ABORT);
	renew_all_plans(PlanSource::kWrapperForWrites);
}

void at_subtransaction_event(SubXactEvent event, SubTransactionId own, SubTransactionId, void *)
{
	if (event != SUBXACT_EVENT_ABORT_SUB)
		return;
	discard_pending_rows(own);
	discard_row_locks(own);
	renew_all_plans(PlanSource::kWrapperForWrites);
}

} /* namespace */

void follow_transaction()
{
	static bool is_registered;
	if (is_registered)
		return;
	RegisterXactCallback(at_transaction_event, nullptr);
	RegisterSubXactCallback(at_subtransaction_event, nullptr);
	is_registered = true;
}

/* A cached plan is shared with later transactions, so a copy of its head is changed. */
void keep_pending_rows_visible(QueryDesc *query)
{
	if (end_of_pending_rows() == 0 || !query->plannedstmt->parallelModeNeeded)
		return;
	PlannedStmt *alone = makeNode(PlannedStmt);
	*alone = *query->plannedstmt;
	alone->parallelModeNeeded = false;
	query->plannedstmt = alone;
}

} /* namespace vecext::foreign */
