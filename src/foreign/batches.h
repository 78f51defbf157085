/*
 * batches.h: sends the rows of a COMMIT to their servers, in as few requests as fit.
 *
 * A failure raises 40003 once some points may have been written, and otherwise the error of its request.
 */
#pragma once

#include "foreign/commit_rows.h"

namespace vecext::foreign {

/* Below the least service.max_request_size_mb. */
inline constexpr size_t kBatchBytes = 1'000'000;
inline constexpr int kBatchRows = 4096;

/* Before each COMMIT. */
void begin_batches();

/* Whether a request of this COMMIT may have written points. */
bool has_sent_points();

int count_batches(const CommitRows &rows);

/* Before rows are merged. A merged row goes with the server and key of its last writer, which must not lend its access
 * to the others. */
void check_other_keys();

/* A dry run of rows that the session will write itself. It also asks the node for room for all of them. If `judge` is
 * not null, it replaces the servers of the rows. */
void get_rows_accepted(const CommitRows &rows, const Endpoint *judge = nullptr);

/* The first of two passes. A transaction at a server takes its rows, and other batches get a dry run. So a bad row or a
 * conflict in the last one does not leave the others written. `batches` is their count. */
void stage_rows(const CommitRows &rows, int batches);

/* Writes the other batches, and commits the transactions of reservations.h. */
void write_staged_rows(const CommitRows &rows, int batches);

} /* namespace vecext::foreign */
