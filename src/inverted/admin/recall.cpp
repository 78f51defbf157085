/*
 * recall.cpp: inverted_recall(index, sample, k, candidates): which share of the true nearest rows a
 * scan of the index finds. For sparse vectors that is always all of them. For dense vectors, `candidates` is the effort.
 */
#include <cmath>

#include "pages/recall.h"

#include "inverted/access_method.h"
#include "inverted/pages/options.h"
#include "inverted/search/scan.h"

namespace vecext::inverted {

namespace {

class InvertedRecallRun final : public pages::RecallRun {
	using RecallRun::RecallRun;
	/* Asking for one more row would flatter. By inner product, the query's own row is seldom among the first. */
	void prepare_scan(IndexScanDesc scan, uint32 query, uint32 k) override
	{
		expect_rows(scan, k, queries()[query].left_out);
	}
};

} /* namespace */

} /* namespace vecext::inverted */

VECEXT_FUNCTION(inverted_recall)
{
	using namespace vecext;
	if (PG_ARGISNULL(0) || PG_ARGISNULL(1) || PG_ARGISNULL(2))
		PG_RETURN_NULL();
	const int sample = PG_GETARG_INT32(1), k = PG_GETARG_INT32(2);
	pages::check_recall_argument("sample", sample);
	pages::check_recall_argument("k", k);
	const auto inspected = pages::open_inspected(PG_GETARG_OID(0), AccessShareLock, inverted::kMethod);
	if (inverted::is_text(inverted::opclass_traits(inspected.index).kind))
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("\"%s\" is an index of texts", RelationGetRelationName(inspected.index)),
						errdetail("Its searches are exact, and its rows cannot serve as queries.")));
	if (!PG_ARGISNULL(3) && inverted::is_dense(inverted::opclass_traits(inspected.index).kind)) {
		pages::check_recall_argument("candidates", PG_GETARG_INT32(3));
		pages::set_for_call("hnsw.exact_search", "off");
		pages::set_for_call("inverted.effort", "1");
		/* The target wins over the index's option, but 0 would turn it off. */
		pages::set_for_call("inverted.target_recall", psprintf("%f", Max(1 - 1.0 / PG_GETARG_INT32(3), 0.01)));
	} else if (!PG_ARGISNULL(3)) {
		pages::set_for_call("inverted.candidates", psprintf("%d", PG_GETARG_INT32(3)));
	}
	inverted::InvertedRecallRun run(inspected);
	run.sample_rows(sample, k);
	/* A row always finds itself, which a new query cannot. */
	for (pages::RecallQuery &query : run.queries())
		query.left_out = {&query.row, 1};
	run.find_nearest();
	const double recall = run.mean_recall();
	run.end();
	pages::close_inspected(inspected);
	if (std::isnan(recall))
		PG_RETURN_NULL();
	PG_RETURN_FLOAT8(recall);
}
