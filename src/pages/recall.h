/*
 * recall.h: measures which share of the true nearest rows a scan of an index finds.
 */
#pragma once

#include "pages/inspect.h"

namespace vecext::pages {

struct RecallHooks {
	/* Whether the index has a row with this detoasted value. Null: it has all. */
	bool (*is_indexed)(const void *context, Datum value);
	const void *context;
	/* Tells a new scan how many rows will be read. */
	void (*expect_rows)(IndexScanDesc scan, uint32 rows);
};

/* Raises 22023 unless both are from 1 to 10,000. */
void check_recall_arguments(int sample, int k);

/* `sample` rows of the table serve as queries. NaN if the table has none. */
double measure_recall(const InspectedIndex &inspected, int sample, int k, const RecallHooks &hooks);

/* Changes a setting until close_inspected(). */
void set_for_call(const char *name, const char *value);

} /* namespace vecext::pages */
