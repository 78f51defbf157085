/* points.h: multivectors with their segments, and the plain definition of their distances. */
#pragma once

#include <cmath>
#include <functional>
#include <random>
#include <vector>

#include "../postings/memory_pages.h"
#include "vecext/multivector/build.h"
#include "vecext/multivector/inspect.h"
#include "vecext/multivector/shortlist.h"

namespace vecext::multivector {

/* Without elements it is NULL. */
struct OwnedRows {
	std::vector<float> elements;
	uint32_t dimensions;

	uint32_t rows() const { return static_cast<uint32_t>(elements.size() / dimensions); }
	RowsView view() const { return {elements.data(), rows(), dimensions, ElementType::kFloat32}; }
};

inline OwnedRows draw_rows(std::mt19937 &random, uint32_t rows, uint32_t dimensions)
{
	OwnedRows drawn = {std::vector<float>(size_t{rows} * dimensions), dimensions};
	for (float &element : drawn.elements)
		element = static_cast<float>(random() % 2001) / 1000 - 1;
	return drawn;
}

inline double plain_row_distance(const float *a, const float *b, uint32_t dimensions, Metric metric)
{
	double product = 0, norm_a = 0, norm_b = 0, squares = 0, taxicab = 0;
	for (uint32_t i = 0; i < dimensions; i++) {
		const double x = a[i], y = b[i];
		product += x * y;
		norm_a += x * x;
		norm_b += y * y;
		squares += (x - y) * (x - y);
		taxicab += std::abs(x - y);
	}
	if (metric == Metric::kCosine)
		return norm_a * norm_b > 0 ? 1 - product / std::sqrt(norm_a * norm_b) : 1;
	if (metric == Metric::kInnerProduct)
		return -product;
	return metric == Metric::kL2 ? squares : taxicab;
}

inline double plain_distance(const OwnedRows &stored, const OwnedRows &query, Metric metric)
{
	double sum = 0;
	for (size_t q = 0; q < query.elements.size(); q += query.dimensions) {
		double least = INFINITY;
		for (size_t s = 0; s < stored.elements.size(); s += query.dimensions)
			least =
				std::min(least, plain_row_distance(&stored.elements[s], &query.elements[q], query.dimensions, metric));
		sum += least;
	}
	return metric == Metric::kL2 ? std::sqrt(sum) : sum;
}

/* Point i has the row (i, 1). */
struct Points final : RowTest {
	std::vector<OwnedRows> values;
	std::vector<Segment> segments;
	postings::MemoryPages store;
	std::function<bool(uint32_t)> filter = [](uint32_t) { return true; };

	void add_segment(const std::vector<OwnedRows> &more, size_t memory = SIZE_MAX)
	{
		Builder builder(store.arena(), SIZE_MAX);
		for (const OwnedRows &value : more) {
			const Row row = {static_cast<uint32_t>(values.size()), 1};
			builder.add(row, value.rows() > 0 ? codes_of(value) : CodedRows{});
			values.push_back(value);
		}
		segments.push_back(builder.write({store, ++store.writing, memory}));
		store.reset_arena();
	}

	CodedRows codes_of(const OwnedRows &value)
	{
		return encode_rows(store.arena(), value.view(), Similarity::kInnerProduct);
	}

	Status merge()
	{
		std::vector<postings::MergeInput> inputs(segments.size());
		for (size_t i = 0; i < segments.size(); i++)
			inputs[i] = {&store, segments[i]};
		const Result<Segment> merged = merge_segments(store.arena(), inputs, {store, ++store.writing, 1 << 24});
		store.reset_arena();
		if (merged.is_ok())
			segments = {merged.value()};
		return merged.is_ok() ? Status::ok() : merged.status();
	}

	Result<const uint64_t *> verify() { return multivector::verify_segment(store.arena(), store, segments.at(0)); }

	/* Ends the previous list. */
	Status list(const OwnedRows &query, uint64_t candidates, Shortlist &found)
	{
		store.reset_arena();
		found = {{}, true, 0, 0};
		found.documents.init(store.arena(), 0);
		CodedQuery *coded = CodedQuery::create(store.arena(), query.view(), Similarity::kInnerProduct, nullptr);
		return shortlist_segment(store.arena(), store, segments.at(0), {coded, candidates, 1, false, false}, *this,
								 found);
	}

	bool may_pass(Row) override
	{
		store.check_idle();
		return true;
	}
	bool passes(Row row, postings::Block, uint32_t) override
	{
		store.check_idle();
		return filter(row.block);
	}
};

} /* namespace vecext::multivector */
