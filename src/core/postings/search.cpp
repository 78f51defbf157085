/*
 * search.cpp: joins batches of scored documents and walks over the row maps into one stream.
 *
 * Documents with a common term come from batches. All others have one of two bounds, so they need
 * no sorting: a walk returns them when the stream reaches that bound.
 */
#include "vecext/postings/search.h"

#include <algorithm>
#include <limits>
#include <memory>
#include <new>

#include "core/postings/elements.h"
#include "core/postings/text_pass.h"

namespace vecext::postings {
namespace {

class CandidateStream final : public Search {
public:
	CandidateStream(Arena arena, Similarity similarity)
		: arena_(arena), similarity_(similarity), batch_(arena), rows_(arena, options_, counters_)
	{
	}

	void look_up(PageReader &reader, std::span<const Segment> segments, VectorView query)
	{
		auto *queries = arena_.allocate<SegmentQuery>(segments.size());
		auto *scratch = arena_.allocate<QueryTerm>(size_t{kSigns} * query.count);
		for (size_t i = 0; i < segments.size() && status_.is_ok(); i++) {
			new (queries + i) SegmentQuery(reader, segments[i], status_);
			queries_ = {queries, i + 1};
			if (queries[i].open(arena_, similarity_, query, scratch))
				postings_ += queries[i].postings();
		}
		arena_.release(scratch);
		has_extreme_norm_ = Elements(similarity_, query).has_extreme_norm();
	}

	void look_up_texts(const TextScoring &scoring, VectorView keys)
	{
		texts_ = new (arena_.allocate<TextPass>(1)) TextPass;
		if (status_.is_ok())
			texts_->open(arena_, queries_, scoring, keys);
	}

	void restrict_to(const Condition &condition) override
	{
		for (SegmentQuery &query : queries_)
			if (status_.is_ok())
				query.restrict_to(arena_, condition);
	}

	uint64_t postings() const override { return postings_; }

	PassForecast forecast(uint64_t wanted) const override
	{
		if (texts_ == nullptr)
			return {};
		const double least = texts_->guess_least_score(batch_size(hits_for(wanted)));
		return {texts_->most_candidates(least), least > 0 ? -least : PassForecast{}.max_distance};
	}

	bool may_be_nan() const override
	{
		return has_extreme_norm_ || std::any_of(queries_.begin(), queries_.end(), [](const SegmentQuery &query) {
				   return query.segment().has_extreme_norms() || query.scale().may_overflow();
			   });
	}

	void start(const SearchOptions &options) override
	{
		options_ = options;
		batch_.rewind(options.max_distance);
		rows_.forget_copy();
		taken_ = returned_ = 0;
		is_first_pass_ = true;
		enter(Phase::kNear);
	}

	bool next(Candidate *candidate) override
	{
		while (status_.is_ok() && phase_ != Phase::kEnd) {
			if (phase_ == Phase::kNear || phase_ == Phase::kFar ? next_hit(*candidate) : next_of_walk(*candidate))
				return true;
			enter(static_cast<Phase>(static_cast<int>(phase_) + 1));
		}
		return false;
	}

	const Status &status() const override { return status_; }

	SearchCounters counters() const override
	{
		SearchCounters counters = counters_;
		counters.texts_scored = texts_ != nullptr ? texts_->scored() : 0;
		for (SegmentQuery &query : queries_)
			counters.pages += query.source().pages_read();
		return counters;
	}

private:
	/* kNear and kFar are the hits before and after the disjoint documents. */
	enum class Phase { kNear, kDisjoint, kFar, kUndefined, kNull, kEnd };

	/* A second pass costs far more than this many spare hits. */
	static constexpr double kSpareHits = 64;
	/* The bounds of texts are tight, and a small batch has a cutoff that spares more work. */
	static constexpr double kSpareTexts = 8;
	static constexpr double kBatchGrowth = 16;
	/* Beyond this many hits, or one in so many postings, it is cheaper to read the row map in order during the pass. */
	static constexpr double kMostUnfilteredHits = 32'768, kPostingsPerHit = 16;
	static constexpr size_t kCacheLine = 64;

