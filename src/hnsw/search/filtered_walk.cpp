/*
 * filtered_walk.cpp: the source of open_filtered_walk() in sources.h: the core's walk (vecext/hnsw/filtered_search.h)
 * over pages, after the pending rows. A row is fetched and judged at most once in a walk.
 */
#include <algorithm>
#include <cmath>
#include <span>

#include "hnsw/pages/near_copies.h"
#include "hnsw/search/all_nodes.h"
#include "hnsw/search/collect_rows.h"
#include "hnsw/search/descent.h"
#include "hnsw/search/unpopular_nodes.h"
#include "vecext/hnsw/filtered_search.h"
#include "vecext/hnsw/rounded_value.h"

namespace vecext::hnsw {

namespace {

/* What rounding to halves may add to a distance. */
float rounding_slack(const IndexSearch *index, float range)
{
	const auto *query = static_cast<const uint16 *>(index->query.core.value.data);
	const bool cosine = index->reader.handle->metric() == Metric::kCosine;
	const float squared = cosine ? 1 : kernels().norm_squared_f16(query, index->reader.handle->format.dims);
	return (squared + std::fabs(range)) / 512;
}

/* How far beyond the range the code or the rounded value of a node within it may lie. Such a node is near the
 * query, which bounds its length and its distance from the centre. By inner product that is only a guess. */
float slack_near_query(const IndexSearch *index, float range)
{
	constexpr float kDistortionWithoutBits = 2.5f, kLengthsPerProduct = 3;
	const IndexHandle &handle = *index->reader.handle;
	const auto dims = static_cast<float>(handle.format.dims);
	const auto bits = static_cast<int>(std::min(8 * handle.format.value_bytes / handle.space.padded, 4U));
	const float deviations = kNodeCodeDeviations * std::ldexp(kDistortionWithoutBits, -bits) / std::sqrt(dims);
	const float unit_error = std::sqrt(dims) / INT16_MAX, radius = std::sqrt(std::max(range, 0.0f));
	const float length = value_norm(kernels(), handle.element(), handle.format.dims, index->query.core.value.data);
	if (handle.metric() == Metric::kInnerProduct)
		return (deviations + unit_error) * kLengthsPerProduct * std::fabs(range) + unit_error * length * length;
	const float from_centre = std::sqrt(kernels().norm_squared_f32(index->query.projection, handle.space.padded));
	const float error = unit_error * (handle.metric() == Metric::kCosine ? 1 : length + radius);
	return 2 * deviations * (from_centre + radius) * std::min(from_centre, radius) +
		   rounding_margin(handle.metric(), range, error, 1);
}

/* Estimates of rows within the range, and distances of rounded vectors, may lie as
 * far beyond it as their errors reach; those of one node's code stand for all. */
float range_of_estimates(IndexSearch *index, float range)
{
	if (std::isinf(range))
		return range;
	const uint32 top = current_entry_point(index->reader, index->query);
	float slack = 0;
	if (index->reader.handle->format.narrowed())
		slack += rounding_slack(index, range);
	if (index->reader.handle->compact() && top != kNoNode)
		index->reader.graph.visit(top, [&](ConstNodeRecord record) {
			slack += kNodeCodeDeviations * index->query.coder.error(record.value(), range);
		});
	if (index->reader.handle->format.rounded())
		slack = std::max(slack, slack_near_query(index, range));
	return range + slack;
}

class FilteredWalk final : public candidates::CandidateSource {
public:
	FilteredWalk(IndexSearch *search, const WalkRequest &request, candidates::Budget *budget)
		: search_(search), table_(*search->table), request_(request), budget_(budget)
	{
	}

	candidates::BatchEnd next_batch(const candidates::Demand &, ArenaVector<candidates::Candidate> &batch) override
	{
		rows_ = &batch;
		walk(wanted_matches());
		if (has_ended_ && learns_of_far_matches())
			walk(wanted_matches());
		if (has_ended_ && blur_unordered_matches())
			walk(std::max(request_.candidate_count * kTightGroupWidening, wanted_matches()));
		if (!has_ended_)
			return {.quota = 0, .stop = candidates::Stop::kOverBudget};
		/* It cannot find rows that the graph does not lead to. A range may miss those. */
		if (batch.size() < request_.candidate_count &&
			(!std::isinf(request_.range) || (!request_.is_filtered && has_met_all_rows(search_, layer_.within))))
			return {.stop = candidates::Stop::kComplete};
		return {.quota = request_.k, .stop = candidates::Stop::kIncomplete};
	}

