/*
 * count_scan.h: the plan node Match Count. It returns a row without columns for each match of @@ or &&.
 *
 * Like an index-only scan, it reads the table only where the visibility map or the index leaves a doubt.
 * PostgreSQL plans no such scan here, because an inverted index cannot return the column of the condition.
 *
 * custom_exprs has the condition and its operand. custom_private has the OID of the index.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "nodes/extensible.h"
}

namespace vecext::search {

extern const CustomScanMethods count_scan_methods;

} /* namespace vecext::search */
