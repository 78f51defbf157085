/*
 * examples.h: a query of several vectors (vecext/ranking/scorer.h), as a search
 * sees it: the graph distance of a value is minus its score, made from its graph
 * distances to all examples.
 *
 * So order by score is order by distance, and a search needs to know no more; but
 * such a "distance" may be negative, obeys no triangle inequality, and has more
 * than one valley. The examples themselves show where some of them are: a search
 * enters the graph near each that attracts (attracts()).
 *
 * Estimates by the codes of nodes (compact layouts) are made example by example, each
 * with an estimator of its own, and scored like distances. So are those by the codes
 * of edges (coded layouts), but that they are linear in the query: what a score knows
 * only as a sum of examples, or as a difference of two, is one term with one scan.
 *
 * Everything lies in memory of the caller's. score() and estimate() use scratch
 * space that belongs to the query: one thread at a time.
 */
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <limits>

#include "vecext/hnsw/distance.h"
#include "vecext/hnsw/node_layout.h"
#include "vecext/rabitq.h"
#include "vecext/ranking/scorer.h"

namespace vecext::hnsw {

/* A query's graph distance to a node of which only the code is known. */
struct NodeEstimator {
	float (*function)(const void *query, const void *code) noexcept = nullptr;
	const void *query = nullptr;
	/* Codes cannot tell the query's near copies apart. A search measures the nodes whose estimates lie
	 * between these two by their values. */
	float blurred_from = 0, blurred_to = std::numeric_limits<float>::lowest();

	bool is_blurred(float estimate) const { return estimate < blurred_to && estimate > blurred_from; }
	float operator()(const void *code) const { return function(query, code); }
	explicit operator bool() const { return function != nullptr; }
};

/* Exact scores. */
struct Examples {
	Scorer scorer;
	GraphDistance distance;
	const Value *values = nullptr; /* scorer.examples() of them, in the scorer's order */
	float *similarities = nullptr; /* scratch, as many */

	uint32_t count() const noexcept { return scorer.examples(); }

	/* Whether near to example `i` is a place to look for good scores. */
	bool attracts(uint32_t i) const noexcept { return scorer.grows_with(i); }

	/* Minus a score, above minus infinity, which searches use as a mark. */
	static float distance_of(float score) noexcept { return std::max(0 - score, std::numeric_limits<float>::lowest()); }

	/* Minus the score of a value. Under kCosine its norm must not be 0. */
	float operator()(const Value &value) const noexcept
	{
		for (uint32_t i = 0; i < count(); i++)
			similarities[i] = similarity_of(distance.metric(), distance(values[i], value));
		return distance_of(scorer.score(similarities));
	}
};

/* What the codes of edges are scanned for: a weighted sum of examples. */
struct ExampleTerm {
	CodeQuery codes;
	float total; /* of the weights */
};

/* What a search needs beyond that. */
struct ExampleQuery {
	Examples exact;
	const CodeQuery *codes = nullptr;          /* one for each example; null: no codes */
	const ExampleTerm *terms = nullptr;        /* coded layouts: by make_terms() */
	const NodeEstimator *estimators = nullptr; /* likewise */
	float *bases = nullptr;                    /* distances to the examples, of the node scored last */
	float *partial = nullptr;                  /* of its neighbours: `stride` for each term */
	uint32_t stride = 0;
	float *errors = nullptr;  /* of those estimates, in the unit that `spreads` is for; `stride` of them */
	float *spreads = nullptr; /* of each pair of the scorer */

	/* An estimate by the code of an edge errs as if each component were off by what
	 * rounding it to an integer costs, times the edge's scale (rabitq.h). */
	static constexpr float kRounding = 0.29f;

	/* The one weighted sum, or the target and the differences of pairs, or all examples. */
	static uint32_t term_count(const Scorer &scorer) noexcept;

	/* Makes terms of `codes`, and room for `stride` estimates by each. */
	void make_terms(Arena arena);

