/*
 * graph_scan.cpp: the source of open_graph_scan() in sources.h. It joins the pending rows with a walk of the copy or of
 * pages, and it alone falls back from the first to the second.
 *
 * Pending rows are read before the graph, so that none is missed that moves from one to the other meanwhile. They are
 * scored after it, because few of them can then be among the nearest. Beside a full copy, each round of the walk
 * scores those that can lie within its horizon.
 */
#include <cmath>

#include "hnsw/search/all_nodes.h"
#include "hnsw/search/copy_walk.h"
#include "hnsw/search/dead_rows.h"
#include "hnsw/search/measure.h"
#include "hnsw/search/page_walk.h"
#include "hnsw/search/query_arena.h"
#include "pg/injection.h"
#include "pg/read_ahead.h"
#include "pg/snapshot_age.h"

namespace vecext::hnsw {

namespace {

using candidates::BatchEnd;
using candidates::Demand;
using candidates::Stop;

constexpr uint64 kMostEf = 4000; /* of a beam that is widened */

/* By how many standard deviations an estimate is trusted, where that is less than usual; else 0. Each row that is
 * measured in the table may cost a read from the disk. In a large graph the walk itself misses more rows than narrower
 * bounds do, unless its beam is wide. */
float narrow_deviations(const IndexSearch &search, const ScanRequest &wants)
{
	constexpr uint64 kLargeGraph = 100000;
	constexpr float kLeast = 2.25F, kPerDoubling = 0.5F, kEfPerRow = 10;
	if (!search.meta.format.exact_in_heap() || search.meta.state.node_count < kLargeGraph ||
		search.query.examples != nullptr || wants.k == 0 || wants.k > candidates::Table::kMostValuesAhead ||
		wants.filter != ScanFilter::kNone || wants.everything)
		return 0;
	const float ef_per_row = static_cast<float>(wants.ef) / static_cast<float>(std::max(wants.k, kLeastRank));
	return std::clamp(kLeast + kPerDoubling * std::log2(ef_per_row / kEfPerRow), kLeast, kNodeCodeDeviations);
}

/* The ef that a beam on pages needs to be trusted up to a rank. 0 up to the default target, which has room to spare. */
uint64 ef_for_trust(const RecallAim &aim, uint64 rank)
{
	if (aim.target.recall <= kDefaultRecall)
		return 0;
	const auto for_target =
		static_cast<uint64>(std::min<float>(aim.effort.for_limit(static_cast<double>(rank)), kMostEf));
	return std::max(for_target, std::min(rank, kMostEf));
}

/* The highest rank that the first beam's ef suffices for. So that a few dead rows need no second beam, it is at least
 * 1.5 k. A search for one row walks as one for ten does. */
uint32 first_trusted_rank(const RecallAim &aim, const ScanRequest &request)
{
	const uint32 least = std::max(request.k + request.k / 2, std::min(request.ef, kLeastRank));
	uint32 rank = request.ef;
	while (request.k > 0 && rank > least && ef_for_trust(aim, rank) > request.ef)
		rank -= 1 + rank / 8;
	return std::max(rank, least);
}

class GraphScan final : public candidates::CandidateSource {
public:
	GraphScan(IndexSearch *search, const ScanRequest &request)
		: search_(search), wants_(search->progress.wants), found_(search->found)
	{
		search->progress = {.wants = request, .least_ef = search->aim.least_ef, .looked = request.ef};
		if (request.filter == ScanFilter::kNone)
			wants_.trusted_rank = first_trusted_rank(search->aim, request);
		best_pending_ = std::max(wants_.ef, wants_.trusted_rank);
		/* An iterative scan's memory is counted in its context. */
		if (request.iteration == IterativeScan::kOff)
			arena = query_arena(search->reader.context);
		prepare_source(search);
		found_.init(arena);
		deviations_ = narrow_deviations(*search, request);
		refined_first = deviations_ > 0 ? request.k : 0;
		if (search->query.rescore != RescoreFrom::kNothing)
			oversampling = hnsw_oversampling;
	}

