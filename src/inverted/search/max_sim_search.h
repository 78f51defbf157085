/*
 * max_sim_search.h: the rows of an index of multivectors, nearest first, with their exact distances.
 *
 * Rows come in batches. A batch lists the best candidates of each segment and all pending rows
 * (vecext/multivector/shortlist.h). It measures them in the table, best estimate first, until the
 * errors seen so far leave the next one no chance.
 *
 * Each batch is in order, and no row comes twice. But a later batch lists more candidates, so it can
 * find a row that is nearer than one already returned. The search holds no lock or pin between calls.
 */
#pragma once

#include "inverted/search/distance.h"
#include "inverted/pages/indexed_value.h"
#include "vecext/multivector/shortlist.h"

namespace vecext::inverted {

/* inverted.candidates is meant for so many rows. They are also assumed where no LIMIT tells. */
constexpr uint32 kUsualMaxSimRows = 10;

/* How many multivectors a search for so many rows compares by their codes. */
double candidates_for(double rows);

/* The table, as the caller sees it. Rows are the heads of HOT chains. */
class MaxSimTable {
public:
	/* False if the row cannot pass. It is asked about every row, so it must be quick. */
	virtual bool may_pass(postings::Row row) = 0;
	/* Whether the snapshot sees the row and it passes the filter. Sets *all_dead if nobody sees it. */
	virtual bool passes(postings::Row row, bool *all_dead) = 0;
	/* Of a row that passed: its detoasted value, which lasts until the next call. Sets the address to return. */
	virtual NullableDatum fetch(postings::Row row, ItemPointerData *tid) = 0;

protected:
	~MaxSimTable() = default;
};

struct MaxSimOptions {
	uint64 wanted; /* rows of the first batch, at least 1 */
	bool nulls_first, nan_first;
	bool few_pass; /* may_pass() leaves no more rows than there are candidates */
};

struct MaxSimRow {
	int8 rank;       /* 0 for a number, 1 for NaN and 2 for NULL; negative where these come first */
	double distance; /* 0 unless it is a number */
	ItemPointerData tid;
	postings::Row head;

	bool operator<(const MaxSimRow &other) const
	{
		return rank != other.rank ? rank < other.rank : distance < other.distance;
	}
};

struct MaxSimCounters {
	uint64 batches, sets, codes, distances, pending_rows;
};

/* It lives in the memory context that is current when it is made. An error may jump over it. */
class MaxSimSearch {
public:
	/* Copies the query. Raises an error unless the snapshot is an MVCC one. The counters must outlive the search. */
	MaxSimSearch(Relation index, Snapshot snapshot, NullableDatum query, const MaxSimOptions &options,
				 MaxSimTable &table, MaxSimCounters &counters);

	/* False at the end. A row of other dimensions than the query raises the operator's error. */
	bool next(MaxSimRow *row);

private:
	class Test;

	void begin_batch();
	Status list_candidates(const MetaPage &meta, uint64 wanted);
	Status list_pending_rows(const MetaPage &meta, Test &test);
	void measure_nearest();
	MaxSimRow measure(const multivector::ListedDocument &listed);
	MaxSimRow nearest_possible(const multivector::ListedDocument &listed) const;
	int8 null_rank() const { return options_.nulls_first ? -2 : 2; }

	Relation index_;
	Snapshot snapshot_;
	MaxSimOptions options_;
	MaxSimTable *table_;
	MaxSimCounters *counters_;
	multivector::ExactQuery *exact_ = nullptr; /* both null for NULL */
	multivector::CodedQuery *coded_ = nullptr;
	MemoryContext work_context_; /* of one segment */

	ArenaVector<uint64> taken_; /* sorted when a batch begins */
	multivector::Shortlist list_ = {};
	uint32 unmeasured_ = 0;           /* the first such document of the list */
	ArenaVector<MaxSimRow> measured_; /* the nearest last */
	uint64 left_ = 0;                 /* rows that this batch may still return */

	/* The range of distance + estimate among the rows measured. Copies of a row count once. */
	uint64 errors_ = 0;
	float last_estimate_ = 0;
	double least_error_ = kInfinity, greatest_error_ = -kInfinity;
};

} /* namespace vecext::inverted */