	void enter(Phase phase)
	{
		phase_ = phase;
		walk_segment_ = walk_document_ = 0;
	}

	double disjoint_bound() const { return similarity_ == Similarity::kCosine ? 1 : 0; }

	bool next_hit(Candidate &candidate)
	{
		while (fill_batch() && (phase_ == Phase::kFar || batch_.best().bound <= disjoint_bound())) {
			const Hit hit = batch_.take();
			taken_++;
			if (!batch_.empty())
				queries_[batch_.best().segment].prefetch_row(batch_.best().document);
			RowEntry entry{};
			if (!rows_.find(queries_[hit.segment], hit.document, entry))
				return false;
			if (rows_.is_wanted(entry)) {
				returned_++;
				candidate = candidate_of(hit, entry, Overlap::kCommon);
				return texts_ == nullptr || texts_->has_exact_scores(hit.segment, candidate.is_exact);
			}
		}
		return false;
	}

	bool fill_batch()
	{
		for (; batch_.empty() && !batch_.is_last(); is_first_pass_ = false) {
			counters_.passes++;
			if (texts_ != nullptr ? !texts_->run(plan_pass(), is_first_pass_, marks_, batch_) : !score_vectors())
				return false;
		}
		return !batch_.empty();
	}

	bool score_vectors()
	{
		constexpr size_t kBytes = kRegionDocuments * sizeof(uint16_t);
		if (scores_ == nullptr) {
			size_t space = kBytes + kCacheLine;
			scores_ = arena_.allocate<uint8_t>(space);
			std::align(kCacheLine, kBytes, scores_, space);
		}
		return run_pass(queries_, plan_pass(), static_cast<uint16_t *>(scores_), marks_, batch_);
	}

	static double hits_for(uint64_t wanted) { return 1.5 * static_cast<double>(wanted) + 12; }

	/* The first pass ignores the filter, so that only the best hits are looked up. If that batch
	 * runs out, the filter may dislike good documents, and later passes apply it themselves. */
	PassPlan plan_pass()
	{
		const double needed = hits_for(options_.wanted);
		const bool has_filter = options_.accept != nullptr;
		const double hits = has_filter ? needed / std::min(1.0, std::max(1e-9, options_.accepted_share)) : needed;
		if (taken_ == 0 &&
			hits <= std::min(kMostUnfilteredHits, needed + static_cast<double>(postings_) / kPostingsPerHit))
			return {batch_size(std::max(std::min(needed, 4 * kSpareHits), hits / 8)), batch_size(hits), nullptr};
		const uint32_t size = batch_size(needed + kBatchGrowth * static_cast<double>(has_filter ? returned_ : taken_));
		return {size, size, has_filter ? &rows_ : nullptr};
	}

	/* A batch holds twice its size before it is trimmed, in an array that grows by doubling. */
	uint32_t batch_size(double hits) const
	{
		const size_t most = std::clamp<size_t>(options_.memory_limit / (4 * sizeof(Hit)), 16, size_t{1} << 22);
		return static_cast<uint32_t>(
			std::min(hits + (texts_ != nullptr ? kSpareTexts : kSpareHits), static_cast<double>(most)));
	}

	bool next_of_walk(Candidate &candidate)
	{
		const double bound = phase_ == Phase::kDisjoint ? disjoint_bound() : std::numeric_limits<double>::quiet_NaN();
		const bool is_limited = options_.max_distance != std::numeric_limits<double>::infinity();
		if (options_.only_common || (is_limited && !(bound <= options_.max_distance)))
			return false;
		for (; walk_segment_ < queries_.size() && status_.is_ok(); walk_segment_++, walk_document_ = 0) {
			RowEntry entry{};
			if (may_have_phase(queries_[walk_segment_].segment()) && walk_to_row(queries_[walk_segment_], entry)) {
				const Overlap overlap = phase_ == Phase::kNull ? Overlap::kNull : Overlap::kDisjoint;
				candidate = candidate_of({bound, walk_segment_, walk_document_++}, entry, overlap);
				return true;
			}
		}
		return false;
	}

