/* corpus.h: vectors with their segments, and the distances that the SQL operators give them. */
#pragma once

#include <algorithm>
#include <cmath>
#include <functional>
#include <random>
#include <span>
#include <vector>

#include "memory_pages.h"
#include "vecext/kernels.h"
#include "vecext/postings/build.h"
#include "vecext/postings/row_map.h"
#include "vecext/postings/search.h"
#include "vecext/sparse.h"

namespace vecext::postings {

struct OwnedVector {
	std::vector<uint32_t> keys;
	std::vector<float> values;
	bool is_null = false;

	void add(uint32_t key, float value)
	{
		keys.push_back(key);
		values.push_back(value);
	}
	VectorView view() const { return {keys.data(), values.data(), static_cast<uint32_t>(keys.size())}; }
};

using ValueSource = std::function<float(std::mt19937 &)>;

inline float positive_value(std::mt19937 &random)
{
	return static_cast<float>(1 + random() % 100'000) / 33'333;
}

inline float signed_value(std::mt19937 &random)
{
	const float value = positive_value(random);
	return random() % 2 == 0 ? value : -value;
}

/* Has the i-th of `terms` keys with a chance of 1 in 2 + i * rarity. Keys span all 32 bits. */
inline OwnedVector draw_vector(std::mt19937 &random, uint32_t terms, uint32_t rarity, const ValueSource &value)
{
	OwnedVector vector;
	for (uint32_t i = 0; i < terms; i++)
		if (random() % (2 + i * rarity) == 0)
			vector.add(static_cast<uint32_t>(uint64_t{UINT32_MAX} * i / (terms - 1)), value(random));
	return vector;
}

/* Vector i has the row (i, 1). */
struct Corpus {
	Similarity similarity = Similarity::kInnerProduct;
	std::vector<OwnedVector> vectors;
	std::vector<Segment> segments;
	MemoryPages store;

	void add_segment(const std::vector<OwnedVector> &more)
	{
		Builder *builder = Builder::create(store.arena(), similarity, SIZE_MAX);
		for (const OwnedVector &vector : more) {
			const Row row = {static_cast<uint32_t>(vectors.size()), 1};
			vectors.push_back(vector);
			if (vector.is_null)
				builder->add_null(row);
			else
				builder->add(row, vector.view());
		}
		segments.push_back(builder->write(store, ++store.writing));
		store.reset_arena();
	}

	void draw_segment(std::mt19937 &random, uint32_t documents, uint32_t terms, const ValueSource &value)
	{
		std::vector<OwnedVector> more(documents, {{}, {}, true});
		for (OwnedVector &vector : more)
			if (random() % 50 != 0)
				vector = draw_vector(random, terms, 3, value);
		add_segment(more);
	}

	Status merge()
	{
		std::vector<MergeInput> inputs(segments.size());
		for (size_t i = 0; i < segments.size(); i++)
			inputs[i] = {&store, segments[i]};
		const Result<Segment> merged = merge_segments(store.arena(), inputs, store, ++store.writing, similarity);
		store.reset_arena();
		if (!merged.is_ok())
			return merged.status();
		segments = {merged.value()};
		return Status::ok();
	}

	/* Applies remove_row or kill_row to the chosen vectors. */
	void mark_rows(void (*mark)(uint8_t *, uint32_t), const std::function<bool(uint32_t)> &chosen)
	{
		for (MemoryPages::Page &page : store.pages)
			for (uint32_t slot = 0; page.kind == PageKind::kRowMap && slot < page.size / RowEntry::kBytes; slot++)
				if (chosen(read_row(page.content.data(), slot).block))
					mark(page.content.data(), slot);
	}

	/* Ends the previous search. */
	Search &search(const OwnedVector &query, const SearchOptions &options = {})
	{
		store.reset_arena();
		Search *search = Search::open(store.arena(), store, segments, similarity, query.view());
		search->start(options);
		return *search;
	}

	Search &search(const TextScoring &scoring, VectorView keys, const SearchOptions &options = {})
	{
		store.reset_arena();
		Search *search = Search::open(store.arena(), store, segments, scoring, keys);
		search->start(options);
		return *search;
	}

	double distance(uint32_t i, const OwnedVector &query) const
	{
		if (vectors[i].is_null)
			return NAN;
		const VectorView a = vectors[i].view(), b = query.view();
		const double product = sparse_inner_product(a.keys, a.values, a.count, b.keys, b.values, b.count);
		if (similarity == Similarity::kInnerProduct)
			return -product;
		const double norms =
			double{kernels().norm_squared_f32(a.values, a.count)} * kernels().norm_squared_f32(b.values, b.count);
		return 1 - std::clamp(product / std::sqrt(norms), -1.0, 1.0);
	}
};

/* PostgreSQL's order, in which NaN is greatest. */
inline bool is_at_most(double a, double b)
{
	return std::isnan(b) || a <= b;
}

inline std::vector<Candidate> read_all(Search &search)
{
	std::vector<Candidate> all;
	for (Candidate candidate{}; search.next(&candidate);)
		all.push_back(candidate);
	return all;
}

} /* namespace vecext::postings */
