/*
 * recall_job.h: the background job that measures an index when hnsw/recall/schedule.h asks for it. It is one
 * transaction, and gives up as soon as somebody waits for it.
 */
#pragma once

namespace vecext::hnsw {

/* In _PG_init. */
void define_recall_job();

} /* namespace vecext::hnsw */
