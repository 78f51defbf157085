/*
 * range_switch.h: the plan node Vector Switch, which runs one of two plans for the same sorted rows.
 *
 * The outer plan searches within a bound and sorts. The inner one reads the table in the order that is wanted. The
 * more rows lie within the bound, the dearer is the first and the cheaper is the second. The inner plan takes over if
 * a sample, or the search itself, finds more rows than make both equal. No row has left the sort by then.
 *
 * The only number in custom_private is the expected cost of the inner plan, in rows that a search could find instead.
 */
#pragma once

#include "search/run/vector_scan.h"

namespace vecext::search {

extern const CustomScanMethods range_switch_methods;

} /* namespace vecext::search */
