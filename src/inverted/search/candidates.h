/*
 * candidates.h: the rows of an inverted index, ordered by a lower bound of their distance to a query.
 *
 * The stream merges the pending rows with the documents of the segments.
 * It returns each row once, with the bound of its best entry, and does
 * not look at the table. postings_source.h connects it to a search.
 *
 * It holds no lock and no pin between calls, so merges may replace what it reads. It then starts
 * again from the new metapage and skips the rows that it has returned. That takes 8 bytes for each.
 */
#pragma once

#include "candidates/source.h"
#include "inverted/pages/pending.h"
#include "inverted/search/matching_rows.h"
#include "inverted/search/search_query.h"

extern "C" {
#include "utils/hsearch.h"
}

namespace vecext::inverted {

struct Candidate {
	candidates::Distance bound;
	postings::Row row; /* the head of a HOT chain */
	bool is_exact;     /* the bound is the distance */
	bool is_pending;
	/* Where the entry lies: on a pending page, or in the row map of a segment. */
	uint64 number;
	BlockNumber block;
	uint32 position;
	bool is_match; /* it certainly overlaps the operand */
};

/* Tells later scans that the row is dead to everyone. */
void kill_candidate(Relation index, const Candidate &candidate);

/* An error may jump over it. */
class CandidateStream {
public:
	/* Looks up the query's terms. The stream lives in the current memory context. The query must
	 * live as long, and may be NULL. Raises an error unless the snapshot is an MVCC one.
	 * With an `operand` of @@ or &&, it leaves out rows that cannot pass that condition. If the caller
	 * `hides_rows`, it does so only where the owner shares the index: the buffers that a prefix reads would spell
	 * out hidden words. */
	static CandidateStream *open(Relation index, Snapshot snapshot, NullableDatum query, const Datum *operand,
								 candidates::SearchStats &stats, bool hides_rows = false);
	OverlapOperand operand() const { return operand_; }

	/* See SearchQuery::has_bounds(). If it is false, all bounds are then the least. */
	bool has_bounds() const { return has_bounds_; }
	/* How many postings one pass reads. */
	uint64 postings() const { return search_->postings(); }
	postings::PassForecast forecast(double wanted) const { return search_->forecast(static_cast<uint64>(wanted)); }

	/* Roughly the nanoseconds that measuring a row takes. */
	double measuring_cost() const;
	bool has_texts() const { return is_text(meta_.kind()); }

	/* Scores the pending rows. Calling it again rewinds the stream. The stream sets
	 * only_common, include_killed and memory_limit itself. */
	void start(const postings::SearchOptions &options);
	/* After start(): whether a row may have such a distance, whatever max_distance is. */
	bool may_have_null() const;
	bool may_have_nan() const;

	/* The next candidate, or null at the end. It stays the next until take(). */
	const Candidate *peek();
	Candidate take();

	/* Of a detoasted value. It allocates in the current context. */
	Comparison measure(Datum value) const;

	Relation index() const { return index_; }
	postings::Similarity similarity() const { return meta_.similarity; }

private:
	CandidateStream(Relation index, Snapshot snapshot, NullableDatum query, candidates::SearchStats &stats);

	void restrict_to(Datum operand, bool hides_rows);
	Status open_segments();
	Status start_sources();
	Status score_pending();
	void add_pending(const PendingRow &row);
	const Status &read_document();
	void recover(const Status &status);
	bool accepts(postings::Row row) const;
	bool needs_elements() const { return options_.only_common || condition_ != nullptr || matches_ != nullptr; }
	bool pending_is_next() const;
	const Candidate *peek_entry();
	Candidate take_entry();

	Relation index_;
	Snapshot snapshot_;
	candidates::SearchStats &stats_;
	SearchQuery query_;
	MetaPage meta_;
	bool has_bounds_;
	OverlapOperand operand_ = OverlapOperand::kOther;
	/* At most one is set. The best element of an array need not be the one that matches. */
	const postings::Condition *condition_ = nullptr;
	MatchingRows *matches_ = nullptr;
	postings::SearchOptions options_;

	ArenaVector<uint64> taken_;
	HTAB *taken_set_ = nullptr; /* the same addresses, if the query repeats_rows() */
	uint32 taken_before_ = 0;   /* the last restart; these are sorted */

	/* The rest belongs to one copy of the metapage, and lies in context_. */
	MemoryContext context_;
	postings::Search *search_ = nullptr;
	ArenaVector<Candidate> pending_; /* a heap */
	bool pending_null_ = false, pending_nan_ = false;
	enum class Document { kUnread, kReady, kEnd } state_ = Document::kUnread;
	Candidate document_ = {};
};

} /* namespace vecext::inverted */
