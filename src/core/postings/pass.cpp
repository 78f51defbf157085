/* pass.cpp: scores one region at a time, and picks the scores that beat the batch's cutoff. */
#include "core/postings/pass.h"

#include <algorithm>

namespace vecext::postings {
namespace {

class ScoringPass {
public:
	ScoringPass(const PassPlan &plan, uint16_t *scores, Marks &marks, Batch &batch)
		: plan_(plan), scores_(scores), marks_(marks), batch_(batch)
	{
	}

	bool run(std::span<SegmentQuery> queries)
	{
		double documents = 1;
		for (const SegmentQuery &query : queries)
			documents += query.segment().documents;
		growth_ = plan_.size / documents;
		for (segment_ = 0; segment_ < queries.size(); segment_++) {
			query_ = &queries[segment_];
			if (!search_segment())
				return false;
			documents_before_ += query_->segment().documents;
		}
		return true;
	}

private:
	static constexpr uint32_t kNoScore = UINT16_MAX + 1;
	/* The cutoff is brought up to date after this many documents. */
	static constexpr uint32_t kStride = 1024;

	bool search_segment()
	{
		query_->rewind();
		for (region_ = 0; region_ < regions_of(query_->segment()); region_++) {
			update_least_score();
			if (least_score_ == kNoScore)
				break;
			if (query_->may_have_postings(region_) && !search_region())
				return false;
		}
		return true;
	}

	/* Scores above zero usually fill the batch. Only if they do not, the postings are read again
	 * to tell the documents with a common term from the others. */
	bool search_region()
	{
		const uint32_t zero = query_->scale().zero();
		if (!query_->score(region_, scores_) || !collect(zero + 1, [](uint32_t) { return true; }))
			return false;
		if (least_score_ > zero || !query_->scale().is_zero_ambiguous())
			return true;
		return query_->mark(region_, marks_) &&
			   collect(0, [&](uint32_t place) { return scores_[place] <= zero && marks_.has(place); });
	}

	template <class Test> bool collect(uint32_t floor, const Test &test)
	{
		const uint32_t documents = query_->documents_in(region_), end = words_for(documents) * kWordBits;
		for (uint32_t first = 0; first < end && least_score_ != kNoScore; first += kStride) {
			uint16_t places[kStride];
			const auto least = static_cast<uint16_t>(std::max(floor, least_score_));
			const uint32_t count = kernels_.find_scores(scores_, first, std::min(first + kStride, end), least, places);
			for (uint32_t i = 0; i < count; i++)
				if (places[i] < documents && test(places[i]) && !offer(places[i]))
					return false;
			if (count > 0 && batch_.trim(size_at(first)))
				update_least_score();
		}
		return true;
	}

	bool offer(uint32_t place)
	{
		const Hit hit = hit_at(place, scores_[place]);
		if (!batch_.covers(hit) || !query_->admits(hit.document))
			return true;
		RowEntry entry{};
		if (plan_.rows != nullptr && !plan_.rows->find_next(*query_, hit.document, entry))
			return false;
		if (plan_.rows == nullptr || plan_.rows->is_wanted(entry))
			batch_.add(hit);
		return true;
	}

	/* Bisects instead of inverting bound(), so that no rounding can lose a document. */
	void update_least_score()
	{
		least_score_ = 0;
		for (uint32_t end = kNoScore; least_score_ < end;) {
			const auto middle = static_cast<uint16_t>((least_score_ + end) / 2);
			if (hit_at(0, middle) < batch_.cutoff())
				end = middle;
			else
				least_score_ = middle + 1;
		}
	}

	Hit hit_at(uint32_t place, uint16_t score) const
	{
		return {query_->scale().bound(score), segment_, region_ * kRegionDocuments + place};
	}

	uint32_t size_at(uint32_t place) const
	{
		const double seen = documents_before_ + region_ * kRegionDocuments + place;
		return std::min(plan_.size, plan_.least + static_cast<uint32_t>(growth_ * seen));
	}

	const ScoreKernels &kernels_ = score_kernels();
	PassPlan plan_;
	uint16_t *scores_;
	Marks &marks_;
	Batch &batch_;
	double growth_ = 0, documents_before_ = 0;
	SegmentQuery *query_ = nullptr;
	uint32_t segment_ = 0, region_ = 0;
	uint32_t least_score_ = 0; /* no lower score in this region beats the cutoff */
};

} /* namespace */

bool run_pass(std::span<SegmentQuery> queries, const PassPlan &plan, uint16_t *scores, Marks &marks, Batch &batch)
{
	batch.begin_pass();
	if (!ScoringPass(plan, scores, marks, batch).run(queries))
		return false;
	batch.end_pass();
	return true;
}

} /* namespace vecext::postings */