	/* Moves walk_document_ to the segment's next wanted document of this phase. */
	bool walk_to_row(SegmentQuery &query, RowEntry &entry)
	{
		const uint64_t *possible = query.matches().possible;
		const uint32_t documents = query.segment().documents;
		if (walk_document_ == 0) {
			query.rewind();
			marked_regions_ = 0;
		}
		for (;; walk_document_++) {
			if (possible != nullptr)
				walk_document_ = phase_ == Phase::kDisjoint ? next_bit(possible, walk_document_, documents) : documents;
			if (walk_document_ >= documents || !mark_walked_region(query))
				return false;
			if (phase_ == Phase::kDisjoint && marks_.has(walk_document_ % kRegionDocuments))
				continue;
			if (!rows_.find_next(query, walk_document_, entry))
				return false;
			if (phase_of(entry) == phase_ && (possible == nullptr || entry.has_elements()) && rows_.is_wanted(entry))
				return true;
		}
	}

	bool mark_walked_region(SegmentQuery &query)
	{
		while (phase_ == Phase::kDisjoint && marked_regions_ <= walk_document_ / kRegionDocuments)
			if (!query.mark(marked_regions_++, marks_))
				return false;
		return true;
	}

	bool may_have_phase(const Segment &segment) const
	{
		if (phase_ == Phase::kUndefined)
			return similarity_ == Similarity::kCosine && segment.empties > 0;
		return phase_ != Phase::kNull || segment.nulls > 0;
	}

	/* For a document without a common term. */
	Phase phase_of(RowEntry entry) const
	{
		if (entry.is_null())
			return Phase::kNull;
		return entry.is_empty() && similarity_ == Similarity::kCosine ? Phase::kUndefined : Phase::kDisjoint;
	}

	Candidate candidate_of(const Hit &hit, RowEntry entry, Overlap overlap)
	{
		SegmentQuery &query = queries_[hit.segment];
		const Block block = query.row_map_block(arena_, hit.document);
		Candidate found = {hit.bound, entry.row(), overlap, query.segment().number, block, hit.document % kRowsPerPage};
		found.is_match = query.matches().certain != nullptr && has_bit(query.matches().certain, hit.document);
		return found;
	}

	Arena arena_;
	Similarity similarity_;
	Status status_;
	std::span<SegmentQuery> queries_;
	uint64_t postings_ = 0;
	bool has_extreme_norm_ = false;
	SearchOptions options_;
	SearchCounters counters_{};

	Phase phase_ = Phase::kEnd;
	Batch batch_;
	bool is_first_pass_ = true;
	uint64_t taken_ = 0, returned_ = 0; /* hits, before and after the filter */
	uint32_t walk_segment_ = 0, walk_document_ = 0, marked_regions_ = 0;

	RowFinder rows_;
	Marks marks_;            /* no pass runs during the walk over disjoint documents, so both can use it */
	void *scores_ = nullptr; /* of one region of vectors */
	TextPass *texts_ = nullptr;
};

} /* namespace */

Search *Search::open(Arena arena, PageReader &reader, std::span<const Segment> segments, Similarity similarity,
					 VectorView query)
{
	auto *stream = new (arena.allocate<CandidateStream>(1)) CandidateStream(arena, similarity);
	stream->look_up(reader, segments, query);
	return stream;
}

Search *Search::open(Arena arena, PageReader &reader, std::span<const Segment> segments, const TextScoring &scoring,
					 VectorView keys)
{
	auto *stream = static_cast<CandidateStream *>(open(arena, reader, segments, Similarity::kBm25, keys));
	stream->look_up_texts(scoring, keys);
	return stream;
}

} /* namespace vecext::postings */
