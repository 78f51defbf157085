/*
 * sources.h: all that a search may know of an hnsw index. It is the only public header of this folder.
 *
 * A search begins a query and then opens sources of candidates (candidates/source.h). Each new source replaces the
 * last one. Distances are the graph's, which rise with the operator's.
 *
 * A search holds no lock and no pin between calls, and an error may jump over it. All that belongs to a query lies in
 * query_context(), which must be current in begin_query() and in the functions after it.
 */
#pragma once

#include <optional>

#include "candidates/index_costs.h"
#include "candidates/row_filter.h"
#include "candidates/source.h"
#include "hnsw/pages/options.h"
#include "pg/filter_rows.h"

namespace vecext::hnsw {

struct IndexSearch;

/* Makes a search in the current context. The table and the counters must outlive it. */
IndexSearch *create_search(Relation index, candidates::Table *table, candidates::SearchStats *stats);
void destroy_search(IndexSearch *search);
MemoryContext query_context(const IndexSearch *search);

/* ---- a query ---- */

/* For a search that measures recall. */
struct RecallProbe {
	uint32 ef = 0;                                 /* if not 0, it replaces all settings of effort */
	std::span<const uint32> hidden = {};           /* records that the search must not meet */
	IterativeScan iteration = IterativeScan::kOff; /* applies together with ef */
};

struct GraphQuery {
	NullableDatum value = {}; /* it must last until forget_query() */
	bool by_examples = false; /* the value is a vecquery */
	bool by_cosine = false;   /* an inner-product index answers <=>; see serves_cosine() */
	bool is_ordered = true;
	bool reads_all_rows = false;
	bool returns_distance = false;
	bool is_exact = false; /* as with hnsw.exact_search, whatever the settings are */
	RecallProbe probe = {};
};

/* Resets query_context(). */
void forget_query(IndexSearch *search);
void begin_query(IndexSearch *search, const GraphQuery &query);

/* What the index has for the query. */
struct IndexFacts {
	uint32 unindexed;     /* kinds of rows that the table may have and the index lacks, such as candidates::kNullRows */
	uint32 odd_query;     /* the kind that the query is like, or 0 */
	float huge_rows_from; /* no huge row is nearer; minus infinity if they may come first */
	bool has_copy;        /* a full packed copy serves this query */
};

/* Raises an error if the query has the wrong dimensions. */
IndexFacts describe_index(IndexSearch *search);

/* Call it before opening a source: what the settings and the target of recall ask of a search for k rows. For a
 * plain index scan, k is 0. */
ScanWants aim_search(IndexSearch *search, uint32 k, bool is_filtered);
/* For EXPLAIN: the mean recall of searches like the last one. NaN if it is unknown. */
double describe_recall(const IndexSearch *search, uint32 k);

/* After describe_index() and aim_search(): an SQL distance below which the index has no row, if it is small and has a
 * full copy. The bound is certain if the search wants everything, and else very likely. */
std::optional<double> least_distance(IndexSearch *search, const ScanWants &wants);

/* The graph distance of an SQL distance, plus what rounding may take away. */
float graph_distance(const IndexSearch *search, double distance);
/* The operator's result for a row that a source gave, to the last bit. False if only the operator can tell. */
bool operator_result(const IndexSearch *search, double measured, bool is_from_table, double *distance);

/* For a caller that reads the table itself. The value must be detoasted, and its distance may be NaN. */
void prepare_table_search(IndexSearch *search);
double distance_of_value(const IndexSearch *search, Datum value);

/* Call it after each use of sources. The first call for a query counts towards building a packed copy. */
void finish_batch(IndexSearch *search);
/* For EXPLAIN: whether those batches read the copy or pages, and why. */
const char *describe_reads(const IndexSearch *search);

/* ---- sources ---- */

constexpr float kNoRange = std::numeric_limits<float>::infinity();

/* Nodes to look at for each row that is returned in strict order, once a search has to go on. */
constexpr uint32 kAheadStrict = 4;

enum class ScanFilter : uint8 { kNone, kOnRows, kByBitmap };

struct ScanRequest : ScanWants {
	/* Rows of the first batch. With 0, the scan ends where pgvector's would. Otherwise it resumes as long as it can
	 * keep its recall, unless it is iterative. */
	uint32 k = 0;
	ScanFilter filter = ScanFilter::kNone; /* it only spares reads: rows that fail it may still come */
	uint32 expected_rank = 0;              /* with a filter: of the k-th row that passes, among all rows */
	uint32 trusted_rank = 0;               /* up to which a beam of ef is right; callers set it with a filter */
	float range = kNoRange;
};

/* The nearest rows, whatever the filter: the pending ones, and those that a walk of the copy or of pages finds.
 * Its Effort counts the rows that it rejected itself. */
candidates::CandidateSource *open_graph_scan(IndexSearch *search, const ScanRequest &request);

/* As the k of a walk: all rows within its range. */
constexpr uint32 kAllRows = 1U << 28;

struct WalkRequest {
	uint32 k;
	uint32 candidate_count; /* matching rows to find, so that the first k are right */
	uint32 ef;
	bool is_filtered;
	bool is_among_matches = false;  /* it starts from the matches that were met, and from random ones */
	bool matches_are_dense = false; /* such a walk hardly needs other nodes */
	uint32 ef_of_matches = 0;       /* of such a walk */
	double table_share = 1;         /* of all rows that pass the filter, however few do near the query */
	float range = kNoRange;
};

/* After aim_search(): the effort for k rows. `share` is that of the nodes that match, if there is a filter. */
WalkRequest plan_walk(const IndexSearch *search, uint32 k, std::optional<double> share, uint32 least_ef);

/* The nearest rows that pass, in one batch, by a walk on pages that tests each row it meets. It raises the request's
 * effort by hnsw.oversampling. The budget may be null. */
candidates::CandidateSource *open_filtered_walk(IndexSearch *search, WalkRequest &request, candidates::Budget *budget);

/* All rows of a set that pass, also those that the index lacks. The set must not be lossy. Unless `needs_certainty`,
 * the bounds may be likely ones. Null if reading the rows from the table is better. It asks the budget while rows fail. */
candidates::CandidateSource *open_listed_rows(IndexSearch *search, const pg::FilterRows &rows, float range,
											  bool needs_certainty, candidates::Budget *budget);

/* The rows of the index in their certain order, by the bounds of a full copy. It requires can_bound_nodes(). */
bool can_bound_nodes(const IndexSearch *search);
candidates::CandidateSource *open_bounded_nodes(IndexSearch *search, float range);

/* Certainly the nearest k rows that pass, in one batch, from the index's pages. Null if reading the table is better. */
candidates::CandidateSource *open_all_nodes(IndexSearch *search, uint32 k, float range);

struct WalkPlan {
	double k, nodes;
	bool is_filtered;
	bool in_copy;
	bool is_exact; /* it is open_bounded_nodes() */
};

/* After aim_search(). */
candidates::IndexCosts walk_costs(const IndexSearch *search, const WalkPlan &walk);

/* ---- for the planner, which holds a lock on the index ---- */

/* The share of a range that no node of a sample lies in. PostgreSQL takes the same for BETWEEN. */
constexpr double kTightShare = 0.005;
constexpr double kUnknownShare = -1;

/* The share of nodes within an SQL distance, by up to 64 random ones. `query` is null where it is not known. `filter`
 * may be null. */
double sample_index(Oid index_id, bool by_cosine, const Const *query, double distance, candidates::RowFilter *filter);

/* Whether the index is one by inner product, and has the option `normalized`. */
bool serves_cosine(Relation index);

} /* namespace vecext::hnsw */
