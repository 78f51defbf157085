/* shortlist.cpp: see vecext/multivector/shortlist.h. */
#include "vecext/multivector/shortlist.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>

#include "core/multivector/documents.h"
#include "core/multivector/lane_kernels.h"

namespace vecext::multivector {
namespace {

using postings::RowEntry;

class SegmentShortlist {
public:
	SegmentShortlist(Arena arena, postings::Source &source, const SegmentHeader &header,
					 const ShortlistOptions &options, RowTest &test, Shortlist &list)
		: arena_(arena), source_(&source), radius_(header.radius), options_(options), test_(&test), list_(&list),
		  documents_(arena, source, header),
		  map_blocks_(arena.allocate<Block>(postings::row_map_pages(source.segment())))
	{
		if (options.query != nullptr && options.query->dimensions() != source.segment().longest)
			options_.query = nullptr;
		ranked_.init(arena, source.segment().documents);
		chosen_.init(arena, 0);
	}

	bool run()
	{
		if (!postings::list_row_map_blocks(*source_, map_blocks_) || !gather())
			return false;
		if (is_worth_ranking())
			return score_sets() && choose_best(options_.candidates) && estimate_chosen();
		const uint64_t all = options_.query != nullptr ? points_ + options_.wanted : options_.wanted;
		return choose_best(all) && estimate_chosen();
	}

private:
	struct Ranked {
		float score;
		uint32_t document;
	};
	struct Chosen {
		uint32_t document;
		RowEntry entry;
	};

	float null_score() const { return (options_.nulls_first ? 1.0F : -1.0F) * std::numeric_limits<float>::infinity(); }

	bool gather()
	{
		return for_each_copied_row(*source_, [&](uint32_t document, RowEntry entry) {
			if ((options_.include_killed ? entry.is_removed() : !entry.is_live()) || !test_->may_pass(entry.row()))
				return true;
			ranked_.push_back({entry.is_null() ? null_score() : 0, document});
			points_ += entry.is_null() ? 0 : 1;
			return true;
		});
	}

	/* Scoring a centroid takes as long as comparing a row. */
	bool is_worth_ranking() const
	{
		const postings::Segment &segment = source_->segment();
		if (options_.query == nullptr || segment.terms == 0 || points_ <= options_.candidates)
			return false;
		const double rows_per_point = static_cast<double>(segment.postings) / (segment.documents - segment.nulls);
		return static_cast<double>(points_ - options_.candidates) * rows_per_point > segment.terms;
	}

	/* A long query takes one pass for each band of its rows, so the table stays in the cache. */
	bool score_sets()
	{
		const uint32_t centroids = source_->segment().terms, places = std::bit_ceil(centroids);
		auto *memory = arena_.allocate<uint8_t>(size_t{places + 1} * kBandLanes);
		uint8_t *table = memory + -reinterpret_cast<uintptr_t>(memory) % kBandLanes;
		std::fill(table + size_t{centroids} * kBandLanes, table + size_t{places} * kBandLanes, 0);
		for (uint32_t lane = 0; lane < options_.query->rows(); lane += kBandLanes) {
			const auto fill_table = [&](uint32_t first, const CodedRows &batch) {
				options_.query->score_centroids(lane, batch, radius_, table + size_t{first} * kBandLanes);
				return true;
			};
			if (!documents_.for_each_centroid_batch(fill_table) || !add_band({table, places - 1}))
				return false;
		}
		list_->sets_scored += points_;
		return true;
	}

	bool add_band(const ScoreTable &table)
	{
		const auto score_set = code_lane_kernels().score_set;
		for (Ranked &ranked : ranked_) {
			std::span<const uint16_t> set;
			if (!documents_.read_set(ranked.document, set))
				return false;
			if (!set.empty())
				ranked.score += static_cast<float>(score_set(table, set.data(), static_cast<uint32_t>(set.size())));
		}
		return true;
	}

	/* Sorts only as many documents as it tests, in batches that double. */
	bool choose_best(uint64_t count)
	{
		const auto is_better = [](const Ranked &a, const Ranked &b) {
			return a.score != b.score ? a.score > b.score : a.document < b.document;
		};
		Ranked *next = ranked_.begin(), *sorted_end = next;
		for (; chosen_.size() < count && next != ranked_.end(); next++) {
			if (next == sorted_end) {
				const uint64_t batch = std::max<uint64_t>(next - ranked_.begin(), 2 * count);
				sorted_end += std::min<uint64_t>(batch, ranked_.end() - next);
				std::nth_element(next, sorted_end, ranked_.end(), is_better);
				std::sort(next, sorted_end, is_better);
			}
			if (std::isinf(next->score) && next->score < 0 && chosen_.size() >= options_.wanted)
				break; /* only NULLs are left */
			if (!consider(next->document))
				return false;
		}
		list_->is_complete = list_->is_complete && next == ranked_.end();
		return true;
	}

	bool consider(uint32_t document)
	{
		const Block block = map_blocks_[document / postings::kRowsPerPage];
		const uint32_t slot = document % postings::kRowsPerPage;
		RowEntry entry = {};
		const auto read_entry = [&](const uint8_t *content) {
			entry = postings::read_row(content, slot);
			return true;
		};
		if (!source_->with_page(block, PageKind::kRowMap, read_entry))
			return false;
		if (!entry.is_removed() && test_->passes(entry.row(), block, slot))
			chosen_.push_back({document, entry});
		return true;
	}

	bool estimate_chosen()
	{
		std::ranges::sort(chosen_, {}, &Chosen::document);
		for (const Chosen &chosen : chosen_) {
			float estimate = chosen.entry.is_null() ? null_score() : 0;
			CodedRows codes = {};
			if (options_.query != nullptr && !documents_.read_codes(chosen.document, codes))
				return false;
			if (codes.rows > 0) {
				estimate = options_.query->estimate(codes);
				list_->codes_compared++;
			}
			list_->documents.push_back({estimate, chosen.entry.row(), chosen.entry.is_null()});
		}
		return true;
	}

	Arena arena_;
	postings::Source *source_;
	float radius_;
	ShortlistOptions options_;
	RowTest *test_;
	Shortlist *list_;
	DocumentReader documents_;
	Block *map_blocks_;
	ArenaVector<Ranked> ranked_;
	uint64_t points_ = 0; /* those of ranked_ that are not NULL */
	ArenaVector<Chosen> chosen_;
};

} /* namespace */

Status shortlist_segment(Arena arena, postings::PageReader &reader, const postings::Segment &segment,
						 const ShortlistOptions &options, RowTest &test, Shortlist &list)
{
	Status status;
	postings::Source source(reader, segment, status);
	SegmentHeader header = {};
	if (segment.documents > 0 && read_header(source, header))
		SegmentShortlist(arena, source, header, options, test, list).run();
	return status;
}

} /* namespace vecext::multivector */
