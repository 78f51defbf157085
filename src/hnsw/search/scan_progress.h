/*
 * scan_progress.h: how far the search of one query has come, how wide its beam is, and
 * whether it may go on.
 */
#pragma once

#include "hnsw/search/prepared_query.h"
#include "hnsw/search/sources.h"

namespace vecext::hnsw {

/* The very best scores are outliers, and say little about where the nearest rows end. */
constexpr uint32 kLeastRank = 10;

/* Nodes have fewer neighbours than in pgvector, so a step costs less and finds less. The
 * factors here and in stretch_beam() are checked by the suite hnsw_recall. */
constexpr uint32 kNodesPerEf = 2;

struct ScanProgress {
	ScanRequest wants;
	uint32 least_ef;        /* by the settings and the target of recall */
	uint64 looked;          /* nodes that the beams of an iterative scan had room for */
	bool exhausted = false; /* no edge leads that scan on */
	uint64 tuples_visited = 0;
	uint32 beams = 0;                /* that have walked pages from the top */
	bool knows_nearest = false;      /* one of them has found kLeastRank live nodes; only by inner product */
	uint32 widening = 1;             /* of the beam on pages */
	bool ignores_edge_codes = false; /* they have proved blind to this query */
	float growth = 1;                /* of the same beam, by beam_growth() */
};

/* See ScanRequest::k. */
inline bool is_resumable(const ScanRequest &wants)
{
	return wants.k > 0 && wants.iteration == IterativeScan::kOff && !wants.everything;
}

/* The ef whose recall in pgvector a scan is to reach. What a caller adds for a filter or for
 * probes is generous already. */
uint32 promised_ef(const ScanProgress &progress);

/* A beam of one width finds less in a larger graph. For the default format, this factor makes up for that. */
float beam_growth(const MetaPage &meta);

/* The ef of the first batch. Entries take room in the beam, which one of them has anyway. */
uint32 beam_width(const PreparedQuery &query, const ScanProgress &progress, uint32 entries);

/* Sets layer.stretch. A plain index scan does not know the LIMIT, and makes sure of all ef rows. */
void stretch_beam(LayerSearch &layer, const PreparedQuery &query, const ScanProgress &progress);

/* Rows that may be returned before the search goes on. It has not met all rows that are
 * nearer than the farthest of those it met. Strict order must leave them out once these
 * were returned, and soon leaves out most of what comes, so it looks farther ahead. */
uint64 returnable_now(const ScanProgress &progress);

/* Whether the settings allow another batch. */
bool may_continue(const IndexReader &reader, const ScanProgress &progress);

/* The value of `looked` at which the next batch ends.
 * Batches grow with what was looked at: else a scan, which puts all rows that wait in
 * order for each, would take time by the square of what is read. */
uint64 end_of_next(const ScanProgress &progress);

} /* namespace vecext::hnsw */
