/* dense_rows.h: dense vectors with their segments, and searches of them as an index makes them. */
#pragma once

#include <algorithm>
#include <cmath>
#include <functional>
#include <random>
#include <vector>

#include "../postings/memory_pages.h"
#include "vecext/ivf/build.h"
#include "vecext/ivf/inspect.h"
#include "vecext/ivf/search.h"
#include "vecext/kernels.h"
#include "vecext/postings/row_map.h"

namespace vecext::ivf {

using Values = std::vector<float>;

/* Rows around some topics. `noise` is relative to the spread of the topics. */
inline std::vector<Values> draw_vectors(size_t count, uint32_t dimensions, size_t topics, float noise)
{
	std::mt19937_64 random(count);
	const auto draw = [&] { return static_cast<float>(random() % 2001) / 1000 - 1; };
	std::vector<Values> centres(topics, Values(dimensions)), rows(count);
	for (Values &centre : centres)
		std::ranges::generate(centre, draw);
	for (Values &row : rows)
		for (const float value : centres[random() % topics])
			row.push_back(value + 0.5F + noise * draw());
	return rows;
}

/* Vector i has the row (i, 1). An empty one is NULL. */
class DenseRows final : RowTest {
public:
	std::vector<Values> values;
	std::vector<postings::Segment> segments;
	postings::MemoryPages store;
	std::function<bool(uint32_t)> filter = [](uint32_t) { return true; };
	SearchCounters counters = {};
	bool has_bitmap = false;     /* the quick test applies the filter too */
	int step_of_bitmap = -1;     /* after which a scan gets it */
	bool seeks_farthest = false; /* by kL2; distances are then negated */

	/* The centre comes from the first of these rows. */
	DenseRows(Metric metric, const std::vector<Values> &first)
		: metric_(metric), dimensions_(static_cast<uint32_t>(first[0].size())),
		  centre_(centre_bytes(dimensions_) / 8 + 1)
	{
		Values flat;
		for (size_t i = 0; i < std::min<size_t>(first.size(), 200); i++)
			flat.insert(flat.end(), first[i].begin(), first[i].end());
		auto *centre = reinterpret_cast<uint8_t *>(centre_.data());
		if (!learn_centre(metric, dimensions_, flat, centre).is_ok() ||
			!coder_.init(arena_.arena(), metric, dimensions_, centre).is_ok())
			abort();
	}

	/* With `merges`, the new segment replaces all others. */
	Status add_segment(const std::vector<Values> &more, const BuildOptions &options = {}, bool merges = false)
	{
		postings::MemoryPages scratch;
		Builder *builder = Builder::create(store.arena(), {&scratch, &scratch});
		Status status;
		for (size_t i = 0; merges && i < segments.size() && status.is_ok(); i++)
			status = builder->add_segment(store, segments[i], &coder_);
		for (const Values &row : more)
			add_row(*builder, row);
		const Result<postings::Segment> written =
			status.is_ok() ? builder->write(store, ++store.writing, options) : status;
		store.reset_arena();
		if (!written.is_ok())
			return written.status();
		segments.resize(merges ? 0 : segments.size());
		segments.push_back(written.value());
		return status;
	}

	/* As VACUUM does. */
	void remove_rows(const std::function<bool(uint32_t)> &is_dead)
	{
		for (postings::MemoryPages::Page &page : store.pages) {
			const auto segment = std::ranges::find(segments, page.segment, &postings::Segment::number);
			if (page.kind != postings::PageKind::kRowMap || segment == segments.end())
				continue;
			for (uint32_t slot = 0; slot < page.size / postings::RowEntry::kBytes; slot++) {
				const postings::RowEntry entry = postings::read_row(page.content.data(), slot);
				if (entry.is_removed() || !is_dead(entry.row().block))
					continue;
				values[entry.row().block].clear();
				postings::remove_row(page.content.data(), slot);
				segment->dead++;
			}
		}
	}

	const Coder &coder() const { return coder_; }

	Status verify()
	{
		const Result<const uint64_t *> hashes = verify_segment(store.arena(), store, segments.at(0), &coder_);
		return hashes.is_ok() ? Status::ok() : hashes.status();
	}

	/* That of the SQL operator. */
	double distance(const Values &query, uint32_t row) const
	{
		if (row >= values.size() || values[row].empty())
			return HUGE_VAL;
		if (metric_ == Metric::kL2)
			return (seeks_farthest ? -1 : 1) *
				   std::sqrt(kernels().l2_squared_f32(query.data(), values[row].data(), dimensions_));
		const CosineTerms terms = kernels().cosine_f32(query.data(), values[row].data(), dimensions_);
		return metric_ == Metric::kCosine ? 1 - terms.dot / std::sqrt(double{terms.norm_a} * terms.norm_b) : -terms.dot;
	}

	/* Gives the ascending distances of the rows found. */
	Status search(const Values &vector, SearchOptions options, std::vector<double> &found)
	{
		for (;; options.care = Care::kCodes) {
			store.reset_arena();
			const Query query(store.arena(), metric_, vector, &coder_, seeks_farthest);
			options.query = &query;
			Search *search = Search::create(store.arena(), options, *this, counters);
			for (const postings::Segment &segment : segments)
				search->add_segment(store, segment, &query);
			for (int step = 0; search->scan_lists(); step++)
				has_bitmap |= step == step_of_bitmap;
			found.clear();
			float limit = HUGE_VALF;
			for (FoundRow row = {}; search->next(limit, row);) {
				if (!filter(row.row.block))
					continue;
				const double measured = distance(vector, row.row.block);
				search->tell_distance(row, measured);
				found.insert(std::ranges::upper_bound(found, measured), measured);
				found.resize(std::min<size_t>(found.size(), options.wanted));
				limit = found.size() < options.wanted ? limit : query.graph_distance(found.back());
			}
			if (!search->status().is_ok() || search->is_settled(limit))
				return search->status();
			options.measured_limit = limit;
		}
	}

private:
	void add_row(Builder &builder, const Values &vector)
	{
		const postings::Row row = {static_cast<uint32_t>(values.size()), 1};
		values.push_back(vector);
		if (const RowKind kind = vector.empty() ? RowKind::kNull : kind_of_row(metric_, vector);
			kind != RowKind::kCoded) {
			builder.add_uncoded(row, kind);
			return;
		}
		std::vector<uint8_t> code(coder_.code_bytes());
		coder_.encode(vector.data(), code.data());
		builder.add_code(row, coder_, code.data());
	}

	bool may_pass(postings::Row row) override
	{
		store.check_idle();
		return !has_bitmap || filter(row.block);
	}
	bool passes(postings::Row row, const RowPlace & /*place*/) override
	{
		store.check_idle();
		return filter(row.block);
	}

	Metric metric_;
	uint32_t dimensions_;
	std::vector<uint64_t> centre_;
	MallocArena arena_;
	Coder coder_;
};

} /* namespace vecext::ivf */