	BatchEnd next_batch(const Demand &demand, ArenaVector<candidates::Candidate> &batch) override
	{
		Stop stop = Stop::kNone;
		if (!std::exchange(has_begun_, true))
			wants_.everything ? search_everything() : search_first();
		else if (wants_.iteration != IterativeScan::kOff)
			stop = iterate(demand);
		else
			stop = is_in_copy() ? resume_in_copy(demand) : widen_beam(demand);
		pg::check_snapshot_age(search_->reader.index, kMetaBlock, search_->table->snapshot);
		publish_counters(search_, search_->layer.counters);
		effort.rejected = is_in_copy() ? copy_.rejected() : 0;
		effort.progress = is_in_copy() ? copy_.progress() : 0;
		drop_duplicates(found_);
		batch.reserve(batch.size() + found_.rows.size() - found_.given);
		for (; found_.given < found_.rows.size(); found_.given++)
			batch.push_back(candidate_at(found_.given));
		return settled(stop);
	}

	bool refine(candidates::Candidate &candidate) override
	{
		const FoundRow &row = found_.rows[candidate.entry];
		if (candidate.precision == candidates::Precision::kIndex)
			return decide_near_tie(row, candidate);
		search_->stats->rescored++;
		if (search_->query.rescore != RescoreFrom::kIndex || row.node == kNoNode)
			return measure_row(candidate);
		IndexDistance distance = {};
		return distance_in_index(search_, row, &distance) &&
			   (set_interval(search_, distance, candidate) || measure_row(candidate));
	}

	bool wants_prefetch() override
	{
		static pg::RecentReads reads;
		return reads.any();
	}

	void prefetch(std::span<const candidates::Candidate> next) override
	{
		ItemPointerData tids[candidates::Table::kMostValuesAhead];
		BlockNumber blocks[candidates::Table::kMostValuesAhead];
		size_t count = 0;
		for (const candidates::Candidate &candidate : next)
			if (found_.rows[candidate.entry].node != kNoNode) {
				tids[count] = candidate.tid;
				blocks[count++] = found_.rows[candidate.entry].place.block;
			}
		if (search_->query.rescore == RescoreFrom::kIndex)
			pg::read_ahead(search_->reader.index, {blocks, std::remove(blocks, blocks + count, InvalidBlockNumber)},
						   nullptr);
		else
			search_->table->prefetch_values({tids, count});
	}

	void report(const candidates::Candidate &candidate, candidates::Verdict verdict) override
	{
		const FoundRow &row = found_.rows[candidate.entry];
		if (verdict == candidates::Verdict::kDead && search_->reader.ignore_killed)
			kill_row(search_->reader, *search_->table, row);
		else if (verdict == candidates::Verdict::kPasses && row.node != kNoNode)
			search_->sample.met.add(row.node);
	}

private:
	bool is_in_copy() const { return search_->way == GraphWay::kCopy || search_->way == GraphWay::kLeanCopy; }
	MetaPage current_meta() const { return read_meta(search_->reader.index); }

	/* ---- the first batch ---- */

	void search_first()
	{
		const MetaPage &meta = search_->meta;
		const bool expects_copy = search_->way == GraphWay::kCopy && wants_.iteration == IterativeScan::kOff;
		PendingScan *pending = read_pending(
			search_, meta.state, expects_copy ? PendingEffort::kInRounds : PendingEffort::kBest, best_pending_);
		PAUSE_POINT("pending read");
		lacks_pending_ = search_->pending_counters.entries > 0;
		/* Pending rows may have moved into the graph since the metapage was read, even into an empty one. */
		if (!copy_.begin(search_))
			walk_pages(search_, lacks_pending_ || meta.state.entry_point == kNoNode ? current_meta() : meta);
		if (wants_.k == 0 && wants_.iteration == IterativeScan::kOff && search_->way != GraphWay::kCopy)
			pass_dead_nodes();
		if (lacks_pending_ && expects_copy && search_->way == GraphWay::kCopy)
			unscored_ = pending;
		if (!lacks_pending_ ||
			(unscored_ != nullptr ? score_round() : add_pending(found_, pending, rivals_of_pending(), {})))
			return;
		drop_graph_rows(found_);
		if (std::exchange(unscored_, nullptr) != nullptr)
			add_pending(found_, read_pending(search_, current_meta().state, PendingEffort::kBest, best_pending_), {},
						known_rows(found_));
		search_->progress.beams = 0;
		if (!copy_.begin(search_))
			walk_pages(search_, current_meta());
	}

	/* False if a pending row has moved into the graph behind the walk, and its value is gone. */
	bool score_round()
	{
		if (unscored_ == nullptr)
			return true;
		scored_to_ = static_cast<float>(copy_.settled().horizon.value);
		return add_pending_round(found_, unscored_, best_pending_, &scored_to_);
	}

