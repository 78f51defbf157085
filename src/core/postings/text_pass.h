/*
 * text_pass.h: fills a batch with the best texts under BM25.
 *
 * It follows MaxScore (Turtle and Flood, 1995), one region at a time. A document that has only
 * light terms cannot beat the batch's cutoff. So only the lists of the heavy terms name candidates,
 * and the other lists are probed for these.
 */
#pragma once

#include <cstdint>
#include <span>

#include "core/postings/pass.h"
#include "vecext/postings/text.h"

namespace vecext::postings {

class TextPass {
public:
	/* Looks up the terms in each segment. `keys` are the distinct keys of the terms, in ascending order.
	 * All arguments must outlive the object. */
	bool open(Arena arena, std::span<SegmentQuery> queries, const TextScoring &scoring, VectorView keys);

	/* A first pass may guess a cutoff. Its batch can then be empty without being the last. */
	bool run(const PassPlan &plan, bool is_first, Marks &marks, Batch &batch);

	/* A score that about so many texts reach, or 0. */
	double guess_least_score(uint32_t hits) const;
	/* At most so many texts have a term that is heavy under this cutoff. */
	uint64_t most_candidates(double least_score) const;
	/* The candidates of all passes so far. */
	uint64_t scored() const { return scored_; }

	/* Tells whether the segment's bounds are the operator's results. */
	bool has_exact_scores(uint32_t segment, bool &is_exact);

private:
	struct Reading {
		List list;
		ListCursor cursor;
		std::string_view token;
		float weight;
		TextTerm::Count count;
		bool is_variant; /* it belongs to the group of the reading before it */
		double reach;    /* no document gains more from this term and the later ones */
	};
	struct SegmentLists {
		std::span<Reading> lengths, terms;
		size_t checked_terms = 0;
		bool is_exact = true; /* as far as these tell */
	};
	struct Scored {
		uint32_t place;
		union {
			uint32_t length; /* until all digits are read */
			float norm;
		};
		float score;
	};

	bool find_readings(Arena arena, SegmentQuery &query, VectorView keys, List *found, SegmentLists &lists) const;
	bool search_segment();
	bool search_region(size_t heavy_terms);
	bool mark_candidates(std::span<Reading> heavy_terms);
	bool seek(Reading &reading);
	bool mark(Reading &reading);
	void note_word(uint32_t word) { marked_words_[word / kWordBits] |= uint64_t{1} << word % kWordBits; }
	void list_candidates();
	void drop_candidates(double reach);
	void rank_candidates();
	bool read_norms();
	bool add_term(Reading &reading);
	bool add_best_term(std::span<Reading> group);
	template <class Use> bool match(Reading &reading, const Use &use);
	bool offer_candidates();

	double least_score() const { return -batch_->cutoff().bound; }
	Source &source() { return queries_[segment_].source(); }

	const ScoreKernels *kernels_ = &score_kernels();
	std::span<SegmentQuery> queries_;
	TextScoring scoring_{};
	SegmentLists *lists_ = nullptr; /* for each segment */
	double rounding_ = 1;           /* a sum of floats is at most this many times the true one */

	PassPlan plan_{};
	Marks *marks_ = nullptr;
	Batch *batch_ = nullptr;
	uint32_t segment_ = 0, region_ = 0;
	ArenaVector<Scored> candidates_; /* the marked documents, in order */
	ArenaVector<float> best_;        /* of one group, for each candidate */
	uint64_t scored_ = 0;
	uint64_t marked_ = 0; /* there are no more marks than this */
	uint64_t marked_words_[kRegionWords / kWordBits];
	uint16_t ranks_[kRegionWords]; /* valid only for words with a mark */
};

} /* namespace vecext::postings */
