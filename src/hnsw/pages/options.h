/*
 * options.h: reloptions of an index and settings of a session.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "access/reloptions.h"
#include "utils/rel.h"
}

#include "pages/placement.h"
#include "vecext/hnsw/format_choice.h"

namespace vecext::hnsw {

constexpr int kDefaultEfSearch = 40, kMinEfSearch = 1, kMaxEfSearch = 1000;
constexpr int kPendingLimitAuto = -1;
constexpr int kMaxPendingLimit = 10000000;
constexpr int kDefaultPendingLimitCoded = 4096; /* rows; what `auto` means with codes */
constexpr int kDefaultPendingLimitPlain = 1024; /* and without */
constexpr int kDefaultMaxScanTuples = 20000;
constexpr int kDefaultLists = 100, kMinLists = 1, kMaxLists = 32768; /* pgvector's, for ivfflat */

/* Whether the index gets a packed copy (hnsw/copy/README.md). */
enum class CopyOption : int { kAuto, kOff, kKeep };

/* What WITH (..) says, for indexes made under the name ivfflat with lists besides
 * (see scan_wants()). */
struct HnswOptions {
	int32 vl_len_;
	pages::Placement placement; /* first, as in pages::PlacedOptions */
	FormatOptions format;
	int pending_limit; /* rows; kPendingLimitAuto; 0: insert into the graph at once */
	CopyOption copy;
	bool normalized, exact_search;
	double target_recall; /* 0: not set */
	int lists;
};

/* The options of an index, defaults filled in. */
HnswOptions options_of(Relation index);

/* The limit in rows, `auto` resolved. */
int option_pending_limit(Relation index, bool coded);

CopyOption option_copy(Relation index);

enum class IterativeScan : int { kOff, kRelaxed, kStrict };

/* hnsw.ef_search, hnsw.iterative_scan, hnsw.max_scan_tuples,
 * hnsw.scan_mem_multiplier: names, ranges and defaults as in pgvector. */
extern int hnsw_ef_search;
extern int hnsw_iterative_scan; /* IterativeScan */
extern int hnsw_max_scan_tuples;
extern double hnsw_scan_mem_multiplier;

/* Whether a scan of codes orders its results by exact distances (hnsw.rescore;
 * kAuto: where codes are all that the search saw), and how many candidates it
 * measures for each row that it returns, at least (hnsw.oversampling). */
enum class Rescore : int { kAuto, kOn, kOff };
extern int hnsw_rescore; /* Rescore */
extern double hnsw_oversampling;

/* hnsw.target_recall; 0: not set. */
extern double hnsw_target_recall;

/* Whether anybody has set hnsw.ef_search, even to its default. */
bool is_ef_search_set();
/* Whether the default target applies, as hnsw.raise_ef_search says. */
bool raises_ef_search();

constexpr double kDefaultRecall = 0.95;

struct RecallTarget {
	double recall;    /* 0: there is none */
	bool is_explicit; /* by the setting or the option; otherwise it is the default */
};
RecallTarget recall_target(Relation index);

/* hnsw.use_copy, hnsw.debug_build_copy, hnsw.debug_build_on_pages. */
extern bool hnsw_use_copy;
extern bool hnsw_debug_build_copy;
extern bool hnsw_debug_build_on_pages;

/* How far a scan looks. */
struct ScanWants {
	uint32 ef; /* of the beam */
	IterativeScan iteration;
	bool everything; /* all rows, measured exactly, before the first is returned; not iterative */
};

/* What settings make a scan of `index` look at: hnsw.ef_search nodes, then as
 * hnsw.iterative_scan says. Under the name ivfflat it looks at that many for each of
 * ivfflat.probes (kMostProbed at most), at everything when those are all lists, and
 * always goes on: pgvector's returns far more rows than hnsw.ef_search. */
ScanWants scan_wants(Relation index);

/* By the setting or by the option of that name, or by a target of 1. */
bool searches_exactly(Relation index);
constexpr uint32 kMostProbed = 10000;

/* Registers reloptions and settings. Called once, from _PG_init. */
void define_hnsw_options();

/* amoptions of the access method, under its two names. */
bytea *hnsw_parse_options(Datum reloptions, bool validate);
bytea *ivfflat_parse_options(Datum reloptions, bool validate);

} /* namespace vecext::hnsw */