	/* The distance to a node by what its record has of it; remembered in `bases`. */
	float score(const Value &node) const noexcept
	{
		for (uint32_t i = 0; i < exact.count(); i++) {
			bases[i] = estimators != nullptr ? estimators[i](node.data) : exact.distance(exact.values[i], node);
			exact.similarities[i] = similarity_of(exact.distance.metric(), bases[i]);
		}
		return Examples::distance_of(exact.scorer.score(exact.similarities));
	}

	/* Reads the codes of a node's neighbours. */
	void scan(ConstNodeRecord record) const noexcept
	{
		const uint32_t used = record.header().slots_used;
		for (uint32_t i = 0; i < term_count(exact.scorer); i++) {
			float *of_term = partial + size_t{i} * stride;
			scan_neighbours(terms[i].codes, record, of_term);
			weigh_lengths(terms[i].total - 1, record.add(), used, of_term);
		}
		for (uint32_t j = 0; j < used; j++)
			errors[j] = kRounding * std::fabs(record.scale()[j]);
	}

	/* out[j] = the estimated distance of neighbour j of the node that scan() and
	 * score() were called for, infinite for a free slot. `distance`: what score() gave. */
	void estimate_neighbours(float distance, uint32_t count, float *out) const noexcept
	{
		for (uint32_t j = 0; j < count; j++)
			out[j] = std::isinf(partial[j]) ? std::numeric_limits<float>::infinity() : estimate(distance, j);
	}

	/* How low the distance of a node may be whose estimates in `bases` err by up to
	 * errors[i]. */
	float lower_bound(const float *errors) const noexcept
	{
		for (uint32_t i = 0; i < exact.count(); i++) {
			const float distance = exact.attracts(i) ? bases[i] - errors[i] : bases[i] + errors[i];
			exact.similarities[i] = similarity_of(exact.distance.metric(), distance);
		}
		return Examples::distance_of(exact.scorer.score(exact.similarities));
	}

private:
	/* An edge's length counts as often as the weights say, not once. */
	static void weigh_lengths(float times, const float *add, uint32_t used, float *of_term) noexcept
	{
		for (uint32_t j = 0; times != 0 && j < used; j++)
			if (!std::isinf(add[j]))
				of_term[j] += times * add[j];
	}

	float change(uint32_t term, uint32_t slot) const noexcept { return partial[size_t{term} * stride + slot]; }

	/* A change of distances, as one of similarities but for the sign. */
	float unit() const noexcept { return exact.distance.metric() == Metric::kCosine ? 0.5f : 1; }

	float estimate(float distance, uint32_t slot) const noexcept
	{
		const Scorer &scorer = exact.scorer;
		if (scorer.is_weighted_sum())
			return std::max(distance + unit() * change(0, slot), std::numeric_limits<float>::lowest());
		if (scorer.is_paired())
			estimate_pairs(slot);
		else
			for (uint32_t i = 0; i < exact.count(); i++)
				exact.similarities[i] = similarity_of(exact.distance.metric(), bases[i] + change(i, slot));
		return Examples::distance_of(scorer.hopeful_score(exact.similarities, spreads, errors[slot]));
	}

	/* Scores know pairs by their differences alone: the negative ones' similarities are
	 * set to 0. */
	void estimate_pairs(uint32_t slot) const noexcept
	{
		const Scorer &scorer = exact.scorer;
		const Metric metric = exact.distance.metric();
		const uint32_t first = scorer.has_target() ? 1 : 0;
		if (scorer.has_target())
			exact.similarities[0] = similarity_of(metric, bases[0] + change(0, slot));
		for (uint32_t i = first; i < first + scorer.positives; i++) {
			const float gap = similarity_of(metric, bases[i]) - similarity_of(metric, bases[i + scorer.positives]);
			exact.similarities[i] = gap - unit() * change(i, slot);
			exact.similarities[i + scorer.positives] = 0;
		}
	}
};

} /* namespace vecext::hnsw */
