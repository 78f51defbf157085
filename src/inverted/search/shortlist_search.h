/*
 * shortlist_search.h: the approximate searches of an inverted index, as a source of candidates with exact distances.
 *
 * Rows come in batches. A batch lists likely rows by their codes, and measures them in the table until the next one
 * has no chance. A later batch lists more, so it can find a row that is nearer than those of an earlier one.
 */
#pragma once

#include "candidates/source.h"
#include "inverted/pages/pending.h"

namespace vecext::inverted {

/* The rows of the first batch where no LIMIT tells. The setting inverted.candidates is meant for as many. */
constexpr uint32 kUsualShortlistRows = 10;

struct ShortlistOptions {
	uint64 wanted; /* rows of the first batch, at least 1 */
	candidates::NullOrder order = {};
	bool is_filtered = false;
	bool few_pass = false;       /* may_pass() leaves no more rows than inverted.candidates asks for */
	bool many_fail = false;      /* test() may reject many rows that may_pass() leaves */
	bool tests_are_dear = false; /* a test may look up or fetch keys */
	candidates::Budget *budget = nullptr;
	double max_distance = candidates::kInfinity; /* they may leave out farther rows, and NULL and NaN that sort last */
	Oid by_examples = InvalidOid;                /* the operator's function, if the query is a vecquery */
	bool by_cosine = false;                      /* distances are those of <=>, because serves_cosine() holds */
	bool seeks_farthest = false;                 /* distances are those of <->, negated */
};

class ShortlistSearch : public candidates::CandidateSource {
public:
	/* For an index of multivectors or dense vectors. Copies the query. Raises an error unless the table's snapshot is
	 * an MVCC one. */
	static ShortlistSearch *open(Relation index, NullableDatum query, const ShortlistOptions &options,
								 candidates::Table &table, candidates::SearchStats &stats);

	/* A row of other dimensions than the query raises the operator's error. */
	candidates::BatchEnd next_batch(const candidates::Demand &demand, ArenaVector<candidates::Candidate> &batch) final;

	/* After a batch: whether the index has vectors whose distance is NaN. */
	virtual bool has_zero_rows() const { return false; }

protected:
	/* The k-th least of the distances that it was given. */
	class KthNearest {
	public:
		KthNearest(MemoryContext context, uint64 k) : k_(k) { heap_.init(pg::context_arena(context), 0); }

		void add(candidates::Distance distance);
		bool is_known() const { return heap_.size() == k_; }
		candidates::Distance value() const { return is_known() ? heap_[0] : candidates::kLastDistance; }

	private:
		uint64 k_;
		ArenaVector<candidates::Distance> heap_;
	};

	ShortlistSearch(Relation index, const ShortlistOptions &options, candidates::Table &table,
					candidates::SearchStats &stats);
	~ShortlistSearch() = default;

	/* Makes measured_ hold the nearest k rows that were not returned yet, and perhaps others. Stop::kComplete says
	 * that there are no more if it has fewer. */
	virtual candidates::Stop find_nearest(uint64 k) = 0;
	candidates::Distance add_measured(postings::Row row, candidates::Distance distance);
	/* The same with the distance that an operator's function gives for the row's value and the query. */
	candidates::Distance add_measured(postings::Row row, FmgrInfo *function, NullableDatum query);

	/* Once it is true, it stays so. */
	bool is_spent() const { return options_.budget != nullptr && options_.budget->is_spent(effort); }
	bool is_listed(postings::RowEntry entry) const { return include_killed_ ? !entry.is_removed() : entry.is_live(); }
	/* False for the rows that were returned. */
	bool may_pass(postings::Row row) const;
	/* Both mark a dead row in the index. */
	bool passes(postings::Row row, uint64 segment, postings::Block map_block, uint32 map_slot) const;
	bool passes(postings::Row row, const PendingPlace &place) const;

	Relation index_;
	ShortlistOptions options_;
	candidates::Table *table_;
	candidates::SearchStats *stats_;
	const bool include_killed_;
	MemoryContext work_context_;
	ArenaVector<uint64> taken_; /* sorted when a batch begins */
	ArenaVector<candidates::Candidate> measured_;
};

} /* namespace vecext::inverted */
