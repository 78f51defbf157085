/*
 * transaction.cpp: see transaction.h.
 */
#include "foreign/transaction.h"

#include "foreign/pending_writes.h"

extern "C" {
#include "access/xact.h"
}

#include "foreign/aliases.h"
#include "foreign/commit.h"
#include "foreign/row_locks.h"
#include "foreign/view_plans.h"

namespace vecext::foreign {

namespace {

/* A transaction that has changed nothing cannot have relied on its locks. */
void at_transaction_event(XactEvent event, void *)
{
	const bool has_rows = end_of_pending_rows() > 0;
	if (event == XACT_EVENT_PRE_PREPARE && has_rows)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("cannot PREPARE a transaction that has written to a collection")));
	const bool is_ahead = event == XACT_EVENT_PRE_COMMIT || event == XACT_EVENT_PRE_PREPARE;
	if (is_ahead && (has_rows || TransactionIdIsValid(GetTopTransactionIdIfAny())))
		check_row_locks();
	if (is_ahead && has_rows)
		send_pending_rows();
	end_pending_writes(!is_ahead);
	end_row_locks();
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

} /* namespace vecext::foreign */