	/* Without a full copy, a plain index scan has only one batch. So that one makes room for the dead nodes. */
	void pass_dead_nodes()
	{
		const uint32 ef = wants_.ef;
		for (uint64 room = ef / 2; room < kMostEf;) {
			const uint64 dead = dead_before_row(found_, kLeastRank);
			if (dead <= room)
				return;
			room = std::min(dead * 3 / 2, kMostEf);
			if (is_in_copy() && copy_.walk_to_rank(ef + room))
				continue;
			wants_.ef = 2 * uint64{ef} + room;
			walk_pages(search_, current_meta());
		}
	}

	/* Distances that pending rows must beat. Of the nodes that a full copy measured, only the best gave rows. */
	ArenaVector<float> rivals_of_pending()
	{
		ArenaVector<float> rivals;
		rivals.init(arena, 0);
		if (search_->way == GraphWay::kCopy)
			for (const packed::Measured &node : copy_.measured())
				rivals.push_back(node.bounds.most);
		else
			for (const FoundRow &row : found_.rows)
				rivals.push_back(row.likely_most());
		return rivals;
	}

	void search_everything()
	{
		leave_copy(search_);
		prepare_codes_of_nodes(search_, search_->meta);
		complete_pending();
		sweep(search_);
	}

	/* ---- later batches ---- */

	/* Adds the pending rows beyond the best. False if some of them have moved into the graph behind the walk. */
	bool complete_pending()
	{
		if (!std::exchange(lacks_pending_, false))
			return true;
		const IndexState now = current_meta().state, &before = search_->meta.state;
		return add_pending(found_, read_pending(search_, now, PendingEffort::kAll, 1), {}, known_rows(found_)) &&
			   now.pending_head_number == before.pending_head_number && now.node_count == before.node_count;
	}

	/* The rows that can be taken from the copy before a pending row beyond the best may be among them. */
	uint64 pending_quota() const
	{
		const uint32 skipped = search_->way == GraphWay::kCopy ? copy_.rejected() + found_.dead.size() : 0;
		return lacks_pending_ && unscored_ == nullptr ? best_pending_ - std::min(best_pending_, skipped)
													  : PG_UINT64_MAX;
	}

	Stop resume_in_copy(const Demand &demand)
	{
		if (demand.consumed >= pending_quota()) {
			if (complete_pending())
				return Stop::kNone;
		} else if (search_->way == GraphWay::kCopy && has_left_range(demand)) {
			return Stop::kComplete;
		} else if (horizon() < copy_.settled().horizon.value) {
			best_pending_ = std::min<uint64>(2 * uint64{best_pending_}, PG_INT32_MAX);
			if (score_round())
				return Stop::kNone;
		} else if (!copy_.raise_rank(demand)) {
			return Stop::kIncomplete;
		} else if (copy_.resume(demand) && score_round()) {
			return Stop::kNone;
		}
		if (is_in_copy())
			search_->way = GraphWay::kChanged;
		complete_pending();
		walk_pages(search_, current_meta());
		return Stop::kNone;
	}

	/* Of the copy's walk and the pending rows together. */
	double horizon() const { return unscored_ != nullptr ? scored_to_ : copy_.settled().horizon.value; }

	bool has_left_range(const Demand &demand) const
	{
		return std::isfinite(horizon()) &&
			   std::min({horizon(), demand.nearest.value, double{copy_.waiting_twins()}}) > wants_.range;
	}

	/* A beam forgets what it had no room for, so a wider one starts from the top. Its rows are not measured again. */
	Stop widen_beam(const Demand &demand)
	{
		constexpr uint64 kGrowth = 3;
		if (!is_resumable(wants_) || wants_.filter != ScanFilter::kNone ||
			found_.rows.size() + found_.dead.size() <= wants_.trusted_rank)
			return Stop::kIncomplete;
		const uint64 missing = demand.k - std::min(demand.k, demand.found);
		/* At least as many as the first beam was trusted for. */
		const uint64 rows = std::max({kGrowth * demand.consumed, demand.consumed + missing,
									  uint64{std::min(best_pending_, wants_.trusted_rank)}});
		const uint64 dead = dead_before_row(found_, rows) * 3 / 2; /* the last beam has not met all */
		const uint64 rank = std::max<uint64>(rows + dead, wants_.trusted_rank * 3 / 2);
		/* A beam has two places for each unit of ef, and a dead node needs only one. */
		const auto for_target = static_cast<uint64>(search_->aim.effort.for_limit(demand.consumed + missing));
		const uint64 ef = std::max(std::max({rows, rows * demand.look_ahead / 2, for_target}) + (rank - rows) / 2,
								   ef_for_trust(search_->aim, rank));
		if (ef > kMostEf || current_meta().state.centre_version != search_->reader.handle->centre_version)
			return Stop::kIncomplete;
		wants_.trusted_rank = rank;
		wants_.ef = wants_.k = ef;
		complete_pending();
		walk_pages(search_, current_meta());
		return Stop::kNone;
	}

