/*
 * merge_helpers.h: background workers that search ahead of a large merge.
 *
 * Helpers make shortlists (shortlist.h) for the rows on a job board (job_board.h), and write no page.
 * A process has one team at most, and all its merges use it. Helpers exit when the team is dismissed,
 * when an error ends the statement that called them, or when they had no work for some seconds.
 */
#pragma once

#include "hnsw/write/job_board.h"

namespace vecext::hnsw {

/* Starts a team if many rows are pending, this process has none, and the settings and the free worker
 * slots allow one. Does not wait for it. True if this call started one. */
bool call_helpers(Relation index);

/* Lets the team that was just started outlast the transaction. An error must then end the process. */
void keep_helpers();

/* Does nothing without a team. */
void dismiss_helpers();

/* Null without a team. */
JobBoard *board_of_helpers();

/* Makes the shortlist of a job and delivers it. What that reads stays in the current context. */
void do_search_job(JobBoard &board, const SearchJob &job, NeighbourSearch &search);

} /* namespace vecext::hnsw */
