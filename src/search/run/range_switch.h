/*
 * range_switch.h: the plan node Vector Switch, which races two plans for the same sorted rows.
 *
 * The outer plan searches within a bound and sorts. The inner one scans an index in the order that is wanted. It gets a
 * budget of rows that grows with the work of the search, and starts again for each turn unless it can pause. If it finds
 * the first rows within a budget, the search is called off. No row has left the sort by then. Its custom_exprs
 * add up to those rows.
 *
 * If the inner scan has subqueries, it tests its rows by the conditions of the search. So both use one list of keys.
 */
#pragma once

#include "search/run/vector_scan.h"

namespace vecext::search {

extern const CustomScanMethods range_switch_methods;

} /* namespace vecext::search */