	/* As hnsw.iterative_scan says. */
	Stop iterate(const Demand &demand)
	{
		if (!may_continue(search_->reader, search_->progress))
			return Stop::kIncomplete;
		if (demand.consumed >= wants_.ef)
			must_sweep_ |= !complete_pending();
		continue_on_pages(search_);
		if (search_->progress.exhausted) {
			if (!complete_pending() || must_sweep_ || sweep_pays(search_))
				sweep(search_);
		}
		return Stop::kNone;
	}

	BatchEnd settled(Stop stop) const
	{
		BatchEnd end = {};
		if (is_in_copy()) {
			end = copy_.settled();
			end.horizon.value = horizon();
			end.quota = std::min(end.quota, pending_quota());
		} else if (is_resumable(wants_)) {
			end.quota = rows_up_to_rank(found_, wants_.trusted_rank);
		} else if (stop == Stop::kNone) {
			end.quota = returnable_now(search_->progress);
		}
		end.stop = stop;
		return end;
	}

	/* ---- distances ---- */

	/* Pending rows have exact distances, unless the table has more exact ones. */
	candidates::Candidate candidate_at(uint32 entry) const
	{
		const FoundRow &row = found_.rows[entry];
		const PreparedQuery &query = search_->query;
		const IndexFormat &format = search_->reader.handle->format;
		candidates::Candidate candidate = {.entry = entry, .tid = tid_of(row.row), .has_passed = row.has_passed};
		if (row.is_measured) {
			candidate.set_exact({found_.measured[row.entry]});
		} else if (query.rescore == RescoreFrom::kNothing) {
			const float margin = query.by_operator.margin;
			set_interval(search_, {double{row.distance} - margin, 2 * margin}, candidate);
		} else if (row.node != kNoNode && std::isfinite(row.bound)) {
			candidate.error = (row.distance - row.bound) * (deviations_ > 0 ? deviations_ / kNodeCodeDeviations : 1);
			candidate.lower = deviations_ > 0 ? row.distance - candidate.error : row.bound;
		} else if (row.node == kNoNode &&
				   (query.rescore != RescoreFrom::kTable || !(format.narrowed() || format.rounded()))) {
			set_interval(search_, index_distance(query, row.distance, row.norm, row.rounding_error), candidate);
		}
		return candidate;
	}

	/* An invisible row never reaches the caller, who would report it. The versions of an updated row are all tied, and
	 * so all end here. */
	bool measure_row(candidates::Candidate &candidate)
	{
		if (measure_in_table(search_, candidate))
			return true;
		if (candidate.rank == search_->table->order.of_null().rank)
			report(candidate, search_->table->test(candidate.tid, false));
		return false;
	}

	/* If the index stores values unchanged, all rows of a node have the same one, and one read serves them all. */
	bool decide_near_tie(const FoundRow &row, candidates::Candidate &candidate)
	{
		const IndexFormat &format = search_->reader.handle->format;
		if (row.node != kNoNode && row.node == tied_node_ && !format.rounded() && !format.narrowed() &&
			!format.exact_in_heap()) {
			candidate.set_exact({tied_distance_});
			return true;
		}
		if (!measure_row(candidate))
			return false;
		tied_node_ = row.node;
		tied_distance_ = candidate.lower;
		return true;
	}

	IndexSearch *search_;
	ScanRequest &wants_;
	FoundRows &found_;
	CopyWalk copy_;
	bool has_begun_ = false;
	uint32 best_pending_;             /* the first batch has the pending rows that are among so many nearest */
	bool lacks_pending_ = true;       /* there may be others */
	bool must_sweep_ = false;         /* some of those were merged behind an iterative scan */
	PendingScan *unscored_ = nullptr; /* the others, if they are scored in rounds */
	float scored_to_ = 0;             /* these lie beyond it */
	float deviations_;
	uint32 tied_node_ = kNoNode; /* of the last near tie that was read from the table */
	double tied_distance_ = 0;
};

} /* namespace */

candidates::CandidateSource *open_graph_scan(IndexSearch *search, const ScanRequest &request)
{
	return candidates::create<GraphScan>(search, request);
}

} /* namespace vecext::hnsw */