	bool refine(candidates::Candidate &candidate) override { return measure_in_table(search_, candidate); }

private:
	/* Keeps a row if it passes. Rows too far to be among the results, or beyond the range, are not looked at. */
	bool accept_row(const RowId &row, float estimate)
	{
		const PreparedQuery &query = search_->query;
		const float margin = query.by_operator.margin;
		candidates::Candidate candidate = {.tid = tid_of(row), .has_passed = true};
		if (estimate > layer_.matching.threshold() + 2 * margin || estimate > estimated_range_)
			return false;
		const auto verdict =
			table_.may_pass(candidate.tid) ? table_.test(candidate.tid, false) : candidates::Verdict::kRejected;
		effort.rejected += verdict == candidates::Verdict::kRejected;
		effort.found += verdict == candidates::Verdict::kPasses;
		if (verdict != candidates::Verdict::kPasses)
			return false;
		if (query.rescore != RescoreFrom::kNothing ||
			!set_interval(search_, {estimate - margin, search_->given.is_ordered ? 2 * margin : 0}, candidate)) {
			search_->stats->distances++;
			search_->stats->rescored++;
			if (!measure_in_table(search_, candidate))
				return false;
			squared_errors_ += (candidate.lower - estimate) * (candidate.lower - estimate);
		}
		rows_->push_back(candidate);
		return true;
	}

	auto acceptor()
	{
		return [this](uint32 id, const NodeHeader &header, float distance) {
			uint32 matches = 0;
			if (!request_.is_among_matches)
				nearest_.offer(distance, id);
			if (distance > estimated_range_)
				beyond_range_.offer(distance, id);
			for (int i = 0; header.state == NodeState::kLive && header.level == 0 && i < header.row_count; i++)
				if (is_wanted(search_->reader, header, i, pending_))
					matches += accept_row(header.rows[i], distance);
			if (matches > 0) {
				search_->sample.met.add(id);
				matches_.push_back({distance, id});
			}
			return matches;
		};
	}

	/* Of the nodes that are about to be accepted: the first row of each, mostly its only one. */
	void prefetch_rows(std::span<const MetNode> nodes)
	{
		ItemPointerData tids[FilteredLayerSearch::kTogether];
		uint32 count = 0;
		for (const MetNode &node : nodes)
			if (node.distance <= std::min(layer_.matching.threshold(), estimated_range_) && node.header.row_count > 0 &&
				table_.may_pass(tid_of(node.header.rows[0])))
				tids[count++] = tid_of(node.header.rows[0]);
		table_.prefetch_rows({tids, count});
	}

	static bool consider_pending(void *state, const RowId &row)
	{
		return static_cast<FilteredWalk *>(state)->table_.may_pass(tid_of(row));
	}

	static bool accept_pending(void *state, const RowId &row, float distance)
	{
		auto &walk = *static_cast<FilteredWalk *>(state);
		walk.pending_.push_back(row_key(row));
		if (!walk.accept_row(row, distance))
			return false;
		walk.layer_.matching.offer(distance);
		return true;
	}

	/* Before the graph, which has those that are merged meanwhile. Such a merge can make a pending row come twice. */
	void walk_pending()
	{
		ArenaVector<PendingResult> results;
		results.init(arena, 64);
		pending_.init(arena, 0);
		const PendingFilter filter = {consider_pending, accept_pending, this};
		PendingScan *pending = read_pending(search_, read_meta(search_->reader.index).state,
											std::isinf(request_.range) ? PendingEffort::kBest : PendingEffort::kAll,
											request_.candidate_count, true);
		score_pending(pending, nullptr, 0, &results, &filter);
		std::ranges::sort(pending_);
		const auto key = [](const candidates::Candidate &row) { return pg::row_at(row.tid); };
		std::ranges::sort(*rows_, {}, key);
		rows_->resize(rows_->size() - std::ranges::unique(*rows_, {}, key).size());
	}

	bool is_spent() const
	{
		return budget_ != nullptr &&
			   budget_->is_spent({.found = rows_->size(), .uncounted_nodes = layer_.counters.nodes_visited});
	}

	void enter(std::span<const uint32> ids)
	{
		for (const uint32 id : ids)
			enter_filtered(search_->reader.graph, search_->query.core, layer_, id, acceptor());
	}

	static bool walk_from(void *state, const uint32 *entries, uint32 count)
	{
		auto &walk = *static_cast<FilteredWalk *>(state);
		walk.enter({entries, count});
		walk.has_ended_ = run_filtered(
			walk.search_->reader.graph, walk.search_->query.core, walk.layer_, walk.acceptor(),
			[&walk](const MetNode *nodes, uint32 met) {
				walk.prefetch_rows({nodes, met});
			},
			[&walk] { return !walk.is_spent(); });
		return !walk.has_ended_ || walk.layer_.counters.exact_distances + walk.layer_.counters.estimates > 0;
	}

	static bool judge_nodes(void *state, std::span<const uint32> ids)
	{
		auto &walk = *static_cast<FilteredWalk *>(state);
		for (const uint32 id : ids)
			judge_unmet(walk.search_->reader.graph, walk.search_->query.core, walk.layer_, id, walk.acceptor());
		return !walk.is_spent();
	}

	/* Far matches need the beam of a hard query beyond the nodes that fail, which may fill the whole region of the
	 * query. Under a selective filter, the walk goes that far anyway. */
	uint32 matches_from_afar() const
	{
		if (request_.is_among_matches || !aims_at_recall(*search_))
			return 0;
		return static_cast<uint32>(kNodesPerEf * ef_for_hard_queries(search_->aim.target.recall) *
								   request_.table_share);
	}

