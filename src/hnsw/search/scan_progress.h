/*
 * scan_progress.h: how far the search of one query has come, how wide its beam is, and
 * whether it may go on.
 */
#pragma once

#include <limits>

#include "hnsw/search/prepared_query.h"

namespace vecext::hnsw {

/* Nodes looked at for each row that is returned in strict order, once a search has to go on. */
constexpr uint32 kAheadStrict = 4;

struct ScanProgress {
	ScanWants wants;
	XLogRecPtr begun;            /* see position_for_marks() */
	bool exhausted;              /* no way leads on in the graph */
	bool pending_complete;       /* all pending rows were found */
	uint64 looked;               /* nodes that the beams had room for */
	uint64 returned, returnable; /* rows; the latter before the search goes on */
	uint64 tuples_visited;
	uint32 widening = 1; /* of the beam on pages */
	float growth = 1;    /* of the same beam, by beam_growth() */
	bool screens;        /* that beam passes over far nodes (LayerSearch::screen_margin) */
	/* Rows beyond it wait for the next round in the copy. */
	float horizon = std::numeric_limits<float>::infinity();
	/* Of the row returned last; the caller's to set. */
	double last_distance = -std::numeric_limits<double>::infinity();
};

/* The ef whose recall in pgvector a scan is to reach. What a caller adds for a filter or for
 * probes is generous already. */
uint32 promised_ef(const ScanWants &wants);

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