	uint32 wanted_matches() const
	{
		return request_.candidate_count + (search_->has_far_matches ? matches_from_afar() : 0);
	}

	/* True only once in a query. A second walk repays only if it looks for twice the matches. */
	bool learns_of_far_matches()
	{
		if (search_->has_far_matches || search_->has_unpopular_answer ||
			matches_from_afar() <= request_.candidate_count || rows_->size() < request_.candidate_count)
			return false;
		return search_->has_far_matches = are_far(matches_up_to_rank(kLeastRank));
	}

	/* Only if nodes that fail have taken all ef places: an even filter spreads its matches out too, but the walk has
	 * its effort among them. A score by examples cannot be compared with the length of an edge. */
	bool are_far(const NearestNodes &matches)
	{
		return matches.count > 0 && matches.nodes[matches.count / 2].distance > layer_.any.threshold() &&
			   (search_->query.examples != nullptr || is_far_query(search_, matches));
	}

	NearestNodes matches_up_to_rank(uint32 rank) const
	{
		return nodes_up_to_rank(matches_, &Candidate::distance, &Candidate::id, rank);
	}

	/* The answer ends at the last wanted match, or at the end of the range. */
	bool needs_scan()
	{
		if (!may_have_unpopular_nodes(*search_))
			return false;
		for (const Candidate &node : std::span(beyond_range_.nodes, beyond_range_.count))
			matches_.push_back(node);
		return needs_scan_of_pages(search_, {nearest_, matches_up_to_rank(request_.k)});
	}

	void walk(uint32 candidate_count)
	{
		IndexReader &reader = search_->reader;
		const bool is_among = request_.is_among_matches;
		const WalkThrough among =
			request_.matches_are_dense ? WalkThrough::kMatchesAndFarther : WalkThrough::kMatchesAndNext;
		rows_->clear();
		nearest_ = beyond_range_ = {};
		matches_.init(arena, 0);
		estimated_range_ = range_of_estimates(search_, request_.range);
		layer_ = {};
		layer_.init(arena, reader.handle->layouts[0], request_.ef, is_among ? request_.ef_of_matches : candidate_count,
					estimated_range_, is_among ? among : WalkThrough::kAllNodes);
		walk_pending();
		const uint32 top = current_entry_point(reader, search_->query);
		const NodeSample &sample = search_->sample;
		if (is_among) {
			enter({sample.met.ids, sample.met.count});
			walk_from(this, sample.drawn.ids, sample.drawn.count);
		} else {
			search_from_top(reader, search_->query, search_->layer, top, walk_from, this);
		}
		if (has_ended_ && needs_scan())
			has_ended_ = visit_live_nodes(reader, judge_nodes, this);
		publish_counters(search_, layer_.counters);
		publish_counters(search_, search_->layer.counters); /* of the descent */
	}

	/* If the nearest rows lie within the error of their estimates, this makes the next walk measure such nodes. */
	bool blur_unordered_matches()
	{
		ArenaVector<candidates::Candidate> &rows = *rows_;
		if (rows.size() < std::max(request_.candidate_count, 1U) ||
			!has_fine_codes(*search_->reader.handle, search_->query.core))
			return false;
		const auto error = static_cast<float>(std::sqrt(squared_errors_ / rows.size()));
		candidates::Candidate *middle = rows.begin() + std::min(request_.k, rows.size()) / 2;
		std::ranges::nth_element(rows, middle, {}, &candidates::Candidate::lower);
		return measure_tight_group({static_cast<float>(middle->lower), layer_.matching.threshold(), error},
								   &search_->query.core.estimator);
	}

	IndexSearch *search_;
	candidates::Table &table_;
	WalkRequest request_;
	candidates::Budget *budget_;
	ArenaVector<candidates::Candidate> *rows_ = nullptr;
	ArenaVector<uint64> pending_; /* sorted keys of the pending rows that were measured */
	FilteredLayerSearch layer_ = {};
	NearestNodes nearest_, beyond_range_;
	ArenaVector<Candidate> matches_; /* nodes with a row that has passed; needs_scan() adds beyond_range_ */
	float estimated_range_ = 0;      /* the range for estimates by nodes' codes, which err */
	double squared_errors_ = 0;      /* of the estimates of the rows */
	bool has_ended_ = true;          /* by itself */
};

} /* namespace */

candidates::CandidateSource *open_filtered_walk(IndexSearch *search, WalkRequest &request, candidates::Budget *budget)
{
	constexpr uint32 kUpperEf = 16;
	constexpr double kMostCandidates = 1 << 28;
	leave_copy(search);
	prepare_source(search);
	prepare_beam(search, search->meta, kUpperEf);
	if (request.is_among_matches)
		draw_matches(search);
	/* With a filter there are more candidates anyway. */
	if (!request.is_filtered && search->query.rescore != RescoreFrom::kNothing) {
		request.candidate_count = static_cast<uint32>(std::min(request.k * hnsw_oversampling, kMostCandidates));
		request.ef = std::max(request.ef, request.candidate_count);
	}
	return candidates::create<FilteredWalk>(search, request, budget);
}

} /* namespace vecext::hnsw */
